"""The documentation is correct: its commands print the given output, its links work, its tables are complete."""

import os
import re
import shutil
import subprocess
import sys
from itertools import groupby
from pathlib import Path

import pytest
import redis
import requests

from compose.launcher.config import REDIS, REDIS_PORT, SERVICES, env_name
from tests.support.config.environment import SETTINGS_PAGE
from tests.support.system.documentation import (
    MANUAL,
    MANUAL_PAGES,
    PAGES,
    Step,
    describe_difference,
    find_anchors,
    find_links,
    has_restart,
    parse_session,
    to_anchor,
)
from tests.support.system.servers import ROOT, System

CODE = ["common/**/*.py", "*_service/**/*.py", "compose/**/*.py"]
READ = re.compile(r'\benv\.\w+\(\s*"(\w+)"|\bos\.environ(?:\.get\(|\[)"(\w+)"')
WITH_COMMANDS = [page for page in PAGES if any(isinstance(step, Step) for step in parse_session(page))]


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("curl"), reason="the examples need curl")
@pytest.mark.parametrize("page", [page for page in WITH_COMMANDS if not has_restart(page)], ids=str)
def test_examples_print_the_documented_output(page: Path, running: System) -> None:
    with redis.Redis.from_url(running.redis_url) as connection:
        connection.flushdb()

    follow([step for step in parse_session(page) if isinstance(step, Step)], running, {})


@pytest.mark.long
@pytest.mark.skipif(not shutil.which("curl"), reason="the examples need curl")
@pytest.mark.parametrize("page", [page for page in WITH_COMMANDS if has_restart(page)], ids=str)
def test_examples_with_other_settings_print_the_documented_output(page: Path, tmp_path: Path) -> None:
    settings: dict[str, str] = {"DATA_DIR": str(tmp_path)}
    variables: dict[str, str] = {}
    for is_restart, steps in groupby(parse_session(page), key=lambda step: isinstance(step, dict)):
        if is_restart:
            for changes in steps:
                settings |= changes
        else:
            with System(**settings) as system:
                variables = follow(list(steps), system, variables)


def follow(steps: list[Step], system: System, variables: dict[str, str]) -> dict[str, str]:
    """Run the steps of a page, and return the variables that they have set."""
    for step in steps:
        output, variables = run(step.commands, system, variables)
        difference = describe_difference(step, to_standard_ports(output, system))
        assert not difference, f"{step.commands}\n{difference}"
    return variables


