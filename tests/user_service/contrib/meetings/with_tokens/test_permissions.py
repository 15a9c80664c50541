"""Who may see and change what in an event, as tables for the functions that decide it."""

from dataclasses import replace
from datetime import UTC, date, datetime
from functools import partial
from typing import Any

import pytest
from rest_framework.exceptions import PermissionDenied, Throttled

from tests.support.access.tokens import ANN, BOB, APIRequest
from tests.support.meetings.events import LUNCH
from tests.support.scheduling.reference_model import minute
from tests.support.system.commands import call
from user_service.access.models import DEFAULT_SCOPES, Caller
from user_service.contrib.bookings.exceptions import UnknownBooking
from user_service.contrib.bookings.services.feeds import get_feed_bookings
from user_service.contrib.bookings.services.lookups import get_booking_to_ignore
from user_service.contrib.events.serializers.participants import ParticipantSerializer
from user_service.contrib.events.services.events import delete_event
from user_service.contrib.events.services.scheduling import build_rescheduled
from user_service.contrib.meetings import key_digests, store
from user_service.contrib.meetings.exceptions import KeyRequired, OrganizerCannotDecline, UnknownParticipant
from user_service.contrib.meetings.identifiers import hash_key
from user_service.contrib.meetings.models import (
    ApiBooking,
    Event,
    EventAggregate,
    FormerEmail,
    Hours,
    LocalHours,
    Marks,
    Owner,
    PageBooking,
    Participant,
    PastSchedule,
    Poll,
    Series,
    Week,
)
from user_service.contrib.meetings.permissions import REQUESTS_PER_MINUTE, Credentials, RateLimit
from user_service.contrib.meetings.services.agenda import get_contacts, get_user_meetings
from user_service.contrib.meetings.services.availability import get_availability_by_user_id, get_conflicts
from user_service.contrib.meetings.services.moved_dates import move_date
from user_service.contrib.meetings.services.page_bookings import get_reinvitable_participants
from user_service.contrib.meetings.services.reserved_time import sync_reservations
from user_service.contrib.meetings.services.rsvp import (
    check_can_decline,
    get_attendee_conflicts,
    set_absence,
    undo_decline,
)
from user_service.contrib.meetings.services.user_changes import get_current_email
from user_service.contrib.notifications.services.deliveries import get_deliveries
from user_service.contrib.notifications.services.roster import get_roster
from user_service.contrib.notifications.services.subscriptions import subscribe, unsubscribe
from user_service.contrib.notifications.tokens import Subscription
from user_service.exceptions import HiddenUsers
from user_service.store import users

pytestmark = [pytest.mark.quick, pytest.mark.usefixtures("ann", "bob")]

EVENT_ID = "0123456789abcdef"
ORGANIZER_KEY = "organizer"
CREATED_AT = datetime(2030, 1, 1, tzinfo=UTC)
FIRST_DAY = date(2030, 1, 7)
WEEKLY = Series("weekly", until=date(2030, 1, 21))
FREE_SLOT = (minute("2030-01-07T09:00Z"), minute("2030-01-07T10:00Z"))
BUSY_SLOT = (minute("2030-01-07T14:00Z"), minute("2030-01-07T15:00Z"))
POLL = Poll(timezone="UTC", start=9 * 4, end=18 * 4, dates=(FIRST_DAY,))
BOOKING = PageBooking(timezone="UTC")


def build_caller(email: str, *scopes: str) -> Caller:
    return Caller(email=email, scopes=frozenset(scopes or DEFAULT_SCOPES), token_id="-", user_id=users.get(email).id)


def build_attendee(email: str, user_id: str = "", hours: Hours | None = None, **changes: Any) -> Participant:
    """Return a user whom someone else has booked."""
    user = users.get(email)
    answer = Week(owner=Owner(user_id or user.id, email), seen=LocalHours(hours or {}, "UTC"))
    booked = Participant(
        name=user.name, key_digest=key_digests.of_booked_user(user.id), answered_at=CREATED_AT, answer=answer
    )
    return replace(booked, **changes)


def build_meeting(*participants: Participant, **changes: Any) -> EventAggregate:
    """Return a meeting that Ann has booked, by default for Bob and herself."""
    event = Event(
        id=EVENT_ID,
        created_at=CREATED_AT,
        key_digest=hash_key(ORGANIZER_KEY),
        title="Planning",
        origin=BOOKING,
        slot=FREE_SLOT,
        creator_id=users.get(ANN).id,
    )
    attendees = participants or (build_attendee(ANN), build_attendee(BOB))
    return EventAggregate(replace(event, **changes), {attendee.name.lower(): attendee for attendee in attendees})


