"""What becomes of a declined answer when its poll moves to another time, or is reopened.

Reopening brings back marked hours, without the declined time. Otherwise, its author is left out. She stays among the
`absent_participants` until she joins, so she blocks no time, and the poll reserves and reveals nothing of hers. A week
never returns unasked, because its user may have stopped sharing it. Nor does an answer that its author has deleted.
"""

from dataclasses import replace

from common.domain import week
from user_service.contrib.meetings.models.aggregate import EventAggregate
from user_service.contrib.meetings.models.answers import Week
from user_service.contrib.meetings.models.attendance import add_meeting_hours
from user_service.contrib.meetings.models.event import Event
from user_service.contrib.meetings.models.participant import MAX_PARTICIPANTS, Participant
from user_service.contrib.meetings.models.times import Hours


def as_returnable(event: Event, participant: Participant) -> Participant:
    """Return the record of a participant who declines the event's meetings, which may move before it is reopened."""
    answer = participant.answer
    if event.poll is None:
        return participant
    if isinstance(answer, Week):
        return participant.with_answer(replace(answer, can_return=True))
    declined = add_meeting_hours({}, event, event.meetings, answer.timezone)
    return participant.with_answer(replace(answer, declined=declined))


def as_unreturnable(participant: Participant) -> Participant:
    """Undo `as_returnable`."""
    answer = participant.answer
    if isinstance(answer, Week):
        return participant.with_answer(replace(answer, can_return=False))
    return participant.with_answer(replace(answer, declined={}))


def is_returnable(absent: Participant) -> bool:
    answer = absent.answer
    return answer.can_return if isinstance(answer, Week) else bool(answer.declined)


def without_return(aggregate: EventAggregate, name: str) -> EventAggregate:
    """Keep the answer of this declined participant deleted, whatever becomes of the poll."""
    return aggregate.map_participants(lambda other: as_unreturnable(other) if other.name == name else other)


def get_former_decliners(aggregate: EventAggregate) -> dict[str, Participant]:
    """Return those who are left out of a poll because they declined an earlier time, by normalized name."""
    if not (aggregate.event.poll and aggregate.event.absent_records):
        return {}
    return {
        name: absent for name, absent in aggregate.absent_participants.items() if not aggregate.has_declined(absent)
    }


def end_declines(moved: EventAggregate) -> EventAggregate:
    """Leave out those who have declined a poll that has `moved` away from the declined time."""
    left_out_names = {absent.name for absent in moved.absent_participants.values() if is_returnable(absent)}
    withdrawn_names = tuple(name for name in moved.event.withdrawn_names if name not in left_out_names)
    return moved.with_event(replace(moved.event, withdrawn_names=withdrawn_names))


def reopen(old: EventAggregate, event: Event) -> EventAggregate:
    """Return the aggregate with `event`, in which all declines have ended. Scheduling an open poll does this too."""
    new = old.with_event(replace(event, withdrawn_names=(), absent_records=()))
    answered_owners = {owner for owner, _ in old.reserving_participants}
    weeks = []
    for absent in filter(is_returnable, old.absent_participants.values()):
        marks = absent.marks
        if marks and len(new.participants) < MAX_PARTICIPANTS:
            hours, if_needed = _subtract(marks.hours, marks.declined), _subtract(marks.if_needed, marks.declined)
            new = new.with_returned(absent.with_answer(replace(marks, hours=hours, if_needed=if_needed)))
        elif absent.is_user and absent.owner not in answered_owners:
            weeks.append(replace(absent, absences=(), was_required=False))
    new = new.map_participants(lambda participant: replace(as_unreturnable(participant), absences=()))
    return new.with_event(replace(new.event, absent_records=tuple(weeks)))


def _subtract(hours: Hours, removed: Hours) -> Hours:
    return {day: rest for day, quarters in hours.items() if (rest := quarters & ~removed.get(day, week.NEVER))}
