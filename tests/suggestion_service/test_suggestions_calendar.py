"""GET and POST /suggestions in the format text/calendar."""

import json
from datetime import UTC, datetime
from typing import Any
from urllib.parse import unquote

import pytest

from suggestion_service import formatting
from tests.support import ical_parsers
from tests.support.commands import run
from tests.support.factories import ALWAYS, StoreUser
from tests.support.problems import CONTENT_TYPE, assert_problem
from tests.support.servers import Service

ICS = "text/calendar"
WEEK = {"start": "2026-11-23", "end": "2026-11-30"}
# On the first Sunday, clocks in Berlin repeat the hour from 2 to 3.
AUTUMN = {"start": "2026-10-25", "end": "2026-10-27", "timezone": "Europe/Berlin", "limit": 50}


@pytest.fixture
def two(store_user: StoreUser, availability: Service) -> list[str]:
    """Return two people who can meet on Monday from 9 to 11."""
    return [store_user("ann", "monday 09-12"), store_user("bob", "monday 08-11")]


def events(text: str) -> list[Any]:
    """Return the events of a calendar file."""
    found: list[Any] = ical_parsers.parse_calendar(text).vevent_list
    return found


def people(event: Any) -> dict[str, str]:
    """Return the role of each attendee."""
    return {unquote(one.value): one.params["ROLE"][0] for one in getattr(event, "attendee_list", [])}


def test_suggestion_is_an_event_that_other_programs_read(two, client):
    before = datetime.now(UTC).replace(microsecond=0)

    answer = client.get("/suggestions", {"attendees": two, "timezone": "Europe/Berlin", "format": "ics", **WEEK})

    assert answer.status_code == 200
    assert answer["Content-Type"] == "text/calendar; charset=utf-8"
    assert answer["Content-Disposition"] == 'attachment; filename="meeting-2026-11-23.ics"'
    assert "Accept" in answer["Vary"]
    (event,) = events(answer.text)
    assert "DTSTART:20261123T090000Z\r\n" in answer.text  # every program shows UTC by the clock of its user
    assert "DTEND:20261123T100000Z\r\n" in answer.text
    assert "VTIMEZONE" not in answer.text
    assert before <= event.dtstamp.value <= datetime.now(UTC)
    assert event.summary.value == "Meeting with Ann and Bob"
    # Attendees without an organizer are malformed (RFC 5545, section 3.8.4.3).
    assert people(event) == {}
    assert not hasattr(event, "organizer")


def test_index_picks_one_suggestion(two, client):
    question: dict[str, Any] = {"attendees": two, "limit": 2, "format": "ics", **WEEK}

    both = events(client.get("/suggestions", question).text)
    second = events(client.get("/suggestions", {**question, "index": 1}).text)
    none = client.get("/suggestions", {**question, "index": 2})

    assert [event.uid.value for event in second] == [both[1].uid.value]
    assert_problem(none, 404, "There is no suggestion 2. There are 2")


@pytest.mark.parametrize("method", ["get", "post"])
def test_organizer_sends_an_invitation(two, client, method):
    question = {"attendees": two, "title": "Lunch, at noon; \u00fcber\\all", "organizer": two[1].upper(), **WEEK}

    answer = getattr(client, method)("/suggestions", question, format="json", headers={"Accept": ICS})

    (event,) = events(answer.text)
    assert "METHOD:REQUEST\r\n" in answer.text
    assert event.summary.value == "Lunch, at noon; \u00fcber\\all"
    assert event.organizer.value == f"mailto:{two[1]}"
    assert people(event) == {f"mailto:{email}": "REQ-PARTICIPANT" for email in two}
    asked = {one.value: (one.params["PARTSTAT"], one.params.get("RSVP")) for one in event.attendee_list}
    assert asked == {f"mailto:{two[0]}": (["NEEDS-ACTION"], ["TRUE"]), f"mailto:{two[1]}": (["ACCEPTED"], None)}


def test_several_suggestions_are_not_an_invitation(two, client):
    answer = client.get("/suggestions", {"attendees": two, "organizer": two[0], "limit": 2, "format": "ics", **WEEK})

    assert answer.text.count("BEGIN:VEVENT") == 2
    assert "METHOD:" not in answer.text
    assert answer["Content-Disposition"] == 'attachment; filename="suggestions.ics"'


@pytest.mark.parametrize(
    ("names", "title"),
    [
        (["Ben"], "Meeting with Ben"),
        (["Ben", "Cleo", "Dan"], "Meeting with Ben, Cleo and Dan"),
        (["Ben", "Cleo", "Dan", "Eve", "Finn", "Gus"], "Meeting with Ben, Cleo, Dan and 3 others"),
        (["B" * 100, "C" * 100, "Dan"], f"Meeting with {'B' * 100}, …"),
    ],
)
def test_title_names_up_to_four_people(names, title):
    assert formatting.format_title(names) == title


