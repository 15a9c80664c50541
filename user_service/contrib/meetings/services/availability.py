"""When the participants of an event are available: guests by their answers, and users by their own availability.

A user's availability is only revealed for their seen hours: the hours that the event had when the user answered.
Otherwise an organizer could read a whole calendar by adding hours. Answers from the first releases do not record the
seen hours: they cover the event's current hours, until those change.

Hours that a user has marked overrule their calendars, but not their other meetings in W2Meet.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from datetime import datetime
from zoneinfo import ZoneInfo

from django.utils import timezone

from common.domain import timezones, week
from common.domain.intervals import FOREVER, Intervals, clip, compact, intersect, merge, subtract
from common.domain.timezones import DAY, DAY_MINUTES, EPOCH, MINUTE, get_day_bounds, to_epoch_minutes
from common.domain.yielding import yield_often
from user_service.contrib.calendars import store as calendar_store
from user_service.contrib.calendars.models import DAYS_AHEAD, RESERVATIONS_CALENDAR
from user_service.contrib.meetings.models import Event, EventAggregate, Owner, Participant, Slot, hours_to_intervals
from user_service.contrib.meetings.models.attendance import (
    compute_added_intervals,
    compute_marked_intervals,
    compute_taken_days,
    get_free_days,
    get_lookup_range,
    get_unreserved_time,
)
from user_service.contrib.meetings.models.change_rules import Conflicts, Gains, compute_gains
from user_service.contrib.meetings.services.reserved_time import get_other_busy_intervals, get_other_reservations
from user_service.models import Availability
from user_service.store import availability


def get_conflicts(
    aggregate: EventAggregate, participants: Mapping[str, Participant], meetings: Sequence[Slot]
) -> dict[str, list[Slot]]:
    """Return which of these meetings each participant cannot attend. See `get_gain_conflicts`."""
    return get_gain_conflicts(aggregate, participants, dict.fromkeys(participants, compute_gains(meetings)))


def get_gain_conflicts(
    aggregate: EventAggregate,
    participants: Mapping[str, Participant | None],
    gains: Gains,
    ignored_booking: EventAggregate | None = None,
    *,
    counts_unread: bool = True,
) -> dict[str, list[Slot]]:
    """Return the meetings in whose gained time each participant is not free, ignoring the reservations of this event.

    In a poll, only busy time within a user's seen hours counts, because the organizer must not learn about the rest.
    In a booking all busy time counts, but only from now on, because calendars do not cover the past.

    Args:
        aggregate: The event as it is stored.
        participants: By name. The value is None for someone who has not answered, and so cannot attend.
        gains: The time to check, by the same names.
        ignored_booking: A booking whose `meetings` are ignored too. Dates that were taken out of it stay reserved.
        counts_unread: Whether time that a calendar could not be read for is a conflict.
    """
    distinct_gains = set(gains.values())  # most participants have the same
    meetings = sorted({gain.slot for own_gains in distinct_gains for gain in own_gains})
    if not meetings:
        return {}
    event = aggregate.event
    now = timezone.now()
    buffered = merge(part for own_gains in distinct_gains for gain in own_gains for part in gain.buffered_time)
    by_email = {
        participant.email: participant for participant in participants.values() if participant and participant.is_user
    }

    def get_visible_slots(user: Availability) -> Sequence[Slot]:
        if event.is_all_day:
            return [event.localize_slot(slot, user.timezone) for slot in meetings]
        if not event.rules.takes_answers:
            return buffered
        return get_seen_intervals(event, by_email[user.email], *_get_span(buffered), now)

    ignored_events = [aggregate, ignored_booking] if ignored_booking else [aggregate]
    availabilities = get_user_availability(event, list(by_email), *_get_span(meetings))
    users = {
        user.email: user if counts_unread else user._replace(unread=())
        for user in exclude_reservations(ignored_events, availabilities, get_visible_slots)
        if user.id == by_email[user.email].user_id
    }
    users |= _with_kept_dates(users, event.id, ignored_booking, _get_span(buffered))

    with_hours = [participant for participant in participants.values() if participant and not participant.is_user]
    other_meetings = get_other_meetings(event, with_hours, *_get_span(buffered))

    conflicts = {}
    earliest = 0 if event.rules.takes_answers else to_epoch_minutes(now)
    for name, participant in yield_often(participants.items()):
        own_gains = gains[name]
        if participant:
            user = users.get(participant.email)
            hours = tuple(part for gain in own_gains for part in gain.time)
            busy = get_unavailable_intervals(event, participant, user, hours, now)
            if user and not event.is_all_day:  # a buffer may be outside a user's hours, but must have no appointment
                busy = merge([*busy, *user.busy])
            elif (marks := participant.marks) and (taken := other_meetings.get(participant.name)):
                marked = hours if event.is_all_day else compute_marked_intervals(event, marks, *_get_span(taken))
                busy = merge([*busy, *intersect(taken, marked)])
            busy = tuple(clip(busy, earliest, FOREVER))
        else:
            busy = buffered
        if missed := [gain.slot for gain in own_gains if busy and intersect(gain.buffered_time, busy)]:
            conflicts[name] = missed
    return conflicts


def _with_kept_dates(
    users: Mapping[str, Availability], event_id: str, ignored_booking: EventAggregate | None, span: Slot
) -> dict[str, Availability]:
    """Return by email the users who are busy again wherever `ignored_booking` reserves more than its `meetings`."""
    if ignored_booking is None:
        return {}
    freed = ignored_booking.event.meetings
    return {
        email: users[email]._replace(busy=merge([*users[email].busy, *subtract(reserved, freed)]))
        for email, reserved in get_other_reservations(event_id, list(users), *span).items()
    }


def get_double_bookings(
    event: Event, participants: Mapping[str, Participant], gains: Gains, *, sees_all: bool
) -> Conflicts:
    """Like `get_gain_conflicts` for users in a poll, but only their other meetings count.

    Unless the caller `sees_all` of those, time that an answer does not reveal counts as taken.
    """
    time_by_name = {name: merge(part for gain in gains[name] for part in gain.time) for name in participants}
    all_time = merge(part for time in time_by_name.values() for part in time)
    if not all_time:
        return {}
    span, now = _get_span(all_time), timezone.now()
    other_meetings = get_other_meetings(event, participants.values(), *span)
    conflicts = {}
    for name, participant in participants.items():
        taken = other_meetings.get(participant.name, ())
        if not sees_all and participant.marks:
            taken = merge([*taken, *subtract([span], compute_marked_intervals(event, participant.marks, *span))])
        elif not sees_all:
            taken = merge([*taken, *subtract([span], get_seen_intervals(event, participant, *span, now))])
        if missed := [gain.slot for gain in gains[name] if intersect(gain.time, taken)]:
            conflicts[name] = missed
    return conflicts


def get_other_meetings(
    event: Event, participants: Collection[Participant], start: int, end: int
) -> dict[str, Intervals]:
    """Return the time that other events take from the owners of these answers, by name. Omit those without any.

    In an all-day event, that is whole days: see `compute_taken_days`. Hours that someone else has marked are
    left out, or an organizer could read the owner's meetings by marking all hours.
    """
    owners = {owner for participant in participants if (owner := participant.owner) and owner.email}
    lookup_range = get_lookup_range(event, start, end)
    reserved = get_other_reservations(event.id, sorted({owner.email for owner in owners}), *lookup_range)
    users, _ = availability.get_availabilities(list(reserved))
    users_by_owner = {Owner(user.id, user.email): user for user in users}  # an email can change hands
    meetings = {}
    for participant in participants:
        if user := participant.owner and users_by_owner.get(participant.owner):
            taken = reserved[user.email]
            if event.is_all_day:
                tz = timezones.get_timezone(user.timezone)
                taken = compute_taken_days(event, participant, taken, tz, lookup_range)
            meetings[participant.name] = subtract(taken, compute_added_intervals(event, participant, start, end))
    return meetings


def get_unavailable_intervals(
    event: Event, participant: Participant, user: Availability | None, hours: Intervals, now: datetime
) -> Intervals:
    """Return when a participant is not free during `hours`. A user is not free in hours that they have not seen.

    `user` is None for a guest, and for a deleted user. In an all-day event, the whole day in the participant's own time
    zone has to be free.
    """
    if not hours:
        return hours
    start, end = _get_span(hours)
    if participant.marks:
        return subtract(hours, compute_marked_intervals(event, participant.marks, start, end))
    if user is None:
        return hours

    lookup_range = get_lookup_range(event, start, end)
    free = user.compute_free(*lookup_range)
    if event.is_all_day:
        free = get_free_days(event, free, timezones.get_timezone(user.timezone), lookup_range, needs_whole_day=True)
    busy = subtract(hours, free)
    unseen = subtract(hours, get_seen_intervals(event, participant, start, end, now))
    return merge([*busy, *unseen])


def get_user_availability(event: Event, emails: Sequence[str], start: int, end: int) -> list[Availability]:
    """Load what `get_unavailable_intervals` needs of these users between `start` and `end`. Omit unknown emails."""
    users, _ = availability.get_availabilities(emails, *get_lookup_range(event, start, end))
    return users


def get_availability_by_user_id(aggregate: EventAggregate, start: int, end: int) -> dict[str, Availability]:
    """Return the availability of the participating users, as if this event were not scheduled.

    It is keyed by user id, because an email can change hands.
    """
    event = aggregate.event
    emails_by_id = {participant.user_id: participant.email for participant in aggregate.user_participants}
    users = get_user_availability(event, list(emails_by_id.values()), start, end)
    users = [user for user in users if user.id in emails_by_id]
    if event.slot or event.past_schedules:
        lookup_range = get_lookup_range(event, start, end)
        users = list(exclude_reservations([aggregate], users, lambda user: [lookup_range]))
    return {user.id: user for user in users}


def exclude_reservations(
    aggregates: Sequence[EventAggregate],
    users: Sequence[Availability],
    get_slots: Callable[[Availability], Sequence[Slot]],
) -> Iterator[Availability]:
    """Yield the users with their busy time during `get_slots(user)`, as if these events were not scheduled.

    Unread time is no conflict for a meeting that a user already has, or has declined. Users who were deleted in the
    meantime are omitted.
    """
    event_ids = [aggregate.event.id for aggregate in aggregates]
    users_by_email = {user.email: user for user in users}
    user_calendars = calendar_store.iter_user_calendars(list(users_by_email), RESERVATIONS_CALENDAR)
    for _, owner, calendars in yield_often(user_calendars):
        user = users_by_email[owner.email]
        past_slots = [
            past_slot for aggregate in aggregates for past_slot in aggregate.past_slots_for_user(user.id, user.timezone)
        ]
        busy = get_other_busy_intervals(calendars, event_ids, get_slots(user), past_slots)
        unread = user.unread and subtract(user.unread, _get_invited_time(aggregates, user))
        yield user._replace(busy=compact(busy), unread=unread)


def _get_invited_time(aggregates: Sequence[EventAggregate], user: Availability) -> Intervals:
    """Return the time of those meetings that are reserved for a user, or that they have declined."""
    invited: list[Slot] = []
    for aggregate in aggregates:
        event = aggregate.event
        if any(each.user_id == user.id for each in event.absent_records):
            invited += [event.localize_slot(slot, user.timezone) for slot in event.meetings]
        for each in aggregate.user_participants:
            if each.user_id == user.id:
                time = subtract(event.meetings, get_unreserved_time(event, each))
                invited += [event.localize_slot(slot, user.timezone) for slot in time]
    return merge(invited)


def get_seen_intervals(event: Event, participant: Participant, start: int, end: int, now: datetime) -> Intervals:
    """Return the times between `start` and `end` that the participant's answer covers."""
    if event.poll is None:
        return ((start, end),)
    hours, timezone_name = participant.resolve_seen_hours(event.poll)
    seen = hours_to_intervals(hours, timezone_name, start, end)
    if participant.is_user and hours.keys() <= set(week.DAYS):
        earliest = to_epoch_minutes(now - DAY)  # includes all of today, in any time zone
        return tuple(clip(seen, earliest, compute_week_horizon(event, now)))
    return seen


