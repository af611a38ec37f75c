"""A failure that would happen again leads to its cause instead of "Replace", for as long as that cause lasts."""

from typing import Any

import pytest

from exports.admin.exports.remedies import find_remedies
from exports.models import Destination, ExportJob, Selection, Tenant
from exports.queries.history import load_history
from tests.support import situations
from tests.support.constants import ALIASES
from tests.support.factories import (
    ContactFactory,
    ContactFieldFactory,
    DestinationFactory,
    ExportFactory,
    ScheduleFactory,
)
from tests.support.layouts import FIXED_WIDTH, WORKBOOK
from tests.support.queries import reload
from tests.support.roles import role

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def find_remedy(job: ExportJob) -> tuple[object, ...] | None:
    """Return its label, whether it could send a second file, and the permissions that it needs."""
    with role("api"):
        remedy = find_remedies([load_history(reload(job))]).get(job.id)
    return (remedy.label, remedy.opens_new_export, *remedy.permissions) if remedy else None


def test_missing_field_is_mended_where_it_was_chosen(tenant: Tenant, approved_destination: Destination) -> None:
    job = situations.selects_missing_field(approved_destination, failed=True)
    assert find_remedy(job) == ("Choose the contacts again", True, "add_exportjob")

    ScheduleFactory.create(destination=approved_destination, selection=Selection.objects.get())
    assert find_remedy(job) == ("Edit schedule", False, "change_schedule")

    ContactFieldFactory.create(tenant=tenant, key="gone")
    assert find_remedy(job) is None


@pytest.mark.parametrize(
    ("terms", "value"),
    [
        ({"encoding": "latin-1", "columns": ["family_name"]}, "Łukasz"),
        (FIXED_WIDTH | {"columns": [{"field": "family_name", "joined_with": ["external_id"], "width": 50}]}, "x" * 50),
        (WORKBOOK | {"columns": ["family_name"]}, "x" * 32_768),
    ],
    ids=["encoding", "width", "cell"],
)
def test_unwritable_value_matters_only_while_it_is_selected(tenant: Tenant, terms: dict[str, Any], value: str) -> None:
    partner = DestinationFactory.create(tenant=tenant, approved=True, terms=terms)
    ContactFactory.create(tenant=tenant, external_id="1", family_name=value)
    everyone = ExportFactory.create(destination=partner, failed=True)
    someone_else = ExportFactory.create(destination=partner, failed=True, own_contact=True)
    assert find_remedy(everyone) == ("Find the contacts", True, "add_exportjob", "view_contact")
    assert find_remedy(someone_else) is None

    ContactFactory.create(tenant=tenant, external_id="1", family_name="Lukasz")

    assert find_remedy(everyone) is None


def test_inactive_organization_comes_before_a_disabled_partner(approved_destination: Destination) -> None:
    job = situations.partner_disabled(approved_destination)
    Tenant.objects.update(is_active=False)

    assert find_remedy(job) == ("Open organization", False, "change_tenant")
