"""The paths and methods in a service's URLconf: `python -m tests.support.api.routes` prints the paths as JSON."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from functools import cache
from typing import Any, NamedTuple

from compose.launcher.config import SERVICES, package_name
from tests.support.system.servers import ROOT

EXAMPLES = {
    "email": "ann@example.org",
    "token_id": "5f2d8c1e9a7b4c60",
    "date": "2026-12-24",
    "name": "work",
    "event_id": "7k3m9q2x4p8r5t6w",
    "booking_id": "interview-4711",
    "kind": "google",
    "page": "guide/api",
}
METHODS = ("GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE", "TRACE", "PROPFIND")


class Route(NamedTuple):
    """A call to a service."""

    method: str
    path: str


def get_routes(service: str) -> list[Route]:
    """Return all paths of a service with every method, including unsupported ones."""
    return [Route(method, path) for path in _read_paths()[service] for method in METHODS]


@cache
def _read_paths() -> dict[str, list[str]]:
    """Return the paths of each service. The process that runs the tests may have other settings, or none."""
    env = os.environ | {"DJANGO_SETTINGS_MODULE": "tests.support.config.combined_settings"}
    output = subprocess.run(
        [sys.executable, "-m", __name__], env=env, cwd=ROOT, capture_output=True, text=True, check=True
    ).stdout
    paths: dict[str, list[str]] = json.loads(output)
    return paths


def _paths(patterns: list[Any], before: str = "") -> Iterator[str]:
    for pattern in patterns:
        path = before + str(pattern.pattern)
        if hasattr(pattern, "url_patterns"):
            yield from _paths(pattern.url_patterns, path)
        elif pattern.name == "not-found":
            yield "/nothing/is/here"
        else:
            yield "/" + re.sub(r"<\w+:(\w+)>", lambda found: EXAMPLES.get(found[1], found[1]), path)


if __name__ == "__main__":
    import django
    from django.urls import get_resolver

    django.setup()
    found = {name: sorted(_paths(get_resolver(f"{package_name(name)}.urls").url_patterns)) for name in SERVICES}
    sys.stdout.write(json.dumps(found))
