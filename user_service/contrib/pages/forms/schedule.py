"""Parse the form with which an organizer schedules an event.

Its input comes from several buttons, some of which a script renders, so it is not a Django form.
"""

import json
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from typing import Any
from zoneinfo import ZoneInfo

from django.http import QueryDict
from django.utils import timezone
from django.utils.translation import gettext

from common.domain import timezones
from common.domain.timezones import compute_meeting_end, from_local
from common.domain.window import FIRST_YEAR, LAST_YEAR, MAX_SERIES_DAYS
from common.exceptions import InvalidRequest
from user_service.contrib.meetings.formatting import format_api_slot
from user_service.contrib.meetings.models import MAX_PARTICIPANTS, Event, EventAggregate, Slot, change_rules
from user_service.contrib.meetings.models.poll_needs import Needs
from user_service.contrib.meetings.serializers.slots import ScheduleSerializer, SlotSerializer, to_series, to_slot
from user_service.contrib.meetings.services.validation import build_field_error, validate_not_past
from user_service.contrib.pages.local_times import to_event_until


@dataclass(frozen=True, slots=True)
class ScheduleRequest:
    """The event with its new schedule, and who has to be free then, or None for no check."""

    event: Event
    needs: Needs | None


def parse_schedule_form(data: QueryDict, aggregate: EventAggregate, page_tz: ZoneInfo) -> ScheduleRequest:
    """Parse one of three inputs.

    - `drop` removes the scheduled time.
    - `slot` is a suggestion: its start, its end, and then the available participants or the skipped dates, all
      separated by slashes. `known` lists the participants that the page showed. Any others have to be free too. For a
      series, `absences` is a JSON object with the dates that the page showed each participant to miss.
    - `begin` is a local time in `timezone` that the organizer typed.

    `until` is a date in `page_tz`. The skipped dates are in the event's time zone.

    Raises:
        InvalidRequest: `absences` is invalid.
        ValidationError: The time or the series is invalid, or adds a meeting that is over.
    """
    event = aggregate.event
    if "drop" in data:
        return ScheduleRequest(replace(event, slot=None, series=None), needs=None)

    start, _, rest = data.get("slot", "").partition("/")
    end, *names_or_dates = rest.split("/", maxsplit=max(MAX_PARTICIPANTS, MAX_SERIES_DAYS))
    slot = _parse_suggested_time(start, end) if start else _parse_typed_time(data, event)
    needs = Needs(if_free=True)
    if start and not data.get("repeat"):
        needs = Needs([*names_or_dates, *_get_unseen_names(data, aggregate)])
    elif start and data.get("absences"):
        names = [participant.name for participant in aggregate.participants.values()]
        needs = Needs(names, known_absences=_parse_absences(data.get("absences", "")))

    own_starts = {own_start for own_start, _ in event.meetings}
    if not (start or slot[0] in own_starts):  # first, or a mistyped year would be blamed on `until`
        validate_not_past([slot], timezone.now())
    series_data = _get_series_data(data, event, slot, page_tz, skipped=names_or_dates)
    values = ScheduleSerializer.parse({**format_api_slot(slot, event.tz), **series_data})
    requested = replace(event, slot=to_slot(values), series=to_series(values))
    requested = change_rules.carry_skipped_dates(event, requested, keeps_first_date=not start)
    if added := [meeting for meeting in requested.meetings if meeting[0] not in own_starts]:
        validate_not_past(added[:1], timezone.now())
    return ScheduleRequest(requested, needs)


def parse_series_date(text: str) -> date:
    """Parse the value of a button for one date of a series. Raise InvalidRequest."""
    try:
        return date.fromisoformat(text)
    except ValueError:
        raise InvalidRequest(gettext("Choose a day and a time.")) from None


def _get_unseen_names(data: QueryDict, aggregate: EventAggregate) -> list[str]:
    """Return the participants who have answered since the page was loaded."""
    if "known" not in data:
        return []
    seen_names = set(data.get("known", "").split("/"))
    return [participant.name for participant in aggregate.participants.values() if participant.name not in seen_names]


def _parse_absences(text: str) -> dict[str, set[date]]:
    try:
        return {name: set(map(date.fromisoformat, days)) for name, days in json.loads(text).items()}
    except AttributeError, RecursionError, TypeError, ValueError:
        raise InvalidRequest(gettext("Choose a day and a time.")) from None


def parse_local_time(text: str, tz: ZoneInfo) -> int:
    """Return the minute since the epoch for the value of a date and time input. Raise ValueError."""
    local_time = datetime.fromisoformat(text).replace(tzinfo=None)
    if not FIRST_YEAR < local_time.year <= LAST_YEAR:
        raise ValueError(f"The year {local_time.year} is out of range.")
    return from_local(local_time, tz)


def _parse_suggested_time(start: str, end: str) -> Slot:
    values = SlotSerializer.parse({"start": start, "end": end})
    return to_slot(values)


def _parse_typed_time(data: QueryDict, event: Event) -> Slot:
    try:
        tz = timezones.get_timezone(data.get("timezone", ""))
        start_minute = parse_local_time(data.get("begin", ""), tz)
    except ValueError:
        raise build_field_error("begin", gettext("Choose a day and a time."), "no_time") from None
    return start_minute, compute_meeting_end(start_minute, event.duration, tz)


def _get_series_data(
    data: QueryDict, event: Event, slot: Slot, page_tz: ZoneInfo, skipped: Sequence[str]
) -> dict[str, Any]:
    if not data.get("repeat"):
        return {}
    series_data = {"repeat": data["repeat"], "skipped": skipped}
    if until := data.get("until"):
        series_data["until"] = to_event_until(until, slot[0], event.tz, page_tz)
    return series_data
