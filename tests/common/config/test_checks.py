"""The system checks of ALLOWED_HOSTS, the public URLs and PRODUCTION."""

import os
import subprocess
import sys
from typing import Any

import pytest

from common.config.checks import check_allowed_hosts, check_production
from tests.support.system import commands
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS, Service
from user_service.checks import check_redis_password


@pytest.mark.parametrize(
    ("entry", "right_form"),
    [
        ("https://meet.example.com", "meet.example.com"),
        ("https://Meet.example.com:8443/start", "meet.example.com"),
        ("meet.example.com:8001", "meet.example.com"),
        ("meet.example.com/", "meet.example.com"),
        ("meet.example.com.", "meet.example.com"),
        ("a.example.com b.example.com", "a.example.com,b.example.com"),
        ("a.example.com;b.example.com", "a.example.com,b.example.com"),
        ('"meet.example.com"', "meet.example.com"),
        ("*.example.com", ".example.com"),
        ("büro.example.com", "xn--bro-hoa.example.com"),
        ("fd00::1", "[fd00::1]"),
        ("[fd00::1]:8001", "[fd00::1]"),
        ("my_host", "meet.example.org"),
        ("http://[", "meet.example.org"),
    ],
)
def test_malformed_entry_is_a_warning_with_the_right_form(settings: Any, entry: str, right_form: str) -> None:
    settings.ALLOWED_HOSTS = ["localhost", entry]

    (message,) = check_allowed_hosts()

    assert not message.is_serious()
    assert repr(entry) in message.msg
    assert message.hint.endswith(f": {right_form}")


@pytest.mark.parametrize(
    "hosts",
    [
        ["*"],
        ["Meet.Example.org", ".example.org", "127.0.0.1", "[::1]", "user-service"],
        ["10.0.0.7", "[10.0.0.7]"],
        ["fd00::7", "[fd00::7]"],
    ],
)
def test_hosts_that_all_work_get_no_warning(settings: Any, hosts: list[str]) -> None:
    settings.ALLOWED_HOSTS = hosts

    assert check_allowed_hosts() == []


@pytest.mark.long
@pytest.mark.parametrize(("hosts", "exit_code"), [("localhost,https://a.example.com", 0), ("https://a.example.com", 1)])
def test_startup_reports_a_malformed_entry_and_fails_only_if_none_is_valid(hosts: str, exit_code: int) -> None:
    started = subprocess.run(
        [sys.executable, "-c", "import suggestion_service.wsgi"],
        env=os.environ | {"ALLOWED_HOSTS": hosts, "DJANGO_SETTINGS_MODULE": "suggestion_service.settings"},
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_SECONDS,
    )

    assert started.returncode == exit_code
    problems = [line for line in started.stderr.splitlines() if " INFO " not in line]
    assert problems[-1].endswith("separate them by commas: a.example.com")
    assert len(problems) == 1 + exit_code


@pytest.mark.parametrize(
    ("name", "value", "error"),
    [
        ("DEBUG", True, "common.E001"),
        ("ALLOWED_HOSTS", ["localhost", "*"], "common.E002"),
        ("IS_OPEN", True, "common.E003"),
        ("REDIS_PASSWORD", "x" * 15, "user_service.E001"),
    ],
)
def test_unsafe_setting_is_an_error_only_in_production(settings: Any, name: str, value: Any, error: str) -> None:
    settings.IS_OPEN, settings.REDIS_PASSWORD = False, "x" * 16
    settings.PUBLIC_URLS = {"user-service": "https://meet.example.org"}
    setattr(settings, name, value)
    assert check_production() + check_redis_password() == []

    settings.PRODUCTION = True
    assert [message.id for message in check_production() + check_redis_password()] == [error]


@pytest.mark.long
@pytest.mark.parametrize("service", ["user_service", "availability_service", "suggestion_service"])
def test_deployment_check_has_no_warning(service: str) -> None:
    result = commands.run(service, "check", "--deploy", "--fail-level=WARNING")

    assert (result.code, result.err) == (0, "")


@pytest.mark.long
def test_service_starts_and_warns_of_the_public_urls_that_have_a_path() -> None:
    with Service(
        "user-service",
        USER_SERVICE_PUBLIC_URL="https://example.org/meet",
        AVAILABILITY_SERVICE_PUBLIC_URL="https://example.org:8443/",
        SUGGESTION_SERVICE_PUBLIC_URL="https://example.org/meet/",
    ) as service:
        [warning] = [line for line in service.log.splitlines() if "PUBLIC_URL" in line]

    assert "WARNING" in warning
    assert "from USER_SERVICE_PUBLIC_URL, SUGGESTION_SERVICE_PUBLIC_URL," in warning


@pytest.mark.parametrize(
    ("url", "warns"), [("", True), ("http://localhost:8001", True), ("https://meet.example.org", False)]
)
def test_missing_public_url_is_a_warning_only_in_production(settings: Any, url: str, warns: bool) -> None:
    settings.IS_OPEN, settings.PUBLIC_URLS = False, {"user-service": url}
    assert check_production() == []

    settings.PRODUCTION = True
    messages = [(message.is_serious(), "USER_SERVICE_PUBLIC_URL" in message.hint) for message in check_production()]

    assert messages == [(False, True)] * warns
