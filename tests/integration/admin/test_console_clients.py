"""API clients and their tokens: what an administrator may grant."""

import uuid
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import timedelta
from threading import Barrier
from typing import Any

import pytest
from django.contrib.auth.models import Group
from django.db import connections
from django.utils import timezone

from exports.access import APPROVERS
from exports.models import Client, ClientScope, ClientToken, Destination, Tenant
from tests.support.console.pages import fields_of, one_of, signed_in, text_of
from tests.support.factories import Caller, CallerFactory, ExportFactory, TenantFactory, UserFactory, issue_token
from tests.support.routing import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

CLIENTS = "/admin/exports/client/"


@pytest.fixture
def ada(tenant: Tenant) -> RoleClient:
    return one_of("Export administrators", tenant, username="ada")


def page_of(caller: Caller, name: str = "change") -> str:
    return f"{CLIENTS}{caller.client.id}/{name}/"


def token_on(page: Any) -> str:
    return str(page.content.decode().split('<pre class="raw id" tabindex="0">')[1].split("<")[0])


def send(browser: RoleClient, path: str, **filled: Any) -> Any:
    return browser.post(path, {**fields_of(browser.get(path)), **filled})


def test_a_client_is_created_for_a_tenant_and_its_token_is_shown_once(
    ada: RoleClient, tenant: Tenant, destination: Destination
) -> None:
    filled = {"name": "crm", "tenants": [str(tenant.id)], "scopes": ["create", "view"]}
    created = send(ada, f"{CLIENTS}add/", **filled)
    page = send(ada, created["Location"], days="30")

    token, made = token_on(page), Client.objects.get(name="crm")
    assert "no-store" in page["Cache-Control"]
    assert Caller(made, token).post({"destination_id": str(destination.id)}).status_code == 201
    kept = made.tokens.get()
    assert abs(kept.expires_at - timezone.now() - timedelta(days=30)) < timedelta(minutes=5)
    shown = ada.get(page_of(Caller(made, token)))
    assert token not in shown.content.decode()
    assert f"Issued token by ada, now {kept}, valid for 30 days." in text_of(shown)
    assert "Created API client by ada, now Active. Scopes: create, view." in text_of(shown)


def test_a_name_is_never_given_twice_and_nothing_out_of_reach(ada: RoleClient, tenant: Tenant) -> None:
    taken = CallerFactory.create(tenants=[tenant]).name
    for name, place in ((taken, tenant), ("crm", TenantFactory.create())):
        page = send(ada, f"{CLIENTS}add/", name=name, tenants=[str(place.id)], scopes=["view"])
        assert page.status_code == 400, "the form is shown again"
    assert Client.objects.count() == 1


def test_a_token_is_issued_beside_the_others_and_revoked_alone(ada: RoleClient, tenant: Tenant) -> None:
    first = CallerFactory.create(tenants=[tenant])
    second = replace(first, token=token_on(send(ada, page_of(first, "tokens/issue"), days="7")))
    assert [each.get().status_code for each in (first, second)] == [200, 200]
    revoke = page_of(first, f"tokens/{second.token[:8]}/revoke")

    assert send(ada, revoke)["Location"] == page_of(first)

    assert [each.get().status_code for each in (first, second)] == [200, 401]
    assert f"Revoked token by ada, now {second.token[:8]}…" in text_of(ada.get(page_of(first)))
    assert ada.post(revoke).status_code == 404


def test_a_double_click_issues_one_token(ada: RoleClient, tenant: Tenant) -> None:
    path = page_of(CallerFactory.create(tenants=[tenant]), "tokens/issue")
    sent = {**fields_of(ada.get(path)), "days": "7"}

    first, second = (ada.post(path, sent) for _ in range(2))

    assert (first.status_code, second.status_code, ClientToken.objects.count()) == (200, 409, 2)
    assert "One token was issued, and it cannot be shown again." in text_of(second)


def test_two_sendings_of_one_request_at_once_issue_one_token(tenant: Tenant) -> None:
    client, request_id, together = CallerFactory.create(tenants=[tenant]).client, uuid.uuid4(), Barrier(2, timeout=10)

    def send_it(_: int) -> bool:
        together.wait()
        try:
            return ClientToken.issue(client, timedelta(days=1), request_id) is None
        finally:
            connections.close_all()

    with ThreadPoolExecutor(2) as pool:
        assert sorted(pool.map(send_it, range(2))) == [False, True]


@pytest.mark.parametrize("days", ["0", "3651", "x", ""])
def test_a_token_is_good_for_a_time_somebody_will_remember(ada: RoleClient, tenant: Tenant, days: str) -> None:
    assert send(ada, page_of(CallerFactory.create(tenants=[tenant]), "tokens/issue"), days=days).status_code == 400
    assert ClientToken.objects.count() == 1


def test_giving_out_a_token_asks_who_it_is(ada: RoleClient, tenant: Tenant) -> None:
    session = ada.session
    del session["account_authentication_methods"]
    session.save()
    answer = ada.post(page_of(CallerFactory.create(tenants=[tenant]), "tokens/issue"), {"days": "7"})
    assert answer["Location"].startswith("/admin/account/reauthenticate/")


