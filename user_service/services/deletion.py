"""Delete users. The user's own record goes last, so that repeating an interrupted deletion completes it."""

from collections.abc import Callable, Mapping, Sequence

from user_service import signals
from user_service.models import User, decode_user
from user_service.services.email_change import check_no_unfinished_change
from user_service.services.sharing import edit_all_sharing_lists
from user_service.services.users import Precondition
from user_service.store import locks, tokens, users


def delete_user(email: str, precondition: Precondition | None = None) -> User:
    """Remove a user from their scheduled meetings, delete them with all that they own, and return the deleted user.

    This scans nothing, so references that only a scan can find remain stored, such as entries in the sharing lists of
    other users. They are hidden when they are read, until `remove_references` deletes them.

    Raises:
        UnknownUser: There is no user with this email.
        UnfinishedEmailChange: The user also exists under another email.
    """

    def prepare(user: User) -> None:
        if precondition:
            precondition(user)
        check_no_unfinished_change(user)
        signals.user_deleting.send(User, user=user)

    deleted = users.delete(email, prepare)
    signals.user_deleted.send(User, user=deleted.user, calendars=deleted.calendar_records)
    return deleted.user


def get_users_to_delete(emails: Sequence[str]) -> dict[str, User | None]:
    """Return the user of each email, or None if there is none.

    Raises:
        UnfinishedEmailChange: One of the users also exists under another email.
    """
    records = zip(emails, users.get_records(emails), strict=True)
    users_by_email = {email: decode_user(email, record) if record else None for email, record in records}
    for user in filter(None, users_by_email.values()):
        check_no_unfinished_change(user)
    return users_by_email


def remove_references(
    users_by_email: Mapping[str, User | None], *, track: signals.ProgressTracker, report: Callable[[str, str], None]
) -> None:
    """Before users are deleted, revoke their tokens, and scan all data for references to them.

    An email without a user is removed too, because its user may have been deleted already. For `track` and `report`,
    see the signal `deletion_scan_requested`.
    """
    existing_users = list(filter(None, users_by_email.values()))
    # First make sure that nobody adds references to data that has already been scanned.
    for user in existing_users:
        tokens.revoke_all(user.email)
    locks.retire([(user.email, user.id) for user in existing_users])
    signals.deletion_scan_requested.send(User, users=users_by_email, track=track, report=report)
    edit_all_sharing_lists(lambda sharing: sharing.without(users_by_email), track)
