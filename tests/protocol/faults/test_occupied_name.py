"""Tests for a replacement whose file name is taken, by the original's file or by another of the same size (I8)."""

import time
from contextlib import suppress

import pytest

from config.dev.partner import PartnerAccount
from exports.states import FailureReason, Status
from tests.support.constants import ALIASES, CONTENT
from tests.support.factories import ExportFactory, Recipient, RecipientFactory
from tests.support.faults.wire_proxy import Fault, WireProxy
from tests.support.queries import get_evidence, reload
from tests.support.recovery import recover
from tests.support.sftp.scripted import die
from tests.support.transitions import expire_lease
from tests.support.worker import LocalWorker, armed, paused_at

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=[*ALIASES, "proxied_worker"]),
    pytest.mark.usefixtures("check_invariants"),
]

SAME_SIZE = b"x" * len(CONTENT)


@pytest.mark.parametrize(
    ("may_read", "size_identifies", "content", "reason"),
    [
        pytest.param(True, False, CONTENT, FailureReason.ORIGINAL_DELIVERED, id="same hash"),
        pytest.param(True, False, SAME_SIZE, FailureReason.FINAL_NAME_OCCUPIED, id="other hash"),
        pytest.param(False, False, CONTENT, FailureReason.FINAL_NAME_OCCUPIED, id="size alone"),
        pytest.param(False, True, CONTENT, FailureReason.ORIGINAL_DELIVERED, id="size by contract"),
    ],
)
def test_replacement_takes_a_file_for_the_original_only_with_proof(
    partner: PartnerAccount,
    local_worker: LocalWorker,
    content: bytes,
    reason: FailureReason,
    *,
    may_read: bool,
    size_identifies: bool,
) -> None:
    recipient = RecipientFactory.create(
        account=partner, terms={"may_read": may_read, "size_identifies": size_identifies}
    )
    original = ExportFactory.create(destination=recipient.destination, unknown=True)
    recipient.file_path(original).write_bytes(content)
    job = ExportFactory.create(original=original)

    local_worker.run(job)

    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, reason)
    assert [file.read_bytes() for file in recipient.inbox.iterdir()] == [content]
    assert reload(original).status == Status.OUTCOME_UNKNOWN


def test_replacement_that_stalls_after_authorization_is_not_completed_by_the_original_file(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    original = ExportFactory.create(destination=recipient.destination, unknown=True)
    job = ExportFactory.create(original=original)
    with paused_at("authorize.after") as pause:
        running = local_worker.start(job)
        pause.wait()
        recipient.file_path(original).write_bytes(CONTENT)
        expire_lease(job)
        assert recover().not_delivered == 1
    running.result()

    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.NOT_DELIVERED)
    assert [file.read_bytes() for file in recipient.inbox.iterdir()] == [CONTENT]
    assert "" not in get_evidence(job)  # The refused outcome came without evidence, so it adds no record.


def test_replacement_that_found_the_original_sends_nothing_even_if_its_failure_is_not_recorded(
    recipient: Recipient,
    local_worker: LocalWorker,
    proxy: WireProxy,
    proxied_worker: str,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    original = ExportFactory.create(destination=recipient.destination, unknown=True)
    recipient.file_path(original).write_bytes(CONTENT)
    job = ExportFactory.create(original=original)
    # The outage outlasts the time for retries, and the partner collects the original meanwhile.
    monkeypatch.setattr(local_worker.worker(proxied_worker).drain, "get_retry_deadline", time.monotonic)
    lost = proxy.inject("finish_failed", Fault.DROP_REQUEST, then=recipient.file_path(original).unlink)

    local_worker.run(job, proxied_worker)

    lost.wait()
    assert (reload(job).status, recipient.list_files()) == (Status.RUNNING, [])


def test_replacement_that_found_the_original_sends_nothing_after_its_worker_has_died(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    original = ExportFactory.create(destination=recipient.destination, unknown=True)
    recipient.file_path(original).write_bytes(CONTENT)
    job = ExportFactory.create(original=original)
    with armed("failed.before", die), suppress(SystemExit):
        local_worker.run(job)
    recipient.file_path(original).unlink()  # The partner collects it.
    expire_lease(job)
    assert recover().requeued == 1

    local_worker.run(job)

    assert recipient.list_files() == []
    assert (reload(job).status, reload(job).failure_reason) == (Status.FAILED, FailureReason.ORIGINAL_DELIVERED)
