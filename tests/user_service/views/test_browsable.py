"""Users in the browsable API."""

import html
import json
import re
import shlex
from collections.abc import Callable
from typing import Any
from urllib.parse import quote

import pytest
from hypothesis import example, given
from hypothesis import strategies as st
from rest_framework.test import APIClient

from common.api.limits import MAX_ECHOED_BYTES
from common.domain import week
from tests.support.api.problems import assert_problem
from tests.support.pages.parsing import BROWSER
from user_service.serializers.availability import WeekIntervalsField
from user_service.serializers.forms import WEEK_TEXT

ANN_WEEK = "/users/ann@example.org/availability"
ANN_OVERRIDE = "/users/ann@example.org/overrides/2030-01-08"
ANN_SHARING = "/users/ann@example.org/sharing"
EVE = {"email": "eve@example.org", "name": "Eve"}
JAVA = "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"  # the default Accept of HttpURLConnection
WEEKEND = [{"day": day, "start": "09:00", "end": "17:30"} for day in ("saturday", "sunday")]
GRID = [[int(day >= 5 and 9 <= hour < 17) for hour in range(24)] for day in range(7)]

pytestmark = pytest.mark.usefixtures("ann")


def get_page(client: APIClient, path: str) -> str:
    page: Any = client.get(path, headers={"Accept": BROWSER})
    return html.unescape(page.content.decode())


def get_text(page: str, name: str) -> str:
    [text] = re.findall(f'<textarea[^>]* name="{name}".*?>(.*?)</textarea>', page, re.DOTALL)
    return html.unescape(text)


def test_user_links_to_week_overrides_and_sharing(client: APIClient) -> None:
    links = re.findall(r'href="(/users/ann@example\.org/\w+)"', get_page(client, "/users/ann@example.org"))

    assert [link.rpartition("/")[2] for link in links[:3]] == ["availability", "overrides", "sharing"]
    assert [client.get(link).status_code for link in links] == [200] * len(links)


def test_text_that_looks_like_a_list_of_numbers_is_shown_unchanged(client: APIClient) -> None:
    client.post("/users", {**EVE, "name": "Room [ 1, 2 ]"}, format="json")

    assert "[1, 2]" not in get_page(client, "/users/eve@example.org")
    assert "Room [ 1, 2 ]" in get_page(client, "/users/eve@example.org")


def test_grid_has_one_line_for_each_day(client: APIClient) -> None:
    page = get_page(client, "/users/ann@example.org/availability")

    assert f"[{', '.join(['0'] * 9 + ['1'] * 3 + ['0'] * 12)}]" in page


def test_raw_data_form_shows_an_example_only_for_something_new(client: APIClient) -> None:
    client.put(ANN_WEEK, {"intervals": []}, format="json")

    assert json.loads(get_text(get_page(client, ANN_WEEK), "_content"))["intervals"] == []
    assert '"start": "09:00"' in get_text(get_page(client, ANN_OVERRIDE), "_content")


def submit(send: Callable[..., Any], path: str, origin: str = "http://testserver", **fields: Any) -> Any:
    return send(path, fields, format="multipart", headers={"Accept": BROWSER, "Origin": origin})


def get_curl_body(page: Any) -> Any:
    [command] = re.findall("<pre>(curl .*?)</pre>", page.text)
    return json.loads(shlex.split(html.unescape(command))[-1])


def test_form_creates_a_user_with_availability(client: APIClient) -> None:
    page = submit(client.post, "/users", **EVE, availability="Sat-Sun 9-17:30")

    assert page.status_code == 201
    assert client.get("/users/eve@example.org/availability").json()["intervals"] == WEEKEND
    assert get_curl_body(page) == {**EVE, "availability": {"intervals": WEEKEND}}


def test_form_without_availability_leaves_it_unset(client: APIClient) -> None:
    assert submit(client.post, "/users", **EVE, availability="").status_code == 201

    batch = client.post("/users/availability/query", {"emails": [EVE["email"]]}, format="json").json()
    assert batch["unset"] == [EVE["email"]]


@pytest.mark.parametrize(
    ("text", "intervals", "shown"), [("sat 9am-5:30pm\r\nsun 9-17:30", WEEKEND, "Sat-Sun 09:00-17:30"), ("", [], "")]
)
def test_form_replaces_the_availability(client: APIClient, text: str, intervals: list[Any], shown: str) -> None:
    assert get_text(get_page(client, ANN_WEEK), "intervals") == "Mon 09:00-12:00"

    page = submit(client.put, ANN_WEEK, intervals=text)

    assert client.get(ANN_WEEK).json()["intervals"] == intervals
    assert get_text(page.text, "intervals") == shown
    assert get_curl_body(page) == {"intervals": intervals}


