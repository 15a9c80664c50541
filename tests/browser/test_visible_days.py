"""A column is a calendar day: what the grids and menus show is the time that is stored."""

from datetime import time, timedelta

import pytest
import requests
from hypothesis import HealthCheck, Phase, example, given, settings
from playwright.sync_api import Locator, Page, expect

from tests.support.browser import PHONE, OpenPage
from tests.support.event_page import Event, open_heatmap, save
from tests.support.polls_abroad import BERLIN, LOS_ANGELES, TUESDAY_TO_THURSDAY, PollAbroad, polls_abroad
from tests.support.servers import System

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
    event.respond("Ann", "08:00", "22:00", TUESDAY)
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
