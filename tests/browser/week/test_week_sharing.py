"""Bob has *My week* open, and changes his sharing rule there or on another device."""

import pytest
import requests

from tests.support.browsers import firefox
from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE
from tests.support.browsers.browser_drivers import (
    ChromiumVisitor,
    SeleniumVisitor,
    button,
    field,
    text,
    week_cell,
)
from tests.support.system import commands
from tests.support.system.servers import Service, eventually

pytestmark = pytest.mark.extended

HIDE_TAB = f"(Object.defineProperty(document, 'hidden', {{ value: true, configurable: true }}), {SWITCH_TAB})"
SHOWN_RULE = "document.querySelector('[name=rule]:checked').value"


@pytest.fixture(scope="module")
def users(system):
    with Service("user-service", REDIS_URL=system.redis_url, ACCESS="token") as service:
        yield service


@pytest.fixture(params=["chromium", "firefox"])
def visitor(request, browser):
    if request.param == "firefox":
        with firefox.open_browser(TIMEZONE) as remote:
            yield SeleniumVisitor(remote)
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


@pytest.mark.parametrize(("clicked_rules", "kept_rule"), [([], "nobody"), (["list"], "list")])
def test_keep_mine_stores_the_rule_only_if_he_has_changed_it(tab, sharing, clicked_rules, kept_rule):
    sharing("nobody")
    for rule in clicked_rules:
        tab.click(f"//input[@value='{rule}'][@type='radio']")
        tab.fill(field("These people"), "cyd@example.org")

    keep_mine(tab)

    assert (sharing(), tab.evaluate(SHOWN_RULE)) == (kept_rule, kept_rule)
    assert tab.evaluate("document.querySelector('[data-state]').textContent") == ""


def test_rule_is_not_saved_with_the_hours_and_survives_a_reload(tab, sharing, system, bob):
    tab.click("//input[@value='nobody']")
    tab.click(week_cell("Friday 11:00"))
    tab.evaluate(HIDE_TAB)
    eventually(lambda: "12:00" in requests.get(f"{system.users}/users/{bob}/availability", timeout=30).text, "the hour")

    tab.reload()

    tab.wait_for("//*[@data-state][.='Not saved yet']")
    tab.wait_for("//input[@value='nobody']")
    assert (sharing(), tab.evaluate(SHOWN_RULE)) == ("everyone", "nobody")


def test_discard_mine_shows_the_stored_rule(tab, sharing):
    sharing("nobody")

    tab.click(button("Save"))
    tab.click(button("Discard mine"))

    assert tab.evaluate(SHOWN_RULE) == "nobody"


def test_week_is_not_called_saved_beside_an_unsaved_rule(tab):
    tab.click(button("Save"))
    tab.wait_for(text("Your week is saved."))
    tab.click("//summary[contains(., 'Who can see')]")

    tab.click("//input[@value='nobody']")

    assert "Your week is saved." not in tab.evaluate("document.body.innerText")
