"""The page of an event: answer, and see when the group can meet."""

import json
from collections.abc import Iterable
from datetime import datetime, time
from http import HTTPStatus
from typing import Any, NamedTuple
from urllib.parse import quote, urlencode, urljoin
from zoneinfo import ZoneInfo

from django import forms
from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils import timezone
from django.utils.translation import get_language, gettext, gettext_lazy

from common import ical
from common.api.fields import TimeZoneField
from common.api.serializers import StrictSerializer
from common.contrib.people import links
from common.contrib.people.cookies import get_visitor_email, get_visitor_timezone
from common.contrib.people.forms import ConfirmationRequired, SerializerForm
from common.domain import timezones, week
from common.domain.intervals import get_utc_offsets, subtract
from common.domain.recurrence import WEEKLY
from common.domain.timezones import DAY, DAY_MINUTES, EPOCH, MINUTE, format_rfc3339, from_local, to_local
from common.domain.window import MAX_SERIES_DAYS
from common.web import i18n
from common.web import links as web_links
from common.web.formatting import format_day_and_time
from user_service.contrib.events import bridges, exceptions, formatting
from user_service.contrib.events import store as events
from user_service.contrib.events.fields import NAME_MAX_LENGTH, NewNameField
from user_service.contrib.events.identifiers import generate_key
from user_service.contrib.events.links import build_event_url
from user_service.contrib.events.models import OPEN, Event, EventAggregate, Participant, hours_to_intervals
from user_service.contrib.events.permissions import Credentials
from user_service.contrib.events.services import participants
from user_service.contrib.events.services.availability import (
    get_unavailable_intervals,
    get_unconfirmed_names,
    get_user_availability,
)
from user_service.contrib.pages import cookies
from user_service.contrib.pages import grid as pages_grid


class AnswerFormSerializer(StrictSerializer):
    """The person who answers, and the time zone in which the grid was shown."""

    name = NewNameField(error_messages={"blank": gettext_lazy("Write your name.")})
    timezone = TimeZoneField(allow_legacy_names=True)  # of the event, or of a browser


class AnswerForm(SerializerForm):
    """The person who answers. The hours are in the grid; if a stored week answers, `week` is the email of its user."""

    name = forms.CharField(
        label=gettext_lazy("Your name"),
        required=False,
        widget=forms.TextInput({"autocomplete": "name", "dir": "auto"}),
    )
    timezone = forms.CharField(widget=forms.HiddenInput)
    asked_in = forms.CharField(widget=forms.HiddenInput, required=False)  # the time zone of the event
    before = forms.CharField(widget=forms.HiddenInput, required=False)  # the name so far
    shown = forms.CharField(widget=forms.HiddenInput, required=False)  # the marks so far, as the cells write them
    week = forms.CharField(widget=forms.HiddenInput, required=False)

    taken = {exceptions.NameTaken: "name"}

    def clean(self) -> None:
        sent = {name: self.cleaned_data.get(name, "") for name in AnswerFormSerializer().get_fields()}
        if sent["name"] or not self.cleaned_data.get("week"):
            self.cleaned_data |= self.validate_with(AnswerFormSerializer, sent)


class Sheet(NamedTuple):
    """The answer that a visitor fills in: the form, the marks in the grid, and the time zone in which it is shown."""

    form: AnswerForm
    marks: pages_grid.Marks
    zone: ZoneInfo
    answer: Participant | None = None