@pytest.mark.parametrize(
    "value", [GRID, WEEKEND, {"grid": GRID}, {"intervals": WEEKEND}, {"grid": GRID, "intervals": WEEKEND}]
)
def test_forms_accept_the_availability_as_json(client: APIClient, value: Any) -> None:
    text = f" {json.dumps(value, indent=16)}\r\n"  # a grid is then longer than days and times may be

    assert submit(client.put, ANN_WEEK, intervals=text).status_code == 200
    assert submit(client.post, "/users", **EVE, availability=text).status_code == 201

    for path in (ANN_WEEK, "/users/eve@example.org/availability"):
        assert client.get(path).json()["grid"] == GRID


def test_form_accepts_the_response_to_get(client: APIClient) -> None:
    before = client.put(ANN_WEEK, {"intervals": WEEKEND}, format="json").json()

    assert submit(client.put, ANN_WEEK, intervals=json.dumps(before)).status_code == 200
    assert client.get(ANN_WEEK).json() == before


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("Mon-Fri 22-6", "ends before it starts"),
        ("Mon-Fri 9:10-17", "quarter"),
        ("<b>always</b>", "Use a format such as: Mon-Fri 9-17"),
        ("Mon-Sun " + ",".join(f"{h}:{m}-{h}:{m + 1}" for h in range(13, 17) for m in range(10, 59)), "1000"),
        ("x" * 5001, "at most 5000 characters"),
        ("[[0, 1", "Invalid JSON"),
        (json.dumps(GRID[:6]), "7 rows"),
        ("{}", "Provide grid or intervals."),
        ('{"intervals": [], "<b>": 1}', "Unknown field."),
        ('{"intervals": [], "intervals": []}', "occurs twice"),
        ("[" * 100 + "]" * 100, "levels deep"),
    ],
    ids=lambda text: text[:20],
)
def test_invalid_availability_stays_in_the_form(client: APIClient, text: str, message: str) -> None:
    before = client.get(ANN_WEEK).json()

    for page in (submit(client.put, ANN_WEEK, intervals=text), submit(client.post, "/users", **EVE, availability=text)):
        assert page.status_code == 400
        field = page.text.partition("has-error")[2].partition("</div>")[0]
        assert f">{html.escape(text)}</textarea>" in field
        assert field.count(message) == 1
    assert client.get(ANN_WEEK).json() == before
    assert client.get("/users/eve@example.org").status_code == 404


@pytest.mark.parametrize(
    ("text", "shown"), [("", ""), ("10:00-11:00", "10:00-11:00"), ("9-12\r\n2pm-3:15pm", "09:00-12:00, 14:00-15:15")]
)
def test_forms_for_overrides_read_hours(client: APIClient, text: str, shown: str) -> None:
    dates = {"from": "2030-01-09", "to": "2030-01-10", "days": "wednesday, friday"}

    page = submit(client.put, ANN_OVERRIDE, intervals=text)
    range_page = submit(client.post, "/users/ann@example.org/overrides", intervals=text, **dates)

    assert (page.status_code, range_page.status_code) == (201, 200)
    assert get_text(page.text, "intervals") == shown
    one, other = client.get("/users/ann@example.org/overrides").json()["overrides"]
    assert other == one | {"date": "2030-01-09"}


@pytest.mark.parametrize("email", ["ann@example.org", "a/b?c@example.org"])
def test_breadcrumbs_name_each_endpoint_once(client: APIClient, email: str) -> None:
    user = f"/users/{quote(email, safe='/@')}"

    breadcrumbs = get_page(client, f"{user}/overrides/2030-01-08").partition('"breadcrumb"')[2].partition("</ul>")[0]

    assert re.findall('href="(.*?)">(.*?)<', breadcrumbs)[1:] == [
        ("/users", "Users"),
        (user, "User"),
        (f"{user}/overrides", "Overrides"),
        (f"{user}/overrides/2030-01-08", "Override"),
    ]


@pytest.mark.parametrize("path", ["", "/sharing", "/overrides", "/overrides/2030-01-08"])
def test_page_of_an_unknown_user_offers_no_change(client: APIClient, path: str) -> None:
    assert re.findall(r'data-method="(\w+)"', get_page(client, f"/users/eve@example.org{path}")) == ["OPTIONS"]


def test_empty_date_field_shows_its_format(client: APIClient) -> None:
    assert 'name="from" value="" placeholder="e.g. 2030-01-07"' in get_page(client, "/users/ann@example.org/overrides")


