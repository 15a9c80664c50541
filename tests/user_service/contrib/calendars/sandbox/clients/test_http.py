"""Feeds are fetched from public networks only and within limits, whatever the server does."""

import contextlib
import datetime as dt
import gzip
import hashlib
import resource
import socket
import ssl
import zlib
from collections.abc import Callable, Iterator
from ipaddress import ip_address, ip_network
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from requests.utils import parse_dict_header

from tests.support.api.stub_server import (
    Behavior,
    StubServer,
    close_connection,
    closed_port,
    in_sequence,
    respond_with,
    send_raw,
)
from tests.support.calendars.calendar_reader import Fetched, fetch_feed
from user_service.contrib.calendars.sandbox import runner
from user_service.contrib.calendars.sandbox.clients import feed
from user_service.contrib.calendars.sandbox.clients.error_mapping import MAX_RETRY_AFTER, parse_retry_after
from user_service.contrib.calendars.sandbox.clients.http import NOT_PUBLIC, NetworkPolicy
from user_service.contrib.calendars.sandbox.exceptions import (
    RetryableSyncError,
    SyncError,
    TransientSyncError,
    UserActionRequired,
)
from user_service.contrib.calendars.sandbox.files import MAX_FILE_BYTES

CALENDAR = b"BEGIN:VCALENDAR\r\nEND:VCALENDAR\r\n"
SECRET = "private-7c1d"
NEEDS_HTTP = "A server without TLS needs an http: link, which is not encrypted."
OPEN = NetworkPolicy((ip_network("127.0.0.1/32"),))
HEAD = b"HTTP/1.1 200 OK\r\n"


@pytest.fixture
def stub_server() -> Iterator[StubServer]:
    with StubServer() as started:
        started.behave = calendar()
        yield started


@pytest.fixture
def other() -> Iterator[StubServer]:
    with StubServer() as started:
        started.behave = calendar()
        yield started


TOO_LARGE = (
    "It is larger than 50 MiB. Add it by CalDAV or as a Google or Microsoft account, or export a shorter period."
)


@pytest.fixture(autouse=True)
def _private_networks(settings: Any) -> None:
    settings.CALENDAR_PRIVATE_NETWORKS = list(OPEN.networks)


@pytest.fixture
def short_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    """Limit each fetch to half a second."""
    monkeypatch.setattr(feed, "FEED_TIMEOUT_SECONDS", 0.5)


def fetch_in_process(policy: NetworkPolicy, url: str) -> bytes:
    _, [compressed] = feed.fetch_feed(policy, url, "", "")
    return zlib.decompress(compressed)


def calendar(*headers: str, content: bytes = CALENDAR) -> Behavior:
    return respond_with(content, "200 OK", "text/calendar", *headers)


def redirect(url: str, status: str = "302 Found") -> Behavior:
    return respond_with(b"", status, "text/plain", f"Location: {url}")


def port(stub_server: StubServer) -> int:
    return int(stub_server.url.rpartition(":")[2])


def fetch_error(url: str) -> SyncError:
    with pytest.raises(SyncError) as raised:
        fetch_feed(url)
    return raised.value


def rejection_reason(url: str) -> str:
    result = fetch_error(url)
    assert isinstance(result, UserActionRequired), result
    return result.reason


def failure(url: str) -> str:
    result = fetch_error(url)
    assert isinstance(result, RetryableSyncError), result
    return result.reason


def test_feed_is_fetched_with_its_validators(stub_server: StubServer) -> None:
    stub_server.behave = calendar('ETag: "7"', "Last-Modified: Mon, 02 Nov 2026 10:00:00 GMT")

    fetched = fetch_feed(f"{stub_server.url}/{SECRET}/a%20b.ics?key=%2F#top")

    assert fetched == Fetched(CALENDAR, '"7"', "Mon, 02 Nov 2026 10:00:00 GMT")
    [received] = stub_server.received
    assert received.line == f"GET /{SECRET}/a%20b.ics?key=%2F HTTP/1.1"
    assert received.headers["Host"] == stub_server.url.removeprefix("http://")
    assert not {"Authorization", "Cookie", "If-None-Match", "If-Modified-Since"} & set(received.headers)