class AnswerPageView(cookies.EventPageView):
    """An event, with the answer of the visitor to change."""

    template_name = "user_service/event.html"

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        """Show the event. `?person=NAME` shows the organizer that answer, and `?person=` an empty one.

        A tab that is open asks for news with `?as=NAME`, see `find_person`.
        """
        record = events.get(event_id)
        credentials = self.find_person(record, request.GET.get("as"))
        answer = _find_answer(record, credentials, request.GET.get("person"))
        zone = self.find_zone(record)
        marks = _read_marks(record, answer, zone) if answer else pages_grid.NO_MARKS
        name = answer.name if answer else ""
        before = name or request.GET.get("as", "")  # a tab whose answer was removed stays blank
        initial = {"name": name, "before": before, "timezone": zone.key, "asked_in": record.event.timezone}
        form = AnswerForm(initial=initial | {"shown": " ".join(pages_grid.write_cells(record.event, marks))})
        response = self._show(record, credentials, Sheet(form, marks, zone, answer))
        if cookies.read_key(request) is None:
            # Set it with the first page, so that sending the form twice does not add a second person.
            cookies.keep_key(request, response, record.event.id, generate_key())
        cookies.keep_opened(request, response, event_id)
        if "clock" in request.GET:
            cookies.set_cookie(request, response, cookies.CLOCK, request.GET["clock"][:5], request.path)
        if request.COOKIES.get(cookies.SAVED):  # say it only once
            response.delete_cookie(cookies.SAVED, path=request.path, samesite="Lax")
        return response

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        record, form = events.get(event_id), AnswerForm(request.POST)
        credentials = self.find_person(record, request.POST.get("before") or None)
        answer = _find_answer(record, credentials, request.GET.get("person"))
        marks = pages_grid.read_cells(request.POST.getlist("free"))
        sheet = Sheet(form, marks, self.find_zone(record), answer)
        saved = form.save(lambda: self._save(record, credentials, sheet))
        if saved is None:
            if form.status == HTTPStatus.CONFLICT:  # maybe a time was agreed meanwhile
                record = events.get(event_id)
            return self._show(record, credentials, sheet)
        is_other = "person" in request.GET and credentials.is_organizer(record.event)
        response = HttpResponseRedirect(f"?{urlencode({'person': saved.answer.name})}" if is_other else request.path)
        if saved.key:
            cookies.keep_key(request, response, event_id, saved.key)
        if "by_itself" not in request.POST:  # that page stays open, see event-answer.js
            cookies.set_cookie(request, response, cookies.SAVED, "1", request.path, seconds=60)
        return response

    def _save(self, record: EventAggregate, credentials: Credentials, sheet: Sheet) -> participants.SavedResponse:
        """Store the answer. Raise Unsure about a new name, which may be that of another person."""
        request, sent, marks, stored = self.request, sheet.form.cleaned_data, sheet.marks, sheet.answer
        name, shown = sent["name"], pages_grid.read_cells(sent["shown"].split())
        if stored and name and not record.find(name) and "sure" not in request.POST:
            names = {"before": stored.name, "name": name}
            raise ConfirmationRequired(gettext("Is %(before)s now called %(name)s?") % names)
        fields: dict[str, Any] = {}
        if email := sent["week"]:
            fields = {"email": email}
            name = name or participants.get_responding_user(email, credentials).name.replace("/", " ")[:NAME_MAX_LENGTH]
        elif not (stored and stored.email and marks == shown):  # otherwise a stored week goes on answering
            if stored and "shown" in request.POST:  # another tab may have saved a newer answer
                marks = marks.merge(shown, _read_marks(record, stored, sheet.zone))
            fields = {**marks._asdict(), "timezone": sent["timezone"]}
        if fields and sent["asked_in"] in timezones.get_timezone_names():
            fields |= {"asked": pages_grid.read_asked(request.POST.getlist("asked")), "asked_in": sent["asked_in"]}
        is_new = request.GET.get("person") == "" and credentials.is_organizer(record.event)
        before = None if is_new else sent["before"]
        return bridges.save_form(record.event.id, name, fields, credentials, before=before)

    def find_zone(self, record: EventAggregate) -> ZoneInfo:
        """Return the time zone of the marks that were sent, else the visitor's own, unless they want the event's.

        A whole day is the same date everywhere, so it is shown as the event has it.
        """
        if record.event.is_about_days:
            return timezones.get_timezone(record.event.timezone)
        clock = self.request.GET.get("clock", self.request.COOKIES.get(cookies.CLOCK))
        own = "" if clock == "event" else get_visitor_timezone(self.request)
        sent = self.request.POST.get("timezone")
        return timezones.get_timezone(
            next(zone for zone in (sent, own, record.event.timezone) if zone in timezones.get_timezone_names())
        )

    def _show(self, record: EventAggregate, credentials: Credentials, sheet: Sheet) -> HttpResponse:
        """Render the page, with the values that several of its parts need, and then those of each part."""
        event, now, language = record.event, timezone.now(), i18n.get_page_language(self.request)
        is_organizer = credentials.is_organizer(event)
        is_other = is_organizer and "person" in self.request.GET
        span, link = pages_grid.find_span(record, sheet.zone, now), build_event_url(event, self.request)
        grid = pages_grid.build_grid(event, span, sheet.zone, sheet.marks, now, language)
        people, own_name = list_people(record, credentials), sheet.answer and sheet.answer.name
        has_marks = any(cell and cell.is_marked for _, cells in grid.rows for cell in cells)
        context = {
            **sheet._asdict(),
            "event": event,
            "state": event.state(now),
            "version": record.version(now),
            "link": link,
            "grid": grid,
            "people": people,
            "saved": bool(self.request.COOKIES.get(cookies.SAVED)),
            "is_organizer": is_organizer,
            "is_other": is_other,
            "is_shown_answer": grid.rows and (event.state(now) == OPEN or is_other),
            "is_without_time": sheet.answer and not sheet.answer.email and not has_marks,
            "is_over": EPOCH + event.meetings[-1][1] * MINUTE <= now if event.meetings else not grid.rows,
            "is_settled": event.slot and not (is_organizer and "another" in self.request.GET),
            "is_unconfirmed": any(each["is_unconfirmed"] for each in people if each["name"] == own_name),
            "is_alone": len(people) <= bool(sheet.answer),
            "is_missing": len(people) < (event.min_attendees or 0),
            "has_unsure": any(answer.if_needed for answer in record.answers.values()),
            "group": ask_group(self.request, record, span[0], sheet.zone, grid.first_hour) if grid.rows else {},
            **self._describe_facts(event, sheet.zone, language),
            **self._describe_outcome(record, sheet, people, link, is_organizer=is_organizer),
            **self._describe_links(record, credentials, link),
        }
        if is_other:
            sheet.form.fields["name"].label = gettext("Name")
        else:
            context |= self._describe_offers(record, credentials, sheet, span)
        return self.render_to_response(context, status=sheet.form.status)

    def _describe_facts(self, event: Event, zone: ZoneInfo, language: str) -> dict[str, Any]:
        """Return the values of the line below the title: the days, the length, and the clocks."""
        own_zone = get_visitor_timezone(self.request) or event.timezone
        other = own_zone if zone.key == event.timezone else event.timezone
        clocks = describe_clocks(event, (zone.key, other), timezone.now())
        clock = timezones.get_timezone(own_zone) if event.is_about_days else zone
        return {
            "days": formatting.format_days(event, language),
            "length": formatting.format_duration(event.duration),
            "last_answer": event.closes_at and format_day_and_time(to_local(event.closes_at, clock), language),
            "other_zone": other if len({tuple(each[:2] for each in clock) for clock in clocks.values()}) > 1 else "",
            "clocks": json.dumps(clocks),
        }

    def _describe_outcome(
        self, record: EventAggregate, sheet: Sheet, people: list[dict[str, Any]], link: str, *, is_organizer: bool
    ) -> dict[str, Any]:
        """Return the values of event_outcome.html: the agreed time and who misses it, or whose answer is missing."""
        language = i18n.get_page_language(self.request)
        left = [name for name in record.event.left if not record.find(name)]
        unconfirmed = [each["name"] for each in people if each["is_unconfirmed"] and not each["is_own"]]
        return {
            "agreement": describe_agreement(record.event, sheet.zone, language, link),
            "left": left,
            "has_left": self.request.COOKIES.get(cookies.LEFT, "") in map(quote, left),
            "absences": formatting.format_absences(record, sheet.zone, timezone.now(), language)
            if is_organizer
            else [],
            "own_absences": sheet.answer and [*map(str, sheet.answer.absences)],
            "names": people and formatting.format_truncated_list([each["name"] for each in people]),
            "unconfirmed": unconfirmed and formatting.format_truncated_list(unconfirmed),
        }

    def _describe_offers(
        self, record: EventAggregate, credentials: Credentials, sheet: Sheet, span: tuple[int, int]
    ) -> dict[str, Any]:
        """Return what event_answer.html offers above the grid: the visitor's week, and others who use this browser."""
        email = (credentials.caller.email if credentials.caller else None) or get_visitor_email(self.request)
        has_offer, now = email and all(each.email != email for each in record.answers.values()), timezone.now()
        visitor = Participant(name="", key="", answered_at=now, email=email)
        own_week = find_week(record.event, visitor, span, now) if has_offer else None
        if own_week and not sheet.answer:
            sheet.form.initial["name"] = own_week["name"].replace("/", " ")[:NAME_MAX_LENGTH]
        others = cookies.find_others(self.request, record, credentials.caller)
        own_name = sheet.answer and sheet.answer.name
        return {"own_week": own_week, "others_here": [name for name in others if name != own_name]}

    def _describe_links(self, record: EventAggregate, credentials: Credentials, link: str) -> dict[str, Any]:
        """Return the values of event_links.html and event_subscription.html."""
        keys = Credentials(credentials.key)  # a login needs none
        has_key = keys.is_organizer(record.event) or keys.get_own_participant(record)
        feed = urlencode({"format": ical.FORMAT, "language": get_language()})
        return {
            "personal_link": f"{link}#{credentials.key}" if has_key else "",
            "has_mail": bool(settings.MAIL_URL and settings.CALENDAR_KEYS),
            "subscription": links.build_subscription_links(urljoin(link, f"/events/{record.event.id}?{feed}")),
        }


