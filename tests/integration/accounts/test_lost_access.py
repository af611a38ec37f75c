"""Tests that a request which is already running stops when its user or API client loses access."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any

import pytest
from django.contrib.auth.models import Group, User
from django.core.exceptions import PermissionDenied
from django.db import connections

from exports.actions import team
from exports.models import AuditEntry, ExportJob, Invitation, Tenant
from exports.states import Status
from tests.support.console.pages import EXPORTS, fields_of, signed_in
from tests.support.constants import ALIASES, EXPORTS_URL, PASSWORD
from tests.support.factories import ApiTestClientFactory, ExportFactory, UserFactory
from tests.support.lost_access import (
    CLIENT_CHANGES,
    USER_CHANGES,
    api_refuses_cancellation,
    console_refuses_cancellation,
    post_slowly,
)
from tests.support.queries import reload
from tests.support.roles import RoleClient, run_as
from tests.support.waiting import blocked_by, lock_team, wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

deactivate = USER_CHANGES["active"]


@pytest.mark.parametrize("change", USER_CHANGES)
def test_console_request_is_refused_if_its_user_loses_access(change: str) -> None:
    assert console_refuses_cancellation(USER_CHANGES[change])


@pytest.mark.parametrize("change", CLIENT_CHANGES)
def test_api_request_is_refused_if_its_client_loses_access(change: str) -> None:
    assert api_refuses_cancellation(CLIENT_CHANGES[change])


def test_request_is_served_if_its_actor_gains_access() -> None:
    assert not console_refuses_cancellation(lambda user: user.groups.set(Group.objects.all()))
    assert not api_refuses_cancellation(lambda client: client.tenants.set(Tenant.objects.all()))

    assert [job.status for job in ExportJob.objects.all()] == [Status.CANCELED] * 2


def test_reconciliation_on_its_own_connection_is_refused_too() -> None:
    job = ExportFactory.create(unknown=True)
    rita = UserFactory.create(tenants=[job.tenant], role="Reconciliation staff")
    web_client = signed_in(rita)
    path = f"{EXPORTS}{job.id}/reconcile/"
    form = fields_of(web_client.get(path)) | {"resolution": "Completed", "evidence_ref": "ticket 7", "reason": "found"}

    assert post_slowly(web_client, path, form, partial(deactivate, rita)).status_code == 403

    assert reload(job).status == Status.OUTCOME_UNKNOWN


def test_replacement_is_refused_if_the_approver_of_its_token_loses_access() -> None:
    job = ExportFactory.create(failed=True)
    ruth = UserFactory.create(tenants=[job.tenant], role="Export replacement approvers")
    crm = ApiTestClientFactory.create(tenants=[job.tenant], scopes=["replace"], approver=ruth)
    path = f"{EXPORTS_URL}{job.id}/replacements/"

    response = post_slowly(RoleClient(), path, {"reason": "lost"}, partial(deactivate, ruth), headers=crm.headers)

    assert (response.status_code, ExportJob.objects.count()) == (403, 1)


@pytest.mark.parametrize(
    ("path", "form"),
    [
        ("/admin/team/{id}/recover/", {"credentials": ["password", "two-factor"]}),
        ("/admin/team/{id}/email/", {"email": "mallory@example.com"}),
        ("/admin/team/{id}/remove/", {}),
        ("/admin/exports/tenant/new/", {"name": "Mine", "slug": "mine"}),
        ("/admin/account/password/", {"oldpassword": PASSWORD, "password1": "x y z " * 4, "password2": "x y z " * 4}),
    ],
)
def test_owner_who_is_deactivated_while_waiting_for_the_lock_changes_nothing(
    owner: User, tenant: Tenant, path: str, form: dict[str, Any]
) -> None:
    mallory = UserFactory.create(tenants=[tenant], is_superuser=True)
    web_client = signed_in(mallory)

    with ThreadPoolExecutor(1) as thread:
        with lock_team() as holder:
            response = thread.submit(web_client.post, path.format(id=owner.id), form)
            wait_until(lambda: bool(blocked_by(holder)))
            deactivate(mallory)
            users = list(User.objects.order_by("id").values())
        thread.submit(connections.close_all)

    assert response.result().status_code == 403
    assert list(User.objects.order_by("id").values()) == users
    assert not AuditEntry.objects.exists()


@pytest.mark.parametrize(
    "action",
    [
        lambda user, _member, tenant: team.invite(user, "eve@example.com", team.Access([], [tenant], is_owner=True)),
        lambda user, member, tenant: team.remove_from_tenants(user, member, [tenant]),
        lambda user, member, _tenant: team.set_email(user, member, "eve@example.com"),
        lambda user, member, _tenant: team.recover_account(user, member, list(team.Credential), session_key=None),
        lambda user, _member, _tenant: team.revoke_invitation(user, Invitation.objects.get()),
    ],
)
def test_team_action_does_not_trust_the_user_that_it_is_given(
    owner: User, administrator: User, tenant: Tenant, action: Callable[[User, User, Tenant], object]
) -> None:
    team.invite(administrator, "vera@example.com", team.Access([], [tenant]))
    deactivate(owner)

    with pytest.raises(PermissionDenied):
        run_as("api", action, owner, administrator, tenant)


def test_user_can_give_up_their_own_access(administrator: User, tenant: Tenant) -> None:
    form = {"roles": [Group.objects.get(name="Export viewers").id], "tenants": [tenant.id], "is_active": "on"}

    assert signed_in(administrator).post(f"/admin/team/{administrator.id}/", form).status_code == 302

    assert administrator.groups.get().name == "Export viewers"
