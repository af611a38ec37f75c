"""Certificates and a TLS proxy for test servers that do not support TLS."""

import select
import socket
import socketserver
import ssl
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path


def make_certificate(directory: Path) -> Path:
    """Create a self-signed certificate for 127.0.0.1.

    Write the certificate and its private key to a single PEM file, and return the file's path.
    """
    command = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=test"
    result = subprocess.run(
        [*command.split(), "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True, timeout=60
    )
    path = directory / "server.pem"
    path.touch(mode=0o600)
    path.write_bytes(result.stdout)
    return path


@contextmanager
def terminate_tls(certificate: Path, upstream_port: int) -> Iterator[tuple[int, bytearray]]:
    """Run a TLS proxy in front of an unencrypted server.

    Yield the proxy's port, and a buffer that collects the decrypted data from clients.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    received = bytearray()

    class Handler(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with (
                suppress(OSError),
                context.wrap_socket(self.request, server_side=True) as client,
                socket.create_connection(("127.0.0.1", upstream_port)) as upstream,
            ):
                while (ready := select.select([client, upstream], [], [], 30)[0]) and (data := ready[0].recv(65536)):
                    if ready[0] is client:
                        received.extend(data)
                        upstream.sendall(data)
                    else:
                        client.sendall(data)

    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        try:
            yield server.server_address[1], received
        finally:
            server.shutdown()
