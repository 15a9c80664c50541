"""An organizer whose browser is in another time zone than her poll or meeting.

Sunday 6 January 2030, 20:00 in Honolulu is Monday, 09:30 in Tehran.
"""

from typing import Any

import pytest
from django.test import Client

from common.contrib.pages.cookies import TIMEZONE_COOKIE
from tests.support.pages.event_pages import DAY, create, save
from tests.support.pages.page_bookings import book, hours, read_dates
from tests.support.pages.parsing import read_form, read_markup

HONOLULU, TEHRAN = "Pacific/Honolulu", "Asia/Tehran"
ANN, BEN = "ann@example.org", "ben@example.org"


@pytest.fixture
def organizer(visitor: Client) -> Client:
    visitor.cookies[TIMEZONE_COOKIE] = HONOLULU
    return visitor


@pytest.fixture
def poll(organizer: Client) -> str:
    """A poll on Mondays in Tehran, where Dora is free from 9 to 12."""
    path = create(organizer, kind="weekdays", weekdays=["monday"], start="09:00", end="17:00", timezone=TEHRAN)
    save(Client(), path, "Dora", "monday.09", "monday.10", "monday.11")
    return path


@pytest.fixture
def series(organizer: Client, create_user: Any) -> str:
    """Ann's meeting with Ben, on four Mondays at 09:30 in Tehran."""
    for email, name in ((ANN, "Ann"), (BEN, "Ben")):
        create_user(email, name=name, timezone=TEHRAN, availability=hours("09:00", "17:00"))
    organizer.cookies["w2meet_email"] = ANN
    return book(organizer, [ANN, BEN], **at(7, 9), repeat="weekly", until="2030-01-28")


def at(day: int, hour: int) -> dict[str, str]:
    start, end = (f"2030-01-{day:02}T{each:02}:30:00+03:30" for each in (hour, hour + 1))
    return {"start": start, "end": end, "timezone": TEHRAN}


def move(browser: Client, path: str, **typed: str) -> Any:
    form = read_form(browser.get(f"{path}/reschedule?manual")) | {"timezone": HONOLULU, "until": ""}
    return browser.post(f"{path}/reschedule", form | typed)


def schedule(browser: Client, path: str, **typed: str) -> Any:
    return browser.post(f"{path}/slot", read_form(browser.get(f"{path}?another")) | typed)


def get_until(path: str) -> str:
    return str(Client().get(path.replace("event", "events")).json()["series"]["until"])


def assert_shows(page: Any, text: str, zone: str = HONOLULU) -> None:
    assert text in read_markup(page)
    assert f'<p class="small">{zone} time</p>' in read_markup(page)


def test_new_time_is_confirmed_as_it_was_typed(organizer: Client, poll: str) -> None:
    schedule(organizer, poll, begin="2030-01-06T20:00", until="2030-01-27")

    page = schedule(organizer, poll, begin="2030-01-06T21:00", until="2030-01-20")

    assert_shows(page, "You have scheduled Sun 6 Jan")
    assert_shows(page, "Change it to Sun 6 Jan")
    assert "Mon " not in read_markup(page)


@pytest.mark.parametrize(
    ("typed", "text"),
    [
        ({"begin": "2030-01-06T23:00", "repeat": ""}, "23:00"),
        ({"begin": "2030-01-06T15:00", "repeat": ""}, "other hours than Sun 6 Jan"),
        ({"begin": "2030-01-06T23:00", "until": "2030-01-13"}, "Not free on Sun 6 Jan"),
    ],
)
def test_conflict_is_confirmed_as_it_was_typed(organizer: Client, poll: str, typed: dict[str, str], text: str) -> None:
    assert_shows(schedule(organizer, poll, **typed), text)


def test_confirmations_follow_the_switch_to_the_polls_time_zone(organizer: Client, poll: str) -> None:
    schedule(organizer, poll, begin="2030-01-06T20:00", repeat="")
    form = read_form(organizer.get(f"{poll}?clock=event"))

    assert_shows(schedule(organizer, poll, drop="1"), "09:30", TEHRAN)
    assert_shows(organizer.post(f"{poll}/people", form | {"remove": "Dora"}), "09:30", TEHRAN)


