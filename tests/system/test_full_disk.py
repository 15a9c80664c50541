"""Redis in a container whose disk is full."""

import uuid
from collections.abc import Iterator
from pathlib import Path

import pytest
import redis
import requests

from tests.support.api.problems import assert_problem
from tests.support.store.redis_data import stored_emails
from tests.support.system.containers import REDIS_IMAGE, docker
from tests.support.system.load_clients import Clients, post_user
from tests.support.system.servers import HOST, ROOT, Service, eventually, free_port
from tests.support.users import factories

pytestmark = pytest.mark.compose

DISK = ["--opt", "type=tmpfs", "--opt", "device=tmpfs", "--opt", "o=size=512k"]
BALLAST_KIB = 200


class Disk:
    """A file system of 512 kB with the data of a Redis."""

    def __init__(self) -> None:
        self.name = f"w2meet-disk-{uuid.uuid4().hex[:8]}"
        self.port = free_port()
        self.url = f"redis://{HOST}:{self.port}/0"

    def attach(self) -> None:
        """Create the disk, with a file to delete later. A second container keeps it mounted."""
        docker("volume", "create", *DISK, self.name)
        fill = f"dd if=/dev/zero of=/data/ballast bs=1k count={BALLAST_KIB} && exec sleep infinity"
        self._run(f"{self.name}-holder", "--entrypoint", "sh", REDIS_IMAGE, "-c", fill)

    def start(self) -> None:
        """Start Redis with the configuration of Compose."""
        settings = Path(ROOT, "compose", "redis.conf")
        mounted = ["--publish", f"{HOST}:{self.port}:6379", "--volume", f"{settings}:/etc/redis.conf:ro"]
        self._run(self.name, *mounted, REDIS_IMAGE, "redis-server", "/etc/redis.conf", "--protected-mode", "no")

    def make_room(self) -> None:
        """Delete the file, as an operator would."""
        docker("exec", f"{self.name}-holder", "rm", "/data/ballast")

    def remove(self) -> None:
        """Delete the containers and the disk."""
        docker("rm", "--force", self.name, f"{self.name}-holder", check=False)
        docker("volume", "rm", "--force", self.name, check=False)

    def ready(self) -> bool:
        """Return whether Redis responds."""
        try:
            return bool(redis.Redis.from_url(self.url, socket_timeout=5).ping())
        except redis.RedisError:
            return False

    def _run(self, name: str, *words: str) -> None:
        docker("rm", "--force", name, check=False)
        docker("run", "--detach", "--name", name, "--volume", f"{self.name}:/data", *words)


@pytest.fixture
def disk(container_engine: None) -> Iterator[Disk]:
    small = Disk()
    try:
        small.attach()
        small.start()
        eventually(small.ready, "Redis")
        yield small
    finally:
        small.remove()


def test_full_disk_rejects_writes_and_loses_none(disk: Disk) -> None:
    with Service("user-service", REDIS_URL=disk.url) as users:
        with Clients(users.url, post_user).running(2) as clients:
            eventually(lambda: clients.status_counts[503], "a rejected request")
        rejected = requests.post(f"{users.url}/users", json={"email": "late@example.org", "name": "L"}, timeout=30)
        assert_problem(rejected, 503, "Redis ")

        disk.make_room()
        disk.start()
        eventually(users.is_healthy, "health")

        assert set(clients.status_counts) == {201, 503}
        with redis.Redis.from_url(disk.url) as client:
            stored = stored_emails(client)
        assert set(map(factories.email, clients.acknowledged)) <= stored
