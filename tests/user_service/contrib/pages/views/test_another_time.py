"""The initial values of the form behind "Choose another time". 8 January 2030 is a Tuesday."""

import json
import re
from datetime import UTC, datetime
from html import unescape
from typing import Any

import pytest
from django.test import Client

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from common.domain.timezones import from_epoch_minutes
from tests.support.pages.event_pages import create, save
from tests.support.pages.parsing import read_form

FORTNIGHTLY = {"repeat": "fortnightly", "until": "2030-02-19"}


@pytest.fixture
def poll(visitor: Client, time_machine: Any) -> str:
    time_machine.move_to("2029-12-20T12:00:00Z")
    path = create(visitor, kind="weekdays", dates=[], weekdays=["tuesday"], start="09:00", end="17:00")
    save(Client(), path, "Dora", "tuesday.09", "tuesday.10")
    return path


def submit(browser: Client, path: str, **typed: str) -> Any:
    return browser.post(f"{path}/slot", read_form(browser.get(f"{path}?another")) | typed)


def read_fields(browser: Client, url: str) -> Any:
    """Return what the form sends without JavaScript. `begin` is omitted while it is empty."""
    form = {name: values[0] for name, values in read_form(browser.get(url)).items()}
    return {name: form[name] for name in ("repeat", "first", "until", "begin") if name != "begin" or form[name]}


def read_link(page: Any, text: str) -> str:
    [url] = re.findall(rf'href="([^"]*)"[^>]*>{text}</a>', page.text)
    return unescape(url)


def test_unscheduled_poll_offers_a_weekly_series_from_tomorrow(visitor: Client, poll: str) -> None:
    assert read_fields(visitor, poll) == {"repeat": "weekly", "first": "2029-12-21", "until": "2030-03-31"}


@pytest.mark.parametrize(
    ("repeat", "until"),
    [("", "2030-04-30"), ("weekly", "2030-02-19"), ("fortnightly", "2030-02-19"), ("monthly", "2030-02-19")],
)
def test_form_starts_with_the_scheduled_meeting(visitor: Client, poll: str, repeat: str, until: str) -> None:
    submit(visitor, poll, begin="2030-01-08T09:00", repeat=repeat, until="2030-02-19")

    assert read_fields(visitor, f"{poll}?another") == {"repeat": repeat, "first": "2030-01-07", "until": until}


def test_series_continues_in_the_week_of_its_next_meeting(visitor: Client, poll: str, time_machine: Any) -> None:
    submit(visitor, poll, begin="2030-01-08T09:00", **FORTNIGHTLY)
    time_machine.move_to("2030-01-10T12:00:00Z")
    assert read_fields(visitor, f"{poll}?another") == FORTNIGHTLY | {"first": "2030-01-21"}

    submit(visitor, poll, skip="2030-01-22")

    assert read_fields(visitor, f"{poll}?another") == FORTNIGHTLY | {"first": "2030-02-04"}


@pytest.mark.parametrize(
    ("now", "first"),
    [
        ("2030-01-21T12:00+01:00", "2030-01-21"),
        ("2030-01-22T08:00+01:00", "2030-01-22"),  # not Monday, which has passed
        ("2030-01-22T09:30+01:00", "2030-02-04"),  # today's meeting has begun
        ("2030-02-19T09:30+01:00", "2030-02-19"),  # so has the last one
    ],
)
def test_series_continues_today_at_the_earliest(
    visitor: Client, poll: str, time_machine: Any, now: str, first: str
) -> None:
    submit(visitor, poll, begin="2030-01-08T09:00", **FORTNIGHTLY)
    time_machine.move_to(datetime.fromisoformat(now).astimezone(UTC))

    assert read_fields(visitor, f"{poll}?another")["first"] == first


@pytest.mark.parametrize(
    ("begin", "timezone", "first"),
    [
        ("2030-01-14T09:00", "Pacific/Honolulu", "2030-01-13"),  # a Monday in Berlin, and a Sunday there
        ("2030-01-20T16:00", "Pacific/Auckland", "2030-01-14"),  # a Sunday in Berlin, and a Monday there
    ],
)
def test_week_of_the_next_meeting_is_that_of_the_event(
    visitor: Client, poll: str, begin: str, timezone: str, first: str
) -> None:
    submit(visitor, poll, begin=begin, sure="agree", **FORTNIGHTLY)
    visitor.cookies[TIMEZONE_COOKIE] = timezone

    assert read_fields(visitor, f"{poll}?another")["first"] == first


