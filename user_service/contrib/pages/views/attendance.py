"""The page behind the link in an invitation email, on which an attendee declines. `SubscriptionView` serves it."""

from contextlib import suppress
from http import HTTPStatus
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext, gettext_lazy

from common.exceptions import Conflict
from user_service.access.models import Caller
from user_service.contrib.events.services.participants import remove_participant
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.exceptions import NotFree, UnknownParticipant
from user_service.contrib.meetings.permissions import Credentials
from user_service.contrib.meetings.services.rsvp import attend, set_absence, undo_decline
from user_service.contrib.pages.authentication import get_page_caller
from user_service.contrib.pages.context.attendance import build_attendance_context
from user_service.contrib.pages.forms.schedule import parse_series_date
from user_service.contrib.pages.paths import event_path

# `remove` declines the meeting, and `rejoin` undoes that. `miss` declines one date of a series, and `come` undoes that.
# `attend` is for a user whom a poll has left out.
ATTENDANCE_ACTIONS = ("remove", "rejoin", "miss", "come", "attend")
HAS_OTHER_MEETING = gettext_lazy(
    "You have another meeting at that time. Decline it, or ask the organizer to reschedule."
)
NOT_FREE = gettext_lazy("You aren’t free at that time. Free it up, or ask the organizer to reschedule.")


def render_attendance(
    request: HttpRequest,
    event_id: str,
    email: str,
    caller: Caller | None,
    status: int = HTTPStatus.OK,
    **extra_context: Any,
) -> HttpResponse:
    context = build_attendance_context(event_store.get(event_id), email, caller, request.POST.get("come", ""))
    context.update(
        back_url=event_path(event_id), email=email, unsubscribe_text=format_unsubscribe_text(email), **extra_context
    )
    return render(request, "user_service/event_attendance.html", context, status=status)


def update_attendance(request: HttpRequest, event_id: str, email: str) -> HttpResponse:
    aggregate = event_store.get(event_id)
    if aggregate.event.slot is None:
        raise Conflict(gettext("No time is scheduled at the moment. Go back, and reload the page."))
    data, caller = request.POST, get_page_caller(request)  # this can raise, which must not follow a change
    credentials = Credentials(notification_email=email)
    try:
        if name := data.get("remove"):
            with suppress(UnknownParticipant):  # the form was submitted twice
                remove_participant(event_id, name, credentials)
        elif name := data.get("rejoin"):
            undo_decline(event_id, name, credentials)
            return render_attendance(request, event_id, email, caller, has_rejoined=True)
        elif name := data.get("attend"):
            attend(event_id, name, credentials)
            return render_attendance(request, event_id, email, caller, has_joined=True)
        else:
            day = parse_series_date(data.get("miss") or data.get("come", ""))
            set_absence(event_id, data.get("person", ""), day, credentials, is_absent=bool(data.get("miss")))
    except NotFree as exc:
        error = HAS_OTHER_MEETING if data.get("attend") else NOT_FREE
        return render_attendance(request, event_id, email, caller, exc.status_code, error=error)
    return render_attendance(request, event_id, email, caller)


def format_unsubscribe_text(email: str) -> str:
    return gettext("We won’t email %(email)s again, even if the meeting is moved or canceled.") % {"email": email}
