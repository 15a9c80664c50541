"""The rules of a meeting, one case at a time. Most need two features at once."""

from dataclasses import replace
from functools import partial
from itertools import count

import pytest
from django_redis import get_redis_connection

from tests.support.meetings.meeting_model import FIRST_TIME, TIMEZONE, Meeting, Time
from tests.support.meetings.office import local
from tests.support.pages.parsing import read_markup
from tests.support.store.crashes import Primaries, run_until_write
from tests.support.system import commands
from user_service.access.models import ALL_SCOPES
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import hash_key
from user_service.contrib.meetings.models import change_rules
from user_service.contrib.notifications.services import subscriptions
from user_service.contrib.notifications.tokens import Subscription

ONCE = Meeting(is_busy=None, kind="page", repeat=None, invited=frozenset(["Ann", "Ben"]))
WEEKLY = replace(ONCE, repeat="weekly")
SHORTER, SHIFTED, LONGER = Time(0, 0, 30), Time(0, 15, 60), Time(0, 0, 90)
NEXT_HOUR, AFTERNOON, TUESDAY = Time(0, 60, 60), Time(0, 240, 60), Time(1, 0, 60)


def at(model, time):
    return replace(model, time=time)


def slots(model, *periods):
    return [model.slot(period) for period in periods]


def book(office, model, *names):
    path = office.book(model, *names or ["Ben"])
    office.receive()
    return path


def get_attended(office, name):
    """Return the meetings in a user's feed, after checking that their emails agree."""
    office.receive()
    assert office.read_calendar(name) == office.read_feed(name)
    return sorted(slot for _, slot in office.read_feed(name))


def get_recipients(office):
    return [email.name for email in office.receive()]


@pytest.mark.parametrize("time", [SHORTER, SHIFTED, LONGER])
def test_decline_holds_while_the_meeting_overlaps_it(office, time):
    path = book(office, WEEKLY, "Ben", "Cleo")
    office.use_link("Ben", path, remove="Ben")
    office.use_link("Cleo", path, person="Cleo", miss=WEEKLY.date(1))
    office.receive()

    assert office.reschedule(path, at(WEEKLY, time)).status_code == 302

    emails = office.receive()
    assert [email.name for email in emails] == ["Ann", "Cleo"]
    assert "attending again" not in emails[0].text
    assert (get_attended(office, "Ben"), get_attended(office, "Cleo")) == ([], slots(at(WEEKLY, time), 0, 2, 3))


@pytest.mark.parametrize(("has_unsubscribed", "recipients"), [(False, ["Ann", "Ben"]), (True, ["Ann"])])
def test_move_invites_someone_again_unless_they_have_unsubscribed(office, has_unsubscribed, recipients):
    path = book(office, ONCE)
    office.use_link("Ben", path, remove="Ben")
    office.receive()
    if has_unsubscribed:
        office.use_link("Ben", path)

    office.reschedule(path, at(ONCE, AFTERNOON))

    assert get_recipients(office) == recipients
    assert office.read_busy("Ben") == ([] if has_unsubscribed else [ONCE.slot(0, AFTERNOON)])


@pytest.mark.parametrize("decline", [{"remove": "Ben"}, {"person": "Ben", "miss": WEEKLY.date(0)}])
def test_someone_who_declined_everything_does_not_block_a_move(office, decline):
    series = replace(WEEKLY, last=0)
    path = book(office, series)
    office.use_link("Ben", path, **decline)
    office.receive()
    office.block("Ben", series.slot(0, AFTERNOON))

    assert office.reschedule(path, at(series, AFTERNOON)).status_code == 302

    assert (get_recipients(office), office.read_busy("Ben")) == (["Ann"], [])


@pytest.mark.parametrize("action", ["undo", "invite"])
def test_returning_after_unsubscribing_brings_no_emails_back(office, action):
    path = book(office, ONCE)
    office.use_link("Ben", path, remove="Ben")
    office.receive()
    office.use_link("Ben", path)

    if action == "undo":
        office.use_link("Ben", path, rejoin="Ben")
    else:
        office.organize(f"{path}/invite", email=office.emails["Ben"])
    office.reschedule(path, at(ONCE, SHIFTED))

    assert get_recipients(office) == ["Ann"]
    assert office.read_busy("Ben") == [ONCE.slot(0, SHIFTED)]


@pytest.mark.parametrize("time", [SHIFTED, AFTERNOON])
def test_decline_of_a_poll_can_be_undone_after_a_change(office, time):
    path = office.create_poll()
    office.put_slot(path, ONCE)
    office.receive()
    office.use_link("Ben", path, remove="Ben")
    office.put_slot(path, at(ONCE, time))
    assert office.read_busy("Ben") == []

    assert office.use_link("Ben", path, rejoin="Ben").status_code == 200

    assert office.read_busy("Ben") == [ONCE.slot(0, time)]


