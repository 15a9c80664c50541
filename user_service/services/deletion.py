"""Delete users. The user's own record goes last, so that repeating an interrupted deletion completes it."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial

from user_service import signals
from user_service.models import Sharing, User, decode_user
from user_service.services.email_change import check_no_unfinished_change
from user_service.services.sharing import edit_all_sharing_lists
from user_service.services.users import Precondition
from user_service.store import tokens, users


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


def remove_references(
    emails: Sequence[str], *, track: signals.ProgressTracker, report: Callable[[str, str], None]
) -> None:
    """Before users are deleted, revoke their tokens, and scan all data for references to them.

    If a user has already been deleted, this still removes the references to them. For `track` and `report`, see the
    signal `deletion_scan_requested`.

    Raises:
        UnfinishedEmailChange: One of the users also exists under another email.
    """
    records = zip(emails, users.get_records(emails), strict=True)
    users_by_email = {email: decode_user(email, record) if record else None for email, record in records}
    existing_users = [user for user in users_by_email.values() if user]
    for user in existing_users:
        check_no_unfinished_change(user)
    # Revoke tokens first, so that these users cannot add references to data that has already been scanned.
    for user in existing_users:
        tokens.revoke_all(user.email)
    signals.deletion_scan_requested.send(User, users=users_by_email, track=track, report=report)
    edit_all_sharing_lists(partial(_remove_from_list, users_by_email), track)


def _remove_from_list(users_by_email: Mapping[str, User | None], sharing: Sharing) -> Sharing:
    """Return the sharing settings without the users who are being deleted, or who already were."""
    listed_emails = [email for email in sharing.emails if email in users_by_email]
    # Keep an entry that has neither a user nor an id: it is for someone who has not signed up yet.
    return sharing.without([email for email in listed_emails if users_by_email[email] or email in sharing.user_ids])
