"""The log lines about the version of the time zone rules."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from tzdata import IANA_VERSION

from tests.support.system.servers import ROOT


@pytest.mark.parametrize(
    ("file", "content", "warnings"),
    [
        ("tzdata.zi", "# version 2999a-dirty\n# more\n", 1),
        ("+VERSION", "2999a\n", 1),
        ("tzdata.zi", f"# version {IANA_VERSION}\n", 0),
        ("tzdata.zi", "# version 2025b\n", 0),
        ("tzdata.zi", "# version unknown\n", 0),
    ],
)
def test_newer_rules_of_the_system_get_one_warning(tmp_path: Path, file: str, content: str, warnings: int) -> None:
    (tmp_path / file).write_text(content)
    script = "from common.config.timezone_rules import *; log_version(); warn_if_outdated()"
    env = os.environ | {"PYTHONTZPATH": f"{tmp_path / 'missing'}:{tmp_path}"}

    result = subprocess.run(
        [sys.executable, "-c", script], cwd=ROOT, env=env, capture_output=True, text=True, check=True
    )

    expected = f"rules {IANA_VERSION}, but this system has 2999a,"
    assert [expected in line for line in result.stderr.splitlines()] == [True] * warnings
