"""How the audit log names users and tokens."""

from contextlib import suppress

from common.api.emails import normalize_email
from common.api.exceptions import ServiceUnavailable
from common.audit import AuditObject
from user_service.store import users


def identify_user(user_id: str) -> AuditObject:
    return AuditObject("user", user_id)


def identify_token(token_id: str) -> AuditObject:
    return AuditObject("token", token_id)


def look_up_user(email: str) -> AuditObject:
    """Identify the user who has this normalized email now. The id is empty if there is none."""
    return identify_user(users.get_ids([email]).get(email, ""))


def identify_user_in_path(email: str) -> AuditObject:
    """Like `look_up_user`, for a request that already has its response: a failure of Redis must not replace that."""
    with suppress(ServiceUnavailable):
        return look_up_user(normalize_email(email))
    return identify_user("")
