"""After a reload or Back, a browser restores fields only into the form in which they were entered, never into a grid.

Firefox and WebKit have their default settings. Chromium runs without its back/forward cache: see test_page_cache.py.
"""

import json
from contextlib import ExitStack
from datetime import timedelta
from urllib.parse import parse_qs, urlencode

import pytest
import requests

from tests.support.browsers import firefox, webkit
from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE
from tests.support.browsers.browser_drivers import (
    ChromiumVisitor,
    SeleniumVisitor,
    button,
    date_box,
    field,
    hour,
    link,
    text,
    week_cell,
)
from tests.support.browsers.event_page import DAY, Event, at, now
from tests.support.calendars.oauth_calendars import CLIENT, Google
from tests.support.system.servers import HOST, ROOT, Service, eventually, free_port

MONDAY = DAY + timedelta(days=-DAY.weekday() % 7)
TUESDAY, WEDNESDAY, THURSDAY, FRIDAY = (MONDAY + timedelta(days=number) for number in range(1, 5))
SAVED = "//*[@data-state][normalize-space()='Saved']"
MENU_LINK = "//nav//a[normalize-space()='New poll']"

extended = pytest.mark.extended
in_all_browsers = pytest.mark.parametrize(
    "visitor", ["firefox", *(pytest.param(name, marks=extended) for name in ("chromium", "webkit"))], indirect=True
)
in_firefox_and_chromium = pytest.mark.parametrize("visitor", ["firefox", "chromium"], indirect=True)


@pytest.fixture(scope="module")
def _firefox():
    with firefox.open_browser(TIMEZONE) as browser:
        yield browser


@pytest.fixture
def visitor(request, browser, system):
    """A visitor with an empty history, by default in Firefox."""
    name = getattr(request, "param", "firefox")
    if name == "chromium":
        with browser.new_context(timezone_id=TIMEZONE, locale="en-US") as context:
            yield ChromiumVisitor(context.new_page())
    elif name == "webkit":
        with webkit.open_browser(TIMEZONE) as remote:
            yield SeleniumVisitor(remote)
    else:
        visitor = SeleniumVisitor(request.getfixturevalue("_firefox"))
        with visitor.use_tab(f"{system.users}/start"):
            visitor.browser.delete_cookie("w2meet_email")
            yield visitor


@pytest.fixture
def serve_at(system):
    """Return a function that restarts a second user-service with its clock at a time, and returns its URL."""
    port = free_port()
    with ExitStack() as running:

        def serve(time):
            running.close()
            hours = (time.timestamp() - now().timestamp()) / 3600
            clock = {"PYTHONPATH": str(ROOT / "tests" / "clocks"), "CLOCK_AHEAD_HOURS": str(hours)}
            return running.enter_context(Service("user-service", port, REDIS_URL=system.redis_url, **clock)).url

        yield serve


@pytest.fixture
def week_url(system, ann):
    return system.users + ann.replace("/users/", "/week/")


def read_form(visitor, selector="main form"):
    """Return what a form would send. Chromium restores its fields in a task that follows the load event."""
    data = f"String(new URLSearchParams(new FormData(document.querySelector('{selector}'))))"
    return parse_qs(visitor.evaluate(f"new Promise((resolve) => setTimeout(resolve)).then(() => {data})"))


def read_marks(visitor):
    return sorted(read_form(visitor, "#answer").get("free", []))


def answer(visitor, url, day=TUESDAY):
    visitor.open(url)
    visitor.fill(field("Your name"), "Kim")
    visitor.click(hour("12 PM", day))
    visitor.wait_for(SAVED)


def open_edit_form(visitor, event):
    visitor.open(event.organizer_link)
    visitor.click(link("Edit poll"))


def fetch_week(system, user):
    intervals = requests.get(f"{system.users}{user}/availability", timeout=30).json()["intervals"]
    return [f"{interval['day']} {interval['start']}" for interval in intervals]


@pytest.mark.parametrize(
    "change",
    [
        pytest.param({"dates": [str(MONDAY), str(TUESDAY), str(WEDNESDAY)]}, id="added date"),
        pytest.param({"dates": [str(TUESDAY)]}, id="removed date", marks=extended),
        pytest.param({"start": "08:00"}, id="earlier start", marks=extended),
    ],
)
def test_open_answer_keeps_its_hours_when_the_poll_changes(visitor, system, change):
    event = Event(system, dates=[str(MONDAY), str(TUESDAY)])
    answer(visitor, event.link)
    visitor.evaluate("document.body.dataset.old = ''")

    event.call("PATCH", **change)
    visitor.evaluate(SWITCH_TAB)
    visitor.click(button("Show the new hours"))
    visitor.wait_for(f"//body[not(@data-old)]{hour('12 PM', TUESDAY)}")

    assert read_marks(visitor) == [f"{TUESDAY}.12"]
    visitor.click(hour("10 AM", TUESDAY))
    visitor.wait_for(SAVED)
    assert event.hours("Kim") == ["10:00-11:00", "12:00-13:00"]