def test_page_is_not_served_from_the_cache_of_the_browser(client: APIClient) -> None:
    headers = {"Accept": BROWSER, "If-None-Match": client.get(ANN_SHARING)["ETag"]}

    assert client.get(ANN_SHARING, headers=headers).status_code == 200


@pytest.mark.parametrize(
    ("text", "message"),
    [("Mon-Fri 6-9", "Write 18:00-21:00 or 06:00-09:00"), ("Mon 9-17\r\nTue\r\nWed 10-14", "which times 'Tue' has")],
)
def test_form_rejects_a_week_with_two_readings(client: APIClient, text: str, message: str) -> None:
    before = client.get(ANN_WEEK).json()

    for page in (submit(client.put, ANN_WEEK, intervals=text), submit(client.post, "/users", **EVE, availability=text)):
        assert page.status_code == 400
        assert html.escape(message) in page.text
    assert client.get(ANN_WEEK).json() == before


@pytest.mark.parametrize("availability", ["Mon-Fri 9-17", {"intervals": "Mon-Fri 9-17"}])
def test_text_of_the_form_in_json_is_rejected_with_an_example(client: APIClient, availability: object) -> None:
    response = client.post("/users", {**EVE, "availability": availability}, format="json")

    assert response.status_code == 400
    assert '[{"day": "monday", "start": "09:00", "end": "12:00"}]' in response.json()["detail"]


def test_incomplete_or_foreign_form_keeps_the_availability(client: APIClient) -> None:
    before = client.get(ANN_WEEK).json()

    assert submit(client.put, ANN_WEEK).status_code == 400
    assert submit(client.put, ANN_WEEK, origin="http://other.example", intervals="").status_code == 415
    assert client.get(ANN_WEEK).json() == before


def test_json_does_not_accept_the_text(client: APIClient) -> None:
    assert_problem(client.put(ANN_WEEK, {"intervals": "Mon 9-17"}, format="json"), 400)
    assert_problem(client.post("/users", {**EVE, "availability": "Mon 9-17"}, format="json"), 400)


@given(st.integers(0, 2**week.QUARTERS_PER_WEEK - 1))
@example(2**week.QUARTERS_PER_WEEK - 1)
@example(int("10" * 168 + "01" * 168, 2))
@example(int("".join(("00" * day).ljust(96, "x").replace("xx", "10") for day in range(7)), 2))
def test_prefilled_text_means_the_same_week(bitmask: int) -> None:
    intervals = [
        {"day": week.DAYS[day], "start": week.format_time(start), "end": week.format_time(end)}
        for day, start, end in week.to_intervals(bitmask)
    ]

    body = WEEK_TEXT.parse(WEEK_TEXT.format(intervals))

    assert WeekIntervalsField().run_validation(body["intervals"]) == bitmask


@pytest.mark.parametrize("email", ["eve@example.org", "o'neil+a/b?c#d&e%2f@example.org", "eve@bücher.example"])
def test_email_links_to_its_user(client: APIClient, create_user: Callable[..., Any], email: str) -> None:
    create_user(email, name='"bob@example.org" <b>')

    page = client.get("/users", headers={"Accept": BROWSER}).text

    links = {html.unescape(text): url for url, text in re.findall('&quot;<a href="(.*?)".*?>(.*?)</a>', page)}
    assert links.keys() == {"ann@example.org", email}
    assert client.get(links[email]).json()["email"] == email
    assert "mailto:" not in page


def test_next_page_is_a_link_and_a_path_is_none(client: APIClient, create_user: Callable[..., Any]) -> None:
    create_user("bob@example.org")

    assert f'<a href="{client.get("/users?limit=1").json()["next"]}"' in get_page(client, "/users?limit=1")
    assert '"instance": "/users/eve@example.org"' in get_page(client, "/users/eve@example.org")


def test_root_is_headed_with_the_name_of_the_service(client: APIClient) -> None:
    assert "<h1>user-service</h1>" in get_page(client, "/")


@pytest.mark.parametrize("method", ["GET", "DELETE"])
@pytest.mark.parametrize("subpath", ["availabilty", "overrides/2030-01-07/x"])
def test_unknown_path_below_a_user_names_the_known_ones(client: APIClient, method: str, subpath: str) -> None:
    response = client.generic(method, f"/users/ann@example.org/{subpath}")

    assert_problem(response, 404, code="not-found")
    mistake, _, known = response.json()["detail"].removesuffix(".").partition(" Known paths: ")
    assert mistake == f"Unknown path below a user: {subpath}."
    assert {"availability", "overrides", "overrides/{date}", "sharing"} <= set(known.split(", "))


