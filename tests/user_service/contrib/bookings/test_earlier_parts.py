"""A change of a series leaves the meetings that have begun alone: they become an earlier part."""

import os
from datetime import UTC, datetime, timedelta
from functools import partial
from itertools import count

import django_redis
import pytest

from common.clock import current_minute
from tests.support.api.problems import assert_problem
from tests.support.meetings.events import ANN, BEN, FIRST, RED, SEMINAR
from tests.support.meetings.series import DATES, at, build_begun_series, regular
from tests.support.store.crashes import Primaries, run_until_write
from tests.support.system.commands import call, call_json
from tests.support.system.releases import PREVIOUS_RELEASE, run_command, unpack_release
from user_service.contrib.bookings.services.lookups import booking_event_id
from user_service.contrib.meetings import store
from user_service.contrib.meetings.services.reserved_time import get_reserved_starts, sync_reservations
from user_service.contrib.meetings.tasks import sync_stalled_reservations
from user_service.store import keys

HELD, REST = regular()[:3], regular()[3:]
AFTERNOON = at("03-18", "15:00")


@pytest.fixture
def begun(seminar, travel):
    """It is the Wednesday after the third meeting."""
    travel("03-20T12:00")


@pytest.fixture
def part_id(begun, change):
    """Red has replaced Ben after three meetings."""
    [part_id] = change(FIRST, ANN, RED).json()["earlier_parts"]
    return part_id


def test_new_attendee_gets_only_the_upcoming_meetings(part_id, agenda, read):
    assert [agenda(email) for email in (ANN, BEN, RED)] == [regular(), HELD, REST]
    assert read()["start"] == "2030-03-25T10:00:00+01:00"
    assert (
        read(part_id).items() >= {"attendees": [ANN, BEN], "until": "2030-03-18", "earlier_part_of": "seminar"}.items()
    )


@pytest.mark.usefixtures("begun")
@pytest.mark.parametrize(
    ("slot", "fields", "rest"),
    [
        (at("03-04", "15:00"), {}, [f"{day}T15:00" for day in DATES[3:]]),
        (at("03-25", "10:00"), {}, REST),
        (at("03-07", "10:00"), {}, ["03-28T10:00", "04-04T10:00", "04-11T10:00"]),
        (at("03-21", "10:00"), {}, ["03-21T10:00", "03-28T10:00", "04-04T10:00", "04-11T10:00"]),
        (FIRST, {"repeat": "fortnightly"}, ["04-01T10:00", "04-15T10:00"]),
    ],
)
def test_new_time_applies_to_the_rest_and_a_repeat_changes_nothing(change, agenda, travel, slot, fields, rest):
    first = change(slot, **fields)
    assert agenda() == HELD + rest

    for time in ("03-20T12:05", "04-09T12:00", "04-30T12:00"):
        travel(time)
        assert (change(slot, **fields)["ETag"], agenda()) == (first["ETag"], HELD + rest)


def test_shorter_rhythm_adds_no_past_meetings(change, travel, agenda):
    change(repeat="fortnightly")
    travel("03-27T12:00")

    change()

    assert agenda() == regular(without=["03-11", "03-25"])


@pytest.mark.usefixtures("begun")
def test_series_that_becomes_a_single_meeting_keeps_its_past(book, agenda):
    assert_problem(book("seminar", at("03-19")), 400, "start: This time has passed. To end the series")
    assert book("seminar", at("03-26")).status_code == 200
    assert agenda() == [*HELD, "03-26T10:30"]


@pytest.mark.usefixtures("begun")
@pytest.mark.parametrize(
    ("fields", "meetings"),
    [
        ({"title": "Course"}, regular()),
        ({"skipped": ["2030-03-11"]}, regular(without=["03-11"])),
        ({"until": "2030-03-11"}, HELD[:2]),
    ],
)
def test_texts_and_named_dates_need_no_earlier_part(change, agenda, fields, meetings):
    assert "earlier_parts" not in change(**fields).json()
    assert agenda() == meetings


