"""A real OpenID provider: panva's oidc-provider, under Node."""

import hashlib
import os
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
import requests

from tests.support.access.provider import AUDIENCE, CLIENT_ID
from tests.support.system.servers import HOST, Server, free_port

SOURCE = Path(__file__).parent / "oidc_provider"
MISSING = None if shutil.which("node") and shutil.which("npm") else "node and npm are not installed"
INSTALL_SECONDS = 300

needs_node = pytest.mark.skipif(MISSING is not None, reason=str(MISSING))


def install() -> Path:
    """Install the provider into a cache folder, unless it is there. Return the folder."""
    files = sorted(SOURCE.iterdir())
    version = hashlib.sha256(b"\0".join(file.read_bytes() for file in files)).hexdigest()[:16]
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "w2meet-tests")
    folder = cache / f"oidc-provider-{version}"
    if folder.exists():
        return folder
    cache.mkdir(parents=True, exist_ok=True)
    # Renamed when it is complete: another test may install it at the same time.
    with tempfile.TemporaryDirectory(dir=cache) as temp_dir:
        copy = Path(shutil.copytree(SOURCE, Path(temp_dir, "copy")))
        command = ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"]
        result = subprocess.run(command, cwd=copy, capture_output=True, text=True, timeout=INSTALL_SECONDS, check=False)
        assert result.returncode == 0, result.stderr
        try:
            copy.rename(folder)
        except OSError:
            assert folder.exists()
    return folder


class RealProvider(Server):
    """The provider. It has new keys after each start.

    `/auth` redirects a browser to a form with the field `login`, for an email, and the button "Log in". The client
    `w2meet` is public, gets codes at `redirect_uri`, and needs PKCE.
    """

    def __init__(self, redirect_uri: str = "http://localhost:8001/login/callback") -> None:
        port = str(free_port())
        self.issuer = f"http://{HOST}:{port}"
        self.client_id = CLIENT_ID
        self.audience = AUDIENCE
        env = {"PORT": port, "AUDIENCE": AUDIENCE, "REDIRECT_URI": redirect_uri}
        super().__init__(["node", str(install() / "provider.mjs")], env)

    def ready(self) -> bool:
        """Check whether it returns its metadata."""
        try:
            return requests.get(f"{self.issuer}/.well-known/openid-configuration", timeout=30).ok
        except requests.RequestException:
            return False

    def restart(self) -> None:
        """Restart it with other keys."""
        self.stop()
        self.start().wait_until_ready()

    def fetch_client_token(self, algorithm: str = "RS256", scope: str = "freebusy:read") -> str:
        """Return an access token for a program (RFC 6749, section 4.4; RFC 8707)."""
        form = {"grant_type": "client_credentials", "resource": self.audience, "scope": scope}
        response = requests.post(f"{self.issuer}/token", data=form, auth=(f"program-{algorithm}", "secret"), timeout=30)
        assert response.ok, response.text
        return str(response.json()["access_token"])

    def log_in(self, address: str, email: str) -> str:
        """Log in at the URL to which a browser was sent. Return the one to which it is sent back."""
        with requests.Session() as browser:
            page = browser.get(address, timeout=30)
            assert page.url.startswith(f"{self.issuer}/interaction/"), page.text
            response = browser.post(page.url, {"login": email}, timeout=30, allow_redirects=False)
            while response.headers["Location"].startswith(self.issuer):
                response = browser.get(response.headers["Location"], timeout=30, allow_redirects=False)
            return response.headers["Location"]

    def fetch_user_token(self, email: str, scope: str = "openid email self") -> str:
        """Log in, and return an access token (RFC 6749, section 4.1; RFC 7636, appendix B; RFC 8707)."""
        params: dict[str, Any] = {
            "client_id": self.client_id,
            "response_type": "code",
            "redirect_uri": self.env["REDIRECT_URI"],
            "scope": scope,
            "resource": self.audience,
            "code_challenge": "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM",
            "code_challenge_method": "S256",
        }
        address = str(requests.Request("GET", f"{self.issuer}/auth", params=params).prepare().url)
        code = parse_qs(urlsplit(self.log_in(address, email)).query)["code"]
        form = {
            "grant_type": "authorization_code",
            "client_id": self.client_id,
            "redirect_uri": self.env["REDIRECT_URI"],
            "resource": self.audience,
            "code": code,
            "code_verifier": "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk",
        }
        response = requests.post(f"{self.issuer}/token", data=form, timeout=30)
        assert response.ok, response.text
        return str(response.json()["access_token"])
