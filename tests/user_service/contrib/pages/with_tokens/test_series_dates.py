"""The list of a series' dates, moving one of them, and what the pages confirm."""

import os
import re
from collections.abc import Iterator
from datetime import timedelta
from functools import partial
from itertools import count
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

import pytest
import redis
from django.test import Client
from django.utils import timezone

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, APIRequest
from tests.support.pages.page_bookings import read_dates, submit
from tests.support.pages.parsing import read_form, read_markup
from tests.support.store.crashes import Primaries, run_until_write, run_with_pause
from user_service.contrib.meetings import store
from user_service.contrib.meetings.services.reserved_time import sync_reservations

# Ann and Bob are free on Mondays from 9 to 12 in UTC.
SERIES = {
    "attendees": BOB,
    "timezone": "UTC",
    "start": "2030-01-07T09:00:00Z",
    "end": "2030-01-07T10:00:00Z",
    "repeat": "weekly",
    "until": "2030-01-21",
}
BOOK_URL = f"/event/book?{urlencode(SERIES)}"
SECOND = "2030-01-14"


def browse(token: str | None = None) -> Client:
    browser = Client(headers={"Sec-Fetch-Site": "same-origin", "Accept-Language": "en-GB"})
    browser.cookies["w2meet_zone"] = "UTC"
    if token:
        browser.cookies[authentication.SESSION_COOKIE] = token
    return browser


def read_text(page: Any) -> str:
    return " ".join(re.sub("<.*?>", " ", read_markup(page)).split()).replace(" ,", ",")


def list_meetings(token: str) -> list[str]:
    return re.findall(r"<bdi>(.*?)</bdi> <span class=.when.>([^<·]*\d)", browse(token).get("/start").text)


def build_move_form(browser: Client, series: str, begin: str) -> tuple[str, dict[str, Any]]:
    url = f"{series}/reschedule?date={SECOND}"
    return url, read_form(browser.get(f"{url}&manual")) | {"begin": begin}


@pytest.fixture
def series(ann: str, bob: str) -> str:
    """The path of Ann's series with Bob, on three Mondays at 9."""
    return str(submit(browse(ann), BOOK_URL, title="Sync", place="Room 5")["Location"])


@pytest.fixture
def primaries() -> Iterator[Primaries]:
    with redis.Redis.from_url(os.environ["REDIS_URL"]) as client:
        yield Primaries([client])


def test_each_visitor_has_their_own_view_of_the_dates(series: str, ann: str, bob: str, api_request: APIRequest) -> None:
    browse(bob).post(f"{series}/absences", {"person": "Bob", "miss": "2030-01-07"})
    browse(ann).post(f"{series}/slot", {"skip": SECOND})
    assert api_request("PUT", f"/users/{BOB}/overrides/2030-01-21", bob, {"intervals": []}).status_code < 300

    assert read_dates(browse(ann).get(series)) == [
        "Mon 7 Jan 09:00 Move Cancel this date Not attending: Bob",
        "Mon 14 Jan Canceled Restore",
        "Mon 21 Jan 09:00 Move Cancel this date No longer free: Bob",
    ]
    assert read_dates(browse(bob).get(series)) == [
        "Mon 7 Jan 09:00 Undo You’re not attending",
        "Mon 14 Jan Canceled",
        "Mon 21 Jan 09:00 Decline You’re no longer free",
    ]
    assert read_dates(browse().get(series)) == ["Mon 7 Jan 09:00", "Mon 14 Jan Canceled", "Mon 21 Jan 09:00"]

    api_request("PUT", f"/users/{BOB}/sharing", bob, {"rule": "nobody"})
    assert read_dates(browse(ann).get(series))[2] == "Mon 21 Jan 09:00 Move Cancel this date"


@pytest.mark.quick
def test_only_the_attendee_learns_that_they_are_busy_on_a_declined_date(
    series: str, ann: str, bob: str, api_request: APIRequest
) -> None:
    browse(bob).post(f"{series}/absences", {"person": "Bob", "miss": SECOND})
    api_request("PUT", f"/users/{BOB}/overrides/{SECOND}", bob, {"intervals": []})

    assert [read_dates(browse(token).get(series))[1] for token in (bob, ann, None)] == [
        "Mon 14 Jan 09:00 Not attending: you’re busy then Check my availability",
        "Mon 14 Jan 09:00 Move Cancel this date Not attending: Bob",
        "Mon 14 Jan 09:00",
    ]


def test_conflict_in_a_single_meeting_is_named(ann: str, bob: str, api_request: APIRequest) -> None:
    single = {name: value for name, value in SERIES.items() if name not in ("repeat", "until")}
    path = submit(browse(ann), f"/event/book?{urlencode(single)}")["Location"]
    api_request("PUT", f"/users/{BOB}/overrides/2030-01-07", bob, {"intervals": []})

    assert "On Mon 7 Jan, Bob isn’t free." in browse(ann).get(path).text
    assert "isn’t free" not in read_text(browse().get(path))
    assert ["No longer free" in read_text(browse(token).get(path)) for token in (ann, bob, None)] == [True, True, False]


