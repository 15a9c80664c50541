"""Berlin gets new rules after Ann has booked her meetings. Its clocks go forward by an hour, so they begin earlier."""

import json
import re
from contextlib import ExitStack
from dataclasses import replace

import django_redis
import pytest

from common.domain.timezones import get_day_bounds, get_timezone
from tests.support.config.timezone_rules import use_rules
from tests.support.meetings.meeting_model import TIMEZONE, Time
from tests.support.meetings.moved_series import ALL, DAY, MOVED, REGULAR, WEEKLY, get_api_path
from tests.support.meetings.office import local, parse_slot
from tests.support.system import commands
from user_service.contrib.meetings import store
from user_service.contrib.meetings.services.availability import get_conflicts
from user_service.store import keys

pytestmark = pytest.mark.quick  # no other quick test follows a shift into reservations and emails

NEWS = "The rules of the time zone Europe/Berlin have changed."


def shift(*slots):
    return [(start - 60, end - 60) for start, end in slots]


@pytest.fixture
def change_rules():
    with ExitStack() as stack:
        yield lambda source="Europe/Helsinki": stack.enter_context(use_rules({TIMEZONE: source}))


def run_worker():
    assert commands.call("run_worker", "--once").code == 0


def list_conflicts():
    return json.loads(commands.call("list_conflicts", "--json").out)["results"]


def book_ben(office, slot, booking_id="single"):
    start, end = (local(minute).isoformat() for minute in slot)
    body = {"title": "Single", "attendees": [office.emails["Ben"]], "start": start, "end": end, "if_free": False}
    office.call("PUT", f"/bookings/{booking_id}", body)


def get_series_update(office):
    [update] = [email for email in office.receive() if email.name == "Ben" and "RRULE" in email.vevent]
    return update


def test_series_and_its_moved_date_keep_their_local_time_everywhere(office, path, change_rules, caplog):
    etag = office.call("GET", get_api_path(path))["ETag"]
    change_rules()
    expected = {("Planning", slot) for slot in shift(*ALL)}
    assert office.read_file(path) == expected

    run_worker()
    emails = office.receive()

    assert [email[:2] for email in emails] == [(name, "Changed: Planning") for name in ("Ann", "Ann", "Ben", "Ben")]
    assert emails[2].text.splitlines()[:3] == [NEWS, "The meeting still starts at 09:00 there.", ""]
    assert emails[3].text.splitlines()[:3] == [NEWS, "The meeting still starts at 10:00 there.", ""]
    assert not any("Previously" in email.text for email in emails)
    assert office.read_calendar("Ben") == office.read_feed("Ben") == expected
    assert office.read_busy("Ben") == shift(*ALL)
    assert office.call("GET", get_api_path(path))["ETag"] != etag
    run_worker()
    assert office.receive() == []
    assert caplog.text.count("Run list_conflicts") == 1


def test_recipient_in_another_zone_reads_the_first_date_that_is_affected(office, path, change_rules):
    office.call("PATCH", f"/users/{office.emails['Ben']}", {"timezone": "Asia/Tokyo"})
    change_rules("Africa/Lagos")  # no more DST, which concerns only the last date

    run_worker()

    [_, to_ben] = office.receive()
    assert "The first date affected is now Mon 1 Apr, 17:00 (Asia/Tokyo)." in to_ben.text
    assert office.read_busy("Ben")[-1][0] == ALL[-1][0] + 60


def test_clash_with_a_single_meeting_is_listed_and_declines_nobody(office, path, change_rules):
    clashes = shift(MOVED, REGULAR[-1])
    for number, slot in enumerate(clashes):
        book_ben(office, slot, f"single-{number}")
    assert list_conflicts() == []
    change_rules()

    run_worker()

    assert [(item["email"], list(map(parse_slot, item["overlaps"]))) for item in list_conflicts()] == [
        ("ben@example.org", [slot]) for slot in clashes
    ]
    assert office.read_busy("Ben") == shift(*ALL)


def test_decline_holds_and_is_not_reported_again(office, path, change_rules):
    office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(3))
    office.receive()
    change_rules()

    run_worker()

    assert not any("Ben declined" in email.text for email in office.receive())
    assert office.read_busy("Ben") == shift(*ALL[:-1])


