"""Users log in at real OpenID providers, oidc-provider and Gitea, and programs use their tokens."""

import re
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import requests
from playwright.sync_api import Browser, Page, expect, sync_playwright

from common.api import authentication
from tests.support.access.real_provider import RealProvider, needs_node
from tests.support.browsers import chromium
from tests.support.system import commands
from tests.support.system.servers import HOST, Server, Service, free_port

pytestmark = pytest.mark.outside

ANN, BOSS, EVE, NEW = (f"{name}@example.org" for name in ("ann", "boss", "eve", "new"))
PASSWORD = "Secret-123"
TIMEOUT_MILLISECONDS = 20_000
MEMORY = Path("/dev/shm")  # Gitea writes hundreds of files when it starts

Open = Callable[[str], Page]

expect.set_options(timeout=TIMEOUT_MILLISECONDS)


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    with sync_playwright() as playwright:
        running = playwright.chromium.launch(executable_path=chromium.path(), args=list(chromium.OPTIONS))
        yield running
        running.close()


@pytest.fixture
def open_page(browser: Browser) -> Iterator[Open]:
    """Return a function that opens a URL in a new browser context."""
    devices = []

    def open_page(address: str) -> Page:
        devices.append(browser.new_context(locale="en-GB"))
        devices[-1].set_default_timeout(TIMEOUT_MILLISECONDS)
        page = devices[-1].new_page()
        page.goto(address)
        return page

    yield open_page
    for device in devices:
        device.close()


def serve(port: int, **env: str) -> Service:
    """Return a user-service that users log in to at a provider."""
    return Service("user-service", port, ACCESS="token", WEB_CONCURRENCY="1", **env)


def get_logged_in_email(page: Page) -> str:
    """Return the email of the person who is logged in."""
    expect(page).to_have_url(re.compile("/start$"))
    return str(page.evaluate("fetch('/me').then(answer => answer.json())")["email"])


def fetch_token_identity(service: Service, token: str) -> requests.Response:
    """Send an access token of the provider."""
    return requests.get(f"{service.url}/me", headers={authentication.AUTH_HEADER: f"Bearer {token}"}, timeout=30)


def store(*emails: str) -> None:
    lines = "".join(f'{{"email": "{email}", "name": "{email.partition("@")[0]}"}}\n' for email in emails)
    assert commands.run("user_service", "import_users", "-", stdin=lines).code == 0


# oidc-provider


@pytest.fixture(scope="module")
def port() -> int:
    return free_port()


@pytest.fixture(scope="module")
def provider(port: int) -> Iterator[RealProvider]:
    with RealProvider(f"http://{HOST}:{port}/login/callback") as running:
        yield running


@pytest.fixture(scope="module")
def service(port: int, provider: RealProvider) -> Iterator[Service]:
    env = {"OIDC_ISSUER": provider.issuer, "OIDC_CLIENT_ID": provider.client_id, "OIDC_AUDIENCE": provider.audience}
    with serve(port, **env) as running:
        yield running


def log_in(page: Page, email: str, account: str = "", button: str = "Log in") -> Page:
    """Go to the provider, and fill in its form."""
    page.get_by_role("link", name="Log in at").click()
    page.get_by_label("Email").fill(email)
    page.get_by_label("Account").fill(account)
    page.get_by_role("button", name=button).click()
    return page


@needs_node
def test_an_account_stays_the_same_person_and_another_needs_permission(service: Service, open_page: Open) -> None:
    store(ANN)
    login = f"{service.url}/login"
    assert get_logged_in_email(log_in(open_page(login), ANN, "1")) == ANN
    assert get_logged_in_email(log_in(open_page(login), NEW, "1")) == ANN

    rejected = log_in(open_page(login), ANN, "2").get_by_role("alert")
    expect(rejected).to_contain_text(f"{ANN} belongs to another account")
    command = re.search(r"allow_account (\S+) (\S+)$", rejected.inner_text())
    assert command
    assert commands.run("user_service", *command[0].split()).code == 0

    assert get_logged_in_email(log_in(open_page(login), ANN, "2")) == ANN


@needs_node
def test_the_next_visitor_of_a_device_must_enter_a_password(
    service: Service, provider: RealProvider, open_page: Open
) -> None:
    store("first@example.org", "second@example.org")
    page = log_in(open_page(f"{service.url}/login"), "first@example.org")
    assert get_logged_in_email(page) == "first@example.org"
    page.goto(f"{service.url}/login")
    page.get_by_role("button", name="Log out").click()
    expect(page.get_by_text("You’re logged out here, but maybe not at")).to_be_visible()

    assert get_logged_in_email(log_in(page, "second@example.org")) == "second@example.org"

    page.goto(f"{service.url}/login")
    page.get_by_role("button", name="Log out").click()
    page.get_by_role("link", name="Log out at").click()
    expect(page).to_have_url(f"{provider.issuer}/session/end")
    page.get_by_role("button", name="Yes").click()
    expect(page).to_have_url(re.compile("/session/end/success"))


@needs_node
def test_each_login_error_names_the_remedy(service: Service, open_page: Open) -> None:
    page = log_in(open_page(f"{service.url}/login"), "unverified@example.org")
    expect(page.get_by_role("alert")).to_contain_text("Verify it there and log in again.")

    log_in(page, "outsider@example.org")
    expect(page.get_by_role("alert")).to_contain_text("Ask your administrator to add you.")

    log_in(page, EVE, button="Cancel")
    expect(page.get_by_role("alert")).to_contain_text("The login was canceled")