@pytest.mark.parametrize(
    ("now", "begin"),
    [
        ("2030-01-10T12:00Z", "2030-01-22T09:00"),
        ("2030-01-22T08:30Z", "2030-01-22T09:00"),  # in progress
        ("2030-01-22T08:30Z", "2030-02-19T09:00"),
    ],
)
def test_time_that_a_running_series_already_has_changes_nothing(
    visitor: Client, poll: str, time_machine: Any, now: str, begin: str
) -> None:
    submit(visitor, poll, begin="2030-01-08T09:00", **FORTNIGHTLY)
    submit(visitor, poll, skip="2030-02-05")
    time_machine.move_to(now)
    api_path = poll.replace("event", "events")
    etag = visitor.get(api_path)["ETag"]

    response = submit(visitor, poll, begin=begin, repeat="fortnightly", until="2030-02-28")

    assert (response.status_code, response["Location"]) == (302, poll)
    assert visitor.get(api_path)["ETag"] == etag


@pytest.mark.parametrize(
    ("typed", "question"),
    [
        ({"begin": "2030-02-19T09:15"}, "Reschedule this meeting?"),
        ({"begin": "2030-02-19T09:00", "until": "2030-03-05"}, "Reschedule this meeting?"),
        ({"drop": "1"}, "Cancel the scheduled time?"),
    ],
)
def test_change_during_the_last_meeting_needs_a_confirmation(
    visitor: Client, poll: str, time_machine: Any, typed: dict[str, str], question: str
) -> None:
    submit(visitor, poll, begin="2030-01-08T09:00", **FORTNIGHTLY)
    time_machine.move_to("2030-02-19T08:30Z")

    assert question in submit(visitor, poll, **typed).text


def test_replacing_a_series_that_is_over_needs_a_confirmation(visitor: Client, poll: str, time_machine: Any) -> None:
    submit(visitor, poll, begin="2030-01-08T09:00", **FORTNIGHTLY)
    time_machine.move_to("2030-02-20T12:00Z")

    page = submit(visitor, poll, begin="2030-02-26T09:00", repeat="weekly", until="2030-03-21")

    assert "Reschedule this meeting?" in page.text


@pytest.mark.parametrize("until", ["2031-01-07", "2031-01-09"])
def test_search_for_a_series_of_a_year_starts_with_its_next_meeting(visitor: Client, poll: str, until: str) -> None:
    """From the Monday before it, the window would be too long."""
    submit(visitor, poll, begin="2030-01-08T09:00", repeat="weekly", until=until)

    assert read_fields(visitor, f"{poll}?another") == {"repeat": "weekly", "first": "2030-01-08", "until": until}


def test_last_date_is_in_the_time_zone_of_the_page(visitor: Client, poll: str) -> None:
    submit(visitor, poll, begin="2030-01-08T09:00", **FORTNIGHTLY)
    visitor.cookies[TIMEZONE_COOKIE] = "Pacific/Honolulu"

    assert read_fields(visitor, f"{poll}?another")["until"] == "2030-02-18"


def test_all_day_series_keeps_its_dates_in_every_time_zone(visitor: Client, poll: str) -> None:
    path = create(visitor, kind="weekdays", dates=[], weekdays=["tuesday"], start="00:00", end="24:00", duration="1440")
    save(Client(), path, "Dora", "tuesday.24")
    visitor.cookies[TIMEZONE_COOKIE] = "Pacific/Honolulu"
    assert submit(visitor, path, begin="2030-01-08", **FORTNIGHTLY).status_code == 302

    assert read_fields(visitor, f"{path}?another") == FORTNIGHTLY | {"first": "2030-01-07"}


