"""The pages My week and Join, without JavaScript."""

import re
from http import HTTPStatus
from typing import Any
from urllib.parse import quote, unquote

import pytest
import requests
from django.test import Client
from rest_framework.test import APIClient

from common.request_context import REQUEST_ID_HEADER
from tests.support.pages.parsing import FormReader, find_loaded_urls, read_form, read_markup
from tests.support.system.servers import Service

ANN = "/week/ann@example.org"
ODD_EMAILS = ["a/b%c?d#e@example.org", "a/./b@example.org", "u@exämple.org", "o'neil+1@example.org"]


def create(visitor: Client, **changes: str) -> Any:
    """Create a user with the form."""
    fields = read_form(visitor.get("/week"))
    return visitor.post("/week", fields | {"email": "ann@example.org", "name": "Ann"} | changes)


def save(visitor: Client, path: str = ANN, **changes: Any) -> Any:
    """Open a week, change some fields, and save it."""
    return visitor.post(path, read_form(visitor.get(path)) | changes)


def fetch_intervals(client: APIClient, email: str = "ann@example.org") -> list[dict[str, str]]:
    """Return the week from the API."""
    intervals: list[dict[str, str]] = client.get(f"/users/{email}/availability").json()["intervals"]
    return intervals


def test_first_visit_shows_the_form(visitor: Client) -> None:
    page = visitor.get("/week")

    assert page.status_code == HTTPStatus.OK
    assert read_form(page).keys() == {"csrfmiddlewaretoken", "email", "name", "timezone"}
    assert read_form(page)["timezone"] == ["UTC"]
    assert b"data-own-zone" in page.content


def test_creating_a_user_leads_to_their_week(visitor: Client, client: APIClient) -> None:
    response = create(visitor, email=" Ann@Example.org ", timezone="Europe/Berlin")

    assert (response.status_code, response["Location"]) == (HTTPStatus.FOUND, ANN)
    assert client.get("/users/ann@example.org").json()["timezone"] == "Europe/Berlin"
    page = read_markup(visitor.get(ANN))
    assert "Europe/Berlin</span>" in page
    assert page.count('type="checkbox"') == 168
    assert 'aria-label="Monday 09:00"' in page
    assert "hours" not in read_form(visitor.get(ANN))


def test_cells_are_named_in_the_language_of_the_page(visitor: Client, ann: dict[str, Any]) -> None:
    page = visitor.get(ANN, headers={"Accept-Language": "de"})

    assert 'value="6.10" aria-label="Sonntag 10:00"' in page.text


def test_partly_free_hour_is_kept_until_its_checkbox_is_cleared(
    visitor: Client, client: APIClient, ann: dict[str, Any]
) -> None:
    half_past = {"day": "monday", "start": "08:30", "end": "10:15"}
    client.put(f"/users/{ann['email']}/availability", {"intervals": [half_past]}, format="json")
    assert 'value="0.8/3" aria-label="Monday 08:00" checked' in visitor.get(ANN).content.decode()

    assert save(visitor, name="Anna", sure="renamed").status_code == HTTPStatus.FOUND
    assert fetch_intervals(client) == [half_past]
    ticked = [cell for cell in read_form(visitor.get(ANN))["hours"] if cell != "0.8/3"]
    save(visitor, hours=ticked)

    assert fetch_intervals(client) == [half_past | {"start": "09:00"}]


@pytest.mark.parametrize(
    "cell", ["0.8/16", "0.8/", "0.8/3/1/1", "0.24", "7.0", "0.8.3", "-1.2", "0.\N{ARABIC-INDIC DIGIT ONE}"]
)
def test_invalid_hour_is_rejected(visitor: Client, client: APIClient, ann: dict[str, Any], cell: str) -> None:
    before = fetch_intervals(client)

    assert save(visitor, hours=[cell]).status_code == HTTPStatus.BAD_REQUEST
    assert fetch_intervals(client) == before


