"""Move one date of a booked series: book it as a meeting of its own, and only then skip it in the series."""

import time
from collections.abc import Collection
from dataclasses import replace
from datetime import date, datetime

from django.utils import timezone
from django.utils.translation import gettext

from common.api.exceptions import Conflict
from common.audit import add_request_object
from common.domain.intervals import clip
from user_service.contrib.events import store
from user_service.contrib.events.audit import identify_event
from user_service.contrib.events.identifiers import derive_event_id, hash_key
from user_service.contrib.events.models import (
    Event,
    EventAggregate,
    MovedDate,
    OriginalDate,
    Participant,
    Slot,
    changes,
)
from user_service.contrib.events.models.changes import Gain, Gains, IfBusy
from user_service.contrib.events.permissions import Credentials, RateLimit, check_can_create
from user_service.contrib.events.services.booking import check_can_book, with_booking_time
from user_service.contrib.events.services.changes import change_meeting, check_outcome, preview_change
from user_service.contrib.events.services.schedule import build_rescheduled, skip_date
from user_service.contrib.events.services.users import is_generated_title, replace_name_in_title

# A move that has booked nothing after this long has failed, and another request may claim its date.
MOVE_TIMEOUT_SECONDS = 30


def extract_date(series: EventAggregate, day: date) -> EventAggregate:
    """Return one date of a series as a single meeting with the same id, so that the rules of rescheduling apply to it.

    Those who have declined the date have declined that meeting. Those who have left the series are not part of it.

    Raises:
        Conflict: The series has no upcoming meeting on this date, or no other date.
    """
    event, now = series.event, timezone.now()
    slot = event.occurrences.get(day)
    if event.series is None or slot is None or slot not in event.upcoming_meetings(now):
        raise Conflict(gettext("There is no upcoming meeting on this date. It may have been moved or canceled."))
    if event.meetings == [slot]:
        raise Conflict(gettext("This is the only date of the series. Reschedule the meeting instead."))
    single_event = replace(
        with_booking_time(event, slot, None),
        withdrawn_names=(),
        declined_participants=(),
        moved_dates={},
        original_date=OriginalDate(event.id, *slot),
    )
    meeting = series.with_event(single_event).map_participants(lambda participant: replace(participant, absences=()))
    for name, participant in series.participants.items():
        if day in participant.absences:
            meeting = changes.withdraw(meeting, meeting.participants[name])
    return meeting


def move_date(
    event_id: str, day: date, slot: Slot, key: str, credentials: Credentials, without: Collection[str] = ()
) -> None:
    """Book one date of a series at `slot`, as a new meeting with the organizer's `key`. Then skip that date.

    The meeting is declined for the attendees in `without`. Raises the errors of `extract_date` and of
    `schedule.reschedule_booking`, and Conflict if the series has another meeting at that time, or if another request
    is moving the date.
    """
    series = store.get(event_id)
    old = extract_date(series, day)
    new = build_rescheduled(old, slot, None, credentials, without)
    check_can_create(credentials.caller)
    check_can_book(credentials.caller, new)
    credentials.check_rate_limit(RateLimit.EMAIL)
    # The checks below ignore the reservations of the whole series.
    if clip([other for other in series.event.meetings if other != old.event.slot], *slot):
        raise Conflict(gettext("The series already has a meeting at this time. Choose another one."))
    outcome = preview_change(old, new, IfBusy.DECLINE)
    check_outcome(outcome)

    def get_gains(stored: EventAggregate, meeting: EventAggregate, now: datetime) -> Gains:
        """Check only the time that the series does not have. An empty gain makes sure that the rest is held too."""
        if stored.is_saved:
            return {}
        gains = changes.get_gains(extract_date(store.get(event_id), day), meeting, now)
        empty_gain = Gain(slot, time=(), buffered_time=())
        return {other.name: gains.get(other.name, (empty_gain,)) for other in meeting.participants.values()}

    booking = _copy_with_key(_with_own_title(outcome.aggregate, series), key)
    add_request_object(identify_event(booking.event))
    claim = _claim_date(event_id, day, booking.event.id)
    meeting = change_meeting(
        booking.event.id,
        lambda stored: stored if stored.is_saved else booking,
        IfBusy.REJECT,
        get_gains=get_gains,
        default=EventAggregate(booking.event),
        ignored_booking=series,
    )
    _complete_move(event_id, day, claim, meeting.event, credentials)


def resume_move(event_id: str, day: date, credentials: Credentials) -> None:
    """Skip a date if an interrupted `move_date` has already booked its new meeting."""
    claim = store.get_move_claim(event_id, day)
    if claim and (meeting := store.get_or_none(claim.meeting_id)):
        _complete_move(event_id, day, claim, meeting.event, credentials)


def get_original_series(meeting: Event, credentials: Credentials) -> Event | None:
    """Return the series that a meeting was moved from, if the visitor is the organizer or attends that series.

    Its id is a credential, which someone who was invited only to the meeting must not get.
    """
    series = store.get_or_none(meeting.original_date.series_id) if meeting.original_date else None
    if series and (credentials.is_organizer(meeting) or credentials.get_own_participant(series)):
        return series.event
    return None


def _claim_date(event_id: str, day: date, meeting_id: str) -> store.MoveClaim:
    """Claim a date for a meeting. Raise Conflict if it is being moved to another one."""
    previous = store.get_move_claim(event_id, day)
    is_available = previous is None or previous.meeting_id == meeting_id or _is_abandoned(previous)
    if is_available and (claim := store.claim_move(event_id, day, meeting_id, previous)):
        return claim
    raise Conflict(gettext("This date is already being moved. Wait a minute, and reload the page."))


def _is_abandoned(claim: store.MoveClaim) -> bool:
    has_timed_out = time.time() - claim.claimed_at > MOVE_TIMEOUT_SECONDS
    return has_timed_out and store.get_or_none(claim.meeting_id) is None


def _complete_move(event_id: str, day: date, claim: store.MoveClaim, meeting: Event, credentials: Credentials) -> None:
    start, _ = meeting.meetings[0]
    skip_date(event_id, day, credentials, MovedDate(meeting.id, start))
    store.release_move(event_id, day, claim)


def _with_own_title(meeting: EventAggregate, series: EventAggregate) -> EventAggregate:
    """Take those who have left the series out of a default title, because deleting them would not find the meeting."""
    title, left_names = series.event.title, [participant.name for participant in series.declined_participants.values()]
    if is_generated_title(title, [*left_names, *(participant.name for participant in series.participants.values())]):
        for name in left_names:
            title = replace_name_in_title(title, name, None)
    return meeting.with_event(replace(meeting.event, title=title or gettext("Meeting")))


def _copy_with_key(meeting: EventAggregate, key: str) -> EventAggregate:
    """Return an unsaved copy with its own id, and without the history of the original."""
    event = meeting.event

    def rekey(participant: Participant) -> Participant:
        is_organizer = participant.key_digest == event.key_digest
        return replace(participant, key_digest=hash_key(key)) if is_organizer else participant

    copy = replace(
        event,
        id=derive_event_id(key),
        created_at=timezone.now(),
        key_digest=hash_key(key),
        past_schedules=(),
        deleted_attendee_count=0,
    )
    return EventAggregate(copy, meeting.participants).map_participants(rekey)
