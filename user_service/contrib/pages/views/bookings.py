"""Book a time that *Find a time* has found.

The result is an event on which its people agree from the start: it has a page, and they can leave it there. Like those
of a booking, they must be free at exactly that time.
"""

from collections.abc import Collection
from dataclasses import replace
from datetime import datetime
from itertools import chain, count
from urllib.parse import urlencode

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils import timezone
from django.utils.translation import gettext
from rest_framework.exceptions import ErrorDetail, ValidationError

from common.api.emails import parse_email
from common.api.exceptions import InvalidRequest
from common.api.serializers import validate
from common.contrib.people.cookies import get_visitor_email
from common.domain import timezones
from common.domain.timezones import EPOCH, MINUTE
from common.web.formatting import join_words
from common.web.i18n import get_page_language
from common.web.links import START_PATH
from common.web.views import CSRF_FAILURE_MESSAGE, PageView
from user_service import exceptions as user_service_exceptions
from user_service.access.models import Caller
from user_service.access.permissions import get_caller
from user_service.contrib.bookings.serializers import BookingInputSerializer
from user_service.contrib.events import exceptions
from user_service.contrib.events import store as events
from user_service.contrib.events.authentication import get_client_address
from user_service.contrib.events.fields import NAME_MAX_LENGTH
from user_service.contrib.events.formatting import format_schedule, format_truncated_list
from user_service.contrib.events.identifiers import (
    ID_LENGTH,
    NO_KEY,
    derive_key,
    generate_key,
    hash_key,
    is_key,
    normalize_name,
)
from user_service.contrib.events.models import Event, EventAggregate, Participant
from user_service.contrib.events.permissions import Credentials, check_can_create
from user_service.contrib.events.serializers import schedule
from user_service.contrib.events.serializers.events import TITLE_MAX_LENGTH
from user_service.contrib.events.services import schedule as slots
from user_service.contrib.pages.cookies import EventPageView, keep_key
from user_service.store import users


class MeetingSerializer(BookingInputSerializer):
    """The fields of a booking. Everybody is invited, and has to be free."""

    invite = if_free = booking = None  # type: ignore[assignment]


class BookView(PageView):
    """Ask what a meeting is about, then book it. The query has the fields of a booking, as the API takes them."""

    template_name = "user_service/event_book.html"

    def get(self, request: HttpRequest) -> HttpResponse:
        if not request.GET:
            return HttpResponseRedirect(START_PATH)
        key = generate_key()
        return self._show(plan(request, key), key)

    def post(self, request: HttpRequest) -> HttpResponse:
        """Book it, and show its page to the organizer. Sending the form twice makes one event."""
        key = request.POST.get("key", "")
        if not is_key(key):
            raise InvalidRequest(str(CSRF_FAILURE_MESSAGE))
        planned = plan(request, key)
        Credentials(address=get_caller(request).email or get_client_address(request)).limit(
            "mail"
        )  # a company has one address
        try:
            slots.update_if_free(
                planned.event.id,
                lambda record: record if record.revision else planned,
                buffer=planned.event.buffer or 0,
                new=planned._replace(answers={}),
            )
        except exceptions.NotFree as fault:
            return self._show(planned, key, missing=fault.advice, status=fault.status_code)
        response = HttpResponseRedirect(f"/event/{planned.event.id}")
        keep_key(request, response, planned.event.id, key)
        return response

    def _show(self, planned: EventAggregate, key: str, missing: str = "", status: int = 200) -> HttpResponse:
        event, people = planned.event, planned.answers.values()
        question = {"attendees": [answer.email for answer in people], "duration": event.duration}
        question |= {"repeat": event.series.repeat} if event.series else {}
        context = {
            "event": event,
            "time": format_schedule(
                event, timezones.get_timezone(event.timezone), timezone.now(), get_page_language(self.request)
            ),
            "people": join_words([answer.name for answer in people]),
            "typed": self.request.POST or self.request.GET,
            "key": key,
            "missing": missing,
            "question": urlencode(question, doseq=True),
        }
        return self.render_to_response(context, status=status)


class InvitePageView(EventPageView):
    """Invite someone else to a booked meeting."""

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        event, credentials, now = events.get(event_id).event, self.credentials(), timezone.now()
        self.check_organizer(event)
        credentials.limit("mail")
        email = parse_email(request.POST.get("email", ""))

        def add(record: EventAggregate) -> EventAggregate:
            if record.event.buffer is None or any(answer.email == email for answer in record.answers.values()):
                return record  # people answer a question themselves
            new = find_people(credentials.caller, [email], get_page_language(request), now, record.answers)
            return record._replace(answers={**record.answers, **new})

        slots.update_if_free(event_id, add, buffer=event.buffer or 0)
        return HttpResponseRedirect(f"/event/{event_id}#people")


def plan(request: HttpRequest, key: str) -> EventAggregate:
    """Return the event that the query and the form describe, with all its people. Visitors take part themselves.

    Raise ValidationError, PermissionDenied, and what `find_people` raises.
    """
    caller, sent, language, now = get_caller(request), request.GET.copy(), get_page_language(request), timezone.now()
    check_can_create(caller)
    form = request.POST or request.GET  # a link may fill it in
    typed = form.get("title", "").strip()
    sent["title"], sent["place"] = typed or "-", form.get("place", "")
    fields = validate(MeetingSerializer, sent)
    people = find_people(caller, {*fields["attendees"], *filter(None, [caller.email])}, language, now)
    own = next(
        (name for name, each in people.items() if each.email == (caller.email or get_visitor_email(request))), None
    )
    if own:
        people[own] = replace(people[own], key=hash_key(key))
    event = Event(
        id=derive_key(key, "")[:ID_LENGTH],
        created_at=now,
        key=hash_key(key),
        title=fields["title"]
        if typed
        else format_truncated_list([each.name for each in people.values()])[:TITLE_MAX_LENGTH],
        place=fields["place"] or None,
        timezone=fields.get("timezone", timezones.DEFAULT_TIMEZONE),
        start=0,
        end=0,
        buffer=fields["buffer"],
        creator=caller.user_id or None,
    )
    event = slots.with_booking_time(event, schedule.to_slot(fields), schedule.to_series(fields))
    if EPOCH + event.meetings[-1][1] * MINUTE <= now:
        raise ValidationError({"end": [ErrorDetail(gettext("This time has passed."), code="past")]})
    return EventAggregate(event, people, 0, 0)


def find_people(
    caller: Caller | None, emails: Collection[str], language: str, now: datetime, known: Collection[str] = ()
) -> dict[str, Participant]:
    """Return the answers of these users, by names that differ from those that are `known`.

    Callers can book those whose free time they see. Raise KeyNeeded, PermissionDenied, or UnknownUser.
    """
    found, unknown = slots.get_bookable_users(caller, emails)
    if unknown:
        raise user_service_exceptions.UnknownUser(", ".join(unknown))
    people: dict[str, Participant] = {}
    for user in found:
        user_id = user.id or users.get_with_id(user.email).id  # early releases stored users without one
        spellings = chain([user.name, user.email], (f"{number} {user.email}" for number in count(2)))
        names = (spelling.replace("/", " ").strip()[:NAME_MAX_LENGTH] for spelling in spellings)
        name = next(each for each in names if normalize_name(each) not in {"", ".", "..", *known, *people})
        people[normalize_name(name)] = Participant(
            name=name,
            key=NO_KEY + user_id,
            answered_at=now,
            timezone=user.timezone,
            email=user.email,
            user_id=user_id,
            notification_email=user.email if settings.MAIL_URL and settings.CALENDAR_KEYS else "",
            language=language,
        )
    return people
