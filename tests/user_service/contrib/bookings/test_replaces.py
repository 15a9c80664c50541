"""One request changes one date of a series."""

import random
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import count, pairwise

import django_redis
import pytest

from tests.support.api.problems import assert_problem
from tests.support.api.threads import call_concurrently
from tests.support.meetings.events import ANN, BEN, FIRST, RED, SEMINAR
from tests.support.meetings.series import DATES, at, regular
from tests.support.store.crashes import Primaries, run_until_write, run_with_pause
from user_service.contrib.meetings.tasks import sync_stalled_reservations

ONLY_IF_NEW = {"If-None-Match": "*"}


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("day", ["03-04", "03-25", "04-15"])
def test_replacement_may_overlap_its_date_and_skips_it(api_request, move, agenda, day):
    first = move(day, at(day))
    series = api_request("GET", "/bookings/seminar")
    again = move(day, at(day))

    assert (first.status_code, again.status_code, again["ETag"]) == (201, 200, first["ETag"])
    assert agenda() == sorted([*regular(without=[day]), f"{day}T10:30"])
    assert series.json()["skipped"] == [f"2030-{day}"]
    assert api_request("PUT", "/bookings/seminar", series.json())["ETag"] == series["ETag"]


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize(("time", "buffer"), [("10:30", 0), ("11:00", 15)])
def test_other_dates_stay_busy(move, agenda, time, buffer):
    rejected = move("03-11", at("03-18", time), buffer=buffer)

    assert_problem(rejected, 409, code="not-free")
    assert agenda() == regular()


@pytest.mark.usefixtures("seminar")
def test_without_replaces_no_date_is_free_and_the_error_names_the_field(book):
    book("other", at("03-12"))

    assert "`replaces`" in book("moved", at("03-11"), booking="seminar").json()["detail"]
    assert "`replaces`" not in book("moved", at("03-12"), booking="seminar").json()["detail"]


@pytest.mark.usefixtures("seminar")
def test_new_series_takes_over_from_an_old_one(book):
    assert book("next", at("03-18"), **SEMINAR, booking="seminar").status_code == 201


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("skips_first", [False, True])
def test_copy_of_the_date_in_a_calendar_is_no_conflict(api_request, book, move, skips_first):
    copy = {"start": "2030-03-11T09:00Z", "end": "2030-03-11T10:00Z"}
    api_request("PUT", f"/users/{ANN}/calendars/work", {"kind": "busy", "intervals": [copy]})

    if skips_first:
        book("seminar", FIRST, **SEMINAR, skipped=["2030-03-11"])
        assert book("moved", at("03-11"), booking="seminar").status_code == 201
    else:
        assert move("03-11", at("03-11")).status_code == 201


@pytest.mark.usefixtures("seminar")
def test_substitute_takes_one_date(move, agenda):
    assert move("03-11", at("03-11", "10:00"), ANN, RED).status_code == 201

    assert [agenda(email) for email in (ANN, BEN, RED)] == [regular(), regular(without=["03-11"]), ["03-11T10:00"]]


def test_series_without_another_date_is_canceled(api_request, book, move, agenda):
    book("seminar", FIRST, repeat="weekly", until="2030-03-11", skipped=["2030-03-11"])

    assert [move("03-04", at("03-04")).status_code for _ in range(2)] == [201, 200]

    assert api_request("GET", "/bookings/seminar").status_code == 404
    assert agenda() == ["03-04T10:30"]


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize(
    ("fields", "status", "message"),
    [
        ({"replaces": "2030-03-12"}, 400, "replaces: The series has no meeting on 2030-03-12"),
        ({"replaces": 5}, 400, "replaces: Write a valid date"),
        ({"booking": "single"}, 400, "replaces: "),
        ({"booking": "unknown"}, 404, "There is no such booking"),
        ({"to": "seminar"}, 400, "booking: Save the replacement under another id"),
        (SEMINAR, 400, "replaces: This field requires `booking`"),
    ],
)
def test_invalid_replacement_changes_nothing(book, move, agenda, fields, status, message):
    book("single", at("03-11"), RED)

    assert_problem(move("03-11", at("03-12"), **fields), status, message)
    assert agenda() == regular()


@pytest.mark.usefixtures("seminar")
def test_unknown_date_names_the_time_zone_of_the_series(move):
    assert "Europe/Berlin" in move("03-12", {**at("03-13"), "timezone": "Australia/Sydney"}).json()["detail"]


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("day", ["03-04", "03-11"])
def test_date_is_replaced_only_once(move, agenda, day):
    move(day, at("03-12"))

    rejected = move(day, at("03-13"), to="second")

    assert_problem(rejected, 400, "replaces: The series already skips")
    assert "omit `replaces`" in rejected.json()["detail"]
    assert agenda() == sorted([*regular(without=[day]), "03-12T10:30"])


@pytest.mark.usefixtures("seminar")
def test_booking_replaces_only_one_date(book, move, agenda):
    move("03-11", at("03-12"))
    assert book("moved", at("03-13")).status_code == 200

    assert_problem(move("03-18", at("03-19")), 400, "replaces: The booking with this id already replaces")
    assert move("03-11", at("03-14")).status_code == 200
    assert agenda() == sorted([*regular(without=["03-11"]), "03-14T10:30"])


