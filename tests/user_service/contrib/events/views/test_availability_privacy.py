"""What the link of an event and its organizer can find out about users who answer with their availability."""

import json
import re
from datetime import UTC, datetime, timedelta
from typing import Any

import django_redis
import pytest
import time_machine
from django.test import Client

from common.domain.timezones import EPOCH, MINUTE
from tests.support.calendars.calendar_files import calendar
from tests.support.meetings.events import CreatedEvent
from tests.support.pages.parsing import read_form
from user_service.contrib.calendars.models import DAYS_AHEAD

ANN = "ann@example.org"
ALL_DAY = {"start": "00:00", "end": "24:00"}
EVERY_DAY = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"]


@pytest.fixture
def ann(create_user: Any, api_request: Any) -> str:
    """Ann Lee is free every day until 17:00 in Tokyo, but for two appointments and a day off."""
    week = {"intervals": [{"day": day, "start": "00:00", "end": "17:00"} for day in EVERY_DAY]}
    create_user(ANN, name="Ann Lee", timezone="Asia/Tokyo", availability=week)
    intervals = [
        {"start": "2030-01-08T02:00:00Z", "end": "2030-01-08T02:20:00Z"},
        {"start": "2030-01-20T02:00:00Z", "end": "2030-01-20T03:00:00Z"},
    ]
    saved = api_request("PUT", f"/users/{ANN}/calendars/work", {"kind": "busy", "intervals": intervals})
    assert saved.status_code == 201, saved.content
    assert api_request("PUT", f"/users/{ANN}/overrides/2030-01-09", {"intervals": []}).status_code == 201
    return ANN


def query_event(api_request: Any, event: CreatedEvent, **window: Any) -> Any:
    """Query the event with only its link."""
    response = api_request("POST", "/events/query", {"event": event.path.rpartition("/")[2], **window})
    assert response.status_code == 200, response.content
    return response.json()


def free(result: Any, name: str = "Nick") -> list[str]:
    """Return the quarters of the event in which a participant is free, in UTC."""
    busy = {minute for start, end in result["busy"][name] for minute in range(start, end)}
    minutes = [minute for start, end in result["hours"] for minute in range(start, end, 15)]
    return [f"{EPOCH + minute * MINUTE:%d %H:%M}" for minute in minutes if not busy & set(range(minute, minute + 15))]


@pytest.fixture
def event(create_event: Any, api_request: Any, ann: str) -> CreatedEvent:
    """An event of one hour on two days, which Ann answers with her availability, as Nick."""
    created: CreatedEvent = create_event(timezone="UTC", start="02:00", end="03:00")
    assert api_request("PUT", f"{created.path}/people/Nick", {"email": ann}).status_code == 201
    return created


def test_link_shows_only_when_somebody_is_free_in_the_hours_of_the_event(api_request: Any, event: CreatedEvent) -> None:
    result = query_event(api_request, event, start="2030-01-01", end="2030-03-31")

    assert free(result) == ["08 02:30", "08 02:45"]
    inside = range(result["hours"][0][0], result["hours"][-1][1] + 1)
    assert all(minute in inside for interval in result["busy"]["Nick"] for minute in interval)
    text = json.dumps(result)
    assert not any(secret in text for secret in ("Ann", "Lee", ANN, "Tokyo", "2030-01-09", "overrides", "unset"))


def test_reasons_for_being_busy_are_indistinguishable(api_request: Any, event: CreatedEvent, create_user: Any) -> None:
    """A day off, an appointment, a week without free time, and no week at all."""
    create_user("bob@example.org", availability={"intervals": []})
    create_user("cleo@example.org")
    for name in ("bob", "cleo"):
        assert api_request("PUT", f"{event.path}/people/{name}", {"email": f"{name}@example.org"}).status_code == 201
    whole = {"kind": "busy", "intervals": [{"start": "2030-01-08T00:00:00Z", "end": "2030-01-08T12:00:00Z"}]}
    assert api_request("PUT", f"/users/{ANN}/calendars/work", whole).status_code == 200

    result = query_event(api_request, event)

    assert {name: free(result, name) for name in result["busy"]} == {"Nick": [], "bob": [], "cleo": []}
    assert len({json.dumps(busy) for busy in result["busy"].values()}) == 1
    assert len({week for weeks in result["timezones"].values() for week in weeks.values()}) == 1


