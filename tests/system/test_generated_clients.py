"""Clients that are generated with the commands of the manual complete the core flow, also with a later release.

Without the manual's options for Go, a type such as `NewUser` clashes with the constructor of `User`, enums share
constants, and a response with a new field fails with `json: unknown field`. Without those for Java, the model
`Override` clashes with `@Override`, unset lists are sent as empty lists, and fields that have two types fail.
"""

import json
import os
import re
import shutil
import socket
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import requests

from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.emulators import install, pip_install
from tests.support.system import commands
from tests.support.system.releases import PREVIOUS_RELEASE, OldService, unpack_release
from tests.support.system.servers import ROOT, Redis, Service, System

pytestmark = pytest.mark.long

PAGE = ROOT / "common/manual/guide/clients.md"
EXAMPLE_URL = "http://localhost:8003"
# The programs in `clients`, by the heading of their section in the manual.
PROGRAMS = {
    "Python with openapi-python-client": "openapi_python_client.py",
    "Python with OpenAPI Generator": "openapi_generator.py",
    "Go with OpenAPI Generator": "openapi_generator.go",
    "Java with OpenAPI Generator": "OpenApiGenerator.java",
    "TypeScript with openapi-typescript": "openapi_fetch.ts",
    "TypeScript with Hey API": "hey_api.ts",
}
BOOKING_PROGRAM = Path(__file__).with_name("generated_booking_client.py")
PYTHON = ("openapi-python-client==0.29.1", "openapi-generator-cli==7.29.0")
NODE = (
    *("openapi-typescript@7.13.0", "openapi-fetch@0.17.0", "@hey-api/openapi-ts@0.99.0"),
    # openapi-typescript accepts no TypeScript after 5.
    *("typescript@5.9.3", "esbuild@0.28.2", "@types/node@26"),
)
COMPILE = (
    *("--strict", "--noEmit", "--skipLibCheck", "--module", "esnext", "--moduleResolution", "bundler"),
    *("--target", "es2022", "--lib", "es2022,dom,dom.iterable", "--types", "node"),
)
# The only library that a Go client needs, from Debian's golang-gopkg-validator.v2-dev.
GO_MODULE = "gopkg.in/validator.v2"
GO_MODULE_SOURCE = Path("/usr/share/gocode/src", GO_MODULE)
# A Java client needs these annotations, from Debian's libjakarta-annotation-api-java, and Jackson.
JAVA_ANNOTATIONS = Path("/usr/share/java/jakarta-annotation-api.jar")
# Debian lacks Jackson's module for java.time, but the generator contains all of Jackson.
JACKSON = "python/openapi_generator_cli/openapi-generator.jar"
# The cached scripts of these packages name the Python that installed them, which may be gone.
SHELL_FUNCTIONS = """
openapi-python-client() { python -m openapi_python_client "$@"; }
openapi-generator-cli() { python -c 'import openapi_generator_cli as generator; generator.cli()' "$@"; }
"""
QUICK_JAVA = "-XX:TieredStopAtLevel=1"  # short runs are faster without the optimizing compiler
SECONDS = 300
NEW_FIELD = "added_later"


class LaterRelease(StubServer):
    """A proxy that adds a field to each object of a response, and accepts it back. It serves one request at a time."""

    def __init__(self, service_url: str) -> None:
        super().__init__()
        self._service_url = service_url
        self.behave = self._forward

    def _forward(self, connection: socket.socket) -> None:
        request = self.received[-1]
        method, path, _ = request.line.split()
        body = json.loads(request.body or "null", object_hook=self._remove_field)
        headers = {name: request.headers[name] for name in ("Accept", "Authorization", "Content-Type")}
        response = requests.request(method, self._service_url + path, json=body, headers=headers, timeout=30)
        content = response.content and response.json(object_hook=self._add_field)
        status = f"{response.status_code} {response.reason}"
        respond_with(content, status, response.headers.get("Content-Type", "text/plain"))(connection)

    @staticmethod
    def _add_field(fields: dict[str, Any]) -> dict[str, Any]:
        is_map_by_email = all("@" in name for name in fields)
        return fields if is_map_by_email else fields | {NEW_FIELD: 1}

    @staticmethod
    def _remove_field(fields: dict[str, Any]) -> dict[str, Any]:
        return {name: value for name, value in fields.items() if name != NEW_FIELD}


