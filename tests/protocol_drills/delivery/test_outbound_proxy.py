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
from config.dev.stack import Stack
from config.embedded.directory import find_free_port
from exports.models import ContactImport, Sync, Tenant
from exports.notifications.connections import NotificationError, post
from exports.states import Status
from exports.support.proxy import parse_proxy
from exports.transports.sftp.client.connection import ConnectError
from tests.support.console.pages import sign_in_with_all_roles, submit_form
from tests.support.contacts import preview_and_confirm, read_values, run_imports
from tests.support.dependencies import require_program
from tests.support.s3.partner import FILE, MakePartner, Server
from tests.support.servers.file_server import serve_files
from tests.support.servers.tls import make_certificate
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


@pytest.mark.soak_except("socks5-moto")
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


@pytest.mark.soak_except("http-s3")
@pytest.mark.django_db(transaction=True, databases="__all__")
@pytest.mark.parametrize("engine", ["https", "sftp", "s3"])
def test_sync_fetches_its_file_only_through_the_proxy(
    *,
    engine: str,
    proxy_url: str,
    tenant: Tenant,
    stack: Stack,
    moto: Server,
    settings: Any,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    certificate = make_certificate(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
    monkeypatch.setattr("exports.imports.sources.files.MIN_QUIET_SECONDS", 0)
    user = sign_in_with_all_roles(tenant)
    text = "id,city\n1,Bonn\n"
    values: dict[str, object] = {"name": "CRM"}
    with serve_files(certificate) as site:
        if engine == "https":
            site.publish("/crm.csv", text)
            values.update(url=f"{site.url}/crm.csv")
        elif engine == "sftp":
            partner = stack.partner.add_account(f"crm-{tenant.id.hex[:8]}")
            (partner.directory / "crm.csv").write_text(text)
            values.update(host=partner.host, port=partner.port, host_keys=partner.host_key, folder="/", pattern="*.csv")
            values.update(user=partner.username, password=partner.password)
        else:
            bucket = f"crm-{tenant.id}"
            moto.client.create_bucket(Bucket=bucket)
            moto.client.put_object(Bucket=bucket, Key="crm.csv", Body=text.encode())
            values.update(endpoint=moto.account.endpoint, bucket=bucket, pattern="*.csv")
            values.update(access_key_id=moto.account.access_key_id, secret_access_key=moto.account.secret_access_key)

        first_run = submit_form(user, f"/admin/imports/files/new/?engine={engine}", **values).url
        run_imports()
        preview_and_confirm(user, first_run)
        assert read_values(tenant, "city") == {"1": "Bonn"}

        settings.EXPORTS = replace(settings.EXPORTS, outbound_proxy=proxy_url.replace("s3cret", "wrong"))
        user.post(f"/admin/imports/syncs/{Sync.objects.get().id}/run/")
        run_imports()
    assert "outbound proxy" in ContactImport.objects.get(status="Failed").detail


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
