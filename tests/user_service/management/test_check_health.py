"""The command check_health."""

import json

import pytest

from tests.support.commands import call, run
from tests.support.servers import HOST, free_port


def test_healthy_service_exits_with_0() -> None:
    checked = call("check_health")

    assert (checked.code, checked.err) == (0, "")
    header, service, redis = (line.split("\t") for line in checked.out.splitlines())
    assert header == ["what", "status", "milliseconds", "layout", "error"]
    assert service == ["user-service", "healthy", "", "", ""]
    assert redis[:2] == ["  redis", "healthy"]
    assert float(redis[2]) > 0


@pytest.mark.long
def test_unhealthy_service_exits_with_1() -> None:
    checked = run("user_service", "check_health", "--json", REDIS_URL=f"redis://{HOST}:{free_port()}/0")

    assert checked.code == 1
    assert checked.err.startswith("CommandError: user-service is unhealthy.\nIs W2Meet running? redis should be at ")
    assert json.loads(checked.out)["dependencies"]["redis"]["error"] == "Redis cannot be reached."