@pytest.fixture
def later_urls(system: System) -> Iterator[list[str]]:
    """Return URLs of the three services at which responses have a field that the OpenAPI documents lack."""
    with ExitStack() as stack:
        yield [stack.enter_context(LaterRelease(url)).url for url in system.urls.values()]


@pytest.fixture(scope="module")
def tools() -> Path:
    """Install the generators, and return their folder."""
    npm = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", *NODE]
    return install("client-generators-2", pip_install(*PYTHON), npm)


@pytest.fixture
def folder(tools: Path, tmp_path: Path) -> Path:
    """Return a folder with the installed packages."""
    (tmp_path / "node_modules").symlink_to(tools / "node_modules")
    return tmp_path


def get_tools(folder: Path) -> Path:
    return (folder / "node_modules").resolve().parent


def run(folder: Path, *command: str | Path) -> str:
    """Run a command in the folder, with the installed packages, and return its output."""
    tools = get_tools(folder)
    env = os.environ | {
        "PATH": f"{tools}/node_modules/.bin:{Path(sys.executable).parent}:{os.environ['PATH']}",
        "PYTHONPATH": f"{tools}/python:{folder}",
        "JAVA_OPTS": QUICK_JAVA,
        "GOPROXY": "off",
    }
    result = subprocess.run(
        list(map(str, command)), cwd=folder, env=env, capture_output=True, text=True, timeout=SECONDS, check=False
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def get_code_blocks(heading: str) -> list[str]:
    """Return the commands and the example program in a section of the manual."""
    section = PAGE.read_text().partition(f"## {heading}\n")[2].partition("\n#")[0]
    return re.findall(r"^```\w+\n(.*?)^```$", section, re.MULTILINE | re.DOTALL)


def generate(folder: Path, heading: str, **urls: str) -> None:
    """Run the commands of the manual for each service, except those that download packages."""
    script, _ = get_code_blocks(heading)
    if "openapi-generator-cli" in script and not shutil.which("java"):
        pytest.skip("java is not installed")
    if "-g java" in script and not (shutil.which("javac") and JAVA_ANNOTATIONS.exists()):
        pytest.skip(f"javac or {JAVA_ANNOTATIONS.name} is not installed")
    if "go mod" in script:
        create_go_module(folder)
    script = re.sub(r"^(pip install|npm install|go mod) .*\n", "", script, flags=re.MULTILINE)
    for name, url in urls.items():
        run(folder, "bash", "-ec", SHELL_FUNCTIONS + script.replace(EXAMPLE_URL, url).replace("suggestion", name))


def create_go_module(folder: Path) -> None:
    """Do what `go mod init` and `go mod tidy` do, with a local copy of the library instead of a download."""
    if not (shutil.which("go") and GO_MODULE_SOURCE.exists()):
        pytest.skip(f"go or {GO_MODULE} is not installed")
    shutil.copytree(GO_MODULE_SOURCE, folder / "validator")
    (folder / "validator/go.mod").write_text(f"module {GO_MODULE}\n")
    # Debian's version is from 2016 and rejects everything but structs. v2.0.1 also accepts lists and numbers.
    validator = folder / "validator/validator.go"
    validator.write_text(validator.read_text().replace("return ErrUnsupported", "return nil"))
    run(folder, "go", "mod", "init", "example")
    run(folder, "go", "mod", "edit", f"-require={GO_MODULE}@v2.0.1", f"-replace={GO_MODULE}=./validator")


def execute(folder: Path, source: Path, *arguments: str) -> str:
    """Run a program. One in Go, Java or TypeScript must compile first."""
    if source.suffix == ".py":
        return run(folder, sys.executable, source, *arguments)
    if source.suffix == ".go":
        return run(folder, "go", "run", "-trimpath", source, *arguments)
    if source.suffix == ".java":
        class_path = f"classes:{JAVA_ANNOTATIONS}:{get_tools(folder) / JACKSON}"
        if not (folder / "classes").exists():
            clients = folder.glob("*/src/main/**/*.java")
            run(folder, "javac", f"-J{QUICK_JAVA}", "-proc:none", "-cp", class_path, "-d", "classes", *clients)
        return run(folder, "java", QUICK_JAVA, "-cp", class_path, source, *arguments)
    run(folder, "tsc", *COMPILE, source)
    run(folder, "esbuild", source, "--bundle", "--platform=node", "--format=esm", "--outfile=main.mjs")
    return run(folder, "node", "main.mjs", *arguments)


def test_manual_names_exactly_the_tested_generators() -> None:
    page = PAGE.read_text()
    versions = re.findall(r"\| ([0-9.]+) \|", page)

    assert re.findall("^## (.* with .*)", page, re.MULTILINE) == list(PROGRAMS)
    assert versions
    assert all(any(package.endswith(version) for package in (*PYTHON, *NODE)) for version in versions)


@pytest.mark.parametrize(
    "heading",
    [pytest.param(heading, marks=[pytest.mark.extended] if "Java" in heading else []) for heading in PROGRAMS],
    ids=PROGRAMS.get,
)
def test_generated_client_runs_the_example_and_the_core_flow(
    heading: str, folder: Path, system: System, later_urls: list[str]
) -> None:
    for email in ("ann@example.org", "bob@example.org"):
        free = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}
        body = {"email": email, "name": "Someone", "availability": free}
        assert requests.post(f"{system.users}/users", json=body, timeout=30).status_code in {201, 409}
    generate(folder, heading, user=system.users, availability=system.availability, suggestion=system.suggestions)
    program = Path(shutil.copy(Path(__file__).with_name("clients") / PROGRAMS[heading], folder))
    example = program.with_stem("example")
    example.write_text(get_code_blocks(heading)[1].replace(EXAMPLE_URL, system.suggestions))

    assert re.match(r"2030-01-07.09:00:00", execute(folder, example))

    domain = program.read_text().partition("ann@")[2].partition('"')[0]
    assert execute(folder, program, *later_urls).splitlines() == [
        "2030-01-07T11:00:00+01:00",  # the end of the common time
        "2030-01-07T09:00:00+01:00",  # the first suggestion
        "9007199254740991",  # the largest seed
        "Ben 2030-01-08T12:00:00+01:00",  # the result of a poll
        "agreed Dinner",  # scheduled with `if_free`, then edited and sent back
        "Anna",  # a renamed user
        "free",  # a calendar that was edited and sent back
        f"0 bob@{domain}",  # a query with that calendar: how many are stale, and who has none
        "Interview",  # booked
        "204",  # canceled
        f"urn:w2meet:problem:unknown-attendees ann@{domain}",  # a deleted user
    ]


@pytest.mark.parametrize("commit", [None, PREVIOUS_RELEASE], ids=["this release", "previous release"])
def test_generated_client_books_with_the_scope_bookings(folder: Path, commit: str | None) -> None:
    build_service = partial(OldService, unpack_release(commit, folder / "old")) if commit else Service
    with build_service("user-service") as source:
        generate(folder, "Python with openapi-python-client", user=source.url)
    with Redis(folder) as redis, Service("user-service", REDIS_URL=redis.url, ACCESS="token") as service:

        def create_token(email: str, *scopes: str) -> str:
            options = ["--new-user=Someone", *(f"--scope={scope}" for scope in scopes)]
            return commands.run("user_service", "create_token", email, *options, REDIS_URL=redis.url).out.strip()

        create_token("ann@example.org")
        token = create_token("bot@example.org", "self", "bookings", "freebusy:read:all")
        output = execute(folder, BOOKING_PROGRAM, service.url, token, "ann@example.org")

    assert output.splitlines() == [
        "freebusy:read:all bookings",
        "talk 2030-01-07T08:00:00+00:00 1 None",
        "weekly 2030-01-07T10:00:00+00:00 2 None",
        "talk weekly moved",
        "talk",
    ]
