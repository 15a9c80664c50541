"""Authentication of requests about events."""

from functools import partial
from ipaddress import ip_address, ip_network

from django.conf import settings
from django.http import HttpRequest
from rest_framework.exceptions import AuthenticationFailed, PermissionDenied
from rest_framework.request import Request

from common.api import authentication
from common.api.views import check_preconditions
from user_service.access.authentication import authenticate_token
from user_service.access.models import ADMINISTRATOR, Caller
from user_service.contrib.meetings.identifiers import is_key
from user_service.contrib.meetings.permissions import Credentials


class EventAuthentication(authentication.BearerAuthentication):
    """Accept an event key, a token or session as other endpoints do, or no credentials."""

    def authenticate(self, request: Request) -> tuple[Caller | None, str] | None:
        try:
            token = authentication.get_request_token(request)
            if token is None:
                return None
            if settings.IS_OPEN:
                return ADMINISTRATOR, token
            if is_key(token):
                return None, token
            return authenticate_token(token), token
        except AuthenticationFailed, PermissionDenied:
            if authentication.AUTH_HEADER in request.headers:
                raise
            return None  # browsers keep sending the cookie of an expired session


def get_credentials(request: Request) -> Credentials:
    """Return the credentials of a request that EventAuthentication has processed."""
    key = request.auth if isinstance(request.auth, str) and is_key(request.auth) else None
    caller = request.user if isinstance(request.user, Caller) else None
    return Credentials(
        key=key,
        caller=caller,
        rate_limit_key=get_client_address(request),
        precondition=partial(check_preconditions, request),
    )


def get_client_address(request: HttpRequest) -> str:
    """Return the client's IP address. X-Forwarded-For is only used if it comes from a trusted proxy."""
    peer = str(request.META.get("REMOTE_ADDR", ""))
    forwarded_for = str(request.META.get("HTTP_X_FORWARDED_FOR", "")).rpartition(",")[2].strip()
    return forwarded_for if forwarded_for and _is_trusted_proxy(peer) else peer


def _is_trusted_proxy(address: str) -> bool:
    networks = settings.FORWARDED_ALLOW_IPS
    if "*" in networks:
        return True
    return bool(address) and any(ip_address(address) in ip_network(network) for network in networks)
