"""`make run` when it cannot start: it prints the reason in one line, leaves nothing behind, and fails."""

import re
from contextlib import closing
from pathlib import Path
from socket import create_server

import pytest
from django.core.exceptions import ImproperlyConfigured

from compose.launcher import config
from compose.launcher.checks import check_ports, check_redis
from tests.support.system import processes
from tests.support.system.servers import HOST, Redis, System, free_port

CORRUPT = {
    "appendonly.aof.manifest": "file appendonly.aof.1.incr.aof seq 1 type i\n",
    "appendonly.aof.1.incr.aof": "*2\r\n$3\r\nGET and then something that is no command\r\n" * 9,
}


def capture_startup_error(**env: str) -> str:
    """Return the output of a system that does not start."""
    with closing(System(**env).start()) as system:
        assert system.wait() != 0
        assert not processes.list_commands(system)
        return system.log


def test_all_ports_in_use_are_reported(tmp_path: Path) -> None:
    with create_server((HOST, 0)) as one, create_server((HOST, 0)) as other:
        user_service, redis = (server.getsockname()[1] for server in (one, other))
        output = capture_startup_error(
            DATA_DIR=str(tmp_path), USER_SERVICE_PORT=str(user_service), REDIS_PORT=str(redis)
        )

    assert output.splitlines() == [
        f"user-service cannot use port {user_service} of {HOST}: Address already in use.",
        f"redis cannot use port {redis} of {HOST}: Address already in use.",
        "Is W2Meet running already? To use other ports, set USER_SERVICE_PORT, REDIS_PORT.",
    ]


def test_publish_address_of_another_machine() -> None:
    with pytest.raises(SystemExit, match="PUBLISH_ADDRESS must be an address of this machine, not 192"):
        check_ports({"user-service": free_port()}, ["192.0.2.1"])


def test_port_that_is_not_a_number(tmp_path: Path) -> None:
    output = capture_startup_error(DATA_DIR=str(tmp_path), USER_SERVICE_PORT="http")

    assert output == "USER_SERVICE_PORT must be a port number, not 'http'.\n"


@pytest.mark.parametrize("value", ["0.0.0.0", "::", "my-laptop", "192.168.1"])
def test_unusable_publish_address(value: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("PUBLISH_ADDRESS", value)

    with pytest.raises(ImproperlyConfigured, match="must be this machine's IP address in your network, such as 192"):
        config.get_publish_address(HOST)


def test_redis_url_without_a_redis(tmp_path: Path) -> None:
    port = free_port()

    output = capture_startup_error(DATA_DIR=str(tmp_path), REDIS_URL=f"redis://:correct-horse@{HOST}:{port}/0")

    assert output.startswith(f"REDIS_URL: the Redis at {HOST}:{port} cannot be used: ")
    assert len(output.splitlines()) == 1
    assert "correct-horse" not in output


def test_redis_is_checked_with_the_configured_password(tmp_path: Path) -> None:
    with Redis(tmp_path) as server, server.client() as client:
        client.config_set("requirepass", "correct-horse")
        url = f"redis://{HOST}:{server.port}/0"
        check_redis(url, "correct-horse")

        with pytest.raises(SystemExit, match="cannot be used"):
            check_redis(url, "")
        with pytest.raises(SystemExit, match="DB index is out of range"):
            check_redis(f"redis://{HOST}:{server.port}/99", "correct-horse")


@pytest.mark.parametrize(
    "url",
    [
        f"{HOST}:correct-horse",
        f"http://{HOST}:6379/0",
        f"redis://{HOST}:6379/notadb",
        f"redis://{HOST}:6379/0/1",
        f"redis://{HOST}:6379?db=correct-horse",
        f"redis://{HOST}:6379/0?correct=horse",
        f"redis://{HOST}:65536/0",
        f"redis://user:12#correct-horse@{HOST}:6379/0",
        "redis://",
    ],
)
def test_malformed_redis_url_is_rejected_without_showing_the_password(url: str) -> None:
    with pytest.raises(SystemExit) as rejected:
        check_redis(url, "")

    message = str(rejected.value.code)
    assert message.startswith("REDIS_URL is not the address of a Redis: ")
    assert "horse" not in message


@pytest.mark.parametrize("kind", ["sentinel", "cluster"])
def test_several_unreachable_redis_hosts(kind: str) -> None:
    hosts = [f"{HOST}:{free_port()}" for _ in range(2)]
    name = "/name" if kind == "sentinel" else ""

    with pytest.raises(SystemExit) as rejected:
        check_redis(f"redis+{kind}://:correct-horse@{','.join(hosts)}{name}", "")

    assert rejected.value.code == f"REDIS_URL: none of {', '.join(hosts)} can be reached."


def test_data_folder_that_cannot_be_created(tmp_path: Path) -> None:
    folder = tmp_path / "file" / "data"
    folder.parent.touch()

    output = capture_startup_error(DATA_DIR=str(folder))

    assert output == f"Cannot store data in {folder}: Not a directory. Set DATA_DIR to use another folder.\n"


def test_data_that_redis_cannot_read(tmp_path: Path) -> None:
    folder = tmp_path / "appendonlydir"
    folder.mkdir()
    for name, content in CORRUPT.items():
        (folder / name).write_text(content)

    output = capture_startup_error(DATA_DIR=str(tmp_path))

    assert "Bad file format reading the append only file appendonly.aof.1.incr.aof" in output
    assert "`w2meet repair`" in output.splitlines()[-1]
    assert re.search(r"^W2Meet has stopped: redis \(127.0.0.1:\d+\) ended during the start", output, re.MULTILINE)


@pytest.mark.parametrize(
    ("variable", "value", "expected"),
    [
        ("DEBUG", "perhaps", "true or false"),
        ("WEB_CONCURRENCY", "none", "a whole number above 0"),
        pytest.param("READER_SECONDS", "soon", "a whole number above 0", marks=pytest.mark.long),
    ],
)
def test_malformed_setting(variable: str, value: str, expected: str, tmp_path: Path) -> None:
    output = capture_startup_error(DATA_DIR=str(tmp_path), **{variable: value})

    assert f"{variable} must be {expected}, not '{value}'." in output
    assert "Traceback" not in output
    assert "redis  " not in output  # its log would bury the reason
