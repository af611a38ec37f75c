"""Tests for the console pages that manage API clients and their tokens."""

import uuid
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import timedelta
from threading import Barrier

import pytest
from django.contrib.auth.models import Group
from django.db import connections
from django.utils import timezone

from exports.access import APPROVERS
from exports.admin.team.clients import TokenForm
from exports.models import AuditEntry, Client, ClientScope, ClientToken, Destination, Tenant
from tests.support.console.pages import fields_of, read_token, sign_in_as, signed_in, submit_form, text_of
from tests.support.factories import (
    ApiTestClient,
    ApiTestClientFactory,
    ExportFactory,
    TenantFactory,
    UserFactory,
    issue_token,
)
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

CLIENTS = "/admin/exports/client/"


@pytest.fixture
def ada(tenant: Tenant) -> RoleClient:
    return sign_in_as("Export administrators", tenant, username="ada")


def get_url(api_client: ApiTestClient, name: str = "change") -> str:
    return f"{CLIENTS}{api_client.client.id}/{name}/"


def test_new_client_token_works_and_is_shown_once(ada: RoleClient, tenant: Tenant, destination: Destination) -> None:
    values = {"name": "crm", "tenants": [str(tenant.id)], "scopes": ["create", "view"]}
    created = submit_form(ada, f"{CLIENTS}add/", **values)
    page = submit_form(ada, created["Location"], days="30")

    token = read_token(page)
    client = Client.objects.get(name="crm")
    assert "no-store" in page["Cache-Control"]
    assert ApiTestClient(client, token).post({"destination_id": str(destination.id)}).status_code == 201
    kept = client.tokens.get()
    assert abs(kept.expires_at - timezone.now() - timedelta(days=30)) < timedelta(minutes=5)
    shown = ada.get(get_url(ApiTestClient(client, token)))
    assert token not in shown.content.decode()
    assert f"Issued token by ada, now {kept}, valid for 30 days." in text_of(shown)
    assert "Created API client by ada, now Active. Scopes: create, view." in text_of(shown)


def test_api_client_form_rejects_invalid_names_and_tenants(ada: RoleClient, tenant: Tenant) -> None:
    taken = ApiTestClientFactory.create(tenants=[tenant]).name
    for name, client_tenant in ((taken, tenant), ("crm", TenantFactory.create())):
        page = submit_form(ada, f"{CLIENTS}add/", name=name, tenants=[str(client_tenant.id)], scopes=["view"])
        assert page.status_code == 400, "the form is shown again"
    assert Client.objects.count() == 1


def test_revoking_one_token_keeps_the_others_valid(ada: RoleClient, tenant: Tenant) -> None:
    first = ApiTestClientFactory.create(tenants=[tenant])
    second = replace(first, token=read_token(submit_form(ada, get_url(first, "tokens/issue"), days="7")))
    assert [each.get().status_code for each in (first, second)] == [200, 200]
    revoke = get_url(first, f"tokens/{second.token[:8]}/revoke")

    assert submit_form(ada, revoke)["Location"] == get_url(first)

    assert [each.get().status_code for each in (first, second)] == [200, 401]
    assert f"Revoked token by ada, now {second.token[:8]}…" in text_of(ada.get(get_url(first)))
    assert ada.post(revoke).status_code == 404


def test_submitting_the_token_form_twice_issues_one_token(ada: RoleClient, tenant: Tenant) -> None:
    path = get_url(ApiTestClientFactory.create(tenants=[tenant]), "tokens/issue")
    sent = {**fields_of(ada.get(path)), "days": "7"}

    first, second = (ada.post(path, sent) for _ in range(2))

    assert (first.status_code, second.status_code, ClientToken.objects.count()) == (200, 409, 2)
    assert "One token was issued, and it cannot be shown again." in text_of(second)


def test_concurrent_identical_requests_issue_one_token(tenant: Tenant) -> None:
    client = ApiTestClientFactory.create(tenants=[tenant]).client
    request_id = uuid.uuid4()
    barrier = Barrier(2, timeout=10)

    def issue(_: int) -> bool:
        barrier.wait()
        try:
            return ClientToken.issue(client, timedelta(days=1), request_id) is None
        finally:
            connections.close_all()

    with ThreadPoolExecutor(2) as pool:
        assert sorted(pool.map(issue, range(2))) == [False, True]


@pytest.mark.parametrize("days", ["0", "3651", "x", ""])
def test_invalid_token_lifetime_is_rejected(ada: RoleClient, tenant: Tenant, days: str) -> None:
    assert (
        submit_form(ada, get_url(ApiTestClientFactory.create(tenants=[tenant]), "tokens/issue"), days=days).status_code
        == 400
    )
    assert ClientToken.objects.count() == 1


def test_issuing_a_token_requires_reauthentication(ada: RoleClient, tenant: Tenant) -> None:
    session = ada.session
    del session["account_authentication_methods"]
    session.save()
    response = ada.post(get_url(ApiTestClientFactory.create(tenants=[tenant]), "tokens/issue"), {"days": "7"})
    assert response["Location"].startswith("/admin/account/reauthenticate/")


def test_api_client_changes_apply_to_the_next_request(
    ada: RoleClient, tenant: Tenant, destination: Destination
) -> None:
    api_client = ApiTestClientFactory.create(tenants=[tenant])
    job = ExportFactory.create(destination=destination)
    wanted = {"tenants": [str(tenant.id)], "is_active": "on"}

    assert submit_form(ada, get_url(api_client), scopes=["create"], **wanted).status_code == 302
    assert api_client.get(f"{job.id}/").status_code == 403
    assert submit_form(ada, get_url(api_client), scopes=["create"], **wanted | {"is_active": ""}).status_code == 302
    assert api_client.get(f"{job.id}/").status_code == 401


