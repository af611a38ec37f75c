"""Factories for exports.

The factories run the same SQL statements as production, under the same database roles. Each export
therefore has a real history.
"""

import uuid
from dataclasses import dataclass, fields
from typing import Any

import factory
from factory.base import Factory
from factory.django import DjangoModelFactory

from exports.delivery.evidence import Found, Reply, StatResult
from exports.files.contact_set import PART_SIZE
from exports.files.selections import build_selection, save_selection
from exports.models import (
    AttemptProgress,
    DeltaFile,
    DeltaRow,
    Destination,
    Download,
    DuplicateClosure,
    DuplicateState,
    ExportedContacts,
    ExportJob,
    RewindScan,
    StoredFile,
)
from exports.models.base import ClockTimestamp
from exports.models.downloads import DOWNLOAD_PERIOD
from exports.states import Authorization, FailureReason, Status, WriteResult, derive_delivery_key
from reconciliation.actions import DecisionResult
from tests.support import decisions, transitions
from tests.support.constants import CONTENT, LEASE_SECONDS, SHA256
from tests.support.factories.contacts import ContactFactory
from tests.support.factories.destinations import ContractFactory, DestinationFactory
from tests.support.queries import get_export, reload


@dataclass(frozen=True)
class _Target:
    """The state that a new export should end up in."""

    status: Status = Status.QUEUED
    failure_reason: FailureReason = FailureReason.BUILD_FAILED
    rejection_reason: str = "The partner is disabled."
    lease_seconds: float = LEASE_SECONDS
    size: int = len(CONTENT)
    sha256: bytes = SHA256
    has_publish_result: bool = True
    reconciled_to: Status | None = None


class ExportFactory(Factory[ExportJob]):
    """Creates an export, which is queued unless a trait or `status` selects another state.

    Each state change uses the same database role as in production. Each role has a separate connection,
    so the test needs `django_db(transaction=True, databases=ALIASES)`.

    Args:
        original: The export to replace. The replacement inherits its destination and delivery key.
        failure_reason: The reason for a `failed` export.
        rejection_reason: The reason for a `rejected` export.
        replacement: If True, first create an export with an unknown outcome, then return its replacement.
        own_contact: If True, select one new contact, so that no other export is for the same people.
        lease_seconds: The duration of the lease that starts when the export is claimed.
        size: The file size to record when the delivery is authorized.
        sha256: The file hash to record when the delivery is authorized.
    """

    class Meta:
        model = ExportJob

    class Params:
        canceled = factory.Trait(status=Status.CANCELED)
        rejected = factory.Trait(status=Status.REJECTED)
        running = factory.Trait(status=Status.RUNNING)
        stopped = factory.Trait(status=Status.STOPPED)
        failed = factory.Trait(status=Status.FAILED)
        delivering = factory.Trait(status=Status.DELIVERING)
        completed = factory.Trait(status=Status.COMPLETED)
        # The worker recorded that the server did not respond to the rename.
        publish_timed_out = factory.Trait(status=Status.OUTCOME_UNKNOWN)
        # In these two, the evidence does not include the result of the rename.
        unknown = factory.Trait(status=Status.OUTCOME_UNKNOWN, has_publish_result=False)
        completed_without_proof = factory.Trait(status=Status.COMPLETED, has_publish_result=False)
        reconciled_to_failed = factory.Trait(unknown=True, reconciled_to=Status.FAILED)

    id = factory.LazyFunction(uuid.uuid4)
    original = None
    destination = factory.Maybe(
        "original", factory.SelfAttribute("original.destination"), factory.SubFactory(DestinationFactory, approved=True)
    )
    created_by = factory.Maybe("original", "user:ann", "client:crm")

    @classmethod
    def _create(cls, *_: Any, destination: Destination, original: ExportJob | None, **values: Any) -> ExportJob:
        if values.pop("replacement", False):
            original = cls.create(destination=destination, unknown=True)
        if values.pop("own_contact", False):
            values["selection_id"] = _select_new_contact(destination)
        target = _Target(**{field.name: values.pop(field.name) for field in fields(_Target) if field.name in values})
        job = _insert(values.pop("id"), destination, original, values)
        _advance(job, destination, target)
        if target.reconciled_to is not None:
            assert decisions.reconcile(reload(job), target.reconciled_to) is DecisionResult.RECORDED
        return reload(job)


class AttemptProgressFactory(DjangoModelFactory[AttemptProgress]):
    """Creates a progress record for the current attempt of `job`."""

    class Meta:
        model = AttemptProgress

    job = factory.SubFactory(ExportFactory, running=True)
    attempt_id = factory.SelfAttribute("job.attempt_id")


