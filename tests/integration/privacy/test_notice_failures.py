"""Tests notices on a slow line, after an interrupted upload, and what the officer reads about a failure."""

import json
import socket
import threading
import time
from datetime import timedelta
from socketserver import StreamRequestHandler

import pytest

from config.dev.demo.receivers import WebhookReceiver
from config.embedded.directory import find_free_port
from config.service_urls import mailer_options
from exports.contacts.store import save_contacts
from exports.models import PrivacyNotice
from exports.models.base import ClockTimestamp
from exports.privacy import sending
from exports.support import smtp
from exports.transports.sftp.session import SftpSession
from tests.support.console.pages import sign_in_with_all_roles, text_of
from tests.support.factories import RecipientFactory
from tests.support.privacy import deliver, process_requests, suppress
from tests.support.strict_mail import StrictHandler

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ASK_THE_PARTNER = "If this lasts, ask the partner to check its address for notices."


@pytest.fixture
def object_to(partner, local_worker):
    """Return a function that sends Ann to a partner with an address for notices, and records her objection."""

    def object_to(notices_to, **terms):
        terms = {"columns": ["email", "family_name"], "notices_to": notices_to} | terms
        recipient = RecipientFactory.create(account=partner, contacts=0, terms=terms)
        save_contacts(recipient.tenant.id, {"ann": {"email": "ann@example.org", "family_name": "Lee"}})
        deliver(recipient, local_worker)
        return suppress(recipient.tenant, external_id="ann")

    return object_to


class SlowLine(StreamRequestHandler):
    """Calls the server's `pause()` for each block of a message."""

    def handle(self):
        self.wfile.write(b"220 ready\r\n")
        while line := self.rfile.readline():
            if line.startswith(b"data"):
                self.wfile.write(b"354 go on\r\n")
                content = b""
                while not content.endswith(b"\r\n.\r\n"):
                    if not (block := self.rfile.read1(smtp.BLOCK_BYTES)):
                        return
                    content += block
                    self.server.pause(len(block))
                self.server.accept(content)
            self.wfile.write(b"250 ok\r\n")


@pytest.fixture
def slow_server(mail_server, monkeypatch):
    """Return a server that takes 1 MB a second, while each email has 3 MB."""
    mail_server.RequestHandlerClass = SlowLine
    mail_server.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, smtp.BLOCK_BYTES)
    mail_server.pause = lambda size: time.sleep(size / 1_000_000)
    compose = sending.compose_email
    monkeypatch.setattr(
        sending, "compose_email", lambda notices, terms, _name: compose(notices, terms, f"{'x' * 900}\n" * 3_500)
    )
    return mail_server


def test_large_email_may_take_longer_than_every_timeout(object_to, slow_server, settings, monkeypatch):
    request = object_to("dpo@partner.example")
    settings.MAILERS["default"]["OPTIONS"]["timeout"] = 2
    for name in ("TIMEOUT_SECONDS", "BLOCK_TIMEOUT_SECONDS", "ANSWER_TIMEOUT_SECONDS"):
        monkeypatch.setattr(smtp, name, 2)

    process_requests()

    assert (request.notices.get().status, len(slow_server.mails)) == ("Sent", 1)


def test_large_email_ends_if_a_block_is_not_taken(object_to, slow_server, monkeypatch):
    request = object_to("dpo@partner.example")
    monkeypatch.setattr(smtp, "BLOCK_TIMEOUT_SECONDS", 0.2)
    has_given_up = threading.Event()
    slow_server.pause = lambda _size: has_given_up.wait(20)

    process_requests()
    has_given_up.set()

    assert "The connection to the mail server failed" in request.notices.get().problem


def test_large_email_keeps_its_notices_from_other_workers(object_to, slow_server, monkeypatch):
    object_to("dpo@partner.example")
    slow_server.pause = lambda _size: None
    monkeypatch.setattr(sending, "RENEWAL_SECONDS", 0)
    compose, record, due = sending.compose_email, sending._record_sent, []

    def compose_late(*arguments):
        PrivacyNotice.objects.update(due_at=ClockTimestamp())
        return compose(*arguments)

    monkeypatch.setattr(sending, "compose_email", compose_late)
    monkeypatch.setattr(
        sending, "_record_sent", lambda *sent: due.append(sending.find_due_notices().count()) or record(*sent)
    )

    process_requests()

    assert due == [0]


def test_renewed_lease_outlasts_the_last_block_and_the_answer():
    seconds = sending.RENEWAL_SECONDS + smtp.BLOCK_TIMEOUT_SECONDS + smtp.ANSWER_TIMEOUT_SECONDS
    assert timedelta(seconds=seconds) < sending.LEASE - sending.GATHERING


@pytest.mark.parametrize("terms", [{}, {"temporary_folder": "/staging"}])
def test_retry_removes_the_upload_of_a_worker_that_died(object_to, partner, monkeypatch, terms):
    for folder in ("privacy", "staging"):
        (partner.directory / folder).mkdir()
    notices = object_to("/privacy", **terms).notices

    def die(*_):
        raise SystemExit

    with monkeypatch.context() as patch:
        patch.setattr(SftpSession, "rename", die)
        with pytest.raises(SystemExit):
            process_requests()
    (leftover,) = partner.directory.rglob("*.part")
    assert "ann@example.org" in leftover.read_text()

    notices.update(due_at=ClockTimestamp())  # as when the lease has expired
    process_requests()

    (file,) = partner.directory.rglob("*person-*")
    assert file.name == f"person-{notices.get().id}.json"
    assert json.loads(file.read_text())["data"]["identifiers"][0]["email"] == "ann@example.org"


def read_problem(request):
    """Process a request, and return its notice's problem, which the request's page must show."""
    process_requests()
    problem = request.notices.get().problem
    assert problem in text_of(sign_in_with_all_roles(request.tenant).get(f"/admin/privacy-requests/{request.id}/"))
    return problem


def test_refused_address_is_explained(object_to, mail_server):
    mail_server.RequestHandlerClass = StrictHandler

    assert read_problem(object_to("nobody@partner.example")) == (
        "The mail server answered: “550 5.1.1 Recipient address rejected: 5.1.1 User unknown” "
        "Check the address. If it is right, ask whoever runs the mail server."
    )


def test_unreachable_mail_server_is_explained(object_to, settings):
    settings.MAILERS = {"default": mailer_options(f"smtp://127.0.0.1:{find_free_port()}")}

    assert read_problem(object_to("dpo@partner.example")) == (
        "The connection to the mail server failed (Connection refused). An owner should check MAIL_URL."
    )


def test_refused_upload_is_explained(object_to):
    assert read_problem(object_to("/missing")) == (
        f"The partner's server did not accept the file (“No such file or directory”). {ASK_THE_PARTNER}"
    )


def test_unreachable_webhook_is_explained(object_to):
    request = object_to(f"http://127.0.0.1:{find_free_port()}/notices")

    assert read_problem(request) == f"No complete response was received (Connection refused). {ASK_THE_PARTNER}"


def test_webhook_without_tls_is_explained(object_to):
    with WebhookReceiver() as receiver:
        problem = read_problem(object_to(receiver.url.replace("http:", "https:")))

    assert problem.endswith(f"). {ASK_THE_PARTNER}")
    assert "[" not in problem
    assert "_ssl" not in problem
