"""A column is a calendar day: what the grids and menus show is the time that is stored."""

import re
from datetime import datetime, time, timedelta
from zoneinfo import ZoneInfo

import pytest
import requests
from hypothesis import HealthCheck, Phase, example, given, settings
from playwright.sync_api import Locator, Page, expect

from tests.support.browsers.browser import PHONE, OpenPage
from tests.support.browsers.event_page import Event, choose_start, open_heatmap, save, schedule_button
from tests.support.pages.polls_abroad import BERLIN, LOS_ANGELES, TUESDAY_TO_THURSDAY, PollAbroad, polls_abroad
from tests.support.system.servers import System

pytestmark = pytest.mark.extended

TUESDAY = TUESDAY_TO_THURSDAY[0]
PARTY = PollAbroad(BERLIN, dates=(TUESDAY,), start=time(20), end=time(2))
HEADINGS_SCRIPT = """(elements) => elements.map((element) => {
  const cell = element.closest("td");
  return [cell.closest("table").rows[0].cells[cell.cellIndex].innerText, cell.parentElement.cells[0].innerText];
})"""


def read_positions(cells: Locator) -> list[tuple[str, int]]:
    """Return the visible heading and the visible hour of each cell."""
    return [
        (" ".join(heading.split()).replace("Sept", "Sep"), int(row[:2]))
        for heading, row in cells.evaluate_all(HEADINGS_SCRIPT)
    ]


def open_heatmap_page(page: Page) -> None:
    """Go from a poll to the page on which availability-service shows its heat map."""
    page.goto(f"{page.locator('#heatmap').get_attribute('data-source')}&format=html")


def open_with_both_grids(open_page: OpenPage, system: System, poll: PollAbroad) -> Page:
    """Open a poll on a small phone, with its heat map expanded."""
    event = Event(system, **poll.fields)
    event.answer("Ann", "08:00", "22:00", TUESDAY)
    page = open_page(event.link, timezone_id=poll.guest_zone, **PHONE | {"viewport": {"width": 390, "height": 500}})
    open_heatmap(page)
    expect(page.locator("#heatmap td button").first).to_be_visible()
    return page


@settings(
    max_examples=min(settings().max_examples, 25),
    phases=[Phase.explicit, Phase.generate],
    suppress_health_check=[HealthCheck.function_scoped_fixture],
)
@given(poll=polls_abroad())
@example(poll=PollAbroad(LOS_ANGELES))
@example(poll=PollAbroad("Pacific/Auckland", is_weekly=True))
@example(poll=PARTY)
def test_marked_hour_has_the_same_heading_and_row_everywhere(
    open_page: OpenPage, system: System, poll: PollAbroad
) -> None:
    event = Event(system, **poll.fields)
    quarters = poll.list_quarters()
    offered = {(poll.format_heading(quarter), quarter.hour) for quarter in quarters}
    last = quarters[-1]
    position = (poll.format_heading(last), last.hour)
    page = open_page(event.link, timezone_id=poll.guest_zone)
    page.locator("[name=painter-step]").select_option("60")
    cells = page.locator("#answer td[tabindex]")
    positions = read_positions(cells)
    assert set(positions) == offered

    page.get_by_label("Your name", exact=True).fill("Ben")
    cells.nth(positions.index(position)).click()
    save(page)

    stored = requests.get(f"{event.api}/people/Ben", headers={"Authorization": f"Bearer {event.key}"}, timeout=30)
    [interval] = stored.json()["intervals"]
    assert (interval.get("date") or interval["day"].title()) in {str(last.date()), f"{last:%A}"}
    assert int(interval["start"][:2]) == last.hour
    expect(page.locator(".facts b")).to_have_text(stored.json()["timezone"])
    hours = page.locator("#heatmap td button")
    expect(hours.first).to_be_visible()
    assert set(read_positions(hours)) == offered
    assert set(read_positions(hours.filter(has_text="1"))) == {position}

    open_heatmap_page(page)
    [(heading, hour)] = set(read_positions(page.locator("table.heat a", has_text="1")))
    assert (heading[:3] if poll.is_weekly else heading, hour) == position
    page.close()


