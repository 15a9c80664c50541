"""A series knows its replacements, and each is a move of its date."""

from functools import partial
from itertools import count

import django_redis
import pytest

from tests.support.api.problems import assert_problem
from tests.support.api.threads import call_concurrently
from tests.support.meetings.events import ALWAYS, ANN, BEN, FIRST, RED, SEMINAR
from tests.support.meetings.series import DATES, at, regular
from tests.support.store.crashes import Primaries, run_until_write, run_with_pause
from tests.support.system.commands import call
from user_service.contrib.meetings.tasks import sync_stalled_reservations

pytestmark = pytest.mark.usefixtures("seminar")


@pytest.fixture
def cancel(api_request):
    return lambda booking_id, **headers: api_request("DELETE", f"/bookings/{booking_id}", **headers).status_code


@pytest.fixture
def conflicts(api_request):
    def conflicts():
        items = api_request("GET", "/bookings?conflicts=true").json()["results"]
        return {(item["id"], conflict["because"]) for item in items for conflict in item["conflicts"]}

    return conflicts


def test_responses_show_a_link_both_ways_and_requests_ignore_it(move, read, api_request):
    replacement = move("03-11", at("03-12")).json()

    assert replacement["replacement_for"] == {"id": "seminar", "date": "2030-03-11"}
    assert read()["replacements"] == [{"id": "moved", "date": "2030-03-11"}]
    series, listed = api_request("GET", "/bookings").json()["results"]
    assert (series["replacements"], listed["replacement_for"]) == (
        read()["replacements"],
        replacement["replacement_for"],
    )
    assert "replacement_for" not in api_request("PUT", "/bookings/copy", replacement | at("03-13")).json()
    assert api_request("PUT", "/bookings/seminar", series | {"replacements": []}).json() == read()


@pytest.mark.parametrize("day", ["03-04", "03-11"])
@pytest.mark.parametrize("is_skipped", [False, True])
def test_stale_request_does_not_restore_a_replaced_date(move, change, agenda, api_request, day, is_skipped):
    move(day, at("03-12"))
    etag = api_request("GET", "/bookings/seminar")["ETag"]

    assert change(skipped=[f"2030-{day}"] * is_skipped)["ETag"] == etag
    assert agenda() == sorted([*regular(without=[day]), "03-12T10:30"])


@pytest.mark.parametrize(
    ("repeat", "day", "start", "followed"),
    [
        ("weekly", "03-11", "03-07", "03-14"),
        ("fortnightly", "03-18", "03-14", "03-28"),
        ("monthly", "04-01", "03-14", "04-11"),
    ],
)
def test_replaced_date_follows_its_period_to_another_weekday(move, change, read, *, repeat, day, start, followed):
    change(repeat=repeat)
    move(day, at(day, "15:00"))

    first = change(at(start), repeat=repeat)

    assert first.json()["skipped"] == [f"2030-{followed}"]
    assert read("moved")["replacement_for"]["date"] == f"2030-{followed}"
    assert change(at(start), repeat=repeat)["ETag"] == first["ETag"]
    assert [move(each, at(day, "15:00")).status_code for each in (day, followed)] == [200, 200]


def test_delete_cancels_the_replacements_that_have_not_begun(move, cancel, travel, agenda):
    move("03-11", at("03-12"), to="held")
    move("03-18", at("03-22"), to="made-up")
    move("04-01", at("04-02"), to="later")
    travel("03-20T12:00")

    assert [cancel("seminar"), cancel("seminar")] == [204, 404]
    assert agenda() == ["03-04T10:00", "03-12T10:30"]


def test_delete_reaches_the_replacement_of_a_date_in_an_earlier_part(move, change, cancel, travel, agenda):
    travel("03-13T12:00")
    [part_id] = change(FIRST, ANN).json()["earlier_parts"]
    assert move("03-11", at("03-22"), booking=part_id).status_code == 201

    cancel("seminar")

    assert agenda() == ["03-04T10:00"]


