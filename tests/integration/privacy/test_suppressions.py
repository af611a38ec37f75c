"""Tests for omitting suppressed people from export files (invariant I11).

No file may include a person who was suppressed by a privacy request.
"""

import csv
from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Any

import pytest
from django.core.management import call_command
from django.db.models import F

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.models import Contact, PrivacyRequest, Tenant
from exports.privacy.requests import lift_request, record_request
from exports.privacy.subjects import Subject, SubjectError, find_suppressing_requests
from exports.support.credentials import new_key
from reconciliation.recovery import recover
from tests.support.factories import ContactFactory, ExportFactory, Recipient, RecipientFactory, TenantFactory
from tests.support.privacy import (
    ALIASES,
    OFFICER,
    deliver,
    erase,
    suppress,
)
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ID = "000003"
ADDRESS = "person3@example.org"


def get_left_out(recipient: Recipient, local_worker: LocalWorker) -> set[str]:
    """Deliver a file, and return the IDs of the tenant's contacts that are missing from that file.

    Also assert that the missing contacts are exactly those suppressed by a privacy request.
    """
    sent = {
        row["external_id"]
        for row in csv.DictReader(recipient.file_path(deliver(recipient, local_worker)).read_text().splitlines())
    }
    contacts = Contact.objects.filter(tenant=recipient.tenant)
    left_out = {str(each) for each in contacts} - sent
    assert left_out == {str(each) for each in contacts if find_suppressing_requests(each)}
    return left_out


def test_suppression_covers_both_old_and_new_email_addresses(recipient: Recipient, local_worker: LocalWorker) -> None:
    request = suppress(recipient.tenant, external_id=ID)
    moved = {"email": "moved@example.org"}
    save_contacts(recipient.tenant.id, {ID: moved, "old": {"email": ADDRESS.upper()}, "new": moved, "none": {}})
    assert get_left_out(recipient, local_worker) == {ID, "old", "new"}
    save_contacts(recipient.tenant.id, {ID: {"email": ""}})
    assert get_left_out(recipient, local_worker) == {ID, "old", "new"}
    lift_request(request, OFFICER, "Consented again")
    assert get_left_out(recipient, local_worker) == set()


def test_suppressions_still_apply_after_secrets_are_rotated(
    recipient: Recipient, local_worker: LocalWorker, settings: Any
) -> None:
    suppress(recipient.tenant, email="info@müller.de")
    suppress(recipient.tenant, external_id="later")
    suppress(TenantFactory.create(), email=ADDRESS, external_id=ID)
    key = new_key()
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(key, *settings.EXPORTS.credential_keys))
    call_command("reencrypt_credentials")
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(key,))
    settings.SECRET_KEY = "rotated"
    save_contacts(recipient.tenant.id, {"later": {}, "upper": {"email": "INFO@MÜLLER.DE"}})
    assert get_left_out(recipient, local_worker) == {"later", "upper"}


@pytest.mark.parametrize(("placeholder", "count"), [("n/a", 2), ("none@example.org", 10)])
def test_placeholder_email_address_matches_no_contact(
    recipient: Recipient, local_worker: LocalWorker, placeholder: str, count: int
) -> None:
    save_contacts(recipient.tenant.id, {f"P{number}": {"email": placeholder} for number in range(count)})
    suppress(recipient.tenant, external_id="P0")
    with pytest.raises(SubjectError):
        suppress(recipient.tenant, email=placeholder)
    assert get_left_out(recipient, local_worker) == {"P0"}


def test_erasure_keeps_other_contacts_with_the_same_placeholder_email(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    erased, other = (ContactFactory.create(tenant=recipient.tenant, email="n/a") for _ in range(2))

    request = erase(recipient.tenant, external_id=str(erased))

    assert request.contact_ids == [erased.id]
    assert Contact.objects.filter(id__in=[erased.id, other.id]).get() == other
    assert get_left_out(recipient, local_worker) == set()


def gain_suppressed_address(tenant: Tenant) -> None:
    save_contacts(tenant.id, {ID: {"email": "suppressed@example.org"}})


def lose_address_before_it_is_suppressed(tenant: Tenant) -> None:
    save_contacts(tenant.id, {ID: {"email": "moved@example.org"}})
    record_request(PrivacyRequest(tenant=tenant, kind="Objection"), Subject(email=ADDRESS))


@pytest.mark.parametrize(
    "change",
    [
        partial(suppress, email=ADDRESS),
        partial(erase, external_id=ID),
        gain_suppressed_address,
        lose_address_before_it_is_suppressed,
    ],
)
def test_contact_suppressed_during_the_build_is_not_delivered(
    recipient: Recipient, local_worker: LocalWorker, change: Callable[[Tenant], object]
) -> None:
    suppress(recipient.tenant, email="suppressed@example.org")
    PrivacyRequest.objects.update(created_at=F("created_at") - timedelta(days=30))
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as stand:
        attempt = local_worker.start(job)
        stand.wait()
        change(recipient.tenant)
        stand.resume()
        attempt.result()
    assert reload(job).delivery_authorized_at is None
    assert run_as("worker", recover)["returned"] == 1
    assert local_worker.run(job)
    assert ADDRESS not in recipient.file_path(job).read_text()


def test_suppression_matches_an_email_address_inside_a_malformed_value(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"max_invalid_percent": 100})
    values = ["Ann <Ann@example.org>", "a@work.example; ann@example.org", "mailto:ann@example.org", "ann@example.org."]
    contacts = {value: {"email": value} for value in values}
    save_contacts(recipient.tenant.id, contacts | {"other": {"email": "Jo <joann@example.org>"}})

    suppress(recipient.tenant, email="ann@example.org")

    assert get_left_out(recipient, local_worker) == set(values)
