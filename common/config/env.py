"""Read typed settings from environment variables. An invalid value raises an error that names the variable."""

import os
import re
from collections.abc import Sequence
from ipaddress import IPv4Network, IPv6Network, ip_address, ip_network
from urllib.parse import SplitResult, urlsplit

from django.core.exceptions import ImproperlyConfigured

from common.config.redis_url import InvalidRedisURLError, RedisURL, parse_redis_url

DEFAULT_PUBLISH_ADDRESS = "127.0.0.1"
_PUBLIC_URL_VARIABLES = ("USER_SERVICE_PUBLIC_URL", "AVAILABILITY_SERVICE_PUBLIC_URL", "SUGGESTION_SERVICE_PUBLIC_URL")
_SERVICE_HOSTS = ("user-service", "availability-service", "suggestion-service")  # in the private network of containers
DEFAULT_ALLOWED_HOSTS = ",".join(["localhost", "127.0.0.1", "[::1]", *_SERVICE_HOSTS])
KEYGEN_COMMAND = "openssl rand -base64 32 | tr '+/' '-_'"


def string(name: str, default: str) -> str:
    """Return the variable, or the default if it is unset or empty."""
    return os.environ.get(name, "").strip() or default


def string_list(name: str, default: str) -> list[str]:
    """Return the items of a comma-separated list."""
    return [item.strip() for item in string(name, default).split(",") if item.strip()]


def boolean(name: str, *, default: bool) -> bool:
    """Return True for 1, true, yes and on, and False for 0, false, no and off."""
    value = string(name, str(default)).lower()
    if value in ("1", "true", "yes", "on"):
        return True
    if value in ("0", "false", "no", "off"):
        return False
    raise ImproperlyConfigured(f"{name} must be true or false, not {value!r}.")


def seconds(name: str, default: float) -> float:
    """Return a number of seconds above 0, at most an hour."""
    value = string(name, str(default))
    try:
        number = float(value)
    except ValueError:
        number = -1.0
    if not 0 < number <= 3600:
        raise ImproperlyConfigured(f"{name} must be a number of seconds above 0 and at most 3600, not {value!r}.")
    return number


def integer(name: str, default: int, *, min_value: int = 1, max_value: int | None = None) -> int:
    """Return an integer from `min_value` to `max_value`."""
    value = string(name, str(default))
    if not value.isdecimal() or int(value) < min_value:
        raise ImproperlyConfigured(f"{name} must be a whole number above {min_value - 1}, not {value!r}.")
    if max_value is not None and int(value) > max_value:
        raise ImproperlyConfigured(f"{name} must be at most {max_value}, not {value!r}.")
    return int(value)


def downstream_url(name: str, default_port: int) -> str:
    """Return the URL in a variable such as USER_SERVICE_URL.

    If it is unset, return localhost with the port in the matching variable, such as USER_SERVICE_PORT. That is where
    `make run` starts the service.
    """
    # Read the port only if it is needed: Kubernetes sets USER_SERVICE_PORT to a URL such as tcp://10.0.0.1:8001.
    return url(name) or f"http://127.0.0.1:{port(port_variable(name), default_port)}"


def redis_url(name: str, default_port: int) -> RedisURL:
    """Return the address of Redis, with the same fallback as `downstream_url`. Errors never show a password."""
    try:
        return parse_redis_url(string(name, "") or f"redis://127.0.0.1:{port(port_variable(name), default_port)}")
    except InvalidRedisURLError as exc:
        raise ImproperlyConfigured(f"{name} is not a valid Redis URL: {exc}.") from None


def port_variable(name: str) -> str:
    return f"{name.removesuffix('_URL')}_PORT"


def port(name: str, default: int) -> int:
    value = string(name, str(default))
    if not (value.isdecimal() and 0 < int(value) < 65536):
        raise ImproperlyConfigured(f"{name} must be a port number, not {value!r}.")
    return int(value)


