"""W2Meet's configuration as an OAuth client of Google and Microsoft."""

from urllib.parse import urlsplit

from django.conf import settings

from user_service.contrib.calendars.exceptions import ProviderNotConfigured
from user_service.contrib.calendars.models import OAUTH_KINDS, CalendarKind
from user_service.contrib.calendars.sandbox.clients.oauth import PROVIDER_NAMES, OAuthApp

# The login host and the Microsoft Graph host of each Microsoft cloud.
MICROSOFT_CLOUDS = {
    "global": ("https://login.microsoftonline.com", "https://graph.microsoft.com"),
    "us-government": ("https://login.microsoftonline.us", "https://graph.microsoft.us"),
    "us-dod": ("https://login.microsoftonline.us", "https://dod-graph.microsoft.us"),
    "china": ("https://login.partner.microsoftonline.cn", "https://microsoftgraph.chinacloudapi.cn"),
}


def get_configured_kinds() -> list[str]:
    """Return the OAuth kinds for which the operator has set a client id and secret."""
    return [kind for kind in OAUTH_KINDS if all(_get_client_credentials(kind))]


def get_authorization_origins() -> list[str]:
    """Return the origins of the configured providers' authorization endpoints."""
    urls = [urlsplit(get_oauth_app(kind).authorize_url) for kind in get_configured_kinds()]
    return [f"{url.scheme}://{url.netloc}" for url in urls]


def get_oauth_app(kind: str) -> OAuthApp:
    """Return the OAuth configuration for a kind. Raise ProviderNotConfigured."""
    client_id, client_secret = _get_client_credentials(kind)
    if not (client_id and client_secret):
        prefix = kind.upper()
        raise ProviderNotConfigured(
            f"{PROVIDER_NAMES[kind]} is not available here. The operator has to register W2Meet there, and set "
            f"{prefix}_CLIENT_ID and {prefix}_CLIENT_SECRET."
        )
    builders = {CalendarKind.GOOGLE: _build_google_app, CalendarKind.MICROSOFT: _build_microsoft_app}
    return builders[CalendarKind(kind)](client_id, client_secret)


def _get_client_credentials(kind: str) -> tuple[str, str]:
    credentials = {
        CalendarKind.GOOGLE: (settings.GOOGLE_CLIENT_ID, settings.GOOGLE_CLIENT_SECRET),
        CalendarKind.MICROSOFT: (settings.MICROSOFT_CLIENT_ID, settings.MICROSOFT_CLIENT_SECRET),
    }
    return credentials[CalendarKind(kind)]


def _build_google_app(client_id: str, client_secret: str) -> OAuthApp:
    accounts_host = settings.GOOGLE_URL or "https://accounts.google.com"
    oauth_host = settings.GOOGLE_URL or "https://oauth2.googleapis.com"
    api_host = settings.GOOGLE_URL or "https://www.googleapis.com"
    return OAuthApp(
        kind=CalendarKind.GOOGLE,
        client_id=client_id,
        client_secret=client_secret,
        authorize_url=f"{accounts_host}/o/oauth2/v2/auth",
        token_url=f"{oauth_host}/token",
        api_url=f"{api_host}/calendar/v3/freeBusy",
        revoke_url=f"{oauth_host}/revoke",
        scope="openid email https://www.googleapis.com/auth/calendar.freebusy",
        required_scope="calendar.freebusy",
        list_url=f"{api_host}/calendar/v3/users/me/calendarList",
        list_scope="https://www.googleapis.com/auth/calendar.calendarlist.readonly",
    )


def _build_microsoft_app(client_id: str, client_secret: str) -> OAuthApp:
    login_host, graph_host = MICROSOFT_CLOUDS[settings.MICROSOFT_CLOUD]
    oauth_url = f"{settings.MICROSOFT_URL or login_host}/{settings.MICROSOFT_TENANT}/oauth2/v2.0"
    api_url = f"{settings.MICROSOFT_URL or graph_host}/v1.0/me"
    return OAuthApp(
        kind=CalendarKind.MICROSOFT,
        client_id=client_id,
        client_secret=client_secret,
        authorize_url=f"{oauth_url}/authorize",
        token_url=f"{oauth_url}/token",
        api_url=api_url,
        # `profile` provides a name for accounts that have no email.
        scope=f"openid email profile offline_access {graph_host}/Calendars.ReadBasic",
        required_scope="Calendars.ReadBasic",
        list_url=f"{api_url}/calendars",
    )
