"""Files of objections, which record one privacy request for each row."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError

from exports.models import PrivacyRequest, Tenant
from exports.privacy.requests import lift_request
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, run_imports
from tests.support.factories import ApiTestClientFactory, TenantFactory
from tests.support.lists import CallCentre
from tests.support.privacy import collect_notices

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

OBJECTIONS = """\
ID,Email,Phone,First name,Last name,Street,Postcode
ann,,030 3333333,,,,
,mistyped,,Bob,Ost,Ring 2,10115
,stranger@example.org,,,,,
,stranger@example.org,,,,,
"""


def test_each_row_records_a_request_once_and_partners_are_notified(centre: CallCentre) -> None:
    centre.change_contract(notices_to="/privacy", check_size_change=False)
    centre.deliver()

    result = centre.run_import("objection-files/", OBJECTIONS)

    assert (result["status"], result["added"], result["unchanged"]) == ("Completed", 3, 1)
    assert result["problems"] == [{"line": 3, "message": "Ignored a value: the email address is not valid."}]
    assert centre.receive(centre.create()) == ["ann"]
    assert len(collect_notices(centre.recipient)) == 2

    lift_request(PrivacyRequest.objects.get(reference__endswith="line 2"), "user:pia", "Withdrawn")
    assert centre.receive(centre.create()) == ["ann", "cy"]
    assert centre.run_import("objection-files/", OBJECTIONS)["added"] == 1
    assert centre.receive(centre.create()) == ["ann"]


def test_file_of_objections_needs_the_privacy_scope(centre: CallCentre) -> None:
    waiting = centre.run_import("objection-files/", "email,name\nann@example.org,\n,Bob\n")
    assert (waiting["status"], waiting["unreadable"], PrivacyRequest.objects.count()) == ("Waiting", 1, 0)
    assert "An import needed confirmation" in centre.run_until_held(centre.create())[0]

    centre.api_client = ApiTestClientFactory.create(tenants=[centre.tenant], scopes=["import"])
    confirmation = {"preview_digest": waiting["preview_digest"]}
    assert centre.call("post", "objection-files/", OBJECTIONS).status_code == 403
    assert centre.call("post", f"imports/{waiting['id']}/confirmation/", confirmation).status_code == 404


def test_command_waits_if_the_file_would_exclude_many_contacts() -> None:
    tenant = TenantFactory.create(contacts=30)
    everyone = "".join(f"person{number}@example.org\n" for number in range(30))

    with pytest.raises(CommandError, match="Confirm the import"):
        import_text(tenant, everyone, command="import_objections")
    assert not PrivacyRequest.objects.exists()
    assert "30 added" in import_text(tenant, everyone, "--confirm", command="import_objections")


def test_privacy_officer_confirms_a_preview_in_the_console(tenant: Tenant) -> None:
    officer, manager = (sign_in_as(role, tenant) for role in ("Privacy officers", "Contact managers"))
    file = SimpleUploadedFile("letters.csv", b"ann@example.org\nbob@example.org\n")
    page = submit_form(officer, "/admin/imports/objections/new/", file=file)["Location"]
    run_imports()

    assert "Nothing has changed yet" in text_of(officer.get(page))
    assert manager.post(page, {"action": "confirm"}).status_code == 403
    assert not PrivacyRequest.objects.exists()
    submit_form(officer, page, action="confirm")
    run_imports()
    assert PrivacyRequest.objects.filter(tenant=tenant).count() == 2
