"""GET and POST /suggestions in the format text/calendar."""

import json
from datetime import UTC, datetime
from typing import Any
from urllib.parse import unquote

import pytest

from suggestion_service import formatting
from tests.support.api.problems import CONTENT_TYPE, assert_problem
from tests.support.calendars import ical_parsers
from tests.support.scheduling.queries import FUTURE_WEEK, put_resource
from tests.support.system.commands import run
from tests.support.system.servers import Service
from tests.support.users.factories import ALWAYS, StoreUser

ICS = "text/calendar"
# On the first Sunday, DST in Berlin repeats the hour from 2 to 3.
AUTUMN = {"start": "2037-10-25", "end": "2037-10-27", "timezone": "Europe/Berlin", "limit": 50}


@pytest.fixture
def two_attendees(store_user: StoreUser, availability: Service) -> list[str]:
    """Return two attendees who can meet on Monday from 9 to 11."""
    return [store_user("ann", "monday 09-12"), store_user("bob", "monday 08-11")]


def events(text: str) -> list[Any]:
    """Return the events of a calendar file."""
    actual: list[Any] = ical_parsers.parse_calendar(text).vevent_list
    return actual


def attendee_roles(event: Any) -> dict[str, str]:
    """Return the role of each attendee."""
    return {unquote(item.value): item.params["ROLE"][0] for item in getattr(event, "attendee_list", [])}


def test_suggestion_is_an_event_that_other_programs_read(two_attendees, client):
    before = datetime.now(UTC).replace(microsecond=0)

    response = client.get(
        "/suggestions", {"attendees": two_attendees, "timezone": "Europe/Berlin", "format": "ics", **FUTURE_WEEK}
    )

    assert response.status_code == 200
    assert response["Content-Type"] == "text/calendar; charset=utf-8"
    assert response["Content-Disposition"] == 'attachment; filename="meeting-2037-11-23.ics"'
    assert "Accept" in response["Vary"]
    (event,) = events(response.text)
    assert "DTSTART:20371123T090000Z\r\n" in response.text  # calendar apps convert UTC to their user's time zone
    assert "DTEND:20371123T100000Z\r\n" in response.text
    assert "VTIMEZONE" not in response.text
    assert before <= event.dtstamp.value <= datetime.now(UTC)
    assert event.summary.value == "Meeting with Ann and Bob"
    # Attendees without an organizer are malformed (RFC 5545, section 3.8.4.3).
    assert attendee_roles(event) == {}
    assert not hasattr(event, "organizer")


def test_index_picks_one_suggestion(two_attendees, client):
    query: dict[str, Any] = {"attendees": two_attendees, "limit": 2, "format": "ics", **FUTURE_WEEK}

    both = events(client.get("/suggestions", query).text)
    second = events(client.get("/suggestions", {**query, "index": 1}).text)
    none = client.get("/suggestions", {**query, "index": 2})

    assert [event.uid.value for event in second] == [both[1].uid.value]
    assert_problem(none, 404, "There is no suggestion 2. There are 2")


@pytest.mark.parametrize("method", ["get", "post"])
def test_organizer_sends_an_invitation(two_attendees, client, method):
    query = {
        "attendees": two_attendees,
        "title": "Lunch, at noon; \u00fcber\\all",
        "organizer": two_attendees[1].upper(),
        **FUTURE_WEEK,
    }

    response = getattr(client, method)("/suggestions", query, format="json", headers={"Accept": ICS})

    (event,) = events(response.text)
    assert "METHOD:REQUEST\r\n" in response.text
    assert event.summary.value == "Lunch, at noon; \u00fcber\\all"
    assert event.organizer.value == f"mailto:{two_attendees[1]}"
    assert attendee_roles(event) == {f"mailto:{email}": "REQ-PARTICIPANT" for email in two_attendees}
    participation = {item.value: (item.params["PARTSTAT"], item.params.get("RSVP")) for item in event.attendee_list}
    assert participation == {
        f"mailto:{two_attendees[0]}": (["NEEDS-ACTION"], ["TRUE"]),
        f"mailto:{two_attendees[1]}": (["ACCEPTED"], None),
    }


