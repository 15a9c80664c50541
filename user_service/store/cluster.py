"""A Redis Cluster client that routes each command to its node, and sends to all nodes in parallel.

redis-py tracks the topology and provides a plain client for each node. Its own cluster pipeline is not used, because it
retries failed commands on other connections: a write could be applied twice, and WAIT would not cover it.
"""

import threading
import time
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, NamedTuple

import redis
from redis.backoff import NoBackoff
from redis.cluster import ClusterNode, RedisCluster
from redis.exceptions import AskError, ClusterDownError, MovedError, RedisClusterException, TryAgainError
from redis.retry import Retry

from user_service.store.connection import Command

# While a hash slot migrates, the keys of one command can briefly be on two nodes.
TRY_AGAIN_SECONDS = 0.05
MIN_REFRESH_INTERVAL_SECONDS = 0.2

# Receives the client of a node, its commands, and `Route.is_asking`. Returns the replies.
NodeExecutor = Callable[[redis.Redis, Sequence[Command], bool], list[Any]]


class Route(NamedTuple):
    """The node for a command.

    `is_asking` is set after an ASK redirection: the hash slot is still migrating to this node, so the command must be
    preceded by ASKING.
    """

    node: ClusterNode
    is_asking: bool = False


class Cluster(RedisCluster):
    """The client of a cluster."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self._refresh_lock = threading.Lock()

    def run_all(self, commands: Sequence[Command], execute: NodeExecutor, deadline: float) -> list[Any]:
        """Return the replies in order. Errors and timeouts of a node are returned as exceptions.

        Redirections are followed until `time.monotonic()` passes `deadline`.
        """
        replies: list[Any] = [None] * len(commands)
        routes = {index: Route(self.get_node_from_key(cmd.key)) for index, cmd in enumerate(commands)}
        while routes:
            indexes_by_route: dict[Route, list[int]] = defaultdict(list)
            for index, route in routes.items():
                indexes_by_route[route].append(index)
            batches = {route: [commands[index] for index in indexes] for route, indexes in indexes_by_route.items()}
            results = self._execute_in_parallel(batches, execute)
            for indexes, node_replies in zip(indexes_by_route.values(), results, strict=True):
                for index, reply in zip(indexes, node_replies, strict=True):
                    replies[index] = reply
            if time.monotonic() > deadline:
                break
            routes = self._follow_redirections({index: replies[index] for index in routes}, commands)
        return replies

    def run_on_primaries(self, arguments: Sequence[str]) -> list[Any]:
        """Run a command without a key on every primary. Raise redis.RedisError if it fails on any of them."""
        batches = {Route(node): [Command("", tuple(arguments))] for node in self.get_primaries()}
        results = self._execute_in_parallel(batches, lambda node, *_: [node.execute_command(*arguments)])
        replies = [reply for (reply,) in results]
        for reply in replies:
            if isinstance(reply, redis.RedisError):
                raise reply
        return replies

    def refresh(self) -> None:
        """Reload the topology in a background thread, because a frozen node would delay the request."""
        if self._refresh_lock.acquire(blocking=False):
            threading.Thread(target=self._refresh, daemon=True).start()

    def _refresh(self) -> None:
        try:
            self.nodes_manager.initialize()
        except redis.RedisError, RedisClusterException:
            pass  # the next failed command triggers another attempt
        finally:
            time.sleep(MIN_REFRESH_INTERVAL_SECONDS)
            self._refresh_lock.release()

    def _execute_in_parallel(self, batches: Mapping[Route, list[Command]], execute: NodeExecutor) -> list[list[Any]]:
        def execute_batch(route: Route) -> list[Any]:
            try:
                return execute(self.get_redis_connection(route.node), batches[route], route.is_asking)
            except redis.RedisError as exc:
                self.refresh()
                return [exc] * len(batches[route])

        if len(batches) == 1:
            return [execute_batch(route) for route in batches]
        with ThreadPoolExecutor(len(batches)) as pool:
            return list(pool.map(execute_batch, batches))

    def _follow_redirections(self, replies: dict[int, Any], commands: Sequence[Command]) -> dict[int, Route]:
        """Return a new route for each command that must be sent again, by its index."""
        if any(isinstance(reply, TryAgainError) for reply in replies.values()):
            time.sleep(TRY_AGAIN_SECONDS)
        routes = {}
        for index, reply in replies.items():
            if isinstance(reply, MovedError):
                self.nodes_manager.move_slot(reply)
                routes[index] = Route(self.get_node_from_key(commands[index].key))
            elif isinstance(reply, AskError):
                node = self.get_node(reply.host, reply.port) or ClusterNode(reply.host, reply.port)
                routes[index] = Route(node, is_asking=True)
            elif isinstance(reply, TryAgainError):
                routes[index] = Route(self.get_node_from_key(commands[index].key))
            elif isinstance(reply, ClusterDownError):
                self.refresh()
        return routes


class ClusterConnectionFactory:
    """A CONNECTION_FACTORY for django-redis that shares one cluster client in the whole process."""

    _clusters: dict[str, Future[Cluster]] = {}
    _lock = threading.Lock()

    def __init__(self, options: dict[str, Any]) -> None:
        self.options = options

    def connect(self, url: str) -> Cluster:
        """Return the client. Raise redis.TimeoutError, or redis.ConnectionError if no node is reachable."""
        with self._lock:
            future = self._clusters.get(url)
            if future is None or (future.done() and future.exception()):
                future = self._clusters[url] = Future()
                threading.Thread(target=self._discover_nodes, args=(future,), daemon=True).start()
        try:
            return future.result(self.options["CONNECTION"]["socket_timeout"])
        except TimeoutError:
            raise redis.TimeoutError from None
        except RedisClusterException as exc:
            raise redis.ConnectionError(str(exc)) from None

    def disconnect(self, connection: Cluster) -> None:
        """Do nothing, because the client is shared."""

    def _discover_nodes(self, future: Future[Cluster]) -> None:
        try:
            cluster = Cluster(
                startup_nodes=[ClusterNode(host, port) for host, port in self.options["NODES"]],
                require_full_coverage=False,
                # In effect, disable redis-py's own refresh, after which it would contact the same frozen node again.
                # `Cluster.refresh` reloads the topology instead.
                topology_refresh_min_interval=3600,
                # This applies to the commands that discover the nodes. Each retry goes to another node.
                retry=Retry(NoBackoff(), 2),
                max_connections=self.options["CONNECTION_POOL_KWARGS"]["max_connections"],
                **self.options["CONNECTION"],
            )
        except (redis.RedisError, RedisClusterException) as exc:
            future.set_exception(exc)
        else:
            future.set_result(cluster)