@pytest.mark.usefixtures("begun")
def test_date_that_the_same_request_skips_is_not_kept(change, agenda):
    assert [change(FIRST, ANN, RED, skipped=["2030-03-11"]).status_code for _ in range(2)] == [200, 200]
    assert agenda(BEN) == [HELD[0], HELD[2]]


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("body", [(FIRST, ANN, RED), (at("03-04"),), (at("03-11", "10:00"),)])
def test_series_that_is_over_gets_no_other_attendees_or_time(change, travel, agenda, body):
    travel("04-16T12:00")

    assert_problem(change(*body), 400, "until: The series has no upcoming date to change")
    assert (change(title="Course").status_code, agenda(BEN), agenda(RED)) == (200, regular(), [])


@pytest.mark.usefixtures("seminar")
def test_later_end_resumes_a_series_without_meetings_in_the_break(change, book, travel, agenda):
    book("other", at("04-22", "10:00"))
    travel("04-30T12:00")

    first, repeated = (change(until="2030-05-06") for _ in range(2))

    assert (len(first.json()["earlier_parts"]), repeated["ETag"]) == (1, first["ETag"])
    assert agenda() == [*regular(), "04-22T10:00", "05-06T10:00"]


@pytest.mark.usefixtures("seminar")
def test_later_end_without_a_break_makes_no_part(change, travel):
    travel("04-16T12:00")

    assert change(until="2030-04-22").json().keys() & {"start", "earlier_parts"} == {"start"}


@pytest.mark.parametrize("fields", [{"skipped": ["2030-03-11", "2030-04-08"]}, {"until": "2030-04-01"}])
def test_past_date_is_not_added_over_another_meeting(change, book, travel, agenda, fields):
    change(**fields)
    book("other", at("04-08"), BEN)
    travel("04-16T12:00")

    refusal = assert_problem(change(), 409)

    assert (refusal["absences"], refusal["because"]) == ({BEN: ["2030-04-08"]}, {BEN: "calendar"})
    assert "04-08T10:00" not in agenda()
    for allowance in ({"booking": "other"}, {"if_free": False}):
        assert (change(**allowance).status_code, agenda()) == (200, regular())
        change(**fields)


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("now", ["03-01T12:00", "03-20T12:00"])
def test_first_date_is_skipped_and_restored_without_moving_start(change, travel, agenda, read, now):
    travel(now)

    assert change(skipped=["2030-03-04"]).json()["start"] == "2030-03-04T10:00:00+01:00"
    assert (agenda(), "earlier_parts" in read()) == (regular()[1:], False)
    assert (change().status_code, agenda()) == (200, regular())


def test_start_stays_as_sent_after_a_holiday(change):
    tags = [change(start, skipped=["2030-03-04"]) for start in (FIRST, at("03-11", "10:00"))]

    assert tags[1].json()["start"] == "2030-03-11T10:00:00+01:00"
    assert tags[0]["ETag"] != tags[1]["ETag"]


@pytest.mark.usefixtures("part_id")
def test_next_date_after_a_part_is_restored_with_the_start_as_read(change, api_request, agenda):
    series = change(FIRST, ANN, RED, skipped=["2030-03-25"]).json()

    assert (api_request("PUT", "/bookings/seminar", series | {"skipped": []}).status_code, agenda()) == (200, regular())


def test_next_date_is_restored_in_a_week_that_has_had_a_meeting(begun, change, agenda):
    change(at("03-21"))
    expected = agenda()
    assert change(at("03-07"), skipped=["2030-03-21"]).status_code == 200

    assert (change(at("03-07")).status_code, agenda()) == (200, expected)


@pytest.mark.usefixtures("begun")
@pytest.mark.parametrize("fields", [{"place": "Room 2"}, {"description": "Bring a pen"}, {"buffer": 5}])
def test_new_text_or_buffer_makes_no_part(change, fields):
    assert "earlier_parts" not in change(**fields).json()


@pytest.mark.usefixtures("begun")
@pytest.mark.parametrize("method", ["PUT", "DELETE"])
def test_running_meeting_stays_reserved_while_its_series_is_split(api_request, change, travel, method):
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    send = partial(change, FIRST, ANN) if method == "PUT" else partial(api_request, method, "/bookings/seminar")

    def is_reserved():
        return bool(get_reserved_starts([BEN], current_minute(), current_minute() + 1))

    for number in count(1):
        restore()
        travel("03-25T10:10")
        if not run_until_write(send, number):
            break
        assert is_reserved()
        travel("03-25T10:11")
        sync_reservations(booking_event_id("seminar"))  # the worker or a repeat may take the series first
        assert is_reserved()
    assert number > 2