def test_organizer_chooses_the_last_date(ann: str, bob: str) -> None:
    browser = browse(ann)
    rejected = submit(browser, BOOK_URL, title="Sync", until="2029-01-01")
    assert (rejected.status_code, read_form(rejected)["title"]) == (400, ["Sync"])

    page = browser.get(submit(browser, BOOK_URL, until="2030-02-11")["Location"])

    assert "Booked." in read_text(page)
    assert read_dates(page)[-1].startswith("Mon 11 Feb")
    assert "<details>\n    <summary>Later dates" in page.text
    changed = browser.post(f"{page.wsgi_request.path}/slot", {"skip": "2030-02-11"}, follow=True)
    assert "<details open>\n    <summary>Later dates" in changed.text


def test_move_searches_the_week_of_that_date(series: str, ann: str, bob: str, settings: Any) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "https://find.example.org"}
    browse(bob).post(f"{series}/absences", {"person": "Bob", "miss": SECOND})

    query = parse_qs(urlsplit(browse(ann).get(f"{series}/reschedule?date={SECOND}")["Location"]).query)

    assert (query["attendees"], query["optional_attendees"], query["title"]) == ([ANN], [BOB], ["Sync"])
    assert (query["start"], query["end"], query["current_date"]) == ([SECOND], ["2030-01-21"], [SECOND])
    assert "repeat" not in query


@pytest.mark.parametrize("time", ["09:30", "11:00"], ids=["overlapping", "apart"])
def test_date_is_moved_once_even_if_submitted_twice(series: str, ann: str, bob: str, time: str) -> None:
    browser = browse(ann)
    url, form = build_move_form(browser, series, f"{SECOND}T{time}")

    [path] = {browser.post(url, form)["Location"] for _ in range(2)}

    assert all(text in read_text(browser.get(path)) for text in ("Room 5", "Organized by Ann", "Bob Invited"))
    assert [when[:17] for _, when in list_meetings(bob)] == ["Mon 7 Jan, 09:00 ", f"Mon 14 Jan, {time}"]
    assert read_dates(browse(bob).get(series))[1] == f"Mon 14 Jan {time} Decline Moved from 09:00"


def get_busy_times(token: str) -> list[str]:
    """Return when Bob is busy in January, each as the day and the time."""
    query = {"start": "2030-01-01", "end": "2030-02-01"}
    response = Client().get(f"/users/{BOB}/busy", query, headers={"Authorization": f"Bearer {token}"})
    return [interval["start"][8:16].replace("T", " ") for interval in response.json()["busy"]]


def list_times_on_second_date(token: str) -> list[str]:
    """Return when the user's meetings on the second date start, whether they are part of the series or not."""
    query = {"start": SECOND, "end": "2030-01-15"}
    response = Client().get(f"/users/{BOB}/meetings", query, headers={"Authorization": f"Bearer {token}"})
    return [meeting["start"][11:16] for meeting in response.json()["results"]]


def test_last_of_two_tabs_that_move_a_date_at_once_counts(
    series: str, ann: str, bob: str, primaries: Primaries
) -> None:
    moves = {
        time: partial(browse(ann).post, *build_move_form(browse(ann), series, f"{SECOND}T{time}"))
        for time in ("10:00", "11:00")
    }
    restore = primaries.snapshot()
    for round_trip in count(1, 2):
        restore()
        statuses = {}

        def move(time: str, statuses: dict[str, int] = statuses) -> None:
            statuses[time] = moves[time]().status_code

        _, has_paused = run_with_pause(partial(move, "10:00"), round_trip, partial(move, "11:00"))
        if not has_paused:
            break

        assert list(statuses.values()) == [302, 302], round_trip
        assert list_times_on_second_date(bob) in (["10:00"], ["11:00"]), round_trip
        assert [time[3:] for time in get_busy_times(bob) if time.startswith("14")] == list_times_on_second_date(bob)


def test_interrupted_move_leaves_one_meeting_in_its_week(
    series: str, ann: str, bob: str, primaries: Primaries, time_machine: Any
) -> None:
    interrupted = partial(browse(ann).post, *build_move_form(browse(ann), series, f"{SECOND}T10:00"))
    restore = primaries.snapshot()
    time_machine.move_to(timezone.now())
    times = set()
    for write in count(1):
        restore()
        if not run_until_write(interrupted, write):
            break
        time_machine.shift(timedelta(minutes=1))
        for event_id in store.get_stalled_event_ids():
            sync_reservations(event_id)

        [time] = list_times_on_second_date(bob)
        assert get_busy_times(bob) == ["07 09:00", f"14 {time}", "21 09:00"], write
        times.add(time)
    assert times == {"09:00", "10:00"}


