"""Mistakes in the text boxes of the browsable API."""

import html
import re
from dataclasses import dataclass
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem, get_field_errors
from tests.support.pages.browsable import read_messages
from tests.support.pages.parsing import BROWSER, read_raw_body

ANN = "/users/ann@example.org"
EVE = {"email": "eve@example.org", "name": "Eve"}
DATES = {"from": "2030-01-09", "to": "2030-01-10"}


@dataclass(frozen=True)
class Form:
    """A form with a text box. `code` is that of a mistake in the box."""

    method: str
    path: str
    other_fields: dict[str, str]
    box: str
    code: str

    def submit(self, client: APIClient, text: str, accept: str = BROWSER, **fields: str) -> Any:
        data = {**self.other_fields, self.box: text, **fields}
        headers = {"Accept": accept, "Origin": "http://testserver"}
        return getattr(client, self.method)(self.path, data, format="multipart", headers=headers)


WEEK = Form("put", f"{ANN}/availability", {}, "intervals", "not_a_list")
NEW_USER = Form("post", "/users", EVE, "availability", "invalid")
OVERRIDE = Form("put", f"{ANN}/overrides/2030-01-08", {}, "intervals", "not_a_list")
OVERRIDES = Form("post", f"{ANN}/overrides", DATES, "intervals", "not_a_list")
MISTAKES = [
    pytest.param(WEEK, "Funday 9-17", "'Funday' is no day.", id="week"),
    pytest.param(WEEK, "[[0, 1", "Invalid JSON", id="week as JSON"),
    pytest.param(WEEK, "x" * 20_000, "at most 5000 characters", id="long week"),
    pytest.param(NEW_USER, "Mon 22-6", "'Mon 22-6' ends before it starts.", id="new user"),
    pytest.param(OVERRIDE, "22-6", "'22-6' ends before it starts.", id="override"),
    pytest.param(OVERRIDES, "22-6", "'22-6' ends before it starts.", id="overrides"),
]

pytestmark = pytest.mark.usefixtures("ann")


@pytest.mark.parametrize(("form", "text", "mistake"), MISTAKES)
def test_response_names_the_mistake(client: APIClient, form: Form, text: str, mistake: str) -> None:
    response = form.submit(client, text, accept="application/json")

    problem = assert_problem(response, 400, f"{form.box}: ", code="invalid")
    assert get_field_errors(response) == [(form.box, form.code)]
    assert mistake in problem["errors"][0]["message"]
    assert mistake in problem["detail"]


@pytest.mark.parametrize(("form", "text", "mistake"), MISTAKES)
def test_page_names_the_mistake_and_offers_no_json_with_the_text(
    client: APIClient, form: Form, text: str, mistake: str
) -> None:
    raw_body_before = read_raw_body(client.get(form.path, headers={"Accept": BROWSER}))

    page = form.submit(client, text)

    [banner] = re.findall('role="alert">(.*?)</div>', page.text, re.DOTALL)
    assert mistake in html.unescape(banner)
    assert "<pre>curl" not in page.text
    assert read_raw_body(page) == raw_body_before


def test_other_fields_keep_their_errors(client: APIClient) -> None:
    response = NEW_USER.submit(client, "Funday 9-17", accept="application/json", email="eve")

    email, availability = response.json()["errors"]
    assert email["message"] == "Enter a valid email address."
    assert availability["message"].startswith("'Funday' is no day.")


def test_text_that_was_parsed_but_rejected_has_a_curl_command(client: APIClient) -> None:
    page = WEEK.submit(client, "[[0, 1]]")

    assert (page.status_code, read_raw_body(page)) == (400, {"grid": [[0, 1]]})
    assert "<pre>curl" in page.text


def test_form_points_to_raw_data_only_for_what_its_text_box_rejects(client: APIClient) -> None:
    week, override = (client.get(form.path, headers={"Accept": BROWSER}).text for form in (WEEK, OVERRIDE))

    assert "use the tab" not in week
    assert "To send <code>row</code>, use the tab" in override


@pytest.mark.parametrize("form", [WEEK, NEW_USER])
def test_mistake_in_a_range_of_days_is_named_once(client: APIClient, form: Form) -> None:
    page = form.submit(client, "Mon-Fri 15-25")

    assert read_messages(page, "alert").count(page.data["errors"][0]["message"]) == 1
