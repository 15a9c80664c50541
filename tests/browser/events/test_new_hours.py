"""The organizer changes the days or hours of a poll while Dora has its grid open."""

import json
from contextlib import contextmanager
from datetime import timedelta

import pytest
import requests
from cryptography.fernet import Fernet

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, SWITCH_TAB, TIMEZONE, get_center
from tests.support.browsers.browser_drivers import button, field, hour, link, text
from tests.support.browsers.event_page import DAY, Event, hour_cell
from tests.support.mail.mail_server import MailServer
from tests.support.system.servers import System, eventually
from tests.support.users import factories

pytestmark = pytest.mark.extended

NEXT_DAY = DAY + timedelta(days=1)
NAME = field("Your name")
SHOW_HOURS = button("Show the new hours")
SAVED = "//*[@data-state][normalize-space()='Saved']"
HEATMAP = "//*[@id='heatmap']//table[@role='grid']"
SMALL_PHONE = PHONE | {"viewport": {"width": 390, "height": 664}}
BLOCK_STORAGE = "void (Storage.prototype.setItem = () => { throw new DOMException('Full', 'QuotaExceededError'); })"
# `fetch` is the browser's, but a POST waits until the test calls `release`, or fails while `isOffline` is set.
DELAY_SAVES = """void ((send) => {
  const released = new Promise((resolve) => { window.release = resolve; });
  window.fetch = async (url, options) => {
    if (options?.method !== "POST" || !String(url).includes("/event/")) return send(url, options);
    window.isSaving = true;
    if (window.isOffline) throw new TypeError("Offline");
    await released;
    return send(url, options);
  };
})(window.fetch)"""
# Drivers accept that dialog by themselves. The name of a window outlasts its page.
RECORD_PROMPT = "addEventListener('beforeunload', (event) => { if (event.defaultPrevented) window.name = 'asked'; })"
AFTER_TWO_FRAMES = "new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))"


@pytest.fixture
def poll(system, tab):
    poll = Event(system)
    tab.open(poll.link)
    tab.wait_for(hour("9 AM"))
    return poll


def tick(tab):
    """Let the page ask for news, which it must take without a reload."""
    listen = 'document.addEventListener("sectionsreplaced", () => { window.hasNews = true; })'
    tab.evaluate(f"(window.hasNews = false, {listen}, {SWITCH_TAB})")
    eventually(lambda: tab.evaluate("window.hasNews !== false"), "the news")
    assert tab.evaluate(f"{AFTER_TWO_FRAMES}.then(() => window.hasNews && !document.documentElement.hidden)")


@contextmanager
def next_page(tab):
    tab.evaluate(RECORD_PROMPT)
    tab.evaluate("void (document.querySelector('[data-painter]').dataset.old = '')")
    yield
    tab.wait_for("//*[@data-painter][not(@data-old)]//td[@tabindex][not(@hidden)]")
    eventually(lambda: tab.evaluate("document.readyState") == "complete", "the page's scripts")
    assert tab.evaluate("window.name") == "", "the browser has asked whether to leave the page"


def show_new_grid(tab):
    tick(tab)
    with next_page(tab):
        tab.click(SHOW_HOURS)


def list_marks(tab):
    return tab.evaluate("[...document.querySelectorAll('[name=free]:checked')].map(({ value }) => value)")


def get_notice(tab):
    return tab.evaluate("document.querySelector('main').innerText.match(/The days or hours.*/)?.[0] ?? ''")


def call(tab, xpath, method):
    return tab.evaluate(f"document.evaluate({json.dumps(xpath)}, document).iterateNext().{method}")


def get_box(tab, xpath):
    return call(tab, xpath, "getBoundingClientRect().toJSON()")


def is_in_view(tab, xpath):
    box = get_box(tab, xpath)
    return box["top"] >= 0 and box["bottom"] <= tab.evaluate("innerHeight")


def list_dates(*offsets):
    return [str(DAY + timedelta(days=offset)) for offset in offsets]


def mark_and_save(tab, *times):
    """Save an answer. The next page starts with the results."""
    tab.fill(NAME, "Dora")
    for time in times:
        tab.click(hour(time))
    tab.click(button("Save"))
    tab.wait_for(HEATMAP)


# What news leaves alone.


