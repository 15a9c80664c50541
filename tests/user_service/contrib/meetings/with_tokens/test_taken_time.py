"""Dora has marked Monday from 9:00 to 11:00 in Ann's poll, or uses her week. No poll reserves a time that is taken."""

import json
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from threading import Barrier

import pytest
from cryptography.fernet import Fernet

from common.domain import week
from tests.support.access.tokens import ANN
from tests.support.calendars.unread_time import CUT_OFF
from tests.support.meetings.events import ALWAYS
from tests.support.meetings.reserved_time import DORA, SERIES, at, format_times, get_reserved
from tests.support.pages.page_polls import SLOT, Poll, open_browser, press, read_text, save, submit_answer
from tests.support.pages.parsing import read_form
from tests.support.system import commands
from user_service.access.models import Scope
from user_service.contrib.meetings import store
from user_service.contrib.meetings.models import CURRENT_HOURS, LocalHours
from user_service.contrib.meetings.services.reserved_time import get_user_reservations, hold_reservations
from user_service.store import users

pytestmark = pytest.mark.quick

MORNING = [{"day": "monday", "start": "09:00", "end": "12:00"}]
LEFT_OUT = "This meeting takes place without you on"

both_answers = pytest.mark.parametrize("answer_kind", ["marks", "week"])


@pytest.fixture(autouse=True)
def new_year(time_machine):
    """A week answers a poll on weekdays only for a year."""
    time_machine.move_to("2030-01-01T00:00:00Z")


@pytest.fixture
def answer_kind():
    return "marks"


def build_poll(api_request, answer_kind, ann, phone, **fields):
    """Ben can come all morning, and Cleo never."""
    poll = Poll(api_request, ann, weekdays=["monday"], **fields)
    poll.call("PUT", "/people/Ben", {"intervals": MORNING})
    answer = {"week": DORA} if answer_kind == "week" else {"free": ["monday.09", "monday.10"]}
    submit_answer(phone, poll.path, **answer)
    return poll


@pytest.fixture
def create_poll(api_request, ann, phone, answer_kind):
    return partial(build_poll, api_request, answer_kind, ann, phone)


@pytest.fixture(autouse=True)
def poll(api_request, answer_kind, new_year, build_poll_once):
    return build_poll_once(answer_kind, partial(build_poll, api_request, answer_kind))


@pytest.fixture
def put_slot(api_request):
    return lambda poll, **fields: api_request("PUT", f"/events/{poll.id}/slot", poll.key, SLOT | fields)


@pytest.fixture
def query(api_request):
    def query(poll):
        body = {"event": poll.id, "start": "2030-01-07", "end": "2030-01-08"}
        return format_times(api_request("POST", "/events/query", None, body).json()["busy"]["Dora"])

    return query


# Marked hours and other meetings


def test_marked_hours_are_unavailable_during_her_other_meetings(api_request, poll, create_poll, dora, book, query):
    busy = {"kind": "busy", "intervals": [at("09:00", "12:00")]}
    assert api_request("PUT", f"/users/{DORA}/calendars/work", dora, busy).status_code == 201
    book(**at("09:00", "09:30"), if_free=False)
    other = create_poll()
    other.schedule(**at("10:00", "10:30"))

    assert query(poll) == ["07 09:00-09:30", "07 10:00-10:30", "07 11:00-12:00"]
    assert query(other) == ["07 09:00-09:30", "07 11:00-12:00"]


def test_her_grid_keeps_a_marked_hour_that_is_taken(poll, phone, book):
    book()

    assert read_form(phone.get(poll.path))["free"] == ["monday.09", "monday.10"]


def test_hold_makes_a_marked_hour_unavailable(poll, create_poll, query):
    other, seen = create_poll(), []
    other.schedule(**at("10:00", "11:00"))
    [slot] = other.stored.event.meetings
    other.call("DELETE", "/slot")

    hold_reservations(other.id, {DORA: [slot]}, lambda: False, lambda _token: seen.append(query(poll)))

    assert seen == [["07 10:00-12:00"]]