def test_several_suggestions_are_not_an_invitation(two_attendees, client):
    response = client.get(
        "/suggestions",
        {"attendees": two_attendees, "organizer": two_attendees[0], "limit": 2, "format": "ics", **FUTURE_WEEK},
    )

    assert response.text.count("BEGIN:VEVENT") == 2
    assert "METHOD:" not in response.text
    assert response["Content-Disposition"] == 'attachment; filename="suggestions.ics"'


@pytest.mark.parametrize(
    ("names", "title"),
    [
        (["Ben"], "Meeting with Ben"),
        (["Ben", "Cleo", "Dan"], "Meeting with Ben, Cleo and Dan"),
        (["Ben", "Cleo", "Dan", "Eve", "Finn", "Gus"], "Meeting with Ben, Cleo, Dan and 3 others"),
        (["B" * 100, "C" * 100, "Dan"], f"Meeting with {'B' * 100}, …"),
    ],
)
def test_title_names_up_to_four_attendees(names, title):
    assert formatting.format_title(names) == title


@pytest.mark.parametrize(
    ("extra", "errors"),
    [
        ({"organizer": "eve@example.org"}, [("organizer", "no_attendee")]),
        ({"organizer": "eve"}, [("organizer", "invalid")]),
        ({"attendees": ["ann"], "organizer": "eve@example.org"}, [("attendees[0]", "invalid")]),
        ({"title": ""}, [("title", "blank")]),
        ({"title": "x" * 201}, [("title", "max_length")]),
        ({"title": "a\r\nATTENDEE:mailto:eve@example.org"}, [("title", "unprintable")]),
    ],
)
def test_bad_title_or_organizer_returns_400(client, extra, errors):
    response = client.post("/suggestions", {"attendees": ["ann@example.org"], **extra}, format="json")

    assert response.status_code == 400
    assert [(error["field"], error["code"]) for error in response.json()["errors"]] == errors


def test_post_returns_an_event_for_each_suggestion(two_attendees, client):
    query = {"attendees": two_attendees, "limit": 5, "step": 30, **FUTURE_WEEK}

    response = client.post("/suggestions", query, format="json", headers={"Accept": ICS})

    expected = client.post("/suggestions", query, format="json").json()["suggestions"]
    assert len(expected) == 3
    assert [(item.dtstart.value.isoformat(), item.dtend.value.isoformat()) for item in events(response.text)] == [
        (item["start"], item["end"]) for item in expected
    ]
    assert "TZID=" not in response.text


def test_uid_depends_on_the_attendees_and_the_time(two_attendees, client):
    def uids(**params: Any) -> list[str]:
        response = client.get("/suggestions", {"attendees": two_attendees, "format": "ics", **FUTURE_WEEK, **params})
        return [event.uid.value for event in events(response.text)]

    first, second = uids(limit=2)
    assert first != second
    assert uids() == uids(timezone="Asia/Kathmandu") == uids(names="false") == [first]
    assert uids(prefer="last") == [second]
    assert uids(duration=30) != [first]
    assert uids(attendees=two_attendees[:1], start="2037-11-23T09:00:00Z") != [first]


def test_event_names_optional_and_missing_attendees(two_attendees, store_user, client):
    guest = store_user("o'neil+a/b%", "monday 11-12")
    query: dict[str, Any] = {
        "attendees": two_attendees,
        "optional_attendees": guest,
        "organizer": guest,
        "min_attendees": 1,
        "prefer": "last",
        **FUTURE_WEEK,
    }

    (event,) = events(client.get("/suggestions", {**query, "format": "ics"}).text)

    assert attendee_roles(event) == {f"mailto:{email}": "REQ-PARTICIPANT" for email in two_attendees} | {
        f"mailto:{guest}": "OPT-PARTICIPANT"
    }
    assert event.summary.value == "Meeting with Ann"
    assert event.description.value == "Not free: bob@example.org"


def test_names_false_omits_all_attendees(two_attendees, client):
    response = client.get(
        "/suggestions",
        {"attendees": two_attendees, "organizer": two_attendees[0], "names": "false", "format": "ics", **FUTURE_WEEK},
    )

    assert attendee_roles(*events(response.text)) == {}
    assert "@" not in response.text


