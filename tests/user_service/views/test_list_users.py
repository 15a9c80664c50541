"""GET /users."""

import base64
import json
import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from itertools import count, islice
from urllib.parse import urlencode

import pytest
from rest_framework.test import APIClient

from common.server import concurrency
from tests.support.api.problems import get_field_errors
from tests.support.api.threads import call_concurrently
from tests.support.system.commands import call
from tests.support.users.user_data import UNUSUAL_EMAILS
from tests.support.users.user_requests import CreateUser
from user_service.store import keys, users


def pages(client: APIClient, first: str) -> Iterator[list[str]]:
    """Yield the emails of each page, starting at a URL."""
    address: str | None = first
    while address:
        response = client.get(address)
        assert response.status_code == 200, response.content
        page = response.json()
        yield [user["email"] for user in page["results"]]
        address = page["next"]


def list_all_emails(client: APIClient, first: str) -> list[str]:
    """Return all emails, page by page."""
    return [email for page in pages(client, first) for email in page]


def test_users_are_ordered_by_email(client: APIClient, create_user: CreateUser) -> None:
    created = {email: create_user(email) for email in ("carl@example.org", "ann@example.org", "bob@example.org")}

    assert client.get("/users").json() == {"results": [created[email] for email in sorted(created)], "next": None}


def test_empty_store_has_an_empty_list(client: APIClient) -> None:
    assert client.get("/users").json() == {"results": [], "next": None}


def test_next_leads_to_the_next_page(client: APIClient, create_user: CreateUser) -> None:
    for letter in "abcde":
        create_user(f"{letter}@example.org")

    first = client.get("/users?limit=2").json()
    second = client.get(first["next"]).json()
    last = client.get(second["next"]).json()

    assert first["next"].startswith("http://testserver/users?")
    assert [[user["email"][0] for user in page["results"]] for page in (first, second, last)] == [
        ["a", "b"],
        ["c", "d"],
        ["e"],
    ]
    assert last["next"] is None


def test_next_keeps_the_query_and_replaces_its_cursor(client: APIClient, create_user: CreateUser) -> None:
    for letter in "abc":
        create_user(f"{letter}@example.org")

    first = client.get("/users?format=json&limit=1").json()
    second = client.get(first["next"]).json()

    assert re.fullmatch(r"http://testserver/users\?format=json&limit=1&cursor=[^&]+", second["next"])


@pytest.mark.parametrize("limit", [1, 2, 3, 4, 5, 6, 7, 1000])
def test_pages_of_any_size_list_each_user_once(client: APIClient, create_user: CreateUser, limit: int) -> None:
    emails = sorted(create_user(f"{number}@example.org")["email"] for number in range(6))

    listed = list(pages(client, f"/users?limit={limit}"))

    assert [email for page in listed for email in page] == emails
    assert all(len(page) == limit for page in listed[:-1])
    assert listed[-1]


def test_page_has_100_users_by_default(client: APIClient, create_user: CreateUser) -> None:
    for number in range(101):
        create_user(f"{number}@example.org")

    assert list(map(len, pages(client, "/users"))) == [100, 1]


def test_unusual_emails_are_ordered_by_code_point(client: APIClient, create_user: CreateUser) -> None:
    for email in UNUSUAL_EMAILS:
        create_user(email)

    assert list_all_emails(client, "/users?limit=1") == sorted(UNUSUAL_EMAILS)


def test_changes_between_pages_neither_repeat_nor_skip_users(client: APIClient, create_user: CreateUser) -> None:
    staying = [create_user(f"{number}@example.org")["email"] for number in range(10, 40)]

    def create_and_delete() -> list[str]:
        churner = APIClient()
        for number in range(10, 40):
            email = f"{number}-guest@example.org"
            assert churner.post("/users", {"email": email, "name": "Guest"}, format="json").status_code == 201
            assert churner.delete(f"/users/{email}").status_code == 204
        return []

    listings = call_concurrently(
        [create_and_delete, *[lambda: list_all_emails(APIClient(), "/users?limit=2") for _ in range(3)]]
    )

    for listed in listings[1:]:
        assert [email for email in listed if "guest" not in email] == staying
        assert listed == sorted(set(listed))


def test_new_users_before_the_cursor_do_not_shift_the_pages(client: APIClient, create_user: CreateUser) -> None:
    for letter in "bcd":
        create_user(f"{letter}@example.org")
    next_url = client.get("/users?limit=1").json()["next"]

    create_user("a@example.org")
    assert client.delete("/users/b@example.org").status_code == 204

    assert list_all_emails(client, next_url) == ["c@example.org", "d@example.org"]