@pytest.mark.parametrize(
    "changes",
    [
        ALL_DAY,
        {"dates": [f"2030-01-{day:02}" for day in range(8, 30)]},
        {"timezone": "Asia/Kolkata"},
        {"other_hours": [{"date": "2030-01-08", "start": "01:00", "end": "09:00"}]},
        {"dates": None, "weekdays": EVERY_DAY, **ALL_DAY},
    ],
)
def test_organizer_cannot_read_more_by_adding_hours(api_request: Any, event: CreatedEvent, changes: Any) -> None:
    changes = {name: value for name, value in changes.items() if value}

    changed = api_request("PATCH", event.path, changes, event.key)

    assert changed.status_code == 200, changed.content
    assert changed.json()["people"][0]["unconfirmed"]
    window = {} if "dates" in changes else {"start": "2030-01-01", "end": "2030-01-31"}
    assert set(free(query_event(api_request, event, **window))) <= {"08 02:30", "08 02:45"}


def test_buffer_counts_no_meeting_outside_the_hours(api_request: Any, event: CreatedEvent) -> None:
    later = {"kind": "busy", "intervals": [{"start": "2030-01-08T03:00:00Z", "end": "2030-01-08T04:00:00Z"}]}
    assert api_request("PUT", f"/users/{ANN}/calendars/home", later).status_code == 201
    slot = {"start": "2030-01-08T02:40:00Z", "end": "2030-01-08T03:00:00Z", "if_free": ["Nick"]}

    scheduled = [
        api_request("PUT", f"{event.path}/slot", slot | {"buffer": minutes}, event.key) for minutes in (21, 20)
    ]

    assert [response.status_code for response in scheduled] == [409, 200]  # she is busy until 02:20


def test_added_hours_count_after_the_participant_answers_again(api_request: Any, event: CreatedEvent) -> None:
    api_request("PATCH", event.path, {"end": "04:00"}, event.key)
    before = free(query_event(api_request, event))

    assert api_request("PUT", f"{event.path}/people/Nick", {"email": ANN}, event.key).status_code == 200

    assert before == ["08 02:30", "08 02:45"]
    assert free(query_event(api_request, event)) == [*before, "08 03:00", "08 03:15", "08 03:30", "08 03:45"]
    assert not api_request("GET", event.path).json()["people"][0]["unconfirmed"]


def test_page_offers_to_answer_for_added_hours_too(api_request: Any, event: CreatedEvent) -> None:
    page, browser = event.path.replace("events", "event"), Client(HTTP_HOST="localhost")
    key = api_request("POST", f"{event.path}/people/Nick/key", key=event.key).json()["key"]
    browser.post(f"{page}/key", {"key": key})
    assert "This poll has new hours" not in browser.get(page).content.decode()
    api_request("PATCH", event.path, {"end": "04:00"}, event.key)
    assert "hasn’t seen all hours" in Client(HTTP_HOST="localhost").get(page).content.decode()

    shown = browser.get(page).content.decode()
    form = re.search(r'name="week" value="([^"]+)">Use my week for them too', shown)
    assert form
    saved = browser.post(page, {"name": "Nick", "before": "Nick", "timezone": "UTC", "week": form[1]})

    assert saved.status_code == 302
    assert "This poll has new hours" not in browser.get(page).content.decode()


@pytest.mark.parametrize("button", [{"week": ANN}, {}])
def test_stale_page_answers_only_for_the_hours_that_it_showed(
    api_request: Any, event: CreatedEvent, button: Any
) -> None:
    """The organizer adds hours while the page is open. They must not see more of the week for that."""
    page, browser = event.path.replace("events", "event"), Client(HTTP_HOST="localhost")
    key = api_request("POST", f"{event.path}/people/Nick/key", key=event.key).json()["key"]
    browser.post(f"{page}/key", {"key": key})
    form = {name: value for name, value in read_form(browser.get(page)).items() if name != "week"}
    api_request("PATCH", event.path, {"end": "04:00"}, event.key)

    browser.post(page, form | button)

    assert free(query_event(api_request, event)) == ["08 02:30", "08 02:45"]
    assert api_request("GET", event.path).json()["people"][0]["unconfirmed"]


@pytest.mark.parametrize("changes", [{"title": "Dinner"}, {"start": "02:15"}, {"dates": ["2030-01-08"]}])
def test_answer_stays_confirmed_if_no_hours_are_added(api_request: Any, event: CreatedEvent, changes: Any) -> None:
    assert not api_request("PATCH", event.path, changes, event.key).json()["people"][0]["unconfirmed"]
    assert free(query_event(api_request, event)) == ["08 02:30", "08 02:45"]