@pytest.mark.parametrize("repeat", ["weekly", "fortnightly", "monthly"])
@pytest.mark.parametrize("time", [AFTERNOON, TUESDAY])
def test_skipped_date_follows_its_period(office, repeat, time):
    series = replace(ONCE, repeat=repeat)
    path = book(office, series)
    office.organize(f"{path}/slot", skip=series.date(2))

    office.reschedule(path, at(series, time))

    assert get_attended(office, "Ben") == slots(at(series, time), 0, 1, 3)


def test_skipped_date_of_a_poll_follows_its_week_on_the_page_only(office):
    path, tuesdays = office.create_poll(), at(WEEKLY, TUESDAY)
    office.put_slot(path, replace(WEEKLY, skipped=frozenset([2])))
    begin = f"{local(tuesdays.slot(0)[0]):%Y-%m-%dT%H:%M}"

    page = office.organize(f"{path}/slot", begin=begin, timezone=TIMEZONE, repeat="weekly", until=tuesdays.date(3))
    office.confirm(f"{path}/slot", page)
    assert office.read_busy("Ben") == slots(tuesdays, 0, 1, 3)

    office.put_slot(path, WEEKLY)
    assert office.read_busy("Ben") == slots(WEEKLY, 0, 1, 2, 3)


def test_organizer_cannot_decline_a_date(office):
    path = book(office, WEEKLY)

    page = office.organize(f"{path}/absences", person="Ann", miss=WEEKLY.date(1))

    assert "As the organizer, you can’t decline" in page.text
    assert (get_recipients(office), get_attended(office, "Ann")) == ([], slots(WEEKLY, 0, 1, 2, 3))


@pytest.mark.quick
def test_organizer_cannot_decline_with_the_link_in_their_email(office):
    path = book(office, WEEKLY)

    assert office.use_link("Ann", path, remove="Ann").status_code == 409
    assert office.use_link("Ann", path, person="Ann", miss=WEEKLY.date(1)).status_code == 409

    assert get_attended(office, "Ann") == slots(WEEKLY, 0, 1, 2, 3)


@pytest.mark.parametrize("joins_later", [False, True])
def test_busy_dates_of_a_series_are_declined_and_reported(office, joins_later):
    office.put_booking(replace(WEEKLY, invited=frozenset(["Ben"]), skipped=frozenset([0, 2, 3])))
    if joins_later:
        path = book(office, WEEKLY, "Cleo")
        office.organize(f"{path}/invite", email=office.emails["Ben"])
    else:
        office.receive()
        assert "Ben isn’t free." in office.browsers["Ann"].get(office.build_booking_url(WEEKLY, "Ben")).text
        office.book(WEEKLY, "Ben")

    ann, ben = office.receive()

    assert "Ben can’t come on Mon 18 Mar." in ann.text
    assert "You’re not attending: Mon 18 Mar" in ben.text
    assert sorted(office.read_calendar("Ben")) == [
        ("Interview", WEEKLY.slot(1)),
        *(("Planning", slot) for slot in slots(WEEKLY, 0, 2, 3)),
    ]


def test_undo_that_leaves_a_busy_date_declined_sends_the_organizer_one_email(office):
    path = book(office, WEEKLY)
    office.use_link("Ben", path, remove="Ben")
    office.receive()
    office.block("Ben", WEEKLY.slot(1))

    office.use_link("Ben", path, rejoin="Ben")

    ann, _ben = office.receive()
    assert ann.text.splitlines()[:2] == ["Ben is attending again.", "Ben can’t come on Mon 18 Mar."]


def test_undo_and_a_decline_of_someone_else_are_separate_emails(office):
    path = book(office, WEEKLY, "Ben", "Cleo")
    office.use_link("Ben", path, remove="Ben")
    office.receive()

    office.use_link("Ben", path, rejoin="Ben")
    office.use_link("Cleo", path, person="Cleo", miss=WEEKLY.date(1))

    assert get_recipients(office) == ["Ann", "Ann", "Ben", "Cleo"]


def test_series_is_rejected_if_someone_has_no_date_left(office):
    for period in range(4):
        office.block("Ben", WEEKLY.slot(period))

    assert office.book(WEEKLY, "Ben") is None
    assert (office.read_busy("Ann"), get_recipients(office)) == ([], [])


