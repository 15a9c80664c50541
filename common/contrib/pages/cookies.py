"""Cookies that remember the email and time zone of a visitor without a login."""

from urllib.parse import quote, unquote

from django.conf import settings
from django.http import HttpRequest, HttpResponseBase
from rest_framework.exceptions import ValidationError

from common.api import authentication
from common.api.emails import parse_email
from common.clock import YEAR_SECONDS
from common.domain import timezones

# Lets "My week" open the visitor's own week when there is no login. It is a convenience, not a credential, and all
# services on a host share it.
_EMAIL_COOKIE = "w2meet_email"
# Set by first.js, so that pages can show the visitor's local times.
TIMEZONE_COOKIE = "w2meet_zone"


def set_visitor_email(request: HttpRequest, response: HttpResponseBase, email: str) -> None:
    """Store the email in a cookie. Do nothing if access requires a login, because the session identifies the user."""
    if settings.IS_OPEN:
        value = quote(email)  # the domain may not be ASCII
        authentication.set_cookie(
            request, response, _EMAIL_COOKIE, value, max_age=YEAR_SECONDS, domain=settings.SESSION_DOMAIN
        )


def delete_visitor_email(response: HttpResponseBase) -> None:
    response.delete_cookie(_EMAIL_COOKIE, domain=settings.SESSION_DOMAIN, samesite="Lax")


def get_visitor_email(request: HttpRequest) -> str:
    """Return the email in the cookie, or "" if it is missing or invalid, or if access requires a login."""
    if not settings.IS_OPEN:
        return ""
    try:
        return parse_email(unquote(request.COOKIES.get(_EMAIL_COOKIE, "")))
    except ValidationError:
        return ""


def get_visitor_timezone(request: HttpRequest) -> str:
    """Return the name of the visitor's time zone, or "" if it is unknown. Some browsers report Etc/Unknown."""
    name = request.COOKIES.get(TIMEZONE_COOKIE, "")
    return name if name in timezones.get_timezone_names() else ""
