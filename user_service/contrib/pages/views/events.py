"""The form of an event, which the serializers of the API validate, and the pages that make, change or delete one."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import date
from functools import lru_cache
from typing import Any

from django import forms
from django.forms.utils import ErrorDict
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.utils import timezone
from django.utils.dateformat import format as write
from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString
from django.utils.translation import get_language, gettext, gettext_lazy, ngettext
from rest_framework.exceptions import NotAuthenticated, PermissionDenied

from common.contrib.people.cookies import get_visitor_timezone
from common.contrib.people.forms import SerializerForm
from common.contrib.people.widgets import TimeZoneSelect
from common.domain import timezones, week
from common.domain.timezones import DAY, to_aware, to_local
from common.domain.window import LAST_YEAR
from common.web.formatting import format_slot
from common.web.i18n import get_page_language, week_starts_on_sunday
from common.web.links import START_PATH
from common.web.views import PageView
from user_service.contrib.events import models
from user_service.contrib.events import store as events
from user_service.contrib.events.authentication import get_client_address
from user_service.contrib.events.bridges import create_event_from_fields, normalize, update_event_from_fields
from user_service.contrib.events.formatting import format_days, format_duration
from user_service.contrib.events.models import Event, EventAggregate
from user_service.contrib.events.permissions import Credentials, check_can_create
from user_service.contrib.events.serializers.events import (
    MAX_DATES,
    TITLE_MAX_LENGTH,
    EventCreateSerializer,
    EventUpdateSerializer,
)
from user_service.contrib.events.services.events import delete_event
from user_service.contrib.pages.cookies import keep_key, list_opened, read_caller
from user_service.contrib.pages.views.schedule import AskingView
from user_service.timeparse import MIDNIGHT

DEFAULT_TITLE = gettext_lazy("Meeting")
DURATIONS = (15, 30, 45, 60, 90, 120, 180, 240, 360, 480, 1440)
_WEEKS, _WEEKS_SHOWN = 70, 5  # the others are behind "Later dates"
_DATES, _WEEKDAYS = "dates", "weekdays"
_TIME = forms.TimeInput({"type": "time", "step": 900})  # in the format that the visitor is used to
_MOMENT = forms.DateTimeInput({"type": "datetime-local"}, "%Y-%m-%dT%H:%M")
_OF_SLOT = {_DATES, _WEEKDAYS, "start", "end", "timezone", "duration"}
_ALL_DAY = {"start": "00:00", "end": MIDNIGHT}


def _line(label: Any, example: Any, **more: Any) -> forms.CharField:
    widget = forms.TextInput({"dir": "auto", "placeholder": example})
    return forms.CharField(label=label, required=False, max_length=TITLE_MAX_LENGTH, widget=widget, **more)


class DatesField(forms.MultipleChoiceField):
    """Any dates from `today` on. A list of choices would be searched for each date that is sent."""

    today: date

    def valid_value(self, value: str) -> bool:
        return any(day >= self.today and str(day) == value for day in _read_dates([value]))


class EventForm(SerializerForm):
    """The fields of an event. Days are picked from a calendar that begins `today`, or from the days of the week.

    With `month`, the calendar begins there, and the form shows what was entered so far.
    """

    title = _line(gettext_lazy("What for?"), gettext_lazy("Team lunch"))
    place = _line(gettext_lazy("Where?"), gettext_lazy("A room, an address or a link"), empty_value=None)
    kind = forms.ChoiceField(
        choices={_DATES: gettext_lazy("Dates"), _WEEKDAYS: gettext_lazy("Days of the week")},
        initial=_DATES,
        required=False,
        widget=forms.RadioSelect,
    )
    dates = DatesField(
        required=False, error_messages={"invalid_choice": gettext_lazy("That day is over. Choose another one.")}
    )
    weekdays = forms.MultipleChoiceField(
        required=False,
        choices={day: gettext_lazy(day.capitalize()) for day in week.DAYS},
        widget=forms.CheckboxSelectMultiple,
    )
    start = forms.CharField(label=gettext_lazy("From"), initial="09:00", required=False, widget=_TIME)
    end = forms.CharField(label=gettext_lazy("To"), initial="17:00", required=False, widget=_TIME)
    weekend_start = forms.CharField(label=gettext_lazy("Sat and Sun from"), required=False, widget=_TIME)
    weekend_end = forms.CharField(label=gettext_lazy("Sat and Sun to"), required=False, widget=_TIME)
    all_day = forms.BooleanField(label=gettext_lazy("All day"), required=False)
    timezone = forms.CharField(
        label=gettext_lazy("Time zone"),
        initial=timezones.DEFAULT_TIMEZONE,
        widget=TimeZoneSelect({"data-own-zone": True}),
    )
    closes_at = forms.DateTimeField(label=gettext_lazy("Answer until"), required=False, widget=_MOMENT)
    duration = forms.ChoiceField(label=gettext_lazy("How long?"), initial=60, required=False)
    min_attendees = forms.IntegerField(
        label=gettext_lazy("How many must come?"),
        help_text=gettext_lazy("Leave empty for all."),
        min_value=1,
        max_value=models.MAX_PARTICIPANTS,
        required=False,
        widget=forms.NumberInput({"inputmode": "numeric"}),
    )

    field_name_map = {"other_hours": "weekend_start"}

    def __init__(self, *args: Any, today: date, sunday: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.today = self.fields[_DATES].today = today  # type: ignore[attr-defined]
        first = max([today, *_read_dates([self.data.get("month", "")])])
        *shown, self.later = (first + number * len(week.DAYS) * DAY for number in range(_WEEKS + 1))
        chosen = [*self.initial.get(_DATES, ()), *(self[_DATES].value() or ())]
        shown += _read_dates(chosen[: 2 * MAX_DATES])  # an event may be later. Each may add a week to draw
        firsts = {day - (day.weekday() + sunday) % 7 * DAY for day in shown}
        weeks = ([first + number * DAY for number in range(7)] for first in sorted(firsts))
        self.weeks = [[day if day >= today and day.year <= LAST_YEAR else None for day in days] for days in weeks]
        lengths = sorted({*DURATIONS, int(self.get_initial_for_field(self.fields["duration"], "duration"))})
        if sunday:
            weekdays = self.fields["weekdays"]
            weekdays.choices = [*weekdays.choices[-1:], *weekdays.choices[:-1]]  # type: ignore[attr-defined]
        self.fields["duration"].choices = [(minutes, format_duration(minutes)) for minutes in lengths]  # type: ignore[attr-defined]
        if self.is_bound or "timezone" in self.initial:
            del self.fields["timezone"].widget.attrs["data-own-zone"]

    @property
    def errors(self) -> ErrorDict:
        return ErrorDict() if "month" in self.data else super().errors

    def is_valid(self) -> bool:
        return "month" not in self.data and super().is_valid()

    @property
    def calendar(self) -> list[dict[str, Any]]:
        """The weeks to choose dates from: those that are shown at once, and the later ones.

        The first of each month, and dates after a gap, have the name of the month.
        """
        chosen, language, parts = set(self["dates"].value() or ()), get_language(), []
        for weeks in (self.weeks[:_WEEKS_SHOWN], self.weeks[_WEEKS_SHOWN:]):
            shown = {day for days in weeks for day in days if day}
            months = {day for day in shown if day.day == 1 or day - DAY not in shown}
            drawn = {day: _draw_day(day, language, day in months, str(day) in chosen) for day in shown}
            lines = ([(drawn[day] if day else "",) for day in days] for days in weeks)
            rows = [format_html_join("", "<td>{}</td>", cells) for cells in lines]
            parts.append({"weeks": rows, "has_chosen": not chosen.isdisjoint(map(str, shown))})
        return parts

    @property
    def has_more_errors(self) -> bool:
        return bool(self.errors.keys() & {"place", "weekend_start", "timezone", "closes_at", "min_attendees"})

    def get_error_message(self, error: Mapping[str, str]) -> str:
        return gettext("Choose a time.") if error["code"] == "blank" else super().get_error_message(error)

    def read_fields(self) -> dict[str, Any]:
        """Return the fields as the API takes them. Add an error if there are no days."""
        sent: dict[str, Any] = self.cleaned_data | {"closes_at": None}  # see check_times
        kind = sent.pop("kind") or _DATES
        sent[_DATES] = [*self.initial.get("past", ()), *sent.get(_DATES, ())]
        del sent[_WEEKDAYS if kind == _DATES else _DATES]
        sides = {"start": sent.pop("weekend_start"), "end": sent.pop("weekend_end")}
        hours = {day: sides for day in sent[kind] if _is_weekend(day) and any(sides.values())}
        hours = self.initial.get("other_hours", {}) | hours
        name = "date" if kind == _DATES else "day"
        sent["other_hours"] = [{name: day, **hours[day]} for day in sent[kind] if day in hours and not sent["all_day"]]
        if sent.pop("all_day"):
            sent |= _ALL_DAY
        if not sent.get(kind) and kind not in self.errors:
            self.add_error(None, gettext("Choose at least one day."))
        return sent | {"title": sent["title"] or str(DEFAULT_TITLE), "duration": int(sent["duration"] or 60)}

    def check_times(self, event: Event, changes: dict[str, Any]) -> None:
        """Add the end of answers to the changes that lead to this event, and errors about what the API accepts."""
        quarters = (event.end - event.start) % week.QUARTERS_PER_DAY or week.QUARTERS_PER_DAY
        if changes.keys() & {"start", "end", "duration"} and event.duration > quarters * week.QUARTER_MINUTES:
            self.add_error("duration", gettext("That’s longer than the hours you ask about."))
        if (wanted := self.cleaned_data["closes_at"]) and changes.keys() & {"closes_at", "timezone"}:
            zone, last = timezones.get_timezone(event.timezone), max(event.dates, default=date(LAST_YEAR, 12, 31))
            wanted, now = (moment.replace(tzinfo=None) for moment in (wanted, timezone.now().astimezone(zone)))
            if "closes_at" in changes and (wanted <= now or wanted.date() > last):
                self.add_error("closes_at", gettext("Choose a time between now and the last day of the event."))
            else:
                changes["closes_at"] = to_aware(wanted, zone)


class NewEventForm(EventForm):
    """A new event."""

    def clean(self) -> None:
        if not self.errors:
            fields = self.read_fields()
            self.event = {} if self.errors else self.validate_with(EventCreateSerializer, fields)
            if self.event:
                new = Event(id="", key="", created_at=timezone.now(), **normalize(self.event))
                self.check_times(new, self.event)


class ChangeEventForm(EventForm):
    """An event to change. Dates that are over stay, but are not shown."""

    def __init__(self, *args: Any, event: Event, sunday: bool) -> None:
        self.event, today = event, find_today(event.timezone)
        initial = _fill_in(event) | {"dates": [day.isoformat() for day in event.dates if day >= today]}
        initial["past"] = [day.isoformat() for day in event.dates if day < today]
        initial["closes_at"] = (
            to_local(event.closes_at, timezones.get_timezone(event.timezone)) if event.closes_at else None
        )
        super().__init__(*args, today=today, sunday=sunday, initial=initial)
        for field in self.fields.values():
            field.show_hidden_initial = True  # only what was changed here is stored: another tab may be newer

    @property
    def shown(self) -> SafeString:
        """Hidden fields with what the form showed at first."""
        return format_html_join("", "{}", ((field.as_hidden(only_initial=True),) for field in self))

    def clean(self) -> None:
        if self.errors:
            return
        fields = self.read_fields()
        changed = {*self.changed_data} | ({"start", "end"} if "all_day" in self.changed_data else set())
        if changed & {"weekend_start", "weekend_end", "all_day", _DATES, _WEEKDAYS}:
            changed.add("other_hours")
        changes = {name: value for name, value in fields.items() if name in changed}
        self.changes = {} if self.errors else self.validate_with(EventUpdateSerializer, changes)
        self.check_times(replace(self.event, **normalize(self.changes)), self.changes)


def _read_dates(texts: Iterable[str]) -> Iterator[date]:
    for text in texts:
        with suppress(ValueError):  # the field reports it
            day = date.fromisoformat(text)
            if day.year <= LAST_YEAR:
                yield day


def _is_weekend(day: str) -> bool:
    return (day if day in week.DAYS else week.DAYS[date.fromisoformat(day).weekday()]) in week.DAYS[5:]


def _fill_in(event: Event) -> dict[str, Any]:
    """Return the fields of an event, without its dates, as the form has them.

    It shows the hours that all days of weekends share, if they do. `other_hours` has those of the remaining days.
    """
    hours = {
        day: {"start": week.format_time(start), "end": week.format_time(end % week.QUARTERS_PER_DAY)}
        for day, (start, end) in event.other_hours.items()
    }
    weekend = [hours.get(day, {}) for day in event.days if _is_weekend(day)] or [{}]
    shared = weekend[0] if weekend.count(weekend[0]) == len(weekend) else {}
    return {
        "title": event.title,
        "place": event.place,
        "kind": _DATES if event.dates else _WEEKDAYS,
        "weekdays": [week.DAYS[day] for day in event.weekdays],
        "start": week.format_time(event.start),
        "end": week.format_time(event.end % week.QUARTERS_PER_DAY),
        "weekend_start": shared.get("start"),
        "weekend_end": shared.get("end"),
        "other_hours": {day: sides for day, sides in hours.items() if not (shared and _is_weekend(day))},
        "all_day": (event.start, event.end) == (0, week.QUARTERS_PER_DAY),
        "timezone": event.timezone,
        "duration": str(event.duration),  # as the form sends it
        "min_attendees": event.min_attendees,
    }


@lru_cache(maxsize=1 << 13)  # a template takes ten times as long
def _draw_day(day: date, language: str, has_month: bool, is_chosen: bool) -> SafeString:
    return format_html(
        '<label><input type="checkbox" name="dates" value="{}"{} aria-label="{}">'
        '<span aria-hidden="true">{}<small>{}</small></span></label>',
        day.isoformat(),
        " checked" if is_chosen else "",
        write(day, gettext("l j F")),
        day.day,
        write(day, "M") if has_month else "",
    )


def find_today(zone: str) -> date:
    return timezone.now().astimezone(timezones.get_timezone(zone)).date()


class ChangeEventView(AskingView):
    """The title, days, hours and length of an event."""

    template_name = "user_service/event_form.html"

    def get(self, request: HttpRequest, event_id: str, **kwargs: Any) -> HttpResponse:
        event = events.get(event_id).event
        self.check_organizer(event)
        sent = request.GET if "month" in request.GET else None
        form = ChangeEventForm(sent, event=event, sunday=week_starts_on_sunday(request))
        return self.render_to_response({"event": event, "form": form})

    def post(self, request: HttpRequest, event_id: str) -> HttpResponse:
        record = events.get(event_id)
        self.check_organizer(record.event)
        if "delete" in request.POST:
            return self._delete(record)
        form = ChangeEventForm(request.POST, event=record.event, sunday=week_starts_on_sunday(request))
        if form.is_valid() and (question := self._ask_about(record, form.changes)):
            return question
        if form.save(lambda: update_event_from_fields(event_id, form.changes, self.credentials())):
            return HttpResponseRedirect(f"/event/{event_id}")
        return self.render_to_response({"event": record.event, "form": form}, status=form.status)

    def _delete(self, record: EventAggregate) -> HttpResponse:
        event, count = record.event, len(record.answers)
        if self.is_sure("delete"):
            delete_event(event.id, self.credentials())
            return HttpResponseRedirect(START_PATH)
        text = gettext("The event will be gone, and can’t be brought back.")
        if count:
            text = ngettext(
                "The event and the answer of %(count)s person will be gone, and can’t be brought back.",
                "The event and the answers of %(count)s people will be gone, and can’t be brought back.",
                count,
            ) % {"count": count}
        if event.buffer is not None:
            text = gettext("All are free again then. Those who were invited by mail hear of it.")
        title = gettext("Delete %(title)s?") % {"title": event.title}
        return self.ask(event.id, "delete", title, text, gettext("Delete the event"))

    def _ask_about(self, record: EventAggregate, changes: Mapping[str, Any]) -> HttpResponse | None:
        """Ask before people have to answer again, and before an agreed time stays that may not fit any more."""
        event, count = record.event, len(record.answers)
        other = _WEEKDAYS if event.dates else _DATES
        if count and other in changes and not self.is_sure(other):
            title = (
                gettext("Ask about days of the week instead?") if event.dates else gettext("Ask about dates instead?")
            )
            text = ngettext(
                "%(count)s person has answered about other days, and should check and save their answers again.",
                "%(count)s people have answered about other days, and should check and save their answers again.",
                count,
            )
            return self.ask(event.id, other, title, text % {"count": count}, gettext("Change the days"))
        if event.slot and changes.keys() & _OF_SLOT and not self.is_sure("keep"):
            time = format_slot(event.slot, timezones.get_timezone(event.timezone), get_page_language(self.request))
            text = gettext(
                "You have agreed on %(time)s. This change doesn’t move it: for that, choose another time on the page."
            )
            title, yes = gettext("Keep the agreed time?"), gettext("Save, and keep the time")
            return self.ask(event.id, "keep", title, text % {"time": time}, yes)
        return None


class NewEventView(PageView):
    """Choose days and hours, and get a link. Visitors who have to log in for that are sent to the login."""

    template_name = "user_service/event_form.html"
    is_open = True

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the events that this browser has opened, and when each meets or, before it agrees, the days."""
        opened, language = [], get_page_language(self.request)
        for event in events.get_events(list_opened(self.request)):
            when = format_days(event, language)
            if slot := event.next_meeting(timezone.now()):
                own = "" if event.all_day_date(slot) else get_visitor_timezone(self.request)
                when = format_slot(slot, timezones.get_timezone(own or event.timezone), language)
            opened.append((event, when))
        return super().get_context_data(opened=opened, **kwargs)

    def get_form(self, sent: QueryDict | None) -> NewEventForm:
        """Return the form. With `?again=ID`, it begins with what is known from that event."""
        today, again = (
            find_today(get_visitor_timezone(self.request) or timezones.DEFAULT_TIMEZONE),
            self.request.GET.get("again"),
        )
        initial = _fill_in(events.get(again).event) if again and sent is None else None
        return NewEventForm(sent, today=today, sunday=week_starts_on_sunday(self.request), initial=initial)

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        check_can_create(read_caller(request))
        sent = request.GET if "month" in request.GET else None
        return self.render_to_response(self.get_context_data(form=self.get_form(sent)))

    def post(self, request: HttpRequest) -> HttpResponse:
        caller = read_caller(request)
        check_can_create(caller)
        form = self.get_form(request.POST)

        def create() -> HttpResponse:
            Credentials(None, caller, get_client_address(request)).limit("new")
            record, key = create_event_from_fields(form.event)
            response = HttpResponseRedirect(f"/event/{record.event.id}")
            keep_key(request, response, record.event.id, key)
            return response

        return form.save(create) or self.render_to_response(self.get_context_data(form=form), status=form.status)


class StartView(NewEventView):
    """The same page for everybody: a button in place of the form leads to the login."""

    def get(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        try:
            return super().get(request)
        except (NotAuthenticated, PermissionDenied) as fault:
            return self.render_to_response(self.get_context_data(can_log_in=isinstance(fault, NotAuthenticated)))
