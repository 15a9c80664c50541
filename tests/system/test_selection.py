"""pytest runs the tests that its command line selects, and a test has the same markers with every command line."""

import subprocess
import sys

import pytest

from tests.support.system.servers import ROOT

GATE_FILE = "tests/system/test_lock_files.py"
LONG_FILE = "tests/system/test_macos.py"


def run_pytest(*arguments):
    """Without a path, pytest collects only two files here, to save time."""
    options = ["--verbosity=-1", "-p", "no:cacheprovider", f"--override-ini=testpaths={GATE_FILE} {LONG_FILE}"]
    command = [sys.executable, "-m", "pytest", *options, *arguments]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False).stdout


@pytest.mark.parametrize(
    ("arguments", "files"),
    [
        ([], {GATE_FILE, LONG_FILE}),
        (["-k", "lock_files"], {GATE_FILE}),
        ([LONG_FILE], {LONG_FILE}),
        ([GATE_FILE, "-m", "long"], {GATE_FILE}),
    ],
)
def test_only_the_command_line_deselects_tests(arguments, files):
    lines = run_pytest("--collect-only", *arguments).splitlines()

    assert {line.partition("::")[0] for line in lines if "::" in line} == files


def test_docker_and_kubernetes_are_used_only_on_request():
    output = run_pytest("--setup-plan", "tests/system/test_kubernetes_cluster.py")  # it runs no fixture

    assert "add --containers" in output
    assert "SETUP" not in output
