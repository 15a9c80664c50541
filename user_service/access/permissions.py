"""Check the scopes of a request."""

from typing import Any, cast

from django.conf import settings
from django.http import HttpRequest
from rest_framework.permissions import BasePermission
from rest_framework.request import Request

from common.api.emails import normalize_email
from user_service.access.models import Caller
from user_service.access.services.scopes import require_any_scope


def get_caller(request: Request | HttpRequest) -> Caller:
    """Return `request.user` with its actual type."""
    return cast("Caller", request.user)


def is_owner(request: Request | HttpRequest, email: str) -> bool:
    """Return whether the caller is the user with this email. With ACCESS=open, every caller counts as the owner."""
    return settings.IS_OPEN or get_caller(request).email == email


class ScopePermission(BasePermission):
    """Requires one of the scopes in `view.scopes[method]`. An empty tuple admits every authenticated caller.

    The scope `self` counts if the path contains the caller's own email, or no email at all.
    """

    def has_permission(self, request: Request, view: Any) -> bool:
        """Return False without credentials. Raise PermissionDenied, which names the scopes, if they are missing."""
        if request.user is None:
            return False
        method = "GET" if request.method == "HEAD" else str(request.method)
        if method in view.allowed_methods and method != "OPTIONS":
            email = view.kwargs.get("email")
            owner = None if email is None else normalize_email(email)
            require_any_scope(get_caller(request), view.scopes[method], owner)
        return True
