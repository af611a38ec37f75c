"""Tests that sign-ins and changes of credentials reach the audit log."""

import io
from typing import Any

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command

from exports.models import AuditEntry
from tests.support.console.pages import signed_in, text_of
from tests.support.constants import PASSWORD
from tests.support.roles import RoleClient, run_as
from tests.support.totp import generate_totp_code

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

NEW_PASSWORD = "another long passphrase"


def list_entries() -> list[Any]:
    return list(AuditEntry.objects.order_by("id").values_list("actor", "action", "target_name"))


def test_sign_in_and_changes_of_credentials_are_audited(owner: User) -> None:
    web_client = RoleClient()
    activate = "/admin/account/second-factor/totp/activate/"

    web_client.post("/admin/account/login/", {"login": "owen", "password": "wrong"})
    web_client.post("/admin/account/login/", {"login": "owen", "password": PASSWORD})
    web_client.post("/admin/account/reauthenticate/", {"password": PASSWORD})
    web_client.post(activate, {"code": generate_totp_code(web_client.get(activate).context["form"].secret)})
    web_client.post("/admin/account/second-factor/recovery-codes/generate/")
    web_client.post("/admin/account/second-factor/totp/deactivate/")
    passwords = {"oldpassword": PASSWORD, "password1": NEW_PASSWORD, "password2": NEW_PASSWORD}
    web_client.post("/admin/account/password/", passwords)

    assert {(actor, target) for actor, _, target in list_entries()} == {("user:owen", owner.username)}
    assert list(dict.fromkeys(action for _, action, _ in list_entries())) == [
        "Signed in",
        "Added second factor",
        "Renewed second factor",
        "Removed second factor",
        "Changed password",
    ]
    assert "From 127.0.0.1." in text_of(web_client.get("/admin/audit-log/"))
    assert web_client.post("/admin/account/logout/").status_code == 302


def test_account_commands_are_audited(owner: User, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("getpass.getpass", lambda **_: NEW_PASSWORD)

    run_as("api", call_command, "createsuperuser", "--noinput", username="root", email="r@example.com", verbosity=0)
    run_as("api", call_command, "changepassword", "root", stdout=io.StringIO())

    assert list_entries() == [
        ("command:createsuperuser", "Created owner", "root"),
        ("command:changepassword", "Changed password", "root"),
    ]
    assert "Created owner" in text_of(signed_in(owner).get("/admin/audit-log/"))
