"""Files of objections, which record one privacy request for each row."""

from unittest.mock import patch

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError

from exports.contacts.store import save_contacts
from exports.imports.reading import aliases
from exports.models import PrivacyRequest, Tenant
from exports.privacy.requests import lift_request
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, run_imports
from tests.support.factories import ApiTestClientFactory, TenantFactory
from tests.support.lists import CallCentre, not_on
from tests.support.privacy import collect_notices, erase
from tests.support.transitions import cancel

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
    assert result["problems"] == [
        {"line": 3, "message": "Ignored a value: the email address is not valid."},
        {"line": 4, "message": "No contact was found."},
    ]
    assert centre.receive(centre.create()) == ["ann"]
    assert len(collect_notices(centre.recipient)) == 2

    lift_request(PrivacyRequest.objects.get(reference__endswith="line 2"), "user:pia", "Withdrawn")
    assert centre.receive(centre.create()) == ["ann", "cy"]
    assert centre.run_import("objection-files/", OBJECTIONS)["added"] == 1
    assert centre.receive(centre.create()) == ["ann"]


@pytest.mark.parametrize(
    "content",
    [
        "Vorname,Name,Straße,PLZ\nBob,Öst,Ring 2,10115\n",
        "Name,Surname,Street,Postcode\nBob,Öst,Ring 2,10115\n",
        "Name,First name,Street,Postcode\nBob Öst,Bob,Ring 2,10115\n",
        "email,note\nnobody@example.org,x\nBob Öst <bob@example.org>,\n",
        "name,email\nPat,nobody@example.org\nCount Bob,bob@example.org\nTotal,2\n",
        "Contact person,note\nbob@example.org,x\n",
        "ID,Caller's number\ncy,+49 30 2222222\n",
        "phone,mobile\n49302222222.0,491712345678.0\n",
        "+49 30 2222222,Account\n+49 30 9999999,Account\n",
    ],
)
def test_file_leaves_out_the_person_that_its_author_means(centre: CallCentre, content: str) -> None:
    assert centre.run_import("objection-files/", content)["status"] == "Completed"
    assert centre.receive(centre.create()) == ["ann", "cy"]


def test_shared_value_does_not_void_a_row_that_identifies_the_person(centre: CallCentre) -> None:
    staff = {f"p{number}": {"email": "none@example.org", "country": "DE"} for number in range(10)}
    save_contacts(centre.tenant.id, staff)

    result = centre.run_import("objection-files/", "external_id,email\np0,none@example.org\n")

    assert (result["status"], result["added"], len(result["problems"])) == ("Completed", 1, 1)
    assert set(centre.receive(centre.create())) == {"ann", "bob", "cy", *staff} - {"p0"}


@pytest.mark.parametrize("is_list", [False, True])
def test_failed_addition_holds_exports_until_the_same_file_is_repeated(centre: CallCentre, *, is_list: bool) -> None:
    path = "objection-files/"
    if is_list:
        path = centre.add_list("Register", "phone", "+49 30 9999999\n") + "imports/"
        centre.change_contract(filters=[{"field": "country", "values": ["DE"]}, not_on("Register")])
    monday, tuesday = "phone\n+49 30 1111111\n", "phone\n+49 30 8888888\n"
    centre.call("post", path, monday)
    save_contacts(centre.tenant.id, {"someone": {}})
    erase(centre.tenant, external_id="someone")

    centre.run_import(path, tuesday)
    held = centre.create()
    assert "An unattended import failed" in centre.run_until_held(held)[0]

    cancel(held)
    centre.run_import(path, monday)
    assert centre.receive(centre.create()) == ["bob", "cy"]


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


def test_running_file_records_nothing_twice_if_a_release_recognizes_more_of_its_columns(centre: CallCentre) -> None:
    content = "Email,Contact First Name,Contact Last Name\nbob@example.org,Bob,Öst\n"
    with pytest.MonkeyPatch.context() as earlier_release:
        earlier_release.setattr("exports.imports.reading.headers._COMPOUNDS", ())
        assert centre.run_import("objection-files/", content)["added"] == 1

    for _ in range(2):
        assert centre.run_import("objection-files/", content)["added"] == 0

    other_kind = "Contact First Name,Contact Last Name,Street,Postcode\nBob,Öst,Ring 2,10115\n"
    assert centre.run_import("objection-files/", other_kind)["ignored_columns"] == []


def test_heading_that_a_release_learns_records_no_row_again(centre: CallCentre) -> None:
    content = "Email,Additional email addresses\nbob@example.org,bob@work.example\n"
    with patch.dict(aliases.MAIN_ALIASES, email=["email"]):
        assert centre.run_import("objection-files/", content)["added"] == 1

    assert centre.run_import("objection-files/", content)["added"] == 0


@pytest.mark.parametrize("remedy", ["rename", "map"])
def test_running_file_uses_a_learned_heading_once_it_is_renamed_or_mapped(centre: CallCentre, remedy: str) -> None:
    content = "Email,Name,Street,Code Postal\nnobody@example.org,Bob Öst,Ring 2,10115\n"

    def count_requests_after(content: str, *options: str) -> int:
        import_text(centre.tenant, content, *options, command="import_objections")
        return PrivacyRequest.objects.count()

    with patch.dict(aliases.ALIASES, postal_code=["postalcode"]):
        assert count_requests_after(content) == 1
    assert count_requests_after(content) == 1

    if remedy == "rename":
        content = content.replace("Code Postal", "postal_code")
    else:
        assert count_requests_after(content, "--map", "Code Postal=postal_code") == 2

    assert count_requests_after(f"{content}other@example.org,Al Roe,Ring 9,10115\n") == 3
    assert count_requests_after(f"{content}other@example.org,Al Roe,Ring 9,10117\n") == 4
    assert "bob" not in centre.receive(centre.create())


def test_known_heading_counts_again_once_no_other_column_is_chosen(centre: CallCentre) -> None:
    content = "Phone,Email,Private\n+49 30 9999999,bob@example.org,nobody@example.org\n"
    import_text(centre.tenant, content, "--map", "Private=email", "--confirm", command="import_objections")

    centre.run_import("objection-files/", content)

    assert "bob" not in centre.receive(centre.create())