@pytest.mark.long
def test_worker_of_the_previous_release_completes_a_split_that_has_died(book, time_machine, tmp_path):
    connection, event_id = django_redis.get_redis_connection(), booking_event_id("seminar")
    time_machine.move_to(datetime.now(UTC) - timedelta(minutes=1))  # to that worker, the lease has expired
    series, _ = build_begun_series()
    book("seminar", series)
    restore = Primaries([connection]).snapshot()
    for number in count(1):
        restore()
        assert run_until_write(partial(book, "seminar", series, ANN, RED), number)
        if any(name.startswith(b"part:") for name in connection.hkeys(keys.pending_reservations(event_id))):
            break

    release = unpack_release(PREVIOUS_RELEASE, tmp_path)
    for _ in range(2):  # a round takes one event of each bucket, and the part shares that of its series
        run_command(release, "run_worker", "--once", REDIS_URL=os.environ["REDIS_URL"])

    reserved = [get_reserved_starts([email], 0, 2 * current_minute()) for email in (ANN, BEN, RED)]
    assert [sorted(map(len, each.values())) for each in reserved] == [[2, 4], [2], [4]]
    assert not connection.exists(keys.pending_reservations(event_id))


@pytest.mark.usefixtures("seminar")
def test_next_term_under_the_same_id_keeps_the_last_one(change, travel, agenda):
    travel("04-16T12:00")

    change(at("05-06"), until="2030-05-06")

    assert agenda() == [*regular(), "05-06T10:30"]


@pytest.mark.usefixtures("seminar")
def test_running_meeting_is_kept_and_not_held_again_that_day(change, travel, agenda):
    travel("03-18T10:30")

    change(at("03-04", "15:00"), ANN, RED)

    assert (agenda(BEN), agenda(RED)[0]) == (HELD, "03-25T15:00")


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize("time", ["08:00", "08:45"])
def test_upcoming_meeting_cannot_move_to_an_hour_that_has_passed(change, travel, agenda, time):
    travel("03-18T09:00")

    rejected = change(at("03-04", time))

    assert_problem(rejected, 400, "start: This would move the meeting on 2030-03-18 to a time that has passed. Choose")
    assert agenda() == regular()
    assert change(at("03-25", time)).status_code == 200


def test_upcoming_meeting_cannot_move_to_a_weekday_that_has_passed(change, travel):
    change(at("03-07"))
    travel("03-20T12:00")

    assert_problem(change(FIRST), 400, "start: This would move the meeting on 2030-03-21")


def test_monthly_series_can_become_weekly_on_a_weekday_that_has_passed_in_this_month(change, travel, agenda):
    change(at("02-25"), repeat="monthly")
    travel("03-13T12:00")

    assert_problem(change(at("02-26"), until="2030-03-18"), 400, "start: This would move the meeting on 2030-03-25")
    assert change(at("02-26"), until="2030-03-31").status_code == 200
    assert agenda() == ["02-25T10:30", "03-19T10:30", "03-26T10:30"]


def test_request_that_names_a_meeting_of_an_earlier_part_is_told_its_id(part_id, change, move, agenda):
    for field, response in {
        "skipped": change(FIRST, ANN, RED, skipped=["2030-03-11"]),
        "until": change(FIRST, ANN, RED, until="2030-03-11"),
        "replaces": move("03-11", at("03-12")),
    }.items():
        detail = assert_problem(response, 400, f"{field}: The meeting on 2030-03-1")["detail"]
        assert f"Change the booking {part_id} instead" in detail
    assert agenda() == regular()


def test_earlier_part_can_be_corrected_but_gets_no_upcoming_date(part_id, read, api_request, agenda, move):
    put, part = partial(api_request, "PUT", f"/bookings/{part_id}"), read(part_id)

    assert_problem(put(part | {"until": "2030-03-25"}), 400, "until: An earlier part has only past meetings")
    assert "earlier_parts" not in put(part | {"attendees": [BEN], "skipped": ["2030-03-11"]}).json()
    assert move("03-18", at("03-19"), BEN, booking=part_id).status_code == 201
    assert (agenda(ANN), agenda(BEN)) == (REST, [HELD[0], "03-19T10:30"])


