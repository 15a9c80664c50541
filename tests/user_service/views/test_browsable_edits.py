"""What the forms of the browsable API send, and what its pages say about the outcome."""

import html
import re

import pytest

from tests.support.api.problems import get_field_errors
from tests.support.pages.browsable import MARKUP
from tests.support.pages.parsing import BROWSER

ANN = "/users/ann@example.org"
WEEK, OVERRIDES = f"{ANN}/availability", f"{ANN}/overrides"
JAVA = "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"  # the default Accept of HttpURLConnection

pytestmark = pytest.mark.usefixtures("ann")


def submit(send, path, headers=(), **fields):
    headers = {"Accept": BROWSER, "Origin": "http://testserver", **dict(headers)}
    return send(path, fields, format="multipart", headers=headers)


def get_precondition(page):
    [(name, value)] = re.findall('data-precondition="(.*?)" data-etag="(.*?)"', page.text)
    return {name: html.unescape(value)}


def get_banner(page):
    [banner] = re.findall('<div[^>]* role="(?:alert|status)">(.*?)</div>', page.text, re.DOTALL)
    return banner


def get_marked_fields(page):
    return re.findall('has-error.*? name="(.*?)"', page.text, re.DOTALL)


@pytest.mark.parametrize("accept", [BROWSER, JAVA])
def test_parameters_are_rejected_whatever_the_client_accepts(client, accept):
    headers = {"Accept": accept}
    eve = {"email": "eve@example.org", "name": "Eve"}

    assert client.delete(f"{ANN}?dry_run=true", headers=headers).status_code == 400
    assert client.post("/users?timezone=Asia/Tokyo", eve, format="json", headers=headers).status_code == 400
    assert client.get("/users?all=", headers=headers).status_code == 400

    assert [user["email"] for user in client.get("/users").json()["results"]] == ["ann@example.org"]


def test_each_form_has_only_the_parameters_of_its_method(client):
    page = client.get(f"{OVERRIDES}?from=2030-01-07&to=2030-01-08&format=api")

    assert set(re.findall(r'action="(.*?)"[^>]* data-method="(\w+)"', html.unescape(page.text))) == {
        (f"{OVERRIDES}?from=2030-01-07&to=2030-01-08&format=api", "DELETE"),
        (f"{OVERRIDES}?format=api", "OPTIONS"),
        (f"{OVERRIDES}?format=api", "POST"),
    }


@pytest.mark.parametrize("method", ["GET", "OPTIONS"])
@pytest.mark.parametrize("path", [ANN, WEEK, OVERRIDES, f"{ANN}/sharing"])
def test_forms_carry_the_etag_of_their_resource(client, path, method):
    page = client.generic(method, path, headers={"Accept": BROWSER})

    assert get_precondition(page) == {"If-Match": client.get(path)["ETag"]}


def test_form_for_a_new_user_has_no_precondition(client):
    assert "data-precondition" not in submit(client.post, "/users", email="eve@example.org", name="Eve").text


def test_conflict_shows_the_stored_values_and_keeps_only_the_edited_ones(client):
    outdated = get_precondition(client.get(ANN, headers={"Accept": BROWSER}))
    client.patch(ANN, {"timezone": "Asia/Tokyo"}, format="json")

    page = submit(client.patch, ANN, outdated, name="Anna")

    assert page.status_code == 412
    assert re.findall("<dd>(.*?)</dd>", page.text) == ["Ann", "Asia/Tokyo"]
    assert re.findall('<input[^>]* value="(.*?)"', page.text) == ["Anna", "Asia/Tokyo"]
    assert f"If-Match: {outdated['If-Match']}" in html.unescape(page.text)  # or the curl command would overwrite
    assert get_precondition(page) == {"If-Match": client.get(ANN)["ETag"]}


def get_overwritten_values(page):
    """Return the stored text that is shown at each marked control, by its name."""
    marks = re.findall(r'name="(\w+)"(?:(?!name=").)*Overwrites what is stored now: ([^<]*)</', page.text, re.DOTALL)
    return {name: html.unescape(text) for name, text in marks}


def test_conflict_marks_the_edited_field_of_a_patch(client):
    outdated = get_precondition(client.get(ANN, headers={"Accept": BROWSER}))
    client.patch(ANN, {"name": MARKUP, "timezone": "Asia/Tokyo"}, format="json")

    page = submit(client.patch, ANN, outdated, name="Anna")

    assert get_overwritten_values(page) == {"name": MARKUP}
    assert get_overwritten_values(submit(client.patch, ANN, name="Anna", timezone="Mars")) == {}


