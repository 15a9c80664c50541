"""The gateway of compose/haproxy.cfg, on ports of its own. It needs `haproxy`."""

import socket

import requests

from tests.support.system.servers import HOST, ROOT, TIMEOUT_SECONDS, Server, free_port

MAX_CONNECTIONS = 20


class Gateway(Server):
    """The gateway in front of one user-service. There is nothing behind its other two ports."""

    def __init__(self, user_service_url: str, **extra: str) -> None:
        self.port, self.health_port = free_port(), free_port()
        self.url = f"http://{HOST}:{self.port}"
        closed_address = f"{HOST}:{free_port()}"
        env = {
            "USER_SERVICE": user_service_url.removeprefix("http://"),
            "AVAILABILITY_SERVICE": closed_address,
            "SUGGESTION_SERVICE": closed_address,
            "USER_SERVICE_BIND": f"{HOST}:{self.port}",
            "AVAILABILITY_SERVICE_BIND": f"{HOST}:{free_port()}",
            "SUGGESTION_SERVICE_BIND": f"{HOST}:{free_port()}",
            "HEALTH_BIND": f"{HOST}:{self.health_port}",
            "CLIENT_TIMEOUT": "60s",
            "SERVER_TIMEOUT": "60s",
            "MAX_CONNECTIONS_PER_ADDRESS": str(MAX_CONNECTIONS),
        }
        super().__init__(["haproxy", "-db", "-f", str(ROOT / "compose" / "haproxy.cfg")], env | extra)

    def ready(self) -> bool:
        """Return whether it forwards requests."""
        try:
            health = requests.get(f"http://{HOST}:{self.health_port}/health/live", timeout=30)
            return health.status_code == requests.get(f"{self.url}/health/live", timeout=30).status_code == 200
        except requests.RequestException:
            return False

    def connect(self) -> socket.socket:
        """Connect, and send nothing yet."""
        return socket.create_connection((HOST, self.port), TIMEOUT_SECONDS)
