"""Dora is logged in, and marks Monday at 9:00 in Ann's poll. That answer is hers, and its meeting takes her time."""

import json
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from tests.support.access.tokens import ANN
from tests.support.config.timezone_rules import use_rules
from tests.support.pages.page_polls import SLOT, Poll, open_browser, press, read_text, save, submit_answer
from tests.support.pages.parsing import read_form
from tests.support.system import commands
from user_service.contrib.meetings import store, tasks
from user_service.store import locks, users

DORA, LAPTOP = "dora@example.org", "d" * 24
NINE, TEN = "monday.09", "monday.10"
SERIES = {"repeat": "weekly", "until": "2030-01-21"}
RESERVES_NOTHING = "Hours marked here don’t reserve the meeting’s time."
WINDOW = "start=2030-01-01&end=2030-04-01"


def at(start, end):
    return {"start": f"2030-01-07T{start}:00Z", "end": f"2030-01-07T{end}:00Z"}


def edit_stored(poll, **fields):
    store.update(poll.id, lambda old: old.with_participant("Dora", replace(old.get_participant("Dora"), **fields)))


@pytest.fixture
def dora(create_user, create_token):
    create_user(DORA, name="Dora")
    return create_token(DORA)


@pytest.fixture
def laptop(dora):
    return open_browser(LAPTOP, token=dora)


@pytest.fixture
def new_poll(api_request, ann):
    return Poll(api_request, ann, weekdays=["monday"])


@pytest.fixture
def poll(new_poll, laptop):
    submit_answer(laptop, new_poll.path, free=NINE)
    return new_poll


@pytest.fixture
def reserved(api_request, root, create_token):
    """Return a function that lists when a user is busy, and checks that these are their meetings."""

    def read(email=DORA):
        busy = api_request("GET", f"/users/{email}/busy?{WINDOW}", create_token(email)).json()["busy"]
        results = api_request("GET", f"/users/{email}/meetings?{WINDOW}&timezone=UTC", root).json()["results"]
        starts = [f"{datetime.fromisoformat(each['start']).astimezone(UTC):%m-%dT%H:%M}" for each in busy]
        assert starts == [each["start"][5:16] for result in results for each in result["meetings"]]
        return starts

    return read


@pytest.fixture
def book(api_request, root):
    body = {"title": "Interview", "attendees": [DORA], **SLOT}
    return lambda **fields: api_request("PUT", "/bookings/interview", root, body | fields).status_code


@pytest.mark.quick
@pytest.mark.parametrize("starts_with_week", [False, True])
def test_hours_are_hers_on_her_phone_and_prevent_a_booking(new_poll, laptop, dora, book, starts_with_week):
    if starts_with_week:
        submit_answer(laptop, new_poll.path, week=DORA)
    submit_answer(laptop, new_poll.path, free=NINE)
    phone = open_browser(token=dora)

    assert read_form(phone.get(new_poll.path)).get("free") == [NINE]
    new_poll.schedule()
    assert book() == 409
    assert "Lunch" in read_text(open_browser(token=dora).get("/start"))


def test_organizer_is_reserved_under_any_name(new_poll, ann, reserved):
    browser = open_browser(token=ann)
    submit_answer(browser, new_poll.path, free=NINE)
    new_poll.schedule()
    assert reserved(ANN) == ["01-07T09:00"]

    submit_answer(browser, f"{new_poll.path}?person=Ann", name="Eve", sure="renamed")

    assert reserved(ANN) == ["01-07T09:00"]


def test_open_access_says_that_a_guests_hours_reserve_nothing(new_poll, dora, settings, reserved):
    settings.IS_OPEN = True
    browser = open_browser(LAPTOP)
    assert RESERVES_NOTHING not in read_text(browser.get(new_poll.path))
    browser.cookies["w2meet_email"] = DORA

    pages = [browser.get(new_poll.path), save(browser, new_poll.path, name="Dora", free=NINE)]

    assert all(RESERVES_NOTHING in read_text(page) for page in pages)
    settings.IS_OPEN = False
    new_poll.schedule()
    assert reserved() == []


