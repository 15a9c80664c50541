"""REDIS_URL: its parts, and the errors about an invalid one."""

import os
import subprocess
import sys
from typing import Any

import pytest
from django.core.exceptions import ImproperlyConfigured

from common.config import env
from common.config.redis_url import EXAMPLES, parse_redis_url
from tests.support.system.servers import ROOT

SECRET = "s3cret"
PERCENT_ENCODE = "a password must be percent-encoded"
TWO_SENTINELS = (("one", 26379), ("two", 26380))
TWO_NODES = (("one", 6379), ("::1", 7000))


@pytest.mark.parametrize(
    ("address", "parts"),
    [
        ("redis://one", {"kind": "", "hosts": (("one", 6379),), "database": 0, "is_encrypted": False}),
        ("redis://one:7000/15", {"hosts": (("one", 7000),), "database": 15}),
        ("redis://one/", {"database": 0}),
        ("redis://[::1]:7000/1", {"hosts": (("::1", 7000),)}),
        ("redis://:p%40ss%2Fword@one", {"username": "", "password": "p@ss/word", "hosts": (("one", 6379),)}),
        ("rediss://u%3A1:p%3A2@one", {"is_encrypted": True, "username": "u:1", "password": "p:2"}),
        ("redis://one?protocol=2", {"query": "protocol=2"}),
        ("unix:///run/redis.sock?db=1", {"kind": "", "hosts": (), "path": "/run/redis.sock", "query": "db=1"}),
        ("unix://u:p%40ss@/run/redis.sock", {"username": "u", "password": "p@ss", "path": "/run/redis.sock"}),
        ("unix:///run/redis@6379.sock", {"password": "", "path": "/run/redis@6379.sock"}),
        ("unix://:p@/run/redis@6379.sock", {"password": "p", "path": "/run/redis@6379.sock"}),
        ("redis+sentinel://one,two:26380/name", {"kind": "sentinel", "hosts": TWO_SENTINELS, "service": "name"}),
        ("redis+sentinel://one/my-master.1", {"service": "my-master.1", "database": 0}),
        ("redis+sentinel://one/name/3", {"service": "name", "database": 3, "is_encrypted": False}),
        ("rediss+sentinel://u:p@one,two:26380/name", {"is_encrypted": True, "username": "u", "hosts": TWO_SENTINELS}),
        ("redis+cluster://one,[::1]:7000", {"kind": "cluster", "hosts": TWO_NODES, "is_encrypted": False}),
        ("redis+cluster://one/0", {"database": 0}),
        ("rediss+cluster://u:p%2C1@one,[::1]:7000/", {"is_encrypted": True, "password": "p,1", "hosts": TWO_NODES}),
    ],
)
def test_redis_url_is_parsed(address: str, parts: dict[str, Any]) -> None:
    parsed = parse_redis_url(address)._asdict()

    assert {name: parsed[name] for name in parts} == parts


@pytest.mark.parametrize("address", EXAMPLES)
def test_every_example_is_valid(address: str) -> None:
    assert parse_redis_url(address).url == address