def test_earlier_part_whose_only_date_is_replaced_still_counts(move, change, cancel, travel, agenda):
    travel("03-06T12:00")
    [part_id] = change(FIRST, ANN).json()["earlier_parts"]
    move("03-04", at("03-08"), booking=part_id)

    cancel("seminar")
    change()

    assert agenda() == regular()[1:]


def test_earlier_part_keeps_a_replaced_date_skipped_and_its_erasure_cancels_nothing(
    move, change, book, cancel, travel, agenda
):
    move("03-11", at("03-22"))
    travel("03-20T12:00")
    [part_id] = change(FIRST, ANN).json()["earlier_parts"]

    assert book(part_id, FIRST, repeat="weekly", until="2030-03-18").json()["skipped"] == ["2030-03-11"]
    assert [cancel(part_id), cancel(part_id)] == [204, 404]
    assert agenda()[0] == "03-22T10:30"


@pytest.mark.parametrize("is_single", [False, True])
def test_earlier_end_cancels_replacements_beyond_it_by_both_date_and_time(move, change, book, agenda, is_single):
    move("03-11", at("04-02"), to="postponed")
    move("04-01", at("03-12"), to="brought-forward")
    move("04-08", at("04-09"), to="beyond")
    move("03-25", at("03-18", "15:00"), to="on-the-last-date")

    response = book("seminar", at("03-18", "10:00")) if is_single else change(until="2030-03-18")

    assert [each["id"] for each in response.json()["replacements"]] == [
        "postponed",
        "on-the-last-date",
        "brought-forward",
    ]
    assert agenda()[-4:] == ["03-12T10:30", "03-18T10:00", "03-18T15:00", "04-02T10:30"]


def test_earlier_end_keeps_the_replacement_of_the_new_last_date(move, change, agenda):
    move("03-18", at("03-19"))

    change(until="2030-03-18")

    assert agenda()[-1] == "03-19T10:30"


def test_replacement_after_the_end_does_not_let_a_series_skip_all_dates(move, change):
    move("03-25", at("03-26"))

    response = change(until="2030-03-11", skipped=["2030-03-04", "2030-03-11"])

    assert_problem(response, 400, "skipped: This skips all dates")


def test_replacement_that_later_moves_beyond_the_end_stays(move, change, book, agenda):
    move("04-01", at("03-12"))
    change(until="2030-03-18")
    book("moved", at("04-02"))

    change(until="2030-03-18", title="Course")

    assert agenda()[-1] == "04-02T10:30"


@pytest.mark.parametrize("day", ["03-04", "03-11"])
def test_canceled_replacement_leaves_its_date_skipped_until_a_put_restores_it(
    move, cancel, read, api_request, agenda, day
):
    move(day, at("03-12"))
    etag = api_request("GET", "/bookings/seminar")["ETag"]
    cancel("moved")
    put, series = partial(api_request, "PUT", "/bookings/seminar"), read()

    assert put(series)["ETag"] != etag
    assert ("replacements" in series, agenda()) == (False, regular(without=[day]))
    for _ in range(2):
        assert (put(series | {"skipped": []}).status_code, agenda()) == (200, regular())
    assert (put(series).status_code, agenda()) == (200, regular(without=[day]))


def test_restored_first_date_can_be_dropped_by_a_later_start(move, cancel, change, agenda):
    move("03-04", at("03-05"))
    cancel("moved")
    change()

    change(at("03-11", "10:00"))

    assert agenda() == regular()[1:]


def test_mistaken_replacement_of_a_past_first_date_can_be_undone(move, cancel, change, travel, agenda):
    travel("03-06T12:00")
    move("03-04", at("03-04"), ANN, RED)
    cancel("moved")

    assert (change().status_code, agenda(BEN)) == (200, regular())


