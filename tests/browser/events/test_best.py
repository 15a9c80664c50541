"""What *Best times* says about a series: its times and dates, and who can come only "if needed"."""

from datetime import timedelta

import pytest
import requests
from playwright.sync_api import expect

from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE, OpenPage
from tests.support.browsers.event_page import Event, now, schedule_button
from tests.support.system.servers import System
from user_service.contrib.calendars.models import DAYS_AHEAD


def answer(event: Event, name: str, *intervals: tuple[str, str, str, bool], timezone: str = TIMEZONE) -> None:
    """Save an answer. An interval has a weekday, a start, an end, and whether it is only possible if needed."""
    fields = ("day", "start", "end", "if_needed")
    body = {"timezone": timezone, "intervals": [dict(zip(fields, interval, strict=True)) for interval in intervals]}
    response = requests.put(f"{event.api}/people/{name}", json=body, timeout=30)
    assert response.ok, response.text


@pytest.mark.parametrize("repeat", ["weekly", "fortnightly", "monthly"])
def test_series_names_who_can_come_only_if_needed(open_page: OpenPage, system: System, repeat: str) -> None:
    """Eve is not named, because she can come for only half an hour."""
    event = Event(system, dates=None, weekdays=["tuesday"])
    answer(event, "Ann", ("tuesday", "09:00", "17:00", False))
    answer(event, "Dora", ("tuesday", "10:00", "12:00", True))
    answer(event, "Eve", ("tuesday", "10:00", "10:30", True))
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    page.get_by_label("Repeat").select_option(repeat)

    expect(page.locator("#best b").first).to_contain_text("Tuesdays" if repeat == "weekly" else "Tue ")
    expect(page.locator("#best li").first).to_contain_text("between 10:00 and 12:00")
    expect(page.locator("#best li").first.get_by_text("if needed")).to_have_text("Dora (if needed)")


def test_series_names_who_is_needed_only_after_a_dst_change(open_page: OpenPage, system: System) -> None:
    """Dora is in Lagos, where 10:00 in Berlin is 10:00 in winter and 9:00 in summer. The series has both seasons."""
    days = ["monday", "tuesday", "wednesday"]
    event = Event(system, dates=None, weekdays=days)
    answer(event, "Ann", *((day, "10:00", "11:00", False) for day in days))
    at_nine = [(day, "09:00", "10:00", day == "monday") for day in days]
    at_ten = [(day, "10:00", "11:00", day == "tuesday") for day in days]
    answer(event, "Dora", *at_nine, *at_ten, timezone="Africa/Lagos")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    page.get_by_label("Until").fill(str(now().date() + timedelta(days=300)))

    series = page.locator("#best li")
    expect(series.filter(has_text="Mondays")).to_contain_text("Dora (if needed)")
    expect(series.filter(has_text="Tuesdays")).to_contain_text("Dora (if needed)")
    expect(series.filter(has_text="Wednesdays")).not_to_contain_text("if needed")


@pytest.fixture
def lesson(system: System) -> Event:
    """A poll in which only Tuesdays at 10:00 suit both. Dora could come an hour earlier or later if needed."""
    event = Event(system, dates=None, weekdays=["tuesday"])
    answer(event, "Ann", ("tuesday", "10:00", "11:00", False))
    answer(event, "Dora", *(("tuesday", f"{hour:02}:00", f"{hour + 1}:00", hour != 10) for hour in (9, 10, 11)))
    return event


@pytest.mark.extended
@pytest.mark.parametrize(
    ("first", "until", "timezone", "time"),
    [
        ("2033-09-06", "2034-07-04", TIMEZONE, "10:00 to 11:00"),
        ("2033-12-06", "2034-07-04", "America/New_York", "04:00 to 05:00"),
    ],
)
def test_series_years_ahead_has_the_utc_offsets_of_its_dates(
    open_page: OpenPage, lesson: Event, first: str, until: str, timezone: str, time: str
) -> None:
    page = open_page(lesson.organizer_link, timezone_id=timezone)
    page.get_by_label("Starting on").fill(first)
    page.get_by_label("Until").fill(until)
    series = page.locator("#best li").first
    expect(series).to_contain_text(f"Tuesdays, {time}From Tue 6 ")
    expect(series).not_to_contain_text("if needed")

    answer(lesson, "Eve", ("tuesday", "10:00", "11:00", False))
    page.evaluate(SWITCH_TAB)

    expect(series).to_contain_text("All 3 people")
    expect(series).to_contain_text(f"Tuesdays, {time}From Tue 6 ")
    schedule_button(page).click()
    expect(page.locator(".agreed .time")).to_contain_text(time)


@pytest.mark.extended
def test_longest_series_is_checked_until_its_last_date(open_page: OpenPage, system: System) -> None:
    """From the end of October, 10:00 in Berlin is 10:00 in Lagos. That is after the 26 weeks of a default query."""
    event = Event(system, dates=None, weekdays=["tuesday"])
    answer(event, "Ann", ("tuesday", "10:00", "11:00", False))
    answer(event, "Dora", ("tuesday", "09:00", "10:00", False), timezone="Africa/Lagos")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    page.get_by_label("Starting on").fill("2030-04-01")
    page.get_by_label("Until").fill("2031-04-01")

    expect(page.locator("#best li").first).to_contain_text("Not each time: Dora (Tue 29 Oct")
    schedule_button(page).click()
    expect(page.locator(".agreed .time")).to_contain_text("every week until Tue 1 Apr")