def test_page_takes_two_round_trips_to_redis(
    client: APIClient, create_user: CreateUser, redis_commands: Callable[[], list[tuple[str, str]]]
) -> None:
    for number in range(30):
        create_user(f"{number:02}@example.org")
    next_url = client.get("/users?limit=10").json()["next"]
    redis_commands()

    assert len(client.get(next_url).json()["results"]) == 10

    calls = redis_commands()
    *indices, records = [command for _, command in calls]
    assert sorted(indices) == [f"ZRANGE users:{tag} (09@example.org + BYLEX LIMIT 0 8" for tag in keys.TAGS]
    assert re.fullmatch(r"MGET( user:\{\d\d\}:\d\d@example\.org){11}", records)


@pytest.mark.parametrize("limit", ["0", "-1", "1001", "ten", "1.0", "1e2", "0x10", "", "٣", "9" * 20, "9" * 5000])
def test_limit_is_1_to_1000(client: APIClient, limit: str) -> None:
    assert [field for field, _ in get_field_errors(client.get("/users", {"limit": limit}))] == ["limit"]


@pytest.mark.parametrize(
    "cursor", ["", "!", "ann@example.org", "YQ", "YQ=", "=", "a b", "ü", base64.b64encode(b"\xff").decode(), "AA=="]
)
def test_invalid_cursor_returns_400(client: APIClient, cursor: str) -> None:
    assert [field for field, _ in get_field_errors(client.get("/users", {"cursor": cursor}))] == ["cursor"]


@pytest.mark.parametrize("after", ["\x7f", "[", "(", "+", "-", "~" * 10_000, "\N{SNOWMAN}"])
def test_any_valid_cursor_starts_a_page(client: APIClient, create_user: CreateUser, after: str) -> None:
    create_user("m@example.org")

    response = client.get("/users", {"cursor": base64.urlsafe_b64encode(after.encode()).decode()})

    assert [user["email"] for user in response.json()["results"]] == ["m@example.org"] * (after < "m")


def test_all_errors_of_a_query_are_reported(client: APIClient) -> None:
    response = client.get("/users?limit=0&cursor=!&offset=10")

    assert get_field_errors(response) == [("cursor", "invalid"), ("limit", "min_value"), ("offset", "unknown")]


def emails_in_one_bucket(prefix: str, number: int) -> list[str]:
    candidates = (f"{prefix}{index:05}@example.org" for index in count())
    return list(islice((email for email in candidates if keys.bucket_tag(email) == keys.TAGS[0]), number))


@pytest.mark.parametrize("bucket_size", [7, 8, 9, 16, 17])
@pytest.mark.parametrize("limit", [7, 8, 9, 20])
@pytest.mark.parametrize("others", ["", "a", "z"], ids=["alone", "after-others", "before-others"])
def test_bucket_with_many_users_is_listed_completely(
    client: APIClient, bucket_size: int, limit: int, others: str
) -> None:
    """For pages of these sizes, the store reads 8 emails from each bucket at a time."""
    emails = emails_in_one_bucket("m", bucket_size)
    if others:
        emails += [f"{others}{number}@example.org" for number in range(15)]
    for email in emails:
        users.create(email=email, name="Test")
    emails.sort()

    expected = [emails[start : start + limit] for start in range(0, len(emails), limit)]
    assert list(pages(client, f"/users?limit={limit}")) == expected


@pytest.mark.parametrize(
    ("search", "found"),
    [
        ("MÜLLER", ["ida@example.org", "zoe@example.com"]),
        (" mu\u0308ller ", ["ida@example.org", "zoe@example.com"]),
        ("example.com", ["zoe@example.com"]),
        ("*", []),
    ],
)
def test_search_finds_the_same_users_as_the_command(client, create_user, search, found):
    create_user("bob@example.org", name="Bob")
    create_user("ida@example.org", name="Ida Müller")
    create_user("zoe@example.com", name="Zoe Müller")

    assert list_all_emails(client, f"/users?{urlencode({'search': search, 'limit': 1})}") == found
    listed = json.loads(call("list_users", "--search", search, "--json").out)
    assert [user["email"] for user in listed["results"]] == found


@pytest.mark.parametrize("search", ["", " ", "x" * 300, "a\x00"], ids=["empty", "blank", "long", "null"])
def test_invalid_search_is_rejected(client, search):
    [(field, code)] = get_field_errors(client.get("/users", {"search": search}))

    assert field == "search"
    assert code != "unknown"


def test_search_waits_for_other_large_queries(client, monkeypatch):
    monkeypatch.setattr(concurrency, "PERMIT_TIMEOUT_SECONDS", 0.01)
    with ExitStack() as large_queries:
        for _ in range(concurrency.MAX_HEAVY_REQUESTS):
            large_queries.enter_context(concurrency.permits.semaphore)

        assert client.get("/users?search=ann").status_code == 503
        assert client.get("/users").status_code == 200

    assert client.get("/users?search=ann").status_code == 200
