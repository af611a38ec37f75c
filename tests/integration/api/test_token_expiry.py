"""Administrators are warned before a token that is in use expires, and the warning's advice works."""

import re
import secrets
from typing import Any

import pytest
from django.core import mail

from config.dev.partner import PartnerAccount
from exports.models import Client, ClientToken, FeedEvent, Tenant
from exports.support.dates import format_time
from tests.support.background import run_job
from tests.support.console.pages import find_link, read_token, sign_in_as, signed_in, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.export_series import ExportSeries
from tests.support.factories import ClientFactory, ClientTokenFactory, TenantFactory, UserFactory
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ATTENTION = "/admin/attention/"
ADMINISTRATORS = "Export administrators"


@pytest.fixture(autouse=True)
def _mail_server(settings: Any) -> None:
    settings.HAS_MAIL_SERVER = True


@pytest.fixture
def ada(tenant: Tenant) -> RoleClient:
    return sign_in_as(ADMINISTRATORS, tenant, email="ada@example.org")


def receive_emails() -> str:
    run_job("exports.report_late")
    run_job("exports.notify")
    return "\n".join(str(message.body) for message in mail.outbox)


def revoke(administrator: RoleClient, token: ClientToken) -> None:
    submit_form(administrator, f"/admin/exports/client/{token.client_id}/tokens/{token.prefix}/revoke/")


@pytest.mark.soak_except("{'days_left': 30.1}-False", "*10.1}-False", "*44.9}-True", "*31}-False")
@pytest.mark.parametrize(
    ("values", "is_reported"),
    [
        ({"days_left": 30.1}, False),
        ({"days_left": 29.9}, True),
        ({"days_valid": 30, "days_left": 10.1}, False),
        ({"days_valid": 30, "days_left": 9.9}, True),
        ({"days_left": 20, "days_idle": 44.9}, True),
        ({"days_left": 20, "days_idle": 45.1}, False),
        ({"days_valid": 60, "days_left": 19, "days_idle": 36.1}, False),
        ({"days_left": -29.9, "days_idle": 90}, True),
        ({"days_left": -30.1, "days_idle": 31}, False),
        ({"used_at": None}, False),
        ({"client__is_active": False}, False),
    ],
    ids=str,
)
def test_token_is_reported_only_if_it_is_in_use_near_its_expiry(
    ada: RoleClient, tenant: Tenant, values: dict[str, Any], *, is_reported: bool
) -> None:
    token = ClientTokenFactory.create(client__tenants=[tenant], **values)

    for text in (text_of(ada.get(ATTENTION)), receive_emails()):
        assert (str(token) in text) is is_reported
        assert (format_time(token.expires_at) in text) is is_reported


@pytest.mark.usefixtures("ada")
def test_email_names_each_token_of_a_client(tenant: Tenant) -> None:
    tokens = ClientTokenFactory.create_batch(2, client=ClientFactory.create(tenants=[tenant]))

    emails = receive_emails()

    assert [emails.count(str(token)) for token in tokens] == [1, 1]


@pytest.mark.usefixtures("ada")
def test_renaming_the_client_brings_no_second_warning(tenant: Tenant) -> None:
    ClientTokenFactory.create(client__tenants=[tenant])
    receive_emails()

    Client.objects.update(name="renamed")
    receive_emails()

    assert FeedEvent.objects.filter(kind="token.Expiring").count() == 1


def test_only_administrators_of_the_clients_active_organizations_are_warned(tenant: Tenant) -> None:
    inactive = TenantFactory.create(is_active=False)
    token = ClientTokenFactory.create(client__tenants=[tenant, inactive])
    others = [
        sign_in_as("Export auditors", tenant, email="auditor@example.org"),
        sign_in_as(ADMINISTRATORS, TenantFactory.create(), inactive, email="stranger@example.org"),
    ]

    assert receive_emails() == ""
    for other in others:
        assert str(token) not in text_of(other.get(ATTENTION))


def test_warning_outlasts_a_new_token_and_ends_with_the_revocation(ada: RoleClient, tenant: Tenant) -> None:
    token = ClientTokenFactory.create(client__tenants=[tenant])
    (link,) = re.findall(r"/admin/\S+", receive_emails())
    warning = ada.get(link, follow=True)
    assert "Issue a new token. Switch the client to the new token, and then revoke this one." in text_of(warning)

    client_page = ada.get(find_link(warning, "Open client"))
    assert read_token(submit_form(ada, find_link(client_page, "Issue a token")))
    assert str(token) in text_of(ada.get(ATTENTION))

    submit_form(ada, find_link(client_page, "Revoke"))
    assert "API token" not in text_of(ada.get(ATTENTION))


def test_email_asks_for_nothing_once_the_token_is_revoked(ada: RoleClient, tenant: Tenant) -> None:
    token = ClientTokenFactory.create(client__tenants=[tenant])
    run_job("exports.report_late")

    revoke(ada, token)

    assert "This no longer needs attention.\n" in receive_emails()


def test_advice_after_the_expiry_keeps_an_opt_out_from_the_partner(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    series = ExportSeries(
        partner, local_worker, columns=["external_id"], filters=[{"field": "notes", "values": ["subscribed"]}]
    )
    tenant = series.recipient.tenant
    import_text(tenant, "id,notes\nann,subscribed\nbob,subscribed\n")
    old_key = secrets.token_hex()
    token = ClientTokenFactory.create(
        key=old_key, days_left=-1, days_idle=2, client__tenants=[tenant], client__scopes=["write_contacts"]
    )
    administrator = sign_in_as(ADMINISTRATORS, tenant)
    owner = signed_in(UserFactory.create(username="root", is_superuser=True))

    def opt_out(key: str) -> int:
        body = {"values": {"notes": "unsubscribed"}}
        headers = {"authorization": f"Token {key}"}
        return RoleClient().patch("/api/v1/contacts/bob/", body, "application/json", headers=headers).status_code

    assert opt_out(old_key) == 401
    assert series.path(series.deliver()).read_text().split()[1:] == ["ann", "bob"]
    warning = text_of(administrator.get(ATTENTION))
    assert "Exports are not held, so they may miss opt-outs. Ask root to issue a new token." in warning
    assert "Have the client repeat the requests that were refused." in warning

    client_page = owner.get(find_link(owner.get(ATTENTION), "Open client"))
    new_key = read_token(submit_form(owner, find_link(client_page, "Issue a token")))
    revoke(administrator, token)

    assert opt_out(new_key) == 200
    assert series.path(series.deliver()).read_text().split()[1:] == ["ann"]
    assert "API token" not in text_of(administrator.get(ATTENTION))
