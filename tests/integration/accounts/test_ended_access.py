"""Access that is removed ends at once, and giving it back revives no session."""

import pytest
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session

from exports.models import AuditEntry
from tests.support.console.pages import signed_in, submit_form, text_of
from tests.support.constants import PASSWORD
from tests.support.factories import MembershipFactory, UserFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

REMOVED = "Your account has been removed from the team"


@pytest.fixture
def vera(tenant):
    return UserFactory.create(tenants=[tenant], role="Export viewers", username="vera")


def sign_in(user, web_client):
    return web_client.post("/admin/account/login/", {"login": user.username, "password": PASSWORD})


def open_session(user):
    web_client = RoleClient()
    sign_in(user, web_client)
    assert is_signed_in(web_client)
    return web_client


def is_signed_in(web_client):
    return web_client.get("/admin/health/").status_code == 200


def save_access(administrator, member, **values):
    assert submit_form(signed_in(administrator), f"/admin/team/{member.id}/", **values).status_code == 302


def remove(administrator, member):
    assert submit_form(signed_in(administrator), f"/admin/team/{member.id}/remove/").status_code == 302


def untick_membership(administrator, member):
    save_access(administrator, member, tenants=[])


def deactivate(administrator, member):
    save_access(administrator, member, is_active="")


@pytest.mark.parametrize("end_access", [remove, untick_membership, deactivate])
def test_sessions_end_with_the_access_and_stay_ended(administrator, owner, vera, tenant, end_access):
    sessions = [open_session(vera), open_session(vera)]
    keys = [web_client.session.session_key for web_client in sessions]

    end_access(administrator, vera)

    assert not Session.objects.filter(session_key__in=keys).exists()
    save_access(owner, vera, is_active="on", tenants=[tenant.id])
    assert not any(map(is_signed_in, sessions))
    assert open_session(vera)


def test_reactivation_ends_a_session_that_had_survived(administrator, vera):
    web_client = open_session(vera)
    User.objects.filter(id=vera.id).update(is_active=False)

    save_access(administrator, vera, is_active="on")

    assert not is_signed_in(web_client)


def test_removed_user_cannot_sign_in_and_is_told_why(administrator, vera, web_client):
    remove(administrator, vera)

    refusal = sign_in(vera, web_client)

    assert (refusal.status_code, REMOVED in text_of(refusal)) == (403, True)
    assert web_client.get("/admin/").status_code == 302
    assert not AuditEntry.objects.filter(action="Signed in").exists()


def test_wrong_password_does_not_reveal_a_removal(administrator, vera, web_client):
    remove(administrator, vera)

    assert REMOVED not in text_of(web_client.post("/admin/account/login/", {"login": "vera", "password": "wrong"}))


def test_user_with_another_organization_stays_signed_in(administrator, vera):
    MembershipFactory.create(user=vera)
    web_client = open_session(vera)

    remove(administrator, vera)

    assert is_signed_in(web_client)


def test_owner_needs_no_organization(owner):
    web_client = open_session(owner)

    save_access(UserFactory.create(is_superuser=True), owner, tenants=[])

    assert is_signed_in(web_client)


def test_administrator_who_removes_herself_is_told_and_signed_out(administrator):
    web_client = signed_in(administrator)

    page = web_client.post(f"/admin/team/{administrator.id}/remove/", follow=True)

    assert REMOVED in text_of(page)
    assert web_client.get("/admin/").status_code == 302
