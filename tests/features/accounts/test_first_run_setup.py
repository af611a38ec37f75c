"""Creating the first user and tenant in an empty database."""

import logging
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import timedelta
from io import StringIO
from threading import Barrier
from typing import Any

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command
from django.db import connections
from django.urls import reverse

from config.logs import logging_config
from exports.access import GROUPS
from exports.actions import team
from exports.admin.team.authentication import SIGNED_UP_AT, SIGNUP_GRACE_SECONDS
from exports.models import AuditEntry, Tenant
from tests.support.constants import PASSWORD
from tests.support.roles import RoleClient
from tests.support.totp import generate_totp_code

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

FORM = {
    "organization": "Müller & Söhne",
    "username": "owen",
    "email": "owen@example.com",
    "password1": PASSWORD,
    "password2": PASSWORD,
}


def setup_link() -> str:
    output = StringIO()
    call_command("setup_link", stdout=output, stderr=StringIO())
    return output.getvalue().strip()


def test_setup_creates_the_first_user_and_tenant(web_client: RoleClient) -> None:
    link = setup_link()
    assert web_client.get(link).status_code == 200

    assert web_client.post(link, FORM)["Location"] == "/admin/"

    user = User.objects.get()
    tenant = Tenant.objects.get()
    assert (user.is_superuser, user.email, user.memberships.get().tenant) == (True, "owen@example.com", tenant)
    assert {group.name for group in user.groups.all()} == set(GROUPS)
    assert (tenant.slug, tenant.allows_self_approval) == ("muller-sohne", False)
    assert web_client.get("/admin/team/").status_code == 200


def test_setup_redirects_to_the_second_factor_page_if_one_is_required(web_client: RoleClient, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, second_factor=True)

    response = web_client.post(setup_link(), FORM, follow=True)

    assert response.redirect_chain[-1][0] == "/admin/account/second-factor/"


def test_new_owner_can_add_a_second_factor_without_reauthenticating(
    web_client: RoleClient,
) -> None:
    web_client.post(setup_link(), FORM)

    assert web_client.get(reverse("mfa_activate_totp")).status_code == 200
    assert "reauthenticate" in web_client.post("/admin/team/invite/")["Location"]

    session = web_client.session
    session[SIGNED_UP_AT] -= SIGNUP_GRACE_SECONDS
    session.save()
    assert "reauthenticate" in web_client.get(reverse("mfa_activate_totp"))["Location"]


def test_activating_an_authenticator_confirms_the_identity_for_the_usual_time(
    web_client: RoleClient, settings: Any
) -> None:
    activate = reverse("mfa_activate_totp")

    def is_asked() -> bool:
        return "reauthenticate" in web_client.post("/admin/team/invite/").get("Location", "")

    web_client.post(setup_link(), FORM)
    web_client.post(activate, {"code": "wrong"})
    assert is_asked()

    web_client.post(activate, {"code": generate_totp_code(web_client.get(activate).context["form"].secret)})
    assert not is_asked()

    settings.ACCOUNT_REAUTHENTICATION_TIMEOUT = 0
    assert is_asked()


def test_enabling_self_approval_during_setup_is_audited(web_client: RoleClient) -> None:
    web_client.post(setup_link(), FORM | {"allows_self_approval": "on", "organization": "株式会社"})

    entry = AuditEntry.objects.about(Tenant.objects.get(allows_self_approval=True, slug="main")).get()
    assert (entry.actor, entry.detail) == ("user:owen", "Active. Self-approval is on.")


def test_setup_link_works_only_once(web_client: RoleClient) -> None:
    link = setup_link()
    web_client.post(link, FORM)

    assert RoleClient().get(link).status_code == 404
    assert RoleClient().post(link, FORM | {"username": "eve"}).status_code == 404
    assert setup_link() == ""


def test_forged_and_expired_setup_links_are_rejected(web_client: RoleClient, monkeypatch: pytest.MonkeyPatch) -> None:
    link = setup_link()
    assert web_client.post(f"{link[:-1]}x/", FORM).status_code == 404
    monkeypatch.setattr(team, "SETUP_LINK_LIFETIME", timedelta(seconds=-1))
    expired = web_client.post(link, FORM)
    assert (expired.status_code, "setup_link" in expired.text) == (404, True)
    assert not User.objects.exists()


def test_first_run_setup_rejects_a_weak_password(web_client: RoleClient) -> None:
    assert web_client.post(setup_link(), FORM | {"password1": "short", "password2": "short"}).status_code == 400
    assert not Tenant.objects.exists()


def test_concurrent_setups_create_one_owner() -> None:
    link = setup_link()
    barrier = Barrier(2, timeout=10)

    def submit(name: str) -> int:
        barrier.wait()
        try:
            return RoleClient().post(link, FORM | {"username": name, "organization": name}).status_code
        finally:
            connections.close_all()

    with ThreadPoolExecutor(2) as pool:
        assert sorted(pool.map(submit, ["ann", "bob"])) == [302, 404]
    assert (User.objects.count(), Tenant.objects.count()) == (1, 1)


def test_logs_omit_the_setup_token(web_client: RoleClient, caplog: pytest.LogCaptureFixture) -> None:
    options = logging_config(as_json=True)["formatters"]["structured"]
    formatter = options.pop("()")(**options)
    link = setup_link()

    with caplog.at_level(logging.INFO):
        web_client.post(link, {})

    lines = "\n".join(map(formatter.format, caplog.records))
    assert "/link/setup/<token>/" in lines
    assert link[-20:-1] not in lines
