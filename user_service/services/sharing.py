"""Sharing settings, which decide who may see a user's availability."""

from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from django.conf import settings

from user_service.access.models import Caller, Scope
from user_service.exceptions import UnknownUser
from user_service.models import Availability, Sharing, SharingRule, User
from user_service.services.users import DeletedUsers, find_next_owners
from user_service.signals import ProgressTracker
from user_service.store import users

SCAN_PAGE_SIZE = 1000  # users


def build_sharing(rule: str, emails: Sequence[str]) -> Sharing:
    """Return settings to store. They grant access to the users who have these emails now."""
    return Sharing(rule, tuple(emails), users.get_ids(emails))


def get_sharing_or_default(user: User | Availability) -> Sharing:
    """Return the stored settings of a user, or the default from the setting SHARING."""
    return user.sharing or Sharing(settings.SHARING, ())


def get_displayed_sharing(user: User) -> Sharing:
    """Like `get_sharing_or_default`, but without listed users who have since been deleted. This reads from Redis."""
    [current] = hide_deleted_users([user])
    return get_sharing_or_default(current)


def hide_deleted_users(owners: Sequence[User]) -> list[User]:
    """Return copies of `owners` whose sharing lists omit deleted users. Nothing is written."""
    listed_emails = {email for owner in owners if owner.sharing for email in owner.sharing.user_ids}
    current_ids = users.get_ids(list(listed_emails))

    def hide(sharing: Sharing) -> Sharing:
        deleted_emails = [email for email, user_id in sharing.user_ids.items() if current_ids.get(email) != user_id]
        return sharing.without(deleted_emails)

    return [_edit_list(hide, owner) for owner in owners]


def edit_all_sharing_lists(edit: Callable[[Sharing], Sharing], track: ProgressTracker) -> None:
    """Scan all users, and replace their sharing settings by the result of `edit`."""
    for user in track(users.iter_pages(SCAN_PAGE_SIZE), "Sharing lists", users.count()):
        if user.sharing and edit(user.sharing) != user.sharing:
            with suppress(UnknownUser):  # deleted since the page was read
                users.transform(user.email, partial(_edit_list, edit))


def remove_from_sharing_lists(deleted: DeletedUsers, track: ProgressTracker) -> None:
    """Remove these users from all lists. Unlike `edit_all_sharing_lists`, this loads only the lists that have any."""

    def remove(sharing: Sharing) -> Sharing:
        next_owners = find_next_owners(deleted, sharing.user_ids.items())
        return sharing.without({email for email in sharing.emails if email in deleted and email not in next_owners})

    for owner_email in track(users.find_sharing_with(deleted), "Sharing lists"):
        with suppress(UnknownUser):  # deleted since the search
            users.transform(owner_email, partial(_edit_list, remove))


def bind_to_current_users(sharing: Sharing) -> Sharing:
    """Add the missing `user_ids`, for listed emails whose users were created after the list was saved."""
    user_ids = users.get_ids([email for email in sharing.emails if email not in sharing.user_ids])
    return sharing._replace(user_ids={**sharing.user_ids, **user_ids})


def _edit_list(edit: Callable[[Sharing], Sharing], user: User) -> User:
    return replace(user, sharing=edit(user.sharing)) if user.sharing else user


def is_visible(caller: Caller, user: User | Availability) -> bool:
    """Return whether the caller may see the availability of a user."""
    if caller.sees_all or caller.email == user.email:
        return True
    sharing = get_sharing_or_default(user)
    if sharing.rule == SharingRule.LIST:
        return caller.has_scope(Scope.FREEBUSY_ALL) or _is_listed(caller, sharing)
    return sharing.rule == SharingRule.EVERYONE


def _is_listed(caller: Caller, sharing: Sharing) -> bool:
    if caller.email not in sharing.emails:
        return False
    # An email that belonged to no user when the list was saved grants access to whoever has it now.
    listed_id = sharing.user_ids.get(caller.email)
    return listed_id is None or listed_id == caller.user_id