def url(name: str, schemes: tuple[str, str] = ("http", "https")) -> str:
    """Return a URL without its trailing slash, or an empty string. Errors never show a password."""
    value = string(name, "")
    if value and not _parse_origin(value, schemes):
        prefixes = " or ".join(f"{scheme}://" for scheme in schemes)
        hint = " A password in it must be percent-encoded." if "@" in value else ""
        raise ImproperlyConfigured(f"{name} must be an address that begins with {prefixes}, with a host.{hint}")
    return value.rstrip("/")


def _parse_origin(address: str, schemes: tuple[str, ...] = ("http", "https")) -> str:
    """Return scheme, host and port of a URL, or "" if it is not a valid one with these schemes."""
    try:
        parts = urlsplit(address)
        is_password_cut = "@" in parts.path + parts.query + parts.fragment  # by a /, ? or # that is not encoded
        is_valid = parts.scheme in schemes and parts.hostname and parts.port != 0 and not is_password_cut
    except ValueError:
        return ""
    return f"{parts.scheme}://{parts.netloc}" if is_valid else ""


def origins(name: str) -> list[str]:
    """Return a list of web origins, such as https://app.example.org, separated by commas."""
    values = string_list(name, "")
    for origin in values:
        if origin != _parse_origin(origin).lower():
            raise ImproperlyConfigured(f"{name} must be origins such as https://app.example.org, not {origin!r}.")
    return values


def mail_server(name: str) -> SplitResult | None:
    """Return the URL of an SMTP server, such as smtp://USER:PASSWORD@HOST:587. Errors never show a password."""
    value = url(name, ("smtp", "smtps"))
    return urlsplit(value) if value else None


def issuer(name: str) -> str:
    """Return the identifier of an OpenID provider, or an empty string. A trailing slash is significant."""
    address = urlsplit(url(name))
    if address.query or address.fragment:
        raise ImproperlyConfigured(f"{name} must be an address without a query or a fragment.")
    return string(name, "")


def networks(name: str) -> list[IPv4Network | IPv6Network]:
    """Return a comma-separated list of networks, such as 10.0.0.0/8."""
    try:
        return [ip_network(item) for item in string_list(name, "")]
    except ValueError as exc:
        raise ImproperlyConfigured(f"{name} must be networks, separated by commas: {exc}.") from None


def secret_keys(name: str) -> list[str]:
    """Return comma-separated secret keys, each 32 bytes in URL-safe base64. Errors never show a key."""
    keys = string_list(name, "")
    if not all(re.fullmatch(r"[\w-]{43}=", key, re.ASCII) for key in keys):
        raise ImproperlyConfigured(f"{name} must be keys, separated by commas, each made by: {KEYGEN_COMMAND}")
    return keys


def choice(name: str, default: str, *, choices: Sequence[str]) -> str:
    value = string(name, default)
    if value not in choices:
        raise ImproperlyConfigured(f"{name} must be one of {', '.join(choices)}, not {value!r}.")
    return value


def access_mode(name: str) -> str:
    """Return "open" or "token". The default is "token" if other machines may connect."""
    return choice(name, "token" if is_published() else "open", choices=("open", "token"))


def is_published() -> bool:
    """Return whether other machines may connect, directly or through a proxy."""
    public_hosts = filter(None, (urlsplit(url(variable)).hostname for variable in _PUBLIC_URL_VARIABLES))
    added_hosts = {host.lower() for host in string_list("ALLOWED_HOSTS", "")}.difference(_SERVICE_HOSTS)
    has_other_address = string("PUBLISH_ADDRESS", DEFAULT_PUBLISH_ADDRESS) != DEFAULT_PUBLISH_ADDRESS
    return has_other_address or not all(map(_is_loopback, [*public_hosts, *added_hosts]))


def _is_loopback(host: str) -> bool:
    try:
        return ip_address(host.strip("[]")).is_loopback
    except ValueError:
        return host == "localhost"