def test_answers_of_earlier_releases_keep_the_hours_that_the_event_had(api_request: Any, event: CreatedEvent) -> None:
    forget_hours(event)
    assert free(query_event(api_request, event)) == ["08 02:30", "08 02:45"]

    for end in ("04:00", "05:00"):
        assert api_request("PATCH", event.path, {"end": end}, event.key).json()["people"][0]["unconfirmed"]

    assert free(query_event(api_request, event)) == ["08 02:30", "08 02:45"]


def forget_hours(event: CreatedEvent) -> None:
    """Store the answer as release 1.2 did."""
    connection = django_redis.get_redis_connection()
    (key,) = connection.keys(f"event:*{event.path.rpartition('/')[2]}")
    response = json.loads(connection.hget(key, "person:nick"))
    del response["hours"]
    connection.hset(key, "person:nick", json.dumps(response | {"timezone": "Asia/Tokyo"}))


def test_event_on_weekdays_shows_a_week_until_the_horizon(api_request: Any, create_event: Any, ann: str) -> None:
    event = create_event(dates=None, weekdays=EVERY_DAY, timezone="UTC", start="04:00", end="04:15")
    assert api_request("PUT", f"{event.path}/people/Nick", {"email": ann}).status_code == 201

    with time_machine.travel(datetime(2030, 3, 4, 12, tzinfo=UTC), tick=False):
        limit = datetime.now(UTC).date() + timedelta(days=DAYS_AHEAD)
        last_days = [limit - timedelta(days=days) for days in (2, 1)]
        past = query_event(api_request, event, start="2030-02-20", end="2030-03-10")
        future = query_event(api_request, event, start=str(last_days[0]), end=str(limit + timedelta(days=5)))

    assert free(past) == [f"{day:02} 04:00" for day in range(4, 10)]
    assert free(future) == [f"{day:%d} 04:00" for day in last_days]


def test_incomplete_calendar_is_reported_without_its_owner_or_sync_time(
    api_request: Any, event: CreatedEvent, client: Any
) -> None:
    assert "calendars" not in query_event(api_request, event)
    uploaded = client.put(f"/users/{ANN}/calendars/home", calendar(), content_type="text/calendar")
    assert uploaded.json()["state"] == "waiting"

    result = query_event(api_request, event)

    assert result["calendars"] == {"/someone": [None, False, False, None]}
    assert result["partial"] == ["/someone"]


def test_only_the_events_own_reservation_is_excluded(api_request: Any, event: CreatedEvent) -> None:
    """Ann has an appointment of her own until 02:20, during the scheduled time."""
    slot = {"start": "2030-01-08T02:00:00Z", "end": "2030-01-08T03:00:00Z"}
    assert api_request("PUT", f"{event.path}/slot", slot | {"if_free": False}, event.key).status_code == 200

    assert free(query_event(api_request, event)) == ["08 02:30", "08 02:45"]


def test_overlapping_reservations_of_other_events_stay_busy(
    api_request: Any, event: CreatedEvent, create_event: Any
) -> None:
    other = create_event(timezone="UTC", start="02:00", end="03:00")
    assert api_request("PUT", f"{other.path}/people/Ann", {"email": ANN}).status_code == 201
    for target, start in ((event, "02:00"), (other, "02:45")):
        slot = {"start": f"2030-01-08T{start}:00Z", "end": "2030-01-08T03:00:00Z"}
        assert api_request("PUT", f"{target.path}/slot", slot | {"if_free": False}, target.key).status_code == 200

    assert free(query_event(api_request, event)) == ["08 02:30"]


def test_hours_that_an_organizer_saves_do_not_reveal_availability(
    api_request: Any, create_event: Any, ann: str
) -> None:
    event = create_event(timezone="UTC", start="02:00", end="03:00")
    key = api_request("PUT", f"{event.path}/people/Nick", {"intervals": []}).json()["key"]
    page, organizer, nick = event.path.replace("/events/", "/event/"), Client(), Client()
    for browser, browser_key in ((organizer, event.key), (nick, key)):
        assert browser.post(f"{page}/key", {"key": browser_key}).status_code == 302
    wider = {"asked": ["2030-01-08.ffffff", "2030-01-09.ffffff"], "free": ["2030-01-08.02"]}

    assert (
        organizer.post(f"{page}?person=Nick", read_form(organizer.get(f"{page}?person=Nick")) | wider).status_code
        == 302
    )
    assert nick.post(page, read_form(nick.get(page)) | {"confirmed_week": ann}).status_code == 302
    assert api_request("PATCH", event.path, {"end": "05:00"}, event.key).json()["people"][0]["unconfirmed"]

    assert free(query_event(api_request, event)) == ["08 02:30", "08 02:45"]
