"""People in any browser: the same steps for Selenium (Firefox, the engine of Safari) and for Playwright (Chromium).

Elements are named by XPath, which both understand, and pages are in American English. Each step waits until its element
is visible. A click on a link, or on the button of a form, also waits for the next page: drivers return before the old
one is gone, and would aim the next step at that.
"""

from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from datetime import date
from typing import Protocol

from playwright.sync_api import Page
from selenium.common import JavascriptException
from selenium.webdriver import ActionChains, Remote
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support import expected_conditions
from selenium.webdriver.support.wait import WebDriverWait

from tests.browser.conftest import PATIENCE_MILLISECONDS, SWITCH_TAB, center
from tests.browser.events import DAY

_LEADS_AWAY = "(element) => element.matches('a[href], button:not([type=button])')"


class Visitor(Protocol):
    """Somebody who uses pages with a mouse and a keyboard."""

    def open(self, address: str) -> object:
        """Load a page."""

    def back(self) -> object:
        """Press the Back button."""

    def use_tab(self, address: str) -> AbstractContextManager[None]:
        """Do what follows in another tab, and then close it."""

    def see(self, path: str) -> object:
        """Wait until an element is visible."""

    def click(self, path: str) -> None:
        """Click on an element."""

    def confirm(self, path: str) -> None:
        """Click on an element, and say yes to the question of the browser."""

    def write(self, path: str, text: str) -> None:
        """Replace the text of a field."""

    def read(self, path: str) -> str:
        """Return the value of a field."""

    def drag(self, start: str, end: str) -> str:
        """Drag the mouse from one element to another one, and return the text that this has selected."""


def button(name: str) -> str:
    """Return the path of a button."""
    return f"//button[normalize-space()='{name}']"


def link(name: str) -> str:
    """Return the path of a link."""
    return f"//main//a[normalize-space()='{name}']"


def field(label: str) -> str:
    """Return the path of a field."""
    return f"//*[@id=//label[normalize-space()='{label}']/@for or @aria-label='{label}']"


def hour(time: str, day: date = DAY) -> str:
    """Return the path of an hour in the grid of an event."""
    return f"//td[starts-with(@aria-label, '{day:%A %b %-d} {time}')]"


def text(words: str) -> str:
    """Return the path of the innermost element with these words."""
    return f"//main//*[contains(normalize-space(), '{words}')][not(*[contains(normalize-space(), '{words}')])]"


class SeleniumVisitor:
    """A visitor with a browser that Selenium drives."""

    def __init__(self, browser: Remote) -> None:
        self.browser = browser
        self.open, self.back = browser.get, browser.back
        # A script fails if its page goes away meanwhile.
        self._wait = WebDriverWait(browser, PATIENCE_MILLISECONDS / 1000, 0.1, [JavascriptException])

    @contextmanager
    def use_tab(self, address: str) -> Iterator[None]:
        before = self.browser.current_window_handle
        self.browser.switch_to.new_window("tab")
        self.browser.get(address)
        yield
        self.browser.close()
        self.browser.switch_to.window(before)
        self.browser.execute_script(SWITCH_TAB)

    def see(self, path: str) -> WebElement:
        is_visible = expected_conditions.visibility_of_element_located((By.XPATH, path))
        return self._wait.until(is_visible, f"{path} is not visible")

    def click(self, path: str) -> None:
        with self._follow(path) as element:
            element.click()

    def confirm(self, path: str) -> None:
        with self._follow(path) as element:
            element.click()
            self._wait.until(expected_conditions.alert_is_present(), f"{path} asks nothing").accept()

    @contextmanager
    def _follow(self, path: str) -> Iterator[WebElement]:
        """Yield an element to click on. If it leads to another page, wait until that is loaded."""
        element = self.see(path)
        self.browser.execute_script(f"document.isLeft = ({_LEADS_AWAY})(arguments[0])", element)
        yield element
        is_loaded = "return !document.isLeft && document.readyState === 'complete'"
        self._wait.until(lambda browser: browser.execute_script(is_loaded), f"no page follows {path}")

    def write(self, path: str, text: str) -> None:
        self.see(path).clear()
        self.see(path).send_keys(text)

    def read(self, path: str) -> str:
        return str(self.see(path).get_property("value"))

    def drag(self, start: str, end: str) -> str:
        ActionChains(self.browser).click_and_hold(self.see(start)).move_to_element(self.see(end)).release().perform()
        return str(self.browser.execute_script("return getSelection().toString()"))


class ChromiumVisitor:
    """A visitor with a browser that Playwright drives."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.open, self.back = page.goto, page.go_back

    @contextmanager
    def use_tab(self, address: str) -> Iterator[None]:
        before, self.page = self.page, self.page.context.new_page()
        self.page.goto(address)
        yield
        self.page.close()
        self.page = before
        self.page.evaluate(SWITCH_TAB)

    def see(self, path: str) -> None:
        self.page.locator(path).first.wait_for()

    def click(self, path: str) -> None:
        element = self.page.locator(path).first
        with self.page.expect_event("load") if element.evaluate(_LEADS_AWAY) else nullcontext():
            element.click()

    def confirm(self, path: str) -> None:
        with self.page.expect_event("dialog") as asked:
            self.page.once("dialog", lambda dialog: dialog.accept())
            self.click(path)
        assert asked.value.type == "confirm"

    def write(self, path: str, text: str) -> None:
        self.page.locator(path).first.fill(text)

    def read(self, path: str) -> str:
        return self.page.locator(path).first.input_value()

    def drag(self, start: str, end: str) -> str:
        self.page.mouse.move(*center(self.page.locator(start)))
        self.page.mouse.down()
        self.page.mouse.move(*center(self.page.locator(end)), steps=5)
        self.page.mouse.up()
        return str(self.page.evaluate("getSelection().toString()"))
