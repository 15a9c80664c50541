"""Parsing of Redis URLs: a standalone server, a master behind Sentinels, or a cluster."""

import re
from typing import NamedTuple
from urllib.parse import SplitResult, parse_qs, unquote, urlencode, urlsplit

STANDALONE, SENTINEL, CLUSTER = "", "sentinel", "cluster"
_COMPOSE_PASSWORD = "development"  # noqa: S105  the public default in compose/compose.yaml
_DEFAULT_PORTS = {STANDALONE: 6379, SENTINEL: 26379, CLUSTER: 6379}
_SCHEME_PATTERN = re.compile(r"(rediss?)(?:\+(sentinel|cluster))?|unix", re.ASCII)
_HOST_PATTERN = re.compile(r"(?:[\w.-]+|\[[0-9A-Fa-f:.%]+\])(?::\d+)?", re.ASCII)
# django-redis lowercases the service name.
_SENTINEL_PATH_PATTERN = re.compile(r"/([a-z0-9_.-]+)(?:/(\d*))?")
# The other options of redis-py take objects, or change the replies that the store expects, as `decode_responses` does.
_OPTIONS = (
    *("db", "username", "password", "protocol", "client_name", "lib_name", "lib_version", "max_connections"),
    *("health_check_interval", "retry_on_timeout", "socket_timeout", "socket_connect_timeout", "socket_keepalive"),
)
EXAMPLES = (
    "redis://127.0.0.1:6379/0",
    "rediss://user:password@redis.example.org:6380",
    "unix:///run/redis.sock",
    "unix://:password@/run/redis.sock",
    "redis+sentinel://host:26379,host:26379/service",
    "redis+cluster://host:6379,host:6379",
)
_FORMAT_HINT = f"it must be like one of these: {', '.join(EXAMPLES)}"


class InvalidRedisURLError(ValueError):
    """A Redis URL is invalid. The message never quotes it, because it may contain a password."""


class RedisURL(NamedTuple):
    """A parsed Redis URL.

    `hosts` are the (host, port) pairs of the server, the Sentinels, or some cluster nodes. `service` is the name under
    which the Sentinels monitor the master. A `unix` socket has a `path` instead of hosts. `query` has further options
    for redis-py, but never the password.
    """

    url: str
    kind: str
    is_encrypted: bool
    username: str
    password: str
    hosts: tuple[tuple[str, int], ...]
    service: str
    database: int
    query: str
    path: str

    def format_address(self) -> str:
        """Return the hosts or the socket path, without credentials, for use in messages."""
        return ", ".join(f"{host}:{port}" for host, port in self.hosts) or self.path

    def with_password(self, password: str) -> RedisURL:
        """Apply REDIS_PASSWORD, unless it is empty, or the URL of a standalone server has its own password.

        Compose's default does not count as one, because Compose cannot leave it out of the URL if the variable is set.
        """
        has_own_password = self.password not in ("", _COMPOSE_PASSWORD)
        if not password or (self.kind == STANDALONE and has_own_password):
            return self
        url = self.url.replace(f":{_COMPOSE_PASSWORD}@", "@")  # redis-py prefers a password in the URL
        return self._replace(url=url, password=password)


def parse_redis_url(text: str) -> RedisURL:
    """Parse a Redis URL. Raise InvalidRedisURLError."""
    try:
        return _parse(text)
    except InvalidRedisURLError:
        raise
    except ValueError:  # Python's message may quote a part of the URL
        raise InvalidRedisURLError(_FORMAT_HINT) from None


def split_url(text: str) -> SplitResult:
    """Like `urlsplit`, but accept several hosts.

    Since the fix for CVE-2025-0938, `urlsplit` rejects a list in which a later host is an IPv6 address in brackets.
    """
    scheme, separator, rest = text.partition("://")
    hosts = re.split("[/?#]", rest, maxsplit=1)[0]
    return urlsplit(f"{scheme}{separator}{rest[len(hosts) :]}")._replace(netloc=hosts)


