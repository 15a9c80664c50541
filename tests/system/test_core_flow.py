"""The core flow through all three services, also while Redis fails."""

import re
import signal
from typing import Any

import pytest
import requests
from tzdata import IANA_VERSION

from tests.support.system.core_flow import (
    REDIS_PASSWORD,
    TIMEOUT_SECONDS,
    assert_group_gets_its_meeting,
    create_group,
    create_monday_user,
    fetch_common_time,
    fetch_suggestions,
    is_healthy,
)
from tests.support.system.servers import Redis, System, eventually

pytestmark = pytest.mark.quick

EMAIL_LENGTH = 254


@pytest.fixture(scope="module")
def group(system: System) -> list[str]:
    return create_group(system)


def fetch_root_cause(url: str) -> str:
    """Return the error of the innermost dependency of an unhealthy service."""
    response = requests.get(f"{url}/health", timeout=TIMEOUT_SECONDS)
    assert response.status_code == 503
    assert REDIS_PASSWORD not in response.text
    body: dict[str, Any] = response.json()
    while body.get("dependencies"):
        (body,) = body["dependencies"].values()
        assert body["status"] == "unhealthy"
    return str(body["error"])


def test_users_in_two_time_zones_get_a_meeting(system: System, group: list[str]) -> None:
    assert_group_gets_its_meeting(system, group)


def test_request_id_is_in_the_logs_of_all_services(system: System, group: list[str]) -> None:
    response = fetch_suggestions(system, group, **{"X-Request-ID": "from-the-caller/1"})

    assert response.headers["X-Request-ID"] == "from-the-caller/1"
    line = re.compile(r"^(\S+) +\| .* \[from-the-caller/1\] access: ", re.MULTILINE)
    eventually(lambda: sorted(line.findall(system.log)) == sorted(system.urls), "a line of each service")


def test_services_and_worker_log_their_time_zone_rules(system: System) -> None:
    line = re.compile(rf"^(\S+) +\| .* Using the time zone rules {IANA_VERSION}\.", re.MULTILINE)
    names = sorted([*system.urls, "user-service"])  # the worker logs under this name too

    eventually(lambda: sorted(line.findall(system.log)) == names, "a line of each")


def test_fifty_attendees_with_the_longest_emails_fit_in_one_get(system: System) -> None:
    domain = f"{'d' * 60}.{'e' * 60}.{'f' * 60}.example"
    local = "%'/+&" * 11
    emails = [f"{local}{number:03}".rjust(EMAIL_LENGTH - len(domain) - 1, "x") + f"@{domain}" for number in range(50)]
    assert {len(email) for email in emails} == {EMAIL_LENGTH}
    for email in emails:
        create_monday_user(system, email, "UTC", "10:00", "12:00")

    assert [piece["minutes"] for piece in fetch_common_time(system, emails).json()["common"]] == [120]
    (meeting,) = fetch_suggestions(system, emails).json()["suggestions"]
    assert meeting["available"] == emails


def test_services_recover_when_a_killed_redis_is_back(system: System, redis: Redis, group: list[str]) -> None:
    redis.stop(signal.SIGKILL)
    for url in system.urls.values():
        assert fetch_root_cause(url) == "Redis cannot be reached."
    assert fetch_suggestions(system, group).status_code == 503

    redis.start().wait_until_ready()

    eventually(lambda: is_healthy(system), "health")
    eventually(lambda: fetch_suggestions(system, group).ok, "a suggestion")
    assert fetch_suggestions(system, group).json()["suggestions"]


def test_logs_do_not_contain_the_redis_password(system: System) -> None:
    assert REDIS_PASSWORD in system.env["REDIS_URL"]
    assert REDIS_PASSWORD not in system.log
