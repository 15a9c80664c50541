"""The visitor's time zone: pages detect it before they become interactive, and forms can search for it."""

import re
from collections.abc import Callable
from datetime import UTC, datetime
from zoneinfo import ZoneInfo

import pytest
import requests
from playwright.sync_api import Page, Route, expect

from tests.support.browsers.browser import OpenPage
from tests.support.browsers.event_page import DAY, Event, at, choose_start, schedule_button
from tests.support.system.servers import System

pytestmark = pytest.mark.extended
# The date there differs from the date in UTC, and does not change for an hour.
ELSEWHERE = "Pacific/Pago_Pago" if datetime.now(UTC).hour < 10 else "Pacific/Kiritimati"


def open_with_delayed_scripts(open_page: OpenPage, url: str) -> tuple[Page, Callable[[], None]]:
    """Open a page, and hold back its deferred scripts. Also return a function that releases them."""
    page = open_page("about:blank", timezone_id=ELSEWHERE)
    held: list[Route] = []
    scripts = re.compile(r"(?<!/first)\.js$")
    page.route(scripts, held.append)
    page.goto(url, wait_until="commit")

    def arrive() -> None:
        page.route(scripts, lambda route: route.continue_())  # the latest handler takes precedence
        for route in held:
            route.continue_()
        page.wait_for_load_state()

    return page, arrive


def test_input_entered_before_scripts_load_is_preserved(system: System, open_page: OpenPage) -> None:
    page, arrive = open_with_delayed_scripts(open_page, f"{system.users}/event/new")
    today = datetime.now(ZoneInfo(ELSEWHERE))
    expect(page.locator(".calendar input").first).to_have_attribute("aria-label", f"{today:%A %-d %B}")
    page.get_by_label(f"{DAY:%A %-d %B}").check()
    page.get_by_label("Title").fill("Lunch")
    arrive()
    page.get_by_role("button", name="Create the link").click()
    expect(page.get_by_role("heading", name="Lunch")).to_be_visible()
    expect(page.locator(".facts")).to_contain_text(f"{ELSEWHERE} time")


def test_answer_started_before_scripts_load_is_preserved(system: System, open_page: OpenPage) -> None:
    page, arrive = open_with_delayed_scripts(open_page, Event(system, timezone="UTC").link)
    expect(page.locator(".facts")).to_contain_text(f"{ELSEWHERE} time")
    page.get_by_label("Your name", exact=True).fill("Ben")
    page.locator("td[tabindex]").first.click()
    position = page.locator("[data-painter]").evaluate("painter => painter.offsetTop")
    arrive()
    expect(page.get_by_role("gridcell", selected=True)).to_have_count(1)
    assert page.locator("[data-painter]").evaluate("painter => painter.offsetTop") == position
    expect(page.get_by_label("Your name", exact=True)).to_have_value("Ben")
    expect(page.locator("[data-state]")).to_have_text("Saved")


def test_personal_link_opens_before_scripts_load(system: System, open_page: OpenPage) -> None:
    event = Event(system)
    page, arrive = open_with_delayed_scripts(open_page, f"{event.link}#{event.answer('Ben', '10:00', '11:00')}")
    name = page.get_by_label("Your name", exact=True)
    expect(name).to_have_value("Ben")
    name.fill("Benjamin")
    arrive()
    expect(name).to_have_value("Benjamin")


def test_query_without_a_time_zone_uses_the_browsers(system: System, open_page: OpenPage, ann: str) -> None:
    page, arrive = open_with_delayed_scripts(
        open_page, f"{system.suggestions}/find?attendees={ann.rpartition('/')[2]}&duration=60"
    )
    expect(page.locator(".with-result")).to_contain_text(f"{ELSEWHERE}")
    page.get_by_label("Who must come?").fill("ben@example.org")
    arrive()
    expect(page.get_by_label("Who must come?")).to_have_value("ben@example.org")


def test_browser_without_cookies_shows_the_time_zone_of_the_event(system: System, open_page: OpenPage) -> None:
    page = open_page("about:blank", timezone_id=ELSEWHERE)
    page.add_init_script("Object.defineProperty(Document.prototype, 'cookie', { get: () => '', set: () => {} })")
    page.goto(Event(system, timezone="UTC").link)
    expect(page.locator(".facts")).to_contain_text("UTC time")


