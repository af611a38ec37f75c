"""Tests that the factories create valid data in the requested state."""

import pytest

from exports.models import Contact, Tenant
from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.factories import BatchState, ContactFactory, ExportBatchFactory, ExportFactory

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]


def test_factory_creates_a_valid_export_for_every_status() -> None:
    assert [ExportFactory.create(status=status).status for status in Status] == list(Status)


def test_replacement_inherits_the_delivery_key() -> None:
    original = ExportFactory.create(unknown=True)

    replacement = ExportFactory.create(original=original, running=True)

    assert replacement.replaces_job_id == original.id
    assert replacement.delivery_key == original.delivery_key


def test_batch_factory_creates_exports_that_pass_the_audit() -> None:
    for state in set(BatchState) - {BatchState.QUEUED}:
        assert len(ExportBatchFactory.create(state=state, count=2)) == 2


@pytest.mark.parametrize("_repetition", range(2))
def test_factories_count_from_zero_in_every_test(_repetition: int) -> None:
    assert str(ContactFactory.create().external_id).endswith("-0000")


def test_generated_contacts_do_not_overwrite_those_that_a_test_names(tenant: Tenant) -> None:
    for external_id in ("0", "1", "C-0", "C-1", "C-2"):
        ContactFactory.create(tenant=tenant, external_id=external_id)

    ContactFactory.create_batch(8, tenant=tenant)

    assert Contact.objects.filter(tenant=tenant).count() == 13
