"""The browsable API loses no change and hides no failure: in Firefox, and in Chromium with its page cache."""

import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
import requests
from selenium.webdriver import ActionChains

from tests.support.browsers import firefox
from tests.support.browsers.browser import TIMEZONE
from tests.support.browsers.browser_drivers import (
    CachingChromiumVisitor,
    ChromiumVisitor,
    SeleniumVisitor,
    button,
    link,
    text,
)
from tests.support.system.servers import HOST, TIMEOUT_SECONDS, eventually

ALERT = "//*[@role='alert']"
SAVED = "//*[@role='status']"
STORED = "//*[@id='stored']"

extended = pytest.mark.extended


@pytest.fixture(scope="module")
def _firefox():
    with firefox.open_browser(TIMEZONE) as browser:
        yield browser


@pytest.fixture(params=["chromium", "firefox"])
def visitor(request, system):
    if request.param == "chromium":
        yield CachingChromiumVisitor(request.getfixturevalue("caching_page"))
        return
    visitor = SeleniumVisitor(request.getfixturevalue("_firefox"))
    with visitor.use_tab(f"{system.users}/health"):
        visitor.browser.delete_all_cookies()
        yield visitor


class Relay(BaseHTTPRequestHandler):
    """Forwards requests to user-service. It records each change, and can hold it back or fail in its place."""

    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.command != "GET":
            self.server.changes.append(self.command)
            self.server.is_open.wait(TIMEOUT_SECONDS)
            if self.server.failure is not None:
                self.wfile.write(self.server.failure)
                return
        headers = {**self.headers, "Accept-Encoding": "identity"}
        url = self.server.target + self.path
        response = requests.request(self.command, url, data=body, headers=headers, allow_redirects=False, timeout=30)
        self.send_response_only(response.status_code)
        for name, value in response.headers.items():
            if name.lower() not in ("connection", "transfer-encoding"):
                self.send_header(name, value)
        self.end_headers()
        self.wfile.write(response.content)

    do_GET = do_POST = do_PUT = forward  # noqa: N815


@pytest.fixture
def relay(system):
    with ThreadingHTTPServer((HOST, 0), Relay) as server:
        server.target, server.url = system.users, f"http://{HOST}:{server.server_port}"
        server.changes, server.failure, server.is_open = [], None, threading.Event()
        server.is_open.set()
        threading.Thread(target=server.serve_forever, args=[0.05]).start()
        yield server
        server.is_open.set()
        server.shutdown()


def control(name):
    return f"//form[contains(@id, '-object-form')]//*[@name='{name}']"


def read(visitor, xpath, attribute="value"):
    visitor.wait_for(xpath)
    return visitor.evaluate(f"document.evaluate({json.dumps(xpath)}, document).iterateNext().{attribute}")


def press(visitor, method, form="object-form", count=1):
    """Click on the button of a form, and do not wait for the response."""
    xpath = f"//form[@id='{method.lower()}-{form}']//button[not(@type)]"
    read(visitor, xpath, "scrollIntoView({ block: 'center' })")
    if isinstance(visitor, SeleniumVisitor):
        actions = ActionChains(visitor.browser)
        (actions.double_click if count == 2 else actions.click)(visitor.wait_for(xpath)).perform()
    else:
        box = read(visitor, xpath, "getBoundingClientRect().toJSON()")
        visitor.page.mouse.click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2, click_count=count)


def submit(visitor, method, form="object-form"):
    """Send a form, and return the status of the page that follows."""
    visitor.evaluate("document.body.id = 'old'")
    press(visitor, method, form)
    eventually(lambda: visitor.evaluate("document.body?.id === '' && document.readyState === 'complete'"), "a page")
    return int(read(visitor, "//*[contains(@class, 'meta')]", "textContent").split()[1])


def fetch(url):
    return requests.get(url, timeout=30).json()


def fetch_days(url):
    return [interval["day"] for interval in fetch(url)["intervals"]]


def set_friday(url):
    body = {"intervals": [{"day": "friday", "start": "10:00", "end": "11:00"}]}
    requests.put(url, json=body, timeout=30).raise_for_status()


@pytest.fixture
def week(system, ann):
    return f"{system.users}{ann}/availability"


def test_week_that_was_changed_elsewhere_is_shown_before_it_is_replaced(visitor, week):
    visitor.open(week)
    set_friday(week)
    visitor.fill(control("intervals"), "Funday 9-17")
    assert submit(visitor, "PUT") == 400

    visitor.fill(control("intervals"), "Tue 9-17")
    assert submit(visitor, "PUT") == 412

    assert fetch_days(week) == ["friday"]
    assert "nothing was changed" in read(visitor, ALERT, "textContent")
    assert "Fri 10:00-11:00" in read(visitor, STORED, "textContent")
    read(visitor, link("Go to your input"), "click()")
    visitor.wait_for(ALERT)  # the link has not loaded the page again
    eventually(lambda: visitor.evaluate("location.hash === '#put' && scrollY > 0"), "the form")
    assert read(visitor, control("intervals")) == "Tue 9-17"
    assert submit(visitor, "PUT") == 200
    assert fetch_days(week) == ["tuesday"]
    visitor.fill(control("intervals"), "Wed 9-17")
    assert submit(visitor, "PUT") == 200
    visitor.wait_for(SAVED)