def move_second_date(browser: Client, series: str, time: str = "11:00") -> None:
    assert browser.post(*build_move_form(browser, series, f"{SECOND}T{time}")).status_code == 302


def test_moved_date_follows_its_week(series: str, ann: str, bob: str, api_request: APIRequest) -> None:
    week = {"intervals": [{"day": day, "start": "09:00", "end": "12:00"} for day in ("monday", "tuesday")]}
    for email, token in ((ANN, ann), (BOB, bob)):
        assert api_request("PUT", f"/users/{email}/availability", token, week).status_code == 200
    browser = browse(ann)
    move_second_date(browser, series)

    submit(browser, f"{series}/reschedule?manual", begin="2030-01-08T09:00", until="2030-01-22")
    submit(browser, f"{series}/reschedule?date=2030-01-15&manual", begin=f"{SECOND}T10:00")

    assert read_dates(browse().get(series)) == [
        "Tue 8 Jan 09:00",
        "Mon 14 Jan 10:00 Moved from Tue 15 Jan, 09:00",
        "Tue 22 Jan 09:00",
    ]


def test_moved_date_follows_its_fortnight(ann: str, bob: str) -> None:
    browser = browse(ann)
    fortnightly = SERIES | {"repeat": "fortnightly", "until": "2030-02-04"}
    series = submit(browser, f"/event/book?{urlencode(fortnightly)}")["Location"]
    submit(browser, f"{series}/reschedule?date=2030-01-21&manual", begin="2030-01-21T11:00")

    submit(browser, f"{series}/reschedule?manual", begin=f"{SECOND}T09:00", until="2030-02-11")

    assert read_dates(browse().get(series)) == [
        "Mon 14 Jan 09:00",
        "Mon 21 Jan 11:00 Moved from Mon 28 Jan, 09:00",
        "Mon 11 Feb 09:00",
    ]


def test_typed_start_does_not_restore_a_moved_date(series: str, ann: str) -> None:
    browser = browse(ann)
    submit(browser, f"{series}/reschedule?date=2030-01-07&manual", begin="2030-01-07T11:00")

    submit(browser, f"{series}/reschedule?manual", begin="2030-01-07T10:00")

    assert read_dates(browse().get(series)) == [
        "Mon 7 Jan 11:00 Moved from 10:00",
        "Mon 14 Jan 10:00",
        "Mon 21 Jan 10:00",
    ]


@pytest.mark.parametrize("begin", ["2030-01-14T13:00", "2030-01-21T09:30"], ids=["not free", "another date"])
def test_rejected_move_keeps_the_date(series: str, ann: str, bob: str, begin: str) -> None:
    browser = browse(ann)

    assert browser.post(*build_move_form(browser, series, begin)).status_code == 409

    assert read_dates(browse(bob).get(series))[1] == "Mon 14 Jan 09:00 Decline"
    assert len(list_meetings(bob)) == 1


def test_date_can_move_without_a_busy_attendee(series: str, ann: str, bob: str, api_request: APIRequest) -> None:
    api_request("PUT", f"/users/{BOB}/overrides/{SECOND}", bob, {"intervals": []})
    browser = browse(ann)
    url, form = build_move_form(browser, series, f"{SECOND}T11:00")
    sure = re.search(r'name="sure" value="(\w+)">Move without Bob', browser.post(url, form).text)[1]

    page = browser.post(url, form | {"sure": sure}, follow=True)

    assert "Moved." in read_text(page)
    assert read_dates(page)[1] == "Mon 14 Jan 11:00 Move Cancel this date Moved from 09:00 Not attending: Bob"
    assert len(list_meetings(bob)) == 1


@pytest.mark.quick
def test_only_the_organizer_moves_a_date(series: str, ann: str, bob: str) -> None:
    url, form = build_move_form(browse(ann), series, f"{SECOND}T11:00")

    assert [browse(token).post(url, form).status_code for token in (bob, None)] == [403, 403]
    dates = ["2030-01-15", "soon"]
    assert [browse(ann).get(f"{series}/reschedule?date={day}").status_code for day in dates] == [409, 400]


@pytest.mark.parametrize(("title", "shown"), [("Sync", "Sync Mon 7 Jan"), ("", "canceled Mon 7 Jan")])
def test_canceled_page_names_the_meeting_but_no_attendee(ann: str, bob: str, title: str, shown: str) -> None:
    browser = browse(ann)
    path = submit(browser, BOOK_URL, title=title)["Location"]

    page = browser.post(f"{path}/change", {"delete": "1", "sure": "delete"}, follow=True)

    assert f"{shown}, 09:00 to 10:00, every week UTC time" in read_text(page)
    assert "Bob" not in page.text
