"""The ID of a request: accepted or generated, returned, and in every log line."""

import logging
import re
from collections.abc import Callable

import pytest
from rest_framework.test import APIClient

from common import request_context


def test_valid_id_is_kept(client: APIClient, log: Callable[[], str]) -> None:
    for valid in ("a", "7b3e2c1a-90d4-4e5f-8a6b-1c2d3e4f5a6b", "00-4bf92f3577b34da6-00f0-01", "A" * 128):
        response = client.get("/", headers={"X-Request-ID": valid})
        assert response["X-Request-ID"] == valid
        assert f"[{valid}] access: GET / 200" in log()


@pytest.mark.parametrize("sent", ["", " ", "a b", "a\nb", "a\r\nX: y", "ä", "A" * 129, '"a"', "<b>", "[x] forged"])
def test_invalid_id_is_replaced(client: APIClient, sent: str) -> None:
    response = client.get("/health/live", headers={"X-Request-ID": sent})

    assert re.fullmatch("[0-9a-f]{16}", response["X-Request-ID"])


def test_each_request_without_an_id_gets_a_new_one(client: APIClient) -> None:
    generated = {client.get("/health/live")["X-Request-ID"] for _ in range(10)}

    assert len(generated) == 10


def test_every_log_line_of_a_request_has_its_id(client: APIClient, log: Callable[[], str]) -> None:
    client.get("/bug", headers={"X-Request-ID": "the-id"})

    lines = [line for line in log().splitlines() if re.match(r"[a-z-]+ +\| \d\d:\d\d:\d\d\.", line)]
    assert len(lines) == 2
    assert all("[the-id]" in line for line in lines)


def test_log_line_outside_of_a_request_has_a_dash(log: Callable[[], str]) -> None:
    request_context.request_id.set(request_context.NO_REQUEST)

    logging.getLogger("somewhere").warning("Something.")

    assert log().endswith(" [-] somewhere: Something.\n")


@pytest.mark.parametrize("path", ["/echo?text=ann@example.org", "/nowhere/ann@example.org"])
def test_log_contains_no_emails(client: APIClient, log: Callable[[], str], path: str) -> None:
    client.get(path)

    assert "access: GET /" in log()
    assert "ann" not in log()
