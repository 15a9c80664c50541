"""The start page, and the links and redirects to it."""

from datetime import timedelta
from urllib.parse import urlencode, urlsplit

import pytest
import requests
from playwright.sync_api import Request, expect

from tests.support.browsers.accessibility import double_text_size
from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage, Touchscreen, get_center, weekly_interval
from tests.support.browsers.event_page import DAY, Event
from tests.support.system.servers import System


@pytest.mark.extended
def test_only_the_root_of_user_service_redirects_to_the_start_page(system: System, open_page: OpenPage) -> None:
    for url in (system.availability, system.suggestions, f"{system.users}/?format=api"):
        expect(open_page(url).get_by_text("This is the API.")).to_be_visible()

    page = open_page(system.users)
    expect(page.get_by_role("heading", name="Find a time that suits everyone")).to_be_visible()

    page.goto(f"{system.users}/users")
    page.locator(".breadcrumb").get_by_role("link").first.click()
    expect(page.get_by_text("This is the API.")).to_be_visible()


@pytest.mark.extended
@pytest.mark.parametrize(("locale", "link_text"), [("de-DE", "Zur Startseite"), ("es-MX", "Ir a la página de inicio")])
def test_api_error_page_links_to_the_start_page_in_the_visitors_language(
    system: System, open_page: OpenPage, locale: str, link_text: str
) -> None:
    page = open_page(f"{system.users}/users/nix", locale=locale)
    page.get_by_role("link", name=link_text).click()
    expect(page).to_have_url(f"{system.users}/start")
    expect(page.locator("html")).to_have_attribute("lang", locale[:2])


def test_start_page_is_small_and_has_the_calendar(system: System, open_page: OpenPage) -> None:
    page = open_page("about:blank", timezone_id="UTC", **PHONE)
    loaded: list[Request] = []
    page.on("requestfinished", loaded.append)
    page.goto(f"{system.users}/start", wait_until="networkidle")

    assert sum(request.sizes()["responseBodySize"] for request in loaded) < 30_000
    expect(page.locator(".calendar tr").nth(5)).to_be_in_viewport()
    for title in ("Lunch", "Dinner", "Tea", "Chess"):
        page.goto(Event(system, title=title).link)
    page.goto(f"{system.users}/start")
    expect(page.locator("#events a")).to_have_count(4)
    expect(page.locator(".calendar tr").nth(5)).to_be_in_viewport()


@pytest.mark.extended
def test_menu_stays_in_place_and_visible(system: System, open_page: OpenPage) -> None:
    wide, phone = open_page("about:blank", viewport={"width": 1280, "height": 900}), open_page("about:blank", **PHONE)
    double_text_size(phone)
    edges = set()
    for url in (f"{system.users}/start", f"{system.users}/week", f"{system.suggestions}/find"):
        for page in (wide, phone):
            page.goto(url)
        edges.add(
            wide.evaluate("['h1', 'nav'].map((name) => document.querySelector(name).getBoundingClientRect().x).join()")
        )
        for link in phone.get_by_role("navigation").get_by_role("link").all():
            expect(link).to_be_in_viewport(ratio=1)
    assert len(edges) == 1


@pytest.mark.extended
def test_time_zone_of_a_new_event_is_shown_below_its_hours(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/start", timezone_id="Asia/Tokyo")
    expect(page.locator(".zone")).to_have_text("Asia/Tokyo time", use_inner_text=True)

    page.get_by_role("link", name="Asia/Tokyo").click()
    page.get_by_label("Search for a city").fill("Lisbon")
    expect(page.locator(".zone")).to_have_text("Europe/Lisbon time", use_inner_text=True)
    page.get_by_label("All day").check()
    expect(page.get_by_label("How long?")).to_have_value("1440")
    expect(page.locator(".zone")).to_be_hidden()
    page.get_by_label("All day").uncheck()
    expect(page.get_by_label("How long?")).to_have_value("60")


@pytest.mark.extended
def test_end_of_a_new_event_moves_along_with_its_start(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/start", timezone_id="UTC")
    start, end = page.get_by_label("From", exact=True), page.get_by_label("To", exact=True)

    start.press_sequentially("0730PM")
    expect(end).to_have_value("03:30")
    expect(page.locator(".zone")).to_have_text("UTC time · until 03:30 on the next day")

    end.fill("23:00")
    expect(page.locator(".zone")).to_have_text("UTC time", use_inner_text=True)
    start.fill("18:00")
    expect(end).to_have_value("23:00")


def test_touch_selects_days_across_weeks_and_scrolls_vertically(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/start", timezone_id="UTC", **PHONE)
    second, third = (page.locator(".calendar tbody tr").nth(week).locator("input") for week in (1, 2))
    (x, y), (to_x, to_y) = get_center(second.nth(5)), get_center(third.nth(0))
    fingers = Touchscreen(page)

    fingers.put((x, y))
    fingers.move(to_x - x, to_y - y)
    fingers.lift()

    marked = [second.nth(5), second.nth(6), third.nth(0)]
    for day in marked:
        expect(day).to_be_checked()
    expect(page.locator("[name=dates]:checked")).to_have_count(3)

    fingers.put((x, y))
    fingers.move(0, -200)
    fingers.lift()

    page.wait_for_function("scrollY > 50")
    expect(page.locator("[name=dates]:checked")).to_have_count(3)


@pytest.mark.extended
def test_remembered_user_keeps_the_link_to_her_meeting_and_sees_her_conflict(
    system: System, open_page: OpenPage, ann: str, bob: str
) -> None:
    monday = DAY + timedelta(days=-DAY.weekday() % 7)
    email = ann.removeprefix("/users/")
    slot = {"start": f"{monday}T10:00:00", "end": f"{monday}T11:00:00", "timezone": TIMEZONE}
    page = open_page(f"{system.users}/week?{urlencode({'email': email})}", timezone_id=TIMEZONE)
    page.goto(f"{system.users}/event/book?{urlencode({'attendees': [email, bob], **slot}, doseq=True)}")
    page.get_by_role("button", name="Book", exact=True).click()
    expect(page.get_by_role("heading", name="Who is invited")).to_be_visible()
    path = urlsplit(page.url).path
    for _ in range(99):
        page.request.get(Event(system).link)
    week = {"intervals": [weekly_interval("friday", "09:00", "12:00")]}
    requests.put(f"{system.users}{ann}/availability", json=week, timeout=30).raise_for_status()

    page.goto(f"{system.users}/start")

    expect(page.locator("#upcoming a")).to_have_attribute("href", path)
    expect(page.locator("#upcoming .conflict")).to_have_text("You’re no longer free")
    expect(page.locator("#upcoming .others")).to_have_count(0)
