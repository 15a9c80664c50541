"""ETag, If-Match and If-None-Match (RFC 9110, section 13) of a user and of a user's week."""

import json
from functools import partial
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.problems import assert_problem
from tests.support.api.threads import call_concurrently
from tests.support.users.user_data import NEVER, grid, interval

ANN = "/users/ann@example.org"
WEEK = f"{ANN}/availability"
CHANGES = [("patch", ANN, {"name": "Ann B."}), ("put", WEEK, {"grid": NEVER}), ("delete", ANN, None)]
ids = [method for method, _, _ in CHANGES]


# How compressing proxies alter an ETag: nginx, Apache, Caddy.
COMPRESSED = ["W/{}", "{-gzip}", "{-br}", "{-zstd}"]


def format_header(template: str, etag: str) -> str:
    """Replace `{}` by an ETag. Any text between the braces is appended to it."""
    return template.replace("{", etag[:-1]).replace("}", '"')


def build_cases(template: str, *others: str) -> list[Any]:
    """Combine every change with the first header template, and one change with the other templates."""
    return [*((change, template) for change in CHANGES), *((CHANGES[0], other) for other in others)]


def send(client: APIClient, change: tuple[str, str, Any], if_match: str) -> Any:
    method, path, body = change
    return client.generic(
        method.upper(),
        path,
        "" if body is None else json.dumps(body),
        content_type="application/json",
        HTTP_IF_MATCH=if_match,
    )


def get_user_and_week(client: APIClient) -> Any:
    return client.get(ANN).json(), client.get(WEEK).json()


@pytest.mark.parametrize(
    ("change", "template"), build_cases("{}", "*", ' "other" ,{}', '{}, W/"other"', "  {}  ", *COMPRESSED)
)
def test_matching_if_match_allows_the_change(
    client: APIClient, ann: dict[str, Any], change: tuple[str, str, Any], template: str
) -> None:
    etag = client.get(change[1])["ETag"]

    response = send(client, change, format_header(template, etag))

    assert response.status_code in (200, 204)


@pytest.mark.parametrize(
    ("change", "template"),
    build_cases(
        '"stale"', 'W/"stale"', '"stale-gzip"', "{-open}", "garbage", "", '"', "{}x", "*,*", '"*"', '"a", "b"', "\xff"
    ),
)
def test_stale_or_invalid_if_match_returns_412(
    client: APIClient, ann: dict[str, Any], change: tuple[str, str, Any], template: str
) -> None:
    before = get_user_and_week(client)
    etag = client.get(change[1])["ETag"]
    bare = etag.strip('"')

    response = send(client, change, format_header(template.replace("{}x", f"{bare}x"), etag))

    assert_problem(response, 412, code="precondition-failed")
    assert get_user_and_week(client) == before


@pytest.mark.parametrize("change", CHANGES, ids=ids)
def test_another_change_makes_the_etag_stale(
    client: APIClient, ann: dict[str, Any], change: tuple[str, str, Any]
) -> None:
    etag = client.get(change[1])["ETag"]
    assert client.patch(ANN, {"timezone": "UTC"}, format="json").status_code == 200
    before = get_user_and_week(client)

    assert_problem(send(client, change, etag), 412, code="precondition-failed")

    assert get_user_and_week(client) == before


@pytest.mark.parametrize("change", CHANGES, ids=ids)
@pytest.mark.parametrize("if_match", ["*", '"any"'])
def test_unknown_users_return_404_with_any_if_match(
    client: APIClient, change: tuple[str, str, Any], if_match: str
) -> None:
    assert_problem(send(client, change, if_match), 404, code="unknown-user")


@pytest.mark.parametrize(("change", "template"), build_cases("{}", "*", '"other", {}', *COMPRESSED))
def test_matching_if_none_match_returns_412(
    client: APIClient, ann: dict[str, Any], change: tuple[str, str, Any], template: str
) -> None:
    method, path, body = change
    before = get_user_and_week(client)
    etag = client.get(path)["ETag"]
    headers = {"If-None-Match": format_header(template, etag)}

    assert_problem(getattr(client, method)(path, body, format="json", headers=headers), 412, code="precondition-failed")

    assert get_user_and_week(client) == before


