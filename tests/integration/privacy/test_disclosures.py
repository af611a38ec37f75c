"""Who received a person's data: what the page says agrees with the files that the partner has."""

from __future__ import annotations

import csv
import io
import random
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from exports.actions.create_export import Created
from exports.contacts.store import save_contacts
from exports.models import Contact, FormerIdentifiers
from exports.privacy.disclosures import find_disclosures
from exports.states import Status
from reconciliation.actions import DecisionResult
from tests.support import decisions
from tests.support.contacts import delete
from tests.support.factories import ContractFactory, ExportFactory, Recipient, RecipientFactory
from tests.support.privacy import collect_notices, deliver, pass_retention_period, suppress
from tests.support.queries import reload
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from config.dev.partner import PartnerAccount
    from exports.models import ExportJob

pytestmark = pytest.mark.django_db(
    transaction=True, databases=["default", "api", "worker", "retention", "reconciliation"]
)

PEOPLE = 100
EXPORTS = 200
FAILING = 0.08
"""The part of exports whose name is taken; as many are lost and sent again, and as many are lost for good."""
COUNTRIES = ("DE", "FR", "IE", "SE")


def load_people(recipient: Recipient, dice: random.Random) -> None:
    Contact.objects.filter(tenant=recipient.tenant).delete()
    save_contacts(
        recipient.tenant.id,
        {f"P-{n}": {"email": f"p{n}@example.org", "country": dice.choice(COUNTRIES)} for n in range(PEOPLE)},
    )


def run_exports(
    recipient: Recipient, local_worker: LocalWorker, account: PartnerAccount, dice: random.Random
) -> list[ExportJob]:
    """Deliver to other people each time; let some names be taken, and some files be lost, corrected and sent again."""
    jobs = []
    for number in range(EXPORTS):
        moved = [f"P-{dice.randrange(PEOPLE)}" for _ in range(10)]
        save_contacts(recipient.tenant.id, {key: {"country": dice.choice(COUNTRIES)} for key in moved})
        if number % 10 == 0:
            country, quotes = dice.choice(COUNTRIES), dice.random() < 0.5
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
        chance = dice.random()
        if chance < FAILING:
            (recipient.inbox / f"people-{job.delivery_key}.csv").touch()
        assert local_worker.run(job)
        if FAILING < chance < 3 * FAILING:
            file_of(recipient, job).unlink()
            assert decisions.correct(reload(job)) is DecisionResult.RECORDED
        if FAILING < chance < 2 * FAILING:
            again = decisions.replacement(reload(job))
            assert isinstance(again, Created), again
            assert local_worker.run(again.job)
            jobs.append(again.job)
    return jobs


def file_of(recipient: Recipient, job: ExportJob) -> Path:
    return recipient.inbox / str(reload(job).expected_file_name)


def read_ids(content: str) -> set[str]:
    return {row["external_id"] for row in csv.DictReader(io.StringIO(content))}


def test_disclosures_agree_with_the_partners_files(
    recipient: Recipient, local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    dice = random.Random(15)  # noqa: S311 - no secret
    load_people(recipient, dice)
    jobs = run_exports(recipient, local_worker, partner, dice)
    delivered = [job for job in jobs if reload(job).status == Status.COMPLETED]
    assert EXPORTS / 2 < len(delivered) < EXPORTS < len(jobs)
    files = {job.id: read_ids(file_of(recipient, job).read_text()) for job in delivered}
    assert sum(map(len, files.values())) > PEOPLE

    for contact in Contact.objects.all():
        received = {
            each.export.id for each in find_disclosures(recipient.tenant.id, [contact.id]) if each.may_have_arrived
        }
        assert received == {job_id for job_id, ids in files.items() if contact.external_id in ids}


def test_retention_forgets_a_contact_only_after_the_partner_dropped_it(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(
        account=partner, terms={"keep_days": 30, "columns": ["email"], "notices_to": "/privacy"}
    )
    number = Contact.objects.get(external_id="000003").id
    deliver(recipient, local_worker)
    delete(recipient.tenant, "000003")
    pass_retention_period()
    suppress(recipient.tenant, external_id="000003")
    assert [each["identifiers"] for each in collect_notices(recipient)] == [[{"email": "person3@example.org"}]]

    deliver(recipient, local_worker)
    pass_retention_period()
    assert find_disclosures(recipient.tenant.id, [number]) == []
    assert not FormerIdentifiers.objects.exists()
