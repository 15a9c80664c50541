"""An operator follows common/manual/operating/running.md in a new checkout, and changes only compose/.env."""

import json
import os
import re
import secrets
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Page, expect, sync_playwright

from compose.launcher.config import SERVICES, env_name
from tests.support.browsers import chromium
from tests.support.system.containers import TIMEOUT_SECONDS, get_clean_env
from tests.support.system.debian import unpack
from tests.support.system.documentation import describe_difference, parse_session, read_first_token_command
from tests.support.system.proxy import MANUAL, NAME, Proxy
from tests.support.system.servers import HOST, ROOT, eventually, free_port

pytestmark = pytest.mark.compose

DC = "docker compose -f compose/compose.yaml"
SITE = f"https://{NAME}"
CONTAINERS = MANUAL.partition("## Containers")[2].partition("### Proxies")[0]
CREATE_SETTINGS, START, APPLY_SETTINGS, CHECK = re.findall(r"```sh\n(.*?)```", CONTAINERS, re.DOTALL)


class Checkout:
    """A copy of the repository, with its own project name and ports."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        untracked = shutil.ignore_patterns(".venv", ".git", ".data", ".env", ".*_cache", "__pycache__")
        shutil.copytree(ROOT, folder, ignore=untracked)
        ports = {env_name(service, "PORT"): str(free_port()) for service in SERVICES}
        self.url = f"http://{HOST}:{ports['USER_SERVICE_PORT']}"
        self.run(CREATE_SETTINGS)
        self.configure(COMPOSE_PROJECT_NAME=f"w2meet-live-{os.getpid()}", **ports)

    def configure(self, **settings: str) -> None:
        file = self.folder / "compose" / ".env"
        kept = [line for line in file.read_text().splitlines() if line.partition("=")[0] not in settings]
        file.write_text("\n".join([*kept, *map("=".join, settings.items())]))

    def run(self, commands: str) -> str:
        env = get_clean_env()
        result = subprocess.run(
            ["bash", "-ec", commands],
            cwd=self.folder,
            env=env,
            input="",
            capture_output=True,
            text=True,
            check=False,
            timeout=TIMEOUT_SECONDS,
        )
        assert result.returncode == 0, f"{commands}\n{result.stdout}\n{result.stderr}"
        return result.stdout


@pytest.fixture
def checkout(container_engine: None, tmp_path: Path) -> Iterator[Checkout]:
    checkout = Checkout(tmp_path / "w2meet")
    yield checkout
    sys.stdout.write(checkout.run(f"{DC} logs --tail 20"))  # pytest shows this after a failure
    checkout.run(f"{DC} down --volumes --remove-orphans --rmi local")


def test_system_goes_live_by_the_manual(checkout: Checkout, tmp_path: Path) -> None:
    nginx = unpack("nginx", "nginx") / "usr" / "sbin" / "nginx"
    checkout.run(START)
    production = CONTAINERS.replace("=SECRET", f"={secrets.token_hex(24)}")
    checkout.configure(**dict(re.findall(r"^([A-Z_]+)=(.+)$", production, re.MULTILINE)))
    checkout.run(APPLY_SETTINGS)
    token = checkout.run(read_first_token_command("Compose")).split()[-1]
    checkout.run(CHECK)

    with Proxy(str(nginx), tmp_path, checkout.url) as proxy, sync_playwright() as playwright:
        proxy.browser.headers["Authorization"] = f"Bearer {token}"
        resolver = f"--host-resolver-rules=MAP * {urlsplit(proxy.url).netloc}"
        options = [*chromium.OPTIONS, resolver, "--no-proxy-server"]
        browser = playwright.chromium.launch(executable_path=chromium.path(), args=options)
        page = browser.new_page(ignore_https_errors=True)
        page.goto(f"{SITE}/login")
        page.locator("[name=token]").fill(token)
        page.get_by_role("button", name="Log in").click()
        page.wait_for_url(f"{SITE}/start")

        follow_readme(checkout, proxy, token)
        open_documentation(page)
        upload_calendar(page)
        poll = {"title": "Lunch", "dates": ["2030-10-07"], "start": "09:00", "end": "12:00", "timezone": "UTC"}
        assert proxy.request("POST", "/events", json=poll).json()["url"].startswith(f"{SITE}/event/")
        for path in ("/metrics", "/availability/metrics", "/suggestions/metrics", "/suggestions/%2e%2e%2fmetrics"):
            assert proxy.request("GET", path).status_code == 404
        assert proxy.request("GET", "/suggestions/manual/operating/running").status_code == 200

        users = proxy.request("GET", "/users").text
        assert "kim@example.org" in users
        checkout.run("compose/redis-data --compose backup backup.tar")
        checkout.run(f"{DC} down --volumes")
        checkout.run(f"compose/redis-data --compose restore backup.tar && {DC} up --wait")
        eventually(lambda: proxy.request("GET", "/suggestions/health").ok, "health")
        assert proxy.request("GET", "/users").text == users

        checkout.run(f"{DC} stop availability-service")
        assert proxy.request("GET", "/suggestions/health").status_code == 503


def follow_readme(checkout: Checkout, proxy: Proxy, token: str) -> None:
    curl = f"curl --fail --cacert {proxy.certificate} -H 'Host: {NAME}' -H 'Authorization: Bearer {token}'"
    steps = [step for step in parse_session(Path("README.md")) if re.search("kim@|lee@", step.commands)]
    assert "/suggestions" in steps[-1].commands
    for step in steps:
        commands = re.sub(r"http://localhost:\d+", proxy.url, step.commands).replace("curl", curl)
        assert describe_difference(step, checkout.run(commands)) == ""


def open_documentation(page: Page) -> None:
    for service, path in zip(SERVICES, ("/users", "/availability/common", "/suggestions"), strict=True):
        page.goto(SITE + path)
        page.get_by_role("link", name="Health", exact=True).click()
        expect(page.locator(".response-info")).to_contain_text(re.compile(f'200 OK[^{{]+{{\\s+"service": "{service}"'))
        page.get_by_role("link", name="Manual", exact=True).click()
        page.get_by_role("link", name="API reference").click()
        expect(page.locator(".info .title")).to_contain_text(service, timeout=30_000)
    page.locator('.opblock-get [data-path="/suggestions"]').click()
    page.get_by_role("button", name="Try it out").click()
    with page.expect_response(re.compile(f"^{SITE}/suggestions\\?")) as sent:
        page.get_by_role("button", name="Execute").click()
    assert "bob@example.org" in sent.value.text()  # an attendee of the example


def upload_calendar(page: Page) -> None:
    event = "BEGIN:VEVENT\r\nUID:{}\r\nDTSTART:20300107T100000Z\r\nDESCRIPTION:{}\r\nEND:VEVENT\r\n"
    events = "".join(event.format(number, "x" * 9000) for number in range(1000))
    content = f"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:x\r\n{events}END:VCALENDAR\r\n".encode()
    page.goto(f"{SITE}/week/ann@example.org/calendars")
    page.get_by_text("From a file", exact=True).click()
    page.locator("#upload_name").fill("Work")
    page.locator("#upload_file").set_input_files({"name": "work.ics", "mimeType": "text/calendar", "buffer": content})
    page.get_by_role("button", name="Add", exact=True).click()
    expect(page.get_by_text("Imported.")).to_be_visible(timeout=60_000)


def test_worker_idles_without_optional_apps(checkout: Checkout) -> None:
    checkout.configure(ADDITIONS="none")

    checkout.run(f"{DC} up --build --wait --no-deps calendar-reader")

    eventually(lambda: "nothing to do" in checkout.run(f"{DC} logs calendar-reader"), "an idle worker")
    checkout.run(f"{DC} stop calendar-reader")
    assert json.loads(checkout.run(f"{DC} ps --all --format json calendar-reader"))["ExitCode"] == 0


def test_memory_limit_of_the_services_is_a_setting(checkout: Checkout) -> None:
    checkout.configure(SERVICE_MEMORY_LIMIT="2g")

    services = json.loads(checkout.run(f"{DC} config --format json"))["services"]

    assert {int(services[name]["mem_limit"]) for name in SERVICES} == {2 * 1024**3}


def test_prometheus_scrapes_each_container_once_and_notices_a_stopped_service(checkout: Checkout) -> None:
    program = unpack("prometheus", "prometheus") / "usr" / "bin" / "prometheus"
    # Debian's Prometheus stands in for the image, so that nothing is pulled.
    (checkout.folder / "debian.yaml").write_text(f"""
        services:
          prometheus:
            image: python:3.14-slim-trixie
            command: [/prometheus, --config.file=/etc/prometheus/prometheus.yml]
            volumes: ["{program}:/prometheus:ro"]
            networks: !override [private]
            ports: !override []
    """)
    files = "-f compose/monitoring/compose.yaml -f debian.yaml"
    checkout.run(f"{DC} {files} up --build --wait --scale availability-service=2")

    def fetch_labels(query: str, label: str) -> list[str]:
        url = f"http://{HOST}:9090/api/v1/query?query={query}"
        script = f"from urllib.request import urlopen; print(urlopen('{url}').read().decode())"
        reply = json.loads(checkout.run(f'{DC} {files} exec -T prometheus python -c "{script}"'))
        return sorted(series["metric"].get(label, "") for series in reply["data"]["result"])

    containers = sorted([*SERVICES, "availability-service"])
    wait = {"seconds": 120, "pause_seconds": 1}
    eventually(lambda: len(fetch_labels("up==1", "instance")) == len(containers) + len(SERVICES), "scrapes", **wait)
    assert fetch_labels("w2meet_info", "container") == containers

    checkout.run(f"{DC} stop suggestion-service")
    eventually(lambda: "suggestion-service:8003" in fetch_labels("up==0", "instance"), "a failed scrape", **wait)
