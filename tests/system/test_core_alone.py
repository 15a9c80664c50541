"""The core of each service works without optional apps: in a copy that lacks them, and with ADDITIONS=none."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

import pytest
import redis
import requests

from compose.launcher import config
from tests.support.api.problems import assert_problem
from tests.support.system.commands import command
from tests.support.system.documentation import MANUAL_PAGES, crawl_manual
from tests.support.system.servers import ROOT, Service

GRID = [[int(day < 5 and 9 <= hour < 12) for hour in range(24)] for day in range(7)]
ANN, BOB = "ann@example.org", "bob@example.org"
OPTIONAL_PATHS = ("/start", "/week", "/event/new", "/find", "/heatmap", "/availability/heatmap", "/login/tokens")
PACKAGES = ("common", *map(config.package_name, config.SERVICES))
LONG = pytest.mark.long
SERVICE_TEST_PACKAGES = ["availability_service", "common", "suggestion_service", "user_service"]


@pytest.fixture(scope="module", params=["without the folders", pytest.param("with ADDITIONS=none", marks=LONG)])
def code(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """Return a copy of the project without optional apps. Their tests are missing, too."""
    copy = tmp_path_factory.mktemp("core")
    with pytest.MonkeyPatch.context() as patch:
        complete_packages = PACKAGES if request.param == "with ADDITIONS=none" else ()
        if complete_packages:
            patch.setenv("ADDITIONS", "none")
        for name in (*PACKAGES, "compose", "tests"):
            ignored = ["__pycache__", *(() if name in complete_packages else ("contrib",))]
            shutil.copytree(ROOT / name, copy / name, ignore=shutil.ignore_patterns(*ignored))
        for file in ("pyproject.toml", "README.md", "Makefile"):
            shutil.copy(ROOT / file, copy)
        yield copy


class Core(NamedTuple):
    """Three running services, and the headers of an administrator."""

    urls: dict[str, str]
    headers: dict[str, str]


@pytest.fixture(scope="module", params=["open", pytest.param("token", marks=LONG)])
def core(request: pytest.FixtureRequest, code: Path) -> Iterator[Core]:
    """Start the services with each kind of access."""
    with redis.Redis.from_url(os.environ["REDIS_URL"]) as store:
        store.flushdb()
    configured_urls = {name: os.environ.get(config.env_name(name, "URL"), "") for name in config.SERVICES}
    public = {config.env_name(name, "PUBLIC_URL"): url for name, url in configured_urls.items() if url}
    with ExitStack() as running:
        urls = {}
        for name in config.SERVICES:
            service = Service(name, urlsplit(configured_urls[name]).port, ACCESS=request.param, **public)
            service.code = code
            urls[name] = running.enter_context(service).url
        yield Core(urls, create_root(code) if request.param == "token" else {})


def create_root(code: Path) -> dict[str, str]:
    """Store a user with all scopes, and return their headers."""
    scopes = [f"--scope={name}" for name in ("self", "freebusy:read", "users:read", "users:write")]
    made = command("user_service", "create_token", "root@example.org", "--new-user", "Root", *scopes)
    token = subprocess.run(made, cwd=code, capture_output=True, text=True, check=True).stdout.strip()
    return {"Authorization": f"Bearer {token}"}


def test_the_core_suggests_a_meeting_for_two_users(core: Core) -> None:
    users, availability, suggestions = core.urls.values()
    session = requests.Session()
    session.headers.update(core.headers)
    for email, zone in ((ANN, "Europe/Berlin"), (BOB, "Europe/London")):
        body = {"email": email, "name": email[:3].title(), "timezone": zone, "availability": {"grid": GRID}}
        assert session.post(f"{users}/users", json=body, timeout=30).status_code == 201
        assert session.get(f"{users}/users/{email}/availability", timeout=30).json()["grid"] == GRID
    params = {"attendees": [ANN, BOB], "start": "2030-01-07", "end": "2030-01-08"}

    [common] = session.get(f"{availability}/availability/common", params=params, timeout=30).json()["common"]

    assert (common["start"], common["end"]) == ("2030-01-07T09:00:00+00:00", "2030-01-07T11:00:00+00:00")
    for prefer, start in (("first", "09:00"), ("last", "10:00")):
        suggested = session.get(f"{suggestions}/suggestions", params=params | {"prefer": prefer}, timeout=30).json()
        assert [suggestion["start"] for suggestion in suggested["suggestions"]] == [f"2030-01-07T{start}:00+00:00"]


def test_health_cascades(core: Core) -> None:
    health = requests.get(f"{core.urls['suggestion-service']}/health", timeout=30).json()

    for name in ("availability-service", "user-service", "redis"):
        health = health["dependencies"][name]
        assert health["status"] == "healthy"


def test_query_about_an_event_returns_404(core: Core) -> None:
    for name, path in (("availability-service", "/availability/common"), ("suggestion-service", "/suggestions")):
        response = requests.get(f"{core.urls[name]}{path}?event=7k3m9q2x4p8r5t6w", headers=core.headers, timeout=30)

        assert_problem(response, 404, "There is no such poll or meeting.", code="unknown-event")


def test_schema_and_forms_omit_event_and_booking(core: Core) -> None:
    for name, path in (("availability-service", "/availability/common"), ("suggestion-service", "/suggestions")):
        url = core.urls[name]
        schema = requests.get(f"{url}/schema?format=json", timeout=30).text
        page = requests.get(url + path, headers=core.headers | {"Accept": "text/html"}, timeout=30).text

        for text in (schema, page):
            assert '"buffer"' in text
            assert '"event"' not in text
            assert '"booking"' not in text


def test_login_page_exists(core: Core) -> None:
    page = requests.get(f"{core.urls['user-service']}/login", timeout=30)

    assert page.status_code == 200
    assert ('name="token"' in page.text) == bool(core.headers)


@pytest.mark.parametrize("path", ["/", "/docs", "/health", "/manual", "/nothing"])
def test_pages_link_to_no_optional_app(core: Core, path: str) -> None:
    for url in core.urls.values():
        page = requests.get(f"{url}{path}", headers={"Accept": "text/html", "User-Agent": "Mozilla/5.0"}, timeout=30)

        assert page.status_code == (404 if path == "/nothing" else 200)
        assert not any(f'href="{url}{link}"' in page.text or f'href="{link}"' in page.text for link in OPTIONAL_PATHS)


def test_manual_is_complete(core: Core) -> None:
    assert crawl_manual(f"{core.urls['user-service']}/manual") == MANUAL_PAGES


@pytest.mark.parametrize("service", [config.package_name(name) for name in config.SERVICES])
def test_only_settings_and_urls_of_the_core_name_optional_apps(service: str) -> None:
    files = [file for file in (ROOT / service).rglob("*.py") if "contrib" not in file.relative_to(ROOT).parts]

    assert {file.name for file in files if f"{service}.contrib" in file.read_text()} == {"settings.py", "urls.py"}


@pytest.mark.long
def test_import_contracts_hold(code: Path) -> None:
    subprocess.run([Path(sys.executable).with_name("lint-imports"), "--no-cache"], cwd=code, check=True)


@pytest.mark.long
@pytest.mark.parametrize("suite", SERVICE_TEST_PACKAGES)
def test_all_tests_of_the_core_pass(code: Path, suite: str) -> None:
    result = subprocess.run(
        [sys.executable, "-m", "pytest", f"tests/{suite}", "-m", "quick", "-q", "-p", "no:cacheprovider"],
        cwd=code,
        capture_output=True,
        text=True,
        check=False,
    )

    assert result.returncode == 0, result.stdout[-5000:]
