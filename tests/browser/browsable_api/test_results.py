"""A result in the browsable API leads on: to the same result in another format, or to a query that finds something."""

import re

import pytest
import requests
from playwright.sync_api import expect

pytestmark = pytest.mark.extended

MONDAY = "start=2030-01-07&end=2030-01-08&timezone=UTC"


def get_format_links(page):
    return {link.text_content(): link.evaluate("link => link.href") for link in page.locator(".dropdown-menu a").all()}


def test_format_links_repeat_a_random_suggestion(system, bob, open_page):
    query = f"attendees={bob}&start=2030-01-07&end=2030-04-01&timezone=UTC&prefer=random&step=15"
    page = open_page(f"{system.suggestions}/suggestions?{query}")
    shown = re.search(r'"suggestions": \[\s*{\s*"start": "(.{19})', page.locator(".response-info").inner_text())[1]

    links = get_format_links(page)

    assert requests.get(links["json"], timeout=30).json()["suggestions"][0]["start"].startswith(shown)
    calendar_url = page.get_by_role("link", name="ics", exact=True).evaluate("link => link.href")
    assert f"DTSTART:{re.sub('[-:]', '', shown)}Z" in requests.get(calendar_url, timeout=30).text
    assert "ics" not in links


@pytest.mark.parametrize(
    ("query", "step"),
    [
        (f"{MONDAY}&duration=300", "Try a shorter duration"),
        ("start=2030-01-08&end=2030-01-09", "Try another start or a later end"),
    ],
)
def test_empty_result_names_a_next_step_and_offers_no_calendar_file(system, bob, open_page, query, step):
    page = open_page(f"{system.suggestions}/suggestions?attendees={bob}&{query}")

    expect(page.get_by_role("status")).to_contain_text(step)
    assert list(get_format_links(page)) == ["json", "api"]


def test_hours_and_minutes_are_rejected_with_the_number_to_write(system, bob, open_page):
    page = open_page(f"{system.suggestions}/suggestions")
    page.locator("[name=attendees]").fill(bob)
    page.locator("[name=duration]").fill("1:30")

    page.get_by_role("button", name="Send").click()

    expect(page.get_by_role("alert")).to_contain_text("for 1:30, write 90")


def test_search_finds_words_in_any_order_without_their_accents(system, bob, open_page):
    requests.patch(f"{system.users}/users/{bob}", json={"name": "José García"}, timeout=30).raise_for_status()

    for words in ("jose garcia", "GARCÍA josé"):
        expect(open_page(f"{system.users}/users?search={words}").get_by_role("cell", name=bob)).to_be_visible()
    expect(open_page(f"{system.users}/users?search=jose ruiz").get_by_role("status")).to_contain_text("Try fewer words")
