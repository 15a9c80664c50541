"""Requests and commands of a program that was written for a release, with the responses it relies on."""

import json
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

import requests

from tests.support.commands import run

USERS, AVAILABILITY, SUGGESTIONS = "user-service", "availability-service", "suggestion-service"
ANY = ...  # any value


class Call(NamedTuple):
    """A request, such as `GET /users`, and what its response contains. New members may be added, none may change."""

    service: str
    request: str
    status: Any
    expected: Any = ANY
    body: Any = None
    headers: Mapping[str, str] = {}


class Command(NamedTuple):
    """A management command, its exit code, and lines that it prints, each as text or JSON."""

    service: str
    arguments: str
    code: int
    lines: tuple[Any, ...] = ()
    stdin: str = ""


def send(call: Call, urls: Mapping[str, str]) -> Iterator[str]:
    """Send a request to the service's URL. Yield each difference from the expected response."""
    method, path = call.request.split(" ", 1)
    content: dict[str, Any] = {"data": call.body} if isinstance(call.body, str) else {"json": call.body}
    response = requests.request(method, urls[call.service] + path, headers=dict(call.headers), timeout=30, **content)
    if call.status not in (ANY, response.status_code):
        yield f"status {response.status_code} instead of {call.status}: {response.text:.200}"
    elif isinstance(call.expected, str):
        lines = response.text.replace("\r\n ", "").split("\r\n")
        yield from (f"no line {line}" for line in call.expected.splitlines() if line not in lines)
    elif call.expected is not ANY:
        yield from compare(call.expected, response.json())


def execute(command: Command, **env: str) -> Iterator[str]:
    """Run a command of this version. Yield each difference from the expected output."""
    result = run(command.service, *command.arguments.split(), stdin=command.stdin, **env)
    if result.code != command.code:
        yield f"exit code {result.code} instead of {command.code}: {result.err}"
        return
    lines = [json.loads(line) if line.startswith("{") else line for line in result.out.splitlines()]
    for expected in command.lines:
        if all(any(compare(expected, line)) for line in lines):
            yield f"no line {expected} in {lines}"


def compare(expected: Any, actual: Any, place: str = "response") -> Iterator[str]:
    """Yield each place where something expected is missing or different."""
    if expected is ANY:
        return
    if isinstance(expected, dict) and isinstance(actual, dict):
        for name, value in expected.items():
            if name in actual:
                yield from compare(value, actual[name], f"{place}.{name}")
            else:
                yield f"{place} has no {name}"
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for index, (value, other) in enumerate(zip(expected, actual, strict=True)):
            yield from compare(value, other, f"{place}[{index}]")
    elif expected != actual:
        yield f"{place} is {actual!r:.100} instead of {expected!r:.100}"