def test_unchanged_feed_has_no_content(stub_server: StubServer) -> None:
    stub_server.behave = respond_with(b"", "304 Not Modified")

    fetched = fetch_feed(stub_server.url, etag='W/"7"', last_modified="Mon, 02 Nov 2026 10:00:00 GMT")

    assert fetched == Fetched(None, 'W/"7"', "Mon, 02 Nov 2026 10:00:00 GMT")
    assert stub_server.received[0].headers["If-None-Match"] == 'W/"7"'
    assert stub_server.received[0].headers["If-Modified-Since"] == "Mon, 02 Nov 2026 10:00:00 GMT"
    assert failure(stub_server.url) == "127.0.0.1 answered with status 304."


def test_old_validators_are_dropped_with_new_content(stub_server: StubServer) -> None:
    assert fetch_feed(stub_server.url, etag='"7"') == Fetched(CALENDAR, "", "")


def test_feed_that_may_change_again_in_the_same_second_is_fetched_again(stub_server: StubServer) -> None:
    stub_server.behave = calendar(*(f"{name}: Mon, 02 Nov 2026 10:00:00 GMT" for name in ("Date", "Last-Modified")))

    assert fetch_feed(stub_server.url) == Fetched(CALENDAR, "", "")


@pytest.mark.parametrize(("encoding", "compress"), [("gzip", gzip.compress), ("deflate", zlib.compress)])
def test_compressed_feed_is_synced(stub_server: StubServer, encoding: str, compress: Callable[[bytes], bytes]) -> None:
    stub_server.behave = calendar(f"Content-Encoding: {encoding}", content=compress(CALENDAR))

    assert fetch_feed(stub_server.url).content == CALENDAR


def test_private_address_is_rejected_without_a_request(stub_server: StubServer, settings: Any) -> None:
    settings.CALENDAR_PRIVATE_NETWORKS = []

    assert rejection_reason(stub_server.url) == NOT_PUBLIC
    assert not stub_server.received


def test_redirect_to_a_private_address_is_not_followed(stub_server: StubServer) -> None:
    with StubServer("127.0.0.2") as private:
        stub_server.behave = redirect(private.url)

        assert rejection_reason(stub_server.url) == NOT_PUBLIC
        assert not private.received


