"""The Audit log page: completeness, tenant isolation, filters and pagination."""

from typing import Any

import pytest

from exports.models import AuditEntry, Hold, Tenant
from exports.states import Status
from tests.support import decisions, stages
from tests.support.attempts import cancel
from tests.support.console.pages import EXPORTS, fill, one_of, signed_in, text_of
from tests.support.contracts import confirm, propose
from tests.support.people import a_destination, a_person, a_tenant, an_export
from tests.support.routing import RoleClient
from tests.support.stages import Place

pytestmark = pytest.mark.django_db(transaction=True, databases=stages.ALIASES)

LOG = "/admin/audit-log/"


def list_actions(browser: RoleClient, **query: Any) -> list[str]:
    return [line.what for line in browser.get(LOG, query).context["page"].rows]


def test_audit_log_lists_actions_of_own_tenants_newest_first(place: Place, operator: RoleClient) -> None:
    admin = one_of("Export administrators", place.tenant, username="ada")
    confirm(propose(a_destination(place.tenant)))
    cancel(an_export(place.destination, created_by="user:olga"), "client:crm", "wrong campaign")
    job = decisions.unknown(place)
    decisions.reconcile(job, Status.FAILED)
    fill(operator, f"{EXPORTS}{job.id}/set_aside/", reason="not needed")
    decisions.replacement(stages.now(job.id))
    fill(admin, f"/admin/exports/hold/pause/?destination={place.destination.id}", reason="server move")
    fill(admin, f"/admin/exports/hold/{Hold.objects.get(reason='server move').id}/end/", reason="moved")
    AuditEntry.objects.record("user:ada", "Renamed partner", place.destination)

    actions = list_actions(admin)

    assert actions[:4] == ["Renamed partner", "Ended hold", "Paused exports", "Replaced export"]
    assert {"Dismissed export", "Reconciled export", "Started export", "Approved contract"} < set(actions)
    assert f"crm (API client) Cancelled export {place.destination.name} wrong campaign" in text_of(admin.get(LOG))
    assert list_actions(admin, actor="olga") == ["Dismissed export", "Started export"]
    assert list_actions(admin, category="holds") == ["Ended hold", "Paused exports"]
    assert list_actions(admin, end="2020-01-01") == []
    assert list_actions(one_of("Export administrators", a_tenant())) == []
    assert operator.get(LOG).status_code == 403


def test_entries_without_a_tenant_require_access_to_all_tenants(tenant: Tenant) -> None:
    admin = one_of("Export administrators", tenant)
    AuditEntry.objects.record("user:root", "Deactivated user", a_person())
    assert list_actions(admin) == ["Deactivated user"]

    a_tenant()

    assert list_actions(admin) == []
    assert list_actions(signed_in(a_person(is_superuser=True))) == ["Deactivated user"]


def test_pages_contain_each_line_once(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("exports.admin.system.audit_log.PAGE_SIZE", 2)
    admin = one_of("Export administrators", tenant)
    for action in "abc":
        AuditEntry.objects.record("user:ada", action, tenant)

    assert list_actions(admin) == ["c", "b"]
    assert list_actions(admin, at=admin.get(LOG).context["page"].following) == ["a"]
