"""Responses match the OpenAPI documents, for requests that Schemathesis generates."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
from cryptography.fernet import Fernet

from compose.launcher.config import SERVICES
from tests.support.system.servers import System

pytestmark = pytest.mark.fuzz

CONFIG = Path(__file__).with_name("schemathesis.toml")
# How many requests for each operation, besides those for the limits. Without it, they are the same each time.
EXAMPLES = os.environ.get("FUZZ_EXAMPLES")
TOKENS = "/tokens"
SECONDS = 3600 if EXAMPLES else 900


@pytest.fixture(scope="module")
def open_system(tmp_path_factory: pytest.TempPathFactory) -> Iterator[System]:
    """A system that accepts calendar feeds."""
    key = Fernet.generate_key().decode()
    with System(DATA_DIR=str(tmp_path_factory.mktemp("data")), CALENDAR_KEYS=key) as running:
        yield running


@pytest.fixture(autouse=True)
def _users(open_system: System) -> None:
    """Store the users that schemathesis.toml names."""
    for email in ("ann@example.org", "raj@example.org"):
        free = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}
        body = {"email": email, "name": "Someone", "availability": free}
        assert requests.post(f"{open_system.users}/users", json=body, timeout=30).status_code in {201, 409}


@pytest.mark.parametrize("service", SERVICES)
def test_responses_match_the_openapi_document(service: str, open_system: System, tmp_path: Path) -> None:
    url = open_system.urls[service]
    command = ["schemathesis.cli", "--config-file", str(CONFIG), "run", f"{url}/schema", "--no-color"]
    # With ACCESS=open there are no tokens.
    command += ["--exclude-path-regex", f"^{TOKENS}"]
    command += ["--max-examples", EXAMPLES] if EXAMPLES else ["--generation-deterministic"]
    report = ["--report", "har", "--report-har-path", str(tmp_path / "har.json")]

    result = subprocess.run(
        [sys.executable, "-m", *command, *report], capture_output=True, text=True, timeout=SECONDS, check=False
    )

    assert result.returncode == 0, result.stdout + result.stderr
    responded = json.loads((tmp_path / "har.json").read_text())["log"]["entries"]
    document = requests.get(f"{url}/schema", {"format": "json"}, timeout=30).json()
    tried_all = [(method, path) for method, path in operations(document) if not path.startswith(TOKENS)]
    assert not [operation for operation in tried_all if not succeeded(operation, responded)]


def operations(document: dict[str, Any]) -> list[tuple[str, str]]:
    """Return method and path of every documented operation."""
    return [(method.upper(), path) for path, methods in document["paths"].items() for method in methods]


def succeeded(operation: tuple[str, str], responded: list[dict[str, Any]]) -> bool:
    """Return whether the operation succeeded at least once."""
    method, path = operation
    pattern = re.compile(r"http://[^/]+" + re.sub(r"\\{\w+\\}", "[^/?]+", re.escape(path)) + r"(\?.*)?")
    return any(
        entry["request"]["method"] == method and pattern.fullmatch(entry["request"]["url"])
        for entry in responded
        if entry["response"]["status"] < 300
    )
