"""The link of an event opens it, whatever other credentials a browser or an API client sends."""

from typing import Any

import django_redis
import pytest
import requests

from common.api import authentication
from tests.support.access.tokens import ANN, BOB, APIRequest, CreateToken, auth_headers
from tests.support.api.problems import assert_problem
from tests.support.system.servers import Service
from user_service.access.authentication import authenticate_token
from user_service.access.services.tokens import start_session
from user_service.contrib.meetings import store as event_store
from user_service.contrib.meetings.identifiers import generate_key
from user_service.contrib.meetings.permissions import Credentials
from user_service.store import keys

LUNCH = {"title": "Lunch", "timezone": "UTC", "dates": ["2030-01-07"], "start": "10:00", "end": "11:00"}
QUERY_PATHS = {
    "user-service": ("/events/query", ()),
    "availability-service": ("/availability/common", ("/availability/common", "/availability/heatmap")),
    "suggestion-service": ("/suggestions", ("/suggestions",)),
}


@pytest.fixture
def lunch(api_request: APIRequest, ann: str) -> str:
    """The id of an event, which Ann answers with her availability."""
    event = str(api_request("POST", "/events", ann, LUNCH).json()["id"])
    assert api_request("PUT", f"/events/{event}/people/Nick", ann, {"email": ANN}).status_code == 201
    return event


@pytest.fixture
def expired_session(ann: str, create_token: CreateToken, api_request: APIRequest) -> str:
    """The cookie of a session whose token has been revoked."""
    token = create_token(ANN)
    caller = authenticate_token(token)
    session = start_session(caller, token).secret
    assert api_request("DELETE", f"/tokens/{caller.token_id}", ann).status_code == 204
    assert api_request("GET", "/me", session).status_code == 401
    return session


@pytest.mark.parametrize("service", QUERY_PATHS)
def test_expired_session_does_not_block_a_public_link(
    service: str, lunch: str, expired_session: str, system: dict[str, Service]
) -> None:
    url, cookies = system[service].url, {authentication.SESSION_COOKIE: expired_session}
    posted, read = QUERY_PATHS[service]

    for path in read or (f"/events/{lunch}", f"/event/{lunch}"):
        response = requests.get(url + path, {"event": lunch} if read else {}, cookies=cookies, timeout=30)
        assert response.status_code == 200, response.text
    # A session is not accepted from another site. It is not needed either.
    for headers in ({}, {"Sec-Fetch-Site": "same-origin"}, {"Origin": "https://other.example"}):
        response = requests.post(url + posted, json={"event": lunch}, cookies=cookies, headers=headers, timeout=30)
        assert response.status_code == 200, response.text


@pytest.mark.parametrize("service", QUERY_PATHS)
def test_key_of_an_event_does_not_turn_a_mistake_into_a_401(
    service: str, lunch: str, system: dict[str, Service]
) -> None:
    url, (posted, read) = system[service].url, QUERY_PATHS[service]
    key = auth_headers(generate_key())

    assert requests.post(url + posted, json={"event": lunch}, headers=key, timeout=30).status_code == 200
    for body, status in (({"event": lunch, "start": "never"}, 400), ({"event": "0" * 16}, 404)):
        assert_problem(requests.post(url + posted, json=body, headers=key, timeout=30), status)
        for path in read:
            assert_problem(requests.get(url + path, body, headers=key, timeout=30), status)
    for path in read:
        assert_problem(requests.get(url + path, {"attendees": ANN}, headers=key, timeout=30), 401)


def test_key_of_an_event_does_not_turn_a_wrong_path_into_a_401(lunch: str, api_request: APIRequest) -> None:
    key = generate_key()

    assert_problem(api_request("GET", f"/events/{lunch}/peple/Ben", key), 404, code="not-found")
    assert_problem(api_request("POST", f"/events/{lunch}", key, {}), 405)
    assert_problem(api_request("GET", f"/events/{lunch[:-1]}"), 404)
    assert_problem(api_request("GET", "/user", key), 401)