@pytest.mark.parametrize("grid", ["#answer", "#heatmap", ".map"])
def test_gap_between_rows_is_visible(open_page: OpenPage, system: System, grid: str) -> None:
    """Otherwise, 11 PM right below 10 AM reads as 11 AM."""
    page = open_with_both_grids(open_page, system, PollAbroad(LOS_ANGELES))
    if grid == ".map":
        open_heatmap_page(page)

    labels = page.locator(f"{grid} tbody th").evaluate_all(
        "all => all.filter((th) => parseFloat(getComputedStyle(th).borderTopWidth) > 8).map((th) => th.innerText)"
    )

    assert labels == ["23:00"]


@pytest.mark.parametrize("grid", ["#answer", "#heatmap"])
def test_headings_stay_visible_while_scrolling(open_page: OpenPage, system: System, grid: str) -> None:
    dates = tuple(TUESDAY + timedelta(days=number) for number in range(6))
    page = open_with_both_grids(open_page, system, PollAbroad(LOS_ANGELES, dates=dates, end=time(4)))

    page.locator(f"{grid} tbody tr").last.evaluate("row => row.scrollIntoView({ block: 'center' })")

    expect(page.locator(f"{grid} tbody tr").first).not_to_be_in_viewport()
    expect(page.locator(f"{grid} thead th").first).to_be_in_viewport(ratio=0.9)


@pytest.mark.parametrize("selector", ["#answer td[tabindex]", "#heatmap td button"])
def test_arrow_keys_reach_the_hours_of_both_days(open_page: OpenPage, system: System, selector: str) -> None:
    page = open_with_both_grids(open_page, system, PARTY)
    page.locator(selector).first.focus()

    page.keyboard.press("ArrowLeft")
    assert read_positions(page.locator(":focus")) == [("Tue 8 Jan", 20)]
    page.keyboard.press("ArrowRight")
    assert read_positions(page.locator(":focus")) == [("Wed 9 Jan", 1)]


def test_start_after_midnight_names_its_day(open_page: OpenPage, system: System) -> None:
    event = Event(system, **PollAbroad(LOS_ANGELES).fields)
    event.answer("Ann", "08:00", "20:00", TUESDAY)
    page = open_page(event.organizer_link, timezone_id=LOS_ANGELES)
    expect(page.locator("#best b")).to_have_text("Mon 7 Jan, between 23:00 and Tue 8 Jan, 11:00")

    choose_start(page, "Tue 8 Jan, 09:00")
    schedule_button(page).click()

    expect(page.locator(".agreed")).to_contain_text("Tue 8 Jan, 09:00 to 10:00")
    start = datetime.fromisoformat(requests.get(event.api, timeout=30).json()["slot"]["start"])
    assert start == datetime(2030, 1, 8, 9, tzinfo=ZoneInfo(LOS_ANGELES))


def test_find_a_time_names_the_day_of_a_start_after_midnight(open_page: OpenPage, system: System, ann: str) -> None:
    """The same menu moves a meeting."""
    query = f"attendees={ann.rpartition('/')[2]}&duration=60&start=2030-01-06&timezone=America/Anchorage"
    page = open_page(f"{system.suggestions}/find?{query}", timezone_id="America/Anchorage")
    suggestion = page.locator(".meetings li").first
    expect(suggestion.locator("h2")).to_have_text("Sun 6 Jan, between 23:00 and Mon 7 Jan, 02:00")

    suggestion.get_by_role("combobox").select_option(label="Mon 7 Jan, 01:00")

    expect(suggestion.get_by_role("link")).to_have_attribute("href", re.compile("start=2030-01-07T01"))