@pytest.mark.parametrize("is_flash_shown", [True, False], ids=["after Save", "on a later visit"])
def test_grid_that_she_is_marking_stays_in_place_and_takes_no_tap(tab, poll, is_flash_shown):
    tab.resize(500, 664)
    mark_and_save(tab, "9 AM")
    if not is_flash_shown:
        tab.open(poll.link)
        tab.wait_for(HEATMAP)
    call(tab, hour("12 PM"), "scrollIntoView({ block: 'center' })")
    before = get_box(tab, hour("4 PM"))
    poll.call("PATCH", end="18:00")

    tick(tab)

    tab.wait_for(f"{HEATMAP}//th[normalize-space()='5 PM']")
    assert get_box(tab, hour("4 PM"))["top"] == pytest.approx(before["top"], abs=2)
    tab.click_at(before["x"] + 20, before["y"] + 10)
    assert list_marks(tab) == [f"{DAY}.09"]
    with next_page(tab):
        tab.click(SHOW_HOURS)
    tab.wait_for(HEATMAP)
    assert is_in_view(tab, hour("12 PM"))
    tab.click(hour("12 PM"))
    tab.wait_for(SAVED)
    eventually(lambda: poll.hours("Dora") == ["09:00-10:00", "12:00-13:00"], "her tap")


@pytest.mark.parametrize(
    ("has_answered", "width"),
    [(True, 500), (False, 500), (True, 1280)],
    ids=["above the grid", "below the grid", "beside the grid"],
)
def test_reader_of_the_heat_map_is_not_scrolled_away(tab, poll, has_answered, width):
    poll.answer("Ben", "10:00", "11:00")
    tab.resize(width, 664)
    tab.open(poll.link)
    if has_answered:
        mark_and_save(tab, "9 AM")
        tab.open(poll.link)
        tab.wait_for(HEATMAP)
    else:
        tab.click("//*[@id='overview']/summary")
        tab.wait_for(HEATMAP)
        tab.evaluate("document.activeElement.blur()")
    call(tab, HEATMAP, "scrollIntoView({ block: 'center' })")
    before = get_box(tab, HEATMAP)["top"]
    poll.call("PATCH", end="23:00")

    tick(tab)

    tab.wait_for(f"{HEATMAP}//th[normalize-space()='10 PM']")
    assert get_box(tab, HEATMAP)["top"] == pytest.approx(before, abs=2)


@pytest.fixture
def mail_system(tmp_path):
    keys = Fernet.generate_key().decode()
    with MailServer() as server:
        settings = {"MAIL_URL": server.url, "MAIL_FROM": "meet@example.org", "CALENDAR_KEYS": keys}
        with System(DATA_DIR=str(tmp_path), WEB_CONCURRENCY="1", **settings) as system:
            yield system


def test_half_typed_email_week_of_the_heat_map_and_time_steps_stay(mail_system, tab):
    poll = Event(mail_system, dates=list_dates(0, 1, 2, 3, 7, 8, 9, 10))
    tab.open(poll.link)
    mark_and_save(tab, "9 AM")
    tab.click("//*[@id='heatmap']//button[@aria-label='Later days']")
    week = call(tab, "//*[@id='heatmap']//*[@class='weeks']/b", "textContent")
    tab.select("//*[@name='painter-step']", "30")
    tab.click("//summary[starts-with(normalize-space(), 'Email me when')]")
    tab.fill(field("Your email"), "dora@exa")
    poll.call("PATCH", end="18:00")

    tick(tab)

    tab.wait_for(f"{HEATMAP}//th[normalize-space()='5 PM']")
    assert call(tab, "//*[@id='heatmap']//*[@class='weeks']/b", "textContent") == week
    assert (tab.read(field("Your email")), tab.read("//*[@name='painter-step']")) == ("dora@exa", "30")
    assert tab.evaluate("document.activeElement.id") == "mailbox"


def test_repeat_and_until_of_the_organizer_stay(system, tab):
    poll = Event(system, dates=None, weekdays=["monday"])
    poll.answer("Ben", "10:00", "11:00", "monday")
    tab.open(poll.link)
    tab.evaluate(f"location.hash = '{poll.key}'")
    tab.select(field("Repeat"), "fortnightly")
    until = str(DAY + timedelta(weeks=5))
    call(tab, field("Until"), f"value = '{until}'")
    tab.click("//details[@class='own']/summary")
    poll.call("PATCH", end="18:00")

    tick(tab)

    assert (tab.read(field("Repeat")), tab.read(field("Until"))) == ("fortnightly", until)
    with next_page(tab):
        tab.click(SHOW_HOURS)
    assert is_in_view(tab, "//td[starts-with(@aria-label, 'Monday 9 AM')]")