def save(meeting: EventAggregate) -> None:
    store.update(EVENT_ID, lambda _: meeting, default=EventAggregate(replace(meeting.event, slot=None)))
    sync_reservations(EVENT_ID)


@pytest.mark.parametrize("is_same_user", [True, False])
def test_new_owner_of_an_email_does_not_take_the_place_of_a_deleted_attendee(is_same_user: bool) -> None:
    bob = build_attendee(BOB) if is_same_user else build_attendee(BOB, user_id="deleted")
    meeting = build_meeting(bob)
    declined = build_meeting(build_attendee(ANN), absent_records=(bob,))

    assert Credentials(caller=build_caller(BOB)).is_participant(bob) == is_same_user
    assert bool(meeting.event_for_user(BOB, users.get(BOB).id)) == is_same_user
    assert bool(get_availability_by_user_id(meeting, *FREE_SLOT)) == is_same_user
    assert (get_conflicts(meeting, meeting.participants, [FREE_SLOT]) == {}) == is_same_user
    assert bool(get_reinvitable_participants(build_caller(ANN), declined)) == is_same_user


def test_removed_attendee_sees_nothing_although_their_reservation_still_exists() -> None:
    bob = users.transform(BOB, lambda user: replace(user, feed_secret="secret"))

    def count_visible() -> list[int]:
        lists = get_user_meetings(bob, 0), get_feed_bookings(BOB, "secret"), get_contacts(build_caller(BOB))
        return [len(items) for items in lists]

    save(build_meeting())
    assert count_visible() == [1, 1, 1]

    store.update(EVENT_ID, lambda meeting: meeting.without_participant("bob"))
    assert count_visible() == [0, 0, 0]


def test_poll_is_not_in_the_feed_and_shows_contacts_only_to_its_creator() -> None:
    users.transform(BOB, lambda user: replace(user, feed_secret="secret"))
    save(build_meeting(origin=POLL))

    assert get_feed_bookings(BOB, "secret") == []
    assert get_contacts(build_caller(BOB)) == []
    assert [contact.email for contact in get_contacts(build_caller(ANN))] == [BOB]


@pytest.mark.parametrize("scope", DEFAULT_SCOPES)
def test_contacts_need_both_default_scopes(scope: str) -> None:
    save(build_meeting())

    assert get_contacts(build_caller(ANN, scope)) == []


@pytest.mark.parametrize(
    ("origin", "email", "scopes", "sharing", "names"),
    [
        (BOOKING, ANN, DEFAULT_SCOPES, "everyone", {"Ann", "Bob"}),
        (BOOKING, ANN, ["users:write"], "everyone", {"Ann", "Bob"}),
        (BOOKING, ANN, DEFAULT_SCOPES, "nobody", {"Ann"}),
        (BOOKING, ANN, ["self"], "everyone", set()),
        (BOOKING, BOB, DEFAULT_SCOPES, "everyone", {"Bob"}),
        (POLL, ANN, ["self"], "nobody", {"Ann", "Bob"}),
    ],
)
def test_conflicts_of_others_are_shown_only_to_an_organizer_who_may_see_them(
    settings: Any, origin: Any, email: str, scopes: list[str], sharing: str, names: set[str]
) -> None:
    settings.SHARING = sharing
    meeting = build_meeting(origin=origin, slot=BUSY_SLOT)

    assert get_attendee_conflicts(meeting, Credentials(caller=build_caller(email, *scopes))).keys() == names


def test_user_who_was_added_with_the_organizer_key_can_decline_only_with_their_own_login() -> None:
    bob = build_attendee(BOB, key_digest=hash_key(ORGANIZER_KEY))
    poll = build_meeting(bob, origin=POLL).event

    check_can_decline(poll, bob, Credentials(caller=build_caller(BOB)))
    with pytest.raises(OrganizerCannotDecline):
        check_can_decline(poll, bob, Credentials(key=ORGANIZER_KEY))