def compute_week_horizon(event: Event, now: datetime) -> int:
    """Return the midnight until which a week answers a poll on weekdays, for its link and for scheduling alike."""
    start_of_day, _ = get_day_bounds((now + DAYS_AHEAD * DAY).astimezone(event.tz).date(), event.tz)
    return start_of_day


def get_outdated_names(aggregate: EventAggregate, now: datetime) -> set[str]:
    """Return the normalized names of participants who have not seen some hours, because those were added later."""
    event, poll = aggregate.event, aggregate.event.poll
    if poll is None:
        return set()
    current_hours = (poll.hours, poll.timezone)
    saw_other_hours = {
        name: participant
        for name, participant in aggregate.participants.items()
        if participant.resolve_seen_hours(poll) != current_hours
    }
    if not saw_other_hours:
        return set()
    if poll.dates:
        start, end = poll.span()
    else:
        start = to_epoch_minutes(now)
        end = start + len(week.DAYS) * DAY_MINUTES
    hours = poll.to_intervals(start, end)
    return {
        name
        for name, participant in saw_other_hours.items()
        if subtract(hours, get_seen_intervals(event, participant, start, end, now))
    }


def compute_earliest_start(tz: ZoneInfo, now: datetime, *, is_all_day: bool) -> int:
    """Return when a meeting can start at the earliest: at the next quarter hour, or today for an all-day event."""
    if is_all_day:
        start_of_today, _ = get_day_bounds(now.astimezone(tz).date(), tz)
        return start_of_today
    quarters_rounded_up = -((EPOCH - now) // (week.QUARTER_MINUTES * MINUTE))
    return quarters_rounded_up * week.QUARTER_MINUTES


def _get_span(intervals: Sequence[Slot]) -> tuple[int, int]:
    """Return the start of the first interval and the end of the last one."""
    return intervals[0][0], intervals[-1][1]
