"""Keep the settings in a developer's shell away from tests, benchmarks and pictures."""

import os
import re
from pathlib import Path

# test_documentation.py checks that this page lists every variable that W2Meet reads.
SETTINGS_PAGE = Path(__file__).parents[3] / "common/manual/operating/settings.md"
# Downloads may need it.
KEPT_SETTINGS = {"REQUESTS_CA_BUNDLE"}
# Settings of the libraries and programs that the tests start.
OTHER_SETTINGS = re.compile(
    r"(COMPOSE|DJANGO|GUNICORN|PROMETHEUS|REDISCLI|TTY)_\w+"
    r"|COLUMNS|FORCE_COLOR|PY_COLORS|PYTHON_COLORS|PYTHONWARNINGS|MAKEFLAGS|MAKELEVEL|MFLAGS"
)
# Child processes inherit it, and so keep the settings that a test gives them.
CLEANED_FLAG = "W2MEET_TEST_ENVIRONMENT"


def remove_shell_settings() -> None:
    if CLEANED_FLAG in os.environ:
        return
    cells = re.findall(r"\| (`[A-Z0-9_`, ]+`) \|", SETTINGS_PAGE.read_text(encoding="utf-8"))
    settings = set(re.findall(r"\w+", " ".join(cells))) - KEPT_SETTINGS
    for name in list(os.environ):
        if name in settings or OTHER_SETTINGS.fullmatch(name):
            del os.environ[name]
    os.environ[CLEANED_FLAG] = "1"
