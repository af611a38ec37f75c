"""The Audit log page: completeness, tenant isolation, filters and pagination."""

from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone

from exports.models import AuditEntry, Destination, Hold, Tenant
from exports.states import Status
from tests.support import decisions
from tests.support.console.pages import EXPORTS, sign_in_as, signed_in, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import approve, propose
from tests.support.factories import (
    ApiTestClientFactory,
    DestinationFactory,
    ExportFactory,
    ScheduleFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LOG = "/admin/audit-log/"


def list_actions(web_client: RoleClient, **query: Any) -> list[str]:
    return [line.what for line in web_client.get(LOG, query).context["page"].rows]


@pytest.mark.exhaustive
def test_audit_log_lists_the_newest_actions_first(approved_destination: Destination, operator: RoleClient) -> None:
    admin = sign_in_as("Export administrators", approved_destination.tenant, username="ada")
    approve(propose(DestinationFactory.create(tenant=approved_destination.tenant)))
    cancel(
        ExportFactory.create(destination=approved_destination, created_by="user:olga"), "client:crm", "wrong campaign"
    )
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    decisions.reconcile(job, Status.FAILED)
    submit_form(operator, f"{EXPORTS}{job.id}/dismiss/", reason="not needed")
    decisions.request_replacement(reload(job))
    submit_form(admin, f"/admin/exports/hold/pause/?destination={approved_destination.id}", reason="server move")
    submit_form(admin, f"/admin/exports/hold/{Hold.objects.get(reason='server move').id}/end/", reason="moved")
    AuditEntry.objects.record("user:ada", "Renamed partner", approved_destination)

    actions = list_actions(admin)

    assert actions[:4] == ["Renamed partner", "Ended hold", "Paused exports", "Replaced export"]
    assert {"Dismissed export", "Reconciled export", "Started export", "Approved contract"} < set(actions)
    assert f"crm (API client) Cancelled export {approved_destination.name} wrong campaign" in text_of(admin.get(LOG))
    assert list_actions(admin, actor="olga") == ["Dismissed export", "Started export"]
    assert list_actions(admin, category="holds") == ["Ended hold", "Paused exports"]
    assert list_actions(admin, end="2020-01-01") == []
    assert list_actions(sign_in_as("Export administrators", TenantFactory.create())) == []
    assert operator.get(LOG).status_code == 403


def test_global_audit_entries_require_access_to_all_tenants(tenant: Tenant) -> None:
    admin = sign_in_as("Export administrators", tenant)
    AuditEntry.objects.record("user:root", "Deactivated user", UserFactory.create())
    assert list_actions(admin) == ["Deactivated user"]

    TenantFactory.create()

    assert list_actions(admin) == []
    assert list_actions(signed_in(UserFactory.create(is_superuser=True))) == ["Deactivated user"]


def test_pagination_lists_each_audit_entry_once(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("exports.admin.system.audit_log.PAGE_SIZE", 2)
    admin = sign_in_as("Export administrators", tenant)
    for action in "abc":
        AuditEntry.objects.record("user:ada", action, tenant)

    assert list_actions(admin) == ["c", "b"]
    assert list_actions(admin, at=admin.get(LOG).context["page"].next_cursor) == ["a"]


def test_audit_log_includes_exports_from_schedules_and_api_clients(destination: Destination) -> None:
    admin = sign_in_as("Export administrators", destination.tenant)
    ExportFactory.create(destination=destination, created_by=ScheduleFactory.create(destination=destination).actor)
    ExportFactory.create(destination=destination, created_by="client:crm")

    text = text_of(admin.get(LOG, {"category": "starts"}))

    assert f"a schedule Started export {destination.name}" in text
    assert f"crm (API client) Started export {destination.name}" in text
    assert list_actions(admin, actor="crm") == ["Started export"]
    assert list_actions(admin, category="exports") == []


def test_starting_an_export_early_through_the_api_is_audited(approved_destination: Destination) -> None:
    api_client = ApiTestClientFactory.create(tenants=[approved_destination.tenant])
    body = {"destination_id": approved_destination.id, "not_before": timezone.now() + timedelta(days=1)}
    job_id = api_client.post(body).json()["id"]

    api_client.post({}, f"{job_id}/send-now/")

    admin = sign_in_as("Export administrators", approved_destination.tenant)
    assert list_actions(admin, actor=api_client.name, category="holds") == ["Started export early"]
    assert f"Started export early {approved_destination.name}" in text_of(admin.get(LOG))
