"""The network between nodes. It can cut a node off from the others while clients still reach it."""

import asyncio
import ssl
import threading
from collections.abc import Coroutine
from contextlib import AsyncExitStack, suppress
from dataclasses import dataclass
from functools import partial
from typing import Any, Self

from tests.support.system.servers import HOST, TIMEOUT_SECONDS, free_port

CHUNK_BYTES = 65536


@dataclass(frozen=True)
class Destination:
    """Where a node listens. With `tls`, its clients use TLS. Other nodes never do."""

    address: str
    port: int
    tls: ssl.SSLContext | None = None


class Network:
    """Relays between ports, in a thread.

    Each node connects from its own address, and clients from that of the machine. Data between nodes that are cut off
    waits until they are connected again, as on a real network.
    """

    def __init__(self) -> None:
        self._loop = asyncio.new_event_loop()
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._servers: list[asyncio.Server] = []
        self._connections: set[asyncio.Task[Any]] = set()
        self._cut_off: set[str] = set()
        self._reconnected = asyncio.Condition()

    def open_port(self, destination: Destination) -> int:
        """Return a port of this machine that leads to a node."""
        port = free_port()
        self._run(self._listen(port, destination))
        return port

    def cut_off(self, address: str) -> None:
        """Cut the node with this address off from all other nodes."""
        self._cut_off.add(address)

    def reconnect(self) -> None:
        """Connect all nodes again."""
        self._run(self._mend())

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *exc_info: object) -> None:
        self._run(self._close())
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def _run(self, work: Coroutine[Any, Any, None]) -> None:
        asyncio.run_coroutine_threadsafe(work, self._loop).result(TIMEOUT_SECONDS)

    async def _listen(self, port: int, destination: Destination) -> None:
        self._servers.append(await asyncio.start_server(partial(self._accept, destination), HOST, port))

    async def _mend(self) -> None:
        async with self._reconnected:
            self._cut_off.clear()
            self._reconnected.notify_all()

    async def _close(self) -> None:
        for server in self._servers:
            server.close()
        for connection in self._connections:
            connection.cancel()
        await asyncio.gather(*self._connections, return_exceptions=True)

    async def _accept(
        self, destination: Destination, reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        task = asyncio.current_task()
        assert task
        self._connections.add(task)
        task.add_done_callback(self._connections.discard)
        async with AsyncExitStack() as held:
            held.callback(writer.close)
            # A node that does not listen or closes the connection is unreachable.
            held.enter_context(suppress(OSError))
            await self._forward(destination, reader, writer, held)

    async def _forward(
        self,
        destination: Destination,
        reader: asyncio.StreamReader,
        writer: asyncio.StreamWriter,
        held: AsyncExitStack,
    ) -> None:
        """Relay data in both directions until one side closes the connection."""
        source: str = writer.get_extra_info("peername")[0]
        ends = set() if source == HOST else {source, destination.address}
        if destination.tls and not ends:
            # Start TLS first: data that arrives earlier would be treated as plain text.
            await writer.start_tls(destination.tls)
        await self._wait_until_reconnected(ends)
        replies, node = await asyncio.open_connection(destination.address, destination.port)
        held.callback(node.close)
        async with asyncio.TaskGroup() as both:
            there = both.create_task(self._pump(reader, node, ends))
            back = both.create_task(self._pump(replies, writer, ends))
            there.add_done_callback(lambda _: back.cancel())
            back.add_done_callback(lambda _: there.cancel())

    async def _pump(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter, ends: set[str]) -> None:
        with suppress(OSError):
            while content := await reader.read(CHUNK_BYTES):
                await self._wait_until_reconnected(ends)
                writer.write(content)
                await writer.drain()

    async def _wait_until_reconnected(self, ends: set[str]) -> None:
        if ends & self._cut_off:
            async with self._reconnected:
                await self._reconnected.wait_for(lambda: not ends & self._cut_off)


class DirectNetwork(Network):
    """No relays, so no node can be cut off."""

    def open_port(self, destination: Destination) -> int:
        """Return the port of the node itself."""
        return destination.port
