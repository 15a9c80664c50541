"""The forms of REST framework's browsable API."""

import re
from collections.abc import Iterator

import pytest
import requests
from playwright.sync_api import expect

from tests.support.browsers.accessibility import assert_accessible
from tests.support.browsers.browser import OpenPage
from tests.support.system.servers import System

NEW = "eve@example.org"
BACKGROUND = "element => getComputedStyle(element).backgroundColor"

pytestmark = pytest.mark.extended


@pytest.fixture
def users(system: System) -> Iterator[str]:
    """The URL of the list of users. Eve is deleted afterwards."""
    page_url = f"{system.users}/users"
    yield page_url
    requests.delete(f"{page_url}/{NEW}", timeout=30)


def test_html_form_creates_a_user(users: str, open_page: OpenPage) -> None:
    page = open_page(f"{users}?limit=5")
    form = page.locator("#post-object-form")
    form.get_by_label("Email").fill(NEW)
    form.get_by_label("Name").fill("Eve <b>")
    form.get_by_role("button", name="POST").click()

    expect(page.get_by_text("HTTP 201 Created")).to_be_visible()
    assert requests.get(f"{users}/{NEW}", timeout=30).json()["name"] == "Eve <b>"


def test_error_is_shown_at_its_field_and_input_is_kept(users: str, open_page: OpenPage) -> None:
    page = open_page(users)
    form = page.locator("#post-object-form")
    form.get_by_label("Email").fill(NEW)
    form.get_by_label("Timezone").fill("Asia/Kathmanduh")
    form.get_by_role("button", name="POST").click()

    expect(page.get_by_text("HTTP 400 Bad Request")).to_be_visible()
    expect(form.get_by_label("Timezone")).to_have_value("Asia/Kathmanduh")
    expect(form.locator(".has-error", has_text="Timezone")).to_contain_text("Did you mean 'Asia/Kathmandu'")
    assert requests.get(f"{users}/{NEW}", timeout=30).status_code == 404


@pytest.mark.parametrize("scheme", ["light", "dark"])
def test_errors_and_confirmations_have_their_own_colors(
    system: System, ann: str, open_page: OpenPage, scheme: str
) -> None:
    page = open_page(f"{system.users}{ann}/availability")
    colors = set()
    for text, role, label in (("Funday" * 20 + " 9-17", "alert", "Error:"), ("Mon 9-17", "status", "Saved.")):
        page.get_by_label("Availability").fill(text)
        page.get_by_role("button", name="PUT").click()
        expect(page.get_by_role(role)).to_contain_text(label)
        page.wait_for_load_state()
        assert_accessible(page)
        page.emulate_media(color_scheme=scheme)
        colors |= {box.evaluate(BACKGROUND) for box in (page.get_by_role(role), page.locator(".tab-content"))}

    assert len(colors) == 3


def test_response_with_an_error_has_the_color_of_errors(system: System, ann: str, open_page: OpenPage) -> None:
    found, missing = (open_page(system.users + path).locator(".response-info pre") for path in (ann, f"/users/{NEW}"))

    assert found.evaluate(BACKGROUND) != missing.evaluate(BACKGROUND)
    assert_accessible(missing.page)


def test_post_repeats_the_query_of_the_page(system: System, bob: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.suggestions}/suggestions?attendees={bob}&duration=45")
    page.get_by_role("button", name="POST").click()

    expect(page.get_by_text("curl -X POST")).to_contain_text(f'{{"attendees":["{bob}"],"duration":45}}')
    expect(page.get_by_text("HTTP 200 OK")).to_be_visible()


def test_raw_data_creates_a_user(users: str, open_page: OpenPage) -> None:
    page = open_page(users)
    page.get_by_role("link", name="Raw data").click()
    form = page.locator("#post-generic-content-form")
    form.get_by_label("Content:").fill(f'{{"email": "{NEW}", "name": "Eve"}}')
    form.get_by_role("button", name="POST").click()

    expect(page.get_by_text("HTTP 201 Created")).to_be_visible()
    assert requests.get(f"{users}/{NEW}", timeout=30).status_code == 200


