"""Third-party emulators of Google and Microsoft, installed into a cache folder: emulate (npm), myworld (PyPI)."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from html import unescape
from pathlib import Path
from typing import Any

import pytest
import requests
import yaml

from tests.support.api.stub_server import StubServer, respond_with
from tests.support.calendars.oauth_calendars import ACCOUNT, CLIENT
from tests.support.system.servers import HOST, Server, free_port

INSTALL_SECONDS = 300
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "w2meet-tests")


def install(name: str, *commands: list[str]) -> Path:
    """Run commands in a new folder, unless they succeeded before. Skip the test if they fail."""
    folder = CACHE / name
    if folder.exists():
        return folder
    CACHE.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=CACHE) as temp_dir:
        for command in commands:
            if not shutil.which(command[0]):
                pytest.skip(f"{command[0]} is not installed")
            result = subprocess.run(
                command, cwd=temp_dir, capture_output=True, text=True, timeout=INSTALL_SECONDS, check=False
            )
            if result.returncode:
                pytest.skip(f"{name} cannot be installed: {result.stderr.strip().splitlines()[-1]}")
        try:
            Path(temp_dir).rename(folder)
        except OSError:  # a parallel test was faster
            assert folder.exists()
        Path(temp_dir).mkdir(exist_ok=True)  # for the context manager
    return folder


def pip_install(*packages: str) -> list[str]:
    return [sys.executable, "-m", "uv", "pip", "install", "--system-certs", "--target", "python", *packages]


class Emulate(Server):
    """Vercel's emulate: the consent and the tokens of Google and Microsoft, and busy times of Google."""

    def __init__(self) -> None:
        # The versions from 1.0 on are those of an older, unrelated package of this name.
        npm = ["npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "emulate@0.12.2"]
        root = install("emulate-0.12.2", npm)
        self._folder = tempfile.TemporaryDirectory(prefix="w2meet-test-")
        seed = Path(self._folder.name, "seed.yaml")
        seed.write_text(yaml.safe_dump({kind: self._describe(kind) for kind in ("google", "microsoft")}))
        google, microsoft = free_port(), free_port()
        while microsoft != google + 1:  # emulate counts on from the first one
            google, microsoft = microsoft, free_port()
        self.ports = {"google": google, "microsoft": microsoft}
        program = root / "node_modules/emulate/dist/index.js"
        options = ["--service", "google,microsoft", "--port", str(self.ports["google"]), "--seed", str(seed)]
        super().__init__(["node", str(program), "start", *options])

    def _describe(self, kind: str) -> dict[str, Any]:
        callback = f"http://testserver/connect/{kind}/callback"
        client = CLIENT | {"name": "W2Meet", "redirect_uris": [callback]}
        return {"users": [{"email": ACCOUNT, "name": "Ann"}], "oauth_clients": [client]}

    def ready(self) -> bool:
        try:
            return all(requests.get(f"http://{HOST}:{port}/", timeout=30) is not None for port in self.ports.values())
        except requests.RequestException:
            return False

    def close(self) -> None:
        super().close()
        self._folder.cleanup()


class Relay(StubServer):
    """Forwards requests to emulate, with its paths instead of those of Google and Microsoft."""

    def __init__(self, port: int, paths: dict[str, str]) -> None:
        super().__init__()
        self.behave = self._forward
        self._target, self._paths = f"http://{HOST}:{port}", paths

    def _forward(self, connection: Any) -> None:
        received = self.received[-1]
        method, target, _ = received.line.split()
        for ours, theirs in self._paths.items():
            target = re.sub(f"^{ours}", theirs, target)
        headers = {
            name: received.headers[name] for name in ("Authorization", "Content-Type") if name in received.headers
        }
        response = requests.request(
            method, self._target + target, data=received.body, headers=headers, allow_redirects=False, timeout=30
        )
        location = [f"Location: {response.headers['Location']}"] if "Location" in response.headers else []
        content_type = response.headers.get("Content-Type", "text/plain")
        respond_with(response.content, f"{response.status_code} {response.reason}", content_type, *location)(connection)

    def choose_account(self, url: str, account: str = ACCOUNT) -> str:
        """Click on an account on the consent page. Return the URL to which the browser is sent."""
        page = requests.get(url, timeout=30).text
        forms = re.findall(r'<form[^>]*action="([^"]+)"[^>]*>(.*?)</form>', page, re.DOTALL)
        for action, content in forms:
            fields = {unescape(a): unescape(b) for a, b in re.findall(r'name="([^"]+)" value="([^"]*)"', content)}
            if fields.get("email") == account:
                back = requests.post(self.url + action, data=fields, allow_redirects=False, timeout=30)
                return back.headers["Location"]
        raise AssertionError(f"no account {account} in {page[:500]}")


class MyWorld(Server):
    """myworld: Google's `freeBusy.query` with its documented errors."""

    def __init__(self) -> None:
        root = install("myworld-0.2.1", pip_install("myworld==0.2.1"))
        port = free_port()
        self.url = f"http://{HOST}:{port}"
        self.instance = ""
        command = [sys.executable, "-m", "myworld.cli", "serve", "--port", str(port)]
        super().__init__(command, {"PYTHONPATH": str(root / "python")})

    def ready(self) -> bool:
        try:
            return requests.get(f"{self.url}/healthz", timeout=30).ok
        except requests.RequestException:
            return False

    def add_calendar(self, busy: list[dict[str, str]]) -> str:
        """Create an account with busy times. Return its refresh token."""
        seed = {"user": {"email": "ann@acme.com"}, "calendars": [{"id": "ann@acme.com", "busy": busy}]}
        spec = {"name": "ann", "servers": {"calendar": {"service": "calendar", "seed": seed}}}
        response = requests.post(f"{self.url}/envs", json={"spec": spec}, timeout=30)
        assert response.ok, response.text
        self.instance = response.json()["servers"]["calendar"]["instance"]
        return str(response.json()["credentials"]["agent"]["google_authorized_user"]["refresh_token"])

    def fail(self, kind: str, **extra: object) -> None:
        """Make the next call fail."""
        errors = [{"kind": kind, **extra}]
        assert requests.put(f"{self.url}/instances/{self.instance}/faults", json=errors, timeout=30).ok