def test_what_a_client_may_do_is_changed_from_its_next_request_on(
    ada: RoleClient, tenant: Tenant, destination: Destination
) -> None:
    caller, job = CallerFactory.create(tenants=[tenant]), ExportFactory.create(destination=destination)
    wanted = {"tenants": [str(tenant.id)], "is_active": "on"}

    assert send(ada, page_of(caller), scopes=["create"], **wanted).status_code == 302
    assert caller.get(f"{job.id}/").status_code == 403
    assert send(ada, page_of(caller), scopes=["create"], **wanted | {"is_active": ""}).status_code == 302
    assert caller.get(f"{job.id}/").status_code == 401


def test_only_the_approvers_own_token_replaces_in_their_name(ada: RoleClient, destination: Destination) -> None:
    caller = CallerFactory.create(tenants=[destination.tenant], scopes=["replace"])
    ruth = UserFactory.create(tenants=[destination.tenant], role=APPROVERS, username="ruth")
    ruth.groups.add(Group.objects.get(name="Export administrators"))
    issue = page_of(caller, "tokens/issue")
    path = f"{ExportFactory.create(destination=destination, failed=True).id}/replacements/"
    questions = ("original_may_still_upload", "reconciliation_was_tried", "partner_deduplicates")
    answers = {name: {"yes": False, "source": "ticket 7"} for name in questions}
    body = {"reason": "Lost.", "answers": {**answers, "why_nevertheless": "Nothing was sent."}}

    bound = token_on(send(signed_in(ruth), issue, may_replace="on"))
    unbound = token_on(send(signed_in(ruth), issue))
    forged = token_on(send(ada, issue, approver=ruth.id, person="ruth"))

    assert "You are not a replacement approver" in text_of(send(ada, issue, may_replace="on"))
    for token in (caller.token, unbound, forged):
        assert replace(caller, token=token).post(body, path).json()["code"] == "PersonRequired"
    replacement = replace(caller, token=bound).post(body, path).json()
    assert replacement["created_by"] == "user:ruth"
    assert f"API client {caller.name}" in text_of(ada.get(f"/admin/exports/exportjob/{replacement['id']}/change/"))


def test_whoever_administers_one_of_its_tenants_takes_away_but_gives_nothing(ada: RoleClient, tenant: Tenant) -> None:
    caller = CallerFactory.create(tenants=[tenant, TenantFactory.create()])

    assert ada.get(page_of(caller)).status_code == 200
    assert ada.post(page_of(caller), {"scopes": ["view"]}).status_code == 403
    assert ada.post(page_of(caller, "tokens/issue"), {"days": "7"}).status_code == 403
    assert send(ada, page_of(caller, f"tokens/{caller.token[:8]}/revoke")).status_code == 302
    assert caller.get().status_code == 401


def test_another_clients_tokens_are_not_found(ada: RoleClient, tenant: Tenant) -> None:
    mine, theirs = CallerFactory.create(tenants=[tenant]), CallerFactory.create(tenants=[TenantFactory.create()])

    for caller in (mine, theirs):
        path = page_of(caller, f"tokens/{theirs.token[:8]}/revoke")
        assert [ada.get(path).status_code, ada.post(path).status_code] == [404, 404]
    assert theirs.get().status_code == 200


def test_the_page_shows_when_each_token_was_used_last_and_when_it_ends(ada: RoleClient, tenant: Tenant) -> None:
    caller = CallerFactory.create(tenants=[tenant], scopes=())
    issue_token(caller.client, timedelta(seconds=-60))
    page = text_of(ada.get(page_of(caller)))
    assert page.count("Never") == 2
    assert page.count("Expired") == 1

    assert caller.get().status_code == 403  # whoever has the token is seen, whatever they may do with it
    noted = caller.client.tokens.exclude(used_at=None).get().used_at
    caller.get()
    assert caller.client.tokens.exclude(used_at=None).get().used_at == noted, "noted once a minute"
    assert text_of(ada.get(page_of(caller))).count("Never") == 1


@pytest.mark.parametrize("scope", sorted(set(ClientScope.values) - {"create", "view", "cancel", "terms", "replace"}))
def test_token_gives_its_issuer_no_access_to_contacts(ada: RoleClient, tenant: Tenant, scope: str) -> None:
    privileged = CallerFactory.create(tenants=[tenant], scopes=[scope])

    assert send(ada, f"{CLIENTS}add/", name="crm", scopes=[scope]).status_code == 400
    assert send(ada, page_of(CallerFactory.create(tenants=[tenant])), scopes=[scope]).status_code == 400
    assert ada.get(page_of(privileged, "tokens/issue")).status_code == 403


@pytest.mark.parametrize(("tenant_count", "scopes"), [(2, ["view"]), (1, ["view", "create"])])
def test_additional_access_revokes_existing_tokens(tenant: Tenant, tenant_count: int, scopes: list[str]) -> None:
    tenants = [tenant, TenantFactory.create()][:tenant_count]
    administrator = one_of("Export administrators", *tenants)
    caller = CallerFactory.create(tenants=[tenant], scopes=["view"])
    assert caller.get().status_code == 200

    send(administrator, page_of(caller), tenants=[str(each.id) for each in tenants], scopes=scopes, is_active="on")

    assert caller.get().status_code == 401
