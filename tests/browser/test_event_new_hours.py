"""The organizer changes the days or hours of a poll while Dora has its grid open."""

from datetime import timedelta

import pytest

from tests.support.browser import SWITCH_TAB
from tests.support.browser_drivers import button, field, hour, link, text
from tests.support.event_page import DAY, Event
from tests.support.servers import eventually

pytestmark = pytest.mark.extended

NEXT_DAY = DAY + timedelta(days=1)
NAME = field("Your name")
CHECK_MARKS = "The days or hours have changed. Check your marks."
RELOAD = "The days or hours have changed. Reload the page to see them."
SAVED = "//*[@data-state][normalize-space()='Saved']"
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
POINTER = """void document.querySelector("[data-painter] td[tabindex]").dispatchEvent(
  new PointerEvent("{}", {{ bubbles: true, isPrimary: true, pointerType: "mouse" }}))"""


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
    eventually(lambda: tab.evaluate("window.hasNews"), "the news")
    after_timers = "new Promise((resolve) => setTimeout(resolve))"
    assert tab.evaluate(f"{after_timers}.then(() => window.hasNews && !document.documentElement.hidden)")


def wait_for_new_grid(tab, script=SWITCH_TAB):
    tab.evaluate(RECORD_PROMPT)
    tab.evaluate(f"void (document.querySelector('[data-painter]').dataset.old = '', {script})")
    tab.wait_for("//*[@data-painter][not(@data-old)]//td[@tabindex][not(@hidden)]")
    eventually(lambda: tab.evaluate("document.readyState") == "complete", "the page's scripts")
    assert tab.evaluate("window.name") == "", "the browser has asked whether to leave the page"


def list_marks(tab):
    return tab.evaluate("[...document.querySelectorAll('[name=free]:checked')].map(({ value }) => value)")


def get_notice(tab):
    return tab.evaluate("document.querySelector('main').innerText.match(/The days or hours.*/)?.[0] ?? ''")


def test_mark_on_an_hour_that_a_new_time_zone_has_removed_is_reported(tab, poll):
    tab.fill(NAME, "Dora")
    poll.call("PATCH", timezone="America/New_York")
    tab.click(hour("9 AM"))
    tab.click(hour("4 PM"))

    wait_for_new_grid(tab, "0")  # the autosave brings the news

    tab.wait_for(hour("8 PM"))
    assert (tab.read(NAME), list_marks(tab), get_notice(tab)) == ("Dora", [f"{DAY}.16"], CHECK_MARKS)
    assert tab.evaluate("location.href") == poll.link


def test_grid_without_input_follows_a_new_time_zone_once_and_silently(tab, poll):
    poll.call("PATCH", timezone="America/New_York")
    wait_for_new_grid(tab)

    tab.wait_for(hour("8 PM"))
    assert get_notice(tab) == ""
    poll.respond("Ben", "10:00", "11:00")
    tick(tab)


def test_name_that_is_being_typed_stays_and_is_not_saved(tab, poll):
    tab.click(hour("10 AM"))
    tab.fill(NAME, "Do")
    poll.call("PATCH", dates=[str(DAY), str(NEXT_DAY)])

    wait_for_new_grid(tab)

    tab.wait_for(hour("9 AM", NEXT_DAY))
    assert (tab.read(NAME), list_marks(tab), get_notice(tab)) == ("Do", [f"{DAY}.10"], "")
    assert tab.evaluate("[document.activeElement.name, document.forms.answer.dataset.unsaved]") == ["name", ""]


@pytest.mark.parametrize(
    ("changes", "kept"),
    [({"dates": [str(NEXT_DAY)]}, []), ({"start": "10:00"}, ["11"]), ({"start": "09:30"}, ["09", "11"])],
    ids=["days", "hours", "half an hour"],
)
def test_marks_without_a_name_stay_on_the_hours_that_remain(tab, poll, changes, kept):
    tab.click(hour("9 AM"))
    tab.click(hour("11 AM"))
    poll.call("PATCH", **changes)

    wait_for_new_grid(tab)

    assert [mark.removeprefix(f"{DAY}.")[:2] for mark in list_marks(tab)] == kept
    assert (get_notice(tab), poll.participant_names) == (CHECK_MARKS, [])
    poll.call("PATCH", title="Dinner")
    tick(tab)
    assert get_notice(tab) == CHECK_MARKS


def test_draft_survives_a_return_to_the_tab_while_the_new_grid_is_loading(tab, poll):
    tab.fill(NAME, "Dora")
    tab.evaluate(f"addEventListener('beforeunload', () => {SWITCH_TAB})")
    poll.call("PATCH", end="19:00")

    wait_for_new_grid(tab)

    assert tab.read(NAME) == "Dora"


