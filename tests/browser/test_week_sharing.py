"""Bob has *My week* open, and changes his sharing rule there or on another device."""

import pytest
import requests

from tests.support import commands, firefox
from tests.support.browser import SWITCH_TAB, TIMEZONE
from tests.support.browser_drivers import (
    CachingChromiumVisitor,
    ChromiumVisitor,
    SeleniumVisitor,
    button,
    field,
    text,
    week_cell,
)
from tests.support.servers import Service, eventually

pytestmark = pytest.mark.extended

HIDE_TAB = f"(Object.defineProperty(document, 'hidden', {{ value: true, configurable: true }}), {SWITCH_TAB})"
SHOWN_RULE = "document.querySelector('[name=rule]:checked').value"
SUMMARIES = "[...document.querySelectorAll('.who summary b')].map((line) => line.textContent)"
UNDO = "//*[@data-away]//button"


@pytest.fixture(scope="module")
def users(system):
    with Service("user-service", REDIS_URL=system.redis_url, ACCESS="token") as service:
        yield service


@pytest.fixture(params=["chromium", "firefox"])
def visitor(request, browser):
    if request.param == "firefox":
        with firefox.open_browser(TIMEZONE) as remote:
            yield SeleniumVisitor(remote)
    elif request.param == "caching chromium":
        yield CachingChromiumVisitor(request.getfixturevalue("caching_page"))
    else:
        with browser.new_page(timezone_id=TIMEZONE, locale="en-US") as page:
            page.on("dialog", lambda dialog: dialog.accept())
            yield ChromiumVisitor(page)


@pytest.fixture
def tab(visitor, system, users, bob):
    visitor.open(f"{users.url}/week/{bob}")
    visitor.fill(
        field("Token"), commands.run("user_service", "create_token", bob, REDIS_URL=system.redis_url).out.strip()
    )
    visitor.click(button("Log in"))
    visitor.click(week_cell("Friday 10:00"))
    visitor.click("//summary[contains(., 'Who can see')]")
    return visitor


@pytest.fixture
def sharing(system, bob):
    """Return a function that returns the stored rule, after setting it as another device would."""

    def call(rule=None):
        url = f"{system.users}/users/{bob}/sharing"
        return requests.request("PUT" if rule else "GET", url, json=rule and {"rule": rule}, timeout=30).json()["rule"]

    return call


def keep_mine(tab):
    tab.click(button("Save"))
    tab.click(button("Keep mine"))
    tab.wait_for(text("Your week is saved."))


@pytest.mark.parametrize("is_draft", [False, True])
@pytest.mark.parametrize(("clicked_rules", "kept_rule"), [([], "nobody"), (["list", "everyone"], "everyone")])
def test_keep_mine_stores_the_rule_only_if_he_has_touched_it(tab, sharing, clicked_rules, kept_rule, is_draft):
    sharing("nobody")
    for rule in clicked_rules:
        tab.click(f"//input[@value='{rule}'][@type='radio']")
    if is_draft:  # the autosave is rejected, and the next page restores his changes
        tab.reload()
        tab.wait_for("//*[@id='kept']")

    keep_mine(tab)

    assert (sharing(), tab.evaluate(SHOWN_RULE)) == (kept_rule, kept_rule)
    assert tab.evaluate("document.getElementById('kept').hidden")


def test_rule_is_untouched_again_after_its_autosave(tab, sharing):
    tab.click("//input[@value='list']")
    tab.fill(field("These people"), "Ann <ANN@example.org>,\ncyd@example.org")
    tab.evaluate(HIDE_TAB)
    tab.wait_for(UNDO)
    sharing("nobody")
    tab.click(week_cell("Friday 11:00"))

    keep_mine(tab)

    assert sharing() == "nobody"


def test_discard_mine_shows_the_stored_rule(tab, sharing):
    sharing("nobody")

    tab.click(button("Save"))
    tab.click(button("Discard mine"))

    assert tab.evaluate(SHOWN_RULE) == "nobody"


def test_undo_restores_the_rule_from_before_an_autosave(tab, sharing):
    tab.click("//input[@value='nobody']")
    tab.evaluate(HIDE_TAB)
    tab.wait_for(UNDO)
    assert sharing() == "nobody"

    tab.click(UNDO)

    eventually(lambda: sharing() == "everyone", "the former rule")


def test_summaries_name_what_is_chosen_after_an_autosave_and_its_undo(tab, sharing):
    tab.click("//input[@value='nobody']")
    tab.click("//summary[contains(., 'Name and time zone')]")
    tab.fill(field("Name"), "<i>Rob")
    tab.fill(field("Search for a city"), "Tokyo")
    tab.evaluate(HIDE_TAB)
    tab.wait_for(UNDO)
    assert tab.evaluate(SUMMARIES) == ["<i>Rob · Asia/Tokyo", "Nobody"]

    tab.click(UNDO)

    assert tab.evaluate(SUMMARIES) == [f"Bob · {TIMEZONE}", "Everyone who has logged in"]
    eventually(lambda: sharing() == "everyone", "the former rule")


def test_summary_names_the_rule_of_a_restored_draft(tab, sharing):
    sharing("nobody")

    tab.reload()

    tab.wait_for("//*[@id='kept']")
    assert tab.evaluate(SUMMARIES)[1] == "Everyone who has logged in"


@pytest.mark.parametrize("visitor", ["caching chromium", "firefox"], indirect=True)
def test_summary_names_the_autosaved_rule_after_back(tab, sharing):
    tab.click("//input[@value='nobody']")
    tab.click("//a[@href='/start']")
    eventually(lambda: sharing() == "nobody", "the autosave")

    tab.back()

    assert tab.evaluate(SUMMARIES)[1] == "Nobody"


@pytest.mark.parametrize("visitor", ["chromium"], indirect=True)
def test_keep_mine_without_a_network_keeps_the_draft(tab, sharing, users, bob):
    sharing("nobody")
    tab.click(button("Save"))
    tab.page.context.set_offline(True)
    tab.click(button("Keep mine"))
    tab.page.context.set_offline(False)

    tab.open(f"{users.url}/week/{bob}")

    tab.wait_for("//*[@id='kept']")
    keep_mine(tab)
    assert tab.evaluate("document.querySelector('[value=\"4.10\"]').checked")


def test_week_is_not_called_saved_beside_an_unsaved_rule(tab):
    tab.click(button("Save"))
    tab.wait_for(text("Your week is saved."))
    tab.click("//summary[contains(., 'Who can see')]")

    tab.click("//input[@value='nobody']")

    assert "Your week is saved." not in tab.evaluate("document.body.innerText")