def test_meetings_of_the_next_user_with_her_email_do_not_count(poll, create_user, book, query):
    users.delete(DORA)  # as earlier releases did
    create_user(DORA, name="Doris", availability=ALWAYS)
    book()

    assert query(poll) == ["07 11:00-12:00"]
    poll.schedule()


def test_marked_day_is_taken_by_a_meeting_on_that_date_of_hers(api_request, ann, dora, phone, book, put_slot):
    api_request("PATCH", f"/users/{DORA}", dora, {"timezone": "Asia/Tokyo"})
    poll = Poll(api_request, ann, dates=["2030-01-07", "2030-01-08"], start="00:00", end="24:00", duration=1440)
    save(phone, poll.path, free=["2030-01-07.24", "2030-01-08.24"])
    book(**at("16:00", "20:00"))  # on 8 January in Tokyo

    days = [{"start": f"2030-01-0{day}T00:00Z", "end": f"2030-01-0{day + 1}T00:00Z"} for day in (8, 7)]
    assert [put_slot(poll, **day).status_code for day in days] == [409, 200]


def test_buffer_keeps_clear_of_meetings_only_within_her_marks(poll, book, put_slot):
    book("before", **at("08:00", "09:00"))
    book("after", **at("10:00", "11:00"))

    assert put_slot(poll, if_free=["Dora"], buffer=15).status_code == 409
    assert put_slot(poll, **at("09:00", "09:45"), if_free=["Dora"], buffer=15).status_code == 200


# Scheduling


@both_answers
@pytest.mark.parametrize("fields", [{}, {"if_free": ["Dora"]}], ids=["plain", "if_free"])
def test_poll_that_needs_a_busy_user_is_rejected(poll, book, put_slot, fields):
    book()
    revision = poll.stored.revision

    rejected = put_slot(poll, **fields)

    assert (rejected.status_code, rejected.json()["people"]) == (409, ["Dora"])
    assert '"if_free": false' in rejected.json()["detail"]
    assert (poll.stored.revision, get_reserved(poll)) == (revision, [])


@both_answers
def test_series_that_needs_a_busy_user_names_the_dates(poll, book, put_slot):
    book(**at("09:30", "10:30", "01-14"))

    for fields in ({}, {"if_free": ["Dora"]}):
        assert put_slot(poll, **SERIES, **fields).json()["absences"] == {"Dora": ["2030-01-14"]}
    assert put_slot(poll, **SERIES, skipped=["2030-01-14"]).status_code == 200


@both_answers
@pytest.mark.parametrize("fields", [{}, {"if_free": True}, {"if_free": ["Ben"]}], ids=["plain", "true", "others"])
def test_quorum_meets_without_her_and_her_page_says_so(create_poll, phone, book, put_slot, fields):
    poll = create_poll(min_attendees=1)
    book(**at("09:30", "10:30", "01-14"))

    assert put_slot(poll, **SERIES, **fields).status_code == 200

    assert get_reserved(poll) == ["07 09:00-10:00", "21 09:00-10:00"]
    assert f"{LEFT_OUT} 14 Jan." in read_text(phone.get(poll.path))
    assert json.loads(commands.call("list_conflicts", "--json").out)["results"] == []


@pytest.mark.parametrize(
    ("changes", "if_free", "status"),
    [
        pytest.param({"min_attendees": 2}, None, 409, id="quorum is not met without her"),
        pytest.param({"min_attendees": 1, "required_people": ["Dora"]}, None, 409, id="required beside a quorum"),
        pytest.param({"required_people": ["Dora"]}, ["Ben"], 409, id="required but not named"),
        pytest.param({"required_people": ["Ben"]}, None, 200, id="optional"),
        pytest.param({"required_people": ["Cleo"]}, None, 200, id="required guest cannot come"),
        pytest.param({}, ["Ben"], 200, id="only others are named"),
    ],
)
def test_whom_a_poll_needs(poll, book, put_slot, *, changes, if_free, status):
    poll.call("PATCH", "", changes or {"title": "Lunch"})
    book()

    assert put_slot(poll, **({"if_free": if_free} if if_free else {})).status_code == status
    assert get_reserved(poll) == []


