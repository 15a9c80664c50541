"""One interface for driving browsers with Selenium (Firefox, WebKit) and with Playwright (Chromium).

Elements are located by XPath, which both support, and pages are in American English. Each step waits until its element
is visible. A click on a link, or on the button of a form, also waits for the next page: drivers return before the old
one is unloaded, and would run the next step on it.
"""

import json
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from datetime import date
from typing import Any, Protocol

from playwright.sync_api import Error, Page
from selenium.common import JavascriptException, NoSuchFrameException, StaleElementReferenceException
from selenium.webdriver import ActionChains, Keys, Remote
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support import expected_conditions
from selenium.webdriver.support.select import Select
from selenium.webdriver.support.wait import WebDriverWait

from tests.support.browsers.browser import SWITCH_TAB, TIMEOUT_MILLISECONDS, get_center
from tests.support.browsers.event_page import DAY
from tests.support.system.servers import eventually

_NAVIGATES_SCRIPT = "(element) => element.matches('a[href], button:not([type=button])')"


class Visitor(Protocol):
    """A visitor who uses pages with a mouse and a keyboard."""

    def open(self, url: str) -> object:
        """Load a page."""

    def back(self) -> object:
        """Press the Back button."""

    def reload(self) -> object:
        """Press the Reload button."""

    def evaluate(self, expression: str) -> Any:
        """Return the value of a JavaScript expression."""

    def use_tab(self, url: str) -> AbstractContextManager[None]:
        """Run the block in a new tab, and then close it."""

    def wait_for(self, xpath: str) -> object:
        """Wait until an element is visible."""

    def click(self, xpath: str) -> None:
        """Click on an element."""

    def confirm(self, xpath: str) -> None:
        """Click on an element, and accept the browser's confirmation dialog."""

    def dismiss(self, xpath: str) -> None:
        """Click on an element, and cancel the browser's confirmation dialog."""

    def click_at(self, x: float, y: float) -> None:
        """Click on whatever is at a point of the viewport."""

    def resize(self, width: int, height: int) -> None:
        """Set the size of the window. Firefox needs a width of 500 or more."""

    def press(self, keys: str) -> None:
        """Press a key, with any modifiers, such as `Shift+ArrowDown`."""

    def select(self, xpath: str, value: str) -> None:
        """Select an option of a menu."""

    def fill(self, xpath: str, text: str) -> None:
        """Replace the text of a field."""

    def press_enter(self, xpath: str) -> None:
        """Press Enter in a field, and wait for the next page."""

    def read(self, xpath: str) -> str:
        """Return the value of a field."""

    def drag(self, start: str, end: str) -> str:
        """Drag the mouse from one element to another one, and return the text that this has selected."""


def button(name: str) -> str:
    """Return the XPath of a button."""
    return f"//button[normalize-space()='{name}']"


def link(name: str) -> str:
    """Return the XPath of a link."""
    return f"//main//a[normalize-space()='{name}']"


def field(label: str) -> str:
    """Return the XPath of a field."""
    return f"//*[@id=//label[normalize-space()='{label}']/@for or @aria-label='{label}']"


def hour(time: str, day: date = DAY) -> str:
    """Return the XPath of an hour in the grid of an event."""
    return f"//td[starts-with(@aria-label, '{day:%A %b %-d} {time}')]"


def date_box(day: date) -> str:
    """Return the XPath of a date in the form of a poll."""
    return f"//input[@aria-label='{day:%A %-d %B}']"


def week_cell(name: str) -> str:
    """Return the XPath of an hour in *My week*, such as `Friday 13:00`. An American browser says `Friday 1 PM`."""
    day, time = name.split()
    hour = int(time[:2])
    american = f"{day} {hour % 12 or 12} {'AM' if hour < 12 else 'PM'}"
    return f"//td[@aria-label='{name}' or @aria-label='{american}']"


def text(words: str) -> str:
    """Return the XPath of the innermost element with these words."""
    return f"//main//*[contains(normalize-space(), '{words}')][not(*[contains(normalize-space(), '{words}')])]"


