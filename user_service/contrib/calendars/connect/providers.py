"""The configuration of W2Meet as an OAuth client of Google and Microsoft."""

from urllib.parse import urlsplit

from django.conf import settings

from user_service.contrib.calendars.exceptions import ProviderNotConfigured
from user_service.contrib.calendars.models import GOOGLE, OAUTH_KINDS
from user_service.contrib.calendars.sandbox.clients import oauth

# The hosts of each Microsoft cloud: where people log in, and where Microsoft Graph is.
CLOUDS = {
    "global": ("https://login.microsoftonline.com", "https://graph.microsoft.com"),
    "us-government": ("https://login.microsoftonline.us", "https://graph.microsoft.us"),
    "us-dod": ("https://login.microsoftonline.us", "https://dod-graph.microsoft.us"),
    "china": ("https://login.partner.microsoftonline.cn", "https://microsoftgraph.chinacloudapi.cn"),
}


def get_configured_kinds() -> list[str]:
    return [kind for kind in OAUTH_KINDS if all(_credentials(kind))]


def get_authorization_origins() -> list[str]:
    """Return the origins at which people give consent, of the kinds that the operator has configured."""
    addresses = [urlsplit(get_oauth_app(kind).authorize_url) for kind in get_configured_kinds()]
    return [f"{address.scheme}://{address.netloc}" for address in addresses]


def get_oauth_app(kind: str) -> oauth.OAuthApp:
    """Return the client for a kind. Raise NotConfigured."""
    client = kind, *_credentials(kind)
    if not all(client):
        prefix = kind.upper()
        raise ProviderNotConfigured(
            f"{oauth.PROVIDER_NAMES[kind]} is not available here. The operator has to register W2Meet there, and set "
            f"{prefix}_CLIENT_ID and {prefix}_CLIENT_SECRET."
        )
    if kind == GOOGLE:
        test = settings.GOOGLE_URL
        api = f"{test or 'https://www.googleapis.com'}/calendar/v3"
        return oauth.OAuthApp(
            *client,
            authorize_url=f"{test or 'https://accounts.google.com'}/o/oauth2/v2/auth",
            token_url=f"{test or 'https://oauth2.googleapis.com'}/token",
            api_url=f"{api}/freeBusy",
            revoke_url=f"{test or 'https://oauth2.googleapis.com'}/revoke",
            scope="openid email https://www.googleapis.com/auth/calendar.freebusy",
            needed_scope="calendar.freebusy",
            list_url=f"{api}/users/me/calendarList",
            list_scope="https://www.googleapis.com/auth/calendar.calendarlist.readonly",
        )
    login_host, graph_host = CLOUDS[settings.MICROSOFT_CLOUD]
    login = f"{settings.MICROSOFT_URL or login_host}/{settings.MICROSOFT_TENANT}/oauth2/v2.0"
    graph = f"{settings.MICROSOFT_URL or graph_host}/v1.0/me"
    return oauth.OAuthApp(
        *client,
        authorize_url=f"{login}/authorize",
        token_url=f"{login}/token",
        api_url=graph,
        # `profile` adds the name of accounts that have no email.
        scope=f"openid email profile offline_access {graph_host}/Calendars.ReadBasic",
        needed_scope="Calendars.ReadBasic",
        list_url=f"{graph}/calendars",
    )


def _credentials(kind: str) -> tuple[str, str]:
    if kind == GOOGLE:
        return settings.GOOGLE_CLIENT_ID, settings.GOOGLE_CLIENT_SECRET
    return settings.MICROSOFT_CLIENT_ID, settings.MICROSOFT_CLIENT_SECRET