@pytest.mark.parametrize(
    ("field", "value", "message"),
    [
        ("email", "ann", "Enter a valid email address."),
        ("email", "", "This field is required."),
        ("name", "x" * 201, "no more than 200 characters"),
        ("name", "a\x07b", "Remove the control characters"),
        ("timezone", "Europe/Berln", "Did you mean &#x27;Europe/Berlin&#x27;?"),
    ],
)
def test_field_with_an_error_has_the_message_and_the_focus(
    visitor: Client, client: APIClient, field: str, value: str, message: str
) -> None:
    response = create(visitor, **{"email": "eve@example.org", "name": "Eve"} | {field: value})

    assert response.status_code == HTTPStatus.BAD_REQUEST
    page = read_markup(response)
    assert message in re.findall(rf'id="id_{field}_error">(.*?)</ul>', page)[0]
    control = re.findall(rf'<(?:input|select)[^>]*name="{field}"[^>]*>', page)[0]
    assert "autofocus" in control
    assert 'aria-invalid="true"' in control
    assert f"id_{field}_error" in control
    assert page.count("autofocus") == 1
    if field != "name":
        assert read_form(response)["name"] == ["Eve"]
    assert "data-own-zone" not in page
    assert client.get("/users").json()["results"] == []


def test_taken_email_offers_to_open_its_week(visitor: Client, ann: dict[str, Any]) -> None:
    response = create(visitor, name="Another")

    assert response.status_code == HTTPStatus.CONFLICT
    page = response.content.decode()
    assert "There is already a user with the email ann@example.org." in page
    assert re.findall(r'<input[^>]*id="known_email"[^>]*>', page)[0].count('value="ann@example.org"') == 1


@pytest.mark.quick
def test_known_user_opens_their_week_by_email(visitor: Client) -> None:
    assert visitor.get("/week", {"email": "Ann@Example.org"})["Location"] == ANN

    response = visitor.get("/week", {"email": "ann"})
    assert response.status_code == HTTPStatus.BAD_REQUEST
    assert "Enter a valid email address." in response.content.decode()


def test_week_of_an_unknown_user_offers_to_create_it(visitor: Client) -> None:
    page = visitor.get("/week/eve@example.org")

    assert page.status_code == HTTPStatus.NOT_FOUND
    assert "There is no week for eve@example.org yet." in page.content.decode()
    assert visitor.post("/week", read_form(page) | {"name": "Eve"})["Location"] == "/week/eve@example.org"


def test_saving_works_without_javascript(visitor: Client, client: APIClient, ann: dict[str, Any]) -> None:
    form = read_form(visitor.get(ANN))
    assert form["hours"] == ["0.9", "0.10", "0.11"]

    response = save(visitor, name="Anna", sure="renamed", timezone="Asia/Kathmandu", hours=["0.9", "6.23"])

    assert (response.status_code, response["Location"]) == (HTTPStatus.FOUND, f"{ANN}#saved")
    assert client.get("/users/ann@example.org").json().items() >= {"name": "Anna", "timezone": "Asia/Kathmandu"}.items()
    assert fetch_intervals(client) == [
        {"day": "monday", "start": "09:00", "end": "10:00"},
        {"day": "sunday", "start": "23:00", "end": "24:00"},
    ]
    assert save(visitor, hours=[]).status_code == HTTPStatus.FOUND
    assert fetch_intervals(client) == []


def test_user_has_no_week_until_hours_are_marked(visitor: Client, client: APIClient) -> None:
    def has_week() -> bool:
        query = {"emails": ["ann@example.org"]}
        return "unset" not in client.post("/users/availability/query", query, format="json").json()

    create(visitor)

    assert save(visitor, name="Anna", sure="renamed", timezone="Asia/Tokyo").status_code == HTTPStatus.FOUND
    assert client.get("/users/ann@example.org").json().items() >= {"name": "Anna", "timezone": "Asia/Tokyo"}.items()
    assert not has_week()
    assert "Saved, without free hours." in visitor.get(ANN).content.decode()
    save(visitor, hours=["0.9"])
    assert has_week()
    assert "Your week is saved." in visitor.get(ANN).content.decode()
    save(visitor, hours=[])
    assert has_week()


