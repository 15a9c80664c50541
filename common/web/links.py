"""URLs of the pages, which are spread over the three services."""

import re
from urllib.parse import urlsplit

from django.conf import settings
from django.http import HttpRequest
from django.utils.http import url_has_allowed_host_and_scheme

START_PATH = "/start"
LOGIN_PATH = "/login"
NEXT_PARAM = "next"
CONFLICTS_QUERY = "conflicts=true"  # of each link to a list of bookings or meetings
_PORT_SUFFIX = re.compile(r":\d*$")


def get_page_url(request: HttpRequest, name: str) -> str:
    """Return the URL of a page in the setting PAGES: a path if this service serves it, otherwise an absolute URL.

    Return "" if pages are disabled, or if the public URL of the page's service is not configured.
    """
    return get_service_url(request, *settings.PAGES[name]) if name in settings.PAGES else ""


def get_service_url(request: HttpRequest, service: str, path: str) -> str:
    """Return a path of this service unchanged, and one of another service as an absolute URL, or "" if it has none."""
    if service == settings.SERVICE_NAME:
        return path
    base_url = get_public_url(request, service)
    return f"{base_url}{path}" if base_url else ""


def get_public_url(request: HttpRequest, service: str) -> str:
    """Return the base URL at which this browser can reach a service, or "" if it is not configured.

    A configured host of `localhost` is replaced with the host of the request. Session cookies are tied to a host name,
    so a user who logs in at 127.0.0.1 stays logged in when following a link.
    """
    public_url: str = settings.PUBLIC_URLS[service]
    parts = urlsplit(public_url)
    if parts.hostname != "localhost":
        return public_url
    # Behind a gateway, the port of the request is not the one that the browser uses.
    host = _PORT_SUFFIX.sub("", request.get_host())
    return parts._replace(netloc=f"{host}:{parts.port}" if parts.port else host).geturl()


def get_public_origins(request: HttpRequest) -> list[str]:
    """Return the distinct origins of all services that have a public URL."""
    urls = [urlsplit(get_public_url(request, service)) for service in settings.PUBLIC_URLS]
    return sorted({f"{url.scheme}://{url.netloc}" for url in urls if url.netloc})


def get_next_url(request: HttpRequest) -> str:
    """Return the query parameter `next` if it points to one of our services, and "" otherwise."""
    next_url = request.GET.get(NEXT_PARAM, "")
    allowed_hosts = {request.get_host(), *(urlsplit(origin).netloc for origin in get_public_origins(request))}
    is_safe = url_has_allowed_host_and_scheme(next_url, allowed_hosts, require_https=request.is_secure())
    return next_url if is_safe else ""


def is_external_navigation(request: HttpRequest) -> bool:
    """Return whether the visitor typed the URL or followed a link from another site."""
    if fetch_mode := request.headers.get("Sec-Fetch-Mode"):
        return fetch_mode == "navigate" and request.headers.get("Sec-Fetch-Site") != "same-origin"
    # Browsers send the Sec-Fetch headers only over HTTPS and to localhost.
    return request.headers.get("User-Agent", "").startswith("Mozilla/") and "Referer" not in request.headers
