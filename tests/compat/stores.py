"""Small stores that released versions wrote, and the responses of those versions.

NAME.redis has the commands that fill an empty Redis, in the syntax of redis-cli: `redis-cli < NAME.redis` works too.
NAME.json has the responses of the release by path. Both were written while that release was running: see
common/manual/contributing/releases.md.
"""

import ast
import json
import re
import string
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from urllib.parse import quote

import redis
import requests

from user_service.store.keys import REWRITE_ATTEMPT, REWRITE_REQUESTED, WORKER_HEARTBEAT

FOLDER = Path(__file__).with_name("stores")
NAMES = sorted(path.stem for path in FOLDER.glob("*.redis"))
WORD = re.compile(r"""'[^']*'|"[^"]*"|[^ ]+""")
_PLAIN = set(string.ascii_letters + string.digits + string.punctuation + " ") - set('"\\')
DETAILS = ("", "/availability", "/overrides", "/calendars", "/sharing")


def load(name: str, client: redis.Redis) -> dict[str, Any]:
    """Fill an empty Redis with a store. Return the responses of the release by path."""
    if client.keys("user:*"):
        sys.exit("This Redis has users, which the store could overwrite. Use an empty one.")
    for line in (FOLDER / f"{name}.redis").read_text().splitlines():
        client.execute_command(*map(_unquote, WORD.findall(line)))
    responses: dict[str, Any] = json.loads((FOLDER / f"{name}.json").read_text())
    return responses


def record(name: str, client: redis.Redis, url: str) -> None:
    """Write the files of a store."""
    responses = _fetch_responses(client, url)
    commands = dump(client)
    if _fetch_responses(client, url) != responses:
        sys.exit("The data changed meanwhile, perhaps because the worker read a calendar. Record it again.")
    (FOLDER / f"{name}.redis").write_text("\n".join([*commands, ""]))
    (FOLDER / f"{name}.json").write_text(responses)


def _fetch_responses(client: redis.Redis, url: str) -> str:
    """Return the responses about all users, events and bookings as JSON, with one line for each path."""
    users = requests.get(f"{url}/users?limit=1000", timeout=30).json()["results"]
    paths = [f"/users/{quote(user['email'], safe='@')}{detail}" for user in users for detail in DETAILS]
    paths += sorted(f"/events/{key.decode().rpartition(':')[2]}" for key in client.scan_iter("event:*"))
    bookings = requests.get(f"{url}/bookings?start=2000-01-01&limit=1000", timeout=30).json()["results"]
    paths += sorted(f"/bookings/{quote(booking['id'], safe='')}" for booking in bookings if booking["id"])
    lines = []
    for path in ("/users?limit=1000", *paths):
        response = requests.get(url + path, timeout=30)
        if response.ok:
            # The grid repeats the intervals, and the URL has the port of that day.
            members = {member: value for member, value in response.json().items() if member not in ("grid", "url")}
            lines.append(f"{json.dumps(path)}: {json.dumps(members, ensure_ascii=False)}")
    return "{\n" + ",\n".join(lines) + "\n}\n"


def dump(client: redis.Redis) -> list[str]:
    """Return the commands that store all data. The worker's heartbeat and its next rewrite are no data."""
    keys = set(client.scan_iter()) - {WORKER_HEARTBEAT.encode(), REWRITE_REQUESTED.encode(), REWRITE_ATTEMPT.encode()}
    return [line for key in sorted(keys) for line in _dump_key(key, client)]


def _dump_key(key: bytes, client: redis.Redis) -> Iterator[str]:
    """Yield the commands that store a key. Its time to live is relative, as an absolute one would pass."""
    kind = client.type(key)
    if kind == b"string":
        yield _format("SET", key, client.get(key))
    elif kind == b"hash":
        yield _format("HSET", key, *(part for pair in sorted(client.hgetall(key).items()) for part in pair))
    elif kind == b"set":
        yield _format("SADD", key, *sorted(client.smembers(key)))
    elif kind == b"zset":
        pairs = client.zrange(key, 0, -1, withscores=True)
        yield _format("ZADD", key, *(part for member, score in pairs for part in (f"{score:.0f}".encode(), member)))
    if (seconds := client.ttl(key)) > 0:
        yield _format("EXPIRE", key, str(seconds).encode())


def _format(command: str, *words: Any) -> str:
    return " ".join([command, *map(_quote, words)])


def _quote(word: bytes) -> str:
    r"""Write bytes in single quotes if they are plain text, and else in double quotes, with \xNN for other bytes."""
    if re.fullmatch(rb"[ -&(-\[\]-~]*", word):
        return f"'{word.decode()}'"
    return '"' + "".join(chr(byte) if chr(byte) in _PLAIN else f"\\x{byte:02x}" for byte in word) + '"'


def _unquote(word: str) -> bytes:
    text: bytes = ast.literal_eval(f"b{word}") if word[0] in "'\"" else word.encode()
    return text


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["load", store, redis_url]:
            load(store, redis.Redis.from_url(redis_url))
        case ["record", store, redis_url, users_url]:
            record(store, redis.Redis.from_url(redis_url), users_url)
        case _:
            sys.exit("Usage: load NAME REDIS_URL, or record NAME REDIS_URL USER_SERVICE_URL")