def test_api_requires_an_approver_token_to_replace_an_export(ada: RoleClient, destination: Destination) -> None:
    api_client = ApiTestClientFactory.create(tenants=[destination.tenant], scopes=["replace"])
    ruth = UserFactory.create(tenants=[destination.tenant], role=APPROVERS, username="ruth")
    ruth.groups.add(Group.objects.get(name="Export administrators"))
    issue = get_url(api_client, "tokens/issue")
    path = f"{ExportFactory.create(destination=destination, failed=True).id}/replacements/"
    questions = ("original_may_still_upload", "reconciliation_was_tried", "partner_deduplicates")
    answers = {name: {"yes": False, "source": "ticket 7"} for name in questions}
    body = {"reason": "Lost.", "answers": {**answers, "why_nevertheless": "Nothing was sent."}}

    bound = read_token(submit_form(signed_in(ruth), issue, may_replace="on"))
    unbound = read_token(submit_form(signed_in(ruth), issue))
    forged = read_token(submit_form(ada, issue, approver=ruth.id, person="ruth"))

    assert "You are not a replacement approver" in text_of(submit_form(ada, issue, may_replace="on"))
    for token in (api_client.token, unbound, forged):
        assert replace(api_client, token=token).post(body, path).json()["code"] == "PersonRequired"
    replacement = replace(api_client, token=bound).post(body, path).json()
    assert replacement["created_by"] == "user:ruth"
    assert f"API client {api_client.name}" in text_of(ada.get(f"/admin/exports/exportjob/{replacement['id']}/change/"))


def test_administrator_has_limited_control_of_a_multi_tenant_api_client(ada: RoleClient, tenant: Tenant) -> None:
    other = TenantFactory.create()
    api_client = ApiTestClientFactory.create(tenants=[tenant, other])
    for action, where in (("Changed here", tenant), ("Changed elsewhere", other)):
        AuditEntry.objects.record("user:eve", action, api_client.client, tenant_id=where.id)

    text = text_of(ada.get(get_url(api_client)))
    assert ["Changed here" in text, "Changed elsewhere" in text, other.name in text] == [True, False, False]
    assert ada.post(get_url(api_client), {"scopes": ["view"]}).status_code == 403
    assert ada.post(get_url(api_client, "tokens/issue"), {"days": "7"}).status_code == 403
    assert submit_form(ada, get_url(api_client, f"tokens/{api_client.token[:8]}/revoke")).status_code == 302
    assert api_client.get().status_code == 401


def test_user_cannot_revoke_an_api_token_from_another_tenant(ada: RoleClient, tenant: Tenant) -> None:
    mine = ApiTestClientFactory.create(tenants=[tenant])
    theirs = ApiTestClientFactory.create(tenants=[TenantFactory.create()])

    for api_client in (mine, theirs):
        path = get_url(api_client, f"tokens/{theirs.token[:8]}/revoke")
        assert [ada.get(path).status_code, ada.post(path).status_code] == [404, 404]
    assert theirs.get().status_code == 200


def test_client_page_shows_token_usage_and_expiry(ada: RoleClient, tenant: Tenant) -> None:
    api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=())
    issue_token(api_client.client, timedelta(seconds=-60))
    page = text_of(ada.get(get_url(api_client)))
    assert page.count("Never") == 2
    assert page.count("Expired") == 1

    assert api_client.get().status_code == 403  # a denied request also counts as use
    used_at = api_client.client.tokens.exclude(used_at=None).get().used_at
    api_client.get()
    assert api_client.client.tokens.exclude(used_at=None).get().used_at == used_at, (
        "use is recorded at most once a minute"
    )
    assert text_of(ada.get(get_url(api_client))).count("Never") == 1


@pytest.mark.parametrize(
    "scope", sorted(set(ClientScope.values) - {"create", "view", "cancel", "terms", "replace", "partners"})
)
def test_user_without_contact_access_cannot_grant_it_to_api_clients(
    ada: RoleClient, tenant: Tenant, scope: str
) -> None:
    privileged = ApiTestClientFactory.create(tenants=[tenant], scopes=[scope])

    assert submit_form(ada, f"{CLIENTS}add/", name="crm", scopes=[scope]).status_code == 400
    assert submit_form(ada, get_url(ApiTestClientFactory.create(tenants=[tenant])), scopes=[scope]).status_code == 400
    assert ada.get(get_url(privileged, "tokens/issue")).status_code == 403


@pytest.mark.parametrize(("tenant_count", "scopes"), [(2, ["view"]), (1, ["view", "create"])])
def test_granting_an_api_client_more_access_revokes_its_tokens(
    tenant: Tenant, tenant_count: int, scopes: list[str]
) -> None:
    tenants = [tenant, TenantFactory.create()][:tenant_count]
    administrator = sign_in_as("Export administrators", *tenants)
    api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=["view"])
    assert api_client.get().status_code == 200

    submit_form(
        administrator, get_url(api_client), tenants=[str(each.id) for each in tenants], scopes=scopes, is_active="on"
    )

    assert api_client.get().status_code == 401


def test_issuing_a_token_rechecks_access_to_the_api_client(
    ada: RoleClient, tenant: Tenant, monkeypatch: pytest.MonkeyPatch
) -> None:
    api_client = ApiTestClientFactory.create(tenants=[tenant])
    other = TenantFactory.create()
    # The form is validated between the permission check and the creation of the token.
    monkeypatch.setattr(TokenForm, "clean", lambda _form: api_client.client.tenants.add(other))

    assert submit_form(ada, get_url(api_client, "tokens/issue")).status_code == 403
    assert api_client.client.tokens.count() == 1
