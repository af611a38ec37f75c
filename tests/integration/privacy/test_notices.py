"""Tests for the notices that inform a partner of a person's objection or erasure request.

A notice contains only identifiers that the partner has already received (invariant I11). If a notice
cannot be sent, it becomes a manual task for an operator.
"""

import base64
import json
import sys
from hashlib import sha256
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any

import pytest
from pysequoia import Tsk, decrypt

from config.dev.demo.receivers import MailServer, WebhookReceiver
from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from config.service_urls import mailer_options
from exports.contacts.matching.records import MIN_SHARING_NAMES
from exports.contacts.store import save_contacts
from exports.models import PrivacyNotice
from exports.models.base import ClockTimestamp
from exports.notifications.subscribe import issue_secret
from exports.privacy.requests import lift_request
from exports.purposes import ALL_PURPOSES
from tests.support.factories import ContractFactory, RecipientFactory, SubscriptionFactory
from tests.support.installation import run_service, wait_for
from tests.support.privacy import (
    ALIASES,
    OFFICER,
    collect_notices,
    deliver,
    erase,
    process_requests,
    suppress,
)
from tests.support.processes import worker_environment
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ID = "000003"
ADDRESS = "person3@example.org"
HASHED = {"field": "email", "header": "Hash", "format": "sha256"}
KEY = Tsk.generate("files@partner.example")
PUBLIC_KEY = str(KEY.extract_certificate())


def read_encrypted(message: bytes) -> Any:
    return json.loads(decrypt(message, decryptor=KEY.decryptor()).bytes or b"")["data"]


def test_privacy_notice_lists_identifiers_exactly_as_they_were_exported(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"columns": [HASHED, "notes"]})
    for address in ("never@example.org", ADDRESS):
        save_contacts(recipient.tenant.id, {ID: {"email": address, "notes": "private"}})
    job = deliver(recipient, local_worker)
    save_contacts(recipient.tenant.id, {ID: {"email": "later@example.org"}})
    ContractFactory.create(
        destination=recipient.destination,
        account=partner,
        active=True,
        terms={"columns": ["external_id", "email"], "notices_to": "/privacy"},
    )
    erase(recipient.tenant, external_id=ID)
    digest = sha256(ADDRESS.encode()).hexdigest()
    expected = {"identifiers": [{"Hash": digest}], "files": [job.expected_file_name], "purposes": list(ALL_PURPOSES)}
    assert collect_notices(recipient) == [expected]
    assert collect_notices(recipient) == []