def test_guest_who_cannot_come_blocks_nothing(create_poll, put_slot):
    poll = create_poll(min_attendees=3)

    assert put_slot(poll).status_code == 200
    assert get_reserved(poll) == ["07 09:00-10:00"]


@both_answers
def test_if_free_false_reserves_regardless(create_poll, book, put_slot):
    poll = create_poll(min_attendees=1)
    book()
    poll.schedule(**SERIES)
    revision = poll.stored.revision
    poll.schedule(**SERIES)
    assert (poll.stored.revision, len(get_reserved(poll))) == (revision, 2)

    assert put_slot(poll, **SERIES, if_free=False).status_code == 200

    assert len(get_reserved(poll)) == 3


def test_time_stays_unreserved_until_the_meeting_leaves_it(create_poll, book):
    poll = create_poll(min_attendees=1)
    book(**at("09:00", "09:15"))
    poll.schedule()

    poll.schedule(**at("09:00", "09:30"))
    assert get_reserved(poll) == []
    poll.schedule(**at("10:00", "11:00"))
    assert get_reserved(poll) == ["07 10:00-11:00"]


@pytest.mark.parametrize("answer_kind", ["week"])
def test_new_time_zone_of_a_series_reserves_no_time_twice(create_poll, book):
    poll = create_poll(min_attendees=1)
    book("unreserved", **at("10:00", "11:00", "03-11"))
    book("earlier", **at("09:00", "10:00", "03-18"))
    poll.schedule(**at("10:00", "11:00", "03-04"), repeat="weekly", until="2030-03-25")

    poll.call("PATCH", "", {"timezone": "America/New_York"})  # DST begins on 10 March

    assert get_reserved(poll) == ["04 10:00-11:00", "25 09:00-10:00"]


@both_answers
def test_answer_to_a_scheduled_poll_reserves_no_time_twice(poll, create_token, book, answer_kind):
    admin = create_token(ANN, Scope.WRITE_USERS)
    poll.call("PUT", "/people/Dora", {"intervals": []}, admin)
    book(**at("09:00", "10:00", "01-14"))
    poll.schedule(**SERIES, if_free=False)

    if answer_kind == "week":
        poll.call("PUT", "/people/Zed", {"email": DORA}, admin)
    else:
        poll.call("PUT", "/people/Dora", {"intervals": MORNING}, admin)

    assert get_reserved(poll) == ["07 09:00-10:00", "21 09:00-10:00"]


# An extended meeting


def test_meeting_that_is_extended_beyond_her_marks_stays_reserved(poll, put_slot):
    poll.schedule(**at("10:00", "11:00"))

    assert put_slot(poll, **at("10:00", "11:15")).json()["people"] == ["Dora"]
    poll.schedule(**at("10:00", "11:15"), if_free=False)

    assert get_reserved(poll) == ["07 10:00-11:15"]


@pytest.mark.parametrize("is_busy", [False, True])
def test_extension_that_does_not_need_her_keeps_her_hour_and_reveals_nothing(create_poll, phone, book, is_busy):
    poll = create_poll(min_attendees=1)
    poll.schedule(**at("10:00", "11:00"))
    if is_busy:
        book(**at("11:00", "12:00"))

    poll.schedule(**at("10:00", "11:15"))

    assert get_reserved(poll) == ["07 10:00-11:00"]
    assert "This poll reserves only part of the meeting for you on 7 Jan." in read_text(phone.get(poll.path))


def test_meeting_that_moves_into_her_marks_takes_no_unchecked_time(poll, book, put_slot):
    book(**at("11:00", "12:00"))
    poll.schedule(**at("11:00", "12:00"), if_free=False)

    assert put_slot(poll, **at("10:30", "11:30")).json()["people"] == ["Dora"]
    poll.schedule(**at("10:30", "11:30"), if_free=["Ben"])

    assert get_reserved(poll) == []


@both_answers
def test_responses_are_the_same_whatever_she_does_outside_her_answer(poll, book, put_slot, query):
    def ask():
        slots = (at("11:30", "12:30"), at("13:00", "14:00"))
        return query(poll), [(each.status_code, each.json()["detail"]) for each in (put_slot(poll, **s) for s in slots)]

    before = ask()
    book(**at("12:00", "15:00"))

    assert ask() == before
    assert [status for status, _ in before[1]] == [409, 409]


