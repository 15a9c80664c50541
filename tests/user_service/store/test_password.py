"""Which password counts if both REDIS_URL and REDIS_PASSWORD have one."""

import re
from collections.abc import Iterator
from typing import Any

import pytest
from django_redis.cache import RedisCache

from compose.launcher.checks import check_redis
from tests.support.config.service_settings import evaluate_settings
from tests.support.system.containers import FILE
from tests.support.system.servers import HOST, Redis
from user_service.checks import check_redis_password

(COMPOSE_URL,) = re.findall(r"\$\{REDIS_URL:-(.+)\}", FILE.read_text())
LONG = "a-secret-of-its-own"


@pytest.fixture
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Redis]:
    with Redis(tmp_path_factory.mktemp("redis")) as running:
        yield running


def read_config(monkeypatch: pytest.MonkeyPatch, url: str, variable: str) -> dict[str, Any]:
    monkeypatch.setenv("REDIS_URL", url)
    monkeypatch.setenv("REDIS_PASSWORD", variable)
    return evaluate_settings("user_service.settings")["CACHES"]["default"]


@pytest.mark.parametrize(
    ("url", "variable", "password"),
    [
        (COMPOSE_URL, "", "development"),
        (COMPOSE_URL, "a/long#secret@100%25", "a/long#secret@100%25"),
        ("redis://redis:6379", "variable", "variable"),
        ("redis://:in%2Furl@redis:6379", "", "in/url"),
        ("redis://default:in%2Furl@redis:6379", "variable", "in/url"),
        ("redis://redis:6379?password=query", "variable", "query"),
        ("redis://redis:6379?password=a%2Bb&db=1&password=second", "", "a+b"),
        ("redis://redis:6379?password=development", "variable", "variable"),
    ],
)
def test_service_and_launcher_send_the_same_password(
    monkeypatch: pytest.MonkeyPatch, server: Redis, url: str, variable: str, password: str
) -> None:
    assert "redis:6379" in url
    url = url.replace("redis:6379", f"{HOST}:{server.port}")
    config = read_config(monkeypatch, url, variable)
    with server.client() as client:
        client.config_set("requirepass", password)

    assert RedisCache(config["LOCATION"], config).client.get_client().ping()
    check_redis(url, variable)


@pytest.mark.parametrize(
    "url",
    [
        "redis+sentinel://:url@host/name",
        "redis+sentinel://host/name?password=url",
        "redis+cluster://:url@host",
        "redis+cluster://host?password=url",
    ],
)
@pytest.mark.parametrize(("variable", "password"), [("", "url"), ("variable", "variable")])
def test_variable_wins_for_sentinels_and_a_cluster(
    monkeypatch: pytest.MonkeyPatch, url: str, variable: str, password: str
) -> None:
    config = read_config(monkeypatch, url, variable)

    assert config["OPTIONS"]["PASSWORD"] == password
    assert "password" not in config["LOCATION"]  # redis-py would prefer that one


@pytest.mark.parametrize(
    ("url", "variable", "is_accepted"),
    [
        ("redis://:short@host", LONG, False),
        ("redis://host?password=short", LONG, False),
        (f"redis://:{LONG}@host", "short", True),
        (f"redis://:{LONG}@host", "", True),
        (f"unix:///run/redis.sock?password={LONG}", "", True),
        (COMPOSE_URL, LONG, True),
        (COMPOSE_URL, "", False),
        ("redis+sentinel://:short@host/name", LONG, True),
        (f"redis+cluster://:{LONG}@host", "short", False),
    ],
)
def test_production_checks_the_password_that_wins(
    monkeypatch: pytest.MonkeyPatch, settings: Any, url: str, variable: str, is_accepted: bool
) -> None:
    monkeypatch.setenv("REDIS_URL", url)
    monkeypatch.setenv("REDIS_PASSWORD", variable)
    settings.REDIS_PASSWORD = evaluate_settings("user_service.settings")["REDIS_PASSWORD"]
    settings.PRODUCTION = True

    assert [error.id for error in check_redis_password()] == ([] if is_accepted else ["user_service.E001"])
