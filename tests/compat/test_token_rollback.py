"""Tokens that name their creator survive a rollback to release 1.7, which does not know that field."""

import json
from pathlib import Path

import pytest
import requests

from tests.support.commands import run
from tests.support.releases import RELEASE_1_7, OldService, unpack_release
from tests.support.servers import TIMEOUT_SECONDS, Redis, Service

ANN = "ann@example.org"


@pytest.mark.long
def test_token_works_in_release_1_7_and_keeps_its_creator(tmp_path: Path) -> None:
    release = unpack_release(RELEASE_1_7, tmp_path / "release")
    with Redis(tmp_path) as redis:
        env = {"REDIS_URL": redis.url, "ACCESS": "token"}
        first = json.loads(run("user_service", "create_token", ANN, "--new-user", "Ann", "--json", **env).out)
        with Service("user-service", **env) as users:
            headers = {"Authorization": f"Bearer {first['token']}"}
            child = requests.post(f"{users.url}/tokens", json={}, headers=headers, timeout=TIMEOUT_SECONDS).json()

        with OldService(release, "user-service", **env) as users:
            headers = {"Authorization": f"Bearer {child['token']}"}
            listed = requests.get(f"{users.url}/tokens", headers=headers, timeout=TIMEOUT_SECONDS).json()

        assert {token["id"] for token in listed["results"]} == {first["id"], child["id"]}
        revoked = run("user_service", "revoke_token", ANN, first["id"], "--with-descendants", **env)
        assert revoked.out == f"revoked {first['id']}\nrevoked {child['id']}\n"