def test_id_of_a_canceled_replacement_is_free_for_another_meeting(move, book, cancel, agenda):
    move("03-11", at("03-12"))
    assert call("delete_event", "moved", "--yes").code == 0
    book("moved", at("03-13"))

    cancel("seminar")

    assert agenda() == ["03-13T10:30"]


def test_series_whose_last_date_is_replaced_keeps_its_links(move, change, cancel, read, agenda):
    change(until="2030-03-11")
    for day in DATES[:2]:
        move(day, at(day, "15:00"), to=day)

    assert read("03-11")["replacement_for"] == {"id": "seminar", "date": "2030-03-11"}
    assert (change(until="2030-03-11").status_code, agenda()) == (200, ["03-04T15:00", "03-11T15:00"])
    assert [cancel("seminar"), cancel("seminar"), agenda()] == [204, 404, []]
    assert (change(until="2030-03-11").status_code, agenda()) == (201, regular()[:2])


def test_successor_unlinks_the_replacements_from_its_start_on(move, book, change, read, agenda):
    move("03-11", at("03-12"), to="before")
    move("04-01", at("04-02"), to="after")

    book("next", at("03-18", "10:00"), ANN, RED, **SEMINAR, skipped=["2030-04-01"], booking="seminar")
    assert call("run_worker", "--once").code == 0
    assert move("04-01", at("04-02"), to="after").status_code == 200
    change(until="2030-03-17")

    assert ([each["id"] for each in read()["replacements"]], "replacement_for" in read("after")) == (["before"], False)
    assert agenda(BEN) == ["03-04T10:00", "03-12T10:30", "04-02T10:30"]


@pytest.mark.parametrize("rival", ["replacement", "attendees", "time", "cancellation"])
def test_request_that_loses_its_date_is_undone(move, change, cancel, read, rival, agenda):
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    meanwhile = {
        "replacement": partial(move, "03-11", at("03-13"), to="rival"),
        "attendees": partial(change, FIRST, ANN, RED),
        "time": partial(change, at("03-04", "15:00")),
        "cancellation": partial(cancel, "seminar"),
    }[rival]

    details = set()
    for number in count(1):
        restore()
        response, has_paused = run_with_pause(partial(move, "03-11", at("03-12")), number, meanwhile)
        if not has_paused:
            break
        details.add(response.json().get("detail", "")[:47])
        that_week = [each for each in agenda() if "03-11" <= each < "03-18"]
        assert len(that_week) == (rival != "cancellation")
        assert response.status_code == 201 or read("moved")["status"] == 404
    assert "replaces: The meeting on 2030-03-11 was changed" in details


def test_one_of_several_concurrent_requests_gets_a_date(move, agenda):
    days = ["03-12", "03-13", "03-14"]

    responses = call_concurrently([partial(move, "03-11", at(day), to=day) for day in days])

    assert sorted(response.status_code for response in responses) == [201, 400, 400]
    assert len(agenda()) == len(DATES)


def test_repeat_of_a_killed_request_is_undone_if_it_has_lost_its_date(move, agenda, travel):
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    send = partial(move, "03-11", at("03-12"))

    statuses = set()
    for number in count(1):
        restore()
        travel("03-01T12:00")
        if not run_until_write(send, number):
            break
        travel("03-01T12:01")
        sync_stalled_reservations()
        statuses.add((move("03-11", at("03-13"), to="rival").status_code, send().status_code))
        assert len(agenda()) == len(DATES)
    assert statuses == {(201, 400), (400, 200)}


@pytest.mark.parametrize("method", ["PUT", "DELETE"])
def test_repeat_with_an_outdated_etag_completes_a_cancellation(
    move, change, cancel, api_request, agenda, travel, *, method
):
    move("04-08", at("04-09"))
    headers = {"If-Match": api_request("GET", "/bookings/seminar")["ETag"]}
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    send = partial(change, until="2030-03-04", headers=headers)
    if method == "DELETE":
        send = partial(cancel, "seminar", **headers)

    for number in count(1):
        restore()
        travel("03-01T12:00")
        if not run_until_write(send, number):
            break
        send()
        assert agenda() == regular()[: method == "PUT"]
    assert number > 2


