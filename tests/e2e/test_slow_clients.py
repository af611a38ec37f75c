"""Tests that slow clients of the real web process, directly or behind the documented Caddy rule, delay nobody."""

import hashlib
import json
import os
import re
import secrets
import select
import socket
import uuid
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from http.client import HTTPResponse
from pathlib import Path
from typing import Any

import pytest
import urllib3
from django.contrib.auth.models import User

from config.dev.stack import Stack
from config.embedded.directory import LOOPBACK, find_free_port, is_listening
from exports.imports.state.uploads import open_upload
from exports.models import ContactImport, Tenant
from exports.states import Status
from exports.support.program import BASE_DIR
from tests.support.console.pages import sign_in_as, signed_in
from tests.support.constants import ALIASES, EXPORTS_URL
from tests.support.dependencies import require_program
from tests.support.factories import ApiTestClientFactory, ExportFactory, UserFactory
from tests.support.processes import Process
from tests.support.queries import reload
from tests.support.services import Services
from tests.support.waiting import wait_until
from tests.support.workbooks import make_workbook

pytestmark = [pytest.mark.processes, pytest.mark.django_db(transaction=True, databases=ALIASES)]

CLIENTS = 200
TIMEOUT_SECONDS = 10
"""Far below the 30 seconds after which the server drops a slow client, so a request that waits for one fails."""
CSRF_TOKEN = "a" * 32
CONTACTS = b"id,note\n" + b"".join(b"%d,%s\n" % (number, b"x" * 200) for number in range(200_000))


def format_head(path: str, size: int, content_type: str, *headers: str) -> bytes:
    lines = [f"POST {path} HTTP/1.1", f"Host: {LOOPBACK}", f"Content-Type: {content_type}", f"Content-Length: {size}"]
    return "\r\n".join([*lines, f"Cookie: csrftoken={CSRF_TOKEN}", *headers, "", ""]).encode()


@contextmanager
def run_web(stack: Stack, spool: Path, settings: Any, **variables: str) -> Iterator[int]:
    port = find_free_port()
    settings.SECRET_KEY = secrets.token_hex(32)  # shared, so that the process accepts the test's sessions
    services = Services(stack.broker.url(), spool)
    try:
        services.start(
            "web", GUNICORN_CMD_ARGS=f"--bind {LOOPBACK}:{port}", SECRET_KEY=settings.SECRET_KEY, **variables
        )
        assert urllib3.request("GET", f"http://{LOOPBACK}:{port}/healthz/live", timeout=60).status == 200
        yield port
    finally:
        services.stop()


@pytest.fixture
def web_port(stack: Stack, spool: Path, settings: Any) -> Iterator[int]:
    with run_web(stack, spool, settings) as port:
        yield port


@pytest.fixture
def caddy_port(web_port: int, tmp_path: Path) -> Iterator[int]:
    port = find_free_port()
    rule, *_ = re.findall(r"```text\n([^`]*reverse_proxy[^`]*)```", (BASE_DIR / "docs/guides/install.md").read_text())
    rule = rule.replace("exports.example.org", f"http://{LOOPBACK}:{port}").replace(":8000\n", f":{web_port}\n")
    (tmp_path / "Caddyfile").write_text(rule.replace("{\n", f"{{\nadmin off\ndefault_bind {LOOPBACK}\n", 1))
    command = [require_program("caddy"), "run", "--config", str(tmp_path / "Caddyfile")]
    caddy = Process(command, {"PATH": os.environ["PATH"], "HOME": str(tmp_path)}, tmp_path / "caddy.log")
    try:
        caddy.until(lambda: is_listening(port))
        yield port
    finally:
        caddy.kill()


def connect(port: int, data: bytes) -> socket.socket:
    client = socket.create_connection((LOOPBACK, port), timeout=TIMEOUT_SECONDS)
    client.sendall(data)
    return client


def hash_stored_file(record: ContactImport) -> str:
    return hashlib.sha256(open_upload(record.id, record.size or 0).read()).hexdigest()


