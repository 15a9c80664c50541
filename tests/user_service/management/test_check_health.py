"""The command check_health."""

import json

import pytest

from tests.support.system.commands import call, run
from tests.support.system.servers import HOST, free_port


def test_healthy_service_exits_with_0() -> None:
    result = call("check_health")

    assert (result.code, result.err) == (0, "")
    header, service, redis = (line.split("\t") for line in result.out.splitlines())
    assert header == ["what", "status", "milliseconds", "layout", "error"]
    assert service == ["user-service", "healthy", "", "", ""]
    assert redis[:2] == ["  redis", "healthy"]
    assert float(redis[2]) > 0


@pytest.mark.long
def test_unhealthy_service_exits_with_1() -> None:
    result = run("user_service", "check_health", "--json", REDIS_URL=f"redis://{HOST}:{free_port()}/0")

    assert result.code == 1
    assert result.err.startswith("CommandError: user-service is unhealthy.\nIs W2Meet running? redis should be at ")
    assert json.loads(result.out)["dependencies"]["redis"]["error"] == "Redis cannot be reached."
