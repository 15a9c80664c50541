"""A provider's proxy in front of Redis rejects commands with errors that Redis itself does not have."""

import select
import socket
from contextlib import contextmanager, suppress
from socketserver import BaseRequestHandler, ThreadingTCPServer
from threading import Thread

import requests

from tests.support.system.commands import run
from tests.support.system.servers import HOST, TIMEOUT_SECONDS, Redis, Service, eventually

ANN = "ann@example.org"
QUOTA_ERROR = "the write quota of node-7.internal is used up"


@contextmanager
def provider(redis, rejected_command):
    """Yield the URL of a proxy that passes everything to Redis but one command, also as the argument of a script."""

    class Handler(BaseRequestHandler):
        def handle(self):
            with suppress(ConnectionError), socket.create_connection((HOST, redis.port)) as upstream:
                peers = {self.request: upstream, upstream: self.request}
                while True:
                    (source, *_), _, _ = select.select(peers, [], [])
                    if not (data := source.recv(1 << 16)):
                        return
                    if source is self.request and rejected_command in data.split(b"\r\n"):
                        source.sendall(f"-ERR {QUOTA_ERROR}\r\n".encode())
                    else:
                        peers[source].sendall(data)

    with ThreadingTCPServer((HOST, 0), Handler) as server:
        Thread(target=server.serve_forever).start()
        try:
            yield f"redis://{HOST}:{server.server_address[1]}/0"
        finally:
            server.shutdown()


def test_reads_work_and_the_log_has_the_reply_if_the_mark_cannot_be_written(tmp_path):
    with Redis(tmp_path) as redis, provider(redis, b"SADD") as url:
        assert run("user_service", "create_user", ANN, "Ann", REDIS_URL=redis.url).code == 0
        token = run("user_service", "create_token", ANN, "--scope", "self", REDIS_URL=redis.url).out.strip()

        with Service("user-service", REDIS_URL=url, ACCESS="token", WEB_CONCURRENCY="1") as users:
            headers = {"Authorization": f"Bearer {token}"}
            response = requests.get(f"{users.url}/users/{ANN}", headers=headers, timeout=TIMEOUT_SECONDS)

            assert response.status_code == 200, response.text
            assert f"Redis replied: {QUOTA_ERROR}" in users.log


def test_health_warns_if_only_writes_are_rejected(tmp_path):
    with (
        Redis(tmp_path) as redis,
        provider(redis, b"SET") as url,
        Service("user-service", REDIS_URL=url, WEB_CONCURRENCY="1") as users,
    ):
        response = requests.get(f"{users.url}/health", timeout=TIMEOUT_SECONDS)

        assert (response.status_code, "internal" in response.text) == (200, False)
        assert [each["code"] for each in response.json()["dependencies"]["redis"]["warnings"]] == ["redis-read-only"]


def test_unknown_reply_is_in_the_log_but_not_in_the_response(tmp_path):
    with (
        Redis(tmp_path) as redis,
        provider(redis, b"MGET") as url,
        Service("user-service", REDIS_URL=url, WEB_CONCURRENCY="1") as users,
    ):
        response = requests.get(f"{users.url}/users/{ANN}", timeout=TIMEOUT_SECONDS)

        assert (response.status_code, "internal" in response.text) == (503, False)
        eventually(lambda: f"Redis replied: {QUOTA_ERROR}" in users.log, "the reply in the log")
