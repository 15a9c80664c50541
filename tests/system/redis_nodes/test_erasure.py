"""delete_user rewrites the append-only files of a cluster, and of a master behind Sentinels."""

import pytest

from tests.support.store.redis_nodes.nodes import Nodes
from tests.support.system.commands import run
from tests.support.system.servers import Service
from tests.support.users import factories
from user_service.store import keys

pytestmark = pytest.mark.nodes


def test_deleted_users_leave_the_files_of_all_masters(nodes: Nodes, users: Service) -> None:
    nodes.wait_until_healthy()
    emails = [factories.create_user(users.url, f"erased-{number}") for number in range(12)]
    folders = {nodes.master_of(keys.user(email)).folder for email in emails}

    def count_files_with_users() -> int:
        return sum(b"erased-" in path.read_bytes() for folder in folders for path in folder.glob("appendonlydir/*"))

    assert count_files_with_users() >= len(folders)

    result = run("user_service", "delete_user", *emails, "--yes", **nodes.env)

    assert (result.code, count_files_with_users()) == (0, 0), result.err
    assert "Run BGREWRITEAOF on each replica" in result.err
