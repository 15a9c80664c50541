"""Links that add meetings to the visitor's calendar."""

from datetime import UTC, date, datetime
from ipaddress import ip_address
from typing import TypedDict
from urllib.parse import urlencode, urlsplit

_GOOGLE_CALENDAR_URL = "https://calendar.google.com/calendar/render"


class SubscriptionLinks(TypedDict):
    """The ways to subscribe to a feed."""

    app: str  # webcal: URL for the visitor's calendar app
    address: str  # the plain URL to copy, because Android does not open webcal: URLs
    google: str  # empty if Google cannot reach this site


def build_google_calendar_url(title: str, start: date, end: date, details: str = "", location: str = "") -> str:
    """Return the URL of Google Calendar's form for a new event, with these values filled in.

    `start` and `end` are either aware datetimes or dates. An end date is exclusive.
    """
    params = {
        "action": "TEMPLATE",
        "text": title,
        "dates": f"{_format_google_date(start)}/{_format_google_date(end)}",
        # Google's mobile app drops the location, so the details repeat it.
        "details": "\n".join(line for line in (location, details) if line),
        "location": location,
    }
    return f"{_GOOGLE_CALENDAR_URL}?{urlencode({name: value for name, value in params.items() if value})}"


def _format_google_date(value: date) -> str:
    if isinstance(value, datetime):
        return f"{value.astimezone(UTC):%Y%m%dT%H%M%SZ}"
    return f"{value:%Y%m%d}"


def build_subscription_links(feed_url: str) -> SubscriptionLinks:
    """Return the links that subscribe to an iCalendar feed."""
    webcal_url = f"webcal:{feed_url.partition(':')[2]}"
    google_url = ""
    if _is_public_host(urlsplit(feed_url).hostname or ""):
        google_url = f"{_GOOGLE_CALENDAR_URL}?{urlencode({'cid': webcal_url})}"  # Google only accepts webcal: URLs
    return SubscriptionLinks(app=webcal_url, address=feed_url, google=google_url)


def _is_public_host(host: str) -> bool:
    """Guess from its name or IP address whether a host is reachable from the internet."""
    try:
        return ip_address(host).is_global
    except ValueError:
        return "." in host and not host.endswith((".internal", ".lan", ".local", ".localhost"))