@pytest.mark.parametrize(
    ("begin", "link"),
    [
        ("2030-01-08T19:00", "Choose another time"),  # outside the hours
        ("2030-01-08T14:00", "Choose another time"),  # Dora is not free
        ("2030-01-29T09:00", "Go back"),  # a fifth Tuesday
    ],
)
def test_way_back_keeps_what_was_typed(visitor: Client, poll: str, begin: str, link: str) -> None:
    typed = {"repeat": "monthly", "until": "2030-04-19", "begin": begin, "first": "2030-01-02"}

    assert read_fields(visitor, read_link(submit(visitor, poll, **typed), link)) == typed


@pytest.mark.parametrize("is_scheduled", [False, True])
@pytest.mark.parametrize(
    ("typed", "field", "message"),
    [
        ({"begin": "2029-12-18T09:00"}, "begin", "This time has passed."),
        ({"begin": "2029-12-18T19:00"}, "begin", "This time has passed."),  # also outside the hours
        ({"begin": "2029-01-16T09:00"}, "begin", "This time has passed."),  # also over a year before Until
        ({"begin": ""}, "begin", "Choose a day and a time."),
        ({"begin": "2030-03-05T09:00"}, "until", "Choose a last date within a year after the start."),
        ({"begin": "2030-01-15T09:00", "until": ""}, "until", "Choose a last date within a year after the start."),
    ],
)
def test_typed_mistake_is_an_error_at_its_field(
    visitor: Client, poll: str, is_scheduled: bool, typed: dict[str, str], field: str, message: str
) -> None:
    if is_scheduled:
        submit(visitor, poll, begin="2030-01-08T09:00", **FORTNIGHTLY)
    api_path = poll.replace("event", "events")
    etag = visitor.get(api_path)["ETag"]

    response = submit(visitor, poll, **FORTNIGHTLY | typed)

    assert visitor.get(api_path)["ETag"] == etag
    assert response.status_code == 302
    page = visitor.get(response["Location"])
    assert re.findall(r'id="id_(\w+)_error" class="errorlist">\s*(.*?)\s*<', page.text) == [(field, message)]
    assert re.search('<details id="another"[^>]* open', page.text)
    assert {name: read_form(page)[name][0] for name in typed} == typed


@pytest.mark.parametrize(
    ("typed", "is_accepted"),
    [
        ({"begin": "2030-01-08T09:00"}, True),
        ({"begin": "2030-01-22T09:00"}, True),
        ({"begin": "2030-01-08T10:00"}, False),
        ({"begin": "2030-01-08T09:00", "repeat": "weekly"}, False),  # nobody met on the 15th
    ],
)
def test_running_series_keeps_its_start_but_gains_no_past_meeting(
    visitor: Client, poll: str, time_machine: Any, typed: dict[str, str], is_accepted: bool
) -> None:
    submit(visitor, poll, begin="2030-01-08T09:00", **FORTNIGHTLY)
    time_machine.move_to("2030-01-24T12:00Z")

    response = submit(visitor, poll, **FORTNIGHTLY | {"until": "2030-03-19"} | typed)

    assert ("Reschedule this meeting?" in response.text) == is_accepted
    assert ("error=past" in response.get("Location", "")) != is_accepted


def test_typed_series_has_the_same_meetings_in_another_time_zone(visitor: Client, poll: str) -> None:
    fields = read_fields(visitor, f"{poll}?begin=2030-01-07T22:00&until=2030-02-18&typed_in=Pacific/Honolulu")

    assert (fields["begin"], fields["until"]) == ("2030-01-08T09:00", "2030-02-19")


def test_page_has_the_utc_offsets_of_the_next_year_and_of_the_series_only(visitor: Client, poll: str) -> None:
    [offsets] = re.findall(r'data-clocks="([^"]*)"', visitor.get(f"{poll}?first=2090-06-01").text)

    years = [from_epoch_minutes(since).year for since, _, _ in json.loads(unescape(offsets))["Europe/Berlin"]]
    assert years == [2029, 2030, 2030, 2090, 2090, 2091]


@pytest.mark.parametrize(
    "query",
    [
        "repeat=daily&begin=soon&first=soon",
        "begin=2030-01-08T09:00&until=9999-12-31&typed_in=UTC",
        "first=0001-01-01",
        "first=9999-12-31",
    ],
)
def test_invalid_link_still_opens_the_form(visitor: Client, poll: str, query: str) -> None:
    assert read_fields(visitor, f"{poll}?{query}")["repeat"] == "weekly"
