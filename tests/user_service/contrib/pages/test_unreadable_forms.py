"""Form bodies that cannot be parsed."""

from collections.abc import Iterator

import pytest

from tests.support.raw_http import BODY_SECONDS, END, UNREADABLE_BODIES, send_raw
from tests.support.servers import Service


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