@pytest.mark.parametrize(
    ("address", "message"),
    [
        ("http://:s3cret@one", "it must be like one of these"),
        (":s3cret@one:6379", "it must be like one of these"),
        ("one:6379", "it must be like one of these"),
        ("redis+clusters://:s3cret@one", "it must be like one of these"),
        ("rediss+unix:///run/redis.sock", "it must be like one of these"),
        ("redis://:s3cret@one:port", "each host must be a name"),
        ("redis://:s3cret@one:65536", "it must be like one of these"),
        ("redis://:s3cret@one:-1", "each host must be a name"),
        ("redis://:s3cret@[::1", "it must be like one of these"),
        ("redis://one/0#s3cret", "it must be like one of these"),
        # Passwords that are not percent-encoded.
        ("redis://:a?s3cret@one/0", PERCENT_ENCODE),
        ("redis+cluster://:a#s3cret@one,two", PERCENT_ENCODE),
        ("redis://:ab/s3cret+ef=@127.0.0.1:6379/0", PERCENT_ENCODE),
        ("redis://:s3cret@/b@one/0", PERCENT_ENCODE),
        ("redis+sentinel://:a/s3cret@one/name", PERCENT_ENCODE),
        ("unix://:a/s3cret@/run/redis.sock", PERCENT_ENCODE),
        ("redis://:[s3cret]@one", PERCENT_ENCODE),
        ("redis://:a s3cret@one", PERCENT_ENCODE),
        ("redis://:s3cret\N{FULLWIDTH SOLIDUS}x@one/0", PERCENT_ENCODE),
        ("redis+cluster://:s3cret\N{FULLWIDTH NUMBER SIGN}@one,two", PERCENT_ENCODE),
        # Options that would break the store.
        ("redis://:s3cret@one?decode_responses=True", "its only options are"),
        ("redis+sentinel://:s3cret@one/name?db=0&retry=1", "its only options are"),
        ("unix:///run/redis.sock?encoding=s3cret", "its only options are"),
        # Other mistakes.
        ("redis://", "each host must be a name"),
        ("redis://:s3cret@/0", "each host must be a name"),
        ("redis://:s3cret@one:0", "each host must be a name"),
        ("redis://:s3cret@one:", "each host must be a name"),
        ("redis://::1:6379", "each host must be a name"),
        ("redis+sentinel://:s3cret@one,,two/name", "each host must be a name"),
        ("redis+cluster://:s3cret@one,", "each host must be a name"),
        ("redis+cluster://:s3cret@", "each host must be a name"),
        ("redis://:s3cret@one,two", "several hosts require redis+sentinel:// or redis+cluster://"),
        ("redis://one/name", "it must end with the number of a database"),
        ("redis://one/0/1", "it must end with the number of a database"),
        ("redis://one/-1", "it must end with the number of a database"),
        ("redis://one/²", "it must end with the number of a database"),
        ("redis+sentinel://:s3cret@one", "the name of the service"),
        ("redis+sentinel://:s3cret@one/", "the name of the service"),
        ("redis+sentinel://:s3cret@one//0", "the name of the service"),
        ("redis+sentinel://:s3cret@one/name/zero", "the name of the service"),
        ("redis+sentinel://:s3cret@one/name/0/1", "the name of the service"),
        ("redis+sentinel://:s3cret@one/a name", "it must be like one of these"),
        ("redis://:s3cret@o\tne", "it must be like one of these"),
        ("redis+cluster://:s3cret@one;two", "each host must be a name"),
        ("redis+cluster://:s3cret@one?db=1", "a cluster has one database"),
        ("redis+sentinel://:s3cret@one,:s3cret@two/name", "user and password come once"),
        ("unix:run/redis.sock", "a socket must be like"),
        ("redis+cluster://:s3cret@one/1", "a cluster has one database"),
        ("redis+cluster://:s3cret@one/name", "it must end with the number of a database"),
        ("unix://", "a socket must be like"),
        ("unix://one/run/redis.sock", "a socket must be like"),
    ],
)
def test_error_is_one_line_without_the_password(address: str, message: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("REDIS_URL", address)

    with pytest.raises(ImproperlyConfigured) as exc_info:
        env.redis_url("REDIS_URL", 6379)

    line = str(exc_info.value)
    assert line.startswith("REDIS_URL is not a valid Redis URL: ")
    assert message in line
    assert SECRET not in line
    assert "\n" not in line


@pytest.mark.long
@pytest.mark.parametrize(
    "address",
    [
        "redis://u:s3cret@one/name",
        "redis+sentinel://u:s3cret@one,two",
        "redis+cluster://u:s3cret@one,two/1",
        "redis+cluster://u:s3cret@one?socket_timeout=soon",
    ],
)
def test_service_with_an_invalid_redis_url_does_not_start(address: str) -> None:
    command = [sys.executable, "-m", "gunicorn", "-c", "compose/gunicorn.conf.py", "-b", "127.0.0.1:0"]
    settings = {"REDIS_URL": address, "DJANGO_SETTINGS_MODULE": "user_service.settings"}

    started = subprocess.run(
        [*command, "user_service.wsgi"],
        env=os.environ | settings,
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )

    assert started.returncode != 0
    (line,) = (started.stdout + started.stderr).splitlines()
    assert line.startswith("REDIS_URL ")
    assert SECRET not in line
