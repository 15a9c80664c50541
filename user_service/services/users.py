"""Create and update users."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from django.conf import settings

from common.api.validators import validate_new_timezone
from common.monitoring.audit import add_request_object
from common.web.i18n import get_language_tag
from user_service.access.models import Caller, Scope
from user_service.access.services.scopes import require_any_scope
from user_service.audit import identify_user
from user_service.models import User
from user_service.signals import user_signed_up
from user_service.store import tokens, users
from user_service.store.locks import UserReference

# Receives the stored user just before a write, and raises an exception to prevent it. Views check ETags this way.
Precondition = Callable[[User], object]
# Users who are being deleted, by email. None stands for an email whose user has already been deleted.
DeletedUsers = Mapping[str, User | None]


def create_user(caller: Caller, *, email: str, week: int | None = None, **profile: Any) -> User:
    """Create a user. `profile` has the name and the time zone. Without `week`, the user is never available.

    A caller whose email an OpenID provider has verified may sign up. All others need the scope `users:write`.

    Raises:
        PermissionDenied: The caller may not create a user with this email.
        EmailTaken: A user with this email already exists.
    """
    is_sign_up = caller.is_provider_verified and caller.email == email
    if not (is_sign_up and settings.SIGN_UP):
        require_any_scope(caller, [Scope.WRITE_USERS], owner=email)

    if is_sign_up and caller.token:  # the login had no user yet for which to store it
        profile["language"] = get_language_tag()
    if week is None:
        user = users.create(email=email, **profile)
    else:
        user = users.create(email=email, week=week, has_week=True, **profile)
    add_request_object(identify_user(user.id))

    if is_sign_up:
        if caller.token:
            tokens.bind_to_user(caller.token, user.id)
        user_signed_up.send(Caller, caller=caller, user=user)
    return user


def update_user(email: str, changes: Mapping[str, Any], *, precondition: Precondition | None = None) -> User:
    """Change fields of a user, and return the updated user.

    Raises:
        UnknownUser: There is no user with this email.
        ValidationError: The new time zone has a deprecated name, such as EST.
    """

    def get_changes(user: User) -> dict[str, Any]:
        if precondition:
            precondition(user)
        validate_new_timezone(changes, user.timezone)
        return dict(changes)

    return users.update(email, get_changes)


def find_next_owners(deleted: DeletedUsers, references: Iterable[UserReference]) -> dict[str, str]:
    """Return the id of each referenced user who has taken the email of a deleted one, by email.

    A deletion can still be scanning when an earlier attempt finishes, and frees the email.
    """
    others = set()
    for email, user_id in references:
        user = deleted.get(email)
        if email in deleted and (user is None or user.id != user_id):
            others.add((email, user_id))
    return dict(others & users.get_ids([email for email, _ in others]).items())