def test_raw_data_with_a_syntax_error_can_be_corrected(users: str, open_page: OpenPage) -> None:
    text = f'{{\n  "email": "{NEW}",\n  "name": "</textarea><b>Eve",\n}}'
    page = open_page(users)
    page.get_by_role("link", name="Raw data").click()
    form = page.locator("#post-generic-content-form")
    form.get_by_label("Content:").fill(text)
    form.get_by_role("button", name="POST").click()
    expect(page.locator(".response-info")).to_contain_text("Invalid JSON")
    expect(form.get_by_label("Content:")).to_have_value(text)
    page.wait_for_load_state()

    form.get_by_label("Content:").fill(text.replace(",\n}", "}"))
    form.get_by_role("button", name="POST").click()

    expect(page.get_by_text("HTTP 201 Created")).to_be_visible()


def test_raw_data_replaces_a_week(system: System, ann: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}{ann}/availability")
    page.get_by_role("link", name="Raw data").click()
    content = page.get_by_label("Content:")
    expect(content).to_have_value(re.compile('"day": "monday"'))
    content.fill('{"intervals": [{"day": "friday", "start": "10:00", "end": "11:00"}]}')
    page.get_by_role("button", name="PUT").click()

    expect(page.locator(".response-info")).to_contain_text('"day": "friday"')
    week = requests.get(f"{system.users}{ann}/availability", timeout=30).json()
    assert week["intervals"] == [{"day": "friday", "start": "10:00", "end": "11:00"}]


def test_raw_data_changes_a_name(system: System, ann: str, open_page: OpenPage) -> None:
    page = open_page(system.users + ann)
    page.get_by_role("link", name="Raw data").click()
    page.get_by_label("Content:").fill('{"name": "Anna"}')
    page.get_by_role("button", name="PATCH").click()

    expect(page.locator(".response-info")).to_contain_text('"name": "Anna"')
    assert requests.get(system.users + ann, timeout=30).json()["name"] == "Anna"


def test_deleting_a_user_needs_confirmation(system: System, ann: str, open_page: OpenPage) -> None:
    page = open_page(system.users + ann)
    page.get_by_role("button", name="DELETE", exact=True).click()
    expect(page.get_by_text("This user leaves all their meetings")).to_be_visible()
    page.get_by_role("button", name="Cancel").click()
    expect(page.locator(".modal-backdrop")).to_have_count(0)
    assert requests.get(system.users + ann, timeout=30).status_code == 200

    page.get_by_role("button", name="DELETE", exact=True).click()
    page.get_by_role("button", name="Delete", exact=True).click()

    expect(page.get_by_text("HTTP 204 No Content")).to_be_visible()
    assert requests.get(system.users + ann, timeout=30).status_code == 404


def test_options_button_works(system: System, ann: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}/users?limit=5")
    page.get_by_role("button", name="OPTIONS").click()

    expect(page.locator(".response-info")).to_contain_text('"parses"')


def test_form_sends_only_filled_parameters(system: System, ann: str, bob: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.availability}/availability/common")
    expect(page.get_by_text("Fill in the form to send a request.")).to_be_visible()
    form = page.locator("form", has=page.get_by_role("button", name="Send"))
    form.get_by_label("Attendees (one per line)", exact=True).fill(f"{ann.removeprefix('/users/')}\n{bob}\n")
    form.get_by_label("Timezone").fill("Europe/Berlin")
    form.get_by_role("button", name="Send").click()

    expect(page.locator(".response-info")).to_contain_text("T10:00:00+01:00")
    query = "attendees=ann@example.org&attendees=bob@example.org&timezone=Europe/Berlin"
    assert page.url == f"{system.availability}/availability/common?{query}"
    page.get_by_text("Parameters").click()
    expect(form.get_by_label("Timezone")).to_have_value("Europe/Berlin")
    expect(form.get_by_label("Min attendees")).to_have_value("")


@pytest.mark.parametrize("width", [390, 1280])
def test_form_is_collapsed_above_an_answer(system: System, ann: str, open_page: OpenPage, width: int) -> None:
    page_url = f"{system.suggestions}/suggestions"
    page = open_page(f"{page_url}?attendees={ann.removeprefix('/users/')}", viewport={"width": width, "height": 844})
    timezone_field = page.get_by_label("Timezone").first
    expect(page.get_by_text("HTTP 200 OK")).to_be_in_viewport()
    expect(timezone_field).to_be_hidden()
    page.get_by_text("Parameters").click()
    timezone_field.fill("Europe/Berlyn")
    page.get_by_role("button", name="Send").click()

    expect(page.locator(".has-error", has=timezone_field)).to_contain_text("Did you mean 'Europe/Berlin'")
    expect(timezone_field).to_have_value("Europe/Berlyn")