@pytest.mark.parametrize(("field", "value"), [("name", ""), ("timezone", "Nowhere"), ("hours", ["0.9", "7.0"])])
def test_error_keeps_the_painted_hours(
    visitor: Client, client: APIClient, ann: dict[str, Any], field: str, value: Any
) -> None:
    response = save(visitor, **{"hours": ["2.14"]} | {field: value})

    assert response.status_code == HTTPStatus.BAD_REQUEST
    page = read_markup(response)
    assert "data-unsaved" in page
    assert "errorlist" in page
    assert ('<details class="who" open>' in page) == (field != "hours")
    assert read_form(response)["hours"] == (["0.9"] if field == "hours" else ["2.14"])
    assert len(fetch_intervals(client)) == 1


@pytest.fixture
def stale(visitor: Client, client: APIClient, ann: dict[str, Any]) -> Any:
    """Save Wednesday at 14 after somebody else has saved Sunday at 10 and another time zone."""
    form = read_form(visitor.get(ANN))
    sunday = {"intervals": [{"day": "sunday", "start": "10:00", "end": "11:00"}]}
    client.put("/users/ann@example.org/availability", sunday, format="json")
    client.patch("/users/ann@example.org", {"timezone": "Asia/Tokyo"}, format="json")
    return visitor.post(ANN, form | {"hours": ["2.14"], "name": "Anna"})


@pytest.mark.quick
def test_stale_save_changes_nothing_and_shows_both_weeks(stale: Any, client: APIClient) -> None:
    assert stale.status_code == HTTPStatus.PRECONDITION_FAILED
    rows = re.findall(r"<th scope=\"row\">(.*?)</th><td>(.*?)</td><td>(.*?)</td>", stale.content.decode())
    assert rows[:2] == [("Name ≠", "Ann", "Anna"), ("Time zone ≠", "Asia/Tokyo", "Europe/Berlin")]
    assert rows[-7:] == [
        ("Monday", "not free", "not free"),
        ("Tuesday", "not free", "not free"),
        ("Wednesday ≠", "not free", "14:00 to 15:00"),
        ("Thursday", "not free", "not free"),
        ("Friday", "not free", "not free"),
        ("Saturday", "not free", "not free"),
        ("Sunday", "10:00 to 11:00", "10:00 to 11:00"),
    ]
    assert fetch_intervals(client) == [{"day": "sunday", "start": "10:00", "end": "11:00"}]


def test_after_a_conflict_my_week_can_be_kept(stale: Any, visitor: Client, client: APIClient) -> None:
    assert visitor.post(ANN, read_form(stale))["Location"] == f"{ANN}#saved"

    assert client.get("/users/ann@example.org").json()["name"] == "Anna"
    assert fetch_intervals(client) == [
        {"day": "wednesday", "start": "14:00", "end": "15:00"},
        {"day": "sunday", "start": "10:00", "end": "11:00"},
    ]


def test_after_a_conflict_my_week_can_be_discarded(stale: Any, visitor: Client) -> None:
    assert b'<form id="discard" action="#"><button class="quiet">Discard mine</button></form>' in stale.content

    assert read_form(visitor.get(ANN))["hours"] == ["6.10"]


def test_second_concurrent_change_is_a_conflict_again(stale: Any, visitor: Client, client: APIClient) -> None:
    client.patch("/users/ann@example.org", {"name": "Annie"}, format="json")

    assert visitor.post(ANN, read_form(stale)).status_code == HTTPStatus.PRECONDITION_FAILED