def test_organizer_confirms_that_their_busy_dates_are_skipped(office):
    url = office.build_booking_url(WEEKLY, "Ben")
    earlier_page = office.browsers["Ann"].get(url)
    office.block("Ann", WEEKLY.slot(0))

    page = office.confirm(url, earlier_page)
    assert (page.status_code, office.read_busy("Ben")) == (409, [])
    assert "You are not free on Mon 11 Mar" in read_markup(page)

    assert office.confirm(url, page).status_code == 302
    assert get_attended(office, "Ben") == slots(WEEKLY, 1, 2, 3)


def test_meeting_can_move_without_someone_who_is_busy(office):
    path, moved = book(office, ONCE, "Ben", "Cleo"), at(ONCE, AFTERNOON)
    office.block("Ben", moved.slot(0))
    assert office.reschedule(path, moved).status_code == 409
    assert get_recipients(office) == []

    assert office.reschedule(path, moved, without_blockers=True).status_code == 302

    ann, ben, _cleo = office.receive()
    assert "declined" not in ann.text
    assert "\tleft out\t" in commands.call("show_event", path.rpartition("/")[2]).out
    assert ben.text.startswith("This meeting has a new time, and takes place without you.")
    assert (get_attended(office, "Ben"), get_attended(office, "Cleo")) == ([], [moved.slot(0)])


def test_date_that_is_lost_to_a_move_is_not_reported_as_declined(office):
    path = book(office, WEEKLY)
    office.block("Ben", WEEKLY.slot(1, AFTERNOON))

    assert office.reschedule(path, at(WEEKLY, AFTERNOON)).status_code == 302

    ann, ben = office.receive()
    assert "Ben can’t come on Mon 18 Mar." in ann.text
    assert "declined" not in (ann.subject + ann.text + ben.subject + ben.text).lower()


def test_meeting_cannot_move_without_its_organizer(office):
    path = book(office, ONCE)
    office.block("Ann", ONCE.slot(0, AFTERNOON))

    assert office.reschedule(path, at(ONCE, AFTERNOON), without_blockers=True).status_code == 409


def test_restored_date_is_declined_for_someone_who_is_busy(office):
    path = book(office, replace(WEEKLY, skipped=frozenset([1])), "Ben", "Cleo")
    office.block("Ben", WEEKLY.slot(1))

    office.confirm(f"{path}/slot", office.organize(f"{path}/slot", hold=WEEKLY.date(1)))

    assert get_recipients(office) == ["Ann", "Cleo"]
    assert get_attended(office, "Ben") == slots(WEEKLY, 0, 2, 3)


@pytest.mark.parametrize("cause", ["override", "sick day", "filled buffer"])
def test_api_booking_checks_only_gained_time(office, cause):
    booking = replace(ONCE, buffer=15)
    office.put_booking(booking)
    if cause == "override":
        office.block("Ben", booking.slot(0))
    elif cause == "sick day":
        office.call_in_sick("Ben", booking.date(0))
    else:
        assert office.put_booking(at(ONCE, NEXT_HOUR), booking_id="next").status_code == 201

    assert office.put_booking(booking).status_code == 200
    assert office.put_booking(booking, title="Renamed").status_code == 200
    swapped = replace(booking, invited=frozenset(["Ben", "Cleo"]))
    assert office.put_booking(swapped).status_code == 200
    assert office.put_booking(at(swapped, SHORTER)).status_code == 200
    assert office.put_booking(swapped).json()["people"] == [office.emails["Ben"]]


def test_meeting_cannot_grow_into_its_filled_buffer(office):
    office.put_booking(replace(ONCE, buffer=30))
    office.put_booking(at(ONCE, NEXT_HOUR), booking_id="next")

    assert office.put_booking(at(ONCE, LONGER)).status_code == 409


def test_larger_buffer_is_checked(office):
    office.put_booking(ONCE)
    office.push_calendar("Ben", "work", [ONCE.slot(0, NEXT_HOUR)])

    assert office.put_booking(replace(ONCE, buffer=15)).status_code == 409


@pytest.mark.parametrize("undo", [{"rejoin": "Ben"}, {"person": "Ben", "come": WEEKLY.date(0)}])
def test_undoing_a_decline_needs_the_buffer(office, undo):
    path = book(office, replace(WEEKLY, buffer=15, last=0))
    office.use_link("Ben", path, **{"remove": "Ben"} if "rejoin" in undo else {"person": "Ben", "miss": undo["come"]})
    office.put_booking(replace(at(ONCE, NEXT_HOUR), invited=frozenset(["Ben"])))

    assert office.use_link("Ben", path, **undo).status_code == 409


