"""Sharing settings, which decide who may see a user's availability."""

from collections.abc import Sequence

from django.conf import settings

from user_service.access.models import Caller, Scope
from user_service.models import Availability, Sharing, SharingRule, User
from user_service.store import users


def build_sharing(rule: str, emails: Sequence[str]) -> Sharing:
    """Return settings to store. They grant access to the users who have these emails now."""
    return Sharing(rule, tuple(emails), users.get_ids(emails))


def get_effective_sharing(user: User | Availability) -> Sharing:
    """Return the stored settings of a user, or the default from the setting SHARING."""
    return user.sharing or Sharing(settings.SHARING, ())


def get_current_sharing(user: User) -> Sharing:
    """Like `get_effective_sharing`, but without listed users who have since been deleted. This reads from Redis."""
    sharing = get_effective_sharing(user)
    current_ids = users.get_ids(list(sharing.user_ids))
    emails = tuple(email for email in sharing.emails if sharing.user_ids.get(email) == current_ids.get(email))
    return Sharing(sharing.rule, emails, current_ids)


def is_visible(caller: Caller, user: User | Availability) -> bool:
    """Return whether the caller may see the availability of a user."""
    if caller.sees_all or caller.email == user.email:
        return True
    sharing = get_effective_sharing(user)
    if sharing.rule == SharingRule.LIST:
        return caller.has_scope(Scope.FREEBUSY_ALL) or _is_listed(caller, sharing)
    return sharing.rule == SharingRule.EVERYONE


def _is_listed(caller: Caller, sharing: Sharing) -> bool:
    if caller.email not in sharing.emails:
        return False
    # An email that belonged to no user when the list was saved grants access to whoever has it now.
    listed_id = sharing.user_ids.get(caller.email)
    return listed_id is None or listed_id == caller.user_id
