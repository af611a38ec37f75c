"""An invitation link works once and grants exactly the access that the inviter chose.

An invitation cannot grant more access than the inviter has.
"""

import os
import re
import socket
from dataclasses import replace
from typing import Any
from unittest.mock import patch

import pytest
from django.contrib.auth.models import Group, User
from django.core.mail import DNS_NAME
from django.utils import timezone

from config.dev.demo.receivers import MailServer
from config.env import Environment
from exports.models import AuditEntry, ContractDecision, Destination, Invitation, Tenant
from tests.support.console.pages import sign_in_as, signed_in, submit_form, text_of
from tests.support.constants import PASSWORD
from tests.support.contracts import propose
from tests.support.factories import TenantFactory, UserFactory
from tests.support.roles import RoleClient
from tests.support.strict_mail import StrictHandler

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


def invite(inviter: User, tenant: Tenant, role: str = "Export viewers", **fields: Any) -> Any:
    form = {"email": "vera@example.com", "roles": [Group.objects.get(name=role).id], "tenants": [tenant.id]}
    return signed_in(inviter).post("/admin/team/invite/", form | fields, follow=True)


def accept(link: str, username: str = "vera", **fields: Any) -> Any:
    return RoleClient().post(link, {"username": username, "password1": PASSWORD, "password2": PASSWORD, **fields})


def test_emailed_invitation_creates_exactly_one_account(
    administrator: User, tenant: Tenant, mail_server: MailServer
) -> None:
    invite(administrator, tenant, send_email="on")
    (mail,) = mail_server.mails
    (link,) = re.findall(r"http\S+", mail.get_content())
    assert "ada invited vera@example.com" in text_of(RoleClient().get(link))

    response = accept(link, email="other@example.com", is_superuser="on")

    vera = User.objects.get(username="vera")
    assert (mail["To"], vera.email, vera.is_superuser) == ("vera@example.com", "vera@example.com", False)
    assert (vera.groups.get().name, vera.memberships.get().tenant) == ("Export viewers", tenant)
    assert response.client.get("/admin/exports/exportjob/").status_code == 200
    assert accept(link, "eve").status_code == 404
    assert list(AuditEntry.objects.filter(tenant=tenant).order_by("id").values_list("actor", "action")) == [
        ("user:ada", "Invited user"),
        ("user:vera", "Accepted invitation"),
    ]


def test_used_invitation_advises_only_what_its_reader_can_do(administrator: User, tenant: Tenant) -> None:
    link = invite(administrator, tenant).context["link"]
    accept(link)

    text = text_of(RoleClient().get(link))

    assert text.endswith("If you have an account, sign in. Otherwise, ask a colleague to invite you again.")


@pytest.mark.usefixtures("mail_server")
def test_invitation_link_can_be_copied_when_mail_fails(administrator: User, tenant: Tenant, settings: Any) -> None:
    settings.MAILERS["default"]["OPTIONS"]["port"] = 1

    page = invite(administrator, tenant, send_email="on")

    assert "The email could not be sent" in text_of(page)
    assert "Connection refused" in text_of(page)
    assert accept(page.context["link"]).status_code == 302


@pytest.mark.parametrize("address", ["y\N{LATIN SMALL LETTER DOTLESS I}lmaz@example.com", "=?utf-8?q?x?=@example.com"])
def test_address_that_smtp_cannot_carry_is_named(administrator, tenant, mail_server, address):
    page = invite(administrator, tenant, email=address, send_email="on")

    assert f"The address {address} has a character that email does not allow." in text_of(page)
    assert mail_server.mails == []


def test_domain_with_sharp_s_is_not_taken_for_another(administrator, tenant, mail_server):
    invite(administrator, tenant, email="vera@straße.example", send_email="on")

    assert [mail["To"] for mail in mail_server.mails] == ["vera@xn--strae-oqa.example"]


@pytest.mark.parametrize(
    "name", ["Harbour Trust, Inc.", '"Harbour Trust, Inc."', "Exports: crm@harbour", "Müller, Söhne"]
)
def test_sender_can_have_any_name(
    administrator: User, tenant: Tenant, mail_server: MailServer, settings: Any, name: str
) -> None:
    with patch.dict(os.environ, {"MAIL_FROM": f"{name} <exports@example.org>"}, clear=True):
        settings.DEFAULT_FROM_EMAIL = Environment().mail_from

    invite(administrator, tenant, send_email="on")

    (sender,) = mail_server.mails[0]["From"].addresses
    assert (sender.display_name, sender.addr_spec) == (name.strip('"'), "exports@example.org")


@pytest.fixture
def strict_server(mail_server: MailServer, monkeypatch: pytest.MonkeyPatch) -> MailServer:
    """Make the mail server strict, and name this machine like a container."""
    mail_server.RequestHandlerClass = StrictHandler
    monkeypatch.setattr(socket, "getfqdn", lambda: "3f9c1a7b20de")
    monkeypatch.setattr(DNS_NAME, "get_fqdn", lambda: "3f9c1a7b20de")
    return mail_server