@pytest.mark.parametrize(("is_sick", "is_free"), [(False, True), (True, False)])
def test_sick_day_is_not_taken_for_the_copy_of_a_meeting(office, is_sick, is_free):
    office.put_booking(ONCE)
    office.push_calendar("Ben", "work", [ONCE.slot(0)])
    if is_sick:
        office.call_in_sick("Ben", ONCE.date(0))
    start, end = ONCE.slot(0, FIRST_TIME)
    query = {"emails": [office.emails["Ben"]], "start": start, "end": end, "booking": "interview"}

    busy = office.call("POST", "/users/availability/query", query).json().get("busy", {})

    assert busy.get(office.emails["Ben"], []) == ([] if is_free else [[start, end]])


def test_shared_address_keeps_a_date_that_only_one_participant_declined(office):
    path = office.create_poll()
    body = {"intervals": [{"day": "monday", "start": "08:00", "end": "15:00"}]}
    key = office.call("PUT", f"{path.replace('event', 'events')}/people/Eve", body).json()["key"]
    subscriptions.subscribe(path.rpartition("/")[2], Subscription(office.emails["Dan"], hash_key(key), 0, "en-GB"))
    office.put_slot(path, WEEKLY)
    office.receive()

    office.use_link("Dan", path, person="Dan", miss=WEEKLY.date(1))
    assert get_recipients(office) == ["Ann"]
    office.use_link("Dan", path, person="Eve", miss=WEEKLY.date(1))
    assert get_recipients(office) == ["Ann", "Dan"]

    assert sorted(slot for _, slot in office.read_calendar("Dan")) == slots(WEEKLY, 0, 2, 3)


def test_inviting_someone_again_is_not_reported_as_their_undo(office):
    path = book(office, WEEKLY, "Ben", "Cleo")
    for name in ("Ben", "Cleo"):
        office.use_link(name, path, person=name, miss=WEEKLY.date(1))
    office.receive()
    office.organize(f"{path}/people", remove="Ben", sure="remove")
    office.receive()

    office.organize(f"{path}/invite", email=office.emails["Ben"])

    assert get_recipients(office) == ["Ben"]


def test_rejected_email_is_retried_with_all_its_parts(office):
    office.block("Ben", WEEKLY.slot(1))
    office.mail_server.replies["RCPT TO:<ann"] = "451 4.3.0 Try again"
    office.book(WEEKLY, "Ben")
    assert get_recipients(office) == ["Ben"]
    office.mail_server.replies.clear()

    [email] = office.receive(seconds=61)

    assert "Ben can’t come on Mon 18 Mar." in email.text


def test_moving_without_someone_does_not_hide_their_appointment(office):
    path, moved = book(office, ONCE), at(ONCE, AFTERNOON)
    office.push_calendar("Ben", "work", [moved.slot(0)])
    assert office.reschedule(path, moved, without_blockers=True).status_code == 302

    assert office.use_link("Ben", path, rejoin="Ben").status_code == 409
    office.organize(f"{path}/invite", email=office.emails["Ben"])

    assert get_attended(office, "Ben") == []


def test_moving_a_series_back_does_not_hide_an_appointment_on_a_declined_date(office):
    office.push_calendar("Ben", "work", [WEEKLY.slot(1)])
    path = book(office, WEEKLY, "Ben", "Cleo")
    office.push_calendar("Cleo", "work", slots(WEEKLY, 0, 1, 2, 3))  # the copy of her invitation
    office.reschedule(path, at(WEEKLY, AFTERNOON))

    office.reschedule(path, WEEKLY)

    assert get_attended(office, "Ben") == slots(WEEKLY, 0, 2, 3)
    assert get_attended(office, "Cleo") == slots(WEEKLY, 0, 1, 2, 3)


def test_organizer_who_declined_in_an_earlier_release_does_not_block_a_move(office):
    path, moved = book(office, ONCE), at(ONCE, AFTERNOON)
    event_store.update(
        path.rpartition("/")[2], lambda old: change_rules.decline(old, old.get_participant("Ann"), local(office.now))
    )
    office.block("Ann", moved.slot(0))

    assert office.reschedule(path, moved).status_code == 302

    assert (get_attended(office, "Ann"), get_attended(office, "Ben")) == ([], [moved.slot(0)])


