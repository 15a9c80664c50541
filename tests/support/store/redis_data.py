"""Inspect the data in Redis, and make it reject writes."""

from collections.abc import Iterator
from contextlib import contextmanager

import redis

from user_service.store import keys


def stored_emails(client: redis.Redis) -> set[str]:
    """Return the emails in the indexes of all buckets."""
    indices: list[list[bytes]] = [client.execute_command("ZRANGE", key, 0, -1) for key in client.scan_iter("users:*")]
    return {email.decode() for index in indices for email in index}


@contextmanager
def unwritable(client: redis.Redis, family: str) -> Iterator[None]:
    """Make Redis reject writes to keys of a family, as if their node were gone."""
    others = [f"~{name}:*" for name in keys.PREFIXES if name != family]
    client.execute_command("ACL", "SETUSER", "default", "resetkeys", f"%R~{family}:*", *others)
    try:
        yield
    finally:
        client.execute_command("ACL", "SETUSER", "default", "allkeys")


def find_keys_containing(client: redis.Redis, *texts: str) -> list[str]:
    """Return the keys that have one of these texts in their name or their value."""
    readers = {
        b"string": client.get,
        b"hash": client.hgetall,
        b"set": client.smembers,
        b"zset": lambda key: client.zrange(key, 0, -1),
        b"none": lambda key: None,  # it has just expired
    }
    contents = {key.decode(): repr((key, readers[client.type(key)](key))) for key in client.scan_iter()}
    return sorted(key for key, content in contents.items() if any(text in content for text in texts))
