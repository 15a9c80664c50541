"""What organizers do on the page of an event: agree on a time, and look after the people."""

from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from typing import Any
from urllib.parse import quote

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.shortcuts import render
from django.utils import timezone
from django.utils.http import content_disposition_header
from django.utils.translation import gettext
from rest_framework.exceptions import ValidationError

from common import ical
from common.api.exceptions import Conflict, InvalidRequest, flatten_errors
from common.api.serializers import validate
from common.domain import timezones
from common.domain.timezones import compute_meeting_end, from_local, to_local
from common.domain.window import FIRST_YEAR, LAST_YEAR
from common.web.formatting import format_day
from common.web.i18n import get_page_language
from user_service.contrib.events import exceptions
from user_service.contrib.events import store as events
from user_service.contrib.events.bridges import update_event_from_fields
from user_service.contrib.events.formatting import (
    format_meetings_value,
    format_schedule,
    format_slot_value,
    format_truncated_list,
)
from user_service.contrib.events.ical import build_appointment_calendar
from user_service.contrib.events.links import build_event_url
from user_service.contrib.events.models import Event, EventAggregate, Series, Slot
from user_service.contrib.events.serializers import schedule
from user_service.contrib.events.services import participants
from user_service.contrib.events.services import schedule as slots
from user_service.contrib.events.services.availability import get_conflicts
from user_service.contrib.pages.cookies import LEFT, EventPageView, set_cookie


class AskingView(EventPageView):
    """Asks for confirmation before a change that cannot be undone, or that conflicts with a newer one."""

    def is_sure(self, question: str) -> bool:
        return question in self.request.POST.getlist("sure")

    def ask(self, event_id: str, question: str, title: str, text: str, yes: str, **more: str) -> HttpResponse:
        """Return a page with a question. Its form sends the same fields again.

        `no` is another text than "Cancel", and `slot` is a time that can be taken instead.
        """
        context = {"title": title, "text": text, "yes": yes, "no": gettext("Cancel"), "back": f"/event/{event_id}"}
        sent = {"fields": self.request.POST.lists(), "question": question}
        return render(self.request, "user_service/event_question.html", context | more | sent)