def test_erased_part_does_not_return_with_a_repeated_request(part_id, api_request, change, agenda):
    etag = api_request("GET", "/bookings/seminar")["ETag"]

    assert api_request("DELETE", f"/bookings/{part_id}").status_code == 204

    assert api_request("GET", "/bookings/seminar")["ETag"] != etag
    assert "earlier_parts" not in change(FIRST, ANN, RED).json()
    assert agenda() == REST


def test_each_change_adds_a_part(part_id, change, travel, agenda):
    travel("04-02T12:00")

    first, second = change(FIRST, ANN, BEN).json()["earlier_parts"]

    assert first == part_id != second
    assert (agenda(ANN), agenda(RED)) == (regular(), REST[:2])


def test_series_ends_if_only_its_earlier_part_has_dates(part_id, change, api_request, agenda):
    for headers in ({}, {"Accept": "text/calendar"}):
        assert change(FIRST, ANN, RED, until="2030-03-24", headers=headers).status_code == 200

    assert api_request("GET", "/bookings/seminar").status_code == 404
    assert agenda() == HELD


def test_longest_id_has_an_earlier_part(book, travel, read):
    book("x" * 100, FIRST, **SEMINAR)
    travel("03-20T12:00")

    [part_id] = book("x" * 100, FIRST, ANN, **SEMINAR).json()["earlier_parts"]

    assert read(part_id)["attendees"] == [ANN, BEN]


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize(("time", "kept"), [("03-01T12:00", []), ("03-18T10:30", HELD), ("04-30T12:00", regular())])
def test_delete_keeps_what_has_begun_until_that_is_deleted_too(api_request, travel, agenda, time, kept):
    travel(time)

    assert [api_request("DELETE", "/bookings/seminar").status_code for _ in range(2)] == [204, 404]

    assert agenda() == kept
    for item in api_request("GET", "/bookings?start=2030-01-01").json()["results"]:
        assert item["earlier_part_of"] == "seminar"
        api_request("DELETE", f"/bookings/{item['id']}")
    assert agenda() == []


@pytest.mark.usefixtures("seminar")
@pytest.mark.parametrize(("slot", "rest"), [(FIRST, REST), (AFTERNOON, [f"{day}T15:00" for day in DATES[2:]])])
def test_booking_the_id_again_doubles_no_held_meeting_and_loses_no_upcoming_one(
    api_request, change, travel, agenda, slot, rest
):
    travel("03-18T12:00")
    api_request("DELETE", "/bookings/seminar")

    response = change(slot)

    assert (response.status_code, len(response.json()["earlier_parts"]), agenda()) == (201, 1, HELD + rest)


@pytest.mark.usefixtures("begun")
def test_booking_the_id_again_weeks_later_adds_no_past_meetings(api_request, change, travel, agenda):
    api_request("DELETE", "/bookings/seminar")
    travel("04-03T12:00")

    for _ in range(2):
        change()
        assert agenda() == HELD + REST[2:]


@pytest.mark.usefixtures("begun")
def test_booking_the_id_again_with_an_old_start_adds_no_second_meeting_in_a_week(api_request, change, agenda):
    api_request("DELETE", "/bookings/seminar")

    assert (change(at("03-07")).status_code, agenda()[2:4]) == (201, ["03-18T10:00", "03-28T10:30"])


def test_id_whose_past_was_erased_starts_afresh(part_id, api_request, change, agenda):
    api_request("DELETE", "/bookings/seminar")
    api_request("DELETE", f"/bookings/{part_id}")

    change()

    assert agenda() == regular()


@pytest.mark.usefixtures("begun")
@pytest.mark.parametrize("method", ["PUT", "DELETE"])
def test_past_survives_a_request_that_dies_at_any_write(api_request, change, agenda, travel, method):
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    send = partial(change, FIRST, ANN) if method == "PUT" else partial(api_request, method, "/bookings/seminar")

    for number in count(1):
        restore()
        travel("03-20T12:00")
        if not run_until_write(send, number):
            break
        travel("03-20T12:01")
        for _ in range(2):  # it takes one event of each bucket
            sync_stalled_reservations()
        assert agenda(BEN) in (regular(), HELD)
    assert (number > 2, agenda(BEN)) == (True, HELD)