@extended
def test_answer_keeps_its_day_when_an_hour_of_today_passes(visitor, system, serve_at):
    event = Event(system, dates=[str(MONDAY), str(TUESDAY), str(WEDNESDAY)])
    answer(visitor, event.link.replace(system.users, serve_at(at(MONDAY, "09:10"))))
    visitor.click(button("Save"))
    visitor.click(hour("2 PM", TUESDAY))
    visitor.wait_for(SAVED)

    serve_at(at(MONDAY, "10:10"))
    visitor.reload()

    assert read_marks(visitor) == [f"{TUESDAY}.12", f"{TUESDAY}.14"]


@extended
@pytest.mark.parametrize("step", ["reload", "back"])
def test_answer_keeps_its_days_after_it_stops_following_a_week(visitor, system, week_url, step):
    event = Event(system, dates=[str(MONDAY), str(TUESDAY), str(WEDNESDAY)])
    visitor.open(week_url)
    visitor.click(button("Save"))
    visitor.open(event.link)
    visitor.click(button("Use my week"))
    visitor.click(hour("12 PM", TUESDAY))
    visitor.wait_for(SAVED)

    if step == "back":
        visitor.click(MENU_LINK)
        visitor.back()
    else:
        visitor.reload()

    assert read_marks(visitor) == [f"{MONDAY}.09", f"{MONDAY}.10", f"{MONDAY}.11", f"{TUESDAY}.12"]


@extended
def test_removed_answer_does_not_return_after_a_reload(visitor, system):
    event = Event(system, dates=[str(TUESDAY)])
    answer(visitor, event.link)

    event.call("DELETE", "/people/Kim")
    visitor.reload()

    assert read_form(visitor, "#answer").keys().isdisjoint({"name", "free"})


@extended
@in_firefox_and_chromium
def test_removed_answer_does_not_return_after_back(visitor, system):
    event = Event(system, dates=[str(TUESDAY)])
    answer(visitor, event.link)
    visitor.click(MENU_LINK)
    event.call("DELETE", "/people/Kim")
    with visitor.use_tab(event.link):  # replaces the cached page
        visitor.wait_for(field("Your name"))

    visitor.back()

    visitor.wait_for(f"{hour('12 PM', TUESDAY)}[@aria-selected='false']")
    assert read_form(visitor, "#answer").keys().isdisjoint({"name", "free"})


@in_all_browsers
def test_edit_form_has_the_saved_dates_after_back(visitor, system):
    open_edit_form(visitor, Event(system, dates=[str(TUESDAY)]))
    visitor.click(date_box(FRIDAY))
    visitor.click(button("Save"))

    visitor.back()

    visitor.wait_for(date_box(FRIDAY))
    assert read_form(visitor)["dates"] == [str(TUESDAY), str(FRIDAY)]


@in_all_browsers
def test_edits_survive_back_from_a_confirmation_even_if_someone_answers(visitor, system):
    event = Event(system, dates=[str(TUESDAY)])
    event.schedule("10:00", "11:00", TUESDAY)
    open_edit_form(visitor, event)
    visitor.fill(field("Title"), "Dinner")
    visitor.click(date_box(FRIDAY))
    visitor.click(button("Save"))
    visitor.wait_for(text("Keep the scheduled time?"))
    event.answer("Ben", "10:00", "12:00", TUESDAY, event.key)

    visitor.back()

    visitor.wait_for(date_box(FRIDAY))
    form = read_form(visitor)
    assert (form["title"], form["dates"]) == (["Dinner"], [str(TUESDAY), str(FRIDAY)])


@extended
@in_firefox_and_chromium
def test_edit_form_has_the_later_of_two_changes_after_back(visitor, system):
    event = Event(system, dates=[str(TUESDAY)])
    open_edit_form(visitor, event)
    visitor.fill(field("Title"), "Dinner")
    visitor.click(date_box(FRIDAY))
    visitor.click(button("Save"))
    event.call("PATCH", title="Tea", dates=[str(THURSDAY)])

    visitor.back()

    form = read_form(visitor)
    assert (form["title"], form["dates"]) == (["Tea"], [str(THURSDAY)])


