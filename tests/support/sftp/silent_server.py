"""A TCP server that accepts connections and never responds."""

import socket
import threading
from typing import Self


class SilentServer:
    def __init__(self) -> None:
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        self.connections: list[socket.socket] = []
        self.called = threading.Event()
        self._thread = threading.Thread(target=self._accept, daemon=True)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def _accept(self) -> None:
        while True:
            try:
                connection, _ = self._listener.accept()
            except OSError:
                return
            self.connections.append(connection)
            self.called.set()

    def count_open(self) -> int:
        """Return the number of connections that the client has not closed."""
        established = 1
        return sum(
            each.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1)[0] == established for each in self.connections
        )

    def hang_up(self) -> None:
        """Close all accepted connections."""
        for connection in self.connections:
            connection.close()

    def __exit__(self, *_: object) -> None:
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()
        self.hang_up()
        self._thread.join(5)
