"""Run management commands in this process, with pipes, or on a terminal."""

import io
import json
import os
import pty
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import redirect_stderr, redirect_stdout
from typing import Any, NamedTuple
from unittest import mock

import pytest
from django.core.management import CommandError, call_command

from tests.support.system.servers import ROOT, TIMEOUT_SECONDS


class Result(NamedTuple):
    """The exit code and the output of a command."""

    code: int
    out: str
    err: str


def command(service: str, *arguments: str) -> list[str]:
    """Return the command line of a management command."""
    return [sys.executable, f"{service}/manage.py", *arguments]


def call(*arguments: str, stdin: str = "") -> Result:
    """Run a command of the tested service in this process, which takes a tenth of the time."""
    out, err = io.StringIO(), io.StringIO()
    code = 0
    with tempfile.TemporaryFile("w+", encoding="utf-8") as typed, redirect_stdout(out), redirect_stderr(err):
        typed.write(stdin)
        typed.seek(0)
        try:
            with mock.patch.object(sys, "stdin", typed):
                call_command(*arguments)
        except CommandError as exc:
            code = exc.returncode
            err.write(f"CommandError: {exc}\n")
    return Result(code, out.getvalue(), err.getvalue())


def get_audit_lines(caplog: pytest.LogCaptureFixture) -> list[str]:
    """Return the audit lines that this process has written since the last call."""
    lines = [record.getMessage() for record in caplog.records if record.name == "audit"]
    caplog.records.clear()
    return lines


def run(service: str, *arguments: str, stdin: str = "", **env: str) -> Result:
    """Run a command in a process of its own, with pipes."""
    result = subprocess.run(
        command(service, *arguments),
        input=stdin,
        env=os.environ | _settings(service) | env,
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
        timeout=TIMEOUT_SECONDS,
    )
    return Result(result.returncode, result.stdout, result.stderr)


def run_on_terminal(service: str, *arguments: str, typed: str = "", **env: str) -> Result:
    """Run a command on a terminal of 100 columns, where both outputs are one."""
    ours, theirs = pty.openpty()
    screen = {"TERM": "xterm-256color", "COLUMNS": "100"}
    without = {name: value for name, value in os.environ.items() if name not in ("NO_COLOR", "FORCE_COLOR")}
    process = subprocess.Popen(
        command(service, *arguments),
        env=without | screen | _settings(service) | env,
        cwd=ROOT,
        stdin=theirs,
        stdout=theirs,
        stderr=theirs,
    )
    os.close(theirs)
    os.write(ours, typed.encode())
    shown = b"".join(_read(ours)).decode().replace("\r\n", "\n")
    os.close(ours)
    return Result(process.wait(TIMEOUT_SECONDS), shown, "")


def _settings(service: str) -> dict[str, str]:
    """Replace the settings module of the suite that runs the command."""
    return {"DJANGO_SETTINGS_MODULE": f"{service}.settings"}


def _read(terminal: int) -> Iterator[bytes]:
    while True:
        try:
            yield os.read(terminal, 65536)
        except OSError:  # Linux: the other end is closed
            return


def call_json(*arguments: str) -> Any:
    output = call(*arguments, "--json")
    assert output.code == 0, output.err
    return json.loads(output.out)