@pytest.mark.parametrize(("fields", "name"), [({}, "Anna"), ({"by_itself": "1"}, "Ann")], ids=["Save", "autosave"])
def test_hours_of_two_tabs_are_merged(visitor: Client, client: APIClient, ann: Any, fields: Any, name: str) -> None:
    form = read_form(visitor.get(ANN))
    save(visitor, hours=["0.9", "6.10"])

    visitor.post(ANN, form | fields | {"hours": ["0.10", "0.11", "2.14"], "name": "Anna", "sure": "renamed"})

    assert read_form(visitor.get(ANN))["hours"] == ["6.10", "2.14"]
    assert client.get("/users/ann@example.org").json()["name"] == name


def test_same_week_sent_twice_is_saved(visitor: Client, ann: dict[str, Any]) -> None:
    form = read_form(visitor.get(ANN)) | {"hours": ["2.14"]}

    assert [visitor.post(ANN, form).status_code for _ in range(2)] == [HTTPStatus.FOUND] * 2


def test_page_keeps_the_week_of_a_user_who_was_deleted(visitor: Client, client: APIClient, ann: dict[str, Any]) -> None:
    form = read_form(visitor.get(ANN))
    client.delete("/users/ann@example.org")

    response = visitor.post(ANN, form | {"hours": ["2.14"]})

    assert response.status_code == HTTPStatus.NOT_FOUND
    assert "There is no user with the email ann@example.org." in response.content.decode()
    assert read_form(response)["hours"] == ["2.14"]


@pytest.mark.parametrize("email", ODD_EMAILS)
def test_any_valid_email_works_in_the_path(visitor: Client, client: APIClient, email: str) -> None:
    path = create(visitor, email=email)["Location"]
    assert path.isascii()

    saved = save(visitor, path, hours=["0.9"])["Location"]

    assert visitor.get("/week", {"email": email})["Location"] == path == saved.removesuffix("#saved")
    assert read_form(visitor.get(path))["hours"] == ["0.9"]
    assert len(client.get("/users").json()["results"]) == 1


def test_my_week_links_to_find_a_time(visitor: Client, client: APIClient, settings: Any) -> None:
    path = create(visitor, email="o'neil+1/x@example.org")["Location"]
    save(visitor, path, hours=["0.9"])
    assert ">Find a time<" not in visitor.get(path).content.decode()

    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "https://find.example"}
    page = visitor.get(path).content.decode()

    assert page.count('href="https://find.example/find?attendees=o%27neil%2B1%2Fx%40example.org"') == 2
    assert f'href="{path}"' in page


@pytest.mark.quick
@pytest.mark.parametrize(
    "headers",
    [{"Origin": "http://evil.example"}, {"Origin": "http://[::1"}, {"Origin": "null"}, {"Cookie": ""}],
    ids=["foreign", "malformed", "opaque", "no cookie"],
)
@pytest.mark.parametrize("path", ["/week", ANN])
def test_form_without_csrf_token_is_rejected(
    visitor: Client, client: APIClient, ann: dict[str, Any], path: str, headers: dict[str, str]
) -> None:
    form = read_form(visitor.get(path)) | {"hours": [], "email": "eve@example.org", "name": "Eve"}
    if "Cookie" in headers:
        visitor.cookies.clear()

    response = visitor.post(path, form, headers=headers)

    assert response.status_code == HTTPStatus.FORBIDDEN
    cause = "Allow cookies for this site" if "Cookie" in headers else "did not come from this site"
    assert cause in response.content.decode()
    assert [user["name"] for user in client.get("/users").json()["results"]] == ["Ann"]


@pytest.mark.parametrize("path", ["/week", ANN, "/week/eve@example.org"])
def test_pages_have_security_headers_and_load_only_own_files(visitor: Client, ann: dict[str, Any], path: str) -> None:
    page = visitor.get(path)

    assert "default-src 'none'" in page["Content-Security-Policy"]
    assert page["X-Frame-Options"] == "DENY"
    assert page["X-Content-Type-Options"] == "nosniff"
    assert REQUEST_ID_HEADER in page
    assert all(address.startswith("/static/") for address in find_loaded_urls(page.content.decode()))
    assert "style=" not in page.content.decode()