class SlotPageView(AskingView):
    """Agree on a time or a series, leave out dates of it, or drop it."""

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        """Take the time of a suggestion (`slot`), or the time in the form (`begin`).

        `known` has the people whose answers the page showed: it may be older than others. `drop` cancels the agreed
        time. `skip` and `hold` change a single date of its series.
        """
        record = events.get(event_id)
        self.check_organizer(record.event)
        if record.event.series and request.POST.keys() & {"skip", "hold"}:
            return self._change_date(record.event, record.event.series)
        try:
            event, people = _read_slot(request, record)
            agreed = format_meetings_value(record.event.occurrences, record.event.meetings)
            if event.buffer is not None:
                people = None  # all have to be free
            elif agreed and not self.is_sure(agreed):
                return self._ask_to_change(record.event, event, agreed)
            if self.is_sure("agree"):
                people = None
            elif event.series and people is not None:
                slots.validate_series(event)
                slots.check_within_hours(event)
                if question := self._ask_about_dates(record, event, people):
                    return question
                people = None
            slots.schedule_event(event_id, event.slot, self.credentials(), event.series, people)
        except (exceptions.NotFree, exceptions.OutsideHours) as fault:
            if event.buffer is not None:
                raise
            return self._ask_to_agree(event, fault)
        except ValidationError as fault:
            labels = {"until": f"{gettext('Until')}: "}  # of the fields that people fill in
            texts = [labels.get(each["field"], "") + each["message"] for each in flatten_errors(fault.detail)]
            raise InvalidRequest(" ".join(texts)) from None
        return HttpResponseRedirect(f"/event/{event_id}")

    def _change_date(self, event: Event, series: Series) -> HttpResponse:
        sent, dates, meetings = self.request.POST, event.all_occurrences, event.meetings
        skipped = {day for day, each in dates.items() if each not in meetings or str(day) == sent.get("skip")}
        skipped -= {day for day in dates if str(day) == sent.get("hold")}
        first = next((day for day in dates if day not in skipped), None)
        if first is None:
            raise InvalidRequest(gettext("Choose a day and a time."))
        series = series._replace(skipped=tuple(sorted(skipped)))
        slots.schedule_event(event.id, dates[first], self.credentials(), series)
        return HttpResponseRedirect(f"/event/{event.id}#dates")  # browsers open what is around it

    def _ask_about_dates(
        self, record: EventAggregate, event: Event, people: slots.ParticipantSelection
    ) -> HttpResponse | None:
        """Ask if nobody can come on some dates of the event's new series, or not all who must, or of these people.

        The page has shown who else is missing, unless the time was typed.
        """
        zone, language = timezones.get_timezone(event.timezone), get_page_language(self.request)
        must = [answer.name for answer in record.required_participants]
        if people is not True:
            must = [each.name for key, each in record.answers.items() if key in event.required or each.name in people]
        held: list[Slot] = []
        without: dict[str, list[str]] = {}
        missed = get_conflicts(record, {each.name: each for each in record.answers.values()}, event.meetings)
        for meeting in event.meetings:
            missing = [name for name, meetings in missed.items() if meeting in meetings]
            if names := missing if len(missing) == len(record.answers) else [name for name in must if name in missing]:
                without.setdefault(format_truncated_list(names), []).append(
                    format_day(to_local(meeting[0], zone), language)
                )
            else:
                held.append(meeting)
        if not without:
            return None
        text = gettext("Without %(names)s: %(dates)s")
        texts = [text % {"names": names, "dates": format_truncated_list(days)} for names, days in without.items()]
        slot = format_meetings_value(event.occurrences, held)
        return self._ask_anyway(event, gettext("Not everyone can come then"), format_truncated_list(texts), slot=slot)

    def _ask_to_agree(self, event: Event, fault: exceptions.NotFree | exceptions.OutsideHours) -> HttpResponse:
        title = gettext("That’s outside the hours of this event")
        text = gettext("You asked about other hours than %(time)s. Agree on it anyway?")
        if isinstance(fault, exceptions.NotFree):
            title = fault.advice
            text = gettext("%(time)s: agree on it anyway?")
        text %= {"time": self._name(event)}
        return self._ask_anyway(event, title, text)

    def _ask_anyway(self, event: Event, title: str, text: str, **more: str) -> HttpResponse:
        more |= {"no": gettext("Choose another time"), "back": f"/event/{event.id}?another#agree"}
        return self.ask(event.id, "agree", title, text, gettext("Agree anyway"), **more)

    def _ask_to_change(self, event: Event, wanted: Event, agreed: str) -> HttpResponse:
        if event == wanted:  # a second click
            return HttpResponseRedirect(f"/event/{event.id}")
        title, yes = gettext("Cancel the agreed time?"), gettext("Cancel it")
        text = gettext("Calendars that follow this event lose %(agreed)s, and people can answer again.")
        if wanted.slot:
            title, yes = gettext("Change the agreed time?"), gettext("Change it")
            text = gettext("You have agreed on %(agreed)s. Change it to %(time)s?")
        text %= {"agreed": self._name(event), "time": self._name(wanted)}
        return self.ask(event.id, agreed, title, text, yes, no=gettext("Keep it"))

    def _name(self, event: Event) -> str:
        zone, language = timezones.get_timezone(event.timezone), get_page_language(self.request)
        return format_schedule(event, zone, timezone.now(), language) if event.slot else ""


def _read_slot(request: HttpRequest, record: EventAggregate) -> tuple[Event, slots.ParticipantSelection | None]:
    """Return the event with the time that was sent, and who has to be free then; None if nobody has.

    These include all who have answered since the page was loaded. Raise RefusedRequest and ValidationError.
    """
    event, known = record.event, request.POST.get("known")
    if "drop" in request.POST:
        return replace(event, slot=None, series=None), None
    start, _, rest = request.POST.get("slot", "").partition("/")
    end, *more = rest.split("/")  # the people who can come, or the dates without a meeting
    newer = [each.name for each in record.answers.values() if known is not None and each.name not in known.split("/")]
    people: slots.ParticipantSelection = [*more, *newer] if start else True
    if not start:
        with suppress(ValueError):  # a `datetime-local` field, by the clock that the page showed
            zone = timezones.get_timezone(request.POST.get("timezone", ""))
            typed = datetime.fromisoformat(request.POST.get("begin", "")).replace(tzinfo=None)
            if FIRST_YEAR < typed.year <= LAST_YEAR:
                begin = from_local(typed, zone)
                start, end = format_slot_value((begin, compute_meeting_end(begin, event.duration, zone))).split("/")
    if not start:
        raise InvalidRequest(gettext("Choose a day and a time."))
    sent: dict[str, Any] = {"start": start, "end": end}
    if event.buffer is not None and event.series:
        sent |= {"repeat": event.series.repeat, "until": str(event.series.until)}
        sent["skipped"] = [*map(str, event.series.skipped)]
    elif repeat := request.POST.get("repeat"):
        until = request.POST.get("until")
        sent |= {"repeat": repeat, "skipped": more} | ({"until": until} if until else {})
    values = validate(schedule.ScheduleSerializer, sent)
    return replace(event, slot=schedule.to_slot(values), series=schedule.to_series(values)), people


