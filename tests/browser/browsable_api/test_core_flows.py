"""The core alone, with tokens: store users, get their common time and a suggestion, by clicking and typing."""

from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import OpenPage
from tests.support.system import commands
from tests.support.system.servers import System

KIM, LEE = "kim@example.org", "lee@example.org"
SCOPES = ("self", "freebusy:read", "users:read", "users:write")
TUESDAY_MORNING = [[int(day == 1 and 8 <= hour < 12) for hour in range(24)] for day in range(7)]


@pytest.fixture(scope="module")
def system(browser: Browser, tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    env = {"ADDITIONS": "none", "ACCESS": "token", "WEB_CONCURRENCY": "1"}
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), **env) as running:
        yield running


@pytest.fixture(scope="module")
def token(system: System) -> str:
    """The first token, of an administrator."""
    options = ["--new-user=Root", *(f"--scope={scope}" for scope in SCOPES)]
    created = commands.run("user_service", "create_token", "root@example.org", *options, REDIS_URL=system.redis_url)
    assert created.code == 0, created.err
    return created.out.strip()


def click_link(page: Page, name: str) -> None:
    with page.expect_navigation():
        page.get_by_role("link", name=name, exact=True).first.click()


def log_in(page: Page, token: str) -> None:
    click_link(page, "Log in")
    page.get_by_label("Token").fill(token)
    with page.expect_navigation():
        page.get_by_role("button", name="Log in").click()


def create_user(page: Page, email: str, timezone: str, availability: str) -> None:
    form = page.locator("#post-object-form")
    for label, text in {"Email": email, "Name": email[:3], "Timezone": timezone, "Availability": availability}.items():
        form.get_by_label(label).fill(text)
    with page.expect_navigation():
        form.get_by_role("button", name="POST").click()
    expect(page.get_by_text("HTTP 201 Created")).to_be_visible()


def fill_in_query(page: Page) -> None:
    page.get_by_label("Attendees (one per line)", exact=True).fill(f"{KIM}\n{LEE}")
    page.get_by_label("Timezone").fill("Europe/Berlin")
    page.get_by_text("more fields").click()
    page.get_by_label("Start", exact=True).fill("2030-01-07")


def test_two_new_users_get_their_common_time_and_a_suggestion(system: System, token: str, open_page: OpenPage) -> None:
    page = open_page(system.users)
    response = page.locator(".response-info")
    click_link(page, "Users")
    log_in(page, token)

    create_user(page, KIM, "Europe/Berlin", "Mon-Fri 9-17")
    create_user(page, LEE, "America/New_York", str(TUESDAY_MORNING))
    click_link(page, "Users")
    click_link(page, LEE)
    click_link(page, "Availability")
    expect(page.get_by_label("Availability")).to_have_value("Tue 08:00-12:00")
    page.get_by_label("Availability").fill("Mon 8-12")
    page.get_by_role("button", name="PUT").click()
    expect(response).to_contain_text('"day": "monday"')

    click_link(page, "Common time")
    fill_in_query(page)
    page.get_by_role("button", name="Send").click()
    expect(response).to_contain_text('"start": "2030-01-07T14:00:00+01:00", "end": "2030-01-07T17:00:00+01:00"')

    click_link(page, "Suggestions")
    expect(response).to_contain_text('"start": "2030-01-07T14:00:00+01:00", "end": "2030-01-07T15:00:00+01:00"')
    page.get_by_text("Parameters", exact=True).click()
    page.get_by_label("Duration").fill("120")
    page.get_by_label("Prefer").select_option("last")
    page.get_by_role("button", name="Send").click()
    expect(response).to_contain_text('"start": "2030-01-07T15:00:00+01:00", "end": "2030-01-07T17:00:00+01:00"')
    expect(page.get_by_text("-H 'Authorization: Bearer TOKEN'")).to_be_visible()
    click_link(page, KIM)
    expect(response).to_contain_text('"timezone": "Europe/Berlin"')


@pytest.mark.extended
def test_login_and_logout_work_from_another_service(system: System, token: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.suggestions}/suggestions")
    assert_accessible(page)
    log_in(page, token)
    expect(page).to_have_url(f"{system.suggestions}/suggestions")
    expect(page.get_by_text("Fill in the form to send a request.")).to_be_visible()

    click_link(page, "Account")
    assert_accessible(page)
    page.get_by_role("button", name="Log out").click()
    expect(page.get_by_label("Token")).to_be_visible()
    assert_accessible(page)

    page.goto(f"{system.availability}/availability/common")
    expect(page.get_by_text("You are not logged in.")).to_be_visible()
