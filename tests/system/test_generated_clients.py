"""Clients generated from the OpenAPI documents complete the core flow."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import requests

from tests.support import commands
from tests.support.emulators import install, pip_install
from tests.support.servers import ROOT, Redis, Service, System

pytestmark = pytest.mark.long

PROGRAMS = Path(__file__).with_name("clients")
BOOKING_PROGRAM = Path(__file__).with_name("generated_booking_client.py")
PAGE = ROOT / "common/api/README.md"
PYTHON = ("openapi-python-client==0.29.1", "openapi-generator-cli==7.26.0")
NODE = (
    *("openapi-typescript@7.13.0", "openapi-fetch@0.17.0", "@hey-api/openapi-ts@0.95.0"),
    *("typescript@5.9.3", "esbuild@0.25.12", "@types/node@22"),
)
COMPILE = (
    *("--strict", "--noEmit", "--skipLibCheck", "--module", "esnext", "--moduleResolution", "bundler"),
    *("--target", "es2022", "--lib", "es2022,dom,dom.iterable", "--types", "node"),
)
SECONDS = 300


@pytest.fixture(scope="module")
def tools() -> Path:
    """Install the generators, and return their folder."""
    npm = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", *NODE]
    return install("client-generators-1", pip_install(*PYTHON), npm)


@pytest.fixture
def folder(tools: Path, system: System, tmp_path: Path) -> Path:
    """Return a folder with the documents of the running services, and the installed packages."""
    for name, url in zip(("user", "availability", "suggestion"), system.urls.values(), strict=True):
        (tmp_path / f"{name}.yml").write_bytes(requests.get(f"{url}/schema", timeout=30).content)
    (tmp_path / "node_modules").symlink_to(tools / "node_modules")
    return tmp_path


def run(folder: Path, *command: str | Path) -> str:
    """Run a command in the folder, with the packages of both languages, and return its output."""
    tools = (folder / "node_modules").resolve().parent
    env = os.environ | {
        "PATH": f"{tools}/node_modules/.bin:{Path(sys.executable).parent}:{os.environ['PATH']}",
        "PYTHONPATH": f"{tools}/python:{folder}",
    }
    result = subprocess.run(
        list(map(str, command)), cwd=folder, env=env, capture_output=True, text=True, timeout=SECONDS, check=False
    )
    assert result.returncode == 0, result.stdout + result.stderr
    return result.stdout


def generate(generator: str, folder: Path, name: str) -> None:
    """Make the client of one service."""
    document, package = f"{name}.yml", f"{name}_client"
    if generator == "openapi_python_client":
        options = ["--path", document, "--output-path", package, "--meta", "none"]
        run(folder, sys.executable, "-m", "openapi_python_client", "generate", *options)
    elif generator == "openapi_generator":
        if not shutil.which("java"):
            pytest.skip("java is not installed")
        jar = (folder / "node_modules").resolve().parent / "python/openapi_generator_cli/openapi-generator.jar"
        options = ["-i", document, "-g", "python", "--package-name", package, "-o", "."]
        run(folder, "java", "-jar", jar, "generate", *options)
    elif generator == "openapi_fetch":
        run(folder, "openapi-typescript", document, "-o", f"{name}.d.ts")
    else:
        run(folder, "openapi-ts", "-i", document, "-o", name)


def execute(folder: Path, source: Path, *arguments: str) -> str:
    """Run a program in Python, or compile and run one in TypeScript."""
    if source.suffix == ".py":
        return run(folder, sys.executable, source, *arguments)
    run(folder, "tsc", *COMPILE, source)
    run(folder, "esbuild", source, "--bundle", "--platform=node", "--format=esm", "--outfile=main.mjs")
    return run(folder, "node", "main.mjs", *arguments)


@pytest.mark.parametrize("program", sorted(PROGRAMS.iterdir()), ids=lambda program: program.stem)
def test_generated_client_completes_the_core_flow(program: Path, folder: Path, system: System) -> None:
    for name in ("user", "availability", "suggestion"):
        generate(program.stem, folder, name)
    source = Path(shutil.copy(program, folder))

    output = execute(folder, source, *system.urls.values())

    domain = program.read_text().partition("ann@")[2].partition('"')[0]
    assert output.splitlines() == [
        "2030-01-07T11:00:00+01:00",
        "2030-01-07T09:00:00+01:00",
        "BEGIN:VCALENDAR",
        "Ben 2030-01-08T12:00:00+01:00",
        f"urn:w2meet:problem:unknown-attendees nobody@{domain}",
    ]


def test_generated_client_books_with_the_scope_bookings(folder: Path) -> None:
    generate("openapi_python_client", folder, "user")
    with Redis(folder) as redis, Service("user-service", REDIS_URL=redis.url, ACCESS="token") as service:

        def create_token(email: str, *scopes: str) -> str:
            options = ["--new-user=Someone", *(f"--scope={scope}" for scope in scopes)]
            return commands.run("user_service", "create_token", email, *options, REDIS_URL=redis.url).out.strip()

        create_token("ann@example.org")
        token = create_token("bot@example.org", "self", "bookings", "freebusy:read:all")
        output = execute(folder, BOOKING_PROGRAM, service.url, token, "ann@example.org")

    assert output.splitlines() == [
        "freebusy:read:all bookings",
        "talk 2030-01-07T09:00:00+00:00 1 None",
        "weekly 2030-01-07T10:00:00+00:00 2 None",
    ]


@pytest.mark.parametrize(
    ("generator", "language", "suffix"),
    [("openapi_python_client", "python", ".py"), ("openapi_fetch", "typescript", ".ts")],
)
def test_examples_of_the_manual(generator: str, language: str, suffix: str, folder: Path, system: System) -> None:
    for email in ("ann@example.org", "bob@example.org"):
        free = {"intervals": [{"day": "monday", "start": "09:00", "end": "12:00"}]}
        body = {"email": email, "name": "Someone", "availability": free}
        assert requests.post(f"{system.users}/users", json=body, timeout=30).status_code in {201, 409}
    match = re.search(rf"^```{language}\n(.*?)^```$", PAGE.read_text(), re.MULTILINE | re.DOTALL)
    assert match
    generate(generator, folder, "suggestion")
    source = folder / f"example{suffix}"
    source.write_text(match[1].replace("http://localhost:8003", system.suggestions))

    assert re.match(r"2030-01-07.09:00:00", execute(folder, source))
