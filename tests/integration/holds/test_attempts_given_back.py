"""What is nobody's fault burns no attempt: a freeze, a file that looks wrong, a partner that cannot be reached."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from exports.contacts.store import save_contacts
from exports.models import Contact, Destination, ExportJob, Hold
from exports.models.base import ClockTimestamp
from exports.states import HoldCause, Status
from tests.support.factories import ContractFactory, ExportFactory, Recipient, RecipientFactory
from tests.support.queries import get_transitions, reload
from tests.support.recovery import recover
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.partner import PartnerAccount

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"]),
    pytest.mark.usefixtures("spool"),
]


def attempts_burnt(job: ExportJob) -> int:
    """Count attempts the way recovery's cap does: those given back are none."""
    returned = get_transitions(job).count("RequeuedByRecovery")
    return reload(job).attempt_count - returned


def load(recipient: Recipient, count: int) -> None:
    """Let the tenant have so many contacts, and no others."""
    Contact.objects.all().delete()
    save_contacts(recipient.tenant.id, {str(n): {} for n in range(count)})


def let_go_on(hold: Hold) -> None:
    Hold.objects.filter(id=hold.id).update(
        ended_at=ClockTimestamp(), ended_by="user:omar", ended_reason="the partner expects it"
    )


def test_a_freeze_during_the_build_gives_the_attempt_back_and_nothing_is_sent(
    local_worker: LocalWorker, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("build.after") as stand:
        running = local_worker.start(job)
        stand.wait()
        Hold.objects.using("api").create(cause=HoldCause.FROZEN, reason="incident", created_by="user:ada")
        stand.resume()
        running.result(30)
    recover()
    assert (reload(job).status, attempts_burnt(job), recipient.list_files()) == (Status.QUEUED, 0, [])


@pytest.mark.parametrize(
    ("contacts", "parts", "words"),
    [
        (0, {}, "No contacts are selected."),
        (3, {"max_contacts": 2}, "The file has 3 contacts; the contract allows 2."),
    ],
)
def test_a_file_that_looks_wrong_waits_for_a_person_and_goes_on_when_one_says_so(
    local_worker: LocalWorker, partner: PartnerAccount, contacts: int, parts: dict[str, int], words: str
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=contacts, terms=parts)
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    recover()
    hold = Hold.objects.get(job_id=job.id)
    assert (hold.cause, hold.reason, hold.version) == (HoldCause.GUARD, words, 1)
    assert (reload(job).status, attempts_burnt(job), recipient.list_files()) == (Status.QUEUED, 0, [])
    local_worker.run(job)
    assert reload(job).attempt_count == 1, "a held export is not claimed again"
    let_go_on(hold)
    local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_an_empty_export_goes_out_where_the_contract_sends_empty_ones(
    local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0, terms={"send_empty": True})
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_what_a_person_let_pass_is_a_file_like_the_one_they_were_told_of(
    local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=30, terms={"max_contacts": 20})
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    recover()
    let_go_on(Hold.objects.get())

    load(recipient, 0)
    local_worker.run(job)
    recover()
    emptied = Hold.objects.get(ended_at=None)
    assert (emptied.reason, recipient.list_files()) == ("No contacts are selected.", [])

    let_go_on(emptied)
    load(recipient, 300)
    local_worker.run(job)
    recover()
    grown = Hold.objects.get(ended_at=None)
    assert grown.reason == "The file has 300 contacts; the contract allows 20."

    let_go_on(grown)
    load(recipient, 301)
    local_worker.run(job)
    assert reload(job).status == Status.COMPLETED


def test_an_edit_of_the_terms_is_guarded_anew(local_worker: LocalWorker, partner: PartnerAccount) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=0)
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    recover()
    let_go_on(Hold.objects.get())
    other = Destination.objects.create(tenant=recipient.tenant, name="another")
    ContractFactory.create(destination=other, account=partner, active=True)
    changed = ExportJob.objects.db_manager("api").change_terms(
        tenant_id=recipient.tenant.id,
        job_id=job.id,
        destination_id=other.id,
        expected_version=1,
        changed_by="user:omar",
        reason=None,
    )
    assert changed == 2
    local_worker.run(job)
    assert Hold.objects.get(version=2).cause == HoldCause.GUARD


def test_a_partner_that_cannot_be_reached_holds_its_destination_and_says_what_was_seen(
    local_worker: LocalWorker, recipient: Recipient, partner: PartnerAccount
) -> None:
    terms = recipient.contract.terms
    terms["port"] = 9
    recipient.contract.terms = terms
    recipient.contract.save()
    job = ExportFactory.create(destination=recipient.destination)
    local_worker.run(job)
    recover()
    hold = Hold.objects.get()
    assert (hold.cause, hold.destination_id) == (HoldCause.UNREACHABLE, recipient.destination.id)
    assert (reload(job).status, attempts_burnt(job)) == (Status.QUEUED, 0)
    assert hold.reason.startswith(f"Connection refused by {partner.host}, port 9")
    local_worker.run(job)
    assert reload(job).attempt_count == 1, "nobody knocks again before the pause is over"


def test_the_next_export_begins_when_the_slot_it_waited_for_frees(
    local_worker: LocalWorker, partner: PartnerAccount, spool: Path
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"max_running": 1})
    first, second = (
        ExportFactory.create(destination=recipient.destination),
        ExportFactory.create(destination=recipient.destination),
    )
    with paused_at("build.after") as stand:
        running = local_worker.start(first)
        stand.wait()
        local_worker.run(second)
        assert reload(second).status == Status.QUEUED
        stand.resume()
        running.result(30)
    assert reload(second).woken_at > second.woken_at, "the end of the first attempt woke it"
    local_worker.run(second)
    assert [reload(job).status for job in (first, second)] == [Status.COMPLETED] * 2
    assert list(spool.iterdir()) == []
