"""Tests for changes and privacy requests that arrive while an export is under way, judged at the partner."""

import csv
from itertools import count
from typing import Any

import pytest
from django.db import connection

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.contacts.store import save_contacts
from exports.delivery.evidence import NotPublishedReason
from exports.files.baseline import resend_all
from exports.models import Contact, DeltaRow, Destination, ExportJob, FormerIdentifiers, PrivacyNotice
from exports.models.base import ClockTimestamp
from exports.operations.pruning import remove_expired
from exports.privacy.disclosures import find_disclosures
from exports.queries.evidence_text import failure_detail
from exports.states import FailureReason, Status
from exports.support import failpoints
from exports.transports.remote.retries import DeliveryAbortedError
from exports.transports.sftp.session import SftpSession
from reconciliation.polling import poll_destination
from tests.support.contacts import delete
from tests.support.factories import ContractDecisionFactory, ContractFactory, ExportFactory, Recipient, RecipientFactory
from tests.support.privacy import (
    collect_notices,
    deliver,
    erase,
    expire_retention_period,
    process_requests,
    suppress,
)
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker, armed, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

ID = "000003"
ADDRESS = "person3@example.org"
TERMS: dict[str, Any] = {"columns": ["email"], "notices_to": "/privacy", "keep_days": 30}


def run_until_ended(job: ExportJob, local_worker: LocalWorker) -> ExportJob:
    for _ in range(6):
        local_worker.run(job)
        if not recover().returned:
            break
    return reload(job)


def abort() -> None:
    raise DeliveryAbortedError(NotPublishedReason.NO_CONNECTION)


def read_rows(recipient: Recipient, job: ExportJob) -> list[dict[str, str]]:
    return list(csv.DictReader(recipient.file_path(job).read_text().splitlines()))


@pytest.mark.parametrize("change", ["consent withdrawn", "deleted"])
def test_file_is_rebuilt_if_a_contact_changes_before_authorization(
    partner: PartnerAccount, local_worker: LocalWorker, change: str
) -> None:
    consenting = {"field": "notes", "operator": "is_not", "values": ["no"], "include_empty": True}
    recipient = RecipientFactory.create(account=partner, terms=TERMS | {"filters": [consenting]})

    def withdraw() -> None:
        failpoints.disarm("authorize.before")
        if change == "deleted":
            delete(recipient.tenant, ID)
        else:
            save_contacts(recipient.tenant.id, {ID: {"notes": "no"}})

    with armed("authorize.before", withdraw):
        job = run_until_ended(ExportFactory.create(destination=recipient.destination), local_worker)

    assert (job.status, job.attempt_count) == (Status.COMPLETED, 2)
    assert ADDRESS not in recipient.file_path(job).read_text()
    assert recipient.list_files() == [job.expected_file_name]


def test_busy_crm_delays_an_export_by_three_rebuilds(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"columns": ["external_id", "notes"]})
    edits = count(1)

    with armed("build.after", lambda: save_contacts(recipient.tenant.id, {ID: {"notes": f"edit {next(edits)}"}})):
        job = run_until_ended(ExportFactory.create(destination=recipient.destination), local_worker)

    assert job.attempt_count == 4
    assert {"external_id": ID, "notes": "edit 3"} in read_rows(recipient, job)


@pytest.mark.usefixtures("check_invariants")
@pytest.mark.parametrize("record", [suppress, erase])
@pytest.mark.parametrize("point", ["authorize.after", "delivery.after_close"])
def test_privacy_request_after_authorization_stops_the_publication(
    partner: PartnerAccount, local_worker: LocalWorker, record: Any, point: str
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=TERMS)

    with armed(point, lambda: record(recipient.tenant, external_id=ID)):
        job = run_until_ended(ExportFactory.create(destination=recipient.destination), local_worker)

    assert (job.failure_reason, job.attempt_count) == (FailureReason.NOT_DELIVERED, 1)
    assert failure_detail(job) == "A privacy request now excludes someone in the file. The file was not delivered."
    assert recipient.list_files() == []
    assert collect_notices(recipient) == []


@pytest.mark.parametrize(("point", "arrives"), [("delivery.before_write", False), ("delivery.before_publish", True)])
def test_notice_waits_for_the_delivery_under_way(
    partner: PartnerAccount, local_worker: LocalWorker, point: str, *, arrives: bool
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=TERMS)
    earlier = deliver(recipient, local_worker)
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at(point) as pause:
        attempt = local_worker.start(job)
        pause.wait()
        request = erase(recipient.tenant, external_id=ID)
        assert collect_notices(recipient) == []
        request.refresh_from_db()
        assert request.status == "InProgress"
    attempt.result(timeout=20)

    files = [reload(job).expected_file_name] * arrives + [earlier.expected_file_name]
    (notice,) = collect_notices(recipient)
    assert (notice["identifiers"], notice["files"]) == ([{"email": ADDRESS}], files)


