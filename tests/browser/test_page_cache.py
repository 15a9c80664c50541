"""A correction is stored although Back shows the whole earlier page, from the browser's back/forward cache."""

from datetime import timedelta
from urllib.parse import urlencode

import pytest
import requests

from tests.support.browsers import firefox, webkit
from tests.support.browsers.browser import TIMEZONE
from tests.support.browsers.browser_drivers import (
    CachingChromiumVisitor,
    SeleniumVisitor,
    button,
    date_box,
    field,
    link,
    text,
    week_cell,
)
from tests.support.browsers.event_page import DAY, Event
from tests.support.system.servers import eventually

MONDAY = DAY + timedelta(days=-DAY.weekday() % 7)
TUESDAY, WEDNESDAY = (MONDAY + timedelta(days=number) for number in (1, 2))
PLACE = "//input[@name='place']"
BLOCK_STORAGE = "Object.defineProperty(window, 'sessionStorage', { get() { throw new DOMException('Blocked'); } })"
# A cookie outlasts the reload that may follow.
RECORD_CACHE_USE = """addEventListener("pageshow", ({ persisted }) => {
  document.isLeft = false;
  if (persisted) document.cookie = "cached=1; path=/";
})"""

extended = pytest.mark.extended
also_in_webkit = pytest.mark.parametrize("visitor", ["chromium", pytest.param("webkit", marks=extended)], indirect=True)


@pytest.fixture
def visitor(request, system):
    if driver := {"webkit": webkit, "firefox": firefox}.get(getattr(request, "param", "")):
        with driver.open_browser(TIMEZONE) as remote:
            yield SeleniumVisitor(remote)
    else:
        yield CachingChromiumVisitor(request.getfixturevalue("caching_page"))


def leave_and_go_back(visitor, *targets, meanwhile=lambda: None):
    """Click on these elements, press Back, and check that the page has come from the cache."""
    visitor.evaluate(RECORD_CACHE_USE)
    for target in targets:
        visitor.click(target)
    meanwhile()
    visitor.back()
    is_shown = "document.cookie.includes('cached=1') && !document.documentElement.hidden"
    eventually(lambda: visitor.evaluate(f"{is_shown} && document.readyState === 'complete'"), "the cached page")


def fetch(system, path):
    return requests.get(system.users + path, timeout=30).json()


def fetch_shown_event(visitor, system):
    return fetch(system, visitor.evaluate("location.pathname").replace("/event/", "/events/"))


def open_booking_form(visitor, system, attendee, **fields):
    slot = {"start": f"{MONDAY}T10:00:00", "end": f"{MONDAY}T11:00:00", "timezone": TIMEZONE}
    visitor.open(f"{system.users}/event/book?{urlencode({'attendees': attendee, **slot, **fields})}")


def untick_wednesday(visitor, system, *, is_scheduled):
    event = Event(system, dates=[str(TUESDAY), str(WEDNESDAY)])
    if is_scheduled:
        event.schedule("10:00", "11:00", TUESDAY)
    visitor.open(event.organizer_link)
    visitor.click(link("Edit poll"))
    visitor.click(date_box(WEDNESDAY))
    return event


@pytest.mark.parametrize(
    ("visitor", "has_storage"),
    [("chromium", True), pytest.param("chromium", False, marks=extended), pytest.param("webkit", True, marks=extended)],
    indirect=["visitor"],
)
def test_meeting_gets_its_first_place_again(visitor, system, bob, has_storage):
    if not has_storage:
        visitor.page.add_init_script(BLOCK_STORAGE)
    open_booking_form(visitor, system, bob, place="Room 1")
    visitor.click(button("Book"))
    visitor.click(link("Edit"))
    visitor.fill(PLACE, "Room 2")
    leave_and_go_back(visitor, button("Save"))

    visitor.fill(PLACE, "Room 1")
    visitor.click(button("Save"))

    assert fetch_shown_event(visitor, system)["place"] == "Room 1"


@extended
@also_in_webkit
@pytest.mark.parametrize("is_scheduled", [False, True])
def test_poll_gets_a_removed_date_again(visitor, system, is_scheduled):
    event = untick_wednesday(visitor, system, is_scheduled=is_scheduled)
    buttons = [button("Save"), button("Save, and keep the time")] if is_scheduled else [button("Save")]
    if is_scheduled and isinstance(visitor, CachingChromiumVisitor):  # after a confirmation, it uses the HTTP cache
        for target in buttons:
            visitor.click(target)
        visitor.back()
    else:
        leave_and_go_back(visitor, *buttons)
    assert event.call("GET")["dates"] == [str(TUESDAY)]

    visitor.click(date_box(WEDNESDAY))
    for target in buttons:
        visitor.click(target)

    assert event.call("GET")["dates"] == [str(TUESDAY), str(WEDNESDAY)]


