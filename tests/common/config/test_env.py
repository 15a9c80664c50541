"""Settings from environment variables. An invalid value stops the start with an error that names the variable."""

import os
import subprocess
import sys
from collections.abc import Callable
from ipaddress import ip_network

import pytest
from django.core.exceptions import ImproperlyConfigured

from common.config import env
from tests.support.system.servers import ROOT

NAME = "W2MEET_TEST"


@pytest.fixture
def set_variable(monkeypatch: pytest.MonkeyPatch) -> Callable[[str], None]:
    return lambda value: monkeypatch.setenv(NAME, value)


def test_variable_is_read(set_variable: Callable[[str], None]) -> None:
    set_variable(" eleven ")

    assert env.string(NAME, "ten") == "eleven"


@pytest.mark.parametrize("empty", ["", "  ", None])
def test_unset_or_empty_variable_has_the_default(set_variable: Callable[[str], None], empty: str | None) -> None:
    if empty is not None:
        set_variable(empty)

    assert env.string(NAME, "ten") == "ten"
    assert env.string_list(NAME, "a,b") == ["a", "b"]
    assert env.boolean(NAME, default=True) is True
    assert env.seconds(NAME, 1.5) == 1.5
    assert env.integer(NAME, 3) == 3
    assert env.port(NAME, 8001) == 8001
    assert env.url(NAME) == ""
    assert env.choice(NAME, "INFO", choices=("INFO", "DEBUG")) == "INFO"


def test_list_items_are_separated_by_commas(set_variable: Callable[[str], None]) -> None:
    set_variable(" one, two,,three,")

    assert env.string_list(NAME, "") == ["one", "two", "three"]


@pytest.mark.parametrize(
    ("word", "expected"), [("1", True), ("True", True), ("on", True), ("YES", True), ("0", False), ("No", False)]
)
def test_booleans_have_several_spellings(set_variable: Callable[[str], None], word: str, expected: bool) -> None:
    set_variable(word)

    assert env.boolean(NAME, default=not expected) is expected


@pytest.mark.parametrize("value", ["http://user-service:8001/", "https://[::1]:8001", "http://host/below/"])
def test_trailing_slash_of_a_url_is_removed(set_variable: Callable[[str], None], value: str) -> None:
    set_variable(value)

    assert env.url(NAME) == value.rstrip("/")


@pytest.mark.parametrize("value", ["https://login.example.org", "https://login.example.org/", "http://host/realm/"])
def test_issuer_is_read_unchanged(set_variable: Callable[[str], None], value: str) -> None:
    set_variable(value)

    assert env.issuer(NAME) == value


def test_issuer_is_optional() -> None:
    assert env.issuer(NAME) == ""


@pytest.mark.parametrize("value", ["redis://:secret@host:6379/0", "unix:///run/redis.sock?db=1"])
def test_redis_url_is_read(set_variable: Callable[[str], None], value: str) -> None:
    set_variable(value)

    assert env.redis_url(NAME, 6379).url == value


@pytest.mark.parametrize(
    ("read", "values"),
    [
        (lambda: env.boolean(NAME, default=True), ["maybe", "2", "truee"]),
        (lambda: env.seconds(NAME, 1), ["0", "-1", "nan", "inf", "3601", "1s", "1,5"]),
        (lambda: env.integer(NAME, 1, max_value=9), ["0", "-1", "1.0", "two", "1e3", "10"]),
        (lambda: env.choice(NAME, "INFO", choices=("INFO", "DEBUG")), ["info", "TRACE"]),
        (lambda: env.networks(NAME), ["10.0.0.1/8", "10.0.0.0/33", "localhost", "10.0.0.0/8;::1"]),
        (lambda: env.secret_keys(NAME), ["short", "A" * 43, "A" * 42 + "/=", f"{'A' * 43}=,{'A' * 44}"]),
        (
            lambda: env.origins(NAME),
            ["app.example.org", "https://", "https://[::1", "https://app.example.org/", "https://APP.example.org"],
        ),
        (lambda: env.issuer(NAME), ["login.example.org", "ftp://host/", "http://host/?tenant=1", "http://host/#one"]),
        (
            lambda: env.url(NAME),
            [
                "user-service:8001",
                "ftp://host",
                "http://",
                "http:host",
                "http:///path",
                "http://host:port",
                "http://host:0",
                "http://host:65536",
                "http://[::1",
                "/",
            ],
        ),
    ],
    ids=["boolean", "seconds", "integer", "choice", "networks", "keys", "origins", "issuer", "url"],
)
def test_error_about_an_invalid_value_names_the_variable(
    set_variable: Callable[[str], None], read: Callable[[], object], values: list[str]
) -> None:
    for value in values:
        set_variable(value)
        with pytest.raises(ImproperlyConfigured, match=f"^{NAME} must be "):
            read()


def test_error_about_seconds_names_both_limits(set_variable: Callable[[str], None]) -> None:
    set_variable("7200")

    with pytest.raises(ImproperlyConfigured, match="above 0 and at most 3600, not '7200'"):
        env.seconds(NAME, 1)


def test_networks_are_parsed(set_variable: Callable[[str], None]) -> None:
    assert env.networks(NAME) == []

    set_variable("127.0.0.1, fd00::/8")
    assert env.networks(NAME) == [ip_network("127.0.0.1/32"), ip_network("fd00::/8")]


