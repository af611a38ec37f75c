"""An HTTP gateway in front of an S3 server, which loses, repeats and falsifies responses."""

import http.client
import ssl
import threading
from collections.abc import Callable
from contextlib import closing, suppress
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, Self, cast
from urllib.parse import parse_qs, urlsplit

from tests.support.servers.tls import make_certificate


@dataclass(frozen=True)
class GatewayResponse:
    status: int
    body: bytes = b""
    headers: dict[str, str] = field(default_factory=dict)


@dataclass
class Call:
    """One request. `forward()` passes it to the server."""

    operation: str
    peer: str
    target: str
    headers: dict[str, str]
    body: bytes
    forward: Callable[[], GatewayResponse]


Fault = Callable[[Call], GatewayResponse | None]
"""Handles a call. None closes the connection without a response."""


def make_error(status: int, code: str) -> GatewayResponse:
    return GatewayResponse(status, f"<Error><Code>{code}</Code><Message>Injected.</Message></Error>".encode())


def _after_forwarding(answer: GatewayResponse | None) -> Fault:
    def fault(call: Call) -> GatewayResponse | None:
        call.forward()
        return answer

    return fault


def _repeat(call: Call) -> GatewayResponse:
    call.forward()
    return call.forward()


FAULTS: dict[str, Fault] = {
    "lost_request": lambda _: None,
    "lost_response": _after_forwarding(None),
    "repeated": _repeat,
    "empty_200": lambda _: GatewayResponse(200),
    "html_200": lambda _: GatewayResponse(200, b"<html><body>Sign in to the proxy</body></html>"),
    "error_in_200": lambda _: make_error(200, "InternalError"),
    "slow_down": lambda _: make_error(503, "SlowDown"),
    "false_error": _after_forwarding(make_error(500, "InternalError")),
    "false_412": _after_forwarding(make_error(412, "PreconditionFailed")),
    "false_redirect": _after_forwarding(
        GatewayResponse(307, make_error(307, "TemporaryRedirect").body, {"x-amz-bucket-region": "eu-west-1"})
    ),
}


class Gateway(ThreadingHTTPServer):
    """Forwards each request to `backend`, unless a fault is waiting for it.

    Attributes:
        calls: Every request so far.
        after_publishing: Called when the server has completed an upload, before anyone else learns of it.
        default: Handles the calls for which no fault is waiting.
    """

    def __init__(self, backend: str) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.backend = urlsplit(backend).netloc
        self.endpoint = f"http://127.0.0.1:{self.server_port}"
        self.calls: list[Call] = []
        self.after_publishing: Callable[[], object] = lambda: None
        self.default: Fault = lambda call: call.forward()
        self._faults: dict[tuple[str, int], Fault] = {}
        self._lock = threading.Lock()

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()

    def enable_tls(self, folder: Path) -> str:
        """Switch to TLS, and return the path of the self-signed certificate."""
        certificate = make_certificate(folder)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.endpoint = self.endpoint.replace("http:", "https:")
        return str(certificate)

    def count(self, operation: str) -> int:
        return sum(call.operation == operation for call in self.calls)

    def inject(self, operation: str, fault: Fault, nth: int = 1) -> None:
        """Apply a fault to the `nth` call of an operation from now on."""
        self._faults[operation, self.count(operation) + nth] = fault

    def answer(self, call: Call) -> GatewayResponse | None:
        with self._lock:
            self.calls.append(call)
            fault = self._faults.pop((call.operation, self.count(call.operation)), self.default)
        return fault(call)


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def _handle(self) -> None:
        gateway = cast("Gateway", self.server)
        self.close_connection = True
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))

        def forward() -> GatewayResponse:
            with closing(http.client.HTTPConnection(gateway.backend, timeout=60)) as connection:
                connection.request(self.command, self.path, call.body, call.headers)
                response = connection.getresponse()
                headers = {name.lower(): value for name, value in response.getheaders()}
                answer = GatewayResponse(response.status, response.read(), headers)
            if call.operation == "complete" and answer.status == 200:
                gateway.after_publishing()
            return answer

        headers = {name.lower(): value for name, value in self.headers.items()}
        call = Call(self._name_operation(), self.client_address[0], self.path, headers, body, forward)
        if (answer := gateway.answer(call)) is None:
            return
        length = {} if self.command == "HEAD" else {"content-length": str(len(answer.body))}
        with suppress(ConnectionError):
            self.send_response_only(answer.status)
            for name, value in (answer.headers | length).items():
                if name != "transfer-encoding":
                    self.send_header(name, value)
            self.end_headers()
            self.wfile.write(b"" if self.command == "HEAD" else answer.body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = _handle  # noqa: N815

    def _name_operation(self) -> str:
        query = parse_qs(urlsplit(self.path).query, keep_blank_values=True)
        if "uploadId" in query:
            return {"PUT": "part", "POST": "complete", "DELETE": "abort"}[self.command]
        return "create" if "uploads" in query else "list" if "list-type" in query else self.command.lower()

    def log_message(self, *_: Any) -> None:
        pass
