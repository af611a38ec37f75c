"""Tests that the factories create valid data in the requested state."""

import pytest

from exports.states import FailureReason, Status
from tests.support.constants import ALIASES
from tests.support.factories import BatchState, DestinationFactory, ExportBatchFactory, ExportFactory
from tests.support.queries import get_terms, get_transitions

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]


def test_factory_creates_a_valid_export_for_every_status() -> None:
    assert [ExportFactory.create(status=status).status for status in Status] == list(Status)


def test_factory_creates_a_complete_history_for_a_failed_delivery() -> None:
    job = ExportFactory.create(failed=True, failure_reason=FailureReason.NOT_DELIVERED)

    assert job.failure_reason == FailureReason.NOT_DELIVERED
    assert get_transitions(job) == ["Claimed", "DeliveryAuthorized", "Finished"]


def test_replacement_inherits_the_delivery_key() -> None:
    original = ExportFactory.create(unknown=True)

    replacement = ExportFactory.create(original=original, running=True)

    assert replacement.replaces_job_id == original.id
    assert replacement.delivery_key == original.delivery_key


def test_factory_creates_an_approved_contract_with_the_given_terms() -> None:
    destination = DestinationFactory.create(approved=True, terms={"max_running": 7})
    destination.refresh_from_db()

    assert destination.active_contract_id is not None
    assert get_terms(destination).max_running == 7


def test_batch_factory_creates_exports_that_pass_the_audit() -> None:
    for state in set(BatchState) - {BatchState.QUEUED}:
        assert len(ExportBatchFactory.create(state=state, count=2)) == 2