class ExportedContactsFactory(DjangoModelFactory[ExportedContacts]):
    """Records one contact (`contact_id`) as included in an export (`job`)."""

    class Meta:
        model = ExportedContacts

    class Params:
        job = factory.SubFactory(ExportFactory, completed=True)
        contact_id = 0

    attempt_id = factory.SelfAttribute("job.attempt_id")
    part = factory.LazyAttribute(lambda row: row.contact_id // PART_SIZE)
    members = factory.LazyAttribute(lambda row: (1 << row.contact_id % PART_SIZE).to_bytes(PART_SIZE // 8, "little"))


def _select_new_contact(destination: Destination) -> uuid.UUID:
    contact = ContactFactory.create(tenant=destination.tenant)
    selection = build_selection(destination.tenant_id, uuid.uuid4(), (), [str(contact.external_id)]).selection
    save_selection(selection)
    return selection.id


def _insert(
    job_id: uuid.UUID, destination: Destination, original: ExportJob | None, values: dict[str, Any]
) -> ExportJob:
    values = {"job_id": job_id, "tenant_id": destination.tenant_id, **values}
    if original is None:
        values.setdefault("delivery_key", derive_delivery_key(job_id))
        written = ExportJob.objects.db_manager("api").create_export(destination_id=destination.id, **values)
    else:
        values.setdefault("replacement_reason", "the partner never saw it")
        values.setdefault("overwrite_agreement_ref", None)
        written = ExportJob.objects.db_manager("api").create_replacement(original_job_id=original.id, **values)
    assert written is WriteResult.APPLIED
    return get_export(job_id)


def _advance(job: ExportJob, destination: Destination, target: _Target) -> None:
    if target.status is Status.CANCELED:
        transitions.cancel(job)
    elif target.status is Status.REJECTED:
        transitions.reject(job, target.rejection_reason)
    elif target.status is not Status.QUEUED:
        if destination.active_contract_id is None and not destination.contracts.exists():
            ContractFactory.create(destination=destination)
        job.attempt_id = transitions.claim(job, destination, lease_seconds=target.lease_seconds)
        _advance_running(job, destination, target)


def _advance_running(job: ExportJob, destination: Destination, target: _Target) -> None:
    if target.status is Status.STOPPED:
        transitions.cancel(job)
        transitions.stop(job)
    elif target.status is Status.FAILED and target.failure_reason is not FailureReason.NOT_DELIVERED:
        transitions.fail(job, target.failure_reason)
    elif target.status is not Status.RUNNING:
        result = transitions.authorize(job, destination, size=target.size, sha256=target.sha256)
        assert result is Authorization.AUTHORIZED
        if target.status is not Status.DELIVERING:
            _finish_delivery(reload(job), target)


def _finish_delivery(job: ExportJob, target: _Target) -> None:
    if target.status is Status.FAILED:
        transitions.finish(job, Status.FAILED, target.failure_reason)
        return
    transitions.append_evidence(job, transitions.about_to_publish(job))
    if not target.has_publish_result:
        transitions.finish(job, target.status)
    elif target.status is Status.COMPLETED:
        summary = "The file was seen in the partner's folder with the right content."
        transitions.finish(job, evidence=[transitions.published(job)], summary=summary)
    else:
        timeout = transitions.published(job, Reply.NO_RESPONSE, StatResult(found=Found.NO_RESPONSE))
        transitions.finish(job, target.status, evidence=[timeout])


class StoredFileFactory(DjangoModelFactory[StoredFile]):
    """Creates the record of a download's file, without content. For a real one, see `tests.support.downloads`."""

    class Meta:
        model = StoredFile

    job = factory.SubFactory(ExportFactory, completed=True)
    tenant = factory.SelfAttribute("job.tenant")
    expires_at = ClockTimestamp() + DOWNLOAD_PERIOD


class DownloadFactory(DjangoModelFactory[Download]):
    class Meta:
        model = Download

    id = factory.LazyFunction(uuid.uuid4)
    file = factory.SubFactory(StoredFileFactory)
    downloaded_by = factory.SelfAttribute("file.job.created_by")


class DeltaFileFactory(DjangoModelFactory[DeltaFile]):
    """Adds the current attempt of `job` to its partner's baseline, without rows."""

    class Meta:
        model = DeltaFile

    class Params:
        job = factory.SubFactory(ExportFactory, completed=True)

    job_id = factory.SelfAttribute("job.id")
    attempt_id = factory.SelfAttribute("job.attempt_id")
    destination = factory.SelfAttribute("job.destination")


class DuplicateClosureFactory(DjangoModelFactory[DuplicateClosure]):
    """Closes "Sent twice". Pass the delivered replacement as `job`."""

    class Meta:
        model = DuplicateClosure

    state = DuplicateState.ASKED
    closed_by = "user:olga"


class RemovalRowFactory(DjangoModelFactory[DeltaRow]):
    class Meta:
        model = DeltaRow

    class Params:
        file = factory.SubFactory(DeltaFileFactory)

    file_id = factory.SelfAttribute("file.id")
    position = factory.Sequence(int)
    contact_id = 0
    key = "removed"
    key_hash = 0
    is_addition = False


class RewindScanFactory(DjangoModelFactory[RewindScan]):
    """Records that the review of `rewind` has found the file of `job`."""

    class Meta:
        model = RewindScan

    class Params:
        job = factory.SubFactory(ExportFactory)

    destination = factory.SelfAttribute("job.destination")
    files = factory.LazyAttribute(lambda scan: [f"contacts-{scan.job.delivery_key}.csv"])
    finished_at = ClockTimestamp()