@extended
def test_reloaded_edit_form_keeps_a_length_that_was_changed_elsewhere(visitor, system):
    event = Event(system)
    open_edit_form(visitor, event)

    event.call("PATCH", duration=120)
    visitor.reload()
    visitor.click(button("Save"))

    assert event.call("GET")["duration"] == 120


@extended
def test_new_poll_keeps_its_date_until_midnight_and_never_gets_another(visitor, serve_at):
    visitor.open(f"{serve_at(at(MONDAY, '23:00'))}/event/new")
    visitor.click(date_box(TUESDAY))
    visitor.reload()
    assert read_form(visitor)["dates"] == [str(TUESDAY)]

    serve_at(at(TUESDAY, "00:10"))
    visitor.reload()

    assert "dates" not in read_form(visitor)


@extended
def test_reloaded_schedule_form_has_a_series_that_was_changed_elsewhere(visitor, system):
    event = Event(system, dates=None, weekdays=["tuesday"])
    slot = {"start": f"{TUESDAY}T10:00:00Z", "end": f"{TUESDAY}T11:00:00Z", "until": str(TUESDAY + timedelta(weeks=4))}
    event.call("PUT", "/slot", repeat="weekly", **slot)
    visitor.open(event.organizer_link)
    visitor.click(link("Choose another time"))
    visitor.click("//option[@value='monthly']")

    event.call("PUT", "/slot", repeat="fortnightly", **slot)
    visitor.reload()

    assert read_form(visitor, "#agree")["repeat"] == ["fortnightly"]


@extended
def test_reloaded_week_keeps_a_time_zone_that_was_changed_elsewhere(visitor, system, ann, week_url):
    visitor.open(week_url)

    requests.patch(system.users + ann, json={"timezone": "Asia/Tokyo"}, timeout=30).raise_for_status()
    visitor.reload()
    visitor.click(button("Save"))

    assert requests.get(system.users + ann, timeout=30).json()["timezone"] == "Asia/Tokyo"


@extended
@in_firefox_and_chromium
def test_week_keeps_the_edits_of_two_visits_after_back(visitor, system, ann, week_url):
    for name, count in [("Tuesday 10:00", 2), ("Friday 10:00", 3)]:
        visitor.open(week_url)
        visitor.click(week_cell(name))
        visitor.click(MENU_LINK)
        eventually(lambda count=count: len(fetch_week(system, ann)) == count, "the autosave")

    for _ in range(3):
        visitor.back()
    visitor.click(button("Save"))

    assert fetch_week(system, ann) == ["monday 09:00", "tuesday 10:00", "friday 10:00"]


@extended
@pytest.mark.parametrize("visitor", ["chromium"], indirect=True)
def test_discarded_hours_are_not_saved_after_back(visitor, system, ann, week_url):
    visitor.open(week_url)
    visitor.click(week_cell("Sunday 10:00"))
    visitor.confirm(link("Not Ann?"))

    visitor.back()
    visitor.click(button("Save"))

    assert fetch_week(system, ann) == ["monday 09:00"]


@extended
@pytest.mark.parametrize("visitor", ["chromium"], indirect=True)
def test_discarded_name_does_not_return_to_a_week_that_has_changed(visitor, system, ann, week_url):
    visitor.open(week_url)
    visitor.click("//details[@class='who']/summary")
    visitor.fill(field("Name"), "Carl")
    visitor.confirm(link("Not Ann?"))
    requests.patch(system.users + ann, json={"name": "Anna"}, timeout=30).raise_for_status()
    with visitor.use_tab(week_url):  # replaces the cached page
        visitor.wait_for(link("Not Anna?"))

    visitor.back()

    assert read_form(visitor)["name"] == ["Anna"]


@extended
@in_all_browsers
def test_week_is_intact_after_back(visitor, system, ann, week_url):
    visitor.open(week_url)
    visitor.click(week_cell("Sunday 10:00"))
    hours = read_form(visitor)["hours"]
    visitor.click(MENU_LINK)
    visitor.wait_for(button("Create the link"))

    visitor.back()

    visitor.wait_for(f"{week_cell('Sunday 10:00')}[@aria-selected='true']")
    assert read_form(visitor)["hours"] == hours


@extended
def test_reloaded_browsable_api_has_a_sharing_rule_that_was_changed_elsewhere(visitor, system, ann):
    url = f"{system.users}{ann}/sharing"
    visitor.open(url)

    requests.put(url, json={"rule": "nobody"}, timeout=30).raise_for_status()
    visitor.reload()

    assert read_form(visitor, "#put-object-form")["rule"] == ["nobody"]


