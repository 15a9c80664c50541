"""The heat map, as a page and as a picture."""

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.support.browsers.browser import PHONE, OpenPage
from tests.support.system.servers import System

ANN, BOB = "ann@example.org", "bob@example.org"
ATTENDEES = f"attendees={ANN}&attendees={BOB}&timezone=Europe/Berlin"
QUERY = f"{ATTENDEES}&start=2037-11-23&end=2037-11-30"
DARKEST, LIGHTEST = "rgb(3, 60, 54)", "rgb(179, 250, 222)"

pytestmark = pytest.mark.extended


@pytest.fixture
def heatmap_url(system: System, ann: str, bob: str) -> str:
    """The URL of the heat map of a week."""
    return f"{system.availability}/heatmap?{QUERY}"


def hour(page: Page, label: str) -> Locator:
    """Return the hour whose label starts with this text."""
    return page.locator(f'table.heat a[aria-label^="{label}"]')


def get_position(hour: Locator) -> list[float]:
    """Return the position of an hour in the window."""
    return [float(number) for number in hour.evaluate("hour => Object.values(hour.getBoundingClientRect().toJSON())")]


def is_uncovered(hour: Locator) -> bool:
    """Check that nothing covers the corners of an hour, which are round."""
    return bool(
        hour.evaluate("""hour => {
            const {left, right, top, bottom} = hour.getBoundingClientRect()
            return [left + 3, right - 3].every(x => [top + 3, bottom - 3].every(
                y => document.elementFromPoint(x, y) === hour))
        }""")
    )


def expect_panel(page: Page, *texts: str) -> None:
    """Check the text in the panel."""
    expect(page.locator("#told > *")).to_have_text(list(texts))


def test_click_or_enter_shows_who_is_free_without_moving_the_map(heatmap_url: str, open_page: OpenPage) -> None:
    page = open_page(heatmap_url, viewport={"width": 1280, "height": 700})
    clicked, entered = hour(page, "Mon 23 Nov 09:00"), hour(page, "Mon 23 Nov 10:00")
    clicked.scroll_into_view_if_needed()
    before = get_position(clicked)

    clicked.click()
    expect_panel(page, "Mon 23 Nov 09:00 to 10:00", "1 of 2 free: Ann", "Not free: Bob")
    expect(clicked).to_have_attribute("aria-current", "true")
    entered.press("Enter")
    expect_panel(page, "Mon 23 Nov 10:00 to 11:00", "2 of 2 free: Ann, Bob")

    assert get_position(clicked) == before
    assert page.url == heatmap_url
    box, panel = page.locator(".weeks").bounding_box(), page.locator(".told").bounding_box()
    assert box is not None
    assert panel is not None
    assert box["x"] + box["width"] < panel["x"]  # the panel is beside the map


@pytest.mark.parametrize("width", [390, 400])
@pytest.mark.parametrize("label", ["Mon 23 Nov 09:00", "Sun 29 Nov 13:00"])
def test_tap_on_a_phone_neither_moves_nor_hides_the_hour(
    heatmap_url: str, open_page: OpenPage, width: int, label: str
) -> None:
    page = open_page(heatmap_url, **PHONE | {"viewport": {"width": width, "height": 844}})
    tapped = hour(page, label)
    # As far down as it can be tapped: right above the panel.
    tapped.evaluate("""hour => scrollBy(0, hour.getBoundingClientRect().bottom
        - document.querySelector('.told').getBoundingClientRect().top)""")
    before = get_position(tapped)
    assert is_uncovered(tapped)

    # At fixed coordinates, because Playwright's `tap` of an element scrolls first.
    page.touchscreen.tap(before[0] + 10, before[1] + 10)

    expect(page.locator("#told h2")).to_contain_text(label)
    assert get_position(tapped) == before
    assert is_uncovered(tapped)
    expect(page.locator("#told")).to_be_in_viewport(ratio=1)
    assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_hour_is_large_enough_for_a_finger(heatmap_url: str, open_page: OpenPage) -> None:
    page = open_page(heatmap_url, **PHONE)

    sizes = page.locator("table.heat a").evaluate_all(
        "hours => hours.map(hour => [hour.offsetWidth, hour.offsetHeight])"
    )

    assert len(sizes) == 5 * 7
    assert min(min(size) for size in sizes) >= 24