def test_postal_privacy_notice_requires_a_name_and_street(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    postal = {"family_name": "Weiß", "street": "Hof 1", "city": "Ulm"}
    recipient = RecipientFactory.create(
        account=partner, terms={"columns": [*postal, "notes"], "notices_to": "/privacy"}
    )
    save_contacts(recipient.tenant.id, {ID: postal | {"notes": "private"}, "vague": {"city": "Ulm"}})
    deliver(recipient, local_worker)
    vague = erase(recipient.tenant, external_id="vague")
    erase(recipient.tenant, external_id=ID)
    assert [each["identifiers"] for each in collect_notices(recipient)] == [[postal]]
    assert "Contact the partner" in vague.notices.get().problem


@pytest.mark.parametrize("pgp_keys", ["", PUBLIC_KEY], ids=["plain", "encrypted"])
def test_privacy_notice_email_is_encrypted_only_if_a_pgp_key_exists(
    partner: PartnerAccount, local_worker: LocalWorker, settings: Any, pgp_keys: str
) -> None:
    recipient = RecipientFactory.create(
        account=partner, terms={"columns": ["email"], "notices_to": "dpo@example.com", "pgp_keys": pgp_keys}
    )
    deliver(recipient, local_worker)
    erase(recipient.tenant, external_id=ID)
    with MailServer() as server:
        settings.MAILERS = {"default": mailer_options(server.url)}
        process_requests()
        (mail,) = server.mails
    assert mail["To"] == "dpo@example.com"
    assert (ADDRESS in mail.as_string()) == (not pgp_keys)
    if pgp_keys:
        (attachment,) = mail.iter_attachments()
        assert read_encrypted(attachment.get_content())["identifiers"] == [{"email": ADDRESS}]


def test_webhook_receives_a_signed_and_encrypted_privacy_notice(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    with WebhookReceiver() as receiver:
        recipient = RecipientFactory.create(
            account=partner, terms={"columns": ["email"], "notices_to": receiver.url, "pgp_keys": PUBLIC_KEY}
        )
        receiver.secret = run_as(
            "api", issue_secret, SubscriptionFactory.create(tenant=recipient.tenant, url=receiver.url)
        )
        deliver(recipient, local_worker)
        erase(recipient.tenant, external_id=ID)
        process_requests()
    (event,) = receiver.events
    assert (event["type"], list(event["data"])) == ("person.Erasure", ["pgp_message"])
    assert read_encrypted(base64.b64decode(event["data"]["pgp_message"]))["identifiers"] == [{"email": ADDRESS}]


def test_expired_pgp_key_blocks_a_privacy_notice(
    partner: PartnerAccount, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"notices_to": "/privacy", "pgp_keys": PUBLIC_KEY})
    deliver(recipient, local_worker)
    monkeypatch.setattr("exports.files.encryption.find_usable_keys", lambda _keys: [])
    request = suppress(recipient.tenant, external_id=ID)
    assert collect_notices(recipient) == []
    assert "PGP key" in request.notices.get().problem


class Unavailable(BaseHTTPRequestHandler):
    """A webhook request handler that counts requests and refuses them all."""

    def do_POST(self) -> None:
        self.server.events.append(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_error(503)


def test_privacy_job_calls_a_failing_webhook_only_once_per_run(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    with WebhookReceiver(Unavailable) as receiver:
        recipient = RecipientFactory.create(account=partner, terms={"notices_to": receiver.url})
        deliver(recipient, local_worker)
        for person in (ID, "000004", "000005"):
            suppress(recipient.tenant, external_id=person)
        for tries in (1, 2):
            PrivacyNotice.objects.update(due_at=ClockTimestamp())
            process_requests()
            assert len(receiver.events) == tries
    assert PrivacyNotice.objects.filter(problem__contains="503").count() == 3


SIGNED_TERMS = {"columns": ["email"], "notices_to": "/privacy", "pgp_keys": PUBLIC_KEY, "signed": True}


def test_privacy_notice_is_withheld_if_the_signing_key_is_missing(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner)
    deliver(recipient, local_worker)
    ContractFactory.create(destination=recipient.destination, account=partner, active=True, terms=SIGNED_TERMS)
    (recipient.inbox / "privacy").mkdir()
    request = suppress(recipient.tenant, external_id=ID)

    process_requests()

    assert list((recipient.inbox / "privacy").iterdir()) == []
    assert "PGP_SIGNING_KEY is not set" in request.notices.get().problem


@pytest.mark.processes
@pytest.mark.usefixtures("empty_broker")
def test_privacy_notices_are_signed_by_the_maintenance_process(
    partner: PartnerAccount, local_worker: LocalWorker, stack: Stack, spool: Path
) -> None:
    sender = Tsk.generate("exports@acme.example")
    recipient = RecipientFactory.create(account=partner)
    deliver(recipient, local_worker)
    ContractFactory.create(destination=recipient.destination, account=partner, active=True, terms=SIGNED_TERMS)
    (recipient.inbox / "privacy").mkdir()
    request = suppress(recipient.tenant, external_id=ID)

    environment = worker_environment(stack.broker.url(), spool, PGP_SIGNING_KEY=str(sender))
    with run_service(
        [sys.executable, "manage.py", "serve", "maintenance"], environment, spool.parent / "log"
    ) as service:
        wait_for(service, request.notices.exclude(closed_at=None, problem="").exists)

    (file,) = (recipient.inbox / "privacy").iterdir()
    message = decrypt(file.read_bytes(), decryptor=KEY.decryptor(), store=lambda _: [sender.extract_certificate()])
    assert len(message.valid_sigs) == 1


@pytest.mark.parametrize("cause", ["lifted", "address passed on"])
def test_delta_export_resends_an_email_address_that_is_no_longer_suppressed(
    partner: PartnerAccount, local_worker: LocalWorker, cause: str
) -> None:
    terms = {
        "only_changes": True,
        "omit_removals": True,
        "key_column": "email",
        "columns": ["email"],
        "notices_to": "/privacy",
    }
    recipient = RecipientFactory.create(account=partner, terms=terms)
    deliver(recipient, local_worker)
    if cause == "address passed on":
        save_contacts(recipient.tenant.id, {ID: {"email": ""}, "successor": {"email": ADDRESS}})
        deliver(recipient, local_worker)
    request = suppress(recipient.tenant, external_id=ID)
    assert [each["identifiers"] for each in collect_notices(recipient)] == [[{"email": ADDRESS}]]
    if cause == "lifted":
        run_as("api", lift_request, request, OFFICER, "Recorded by mistake")

    files = [recipient.file_path(deliver(recipient, local_worker)).read_text() for _ in range(2)]

    assert files == [f"email\n{ADDRESS}\n", "email\n"]


def test_privacy_notice_omits_an_email_address_that_many_contacts_share(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    terms = {"columns": ["external_id", "email", HASHED], "notices_to": "/privacy"}
    recipient = RecipientFactory.create(account=partner, terms=terms)
    save_contacts(recipient.tenant.id, {f"P{n}": {"email": "none@example.org"} for n in range(MIN_SHARING_NAMES)})
    deliver(recipient, local_worker)

    erase(recipient.tenant, external_id="P0")

    assert [each["identifiers"] for each in collect_notices(recipient)] == [[{"external_id": "P0"}]]