@pytest.mark.parametrize(
    ("public_url", "greeting"),
    [
        ("https://exports.example.org:8443", r"exports\.example\.org"),
        ("https://straße.example", r"xn--strae-oqa\.example"),
        ("https://192.0.2.7", r"\[192\.0\.2\.7\]"),
        ("https://[2001:db8::7]", r"\[IPv6:2001:db8::7\]"),
        ("http://localhost:8000", r"\[[\d.]+\]"),
    ],
)
def test_mail_server_is_greeted_with_the_public_host(
    administrator: User, tenant: Tenant, strict_server: Any, settings: Any, *, public_url: str, greeting: str
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, public_url=public_url)

    page = invite(administrator, tenant, send_email="on")

    assert "Sent the invitation" in text_of(page)
    assert re.fullmatch(greeting, strict_server.greeting)


@pytest.mark.usefixtures("strict_server")
@pytest.mark.parametrize(
    ("email", "host", "reply"),
    [
        ("nobody@example.com", "exports.example", "550 5.1.1 Recipient address rejected: 5.1.1 User unknown"),
        (
            "vera@example.com",
            "spam.example",
            "554 5.7.1 Blocked: https://spam.example/admin/account/link/invitation/…=",  # The line breaks at "=".
        ),
    ],
)
def test_refusal_of_the_mail_server_is_shown_and_logged_without_the_token(
    administrator: User,
    tenant: Tenant,
    settings: Any,
    caplog: pytest.LogCaptureFixture,
    *,
    email: str,
    host: str,
    reply: str,
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, public_url=f"https://{host}")

    page = text_of(invite(administrator, tenant, email=email, send_email="on"))

    assert f"The mail server answered: “{reply}”" in page
    assert "MAIL_URL" not in page
    assert [vars(record)["detail"] for record in caplog.records if record.msg == "invitation_not_sent"] == [reply]


def test_inviter_cannot_grant_more_than_their_own_access(administrator: User, tenant: Tenant) -> None:
    assert invite(administrator, tenant, "Export replacement approvers").status_code == 400
    assert invite(administrator, TenantFactory.create()).status_code == 400
    assert not Invitation.objects.exists()

    invite(administrator, tenant, is_owner="on")
    assert not Invitation.objects.get().is_owner


def test_owner_can_invite_an_owner(owner: User, tenant: Tenant) -> None:
    accept(invite(owner, tenant, "Reconciliation staff", is_owner="on").context["link"])

    assert User.objects.get(username="vera").is_superuser


def test_email_addresses_and_usernames_are_unique_ignoring_case(administrator: User, tenant: Tenant) -> None:
    assert "already has an account" in text_of(invite(administrator, tenant, email="ADA@example.com"))
    assert accept(invite(administrator, tenant).context["link"], "ADA").status_code == 400


@pytest.mark.parametrize("cause", ["expired", "revoked", "replaced", "deactivated", "demoted", "removed", "taken"])
def test_invalidated_invitation_link_returns_404(administrator: User, tenant: Tenant, cause: str) -> None:
    page = invite(administrator, tenant)
    changes: dict[str, Any] = {
        "expired": lambda: Invitation.objects.update(expires_at=timezone.now()),
        "revoked": lambda: page.client.post(page.wsgi_request.path),
        "replaced": lambda: invite(administrator, tenant),
        "deactivated": lambda: User.objects.update(is_active=False),
        "demoted": administrator.groups.clear,
        "removed": administrator.memberships.all().delete,
        "taken": lambda: User.objects.update(email="vera@example.com"),
    }

    changes[cause]()

    assert accept(page.context["link"]).status_code == 404


@pytest.mark.parametrize(
    ("cause", "explanation"),
    [
        ("deactivated", "ada can no longer grant this access"),
        ("demoted", "ada can no longer grant this access"),
        ("taken", "This address now has an account"),
    ],
)
def test_team_page_marks_an_invitation_whose_link_is_dead(
    administrator: User, tenant: Tenant, cause: str, explanation: str
) -> None:
    path = invite(administrator, tenant).wsgi_request.path
    colleague = sign_in_as("Export administrators", tenant)
    changes: dict[str, Any] = {
        "deactivated": lambda: submit_form(colleague, f"/admin/team/{administrator.id}/", is_active=""),
        "demoted": administrator.groups.clear,
        "taken": lambda: UserFactory.create(email="vera@example.com"),
    }
    assert "Link no longer works" not in text_of(colleague.get("/admin/team/"))

    changes[cause]()

    assert "vera@example.com Link no longer works" in text_of(colleague.get("/admin/team/"))
    assert explanation in text_of(colleague.get(path))


