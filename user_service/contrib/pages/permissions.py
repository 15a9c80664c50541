"""Permission checks, with messages for the visitors of pages."""

from django.http import HttpRequest
from django.utils.translation import gettext
from rest_framework.exceptions import PermissionDenied

from common.api.emails import normalize_email
from common.exceptions import DeniedForEveryAccount
from user_service.access.models import Scope
from user_service.access.permissions import get_caller
from user_service.access.services.scopes import require_any_scope
from user_service.contrib.meetings.models import Event
from user_service.contrib.pages.authentication import get_credentials
from user_service.contrib.pages.key_policy import has_login


def require_organizer(request: HttpRequest, event: Event) -> None:
    """Raise PermissionDenied unless the visitor is the organizer of the event."""
    if get_credentials(request).is_organizer(event):
        return
    if has_login(event):
        raise PermissionDenied(gettext("Only the organizer can do this. If that is you, log in first."))
    message = gettext("Only the organizer can do this. If that is you, open your personal link first.")
    raise DeniedForEveryAccount(message)


def require_user_access(request: HttpRequest, email: str) -> str:
    """Return the normalized email. Raise PermissionDenied unless the caller may change that user."""
    email = normalize_email(email)
    caller = get_caller(request)
    try:
        require_any_scope(caller, (Scope.SELF, Scope.WRITE_USERS), email)
    except PermissionDenied:
        if caller.email == email:
            raise
        message = gettext("This is the week of %(owner)s, and you are logged in as %(email)s.")
        raise PermissionDenied(message % {"owner": email, "email": caller.email}) from None
    return email
