"""The command list_meetings without an email."""

import json
from typing import Any

import pytest

from tests.support.meetings.events import ANN, BEN, MONDAY, RED, hour
from tests.support.system.commands import call

ON_MONDAY = ("--from", "2030-01-07")


def list_lines(*arguments: str) -> list[list[str]]:
    result = call("list_meetings", *arguments)
    assert result.code == 0, result.err
    return [line.split("\t") for line in result.out.splitlines()]


@pytest.fixture(autouse=True)
def names(api_request: Any, book: Any) -> None:
    for email, name in {ANN: "Ann Lee", BEN: "Ben Ode", RED: "Red Room"}.items():
        assert api_request("PATCH", f"/users/{email}", {"name": name}).status_code == 200


def test_sheet_has_each_meeting_once_and_no_credential(
    api_request: Any, book: Any, create_event: Any, answer: Any
) -> None:
    book("visit-1", hour(9), ANN, BEN, RED, place="Hall 2")
    poll = create_event(**MONDAY)
    api_request("PUT", f"{poll.path}/people/Benny", {"email": BEN})
    answer(poll, "Gus", {"date": "2030-01-07", "start": "09:00", "end": "18:00"})
    api_request("PUT", f"{poll.path}/slot", hour(12), poll.key)
    api_request("PUT", f"/users/{BEN}/overrides/2030-01-07", {"intervals": []})
    options = (*ON_MONDAY, "--timezone", "Europe/Berlin")

    assert list_lines(*options) == [
        ["time in Europe/Berlin", "title", "place", "attendees", "id", "not free"],
        [
            "Mon 2030-01-07 10:00-11:00",
            "Interview",
            "Hall 2",
            "Ann Lee, Ben Ode, Red Room",
            "visit-1",
            "Ben Ode: a day off or changed hours",
        ],
        ["Mon 2030-01-07 13:00-14:00", "Team lunch", "-", "Benny, Gus", "-", "Benny: a day off or changed hours"],
    ]
    output = call("list_meetings", *options, "--json").out
    assert poll.path.rpartition("/")[2] not in output
    assert json.loads(output)["results"][1] == {
        "start": "2030-01-07T13:00:00+01:00",
        "end": "2030-01-07T14:00:00+01:00",
        "title": "Team lunch",
        "place": None,
        "kind": "poll",
        "id": None,
        "names": ["Benny", "Gus"],
        "emails": [BEN, None],
        "conflicts": [{"name": "Benny", "email": BEN, "because": "date"}],
    }


def test_list_of_one_user_has_the_place(book: Any) -> None:
    book("one", hour(9), place="Hall 2")

    assert [line[3] for line in list_lines(ANN)] == ["place", "Hall 2"]
    assert json.loads(call("list_meetings", ANN, "--json").out)["results"][0]["place"] == "Hall 2"


def test_namesakes_have_their_email_even_in_different_meetings(api_request: Any, book: Any) -> None:
    api_request("PATCH", f"/users/{BEN}", {"name": "Ann Lee"})
    book("one", hour(9), ANN, RED)
    book("two", hour(10), BEN)
    api_request("PUT", f"/users/{BEN}/overrides/2030-01-07", {"intervals": []})

    assert [line[3:] for line in list_lines(*ON_MONDAY)[1:]] == [
        [f"Ann Lee ({ANN}), Red Room", "one", "-"],
        [f"Ann Lee ({BEN})", "two", f"Ann Lee ({BEN}): a day off or changed hours"],
    ]


def test_period_is_today_unless_it_is_given(book: Any, time_machine: Any) -> None:
    book("lesson", hour(9), repeat="weekly", until="2030-01-28", skipped=["2030-01-21"])
    time_machine.move_to("2030-01-14T20:00Z")

    def list_dates(*arguments: str) -> list[str]:
        return [time[4:14] for time, *_ in list_lines(*arguments)[1:]]

    assert list_dates() == ["2030-01-14"]
    assert list_dates("--timezone", "Asia/Tokyo") == []
    assert list_dates("--to", "2030-01-28") == ["2030-01-14", "2030-01-28"]
    assert list_dates(*ON_MONDAY, "--to", "2030-01-27") == ["2030-01-07", "2030-01-14"]
    assert list_dates(ANN, "--from", "2030-01-15", "--to", "2030-01-27") == []
    assert list_lines(ANN, "--timezone", "America/New_York")[1][0] == "Mon 2030-01-14 04:00-05:00"


def test_time_zone_is_the_one_that_the_users_share(api_request: Any, book: Any) -> None:
    book("one", hour(9))
    headers = []
    for email in (ANN, BEN):
        api_request("PATCH", f"/users/{email}", {"timezone": "Europe/Berlin"})
        headers.append(list_lines(*ON_MONDAY)[0][0])

    assert headers == ["time in UTC", "time in Europe/Berlin"]


def test_all_day_meeting_is_one_line_on_its_date(api_request: Any, create_event: Any) -> None:
    api_request("PATCH", f"/users/{BEN}", {"timezone": "Pacific/Auckland"})
    poll = create_event(timezone="UTC", dates=["2030-01-07"], start="00:00", end="24:00", duration=1440)
    for name, email in {"Ann": ANN, "Ben": BEN}.items():
        api_request("PUT", f"{poll.path}/people/{name}", {"email": email})
    slot = {"start": "2030-01-07T00:00Z", "end": "2030-01-08T00:00Z"}
    assert api_request("PUT", f"{poll.path}/slot", slot, poll.key).status_code == 200
    api_request("PUT", f"/users/{BEN}/overrides/2030-01-07", {"intervals": []})

    assert list_lines("--from", "2030-01-06", "--to", "2030-01-08", "--timezone", "America/Los_Angeles")[1:] == [
        [
            "Mon 2030-01-07 00:00 to Tue 2030-01-08 00:00",
            "Team lunch",
            "-",
            "Ann, Ben",
            "-",
            "Ben: a day off or changed hours",
        ]
    ]


def test_booking_that_lost_an_attendee_is_marked(book: Any) -> None:
    book("one", hour(9))
    call("delete_user", BEN, "--yes")

    assert list_lines(*ON_MONDAY)[1][3:] == ["Ann Lee", "one", "a deleted attendee"]


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ((*ON_MONDAY, "--to", "2030-01-06"), "--to must not be before the first date, 2030-01-07."),
        (("--timezone", "Mars/Olympus"), "timezone: "),
        (("--from", "Monday"), "from: "),
    ],
)
def test_invalid_period_is_rejected(arguments: tuple[str, ...], message: str) -> None:
    result = call("list_meetings", *arguments)

    assert (bool(result.code), result.out) == (True, "")
    assert message in result.err