@extended
def test_grid_that_is_outdated_after_back_is_loaded_again_and_keeps_its_marks(visitor, system):
    event = Event(system)
    visitor.open(event.link)
    visitor.fill(field("Your name"), "Dora")
    visitor.click("//td[contains(@aria-label, ' 09:00')]")
    visitor.wait_for("//*[@data-state][normalize-space()='Saved']")

    leave_and_go_back(visitor, "//header//a", meanwhile=lambda: event.call("PATCH", end="18:00"))

    visitor.wait_for("//td[contains(@aria-label, ' 17:00')]")
    marks = visitor.evaluate("[...document.querySelectorAll('[name=free]:checked')].map(({ value }) => value)")
    assert marks == [f"{DAY}.09"]


@extended
@also_in_webkit
def test_edits_survive_back_from_a_confirmation_and_from_a_conflict(visitor, system):
    event = untick_wednesday(visitor, system, is_scheduled=True)
    visitor.click(button("Save"))
    visitor.back()
    event.call("PATCH", title="Tea")

    visitor.click(button("Save"))
    visitor.wait_for(text("“Tea” is saved now"))
    visitor.fill(field("Title"), "Tea")
    visitor.click(button("Save"))
    visitor.click(button("Save, and keep the time"))

    stored = event.call("GET")
    assert (stored["title"], stored["dates"]) == ("Tea", [str(TUESDAY)])


@extended
def test_new_poll_keeps_its_input(visitor, system):
    visitor.open(f"{system.users}/event/new")
    visitor.fill("//input[@name='title']", "Tea")
    visitor.click(date_box(TUESDAY))

    leave_and_go_back(visitor, button("Create the link"))

    assert visitor.evaluate("document.querySelector('[name=title]').value") == "Tea"


@extended
@also_in_webkit
def test_series_gets_another_last_date_after_a_confirmation(visitor, system, bob):
    first, corrected = (str(MONDAY + timedelta(weeks=weeks)) for weeks in (2, 4))
    open_booking_form(visitor, system, bob, repeat="weekly", until=first)
    leave_and_go_back(visitor, button("Book series"))

    visitor.evaluate(f"document.getElementById('until').value = '{corrected}'")
    visitor.fill(PLACE, "Room 2")
    visitor.click(button("Book series"))
    visitor.click(button("Reschedule"))

    stored = fetch_shown_event(visitor, system)
    assert (stored["series"]["until"], stored["place"]) == (corrected, "Room 2")


@extended
@pytest.mark.parametrize("has_storage", [True, False])
@pytest.mark.parametrize("last_target", [link("Exceptions"), button("Save and see times")], ids=["leave", "save"])
def test_invited_user_unmarks_an_hour(visitor, system, bob, last_target, has_storage):
    def fetch_days():
        return [interval["day"] for interval in fetch(system, f"/users/{bob}/availability")["intervals"]]

    if not has_storage:
        visitor.page.add_init_script(BLOCK_STORAGE)
    find_url = f"{system.suggestions}/find?{urlencode({'attendees': bob, 'timezone': TIMEZONE})}"
    visitor.open(f"{system.users}/week/{bob}?{urlencode({'next': find_url})}")
    visitor.click(week_cell("Friday 10:00"))
    leave_and_go_back(visitor, button("Save and see times"))
    assert fetch_days() == ["monday", "friday"]

    visitor.click(week_cell("Friday 10:00"))
    visitor.click(last_target)

    eventually(lambda: fetch_days() == ["monday"], "the corrected week")


@extended
@pytest.mark.parametrize("visitor", ["chromium", "firefox"], indirect=True)
def test_painted_hour_survives_back_from_a_conflict_about_the_week(visitor, system, bob):
    visitor.open(f"{system.users}/week/{bob}")
    requests.patch(f"{system.users}/users/{bob}", json={"name": "Robert"}, timeout=30).raise_for_status()
    visitor.click(week_cell("Friday 10:00"))
    visitor.click(button("Save"))
    visitor.wait_for(button("Keep mine"))

    visitor.evaluate("void (document.querySelector('[data-unsaved]').removeAttribute('data-unsaved'), history.back())")

    visitor.wait_for("//*[@data-state][.='Not saved yet']")
    visitor.wait_for(f"{week_cell('Friday 10:00')}[@aria-selected='true']")


@extended
@pytest.mark.parametrize("visitor", ["webkit"], indirect=True)
def test_browsable_api_keeps_an_unsent_body(visitor, system, ann):
    body = "//form[@data-method='PATCH']//textarea"
    visitor.open(system.users + ann)
    visitor.evaluate("document.querySelector('[name=raw-tab]').click()")
    visitor.fill(body, '{"name": "Anna"}')

    leave_and_go_back(visitor, "//nav//a[.='Manual']")

    assert visitor.read(body) == '{"name": "Anna"}'