@pytest.mark.parametrize("name", ["Ben", "Dan"])  # a user and a guest
@pytest.mark.parametrize("has_unsubscribed", [False, True])
def test_participant_who_declined_and_is_added_again_keeps_their_subscription(office, name, has_unsubscribed):
    path = office.create_poll()
    office.put_slot(path, ONCE)
    office.receive()
    office.use_link(name, path, remove=name)
    office.receive()
    if has_unsubscribed:
        office.use_link(name, path)

    body = {"email": office.emails["Ben"]} if name == "Ben" else {"intervals": []}
    token = office.create_token(office.emails["Ann"], *ALL_SCOPES)
    office.call("PUT", f"{path.replace('event', 'events')}/people/{name}", body, token)

    assert get_recipients(office) == ([] if has_unsubscribed else [name])
    assert office.read_calendar(name) == (set() if has_unsubscribed else {("Choir", ONCE.slot(0))})


def test_guest_who_takes_the_name_of_a_user_who_declined_gets_none_of_their_emails(office):
    path = office.create_poll()
    office.put_slot(path, ONCE)
    office.receive()
    office.use_link("Ben", path, remove="Ben")
    office.receive()

    office.call("PUT", f"{path.replace('event', 'events')}/people/Ben", {"intervals": []}, office.poll_key)

    assert get_recipients(office) == []


def test_unsubscribing_right_after_declining_stops_the_cancellation(office):
    path = book(office, ONCE)
    office.use_link("Ben", path, remove="Ben")

    office.use_link("Ben", path)

    assert get_recipients(office) == ["Ann"]


def test_retry_finishes_an_interrupted_unsubscribe(office):
    path = book(office, ONCE)
    primaries = Primaries([get_redis_connection()])
    restore = primaries.snapshot()
    for write in count(1):
        restore()
        if not run_until_write(partial(office.use_link, "Ben", path), write):
            break

        office.use_link("Ben", path)

        assert get_recipients(office) == [], write


def test_delete_event_erases_the_title_of_a_meeting_that_is_over(office):
    path = book(office, ONCE)
    office.time_machine.move_to(local(ONCE.slot(0)[1]))

    assert commands.call("delete_event", path, "--yes").code == 0

    assert office.receive() == []
    assert Primaries([get_redis_connection()]).find("Planning") == []


def test_declined_date_of_a_former_series_does_not_remove_an_attendee(office):
    path = office.create_poll()
    office.put_slot(path, WEEKLY)
    office.receive()
    office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(0))
    office.use_link("Ben", path, remove="Ben")
    office.put_slot(path, ONCE)
    assert office.use_link("Ben", path, rejoin="Ben").status_code == 200

    office.put_slot(path, at(ONCE, SHORTER))

    assert office.read_busy("Ben") == [ONCE.slot(0, SHORTER)]


def test_moving_one_date_checks_only_gained_time(office):
    path = book(office, replace(WEEKLY, buffer=15))
    office.push_calendar("Ben", "work", [WEEKLY.slot(1, Time(0, -30, 30))])  # fills the buffer
    start, end = WEEKLY.slot(1, LONGER)
    fields = {"begin": f"{local(start):%Y-%m-%dT%H:%M}", "duration": end - start}

    assert office.organize(f"{path}/reschedule?date={WEEKLY.date(1)}", **fields).status_code == 302

    assert get_attended(office, "Ben") == sorted([(start, end), *slots(WEEKLY, 0, 2, 3)])


def test_only_remaining_date_is_not_restored_without_an_attendee(office):
    path = book(office, replace(WEEKLY, last=1, skipped=frozenset([1])))
    office.time_machine.move_to(local(WEEKLY.slot(0)[1]))
    office.block("Ben", WEEKLY.slot(1))

    response = office.confirm(f"{path}/slot", office.organize(f"{path}/slot", hold=WEEKLY.date(1)))

    assert (response.status_code, "Restore the date anyway" in response.text) == (409, False)


def test_shortening_one_date_does_not_make_its_copy_a_conflict(office):
    path, (start, end) = book(office, WEEKLY), WEEKLY.slot(1, SHORTER)
    fields = {"begin": f"{local(start):%Y-%m-%dT%H:%M}", "duration": end - start}
    office.organize(f"{path}/reschedule?date={WEEKLY.date(1)}", **fields)
    office.push_calendar("Ben", "work", [(start, end)])
    query = {"emails": [office.emails["Ben"]], "start": start, "end": end, "booking": path.rpartition("/")[2]}

    busy = office.call("POST", "/users/availability/query", query).json().get("busy", {})

    assert busy.get(office.emails["Ben"], []) == []


def test_invitation_that_bounced_is_sent_to_the_corrected_address(office):
    office.mail_server.replies["RCPT TO:<ben@"] = "550 5.1.1 No such mailbox"
    book(office, ONCE)
    office.emails["Ben"] = "benjamin@example.org"

    assert commands.call("change_email", "ben@example.org", office.emails["Ben"]).code == 0

    assert get_recipients(office) == ["Ben"]
