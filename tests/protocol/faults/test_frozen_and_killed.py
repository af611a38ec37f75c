"""Tests for recovering an export after its worker process is frozen or killed during an attempt."""

import signal
from datetime import UTC, datetime
from typing import TYPE_CHECKING

import pytest

from exports.delivery.evidence import PartnerStatement
from exports.models import Destination
from exports.states import FailureReason, Status
from reconciliation.actions import DecisionResult
from reconciliation.polling import poll_destination
from tests.support.constants import ALIASES
from tests.support.decisions import reconcile
from tests.support.factories import ExportFactory, Recipient, RecipientFactory
from tests.support.faults.child_processes import run_in_child
from tests.support.queries import get_evidence, get_transitions, reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.transitions import append_evidence, expire_lease
from tests.support.worker import LocalWorker

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.partner import PartnerAccount

pytestmark = [
    pytest.mark.usefixtures("check_invariants"),
    pytest.mark.django_db(transaction=True, databases=ALIASES),
]

TAKEN_OVER = ["Claimed", "DeliveryAuthorized", "ResolvedByRecovery"]
MARKER_MISSING = PartnerStatement(
    received=True,
    lacks_control_files=True,
    reference="ticket 1",
    observed_by="user:ann",
    observed_at=datetime(2026, 5, 3, tzinfo=UTC),
)


@pytest.mark.parametrize("point", ["acknowledge.after", "build.after", "authorize.before"])
def test_suspended_worker_cannot_authorize_delivery_of_a_requeued_export(
    point: str, spool: Path, recipient: Recipient
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with run_in_child("deliver", job.id, f"{point}=stop") as worker:
        worker.wait_until_frozen()
        expire_lease(job)
        assert recover().requeued == 1
        worker.resume_and_wait()

    assert (reload(job).status, get_transitions(job)) == (Status.QUEUED, ["Claimed", "RequeuedByRecovery"])
    assert (get_evidence(job), recipient.list_files(), list(spool.iterdir())) == ([], [], [])


@pytest.mark.parametrize("point", ["build.after", "delivery.after_close"])
def test_worker_can_still_deliver_between_lease_expiry_and_takeover(point: str, recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with run_in_child("deliver", job.id, f"{point}=stop") as worker:
        worker.wait_until_frozen()
        expire_lease(job)
        worker.resume_and_wait()

    assert (reload(job).status, get_transitions(job)) == (
        Status.COMPLETED,
        ["Claimed", "DeliveryAuthorized", "Finished"],
    )
    assert recipient.has_authorized_file(job)


@pytest.mark.parametrize("point", ["authorize.after", "delivery.before_write", "delivery.after_close"])
def test_suspended_worker_does_not_publish_a_failed_export(point: str, spool: Path, recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with run_in_child("deliver", job.id, f"{point}=stop") as worker:
        worker.wait_until_frozen()
        expire_lease(job)
        assert recover().not_delivered == 1
        worker.resume_and_wait()

    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.NOT_DELIVERED)
    assert get_transitions(job) == TAKEN_OVER
    *_, refusal, clean_up = get_evidence(job)
    assert '"not_owner"' in refusal
    assert '"cleaned_up"' in clean_up
    assert (recipient.list_files(), list(spool.iterdir())) == ([], [])


def test_reconciling_a_late_delivery_requires_no_justification(
    recipient: Recipient,
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with run_in_child("deliver", job.id, "delivery.before_publish=stop") as worker:
        worker.wait_until_frozen()
        expire_lease(job)
        assert recover().outcome_unknown == 1
        worker.resume_and_wait()

    assert get_transitions(job) == TAKEN_OVER
    assert recipient.has_authorized_file(job)
    assert reconcile(reload(job), justification="") is DecisionResult.RECORDED  # No justification is needed.


@pytest.mark.parametrize("point", ["delivery.after_publish", "finished.before"])
def test_recovery_completes_the_export_if_its_file_was_already_published(point: str, recipient: Recipient) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with run_in_child("deliver", job.id, f"{point}=stop") as worker:
        worker.wait_until_frozen()
        expire_lease(job)
        assert recover().completed == 1
        worker.resume_and_wait()

    assert (reload(job).status, get_transitions(job)) == (Status.COMPLETED, TAKEN_OVER)
    assert '"published"' in "".join(get_evidence(job))
    assert recipient.list_files() == [recipient.file_path(job).name]


def test_resumed_worker_does_not_publish_a_replaced_export(recipient: Recipient, local_worker: LocalWorker) -> None:
    """A suspended worker must not deliver a duplicate, even if the file name is free again.

    While the worker is suspended, a replacement export is delivered. The partner downloads and removes the
    replacement's file. The worker then resumes and finds the name free, but still must not publish its own file.
    """
    original = ExportFactory.create(destination=recipient.destination)
    with run_in_child("deliver", original.id, "delivery.before_publish=stop") as worker:
        worker.wait_until_frozen()
        expire_lease(original)
        assert recover().outcome_unknown == 1
        replacement = ExportFactory.create(original=original)
        local_worker.run(replacement)
        assert reload(replacement).status == Status.COMPLETED
        recipient.file_path(replacement).unlink()
        worker.resume_and_wait()

    assert recipient.list_files() == []
    assert reload(original).status == Status.OUTCOME_UNKNOWN


@pytest.mark.parametrize(("publishing", "content"), [("rename", "checksum"), ("direct", "empty")])
def test_polling_uploads_a_missing_marker_file_exactly_once(
    partner: PartnerAccount, publishing: str, content: str
) -> None:
    recipient = RecipientFactory.create(
        account=partner, terms={"control_files": [{"suffix": ".done", "content": content}], "publishing": publishing}
    )
    job = ExportFactory.create(destination=recipient.destination)
    with run_in_child("deliver", job.id, "delivery.before_publish=kill:2") as worker:
        assert worker.wait() == -signal.SIGKILL
    expire_lease(job)

    assert recover().outcome_unknown == 1

    assert recover().outcome_unknown == 0
    assert get_transitions(job) == TAKEN_OVER
    assert recipient.has_authorized_file(job)
    marker = recipient.file_path(job).with_name(f"{recipient.file_path(job).name}.done")
    sent = recipient.file_path(job).stat()
    run_as("acknowledger", poll_destination, job.destination_id)
    assert not marker.exists()

    for _ in range(2):  # Repeating the statement must not deliver a second marker.
        append_evidence(reload(job), MARKER_MISSING)
        Destination.objects.update(polled_at=None)
        run_as("acknowledger", poll_destination, job.destination_id)
        assert marker.read_text().endswith(f"  {recipient.file_path(job).name}\n" if content == "checksum" else "")
        assert (marker.stat().st_size > 0) is (content == "checksum")
    assert (recipient.file_path(job).stat(), "".join(get_evidence(job)).count('"kind":"published"')) == (sent, 1)
    assert reconcile(reload(job), justification="") is DecisionResult.RECORDED
