"""The variables of the optional apps."""

from typing import Any

import pytest
from django.test import RequestFactory

from common.web.links import get_page_url
from tests.support.config.service_settings import evaluate_settings
from user_service.contrib.calendars.connect.providers import get_oauth_app


@pytest.mark.parametrize(
    ("variable", "text", "value"),
    [
        ("CALENDAR_LEASE_SECONDS", "70", 70),
        ("CALENDAR_READERS", "7", 7),
        ("CALENDAR_SECONDS", "70", 70),
        ("EVENTS", "nobody", "nobody"),
        ("FORWARDED_ALLOW_IPS", "10.0.0.0/8,::1", ["10.0.0.0/8", "::1"]),
        ("GOOGLE_CLIENT_ID", "w2meet", "w2meet"),
        ("GOOGLE_CLIENT_SECRET", "secret", "secret"),
        ("MAIL_FROM", "meetings@example.org", "meetings@example.org"),
        ("MICROSOFT_CLIENT_ID", "w2meet", "w2meet"),
        ("MICROSOFT_CLIENT_SECRET", "secret", "secret"),
        ("MICROSOFT_CLOUD", "china", "china"),
        ("MICROSOFT_TENANT", "example.org", "example.org"),
        ("OIDC_AUDIENCE", "w2meet", "w2meet"),
        ("OIDC_CLIENT_ID", "w2meet", "w2meet"),
        ("OIDC_CLIENT_SECRET", "secret", "secret"),
        ("OIDC_ISSUER", "https://login.example.org/", "https://login.example.org/"),
        ("OIDC_TRUST_EMAIL", "true", True),
    ],
)
def test_variable_becomes_a_setting(monkeypatch: pytest.MonkeyPatch, variable: str, text: str, value: Any) -> None:
    monkeypatch.setenv(variable, text)

    assert evaluate_settings("user_service.settings")[variable] == value


@pytest.mark.parametrize(
    ("variable", "page"), [("AVAILABILITY_SERVICE_PUBLIC_URL", "heatmap"), ("SUGGESTION_SERVICE_PUBLIC_URL", "find")]
)
@pytest.mark.parametrize(
    ("url", "link"),
    [
        ("https://meet.example.org/", "https://meet.example.org/{}"),
        ("http://localhost:9000", "http://testserver:9000/{}"),
        ("", ""),
    ],
)
def test_links_to_another_service_use_its_public_url(
    monkeypatch: pytest.MonkeyPatch, settings: Any, variable: str, page: str, url: str, link: str
) -> None:
    monkeypatch.setenv(variable, url)
    settings.PUBLIC_URLS = evaluate_settings("user_service.settings")["PUBLIC_URLS"]

    assert get_page_url(RequestFactory().get("/"), page) == link.format(page)


def test_microsoft_accounts_log_in_at_the_configured_tenant(settings: Any) -> None:
    settings.MICROSOFT_CLIENT_ID, settings.MICROSOFT_CLIENT_SECRET = "w2meet", "secret"
    settings.MICROSOFT_TENANT = "example.org"

    app = get_oauth_app("microsoft")

    assert app.authorize_url == "https://login.microsoftonline.com/example.org/oauth2/v2.0/authorize"
    assert app.token_url == "https://login.microsoftonline.com/example.org/oauth2/v2.0/token"