def test_brush_and_notice_outlast_a_second_change(tab, poll):
    tab.click("//label[normalize-space()='If needed']")
    tab.click(hour("9 AM"))
    for start, end in (("10:00", "17:00"), ("10:00", "18:00")):
        poll.call("PATCH", start=start, end=end)
        wait_for_new_grid(tab)

    tab.click(hour("10 AM"))

    assert (list_marks(tab), get_notice(tab)) == ([f"{DAY}.10/0/15"], CHECK_MARKS)


def test_marks_in_the_time_zone_of_the_poll_keep_their_time(system, tab):
    poll = Event(system, timezone="UTC")
    tab.open(poll.link)
    tab.click(link("Show UTC time"))
    tab.click(hour("4 PM"))
    poll.call("PATCH", timezone="America/New_York")

    wait_for_new_grid(tab)

    assert (list_marks(tab), get_notice(tab)) == ([f"{DAY}.16"], "")
    tab.fill(NAME, "Dora")
    tab.click(button("Save"))
    assert poll.call("GET", "/people/Dora")["timezone"] == "UTC"
    assert poll.hours("Dora") == ["16:00-17:00"]


def test_marked_days_stay_after_a_new_time_zone(system, tab):
    poll = Event(system, start="00:00", end="24:00", duration=1440)
    tab.open(poll.link)
    tab.click("//*[@data-painter]//td[@tabindex]")
    poll.call("PATCH", timezone="America/New_York")

    wait_for_new_grid(tab)

    assert (len(list_marks(tab)), get_notice(tab)) == (1, "")


def test_save_before_the_news_reports_the_dropped_marks(tab, poll):
    tab.click(hour("9 AM"))
    tab.fill(NAME, "Dora")
    poll.call("PATCH", dates=[str(NEXT_DAY)])

    tab.click(button("Save"))

    tab.wait_for(hour("9 AM", NEXT_DAY))
    tab.wait_for(text(CHECK_MARKS))


def test_page_of_a_rejected_form_gets_the_new_grid_without_sending_it_again(tab, poll):
    poll.respond("Dora", "10:00", "11:00")
    tab.click(hour("11 AM"))
    tab.fill(NAME, "Dora")
    tab.click(button("Save"))
    tab.wait_for(text("has answered already"))
    poll.call("PATCH", end="19:00")

    wait_for_new_grid(tab)

    assert (tab.read(NAME), list_marks(tab)) == ("Dora", [f"{DAY}.11"])
    assert tab.evaluate("'submitted' in document.getElementById('event').dataset") is False


def test_stroke_ends_before_the_new_grid_is_loaded(tab, poll):
    tab.evaluate(POINTER.format("pointerdown"))
    poll.call("PATCH", end="19:00")
    tick(tab)

    wait_for_new_grid(tab, POINTER.format("pointerup"))

    tab.wait_for(hour("6 PM"))
    assert (list_marks(tab), get_notice(tab)) == ([f"{DAY}.09"], "")


def test_save_is_confirmed_before_the_new_grid_is_loaded(tab, poll):
    tab.evaluate(DELAY_SAVES)
    tab.fill(NAME, "Dora")
    tab.click(hour("9 AM"))
    eventually(lambda: tab.evaluate("window.isSaving"), "the autosave")
    poll.call("PATCH", end="19:00")
    tick(tab)

    wait_for_new_grid(tab, "release()")

    tab.wait_for(hour("6 PM"))
    assert (tab.read(NAME), list_marks(tab), poll.hours("Dora")) == ("Dora", [f"{DAY}.09"], ["09:00-10:00"])


def test_new_grid_waits_for_the_retry_of_a_failed_save(tab, poll):
    tab.evaluate(DELAY_SAVES)
    tab.evaluate("window.isOffline = true")
    tab.fill(NAME, "Dora")
    tab.click(hour("9 AM"))
    eventually(lambda: tab.evaluate("window.isSaving"), "the autosave")
    poll.call("PATCH", end="19:00")
    tick(tab)
    tab.wait_for(text(RELOAD))

    wait_for_new_grid(tab, "window.isOffline = false, release()")

    assert (poll.hours("Dora"), get_notice(tab)) == (["09:00-10:00"], "")


def test_she_is_told_instead_if_the_browser_cannot_keep_her_draft(tab, poll):
    tab.evaluate(BLOCK_STORAGE)
    tab.click(hour("9 AM"))
    poll.call("PATCH", dates=[str(NEXT_DAY)])

    tick(tab)

    tab.wait_for(text(RELOAD))
    assert list_marks(tab) == [f"{DAY}.09"]
    poll.call("PATCH", dates=[str(DAY)], title="As before")
    tick(tab)
    assert get_notice(tab) == ""


