"""Form bodies that cannot be parsed, or are too large to be shown again."""

from collections.abc import Iterator

import pytest
from django.test import Client

from tests.support.api.raw_http import BODY_SECONDS, END, UNREADABLE_BODIES, send_raw
from tests.support.system.servers import Service


@pytest.fixture(scope="module")
def short_timeout_service() -> Iterator[Service]:
    with Service("user-service", BODY_SECONDS=str(BODY_SECONDS)) as service:
        yield service


@pytest.mark.parametrize(("head", "status"), UNREADABLE_BODIES)
def test_unreadable_forms_get_the_same_error(short_timeout_service: Service, head: bytes, status: int) -> None:
    form = b"POST /week HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\n"
    cookie = b"Cookie: csrftoken=" + b"a" * 32 + b"\r\n"

    response = send_raw(short_timeout_service, form + cookie + head + END, b"a")

    assert response.startswith(b"HTTP/1.1 %d " % status), response
    assert b"application/problem+json" in response


@pytest.mark.parametrize(("length", "status", "text"), [(1000, 400, "&lt;&lt;"), (600_000, 413, "write less")])
def test_rejected_form_is_shown_again_unless_it_is_huge(length: int, status: int, text: str) -> None:
    page = Client().post("/week", {"email": "eve@example.org", "name": "<" * length})

    assert page.status_code == status
    assert text in page.text
    assert len(page.content) < 100_000
