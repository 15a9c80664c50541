"""User records as earlier and later releases store them, and the contents of a whole Redis."""

import json
from collections.abc import Callable
from typing import Any

import django_redis

from tests.support.users.user_data import interval
from user_service.store import keys
from user_service.upgrades.layout import schedule_upgrade

ANN = "ann@example.org"
ANN_PATH = f"/users/{ANN}"
FUTURE_FIELDS = {"field_of_1.9": {"text": "s3cret"}, "field_of_2.0": "s3cret"}


def store_future_fields() -> Any:
    """Give Ann fields of a later release, and return a client of Redis."""
    client = django_redis.get_redis_connection()
    client.set(keys.user(ANN), json.dumps(json.loads(client.get(keys.user(ANN))) | FUTURE_FIELDS))
    return client


def get_future_fields(record: bytes) -> dict[str, Any]:
    return {name: value for name, value in json.loads(record).items() if name in FUTURE_FIELDS}


DAYS = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")
LEGACY_RECORDS = [
    (
        b"1\x00p" + bytes(18) + b"\x0166128416b0298\n66128416b0298\nEurope/Berlin\nAnn Albers",
        {
            "email": "ann@example.org",
            "name": "Ann Albers",
            "timezone": "Europe/Berlin",
            "created_at": "2026-11-26T06:43:04.382104Z",
            "updated_at": "2026-11-26T06:43:04.382104Z",
        },
        [interval("monday", "09:00", "12:00"), interval("sunday", "23:00", "24:00")],
    ),
    (
        b"1" + b"\xff" * 21 + b"66128416b2474\n66128416b2474\nAmerica/Argentina/Buenos_Aires\n"
        b'"\xc3\x96z, \xf0\x9f\x97\x93"\xe2\x80\xa8\xe6\x9d\x8e',
        {
            "email": "o'neil+a/b@bücher.example",
            "name": '"Öz, 🗓"\u2028李',
            "timezone": "America/Argentina/Buenos_Aires",
            "created_at": "2026-11-26T06:43:04.390772Z",
            "updated_at": "2026-11-26T06:43:04.390772Z",
        },
        [interval(day, "00:00", "24:00") for day in DAYS],
    ),
    (
        b"1" + bytes(21) + b"66128416b30b2\n66128416b30b2\nUTC\n1",
        {
            "email": "never@example.org",
            "name": "1",
            "timezone": "UTC",
            "created_at": "2026-11-26T06:43:04.393906Z",
            "updated_at": "2026-11-26T06:43:04.393906Z",
        },
        [],
    ),
    (
        b"1" + bytes(4) + b" " + bytes(16) + b'66128416b3f14\n66128416b4b3b\nAsia/Kathmandu\n{"name": 2}',
        {
            "email": "kay@example.org",
            "name": '{"name": 2}',
            "timezone": "Asia/Kathmandu",
            "created_at": "2026-11-26T06:43:04.397588Z",
            "updated_at": "2026-11-26T06:43:04.400699Z",
        },
        [interval("tuesday", "10:00", "11:00")],
    ),
]
LEGACY_USERS = [user for _, user, _ in LEGACY_RECORDS]


def pick_legacy_fields(user: dict[str, str]) -> dict[str, str]:
    """Return the fields that users of the first release had."""
    return {name: user[name] for name in LEGACY_USERS[0]}


def get_stored_record(email: str) -> bytes:
    record: bytes = django_redis.get_redis_connection().get(keys.user(email))
    return record


def store_legacy_user(email: str, record: bytes) -> None:
    """Store a user as the first release did."""
    redis = django_redis.get_redis_connection()
    redis.set(f"user:{email}", record)
    redis.zadd("users", {email: 0})
    schedule_upgrade()


SHORT_LIVED_PREFIXES = (b"rate:", b"closed:", b"claims:", b"heartbeat", b"rewrite", b"normal-emails")


def dump_transferred_data(client: Any) -> dict[str, Any]:
    """Return everything that is copied, by key."""
    read: dict[bytes, Callable[[str], Any]] = {
        b"string": client.get,
        b"hash": client.hgetall,
        b"set": client.smembers,
        b"zset": lambda key: client.zrange(key, 0, -1, withscores=True),
    }
    names = [key.decode() for key in client.scan_iter() if not key.startswith(SHORT_LIVED_PREFIXES)]
    return {key: read[client.type(key)](key) for key in names}