@pytest.mark.parametrize(
    ("may_remove", "point", "is_received"),
    [
        (False, "delivery.after_close", True),
        (True, "delivery.after_close", False),
        (False, "delivery.before_write", False),
    ],
)
def test_temporary_file_that_stays_counts_as_received(
    partner: PartnerAccount, local_worker: LocalWorker, point: str, *, may_remove: bool, is_received: bool
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=TERMS | {"may_remove": may_remove})
    with armed(point, abort):
        job = run_until_ended(ExportFactory.create(destination=recipient.destination), local_worker)
    assert job.failure_reason == FailureReason.NOT_DELIVERED
    assert any(ADDRESS in path.read_text() for path in recipient.inbox.iterdir()) == is_received
    expire_retention_period()

    erase(recipient.tenant, external_id=ID)

    assert [each["identifiers"] for each in collect_notices(recipient)] == [[{"email": ADDRESS}]] * is_received


def test_upload_of_a_lost_worker_counts_as_received_until_it_is_removed(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=TERMS)
    number = Contact.objects.get(external_id=ID).id
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("delivery.after_close") as pause:
        local_worker.start(job)
        pause.wait()
        expire_lease(job)
        assert recover().not_delivered == 1
        assert [each.may_have_arrived for each in find_disclosures(recipient.tenant.id, [number])] == [True]

        with connection.cursor() as cursor:
            cursor.execute("UPDATE export_attempt_events SET recorded_at = recorded_at - interval '2 hours'")
        Destination.objects.update(polled_at=None)
        run_as("acknowledger", poll_destination, recipient.destination.id)

        assert recipient.list_files() == []
        assert [each.may_have_arrived for each in find_disclosures(recipient.tenant.id, [number])] == [False]


def test_each_account_is_notified_only_of_what_it_received(
    partner: PartnerAccount, local_worker: LocalWorker, stack: Stack
) -> None:
    former = RecipientFactory.create(account=partner, terms=TERMS)
    ContractDecisionFactory.create(contract=former.contract)
    deliver(former, local_worker)
    save_contacts(former.tenant.id, {ID: {"email": "new@example.org"}})
    account = stack.partner.add_account("successor")
    contract = ContractFactory.create(destination=former.destination, account=account, active=True, terms=TERMS)
    current = Recipient(former.tenant, former.destination, contract, account.directory)
    (current.inbox / "privacy").mkdir()
    suppress(former.tenant, external_id="000004")
    deliver(current, local_worker)
    erase(former.tenant, external_id=ID)

    # The former account has no folder for notices yet. That must not delay the current account's notice.
    assert [each["identifiers"] for each in collect_notices(current)] == [[{"email": "new@example.org"}]]
    PrivacyNotice.objects.update(due_at=ClockTimestamp())
    named = {each["identifiers"][0]["email"] for each in collect_notices(former)}
    assert named == {ADDRESS, "person4@example.org"}


def test_notice_is_complete_when_it_appears_and_can_be_repeated(
    partner: PartnerAccount, local_worker: LocalWorker, monkeypatch: pytest.MonkeyPatch
) -> None:
    recipient = RecipientFactory.create(account=partner, terms=TERMS)
    deliver(recipient, local_worker)
    folder = recipient.inbox / "privacy"
    folder.mkdir()
    seen_while_writing: list[str] = []
    write = SftpSession.write

    def watch(*arguments: Any) -> Any:
        seen_while_writing.extend(path.name for path in folder.glob("*.json") if not path.stat().st_size)
        return write(*arguments)

    monkeypatch.setattr(SftpSession, "write", watch)
    request = suppress(recipient.tenant, external_id=ID)
    process_requests()
    request.notices.update(closed_at=None, due_at=ClockTimestamp())  # as if the worker had crashed after the rename

    assert len(collect_notices(recipient)) == 1
    assert request.notices.get().status == "Sent"
    assert seen_while_writing == []


@pytest.mark.parametrize("change", ["deleted", "new address", "never delivered"])
def test_removed_address_is_forgotten_after_the_retention_period(
    partner: PartnerAccount, local_worker: LocalWorker, change: str
) -> None:
    columns = ["email", {"format": "change", "header": "what", "value": "new/changed/gone"}]
    terms = TERMS | {"columns": columns, "only_changes": True, "key_column": "email", "max_removed_percent": 100}
    recipient = RecipientFactory.create(account=partner, terms=terms)
    kept = Contact.objects.get(external_id="000004").id
    with armed("delivery.before_write", abort if change == "never delivered" else lambda: None):
        run_until_ended(ExportFactory.create(destination=recipient.destination), local_worker)
    if change == "new address":
        save_contacts(recipient.tenant.id, {ID: {"email": "new@example.org"}})
    else:
        delete(recipient.tenant, ID)
    deliver(recipient, local_worker)
    run_as("retention", remove_expired)
    assert DeltaRow.objects.filter(key=ADDRESS).exists()

    expire_retention_period()

    assert not DeltaRow.objects.filter(key=ADDRESS).exists()
    assert ADDRESS not in str(list(FormerIdentifiers.objects.values()))
    assert any(each.may_have_arrived for each in find_disclosures(recipient.tenant.id, [kept]))
    wider = terms | {"columns": [*columns, "notes"]}
    ContractFactory.create(destination=recipient.destination, account=partner, active=True, terms=wider)
    resend_all(recipient.destination.id)
    assert ADDRESS not in recipient.file_path(deliver(recipient, local_worker)).read_text()
