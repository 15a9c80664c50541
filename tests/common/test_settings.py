"""Each variable of the core reaches its setting. Other tests override the settings, and check their effect."""

from typing import Any

import pytest

from tests.support.config.service_settings import evaluate_settings


@pytest.mark.parametrize(
    ("package", "variable", "text", "value"),
    [
        ("common", "ALLOWED_HOSTS", "a.example.org,b.example.org", ["a.example.org", "b.example.org"]),
        ("common", "BODY_SECONDS", "7", 7),
        ("common", "DEBUG", "true", True),
        ("common", "LOG_FORMAT", "json", "json"),
        ("common", "LOG_LEVEL", "ERROR", "ERROR"),
        ("common", "MAX_IN_FLIGHT", "7", 7),
        ("common", "PRODUCTION", "true", True),
        ("common", "SESSION_DOMAIN", "example.org", "example.org"),
        ("common", "STATIC_ROOT", "/app/static", "/app/static"),
        ("user_service", "HEALTH_SECONDS", "7", 7),
        ("user_service", "RATE_PER_MINUTE", "7", 7),
        ("user_service", "REDIS_PASSWORD", "100%25", "100%25"),
        ("user_service", "REDIS_REPLICAS", "2", 2),
        ("user_service", "REDIS_SECONDS", "7", 7),
        ("user_service", "REDIS_SENTINEL_PASSWORD", "secret", "secret"),
        ("user_service", "SHARING", "nobody", "nobody"),
        ("user_service", "SIGN_UP", "true", True),
        ("availability_service", "HEALTH_SECONDS", "7", 7),
        ("availability_service", "USER_SERVICE_SECONDS", "7", 7),
        ("suggestion_service", "AVAILABILITY_SERVICE_SECONDS", "7", 7),
        ("suggestion_service", "HEALTH_SECONDS", "7", 7),
    ],
)
def test_variable_becomes_a_setting(
    monkeypatch: pytest.MonkeyPatch, package: str, variable: str, text: str, value: Any
) -> None:
    monkeypatch.setenv(variable, text)

    assert evaluate_settings(f"{package}.settings")[variable] == value


def test_port_of_availability_service_is_used_without_its_url(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("AVAILABILITY_SERVICE_URL")
    monkeypatch.setenv("AVAILABILITY_SERVICE_PORT", "9002")

    assert evaluate_settings("suggestion_service.settings")["AVAILABILITY_SERVICE_URL"] == "http://127.0.0.1:9002"


@pytest.mark.parametrize("service", ["user_service", "availability_service", "suggestion_service"])
@pytest.mark.parametrize(
    ("address", "access", "expected"),
    [("", "", "open"), ("127.0.0.1", "", "open"), ("0.0.0.0", "", "token"), ("192.0.2.7", "open", "open")],
)
def test_published_services_need_a_token_by_default(monkeypatch, service, address, access, expected):
    monkeypatch.setenv("PUBLISH_ADDRESS", address)
    monkeypatch.setenv("ACCESS", access)

    assert evaluate_settings(f"{service}.settings")["ACCESS"] == expected


@pytest.mark.parametrize(
    ("hosts", "access", "expected"),
    [
        ("localhost,meet.example.org", "", "token"),
        (".example.org", "", "token"),
        ("192.0.2.7", "", "token"),
        ("*", "", "token"),
        ("meet.example.org", "open", "open"),
        ("", "", "open"),
        ("LocalHost,user-service,availability-service,suggestion-service,127.0.0.1,[::1]", "", "open"),
    ],
)
def test_allowed_host_that_is_not_local_makes_tokens_the_default(monkeypatch, hosts, access, expected):
    monkeypatch.setenv("ALLOWED_HOSTS", hosts)
    monkeypatch.setenv("ACCESS", access)

    assert evaluate_settings("user_service.settings")["ACCESS"] == expected


@pytest.mark.parametrize("service", ["USER", "AVAILABILITY", "SUGGESTION"])
@pytest.mark.parametrize(
    ("url", "access", "expected"),
    [
        ("https://meet.example.org", "", "token"),
        ("http://192.0.2.7:8001", "", "token"),
        ("http://localhost.example.org", "", "token"),
        ("https://meet.example.org", "open", "open"),
        ("http://LOCALHOST:9001/", "", "open"),
        ("http://127.0.0.2:8001", "", "open"),
        ("http://[::1]:8001", "", "open"),
    ],
)
def test_public_url_of_any_service_makes_tokens_the_default(monkeypatch, service, url, access, expected):
    monkeypatch.setenv(f"{service}_SERVICE_PUBLIC_URL", url)
    monkeypatch.setenv("ACCESS", access)

    assert evaluate_settings("user_service.settings")["ACCESS"] == expected