def test_names_are_escaped(visitor: Client) -> None:
    script = "<script>alert(1)</script>"
    path = create(visitor, name=script)["Location"]

    assert script not in visitor.get(path).content.decode()
    assert read_form(visitor.get(path))["name"] == [script]
    assert script not in visitor.get(f"/week/{script}").content.decode()


def test_renaming_needs_confirmation(visitor: Client, client: APIClient, ann: dict[str, Any]) -> None:
    response = save(visitor, name="Carl", hours=["0.9"])

    assert response.status_code == HTTPStatus.CONFLICT
    assert "Is Ann now called Carl?" in response.content.decode()
    assert client.get("/users/ann@example.org").json()["name"] == "Ann"
    assert read_form(response).items() >= {"name": ["Carl"], "hours": ["0.9"]}.items()
    assert save(visitor, name="ANN").status_code == HTTPStatus.FOUND


def test_input_is_kept_while_redis_is_down(without_redis: Service) -> None:
    session = requests.Session()
    token = FormReader(session.get(f"{without_redis.url}/week", timeout=30).text).fields["csrfmiddlewaretoken"]
    person = {"csrfmiddlewaretoken": token, "email": "ann@example.org", "name": "Ann", "timezone": "Asia/Kathmandu"}
    headers = {"Origin": without_redis.url}

    created = session.post(f"{without_redis.url}/week", person, headers=headers, timeout=30)
    week = person | {"hours": ["2.14"], "version": '"1"'}
    saved = session.post(without_redis.url + ANN, week, headers=headers, timeout=30)
    read = session.get(without_redis.url + ANN, timeout=30)

    for page in created, saved, read:
        assert page.status_code == HTTPStatus.SERVICE_UNAVAILABLE
        assert page.headers["Retry-After"] == "1"
        assert "Redis cannot be reached." in page.text
    assert FormReader(created.text).fields.items() >= {"name": ["Ann"], "timezone": ["Asia/Kathmandu"]}.items()
    assert FormReader(saved.text).fields.items() >= {"hours": ["2.14"], "version": ['"1"']}.items()
    assert "data-unsaved" in read_markup(saved)


FIND_URL = "https://find.example/find?attendees=ann@example.org&attendees=eve@example.org"


def test_guest_creates_a_week_and_returns_to_the_query(visitor: Client, settings: Any) -> None:
    settings.PUBLIC_URLS = settings.PUBLIC_URLS | {"suggestion-service": "https://find.example"}
    invitation = visitor.get("/week", {"email": "eve@example.org", "next": FIND_URL})["Location"]
    fields = read_form(visitor.get(invitation)) | {"name": "Eve"}

    week = visitor.post(f"/week?next={quote(FIND_URL)}", fields)["Location"]

    assert save(visitor, week, hours=["0.9"])["Location"] == FIND_URL


@pytest.mark.quick
def test_saving_does_not_redirect_to_other_sites(visitor: Client, ann: dict[str, Any]) -> None:
    assert save(visitor, f"{ANN}?next=https://evil.example/", hours=[])["Location"] == f"{ANN}#saved"


def test_browser_remembers_whose_week_it_is(visitor: Client) -> None:
    create(visitor, email="u@exämple.org")

    assert unquote(visitor.get("/week")["Location"]) == "/week/u@exämple.org"
    assert visitor.get("/week?switch").status_code == HTTPStatus.OK
    assert visitor.get("/week").status_code == HTTPStatus.OK


@pytest.mark.parametrize(("language", "label"), [("en-US", "1 PM"), ("en-GB", "13:00"), ("de", "13:00")])
def test_hours_have_the_labels_of_the_other_pages(visitor, ann, language, label):
    page = visitor.get(ANN, headers={"Accept-Language": language})

    assert re.findall(r'<th scope="row">(.*?)</th>', page.text)[13] == label