def test_page_that_back_shows_undoes_no_later_change(visitor, system, ann):
    visitor.open(system.users + ann)
    visitor.click(link("Availability"))
    visitor.click("//nav//a[.='User']")
    visitor.fill(control("timezone"), "Asia/Tokyo")
    assert submit(visitor, "PATCH") == 200
    visitor.back()
    visitor.back()

    visitor.fill(control("name"), "Anna")
    if submit(visitor, "PATCH") == 412:  # unless the browser has loaded the page again
        assert "Asia/Tokyo" in read(visitor, STORED, "textContent")
        assert submit(visitor, "PATCH") == 200

    stored = fetch(system.users + ann)
    assert (stored["name"], stored["timezone"]) == ("Anna", "Asia/Tokyo")


@extended
@pytest.mark.parametrize("was_saved", [False, True], ids=["opened", "saved"])
def test_week_from_the_page_cache_undoes_no_later_change(visitor, week, was_saved):
    visitor.open(week)
    if was_saved:
        assert submit(visitor, "PUT") == 200
    visitor.fill(control("intervals"), "Tue 9-17")
    visitor.evaluate("window.isCached = true")
    visitor.click("//nav//a[.='User']")
    set_friday(week)

    visitor.back()

    if visitor.evaluate("window.isCached"):
        assert read(visitor, control("intervals")) == "Tue 9-17"
        assert submit(visitor, "PUT") == 412
    else:  # the new ETag must come with the new week
        assert read(visitor, control("intervals")) == "Fri 10:00-11:00"
        assert submit(visitor, "PUT") == 200
    assert fetch_days(week) == ["friday"]


@extended
@pytest.mark.parametrize(
    ("sent_tab", "form", "other_tab"), [("html", "object-form", "raw"), ("raw", "generic-content-form", "html")]
)
def test_form_that_was_sent_stays_in_front_whatever_another_tab_has_chosen(visitor, week, sent_tab, form, other_tab):
    visitor.open(week)
    visitor.evaluate(f"document.querySelector('[name={sent_tab}-tab]').click()")
    visitor.evaluate(f"document.cookie = 'tabstyle={other_tab}-tab; path=/'")
    set_friday(week)

    assert submit(visitor, "PUT", form) == 412

    visitor.evaluate("$(() => { window.isReady = true; }) && null")  # after REST framework's script has chosen a tab
    eventually(lambda: visitor.evaluate("window.isReady"), "the scripts")
    assert visitor.evaluate("[...document.querySelectorAll('.tab-pane.active')].map(form => form.id)") == [
        f"put-{form}"
    ]


@extended
def test_raw_data_undoes_no_change_from_another_tab(visitor, week):
    visitor.open(week)
    visitor.evaluate("document.querySelector('[name=raw-tab]').click()")
    set_friday(week)

    assert submit(visitor, "PUT", "generic-content-form") == 412

    assert fetch_days(week) == ["friday"]
    assert '"monday"' in read(visitor, "//*[@name='_content']")


@extended
@pytest.mark.parametrize(("path", "method"), [("/2030-01-08", "PUT"), ("?from=2030-01-01", "POST")])
def test_new_override_replaces_none_that_was_set_meanwhile(visitor, system, ann, path, method):
    overrides = f"{system.users}{ann}/overrides"
    visitor.open(overrides + path)
    if method == "POST":
        visitor.fill(control("from"), "2030-01-08")
        visitor.fill(control("to"), "2030-01-08")
    visitor.fill(control("intervals"), "9-12")
    requests.put(f"{overrides}/2030-01-08", json={"intervals": []}, timeout=30).raise_for_status()

    assert submit(visitor, method) == 412

    assert fetch(f"{overrides}/2030-01-08")["intervals"] == []
    assert submit(visitor, method) == 200


@extended
@pytest.mark.parametrize("change", [{"intervals": []}, {"owner": "", "transparent": "free"}], ids=["times", "options"])
def test_calendar_that_was_changed_elsewhere_is_shown_before_it_is_replaced(visitor, system, ann, change):
    calendar = f"{system.users}{ann}/calendars/work"
    requests.put(calendar, json={"kind": "busy", "intervals": []}, timeout=30).raise_for_status()
    visitor.open(calendar)
    requests.put(calendar, json={"kind": "busy", "tentative": "free", **change}, timeout=30).raise_for_status()

    assert submit(visitor, "PUT", "generic-content-form") == 412

    assert fetch(calendar)["tentative"] == "free"
    assert '"free"' in read(visitor, STORED, "textContent")
    assert submit(visitor, "PUT", "generic-content-form") == 200
    assert fetch(calendar)["tentative"] == "busy"