# Hours that 2.0 let someone else mark for her


@pytest.fixture
def added_hours(poll):
    """Ann has extended the poll until 18:00, and marked all of it in Dora's answer."""
    poll.call("PATCH", "", {"end": "18:00", "required_people": ["Dora"]})

    def edit(aggregate):
        own = aggregate.get_participant("Dora")
        hours = {"monday": week.day_from_range(9 * 4, 18 * 4)}
        offered = LocalHours(own.marks.hours, own.marks.timezone)
        added = own.with_answer(replace(own.marks, hours=hours, seen=CURRENT_HOURS, offered=offered))
        return aggregate.with_participant("Dora", added)

    store.update(poll.id, edit)


@pytest.mark.usefixtures("added_hours")
def test_added_hours_reveal_none_of_her_meetings(poll, book, put_slot, query):
    book()
    book("private", **at("14:00", "15:00"))
    poll.call("PUT", "/people/Dora", {"name": "Dora"})

    assert query(poll) == ["07 09:00-10:00"]
    assert put_slot(poll).status_code == 409
    assert put_slot(poll, **at("14:00", "15:00")).status_code == 200
    assert get_reserved(poll) == []


@pytest.mark.usefixtures("added_hours")
def test_added_hours_are_reserved_only_on_request(poll, phone):
    poll.schedule(**at("10:30", "11:30"))
    assert get_reserved(poll) == ["07 10:30-11:00"]
    assert "This poll reserves only part of the meeting for you" in read_text(phone.get(poll.path))

    poll.schedule_anyway(**at("10:30", "11:30"))
    assert get_reserved(poll) == ["07 10:30-11:30"]


@pytest.mark.usefixtures("added_hours")
def test_added_hours_become_hers_when_she_saves(poll, phone, book, query):
    book(**at("14:00", "15:00"))
    assert "This is my answer" not in read_text(phone.get(poll.path))

    save(phone, poll.path)

    assert query(poll) == ["07 14:00-15:00"]


# Undoing a decline


@both_answers
@pytest.mark.parametrize("slot", [SLOT, at("13:00", "14:00")], ids=["in her hours", "outside the poll"])
def test_undo_is_rejected_only_while_the_time_is_taken(api_request, poll, *, root, dora, phone, book, slot):
    poll.schedule(**slot, if_free=False)
    poll.decline("Dora", dora)
    book(**slot)

    assert press(phone, phone.get(poll.path), "I can come after all").status_code == 409
    api_request("DELETE", "/bookings/interview", root)
    assert press(phone, phone.get(poll.path), "I can come after all").status_code == 200
    assert len(get_reserved(poll)) == 1


def test_dates_that_were_taken_stay_declined(poll, dora, phone, book):
    poll.schedule(**SERIES)
    poll.decline("Dora", dora)
    book(**at("09:00", "10:00", "01-14"))

    page = press(phone, phone.get(poll.path), "I can come after all")

    assert get_reserved(poll) == ["07 09:00-10:00", "21 09:00-10:00"]
    assert 'name="come"' not in page.text
    assert phone.post(f"{poll.path}/absences", {"person": "Dora", "come": "2030-01-14"}).status_code == 409


@pytest.mark.parametrize("is_busy", [False, True])
def test_organizer_cannot_probe_her_meetings_by_accepting_a_date(poll, ann, book, is_busy):
    poll.schedule(**at("13:00", "14:00"), **SERIES, if_free=False)
    browser, url = open_browser(token=ann), f"{poll.path}/absences"
    assert browser.post(url, {"person": "Dora", "miss": "2030-01-14"}).status_code == 302
    if is_busy:
        book(**at("13:00", "14:00", "01-14"))

    assert browser.post(url, {"person": "Dora", "come": "2030-01-14"}).status_code == 409


# Unread time


@pytest.fixture
def break_calendar(dora, settings):
    def upload():
        settings.CALENDAR_KEYS = [Fernet.generate_key().decode()]
        browser = open_browser(token=dora)
        assert browser.put(f"/users/{DORA}/calendars/work", CUT_OFF, "text/calendar").status_code < 500

    return upload