def test_edited_poll_is_confirmed_in_the_time_zone_of_its_form(organizer: Client, poll: str) -> None:
    schedule(organizer, poll, begin="2030-01-06T20:00", repeat="")

    page = organizer.post(f"{poll}/change", read_form(organizer.get(f"{poll}/change")) | {"end": "16:00"})

    assert_shows(page, "You have scheduled Mon 7 Jan", TEHRAN)


@pytest.mark.parametrize(
    "typed", [{"begin": "2030-01-06T20:00"}, {"slot": "2030-01-07T06:00:00.000Z/2030-01-07T07:00:00.000Z"}]
)
@pytest.mark.parametrize(
    ("until", "last"), [("2030-01-27", "Sun 27"), ("2030-01-26", "Sun 20"), ("2030-01-06", "Sun 6")]
)
def test_until_is_a_date_in_the_pages_time_zone(
    organizer: Client, poll: str, typed: dict[str, str], until: str, last: str
) -> None:
    assert schedule(organizer, poll, **typed, until=until).status_code == 302

    assert read_dates(organizer.get(poll))[-1].startswith(last)


@pytest.mark.parametrize(("until", "last"), [("2030-04-01", "Mon 1 Apr"), ("2030-03-25", "Tue 19 Mar")])
def test_until_holds_if_dst_moves_the_series_across_midnight(organizer: Client, until: str, last: str) -> None:
    organizer.cookies[TIMEZONE_COOKIE] = "Asia/Tokyo"
    path = create(organizer, kind="weekdays", weekdays=["monday"], start="09:00", end="17:00")
    save(Client(), path, "Dora", "monday.16")

    schedule(organizer, path, begin="2030-03-12T00:00", until=until)

    assert read_dates(organizer.get(path))[-1].startswith(last)


@pytest.mark.parametrize("until", ["", "soon", "2030-01-05", "0001-01-01", "9999-12-31"])
def test_invalid_until_is_rejected(organizer: Client, poll: str, until: str) -> None:
    response = schedule(organizer, poll, begin="2030-01-06T20:00", until=until)

    assert 'id="id_until_error"' in organizer.get(response["Location"]).text


def test_error_about_a_fifth_week_names_its_time_zone(organizer: Client, poll: str) -> None:
    page = schedule(organizer, poll, begin="2030-04-28T20:00", repeat="monthly", until="2030-08-01")

    assert f"four weeks of a month, in {TEHRAN} time." in page.text


def test_deadline_of_an_all_day_poll_names_its_time_zone(organizer: Client) -> None:
    path = create(organizer, all_day="on", duration="1440", timezone=TEHRAN, closes_at=f"{DAY}T09:30")

    assert f"20:00 ({HONOLULU} time)" in organizer.get(path).text


def test_restored_date_is_confirmed_as_it_is_listed(organizer: Client, series: str) -> None:
    schedule(organizer, series, skip="2030-01-14")
    book(Client(), [BEN], **at(14, 9))

    assert_shows(schedule(organizer, series, hold="2030-01-14"), "On Sun 13 Jan")


def test_warnings_and_until_of_a_booking_are_in_the_time_zone_of_its_start(organizer: Client, series: str) -> None:
    book(Client(), [BEN], **at(14, 11))

    page = move(organizer, series, begin="2030-01-06T22:00")

    assert_shows(page, "On Sun 13 Jan")
    assert read_form(page)["until"] == ["2030-01-27"]
    assert organizer.post(f"{series}/reschedule", read_form(page)).status_code == 302
    assert get_until(series) == "2030-01-28"


def test_rejected_time_of_a_booking_keeps_its_time_zone(organizer: Client, series: str) -> None:
    page = move(organizer, series, begin="")
    assert_shows(page, "Sun 6 Jan")

    organizer.post(f"{series}/reschedule", read_form(page) | {"begin": "2030-01-06T22:00", "until": "2030-02-03"})

    assert get_until(series) == "2030-02-04"


def test_whole_day_keeps_its_date_in_a_confirmation(organizer: Client, poll: str) -> None:
    whole_day = {"slot": "2030-01-07T00:00+03:30/2030-01-08T00:00+03:30", "until": "2030-01-14", "sure": "agree"}
    schedule(organizer, poll, **whole_day)

    assert "Sun " not in read_markup(schedule(organizer, poll, drop="1"))
