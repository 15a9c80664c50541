"""The sharing rule on the page My week."""

import html
import re
from typing import Any

import django_redis
import pytest
from django.test import Client

from tests.support.access.tokens import ANN, BOB, APIRequest

OWN_ORIGIN = "http://testserver"
WEEK = f"/week/{ANN}"


@pytest.fixture
def visitor(ann: str) -> Client:
    """A browser without scripts in which Ann has logged in."""
    visitor = Client(enforce_csrf_checks=True)
    submit(visitor, "/login", token=ann)
    return visitor


def get_form_data(page: Any) -> dict[str, Any]:
    """Return what the form of a page would send, without the hours."""
    text = page.content.decode()
    fields = re.findall(r'<input type="(?:hidden|text)" name="(\w+)"[^>]*? value="([^"]*)"', text)
    fields += re.findall(r'<input type="radio" name="(\w+)" value="(\w+)"[^>]*? checked', text)
    fields += re.findall(r'<textarea name="(\w+)"[^>]*>\n([^<]*)</textarea>', text)
    return {name: html.unescape(value) for name, value in fields} | {"timezone": "UTC"}


def submit(visitor: Client, path: str, **changes: Any) -> Any:
    """Submit the form of a page as a browser does."""
    return visitor.post(path, get_form_data(visitor.get(path)) | changes, headers={"Origin": OWN_ORIGIN})


def fetch_sharing(visitor: Client) -> Any:
    """Return Ann's sharing rule from the API."""
    return visitor.get(f"/users/{ANN}/sharing").json()


def test_rule_is_saved_together_with_the_week(visitor: Client) -> None:
    shown = get_form_data(visitor.get(WEEK))
    assert (shown["rule"], shown["people"]) == ("everyone", "")

    people = f'"Builder, Bob" <{BOB.upper()}>, cyd@example.org\nmailto:dan@example.org'
    saved = submit(visitor, WEEK, rule="list", people=people, hours=["6.8"])

    assert (saved.status_code, saved["Location"]) == (302, f"{WEEK}#saved")
    listed = [BOB, "cyd@example.org", "dan@example.org"]
    assert fetch_sharing(visitor) == {"rule": "list", "people": listed}
    (interval,) = visitor.get(f"/users/{ANN}/availability").json()["intervals"]
    assert interval == {"day": "sunday", "start": "08:00", "end": "09:00"}
    page = visitor.get(WEEK)
    assert (get_form_data(page)["rule"], get_form_data(page)["people"].split()) == ("list", listed)
    assert "Who can see when I’m free <b>Only these people</b>" in page.content.decode()


def test_saved_rule_applies(visitor: Client, bob: str, api_request: APIRequest) -> None:
    for rule, people, status in (("nobody", BOB, 404), ("list", "", 404), ("list", BOB, 200), ("everyone", "", 200)):
        assert submit(visitor, WEEK, rule=rule, people=people).status_code == 302

        assert api_request("GET", f"/users/{ANN}/availability", bob).status_code == status


@pytest.mark.parametrize(
    ("people", "message"),
    [
        ("bob@example.org, carl", "“carl” is not an email address."),
        (" ".join(f"p{number}@example.org" for number in range(101)), "no more than 100"),
    ],
)
def test_error_appears_at_its_field_and_nothing_is_saved(people: str, message: str, visitor: Client) -> None:
    response = submit(visitor, WEEK, rule="list", people=people, name="Changed")

    assert response.status_code == 400
    page = response.content.decode()
    assert message in re.findall(r'id="id_people_error">(.*?)</ul>', page, re.DOTALL)[0]
    assert re.search(r"<details[^>]* open>\s*<summary><span>Who can see", page)
    assert re.search(r'<textarea name="people"[^>]*autofocus', page)
    assert (get_form_data(response)["rule"], get_form_data(response)["people"]) == ("list", people)
    assert fetch_sharing(visitor) == {"rule": "everyone", "people": []}
    assert visitor.get(f"/users/{ANN}").json()["name"] == "Ann"


def test_unchanged_rule_follows_the_setting(visitor: Client, settings: Any) -> None:
    assert submit(visitor, WEEK, name="Anna").status_code == 302
    settings.SHARING = "nobody"
    assert fetch_sharing(visitor)["rule"] == "nobody"

    settings.SHARING = "everyone"
    assert submit(visitor, WEEK, rule="nobody").status_code == 302
    assert submit(visitor, WEEK, rule="everyone").status_code == 302
    settings.SHARING = "nobody"
    assert fetch_sharing(visitor)["rule"] == "everyone"


