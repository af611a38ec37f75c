"""The records show who started an export, and which partner got which of a person's data."""

import pytest
from django.db import connection

from config.dev.partner import PartnerAccount
from exports.models import AuditEntry, Tenant
from tests.support.console.pages import sign_in_as, signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.factories import TenantFactory, UserFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, send_from_console
from tests.support.privacy import download_disclosures
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_auditor_sees_who_started_an_export(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)

    send_from_console(shop.sign_in_as("Export operators", username="olga"), shop.destination, local_worker)

    assert "olga Started export Letter shop" in text_of(shop.sign_in_as("Export auditors").get("/admin/audit-log/"))


@pytest.mark.parametrize("is_active", [True, False])
def test_global_audit_entries_require_access_to_all_tenants(tenant: Tenant, *, is_active: bool) -> None:
    auditor = sign_in_as("Export auditors", tenant)
    owner = signed_in(UserFactory.create(is_superuser=True))
    AuditEntry.objects.record("user:root", "Deactivated user", UserFactory.create())
    assert "Deactivated user" in text_of(auditor.get("/admin/audit-log/"))

    TenantFactory.create(is_active=is_active)

    assert "Deactivated user" not in text_of(auditor.get("/admin/audit-log/"))
    assert "Deactivated user" in text_of(owner.get("/admin/audit-log/"))


def test_privacy_officer_downloads_who_received_a_person(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB, filters=[{"field": "external_id", "values": ["bob"]}])
    officer = shop.sign_in_as("Privacy officers")

    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id,email\nbob,bob@example.org\n"}
    assert download_disclosures(officer, "bob") == [("Letter shop", "Delivered", "ID, Email")]
    assert download_disclosures(officer, "ann") == []


def test_disclosure_is_recorded_for_a_contact_with_a_number_above_65535(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    """Organizations share one sequence of numbers, so a later one may have no contact in a bitmap's first part."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT setval(pg_get_serial_sequence('contacts', 'id'), 200000)")
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)

    shop.export()

    disclosures = download_disclosures(shop.sign_in_as("Privacy officers"), "bob")
    assert disclosures == [("Letter shop", "Delivered", "ID, Email")]
