"""Signal receivers that keep account links in step with users."""

from typing import Any

from user_service.access.models import Caller
from user_service.contrib.openid import store
from user_service.models import User


def link_account_on_sign_up(*, caller: Caller, user: User, **kwargs: Any) -> None:
    if caller.account:  # sessions that were created by early releases have no account
        store.link_account(caller.account, user.email)


def unindex_accounts_on_delete(*, user: User, **kwargs: Any) -> None:
    store.unindex_accounts(user)


def move_accounts_on_email_change(*, old_user: User, new_user: User, **kwargs: Any) -> None:
    store.index_accounts(new_user)
    store.unindex_accounts(old_user)
