"""How the audit log names users and tokens."""

from contextlib import suppress

from common.api.emails import normalize_email
from common.exceptions import ServiceUnavailable
from common.monitoring.audit import AuditObject
from user_service.store import users


def identify_user(user_id: str) -> AuditObject:
    return AuditObject("user", user_id)


def identify_token(token_id: str) -> AuditObject:
    return AuditObject("token", token_id)


def look_up_user(email: str) -> AuditObject:
    """Identify the current owner of a normalized email. The id is empty if there is none."""
    return identify_user(users.get_ids([email]).get(email, ""))


def identify_user_in_path(email: str) -> AuditObject:
    """Identify the user whose email is in the request's path. The id is empty if Redis is unavailable.

    This runs after the view, so an error must not replace the view's response.
    """
    with suppress(ServiceUnavailable):
        return look_up_user(normalize_email(email))
    return identify_user("")
