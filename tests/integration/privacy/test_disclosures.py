"""Tests that disclosure records match the files that the partner received (invariant I14)."""

import csv
import io
import random
from datetime import timedelta
from pathlib import Path
from typing import TYPE_CHECKING
from uuid import UUID

import pytest
from django.utils import timezone

from exports.actions.create_export import Created
from exports.contacts.store import save_contacts
from exports.models import Contact, FormerIdentifiers, PrivacyNotice
from exports.operations.pruning import remove_expired
from exports.privacy.disclosures import find_disclosures
from exports.states import Status
from reconciliation.actions import DecisionResult
from tests.support import decisions
from tests.support.contacts import delete
from tests.support.factories import ContractFactory, ExportFactory, Recipient, RecipientFactory
from tests.support.faults.relay import Relay
from tests.support.privacy import collect_notices, deliver, expire_retention_period, suppress
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.scale import SCALE, SEED
from tests.support.selections import GermanPartner
from tests.support.waiting import WAIT_TIMEOUT_SECONDS
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from config.dev.partner import PartnerAccount
    from exports.models import ExportJob

pytestmark = pytest.mark.django_db(
    transaction=True, databases=["default", "api", "worker", "retention", "reconciliation"]
)

PEOPLE = 100
FAULT_RATE = 0.08
"""The probability of each simulated fault.

An export has at most one of these faults:

1. The file's name is already taken.
2. The file is lost, and the export is replaced.
3. The file is lost, and the export is not replaced.
"""
COUNTRIES = ("DE", "FR", "IE", "SE")


def load_people(recipient: Recipient, rng: random.Random) -> None:
    Contact.objects.filter(tenant=recipient.tenant).delete()
    save_contacts(
        recipient.tenant.id,
        {f"P-{n}": {"email": f"p{n}@example.org", "country": rng.choice(COUNTRIES)} for n in range(PEOPLE)},
    )


def run_exports(
    recipient: Recipient, local_worker: LocalWorker, account: PartnerAccount, rng: random.Random, count: int
) -> list[ExportJob]:
    """Run `count` exports, and return them together with any replacement exports.

    The contract's filters change every ten exports. Faults are injected at random.
    """
    jobs = []
    for number in range(count):
        moved = [f"P-{rng.randrange(PEOPLE)}" for _ in range(10)]
        save_contacts(recipient.tenant.id, {key: {"country": rng.choice(COUNTRIES)} for key in moved})
        if number % 10 == 0:
            country = rng.choice(COUNTRIES)
            quotes = rng.random() < 0.5
            ContractFactory.create(
                destination=recipient.destination,
                account=account,
                active=True,
                terms={
                    "filters": ({"field": "country", "values": [country]},),
                    "quote_all": quotes,
                    "file_name": "people-{key}.csv",
                },
            )
        job = ExportFactory.create(destination=recipient.destination)
        jobs.append(job)
        chance = rng.random()
        if chance < FAULT_RATE:
            (recipient.inbox / f"people-{job.delivery_key}.csv").touch()
        assert local_worker.run(job)
        if FAULT_RATE < chance < 3 * FAULT_RATE:
            get_path(recipient, job).rename(recipient.inbox / f"mislaid-{job.id}")
            assert decisions.correct(reload(job)) is DecisionResult.RECORDED
        if FAULT_RATE < chance < 2 * FAULT_RATE:
            replacement = decisions.request_replacement(reload(job))
            assert isinstance(replacement, Created), replacement
            assert local_worker.run(replacement.job)
            jobs.append(replacement.job)
    return jobs


def get_path(recipient: Recipient, job: ExportJob) -> Path:
    return recipient.inbox / str(reload(job).expected_file_name)


def read_ids(content: str) -> set[str]:
    return {row["external_id"] for row in csv.DictReader(io.StringIO(content))}