@needs_node
def test_tokens_work_without_the_provider_and_with_new_keys_under_old_ids(
    service: Service, provider: RealProvider, open_page: Open
) -> None:
    store(EVE)
    tokens = [provider.fetch_client_token(algorithm) for algorithm in ("RS256", "ES256", "EdDSA")]
    for token in tokens:
        assert fetch_token_identity(service, token).json() == {
            "email": None, "name": None, "is_stored": False, "scopes": ["freebusy:read"],
        }  # fmt: skip
    assert fetch_token_identity(service, provider.fetch_user_token(EVE)).json()["email"] == EVE
    provider.freeze()
    try:
        assert fetch_token_identity(service, tokens[0]).status_code == 200
    finally:
        provider.thaw()

    provider.restart()

    assert get_logged_in_email(log_in(open_page(f"{service.url}/login"), EVE)) == EVE
    assert fetch_token_identity(service, provider.fetch_client_token()).status_code == 200
    assert [fetch_token_identity(service, token).status_code for token in tokens] == [401] * 3


@needs_node
def test_a_wrong_issuer_is_not_reported_as_a_provider_failure(provider: RealProvider, open_page: Open) -> None:
    with serve(free_port(), OIDC_ISSUER=f"{provider.issuer}/", OIDC_CLIENT_ID=provider.client_id) as service:
        page = open_page(f"{service.url}/login")
        page.get_by_role("link", name="Log in at").click()

        expect(page.get_by_role("alert")).to_contain_text("Ask the people who run this site to check OIDC_ISSUER.")


# Gitea


class Gitea(Server):
    """Gitea as it is installed: anyone can sign up with any email, which it calls verified."""

    def __init__(self, program: str, folder: Path) -> None:
        port = free_port()
        self.issuer = f"http://{HOST}:{port}"
        settings = folder / "app.ini"
        settings.write_text(f"""
            RUN_MODE = prod
            WORK_PATH = {folder}
            I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
            [server]
            HTTP_ADDR = {HOST}
            HTTP_PORT = {port}
            ROOT_URL = {self.issuer}/
            OFFLINE_MODE = true
            DISABLE_SSH = true
            [database]
            DB_TYPE = sqlite3
            [security]
            INSTALL_LOCK = true
        """)
        self.program = [program, "--config", str(settings)]
        super().__init__([*self.program, "web"])

    def ready(self) -> bool:
        """Return whether it responds."""
        try:
            return requests.get(f"{self.issuer}/api/healthz", timeout=30).ok
        except requests.RequestException:
            return False

    def create_administrator(self) -> None:
        named = ["--username", "root", "--password", PASSWORD, "--email", "root@example.org"]
        command = [*self.program, "admin", "user", "create", "--admin", *named, "--must-change-password=false"]
        subprocess.run(command, check=True, capture_output=True, timeout=60)

    def request(self, method: str, path: str, **body: Any) -> Any:
        """Call its API as the administrator."""
        response = requests.request(
            method, f"{self.issuer}/api/v1/{path}", json=body, auth=("root", PASSWORD), timeout=60
        )
        assert response.ok, response.text
        return response.json() if response.content else None

    def add(self, name: str, email: str) -> None:
        """Create what a Gitea user could create."""
        self.request("POST", "admin/users", username=name, email=email, password=PASSWORD, must_change_password=False)


@pytest.fixture(scope="module")
def gitea(program: Callable[[str], str]) -> Iterator[Gitea]:
    path = program("gitea")
    with (
        tempfile.TemporaryDirectory(dir=MEMORY if MEMORY.exists() else None) as folder,
        Gitea(path, Path(folder)) as running,
    ):
        running.create_administrator()
        yield running


def log_in_at_gitea(page: Page, name: str) -> Page:
    page.get_by_role("link", name="Log in at").click()
    page.get_by_label("Username or Email Address").fill(name)
    page.get_by_label("Password").fill(PASSWORD)
    page.get_by_role("button", name="Sign In").click()
    page.get_by_role("button", name="Authorize Application").click()
    return page


def test_an_unverified_email_does_not_log_in_as_its_user(gitea: Gitea, open_page: Open) -> None:
    port = free_port()
    uri = f"http://{HOST}:{port}/login/callback"
    client = gitea.request(
        "POST", "user/applications/oauth2", name="W2Meet", redirect_uris=[uri], confidential_client=True
    )
    env = {"OIDC_ISSUER": gitea.issuer, "OIDC_CLIENT_ID": client["client_id"]}
    store(BOSS)
    gitea.add("boss", BOSS)
    with serve(port, OIDC_CLIENT_SECRET=client["client_secret"], **env) as service:
        page = log_in_at_gitea(open_page(f"{service.url}/login"), "boss")
        assert get_logged_in_email(page) == BOSS
        page.goto(f"{service.url}/login")
        page.get_by_role("button", name="Log out").click()
        expect(page.get_by_text("If others use this device, log out there, too.")).to_be_visible()

        gitea.request("DELETE", "admin/users/boss")
        gitea.add("bob", BOSS)
        page = log_in_at_gitea(open_page(f"{service.url}/login"), "bob")

        expect(page.get_by_role("alert")).to_contain_text(f"{BOSS} belongs to another account")
    with serve(port, OIDC_CLIENT_SECRET="wrong", **env) as service:
        page.goto(f"{service.url}/login")
        page.get_by_role("link", name="Log in at").click()

        expect(page.get_by_role("alert")).to_contain_text("to check OIDC_CLIENT_ID, OIDC_CLIENT_SECRET.")