def test_deletion_and_a_new_email_reach_an_earlier_part(part_id, agenda):
    assert call("change_email", ANN, "ann@example.com").code == 0
    assert call("delete_user", BEN, "--yes").code == 0

    redis = Primaries([django_redis.get_redis_connection()])
    assert (redis.find(ANN), redis.find(BEN)) == ([], [])
    assert agenda("ann@example.com") == regular()


@pytest.mark.usefixtures("seminar")
def test_first_meeting_is_not_held_again_on_its_day(change, travel, agenda):
    travel("03-04T12:00")

    change(at("03-04", "15:00"))

    assert agenda()[:2] == ["03-04T10:00", "03-11T15:00"]


@pytest.mark.usefixtures("seminar")
def test_todays_first_meeting_gets_the_same_remedy(change, travel):
    travel("03-04T09:00")

    assert_problem(change(at("03-04", "07:00")), 400, "start: This would move the meeting on 2030-03-04")


@pytest.mark.usefixtures("begun")
def test_second_meeting_of_a_week_follows_another_weekday(change, agenda):
    change(at("03-21"))

    assert (change(at("03-08")).status_code, agenda()[3]) == (200, "03-22T10:30")


@pytest.mark.usefixtures("seminar")
def test_meeting_after_a_split_stays_with_its_series(change, book, travel, agenda):
    travel("03-18T08:00")
    [part_id] = change(FIRST, ANN).json()["earlier_parts"]
    travel("04-20T12:00")

    assert_problem(book(part_id, FIRST, repeat="weekly", until="2030-03-18"), 400, "until: An earlier part")
    assert_problem(book("seminar", FIRST), 400, "start: The meeting on 2030-03-04 belongs to an earlier part")
    assert_problem(change(at("03-18", "07:00"), ANN), 400, "until: The series has no upcoming date")
    assert agenda() == regular()


def test_show_event_has_the_expiry_of_a_booking(part_id):
    assert call_json("show_event", "seminar")["expires_at"] == "2031-05-20T09:00:00Z"


@pytest.mark.usefixtures("begun")
def test_earlier_part_does_not_take_the_id_of_another_booking(book, change, read):
    restore = Primaries([django_redis.get_redis_connection()]).snapshot()
    [taken_id] = change(FIRST, ANN).json()["earlier_parts"]
    restore()
    book(taken_id, at("03-26"), title="Other")

    [part_id] = change(FIRST, ANN).json()["earlier_parts"]

    assert (read(taken_id)["title"], read(part_id)["earlier_part_of"]) == ("Other", "seminar")


@pytest.fixture
def skipping_part_id(change, travel):
    """Like `part_id`, but the second date is skipped."""
    change(skipped=["2030-03-11"])
    travel("03-20T12:00")
    [part_id] = change(FIRST, ANN, RED, skipped=["2030-03-11"]).json()["earlier_parts"]
    return part_id


def test_request_that_restores_a_date_of_an_earlier_part_is_told_its_id(
    skipping_part_id, change, api_request, read, agenda
):
    assert skipping_part_id in assert_problem(change(FIRST, ANN, RED), 400)["detail"]

    api_request("PUT", f"/bookings/{skipping_part_id}", read(skipping_part_id) | {"skipped": []})

    assert (change(FIRST, ANN, RED).status_code, agenda()) == (200, regular())


@pytest.mark.usefixtures("skipping_part_id")
def test_later_start_need_not_repeat_the_skipped_dates_of_an_earlier_part(change):
    assert change(at("03-25", "10:00"), ANN, RED).status_code == 200


def test_request_that_splits_a_series_cannot_also_restore_a_past_date(change, travel, agenda):
    change(skipped=["2030-03-11"])
    travel("03-20T12:00")

    assert_problem(change(FIRST, ANN, RED), 400, "skipped: To restore 2030-03-11")

    assert [change().status_code, change(FIRST, ANN, RED).status_code, agenda(BEN)] == [200, 200, HELD]


def test_replaced_date_of_an_earlier_part_need_not_be_in_skipped(seminar, move, travel, change):
    move("03-11", at("03-12"))
    travel("03-20T12:00")
    assert change(FIRST, ANN, RED, skipped=["2030-03-11"]).status_code == 200

    assert change(FIRST, ANN, RED).status_code == 200