@pytest.mark.parametrize("gets_new_key", [False, True])
def test_with_open_access_her_corrected_week_stays_hers(api_request, new_poll, dora, settings, book, gets_new_key):
    settings.IS_OPEN = True
    browser, key = open_browser(LAPTOP), LAPTOP
    browser.cookies["w2meet_email"] = DORA
    pages = [save(browser, new_poll.path, week=DORA), save(browser, new_poll.path, free=NINE)]
    if gets_new_key:
        key = api_request("POST", f"/events/{new_poll.id}/people/Dora/key", new_poll.key).json()["key"]

    submit_answer(open_browser(key), new_poll.path, free=[NINE, TEN])
    new_poll.schedule()

    assert not any(RESERVES_NOTHING in read_text(page) for page in pages)
    assert list(new_poll.stored.participants) == ["ben", "cleo", "dora"]
    assert book() == 409


@pytest.mark.parametrize("is_left_out", [False, True])
def test_namesake_of_a_user_is_not_asked_about_a_rename(poll, laptop, create_user, create_token, is_left_out):
    create_user("second@example.org", name="Dora")
    if is_left_out:
        submit_answer(laptop, poll.path, week=DORA)
        poll.schedule_anyway()
        laptop.post(f"{poll.path}/people", {"remove": "Dora", "sure": "remove"})
        poll.call("DELETE", "/slot")
        assert list(poll.stored.absent_participants) == ["dora"]

    submit_answer(open_browser(token=create_token("second@example.org")), poll.path, name="Dora K.", free=NINE)

    assert poll.stored.get_participant("Dora K.").owner.email == "second@example.org"


def test_namesake_of_a_guest_is_asked_because_that_answer_may_be_hers(new_poll, laptop):
    new_poll.answer("Dora", "e" * 24)

    page = laptop.post(new_poll.path, read_form(laptop.get(new_poll.path)) | {"name": "Eve", "free": NINE})

    assert "Is Dora now called Eve?" in read_text(page)


def test_older_answer_becomes_hers_when_she_claims_it(new_poll, laptop, reserved):
    submit_answer(open_browser(LAPTOP), new_poll.path, name="Dora", free=NINE)

    submit_answer(laptop, new_poll.path, claim="1")

    new_poll.schedule()
    assert reserved() == ["01-07T09:00"]


def test_repeated_intervals_with_a_token_stay_those_of_a_guest(new_poll, ann, reserved):
    for _ in range(2):
        new_poll.call("PUT", "/people/Ann", {"intervals": [{"day": "monday", "start": "09:00", "end": "10:00"}]}, ann)

    new_poll.schedule()

    assert reserved(ANN) == []


def test_organizer_who_corrects_her_name_answers_no_added_hours_for_her(poll, ann, reserved):
    poll.call("PATCH", "", {"end": "13:00"})
    poll.schedule_anyway(**at("12:00", "13:00"))

    submit_answer(open_browser(token=ann), f"{poll.path}?person=Dora", name="Dee", sure="renamed")
    submit_answer(open_browser(token=ann), f"{poll.path}?person=Dee")

    assert reserved() == ["01-07T12:00"]


def test_added_hours_that_she_saves_unmarked_reserve_nothing(poll, laptop, reserved):
    poll.call("PATCH", "", {"end": "13:00"})

    submit_answer(laptop, poll.path)

    poll.schedule_anyway(**at("12:00", "13:00"))
    assert reserved() == []


def test_organizer_who_saves_untouched_hours_answers_added_hours_for_a_guest(new_poll, ann):
    submit_answer(open_browser(LAPTOP), new_poll.path, name="Eve", free=NINE)
    new_poll.call("PATCH", "", {"end": "13:00"})

    submit_answer(open_browser(token=ann), f"{new_poll.path}?person=Eve")

    stored = new_poll.stored
    seen_hours, _ = stored.get_participant("Eve").resolve_seen_hours(stored.event.poll)
    assert seen_hours == stored.event.poll.hours


def test_program_of_the_organizer_cannot_clear_her_hours_with_a_form_without_cells(poll, ann, reserved):
    poll.schedule()

    open_browser(token=ann).post(f"{poll.path}?person=Dora", {"name": "Dora", "before": "Dora", "timezone": "UTC"})

    assert reserved() == ["01-07T09:00"]


