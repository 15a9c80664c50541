"""Unusual headers never cause a server error."""

import gzip
import re
import socket
from urllib.parse import urlsplit

import pytest
import requests

from tests.support.api.problems import assert_problem
from tests.support.system.servers import HOST, Service

ANN, WEEK = "/users/ann@example.org", "/week/ann@example.org"
NAMES = [
    "Accept", "Accept-Encoding", "Accept-Language", "Authorization", "Content-Encoding", "Content-Type", "Cookie",
    "Expect", "Forwarded", "Host", "If-Match", "If-Modified-Since", "If-None-Match", "Origin", "PATH_INFO", "Range",
    "Referer", "SCRIPT_NAME", "Sec-Fetch-Site", "traceparent", "tracestate", "X-CSRFToken",
    "X-Forwarded-Host", "X-HTTP-Method-Override", "X-Request-ID",
]  # fmt: skip
VALUES = [
    b"", b" ", b"\x80", b"\xff\xfe", b"\xc3\xa9", b"\t;,=\"'", b"a;q=x", b"text/html;q=\xb2", b"*/*;q=\xc2\xb2",
    b"http://[::1", b"http://[::1]:x", b"//", b"%00%ff", b"null", b'"', b'W/"', b"[", b"bytes=-", b"=?utf-8?q?=80?=",
    b"application/json;charset=\xff", b"multipart/form-data", b"x" * 8000, b"\xe9" * 4000, b"," * 4000, b"(" * 4000,
]  # fmt: skip
REQUESTS = [("GET", ANN), ("PATCH", ANN), ("POST", "/users"), ("GET", "/health"), ("GET", WEEK), ("POST", WEEK)]
BODY = b'{"name": "Somebody else"}'
TRACE = b"traceparent: 00-0123456789abcdef0123456789abcdef-0123456789abcdef-01\r\n"


def fetch_status(server: Service, method: str, path: str, header: bytes) -> int:
    """Send a request with this header line, and return the status code."""
    head = f"{method} {path} HTTP/1.1\r\n{'' if header.startswith(b'Host:') else f'Host: {HOST}'}".rstrip().encode()
    lines = [head, header, TRACE.strip(), b"Connection: close"]
    if method != "GET":
        lines.append(b"Content-Length: %d" % len(BODY))
        if not header.startswith(b"Content-Type:"):
            lines.append(b"Content-Type: application/json")
    with socket.create_connection((HOST, urlsplit(server.url).port or 0), timeout=30) as connection:
        connection.sendall(b"\r\n".join(lines) + b"\r\n\r\n" + (BODY if method != "GET" else b""))
        response = connection.makefile("rb").readline()
    match = re.match(rb"HTTP/1\.1 (\d{3})", response)
    assert match, response
    return int(match[1])


@pytest.mark.long
@pytest.mark.usefixtures("ann")
@pytest.mark.parametrize("name", NAMES)
def test_unusual_headers_never_cause_a_server_error(server: Service, name: str) -> None:
    first = NAMES.index(name)
    for number, value in enumerate(VALUES):
        header = name.encode() + b": " + value
        for offset in range(2):  # two requests for each value, in rotation
            method, path = REQUESTS[(first + number + offset) % len(REQUESTS)]
            assert fetch_status(server, method, path, header) < 500, (method, path, header[:60])


@pytest.mark.parametrize("parameter", ["a=" + "x" * 15_000, "a*=bogus''%41", "a*=idna''%41"], ids=lambda text: text[:9])
@pytest.mark.parametrize(
    ("name", "method", "path", "status"),
    [
        ("Accept", "GET", "/users", 406),
        ("Accept", "GET", "/nothing", 406),
        ("Content-Type", "GET", "/users", 200),
        ("Content-Type", "GET", "/nothing", 404),
        ("Content-Type", "POST", "/users", 415),
    ],
)
def test_media_type_that_django_cannot_parse_is_unsupported(server, name, method, path, status, parameter):
    assert fetch_status(server, method, path, f"{name}: application/json; {parameter}".encode()) == status


@pytest.mark.parametrize("media_type", ["*/*", "application/*", "application/json", "text/*"])
@pytest.mark.parametrize(("path", "status"), [("/users", 200), ("/users?format=json", 200), ("/users?limit=x", 400)])
def test_quoted_parameter_of_accept_is_only_text(server, media_type, path, status):
    header = f"""Accept: {media_type}; a="1;b*=bogus''%41\""""

    assert fetch_status(server, "GET", path, header.encode()) == status


@pytest.mark.parametrize("encoding", ["gzip", "deflate, gzip", "x", "\xff", "identity, gzip"])
def test_compressed_bodies_return_415(server: Service, encoding: str) -> None:
    response = requests.post(
        f"{server.url}/users",
        data=gzip.compress(BODY),
        headers={"Content-Type": "application/json", "Content-Encoding": encoding.encode("latin-1")},
        timeout=30,
    )

    assert_problem(response, 415, "Compressed bodies are not supported. Send the body without a Content-Encoding")
    assert response.headers["Accept-Encoding"] == "identity"


@pytest.mark.parametrize("encoding", ["", "identity", "Identity"])
def test_encoding_identity_is_accepted(server: Service, encoding: str) -> None:
    body = {"email": "bob@example.org", "name": "Bob"}

    response = requests.post(f"{server.url}/users", json=body, headers={"Content-Encoding": encoding}, timeout=30)

    assert response.status_code == 201


@pytest.mark.parametrize("charset", ["zlib", "utf-16", "\xff"])
def test_charset_is_ignored(server: Service, charset: str) -> None:
    headers = {"Content-Type": f"application/json; charset={charset}".encode("latin-1")}

    assert requests.get(f"{server.url}/users?limit=5", headers=headers, timeout=30).status_code == 200


def test_name_in_a_path_that_is_not_utf_8_returns_400(server: Service) -> None:
    rejected = requests.put(f"{server.url}/users/ren%E9@example.org/calendars/home", json={}, timeout=30)

    assert_problem(rejected, 400, "The path is not UTF-8")
