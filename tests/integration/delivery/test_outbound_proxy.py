"""Tests for SFTP, S3 and webhook connections through real SOCKS5 and HTTP proxies."""

import base64
import socket
import subprocess
import time
from collections.abc import Iterator
from dataclasses import replace
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any, cast

import pytest

from config.dev.demo.receivers import WebhookReceiver
from config.embedded.directory import find_free_port
from exports.notifications.connections import NotificationError, post
from exports.states import Status
from exports.support.proxy import parse_proxy
from exports.transports.sftp.client.connection import ConnectError
from tests.support.dependencies import require_program
from tests.support.s3.partner import FILE, MakePartner
from tests.support.sftp.partner import DeliveryAttempt, TestPartner
from tests.support.sftp.servers import run_openssh
from tests.support.subscriptions import enable_tls

PROXY_ADDRESS = "127.0.0.9"
"""The IP address from which the test proxies connect to other servers."""


class RecordingHandler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        request = {"peer": self.client_address[0], "path": self.path, **self.headers}
        cast("WebhookReceiver", self.server).events.append(request)
        self.send_response(204)
        self.end_headers()


@pytest.fixture(params=["socks5", "http"])
def proxy_url(request: pytest.FixtureRequest, tmp_path: Path, settings: Any) -> Iterator[str]:
    port = find_free_port()
    if request.param == "socks5":
        command = [
            require_program("microsocks"),
            *f"-i 127.0.0.1 -p {port} -u ann -P s3cret -b {PROXY_ADDRESS}".split(),
        ]
    else:
        configuration = tmp_path / "tinyproxy.conf"
        configuration.write_text(f"Listen 127.0.0.1\nPort {port}\nBind {PROXY_ADDRESS}\nBasicAuth ann s3cret\n")
        command = [require_program("tinyproxy"), "-d", "-c", str(configuration)]
    with subprocess.Popen(command) as process:
        for _ in range(200):
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    break
            time.sleep(0.05)
        url = f"{request.param}://ann:s3cret@127.0.0.1:{port}"
        settings.EXPORTS = replace(settings.EXPORTS, outbound_proxy=url)
        yield url
        process.kill()


@pytest.mark.usefixtures("proxy_url")
def test_file_is_delivered_through_the_proxy(tmp_path: Path) -> None:
    with run_openssh(tmp_path, f"AllowUsers *@{PROXY_ADDRESS}") as partner:
        export = DeliveryAttempt(partner)
        export.deliver_completely()
    assert (partner.root / export.file.name).read_bytes() == export.content


@pytest.mark.exhaustive
@pytest.mark.django_db(transaction=True, databases="__all__")
@pytest.mark.usefixtures("proxy_url")
def test_every_request_to_a_bucket_goes_through_the_proxy(
    make_bucket_partner: MakePartner, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    partner = make_bucket_partner(has_gateway=True)
    monkeypatch.setenv("SSL_CERT_FILE", partner.gateway.enable_tls(tmp_path))
    partner.change_contract(endpoint=partner.gateway.endpoint)

    assert (partner.run().status, list(partner.read_files().values())) == (Status.COMPLETED, [FILE])
    assert {call.peer for call in partner.gateway.calls} == {PROXY_ADDRESS}


@pytest.mark.usefixtures("proxy_url")
def test_webhook_is_sent_through_the_proxy(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    with WebhookReceiver(RecordingHandler) as receiver:
        monkeypatch.setenv("SSL_CERT_FILE", enable_tls(receiver, tmp_path))
        post(receiver.url, b"{}", {})
    assert [request["peer"] for request in receiver.events] == [PROXY_ADDRESS]


def test_proxy_failure_never_falls_back_to_a_direct_connection(
    proxy_url: str, openssh: TestPartner, settings: Any
) -> None:
    for url in (proxy_url.replace("s3cret", "wrong"), f"http://127.0.0.1:{find_free_port()}"):
        settings.EXPORTS = replace(settings.EXPORTS, outbound_proxy=url)
        with pytest.raises(ConnectError, match="outbound proxy"):
            DeliveryAttempt(openssh).deliver()


@pytest.mark.usefixtures("proxy_url")
def test_proxied_webhook_cannot_reach_a_forbidden_address(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, allowed_networks=())
    with WebhookReceiver(RecordingHandler) as receiver, pytest.raises(NotificationError, match="not allowed"):
        post(receiver.url, b"{}", {})


def test_ssh_banner_may_arrive_together_with_the_proxy_response() -> None:
    client, server = socket.socketpair()
    with client, server:
        client.settimeout(5)
        server.sendall(b"HTTP/1.1 200 OK\r\n\r\nSSH-2.0-Test\r\n")
        parse_proxy("http://proxy.example:3128").open_tunnel(client, "::1", 22)
        assert client.recv(100) == b"SSH-2.0-Test\r\n"


def test_webhook_url_may_contain_credentials_and_non_ascii_characters(monkeypatch: pytest.MonkeyPatch) -> None:
    resolve = socket.getaddrinfo
    hosts = {"xn--mller-kva.example": "127.0.0.1"}
    with WebhookReceiver(RecordingHandler) as receiver:
        monkeypatch.setattr(socket, "getaddrinfo", lambda host, port, **options: resolve(hosts[host], port, **options))
        post(f"http://jörg:p%40ss@müller.example:{receiver.server_port}/grüße?q=ü", b"{}", {})
    (request,) = receiver.events
    assert request["path"] == "/gr%C3%BC%C3%9Fe?q=%C3%BC"
    assert request["Host"] == f"xn--mller-kva.example:{receiver.server_port}"
    assert base64.b64decode(request["authorization"].removeprefix("Basic ")).decode() == "jörg:p@ss"
