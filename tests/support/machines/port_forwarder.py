"""Forward ports so that simulated machines can reach the test servers, which listen only on loopback.

Usage: python -m tests.support.machines.port_forwarder HOST PORT [PORT ...]

HOST is the address of the network bridge that connects the machines.
"""

import asyncio
import sys
from collections.abc import Awaitable, Callable
from contextlib import suppress

LISTENING = "listening"
_BUFFER_SIZE = 65_536


async def _copy(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with suppress(OSError):
        while data := await reader.read(_BUFFER_SIZE):
            writer.write(data)
            await writer.drain()
    writer.close()


def _make_handler(port: int) -> Callable[[asyncio.StreamReader, asyncio.StreamWriter], Awaitable[None]]:
    async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            server_reader, server_writer = await asyncio.open_connection("127.0.0.1", port)
        except OSError:
            writer.close()
            return
        await asyncio.gather(_copy(reader, server_writer), _copy(server_reader, writer))

    return relay


async def serve(host: str, ports: list[int]) -> None:
    """Listen on `host`, and forward each port to the same port on localhost until the process is killed."""
    servers = [await asyncio.start_server(_make_handler(port), host, port) for port in ports]
    print(LISTENING, flush=True)  # noqa: T201 - the parent process waits for this output
    await asyncio.gather(*(server.serve_forever() for server in servers))


if __name__ == "__main__":
    asyncio.run(serve(sys.argv[1], [int(argument) for argument in sys.argv[2:]]))
