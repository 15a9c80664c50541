"""The tests neither depend on the developer's shell, nor touch the developer's servers."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.system.servers import HOST, ROOT, Redis

TEST_THAT_FLUSHES = "tests/user_service/test_health.py"
SETTINGS = {
    "ACCESS": "token",
    "FORCE_COLOR": "1",
    "MAIL_URL": f"smtp://{HOST}:1",
    "OTHER_REDIS_URL": f"redis://{HOST}:1",
    "SUGGESTION_SERVICE_PUBLIC_URL": f"http://{HOST}:1",
    "TRUSTED_PROXIES": "0.0.0.0/0",
}


def run_python(*arguments, **exported):
    """Run Python in a new shell that has exported these variables."""
    env = {"PATH": os.environ["PATH"]} | exported
    return subprocess.run([sys.executable, *arguments], cwd=ROOT, env=env, capture_output=True, text=True, check=False)


@pytest.fixture
def developers_redis(tmp_path: Path):
    with Redis(tmp_path) as server, server.client() as client:
        client.set("thesis", "the only copy")
        yield server


@pytest.mark.parametrize(
    ("module", "options", "exit_code"),
    [
        ("user_service.settings", [], pytest.ExitCode.OK),
        ("another_project.settings", [], pytest.ExitCode.OK),
        ("", ["--ds=user_service.settings"], pytest.ExitCode.USAGE_ERROR),
    ],
)
def test_pytest_keeps_the_data_of_the_redis_in_the_shell(developers_redis, module, options, exit_code):
    exported = SETTINGS | {"DJANGO_SETTINGS_MODULE": module, "REDIS_URL": developers_redis.url}

    result = run_python("-m", "pytest", "-p", "no:cacheprovider", TEST_THAT_FLUSHES, *options, **exported)

    with developers_redis.client() as client:
        assert client.keys() == [b"thesis"]
    assert result.returncode == exit_code, result.stdout + result.stderr


def test_another_server_on_the_port_is_not_taken_for_the_started_one(developers_redis, tmp_path_factory):
    server = Redis(tmp_path_factory.mktemp("second"), developers_redis.port)

    with pytest.raises(AssertionError, match="Address already in use"), server:
        pass


@pytest.mark.parametrize("module", ["tests.settings", "tests.benchmarks.footprint", "tests.pictures"])
def test_settings_of_the_shell_are_removed(module):
    result = run_python("-c", f"import os, {module}; print(*os.environ)", **SETTINGS, REQUESTS_CA_BUNDLE="ca.pem")

    names = set(result.stdout.split())
    assert {"PATH", "REQUESTS_CA_BUNDLE"} <= names
    assert names.isdisjoint(SETTINGS)
