"""The hosts from which calendars may be fetched. These tests only check where a request would go, and send none."""

import socket
from ipaddress import ip_network
from typing import Any

import pytest
import requests

from user_service.contrib.calendars.sandbox.clients.http import (
    INVALID_URL,
    NOT_ENCRYPTED,
    NOT_PUBLIC,
    PublicAdapter,
    normalize_url,
    resolve_public_address,
    resolve_url,
)
from user_service.contrib.calendars.sandbox.exceptions import UserActionRequired

pytestmark = pytest.mark.quick

NAME = "calendar.example.org"


def find_destination(url: str, *networks: str, **headers: str) -> tuple[str, dict[str, Any], str]:
    """Return the host to connect to, TLS options, and the Host header of a request that is never sent."""
    request = requests.Request("GET", normalize_url(url)[0], headers=headers).prepare()
    adapter = PublicAdapter(tuple(map(ip_network, networks)))
    where, how = adapter.build_connection_pool_key_attributes(request, verify=True)
    return where["host"], how, request.headers["Host"]


@pytest.fixture
def resolver(monkeypatch: pytest.MonkeyPatch) -> dict[str, str]:
    """The host names that resolve, with their addresses. No DNS queries are sent."""
    names: dict[str, str] = {}
    look_up = socket.getaddrinfo

    def getaddrinfo(host: str, *arguments: Any, **options: Any) -> Any:
        options["flags"] = socket.AI_NUMERICHOST
        return look_up(names.get(host, host), *arguments, **options)

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    return names


PRIVATE = [
    "127.0.0.1",
    "127.1",
    "127.0.1",
    "2130706433",
    "0x7f000001",
    "0x7f.0.0.1",
    "0x7F.1",
    "017700000001",
    "0177.0.0.01",
    "0",
    "0.0.0.0",
    "127.0.0.1.",
    "127.255.255.254",
    "[::1]",
    "[::]",
    "[0:0:0:0:0:0:0:1]",
    "[::ffff:127.0.0.1]",
    "[::ffff:7f00:1]",
    "[::127.0.0.1]",
    "[::ffff:0:127.0.0.1]",
    "[64:ff9b::7f00:1]",
    "[64:ff9b:1::7f00:1]",
    "[2002:7f00:1::]",
    "[2001::1]",
    "[fe80::1]",
    "[fec0::1]",
    "[fc00::1]",
    "[fd00:ec2::254]",
    "[ff02::1]",
    "[100::1]",
    "[2001:db8::1]",
    "0.1.2.3",
    "10.0.0.1",
    "100.64.0.1",
    "169.254.169.254",
    "0xa9fea9fe",
    "172.16.0.1",
    "192.0.0.8",
    "192.0.2.1",
    "192.168.0.1",
    "192.88.99.1",
    "198.18.0.1",
    "224.0.0.1",
    "240.0.0.1",
    "255.255.255.255",
    "user@127.0.0.1",
    "example.org@127.0.0.1",
    "example.org:80@127.0.0.1",
    "example.org%2F@127.0.0.1",
    "example.org%23@127.0.0.1",
]


@pytest.mark.parametrize("host", PRIVATE)
def test_private_addresses_are_rejected_in_every_spelling(resolver: dict[str, str], host: str) -> None:
    for url in (f"http://{host}/", f"https://{host}:8443/"):
        with pytest.raises(UserActionRequired) as exc_info:
            find_destination(url)
        assert exc_info.value.reason == NOT_PUBLIC


@pytest.mark.parametrize("url", ["http://localhost/", "https://LOCALHOST./", "http://localhost:80\\@example.org/"])
def test_localhost_is_rejected(resolver: dict[str, str], url: str) -> None:
    resolver["localhost"] = "127.0.0.1"

    with pytest.raises(UserActionRequired, match=NOT_PUBLIC):
        find_destination(url)


@pytest.mark.parametrize(("address", "host"), [("1.1.1.1", "1.1.1.1"), ("2606:4700::1111", "[2606:4700::1111]")])
def test_public_host_is_connected_to_by_the_address_that_was_checked(
    resolver: dict[str, str], address: str, host: str
) -> None:
    resolver[NAME] = address

    connect_to, tls, host_header = find_destination(f"https://{NAME}:8443/")

    assert connect_to == host
    assert (tls["server_hostname"], tls["assert_hostname"]) == (NAME, NAME)
    assert host_header == f"{NAME}:8443"


def test_private_networks_can_be_allowed(resolver: dict[str, str]) -> None:
    assert find_destination("http://10.1.2.3/", "10.0.0.0/8", "fd00::/8")[0] == "10.1.2.3"
    assert find_destination("http://[fd00::1]/", "10.0.0.0/8", "fd00::/8")[0] == "[fd00::1]"
    with pytest.raises(UserActionRequired):
        find_destination("http://127.0.0.1/", "10.0.0.0/8", "fd00::/8")


def test_unknown_host_has_no_address(resolver: dict[str, str]) -> None:
    with pytest.raises(socket.gaierror):
        resolve_public_address("calendar.invalid", 443, ())


def test_password_needs_https_on_a_public_network(resolver: dict[str, str]) -> None:
    with pytest.raises(UserActionRequired) as exc_info:
        find_destination("http://1.1.1.1/", Authorization="Basic YTpi")
    assert exc_info.value.reason == NOT_ENCRYPTED

    assert find_destination("https://1.1.1.1/", Authorization="Basic YTpi")[0] == "1.1.1.1"
    assert find_destination("http://10.0.0.1/", "10.0.0.0/8", Authorization="Basic YTpi")[0] == "10.0.0.1"


NON_HTTP_URLS = [
    "",
    "calendar.ics",
    "//example.org/",
    "http://",
    "https:///a.ics",
    "https://./",
    "https://[::1",
    "https://a b/",
    "https://h:99999/",
    "https://h:-1/",
    "https://127.0.0.1\n.example.org/",
    "file:///etc/passwd",
    "ftp://example.org/",
    "gopher://127.0.0.1/",
    "unix:///run/redis.sock",
    "javascript:alert(1)",
    "http+unix://x/",
    "httpx://127.0.0.1/",
    "webcal:127.0.0.1",
]


@pytest.mark.parametrize("url", NON_HTTP_URLS)
def test_only_web_addresses_are_accepted(url: str) -> None:
    with pytest.raises(UserActionRequired) as exc_info:
        normalize_url(url)
    assert exc_info.value.reason == INVALID_URL


@pytest.mark.parametrize(
    "url",
    [
        "https://①②⑦.⓪.⓪.①/",
        "https://\uff11\uff12\uff17.0.0.1/",
        "https://*.example.org/",
        f"https://{'a' * 64}.example.org/",
    ],
)
def test_invalid_host_names_are_rejected(resolver: dict[str, str], url: str) -> None:
    with pytest.raises((UserActionRequired, requests.exceptions.InvalidURL, UnicodeError, socket.gaierror)):
        find_destination(url)


@pytest.mark.parametrize(
    "target", ["file:///etc/passwd", "gopher://127.0.0.1:6379/_FLUSHALL", "http://a b/", "http://[::1/"]
)
def test_invalid_references_are_rejected(target: str) -> None:
    with pytest.raises(UserActionRequired) as exc_info:
        resolve_url("https://calendar.example.org/a.ics", target)
    assert exc_info.value.reason == INVALID_URL


def test_feed_without_a_password_needs_no_https(resolver: dict[str, str]) -> None:
    assert find_destination("http://1.1.1.1/")[0] == "1.1.1.1"
