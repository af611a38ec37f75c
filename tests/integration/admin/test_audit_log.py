"""The Audit log page: completeness, tenant isolation, filters and pagination."""

import csv
import io
from datetime import timedelta
from typing import Any
from unittest.mock import patch

import pytest
from django.contrib.auth.models import Group
from django.utils import timezone

from exports.access import GROUPS
from exports.actions import team
from exports.models import AuditEntry, Destination, Hold, Tenant
from exports.queries.audit_log import Category
from exports.states import Status
from tests.support import decisions
from tests.support.console.pages import (
    EXPORTS,
    markup_of,
    sign_in_as,
    sign_in_with_all_roles,
    submit_form,
    text_of,
)
from tests.support.constants import ALIASES, PASSWORD
from tests.support.contracts import approve, propose
from tests.support.factories import (
    ApiTestClientFactory,
    DestinationFactory,
    ExportFactory,
    ScheduleFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.privacy import suppress
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

LOG = "/admin/audit-log/"


def list_actions(web_client: RoleClient, **query: Any) -> list[str]:
    return [line.what for line in web_client.get(LOG, query).context["page"].rows]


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


def test_each_entry_is_in_one_category(tenant: Tenant, web_client: RoleClient) -> None:
    admin = sign_in_with_all_roles(tenant)
    UserFactory.create(tenants=[tenant], role="Export viewers", username="vera", password=PASSWORD)
    web_client.post("/admin/account/login/", {"login": "vera", "password": PASSWORD})
    submit_form(
        admin, "/admin/team/invite/", email="eve@example.org", tenants=tenant.id, roles=Group.objects.all()[0].id
    )
    admin.post("/admin/privacy-requests/search/", {"name": "Zoë Müller"})
    suppress(tenant, external_id="C-1")
    admin.get("/admin/contacts/")
    submit_form(admin, "/admin/fields/new/", label="Tier", key="tier", type="text")

    found = {each.value: actions for each in Category if (actions := list_actions(admin, category=each.value))}

    assert found == {
        "sign_ins": ["Signed in"],
        "team": ["Invited user"],
        "privacy": ["Recorded privacy request", "Searched for a person"],
        "contact_access": ["Listed contacts"],
        "other": ["Added field"],
    }


def test_download_has_every_matching_entry_or_none(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("exports.admin.system.audit_log.PAGE_SIZE", 1)
    monkeypatch.setattr("exports.admin.system.audit_log.MAX_DOWNLOAD_ROWS", 2)
    auditor = sign_in_as("Export auditors", tenant)
    for actor, target in (("ada", tenant), ("ada", tenant), ("bob", tenant), ("ada", TenantFactory.create())):
        AuditEntry.objects.record(f"user:{actor}", "Changed organization", target, "=1+1")

    header, *rows = csv.reader(io.StringIO(auditor.get(f"{LOG}download/", {"actor": "ada"}).content.decode()))

    assert header == ["time", "organization", "actor", "action", "subject", "details", "export"]
    assert [row[1:] for row in rows] == [
        [tenant.slug, "user:ada", "Changed organization", tenant.name, "'=1+1", ""]
    ] * 2
    assert "More than 2 entries match." in text_of(auditor.get(f"{LOG}download/", follow=True))
    assert auditor.get(f"{LOG}download/", {"end": "x"})["Location"] == f"{LOG}?end=x"


def test_auditor_sees_who_has_access_but_changes_nothing(tenant: Tenant) -> None:
    auditor = sign_in_as("Export auditors", tenant)
    member = UserFactory.create(tenants=[tenant], role="Export viewers")
    client = ApiTestClientFactory.create(tenants=[tenant]).client

    assert all(name.startswith("view_") for name in GROUPS["Export auditors"])
    team.invite(UserFactory.create(is_superuser=True), "eve@example.org", team.Access([], [tenant], is_owner=False))
    assert "<td>eve@example.org</td>" in markup_of(auditor.get("/admin/team/"))
    assert auditor.get("/admin/contacts/").status_code == 403
    for url in (f"/admin/team/{member.id}/", f"/admin/exports/client/{client.id}/change/"):
        assert auditor.get(url).status_code == 200
        assert auditor.post(url, {}).status_code == 403


def test_download_limit_covers_the_entries_of_all_tables(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    auditor = sign_in_as("Export auditors", tenant)
    AuditEntry.objects.record("user:ada", "Changed organization", tenant, "")
    ExportFactory.create(destination__tenant=tenant, created_by="user:ada")

    def download() -> int:
        return auditor.get(f"{LOG}download/", {"actor": "ada"}).status_code

    monkeypatch.setattr("exports.admin.system.audit_log.MAX_DOWNLOAD_ROWS", 2)
    assert download() == 200

    monkeypatch.setattr("exports.admin.system.audit_log.MAX_DOWNLOAD_ROWS", 1)
    with patch("exports.admin.system.audit_log.read_audit_log") as read:
        assert download() == 302
    read.assert_not_called()

    # An entry may be added after the count.
    with patch("exports.admin.system.audit_log.has_more_entries", return_value=False):
        assert download() == 302