@pytest.mark.parametrize(
    ("failure", "message"),
    [
        pytest.param(b"", "cannot be reached", id="dropped connection"),
        pytest.param(b"HTTP/1.0 502 Bad Gateway\r\n\r\nNo server.", "502", id="proxy", marks=extended),
        pytest.param(
            b"HTTP/1.0 200 OK\r\nContent-Type: text/html\r\n\r\n<h1>Hotel</h1>",
            "not a page",
            id="portal",
            marks=extended,
        ),
    ],
)
def test_failed_request_is_reported_and_keeps_the_text(visitor, relay, ann, week, failure, message):
    visitor.open(f"{relay.url}{ann}/availability")
    visitor.fill(control("intervals"), "Tue 9-17")
    relay.failure = failure

    press(visitor, "PUT")

    assert message in read(visitor, ALERT, "textContent")
    assert read(visitor, control("intervals")) == "Tue 9-17"
    assert fetch_days(week) == ["monday"]
    relay.failure = None
    assert submit(visitor, "PUT") == 200
    assert fetch_days(week) == ["tuesday"]


@extended
def test_text_stays_if_its_user_was_deleted(visitor, system, ann, week):
    visitor.open(week)
    visitor.fill(control("intervals"), "Tue 9-17")
    requests.delete(system.users + ann, timeout=30).raise_for_status()

    press(visitor, "PUT")

    assert "There is no user" in read(visitor, ALERT, "textContent")
    assert read(visitor, control("intervals")) == "Tue 9-17"


@extended
def test_double_click_sends_one_request(visitor, relay, ann):
    visitor.open(f"{relay.url}{ann}/availability")
    visitor.fill(control("intervals"), "Tue 9-17")
    relay.is_open.clear()

    press(visitor, "PUT", count=2)
    eventually(lambda: relay.changes, "the request")
    press(visitor, "PUT")
    relay.is_open.set()

    visitor.wait_for(text('"tuesday"'))
    assert relay.changes == ["PUT"]


@extended
def test_form_sends_only_the_parameters_of_its_method(visitor, system, ann):
    visitor.open(f"{system.users}{ann}/overrides?from=2030-01-01&to=2030-01-31")
    visitor.fill(control("from"), "2030-01-08")
    visitor.fill(control("to"), "2030-01-08")

    assert submit(visitor, "POST") == 200

    assert visitor.evaluate("location.search") == ""


@extended
def test_duration_with_a_colon_is_an_error(visitor, system, bob):
    visitor.open(f"{system.suggestions}/suggestions")
    visitor.fill("//*[@name='attendees']", bob)
    visitor.fill("//*[@name='duration']", "1:30")

    visitor.click(button("Send"))

    assert "duration" in read(visitor, ALERT, "textContent")
    assert read(visitor, "//*[contains(@class, 'has-error')]//input") == "1:30"


@extended
def test_length_with_a_colon_is_an_error_in_find_a_time(visitor, system, ann, bob):
    length = "//*[@name='other_duration']"
    visitor.open(f"{system.suggestions}/find?attendees=ann@example.org,{bob}")
    visitor.evaluate("document.querySelectorAll('details').forEach((each) => { each.open = true; })")
    visitor.fill(length, "1:30")

    visitor.click("//form[@class='search']//button[not(@type='button')]")

    visitor.wait_for(text("Enter a whole number"))
    assert read(visitor, length) == "1:30"


@extended
def test_range_without_any_of_its_days_is_an_error(visitor, system, ann):
    visitor.open(f"{system.users}{ann}/overrides")
    for name, value in {"from": "2030-01-08", "to": "2030-01-09", "days": "monday"}.items():
        visitor.fill(control(name), value)

    assert submit(visitor, "POST") == 400

    assert read(visitor, "//*[contains(@class, 'has-error')]//textarea", "name") == "days"


def check_back_after_saving(visitor, url):
    visitor.open(url)
    visitor.fill(control("name"), "Anna")
    assert submit(visitor, "PATCH") == 200

    visitor.click(link("Availability"))
    visitor.back()

    eventually(lambda: '"Anna"' in read(visitor, "//*[@class='response-info']", "textContent"), "the saved name")
    visitor.fill(control("name"), "Annie")
    assert submit(visitor, "PATCH") == 200
    assert fetch(url)["name"] == "Annie"


def test_back_shows_what_was_saved_and_the_next_save_succeeds(visitor, system, ann):
    check_back_after_saving(visitor, system.users + ann)


def test_back_shows_what_was_saved_without_a_page_cache(open_page, system, ann):
    check_back_after_saving(ChromiumVisitor(open_page(system.users)), system.users + ann)