# The cover.


def test_keyboard_reaches_the_button_from_a_covered_grid(tab, poll):
    tab.resize(1200, 700)
    tab.click(hour("9 AM"))
    poll.call("PATCH", end="18:00")

    tick(tab)

    tab.wait_for("//*[@role='status']//p[normalize-space()='The days or hours have changed.']")
    assert call(tab, hour("9 AM"), "matches(':focus')")
    tab.press("Tab")
    with next_page(tab):
        tab.press("Enter")
    for _ in range(3):  # the brush, "Select all", and the grid
        tab.press("Tab")
    assert call(tab, hour("9 AM"), "matches(':focus')")


@pytest.mark.parametrize("locale", ["en-GB", "de"])
@pytest.mark.parametrize("duration", [60, 1440], ids=["long grid", "all day"])
def test_button_is_in_view_whenever_a_cell_is(open_page, system, locale, duration):
    poll = Event(system, start="00:00", end="24:00", duration=duration)
    for name in ("Ann", "Ben", "Cleo"):
        poll.answer(name, "00:00", "24:00")
    page = open_page(poll.link, timezone_id=TIMEZONE, locale=locale, **SMALL_PHONE)
    page.locator("#answer td[tabindex]").first.click()  # in German, the bar then needs two lines
    page.evaluate("document.body.style.paddingBlock = '100vh'")  # so that the grid can leave the screen at both ends
    poll.call("PATCH", dates=list_dates(0, 1))
    tick(page)

    missed = page.evaluate(f"""async () => {{
      const button = document.querySelector("#cover button");
      const missed = [];
      for (let top = 0; top < document.body.scrollHeight; top += 15) {{
        scrollTo(0, top);
        await {AFTER_TWO_FRAMES};
        const cells = document.querySelector("[data-painter] tbody").getBoundingClientRect();
        const {{ x, y, width, height }} = button.getBoundingClientRect();
        const isTappable = document.elementFromPoint(x + width / 2, y + height / 2) === button;
        if (cells.bottom > 0 && cells.top < innerHeight && !isTappable) missed.push(top);
      }}
      return missed;
    }}""")

    assert missed == []


def test_cover_is_accessible_and_takes_no_touch(open_page, system):
    poll = Event(system)
    page = open_page(poll.link, timezone_id=TIMEZONE, **SMALL_PHONE)
    poll.call("PATCH", end="18:00")
    tick(page)
    hour_cell(page, "12:00").evaluate("cell => cell.scrollIntoView({ block: 'center' })")

    page.touchscreen.tap(*get_center(hour_cell(page, "15:00")))

    assert list_marks(page) == []
    assert_accessible(page)


@pytest.fixture
def dora(system):
    email = factories.create_user(system.users, "dora", f"{DAY:%A} 08-19".lower(), timezone=TIMEZONE)
    yield email
    requests.delete(f"{system.users}/users/{email}", timeout=30)


def test_week_is_offered_for_the_new_hours_only_beside_the_new_grid(system, tab, poll, dora):
    """An outdated form answers only for the hours that it has."""
    tab.open(f"{system.users}/week?email={dora}")  # the browser remembers her
    tab.open(poll.link)
    tab.click(button("Use my week"))
    poll.call("PATCH", end="19:00")

    tick(tab)

    assert "Use my week for them too" not in tab.evaluate("document.body.innerText")
    with next_page(tab):
        tab.click(SHOW_HOURS)
    tab.click(button("Use my week for them too"))
    assert len(list_marks(tab)) == 10
    assert not poll.call("GET")["people"][0]["unconfirmed"]


def test_cover_goes_if_the_organizer_takes_the_change_back(tab, poll):
    tab.click(hour("9 AM"))
    poll.call("PATCH", dates=[str(NEXT_DAY)])
    tick(tab)
    tab.wait_for(SHOW_HOURS)

    poll.call("PATCH", dates=[str(DAY)])
    tick(tab)

    tab.click(hour("10 AM"))
    assert (list_marks(tab), get_notice(tab)) == ([f"{DAY}.09", f"{DAY}.10"], "")


