"""The bodies that the browsable API proposes for an event."""

import html
import json
import re
import shlex
from datetime import UTC, datetime
from typing import Any

import pytest

from tests.support.api.problems import assert_problem
from tests.support.meetings.events import CHOIR, SERIES
from tests.support.pages.parsing import BROWSER, read_raw_body


def get_curl_data(api_request: Any, method: str, path: str) -> str:
    """Return the last argument of the command that a page shows instead of a form."""
    page = api_request("GET", path, Accept=BROWSER)
    [command] = re.findall(f'<pre class="example">(curl -X {method} .*?)</pre>', page.text)
    return shlex.split(html.unescape(command))[-1]


@pytest.mark.parametrize(("method", "suffix"), [("PATCH", ""), ("PUT", "/slot")])
def test_pasted_command_changes_nothing(api_request: Any, create_event: Any, method: str, suffix: str) -> None:
    event = create_event(**CHOIR, place="Ann's <b>$HOME", min_attendees=2, closes_at="2030-03-01T12:00:00Z")
    before = api_request("PUT", f"{event.path}/slot", SERIES, key=event.key).json()
    body = json.loads(get_curl_data(api_request, method, event.path + suffix))

    assert api_request(method, event.path + suffix, body, key=event.key).json() == before
    assert "people" not in body


def test_response_names_the_mistake_in_the_text_of_if_free(client: Any, lunch: Any) -> None:
    form = {"start": SERIES["start"], "end": SERIES["end"], "if_free": "Ann\r\nBen/Cyd"}
    headers = {"Origin": "http://testserver", "Authorization": f"Bearer {lunch.key}"}

    response = client.put(f"{lunch.path}/slot", form, format="multipart", headers=headers)

    assert_problem(response, 400, "if_free[1]: Write the name without a slash.")


def test_command_makes_up_no_values_for_a_hidden_answer(api_request: Any, lunch: Any, answer: Any) -> None:
    answer(lunch, "Ben")

    assert get_curl_data(api_request, "PUT", f"{lunch.path}/people/Ben") == "@FILE"


@pytest.mark.parametrize(
    ("fields", "start"),
    [
        ({"dates": ["2031-05-05", "2031-05-06", "2031-05-08", "2031-05-09"]}, "2031-05-08T11:00"),
        ({"dates": ["2031-05-08"], "start": "23:30", "end": "02:00"}, "2031-05-08T23:30"),
        ({"dates": ["2031-10-26"], "start": "00:00", "end": "24:00", "duration": 1440}, "2031-10-26T00:00"),
        (CHOIR | {"other_hours": [{"day": "tuesday", "start": "08:00", "end": "09:00"}]}, "2031-05-13T08:00"),
    ],
    ids=["some dates have passed", "overnight", "all day", "weekdays"],
)
def test_examples_fit_the_poll(api_request: Any, create_event: Any, time_machine: Any, fields: Any, start: str) -> None:
    time_machine.move_to(datetime(2031, 5, 6, 12, tzinfo=UTC))
    event = create_event(**fields)
    response = read_raw_body(api_request("GET", f"{event.path}/people/Ben", Accept=BROWSER))
    slot = json.loads(get_curl_data(api_request, "PUT", f"{event.path}/slot"))

    assert api_request("PUT", f"{event.path}/people/Ben", response).status_code == 201
    assert api_request("PUT", f"{event.path}/slot", slot | {"if_free": ["Ben"]}, key=event.key).status_code == 200
    assert slot["start"].startswith(start)
