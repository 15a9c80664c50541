"""The services that the launcher starts, and the environment variables that configure them."""

import os
from collections.abc import Mapping
from ipaddress import ip_address
from pathlib import Path
from urllib.parse import urlsplit

from django.core.exceptions import ImproperlyConfigured

from common.config import env

COMPOSE_DIR = Path(__file__).resolve().parents[1]
ROOT = COMPOSE_DIR.parent
HOST = "127.0.0.1"
# The default port of each service, in the order in which they start.
SERVICES = {"user-service": 8001, "availability-service": 8002, "suggestion-service": 8003}
REDIS = "redis"
REDIS_PORT = 6379


def package_name(service: str) -> str:
    return service.replace("-", "_")


def env_name(service: str, suffix: str) -> str:
    """Return the name of an environment variable of a service, such as USER_SERVICE_PORT."""
    return f"{package_name(service).upper()}_{suffix}"


def set_default(name: str, value: str) -> None:
    """Set an environment variable if it is unset or empty."""
    if not env.string(name, ""):
        os.environ[name] = value


def get_publish_address(default: str) -> str:
    """Return PUBLISH_ADDRESS, an IP address of this machine, formatted as the host of a URL."""
    value = env.string("PUBLISH_ADDRESS", default)
    try:
        address = ip_address(value)
    except ValueError:
        address = None
    if not address or address.is_unspecified:
        expected = "this machine's IP address in your network, such as 192.168.1.5"
        raise ImproperlyConfigured(f"PUBLISH_ADDRESS must be {expected}, not {value!r}.")
    return _format_host(str(address))


def configure_urls(ports: Mapping[str, int], publish_address: str) -> None:
    """Export the internal and public URL of each service, and add the public host names to ALLOWED_HOSTS.

    Pages link to the public URLs. Those that are already set stay.
    """
    public_host = "localhost" if publish_address == HOST else publish_address
    allowed_hosts = ["localhost", HOST, "[::1]"]
    for service, port in ports.items():
        os.environ[env_name(service, "URL")] = f"http://{HOST}:{port}"
        public_url_name = env_name(service, "PUBLIC_URL")
        set_default(public_url_name, f"http://{public_host}:{port}")
        hostname = urlsplit(env.url(public_url_name)).hostname or ""
        allowed_hosts.append(_format_host(hostname))
    allowed_hosts += env.string_list("ALLOWED_HOSTS", "")
    os.environ["ALLOWED_HOSTS"] = ",".join(dict.fromkeys(allowed_hosts))


def _format_host(host: str) -> str:
    """Put an IPv6 address in brackets, as in a URL."""
    return f"[{host}]" if ":" in host else host