def test_autosave_and_the_rest_of_the_page_work_beside_the_cover(tab, poll):
    tab.click(hour("9 AM"))
    tab.fill(NAME, "Dora")
    poll.call("PATCH", end="18:00")
    tick(tab)
    assert tab.evaluate("document.activeElement.name") == "name"

    tab.click("//h1")

    tab.wait_for(SAVED)
    assert poll.hours("Dora") == ["09:00-10:00"]
    poll.answer("Ben", "09:00", "11:00")
    tick(tab)
    tab.wait_for(text("Both people who answered can come"))
    tab.wait_for(SHOW_HOURS)


# The button.


def test_mark_on_an_hour_that_a_new_time_zone_has_removed_stays_stored(tab, poll):
    tab.fill(NAME, "Dora")
    tab.click(hour("9 AM"))
    tab.click(hour("4 PM"))
    tab.wait_for(SAVED)
    poll.call("PATCH", timezone="America/New_York")

    show_new_grid(tab)

    tab.wait_for(hour("8 PM"))
    assert (tab.read(NAME), list_marks(tab), get_notice(tab)) == ("Dora", [f"{DAY}.16"], "")
    assert poll.hours("Dora") == ["09:00-10:00", "16:00-17:00"]
    assert tab.evaluate("location.href") == poll.link


def test_second_tap_of_a_double_tap_does_not_reach_the_new_grid(open_page, system):
    poll = Event(system)
    page = open_page(poll.link, timezone_id=TIMEZONE, **SMALL_PHONE)
    poll.call("PATCH", end="18:00")
    tick(page)
    page.evaluate("addEventListener('beforeunload', () => { window.name = performance.now() - window.tappedAt; })")
    page.evaluate("addEventListener('pointerup', () => { window.tappedAt = performance.now(); })")

    page.get_by_role("button", name="Show the new hours").tap()

    hour_cell(page, "17:00").wait_for()
    assert float(page.evaluate("window.name")) > 450, "the old page must still be there for the second tap"


def test_new_grid_is_not_covered_by_later_news(tab, poll):
    poll.call("PATCH", timezone="America/New_York")
    show_new_grid(tab)
    poll.answer("Ben", "10:00", "11:00")

    tick(tab)

    tab.click(hour("8 PM"))
    assert (list_marks(tab), get_notice(tab)) == ([f"{DAY}.20"], "")


@pytest.mark.parametrize(
    ("changes", "kept"),
    [({"dates": [str(NEXT_DAY)]}, []), ({"start": "10:00"}, ["11"]), ({"start": "09:30"}, ["09", "11"])],
    ids=["days", "hours", "half an hour"],
)
def test_marks_without_a_name_stay_on_the_hours_that_remain(tab, poll, changes, kept):
    tab.click(hour("9 AM"))
    tab.click(hour("11 AM"))
    poll.call("PATCH", **changes)

    show_new_grid(tab)

    assert [mark.removeprefix(f"{DAY}.")[:2] for mark in list_marks(tab)] == kept
    assert poll.participant_names == []


def test_unsaved_name_survives_a_return_to_the_tab_while_the_new_grid_is_loading(tab, poll):
    tab.fill(NAME, "Do")
    tab.evaluate(f"addEventListener('beforeunload', () => {SWITCH_TAB})")
    poll.call("PATCH", end="19:00")

    show_new_grid(tab)

    assert (tab.read(NAME), poll.participant_names) == ("Do", [])


def test_marks_in_the_time_zone_of_the_poll_keep_their_time(system, tab):
    poll = Event(system, timezone="UTC")
    tab.open(poll.link)
    tab.click(link("Show UTC time"))
    tab.click(hour("4 PM"))
    poll.call("PATCH", timezone="America/New_York")

    show_new_grid(tab)

    assert (list_marks(tab), get_notice(tab), tab.evaluate("location.href")) == ([f"{DAY}.16"], "", poll.link)
    tab.fill(NAME, "Dora")
    tab.click(button("Save"))
    assert poll.call("GET", "/people/Dora")["timezone"] == "UTC"
    assert poll.hours("Dora") == ["16:00-17:00"]


def test_marked_days_stay_after_a_new_time_zone_that_the_page_has_not_heard_of(system, tab):
    poll = Event(system, start="00:00", end="24:00", duration=1440)
    tab.open(poll.link)
    tab.click("//*[@data-painter]//td[@tabindex]")
    poll.call("PATCH", dates=list_dates(0, 1))
    tick(tab)
    tab.evaluate("void (window.fetch = () => new Promise(() => {}))")  # the request for news hangs
    poll.call("PATCH", timezone="America/New_York")

    with next_page(tab):
        tab.click(button("Show the new days"))

    assert (len(list_marks(tab)), get_notice(tab)) == (1, "")