@pytest.mark.parametrize(
    ("text", "marks"), [("Tue 9-17", {"intervals": "Fri 10:00-11:00"}), ("Fri 10:00-11:00\r\n", {})]
)
def test_conflict_marks_the_fields_of_a_put_that_differ(client, text, marks):
    outdated = get_precondition(client.get(WEEK, headers={"Accept": BROWSER}))
    client.put(WEEK, {"intervals": [{"day": "friday", "start": "10:00", "end": "11:00"}]}, format="json")

    page = submit(client.put, WEEK, outdated, intervals=text)

    assert (page.status_code, get_overwritten_values(page)) == (412, marks)
    assert "data-stored" not in page.text  # or the script would omit the unchanged fields


@pytest.mark.parametrize("name", ["name", "timezone"])
def test_emptied_field_of_a_user_is_an_error(client, name):
    page = submit(client.patch, ANN, **{name: ""})

    assert (page.status_code, get_marked_fields(page)) == (400, [name])


def test_list_of_users_shows_its_search_field(client):
    page = client.get("/users", headers={"Accept": BROWSER})

    assert re.search(r'<details class="well" open>((?!<details).)*name="search"', page.text, re.DOTALL)


def test_spaces_around_a_date_are_ignored(client):
    submit(client.post, OVERRIDES, **{"from": " 2030-02-28", "to": "2030-03-01 ", "intervals": ""})

    overrides = client.get(OVERRIDES).json()["overrides"]
    assert [override["date"] for override in overrides] == ["2030-02-28", "2030-03-01"]


def test_bad_date_is_named_at_the_top_and_marked(client):
    page = submit(client.post, OVERRIDES, **{"from": "2030-02-31", "to": "2030-03-01", "intervals": ""})

    assert "from: Write a valid date as year-month-day" in get_banner(page)
    assert get_marked_fields(page) == ["from"]


def test_taken_email_is_marked_and_links_to_its_user(client):
    page = submit(client.post, "/users", email="Ann@Example.org", name="Another")

    assert (page.status_code, get_marked_fields(page)) == (409, ["email"])
    assert "There is already a user" in get_banner(page)
    assert f'href="{ANN}"' in get_banner(page)


def test_successful_change_is_confirmed_at_the_top(client):
    assert "Created." in get_banner(submit(client.post, "/users", email="eve@example.org", name="Eve"))
    assert "Saved." in get_banner(submit(client.patch, ANN, name="Anna"))
    assert "Deleted." in get_banner(submit(client.delete, ANN))
    assert 'role="status"' not in submit(client.post, "/users/availability/query", emails="eve@example.org").text


@pytest.mark.parametrize(
    ("fields", "dates"),
    [
        ({"to": "", "days": ""}, ["2030-01-07"]),
        ({"to": "2030-01-13", "days": "Mon"}, ["2030-01-07"]),
        ({"to": "2030-01-13", "days": "Tue-Wed,\r\nsunday"}, ["2030-01-08", "2030-01-09", "2030-01-13"]),
    ],
)
def test_form_for_overrides_reads_what_the_box_for_a_week_does(client, fields, dates):
    assert submit(client.post, OVERRIDES, **{"from": "2030-01-07", "intervals": "Off", **fields}).status_code == 200

    assert [(item["date"], item["intervals"]) for item in client.get(OVERRIDES).json()["overrides"]] == [
        (day, []) for day in dates
    ]


@pytest.mark.parametrize(
    ("name", "text"), [("days", "Funday"), ("days", "Mon 9-12"), ("days", "Mon off"), ("intervals", "off, 9-12")]
)
def test_form_for_overrides_rejects_what_it_would_ignore(client, name, text):
    page = submit(client.post, OVERRIDES, **{"from": "2030-01-07", "to": "2030-01-13", "intervals": "", name: text})

    assert (page.status_code, get_marked_fields(page)) == (400, [name])


@pytest.mark.parametrize("last", [{"to": "2030-01-12"}, {}])
def test_days_that_match_no_date_are_rejected(client, last):
    body = {"from": "2030-01-08", **last, "days": ["sunday", "monday"], "intervals": []}

    assert get_field_errors(client.post(OVERRIDES, body, format="json")) == [("days", "no_dates")]


def test_search_without_a_match_says_so_at_the_top(client):
    assert "Nothing found" in get_banner(client.get("/users?search=zoe", headers={"Accept": BROWSER}))
    assert 'role="status"' not in client.get("/users?search=ann", headers={"Accept": BROWSER}).text


def test_banner_of_a_rejected_form_links_to_that_form(client):
    page = submit(client.put, WEEK, intervals="Funday 9-17")

    assert 'href="#put"' in get_banner(page)
    assert 'id="put"' in page.text
    assert "href" not in get_banner(client.get("/users?limit=x", headers={"Accept": BROWSER}))
    assert "href" not in get_banner(submit(client.put, "/users/eve@example.org/availability", intervals=""))
