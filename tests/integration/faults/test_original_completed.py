"""The matrix row "Correction and replacement", as a worker lives it: an original completed before cutoff 2.

The replacement ends Failed with OriginalDelivered, having sent nothing, whether it was still queued or already
building when that committed. Completed after cutoff 2, the replacement goes on under its own checks.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from exports.states import FailureReason, Status
from tests.support.factories import ExportFactory, Recipient
from tests.support.faults.replacements import complete_original_of
from tests.support.queries import get_evidence, get_transitions, reload
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from exports.models import ExportJob

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "reconciliation"]),
    pytest.mark.usefixtures("audited"),
]


def assert_refused_with_nothing_sent(job: ExportJob, recipient: Recipient, spool: Path) -> None:
    assert reload(job).status == Status.FAILED
    assert reload(job).failure_reason == FailureReason.ORIGINAL_DELIVERED
    assert reload(job).delivery_authorized_at is None
    assert get_transitions(job) == ["Claimed", "Failed"]
    assert get_evidence(job) == []
    assert (recipient.list_files(), list(spool.iterdir())) == ([], [])


def test_a_replacement_still_queued_when_its_original_is_completed_is_refused_at_cutoff_2(
    recipient: Recipient, local_worker: LocalWorker, spool: Path
) -> None:
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    complete_original_of(job)

    local_worker.run(job)

    assert_refused_with_nothing_sent(job, recipient, spool)


@pytest.mark.parametrize("point", ["build.before", "build.after", "connect.after", "authorize.before"])
def test_a_replacement_already_building_when_its_original_is_completed_is_refused_at_cutoff_2(
    point: str, recipient: Recipient, local_worker: LocalWorker, spool: Path
) -> None:
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    with paused_at(point) as stand:
        running = local_worker.start(job)
        stand.wait()
        complete_original_of(job)
        stand.resume()
        running.result()

    assert_refused_with_nothing_sent(job, recipient, spool)


def test_a_replacement_past_cutoff_2_when_its_original_is_completed_goes_on_under_its_own_checks(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    with paused_at("authorize.after") as stand:
        running = local_worker.start(job)
        stand.wait()
        complete_original_of(job)
        stand.resume()
        running.result()

    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "Finished"]
    assert reload(job).status == Status.COMPLETED
    assert recipient.has_authorized_file(job)