def test_marked_days_stay_if_she_reloads_instead_after_a_new_time_zone(system, tab):
    poll = Event(system, start="00:00", end="24:00", duration=1440)
    tab.open(poll.link)
    tab.click("//*[@data-painter]//td[@tabindex]")
    poll.call("PATCH", timezone="America/New_York")
    tick(tab)
    tab.evaluate("void (Event.prototype.preventDefault = () => {})")  # she agrees to leave the page

    tab.reload()

    assert (len(list_marks(tab)), get_notice(tab)) == (1, "")


def test_page_of_a_rejected_form_gets_the_new_grid_without_sending_it_again(tab, poll):
    poll.answer("Dora", "10:00", "11:00")
    tab.click(hour("11 AM"))
    tab.fill(NAME, "Dora")
    tab.click(button("Save"))
    tab.wait_for(text("has answered already"))
    poll.call("PATCH", end="19:00")

    show_new_grid(tab)

    assert (tab.read(NAME), list_marks(tab)) == ("Dora", [f"{DAY}.11"])
    assert tab.evaluate("'submitted' in document.getElementById('event').dataset") is False


def test_button_waits_for_a_save_in_flight(tab, poll):
    tab.evaluate(DELAY_SAVES)
    tab.fill(NAME, "Dora")
    tab.click(hour("9 AM"))
    eventually(lambda: tab.evaluate("window.isSaving"), "the autosave")
    poll.call("PATCH", end="19:00")
    tick(tab)

    with next_page(tab):
        for _ in range(2):
            tab.click(SHOW_HOURS)
        after_its_own_wait = "new Promise((resolve) => setTimeout(resolve, 1000))"
        assert tab.evaluate(f"{after_its_own_wait}.then(() => window.isSaving && !document.documentElement.hidden)")
        tab.evaluate("release()")

    tab.wait_for(hour("6 PM"))
    assert (tab.read(NAME), list_marks(tab), poll.hours("Dora")) == ("Dora", [f"{DAY}.09"], ["09:00-10:00"])


def test_new_page_repeats_a_save_that_has_failed(tab, poll):
    tab.evaluate(DELAY_SAVES)
    tab.evaluate("window.isOffline = true")
    tab.fill(NAME, "Dora")
    tab.click(hour("9 AM"))
    eventually(lambda: tab.evaluate("window.isSaving"), "the autosave")
    poll.call("PATCH", end="19:00")

    show_new_grid(tab)

    tab.wait_for(SAVED)
    assert poll.hours("Dora") == ["09:00-10:00"]


def test_she_is_asked_if_the_browser_cannot_keep_her_draft(tab, poll):
    tab.evaluate(BLOCK_STORAGE)
    tab.click(hour("9 AM"))
    poll.call("PATCH", end="19:00")
    tick(tab)

    tab.dismiss(SHOW_HOURS)

    assert list_marks(tab) == [f"{DAY}.09"]
    with next_page(tab):
        tab.confirm(SHOW_HOURS)
    assert (list_marks(tab), tab.evaluate("location.href")) == ([], poll.link)


def test_saved_marks_need_no_storage(tab, poll):
    tab.fill(NAME, "Dora")
    tab.click(hour("9 AM"))
    tab.wait_for(SAVED)
    tab.evaluate(BLOCK_STORAGE)
    poll.call("PATCH", end="19:00")

    show_new_grid(tab)

    tab.wait_for(hour("6 PM"))
    assert (tab.read(NAME), list_marks(tab), tab.evaluate("location.href")) == ("Dora", [f"{DAY}.09"], poll.link)


def test_button_leaves_a_plain_address_if_the_poll_has_been_scheduled_meanwhile(tab, poll):
    poll.call("PATCH", end="19:00")
    tick(tab)
    poll.schedule("10:00", "11:00")
    tick(tab)

    tab.click(SHOW_HOURS)

    tab.wait_for("//main[not(.//form[@id='answer'])]")
    eventually(lambda: tab.evaluate("document.readyState") == "complete", "the page's scripts")
    assert tab.evaluate("location.href") == poll.link
