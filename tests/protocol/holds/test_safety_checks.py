"""Tests for the safety checks that can put an export on hold before its file is sent.

A user who releases the hold accepts only the problems that were shown. The file is then built again. If it
has a new or worse problem, the export goes back on hold.
"""

from datetime import UTC, datetime, timedelta

import pytest

from config.dev.partner import PartnerAccount
from exports.models import ContactStore
from tests.support.factories import ContactFactory, ExportFactory, RecipientFactory
from tests.support.safety_checks import release, run
from tests.support.worker import LocalWorker

uses_database = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])


@uses_database
def test_safety_check_compares_the_contact_count_with_the_last_delivery(
    local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=2)
    assert run(local_worker, ExportFactory.create(destination=recipient.destination)) == []
    ContactFactory.create_batch(3, tenant=recipient.tenant)

    job = ExportFactory.create(destination=recipient.destination)
    assert run(local_worker, job) == [("size_changed", 5, 2)]
    assert not recipient.file_path(job).exists()
    release(job)
    assert run(local_worker, ExportFactory.create(destination=recipient.destination)) == [("size_changed", 5, 2)], (
        "a release applies to one export"
    )
    assert run(local_worker, job) == []
    assert run(local_worker, ExportFactory.create(destination=recipient.destination)) == []


@uses_database
def test_later_export_is_held_if_more_values_become_invalid(local_worker: LocalWorker, partner: PartnerAccount) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=3)
    ContactFactory.create(tenant=recipient.tenant, phone="ask Bob")
    job = ExportFactory.create(destination=recipient.destination)
    assert run(local_worker, job) == [("invalid_values", 1, 4)]
    release(job)
    assert run(local_worker, job) == []

    ContactFactory.create(tenant=recipient.tenant)
    assert run(local_worker, ExportFactory.create(destination=recipient.destination)) == []
    ContactFactory.create(tenant=recipient.tenant, phone="none", email="n/a")
    assert run(local_worker, ExportFactory.create(destination=recipient.destination)) == [
        ("invalid_values", 1, 6),
        ("invalid_values", 2, 6),
    ]


@uses_database
def test_export_is_held_if_the_last_contact_import_is_too_old(
    local_worker: LocalWorker, partner: PartnerAccount
) -> None:
    recipient = RecipientFactory.create(account=partner, contacts=1, terms={"max_import_age_hours": 24})
    ContactStore.objects.update(imported_at=datetime.now(UTC) - timedelta(hours=30))

    assert run(local_worker, ExportFactory.create(destination=recipient.destination)) == [("stale_import", 30, 24)]
    assert recipient.list_files() == []
