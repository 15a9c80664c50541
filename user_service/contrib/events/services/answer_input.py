"""Turn the input of a request into an answer to a poll."""

from collections.abc import Sequence
from datetime import date

from rest_framework.exceptions import ErrorDetail, ValidationError

from common.domain import week
from user_service.contrib.meetings.models import (
    CURRENT_HOURS,
    Answer,
    AnswerInput,
    AnswerInterval,
    Hours,
    LocalHours,
    Marks,
    Owner,
    Participant,
    Poll,
    Week,
)
from user_service.models import User


def build_answer(poll: Poll, existing: Participant | None, answer_input: AnswerInput, user: User | None) -> Answer:
    """Return the week of `user`, or else marks, which have the owner of the answer that they replace."""
    current = LocalHours(poll.hours, poll.timezone)
    seen = LocalHours(answer_input.shown_hours, answer_input.shown_timezone) if answer_input.shown_hours else current
    if user:
        # A user's seen hours replace the previous ones, and are never merged with them: the organizer may have saved
        # the previous answer in order to see more of the user's availability.
        return Week(owner=Owner(user.id, user.email), seen=seen)

    if answer_input.shown_hours and existing:  # whoever marks hours has also seen those of their previous answer
        previous = existing.resolve_seen_hours(poll)
        if previous.timezone == seen.timezone:
            seen = LocalHours(_merge_hours(previous.hours, seen.hours), seen.timezone)
    if answer_input.intervals is None:
        hours, if_needed = answer_input.hours, answer_input.if_needed
    else:
        hours, if_needed = _intervals_to_hours(poll, answer_input.intervals)
    return Marks(
        owner=existing.owner if existing else None,
        hours=hours,
        if_needed=if_needed,
        timezone=answer_input.timezone or poll.timezone,
        seen=CURRENT_HOURS if seen == current else seen,
    )


def _merge_hours(first: Hours, second: Hours) -> Hours:
    return {day: first.get(day, 0) | second.get(day, 0) for day in {**first, **second}}


def _intervals_to_hours(poll: Poll, intervals: Sequence[AnswerInterval]) -> tuple[Hours, Hours]:
    """Return all hours of these intervals, and those that are only possible if needed. Overlaps are merged."""
    hours: dict[str, int] = {}
    if_needed: dict[str, int] = {}
    for index, interval in enumerate(intervals):
        _validate_interval(poll, interval, index)
        day = str(interval.day)
        quarters = week.day_from_range(interval.start, interval.end)
        hours[day] = hours.get(day, 0) | quarters
        if interval.if_needed:
            if_needed[day] = if_needed.get(day, 0) | quarters
    return hours, if_needed


def _validate_interval(poll: Poll, interval: AnswerInterval, index: int) -> None:
    """Raise ValidationError unless the interval has the event's kind of day, and a date that the event can have."""
    if not isinstance(interval.day, date):
        if poll.dates:
            raise _interval_error(index, "day", "This event has dates. Send date instead of day.", "unknown")
    elif not poll.dates:
        raise _interval_error(index, "date", "This event has weekdays. Send day instead of date.", "unknown")
    elif not poll.may_include_date(interval.day):
        raise _interval_error(index, "date", f"The event is between {poll.dates[0]} and {poll.dates[-1]}.", "outside")


def _interval_error(index: int, field: str, message: str, code: str) -> ValidationError:
    return ValidationError({"intervals": {f"[{index}]": {field: [ErrorDetail(message, code=code)]}}})