class SeleniumVisitor:
    """A visitor with a browser that Selenium drives."""

    def __init__(self, browser: Remote) -> None:
        self.browser = browser
        self.open, self.back = browser.get, browser.back
        unload_errors = [JavascriptException, NoSuchFrameException]  # of a script whose page is unloaded while it runs
        self._wait = WebDriverWait(browser, TIMEOUT_MILLISECONDS / 1000, 0.1, unload_errors)

    def reload(self) -> None:
        # WebDriver's command is a forced reload, after which Firefox restores no fields.
        self.browser.execute_script("document.isLeft = true; location.reload()")
        self._wait_for_next_page("the reload")

    def evaluate(self, expression: str) -> Any:
        return self.browser.execute_script(f"return {expression}")

    @contextmanager
    def use_tab(self, url: str) -> Iterator[None]:
        previous_tab = self.browser.current_window_handle
        self.browser.switch_to.new_window("tab")
        self.browser.get(url)
        yield
        self.browser.close()
        self.browser.switch_to.window(previous_tab)
        self.browser.execute_script(SWITCH_TAB)

    def wait_for(self, xpath: str) -> WebElement:
        is_visible = expected_conditions.visibility_of_element_located((By.XPATH, xpath))
        return self._wait.until(is_visible, f"{xpath} is not visible")

    def click(self, xpath: str) -> None:
        def try_click() -> bool:
            with suppress(StaleElementReferenceException):  # a grid builds its cells again when it is laid out
                with self._follow(xpath) as element:
                    element.click()
                return True
            return False

        eventually(try_click, xpath)

    def confirm(self, xpath: str) -> None:
        with self._follow(xpath) as element:
            element.click()
            self._wait.until(expected_conditions.alert_is_present(), f"{xpath} opens no dialog").accept()

    def dismiss(self, xpath: str) -> None:
        self.wait_for(xpath).click()
        self._wait.until(expected_conditions.alert_is_present(), f"{xpath} opens no dialog").dismiss()

    def click_at(self, x: float, y: float) -> None:
        actions = ActionChains(self.browser)
        actions.w3c_actions.pointer_action.move_to_location(x, y)
        actions.click().perform()

    def resize(self, width: int, height: int) -> None:
        self.browser.set_window_size(width, height)

    def press(self, keys: str) -> None:
        codes = [getattr(Keys, name.replace("Arrow", "").upper(), name) for name in keys.split("+")]
        actions = ActionChains(self.browser)
        for code in codes:
            actions.key_down(code)
        for code in reversed(codes):
            actions.key_up(code)
        actions.perform()

    def select(self, xpath: str, value: str) -> None:
        Select(self.wait_for(xpath)).select_by_value(value)

    @contextmanager
    def _follow(self, xpath: str) -> Iterator[WebElement]:
        """Yield an element to click on. If it leads to another page, wait until that is loaded."""
        element = self.wait_for(xpath)
        self.browser.execute_script(f"document.isLeft = ({_NAVIGATES_SCRIPT})(arguments[0])", element)
        yield element
        self._wait_for_next_page(xpath)

    def _wait_for_next_page(self, cause: str) -> None:
        is_loaded = "return !document.isLeft && document.readyState === 'complete'"
        self._wait.until(lambda browser: browser.execute_script(is_loaded), f"no page follows {cause}")

    def fill(self, xpath: str, text: str) -> None:
        self.wait_for(xpath).clear()
        self.wait_for(xpath).send_keys(text)

    def press_enter(self, xpath: str) -> None:
        self.browser.execute_script("document.isLeft = true")
        self.wait_for(xpath).send_keys(Keys.ENTER)
        self._wait_for_next_page(xpath)

    def read(self, xpath: str) -> str:
        return str(self.wait_for(xpath).get_property("value"))

    def drag(self, start: str, end: str) -> str:
        ActionChains(self.browser).click_and_hold(self.wait_for(start)).move_to_element(
            self.wait_for(end)
        ).release().perform()
        return str(self.browser.execute_script("return getSelection().toString()"))