def test_existing_booking_cannot_become_a_replacement(book, move, agenda):
    book("moved", at("03-12"))

    assert_problem(move("03-11", at("03-12")), 400, "replaces: The booking with this id replaces no date. Choose")
    assert agenda() == sorted([*regular(), "03-12T10:30"])


def test_past_substitute_can_be_recorded_for_30_days(move, travel, agenda):
    travel("04-05T12:00")

    assert move("04-01", at("04-01", "10:00"), ANN, RED).status_code == 201
    assert_problem(move("03-04", at("04-09"), to="old"), 400, "replaces: The meeting on 2030-03-04 ended over 30 days")
    assert_problem(move("04-08", at("04-03"), to="early"), 400, "end: This time has passed")
    assert [agenda(ANN), agenda(BEN), agenda(RED)] == [regular(), regular(without=["04-01"]), ["04-01T10:00"]]


def test_only_gained_time_and_new_attendees_are_checked(book, move, api_request):
    book("forced", at("03-11", "10:00"), ANN, RED, if_free=False)
    api_request("PUT", f"/users/{BEN}/overrides/2030-03-11", {"intervals": []})

    assert move("03-11", at("03-11", "10:00"), ANN, BEN, RED).json()["people"] == [RED]
    assert move("03-11", at("03-11", "10:30")).json()["people"] == [BEN]
    assert move("03-11", at("03-11", "10:00"), place="Room 2").status_code == 201


@pytest.mark.parametrize("time", ["10:00", "10:30"])
def test_copy_of_the_old_time_is_no_conflict_afterwards(api_request, move, conflicts, time):
    copy = {"start": "2030-03-11T09:00Z", "end": "2030-03-11T10:00Z"}
    api_request("PUT", f"/users/{ANN}/calendars/work", {"kind": "busy", "intervals": [copy]})

    assert move("03-11", at("03-11", time), ANN, RED).status_code == 201
    assert conflicts() == set()


def test_replacement_can_name_its_own_invitees(change, move, mail_server):
    change(invite=[ANN])

    assert "invite" not in move("03-11", at("03-12"), invite=[]).json()


def test_conflict_of_two_deleted_attendees_needs_two_substitutes(change, create_user, conflicts):
    cyd, dan = "cyd@example.org", "dan@example.org"
    for email in (cyd, dan):
        create_user(email, availability=ALWAYS)
    change(FIRST, ANN, BEN, RED)
    assert call("delete_user", BEN, RED, "--yes").code == 0

    for _ in range(2):
        change(FIRST, ANN, cyd)
        assert conflicts() == {("seminar", "deleted_attendee")}
    change(FIRST, ANN, cyd, dan)
    assert conflicts() == set()


def test_past_replacement_keeps_its_date_in_the_earlier_part(move, change, book, cancel, travel, *, read, agenda):
    travel("03-20T12:00")
    move("03-18", at("03-18"), ANN, RED)

    [part_id] = change(at("03-07")).json()["earlier_parts"]

    assert (read("moved")["replacement_for"]["date"], read()["skipped"]) == ("2030-03-18", [])
    restore = partial(book, part_id, FIRST, repeat="weekly", until=read(part_id)["until"])
    restore()
    assert agenda()[2:4] == ["03-18T10:30", "03-28T10:30"]
    cancel("moved")
    restore()
    assert agenda()[2:4] == ["03-18T10:00", "03-28T10:30"]


def test_series_cannot_become_a_single_meeting_on_a_replaced_date(move, book):
    move("03-04", at("03-05"))

    assert_problem(book("seminar", FIRST), 400, "start: Another booking replaces the meeting on 2030-03-04")


def test_delete_reaches_a_replacement_through_any_earlier_part(move, change, cancel, travel, agenda):
    travel("03-06T12:00")
    [part_id] = change(FIRST, ANN).json()["earlier_parts"]
    move("03-04", at("03-22"), booking=part_id)
    travel("03-13T12:00")
    change()

    cancel("seminar")

    assert agenda() == ["03-11T10:00"]