def _parse(text: str) -> RedisURL:
    url = split_url(text)
    scheme = _SCHEME_PATTERN.fullmatch(url.scheme)
    credentials, _, hosts = url.netloc.rpartition("@")
    # A /, ? or # in a password ends the hosts before their @. Only the path of a socket can have an @ of its own.
    is_socket = url.scheme == "unix" and not hosts
    is_password_cut = "@" in url.query + url.fragment or ("@" in url.path and not is_socket)
    if scheme and (is_password_cut or _needs_encoding(credentials)):
        raise InvalidRedisURLError("a password must be percent-encoded, such as %2F for / and %23 for #")
    if not scheme or url.fragment or re.search(r"\s", text):
        raise InvalidRedisURLError(_FORMAT_HINT)
    kind = scheme[2] or STANDALONE
    if kind != STANDALONE and "@" in credentials:
        raise InvalidRedisURLError(
            "user and password come once, before the first host; an @ in a password is written %40"
        )
    options = parse_qs(url.query)
    if not all(name in _OPTIONS or name.startswith("ssl_") for name in options):
        raise InvalidRedisURLError(f"its only options are {', '.join(_OPTIONS)}, and those that start with ssl_")
    username, _, password = credentials.partition(":")
    query_password = options.pop("password", [""])[0]  # redis-py would prefer it to REDIS_PASSWORD
    service, database = _parse_path(url, kind)
    return RedisURL(
        url=text,
        kind=kind,
        is_encrypted=scheme[1] == "rediss",
        username=unquote(username),
        password=unquote(password) or query_password,
        hosts=() if url.scheme == "unix" else _parse_hosts(hosts, kind),
        service=service,
        database=database,
        query=urlencode(options, doseq=True),
        path=url.path if url.scheme == "unix" else "",
    )


def _needs_encoding(credentials: str) -> bool:
    """Return whether `urlsplit`, which redis-py uses, would fail. It also rejects full-width delimiters."""
    try:
        urlsplit(f"//{credentials}@host")
    except ValueError:
        return True
    return bool(re.search(r"[][\s]", credentials))


def _parse_hosts(text: str, kind: str) -> tuple[tuple[str, int], ...]:
    hosts = []
    for part in text.split(","):
        host = urlsplit(f"//{part}")
        if not host.hostname or not _HOST_PATTERN.fullmatch(part) or host.port == 0:
            raise InvalidRedisURLError("each host must be a name, optionally followed by a colon and a port")
        hosts.append((host.hostname, host.port or _DEFAULT_PORTS[kind]))
    if kind == STANDALONE and len(hosts) > 1:
        raise InvalidRedisURLError("several hosts require redis+sentinel:// or redis+cluster://")
    return tuple(hosts)


def _parse_path(url: SplitResult, kind: str) -> tuple[str, int]:
    """Return the name of the service and the number of the database."""
    if url.scheme == "unix":
        if not url.path.startswith("/") or url.netloc.rpartition("@")[2]:
            raise InvalidRedisURLError("a socket must be like unix:///run/redis.sock")
        return "", 0
    if kind == SENTINEL:
        match = _SENTINEL_PATH_PATTERN.fullmatch(url.path)
        if not match:
            detail = "after the Sentinels comes a slash and the name of the service, in lower case, such as /mymaster"
            raise InvalidRedisURLError(detail)
        return match[1], int(match[2] or 0)
    # redis-py would treat anything that is not a number as database 0.
    if not re.fullmatch(r"/?\d*", url.path, re.ASCII):
        raise InvalidRedisURLError("it must end with the number of a database, such as redis://127.0.0.1:6379/0")
    database = int(url.path.strip("/") or 0)
    if kind == CLUSTER and (database or "db" in parse_qs(url.query)):
        raise InvalidRedisURLError("a cluster has one database, so the number must be 0")
    return "", database
