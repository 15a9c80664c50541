"""The django-redis configuration for a single server, a server behind Sentinels, or a cluster."""

from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from redis import ConnectionPool, RedisError
from redis.backoff import NoBackoff
from redis.connection import parse_url
from redis.maint_notifications import MaintNotificationsConfig
from redis.retry import Retry

from common.config.redis_url import CLUSTER, SENTINEL, RedisURL

CLIENT_NAME = "w2meet"  # in CLIENT LIST and the slow log
# Each Sentinel gets only this fraction of the timeout, so that there is time to try the next one if it hangs.
SENTINEL_TIMEOUT_FRACTION = 0.25
# When Redis Cloud announces maintenance, redis-py would raise the timeout of every command to 10 s.
_NO_MAINTENANCE_NOTIFICATIONS = {"maint_notifications_config": MaintNotificationsConfig(enabled=False)}


def build_cache_config(address: RedisURL, *, sentinel_password: str, seconds: float) -> dict[str, Any]:
    """Return an entry for Django's CACHES, with `seconds` as the timeout of every connection.

    Raises:
        ValueError: The address has an invalid option.
    """
    timeouts = {"socket_timeout": seconds, "socket_connect_timeout": seconds}
    pool_kwargs: dict[str, Any] = {
        # A write that timed out may have been applied, so only the API client can decide to retry it.
        "retry": Retry(NoBackoff(), 0),
        "max_connections": 256,
        **_NO_MAINTENANCE_NOTIFICATIONS,
    }
    options: dict[str, Any] = {
        "USERNAME": address.username,
        "PASSWORD": address.password,
        # The default, pickle, would run any code that is stored in Redis.
        "SERIALIZER": "django_redis.serializers.json.JSONSerializer",
        "CONNECTION_POOL_KWARGS": pool_kwargs,
    }
    connection_kwargs = {
        **timeouts,
        **_NO_MAINTENANCE_NOTIFICATIONS,
        "ssl": address.is_encrypted,
        **_parse_options(address),
    }
    # Pools and cluster clients are cached by location. It contains the timeouts and the hosts, so that
    # configurations that differ in these do not share one.
    query = "&".join(filter(None, [address.query, urlencode(timeouts)]))

    if address.kind == CLUSTER:
        location = f"redis://{address.kind}?{query}#{address.format_address()}"
        options["CONNECTION_FACTORY"] = "user_service.store.cluster.ClusterConnectionFactory"
        options["NODES"] = address.hosts
        options["CONNECTION"] = {
            **connection_kwargs,
            "username": address.username or None,
            "password": address.password or None,
        }
    elif address.kind == SENTINEL:
        location = f"redis://{address.service}/{address.database}?{query}#{address.format_address()}"
        pool_kwargs["client_name"] = CLIENT_NAME
        pool_kwargs["ssl"] = address.is_encrypted
        options["CONNECTION_FACTORY"] = "django_redis.pool.SentinelConnectionFactory"
        options["SENTINELS"] = list(address.hosts)
        options["SENTINEL_KWARGS"] = {
            **connection_kwargs,
            **dict.fromkeys(timeouts, seconds * SENTINEL_TIMEOUT_FRACTION),
            "password": sentinel_password or None,
            "retry": Retry(NoBackoff(), 0),
        }
    else:
        location = f"{address.url.partition('?')[0]}?{query}"
        pool_kwargs["client_name"] = CLIENT_NAME
    return {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": location, "TIMEOUT": None, "OPTIONS": options}


def _parse_options(address: RedisURL) -> dict[str, Any]:
    """Return the options in the query string of an address, converted to their types. Raise ValueError if invalid."""
    options: dict[str, Any] = parse_url(f"redis://?{address.query}")
    ca_file = options.get("ssl_ca_certs")
    if ca_file and not Path(ca_file).is_file():
        raise ValueError("the file of ssl_ca_certs does not exist")
    scheme = "rediss" if address.is_encrypted else "redis"
    try:
        # This validates the options without connecting.
        ConnectionPool.from_url(f"{scheme}://?{address.query}").make_connection()
    except (TypeError, RedisError) as exc:
        raise ValueError(str(exc)) from None
    return options
