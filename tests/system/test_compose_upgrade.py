"""The manual's commands upgrade the containers of the previous release without a stop."""

import re
import shutil
import subprocess
import time
from http.client import HTTPConnection
from pathlib import Path

import pytest
import requests

from common import __version__
from tests.support.system.containers import TIMEOUT_SECONDS, Compose
from tests.support.system.load_clients import Clients
from tests.support.system.releases import PREVIOUS_RELEASE, list_earlier_releases, unpack_release
from tests.support.system.servers import ROOT
from tests.support.users.factories import create_user

pytestmark = [pytest.mark.compose, pytest.mark.usefixtures("container_engine")]

QUERY = "/suggestions?attendees=ann@example.org,bob@example.org&start=2030-01-07"


def request_suggestions(connection: HTTPConnection, name: str) -> None:
    time.sleep(0.1)  # the gateway limits the rate
    connection.request("GET", QUERY)


def test_services_are_replaced_without_a_failed_request(tmp_path: Path) -> None:
    page = (ROOT / "common/manual/operating/upgrading.md").read_text()
    (block,) = re.findall(r"```sh\n(alias dc=.*?)```", page, re.DOTALL)
    *lines, last_command, end = re.sub(r" --pull|.* pull\b.*\n", "", block).splitlines()  # tests reach no registry
    checkout, system = unpack_release(PREVIOUS_RELEASE, tmp_path / "checkout"), Compose()

    def run(*commands: str) -> None:
        env = system.env | {"COMPOSE_PROJECT_NAME": system.project}
        shell = ["bash", "-O", "expand_aliases", "-c", "\n".join(commands)]
        subprocess.run(shell, cwd=checkout, env=env, check=True, timeout=TIMEOUT_SECONDS)

    def fetch_versions() -> set[str]:
        return {requests.get(f"{url}/health", timeout=30).json()["version"] for url in system.urls.values()}

    alias = lines[0]
    try:
        run(alias, "dc up --build --wait")
        assert fetch_versions() == {list_earlier_releases()[0][0]}
        create_user(system.users, "ann", "monday 09-12")
        create_user(system.users, "bob", "monday 10-15")
        suggestions = requests.get(system.users + QUERY, timeout=30).json()["suggestions"]
        shutil.rmtree(checkout)
        unpack_release("HEAD", checkout)

        with Clients(system.users, request_suggestions).running(1) as clients:
            run(*lines, end)
        run(alias, last_command)

        assert (set(clients.status_counts), clients.cut_off) == ({200}, [])
        assert fetch_versions() == {__version__}
        assert requests.get(system.users + QUERY, timeout=30).json()["suggestions"] == suggestions != []
    finally:
        system("down", "--volumes", "--rmi", "local")
