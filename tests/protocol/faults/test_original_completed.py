"""Tests for an export that turns out to have been delivered while its replacement is in progress.

If the replacement's delivery is not yet authorized, the replacement fails with `OriginalDelivered` and sends
nothing. If its delivery is already authorized, the replacement continues.
"""

from typing import TYPE_CHECKING

import pytest

from exports.states import FailureReason, Status
from tests.support.constants import ALIASES
from tests.support.decisions import complete_original_of
from tests.support.factories import ExportFactory, Recipient
from tests.support.queries import get_evidence, get_transitions, reload
from tests.support.worker import LocalWorker, paused_at

if TYPE_CHECKING:
    from pathlib import Path

    from exports.models import ExportJob

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.usefixtures("check_invariants"),
]


def assert_refused_with_nothing_sent(job: ExportJob, recipient: Recipient, spool: Path) -> None:
    assert reload(job).status == Status.FAILED
    assert reload(job).failure_reason == FailureReason.ORIGINAL_DELIVERED
    assert reload(job).delivery_authorized_at is None
    assert get_transitions(job) == ["Claimed", "Failed"]
    assert get_evidence(job) == []
    assert (recipient.list_files(), list(spool.iterdir())) == ([], [])


def test_queued_replacement_export_fails_if_the_original_export_has_completed(
    recipient: Recipient, local_worker: LocalWorker, spool: Path
) -> None:
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    complete_original_of(job)

    local_worker.run(job)

    assert_refused_with_nothing_sent(job, recipient, spool)


@pytest.mark.parametrize("point", ["build.before", "build.after", "connect.after", "authorize.before"])
def test_replacement_is_not_sent_if_the_original_completes_first(
    point: str, recipient: Recipient, local_worker: LocalWorker, spool: Path
) -> None:
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    with paused_at(point) as pause:
        running = local_worker.start(job)
        pause.wait()
        complete_original_of(job)
        pause.resume()
        running.result()

    assert_refused_with_nothing_sent(job, recipient, spool)


def test_authorized_replacement_is_delivered_even_if_the_original_export_completes(
    recipient: Recipient, local_worker: LocalWorker
) -> None:
    job = ExportFactory.create(destination=recipient.destination, replacement=True)
    with paused_at("authorize.after") as pause:
        running = local_worker.start(job)
        pause.wait()
        complete_original_of(job)
        pause.resume()
        running.result()

    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "Finished"]
    assert reload(job).status == Status.COMPLETED
    assert recipient.has_authorized_file(job)
