"""The numbers in a poll's grid and heat map: who is free for all of a cell."""

import random
import re
from datetime import UTC, date, datetime, timedelta
from urllib.parse import parse_qs, urlsplit
from zoneinfo import ZoneInfo

import pytest
import requests
from playwright.sync_api import expect

from common.domain.week import DAYS
from tests.support.browsers.browser import TIMEZONE
from tests.support.browsers.event_page import Event, hour_cell, open_heatmap

WINTER_DAY = date(2030, 1, 8)
QUARTER = timedelta(minutes=15)
# Each zone with a day on which its clocks change, if they do.
ZONES = {
    "Europe/Berlin": date(2030, 10, 27),
    "America/St_Johns": date(2030, 3, 10),
    "Australia/Lord_Howe": date(2030, 4, 7),
    "Pacific/Chatham": date(2030, 4, 7),
    "America/Santiago": date(2030, 4, 7),
    "Asia/Kolkata": WINTER_DAY,
    "Asia/Kathmandu": WINTER_DAY,
}
READ_GRID = """[...document.querySelectorAll("#answer td[tabindex]")].map(
  (cell) => [cell.getAttribute("aria-label"), Number(cell.dataset.others)])"""
READ_HEATMAP = """[...document.querySelectorAll("#heatmap td button")].map((button) => ({
  row: button.closest("tr").cells[0].textContent, label: button.getAttribute("aria-label"),
  count: Number(button.textContent), isBest: button.classList.contains("best") }))"""


def heatmap_cells(page):
    return page.locator("#heatmap td button")


def test_guest_in_india_sees_the_best_hour_at_half_past(open_page, system):
    event = Event(system, dates=[str(WINTER_DAY)], end="12:00")
    event.answer("Ann", "10:00", "11:00", WINTER_DAY)
    event.answer("Ben", "10:00", "12:00", WINTER_DAY)
    page = open_page(event.link, timezone_id="Asia/Kolkata")
    open_heatmap(page)

    expect(page.locator("#best li").first).to_contain_text("14:30 to 15:30")
    for time, count in {"14:00": "", "14:30": "2", "15:00": "2", "15:30": "1"}.items():
        cell = hour_cell(page, time, WINTER_DAY)
        expect(cell).to_have_attribute("data-others", count)
        badge = cell.evaluate("(cell) => getComputedStyle(cell, '::after').content")
        assert badge == (f'"{count}"' if count else "none")
    expect(page.locator("#heatmap tbody th")).to_have_text(["13:30", "14:00", "14:30", "15:00", "15:30", "16:00"])
    expect(heatmap_cells(page)).to_have_text(["", "", "2", "2", "1", "1"])
    expect(heatmap_cells(page)).to_have_class(["h0", "h0", "h9 best", "h9 best", "h5", "h5"])


@pytest.mark.extended
def test_hour_counts_nobody_who_is_free_for_only_half_of_it(open_page, system):
    event = Event(system, dates=[str(WINTER_DAY)], duration=30)
    event.answer("Ann", "10:00", "10:30", WINTER_DAY)
    event.answer("Ben", "10:30", "12:00", WINTER_DAY)
    page = open_page(event.link, timezone_id=TIMEZONE)
    expect(hour_cell(page, "11:00", WINTER_DAY)).to_have_attribute("data-others", "1")
    expect(hour_cell(page, "10:00", WINTER_DAY)).to_have_attribute("data-others", "")

    page.get_by_label("Time steps").select_option("30")

    for time in ("10:00", "10:30"):
        expect(hour_cell(page, time, WINTER_DAY)).to_have_accessible_name(f"Tuesday 8 Jan {time}, 1 other")


@pytest.mark.extended
def test_hour_that_a_clock_change_repeats_counts_those_who_are_free_both_times(open_page, system):
    day = ZONES[TIMEZONE]
    event = Event(system, timezone="UTC", dates=[str(day)], start="00:00", end="03:00")
    event.answer("Ann", "00:00", "03:00", day)
    event.answer("Ben", "00:30", "03:00", day)
    page = open_page(event.link, timezone_id=TIMEZONE)
    open_heatmap(page)

    expect(page.locator("#heatmap tbody th")).to_have_text(["02:00", "02:30", "02:00 again", "03:00"])
    expect(heatmap_cells(page)).to_have_text(["1", "2", "2", "2"])
    expect(hour_cell(page, "02:00", day)).to_have_attribute("data-others", "1")


@pytest.mark.extended
def test_250_participants_are_counted(open_page, system):
    event = Event(system, dates=[str(WINTER_DAY)], start="10:00", end="12:00")
    for number in range(250):
        event.answer(f"Guest {number}", f"10:{15 * (number % 4):02}", "12:00", WINTER_DAY, key=event.key)
    page = open_page(event.organizer_link, timezone_id=TIMEZONE)

    expect(heatmap_cells(page)).to_have_text(["63", "126", "188", "250", "250"])
    expect(page.locator("#best li").first).to_contain_text("between 10:45 and 12:00")