@pytest.mark.parametrize(
    ("service", "path"), [("availability", "/availability/common"), ("suggestions", "/suggestions")]
)
def test_unknown_attendee_can_be_corrected_at_once(
    system: System, bob: str, open_page: OpenPage, service: str, path: str
) -> None:
    page = open_page(getattr(system, service) + path, viewport={"width": 390, "height": 664})
    attendees = page.get_by_label("Attendees (one per line)").first
    attendees.fill("bbo@example.org")
    page.get_by_role("button", name="Send").click()

    expect(page.get_by_role("alert")).to_contain_text("Error: Unknown attendees: bbo@example.org. Check the spelling.")
    expect(page.get_by_role("link", name="Search for bbo")).to_have_attribute(
        "href", f"{system.users}/users?search=bbo"
    )
    expect(page.locator(".has-error", has=attendees)).to_be_visible()
    expect(page.get_by_role("alert")).to_be_in_viewport()
    expect(page.get_by_text("Go to the start page")).to_have_count(0)
    attendees.fill(bob)
    page.get_by_role("button", name="Send").click()
    expect(page.get_by_text("HTTP 200 OK")).to_be_visible()


@pytest.mark.parametrize(
    ("service", "path"), [("availability", "/availability/common"), ("suggestions", "/suggestions")]
)
def test_empty_result_says_who_blocks_it_and_why(system, ann, bob, open_page, service, path):
    requests.put(f"{system.users}{ann}/overrides/2030-01-07", json={"intervals": []}, timeout=30).raise_for_status()
    query = f"attendees=ann@example.org,{bob}&start=2030-01-07&end=2030-01-08"

    page = open_page(f"{getattr(system, service)}{path}?{query}", viewport={"width": 390, "height": 664})

    expect(page.get_by_role("status")).to_contain_text("Nothing found: someone has no free time then.")
    expect(page.get_by_role("status")).to_contain_text("Blocked by: ann@example.org (not free on these dates)")
    expect(page.get_by_role("status")).to_be_in_viewport()


@pytest.mark.parametrize("series", ["", "&repeat=weekly&start=2030-01-07&end=2030-12-01"])
def test_link_from_suggestions_to_common_time_keeps_the_attendees(system, bob, open_page, series):
    page = open_page(f"{system.suggestions}/suggestions?attendees={bob}&duration=45{series}")

    page.get_by_role("link", name="Common time").click()

    expect(page.get_by_role("heading", name="Common Time")).to_be_visible()
    expect(page.locator(".response-info")).to_contain_text("HTTP 200 OK")
    expect(page.locator(".response-info")).to_contain_text(bob)


def test_rare_fields_are_folded_unless_they_have_a_value_or_an_error(
    system: System, ann: str, open_page: OpenPage
) -> None:
    page = open_page(f"{system.suggestions}/suggestions", viewport={"width": 1280, "height": 900})
    limit = page.get_by_label("Limit")
    expect(page.get_by_role("button", name="Send")).to_be_in_viewport()
    expect(limit).to_be_hidden()

    page.get_by_label("Attendees (one per line)", exact=True).fill(ann.removeprefix("/users/"))
    page.get_by_text("more fields").click()
    limit.fill("0")
    page.get_by_role("button", name="Send").click()
    expect(page.locator(".has-error", has=limit)).to_be_visible()

    limit.fill("2")
    page.get_by_role("button", name="Send").click()
    expect(page.get_by_text("HTTP 200 OK")).to_be_visible()
    page.get_by_text("Parameters").click()
    expect(limit).to_be_visible()


def test_search_on_a_later_page_starts_at_the_first_user(system, ann, bob, open_page):
    page = open_page(requests.get(f"{system.users}/users?limit=1", timeout=30).json()["next"])

    page.get_by_label("Search").fill("ann@")
    page.get_by_role("button", name="Send").click()

    expect(page.locator(".response-info")).to_contain_text("ann@example.org")


def test_format_menu_works(system: System, ann: str, open_page: OpenPage) -> None:
    page = open_page(f"{system.users}{ann}")
    page.get_by_role("button", name="Formats").click()
    page.get_by_role("link", name="json", exact=True).click()

    expect(page).to_have_url(f"{system.users}{ann}?format=json")


def test_script_gets_json_after_a_look_at_the_page(tab, system, ann):
    tab.open(system.users + ann)
    script = "fetch(location, { headers: { Accept: 'application/json' } }).then((response) => response.text())"

    assert tab.evaluate(script) == requests.get(system.users + ann, timeout=30).text

    tab.open(system.users + ann)
    tab.wait_for("//b[.='ETag:']")
