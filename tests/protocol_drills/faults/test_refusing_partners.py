"""Problems on the partner's server: name conflicts, failed authentication and missing folders.

An existing file is never modified (invariant I8).
"""

from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
from django.db.models import F

from exports.choices import HoldCause
from exports.models import Hold
from exports.queue import holds
from exports.states import FailureReason, Status
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient, RecipientFactory
from tests.support.faults.scenarios import BY_NAME
from tests.support.queries import get_transitions, reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.sftp.servers import run_openssh
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.partner import PartnerAccount
    from exports.models import ExportJob
    from tests.support.sftp.partner import TestPartner

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.usefixtures("check_invariants"),
]

EXISTING_CONTENT = b"somebody else's"


def assert_existing_file_unchanged(recipient: Recipient, job: ExportJob) -> None:
    assert recipient.list_files() == [recipient.file_path(job).name]
    assert recipient.file_path(job).read_bytes() == EXISTING_CONTENT


def test_export_fails_without_sending_if_its_file_name_already_exists(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    recipient.file_path(job).write_bytes(EXISTING_CONTENT)

    local_worker.run(job)

    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.FINAL_NAME_OCCUPIED)
    assert get_transitions(job) == ["Claimed", "Failed"]
    assert reload(job).delivery_authorized_at is None
    assert_existing_file_unchanged(recipient, job)


def test_export_fails_if_a_conflicting_file_appears_just_before_authorization(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("authorize.before") as pause:
        running = local_worker.start(job)
        pause.wait()
        recipient.file_path(job).write_bytes(EXISTING_CONTENT)
        pause.resume()
        running.result()

    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.FINAL_NAME_OCCUPIED)
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "Finished"]
    assert_existing_file_unchanged(recipient, job)


def test_stop_request_takes_precedence_over_a_file_name_conflict(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("authorize.before") as pause:
        running = local_worker.start(job)
        pause.wait()
        transitions.cancel(job)
        recipient.file_path(job).write_bytes(EXISTING_CONTENT)
        pause.resume()
        running.result()

    assert (reload(job).status, get_transitions(job)) == (Status.STOPPED, ["Claimed", "Stopped"])
    assert_existing_file_unchanged(recipient, job)


def test_failed_sftp_login_does_not_count_as_an_attempt(
    tmp_path: Path, partner: PartnerAccount, local_worker: LocalWorker, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, max_attempts=1)
    with run_openssh(tmp_path) as server:
        recipient = create_recipient(server, partner)
        job = ExportFactory.create(destination=recipient.destination)
        keys = tmp_path / "authorized_keys"
        withdrawn = keys.rename(tmp_path / "withdrawn")

        local_worker.run(job)

        assert recover().returned == 1
        assert reload(job).status == Status.QUEUED
        assert "Authentication at 127.0.0.1 failed" in Hold.objects.get(ended_at=None).reason
        assert not poll(job)  # Authentication still fails.

        withdrawn.rename(keys)
        assert not poll(job)  # The next try is two minutes after the last.
        assert poll(job, after_seconds=90)
        local_worker.run(job)

        assert reload(job).status == Status.COMPLETED
        assert [path.name for path in server.root.iterdir()] == [recipient.file_path(job).name]


def test_exports_wait_until_a_missing_folder_is_restored(
    tmp_path: Path, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    with run_openssh(tmp_path) as server:
        recipient = create_recipient(server, partner)
        jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(12)]
        away = server.root.rename(tmp_path / "away")
        for job in jobs:
            local_worker.run(job)
        recover()
        assert {reload(job).status for job in jobs} == {Status.QUEUED}
        assert "is missing or not writable (“No such file”)" in Hold.objects.get().reason
        assert not poll(jobs[0], after_seconds=3_600)  # The polling interval is now at its maximum.

        away.rename(server.root)
        assert poll(jobs[0], after_seconds=50)
        assert run_as("worker", holds.run_once).woken
        for job in jobs:
            local_worker.run(job)

        assert {reload(job).status for job in jobs} == {Status.COMPLETED}
        assert {path.name for path in server.root.iterdir()} == {recipient.file_path(job).name for job in jobs}


def test_hold_ends_even_if_the_probe_file_cannot_be_deleted(tmp_path: Path, partner: PartnerAccount) -> None:
    with run_openssh(tmp_path, "ForceCommand internal-sftp -P remove") as server:
        job = ExportFactory.create(destination=create_recipient(server, partner).destination)
        run_as("worker", holds.hold_destination, job.destination_id, HoldCause.UNREACHABLE, "No such file", "worker")
        assert poll(job)
        assert list(server.root.iterdir())


def create_recipient(server: TestPartner, account: PartnerAccount) -> Recipient:
    """Create a recipient whose contract points to `server`."""
    terms = server.terms.model_dump(include={"host", "port", "user", "host_keys", "folder"})
    return RecipientFactory.create(account=account, terms=terms, contract__secret=server.secret)


def poll(job: ExportJob, after_seconds: int = 60) -> bool:
    """Simulate waiting for `after_seconds` seconds, then poll the partner's server.

    Return True if no export is on hold afterwards.
    """
    passed = timedelta(seconds=after_seconds)
    Hold.objects.update(created_at=F("created_at") - passed, retry_at=F("retry_at") - passed)
    BY_NAME["acknowledge"].act(job.id, "acknowledger")
    return not Hold.objects.filter(ended_at=None).exists()