@pytest.mark.usefixtures("seminar")
def test_precondition_rejects_all_but_a_repeat(book, move):
    book("other", at("03-20"))
    send = partial(move, "03-11", headers=ONLY_IF_NEW)

    assert [send(at(day)).status_code for day in ("03-12", "03-12", "03-13")] == [201, 200, 412]
    assert move("03-18", at("03-20"), to="other", headers=ONLY_IF_NEW).status_code == 412


@pytest.mark.usefixtures("seminar")
def test_repeat_succeeds_after_the_date_has_left_the_series(book, move):
    move("04-15", at("04-02"))
    book("seminar", FIRST, repeat="weekly", until="2030-04-08")

    assert move("04-15", at("04-02")).status_code == 200


def test_replacing_the_first_date_does_not_shift_the_others(book, move, agenda):
    """On 31 March, the clocks skip the time of the series."""
    book("seminar", at("03-24", "02:30"), repeat="weekly", until="2030-04-14")

    assert move("03-24", at("03-25")).status_code == 201
    assert agenda() == ["03-25T10:30", "04-07T02:30", "04-14T02:30"]


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("change", ["canceled", "shortened"])
def test_replacement_goes_with_its_date_between_any_two_writes(api_request, book, move, agenda, change):
    restore, remaining = Primaries([django_redis.get_redis_connection()]).snapshot(), []
    change_series = partial(api_request, "DELETE", "/bookings/seminar")
    if change == "shortened":
        change_series = partial(book, "seminar", FIRST, repeat="weekly", until="2030-04-08")
        remaining = regular(without=["04-15"])

    statuses = []
    for number in count(1):
        restore()
        response, has_paused = run_with_pause(partial(move, "04-15", at("04-16")), number, change_series)
        if not has_paused:
            break
        statuses.append(response.status_code)
        assert agenda() == remaining

    assert {400, 201} <= set(statuses) <= {400, 404, 201}


def test_concurrent_requests_replace_all_dates(api_request, book, move, agenda):
    book("seminar", FIRST, repeat="weekly", until="2030-03-25")

    responses = call_concurrently([lambda day=day: move(day, at(day), to=day) for day in DATES[:4]])

    assert [response.status_code for response in responses] == [201] * 4
    assert agenda() == [f"{day}T10:30" for day in DATES[:4]]


@pytest.fixture
def recover(time_machine):
    """Return a function that lets the lease of a killed request end, and the worker finish its sync."""
    time_machine.move_to(datetime.now(UTC))

    def recover():
        time_machine.shift(timedelta(minutes=1))
        sync_stalled_reservations()

    return recover


@pytest.mark.parametrize("headers", [None, ONLY_IF_NEW])
@pytest.mark.parametrize(("until", "remaining"), [("03-04", []), ("03-11", ["03-11T10:00"])])
def test_repeat_finishes_a_move_that_died_at_any_write(book, move, agenda, recover, *, until, remaining, headers):
    book("seminar", FIRST, repeat="weekly", until=f"2030-{until}")
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    send = partial(move, "03-04", at("03-04"), headers=headers)

    interrupted = []
    for number in count(1):
        restore()
        if not run_until_write(send, number):
            break
        recover()
        interrupted.append(agenda())
        assert send().status_code in (200, 201)
        assert agenda() == ["03-04T10:30", *remaining]

    assert ["03-04T10:00", "03-04T10:30", *remaining] in interrupted


@pytest.mark.long
@pytest.mark.parametrize("seed", range(3))
def test_nobody_is_reserved_twice_once_each_killed_request_is_repeated(api_request, book, move, recover, seed):
    rng = random.Random(seed)

    def get_meetings(email):
        items = api_request("GET", f"/users/{email}/meetings").json()["results"]
        return sorted(
            (*map(datetime.fromisoformat, meeting.values()), item["booking"])
            for item in items
            for meeting in item["meetings"]
        )

    for step in range(40):
        if step % 8 == 0:
            for item in api_request("GET", "/bookings").json()["results"]:
                api_request("DELETE", f"/bookings/{item['id']}")
            book("seminar", FIRST, repeat="weekly", until="2030-03-25")
        day, name = rng.choice(DATES[:4]), f"moved-{rng.randrange(5)}"
        slot = at(rng.choice([day, day, *DATES[:4]]), rng.choice(["09:30", "10:00", "10:30", "12:00"]))
        attendees = rng.sample([ANN, BEN, RED], 2)

        send = partial(move, day, slot, *attendees, to=name, headers=rng.choice([None, ONLY_IF_NEW]))
        run_until_write(send, rng.randint(1, 16))
        recover()
        status = send().status_code

        series_dates = [f"{start:%m-%d}" for start, _, booking in get_meetings(ANN) if booking == "seminar"]
        assert status in (400, 404, 409, 412) or (status in (200, 201) and day not in series_dates)
        for email in (ANN, BEN, RED):
            meetings = get_meetings(email)
            assert all(end <= start for (_, end, _), (start, _, _) in pairwise(meetings)), (step, meetings)
            busy = api_request("GET", f"/users/{email}/busy?start=2030-03-01&end=2030-04-01").json()["busy"]
            reserved = [datetime.fromisoformat(each["end"]) - datetime.fromisoformat(each["start"]) for each in busy]
            assert sum(reserved, timedelta()) == timedelta(hours=len(meetings))
