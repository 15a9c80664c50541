"""The login at a provider needs no other optional app."""

import time
from typing import Any
from urllib.parse import parse_qsl, urlsplit

import pytest
import requests

from tests.support.access.provider import CLIENT_ID, Provider
from tests.support.access.tokens import ANN
from tests.support.pages.login import log_in
from tests.support.pages.parsing import FormReader
from tests.support.system.servers import Service
from user_service.contrib.openid.services import PROMPT_COOKIE
from user_service.contrib.openid.tokens import LEEWAY_SECONDS
from user_service.store import tokens


@pytest.mark.long
@pytest.mark.usefixtures("ann")
def test_login_and_logout_work_without_the_pages() -> None:
    with (
        Provider() as provider,
        Service("user-service", ADDITIONS="openid", OIDC_ISSUER=provider.issuer, OIDC_CLIENT_ID=CLIENT_ID) as service,
        requests.Session() as browser,
    ):
        assert 'href="/login/provider"' in browser.get(f"{service.url}/login", timeout=30).text
        redirect = browser.get(f"{service.url}/login/provider", timeout=30, allow_redirects=False)
        params = dict(parse_qsl(urlsplit(redirect.headers["Location"]).query))
        claims = provider.claims(aud=CLIENT_ID, nonce=params["nonce"], email=ANN, email_verified=True)
        provider.grants["the-code"] = (claims, params["code_challenge"])

        home = browser.get(f"{service.url}/login/callback?code=the-code&state={params['state']}", timeout=30)
        assert home.url == f"{service.url}/"
        assert browser.get(f"{service.url}/me", timeout=30).json()["email"] == ANN

        form = FormReader(browser.get(f"{service.url}/login", timeout=30).text).fields
        browser.post(f"{service.url}/logout", form, headers={"Origin": service.url}, timeout=30)
        assert browser.get(f"{service.url}/me", timeout=30).status_code == 401
        assert PROMPT_COOKIE in browser.cookies


@pytest.mark.usefixtures("ann")
def test_session_expires_with_the_access_token_that_started_it(settings: Any) -> None:
    with Provider() as provider:
        settings.OIDC_ISSUER, settings.OIDC_AUDIENCE = provider.issuer, provider.claims()["aud"]
        expiry = int(time.time()) + 600
        log_in(provider.token(email=ANN, email_verified=True, exp=expiry))

    assert [token.expires_at.timestamp() for token in tokens.get_all(ANN) if token.is_session] == [
        expiry + LEEWAY_SECONDS
    ]
