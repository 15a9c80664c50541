"""Commands start quickly, because they import only what they use."""

import os
import subprocess
import sys

import pytest

from tests.support.system.commands import run
from tests.support.system.servers import ROOT, TIMEOUT_SECONDS

pytestmark = pytest.mark.long

SERVER_MODULES = {"compose.launcher.run", "icalendar", "drf_spectacular.openapi"}


@pytest.mark.parametrize(
    ("arguments", "unused"),
    [
        ("--help", {*SERVER_MODULES, "django.core.management", "redis", "requests", "urllib.request"}),
        ("user-service list_users --help", SERVER_MODULES),
        ("user-service show_user --help", SERVER_MODULES),
        ("suggestion-service suggest --help", {*SERVER_MODULES, "redis"}),
    ],
)
def test_command_imports_no_large_module_that_it_does_not_use(tmp_path, arguments, unused):
    result = subprocess.run(
        [sys.executable, "-X", "importtime", "-m", "compose.launcher.cli", *arguments.split()],
        env=os.environ | {"DATA_DIR": str(tmp_path)},
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=True,
        timeout=TIMEOUT_SECONDS,
    )

    imported = {line.rpartition("|")[2].strip() for line in result.stderr.splitlines()}
    assert "compose.launcher.config" in imported
    assert imported & unused == set()


def test_running_command_collects_garbage_but_skips_the_loaded_modules():
    result = run(
        "user_service", "shell", "--no-imports", "-c", "import gc; print(gc.isenabled(), gc.get_freeze_count())"
    )

    is_enabled, frozen_count = result.out.split()
    assert is_enabled == "True"
    assert int(frozen_count) > 10_000
