"""Change the email of a user, and keep their id.

The email is part of the user's Redis keys, so the old and the new keys can be on different nodes of a cluster. The user
is therefore copied to the new email, all references are moved, and the old user is deleted last. Until then the old
user is the original, and every step can be repeated. Both emails are locked throughout: see `store/locks.py`.
"""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from django.utils import timezone

from common.exceptions import Conflict
from user_service import signals
from user_service.exceptions import CannotChangeEmail, EmailTaken, UnfinishedEmailChange, UnknownUser
from user_service.models import Sharing, User
from user_service.services.sharing import edit_all_sharing_lists
from user_service.store import locks, optional_apps, tokens, users
from user_service.store.locks import EmailChange


def prepare_change(old_email: str, new_email: str) -> EmailChange:
    """Validate the arguments of a change, or recognize them as those of an unfinished one.

    Raises:
        UnknownUser: There is no user with the old email.
        EmailTaken: Another user has the new email.
        UnfinishedEmailChange: An unfinished change of this user had different arguments.
        CannotChangeEmail: The emails are the same, the user is being deleted, or some data would be lost.
    """
    lock = locks.get_lock()
    if lock and (lock.change.old_email, lock.change.new_email) == (old_email, new_email):
        return lock.change
    _validate(users.get(old_email), new_email)
    return EmailChange(old_email, new_email, users.get_and_ensure_id(old_email).id)


def change_email(change: EmailChange, *, track: signals.ProgressTracker, warn: Callable[[str], None]) -> None:
    """Move a user with all their data to another email, and revoke their tokens.

    For `warn`, see the signal `email_changing`. Raises the same errors as `prepare_change` and `locks.acquire`.
    """
    old_email, new_email, user_id = change
    with locks.acquire(change):
        user_ids = users.get_ids([old_email, new_email])
        has_copy = user_ids.get(new_email) == user_id
        if user_ids.get(old_email) == user_id:
            try:
                _validate(users.get(old_email), new_email)  # again, now that nothing can change
            except Conflict:
                if not has_copy:
                    locks.release()
                raise
            _move(change, track, warn)
        elif not has_copy:  # deleted before the lock was complete
            locks.release()
            raise UnknownUser(old_email)
        locks.release()


def _move(change: EmailChange, track: signals.ProgressTracker, warn: Callable[[str], None]) -> None:
    old_email, new_email, user_id = change
    old_user = users.transform(old_email, lambda user: replace(user, new_email=new_email))
    tokens.revoke_all(old_email)
    tokens.revoke_all(new_email)  # the sessions of someone who has logged in at a provider, but has not signed up

    new_user = _copy(old_user, new_email)
    signals.email_changing.send(User, old_user=old_user, new_user=new_user, warn=warn)
    signals.email_change_scan_requested.send(User, old_user=old_user, new_user=new_user, track=track)
    edit_all_sharing_lists(partial(_replace_in_list, old_user, new_email), track)

    locks.retire([(old_email, user_id)], reinstated=[(new_email, user_id)])
    users.transform(new_email, lambda copy: replace(copy, old_email=""))
    users.delete(old_email)


def check_no_unfinished_change(user: User) -> None:
    """Raise UnfinishedEmailChange if this user is the original or the copy of an unfinished change.

    The copy may still lack calendars, and some meetings may already belong to it. Removing either user would lose data.
    """
    if user.new_email and users.get_ids([user.new_email]).get(user.new_email) == user.id:
        raise UnfinishedEmailChange(user.email, user.new_email)
    if user.old_email and users.get_ids([user.old_email]).get(user.old_email) == user.id:
        raise UnfinishedEmailChange(user.old_email, user.email)


def _validate(user: User, new_email: str) -> None:
    if new_email == user.email:
        raise CannotChangeEmail(f"The user already has the email {new_email}.")
    if new_email != user.new_email:  # otherwise this call resumes the unfinished change
        check_no_unfinished_change(user)
    [record] = users.get_records([new_email])
    if record and users.get_ids([new_email]).get(new_email) != user.id:
        raise EmailTaken(new_email)
    if disabled_apps := optional_apps.get_disabled_apps_with_data(user):
        raise CannotChangeEmail(
            f"The data of disabled apps would be lost. Add {', '.join(disabled_apps)} to ADDITIONS for this command."
        )
    if record is None:  # once the copy exists, only finishing the change unlocks the user
        if locks.is_retired((user.email, user.id)):
            raise CannotChangeEmail(
                f"This user is being deleted. If that was interrupted, run delete_user {user.email}"
            )
        signals.email_change_requested.send(User, user=user)


def _copy(old_user: User, new_email: str) -> User:
    """Create or update the user under the new email."""
    new_user = replace(old_user, email=new_email, new_email="", old_email=old_user.email, updated_at=timezone.now())

    def upsert(earlier_copy: User | None) -> User:
        if earlier_copy is None:
            return new_user
        # These fields summarize the calendars of the copy, and must change together with them.
        return replace(new_user, packed_busy=earlier_copy.packed_busy, sync_status=earlier_copy.sync_status)

    users.upsert_many({new_email: upsert})
    return new_user


def _replace_in_list(user: User, new_email: str, sharing: Sharing) -> Sharing:
    is_entry_of_earlier_owner = sharing.user_ids.get(user.email, user.id) != user.id
    if user.email not in sharing.emails or is_entry_of_earlier_owner:
        return sharing
    emails = dict.fromkeys(new_email if email == user.email else email for email in sharing.emails)
    user_ids = {**sharing.without([user.email]).user_ids, new_email: user.id}
    return Sharing(sharing.rule, tuple(emails), user_ids)