def _find_answer(record: EventAggregate, credentials: Credentials, name: str | None) -> Participant | None:
    """Return the answer to show: of this person, if the visitor may change it, or the visitor's own."""
    is_organizer = credentials.is_organizer(record.event)
    answer = record.find(name) if name else None
    if answer and (is_organizer or credentials.is_participant(answer)):
        return answer
    return None if name is not None and is_organizer else credentials.get_own_participant(record)


def _read_marks(record: EventAggregate, answer: Participant, zone: ZoneInfo) -> pages_grid.Marks:
    """Return the marks of an answer. Those of a stored week are the hours in which the user is free."""
    event, now = record.event, timezone.now()
    span = pages_grid.find_span(record, zone, now)
    own = find_week(event, answer, span, now) if answer.email else None
    return pages_grid.read_answer(event, answer, span, zone, now, own["free"] if own else ())


def find_week(event: Event, answer: Participant, span: tuple[int, int], now: datetime) -> dict[str, Any] | None:
    """Return whose stored week answers, and when they are free in the hours of the grid, or None without this user."""
    users = get_user_availability(event, [answer.email], *span)
    if not users:
        return None
    hours = hours_to_intervals(event.hours, event.timezone, *span)
    busy = get_unavailable_intervals(event, answer, users[0], hours, now)
    return {"email": answer.email, "name": users[0].name, "free": subtract(hours, busy)}