def test_calendar_without_suggestions_gives_the_reason(two_attendees, store_user, client):
    query: dict[str, Any] = {
        "attendees": [*two_attendees, store_user("cyd", "monday 20-21")],
        "format": "ics",
        **FUTURE_WEEK,
    }

    apart = ical_parsers.parse_calendar(client.get("/suggestions", query).text)
    short = ical_parsers.parse_calendar(
        client.get("/suggestions", {**query, "attendees": two_attendees, "duration": 600}).text
    )

    assert not hasattr(apart, "vevent")
    assert apart.x_w2meet_empty_reason.value == "no_overlap"
    assert short.x_w2meet_empty_reason.value == "too_short"


def test_times_are_right_in_an_hour_that_dst_repeats(store_user, availability, client):
    query: dict[str, Any] = {"attendees": store_user("ann", *ALWAYS), **AUTUMN}
    expected = client.get("/suggestions", query).json()["suggestions"]

    text = client.get("/suggestions", {**query, "format": "ics"}).text

    for event, suggestion in zip(events(text), expected, strict=True):
        for side, name in ((event.dtstart, "start"), (event.dtend, "end")):
            assert side.value == datetime.fromisoformat(suggestion[name])


@pytest.mark.long
def test_calendar_with_too_many_names_returns_400(store_user, availability, client):
    many = [f"user{number}@example.org" for number in range(201)]
    lines = [json.dumps({"email": email, "name": "Somebody", "week": "f" * 42}) for email in many]
    assert run("user_service", "import_users", "-", stdin="\n".join(lines)).code == 0
    query = {"attendees": many, "organizer": many[0], "names": True, "limit": 50, **FUTURE_WEEK}

    rejected = client.post("/suggestions?format=ics", query, format="json")
    subset = client.post("/suggestions?format=ics", query | {"limit": 49}, format="json")

    assert (rejected.status_code, rejected["Content-Type"]) == (400, CONTENT_TYPE)
    assert rejected.json()["type"].endswith("too-many-names")
    assert subset.text.count("ROLE=REQ-PARTICIPANT") == 201 * 49
    del query["organizer"]
    assert client.post("/suggestions?format=ics", query, format="json").text.count("BEGIN:VEVENT") == 50


def test_series_lists_the_dates_that_each_attendee_misses(two_attendees, store_user, users, client):
    ann, bob = two_attendees
    cy, never = store_user("cy", "monday 09-12"), store_user("never")
    for email, day in [(bob, "07"), (cy, "14"), (cy, "28"), (ann, "21"), (bob, "21"), (cy, "21")]:
        put_resource(users, email, f"overrides/2030-01-{day}", {"intervals": []})
    query = {"attendees": [ann, bob, cy, never], "repeat": "weekly", "start": "2030-01-07", "end": "2030-02-05"}

    (event,) = events(client.get("/suggestions", {**query, "format": "ics"}).text)

    assert event.description.value.splitlines() == [
        f"Not free: {never}",
        f"{bob} misses: 2030-01-07",
        f"{cy} misses: 2030-01-14, 2030-01-28",
    ]
    assert "@" not in client.get("/suggestions", {**query, "format": "ics", "names": "false"}).text


@pytest.mark.long
def test_file_with_too_many_missed_dates_counts_who_misses_some(two_attendees, client):
    visitors = [f"user{number}@example.org" for number in range(200)]
    fields = {"name": "Somebody", "week": "0" * 42, "overrides": {"2030-01-07": "ffffff"}}
    lines = [json.dumps({"email": email, **fields}) for email in visitors]
    assert run("user_service", "import_users", "-", stdin="\n".join(lines)).code == 0
    query = {"attendees": two_attendees + visitors, "names": True, "repeat": "weekly", "start": "2030-01-07"}

    year, half_year = (
        client.post("/suggestions?format=ics", query | {"end": end}, format="json")
        for end in ("2031-01-01", "2030-07-01")
    )

    assert events(year.text)[0].description.value == "Attendees who miss some dates: 200"
    assert events(half_year.text)[0].description.value.count("2030-") == 200 * 24


@pytest.mark.parametrize("params", [{"format": "ics"}, {}])
def test_errors_stay_json_when_a_calendar_was_requested(client, params):
    response = client.get("/suggestions", {"attendees": "ann", **params}, headers={"Accept": ICS})

    assert (response.status_code, response["Content-Type"]) == (400, CONTENT_TYPE)
    assert response.json()["errors"][0]["field"] == "attendees[0]"