def test_id_of_a_page_booking_is_enough_to_ignore_it_in_a_query() -> None:
    save(build_meeting())
    assert get_booking_to_ignore(build_caller(BOB), EVENT_ID).event.title == "Planning"

    delete_event(EVENT_ID, Credentials(key=ORGANIZER_KEY))
    with pytest.raises(UnknownBooking):
        get_booking_to_ignore(build_caller(BOB), EVENT_ID)


def test_id_of_a_poll_is_not_enough_to_ignore_it_in_a_query() -> None:
    save(build_meeting(origin=POLL))

    with pytest.raises(PermissionDenied):
        get_booking_to_ignore(build_caller(BOB), EVENT_ID)


@pytest.mark.parametrize(
    ("origin", "is_open", "deleted", "is_revoked"),
    [(POLL, False, ANN, True), (POLL, False, BOB, False), (POLL, True, ANN, False), (BOOKING, True, ANN, True)],
)
def test_without_a_creator_the_key_is_revoked_with_the_user_who_answered_with_it(
    settings: Any, origin: Any, is_open: bool, deleted: str, is_revoked: bool
) -> None:
    settings.IS_OPEN = is_open
    ann = build_attendee(ANN, key_digest=hash_key(ORGANIZER_KEY))
    save(build_meeting(ann, build_attendee(BOB), origin=origin, creator_id=None))

    assert call("delete_user", deleted, "--yes").code == 0

    assert Credentials(key=ORGANIZER_KEY).is_organizer(store.get(EVENT_ID).event) != is_revoked


@pytest.mark.parametrize(
    ("origin", "is_open", "name", "shown"),
    [
        (BOOKING, False, "Ann", ("Ann", ANN)),
        (BOOKING, False, ANN, ("", ANN)),
        (BOOKING, True, "Ann", ("", "")),
        (POLL, False, "Ann", ("Ann", "")),
    ],
)
def test_emails_show_only_a_verified_organizer_and_no_address_for_a_poll(
    settings: Any, origin: Any, is_open: bool, name: str, shown: tuple[str, str]
) -> None:
    settings.IS_OPEN = is_open
    meeting = build_meeting(build_attendee(BOB), build_attendee(ANN, name=name), origin=origin)

    roster = get_roster(EVENT_ID, meeting, [BOB, ANN])

    assert (roster.organizer_name, roster.reply_to) == shown
    assert ANN not in roster.attendee_names


@pytest.mark.parametrize(
    ("is_open", "name", "shown"), [(False, "Ann", ("Ann", ANN)), (False, ANN, ("", ANN)), (True, "Ann", ("", ""))]
)
def test_cancellation_shows_only_a_verified_organizer(
    settings: Any, is_open: bool, name: str, shown: tuple[str, str]
) -> None:
    save(build_meeting())
    delete_event(EVENT_ID, Credentials(key=ORGANIZER_KEY))
    users.transform(ANN, lambda user: replace(user, name=name))
    settings.IS_OPEN = is_open

    roster = get_roster(EVENT_ID, None, [BOB, ANN])

    assert (roster.organizer_name, roster.reply_to) == shown


def test_unsubscribing_removes_that_address_everywhere_and_no_other() -> None:
    attendees = [build_attendee(email, notification_email=email) for email in (ANN, BOB)]
    subscriptions = {"subscribers": {ANN: "en", BOB: "en"}, "answer_thresholds": {ANN: 3, BOB: 3}}
    save(build_meeting(*attendees, origin=POLL, **subscriptions))

    unsubscribe(EVENT_ID, ANN)

    poll = store.get(EVENT_ID)
    assert (poll.event.subscribers, poll.event.answer_thresholds) == ({BOB: "en"}, {BOB: 3})
    assert [poll.participants[name].notification_email for name in ("ann", "bob")] == ["", BOB]


@pytest.mark.parametrize(
    ("credentials", "changes", "is_participant"),
    [
        ({"visitor_email": BOB}, {}, True),
        ({"visitor_email": ANN}, {}, False),
        ({"visitor_email": BOB}, {"key_digest": hash_key("own")}, False),
        ({"notification_email": BOB}, {}, True),
        ({"notification_email": ANN}, {}, False),
        ({"notification_email": ANN}, {"notification_email": ANN}, True),
        ({"notification_email": ANN}, {"unsubscribed_digest": hash_key(ANN)}, True),
        ({}, {}, False),
    ],
)
def test_email_identifies_only_a_subscriber_or_a_user_whom_someone_else_has_booked(
    credentials: dict[str, Any], changes: dict[str, str], is_participant: bool
) -> None:
    assert Credentials(**credentials).is_participant(build_attendee(BOB, **changes)) == is_participant