@pytest.mark.soak_except("web_port")
@pytest.mark.parametrize("entrance", ["web_port", "caddy_port"])
def test_unfinished_requests_delay_neither_cancellations_nor_uploads(
    request: pytest.FixtureRequest, entrance: str, tenant: Tenant
) -> None:
    port = request.getfixturevalue(entrance)
    job = ExportFactory.create(destination__tenant=tenant)
    crm = ApiTestClientFactory.create(tenants=[tenant], scopes=["cancel", "import"])
    session = sign_in_as("Contact managers", tenant).session.session_key
    multipart = "multipart/form-data; boundary=x"
    unfinished = [
        b"",
        b"POST /admin/account/login/ HTTP/1.1\r\nHost: ",
        format_head("/admin/account/login/", 1_000, "application/x-www-form-urlencoded") + b"login=",
        format_head("/admin/", 1_000, multipart) + b"--x",
        format_head("/api/v1/imports/", 10**9, "text/csv", f"Authorization: Token {crm.token}") + b"id\n",
    ]
    http = urllib3.HTTPConnectionPool(LOOPBACK, port, timeout=TIMEOUT_SECONDS, retries=False)

    with ExitStack() as clients:
        for data in unfinished * CLIENTS:
            clients.enter_context(connect(port, data))
        path = f"{EXPORTS_URL}{job.id}/cancellation-requests/"

        cancellation = http.request("POST", path, json={"request_id": str(uuid.uuid4())}, headers=crm.headers)
        by_api = http.request(
            "POST", "/api/v1/imports/", body=CONTACTS, headers=crm.headers | {"Content-Type": "text/csv"}
        )
        in_console = http.request(
            "POST",
            "/admin/imports/new/",
            fields={"csrfmiddlewaretoken": CSRF_TOKEN, "mode": "merge", "file": ("contacts.csv", CONTACTS)},
            headers={"Cookie": f"csrftoken={CSRF_TOKEN}; sessionid={session}"},
        )

    assert (cancellation.status, reload(job).status) == (201, Status.CANCELED)
    assert (by_api.status, in_console.status) == (201, 302)
    assert list(map(hash_stored_file, ContactImport.objects.all())) == [hashlib.sha256(CONTACTS).hexdigest()] * 2


def test_uploads_of_a_crafted_workbook_do_not_delay_a_cancellation(web_port: int, tenant: Tenant) -> None:
    job = ExportFactory.create(destination__tenant=tenant)
    crm = ApiTestClientFactory.create(tenants=[tenant], scopes=["cancel"])
    session = sign_in_as("Contact managers", tenant).session.session_key
    workbook = make_workbook("<row/>" * 1_000_000)  # small, but it takes seconds to parse
    body, content_type = urllib3.encode_multipart_formdata(
        {"csrfmiddlewaretoken": CSRF_TOKEN, "mode": "merge", "file": ("contacts.xlsx", workbook)}
    )
    head = format_head("/admin/imports/new/", len(body), content_type)
    upload = head.replace(b"Cookie: ", f"Cookie: sessionid={session}; ".encode()) + body
    http = urllib3.HTTPConnectionPool(LOOPBACK, web_port, timeout=TIMEOUT_SECONDS, retries=False)

    with ExitStack() as stack:
        clients = [stack.enter_context(connect(web_port, upload)) for _ in range(CLIENTS)]
        path = f"{EXPORTS_URL}{job.id}/cancellation-requests/"
        cancellation = http.request("POST", path, json={"request_id": str(uuid.uuid4())}, headers=crm.headers)
        # The uploads do wait for each other, and are answered in any order.
        wait_until(lambda: len(list_answered(clients)) == CLIENTS, seconds=120)
        statuses = {client.recv(12)[-3:] for client in clients}

    assert (cancellation.status, reload(job).status) == (201, Status.CANCELED)
    assert statuses == {b"302"}
    assert ContactImport.objects.filter(status="Queued").count() == CLIENTS


def test_large_body_is_rejected_before_it_is_received_unless_the_sender_may_upload(
    web_port: int, tenant: Tenant
) -> None:
    crm = ApiTestClientFactory.create(tenants=[tenant], scopes=["create"])
    token = f"Authorization: Token {crm.token}"
    multipart = "multipart/form-data; boundary=x"
    expected = {
        format_head("/admin/", 10**6, multipart): b"413",
        format_head("/api/v1/docs/", 10**6, multipart): b"405",
        format_head("/api/v1/schema/", 10**6, multipart): b"405",
        format_head("/api/v1/imports/", 10**9, "text/csv"): b"401",
        format_head("/api/v1/imports/", 10**9, "text/csv", token): b"403",
        format_head(EXPORTS_URL, 10**9, "application/json", token): b"413",
    }

    with ExitStack() as clients:
        statuses = {head: clients.enter_context(connect(web_port, head)).recv(12)[-3:] for head in expected}

    assert statuses == expected


def test_idle_connection_outlives_the_default_keepalive(web_port: int) -> None:
    head = f"GET /healthz/live HTTP/1.1\r\nHost: {LOOPBACK}\r\n\r\n".encode()

    with connect(web_port, head) as client:
        response = HTTPResponse(client)
        response.begin()
        response.read()

        client.settimeout(4)  # Gunicorn's default would close the connection after two seconds.
        with pytest.raises(TimeoutError):
            client.recv(1)


def split(body: bytes) -> Iterator[bytes]:
    """Return a body of unknown length, which urllib3 sends with `Transfer-Encoding: chunked`."""
    return (body[start : start + 50_000] for start in range(0, len(body), 50_000))