class ChromiumVisitor:
    """A visitor with a browser that Playwright drives."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.open, self.back = page.goto, page.go_back

    def reload(self) -> None:
        self.page.reload()

    def evaluate(self, expression: str) -> Any:
        return self.page.evaluate(expression)

    @contextmanager
    def use_tab(self, url: str) -> Iterator[None]:
        previous_tab, self.page = self.page, self.page.context.new_page()
        self.page.goto(url)
        yield
        self.page.close()
        self.page = previous_tab
        self.page.evaluate(SWITCH_TAB)

    def wait_for(self, xpath: str) -> None:
        self.page.locator(xpath).first.wait_for()

    def click(self, xpath: str) -> None:
        element = self.page.locator(xpath).first
        with self.page.expect_event("load") if element.evaluate(_NAVIGATES_SCRIPT) else nullcontext():
            element.click()

    def confirm(self, xpath: str) -> None:
        with self.page.expect_event("dialog") as dialog_event:
            self.page.once("dialog", lambda dialog: dialog.accept())
            self.click(xpath)
        assert dialog_event.value.type == "confirm"

    def dismiss(self, xpath: str) -> None:
        with self.page.expect_event("dialog"):
            self.page.once("dialog", lambda dialog: dialog.dismiss())
            self.click(xpath)

    def click_at(self, x: float, y: float) -> None:
        self.page.mouse.click(x, y)

    def resize(self, width: int, height: int) -> None:
        self.page.set_viewport_size({"width": width, "height": height})

    def press(self, keys: str) -> None:
        self.page.keyboard.press(keys)

    def select(self, xpath: str, value: str) -> None:
        self.page.locator(xpath).first.select_option(value)

    def fill(self, xpath: str, text: str) -> None:
        self.page.locator(xpath).first.fill(text)

    def press_enter(self, xpath: str) -> None:
        with self.page.expect_event("load"):
            self.page.locator(xpath).first.press("Enter")

    def read(self, xpath: str) -> str:
        return self.page.locator(xpath).first.input_value()

    def drag(self, start: str, end: str) -> str:
        self.page.mouse.move(*get_center(self.page.locator(start)))
        self.page.mouse.down()
        self.page.mouse.move(*get_center(self.page.locator(end)), steps=5)
        self.page.mouse.up()
        return str(self.page.evaluate("getSelection().toString()"))


class CachingChromiumVisitor:
    """The basic steps of a visitor, in Chromium with its back/forward cache.

    Playwright loses track of a page that comes from that cache, so this finds elements through the DevTools protocol.
    """

    def __init__(self, page: Page) -> None:
        self.page = page
        self._session = page.context.new_cdp_session(page)

    def open(self, url: str) -> None:
        self.page.goto(url)

    def back(self) -> None:
        with self._await_next_page():
            self.evaluate("history.back()")

    def evaluate(self, expression: str) -> Any:
        try:
            reply = self._session.send("Runtime.evaluate", {"expression": expression, "returnByValue": True})
        except Error:  # the page was unloaded meanwhile
            return None
        return None if "exceptionDetails" in reply else reply["result"].get("value")

    def wait_for(self, xpath: str) -> None:
        is_ready = "(element) => element.checkVisibility() && document.readyState === 'complete'"
        eventually(lambda: self._call(is_ready, xpath), xpath)

    def click(self, xpath: str) -> None:
        self.wait_for(xpath)
        if self._call(_NAVIGATES_SCRIPT, xpath):  # by keyboard, because the update after a save can scroll the page
            self._call("(element) => element.focus()", xpath)
            with self._await_next_page():
                self.page.keyboard.press("Enter")
            return
        self._call("(element) => element.scrollIntoView({ block: 'center' })", xpath)
        box = self._call("(element) => element.getBoundingClientRect().toJSON()", xpath)
        self.page.mouse.click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)

    def fill(self, xpath: str, text: str) -> None:
        self.wait_for(xpath)
        self._call("(element) => { element.focus(); element.select(); }", xpath)
        self.page.keyboard.type(text)

    def _call(self, function: str, xpath: str) -> Any:
        return self.evaluate(f"({function})(document.evaluate({json.dumps(xpath)}, document).iterateNext())")

    @contextmanager
    def _await_next_page(self) -> Iterator[None]:
        is_other_page = f"performance.timeOrigin !== {self.evaluate('performance.timeOrigin')}"
        yield
        eventually(lambda: self.evaluate(f"{is_other_page} && document.readyState === 'complete'"), "the next page")