def describe_clocks(event: Event, names: Iterable[str], now: datetime) -> dict[str, tuple[tuple[int, int, str], ...]]:
    """Return the offsets of time zones while the group may meet, for scripts: browsers often have outdated rules.

    Each has the minute since which it applies, the minutes that local time is ahead of UTC, and its name.
    """
    today = (now - DAY - EPOCH) // MINUTE
    span = event.span() if event.dates else (today, today + (MAX_SERIES_DAYS + len(week.DAYS)) * DAY_MINUTES)
    clocks = {}
    for name in names:
        zone = timezones.get_timezone(name)
        changes = ((since, ahead // 60, EPOCH + since * MINUTE) for since, _, ahead in get_utc_offsets(zone, *span))
        clocks[name] = tuple((since, ahead, f"{moment.astimezone(zone):%Z}") for since, ahead, moment in changes)
    return clocks


def describe_agreement(event: Event, zone: ZoneInfo, language: str, link: str) -> dict[str, Any]:
    """Return the agreed time in words for the visitor and for a message to everyone, or {} if there is none.

    `exceptions` are those of a series, and `dates` its coming ones, which the organizer can leave out.
    """
    if event.slot is None:
        return {}
    now, own, day = timezone.now(), timezones.get_timezone(event.timezone), event.all_day_date(event.slot)
    start, end = (day, day + DAY) if day else (EPOCH + minute * MINUTE for minute in event.slot)
    values = {
        "title": event.title,
        "time": formatting.format_schedule(event, own, now, language),
        "zone": event.timezone,
    }
    message = ("%(title)s: %(time)s" if day else gettext("%(title)s: %(time)s (%(zone)s time)")) % values
    zone, exceptions = own if day else zone, formatting.format_series_exceptions(event, own, now, language)
    google = links.build_google_calendar_url(event.title, start, end, details=link, location=event.place or "")
    return {
        "time": formatting.format_schedule(event, zone, now, language),
        "is_day": bool(day),
        "exceptions": formatting.format_series_exceptions(event, zone, now, language),
        "dates": formatting.get_upcoming_dates(event, zone, now, language),
        "message": "\n".join(filter(None, [message, *exceptions, event.place])),
        "google": "" if event.series else google,  # such a link cannot leave out a date
    }


def list_people(record: EventAggregate, credentials: Credentials) -> list[dict[str, Any]]:
    """Return those who have answered, and what the visitor may do with each answer."""
    is_organizer, required = credentials.is_organizer(record.event), record.event.required
    unconfirmed, own = get_unconfirmed_names(record, timezone.now()), credentials.get_own_participant(record)
    return [
        {
            "name": answer.name,
            "query": urlencode({"person": answer.name}),
            "is_user": answer.email and record.event.buffer is None,
            "is_unconfirmed": name in unconfirmed,
            "is_required": name in required,
            "is_own": answer is own,
            "can_change": is_organizer or credentials.is_participant(answer),
        }
        for name, answer in record.answers.items()
    ]


def ask_group(
    request: HttpRequest, record: EventAggregate, start: int, zone: ZoneInfo, first_hour: int
) -> dict[str, str]:
    """Return the addresses at which the other services answer for the group; none without answers, or for a booking.

    For weekdays, the heat map has the week of the grid, which begins at `start`, and the best times repeat every week.
    For organizers, these are from `first` on, which is tomorrow: one tap must not call people together tonight. `until`
    is the end of a month.
    """
    if not record.answers or record.event.buffer is not None:
        return {}
    event, first, until = record.event, "", ""
    heatmap = {"event": event.id, "timezone": zone.key}
    # By the clock of the event: its whole days, and the dates of a series, begin there.
    best = {"event": event.id, "timezone": event.timezone, "prefer": "best", "stretches": "true"}
    best |= {"step": "15", "align": "15", "limit": "5"}
    if not event.min_attendees and (event.weekdays or not event.required):
        best["min_attendees"] = "1"  # show the best times even if they do not suit all people
    if event.weekdays:
        today = timezone.now().astimezone(zone).date()
        monday = datetime.combine(to_local(start, timezones.get_timezone(event.timezone)), time(first_hour))
        begin, end = (format_rfc3339(from_local(day, zone), zone) for day in (monday, monday + len(week.DAYS) * DAY))
        heatmap |= {"start": begin, "end": end}
        best["repeat"] = WEEKLY
        first, until = str(today + DAY), str((today.replace(day=1) + 4 * 31 * DAY).replace(day=1) - DAY)
    suggestions = web_links.get_public_url(request, "suggestion-service")
    availability = web_links.get_public_url(request, "availability-service")
    return {
        "heatmap": availability and f"{availability}/availability/heatmap?{urlencode(heatmap)}",
        "best": suggestions and f"{suggestions}/suggestions?{urlencode(best)}",
        "first": first,
        "until": until,
    }