def test_secret_keys_are_parsed_and_an_invalid_one_is_not_shown(set_variable: Callable[[str], None]) -> None:
    assert env.secret_keys(NAME) == []

    set_variable(f"{'A' * 43}=,{'b-_' * 14}8=")
    assert env.secret_keys(NAME) == [f"{'A' * 43}=", f"{'b-_' * 14}8="]
    set_variable("hunter2")
    with pytest.raises(ImproperlyConfigured) as exc_info:
        env.secret_keys(NAME)
    assert "hunter2" not in str(exc_info.value)
    assert env.KEYGEN_COMMAND in str(exc_info.value)


def test_error_about_an_invalid_url_hides_the_password(set_variable: Callable[[str], None]) -> None:
    set_variable("ftp://:secret@host:6379")

    with pytest.raises(ImproperlyConfigured) as exc_info:
        env.url(NAME)

    assert "secret" not in str(exc_info.value)


def test_error_about_a_url_without_a_password_mentions_none(set_variable):
    set_variable("example.org")

    with pytest.raises(ImproperlyConfigured, match=r"with a host\.$"):
        env.url(NAME)


@pytest.mark.parametrize("start", ["secret", "123", ""])
@pytest.mark.parametrize("character", "/?#\N{FULLWIDTH SOLIDUS}")
def test_password_that_breaks_the_url_of_a_mail_server_is_told_to_be_encoded(set_variable, start, character):
    set_variable(f"smtp://ann:{start}{character}secret@mail.example.org:587")

    with pytest.raises(ImproperlyConfigured, match="must be percent-encoded") as exc_info:
        env.mail_server(NAME)

    assert "secret" not in str(exc_info.value)


@pytest.mark.parametrize(
    ("variables", "address"),
    [
        ({}, "http://127.0.0.1:8001"),
        ({"A_SERVICE_PORT": "7000"}, "http://127.0.0.1:7000"),
        ({"A_SERVICE_PORT": "7000", "A_SERVICE_URL": "http://host:1"}, "http://host:1"),
        ({"A_SERVICE_PORT": "tcp://10.0.0.1:6379", "A_SERVICE_URL": "http://host:1"}, "http://host:1"),
    ],
)
def test_url_of_another_service_defaults_to_this_machine(
    monkeypatch: pytest.MonkeyPatch, variables: dict[str, str], address: str
) -> None:
    for variable, value in variables.items():
        monkeypatch.setenv(variable, value)

    assert env.downstream_url("A_SERVICE_URL", 8001) == address


@pytest.mark.parametrize("port", ["0", "65536", "x", "tcp://10.0.0.1:6379"])
def test_invalid_port_of_another_service_is_rejected(monkeypatch: pytest.MonkeyPatch, port: str) -> None:
    monkeypatch.setenv("A_SERVICE_PORT", port)

    with pytest.raises(ImproperlyConfigured, match=r"^A_SERVICE_PORT must be a port number, not '"):
        env.downstream_url("A_SERVICE_URL", 8001)


@pytest.mark.parametrize(
    ("service", "variable"),
    [
        ("user", "REDIS_URL"),
        pytest.param("availability", "USER_SERVICE_URL", marks=pytest.mark.long),
        pytest.param("suggestion", "AVAILABILITY_SERVICE_URL", marks=pytest.mark.long),
    ],
)
def test_service_does_not_start_with_an_invalid_url(service: str, variable: str) -> None:
    command = [sys.executable, "-c", f"import {service}_service.settings"]
    bad = os.environ | {variable: "localhost:8001"}

    started = subprocess.run(command, env=bad, cwd=ROOT, capture_output=True, text=True, check=False)

    assert started.returncode == 1
    assert f"ImproperlyConfigured: {variable} " in started.stderr.splitlines()[-1]


@pytest.mark.long
def test_each_service_waits_longer_than_the_one_below_it() -> None:
    """Otherwise an error would blame the service itself instead of the dependency that it waits for."""
    limits = {
        "user": "HEALTH_SECONDS REDIS_SECONDS",
        "availability": "HEALTH_SECONDS USER_SERVICE_SECONDS",
        "suggestion": "HEALTH_SECONDS AVAILABILITY_SERVICE_SECONDS",
    }
    lines = [f"from {name}_service.settings import {names.replace(' ', ', ')}" for name, names in limits.items()]
    message = [f"print({names.replace(' ', ', ')})" for names in limits.values()]
    program = "\n".join(line for pair in zip(lines, message, strict=True) for line in pair)
    defaults = {name: value for name, value in os.environ.items() if not name.endswith("_SECONDS")}

    output = subprocess.run(
        [sys.executable, "-c", program], env=defaults, cwd=ROOT, capture_output=True, text=True, check=True
    ).stdout

    health, outputs = zip(*([float(word) for word in line.split()] for line in output.splitlines()), strict=True)
    assert health[0] < health[1] < health[2] < 3  # the timeout of containers and of the gateway
    assert outputs[0] < outputs[1] < outputs[2]


@pytest.mark.parametrize("seconds", [0.001, 3600])
def test_seconds_may_be_at_their_limits(set_variable: Callable[[str], None], seconds: float) -> None:
    set_variable(str(seconds))

    assert env.seconds(NAME, 1) == seconds