def test_repeat_ignores_a_date_that_an_earlier_part_has_skipped_since(part_id, api_request, read, change):
    api_request("PUT", f"/bookings/{part_id}", read(part_id) | {"skipped": ["2030-03-11"]})

    assert change(FIRST, ANN, RED).status_code == 200


def test_new_time_for_an_old_earlier_part_is_told_the_limit(part_id, api_request, read, travel):
    travel("04-25T12:00")

    response = api_request("PUT", f"/bookings/{part_id}", read(part_id) | at("03-04"))

    assert "over 30 days past" in assert_problem(response, 400)["detail"]


@pytest.fixture
def followed_replacement(seminar, move, travel, change):
    """Monday, 11 March was replaced. Then the series moved to Thursdays, and that date has passed."""
    move("03-11", at("03-12"))
    change(at("03-07"))
    travel("03-20T12:00")


@pytest.mark.usefixtures("followed_replacement")
def test_replaced_date_that_has_followed_another_weekday_need_not_be_in_skipped(change):
    assert [change(at("03-07"), ANN, RED).status_code for _ in range(2)] == [200, 200]


@pytest.mark.usefixtures("followed_replacement")
def test_replacement_keeps_its_date_when_that_becomes_part_of_the_past(change, move, read):
    before = read()["replacements"], read("moved")["replacement_for"]
    assert before[1]["date"] == "2030-03-14"

    [part_id] = change(at("03-07"), ANN, RED).json()["earlier_parts"]

    assert (read()["replacements"], read("moved")["replacement_for"]) == before
    assert read(part_id)["replacements"] == before[0]
    assert move("03-14", at("03-12")).status_code == 200


def test_replacement_that_has_followed_to_an_earlier_weekday_stays_in_the_past(move, travel, change):
    change(at("03-07"))
    move("03-14", at("03-27"))
    change(at("03-04"))
    travel("03-12T12:00")

    first, repeated = (change(at("03-07"), ANN, RED) for _ in range(2))

    assert (first.json()["replacements"], first.json()["skipped"]) == ([{"id": "moved", "date": "2030-03-11"}], [])
    assert repeated["ETag"] == first["ETag"]


def test_end_before_a_followed_date_cancels_its_replacement(seminar, move, travel, change, agenda):
    move("03-11", at("03-27"))
    change(at("03-07"))
    travel("03-20T12:00")

    assert change(at("03-07"), ANN, RED, until="2030-03-07").status_code == 200

    assert agenda() == ["03-07T10:30"]


def test_rhythm_of_an_earlier_part_does_not_hide_a_restored_date(change, move, travel):
    change(repeat="fortnightly")
    travel("03-05T12:00")
    change(at("03-11", "10:00"), repeat="fortnightly")
    assert move("03-25", at("03-26")).status_code == 201
    change(at("03-11", "10:00"), skipped=["2030-04-01"])
    travel("04-10T12:00")

    response = change(at("03-11", "10:00"), ANN, RED)

    assert_problem(response, 400, "skipped: To restore 2030-04-01, send that change first")


def test_replaced_date_does_not_hide_a_restored_one_in_its_fortnight(seminar, change, move, travel):
    move("03-11", at("03-12"))
    change(repeat="fortnightly", skipped=["2030-03-18"])
    travel("03-20T12:00")

    response = change(FIRST, ANN, RED, repeat="fortnightly")

    assert_problem(response, 400, "skipped: To restore 2030-03-18, send that change first")


def test_date_that_is_replaced_in_a_corrected_part_need_not_be_in_skipped(seminar, change, move, travel, book):
    move("03-11", at("03-12"))
    travel("03-20T12:00")
    [part_id] = change(at("03-05"), skipped=["2030-03-12"]).json()["earlier_parts"]
    assert book(part_id, at("03-05"), repeat="weekly", until="2030-03-19").status_code == 200

    assert change(at("03-05")).status_code == 200


def test_upcoming_replacement_keeps_its_own_date_through_a_split(seminar, change, move, travel, read):
    move("03-25", at("03-26"))
    change(at("03-07"))
    travel("03-20T12:00")
    change(at("03-07"), ANN, RED)

    change(at("03-21"), ANN, RED, repeat="fortnightly")  # it has no date in that week

    assert read()["replacements"] == [{"id": "moved", "date": "2030-03-25"}]