@pytest.mark.parametrize(
    ("key", "email", "name"),
    [("bob", ANN, "Bob"), (ORGANIZER_KEY, BOB, "Bob"), (ORGANIZER_KEY, None, "Ann"), ("stranger", None, None)],
)
def test_own_participant_is_found_by_key_then_by_login_then_as_organizer(
    key: str, email: str | None, name: str | None
) -> None:
    meeting = build_meeting(build_attendee(ANN), build_attendee(BOB, key_digest=hash_key("bob")))

    own = Credentials(key=key, caller=build_caller(email) if email else None).get_own_participant(meeting)

    assert (own and own.name) == name


@pytest.mark.parametrize(
    ("origin", "email", "expected"), [(BOOKING, ANN, True), (BOOKING, BOB, False), (POLL, ANN, False)]
)
def test_attendee_without_the_key_is_the_organizer_only_of_their_own_booking(
    origin: Any, email: str, expected: bool
) -> None:
    assert build_meeting(origin=origin).event.is_organized_by(build_attendee(email)) == expected


def test_guest_is_not_the_organizer_of_an_event_without_a_creator() -> None:
    assert not Credentials().is_organizer(build_meeting(creator_id=None).event)


@pytest.mark.parametrize(("old", "expected"), [("old", "new"), (key_digests.REVOKED, key_digests.REVOKED)])
def test_new_organizer_key_opens_only_the_answers_of_a_valid_old_key(old: str, expected: str) -> None:
    meeting = build_meeting(build_attendee(ANN, key_digest=old), build_attendee(BOB, key_digest="own"), key_digest=old)

    rekeyed = meeting.with_organizer_key("new").participants

    assert (rekeyed["ann"].key_digest, rekeyed["bob"].key_digest) == (expected, "own")


@pytest.mark.parametrize(("email", "sent_at", "recipient"), [("old", 100, ANN), ("old", 101, "old"), (BOB, 100, BOB)])
def test_link_follows_only_a_later_change_of_its_own_email(email: str, sent_at: int, recipient: str) -> None:
    event = build_meeting(former_emails=(FormerEmail(hash_key("old"), ANN, replaced_at=100),)).event

    assert get_current_email(event, email, sent_at) == recipient


def test_answer_of_a_deleted_user_shows_no_email() -> None:
    serializer = ParticipantSerializer(build_attendee(BOB, user_id="deleted"))

    assert "email" not in serializer.data


def test_conflict_outside_the_hours_that_a_user_answered_to_is_not_shown() -> None:
    bob = build_attendee(BOB, hours=replace(POLL, end=12 * 4).hours)

    assert get_attendee_conflicts(build_meeting(bob, origin=POLL, slot=BUSY_SLOT), Credentials(key=ORGANIZER_KEY)) == {}


def test_organizer_can_neither_miss_a_date_nor_be_left_out() -> None:
    meeting, organizer = build_meeting(series=WEEKLY), Credentials(caller=build_caller(ANN))
    save(meeting)

    with pytest.raises(OrganizerCannotDecline):
        set_absence(EVENT_ID, "Ann", FIRST_DAY, organizer, is_absent=True)
    with pytest.raises(OrganizerCannotDecline):
        build_rescheduled(meeting, BUSY_SLOT, WEEKLY, organizer, without=["Ann"])


def test_date_is_moved_only_by_an_organizer_who_may_see_all_attendees(settings: Any) -> None:
    save(build_meeting(series=WEEKLY, slot=BUSY_SLOT))
    with pytest.raises(KeyRequired):
        move_date(EVENT_ID, FIRST_DAY, FREE_SLOT, Credentials(caller=build_caller(BOB)))

    settings.SHARING = "nobody"
    with pytest.raises(HiddenUsers):
        move_date(EVENT_ID, FIRST_DAY, FREE_SLOT, Credentials(caller=build_caller(ANN)))


def test_key_is_enough_to_shorten_a_meeting() -> None:
    shorter = (FREE_SLOT[0], FREE_SLOT[1] - 30)

    assert build_rescheduled(build_meeting(), shorter, None, Credentials(key=ORGANIZER_KEY)).event.slot == shorter