def test_saved_marks_that_remain_need_no_storage(tab, poll):
    tab.fill(NAME, "Dora")
    tab.click(hour("9 AM"))
    tab.wait_for(SAVED)
    tab.evaluate(BLOCK_STORAGE)
    poll.call("PATCH", end="19:00")

    wait_for_new_grid(tab)

    tab.wait_for(hour("6 PM"))
    assert (list_marks(tab), tab.evaluate("location.href")) == ([f"{DAY}.09"], poll.link)


def list_dates(*offsets):
    return [str(DAY + timedelta(days=offset)) for offset in offsets]


TWO_WEEKS = (0, 1, 2, 3, 7, 8, 9, 10)
SECOND_WEEK = DAY + timedelta(days=7)
LATER_DAYS = "//*[@data-painter]//button[@aria-label='Later days']"


@pytest.fixture
def long_poll(system, tab):
    """Dora looks at its second week."""
    poll = Event(system, dates=list_dates(*TWO_WEEKS))
    tab.open(poll.link)
    tab.click(LATER_DAYS)
    return poll


def get_days(tab):
    return tab.evaluate("document.querySelector('[data-painter] .weeks b')?.textContent")


def is_unconfirmed(poll):
    [dora] = poll.call("GET")["people"]
    return dora["unconfirmed"]


def test_new_grid_stays_on_its_week(tab, long_poll):
    tab.click(hour("9 AM", SECOND_WEEK))
    before = get_days(tab)
    long_poll.call("PATCH", end="18:00")

    wait_for_new_grid(tab)

    assert (get_days(tab), get_notice(tab)) == (before, "")
    tab.click(hour("11 AM", SECOND_WEEK))
    tab.fill(NAME, "Dora")
    tab.click(button("Save"))
    assert [interval["date"] for interval in long_poll.call("GET", "/people/Dora")["intervals"]] == list_dates(7, 7)


def test_week_that_she_has_seen_in_an_earlier_grid_is_answered_except_for_its_new_hours(system, tab):
    poll = Event(system, dates=list_dates(*TWO_WEEKS))
    tab.open(poll.link)
    tab.click(hour("9 AM"))
    tab.click(LATER_DAYS)

    for end in ("18:00", "19:00"):
        poll.call("PATCH", end=end)
        wait_for_new_grid(tab)

    tab.click(hour("9 AM", SECOND_WEEK))
    tab.fill(NAME, "Dora")
    tab.click(button("Save"))
    assert [interval["date"] for interval in poll.call("GET", "/people/Dora")["intervals"]] == list_dates(0, 7)
    assert is_unconfirmed(poll)
    poll.call("PATCH", end="17:00")
    assert not is_unconfirmed(poll)


def test_week_that_she_has_seen_in_another_time_zone_of_the_poll_stays_unanswered(tab, long_poll):
    long_poll.call("PATCH", timezone="Europe/Athens")

    wait_for_new_grid(tab)

    tab.click(hour("9 AM", SECOND_WEEK))
    tab.fill(NAME, "Dora")
    tab.click(button("Save"))
    assert is_unconfirmed(long_poll)


def test_new_first_week_that_was_never_shown_stays_unanswered(system, tab):
    poll = Event(system, dates=list_dates(7, 8, 9, 10, 14, 15, 16, 17))
    tab.open(poll.link)
    tab.click(LATER_DAYS)
    before = get_days(tab)
    poll.call("PATCH", dates=list_dates(*TWO_WEEKS, 14, 15, 16, 17))

    wait_for_new_grid(tab)

    assert (get_days(tab), get_notice(tab)) == (before, "")
    tab.fill(NAME, "Dora")
    tab.click(hour("9 AM", DAY + timedelta(days=14)))
    tab.wait_for(text("Saved. More days above: 4"))


@pytest.mark.parametrize(
    ("offsets", "shown"),
    [((0, 1, 2, 3), 0), ((0, 1, 2, 3, 4, 8, 9, 10), 8), ((1, 2, 3, 4, 7, 8, 9, 10), 8)],
    ids=["all gone", "one gone", "on two pages"],
)
def test_she_is_told_if_the_new_grid_cannot_show_all_her_days(tab, long_poll, offsets, shown):
    long_poll.call("PATCH", dates=list_dates(*offsets))

    wait_for_new_grid(tab)

    assert get_notice(tab) == CHECK_MARKS
    tab.wait_for(hour("9 AM", DAY + timedelta(days=shown)))


def test_she_is_told_instead_if_the_browser_cannot_keep_her_week(tab, long_poll):
    tab.evaluate(BLOCK_STORAGE)
    long_poll.call("PATCH", end="18:00")

    tick(tab)

    tab.wait_for(text(RELOAD))
    tab.wait_for(hour("9 AM", SECOND_WEEK))