def test_expired_session_does_not_count_against_the_users_rate_limit(
    expired_session: str, api_request: APIRequest
) -> None:
    redis = django_redis.get_redis_connection()
    redis.delete(keys.rate_limit(ANN))

    assert_problem(api_request("GET", "/me", expired_session), 401)

    assert not redis.exists(keys.rate_limit(ANN))


def test_revoked_token_does_not_count_against_the_users_rate_limit(
    ann: str, create_token: CreateToken, api_request: APIRequest
) -> None:
    """Also if revoking it was interrupted, so that its record is still there."""
    redis, token = django_redis.get_redis_connection(), create_token(ANN)
    redis.hdel(keys.token_index(ANN), authenticate_token(token).token_id)
    redis.delete(keys.rate_limit(ANN))

    assert_problem(api_request("GET", "/me", token), 401)

    assert not redis.exists(keys.rate_limit(ANN))


def test_answers_belong_to_the_user_and_not_to_the_email(
    lunch: str, ann: str, root: str, api_request: APIRequest, create_user: Any, create_token: CreateToken
) -> None:
    path = f"/events/{lunch}/people/Nick"
    key = api_request("POST", "/events", ann, LUNCH).json()["key"]
    assert api_request("GET", path, ann).json()["email"] == ANN
    assert api_request("DELETE", f"/users/{ANN}", root).status_code == 204
    create_user(ANN, name="Another Ann")
    later = create_token(ANN)

    assert [api_request(method, path, later).status_code for method in ("GET", "DELETE")] == [404, 404]
    assert api_request("GET", path, key).status_code == 404
    assert api_request("GET", f"/events/{lunch}").json()["people"] == []
    assert api_request("PUT", path, later, {"intervals": []}).status_code == 201  # the name is free


def test_next_owner_of_an_email_is_not_the_participant_in_an_event_that_was_already_loaded(
    lunch: str, ann: str, root: str, api_request: APIRequest, create_user: Any, create_token: CreateToken
) -> None:
    """The store hides deleted users, but an email can change hands between loading an event and checking access."""
    aggregate = event_store.get(lunch)
    [participant] = aggregate.participants.values()
    assert Credentials(caller=authenticate_token(ann)).is_participant(participant)

    assert api_request("DELETE", f"/users/{ANN}", root).status_code == 204
    create_user(ANN, name="Another Ann")
    next_owner = Credentials(caller=authenticate_token(create_token(ANN)))

    assert not next_owner.is_participant(participant)
    assert next_owner.get_own_participant(aggregate) is None


def test_organizer_cannot_read_the_email_of_a_deleted_user(
    ann: str, bob: str, root: str, api_request: APIRequest, create_user: Any
) -> None:
    event = api_request("POST", "/events", bob, LUNCH).json()
    path = f"/events/{event['id']}/people/Nick"
    assert api_request("PUT", path, ann, {"email": ANN}).status_code == 201
    assert api_request("GET", path, event["key"]).json()["email"] == ANN

    assert api_request("DELETE", f"/users/{ANN}", root).status_code == 204
    for _ in range(2):
        gone = api_request("GET", path, event["key"])
        assert gone.status_code == 404
        assert ANN not in gone.text
        create_user(ANN, name="Another Ann")
        api_request("DELETE", f"/users/{ANN}", root)


