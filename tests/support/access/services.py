"""The services with tokens, which keep running from one package with tokens to the next."""

from contextlib import ExitStack

from tests.support.system.servers import Service


class SharedServices:
    """Starts each service once. `tests/conftest.py` stops them before the first test without tokens."""

    def __init__(self) -> None:
        self._running: dict[str, Service] = {}
        self._stack = ExitStack()

    def get_or_start(self, name: str, port: int | None = None, **env: str) -> Service:
        if name not in self._running:
            self._running[name] = self._stack.enter_context(Service(name, port, **env))
        return self._running[name]

    def stop(self) -> None:
        self._running.clear()
        self._stack.close()


token_services = SharedServices()