def test_arrow_keys_move_from_hour_to_hour(system: System, heatmap_url: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.availability}/heatmap?{ATTENDEES}&start=2037-11-23T10:00:00%2B01:00&end=2037-12-05")
    stops = page.locator('table.heat a[tabindex="0"]')
    expect(stops).to_have_count(1)
    stops.focus()
    expect_panel(page, "Mon 23 Nov 10:00 to 11:00", "2 of 2 free: Ann, Bob")

    for key, time in [
        ("ArrowUp", "Mon 23 Nov 10:00 to 11:00"),
        ("ArrowDown", "Mon 23 Nov 11:00 to 12:00"),
        ("ArrowRight", "Tue 24 Nov 11:00 to 12:00"),
        ("Home", "Tue 24 Nov 09:00 to 10:00"),
        ("ArrowLeft", "Mon 23 Nov 10:00 to 11:00"),
        ("ArrowLeft", "Mon 23 Nov 10:00 to 11:00"),
        ("End", "Mon 23 Nov 13:00 to 14:00"),
        ("ArrowDown", "Mon 23 Nov 13:00 to 14:00"),
        *(("ArrowRight", f"{day} 13:00 to 14:00") for day in ("Tue 24 Nov", "Wed 25 Nov", "Thu 26 Nov", "Fri 27 Nov")),
        *(("ArrowRight", f"{day} 13:00 to 14:00") for day in ("Sat 28 Nov", "Sun 29 Nov", "Mon 30 Nov")),
    ]:
        page.keyboard.press(key)
        expect(page.locator("#told h2")).to_have_text(time)
        expect(page.locator("table.heat a:focus")).to_have_attribute("tabindex", "0")
    expect(stops).to_have_count(1)


def test_panel_follows_the_mouse(heatmap_url: str, open_page: OpenPage) -> None:
    page = open_page(heatmap_url)

    hour(page, "Mon 23 Nov 09:00").hover()
    expect_panel(page, "Mon 23 Nov 09:00 to 10:00", "1 of 2 free: Ann", "Not free: Bob")
    page.locator("h1").hover()
    expect_panel(page, "Tap an hour to see who’s free.")

    hour(page, "Mon 23 Nov 10:00").click()
    hour(page, "Mon 23 Nov 09:00").hover()
    page.locator("h1").hover()
    expect(page.locator("#told h2")).to_have_text("Mon 23 Nov 10:00 to 11:00")


@pytest.mark.parametrize("width", [390, 1280])
def test_hour_shows_who_is_free_without_javascript(heatmap_url: str, open_page: OpenPage, width: int) -> None:
    page = open_page(heatmap_url, java_script_enabled=False, viewport={"width": width, "height": 844})
    clicked = hour(page, "Mon 23 Nov 10:00")
    clicked.scroll_into_view_if_needed()
    before = clicked.bounding_box()

    clicked.click()

    expect(page.locator("#who :target + section")).to_have_text("2 of 2 free: Ann, Bob")
    expect(page.locator("#who :target + section")).to_be_in_viewport(ratio=1)
    expect(page.get_by_text("Tap an hour")).to_be_hidden()
    assert clicked.bounding_box() == before


def test_best_hours_are_marked_and_listed(heatmap_url: str, open_page: OpenPage) -> None:
    page = open_page(heatmap_url)

    expect(page.locator("table.heat a.best")).to_have_count(2)
    expect(page.locator("h2 + ul li")).to_have_text(
        ["Mon 23 Nov 10:00 to 11:00: 2 of 2 free", "Mon 23 Nov 11:00 to 12:00: 2 of 2 free"]
    )