def test_organizer_cannot_reveal_more_availability_by_renewing_a_users_key(
    ann: str, bob: str, api_request: APIRequest, system: dict[str, Service]
) -> None:
    event = api_request("POST", "/events", bob, LUNCH).json()
    path = f"/events/{event['id']}"
    assert api_request("PUT", f"{path}/people/Nick", ann, {"email": ANN}).status_code == 201
    assert api_request("PATCH", path, event["key"], {"start": "09:00"}).json()["people"][0]["unconfirmed"]
    stolen = api_request("POST", f"{path}/people/Nick/key", event["key"]).json()["key"]

    page = f"{system['user-service'].url}/event/{event['id']}"
    for key in (event["key"], stolen):
        with requests.Session() as browser:
            browser.cookies["w2meet_event"] = key
            token = browser.get(page, timeout=30).text.partition('name="csrfmiddlewaretoken" value="')[2][:64]
            form = {"csrfmiddlewaretoken": token, "name": "Nick", "before": "Nick", "timezone": "UTC"}
            saved = browser.post(f"{page}?person=Nick", form, timeout=30, allow_redirects=False)
            assert saved.status_code in (302, 303), saved.text
        assert_problem(api_request("PUT", f"{path}/people/Nick", key, {"email": ANN}), 403)

    assert api_request("GET", path).json()["people"][0]["unconfirmed"]
    assert api_request("PUT", f"{path}/people/Nick", ann, {"email": ANN}).status_code == 200
    assert not api_request("GET", path).json()["people"][0]["unconfirmed"]


FORMATS = [
    ("user-service", "/events/{event}", ("json", "api", "ics")),
    ("user-service", "/event/{event}", ("",)),
    ("availability-service", "/availability/common?event={event}", ("json", "api")),
    ("availability-service", "/availability/common?encoding=compact&event={event}", ("json",)),
    ("availability-service", "/availability/heatmap?event={event}", ("json", "api", "svg", "html")),
    ("suggestion-service", "/suggestions?event={event}", ("json", "api", "ics")),
    ("suggestion-service", "/suggestions?min_attendees=1&event={event}", ("json", "api", "ics")),
]


def test_every_format_shows_the_name_that_a_user_chose(
    lunch: str, create_user: Any, create_token: CreateToken, api_request: APIRequest, system: dict[str, Service]
) -> None:
    """Zoe has time, and Nick has none: a result names them as free, missing or blocking."""
    create_user("zoe@example.org", name="Zoe Zander", timezone="Asia/Tokyo")
    user = create_token("zoe@example.org")
    assert api_request("PUT", f"/events/{lunch}/people/Kit", user, {"email": "zoe@example.org"}).status_code == 201

    texts = []
    for service, path, formats in FORMATS:
        for format_name in formats:
            url = f"{system[service].url}{path.format(event=lunch)}"
            response = requests.get(
                f"{url}{'&' if '?' in url else '?'}format={format_name}" if format_name else url, timeout=30
            )
            assert response.status_code == 200, (url, response.text)
            texts.append(response.text)
    segments = f"{system['availability-service'].url}/availability/segments"
    texts.append(requests.post(segments, json={"event": lunch}, timeout=30).text)

    shown = "\n".join(texts)
    assert "Kit" in shown
    assert "zoe@" not in shown
    assert "Zander" not in shown


def test_answer_form_does_not_reveal_who_has_an_account(lunch: str, bob: str, system: dict[str, Service]) -> None:
    page = f"{system['user-service'].url}/event/{lunch}"
    shown = set()
    for email in (BOB, "nobody@example.org"):
        with requests.Session() as browser:
            token = browser.get(page, timeout=30).text.partition('name="csrfmiddlewaretoken" value="')[2][:64]
            form = {"csrfmiddlewaretoken": token, "week": email, "timezone": "UTC"}
            rejected = browser.post(page, form, timeout=30, allow_redirects=False)
        shown.add((rejected.status_code, rejected.text.replace(email, "").replace(token, "")))

    assert [status for status, _ in shown] == [403]


def test_schema_marks_the_endpoints_that_need_no_token(system: dict[str, Service]) -> None:
    def read(service: str, path: str, method: str) -> Any:
        schema = requests.get(f"{system[service].url}/schema", {"format": "json"}, timeout=30).json()
        return schema["paths"][path][method].get("security", [])

    assert read("user-service", "/users", "get") == [{"token": []}]
    assert read("user-service", "/events/{event_id}", "get") == [{"token": []}, {}]
    for service, (_, paths) in QUERY_PATHS.items():
        for path in paths:
            assert read(service, path, "get") == read(service, path, "post") == [{"token": []}, {}]
    assert read("availability-service", "/availability/segments", "post") == [{"token": []}, {}]