def test_late_repeat_of_a_killed_delete_spares_a_replacement_that_was_held(move, cancel, travel, read):
    move("03-04", at("03-04"))
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()

    for number in count(1):
        restore()
        travel("03-04T10:00")
        if not run_until_write(partial(cancel, "seminar"), number):
            break
        travel("03-04T13:00")
        was_held = "status" not in read("moved")
        cancel("seminar")
        assert ("status" not in read("moved")) == was_held
    assert number > 2


def test_repeat_of_a_killed_successor_unlinks_despite_its_precondition(move, book, read):
    move("04-01", at("04-02"))
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    fields = {"skipped": ["2030-04-01"], "booking": "seminar", "headers": {"If-None-Match": "*"}}
    send = partial(book, "next", at("03-18", "10:00"), **SEMINAR, **fields)

    for number in count(1):
        restore()
        if not run_until_write(send, number):
            break
        assert (send().status_code in (201, 412), "replacements" in read()) == (True, False)


def test_successor_can_be_repeated_after_its_predecessor_has_ended(book, cancel):
    send = partial(book, "next", at("03-18", "10:00"), **SEMINAR, booking="seminar")
    send()
    cancel("seminar")

    assert send().status_code == 200
    assert_problem(book("other", at("03-19"), booking="seminar"), 404)


def test_change_that_would_apply_to_no_meeting_is_rejected(move, change, travel, agenda):
    move("04-15", at("04-23"))
    travel("04-17T12:00")

    assert_problem(change(FIRST, ANN, RED), 400, "until: The series has no upcoming date to change")
    assert change(FIRST, ANN, RED, until="2030-04-29").status_code == 200
    assert agenda(RED) == ["04-22T10:00", "04-23T10:30", "04-29T10:00"]


def test_killed_replacement_is_not_linked_to_another_series_with_that_id(move, change, cancel, read):
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    send = partial(move, "03-11", at("03-12"))
    for number in count(1):
        restore()
        assert run_until_write(send, number)
        if "status" not in read("moved"):
            break
    cancel("seminar")
    change()

    assert_problem(send(), 400, "replaces: The meeting on 2030-03-11 was changed in the meantime")


def test_put_between_a_killed_delete_and_its_repeat_leaves_no_replacement(move, change, cancel, agenda, travel):
    move("03-11", at("03-12"))
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()

    for number in count(1):
        restore()
        travel("03-01T12:00")
        if not run_until_write(partial(cancel, "seminar"), number):
            break
        assert (change().status_code in (200, 201), cancel("seminar"), agenda()) == (True, 204, [])
    assert number > 2


def test_successor_on_another_weekday_cannot_skip_the_old_dates(move, change, book, agenda):
    change(skipped=["2030-03-25"])
    move("04-01", at("04-02"))
    send = partial(book, "next", at("03-21"), **SEMINAR, booking="seminar")

    refusal = assert_problem(send(skipped=["2030-03-25", "2030-04-01"]), 400, "skipped")

    assert [error["message"].split()[-8] for error in refusal["errors"]] == ["2030-03-28", "2030-04-04"]
    assert send(skipped=["2030-03-28", "2030-04-04"]).status_code == 201


def test_booking_with_links_gets_no_304(move, change, api_request):
    def revalidate(booking_id, meanwhile=lambda: None):
        etag = api_request("GET", f"/bookings/{booking_id}")["ETag"]
        meanwhile()
        return api_request("GET", f"/bookings/{booking_id}", **{"If-None-Match": etag})

    assert revalidate("seminar").status_code == 304
    move("03-11", at("03-12"))

    assert revalidate("moved", partial(change, at("03-07"))).json()["replacement_for"]["date"] == "2030-03-14"
    assert revalidate("seminar").status_code == 200
