"""The command list_users."""

import json
from typing import Any

import pytest
from rest_framework.test import APIClient

from tests.support.api.stub_server import StubServer
from tests.support.system.certificates import NO_KEY_USAGE, create_private_ca
from tests.support.system.commands import call, run, run_on_terminal
from tests.support.system.servers import HOST, free_port
from user_service.store import users


@pytest.fixture
def bob(client: APIClient) -> None:
    assert client.post("/users", {"email": "bob@example.org", "name": "[red]Bob"}, format="json").status_code == 201


@pytest.mark.usefixtures("bob")
def test_pipe_gets_lines_with_tabs(ann: dict[str, Any]) -> None:
    listed = call("list_users")

    head, *lines = listed.out.splitlines()
    assert head.split("\t") == [name for name in ann if not name.endswith("_at")]
    assert [line.split("\t")[:3] for line in lines] == [
        ["ann@example.org", "Ann", "Europe/Berlin"],
        ["bob@example.org", "[red]Bob", "UTC"],
    ]
    assert (listed.code, listed.err) == (0, "")


@pytest.mark.long
@pytest.mark.usefixtures("ann", "bob")
def test_terminal_gets_a_table_and_the_cursor_of_the_next_page() -> None:
    first = run_on_terminal("user_service", "list_users", "--limit", "1")

    assert first.code == 0
    assert "\x1b[1m" in first.out
    assert "───" in first.out
    assert "ann@example.org" in first.out
    assert "bob@example.org" not in first.out
    cursor = first.out.rpartition("--cursor ")[2].strip()
    second = run_on_terminal("user_service", "list_users", "--cursor", cursor)
    assert "[red]Bob" in second.out
    assert "--cursor" not in second.out


@pytest.mark.usefixtures("bob")
def test_json_matches_the_api_response(client: APIClient, ann: dict[str, Any]) -> None:
    page = json.loads(call("list_users", "--json", "--limit", "1").out)

    assert page["results"] == [ann]
    next_page = client.get("/users", {"cursor": page["next"]}).json()
    assert [user["email"] for user in next_page["results"]] == ["bob@example.org"]


@pytest.mark.parametrize(
    ("options", "error"),
    [
        (["--limit", "1001"], "limit: Ensure this value is less than or equal to 1000."),
        (["--limit", "many"], "limit: A valid integer is required."),
        (["--cursor", "?"], "cursor: Invalid cursor. Copy it unchanged from `next` of the previous page."),
    ],
)
def test_invalid_option_prints_one_line(options: list[str], error: str) -> None:
    assert call("list_users", *options) == (1, "", f"CommandError: {error}\n")


@pytest.mark.long
@pytest.mark.parametrize("variable", ["REDIS_URL", "REDIS_PORT"])
def test_unreachable_redis_is_an_error_with_its_address(variable: str) -> None:
    port = free_port()
    env = {"REDIS_URL": "", "REDIS_PORT": str(port)} | (
        {"REDIS_URL": f"redis://:secret@{HOST}:{port}/0"} if variable == "REDIS_URL" else {}
    )

    listed = run("user_service", "list_users", **env)

    assert (listed.code, listed.out) == (1, "")
    assert listed.err == (
        "CommandError: Redis cannot be reached.\n"
        f"Is W2Meet running? redis should be at {HOST}:{port}. "
        "If it runs elsewhere, set REDIS_URL or REDIS_PORT.\n"
    )


@pytest.mark.long
def test_rejected_certificate_of_redis_is_an_error_with_its_reason(tmp_path):
    context, authority = create_private_ca(tmp_path)
    with StubServer() as server:
        server.wrap(context)
        url = f"{server.url.replace('http:', 'rediss:')}/0?ssl_ca_certs={authority}"

        listed = run("user_service", "list_users", REDIS_URL=url)

    assert listed.err == f"CommandError: Redis cannot be reached.\nOpenSSL reports: {NO_KEY_USAGE}.\n"


@pytest.mark.long
def test_invalid_setting_prints_one_line() -> None:
    listed = run("user_service", "list_users", REDIS_URL="http://example.org")

    assert (listed.code, listed.out, listed.err.count("\n")) == (1, "", 1)
    assert listed.err.startswith("REDIS_URL is not a valid Redis URL: ")


@pytest.mark.parametrize(
    ("search", "found"),
    [("MÜLLER", ["jo"]), ("mu\u0308l", ["jo"]), ("ann@", ["ann"]), (".org", ["ann", "jo"]), ("*", [])],
)
@pytest.mark.usefixtures("ann")
def test_search_matches_part_of_the_email_or_name(create_user: Any, search: str, found: list[str]) -> None:
    create_user("jo@example.org", name="Jo Müller")

    results = json.loads(call("list_users", "--search", search, "--json").out)["results"]

    assert [user["email"] for user in results] == [f"{name}@example.org" for name in found]


@pytest.mark.usefixtures("ann", "bob")
def test_search_finds_the_user_of_an_audit_line() -> None:
    listed = call("list_users", "--search", f"user:{users.get('bob@example.org').id}")

    assert [line.split("\t")[0] for line in listed.out.splitlines()] == ["email", "bob@example.org"]


def test_search_continues_on_the_next_page(create_user: Any) -> None:
    for letter, name in zip("abcd", ("Room 1", "Bob", "Room 2", "Dee"), strict=True):
        create_user(f"{letter}@example.org", name=name)

    first = call("list_users", "--search", "room ", "--limit", "1")
    second = call("list_users", *first.err.removeprefix("There are more: ").split())

    assert [line.split("\t")[1] for line in (first.out + second.out).splitlines()] == [
        "name",
        "Room 1",
        "name",
        "Room 2",
    ]
    assert second.err == ""