def test_part_does_not_list_an_older_part_that_ends_on_its_first_date(seminar, change, travel, read, api_request):
    travel("03-18T12:00")
    api_request("DELETE", "/bookings/seminar")
    change(AFTERNOON)
    travel("03-27T12:00")

    _, newer_id = change(AFTERNOON, ANN, RED).json()["earlier_parts"]

    assert "earlier_parts" not in read(newer_id)


def test_corrected_part_keeps_its_replaced_first_date_skipped(seminar, change, move, travel, book, agenda):
    move("03-04", at("03-05"))
    travel("03-20T12:00")
    [part_id] = change(FIRST, ANN, RED).json()["earlier_parts"]

    assert book(part_id, FIRST, ANN, RED, repeat="weekly", until="2030-03-18").status_code == 200

    assert agenda() == ["03-05T10:30", *regular(without=["03-04"])]


@pytest.mark.usefixtures("seminar")
def test_replaced_date_stays_skipped_on_the_last_day_of_an_older_part(change, move, travel, book, agenda, api_request):
    travel("03-18T12:00")
    api_request("DELETE", "/bookings/seminar")
    change(AFTERNOON)
    move("03-18", at("03-19"))
    expected = agenda()

    assert change(AFTERNOON).status_code == 200
    assert agenda() == expected

    travel("03-27T12:00")
    _, part_id = change(AFTERNOON, ANN, RED).json()["earlier_parts"]
    assert book(part_id, AFTERNOON, repeat="weekly", until="2030-03-25").status_code == 200
    assert agenda() == expected


def test_split_also_takes_a_replacement_that_was_made_after_its_request_began(seminar, change, move, travel, agenda):
    travel("03-12T12:00:05")
    move("03-11", at("03-27"))
    travel("03-12T12:00:00")

    change(at("03-14"), ANN, RED)

    assert "03-14T10:30" in agenda()


@pytest.fixture
def part_with_first_date(seminar, change, move, travel, api_request):
    """The first date was replaced, and that replacement was canceled before the split."""
    move("03-04", at("03-05"))
    api_request("DELETE", "/bookings/moved")
    travel("03-20T12:00")
    [part_id] = change(at("03-11", "10:00"), ANN, RED, skipped=["2030-03-04"]).json()["earlier_parts"]
    return part_id


def test_first_date_is_restored_in_its_part_once_its_replacement_is_canceled(part_with_first_date, book, agenda):
    assert book(part_with_first_date, FIRST, repeat="weekly", until="2030-03-18", skipped=[]).status_code == 200

    assert agenda() == regular()


@pytest.fixture
def booked_again(seminar, change, travel, api_request):
    """The series was canceled after its third meeting, and booked again for that afternoon."""
    travel("03-18T12:00")
    api_request("DELETE", "/bookings/seminar")
    travel("03-18T12:05")
    assert change(AFTERNOON).status_code == 201


@pytest.mark.usefixtures("booked_again")
@pytest.mark.parametrize("time", ["03-18T13:00", "03-20T12:00"])
def test_date_on_the_last_day_of_a_part_can_be_restored(change, travel, agenda, time):
    expected = agenda()
    change(at("03-11", "15:00"), skipped=["2030-03-18"])
    assert "03-18T15:00" not in agenda()
    travel(time)

    for _ in range(2):
        assert (change(AFTERNOON).status_code, agenda()) == (200, expected)


@pytest.mark.usefixtures("booked_again")
@pytest.mark.parametrize("start", [AFTERNOON, {}], ids=["old start", "start as read"])
def test_replaced_date_on_the_last_day_of_a_part_can_be_restored(move, api_request, read, agenda, start):
    expected = agenda()
    move("03-18", at("03-19"))
    api_request("DELETE", "/bookings/moved")

    api_request("PUT", "/bookings/seminar", read() | start | {"skipped": []})

    assert agenda() == expected


@pytest.mark.usefixtures("booked_again")
def test_restored_date_does_not_double_the_meeting_of_a_part(change, agenda):
    change(at("03-11", "15:00"), skipped=["2030-03-18"])

    assert (change(at("03-18", "10:00")).status_code, agenda()) == (200, regular())


@pytest.mark.usefixtures("begun")
def test_date_in_a_week_that_has_had_its_meeting_cannot_be_restored(change, agenda):
    change(at("03-07"))
    expected = agenda()
    change(at("03-07"), skipped=["2030-03-21"])

    assert_problem(change(at("03-07")), 400, "skipped: The series cannot get 2030-03-21 back")
    assert agenda() == expected


