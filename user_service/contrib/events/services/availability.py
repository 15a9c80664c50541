"""When the people of an event have time, by their answers or by their stored weeks.

A stored week answers for the hours that the event had when the user saved it. Otherwise an organizer could read a whole
calendar by adding hours. Answers of the first releases have no hours: they are for those of the event, until these
change.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from http import HTTPStatus
from typing import Any
from zoneinfo import ZoneInfo

from django.utils import timezone
from drf_spectacular.utils import extend_schema
from rest_framework import serializers
from rest_framework.exceptions import ErrorDetail, ValidationError
from rest_framework.request import Request
from rest_framework.response import Response

from common.api.exceptions import APIProblem
from common.api.fields import (
    MAX_DURATION_MINUTES,
    DateOrDateTimeField,
    EventIdField,
    IntegerField,
    RepeatField,
    TimeZoneField,
)
from common.api.serializers import StrictSerializer
from common.concurrency import acquire_heavy_request_permit
from common.domain import timezones, week
from common.domain.intervals import FOREVER, Intervals, clip, compact, iter_whole_days, merge, subtract, widen
from common.domain.sync_status import ANONYMOUS_PARTICIPANT, CalendarSyncStatus, encode_sync_statuses
from common.domain.timezones import DAY, DAY_MINUTES, EPOCH, MINUTE, get_day_bounds
from common.domain.window import Window, WindowError, resolve
from common.domain.yielding import yield_often
from user_service.contrib.calendars import store as calendars
from user_service.contrib.calendars.models import RESERVATIONS_CALENDAR
from user_service.contrib.events import store as events
from user_service.contrib.events.models import Event, EventAggregate, Participant, Slot, hours_to_intervals
from user_service.contrib.events.permissions import EventBaseView
from user_service.contrib.events.services.reservations import get_other_busy_intervals
from user_service.models import Availability
from user_service.serializers.availability import AvailabilityBatchSerializer
from user_service.store import availability

_ALWAYS = week.to_hex((1 << week.QUARTERS_PER_WEEK) - 1)
# Reports an incomplete calendar without naming its owner, in the same fields as represent_batch.
_INCOMPLETE = encode_sync_statuses({ANONYMOUS_PARTICIPANT: CalendarSyncStatus(is_partial=True)})
REACH = timedelta(days=366)  # of an answer to an event on weekdays, which asks about any week
# Answers with many short intervals take up to a second of computation if there are more people.
SMALL_PEOPLE = 50
# In one answer, for all people together: 200 people with three busy times a day have fewer in a year.
MAX_TOTAL_INTERVALS = 300_000


def change_hours(record: EventAggregate, event: Event) -> EventAggregate:
    """Return the record with a changed event. Answers stay those to the hours that their people have seen."""
    before = record.event
    if (event.hours, event.timezone) == (before.hours, before.timezone):
        return record._replace(event=event)
    answers = dict(record.answers)
    for name, answer in record.answers.items():
        if answer.email and not answer.hours:
            answers[name] = replace(answer, hours=before.hours, timezone=before.timezone)
        elif not (answer.email or answer.asked):
            answers[name] = replace(answer, asked=before.hours, asked_in=before.timezone)
    return record._replace(event=event, answers=answers)


def get_unavailable_intervals(
    event: Event, answer: Participant, user: Availability | None, hours: Intervals, now: datetime
) -> Intervals:
    """Return when a person is not free in these hours of the event. Hours that a user has not confirmed are included.

    `user` is None for guests, and if the user was deleted. If the event is about whole days, theirs count: those of
    their own time zone.
    """
    if not hours or (answer.email and user is None):
        return hours
    start, end = hours[0][0], hours[-1][1]
    days, zone = answer.hours, answer.timezone
    if user:
        days = dict(zip(week.DAYS, week.to_days(week.from_hex(user.week)), strict=True))
        days |= {day: week.day_from_hex(free) for day, free in user.overrides.items()}
        zone = user.timezone
    free = hours_to_intervals(days, zone, *_reach(event, start, end))
    if user:
        free = subtract(free, tuple(user.busy))
    if event.is_about_days:
        free = _find_free_days(event, free, timezones.get_timezone(zone), (start, end), is_exact=user is not None)
    busy = subtract(hours, free)
    return merge([*busy, *subtract(hours, _find_asked(event, answer, start, end, now))]) if user else busy


def get_user_availability(event: Event, emails: Sequence[str], start: int, end: int) -> list[Availability]:
    """Return the users with their availability between two minutes. Omit unknown emails."""
    return availability.get_availabilities(emails, *_reach(event, start, end))[0]


def _reach(event: Event, start: int, end: int) -> tuple[int, int]:
    """Return the time in which people can have whole days that the event has between two minutes."""
    margin = 3 * DAY_MINUTES if event.is_about_days else 0  # the day of each side, and 26 hours between two clocks
    return start - margin, end + margin


def _find_free_days(event: Event, free: Intervals, own: ZoneInfo, span: Slot, *, is_exact: bool) -> Intervals:
    """Return the whole days of the event for which someone whose clock is `own` has time.

    Programs may ask people for the hours of the event by their own clock, which are on two dates. Then those on the
    date itself are enough, unless `is_exact`.
    """
    found, reach = [], _reach(event, *span)
    own_days = dict(iter_whole_days(own, *reach))
    for day, (start, end) in iter_whole_days(timezones.get_timezone(event.timezone), *reach):
        whole = own_days.get(day, (0, 1))  # the first and last dates are outside the window
        asked = max(whole[0], start), min(whole[1], end)
        if not subtract([whole if is_exact or asked[0] >= asked[1] else asked], free):
            found.append((start, end))
    return merge(found)


def get_unconfirmed_names(record: EventAggregate, now: datetime) -> set[str]:
    """Return the keys of the answers that are not for all hours of the event, because it has got more."""
    event = record.event
    here = event.hours, event.timezone
    others = {name: answer for name, answer in record.answers.items() if answer.resolve_seen_hours(event) != here}
    if not others:
        return set()
    today = (now - EPOCH) // MINUTE
    start, end = event.span() if event.dates else (today, today + len(week.DAYS) * DAY_MINUTES)
    hours = hours_to_intervals(event.hours, event.timezone, start, end)
    return {name for name, answer in others.items() if subtract(hours, _find_asked(event, answer, start, end, now))}


def _find_asked(event: Event, answer: Participant, start: int, end: int, now: datetime) -> Intervals:
    if event.buffer is not None:  # a booking counts all hours
        return ((start, end),)
    hours, timezone = answer.resolve_seen_hours(event)
    asked = hours_to_intervals(hours, timezone, start, end)
    if answer.email and hours.keys() <= set(week.DAYS):
        # Today has begun a day ago at most.
        return tuple(clip(asked, (now - DAY - EPOCH) // MINUTE, (now + REACH - EPOCH) // MINUTE))
    return asked


def get_conflicts(
    record: EventAggregate,
    people: Mapping[str, Participant | None],
    meetings: Sequence[Slot],
    buffer: int = 0,
    moved: EventAggregate | None = None,
) -> dict[str, list[Slot]]:
    """Return to which of these meetings people cannot come, by name, whatever this event and `moved` have agreed on.

    People without an answer cannot come. Users also need `buffer` minutes between these and other meetings. For an
    event, only those within the hours that they have seen count: the organizer must not learn about others. A booking
    counts all, but only from now on, because nobody knows what past calendars had.
    """
    if not meetings:
        return {}
    event, now, around = record.event, timezone.now(), widen(meetings, buffer)
    answers = {answer.email: answer for answer in people.values() if answer and answer.email}

    def find_shown(user: Availability) -> Sequence[Slot]:
        if event.is_about_days:
            return [event.show(slot, user.timezone) for slot in meetings]
        is_booking = event.buffer is not None
        return around if is_booking else _find_asked(event, answers[user.email], around[0][0], around[-1][1], now)

    found = get_user_availability(event, [*answers], meetings[0][0], meetings[-1][1])
    left = exclude_reservations([record, moved] if moved else [record], found, find_shown, meetings, buffer)
    users = {user.email: user for user in left if user.id == answers[user.email].user_id}
    hours, missed = tuple(meetings), {}
    for name, answer in yield_often(people.items()):
        busy = get_unavailable_intervals(event, answer, users.get(answer.email), hours, now) if answer else hours
        if event.buffer is not None:
            busy = tuple(clip(busy, (now - EPOCH) // MINUTE, FOREVER))
        if slots := [slot for slot in meetings if clip(busy, *slot)]:
            missed[name] = slots
    return missed


def exclude_reservations(
    records: Sequence[EventAggregate],
    users: Sequence[Availability],
    find_slots: Callable[[Availability], Sequence[Slot]],
    meetings: Sequence[Slot] = (),
    buffer: int = 0,
) -> Iterator[Availability]:
    """Yield when users are available at some times without these events, whose agreed times only block others.

    They need `buffer` minutes between `meetings` and others. Users who were deleted meanwhile are left out.
    """
    ids, known = [record.event.id for record in records], {user.email: user for user in users}
    for _, stored, own in yield_often(calendars.iter_user_calendars(list(known), RESERVATIONS_CALENDAR)):
        user = known[stored.email]
        earlier = [each for record in records for each in record.past_slots_for_user(user.id, user.timezone)]
        busy = get_other_busy_intervals(own, ids, find_slots(user), earlier, meetings, buffer)
        yield user._replace(busy=compact(widen(busy, buffer)))


class GroupQuerySerializer(StrictSerializer):
    """An event and a window, by default the rest of the event."""

    event = EventIdField()
    start = DateOrDateTimeField(
        required=False, help_text="A time, or a date in `timezone`. Default: now, or the first date."
    )
    end = DateOrDateTimeField(
        required=False, help_text="Exclusive. Default: the end of the event, or `start` and 7 days."
    )
    timezone = TimeZoneField(required=False, allow_legacy_names=True)
    min_attendees = IntegerField(
        required=False, min_value=1, help_text="How many people are enough. Default: as the event says, or all of them."
    )
    repeat = RepeatField()
    run_over = IntegerField(
        default=0, min_value=0, max_value=MAX_DURATION_MINUTES, help_text="Answer for so many minutes after `end`, too."
    )


class MinutesField(serializers.ListField):
    """Pairs of minutes: a start and an end."""

    child = serializers.ListField(child=serializers.IntegerField())


class EventQuestionSerializer(serializers.Serializer[Any]):
    """The question of an event."""

    title = serializers.CharField()
    duration = serializers.IntegerField()
    window = serializers.ListField(
        child=serializers.JSONField(), help_text="The first minute, the end, and the time zone of the response."
    )
    attendees = serializers.ListField(child=serializers.CharField())
    optional_attendees = serializers.ListField(child=serializers.CharField())
    min_attendees = serializers.IntegerField(help_text="How many of `attendees` are enough.")
    must = serializers.ListField(child=serializers.CharField(), help_text="Who must be among them.")


class EventAvailabilitySerializer(AvailabilityBatchSerializer):
    """When the people of an event are busy in its hours, by name in place of emails.

    All of them have a whole week in the time zone of the event: `busy` says when they are not free. Minutes are those
    since 1970, in UTC.
    """

    event = EventQuestionSerializer()
    hours = MinutesField(help_text="When the group can meet at all.")
    if_needed = serializers.DictField(
        child=MinutesField(),
        required=False,
        help_text="For people with times that suit only if needed: these, and their busy time.",
    )


class EventQueryView(EventBaseView):
    """When the people of an event have time."""

    serializer_class = GroupQuerySerializer

    @extend_schema(operation_id="query_event", responses=EventAvailabilitySerializer)
    def post(self, request: Request) -> Response:
        """Read when the people of an event have time, for programs.

        availability-service asks this. Changes nothing.
        """
        return Response(represent_group(**self.validate_body()))


def represent_group(event: str, run_over: int, min_attendees: int | None = None, **asked: Any) -> dict[str, Any]:
    """Return the question of the event, and the busy time of its people in its hours.

    Everyone with the link can read this. So it has no weeks, time zones, reasons or real names, and nothing outside the
    hours of the event. `asked` is a window or a time zone in place of the event's. Raise UnknownEvent, a Problem and
    ValidationError.
    """
    record, now = events.get(event), timezone.now()
    if not record.answers:
        raise APIProblem("This event has no answers yet.", "no-answers", HTTPStatus.NOT_FOUND)
    if len(record.answers) > SMALL_PEOPLE:
        acquire_heavy_request_permit()
    window = _find_window(record.event, asked, now)
    end = window.extend(run_over).end
    hours = hours_to_intervals(record.event.hours, record.event.timezone, window.start, end)
    if not hours:
        message = "The event has no hours in this window."
        raise ValidationError({"start": ErrorDetail(message, code="invalid_window")})
    users = _fetch_users(record, window.start, end)
    busy: dict[str, Sequence[tuple[int, int]]] = {}
    if_needed: dict[str, Sequence[tuple[int, int]]] = {}
    count = 0
    for place, answer in enumerate(yield_often(record.answers.values()), 1):
        busy[answer.name] = get_unavailable_intervals(record.event, answer, users.get(answer.user_id), hours, now)
        if answer.if_needed:
            gladly = {day: free & ~answer.if_needed.get(day, 0) for day, free in answer.hours.items()}
            if_needed[answer.name] = get_unavailable_intervals(
                record.event, replace(answer, hours=gladly), None, hours, now
            )
        count += len(busy[answer.name]) + len(if_needed.get(answer.name, ()))
        if count > MAX_TOTAL_INTERVALS:
            share = MAX_TOTAL_INTERVALS * place / (count * len(record.answers))  # if the others have as many
            weeks = max(1, int((end - window.start) * MINUTE / timedelta(weeks=1) * share))
            message = f"These people are free at too many separate times. Ask about a window of {weeks} weeks at most."
            raise ValidationError({"end": ErrorDetail(message, code="invalid_window")})
    event_quorum = record.event.min_attendees or (1 if "repeat" in asked and not record.event.required else None)
    return {
        "event": {
            "title": record.event.title,
            "duration": record.event.duration,
            "window": [window.start, window.end, window.zone.key],
            **_choose_people(record, min_attendees or event_quorum),
        },
        "hours": hours,
        "timezones": {record.event.timezone: dict.fromkeys(busy, _ALWAYS)},
        "unknown": [],
        "names": {},
        "busy": busy,
        **({"if_needed": if_needed} if if_needed else {}),
        **(_INCOMPLETE if any(user.calendars and user.calendars.is_incomplete(end) for user in users.values()) else {}),
    }


def _choose_people(record: EventAggregate, quorum: int | None) -> dict[str, Any]:
    """Return the people who count towards the quorum, the optional ones, and those who must come in any case."""
    names = [answer.name for answer in record.answers.values()]
    required = [answer.name for name, answer in record.answers.items() if name in record.event.required]
    if required and quorum is None:
        optional = [name for name in names if name not in required]
        return {"attendees": required, "optional_attendees": optional, "min_attendees": len(required), "must": []}
    # With fewer answers than the quorum, all must come.
    quorum = min(quorum or len(names), len(names))
    return {"attendees": names, "optional_attendees": [], "min_attendees": quorum, "must": required}


def _find_window(event: Event, fields: Mapping[str, Any], now: datetime) -> Window:
    """Return the remaining window of the event, or all of it once it is over. For weekdays, return seven whole days."""
    # A whole day has the date of the event wherever it is asked for.
    zone = timezones.get_timezone(event.timezone if event.is_about_days else fields.get("timezone", event.timezone))
    start, end = fields.get("start"), fields.get("end")
    if event.dates and "repeat" in fields:
        message = "This event asks about single dates. Only an event on weekdays can repeat."
        raise ValidationError({"repeat": ErrorDetail(message, code="single_dates")})
    if event.dates:
        first, last = event.span()
        upcoming = compute_earliest_start(event, zone, now)
        start = start or EPOCH + (max(first, upcoming) if upcoming < last else first) * MINUTE
        end = end or EPOCH + last * MINUTE
    else:
        here = now.astimezone(timezones.get_timezone(event.timezone))
        midnight = here.replace(hour=0, minute=0, second=0, microsecond=0, fold=0)
        hours = hours_to_intervals(event.hours, event.timezone, (midnight - EPOCH) // MINUTE, (now - EPOCH) // MINUTE)
        start = start or (midnight + DAY if hours else midnight)  # each weekday once, with all of its hours
    try:
        return resolve(start, end, zone, now, is_series="repeat" in fields)
    except WindowError as fault:
        raise ValidationError({fault.field: ErrorDetail(str(fault), code="invalid_window")}) from None


def compute_earliest_start(event: Event, zone: ZoneInfo, now: datetime) -> int:
    """Return the minute from which on a meeting can still begin: a quarter of an hour, or today for a whole day."""
    if event.is_about_days:
        return get_day_bounds(now.astimezone(zone).date(), zone)[0]
    return -((EPOCH - now) // (week.QUARTER_MINUTES * MINUTE)) * week.QUARTER_MINUTES


def _fetch_users(record: EventAggregate, start: int, end: int) -> dict[str, Availability]:
    """Return the users who answer by stored week, by id: another user may have the email by now."""
    ids = {answer.user_id: answer.email for answer in record.answers.values() if answer.email}
    found = [user for user in get_user_availability(record.event, [*ids.values()], start, end) if user.id in ids]
    is_known = record.event.slot or record.event.earlier
    users = exclude_reservations([record], found, lambda _: [_reach(record.event, start, end)]) if is_known else found
    return {user.id: user for user in users}