@pytest.mark.parametrize(
    ("more", "faults"),
    [
        ({"organizer": "eve@example.org"}, [("organizer", "no_attendee")]),
        ({"organizer": "eve"}, [("organizer", "invalid")]),
        ({"attendees": ["ann"], "organizer": "eve@example.org"}, [("attendees[0]", "invalid")]),
        ({"title": ""}, [("title", "blank")]),
        ({"title": "x" * 201}, [("title", "max_length")]),
        ({"title": "a\r\nATTENDEE:mailto:eve@example.org"}, [("title", "unprintable")]),
    ],
)
def test_bad_title_or_organizer_returns_400(client, more, faults):
    answer = client.post("/suggestions", {"attendees": ["ann@example.org"], **more}, format="json")

    assert answer.status_code == 400
    assert [(fault["field"], fault["code"]) for fault in answer.json()["errors"]] == faults


def test_post_returns_an_event_for_each_suggestion(two, client):
    question = {"attendees": two, "limit": 5, "step": 30, **WEEK}

    answer = client.post("/suggestions", question, format="json", headers={"Accept": ICS})

    expected = client.post("/suggestions", question, format="json").json()["suggestions"]
    assert len(expected) == 3
    assert [(one.dtstart.value.isoformat(), one.dtend.value.isoformat()) for one in events(answer.text)] == [
        (one["start"], one["end"]) for one in expected
    ]
    assert "TZID=" not in answer.text


def test_uid_depends_on_the_people_and_the_time(two, client):
    def uids(**parameters: Any) -> list[str]:
        answer = client.get("/suggestions", {"attendees": two, "format": "ics", **WEEK, **parameters})
        return [event.uid.value for event in events(answer.text)]

    first, second = uids(limit=2)
    assert first != second
    assert uids() == uids(timezone="Asia/Kathmandu") == uids(names="false") == [first]
    assert uids(prefer="last") == [second]
    assert uids(duration=30) != [first]
    assert uids(attendees=two[:1], start="2026-11-23T09:00:00Z") != [first]


def test_event_names_optional_and_missing_people(two, store_user, client):
    guest = store_user("o'neil+a/b%", "monday 11-12")
    question: dict[str, Any] = {
        "attendees": two,
        "optional_attendees": guest,
        "organizer": guest,
        "min_attendees": 1,
        "prefer": "last",
        **WEEK,
    }

    (event,) = events(client.get("/suggestions", {**question, "format": "ics"}).text)

    assert people(event) == {f"mailto:{email}": "REQ-PARTICIPANT" for email in two} | {
        f"mailto:{guest}": "OPT-PARTICIPANT"
    }
    assert event.summary.value == "Meeting with Ann"
    assert event.description.value == "Not free: bob@example.org"


def test_names_false_leaves_out_all_people(two, client):
    answer = client.get(
        "/suggestions", {"attendees": two, "organizer": two[0], "names": "false", "format": "ics", **WEEK}
    )

    assert people(*events(answer.text)) == {}
    assert "@" not in answer.text


def test_calendar_without_suggestions_gives_the_reason(two, store_user, client):
    question: dict[str, Any] = {"attendees": [*two, store_user("cyd", "monday 20-21")], "format": "ics", **WEEK}

    apart = ical_parsers.parse_calendar(client.get("/suggestions", question).text)
    short = ical_parsers.parse_calendar(
        client.get("/suggestions", {**question, "attendees": two, "duration": 600}).text
    )

    assert not hasattr(apart, "vevent")
    assert apart.x_w2meet_empty_reason.value == "no_overlap"
    assert short.x_w2meet_empty_reason.value == "too_short"


def test_times_are_right_in_an_hour_that_the_clock_repeats(store_user, availability, client):
    question: dict[str, Any] = {"attendees": store_user("ann", *ALWAYS), **AUTUMN}
    expected = client.get("/suggestions", question).json()["suggestions"]

    text = client.get("/suggestions", {**question, "format": "ics"}).text

    for event, suggestion in zip(events(text), expected, strict=True):
        for side, name in ((event.dtstart, "start"), (event.dtend, "end")):
            assert side.value == datetime.fromisoformat(suggestion[name])


@pytest.mark.long
def test_calendar_with_too_many_names_returns_400(store_user, availability, client):
    many = [f"user{number}@example.org" for number in range(201)]
    lines = [json.dumps({"email": email, "name": "Somebody", "week": "f" * 42}) for email in many]
    assert run("user_service", "import_users", "-", stdin="\n".join(lines)).code == 0
    question = {"attendees": many, "organizer": many[0], "names": True, "limit": 50, **WEEK}

    refused = client.post("/suggestions?format=ics", question, format="json")
    fewer = client.post("/suggestions?format=ics", question | {"limit": 49}, format="json")

    assert (refused.status_code, refused["Content-Type"]) == (400, CONTENT_TYPE)
    assert refused.json()["type"].endswith("too-many-names")
    assert fewer.text.count("ROLE=REQ-PARTICIPANT") == 201 * 49
    del question["organizer"]
    assert client.post("/suggestions?format=ics", question, format="json").text.count("BEGIN:VEVENT") == 50


@pytest.mark.parametrize("asked", [{"format": "ics"}, {}])
def test_errors_stay_json_when_a_calendar_was_requested(client, asked):
    answer = client.get("/suggestions", {"attendees": "ann", **asked}, headers={"Accept": ICS})

    assert (answer.status_code, answer["Content-Type"]) == (400, CONTENT_TYPE)
    assert answer.json()["errors"][0]["field"] == "attendees[0]"
