"""What an import's page says and offers in each status."""

import re

import pytest
from django.urls import reverse
from django.utils import timezone

from exports.models import ImportStatus, Tenant
from exports.models.import_fields import Risk, RiskKind
from exports.models.imports import ACTIVE_STATUSES, PAUSED_STATUSES
from tests.support.console.pages import markup_of, text_of
from tests.support.factories import ImportFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

EXPECTED = {
    ImportStatus.MAPPING: ("The columns are not mapped yet.", ["Map columns", "Cancel import"]),
    ImportStatus.QUEUED: ("Queued", ["Cancel import"]),
    ImportStatus.RUNNING: ("1,200 rows read.", ["Cancel import"]),
    ImportStatus.WAITING: ("This is a preview.", ["Change mapping", "Cancel import", "Confirm import"]),
    ImportStatus.COMPLETED: ("Added 0 Changed 0 Unchanged 0 Deleted 0", ["View contacts"]),
    ImportStatus.UNCHANGED: ("No contact was changed.", []),
    ImportStatus.FAILED: ("No contact was changed.", ["Dismiss"]),
    ImportStatus.CANCELED: ("No contact was changed.", []),
}


def list_buttons(markup: str) -> list[str]:
    form = markup.split('id="action-form"')[1].partition("</form>")[0]
    return re.findall(r">([^<]+)</(?:a|button)>", form)


@pytest.mark.parametrize("status", ImportStatus)
def test_import_page_follows_the_status(manager: RoleClient, tenant: Tenant, status: ImportStatus) -> None:
    finished_at = None if status in {*ACTIVE_STATUSES, *PAUSED_STATUSES} else timezone.now()
    record = ImportFactory.create(
        tenant=tenant,
        source="sync",
        status=status,
        finished_at=finished_at,
        lease_expires_at=timezone.now(),
        size=100,
        rows_read=1200,
    )

    page = manager.get(reverse("admin:import", args=[record.id]))

    text, buttons = EXPECTED[status]
    assert text in text_of(page)
    assert list_buttons(markup_of(page)) == buttons


def test_import_page_escapes_its_warnings_and_offers_to_override_them(manager: RoleClient, tenant: Tenant) -> None:
    risks = [Risk(RiskKind.DELETIONS, "<b>First.", "<i>Note."), Risk(RiskKind.OLD_DATA, "Second.")]
    record = ImportFactory.create(tenant=tenant, risks=risks)

    page = manager.get(reverse("admin:import", args=[record.id]))

    assert "<b>First. <i>Note. Second. Nothing has changed yet." in text_of(page)
    assert list_buttons(markup_of(page)) == ["Import anyway", "Cancel import"]
