"""What the link of an event and its organizer can find out about users who answer with their stored week."""

import json
import re
from datetime import UTC, datetime, timedelta
from typing import Any

import django_redis
import pytest
import time_machine
from django.test import Client

from common.domain.timezones import EPOCH, MINUTE
from tests.support.calendar_files import calendar
from tests.support.pages import read_form
from tests.user_service.contrib.conftest import Lunch

ANN = "ann@example.org"
ALL_DAY = {"start": "00:00", "end": "24:00"}
EVERY_DAY = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"]


@pytest.fixture
def ann(create_user: Any, call: Any) -> str:
    """Ann Lee is free every day until 17:00 in Tokyo, but for two appointments and a day off."""
    week = {"intervals": [{"day": day, "start": "00:00", "end": "17:00"} for day in EVERY_DAY]}
    create_user(ANN, name="Ann Lee", timezone="Asia/Tokyo", availability=week)
    intervals = [
        {"start": "2030-01-08T02:00:00Z", "end": "2030-01-08T02:20:00Z"},
        {"start": "2030-01-20T02:00:00Z", "end": "2030-01-20T03:00:00Z"},
    ]
    saved = call("PUT", f"/users/{ANN}/calendars/work", {"kind": "busy", "intervals": intervals})
    assert saved.status_code == 201, saved.content
    assert call("PUT", f"/users/{ANN}/overrides/2030-01-09", {"intervals": []}).status_code == 201
    return ANN


def ask(call: Any, event: Lunch, **window: Any) -> Any:
    """Ask as anyone does who has the link."""
    answer = call("POST", "/events/query", {"event": event.path.rpartition("/")[2], **window})
    assert answer.status_code == 200, answer.content
    return answer.json()


def free(group: Any, name: str = "Nick") -> list[str]:
    """Return the quarters of the event in which a person is free, in UTC."""
    busy = {minute for start, end in group["busy"][name] for minute in range(start, end)}
    minutes = [minute for start, end in group["hours"] for minute in range(start, end, 15)]
    return [f"{EPOCH + minute * MINUTE:%d %H:%M}" for minute in minutes if not busy & set(range(minute, minute + 15))]


@pytest.fixture
def event(make: Any, call: Any, ann: str) -> Lunch:
    """An event of one hour on two days, which Ann answers with her week, as Nick."""
    found: Lunch = make(timezone="UTC", start="02:00", end="03:00")
    assert call("PUT", f"{found.path}/people/Nick", {"email": ann}).status_code == 201
    return found


def test_link_shows_only_when_somebody_is_free_in_the_hours_of_the_event(call: Any, event: Lunch) -> None:
    group = ask(call, event, start="2030-01-01", end="2030-03-31")

    assert free(group) == ["08 02:30", "08 02:45"]
    inside = range(group["hours"][0][0], group["hours"][-1][1] + 1)
    assert all(minute in inside for interval in group["busy"]["Nick"] for minute in interval)
    text = json.dumps(group)
    assert not any(secret in text for secret in ("Ann", "Lee", ANN, "Tokyo", "2030-01-09", "overrides", "unset"))


def test_reasons_look_alike(call: Any, event: Lunch, create_user: Any) -> None:
    """A day off, an appointment, a week without free time, and no week at all."""
    create_user("bob@example.org", availability={"intervals": []})
    create_user("cleo@example.org")
    for name in ("bob", "cleo"):
        assert call("PUT", f"{event.path}/people/{name}", {"email": f"{name}@example.org"}).status_code == 201
    whole = {"kind": "busy", "intervals": [{"start": "2030-01-08T00:00:00Z", "end": "2030-01-08T12:00:00Z"}]}
    assert call("PUT", f"/users/{ANN}/calendars/work", whole).status_code == 200

    group = ask(call, event)

    assert {name: free(group, name) for name in group["busy"]} == {"Nick": [], "bob": [], "cleo": []}
    assert len({json.dumps(busy) for busy in group["busy"].values()}) == 1
    assert len({week for weeks in group["timezones"].values() for week in weeks.values()}) == 1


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
def test_organizer_cannot_read_more_by_adding_hours(call: Any, event: Lunch, changes: Any) -> None:
    changes = {name: value for name, value in changes.items() if value}

    changed = call("PATCH", event.path, changes, event.key)

    assert changed.status_code == 200, changed.content
    assert changed.json()["people"][0]["unconfirmed"]
    window = {} if "dates" in changes else {"start": "2030-01-01", "end": "2030-01-31"}
    assert set(free(ask(call, event, **window))) <= {"08 02:30", "08 02:45"}


