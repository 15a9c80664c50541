"""Release 1.7 loads a token that has the scope `bookings`, and grants nothing for that scope."""

import subprocess
import sys
from pathlib import Path

import pytest
import requests

from tests.support.access import ANN, auth_headers, http_get
from tests.support.commands import run
from tests.support.releases import RELEASE_1_7, OldService, unpack_release
from tests.support.servers import Redis, Service

pytestmark = pytest.mark.long

SCOPES = ["self", "freebusy:read:all", "bookings"]


def test_token_with_the_scope_bookings_survives_a_rollback(tmp_path: Path) -> None:
    source = unpack_release(RELEASE_1_7, tmp_path / "source")
    with (
        Redis(tmp_path) as redis,
        Service("user-service", REDIS_URL=redis.url, ACCESS="token") as new,
        OldService(source, "user-service", REDIS_URL=redis.url, ACCESS="token") as old,
    ):
        options = ["--new-user=Ann", *(f"--scope={scope}" for scope in SCOPES)]
        token = run("user_service", "create_token", ANN, *options, REDIS_URL=redis.url).out.strip()

        assert http_get(old, "/me", token).json()["scopes"] == ["self", "freebusy:read:all"]
        assert http_get(old, "/users/availability", token, email=ANN).status_code == 200
        assert http_get(old, "/bookings", token, attendees=ANN).status_code == 403
        assert [listed["scopes"] for listed in http_get(old, "/tokens", token).json()["results"]] == [SCOPES]
        assert requests.get(f"{old.url}/login/tokens", headers=auth_headers(token), timeout=30).status_code == 200
        list_tokens = [sys.executable, "user_service/manage.py", "list_tokens", ANN]
        assert "bookings" in subprocess.check_output(list_tokens, cwd=source, env=old.env, text=True)

        assert http_get(new, "/bookings", token, attendees=ANN).status_code == 200
