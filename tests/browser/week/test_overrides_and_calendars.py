"""The pages Exceptions and Calendars of My week."""

import re
from datetime import date, timedelta
from pathlib import Path
from typing import Any

import pytest
import requests
from playwright.sync_api import Page, expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import PHONE, TIMEZONE, OpenPage
from tests.support.system.servers import System, eventually

pytestmark = pytest.mark.extended

TOO_LARGE = 10 * 1024 * 1024 + 1
SUMMER = date.today() + timedelta(days=200)  # noqa: DTZ011  any future date will do
FILE = b"""BEGIN:VCALENDAR
VERSION:2.0
PRODID:-//test//EN
BEGIN:VEVENT
UID:1
DTSTART:20300107T090000Z
RRULE:FREQ=YEARLY;UNTIL=20400101T000000Z
DURATION:PT1H
END:VEVENT
END:VCALENDAR
"""


@pytest.fixture
def week(system: System, ann: str) -> str:
    """The URL of Ann's week."""
    return system.users + ann.replace("/users/", "/week/")


def fetch(system: System, ann: str, resource: str) -> Any:
    """Return Ann's overrides or calendars from the API."""
    return requests.get(f"{system.users}{ann}/{resource}", timeout=30).json()[resource]


def wait_for_sync_state(system: System, ann: str, state: str) -> None:
    """Wait until one of Ann's calendars has this sync state."""
    eventually(
        lambda: state in [item["state"] for item in fetch(system, ann, "calendars")], f"a calendar that is {state}"
    )


def expect_saved(page: Page) -> None:
    """Check that the page confirms the change."""
    expect(page.locator("#saved")).to_be_visible()


@pytest.mark.parametrize("has_script", [True, False])
def test_holiday_is_added_and_removed_on_a_phone(
    system: System, ann: str, week: str, open_page: OpenPage, has_script: bool
) -> None:
    page = open_page(week, java_script_enabled=has_script, **PHONE)
    page.get_by_role("link", name="Exceptions", exact=True).tap()
    page.get_by_label("First day").fill(SUMMER.isoformat())
    page.get_by_label("Last day").fill((SUMMER + timedelta(days=20)).isoformat())
    page.get_by_role("button", name="Save").tap()

    expect_saved(page)
    expect(page.get_by_role("listitem").filter(has_text="(21 days)")).to_contain_text("Away all day")
    assert [item["intervals"] for item in fetch(system, ann, "overrides")] == [[]] * 21
    page.get_by_role("button", name=re.compile("^Remove")).tap()

    expect(page.get_by_text("No exceptions yet.")).to_be_visible()
    assert fetch(system, ann, "overrides") == []


def test_overrides_are_accessible_with_and_without_errors(
    system: System, ann: str, week: str, open_page: OpenPage
) -> None:
    body = {"from": "2020-12-24", "to": "2020-12-26", "intervals": []}
    requests.post(f"{system.users}{ann}/overrides", json=body, timeout=30)
    page = open_page(f"{week}/dates")
    page.get_by_label("First day").fill(SUMMER.isoformat())
    page.get_by_label("Free only at these times").check()
    page.get_by_label("Times", exact=True).fill("9-12 and 14:00 to 15:30")
    page.get_by_role("button", name="Save").click()
    expect(page.get_by_text("Free 09:00 to 12:00, 14:00 to 15:30")).to_be_visible()
    expect(page.get_by_text(TIMEZONE)).to_be_visible()
    page.get_by_text("Past exceptions", exact=True).click()
    assert_accessible(page)

    page.get_by_label("First day").fill(SUMMER.isoformat())
    page.get_by_label("Free only at these times").check()
    page.get_by_label("Times", exact=True).fill("soon")
    page.get_by_role("button", name="Save").click()

    expect(page.get_by_label("Times", exact=True)).to_have_accessible_description(re.compile("is no day"))
    expect(page.get_by_label("Times", exact=True)).to_be_focused()
    expect(page.get_by_label("Times", exact=True)).to_have_value("soon")
    assert_accessible(page)