def test_program_with_her_token_adds_a_guest_beside_her(poll, dora):
    poll.call("PUT", "/people/Eve", {"name": "Eve", "intervals": []}, dora)

    assert list(poll.stored.participants) == ["ben", "cleo", "dora", "eve"]


@pytest.mark.parametrize(
    ("start", "end", "is_reserved"),
    [
        pytest.param("10:00", "11:00", True, id="if needed"),
        pytest.param("11:00", "12:00", False, id="not marked"),
        pytest.param("10:30", "11:30", True, id="partly marked"),
        pytest.param("12:00", "13:00", True, id="added later"),
        pytest.param("08:30", "09:30", True, id="partly outside the poll"),
    ],
)
def test_forced_meeting_is_reserved_unless_she_marked_none_of_it(poll, laptop, reserved, *, start, end, is_reserved):
    submit_answer(laptop, poll.path, free=[NINE, f"{TEN}/0/15"])
    poll.schedule_anyway()
    poll.call("PATCH", "", {"end": "13:00"})

    poll.schedule_anyway(**at(start, end))

    assert reserved() == ([f"01-07T{start}"] if is_reserved else [])


def test_series_omits_the_dates_that_dst_moves_out_of_her_hours(poll, dora, reserved):
    hours = [{"day": "monday", "start": "04:00", "end": "05:00"}]
    poll.call("PUT", "/people/Dora", {"timezone": "America/New_York", "intervals": hours}, dora)

    poll.schedule_anyway(start="2030-03-04T09:00:00Z", end="2030-03-04T10:00:00Z", repeat="weekly", until="2030-03-18")

    assert reserved() == ["03-04T09:00"]


def test_whole_day_is_reserved_in_her_time_zone(api_request, ann, dora, laptop, reserved):
    api_request("PATCH", f"/users/{DORA}", dora, {"timezone": "Asia/Tokyo"})
    poll = Poll(api_request, ann, dates=["2030-01-07", "2030-01-08"], start="00:00", end="24:00", duration=1440)
    submit_answer(laptop, poll.path, free="2030-01-07.24", timezone="Asia/Tokyo")

    poll.schedule_anyway(start="2030-01-07T00:00:00Z", end="2030-01-08T00:00:00Z")
    assert reserved() == ["01-06T15:00"]
    poll.schedule_anyway(start="2030-01-08T00:00:00Z", end="2030-01-09T00:00:00Z")
    assert reserved() == []


def test_unmarked_hours_do_not_free_her_second_answer(poll, root, reserved):
    poll.call("PUT", "/people/Zed", {"email": DORA}, root)

    poll.schedule_anyway(**at("11:00", "12:00"))

    assert reserved() == ["01-07T11:00"]


@pytest.mark.parametrize(
    "calls",
    [
        pytest.param([("DELETE", "/people/Dora")], id="removal"),
        pytest.param([("DELETE", "/slot")], id="reopening"),
        pytest.param([("DELETE", "")], id="deletion"),
    ],
)
def test_change_by_the_organizer_frees_her(poll, reserved, calls):
    poll.schedule()

    for call in calls:
        assert reserved() == ["01-07T09:00"]
        poll.call(*call)

    assert reserved() == []


def test_declines_and_skipped_dates_free_her(poll, dora, reserved):
    phone = open_browser(token=dora)
    poll.schedule(**SERIES)
    open_browser(poll.key).post(f"{poll.path}/slot", {"skip": "2030-01-14"})
    phone.post(f"{poll.path}/absences", {"person": "Dora", "miss": "2030-01-07"})
    assert reserved() == ["01-21T09:00"]

    poll.decline("Dora", dora)
    assert reserved() == []
    press(phone, phone.get(poll.path), "I can come after all")
    assert reserved() == ["01-21T09:00"]