def test_proxies_and_netrc_are_ignored(
    stub_server: StubServer, other: StubServer, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    netrc = tmp_path / ".netrc"
    netrc.write_text("machine 127.0.0.1 login ann password secret\n")
    netrc.chmod(0o600)
    monkeypatch.setenv("NETRC", str(netrc))
    for name in ("http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY"):
        monkeypatch.setenv(name, other.url)

    content = fetch_in_process(OPEN, stub_server.url)

    assert content == CALENDAR
    assert "Authorization" not in stub_server.received[0].headers
    assert not other.received


def test_redirects_are_followed(stub_server: StubServer, other: StubServer) -> None:
    statuses = (
        "301 Moved Permanently",
        "302 Found",
        "303 See Other",
        "307 Temporary Redirect",
        "308 Permanent Redirect",
    )
    stub_server.behave = in_sequence(
        *(redirect(target, status) for target, status in zip("abcd", statuses, strict=False)),
        redirect(f"{other.url}/e", statuses[4]),
    )

    assert fetch_feed(f"{stub_server.url}/x/").content == CALENDAR
    assert [received.line.split()[1] for received in stub_server.received] == ["/x/", "/x/a", "/x/b", "/x/c", "/x/d"]
    assert other.received[0].line == "GET /e HTTP/1.1"


def test_body_of_a_redirect_is_not_downloaded(stub_server: StubServer, other: StubServer) -> None:
    def behave(connection: socket.socket) -> None:
        connection.sendall(f"HTTP/1.1 302 Found\r\nLocation: {other.url}\r\nX: ".encode())
        stub_server.flood(connection)

    stub_server.behave = behave

    assert fetch_feed(stub_server.url).content == CALENDAR


def test_redirect_loop_ends(stub_server: StubServer) -> None:
    stub_server.behave = redirect("/again")

    assert failure(stub_server.url) == "Its address redirects more than 5 times."
    assert len(stub_server.received) == 6


@pytest.mark.quick
def test_password_in_an_address_is_sent_to_its_origin_only(stub_server: StubServer, other: StubServer) -> None:
    stub_server.behave = in_sequence(
        redirect("/here"), redirect(f"http://eve:x@{other.url.removeprefix('http://')}/there")
    )

    fetch_feed(stub_server.url.replace("//", "//ann:s%C3%A9cret@"))

    assert [received.headers["Authorization"] for received in stub_server.received] == ["Basic YW5uOnPDqWNyZXQ="] * 2
    assert "Authorization" not in other.received[0].headers


class Resolver:
    """Resolves one name to each of `addresses` in turn, and no other name. Sends no DNS queries."""

    name = "calendar.example.org"

    def __init__(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self.addresses: list[str] = []
        self._look_up = socket.getaddrinfo
        monkeypatch.setattr(socket, "getaddrinfo", self)

    def __call__(self, host: str, *arguments: Any, **options: Any) -> Any:
        options["flags"] = socket.AI_NUMERICHOST
        return self._look_up(self.addresses.pop(0) if host == self.name else host, *arguments, **options)


@pytest.fixture
def resolver(monkeypatch: pytest.MonkeyPatch) -> Resolver:
    return Resolver(monkeypatch)


def test_connection_uses_the_address_that_was_checked(stub_server: StubServer, resolver: Resolver) -> None:
    resolver.addresses = ["127.0.0.1", "127.0.0.2"]

    with StubServer("127.0.0.2", port(stub_server)) as private:
        assert fetch_in_process(OPEN, f"http://{resolver.name}:{port(stub_server)}/") == CALENDAR
        assert not private.received
    assert resolver.addresses == ["127.0.0.2"]
    assert stub_server.received[0].headers["Host"] == f"{resolver.name}:{port(stub_server)}"


def test_address_is_checked_again_after_a_redirect(stub_server: StubServer, resolver: Resolver) -> None:
    resolver.addresses = ["127.0.0.1", "127.0.0.2"]
    stub_server.behave = redirect("/again")

    with StubServer("127.0.0.2", port(stub_server)) as private, pytest.raises(UserActionRequired, match=NOT_PUBLIC):
        feed.fetch_feed(OPEN, f"http://{resolver.name}:{port(stub_server)}/", "", "")
    assert not private.received
    assert len(stub_server.received) == 1


@pytest.mark.parametrize(
    ("host", "kind", "reason"),
    [
        ("calendar.invalid", RetryableSyncError, "calendar.invalid is not found."),
        # The same message as for a private host that exists.
        ("intranet", UserActionRequired, NOT_PUBLIC),
    ],
)
def test_unknown_host_is_named_unless_it_may_be_private(
    resolver: Resolver, host: str, kind: type[SyncError], reason: str
) -> None:
    with pytest.raises(kind) as raised:
        feed.fetch_feed(OPEN, f"https://{host}/", "", "")
    assert str(raised.value) == reason


@pytest.mark.parametrize(
    ("status", "kind", "reason"),
    [
        ("401 Unauthorized", RetryableSyncError, "127.0.0.1 asks for a password."),
        ("403 Forbidden", RetryableSyncError, "127.0.0.1 denies access to this address."),
        ("404 Not Found", RetryableSyncError, "127.0.0.1 has nothing at this address."),
        ("410 Gone", UserActionRequired, "127.0.0.1 no longer has this calendar."),
        ("429 Too Many Requests", TransientSyncError, "127.0.0.1 answered with status 429."),
        ("503 Service Unavailable", TransientSyncError, "127.0.0.1 answered with status 503."),
        ("302 Found", RetryableSyncError, "127.0.0.1 answered with status 302."),
    ],
)
def test_status_decides_whether_to_retry(
    stub_server: StubServer, status: str, kind: type[Exception], reason: str
) -> None:
    stub_server.behave = respond_with(SECRET.encode() * 10, status)

    result = fetch_error(f"{stub_server.url}/{SECRET}")

    assert (type(result), result.reason) == (kind, reason)


@pytest.mark.parametrize(
    ("value", "seconds"),
    [
        ("120", 120),
        ("2.128", 3),
        ("9" * 99, MAX_RETRY_AFTER),
        ("Fri, 31 Dec 2100 23:59:59 GMT", MAX_RETRY_AFTER),
        ("Fri, 31 Dec 1999 23:59:59 GMT", 0),
        ("-1", 0),
        ("soon", 0),
        ("", 0),
    ],
)
def test_retry_after_is_parsed(value: str, seconds: int) -> None:
    assert parse_retry_after({"Retry-After": value}) == seconds


def with_password(url: str) -> str:
    return url.replace("//", "//ann:s%C3%A9cret@")


def test_wrong_password_is_rejected(stub_server: StubServer) -> None:
    stub_server.behave = respond_with(b"", "401 Unauthorized", "text/plain", 'WWW-Authenticate: Basic realm="x"')

    assert rejection_reason(with_password(stub_server.url)) == "127.0.0.1 does not accept this username and password."


@pytest.mark.parametrize("host", ["127.0.0.1", "127.0.0.2"], ids=["port", "host"])
def test_redirect_to_a_server_that_wants_the_password_names_it_without_the_path(stub_server, settings, host):
    settings.CALENDAR_PRIVATE_NETWORKS = [ip_network("127.0.0.0/8")]
    with StubServer(host) as other:
        stub_server.behave = redirect(f"{other.url}/{SECRET}?{SECRET}")
        other.behave = respond_with(b"", "401 Unauthorized")

        assert rejection_reason(with_password(f"{stub_server.url}/{SECRET}")) == (
            f"Its address redirects to {other.url}, which asks for a password. "
            f"Yours is not sent there: enter the address at {other.url} instead."
        )
        assert "Authorization" not in other.received[0].headers


class DigestServer(StubServer):
    """Requires Digest authentication (RFC 7616) as sabre/dav does, and verifies the response."""

    def __init__(self, password: str) -> None:
        super().__init__()
        self.password = password
        self.behave = self.check

    def check(self, connection: socket.socket) -> None:
        received = self.received[-1]
        given = parse_dict_header(received.headers.get("Authorization", "").removeprefix("Digest "))
        method, path, _ = received.line.split()
        first = md5(f"ann:SabreDAV:{self.password}")
        second = md5(f"{method}:{path}")
        parts = [first, "n0nce", given.get("nc"), given.get("cnonce"), "auth", second]
        is_right = "nc" in given and given["response"] == md5(":".join(map(str, parts)))
        challenge = 'WWW-Authenticate: Digest realm="SabreDAV",qop="auth",nonce="n0nce",opaque="df58"'
        behave = calendar() if is_right else respond_with(b"x" * 100_000, "401 Unauthorized", "text/plain", challenge)
        behave(connection)


def md5(text: str) -> str:
    return hashlib.md5(text.encode()).hexdigest()


def test_digest_authentication() -> None:
    with DigestServer("s\u00e9cret") as server:
        assert fetch_feed(with_password(f"{server.url}/a.ics?b=1")).content == CALENDAR
        assert len(server.received) == 2

        server.password = "changed"
        assert rejection_reason(with_password(server.url)) == "127.0.0.1 does not accept this username and password."


@pytest.mark.long
@pytest.mark.usefixtures("short_timeout")
@pytest.mark.parametrize(
    "before",
    [
        b"",
        b"HTTP/1.1 200 OK",
        HEAD + b"X: ",
        HEAD + b"\r\n",
        HEAD + b"Content-Length: 1000\r\n\r\n",
        HEAD + b"Transfer-Encoding: chunked\r\n\r\n4;",
    ],
    ids=["status line", "reason", "header", "body", "body with a length", "chunk"],
)
def test_trickling_response_times_out(stub_server: StubServer, before: bytes) -> None:
    stub_server.behave = stub_server.drip(before)

    assert failure(stub_server.url) == "It took longer than 0.5 s."


@pytest.mark.usefixtures("short_timeout")
def test_hanging_server_times_out(stub_server: StubServer) -> None:
    stub_server.behave = stub_server.hang

    assert "0.5 s" in failure(stub_server.url)


@pytest.mark.usefixtures("short_timeout")
def test_time_limit_covers_all_redirects(stub_server: StubServer) -> None:
    def late(connection: socket.socket) -> None:
        stub_server.over.wait(0.2)
        redirect("/again")(connection)

    stub_server.behave = late

    assert failure(stub_server.url) == "It took longer than 0.5 s."


def test_endless_body_is_cut_off(stub_server: StubServer) -> None:
    stub_server.behave = stub_server.flood

    assert failure(stub_server.url) == TOO_LARGE


@pytest.mark.parametrize(("excess", "fits"), [(0, True), (1, False)])
def test_feed_may_have_fifty_mebibytes(stub_server: StubServer, excess: int, fits: bool) -> None:
    stub_server.behave = calendar(content=b" " * (MAX_FILE_BYTES + excess))

    if fits:
        assert len(fetch_feed(stub_server.url).content or b"") == MAX_FILE_BYTES
    else:
        assert failure(stub_server.url) == TOO_LARGE


@pytest.mark.long
def test_decompression_bomb_takes_little_memory(stub_server: StubServer) -> None:
    packer = zlib.compressobj(wbits=31)
    packed = b"".join(packer.compress(bytes(1 << 20)) for _ in range(128)) + packer.flush()
    stub_server.behave = calendar("Content-Encoding: gzip", content=packed)

    grown, _ = runner.run_in_sandbox(10, RetryableSyncError, measure_growth, OPEN, stub_server.url)

    assert grown < 100 << 10  # the limit and some buffers, but not the whole content


def measure_growth(network_policy: NetworkPolicy, url: str) -> tuple[int, list[bytes]]:
    """Return how many KiB this process grows while it fails to fetch a feed."""
    before = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    with contextlib.suppress(RetryableSyncError):
        feed.fetch_feed(network_policy, url, "", "")
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss - before, []


INVALID: dict[str, Behavior] = {
    "mail server": send_raw(b"220 mail.example.org ESMTP\r\n"),
    "binary": send_raw(b"\x16\x03\x01\x00\xff" * 50),
    "status": send_raw(b"HTTP/1.1 999999 What\r\n\r\n"),
    "short body": send_raw(HEAD + b"Content-Length: 100\r\n\r\nshort"),
    "two lengths": send_raw(HEAD + b"Content-Length: 5\r\nContent-Length: 7\r\n\r\nshort"),
    "bad chunk": send_raw(HEAD + b"Transfer-Encoding: chunked\r\n\r\nzz\r\nshort"),
    "no last chunk": send_raw(HEAD + b"Transfer-Encoding: chunked\r\n\r\n5\r\nshort\r\n"),
    "not gzip": send_raw(HEAD + b"Content-Encoding: gzip\r\nContent-Length: 5\r\n\r\nshort"),
    "many codings": send_raw(HEAD + b"Content-Encoding: " + b"gzip, " * 50 + b"gzip\r\nContent-Length: 5\r\n\r\nshort"),
    "long header": send_raw(HEAD + b"X: " + b"a" * 100_000 + b"\r\n\r\n"),
    "many headers": send_raw(HEAD + b"X: a\r\n" * 1000 + b"\r\n"),
}


@pytest.mark.parametrize("invalid", INVALID.values(), ids=INVALID)
def test_invalid_response_is_retried_later(stub_server: StubServer, invalid: Behavior) -> None:
    def once(connection: socket.socket) -> None:
        invalid(connection)
        connection.shutdown(socket.SHUT_RDWR)

    stub_server.behave = once

    assert failure(f"{stub_server.url}/{SECRET}") == "127.0.0.1 cannot be reached, or its answer is invalid."


def test_closed_connection_and_closed_port_are_retried_later(stub_server: StubServer) -> None:
    stub_server.behave = close_connection

    assert failure(stub_server.url) == "127.0.0.1 cannot be reached, or its answer is invalid."
    with closed_port() as url:
        assert failure(url) == "127.0.0.1 cannot be reached, or its answer is invalid."


def test_content_ends_at_its_length(stub_server: StubServer) -> None:
    stub_server.behave = send_raw(HEAD + f"Content-Length: {len(CALENDAR)}\r\n\r\n".encode() + CALENDAR + b"more")

    assert fetch_feed(stub_server.url).content == CALENDAR


@pytest.fixture(scope="module")
def certificate(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A certificate for 127.0.0.1 and its key, in one file."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "tests")])
    now = dt.datetime.now(dt.UTC)
    created = (
        x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
        .not_valid_before(now - dt.timedelta(days=1))
        .not_valid_after(now + dt.timedelta(days=1))
        .add_extension(
            x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1")), x509.DNSName(Resolver.name)]), False
        )
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), True)
        .sign(key, hashes.SHA256())
    )
    file = tmp_path_factory.mktemp("tls") / "certificate.pem"
    pem = serialization.Encoding.PEM
    plain = serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    file.write_bytes(created.public_bytes(pem) + key.private_bytes(pem, *plain))
    return file


@pytest.fixture
def secure(certificate: Path) -> Iterator[StubServer]:
    """A stub server with TLS."""
    with StubServer() as started:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        started.wrap(context)
        started.behave = calendar()
        yield started


def test_webcal_means_https(secure: StubServer, certificate: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(certificate))

    for scheme in ("https", "WEBCAL", "webcals"):
        assert fetch_feed(f"{scheme}://127.0.0.1:{port(secure)}/").content == CALENDAR


@pytest.mark.parametrize(
    ("scheme", "remedy"),
    [("WebCal", f" {NEEDS_HTTP}"), ("webcals", ""), ("https", "")],
    ids=["webcal", "webcals", "https"],
)
def test_secret_link_is_not_sent_to_a_server_without_tls(stub_server, scheme, remedy):
    reason = failure(f"{scheme}://127.0.0.1:{port(stub_server)}/{SECRET}")

    assert (reason, stub_server.received) == (f"127.0.0.1 has no valid certificate.{remedy}", [])


def test_webcal_server_that_refuses_the_connection_may_need_an_http_link():
    with closed_port() as url:
        assert failure(url.replace("http:", "webcal:")).endswith(NEEDS_HTTP)


def test_webcal_server_that_responds_over_tls_needs_no_http_link(secure, certificate, monkeypatch):
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(certificate))
    secure.behave = respond_with(b"", "404 Not Found")

    assert failure(f"webcal://127.0.0.1:{port(secure)}/") == "127.0.0.1 has nothing at this address."


