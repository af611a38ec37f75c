"""An SMTP server and a webhook receiver that store incoming messages, for the demo and the tests."""

import threading
import time
from email import message_from_bytes
from email.message import EmailMessage
from email.policy import default
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import BaseServer, StreamRequestHandler, ThreadingTCPServer
from typing import Any, Self, cast

from standardwebhooks import Webhook, WebhookVerificationError

from config.embedded.directory import LOOPBACK

MAIL_FOLDER = "mail"


class _Server:
    """A mixin that runs a socket server in a thread for the duration of a `with` block."""

    daemon_threads = True

    def __enter__(self) -> Self:
        threading.Thread(target=cast("BaseServer", self).serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        cast("BaseServer", self).shutdown()
        cast("BaseServer", self).server_close()


class MailServer(_Server, ThreadingTCPServer):
    def __init__(self, handler: type[StreamRequestHandler] | None = None, folder: Path | None = None) -> None:
        """If `folder` is given, each email is also saved there, for other processes."""
        super().__init__((LOOPBACK, 0), handler or _MailHandler)
        self.mails: list[EmailMessage] = []
        self.url = f"smtp://{LOOPBACK}:{self.server_address[1]}"
        self._folder = folder

    def accept(self, content: bytes) -> None:
        self.mails.append(message_from_bytes(content, EmailMessage, policy=default))
        if self._folder:
            self._folder.mkdir(exist_ok=True)
            (self._folder / f"{time.time_ns()}.eml").write_bytes(content)


class _MailHandler(StreamRequestHandler):
    def handle(self) -> None:
        self.wfile.write(b"220 ready\r\n")
        while line := self.rfile.readline():
            match line[:4].upper():
                case b"DATA":
                    self.wfile.write(b"354 go on\r\n")
                    content = b"".join(iter(self.rfile.readline, b".\r\n"))
                    cast("MailServer", self.server).accept(content)
                    self.wfile.write(b"250 accepted\r\n")
                case b"QUIT":
                    self.wfile.write(b"221 bye\r\n")
                    return
                case _:
                    self.wfile.write(b"250 ok\r\n")


class WebhookReceiver(_Server, ThreadingHTTPServer):
    def __init__(self, handler: type[BaseHTTPRequestHandler] | None = None, port: int = 0) -> None:
        super().__init__((LOOPBACK, port), handler or _WebhookHandler)
        self.secret = ""
        self.events: list[Any] = []
        self.url = f"http://{LOOPBACK}:{self.server_address[1]}/events"


class _WebhookHandler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        receiver = cast("WebhookReceiver", self.server)
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if not receiver.secret:  # The demo's workers start while its subscriptions are being created. They will retry.
            self.send_error(503)
            return
        try:
            receiver.events.append(Webhook(receiver.secret).verify(body, dict(self.headers)))
        except WebhookVerificationError as error:
            self.send_error(400, str(error))
            return
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        """Suppress the access log."""
