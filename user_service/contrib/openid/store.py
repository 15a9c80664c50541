"""Links between accounts at the OpenID provider and users.

A user's record lists their accounts. A sorted set of "ACCOUNT EMAIL" entries finds the user by account, for when the
email at the provider has changed.

Entries are added through `compare_and_set` without conditions: unlike a plain command, it fails if the bucket has been
transferred to another Redis.
"""

from dataclasses import replace

from user_service.contrib.openid.exceptions import AccountMismatch
from user_service.models import User, decode_user
from user_service.store import keys, users
from user_service.store.connection import command, compare_and_set, run, write, write_all


def get_user_for_account(account: str, email: str) -> User | None:
    """Return the user that an account with this verified email logs in as, or None if there is none yet.

    A user who has never logged in is linked to the first account with their email.

    Raises:
        AccountMismatch: The user with this email is linked to a different account.
    """
    # This range selects the entries that start with "ACCOUNT ", because "!" is the character after the space.
    index_entries = run(command("ZRANGE", _index_key(account), f"[{account} ", f"({account}!", "BYLEX"))
    emails = [email, *(entry.decode().partition(" ")[2] for entry in index_entries)]
    records = dict(zip(emails, users.get_records(emails), strict=True))
    for candidate_email, record in records.items():
        if record and account in (user := decode_user(candidate_email, record)).accounts:
            return user
    return link_account(account, email) if records[email] else None


def link_account(account: str, email: str, *, allow_multiple: bool = False) -> User:
    """Allow an account to log in as a user.

    Raises:
        UnknownUser: There is no user with this email.
        AccountMismatch: The user has another account with the same issuer and audience, and `allow_multiple` is false.
    """
    namespace = account.partition("-")[0]

    def add_account(user: User) -> User:
        if account in user.accounts:
            return user
        if not allow_multiple and any(linked.startswith(namespace) for linked in user.accounts):
            raise AccountMismatch(account, email)
        # Write the index first: an entry that the user's record does not confirm is harmless.
        write(compare_and_set({}, [command("ZADD", _index_key(account), 0, f"{account} {email}")]))
        return replace(user, accounts=(*user.accounts, account))

    return users.transform(email, add_account)


def index_accounts(user: User) -> None:
    """Add the accounts in a user's record to the account index."""
    additions = [command("ZADD", _index_key(account), 0, f"{account} {user.email}") for account in user.accounts]
    write_all([compare_and_set({}, [addition]) for addition in additions])


def unindex_accounts(user: User) -> None:
    """Remove a user's email from the account index."""
    write_all([command("ZREM", _index_key(account), f"{account} {user.email}") for account in user.accounts])


def _index_key(account: str) -> str:
    return keys.account_index(keys.bucket_tag(account))
