"""Tests that the factories create valid data in the requested state."""

import pytest

from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.factories import BatchState, ExportBatchFactory, ExportFactory

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]


@pytest.mark.exhaustive
def test_factory_creates_a_valid_export_for_every_status() -> None:
    assert [ExportFactory.create(status=status).status for status in Status] == list(Status)


def test_replacement_inherits_the_delivery_key() -> None:
    original = ExportFactory.create(unknown=True)

    replacement = ExportFactory.create(original=original, running=True)

    assert replacement.replaces_job_id == original.id
    assert replacement.delivery_key == original.delivery_key


@pytest.mark.exhaustive
def test_batch_factory_creates_exports_that_pass_the_audit() -> None:
    for state in set(BatchState) - {BatchState.QUEUED}:
        assert len(ExportBatchFactory.create(state=state, count=2)) == 2