@pytest.mark.parametrize(
    "change",
    [partial(set_absence, day=FIRST_DAY, is_absent=True), undo_decline],
    ids=["decline a date", "undo a decline"],
)
def test_stranger_cannot_change_an_attendance_and_their_attempts_are_limited(
    monkeypatch: pytest.MonkeyPatch, change: Any
) -> None:
    monkeypatch.setitem(REQUESTS_PER_MINUTE, RateLimit.UPDATE, 1)
    save(build_meeting(series=WEEKLY))

    for error in (PermissionDenied, Throttled):
        with pytest.raises(error):
            change(EVENT_ID, "Bob", credentials=Credentials(key="stranger", rate_limit_key="client"))


def test_limit_on_emails_also_applies_to_users(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(REQUESTS_PER_MINUTE, RateLimit.EMAIL, 1)
    credentials = Credentials(caller=build_caller(ANN), rate_limit_key="client")
    credentials.check_rate_limit(RateLimit.EMAIL)

    with pytest.raises(Throttled):
        credentials.check_rate_limit(RateLimit.EMAIL)


def test_guests_can_create_only_a_limited_number_of_events(
    api_request: APIRequest, monkeypatch: pytest.MonkeyPatch, settings: Any
) -> None:
    settings.EVENTS = "everyone"
    monkeypatch.setitem(REQUESTS_PER_MINUTE, RateLimit.CREATE, 1)

    assert [api_request("POST", "/events", None, LUNCH).status_code for _ in range(2)] == [201, 429]


@pytest.mark.parametrize(
    ("path", "reason"),
    [
        ("/events", "Log in to create an event"),
        (f"/events/{EVENT_ID}/people/Bob/key", "Only the organizer can do this."),
    ],
)
def test_browsable_api_tells_a_guest_why_it_has_no_form(api_request: APIRequest, path: str, reason: str) -> None:
    save(build_meeting())

    assert reason in api_request("GET", f"{path}?format=api").text


def test_invitees_of_an_api_booking_are_not_organizers_and_learn_no_names() -> None:
    booking = build_meeting(origin=ApiBooking(timezone="UTC"), subscribers={BOB: "en"})

    assert booking.event.organizer_subscribers == {}
    assert get_roster(EVENT_ID, booking, [BOB]).attendee_names == ()


def test_vacated_slot_belongs_only_to_those_who_attended_it() -> None:
    meeting = build_meeting(past_schedules=(PastSchedule(100, ("attendee",), (FREE_SLOT,)),))

    assert meeting.past_slots_for_user("attendee", "UTC") == [(100, FREE_SLOT)]
    assert meeting.past_slots_for_user("other", "UTC") == []


def test_subscription_is_only_for_the_participant_with_its_key() -> None:
    save(build_meeting(build_attendee(ANN), build_attendee(BOB, key_digest="own"), origin=POLL))

    subscribe(EVENT_ID, Subscription(BOB, "own", 0, "en"))

    assert [store.get(EVENT_ID).participants[name].notification_email for name in ("ann", "bob")] == ["", BOB]


def test_guest_can_undo_their_own_decline() -> None:
    guest = Participant(name="Dan", key_digest=hash_key("own"), answered_at=CREATED_AT, answer=Marks(hours=POLL.hours))
    save(build_meeting(origin=POLL, absent_records=(guest,)))

    undo_decline(EVENT_ID, "Dan", Credentials(key="own"))

    assert "dan" in store.get(EVENT_ID).participants


def test_deleted_user_is_never_available_and_cannot_return() -> None:
    deleted = build_attendee(BOB, key_digest=hash_key("own"), hours=POLL.hours)
    poll = build_meeting(build_attendee(ANN), origin=POLL, absent_records=(deleted,))
    save(poll)
    users.delete(BOB)

    assert get_conflicts(poll, {"bob": deleted}, [FREE_SLOT]) == {"bob": [FREE_SLOT]}
    with pytest.raises(UnknownParticipant):
        undo_decline(EVENT_ID, "Bob", Credentials(key="own"))


@pytest.mark.parametrize(("unsubscribed", "shown"), [(BOB, BOB), ("private@example.org", None)])
def test_unsubscribed_address_is_shown_only_if_it_is_that_of_the_user(unsubscribed: str, shown: str | None) -> None:
    [delivery] = get_deliveries(build_meeting(build_attendee(BOB, unsubscribed_digest=hash_key(unsubscribed))))

    assert delivery.email == shown
