"""Deleting a user ends their tokens, even if the tokens themselves cannot be deleted."""

from datetime import UTC, datetime, timedelta

import django_redis
import pytest

from common.exceptions import ServiceUnavailable
from tests.support.store.redis_data import unwritable
from tests.support.users.user_requests import CreateUser
from user_service.models import Token
from user_service.store import tokens, users

ANN = "ann@example.org"
DIGEST = "0" * 64


@pytest.mark.parametrize("is_provider_verified", [False, True])
def test_session_ends_with_its_user_even_if_it_cannot_be_deleted(
    create_user: CreateUser, *, is_provider_verified: bool
) -> None:
    create_user(ANN)
    now = datetime.now(UTC)
    session = Token(
        id="a-session",
        email=ANN,
        user_id=users.get(ANN).id,
        scopes=("self",),
        name="Browser",
        created_at=now,
        expires_at=now + timedelta(hours=1),
        is_session=True,
        is_provider_verified=is_provider_verified,
    )
    tokens.create(session, DIGEST)
    assert tokens.look_up(DIGEST, 600)

    with unwritable(django_redis.get_redis_connection(), "token"), pytest.raises(ServiceUnavailable):
        users.delete(ANN, lambda user: None)

    assert tokens.look_up(DIGEST, 600) is None