@pytest.mark.parametrize("count", [30, pytest.param(100 * SCALE, marks=pytest.mark.soak)])
def test_disclosure_records_match_the_delivered_files(
    recipient: Recipient, local_worker: LocalWorker, partner: PartnerAccount, count: int
) -> None:
    rng = random.Random(SEED)  # noqa: S311 - reproducible test data
    load_people(recipient, rng)
    jobs = run_exports(recipient, local_worker, partner, rng, count)
    delivered = [job for job in jobs if reload(job).status == Status.COMPLETED]
    assert count / 2 < len(delivered) < count < len(jobs)
    files = {job.id: read_ids(get_path(recipient, job).read_text()) for job in delivered}
    for path in recipient.inbox.glob("mislaid-*"):  # The partner had these, although their records were corrected.
        files[UUID(path.name.removeprefix("mislaid-"))] = read_ids(path.read_text())
    assert sum(map(len, files.values())) > PEOPLE

    for contact in Contact.objects.all():
        received = {
            each.export.id for each in find_disclosures(recipient.tenant.id, [contact.id]) if each.may_have_arrived
        }
        assert received == {job_id for job_id, ids in files.items() if contact.external_id in ids}


def test_disclosure_record_is_kept_while_the_partner_has_the_data(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(
        account=partner, terms={"keep_days": 30, "columns": ["email"], "notices_to": "/privacy"}
    )
    number = Contact.objects.get(external_id="000003").id
    deliver(recipient, local_worker)
    delete(recipient.tenant, "000003")
    expire_retention_period()
    suppress(recipient.tenant, external_id="000003")
    assert [each["identifiers"] for each in collect_notices(recipient)] == [[{"email": "person3@example.org"}]]

    deliver(recipient, local_worker)
    expire_retention_period()
    assert find_disclosures(recipient.tenant.id, [number]) == []
    assert not FormerIdentifiers.objects.exists()


@pytest.mark.parametrize("began_with_a_full_file", [False, True])
def test_deleted_contact_is_forgotten_although_its_partner_gets_only_narrowed_exports(
    partner: PartnerAccount, local_worker: LocalWorker, *, began_with_a_full_file: bool
) -> None:
    german = GermanPartner(partner, local_worker)
    german.change_contract(keep_days=30, columns=["email"], notices_to="/privacy")
    first = german.deliver(
        german.create() if began_with_a_full_file else german.create(selection={"external_ids": ["ann", "bob"]})
    )
    german.deliver(german.create(selection={"external_ids": ["bob"]}))
    number = Contact.objects.get(external_id="ann").id
    delete(german.tenant, "ann")
    save_contacts(german.tenant.id, {"bob": {"email": "robert@example.org"}})
    FormerIdentifiers.objects.update(recorded_at=timezone.now() - timedelta(days=3))
    run_as("retention", remove_expired)
    assert "ann@example.org" in str(list(FormerIdentifiers.objects.values()))

    expire_retention_period()

    assert "ann" not in str(list(FormerIdentifiers.objects.values()))
    assert [each.export.id for each in find_disclosures(german.tenant.id, [number])] == [first.id]
    for external_id in ("ann", "bob"):
        suppress(german.tenant, external_id=external_id)
    assert [each["identifiers"] for each in collect_notices(german.recipient)] == [[{"email": "bob@example.org"}]]
    assert "Contact the partner" in PrivacyNotice.objects.get(closed_at=None).problem


def test_disclosure_record_is_kept_even_if_exports_finish_out_of_order(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"keep_days": 30, "max_running": 2})
    number = Contact.objects.get(external_id="000003").id
    slow = ExportFactory.create(destination=recipient.destination)
    with paused_at("delivery.before_publish") as pause:
        attempt = local_worker.start(slow)
        pause.wait()
        delete(recipient.tenant, "000003")
        deliver(recipient, local_worker)
    assert attempt.result(WAIT_TIMEOUT_SECONDS)

    expire_retention_period()

    assert [each.export.id for each in find_disclosures(recipient.tenant.id, [number])] == [slow.id]


def test_disclosure_record_is_kept_after_the_sftp_port_changes(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"keep_days": 30})
    number = Contact.objects.get(external_id="000003").id
    first = deliver(recipient, local_worker)
    delete(recipient.tenant, "000003")
    with Relay(partner.host, partner.port) as relay:
        terms = {"keep_days": 30, "port": relay.port}
        ContractFactory.create(destination=recipient.destination, account=partner, active=True, terms=terms)
        deliver(recipient, local_worker)

    expire_retention_period()

    assert [each.export.id for each in find_disclosures(recipient.tenant.id, [number])] == [first.id]