@pytest.mark.parametrize(("answer_kind", "status"), [("week", 409), ("marks", 200)])
def test_unread_time_is_not_free_unless_she_marked_it(poll, put_slot, break_calendar, status):
    break_calendar()

    assert put_slot(poll).status_code == status


@pytest.mark.parametrize("answer_kind", ["week"])
def test_unread_time_keeps_her_meeting_and_her_undo(poll, dora, phone, break_calendar):
    poll.schedule()
    break_calendar()

    poll.schedule(**at("09:00", "09:30"))
    poll.decline("Dora", dora)
    press(phone, phone.get(poll.path), "I can come after all")

    assert get_reserved(poll) == ["07 09:00-09:30"]


# The page


def press_schedule(poll, *available, **fields):
    """Submit what the button of a suggestion sends."""
    slot = "/".join([SLOT["start"], SLOT["end"], *available])
    return open_browser(poll.key).post(f"{poll.path}/slot", {"slot": slot, "known": "Ben/Cleo/Dora", **fields})


def test_page_asks_if_someone_whom_it_showed_as_free_no_longer_is(create_poll, book):
    poll = create_poll(min_attendees=1)
    book()

    page = press_schedule(poll, "Ben", "Dora")

    assert "Dora can’t come then" in read_text(page)
    assert open_browser(poll.key).post(f"{poll.path}/slot", read_form(page)).status_code == 302
    assert get_reserved(poll) == ["07 09:00-10:00"]


def test_page_schedules_without_someone_whom_it_showed_as_missing(poll, book):
    book()

    assert press_schedule(poll, "Ben").status_code == 302
    assert get_reserved(poll) == []


def test_page_asks_only_about_the_dates_of_a_series_that_it_showed_as_free(poll, book):
    shown = json.dumps({"Cleo": ["2030-01-07", "2030-01-14", "2030-01-21"], "Dora": ["2030-01-14"]})
    book(**at("09:00", "10:00", "01-14"), **SERIES)

    page = press_schedule(poll, absences=shown, **SERIES)

    assert "Not free on Mon 21 Jan: Dora " in read_text(page)
    assert "Not free on Mon 7 Jan" not in read_text(page)
    skipping = read_form(page) | {"slot": f"{SLOT['start']}/{SLOT['end']}/2030-01-21"}
    assert open_browser(poll.key).post(f"{poll.path}/slot", skipping).status_code == 302
    assert get_reserved(poll) == ["07 09:00-10:00"]


@pytest.mark.parametrize("absences", ["{", "[]", '{"Dora": 1}', '{"Dora": ["Monday"]}'])
def test_malformed_absences_are_an_error(poll, absences):
    assert press_schedule(poll, absences=absences, **SERIES).status_code == 400
    assert poll.stored.event.slot is None


def test_restored_date_is_reserved_twice_only_after_a_confirmation(poll, book):
    poll.call("PATCH", "", {"required_people": ["Dora"]})
    poll.schedule(**SERIES, skipped=["2030-01-14"])
    book(**at("09:00", "10:00", "01-14"))
    browser, url = open_browser(poll.key), f"{poll.path}/slot"

    page = browser.post(url, {"hold": "2030-01-14"})

    assert (page.status_code, len(get_reserved(poll))) == (200, 2)
    assert (browser.post(url, read_form(page)).status_code, len(get_reserved(poll))) == (302, 3)


@both_answers
def test_each_of_20_races_of_a_booking_against_schedule_gives_one_meeting(poll, root):
    booker, body, start = open_browser(token=root), {"title": "Race", "attendees": [DORA], **SLOT}, Barrier(2)

    def book():
        start.wait()
        return booker.put("/bookings/race", body, "application/json").status_code

    with ThreadPoolExecutor() as pool:
        for _ in range(20):
            booking = pool.submit(book)
            start.wait()
            scheduled = press_schedule(poll, "Ben", "Dora").status_code

            assert (booking.result(), scheduled) in [(201, 200), (409, 302)]
            assert len(get_user_reservations(users.get(DORA)).reservations) == 1
            booker.delete("/bookings/race")
            poll.call("DELETE", "/slot")
