"""Redis's older protocol, in which the replies to some commands have another shape."""

import time
from pathlib import Path

import pytest

from tests.compat import stores
from tests.support.store.user_records import dump_transferred_data
from tests.support.system.commands import run
from tests.support.system.servers import Redis
from user_service.store import keys

pytestmark = pytest.mark.long


@pytest.mark.parametrize(
    ("options", "query"), [((), "?protocol=2"), (("--rename-command", "HELLO", ""), "")], ids=["chosen", "no HELLO"]
)
def test_worker_takes_due_entries(tmp_path: Path, options: tuple[str, ...], query: str) -> None:
    email = "deleted@example.org"
    queue = keys.sync_queue(keys.bucket_tag(email))
    with Redis(tmp_path, None, *options) as server, server.client() as client:
        client.zadd(queue, {keys.sync_queue_member(email, "work"): int(time.time()) - 60})

        result = run("user_service", "run_worker", "--once", REDIS_URL=server.url + query)

        assert result.code == 0, result.err
        assert client.zcard(queue) == 0


def test_sorted_sets_are_transferred(tmp_path: Path, tmp_path_factory: pytest.TempPathFactory) -> None:
    with (
        Redis(tmp_path) as server,
        Redis(tmp_path_factory.mktemp("target")) as target,
        server.client() as source,
        target.client() as copy,
    ):
        stores.load("e898f72", source)
        source.zadd(keys.outbox(keys.TAGS[0]), {"ab": 1.5, "0123456789abcdef": 1_900_000_000})

        result = run("user_service", "migrate_store", "--to", target.url, REDIS_URL=f"{server.url}?protocol=2")

        assert result.code == 0, result.err
        assert dump_transferred_data(copy) == dump_transferred_data(source)
