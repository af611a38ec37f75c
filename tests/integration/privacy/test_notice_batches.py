"""Tests that notices which travel together share a connection, and that a failure loses none of them."""

import gc
import json
import smtplib
from http.server import BaseHTTPRequestHandler

import pytest
from django.core import mail
from django.core.mail.backends.locmem import EmailBackend
from django.db.models import F

from config.dev.demo.receivers import WebhookReceiver
from exports.models import PrivacyNotice, PrivacyRequest
from exports.models.base import ClockTimestamp
from exports.privacy import processing, sending
from exports.privacy.requests import lift_request
from exports.privacy.scopes import narrow_request
from exports.transports.sftp import notices
from tests.support.factories import RecipientFactory
from tests.support.privacy import OFFICER, collect_notices, deliver, process_requests, read_table, suppress
from tests.support.roles import run_as

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

IDS = ["000001", "000002", "000003", "000004"]


@pytest.fixture
def object_all(partner, local_worker):
    """Return a function that supplies a partner, and then records an objection for each of `IDS`."""

    def object_all(notices_to="dpo@partner.example"):
        recipient = RecipientFactory.create(
            account=partner, terms={"columns": ["external_id"], "notices_to": notices_to}
        )
        deliver(recipient, local_worker)
        for key in IDS:
            suppress(recipient.tenant, external_id=key)
        return recipient

    return object_all


def retry():
    PrivacyNotice.objects.update(due_at=ClockTimestamp())
    process_requests()


def list_mailed():
    return sorted(row["external_id"] for email in mail.outbox for row in read_table(email))


def refuse_mail(monkeypatch, error, *, containing):
    """Make the mail server refuse each email that names someone. Return the list of all tries."""
    send, tries = EmailBackend.send_messages, []

    def send_unless_refused(backend, emails):
        tries.extend(emails)
        if any(row["external_id"] == containing for row in read_table(emails[0])):
            raise error
        return send(backend, emails)

    monkeypatch.setattr(EmailBackend, "send_messages", send_unless_refused)
    return tries


@pytest.mark.parametrize(
    ("error", "problem"),
    [
        (ConnectionError("lost"), "The connection to the mail server failed (lost). An owner should check MAIL_URL."),
        (
            smtplib.SMTPDataError(451, b"Try later"),
            "The mail server answered: “451 Try later” Ask whoever runs the mail server.",
        ),
    ],
)
def test_email_that_fails_is_tried_once_and_repeated_whole(object_all, monkeypatch, error, problem):
    object_all()
    tries = refuse_mail(monkeypatch, error, containing=IDS[0])
    process_requests()
    assert len(tries) == 1
    assert [(notice.status, notice.problem) for notice in PrivacyNotice.objects.all()] == [
        ("NeedsAttention", problem)
    ] * 4

    monkeypatch.undo()
    retry()

    assert (len(mail.outbox), list_mailed()) == (1, IDS)
    assert {notice.status for notice in PrivacyNotice.objects.all()} == {"Sent"}


def test_notice_that_the_mail_server_refuses_holds_back_no_other_for_good(object_all, monkeypatch):
    object_all()
    refuse_mail(monkeypatch, smtplib.SMTPDataError(554, f"{IDS[1]} looks like spam".encode()), containing=IDS[1])
    process_requests()
    PrivacyNotice.objects.update(due_at=F("due_at") - sending.RETRY_AFTER)
    process_requests()

    assert list_mailed() == [IDS[0], *IDS[2:]]
    problem = PrivacyNotice.objects.get(closed_at=None).problem
    assert "looks like spam" in problem
    assert IDS[1] not in problem


def test_worker_that_dies_after_sending_loses_no_notice(object_all, monkeypatch):
    object_all()

    def die(*_):
        raise SystemExit

    with monkeypatch.context() as patch:
        patch.setattr(sending, "_record_sent", die)
        with pytest.raises(SystemExit):
            process_requests()
    process_requests()
    assert list_mailed() == IDS

    retry()  # as when the lease has expired

    assert list_mailed() == sorted(IDS * 2)
    assert not PrivacyNotice.objects.filter(closed_at=None).exists()