@pytest.mark.parametrize("email", ["a/b@example.org", "a/b"])
def test_slash_in_an_unknown_email_is_no_path(client: APIClient, email: str) -> None:
    assert client.get(f"/users/{email}").json()["detail"] == f"There is no user with the email {email}."


@pytest.mark.parametrize("rule", ["nobody", "list"])
def test_sharing_form_starts_with_the_stored_values(
    client: APIClient, create_user: Callable[..., Any], rule: str
) -> None:
    create_user("bob@example.org")
    client.put(ANN_SHARING, {"rule": rule, "people": ["bob@example.org"]}, format="json")

    page = get_page(client, ANN_SHARING)

    assert re.findall(r'<option value="(\w*)" selected>', page) == [rule]
    assert re.findall(r'name="people".*?>\s*(\S*)\s*</textarea>', page) == ["bob@example.org"]


def test_sharing_form_never_falls_back_to_everyone(client: APIClient) -> None:
    client.put(ANN_SHARING, {"rule": "nobody"}, format="json")
    headers = {"Accept": BROWSER}

    for page in (client.options(ANN_SHARING, headers=headers), client.put(ANN_SHARING, {}, "json", headers=headers)):
        select = page.text.partition('name="rule"')[2].partition("</select>")[0]
        [shown, *_] = re.findall(r'value="(\w*)" selected', select) or re.findall(r'value="(\w*)"', select)
        assert shown != "everyone"


def test_sharing_form_starts_blank_until_the_user_has_chosen(client: APIClient) -> None:
    page = get_page(client, ANN_SHARING)

    assert re.findall(r'<option value="(\w*)" selected>', page) == [""]
    assert client.put(ANN_SHARING, json.loads(get_text(page, "_content")), "json").status_code == 400
    assert submit(client.put, ANN_SHARING, rule="", people="").status_code == 400


@pytest.mark.parametrize("accept", [BROWSER, JAVA, "application/json"])
def test_default_rule_is_stored_whatever_the_client_accepts(client: APIClient, settings: Any, accept: str) -> None:
    settings.SHARING = "nobody"
    assert client.put(ANN_SHARING, {"rule": "nobody"}, "json", headers={"Accept": accept}).status_code == 200

    settings.SHARING = "everyone"

    assert client.get(ANN_SHARING).json()["rule"] == "nobody"


@pytest.mark.parametrize("accept", [BROWSER, JAVA, "application/json"])
def test_first_empty_week_is_stored_whatever_the_client_accepts(
    client: APIClient, create_user: Callable[..., Any], accept: str
) -> None:
    email = create_user("bob@example.org")["email"]

    client.put(f"/users/{email}/availability", {"intervals": []}, "json", headers={"Accept": accept})

    assert not client.post("/users/availability/query", {"emails": [email]}, format="json").json().get("unset")


@pytest.mark.parametrize(
    ("media_type", "text"),
    [
        ("application/json", '\n{\n  "intervals": [],\n}'),
        ("application/json", '{"intervals": [], "intervals": []}'),
        ("application/json", '"</textarea><script>alert(1)</script> &amp; ü"'),
        ("application/json", "[" * MAX_ECHOED_BYTES),
        ("text/calendar", "BEGIN:VCALENDAR"),
    ],
    ids=["trailing comma", "duplicate", "markup", "largest", "calendar"],
)
def test_raw_data_keeps_a_rejected_text(client: APIClient, media_type: str, text: str) -> None:
    page = client.generic("PUT", ANN_WEEK, text, media_type, headers={"Accept": BROWSER})

    assert page.status_code == 400
    assert get_text(page.text, "_content") == f"\n{text}"  # browsers ignore the first line break
    assert f'<option value="{media_type}" selected>' in page.text


def test_raw_data_shows_bytes_that_are_not_utf_8_as_replacement_characters(client: APIClient) -> None:
    page = client.generic("PUT", ANN_WEEK, b'{"\xff"', "application/json", headers={"Accept": BROWSER})

    assert get_text(page.text, "_content") == '\n{"\ufffd"'


def test_raw_data_omits_a_text_that_is_too_long(client: APIClient) -> None:
    text = "[" * (MAX_ECHOED_BYTES + 1)

    page = client.generic("PUT", ANN_WEEK, text, "application/json", headers={"Accept": BROWSER})

    assert "The forms do not show what you sent" in page.text
    assert "intervals" in json.loads(get_text(page.text, "_content"))
