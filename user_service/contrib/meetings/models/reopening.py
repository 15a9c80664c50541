"""What becomes of a declined response when its poll is reopened: marked hours return, without the declined time.

A week does not return, because its user may have stopped sharing it. Nor does a response that its author has deleted.
"""

from dataclasses import replace

from common.domain import week
from user_service.contrib.meetings.models.aggregate import EventAggregate
from user_service.contrib.meetings.models.attendance import add_meeting_hours
from user_service.contrib.meetings.models.event import Event
from user_service.contrib.meetings.models.participant import MAX_PARTICIPANTS, Participant
from user_service.contrib.meetings.models.times import Hours


def with_declined_hours(event: Event, participant: Participant) -> Participant:
    """Return the record of a participant who declines the event's meetings, which may move before it is reopened."""
    marks = participant.marks
    if event.poll is None or marks is None:
        return participant
    declined = add_meeting_hours({}, event, event.meetings, marks.timezone)
    return participant.with_answer(replace(marks, declined=declined))


def without_declined_hours(participant: Participant) -> Participant:
    marks = participant.marks
    return participant.with_answer(replace(marks, declined={})) if marks else participant


def returns_when_reopened(declined: Participant) -> bool:
    return bool(declined.marks and declined.marks.declined)


def without_return(aggregate: EventAggregate, name: str) -> EventAggregate:
    """Keep the response of this declined participant from returning when the poll is reopened."""
    return aggregate.map_participants(lambda other: without_declined_hours(other) if other.name == name else other)


def reopen(old: EventAggregate, event: Event) -> EventAggregate:
    """Return the aggregate with `event`, in which all declines have ended."""
    new = old.with_event(replace(event, withdrawn_names=(), absent_records=()))
    for declined in old.absent_participants.values():
        marks = declined.marks
        if marks and marks.declined and len(new.participants) < MAX_PARTICIPANTS:
            hours, if_needed = _subtract(marks.hours, marks.declined), _subtract(marks.if_needed, marks.declined)
            new = new.with_returned(declined.with_answer(replace(marks, hours=hours, if_needed=if_needed)))
    return new.map_participants(lambda participant: replace(without_declined_hours(participant), absences=()))


def _subtract(hours: Hours, removed: Hours) -> Hours:
    return {day: rest for day, quarters in hours.items() if (rest := quarters & ~removed.get(day, week.NEVER))}
