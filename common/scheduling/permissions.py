"""Access to queries about an event, whose link is the credential."""

from collections.abc import Mapping
from typing import Any

from django.conf import settings
from django.http import RawPostDataException
from rest_framework.exceptions import APIException
from rest_framework.permissions import IsAuthenticated
from rest_framework.request import Request

from common.api import authentication
from common.exceptions import WrappedAPIError


class EventLinkPermission(IsAuthenticated):
    """Require a token, except for a query about an event.

    The caller's token is not forwarded with such a query, so that an expired session does not break the event's link.
    """

    def has_permission(self, request: Request, view: Any) -> bool:
        if settings.IS_OPEN:
            return True
        has_token = super().has_permission(request, view)
        try:
            data = request.data if request.method == "POST" else request.query_params
            is_event_query = isinstance(data, Mapping) and "event" in data
        # RawPostDataException: the error page accesses the body again after parsing has failed.
        except APIException, WrappedAPIError, RawPostDataException:
            if has_token:
                raise
            return False
        if is_event_query:
            authentication.current_token.set(None)
        return has_token or is_event_query