@extended
def test_reloaded_browsable_api_has_no_earlier_body_for_a_patch(visitor, system, ann):
    visitor.open(system.users + ann)
    visitor.fill("//form[@data-method='PATCH']//input", "Anna")
    visitor.evaluate("document.querySelector('[name=_content]').value = '{}'")

    requests.patch(system.users + ann, json={"name": "Annie"}, timeout=30).raise_for_status()
    visitor.reload()

    [body] = read_form(visitor, "#patch-generic-content-form")["_content"]
    assert json.loads(body)["name"] == "Annie"
    assert read_form(visitor, "#patch-object-form")["name"] == ["Annie"]


@extended
@in_firefox_and_chromium
@pytest.mark.parametrize(
    ("path", "name", "submit"), [("change", "title", "Save"), ("reschedule?manual", "duration", "Reschedule")]
)
def test_form_of_a_booking_has_the_later_of_two_changes_after_back(visitor, system, bob, path, name, submit):
    slot = {"start": f"{MONDAY}T10:00:00", "end": f"{MONDAY}T11:00:00", "timezone": TIMEZONE}
    visitor.open(f"{system.users}/event/book?{urlencode({'attendees': bob, **slot})}")
    visitor.click(button("Book"))
    url = f"{system.users}{visitor.evaluate('location.pathname')}/{path}"
    visitor.open(url)
    visitor.fill(f"//input[@name='{name}']", "30")
    visitor.click(button(submit))
    with visitor.use_tab(url):
        visitor.fill(f"//input[@name='{name}']", "90")
        visitor.click(button(submit))
    with visitor.use_tab(url):  # replaces the cached page
        assert read_form(visitor)[name] == ["90"]

    visitor.back()
    if isinstance(visitor, SeleniumVisitor):  # it may have kept the whole page
        visitor.reload()

    assert read_form(visitor)[name] == ["90"]


@extended
@in_firefox_and_chromium
def test_back_chooses_no_other_calendar_when_the_account_has_gained_one(visitor, system, week_url):
    with Google() as google:
        google.busy |= {"sports": [], "work": []}
        settings = {f"GOOGLE_{name.upper()}": value for name, value in (CLIENT | {"url": google.url}).items()}
        port = free_port()
        settings |= {"CALENDAR_KEYS": system.env["CALENDAR_KEYS"], "USER_SERVICE_PUBLIC_URL": f"http://{HOST}:{port}"}
        with Service("user-service", port, REDIS_URL=system.redis_url, **settings) as users:
            visitor.open(f"{week_url.replace(system.users, users.url)}/calendars")
            visitor.click("//summary[.='Google Calendar']")
            visitor.click(button("Connect"))
            visitor.click(link("Choose calendars"))
            saved = read_form(visitor)["counts"]
            visitor.click("//input[@value='work']")

            google.busy = {"primary": [], "school": [], "sports": [], "work": []}
            visitor.click(MENU_LINK)
            visitor.back()

            assert read_form(visitor)["counts"] == saved


@extended
@pytest.mark.parametrize(("service", "path"), [("suggestion-service", "find"), ("availability-service", "heatmap")])
def test_reloaded_search_form_matches_its_results(visitor, system, bob, service, path):
    query = urlencode({"attendees": bob, "start": MONDAY, "timezone": TIMEZONE})
    visitor.open(f"{system.urls[service]}/{path}?{query}")
    searched = read_form(visitor)
    visitor.evaluate(f"document.querySelector('[name=start]').value = '{FRIDAY}'")

    visitor.reload()

    assert read_form(visitor) == searched


@extended
@in_firefox_and_chromium
def test_booking_form_corrects_its_own_series_after_back(visitor, system, bob):
    slot = {"start": f"{MONDAY}T10:00:00", "end": f"{MONDAY}T11:00:00", "timezone": TIMEZONE, "repeat": "weekly"}
    first, corrected = (str(MONDAY + timedelta(weeks=weeks)) for weeks in (4, 2))
    visitor.open(f"{system.users}/event/book?{urlencode({'attendees': bob, 'until': first, **slot})}")
    visitor.fill(field("Title"), "Tea")
    visitor.click(button("Book series"))
    url = system.users + visitor.evaluate("location.pathname").replace("/event/", "/events/")

    visitor.back()
    assert read_form(visitor)["title"] == ["Tea"]
    visitor.evaluate(f"document.getElementById('until').value = '{corrected}'")
    visitor.click(button("Book series"))
    visitor.click(button("Reschedule"))

    assert requests.get(url, timeout=30).json()["series"]["until"] == corrected
