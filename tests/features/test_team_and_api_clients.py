"""People join by invitation, and programs get a token. Either can then do what they were granted, and no more."""

import re

import pytest
from django.contrib.auth.models import Group

from config.dev.partner import PartnerAccount
from exports.models import Client
from tests.support.console.pages import signed_in, submit_form
from tests.support.constants import ALIASES, PASSWORD
from tests.support.factories import ApiTestClient, UserFactory
from tests.support.letter_shop import ANN_AND_BOB, LetterShop, run_queued_exports, send_from_console
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


FILES = {"contacts-1.csv": b"external_id,email\nann,ann@example.org\nbob,bob@example.org\n"}


def test_invited_operator_sends_a_file(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    owner = signed_in(UserFactory.create(tenants=[shop.tenant], is_superuser=True))
    role = Group.objects.get(name="Export operators")
    olga = RoleClient()

    invitation = {"email": "olga@example.org", "roles": [role.id], "tenants": [shop.tenant.id]}
    link = owner.post("/admin/team/invite/", invitation, follow=True).context["link"]
    olga.post(link, {"username": "olga", "password1": PASSWORD, "password2": PASSWORD})
    send_from_console(olga, shop.destination, local_worker)

    assert shop.read_files() == FILES
    assert olga.get("/admin/contacts/").status_code == 403


def test_new_api_client_sends_a_file(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)
    administrator = shop.sign_in_as("Export administrators")

    created = submit_form(
        administrator, "/admin/exports/client/add/", name="campaigns", tenants=[shop.tenant.id], scopes=["create"]
    )
    token_page = submit_form(administrator, created["Location"], days=30)
    (token,) = re.findall(r"<pre[^>]*>(\S+)</pre>", token_page.content.decode())
    campaigns = ApiTestClient(Client.objects.get(name="campaigns"), token)
    campaigns.post({"destination_id": str(shop.destination.id)})
    run_queued_exports(local_worker)

    assert shop.read_files() == FILES
    assert campaigns.get().status_code == 403