def test_buffer_counts_no_meeting_outside_the_hours(call: Any, event: Lunch) -> None:
    later = {"kind": "busy", "intervals": [{"start": "2030-01-08T03:00:00Z", "end": "2030-01-08T04:00:00Z"}]}
    assert call("PUT", f"/users/{ANN}/calendars/home", later).status_code == 201
    slot = {"start": "2030-01-08T02:40:00Z", "end": "2030-01-08T03:00:00Z", "if_free": ["Nick"]}

    agreed = [call("PUT", f"{event.path}/slot", slot | {"buffer": minutes}, event.key) for minutes in (21, 20)]

    assert [each.status_code for each in agreed] == [409, 200]  # she is busy until 02:20


def test_added_hours_count_after_the_person_has_saved_again(call: Any, event: Lunch) -> None:
    call("PATCH", event.path, {"end": "04:00"}, event.key)
    before = free(ask(call, event))

    assert call("PUT", f"{event.path}/people/Nick", {"email": ANN}, event.key).status_code == 200

    assert before == ["08 02:30", "08 02:45"]
    assert free(ask(call, event)) == [*before, "08 03:00", "08 03:15", "08 03:30", "08 03:45"]
    assert not call("GET", event.path).json()["people"][0]["unconfirmed"]


def test_page_offers_to_answer_for_added_hours_too(call: Any, event: Lunch) -> None:
    page, browser = event.path.replace("events", "event"), Client(HTTP_HOST="localhost")
    key = call("POST", f"{event.path}/people/Nick/key", key=event.key).json()["key"]
    browser.post(f"{page}/key", {"key": key})
    assert "new hours" not in browser.get(page).content.decode()
    call("PATCH", event.path, {"end": "04:00"}, event.key)
    assert "hasn’t seen all hours" in Client(HTTP_HOST="localhost").get(page).content.decode()

    shown = browser.get(page).content.decode()
    form = re.search(r'name="week" value="([^"]+)">Use my week for them too', shown)
    assert form
    saved = browser.post(page, {"name": "Nick", "before": "Nick", "timezone": "UTC", "week": form[1]})

    assert saved.status_code == 302
    assert "new hours" not in browser.get(page).content.decode()


@pytest.mark.parametrize("button", [{"week": ANN}, {}])
def test_an_old_page_answers_only_for_the_hours_that_it_showed(call: Any, event: Lunch, button: Any) -> None:
    """The organizer adds hours while the page is open. They must not see more of the week for that."""
    page, browser = event.path.replace("events", "event"), Client(HTTP_HOST="localhost")
    key = call("POST", f"{event.path}/people/Nick/key", key=event.key).json()["key"]
    browser.post(f"{page}/key", {"key": key})
    form = {name: value for name, value in read_form(browser.get(page)).items() if name != "week"}
    call("PATCH", event.path, {"end": "04:00"}, event.key)

    browser.post(page, form | button)

    assert free(ask(call, event)) == ["08 02:30", "08 02:45"]
    assert call("GET", event.path).json()["people"][0]["unconfirmed"]


@pytest.mark.parametrize("changes", [{"title": "Dinner"}, {"start": "02:15"}, {"dates": ["2030-01-08"]}])
def test_answer_stays_confirmed_if_no_hours_are_added(call: Any, event: Lunch, changes: Any) -> None:
    assert not call("PATCH", event.path, changes, event.key).json()["people"][0]["unconfirmed"]
    assert free(ask(call, event)) == ["08 02:30", "08 02:45"]