def test_hours_that_were_added_while_she_had_declined_are_unseen(poll, dora, laptop, reserved):
    poll.schedule_anyway(**at("12:00", "13:00"))
    poll.decline("Dora", dora)
    poll.call("PATCH", "", {"end": "13:00"})

    press(laptop, laptop.get(poll.path), "I can come after all")

    assert reserved() == ["01-07T12:00"]


@pytest.mark.parametrize("is_scheduled", [False, True])
def test_reservation_follows_her_to_a_new_email(poll, reserved, is_scheduled):
    if is_scheduled:
        poll.schedule()

    assert commands.call("change_email", DORA, "new@example.org").code == 0

    poll.schedule()
    assert reserved("new@example.org") == ["01-07T09:00"]
    assert DORA not in repr(poll.stored)


def test_slow_request_stores_no_email_of_a_user_who_is_being_deleted(new_poll, laptop):
    form = read_form(laptop.get(new_poll.path))
    locks.retire([(DORA, users.get(DORA).id)])

    assert laptop.post(new_poll.path, form | {"free": NINE}).status_code == 503


@pytest.mark.parametrize("uses_command", [False, True])
def test_deleting_her_removes_her_answer(api_request, poll, root, reserved, uses_command):
    poll.call("PATCH", "", {"required_people": ["Dora"]})
    poll.schedule()
    assert reserved()

    if uses_command:
        assert commands.call("delete_user", DORA, "--yes").code == 0
    else:
        assert api_request("DELETE", f"/users/{DORA}", root).status_code == 204

    assert list(poll.stored.participants) == ["ben", "cleo"]
    assert "dora" not in repr(poll.stored).lower()


def test_next_user_with_her_email_is_not_reserved(api_request, poll, root, create_user, reserved):
    api_request("DELETE", f"/users/{DORA}", root)
    create_user(DORA, name="Dora")

    poll.schedule()

    assert reserved() == []


def test_forced_poll_reveals_neither_her_email_nor_her_other_meetings(api_request, poll, ann, book):
    assert book() == 201
    submit_answer(open_browser(token=ann), poll.path, free=NINE)

    poll.schedule_anyway()

    api = f"/events/{poll.id}"
    for path in (api, f"{api}?format=ics", f"{api}/people/Dora", poll.path, f"{poll.path}?person=Dora", "/contacts"):
        response = api_request("GET", path, ann)
        assert response.status_code == 200
        assert not any(secret in response.text for secret in (DORA, "No longer free", "by their week"))
    assert [each["email"] for each in json.loads(commands.call("list_conflicts", "--json").out)["results"]] == [DORA]


def test_buffer_of_a_booking_keeps_clear_of_the_meeting(poll, book):
    poll.schedule()

    assert [book(**at("10:00", "11:00"), buffer=buffer) for buffer in (15, 0)] == [409, 201]


def test_copy_of_the_invitation_in_her_calendar_blocks_no_undo(api_request, poll, dora, laptop, reserved):
    poll.schedule()
    copy = {"kind": "busy", "intervals": [SLOT]}
    assert api_request("PUT", f"/users/{DORA}/calendars/work", dora, copy).status_code < 300
    poll.decline("Dora", dora)

    page = press(laptop, laptop.get(poll.path), "I can come after all")

    assert "longer free" not in read_text(page)
    assert reserved() == ["01-07T09:00"]


def test_reservations_follow_new_time_zone_rules(api_request, ann, laptop, reserved):
    poll = Poll(api_request, ann, weekdays=["monday"], timezone="Europe/Berlin")
    submit_answer(laptop, poll.path, free=TEN)
    poll.schedule(**SERIES)

    with use_rules({"Europe/Berlin": "Europe/Helsinki"}):
        tasks.apply_timezone_rules(should_continue=lambda: True)
        assert reserved() == ["01-07T08:00", "01-14T08:00", "01-21T08:00"]
        assert commands.call("run_worker", "--once").code == 0
        assert len(reserved()) == 3


def test_show_user_explains_why_she_is_busy(poll):
    poll.schedule()

    shown = json.loads(commands.call("show_user", DORA, "--from=2030-01-07", "--json").out)

    assert ([meeting["title"] for meeting in shown["meetings"]], shown["pending_reservations"]) == (["Lunch"], [])