@pytest.mark.extended
def test_last_meeting_is_checked_although_it_ends_after_the_last_date(open_page: OpenPage, system: System) -> None:
    """Dora is in Lagos, where 23:00 in Berlin is 22:00 from 31 March on."""
    event = Event(system, dates=None, weekdays=["tuesday"], start="23:00", end="01:00", duration=120)
    night = [("tuesday", "23:00", "24:00", False), ("wednesday", "00:00", "01:00", False)]
    answer(event, "Ann", *night)
    answer(event, "Dora", *night, timezone="Africa/Lagos")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    page.get_by_label("Starting on").fill("2030-03-01")
    page.get_by_label("Until").fill("2030-04-02")

    expect(page.locator("#best li").first).to_contain_text("Not each time: Dora (Tue 2 Apr)")


@pytest.mark.extended
@pytest.mark.parametrize(
    ("until", "message"),
    [
        ("2031-04-02", "This series is too long. Choose a last date less than a year after its start."),
        ("2030-03-31", "Choose a last date after the start."),
        ("", "Choose a last date after the start."),
    ],
)
def test_invalid_last_date_gets_a_message_instead_of_other_dates(
    open_page: OpenPage, lesson: Event, until: str, message: str
) -> None:
    page = open_page(lesson.organizer_link, timezone_id=TIMEZONE)
    page.get_by_label("Starting on").fill("2030-04-01")

    page.get_by_label("Until").fill(until)

    expect(page.locator("#best")).to_have_text(message)
    page.get_by_label("Repeat").select_option("Only once")
    expect(page.locator("#best li").first).to_contain_text("Tue 2 Apr")


@pytest.mark.extended
def test_series_starts_on_a_date_whose_midnight_occurs_twice(open_page: OpenPage, system: System) -> None:
    whole_day = {"start": "00:00", "end": "24:00", "duration": 1440}
    event = Event(system, timezone="America/Havana", dates=None, weekdays=["sunday"], **whole_day)
    event.answer("Ann", "00:00", "24:00", "sunday")
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    page.get_by_label("Starting on").fill("2030-11-03")
    page.get_by_label("Until").fill("2030-12-01")

    expect(page.locator("#best li").first).to_contain_text("From Sun 3 Nov")


@pytest.mark.extended
def test_list_has_the_dates_that_the_browser_restores_after_back(open_page: OpenPage, lesson: Event) -> None:
    page = open_page(lesson.organizer_link, timezone_id=TIMEZONE)
    page.get_by_label("Starting on").fill("2030-05-01")
    page.get_by_label("Until").fill("2030-07-31")
    page.get_by_role("link", name="Edit poll").click()

    page.go_back()

    expect(page.get_by_label("Starting on")).to_have_value("2030-05-01")
    expect(page.locator("#best li").first).to_contain_text("From Tue 7 May")


@pytest.mark.extended
def test_list_explains_how_far_ahead_a_week_answers(open_page: OpenPage, system: System, bob: str) -> None:
    notice = "A stored week doesn’t answer that far ahead"
    event = Event(system, dates=None, weekdays=["monday"])
    event.answer("Dora", "10:00", "14:00", "monday")
    first = now().date() + timedelta(weeks=DAYS_AHEAD // 7 - 18, days=-now().weekday())
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)
    page.get_by_label("Starting on").fill(str(first))
    page.get_by_label("Until").fill(str(first + timedelta(weeks=40)))
    best = page.locator("#best")
    expect(best).to_contain_text(f"From Mon {first:%-d %b}")
    expect(best).not_to_contain_text(notice)

    requests.put(f"{event.api}/people/Bob", json={"email": bob}, timeout=30).raise_for_status()
    page.evaluate(SWITCH_TAB)

    expect(best).to_contain_text(notice)

    page.get_by_label("Until").fill(str(first + timedelta(weeks=16)))

    expect(best).not_to_contain_text("Not each time")
    expect(best).to_contain_text("Both people who answered can come")
    expect(best).not_to_contain_text(notice)


@pytest.mark.extended
def test_guests_everywhere_get_the_best_times_of_the_organizer(open_page: OpenPage, lesson: Event) -> None:
    """Another window has other DST changes, and so other best times."""

    def get_query(link: str, timezone: str) -> str:
        page = open_page("about:blank", timezone_id=timezone)
        with page.expect_request("**/suggestions?*") as request:
            page.goto(link)
        expect(page.locator("#best li").first).to_contain_text("Both people who answered can come")
        return request.value.url

    organizer = open_page(lesson.organizer_link, timezone_id=TIMEZONE)
    expect(schedule_button(organizer)).to_be_visible()
    with organizer.expect_request("**/suggestions?*") as request:
        organizer.reload()

    assert [get_query(lesson.link, timezone) for timezone in (TIMEZONE, "Asia/Tokyo")] == [request.value.url] * 2