class PeoplePageView(AskingView):
    """Replace a lost link, remove a person, or set who must come."""

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        record, credentials = events.get(event_id), self.credentials()
        if name := request.POST.get("remove"):
            answer = record.find(name)
            if answer is None:  # a second click
                return HttpResponseRedirect(f"/event/{event_id}#people")
            if not credentials.is_organizer(record.event):
                credentials = self.find_person(record, name)
            if not credentials.is_participant(answer):
                self.check_organizer(record.event)
            if not self.is_sure("remove"):
                return self._ask_to_remove(record.event, name, is_own=answer is credentials.get_own_participant(record))
            participants.remove_participant(event_id, name, credentials)
            response = HttpResponseRedirect(f"/event/{event_id}#{'outcome' if record.event.slot else 'people'}")
            set_cookie(request, response, LEFT, quote(answer.name), f"/event/{event_id}")
            return response
        self.check_organizer(record.event)
        name = request.POST.get("renew")
        if not name:
            update_event_from_fields(event_id, {"required_people": request.POST.getlist("required")}, credentials)
            return HttpResponseRedirect(f"/event/{event_id}#people")
        if not self.is_sure("renew"):
            title = gettext("New link for %(name)s?") % {"name": name}
            text = gettext("With it, %(name)s can answer on any device. The link that %(name)s has now stops working.")
            return self.ask(event_id, "renew", title, text % {"name": name}, gettext("Make a new link"))
        key = participants.renew_participant_key(event_id, name, credentials)
        link = f"{build_event_url(record.event, request)}#{key}"
        context = {"name": name, "link": link, "back": f"/event/{event_id}"}
        return render(request, "user_service/event_link.html", context)

    def _ask_to_remove(self, event: Event, name: str, *, is_own: bool) -> HttpResponse:
        title, yes = gettext("Remove %(name)s?"), gettext("Remove %(name)s")
        text = gettext("The answer of %(name)s is deleted, and can’t be brought back.")
        if event.buffer is not None:
            text = gettext("%(name)s is free again then.")
        if is_own and event.slot:
            title = yes = gettext("I can’t come")
            text = gettext("You are free again then, and the organizer sees it.")
        elif is_own:
            title = yes = gettext("Remove my answer")
            text = gettext("Your answer is deleted, and can’t be brought back.")
        title, text, yes = (words % {"name": name} for words in (title, text, yes))
        return self.ask(event.id, "remove", title, text, yes)


class AbsencePageView(EventPageView):
    """Say that one cannot come on a date of a series (`miss`), or can again (`come`)."""

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        sent, name = request.POST, request.POST.get("person", "")
        credentials, is_absent = self.find_person(events.get(event_id), name), "miss" in sent
        participants.set_absence(
            event_id, name, sent.get("miss", sent.get("come", "")), credentials, is_absent=is_absent
        )
        return HttpResponseRedirect(f"/event/{event_id}#absences")


class EventFileView(EventPageView):
    """A file with one appointment, to open on this device. A series lacks the dates on which the visitor can't come."""

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        record = events.get(event_id)
        if own := self.credentials().get_own_participant(record):
            record = record._replace(event=record.event.without_dates(own.absences))
        if record.event.slot is None:
            raise Conflict(gettext("No time is agreed at the moment. Go back to the event, and reload the page."))
        name = f"{record.event.title.replace('/', '-')}.{ical.FORMAT}"
        return HttpResponse(
            build_appointment_calendar(record, build_event_url(record.event, request)).to_ical(),
            content_type=f"{ical.MEDIA_TYPE}; charset=utf-8",
            headers={"Content-Disposition": str(content_disposition_header(as_attachment=True, filename=name))},
        )