def test_search_selects_a_time_zone_only_for_a_whole_name_that_is_unambiguous(
    system: System, open_page: OpenPage
) -> None:
    page = open_page(f"{system.users}/week", timezone_id="Europe/Berlin")
    zones, search = page.get_by_label("Time zone"), page.get_by_label("Search for a city")
    nothing, several = "Not in the list. Try a large city nearby.", "Choose one of the matches in the list."

    for city, tz_name, hint in [
        ("Heidelberg", "Europe/Berlin", nothing),
        ("Bern", "Europe/Berlin", nothing),  # not São Bernardo do Campo
        ("York", "Europe/Berlin", several),  # not New York
        ("Frankfurt", "Europe/Berlin", f"Frankfurt am Main: Europe/Berlin. {several}"),
        ("Cordoba", "Europe/Berlin", f"Córdoba: Europe/Madrid, Córdoba: America/Argentina/Cordoba. {several}"),
        ("London", "Europe/Berlin", f"London: Europe/London, London: America/Toronto. {several}"),
        ("Salvador", "America/Bahia", "Salvador: America/Bahia"),
        ("Queens", "America/New_York", "Queens: America/New_York"),
        ("Asia/Tokyo", "Asia/Tokyo", ""),
        ("Mumb", "Europe/Berlin", f"Mumbai: Asia/Kolkata. {several}"),
        ("Hyderabad", "Europe/Berlin", f"Hyderabad: Asia/Karachi, Hyderabad: Asia/Kolkata. {several}"),
        ("東京", "Europe/Berlin", nothing),
        ("Tokyo Bay", "Europe/Berlin", nothing),
        ("São Paulo", "America/Sao_Paulo", "São Paulo: America/Sao_Paulo"),
        ("St. John’s", "America/St_Johns", ""),
    ]:
        search.clear()
        search.press_sequentially(city)
        expect(page.locator(".zone-search + [aria-live]")).to_have_text(hint)
        assert (city, zones.input_value()) == (city, tz_name)


