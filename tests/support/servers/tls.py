"""Certificates and a TLS proxy for test servers that do not support TLS."""

import select
import socket
import socketserver
import ssl
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from pathlib import Path
from typing import NamedTuple

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat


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


class PrivateCertificates(NamedTuple):
    authority: Path
    server: Path
    """The server's certificate and its private key."""


def make_private_certificates(directory: Path) -> PrivateCertificates:
    """Create a certificate authority, and its certificate for 127.0.0.1.

    As at some hosted services, that has no authority key identifier, which Python demands by default.
    """
    authority_key = ec.generate_private_key(ec.SECP256R1())
    server_key = ec.generate_private_key(ec.SECP256R1())

    def issue(name: str, key: ec.EllipticCurvePrivateKey, extension: x509.ExtensionType) -> bytes:
        builder = x509.CertificateBuilder(
            issuer_name=x509.Name.from_rfc4514_string("CN=authority"),
            subject_name=x509.Name.from_rfc4514_string(f"CN={name}"),
            public_key=key.public_key(),
            serial_number=x509.random_serial_number(),
            not_valid_before=datetime.now(UTC) - timedelta(days=1),
            not_valid_after=datetime.now(UTC) + timedelta(days=30),
        )
        return builder.add_extension(extension, critical=True).sign(authority_key, SHA256()).public_bytes(Encoding.PEM)

    files = PrivateCertificates(directory / "authority.pem", directory / "issued.pem")
    files.authority.write_bytes(issue("authority", authority_key, x509.BasicConstraints(ca=True, path_length=0)))
    certificate = issue("server", server_key, x509.SubjectAlternativeName([x509.IPAddress(ip_address("127.0.0.1"))]))
    files.server.touch(mode=0o600)
    files.server.write_bytes(certificate + server_key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    return files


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