def list_answered(clients: list[socket.socket]) -> list[socket.socket]:
    poll = select.poll()
    for client in clients:
        poll.register(client, select.POLLIN)
    ready = dict(poll.poll(0))
    return [client for client in clients if client.fileno() in ready]


def test_chunked_requests_work_and_have_the_same_limits(web_port: int, tenant: Tenant) -> None:
    job = ExportFactory.create(destination__tenant=tenant)
    crm = ApiTestClientFactory.create(tenants=[tenant], scopes=["cancel", "import"])
    cookies = f"csrftoken={CSRF_TOKEN}; sessionid={sign_in_as('Contact managers', tenant).session.session_key}"
    contacts = CONTACTS[:300_000]
    form, multipart = urllib3.encode_multipart_formdata(
        {"csrfmiddlewaretoken": CSRF_TOKEN, "mode": "merge", "file": ("contacts.csv", contacts)}
    )
    path = f"{EXPORTS_URL}{job.id}/cancellation-requests/"

    def post(path: str, body: bytes, content_type: str, headers: dict[str, str]) -> int:
        with urllib3.HTTPConnectionPool(LOOPBACK, web_port, timeout=TIMEOUT_SECONDS, retries=False) as http:
            return http.request("POST", path, body=split(body), headers=headers | {"Content-Type": content_type}).status

    assert post(path, json.dumps({"request_id": str(uuid.uuid4())}).encode(), "application/json", crm.headers) == 201
    assert post("/api/v1/imports/", contacts, "text/csv", crm.headers) == 201
    assert post("/admin/imports/new/", form, multipart, {"Cookie": cookies}) == 302
    assert post(path, b" " * 2_000_000, "application/json", crm.headers) == 413
    assert post("/api/v1/imports/", contacts, "text/csv", {}) == 401
    assert post("/admin/imports/new/", form, multipart, {"Cookie": f"csrftoken={CSRF_TOKEN}"}) == 413

    assert reload(job).status == Status.CANCELED
    assert list(map(hash_stored_file, ContactImport.objects.all())) == [hashlib.sha256(contacts).hexdigest()] * 2


@pytest.mark.soak_except("Authorization*")
@pytest.mark.parametrize("header", ["Authorization: Token forged", "Cookie: sessionid=forged123", "Accept: */*"])
def test_cancellation_and_probes_overtake_the_requests_of_visitors(web_port: int, tenant: Tenant, header: str) -> None:
    job = ExportFactory.create(destination__tenant=tenant)
    crm = ApiTestClientFactory.create(tenants=[tenant], scopes=["cancel"])
    http = urllib3.HTTPConnectionPool(LOOPBACK, web_port, timeout=60, retries=False)  # The order counts, not the time.
    heads = [f"GET /api/v1/{page}/ HTTP/1.1\r\nHost: {LOOPBACK}\r\n{header}\r\n\r\n" for page in ("docs", "schema")]

    with ExitStack() as stack:
        visitors = [stack.enter_context(connect(web_port, head.encode())) for head in heads * (CLIENTS // 2)]
        path = f"{EXPORTS_URL}{job.id}/cancellation-requests/"
        cancellation = http.request("POST", path, json={"request_id": str(uuid.uuid4())}, headers=crm.headers)
        probe = http.request("GET", "/healthz/web")

        assert (cancellation.status, probe.status) == (201, 200)
        assert len(list_answered(visitors)) < CLIENTS / 2


def leave_unfinished(port: int, session: str | None, megabytes: int) -> socket.socket:
    head = format_head("/admin/", megabytes * 2**20 + 1, "multipart/form-data; boundary=x")
    return connect(
        port, head.replace(b"Cookie: ", f"Cookie: sessionid={session}; ".encode()) + b"x" * megabytes * 2**20
    )


def test_unfinished_requests_have_a_budget_for_each_user_and_in_total(
    stack: Stack, spool: Path, settings: Any, tenant: Tenant
) -> None:
    first, second, third = (UserFactory.create(tenants=[tenant], role="Export viewers") for _ in range(3))

    with run_web(stack, spool, settings, EXPORT_TEMPORARY_BYTES=str(70 * 2**20)) as port, ExitStack() as clients:

        def start(user: User) -> socket.socket:
            return clients.enter_context(leave_unfinished(port, signed_in(user).session.session_key, 30))

        def expect_one_refusal(requests: list[socket.socket]) -> None:
            wait_until(lambda: bool(list_answered(requests)))
            (refused,) = list_answered(requests)
            assert refused.recv(12)[-3:] == b"429"
            requests.remove(refused)

        held = [start(first), start(first)]  # Each has a session of its own.
        expect_one_refusal(held)
        held += [start(second), start(third)]
        expect_one_refusal(held)

        for client in held:
            client.sendall(b"x")
            assert client.recv(12)[-3:] == b"400"  # It was received, and is not a form.
        again = start(first)
        again.sendall(b"x")
        assert again.recv(12)[-3:] == b"400"