def test_calendar_file_is_uploaded_and_removed(
    system: System, ann: str, week: str, open_page: OpenPage, tmp_path: Path
) -> None:
    file = tmp_path / "my.ics"
    file.write_bytes(FILE)
    page = open_page(week, **PHONE)
    page.get_by_role("link", name="Calendars", exact=True).tap()
    page.get_by_text("From a file", exact=True).tap()
    page.locator("#upload_name").fill("Old file")
    page.locator("#upload_file").set_input_files(file)
    page.get_by_role("button", name="Add", exact=True).tap()
    expect_saved(page)

    wait_for_sync_state(system, ann, "ok")
    expect(page.get_by_text("Imported.")).to_be_visible(timeout=60_000)  # without a reload
    page.get_by_label("Remove: Old file", exact=True).tap()
    expect(page.get_by_text("This removes its busy time too.")).to_be_visible()
    assert [item["name"] for item in fetch(system, ann, "calendars")] == ["Old file"]
    page.get_by_role("button", name="Yes, remove: Old file").tap()

    expect_saved(page)
    assert fetch(system, ann, "calendars") == []


def test_calendars_are_added_under_their_suggested_names(
    system: System, ann: str, week: str, open_page: OpenPage, tmp_path: Path
) -> None:
    file = tmp_path / "my.ics"
    file.write_bytes(FILE)
    page = open_page(f"{week}/calendars")
    page.get_by_text("From a file", exact=True).click()
    page.locator("#upload_file").set_input_files(file)
    page.get_by_role("button", name="Add", exact=True).click()
    expect_saved(page)

    for name in ("Calendar 2", "Calendar 3"):
        page.get_by_text("Google, Outlook and others, by link").click()
        page.locator("#feed_url").fill(f"{system.users}/missing.ics")
        page.get_by_role("button", name="Add", exact=True).click()
        expect(page.get_by_label(f"Remove: {name}", exact=True)).to_be_visible()

    assert [item["kind"] for item in fetch(system, ann, "calendars")] == ["upload", "feed", "feed"]
    expect(page.locator("#upload_name")).to_have_value("Calendar")  # a newer file should replace the old one


def test_calendars_are_accessible_with_and_without_errors(
    system: System, ann: str, week: str, open_page: OpenPage
) -> None:
    calendars = f"{system.users}{ann}/calendars"
    for name, body in (
        ("Robot", {"kind": "busy", "intervals": []}),
        ("Work", {"kind": "feed", "url": "https://127.0.0.1/private"}),
    ):
        assert requests.put(f"{calendars}/{name}", json=body, timeout=30).ok
    page = open_page(f"{week}/calendars")
    wait_for_sync_state(system, ann, "refused")
    page.reload()
    expect(page.get_by_text("Access denied.")).to_be_visible()
    page.get_by_label("Remove: Work", exact=True).click()
    for summary in page.locator("details[name=add] summary").all():
        summary.click()
        assert_accessible(page)

    page.locator("details[name=add] summary").first.click()
    page.locator("#feed_name").fill("Work")
    page.locator("#feed_url").fill("https://calendar.example.org/private")
    page.get_by_role("button", name="Add", exact=True).click()

    expect(page.locator("#feed_name")).to_have_accessible_description(re.compile("There is already a calendar Work."))
    expect(page.get_by_label("Replace the calendar that has this name")).to_be_visible()
    assert_accessible(page)


def test_oversized_file_shows_the_form_again_with_the_limit(week: str, open_page: OpenPage, tmp_path: Path) -> None:
    file = tmp_path / "my.ics"
    file.write_bytes(FILE.ljust(TOO_LARGE))
    page = open_page(f"{week}/calendars")
    page.get_by_text("From a file", exact=True).click()
    page.locator("#upload_name").fill("Old file")
    page.locator("#upload_file").set_input_files(file)
    page.get_by_role("button", name="Add", exact=True).click()

    expect(page.locator("#upload_file")).to_have_accessible_description(re.compile("This file is too large. .* 10 MB"))
    assert_accessible(page)
    file.write_bytes(FILE)
    page.locator("#upload_file").set_input_files(file)
    page.get_by_role("button", name="Add", exact=True).click()
    expect_saved(page)
