"""An HTTPS server that answers each path with the bytes that a test gives it."""

import socketserver
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from tests.support.servers.tls import terminate_tls


@dataclass
class FileServer:
    """`responses` has the whole HTTP response for each path. `received` collects all requests."""

    url: str
    received: bytearray
    responses: dict[str, bytes] = field(default_factory=dict)

    def publish(self, path: str, text: str, *, missing_bytes: int = 0, last_modified: str = "") -> None:
        body = text.encode()
        head = f"HTTP/1.1 200 OK\r\nContent-Length: {len(body) + missing_bytes}\r\n"
        if last_modified:
            head += f"Last-Modified: {last_modified}\r\n"
        self.responses[path] = f"{head}\r\n".encode() + body

    def redirect(self, path: str, location: str) -> None:
        self.responses[path] = f"HTTP/1.1 302 Found\r\nLocation: {location}\r\nContent-Length: 0\r\n\r\n".encode()


@contextmanager
def serve_files(certificate: Path) -> Iterator[FileServer]:
    responses: dict[str, bytes] = {}

    class Handler(socketserver.StreamRequestHandler):
        timeout = 10

        def handle(self) -> None:
            path = self.rfile.readline().split()[1].decode()
            while self.rfile.readline().strip():
                pass
            self.wfile.write(responses.get(path, b"HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n\r\n"))

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            with terminate_tls(certificate, server.server_address[1]) as (port, received):
                yield FileServer(f"https://127.0.0.1:{port}", received, responses)
        finally:
            server.shutdown()