@pytest.mark.parametrize(
    ("change", "expected"),
    [
        (lambda office, path: office.use_link("Ben", path, person="Ben", miss=WEEKLY.date(3)), f"{NEWS}.*You declined"),
        (lambda office, path: office.use_link("Ben", path, remove="Ben"), "You declined this meeting.*09:00 to 10:00"),
        (
            lambda office, path: office.call("PATCH", get_api_path(path), {"title": "New"}, office.get_token("Ann")),
            f"{NEWS}.*What changed: title\n",
        ),
        (
            lambda office, path: office.move_date(path, WEEKLY.date(2), WEEKLY.slot(2, Time(2, 0, 60))),
            f"{NEWS}.*No longer at the regular time: Mon 25 Mar",
        ),
        (
            lambda office, path: office.reschedule(path, replace(WEEKLY, time=Time(0, 240, 60))),
            "This meeting has a new time.*Previously: Mon 11 Mar, 09:00",
        ),
    ],
    ids=["declined date", "declined series", "title", "moved date", "time"],
)
def test_change_before_the_worker_has_run_is_not_hidden(office, path, change_rules, change, expected):
    change_rules()

    change(office, path)

    assert re.match(expected, get_series_update(office).text.replace("\r", ""), re.DOTALL)
    assert office.read_calendar("Ben") == office.read_feed("Ben")


def test_moving_a_series_to_its_old_instant_and_back_is_no_change_of_rules(office, path, change_rules):
    change_rules()
    run_worker()
    office.receive()

    for offset, previous in [(60, "09:00"), (0, "10:00")]:
        office.reschedule(path, replace(WEEKLY, time=Time(0, offset, 60)))
        assert f"Previously: Mon 11 Mar, {previous}" in get_series_update(office).text


def test_email_change_before_the_worker_has_run_saves_the_shift(office, path, change_rules):
    change_rules()

    assert commands.call("change_email", office.emails["Ben"], "benno@example.org").code == 0
    office.emails["Ben"] = "benno@example.org"

    assert NEWS in get_series_update(office).text
    assert office.read_busy("Ann") == office.read_busy("Ben") == shift(*ALL)


def test_copy_that_has_shifted_first_is_no_conflict_but_an_older_appointment_still_is(office, change_rules):
    slots = WEEKLY.meetings
    office.push_calendar("Ben", "work", slots[:1])
    office.put_booking(replace(WEEKLY, buffer=15), if_free=False)
    change_rules()
    office.push_calendar("Ben", "work", shift(*slots))

    run_worker()

    response = office.put_booking(replace(WEEKLY, buffer=15), booking_id="copy", booking="interview")
    assert response.json()["absences"] == {"ben@example.org": [str(WEEKLY.date(0))]}


def test_all_day_meeting_keeps_its_date_without_an_email(office, change_rules):
    path = office.create_poll({"start": "00:00", "end": "24:00"})
    start, end = get_day_bounds(DAY, get_timezone(TIMEZONE))
    body = {"start": local(start).isoformat(), "end": local(end).isoformat()}
    office.call("PUT", f"{get_api_path(path)}/slot", body, office.poll_key)
    office.receive()
    change_rules()
    office.push_calendar("Ben", "work", shift((start, end)))

    run_worker()

    assert office.receive() == []
    assert office.read_busy("Cleo") == shift((start, end))
    poll = store.get(path.rpartition("/")[2])
    assert get_conflicts(poll, poll.participants, poll.event.meetings) == {}


def test_meeting_of_release_1_10_gets_its_local_time_unnoticed(office, path, change_rules):
    redis, key = django_redis.get_redis_connection(), keys.event(path.rpartition("/")[2])
    stored = json.loads(redis.hget(key, "event"))
    stored.pop("local", None)
    redis.hset(key, "event", json.dumps(stored))
    etag = office.call("GET", get_api_path(path))["ETag"]

    run_worker()

    assert (office.receive(), office.call("GET", get_api_path(path))["ETag"]) == ([], etag)
    change_rules()
    assert office.read_file(path) == {("Planning", slot) for slot in shift(*ALL)}


def test_shift_of_past_dates_alone_sends_no_email(office, path, change_rules):
    office.time_machine.move_to("2030-03-30T12:00Z")
    change_rules("Africa/Maputo")  # DST all year

    run_worker()

    assert office.receive() == []


def test_unreadable_event_does_not_keep_the_others_from_shifting(office, path, change_rules, caplog):
    django_redis.get_redis_connection().hset(keys.event("a" * 16), "event", "{}")
    change_rules()

    run_worker()

    assert office.read_busy("Ben") == shift(*ALL)
    assert "Could not read event:" in caplog.text
