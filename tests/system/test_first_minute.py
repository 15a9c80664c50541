"""The browsable API leads a new user from any of its roots to a suggestion."""

import html
import re
import shlex
import subprocess
from pathlib import Path
from urllib.parse import parse_qs, urljoin, urlsplit

import pytest
import redis
import requests

from compose.launcher.config import SERVICES
from tests.support.pages.parsing import BROWSER, read_form
from tests.support.system.servers import ROOT, System, eventually


def browse(url: str) -> requests.Response:
    return requests.get(url, headers={"Accept": BROWSER}, timeout=30)


def find_link(page: str, text: str) -> str:
    return html.unescape(re.findall(rf'<a href="([^"]*)"[^>]*>{text}</a>', page)[0])


def find_commands(page: str) -> list[str]:
    return [html.unescape(command) for command in re.findall(r"<pre>([^<]*seed_demo)</pre>", page)]


def find_examples(page: str) -> list[str]:
    examples = page.partition("open an example")[2].partition("</ul>")[0]
    return [html.unescape(link) for link in re.findall(r'<a href="([^"]*)"', examples)]


def seed_demo(system: System) -> None:
    """Paste the root's command for `make run` into a shell."""
    command, _ = find_commands(browse(f"{system.users}/?format=api").text)
    subprocess.run(shlex.split(command), cwd=ROOT, env=system.env, check=True, capture_output=True)


@pytest.fixture(scope="module")
def demo_users(running: System) -> None:
    with redis.Redis.from_url(running.redis_url) as connection:
        connection.flushdb()  # the examples of the manual store other users with these emails
    seed_demo(running)


@pytest.mark.parametrize("service", SERVICES)
def test_root_shows_how_the_services_relate(running: System, service: str) -> None:
    page = browse(f"{running.urls[service]}/?format=api").text

    steps = re.findall(r"<li([^>]*)><a [^>]*>([\w ]+)</a>: <b>([\w-]+)</b>", page)
    assert [(label, name) for _, label, name in steps] == list(
        zip(("Users", "Common time", "Suggestions"), SERVICES, strict=True)
    )
    assert [name for attributes, _, name in steps if "aria-current" in attributes] == [service]


def test_command_for_containers_is_that_of_the_manual(running: System) -> None:
    _, command = find_commands(browse(running.suggestions).text)

    assert command.startswith("docker compose ")
    assert command in (ROOT / "common/manual/operating/running.md").read_text()


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.usefixtures("demo_users")
def test_no_link_of_a_root_ends_in_an_error(running: System, service: str) -> None:
    root = running.urls[service]
    main = browse(f"{root}/?format=api").text.partition("<main")[2]

    links = {html.unescape(link) for link in re.findall(r'<a href="([^"]*)"', main)}
    statuses = {link: browse(f"{root}{link}" if link.startswith("/") else link).status_code for link in links}

    assert len(links) > 8
    assert statuses == dict.fromkeys(links, 200)


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.usefixtures("demo_users")
def test_first_example_of_a_root_is_a_suggestion(running: System, service: str) -> None:
    root = running.urls[service]

    link = find_examples(browse(f"{root}/?format=api").text)[0]

    assert requests.get(urljoin(root, link), timeout=30).json()["suggestions"]


@pytest.mark.long
def test_printed_command_creates_a_token_that_opens_the_examples(tmp_path: Path) -> None:
    with System(DATA_DIR=str(tmp_path), ACCESS="token", WEB_CONCURRENCY="1") as system, requests.Session() as browser:
        eventually(lambda: "Log in with it: " in system.log, "the advice for the first token")
        [(command, login_url)] = re.findall(r"Create the first token: (.*)\nLog in with it: (.*)", system.log)
        token = subprocess.check_output(shlex.split(command), cwd=ROOT, env=system.env, text=True).strip()
        seed_demo(system)

        browser.post(login_url, read_form(browser.get(login_url, timeout=30)) | {"token": [token]}, timeout=30)

        root = browser.get(urljoin(login_url, "/?format=api"), timeout=30)
        responses = [browser.get(urljoin(root.url, link), timeout=30) for link in find_examples(root.text)]
        assert [response.status_code for response in responses] == [200] * 4
        assert responses[0].json()["suggestions"]


@pytest.mark.usefixtures("demo_users")
def test_link_from_common_time_to_suggestions_keeps_the_query(running: System) -> None:
    query = "attendees=ann@example.org&attendees=bob@example.org&start=2030-01-07T10:00%2B01:00&min_attendees=1"
    common_time = browse(f"{running.availability}/availability/common?{query}&encoding=compact&format=api").text

    link = find_link(common_time, "Suggestions")

    assert parse_qs(urlsplit(link).query) == parse_qs(query)
    assert requests.get(link, timeout=30).json()["suggestions"][0]["start"] == "2030-01-07T09:00:00+00:00"
    assert find_link(common_time, "Common time") == "/availability/common"


def test_link_to_suggestions_drops_a_rejected_query(running: System) -> None:
    page = browse(f"{running.availability}/availability/common?attendees=ann").text

    assert find_link(page, "Suggestions").endswith("/suggestions")