def test_certificate_must_name_the_host(secure: StubServer, certificate: Path, resolver: Resolver) -> None:
    resolver.addresses = ["127.0.0.1"]
    network_policy = NetworkPolicy((*OPEN.networks, ip_network("127.0.0.2/32")), str(certificate))

    assert fetch_in_process(network_policy, f"https://{resolver.name}:{port(secure)}/") == CALENDAR
    with pytest.raises(RetryableSyncError, match="has no valid certificate"):
        feed.fetch_feed(network_policy, f"https://2130706433:{port(secure)}/", "", "")


@pytest.mark.parametrize("scheme", ["https", "webcal"])
def test_certificate_must_be_trusted(secure: StubServer, scheme: str) -> None:
    reason = failure(f"{scheme}://127.0.0.1:{port(secure)}/")

    assert reason == "127.0.0.1 has no valid certificate. OpenSSL reports: self-signed certificate."
    assert not secure.received


def test_redirect_from_http_to_https_names_the_scheme_to_enter(secure, stub_server, certificate, monkeypatch):
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(certificate))
    url = f"https://127.0.0.1:{port(secure)}"
    stub_server.behave = redirect(url)
    secure.behave = respond_with(b"", "401 Unauthorized")

    assert rejection_reason(with_password(stub_server.url)).endswith(f"enter the address at {url} instead.")


def test_redirect_from_https_to_http_is_not_followed(
    secure: StubServer, stub_server: StubServer, certificate: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("REQUESTS_CA_BUNDLE", str(certificate))
    secure.behave = redirect(stub_server.url)

    assert rejection_reason(f"https://127.0.0.1:{port(secure)}/") == "Its address redirects from https to http."
    assert not stub_server.received