def test_form_redirects_to_a_url_with_the_query(system: System, ann: str, bob: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.availability}/heatmap", timezone_id="Europe/Helsinki")
    expect(page.get_by_label("Time zone")).to_have_value("Europe/Helsinki")
    page.get_by_label("Time zone").select_option("Asia/Kathmandu")
    page.get_by_role("textbox", name="Who must come?").fill(f"Ann Albers <{ANN}>; {BOB}")
    page.get_by_label("At least how many").fill("1")
    page.get_by_label("First day").fill("2037-11-23")
    page.locator("[name=last_day]").fill("2037-11-23")
    page.get_by_role("button", name="Show the heat map").click()

    expect(page.locator("main b").get_by_text("Asia/Kathmandu")).to_be_visible()
    expect(page.locator("table.heat a")).to_have_count(6)
    expect(hour(page, "Mon 23 Nov 13:00")).to_have_attribute(
        "aria-label", "Mon 23 Nov 13:00 to 14:00: 0 of 2 free, 1 for a part of it"
    )
    page.reload()
    expect(page.locator("table.heat a")).to_have_count(6)
    page.get_by_text("Change the search").click()
    expect(page.get_by_role("textbox", name="Who must come?")).to_have_value(f"{ANN}\n{BOB}")
    expect(page.get_by_label("Time zone")).to_have_value("Asia/Kathmandu")


@pytest.mark.parametrize(("scheme", "color"), [("light", DARKEST), ("dark", LIGHTEST)])
def test_map_has_its_colors_in_the_page_and_in_the_picture(
    system: System, heatmap_url: str, open_page: OpenPage, scheme: str, color: str
) -> None:
    page = open_page(heatmap_url, color_scheme=scheme)
    image_page = open_page(f"{system.availability}/availability/heatmap?{QUERY}&format=svg", color_scheme=scheme)

    cell, rectangle = page.locator("table.heat a.best.h9").first, image_page.locator("g.best.h9 rect").first
    assert cell.evaluate("cell => getComputedStyle(cell).backgroundColor") == color
    assert rectangle.evaluate("rectangle => getComputedStyle(rectangle).fill") == color


def test_other_pages_can_embed_the_picture(heatmap_url: str, system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.availability}/?format=api")
    width = page.evaluate(
        """async address => {
            const image = Object.assign(new Image(), {src: address})
            document.body.append(image)
            await image.decode()
            return image.naturalWidth
        }""",
        f"{system.availability}/availability/heatmap?{QUERY}&format=svg",
    )

    assert width == 392


def test_map_has_the_best_time_of_the_same_search(system: System, ann: str, bob: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.suggestions}/find?{ATTENDEES}&start=2030-01-07T20:00:00%2B01:00", **PHONE)
    expect(page.locator(".meetings h2")).to_have_text("Mon 14 Jan, between 10:00 and 12:00")

    page.get_by_role("link", name="Heat map").first.click()

    expect(hour(page, "Mon 14 Jan 10:00 to 11:00: 2 of 2 free")).to_be_visible()
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


def test_meeting_survives_a_changed_search_on_the_map(system: System, ann: str, bob: str, open_page: OpenPage) -> None:
    meeting = {"duration=90", "prefer=last", "align=", "title=Review"}
    page = open_page(f"{system.suggestions}/find?{ATTENDEES}&start=2030-01-07&{'&'.join(meeting)}")
    page.get_by_role("link", name="Heat map").first.click()
    page.get_by_text("Change the search").click()
    page.get_by_label("First day").fill("2030-01-14")
    page.get_by_role("button", name="Show the heat map").click()
    page.wait_for_url(lambda url: "start=2030-01-14" in url)
    picture = page.get_by_role("link", name="Save as a picture").evaluate("link => link.href")
    assert page.request.get(picture).ok

    page.get_by_role("link", name="Best times").click()

    expect(page.locator("[name=duration]:checked")).to_have_value("90")
    assert meeting <= set(page.url.split("&"))
