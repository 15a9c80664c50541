"""Accounts at OpenID providers, and the users as whom they log in.

An account is `KIND-DIGEST`. The kind stands for an issuer and an audience: a person may have another subject for each.
The record of a user lists their accounts, and an index finds the user of an account that has a new email.
"""

import re
import shlex
from dataclasses import replace
from http import HTTPStatus
from typing import Any

from django.utils.translation import gettext

from common.api.exceptions import APIProblem
from user_service.models import User, decode_user
from user_service.store import keys, users
from user_service.store.connection import command, compare_and_set, run, write, write_all

ID = re.compile(r"[0-9a-f]{8}-[0-9a-f]{24}")


class OtherAccount(APIProblem):
    """Another account of the same provider logs in as this user."""

    status_code = HTTPStatus.FORBIDDEN
    default_code = "other-account"

    def __init__(self, account: str, email: str) -> None:
        detail = gettext(
            "%(email)s belongs to another account at your login provider. If both accounts are yours, ask your "
            "administrator to run: %(command)s"
        )
        super().__init__(detail % {"email": email, "command": f"allow_account {shlex.quote(email)} {account}"})


def recognize(account: str, email: str) -> User | None:
    """Return the user as whom an account with this verified email logs in, or None if there is no such user yet.

    A user who never logged in belongs to the first account with their email. Raise OtherAccount for a second one.
    """
    entries = run(command("ZRANGE", _index(account), f"[{account} ", f"({account}!", "BYLEX"))
    # The provider may have another email for this person now.
    emails = [email, *(entry.decode().partition(" ")[2] for entry in entries)]
    records = zip(emails, users.get_records(emails), strict=True)
    found = {each: decode_user(each, record) for each, record in records if record}
    known = next((user for user in found.values() if account in user.accounts), None)
    return known or (add(account, email) if email in found else None)


def add(account: str, email: str, *, is_allowed: bool = False) -> User:
    """Let an account log in as a user. Raise UnknownUser.

    Raise OtherAccount if the user has another one of the same kind, unless an administrator has allowed both.
    """
    kind = account.partition("-")[0]

    def edit(user: User) -> User:
        if account in user.accounts:
            return user
        if not is_allowed and any(each.startswith(kind) for each in user.accounts):
            raise OtherAccount(account, email)
        # Before the user: an entry alone means nothing.
        write(compare_and_set({}, [command("ZADD", _index(account), 0, f"{account} {email}")]))
        return replace(user, accounts=(*user.accounts, account))

    return users.transform(email, edit)


def forget(user: User, **_: Any) -> None:
    write_all([command("ZREM", _index(account), f"{account} {user.email}") for account in user.accounts])


def _index(account: str) -> str:
    return keys.account_index(keys.bucket_tag(account))
