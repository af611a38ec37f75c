"""A partner that has rejected a file has had it, so it gets notices even if the export is marked as failed (I14)."""

import hashlib
from typing import Any
from unittest.mock import patch

import pytest
from django.core import mail

from exports.contacts.store import save_contacts
from exports.contracts.versions import forget_contracts
from exports.delivery.evidence import Acknowledged, Binding, CleanedUp
from exports.models import DestinationContract, ExportJob, Tenant
from exports.queries.delivery_case import load_evidence
from tests.support.console.pages import sign_in_as
from tests.support.constants import ALIASES
from tests.support.faults.originals import deny, get_lost, replace
from tests.support.privacy import download_disclosures, process_requests, suppress
from tests.support.queries import reload
from tests.support.sftp.scripted import ScriptedServer, hang_up, poll
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

REJECTED = "rejected/{name}"
TERMS: dict[str, Any] = {
    "notices_to": "privacy@example.org",
    "columns": ["external_id", "email"],
    "rejection_name": REJECTED,
}


@pytest.fixture(autouse=True)
def _slow_partner(server: ScriptedServer, tenant: Tenant) -> None:
    server.collects_at_once = False
    (server.root / "rejected").mkdir()
    save_contacts(tenant.id, {"ann": {"email": "ann@example.org"}})


def list_rejections(job: ExportJob) -> list[Binding]:
    records = load_evidence(reload(job))
    return [record.binding for record in records if isinstance(record, Acknowledged) and not record.accepted]


def deny_and_clean_up(job: ExportJob) -> None:
    """Until its temporary files are known to be gone, a failed export counts as received anyway."""
    deny(job)
    with patch("exports.transports.sftp.orphaned_files.has_ended", return_value=True):
        poll(job)
    assert CleanedUp() in load_evidence(reload(job))


def is_objection_passed_on(tenant: Tenant, person: str) -> bool:
    suppress(tenant, external_id=person)
    process_requests()
    return any(f"{person}@example.org" in message.body for message in mail.outbox)


@pytest.mark.parametrize(("response", "is_told"), [(REJECTED, True), ("", False)], ids=["rejected", "no response"])
def test_partner_is_told_about_a_person_in_a_renamed_file_that_it_rejected(
    server: ScriptedServer, local_worker: LocalWorker, response: str, *, is_told: bool
) -> None:
    server.after["rename"] = [server.collect_and_hang_up(response)]
    job = server.add_export(**TERMS)
    local_worker.run(job)
    poll(job)

    deny_and_clean_up(job)

    assert is_objection_passed_on(job.tenant, "ann") is is_told


def test_delivered_file_that_the_partner_rejected_is_disclosed_as_delivered(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    job = server.add_export(**TERMS)
    local_worker.run(job)
    server.collect(REJECTED)
    poll(job)
    assert list_rejections(job) == [Binding.ATTEMPT]

    disclosures = download_disclosures(sign_in_as("Privacy officers", job.tenant), "ann")

    assert [delivery for _partner, delivery, _data in disclosures] == ["Delivered"]


def test_notice_of_a_rejected_file_is_planned_even_if_its_contract_cannot_be_read(
    server: ScriptedServer, local_worker: LocalWorker
) -> None:
    server.after["rename"] = [server.collect_and_hang_up(REJECTED)]
    job = server.add_export(**TERMS)
    local_worker.run(job)
    poll(job)
    deny_and_clean_up(job)
    DestinationContract.objects.filter(destination=job.destination).update(terms={})
    forget_contracts()

    request = suppress(job.tenant, external_id="ann")
    process_requests()

    assert [notice.export_ids for notice in request.notices.all()] == [[job.id]]
    assert "Contact the partner." in request.notices.get().problem  # It cannot be sent without the terms.


@pytest.mark.parametrize("is_empty", [True, False], ids=["empty", "a part"])
def test_rejected_direct_write_names_a_person_only_if_we_saw_some_of_it(
    server: ScriptedServer, local_worker: LocalWorker, *, is_empty: bool
) -> None:
    if is_empty:
        server.before["write"] = [hang_up]
    else:
        server.before["close"] = [server.shorten_first_file]
        server.after["close"] = [hang_up]
    job = server.add_export(**TERMS, publishing="direct")
    local_worker.run(job)
    server.collect(REJECTED)
    poll(job)
    assert list_rejections(job) == [Binding.ATTEMPT]
    assert (server.data == [b""]) is is_empty

    deny(job)

    assert is_objection_passed_on(job.tenant, "ann") is not is_empty


def test_rejection_of_the_original_names_nobody_who_was_only_in_its_lost_replacement(
    server: ScriptedServer, local_worker: LocalWorker, tenant: Tenant
) -> None:
    server.after["rename"] = [server.collect_and_hang_up()]
    job = server.add_export(**TERMS, may_read=True)
    local_worker.run(job)
    deny_and_clean_up(job)
    save_contacts(tenant.id, {"zoe": {"email": "zoe@example.org"}})
    replacement = get_lost(local_worker, replace(job))
    server.respond("rejected/c1.csv", hashlib.sha256(server.data[0]).hexdigest().encode())
    poll(replacement)
    assert (list_rejections(job), list_rejections(replacement)) == ([Binding.ATTEMPT], [Binding.ORIGINAL])

    deny_and_clean_up(replacement)

    assert not is_objection_passed_on(tenant, "zoe")
    assert is_objection_passed_on(tenant, "ann")
