"""The client address of a request that comes through a proxy."""

from typing import Any

import pytest
from django.test import RequestFactory

from user_service.contrib.events.authentication import get_client_address


@pytest.mark.parametrize(
    ("trusted", "peer", "client"),
    [
        (["10.0.0.0/8"], "10.1.2.3", "203.0.113.7"),
        (["10.0.0.0/8", "::1"], "192.0.2.1", "192.0.2.1"),
        (["*"], "192.0.2.1", "203.0.113.7"),
        (["127.0.0.1"], "127.0.0.1", "203.0.113.7"),
        (["127.0.0.1"], "", ""),
    ],
)
def test_proxies_may_be_trusted_as_a_network(settings: Any, trusted: list[str], peer: str, client: str) -> None:
    settings.FORWARDED_ALLOW_IPS = trusted

    assert get_client_address(RequestFactory().get("/", REMOTE_ADDR=peer, HTTP_X_FORWARDED_FOR="203.0.113.7")) == client


def test_trusted_proxy_is_the_client_if_it_forwards_no_address() -> None:
    assert get_client_address(RequestFactory().get("/", REMOTE_ADDR="127.0.0.1")) == "127.0.0.1"
