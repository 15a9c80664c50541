"""The stored form of users and tokens, and the ETags of a user. Other releases and clients depend on every byte."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

import pytest

from user_service.etags import availability_etag, ical_etag, overrides_etag, sharing_etag, user_etag
from user_service.models import Sharing, Token, User, decode_user

NOW = datetime(2030, 1, 7, 9, 30, tzinfo=UTC)
MINIMAL_USER = User(email="ann@example.org", name="Ann", created_at=NOW, updated_at=NOW)
MINIMAL_RECORD = (
    b'{"name":"Ann","created_at":"2030-01-07T09:30:00Z","updated_at":"2030-01-07T09:30:00Z","timezone":"UTC",'
    b'"id":"","week":"000000000000000000000000000000000000000000","has_week":false}'
)
FULL_USER = replace(
    MINIMAL_USER,
    timezone="Europe/Berlin",
    week=0xF << 668,
    has_week=True,
    id="abc",
    sharing=Sharing("list", ("bob@example.org",), {"bob@example.org": "def"}),
    overrides={date(2030, 1, 9): 0, date(2030, 1, 8): 1},
    packed_busy="AA",
    sync_status={"as_of": 1},
    accounts=("x",),
    feed_secret="s",
    unknown_fields={"later": 1},
)
FULL_RECORD = (
    b'{"name":"Ann","created_at":"2030-01-07T09:30:00Z","updated_at":"2030-01-07T09:30:00Z",'
    b'"timezone":"Europe/Berlin","week":"800000000000000000000000000000000000000000",'
    b'"sharing":{"rule":"list","people":["bob@example.org"],"ids":{"bob@example.org":"def"}},'
    b'"overrides":{"2030-01-08":"000000000000000000000001","2030-01-09":"000000"},"id":"abc","has_week":true,'
    b'"busy":"AA","calendars":{"as_of":1},"accounts":["x"],"feed":"s","later":1}'
)


@pytest.mark.parametrize(
    ("user", "record"), [(MINIMAL_USER, MINIMAL_RECORD), (FULL_USER, FULL_RECORD)], ids=["minimal", "full"]
)
def test_user_record_is_stable(user: User, record: bytes) -> None:
    assert user.encode() == record
    assert decode_user(user.email, record) == user


def test_etags_are_stable() -> None:
    assert user_etag(FULL_USER) == '"69a2f26b0ceedea3"'
    assert availability_etag(FULL_USER) == '"5b2e7d3168e06ec9"'
    assert ical_etag(FULL_USER) == '"2c0343bdd208d9e0"'
    assert overrides_etag(FULL_USER) == '"b4d9973f79a0537a"'
    assert sharing_etag(FULL_USER) == '"d9a09feb6fd7018a"'
    assert sharing_etag(MINIMAL_USER) == '"536fd5a56c585c00"'
    assert sharing_etag(replace(MINIMAL_USER, sharing=Sharing("nobody", ()))) == '"49a349e734c69b02"'


def test_token_hash_is_stable() -> None:
    token = Token(
        id="1",
        email="ann@example.org",
        user_id="abc",
        scopes=("self", "users:read"),
        name="A token",
        created_at=NOW,
        expires_at=NOW + timedelta(days=1),
        hint="0aZ9",
        is_provider_verified=True,
        account="x",
    )
    stored = {
        "id": "1",
        "email": "ann@example.org",
        "user_id": "abc",
        "scopes": "self users:read",
        "name": "A token",
        "created_at": "1894008600",
        "expires_at": "1894095000",
        "used_at": "0",
        "hint": "0aZ9",
        "parent": "",
        "is_session": "0",
        "is_vouched_for": "1",
        "account": "x",
    }

    assert list(token.encode().items()) == list(stored.items())
    assert Token.decode({name.encode(): value.encode() for name, value in stored.items()}) == token