@pytest.mark.parametrize("is_canceled", [False, True])
def test_date_that_was_restored_in_its_part_is_not_held_again_later_that_day(
    change, travel, api_request, read, agenda, is_canceled
):
    change(skipped=["2030-03-18"])
    travel("03-18T12:00")
    if is_canceled:
        api_request("DELETE", "/bookings/seminar")
    [part_id] = change(at("03-04", "15:00"), skipped=["2030-03-18"]).json()["earlier_parts"]
    api_request("PUT", f"/bookings/{part_id}", read(part_id) | {"skipped": []})

    assert change(at("03-04", "15:00")).status_code == 200

    assert agenda()[:4] == [*HELD, "03-25T15:00"]


@pytest.mark.usefixtures("booked_again")
@pytest.mark.parametrize("is_canceled", [False, True])
def test_start_of_a_series_that_was_booked_again_can_return_to_the_last_day_of_its_part(
    change, api_request, agenda, is_canceled
):
    expected = agenda()
    change(at("03-25", "15:00"))
    if is_canceled:
        api_request("DELETE", "/bookings/seminar")

    for _ in range(2):
        change(AFTERNOON)
        assert agenda() == expected


@pytest.mark.usefixtures("booked_again")
def test_start_on_the_last_day_of_a_part_adds_no_past_meeting(change, travel, agenda):
    change(at("03-25", "15:00"))
    expected = agenda()
    travel("03-18T15:00")

    assert (change(AFTERNOON).status_code, agenda()) == (200, expected)


@pytest.mark.usefixtures("seminar")
def test_repeat_of_a_request_that_ended_a_series_does_not_book_it_again(change, travel, agenda):
    travel("03-18T12:00")

    for _ in range(2):
        assert (change(AFTERNOON, until="2030-03-18").status_code, agenda()) == (200, HELD)


@pytest.mark.usefixtures("seminar")
def test_later_hour_after_a_cancellation_counts_if_the_part_is_older(change, travel, api_request, agenda):
    travel("03-18T12:00")
    change(FIRST, ANN, RED)
    api_request("DELETE", "/bookings/seminar")

    assert (change(AFTERNOON).status_code, agenda()[2:4]) == (201, ["03-18T10:00", "03-18T15:00"])


@pytest.mark.usefixtures("begun")
def test_delete_event_keeps_the_past_and_cancels_the_replacements(move, agenda):
    move("04-01", at("04-02"))

    part = call_json("delete_event", "seminar", "--yes")["earlier_part"]

    assert (part["title"], agenda()) == ("Interview", HELD)
    assert (call("delete_event", part["id"], "--yes").out, agenda()) == ("deleted Interview\n", [])


@pytest.mark.usefixtures("begun")
def test_delete_event_says_where_the_title_stays(api_request):
    output = call("delete_event", "seminar", "--yes").out

    [part] = api_request("GET", "/bookings?start=2030-01-01").json()["results"]
    assert f"The begun meetings and the title stay in {part['id']}." in output


def test_delete_event_reaches_the_replacements_of_a_series_that_has_ended(change, move, agenda):
    change(until="2030-03-04")
    move("03-04", at("03-05"))

    assert ([call("delete_event", "seminar", "--yes").code for _ in range(2)], agenda()) == ([0, 1], [])


def test_links_of_expired_bookings_are_dropped_by_the_next_change(seminar, change, move, travel, settings, read):
    move("03-04", at("03-05"))
    for now, attendees in {"03-12T12:00": (ANN, RED), "03-19T12:00": (ANN, BEN)}.items():
        travel(now)
        change(FIRST, *attendees)
    for booking_id in ("moved", *read()["earlier_parts"]):
        django_redis.get_redis_connection().delete(keys.event(booking_event_id(booking_id)))
    settings.BOOKING_DAYS = 30
    travel("04-20T12:00")

    def count_links(title):
        assert change(title=title).json()["start"] == "2030-03-25T10:00:00+01:00"
        return len(store.get(booking_event_id("seminar")).event.links)

    assert [count_links("Interview"), count_links("Course"), count_links("Course")] == [3, 1, 1]