def test_only_the_inviter_sees_the_invitation_link(owner: User, administrator: User, tenant: Tenant) -> None:
    path = invite(owner, tenant, is_owner="on").wsgi_request.path
    outsider = sign_in_as("Export administrators", TenantFactory.create())

    page = signed_in(administrator).get(path)

    assert "vera@example.com" in text_of(page)
    assert b"/link/" not in page.content
    assert accept(f"/admin/account/link/invitation/{Invitation.objects.get().id}/").status_code == 404
    assert [outsider.get(path).status_code, outsider.post(path).status_code] == [404, 404]
    assert "vera@" not in text_of(outsider.get("/admin/team/"))


def test_account_has_no_email_address_if_its_invitation_link_was_copied(
    administrator: User, tenant: Tenant, mail_server: MailServer
) -> None:
    other = TenantFactory.create()
    invite(UserFactory.create(tenants=[other], role="Export administrators"), other, send_email="on")
    (emailed_link,) = re.findall(r"http\S+", mail_server.mails[0].get_content())
    copied_link = invite(administrator, tenant, send_email="on").context["link"]

    assert accept(copied_link, "impostor").status_code == 302

    assert accept(copied_link, "second").status_code == 404
    assert accept(emailed_link).status_code == 302
    assert User.objects.get(username="impostor").email == ""
    assert User.objects.get(email="vera@example.com").memberships.get().tenant == other


def test_invitation_is_kept_when_the_invitee_joins_another_tenant(
    owner: User, administrator: User, tenant: Tenant
) -> None:
    page = invite(administrator, tenant)

    accept(invite(owner, TenantFactory.create()).context["link"])

    assert "This address now has an account" in text_of(page.client.get(page.wsgi_request.path))


def test_unconfirmed_user_cannot_have_more_access_than_the_inviter(
    owner: User, administrator: User, tenant: Tenant
) -> None:
    accept(invite(administrator, tenant).context["link"])
    web_client = signed_in(owner)
    path = f"/admin/team/{User.objects.get(username='vera').id}/"
    roles = dict(Group.objects.values_list("name", "id"))
    other = TenantFactory.create()
    escalations: list[dict[str, object]] = [
        {"tenants": other.id},
        {"roles": roles["Privacy officers"]},
        {"is_owner": "on"},
    ]
    assert "Unconfirmed" in text_of(web_client.get("/admin/team/"))

    for escalation in escalations:
        assert "An owner must confirm its email address" in text_of(submit_form(web_client, path, **escalation))
    assert submit_form(web_client, path, roles=roles["Export administrators"]).status_code == 302

    assert submit_form(web_client, f"{path}email/").status_code == 302
    assert submit_form(web_client, path, tenants=other.id).status_code == 302
    assert User.objects.get(email="vera@example.com").memberships.get().tenant == other


def test_unconfirmed_user_can_be_deactivated_after_the_inviter_loses_access(
    owner: User, administrator: User, tenant: Tenant
) -> None:
    accept(invite(administrator, tenant).context["link"])
    administrator.groups.clear()

    submit_form(signed_in(owner), f"/admin/team/{User.objects.get(username='vera').id}/", is_active="")

    assert not User.objects.get(username="vera").is_active


def test_cannot_send_invitations_by_email_without_a_mail_server(administrator: User) -> None:
    assert "send_email" not in signed_in(administrator).get("/admin/team/invite/").context["form"].fields


def invite_oneself(inviter: str, username: str, tenant: Tenant) -> None:
    page = invite(User.objects.get(username=inviter), tenant, "Export administrators", email=f"{username}@example.com")
    accept(page.context["link"], username)


def approve_as(username: str, version: Any) -> Any:
    web_client = signed_in(User.objects.get(username=username))
    return web_client.post(
        f"/admin/exports/destinationcontract/{version.id}/change/", {"do": "approve", "reason": "ok"}
    )


@pytest.mark.usefixtures("administrator")
@pytest.mark.django_db(transaction=True, databases="__all__")
@pytest.mark.parametrize(("author", "approver"), [("ada", "bea"), ("bea", "ada"), ("bea", "cleo"), ("ada", "dora")])
def test_accounts_that_one_person_may_control_cannot_approve_for_each_other(
    tenant: Tenant, destination: Destination, author: str, approver: str
) -> None:
    for inviter, username in (("ada", "bea"), ("ada", "cleo"), ("bea", "dora")):
        invite_oneself(inviter, username, tenant)
    version = propose(destination, f"user:{author}")

    refused = approve_as(approver, version)

    assert refused.status_code == 409
    assert "You count as an author" in text_of(refused)
    Tenant.objects.update(allows_self_approval=True)
    assert approve_as(approver, version).status_code == 302
    assert ContractDecision.objects.get().is_self_approved


@pytest.mark.usefixtures("administrator")
@pytest.mark.django_db(transaction=True, databases="__all__")
def test_confirmed_account_can_approve_for_its_inviter(owner: User, tenant: Tenant, destination: Destination) -> None:
    invite_oneself("ada", "bea", tenant)
    signed_in(owner).post(f"/admin/team/{User.objects.get(username='bea').id}/email/", {"email": "bea@example.com"})

    assert approve_as("bea", propose(destination, "user:ada")).status_code == 302

    assert not ContractDecision.objects.get().is_self_approved
