"""A system that is open only by default serves no request that has passed a proxy."""

import pytest

from tests.support.api.problems import assert_problem
from tests.support.config.service_settings import evaluate_settings

PROXY_HEADERS = {
    "Forwarded": "for=192.0.2.1",
    "X-Forwarded-For": "192.0.2.1",
    "X-Forwarded-Host": "meet.example.org",
    "X-Forwarded-Proto": "http",
    "X-Real-IP": "192.0.2.1",
}
FROM_OUR_GATEWAY = {"X-Forwarded-For": "192.0.2.1", "X-Forwarded-Proto": "http"}


@pytest.fixture
def start_with(settings, monkeypatch):
    """Return a function that applies the rule as these environment variables set it."""

    def start_with(**env):
        for name, value in {"ACCESS": "", **env}.items():
            monkeypatch.setenv(name, value)
        evaluated = evaluate_settings("common.settings")
        settings.IS_OPEN_BY_DEFAULT = evaluated["IS_OPEN_BY_DEFAULT"]
        settings.PROXY_HEADERS = evaluated["PROXY_HEADERS"]

    return start_with


@pytest.mark.parametrize("name", PROXY_HEADERS)
def test_each_header_of_a_proxy_returns_503_except_for_health_checks(client, start_with, name):
    start_with()
    headers = {name: PROXY_HEADERS[name]}

    assert_problem(client.get("/echo?text=a", headers=headers), 503, "This request came through a proxy.")
    assert client.get("/health/live", headers=headers).status_code == 200


def test_direct_request_is_served_without_any_setting(client, start_with):
    start_with()

    assert client.get("/echo?text=a").status_code == 200


def test_explicitly_open_system_serves_a_proxy(client, start_with):
    start_with(ACCESS="open")

    assert client.get("/echo?text=a", headers=PROXY_HEADERS).status_code == 200


@pytest.mark.parametrize(("name", "status"), [("X-Forwarded-Proto", 200), ("Forwarded", 503), ("X-Real-IP", 503)])
def test_only_a_proxy_in_front_of_our_gateway_counts(client, start_with, name, status):
    start_with(HAS_GATEWAY="true")

    assert client.get("/echo?text=a", headers=FROM_OUR_GATEWAY | {name: PROXY_HEADERS[name]}).status_code == status
