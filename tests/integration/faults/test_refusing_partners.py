"""What an attempt can meet at a partner before it publishes: a taken final name, and a refused sign-in.

A name found taken early ends the attempt from Running, one found late from Delivering. Nothing is published in either
case, and what stood there stays as it is (I8).
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
from django.db.models import F

from exports.conf import get_settings
from exports.credentials import encrypt
from exports.models import DestinationSecret, Hold
from exports.queue import holds
from exports.states import FailureReason, HoldCause, Status
from tests.support import transitions
from tests.support.factories import ExportFactory, Recipient, RecipientFactory
from tests.support.faults.scenarios import BY_NAME
from tests.support.queries import get_transitions, reload
from tests.support.recovery import recover
from tests.support.routing import run_as
from tests.support.sftp.servers import run_openssh
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.partner import PartnerAccount
    from exports.models import ExportJob
    from tests.support.sftp.partner import TestPartner

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "acknowledger"]),
    pytest.mark.usefixtures("audited"),
]

SOMEBODYS = b"somebody else's"


def assert_left_as_it_was(recipient: Recipient, job: ExportJob) -> None:
    assert recipient.list_files() == [recipient.file_path(job).name]
    assert recipient.file_path(job).read_bytes() == SOMEBODYS


def test_a_name_found_taken_while_preparing_ends_the_attempt_from_running(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    recipient.file_path(job).write_bytes(SOMEBODYS)

    local_worker.run(job)

    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.FINAL_NAME_OCCUPIED)
    assert get_transitions(job) == ["Claimed", "Failed"]
    assert reload(job).delivery_authorized_at is None
    assert_left_as_it_was(recipient, job)


def test_a_name_taken_after_the_early_look_is_found_before_anything_is_published(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("authorize.before") as stand:
        running = local_worker.start(job)
        stand.wait()
        recipient.file_path(job).write_bytes(SOMEBODYS)
        stand.resume()
        running.result()

    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.FINAL_NAME_OCCUPIED)
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "Finished"]
    assert_left_as_it_was(recipient, job)


def test_a_stop_request_recorded_before_the_early_look_still_wins_at_cutoff_2(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    with paused_at("authorize.before") as stand:
        running = local_worker.start(job)
        stand.wait()
        transitions.cancel(job)
        recipient.file_path(job).write_bytes(SOMEBODYS)
        stand.resume()
        running.result()

    assert (reload(job).status, get_transitions(job)) == (Status.STOPPED, ["Claimed", "Stopped"])
    assert_left_as_it_was(recipient, job)


def test_a_refused_sign_in_at_openssh_counts_as_no_attempt_and_the_export_is_delivered_later(
    tmp_path: Path, partner: PartnerAccount, local_worker: LocalWorker, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, max_attempts=1)
    with run_openssh(tmp_path) as server:
        recipient = at(server, partner)
        job = ExportFactory.create(destination=recipient.destination)
        keys = tmp_path / "authorized_keys"
        withdrawn = keys.rename(tmp_path / "withdrawn")

        local_worker.run(job)

        assert recover().returned == 1
        assert reload(job).status == Status.QUEUED
        assert "Authentication at 127.0.0.1 failed" in Hold.objects.get(ended_at=None).reason
        assert not visit(job)  # the partner still refuses us

        withdrawn.rename(keys)
        assert visit(job)
        local_worker.run(job)

        assert reload(job).status == Status.COMPLETED
        assert [path.name for path in server.root.iterdir()] == [recipient.file_path(job).name]


def test_twelve_exports_wait_for_a_folder_that_is_gone_and_arrive_within_a_minute_after_it_is_back(
    tmp_path: Path, partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    with run_openssh(tmp_path) as server:
        recipient = at(server, partner)
        jobs = [ExportFactory.create(destination=recipient.destination) for _ in range(12)]
        away = server.root.rename(tmp_path / "away")
        for job in jobs:
            local_worker.run(job)
        recover()
        assert {reload(job).status for job in jobs} == {Status.QUEUED}
        assert "is missing or not writable (“No such file”)" in Hold.objects.get().reason
        assert not visit(jobs[0], after_seconds=3_600)  # from now on the pauses are as long as they get

        away.rename(server.root)
        assert visit(jobs[0], after_seconds=50)
        assert run_as("worker", holds.run_once).woken
        for job in jobs:
            local_worker.run(job)

        assert {reload(job).status for job in jobs} == {Status.COMPLETED}
        assert {path.name for path in server.root.iterdir()} == {recipient.file_path(job).name for job in jobs}


def test_a_partner_that_lets_nobody_remove_files_is_found_to_work_again(
    tmp_path: Path, partner: PartnerAccount
) -> None:
    with run_openssh(tmp_path, "ForceCommand internal-sftp -P remove") as server:
        job = ExportFactory.create(destination=at(server, partner).destination)
        run_as("worker", holds.hold_destination, job.destination_id, HoldCause.UNREACHABLE, "No such file", "worker")
        assert visit(job)
        assert list(server.root.iterdir())


def at(server: TestPartner, account: PartnerAccount) -> Recipient:
    """Return a world whose partner is this server."""
    reached = server.contract.model_dump(include={"host", "port", "user", "host_keys", "folder"})
    recipient = RecipientFactory.create(account=account, terms=reached)
    DestinationSecret.objects.update(ciphertext=encrypt(server.secret, get_settings().credential_keys))
    return recipient


def visit(job: ExportJob, after_seconds: int = 60) -> bool:
    """Visit the partner as is done so much later, if it is due then; return whether its hold is over."""
    passed = timedelta(seconds=after_seconds)
    Hold.objects.update(created_at=F("created_at") - passed, until=F("until") - passed)
    BY_NAME["acknowledge"].act(job.id, "acknowledger")
    return not Hold.objects.filter(ended_at=None).exists()