@pytest.mark.parametrize(("module", "name"), [(processing, "_plan_notices"), (sending, "list_contents")])
def test_fault_in_one_request_blocks_none_of_its_batch(object_all, monkeypatch, module, name):
    object_all()
    faulty = PrivacyRequest.objects.get(links__contact__external_id=IDS[1])
    original = getattr(module, name)

    def fail(*arguments):
        if any(getattr(row, "request", row) == faulty for row in arguments[-1]):
            raise ZeroDivisionError
        return original(*arguments)

    monkeypatch.setattr(module, name, fail)
    monkeypatch.setattr(sending, "MIN_UNDELAYED", 1)
    run_as("worker", processing.run)

    assert (len(mail.outbox), list_mailed()) == (1, [IDS[0], *IDS[2:]])
    faulty.refresh_from_db()
    assert "ZeroDivisionError" in (faulty.problem or faulty.notices.get().problem)


def test_request_that_changes_during_the_turn_is_sent_as_it_is_then(object_all, monkeypatch):
    object_all()
    lifted, narrowed = (PrivacyRequest.objects.get(links__contact__external_id=key) for key in IDS[:2])
    divide = sending.divide_among_emails

    def change_first(*arguments):
        run_as("api", lift_request, lifted, OFFICER, "A mistake")
        run_as("api", narrow_request, narrowed, ["marketing_phone"], OFFICER, "A mistake")
        return divide(*arguments)

    monkeypatch.setattr(sending, "divide_among_emails", change_first)
    process_requests()

    actions = sorted((row["external_id"], row["notice_action"]) for email in mail.outbox for row in read_table(email))
    assert actions == [(IDS[1], "stop using"), (IDS[2], "delete"), (IDS[3], "delete")]


@pytest.mark.parametrize(("seconds", "connections"), [(60, 1), (0, 4)], ids=["in one turn", "out of time"])
def test_files_share_a_connection(object_all, monkeypatch, seconds, connections):
    recipient = object_all("/privacy")
    opened, open_session = [], notices.open_session
    monkeypatch.setattr(notices, "open_session", lambda terms: opened.append(terms) or open_session(terms))
    monkeypatch.setattr(sending, "MAX_TURN_SECONDS", seconds)

    named = sorted(notice["identifiers"][0]["external_id"] for notice in collect_notices(recipient))

    assert (named, len(opened)) == (IDS, connections)


class KeepAlive(BaseHTTPRequestHandler):
    """Records whom each notice names, and the port that it came from."""

    protocol_version = "HTTP/1.1"

    def do_POST(self):
        (cells,) = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["data"]["identifiers"]
        self.server.events.append((cells["external_id"], self.client_address[1]))
        self.send_response(self.choose_status())
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"ok")

    def choose_status(self):
        return 200

    def log_message(self, *_):
        pass


class ClosesSilently(KeepAlive):
    def do_POST(self):
        super().do_POST()
        self.close_connection = True


class OldProtocol(KeepAlive):
    protocol_version = "HTTP/1.0"


class RefusesThird(KeepAlive):
    def choose_status(self):
        return 503 if len(self.server.events) == 3 else 200


@pytest.mark.parametrize(("handler", "connections"), [(KeepAlive, 1), (ClosesSilently, 4), (OldProtocol, 4)])
def test_webhooks_share_a_connection_if_the_receiver_keeps_it(object_all, handler, connections):
    with WebhookReceiver(handler) as receiver:
        object_all(receiver.url)
        process_requests()

    named, ports = zip(*receiver.events, strict=True)
    assert (sorted(named), len(set(ports))) == (IDS, connections)


def test_webhook_that_fails_halfway_gets_only_the_rest_again(object_all):
    with WebhookReceiver(RefusesThird) as receiver:
        object_all(receiver.url)
        process_requests()
        assert PrivacyNotice.objects.filter(closed_at=None, problem__contains="503").count() == 2
        retry()

    named = [key for key, _port in receiver.events]
    assert sorted(named[:2] + named[3:]) == IDS


def test_notices_that_wait_for_their_email_keep_no_records_in_memory(object_all, monkeypatch):
    tenant = object_all().tenant
    compose, loaded = sending.compose_email, []

    def count_and_compose(*arguments):
        gc.collect()
        loaded.extend(each for each in gc.get_objects() if type(each) is PrivacyRequest and each.tenant_id == tenant.id)
        return compose(*arguments)

    monkeypatch.setattr(sending, "compose_email", count_and_compose)
    process_requests()

    assert (list_mailed(), loaded) == (IDS, [])