@pytest.mark.parametrize("change", CHANGES, ids=ids)
def test_another_if_none_match_allows_the_change(
    client: APIClient, ann: dict[str, Any], change: tuple[str, str, Any]
) -> None:
    method, path, body = change

    response = getattr(client, method)(path, body, format="json", headers={"If-None-Match": '"other"'})

    assert response.status_code in (200, 204)


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("patch", ANN, {}),
        ("patch", ANN, {"name": "Ann"}),
        ("put", WEEK, {"intervals": [interval("monday", "09:00", "12:00")]}),
    ],
)
def test_no_op_keeps_the_etag_and_updated_at(
    client: APIClient, ann: dict[str, Any], method: str, path: str, body: dict[str, Any]
) -> None:
    etag = client.get(path)["ETag"]

    response = getattr(client, method)(path, body, format="json")

    assert (response.status_code, response["ETag"]) == (200, etag)
    assert client.get(ANN).json() == ann


def test_new_name_keeps_the_etag_of_the_week(client: APIClient, ann: dict[str, Any]) -> None:
    etag = client.get(WEEK)["ETag"]

    assert client.patch(ANN, {"name": "Ann B."}, format="json").status_code == 200

    assert client.get(WEEK)["ETag"] == etag
    assert send(client, CHANGES[1], etag).status_code == 200


@pytest.mark.parametrize("change", [{"timezone": "UTC"}, {"timezone": "Europe/Paris"}])
def test_new_time_zone_changes_the_etag_of_the_week(
    client: APIClient, ann: dict[str, Any], change: dict[str, str]
) -> None:
    etag = client.get(WEEK)["ETag"]

    assert client.patch(ANN, change, format="json").status_code == 200

    assert client.get(WEEK)["ETag"] != etag


def test_same_week_has_the_same_etag(client: APIClient, ann: dict[str, Any]) -> None:
    user, week = client.get(ANN)["ETag"], client.get(WEEK)
    never = client.put(WEEK, {"grid": NEVER}, format="json")

    assert never["ETag"] != week["ETag"]
    assert client.get(ANN)["ETag"] != user
    again = client.put(WEEK, {"grid": week.json()["grid"]}, format="json")
    assert again["ETag"] == week["ETag"]


def test_recreated_user_has_another_etag(client: APIClient, ann: dict[str, Any]) -> None:
    etag = client.get(ANN)["ETag"]
    assert client.delete(ANN).status_code == 204
    assert (
        client.post(
            "/users", {"email": "ann@example.org", "name": "Ann", "timezone": "Europe/Berlin"}, format="json"
        ).status_code
        == 201
    )

    assert client.get(ANN)["ETag"] != etag


@pytest.mark.parametrize("path", [ANN, WEEK])
@pytest.mark.parametrize("template", ["{}", "*", '"other", {}', *COMPRESSED])
def test_get_with_the_current_etag_returns_304(
    client: APIClient, ann: dict[str, Any], path: str, template: str
) -> None:
    etag = client.get(path)["ETag"]

    response = client.get(path, HTTP_IF_NONE_MATCH=format_header(template, etag))

    assert response.status_code == 304
    assert response.content == b""
    assert response["ETag"] == etag
    assert "Content-Length" not in response


@pytest.mark.parametrize("path", [ANN, WEEK])
@pytest.mark.parametrize("known", ['"other"', "garbage", "", '"*"'])
def test_get_with_another_etag_returns_200(client: APIClient, ann: dict[str, Any], path: str, known: str) -> None:
    assert client.get(path, HTTP_IF_NONE_MATCH=known).status_code == 200


def test_concurrent_changes_of_one_version_succeed_once(client: APIClient, ann: dict[str, Any]) -> None:
    etag = client.get(WEEK)["ETag"]

    def put(hour: int) -> tuple[int, int]:
        response = APIClient().put(WEEK, {"grid": grid((6, hour))}, format="json", HTTP_IF_MATCH=etag)
        return response.status_code, hour

    responses = call_concurrently([partial(put, hour) for hour in range(8)])

    assert sorted(status for status, _ in responses) == [200] + [412] * 7
    winner = next(hour for status, hour in responses if status == 200)
    assert client.get(WEEK).json()["grid"] == grid((6, winner))