def run(commands: str, system: System, variables: dict[str, str]) -> tuple[str, dict[str, str]]:
    """Run commands in the shell of a reader, who keeps the variables that earlier commands have set."""
    assert not re.search(r"^(make|docker)\b", commands, re.MULTILINE), "Mark this block: <!-- not run: reason -->"
    for name, default in SERVICES.items():
        commands = commands.replace(f":{default}", f":{system.ports[env_name(name, 'PORT')]}")
    inherited = {
        name: value
        for name, value in os.environ.items()
        if name not in {"REDIS_URL", "USER_SERVICE_URL", "AVAILABILITY_SERVICE_URL", "DJANGO_SETTINGS_MODULE"}
    }
    inherited["DATA_DIR"] = system.env["DATA_DIR"]
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    mark = "variables-of-the-reader"
    result = subprocess.run(
        ["bash", "-c", f"set -a -e -o pipefail\n{commands}\necho {mark}\nenv -0"],
        env=inherited | system.ports | variables | {"PATH": path},
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, f"{commands}\n{result.stdout}{result.stderr}"
    output, _, listed = result.stdout.rpartition(f"{mark}\n")
    shell = dict(pair.split("=", 1) for pair in listed.split("\0") if "=" in pair)
    set_now = {name: value for name, value in shell.items() if value != inherited.get(name) and name.isupper()}
    return output, {name: value for name, value in set_now.items() if name not in {*system.ports, "PATH", "SHLVL"}}


def to_standard_ports(text: str, system: System) -> str:
    for name, default in SERVICES.items():
        text = text.replace(f":{system.ports[env_name(name, 'PORT')]}", f":{default}")
    return text


def test_the_table_lists_exactly_the_variables_that_are_read() -> None:
    listed = re.findall(r"^\| `([A-Z0-9_]+)` \|", SETTINGS_PAGE.read_text(), re.MULTILINE)
    files = [file for pattern in CODE for file in ROOT.glob(pattern)]
    read = {name for file in files for match in READ.findall(file.read_text()) for name in match if name}
    ports = {env_name(name, "PORT") for name in (*SERVICES, REDIS)}

    assert {"DEBUG", "REDIS_SECONDS", "DATA_DIR", "WEB_CONCURRENCY", "PYTHON"} < read
    assert sorted(listed) == sorted(read | ports)


@pytest.mark.parametrize(("server", "port"), [*SERVICES.items(), (REDIS, REDIS_PORT)])
def test_ports_in_the_table_are_the_defaults(server: str, port: int) -> None:
    assert f"| `{env_name(server, 'PORT')}` | {port} |" in SETTINGS_PAGE.read_text()


@pytest.mark.parametrize("page", PAGES, ids=str)
def test_links_lead_to_existing_files_and_headings(page: Path) -> None:
    for path, heading in find_links(page):
        target = (ROOT / page).parent / path if path else ROOT / page
        assert target.exists(), path
        if heading:
            assert heading in find_anchors(target / "README.md" if target.is_dir() else target), f"{path}#{heading}"


def test_index_lists_each_page_once_and_in_its_part() -> None:
    parts = re.split(r"^## .*$", (MANUAL / "README.md").read_text(), flags=re.MULTILINE)[1:]
    listed = [re.findall(r"^- \[.+?\]\((.+?)\.md\): ", part, re.MULTILINE) for part in parts]

    assert [sorted(pages) for pages in listed] == [
        sorted(page for page in MANUAL_PAGES if page.startswith(f"{folder}/"))
        for folder in ("guide", "apps", "operating", "reference", "contributing")
    ]


def test_pages_and_headings_that_messages_and_comments_name_exist() -> None:
    mentions = {(file, *mention) for file in list_sources() for mention in find_mentions(file.read_text())}
    dead = {
        f"{file.relative_to(ROOT)}: {page}#{anchor}"
        for file, page, anchor in mentions
        if not (ROOT / page).is_file() or (anchor and anchor not in find_anchors(ROOT / page))
    }

    assert {"alerts.yml", ".env.example", "checks.py", "login.html", "redis-data"} < {
        file.name for file, *_ in mentions
    }
    assert dead == set()


def list_sources() -> list[Path]:
    """Return the files, other than pages and tests, that can refer a reader to a page."""
    patterns = ("Makefile", ".ci/*", ".github/*/*", "compose/**/*", "common/**/*", "*_service/**/*")
    suffixes = {"", ".cfg", ".env", ".example", ".html", ".js", ".py", ".txt", ".yaml", ".yml"}
    files = [file for pattern in patterns for file in ROOT.glob(pattern)]
    return [file for file in files if file.suffix in suffixes and file.is_file() and file.name != ".DS_Store"]


def find_mentions(text: str) -> list[tuple[str, str]]:
    """Return the file and the anchor of each page that a text names, by its path or by its URL."""
    paths = re.findall(r'(?:"([^"\n]+)" in )?([\w./-]+/[\w-]+\.md)\b(?:#([\w-]+))?', text)
    urls = re.findall(r'(?:(?<!common)/manual/|"manual-page" ")(\w+/[\w-]+)(?:#([\w-]+))?', text)
    return [
        *((path, anchor or to_anchor(heading)) for heading, path, anchor in paths),
        *((f"common/manual/{name}.md", anchor) for name, anchor in urls),
    ]


@pytest.mark.parametrize("accept", ["application/json", "text/html"])
@pytest.mark.parametrize("service", SERVICES)
def test_openapi_names_the_endpoints_that_ignore_unknown_parameters(system: System, service: str, accept: str) -> None:
    url = system.urls[service]
    document = requests.get(f"{url}/schema?format=json", timeout=30).json()
    paths = [path for path, operations in document["paths"].items() if "get" in operations and "{" not in path]

    responses = {path: requests.get(f"{url}{path}?typo=1", headers={"Accept": accept}, timeout=30) for path in paths}

    ignoring = {path for path, response in responses.items() if "Unknown " not in response.text}
    assert ignoring == set(re.findall(r"`(/[\w/]+)`", document["info"]["description"])) == {"/health", "/health/live"}


def test_modules_that_the_contributors_guide_names_exist() -> None:
    guide = "".join(page.read_text() for page in MANUAL.glob("contributing/*.md"))
    named = set(re.findall(r"`([\w/]+\.py)`", guide))
    modules = [file.as_posix() for pattern in [*CODE, "tests/**/*.py"] for file in ROOT.glob(pattern)]

    assert len(named) > 20
    assert {name for name in named if not any(module.endswith(f"/{name}") for module in modules)} == set()


def test_each_topic_of_the_architecture_has_its_source_and_its_test() -> None:
    page = (MANUAL / "contributing/architecture.md").read_text()
    tables = re.findall(
        r"^\| topic \| source(?: in `(.+)`)? \| test in `(.+)` \|\n.+\n((?:\|.+\n)+)", page, re.MULTILINE
    )

    assert len(tables) == page.count("| topic |") > 0
    for source_folder, test_folder, rows in tables:
        for row in rows.splitlines():
            _topic, sources, tests = row.split(" | ")
            for folder, cell in ((source_folder, sources), (test_folder, tests)):
                paths = [ROOT / folder / name for name in re.findall(r"`(.+?)`", cell)]
                assert paths, row
                assert [path for path in paths if not path.exists()] == [], row