def test_answers_of_earlier_releases_keep_the_hours_that_the_event_had(call: Any, event: Lunch) -> None:
    forget_hours(event)
    assert free(ask(call, event)) == ["08 02:30", "08 02:45"]

    for end in ("04:00", "05:00"):
        assert call("PATCH", event.path, {"end": end}, event.key).json()["people"][0]["unconfirmed"]

    assert free(ask(call, event)) == ["08 02:30", "08 02:45"]


def forget_hours(event: Lunch) -> None:
    """Store the answer as the release 0019db7 did."""
    connection = django_redis.get_redis_connection()
    (key,) = connection.keys(f"event:*{event.path.rpartition('/')[2]}")
    answer = json.loads(connection.hget(key, "person:nick"))
    del answer["hours"]
    connection.hset(key, "person:nick", json.dumps(answer | {"timezone": "Asia/Tokyo"}))


def test_event_on_weekdays_shows_the_next_366_days(call: Any, make: Any, ann: str) -> None:
    event = make(dates=None, weekdays=EVERY_DAY, timezone="UTC", start="04:00", end="04:15")
    assert call("PUT", f"{event.path}/people/Nick", {"email": ann}).status_code == 201

    with time_machine.travel(datetime(2030, 3, 4, 12, tzinfo=UTC), tick=False):
        now = datetime.now(UTC)
        past = ask(call, event, start="2030-02-20", end="2030-03-10")
        future = ask(call, event, start=str((now + timedelta(days=360)).date()), end="2031-03-10")

    assert free(past) == [f"{day:02} 04:00" for day in range(4, 10)]
    assert free(future) == ["27 04:00", "28 04:00", *(f"{day:02} 04:00" for day in range(1, 6))]


def test_incomplete_calendar_is_told_without_whose_or_since_when(call: Any, event: Lunch, client: Any) -> None:
    assert "calendars" not in ask(call, event)
    uploaded = client.put(f"/users/{ANN}/calendars/home", calendar(), content_type="text/calendar")
    assert uploaded.json()["state"] == "waiting"

    group = ask(call, event)

    assert group["calendars"] == {"/someone": [None, False, False, None]}
    assert group["partial"] == ["/someone"]


def test_only_the_block_of_the_event_itself_is_left_out(call: Any, event: Lunch) -> None:
    """Ann has an appointment of her own until 02:20, during the agreed time."""
    slot = {"start": "2030-01-08T02:00:00Z", "end": "2030-01-08T03:00:00Z"}
    assert call("PUT", f"{event.path}/slot", slot, event.key).status_code == 200

    assert free(ask(call, event)) == ["08 02:30", "08 02:45"]


def test_agreed_times_of_other_events_stay_busy_during_that_of_this_one(call: Any, event: Lunch, make: Any) -> None:
    other = make(timezone="UTC", start="02:00", end="03:00")
    assert call("PUT", f"{other.path}/people/Ann", {"email": ANN}).status_code == 201
    for each, start in ((event, "02:00"), (other, "02:45")):
        slot = {"start": f"2030-01-08T{start}:00Z", "end": "2030-01-08T03:00:00Z"}
        assert call("PUT", f"{each.path}/slot", slot, each.key).status_code == 200

    assert free(ask(call, event)) == ["08 02:30"]


def test_hours_that_an_organizer_answers_do_not_open_the_week(call: Any, make: Any, ann: str) -> None:
    event = make(timezone="UTC", start="02:00", end="03:00")
    key = call("PUT", f"{event.path}/people/Nick", {"intervals": []}).json()["key"]
    page, organizer, nick = event.path.replace("/events/", "/event/"), Client(), Client()
    for browser, own in ((organizer, event.key), (nick, key)):
        assert browser.post(f"{page}/key", {"key": own}).status_code == 302
    wider = {"asked": ["2030-01-08.ffffff", "2030-01-09.ffffff"], "free": ["2030-01-08.02"]}

    assert (
        organizer.post(f"{page}?person=Nick", read_form(organizer.get(f"{page}?person=Nick")) | wider).status_code
        == 302
    )
    assert nick.post(page, read_form(nick.get(page)) | {"week": ann}).status_code == 302
    assert call("PATCH", event.path, {"end": "05:00"}, event.key).json()["people"][0]["unconfirmed"]

    assert free(ask(call, event)) == ["08 02:30", "08 02:45"]
