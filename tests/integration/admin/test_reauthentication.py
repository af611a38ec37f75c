"""Tests that the console asks for the password only before a change, and keeps the form meanwhile."""

import pytest
from django.contrib.auth.models import Group

from exports.models import Destination, Tenant
from exports.states import Status
from tests.support.console.pages import EXPORTS, expire_reauthentication, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES, PASSWORD, SHA256
from tests.support.factories import ExportFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_only_the_decision_asks_for_the_password_and_its_form_is_kept(
    staff: RoleClient, approved_destination: Destination
) -> None:
    job = ExportFactory.create(destination=approved_destination, unknown=True)
    url = f"{EXPORTS}{job.id}/reconcile/"
    expire_reauthentication(staff)
    assert submit_form(staff, url, statement="received", sha256=SHA256.hex(), evidence_ref="Ticket 1").url == url

    prompt = submit_form(staff, f"{url}?from=email", reason="Größe & Prüfsumme").url
    staff.post(prompt, {"password": "mistyped"})
    assert reload(job).status == Status.OUTCOME_UNKNOWN

    assert "“Größe & Prüfsumme”" in text_of(staff.post(prompt, {"password": PASSWORD}, follow=True))
    assert reload(job).status == Status.COMPLETED


def test_invitation_can_be_read_but_its_link_needs_the_password(tenant: Tenant) -> None:
    administrator = sign_in_as("Export administrators", tenant)
    role = Group.objects.get(name="Export viewers")
    url = submit_form(administrator, "/admin/team/invite/", email="new@example.org", roles=role.id).url
    expire_reauthentication(administrator)

    page = text_of(administrator.get(url))
    assert ("Show the invitation link" in page, "http" in page) == (True, False)

    prompt = administrator.get(f"{url}?link")["Location"]
    assert "Copy link" in text_of(administrator.post(prompt, {"password": PASSWORD}, follow=True))


def test_forged_saved_form_is_rejected(staff: RoleClient) -> None:
    assert staff.post("/admin/tenant/", {"_sealed_form": "förged"}).status_code == 400
