"""Errors of Redis are translated into messages that name the cause."""

from pathlib import Path

import pytest
import requests
from redis import ResponseError

from common.web.views import format_exception
from tests.support.system.servers import Redis, Service
from user_service.store.errors import translate_error


@pytest.mark.parametrize(
    ("text", "detail"),
    [
        (
            "Error running script (call to f_1): @user_script:3: @user_script: 3: -OOM command not allowed",
            "Redis is full",
        ),
        ("Error running script (call to f_1): @user_script:3: @user_script: 3: -NOREPLICAS Not enough", "Too few"),
        ("NOREPLICAS Not enough good replicas to write.", "Too few"),
        ("CLOSED", "The data has moved"),
        ("MISCONF Errors writing to the AOF file: No space left on device", "Redis cannot write to its disk"),
        (
            "this user has no permissions to run the 'wait' command or its subcommand",
            "The Redis user has no permission to run W",
        ),
        (
            "unknown command `WAIT`, with args beginning with: `1`, `1000`, ",
            "The Redis user has no permission to run WAIT.",
        ),
        (
            "The user executing the script can't run this command or subcommand",
            "The Redis user has no permission to run a required command",
        ),
        ("WRONGTYPE Operation against a key", "Redis has rejected the request."),
    ],
)
def test_errors_of_all_redis_versions_are_explained(text: str, detail: str) -> None:
    assert str(translate_error(ResponseError(text)).detail).startswith(detail)


@pytest.mark.parametrize(
    ("text", "page_message"),
    [
        ("OOM command not allowed when used memory > 'maxmemory'.", "Nothing can be saved at the moment. Please tell"),
        ("READONLY You can't write against a read only replica.", "Nothing can be saved at the moment. Please tell"),
        ("NOREPLICAS Not enough good replicas to write.", "It may have been saved. Reload the page to see."),
    ],
)
def test_pages_show_a_message_for_a_rejected_write(text: str, page_message: str) -> None:
    assert format_exception(translate_error(ResponseError(text))).startswith(page_message)


@pytest.mark.long
def test_periodic_upgrade_check_uses_the_request_timeout(tmp_path: Path) -> None:
    redis = Redis(tmp_path)
    with Service("user-service", REDIS_URL=redis.url, HEALTH_SECONDS="0.5") as service, redis, redis.client() as client:
        client.execute_command("CLIENT", "PAUSE", 1500)  # milliseconds

        assert requests.get(f"{service.url}/users", timeout=30).status_code == 200
