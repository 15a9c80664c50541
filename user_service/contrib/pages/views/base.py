"""Base classes for the pages of an event."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any
from zoneinfo import ZoneInfo

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.shortcuts import render

from common.api.fields import to_event_id
from common.contrib.pages.cookies import get_visitor_timezone
from common.contrib.pages.summary import MeetingSummary
from common.exceptions import ServiceUnavailable
from common.web.i18n import activate_language
from common.web.links import get_public_origins
from common.web.security import set_security_headers
from common.web.views import PageView
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import ID_LENGTH
from user_service.contrib.meetings.models import CanceledMeeting, Event, EventAggregate
from user_service.contrib.notifications.services import subscriptions
from user_service.contrib.pages.authentication import parse_personal_link
from user_service.contrib.pages.context.summary import build_canceled_summary, build_summary
from user_service.contrib.pages.local_times import get_page_timezone, get_schedule_timezone
from user_service.contrib.pages.paths import answer_path, event_path

# A path, followed by text that chat apps take for part of the link: punctuation, a no-break space, or the next word.
_PATH_WITH_TRAILING_TEXT = re.compile(rf"(/event/[0-9a-z]{{{ID_LENGTH}}}(?:/[a-z]+)?)[^0-9a-z/].*", re.DOTALL)


class EventPageView(PageView):
    """A page or a form target of an event. Anyone who has the link can open it."""

    is_public = True

    def get_back_url(self) -> str:
        return answer_path(self.request, self.kwargs["event_id"]) if self.request.method == "POST" else ""

    def get_timezone(self, event: Event) -> ZoneInfo:
        """Return the time zone for a text about the event's meetings. The summary above that text names it."""
        return get_schedule_timezone(event, get_page_timezone(self.request, event))

    def build_summary(self, aggregate: EventAggregate) -> MeetingSummary:
        return build_summary(aggregate, self.get_timezone(aggregate.event).key)

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        """Redirect a mangled link, report a canceled meeting, and opt out of search engines and shared caches."""
        path, _, fragment = request.path.lower().partition("#")  # Outlook encodes "#" as "%23"
        canonical_path = _PATH_WITH_TRAILING_TEXT.sub(r"\1", "/".join(map(to_event_id, path.split("/"))))
        if request.method == "GET" and request.path != canonical_path:
            # Browsers only send the visitor's key to the canonical path.
            request.path = canonical_path
            url = request.get_full_path()
            return HttpResponseRedirect(f"{url}#{parse_personal_link(fragment)}" if fragment else url)

        response = super().dispatch(request, *args, **kwargs)
        if response.status_code == HTTPStatus.NOT_FOUND and (canceled := _get_canceled(kwargs["event_id"])):
            with activate_language(request):
                summary = build_canceled_summary(canceled, get_visitor_timezone(request))
                context = {
                    "summary": summary,
                    "is_series": bool(canceled.repeat),
                    "is_email_enabled": subscriptions.is_available(),
                }
                response = render(request, "user_service/event_canceled.html", context, status=HTTPStatus.NOT_FOUND)
        origins = " ".join(get_public_origins(request))
        set_security_headers(response, images=origins, connections=origins)
        response.headers["X-Robots-Tag"] = "noindex"
        response.headers["Cache-Control"] = "private, no-cache"
        return response

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        """Redirect to the event if the target of a form is opened directly."""
        return HttpResponseRedirect(event_path(event_id))


def _get_canceled(event_id: str) -> CanceledMeeting | None:
    try:
        canceled = event_store.get_canceled_meeting(event_id)
    except ServiceUnavailable:
        return None
    return canceled if canceled and canceled.was_scheduled else None


@dataclass(frozen=True, slots=True, kw_only=True)
class Confirmation:
    """The content of a confirmation page.

    Attributes:
        action: Identifies what is being confirmed. The page submits it as `sure`.
        notes: Lines below the text, such as the dates on which a series has no meeting.
        cancel_label: Replaces "Cancel".
        cancel_url: Replaces the link back to the event.
        alternative_slot: A value for `slot` that the page offers as a third button.
        is_destructive: Shows the button that confirms in red.
        redirects: Whether the confirmed request returns a redirect. Only then can a script submit the form.
    """

    action: str
    title: str
    text: str
    confirm_label: str
    notes: Sequence[str] = ()
    warning: str = ""
    cancel_label: str = ""
    cancel_url: str = ""
    alternative_slot: str = ""
    is_destructive: bool = False
    redirects: bool = True


class ConfirmView(EventPageView):
    """A view that asks for confirmation before a change that is irreversible or that conflicts with a newer one."""

    def is_confirmed(self, action: str) -> bool:
        return action in self.request.POST.getlist("sure")

    def render_confirmation(self, confirmation: Confirmation) -> HttpResponse:
        """Render a page whose form submits the current fields again, together with the confirmation."""
        context = {
            "title": confirmation.title,
            "summary": self.build_summary(event_store.get(self.kwargs["event_id"])),
            "confirmation": confirmation,
            "cancel_url": confirmation.cancel_url or answer_path(self.request, self.kwargs["event_id"]),
            "submitted_fields": self.request.POST.lists(),
        }
        return render(self.request, "user_service/event_confirm.html", context)