def test_conflict_shows_both_rules(ann: str, visitor: Client, api_request: APIRequest) -> None:
    form = get_form_data(visitor.get(WEEK))
    api_request("PUT", f"/users/{ANN}/sharing", ann, {"rule": "list", "people": [BOB]})

    stale = visitor.post(WEEK, form | {"rule": "nobody"}, headers={"Origin": OWN_ORIGIN})

    assert stale.status_code == 412
    rows = re.findall(r"<th scope=\"row\">(.*?)</th><td>(.*?)</td><td>(.*?)</td>", stale.content.decode())
    assert rows[-1] == ("Who can see it ≠", f"Only these people: {BOB}", "Nobody")
    assert visitor.post(WEEK, get_form_data(stale), headers={"Origin": OWN_ORIGIN}).status_code == 302
    assert fetch_sharing(visitor)["rule"] == "nobody"


@pytest.mark.parametrize("shown", [None, {"rule": "everyone"}, {"rule": "list", "people": [BOB, "cyd@example.org"]}])
def test_keep_mine_leaves_a_rule_that_she_did_not_touch(ann, visitor, api_request, shown):
    if shown:
        api_request("PUT", f"/users/{ANN}/sharing", ann, shown)
    form = get_form_data(visitor.get(WEEK))
    api_request("PUT", f"/users/{ANN}/sharing", ann, {"rule": "nobody"})

    stale = visitor.post(WEEK, form | {"hours": "6.8"}, headers={"Origin": OWN_ORIGIN})
    kept = visitor.post(WEEK, get_form_data(stale), headers={"Origin": OWN_ORIGIN})

    assert (stale.status_code, kept.status_code) == (412, 302)
    assert fetch_sharing(visitor)["rule"] == "nobody"
    assert "Who can see it</th><td>Nobody</td><td>Nobody</td>" in stale.text
    assert [each["day"] for each in visitor.get(f"/users/{ANN}/availability").json()["intervals"]] == ["sunday"]


@pytest.mark.parametrize("newer", [{"rule": "everyone"}, {"rule": "list", "people": [BOB, "cyd@example.org"]}])
@pytest.mark.parametrize("shown", [{"rule": "nobody", "people": []}, {"rule": "list", "people": [BOB]}])
def test_keep_mine_stores_an_untouched_rule_that_is_narrower(ann, visitor, api_request, shown, newer):
    api_request("PUT", f"/users/{ANN}/sharing", ann, shown)
    form = get_form_data(visitor.get(WEEK))
    api_request("PUT", f"/users/{ANN}/sharing", ann, newer)

    stale = visitor.post(WEEK, form | {"hours": "6.8"}, headers={"Origin": OWN_ORIGIN})
    visitor.post(WEEK, get_form_data(stale), headers={"Origin": OWN_ORIGIN})

    assert "Who can see it ≠" in stale.text
    assert fetch_sharing(visitor) == shown


def test_keep_mine_lists_nobody_again_whom_she_has_removed(ann, visitor, api_request):
    api_request("PUT", f"/users/{ANN}/sharing", ann, {"rule": "list", "people": [BOB, "cyd@example.org"]})
    form = get_form_data(visitor.get(WEEK))
    api_request("PUT", f"/users/{ANN}/sharing", ann, {"rule": "list", "people": [BOB]})

    stale = visitor.post(WEEK, form | {"hours": "6.8"}, headers={"Origin": OWN_ORIGIN})

    assert visitor.post(WEEK, get_form_data(stale), headers={"Origin": OWN_ORIGIN}).status_code == 302
    assert fetch_sharing(visitor)["people"] == [BOB]


def test_keep_mine_that_redis_rejects_names_no_rule(ann, visitor, api_request):
    form = get_form_data(visitor.get(WEEK))
    api_request("PATCH", f"/users/{ANN}", ann, {"name": "Anna"})
    stale = visitor.post(WEEK, form | {"hours": "6.8"}, headers={"Origin": OWN_ORIGIN})

    redis = django_redis.get_redis_connection()
    redis.config_set("min-replicas-to-write", 1)
    try:
        failed = visitor.post(WEEK, get_form_data(stale), headers={"Origin": OWN_ORIGIN})
    finally:
        redis.config_set("min-replicas-to-write", 0)

    assert failed.status_code == 503
    assert re.findall("Who can see when I’m free <b[^>]*>(.*?)</b>", failed.text) == [""]
    assert visitor.post(WEEK, get_form_data(failed), headers={"Origin": OWN_ORIGIN}).status_code == 302
    assert fetch_sharing(visitor)["rule"] == "everyone"


def test_form_without_sharing_fields_keeps_the_rule(visitor: Client) -> None:
    submit(visitor, WEEK, rule="list", people=BOB)
    form = get_form_data(visitor.get(WEEK))
    for name in ("rule", "people", "is_default"):
        del form[name]

    assert visitor.post(WEEK, form, headers={"Origin": OWN_ORIGIN}).status_code == 302
    assert fetch_sharing(visitor) == {"rule": "list", "people": [BOB]}


@pytest.mark.usefixtures("ann")
def test_open_access_hides_the_rule(settings: Any) -> None:
    settings.IS_OPEN = True
    page = Client().get(WEEK).content.decode()

    assert 'name="hours"' in page
    assert "Who can see" not in page
    assert 'name="rule"' not in page