class RandomPoll:
    """A poll around a clock change of its visitor, and four random answers."""

    def __init__(self, system, seed, visitor_zone, *, is_weekly):
        rng = random.Random(f"{seed} {visitor_zone}")
        self.tz = ZoneInfo(rng.choice(sorted(ZONES)))
        self.days = [ZONES[visitor_zone] + timedelta(days=number) for number in (-1, 0)]
        self.first, self.last = rng.randrange(12), rng.randrange(84, 96)
        self.length = rng.randint(1, 6)
        self.is_weekly = is_weekly
        days = {"dates": None, "weekdays": [DAYS[day.weekday()] for day in self.days]}
        self.event = Event(
            system,
            timezone=self.tz.key,
            start=format_quarter(self.first),
            end=format_quarter(self.last),
            duration=15 * self.length,
            **days if is_weekly else {"dates": [str(day) for day in self.days]},
        )
        self.answers = {}
        for name in ("Ann", "Ben", "Cleo", "Dan"):
            intervals = []
            for day in self.days:
                bounds = sorted(rng.sample(range(self.first, self.last + 1), 4))
                key = {"day": DAYS[day.weekday()]} if is_weekly else {"date": str(day)}
                for start, end in (bounds[:2], bounds[2:]):
                    intervals.append({**key, "start": format_quarter(start), "end": format_quarter(end)})
                    for quarter in range(start, end):
                        self.answers.setdefault((day.weekday(), quarter), set()).add(name)
            self.event.call("PUT", f"/people/{name}", intervals=intervals)

    def compute_free(self, heatmap_url):
        """Return who is free in each quarter of the poll. On weekdays, the page decides which week it shows."""
        start = datetime.combine(self.days[0] - timedelta(days=2), datetime.min.time(), UTC)
        end = start + timedelta(weeks=1)
        if self.is_weekly:  # with a clock change, the week is longer or shorter
            query = parse_qs(urlsplit(heatmap_url).query)
            start, end = (datetime.fromisoformat(query[name][0]).astimezone(UTC) for name in ("start", "end"))
        free = {}
        for moment in (start + number * QUARTER for number in range((end - start) // QUARTER)):
            local = moment.astimezone(self.tz)
            quarter = 4 * local.hour + local.minute // 15
            if local.weekday() in {day.weekday() for day in self.days} and self.first <= quarter < self.last:
                free[moment] = self.answers.get((local.weekday(), quarter), set())
        return free


def format_quarter(quarter):
    return f"{quarter // 4:02}:{quarter % 4 * 15:02}"


def assert_grid_counts(page, free, tz, step):
    page.get_by_label("Time steps").select_option(str(step))
    expected = {}
    for moment, names in free.items():
        local = moment.astimezone(tz)
        cell = (f"{local:%A}", local.hour, local.minute // step)
        expected[cell] = expected.get(cell, names) & names
    shown = {}
    for label, count in page.evaluate(READ_GRID):
        weekday, hour, minute = re.match(r"(\w+).* (\d\d):(\d\d)", label).groups()
        shown[weekday, int(hour), int(minute) // step] = count
    assert shown == {cell: len(names) for cell, names in expected.items()}


def read_heatmap(page, free, tz):
    """Return the cell of each quarter. A cell lasts until the next one starts."""
    cells = {(cell["label"][:3], cell["row"]): cell for cell in page.evaluate(READ_HEATMAP)}
    by_quarter, latest = {}, datetime.combine(date.min, datetime.min.time())
    for moment in free:
        local = moment.astimezone(tz).replace(tzinfo=None)
        key = (f"{local:%a}", f"{local:%H:%M}{' again' if local <= latest else ''}")
        latest = max(latest, local)
        by_quarter[moment] = cells.pop(key) if key in cells or not local.minute else by_quarter[moment - QUARTER]
    assert cells == {}
    return by_quarter


@pytest.mark.extended
@pytest.mark.parametrize(("seed", "is_weekly"), [(1, False), (2, False), (3, True)])
@pytest.mark.parametrize("zone", ZONES)
def test_grid_heatmap_and_best_times_agree(open_page, system, zone, seed, is_weekly):
    poll, tz = RandomPoll(system, seed, zone, is_weekly=is_weekly), ZoneInfo(zone)
    page = open_page(poll.event.link, timezone_id=zone)
    open_heatmap(page)
    expect(heatmap_cells(page).first).to_be_visible()
    free = poll.compute_free(page.locator("#heatmap").get_attribute("data-source"))

    for step in (60, 30, 15):
        assert_grid_counts(page, free, tz, step)

    cells = read_heatmap(page, free, tz)
    for moment, names in free.items():
        listed = re.search(r"can come(?:: (.*?))?\.", cells[moment]["label"])[1]
        assert (cells[moment]["count"], listed) == (len(names), ", ".join(sorted(names)) or None), moment

    meetings = [[start + number * QUARTER for number in range(poll.length)] for start in free]
    attendance = {
        tuple(meeting): len(set.intersection(*(free.get(moment, set()) for moment in meeting))) for meeting in meetings
    }
    best_count = max(attendance.values())
    best_quarters = {moment for meeting, count in attendance.items() if count == best_count for moment in meeting}
    outlined = {cell["label"] for cell in cells.values() if cell["isBest"]}
    assert outlined == {cells[moment]["label"] for moment in best_quarters}

    if not is_weekly:  # the best times of a series depend on all of its weeks
        best = requests.get(page.locator("#best").get_attribute("data-source"), timeout=30).json()["suggestions"][0]
        start = datetime.fromisoformat(best["start"]).astimezone(UTC)
        expect(page.locator("#best li").first).to_contain_text(f"{start.astimezone(tz):%H:%M}")
        assert (best["available_count"], cells[start]["isBest"]) == (best_count, True)
