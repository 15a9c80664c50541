"""Checks before anything starts. Each exits with a message that names the remedy."""

import errno
import socket
import sys
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, suppress

import redis
from redis.connection import parse_url

from common.config.redis_url import STANDALONE, InvalidRedisURLError, RedisURL, parse_redis_url
from compose.launcher.config import HOST, REDIS, env_name
from user_service.store.keys import TOKENS_MARK

CONNECT_TIMEOUT_SECONDS = 3


def check_ports(ports: Mapping[str, int], hosts: Sequence[str]) -> None:
    """Check that the port of each service is free on every host. Report all ports that are in use."""
    errors = []
    variables = []
    with ExitStack() as sockets:  # they stay open, to detect two services on the same port
        for service, port in ports.items():
            for host in [HOST] if service == REDIS else hosts:  # Redis is never published
                probe = sockets.enter_context(socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET))
                probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                try:
                    probe.bind((host.strip("[]"), port))
                    probe.listen()
                except OSError as exc:
                    if exc.errno == errno.EADDRNOTAVAIL:
                        sys.exit(f"PUBLISH_ADDRESS must be an address of this machine, not {host}.")
                    errors.append(f"{service} cannot use port {port} of {host}: {exc.strerror}.")
                    variables.append(env_name(service, "PORT"))
    if errors:
        names = ", ".join(dict.fromkeys(variables))
        sys.exit("\n".join([*errors, f"Is W2Meet running already? To use other ports, set {names}."]))


def find_free_port(preferred: Sequence[int]) -> int:
    """Return the first of these ports that is free on the loopback address, or else any free one."""
    for port in preferred:
        with suppress(OSError):
            socket.create_server((HOST, port)).close()
            if not _is_reachable((HOST, port)):  # macOS can bind it although another server listens on all addresses
                return port
    with socket.create_server((HOST, 0)) as probe:
        return int(probe.getsockname()[1])


def check_redis(url: str, password: str) -> bool:
    """Check that the Redis at `url` is reachable, and return whether it is standalone and marked for tokens.

    Messages omit the URL, because it may contain a password.
    """
    try:
        address = parse_redis_url(url).with_password(password)
        if address.kind == STANDALONE:
            return _is_marked_for_tokens(address)
        if not any(_is_reachable(host) for host in address.hosts):
            sys.exit(f"REDIS_URL: none of {address.format_address()} can be reached.")
    except InvalidRedisURLError as exc:
        sys.exit(f"REDIS_URL is not the address of a Redis: {exc}.")
    except ValueError, TypeError:
        sys.exit("REDIS_URL is not the address of a Redis: it has an unknown or malformed option.")
    except redis.RedisError as exc:
        sys.exit(f"REDIS_URL: the Redis at {address.format_address()} cannot be used: {exc}")
    return False  # user-service finds the mark, and the start fails


def _is_marked_for_tokens(address: RedisURL) -> bool:
    options = parse_url(address.url)
    options.update(socket_timeout=CONNECT_TIMEOUT_SECONDS, socket_connect_timeout=CONNECT_TIMEOUT_SECONDS)
    options["password"] = address.password or None
    return bool(redis.Redis(connection_pool=redis.ConnectionPool(**options)).exists(TOKENS_MARK))


def _is_reachable(host: tuple[str, int]) -> bool:
    try:
        socket.create_connection(host, timeout=CONNECT_TIMEOUT_SECONDS).close()
    except OSError:
        return False
    return True