def test_search_lists_the_other_matches_of_zones_and_cities(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week", timezone_id="UTC")

    page.get_by_label("Search for a city").fill("Salvador")

    options = page.get_by_label("Time zone").locator("option")
    expect(options).to_have_text(["UTC", "America/Bahia", "America/El_Salvador"])


def test_search_selects_nothing_before_the_cities_have_arrived(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week", timezone_id="UTC")
    page.route("**/cities.json", lambda _route: None)  # never responds

    with page.expect_request("**/cities.json"):
        page.get_by_label("Search for a city").fill("London")

    expect(page.get_by_label("Time zone")).to_have_value("UTC")


def test_search_finds_the_time_zone_of_a_large_city(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week", timezone_id="UTC")
    zones, search = page.get_by_label("Time zone"), page.get_by_label("Search for a city")
    count_loads = "performance.getEntriesByType('resource').filter(({ name }) => name.includes('cities')).length"
    assert page.evaluate(count_loads) == 0

    for text, city, tz_name in [
        ("Mumbai", "Mumbai", "Asia/Kolkata"),
        ("beijing", "Beijing", "Asia/Shanghai"),
        ("San Francisco", "San Francisco", "America/Los_Angeles"),
        ("Boston", "Boston", "America/New_York"),
        ("Munich", "Munich", "Europe/Berlin"),
        ("Krakow", "Kraków", "Europe/Warsaw"),
        ("Lodz", "Łódź", "Europe/Warsaw"),
        ("Diyarbakir", "Diyarbakır", "Europe/Istanbul"),  # noqa: RUF001
    ]:
        search.clear()
        search.press_sequentially(text)
        expect(page.locator(".zone-search + [aria-live]")).to_have_text(f"{city}: {tz_name}")
        expect(zones).to_have_value(tz_name)
    assert page.evaluate(count_loads) == 1


def test_every_city_has_a_time_zone_of_the_list(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week")
    cities = requests.get(f"{system.users}/static/common/cities.json", timeout=30).json()["cities"]

    assert set(cities) <= set(page.get_by_label("Time zone").locator("option").all_text_contents())


def test_search_finds_time_zones_while_the_cities_cannot_be_loaded(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week", timezone_id="UTC")
    zones, search = page.get_by_label("Time zone"), page.get_by_label("Search for a city")
    page.context.set_offline(True)
    search.fill("Lisbon")
    expect(zones).to_have_value("Europe/Lisbon")
    search.fill("Mumbai")
    expect(page.get_by_text("Not in the list.")).to_be_visible()

    page.context.set_offline(False)
    search.fill("Boston")

    expect(zones).to_have_value("America/New_York")


def test_time_zone_of_one_search_is_stored_although_the_next_finds_nothing(system: System, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/week", timezone_id="Europe/Berlin")
    zones, search = page.get_by_label("Time zone"), page.get_by_label("Search for a city")
    search.press_sequentially("buenos aires")
    zones.select_option("America/Argentina/Buenos_Aires")
    search.fill("no such city")
    expect(zones).to_have_value("America/Argentina/Buenos_Aires")
    expect(zones.locator("option", has_text="Asia/Tokyo")).to_have_count(1)
    search.fill("Lisbon")
    page.get_by_label("Email").first.fill("ines@example.org")
    page.get_by_label("Name").fill("Inês")

    search.clear()
    search.press_sequentially("Heidelberg")
    search.clear()
    page.get_by_role("button", name="Continue").click()

    page.wait_for_url("**/week/ines@example.org*")
    user = f"{system.users}/users/ines@example.org"
    assert requests.get(user, timeout=30).json()["timezone"] == "Europe/Lisbon"
    requests.delete(user, timeout=30)


@pytest.mark.parametrize("browser_zone", ["Europe/Berlin", "America/Toronto", "Europe/London"])
def test_form_is_not_sent_until_a_time_zone_is_chosen_for_the_search(system, open_page, browser_zone):
    page = open_page(f"{system.users}/week", timezone_id=browser_zone)
    zones, search = page.get_by_label("Time zone"), page.get_by_label("Search for a city")
    page.get_by_label("Email").first.fill("liz@example.org")
    page.get_by_label("Name").fill("Liz")
    search.press_sequentially("London")
    expect(page.get_by_text("London: America/Toronto")).to_be_visible()

    if browser_zone != "Europe/London":  # there, the name confirms the selected zone
        page.get_by_role("button", name="Continue").click()
        expect(search).to_be_focused()
        zones.select_option("Europe/London")
    page.get_by_role("button", name="Continue").click()

    page.wait_for_url("**/week/liz@example.org*")
    user = f"{system.users}/users/liz@example.org"
    assert requests.get(user, timeout=30).json()["timezone"] == "Europe/London"
    requests.delete(user, timeout=30)


def test_selected_time_zone_can_be_chosen_again_among_the_matches(system, open_page):
    page = open_page(f"{system.users}/week", timezone_id="America/Toronto")
    search = page.get_by_label("Search for a city")
    search.press_sequentially("London")
    expect(page.get_by_text("London: America/Toronto. Choose one of the matches")).to_be_visible()
    assert not search.evaluate("field => field.validity.valid")

    page.get_by_label("Time zone").focus()  # choosing the selected option again fires no event

    assert search.evaluate("field => field.validity.valid")


def test_folded_search_without_a_time_zone_is_shown_when_it_stops_the_form(system, open_page):
    page = open_page(f"{system.users}/event/new", timezone_id="Europe/Berlin")
    page.get_by_label(f"{DAY:%A %-d %B}").check()
    page.get_by_text("Location, time zone and more").click()
    page.get_by_label("Search for a city").fill("Heidelberg")
    page.get_by_text("Location, time zone and more").click()

    page.get_by_role("button", name="Create the link").click()

    expect(page.get_by_text("Not in the list.")).to_be_visible()
    expect(page.get_by_label("Search for a city")).to_be_focused()


@pytest.mark.parametrize("tz_name", ["Etc/Unknown", "Europe/Atlantis"])
def test_time_zone_unknown_to_the_server_is_not_selected(
    system: System, open_page: OpenPage, ann: str, tz_name: str
) -> None:
    page = open_page("about:blank", timezone_id="UTC")
    page.add_init_script(f"Intl.DateTimeFormat.prototype.resolvedOptions = () => ({{ timeZone: '{tz_name}' }})")

    page.goto(f"{system.users}/event/new")
    page.get_by_label(f"{DAY:%A %-d %B}").check()
    page.get_by_role("button", name="Create the link").click()
    expect(page.locator(".facts")).to_contain_text("UTC time")
    page.goto(f"{system.suggestions}/find?attendees={ann.rpartition('/')[2]}&duration=60&start=2030-01-07")
    expect(page.locator(".meetings h2").first).to_have_text("Mon 7 Jan, between 08:00 and 11:00")


def test_users_created_by_an_administrator_are_offered_their_browsers_time_zone(
    system: System, open_page: OpenPage
) -> None:
    user = f"{system.users}/users/kim@example.org"
    requests.post(f"{system.users}/users", json={"email": "kim@example.org", "name": "Kim"}, timeout=30)
    page = open_page(f"{system.users}/week/kim@example.org", timezone_id="Asia/Seoul")

    expect(page.get_by_text("Kim · Asia/Seoul")).to_be_visible()
    page.get_by_role("button", name="Mon", exact=True).click()
    page.get_by_role("button", name="Save").click()
    expect(page.get_by_text("Your week is saved.")).to_be_visible()

    assert requests.get(user, timeout=30).json()["timezone"] == "Asia/Seoul"
    requests.delete(user, timeout=30)


# Simulates a browser with outdated rules: it reports Berlin, but uses London's UTC offsets for it. Real browsers
# lag behind the time zone database for months, in 2026 for Alberta, Morocco and Cuba.
OUTDATED_RULES_SCRIPT = """
const ask = Intl.DateTimeFormat.prototype.resolvedOptions;
const age = (options) => (options?.timeZone === "Europe/Berlin" ? { ...options, timeZone: "Europe/London" } : options);
Intl.DateTimeFormat.prototype.resolvedOptions = function () {
  const found = ask.call(this);
  return { ...found, timeZone: found.timeZone.replace("London", "Berlin") };
};
Intl.DateTimeFormat = new Proxy(Intl.DateTimeFormat, {
  apply: (target, _, [locales, options]) => new target(locales, age(options)),
  construct: (target, [locales, options]) => new target(locales, age(options)),
});
const find = globalThis.Temporal?.Now.timeZoneId;
if (find) Temporal.Now.timeZoneId = () => find().replace("London", "Berlin");
for (const name of ["toLocaleString", "toLocaleDateString", "toLocaleTimeString"]) {
  const write = Date.prototype[name];
  Date.prototype[name] = function (locales, options) { return write.call(this, locales, age(options)); };
}
"""


def test_times_are_correct_in_a_browser_with_outdated_time_zone_data(
    system: System, open_page: OpenPage, ann: str
) -> None:
    event = Event(system)
    event.answer("Ben", "09:00", "12:00")
    page = open_page("about:blank", timezone_id="Europe/London")
    page.add_init_script(OUTDATED_RULES_SCRIPT)
    page.goto(event.organizer_link)
    assert (
        page.evaluate("new Date('2030-01-07T12:00Z').toLocaleTimeString('sv', { timeZone: 'Europe/Berlin' })")
        == "12:00:00"
    )
    day = f"{DAY:%a %-d %b}"

    expect(page.locator("#best b")).to_have_text(f"{day}, between 09:00 and 12:00")
    expect(page.locator("#heatmap .best").first).to_have_attribute("aria-label", re.compile(f"^{day}, 09:00 to 10:00"))
    page.get_by_text("Table of all answers").click()
    expect(page.locator("#who td")).to_have_text(re.compile("^09:00.12:00$"))
    choose_start(page, "10:15")
    schedule_button(page).click()
    expect(page.locator(".agreed .time")).to_have_text(f"Scheduled: {day}, 10:15 to 11:15")
    assert requests.get(event.api, timeout=30).json()["slot"]["start"] == at(DAY, "10:15").isoformat()

    # Ann is free from 9 to 12 in Berlin.
    query_string = f"attendees={ann.rpartition('/')[2]}&duration=60&start=2030-01-07&timezone=Asia/Tokyo"
    page.goto(f"{system.suggestions}/find?{query_string}")
    expect(page.locator(".meetings h2").first).to_have_text("Mon 7 Jan, between 17:00 and 20:00")
    expect(page.locator(".meetings .help").first).to_have_text("Mon 7 Jan, 09:00 to 12:00 your time")
