"""Lists and files of objections are read as their authors mean them, or say what they could not use."""

import hashlib

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from exports.contacts.store import save_contacts
from exports.models import ContactImport, PrivacyLink, PrivacyRequest
from tests.support.console.pages import fields_of, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import run_imports
from tests.support.lists import CallCentre, not_on, on

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CALLED = {
    "00123": {"country": "DE", "phone": "+1 202 555 0101", "email": "p@example.org"},
    "8100000000101": {"country": "DE", "phone": "+44 20 7946 0101"},
}
US, GB = CALLED


@pytest.mark.parametrize("is_list", [True, False])
@pytest.mark.parametrize(
    ("kind", "content", "meant"),
    [
        ("phone", "202,5550101\n202,5550199\n", US),
        ("phone", "area code,phone,added\n202,5550101,2026-01-02 03:04:05\n", US),
        ("phone", "2025550101,1767323045\n", US),
        ("phone", "phone_number,area_code\n2025550101,202\n", US),
        ("phone", "Dial code,Phone\n+44,2079460101\n", GB),
        ("phone", "Country code,STD code,Number\n44,020,79460101\n", GB),
        ("phone", "Phone,Phone country code\n020 7946 0101,GB\n", GB),
        ("phone", "44,2079460101\n44,2079460199\n", GB),
        ("email", "email\np@example.org_x000D_\n", US),
        ("id", "external_id\n123\n", US),
        ("id", "external_id\n123.0\n", US),
        ("id", 'external_id\n="00123"\n', US),
        ("id", "external_id\n'8100000000101\n", GB),
    ],
)
def test_entry_leaves_out_the_contact_that_its_author_means(
    centre: CallCentre, kind: str, content: str, meant: str, *, is_list: bool
) -> None:
    save_contacts(centre.tenant.id, CALLED)
    path = f"{centre.add_list('Register', kind)}imports/" if is_list else "objection-files/"

    result = centre.run_import(f"{path}?default_country=US", content)

    assert (result["status"], result["unreadable"]) == ("Completed", 0)
    assert result["added"] <= content.count("\n")
    sent = centre.receive_where(not_on("Register", kind)) if is_list else centre.receive(centre.create())
    assert set(sent) == {"ann", "bob", "cy", *CALLED} - {meant}


def test_id_is_respelled_only_if_no_contact_has_it(centre: CallCentre) -> None:
    save_contacts(centre.tenant.id, {key: {"country": "DE"} for key in ("7", "007", "08", "008", "'9")})

    centre.add_list("Staff", "id", "external_id\n7\n8\n9\n")

    assert centre.receive_where(on("Staff", "id")) == ["'9", "7"]


def test_objection_whose_id_lost_its_zeros_confirms_nobody(centre: CallCentre) -> None:
    save_contacts(centre.tenant.id, CALLED)

    centre.run_import("objection-files/", "external_id\n123\n")

    assert list(PrivacyLink.objects.values_list("contact__external_id", "state")) == [("00123", "Possible")]


def test_guessed_column_does_not_hide_the_failure_of_the_named_one(centre: CallCentre) -> None:
    path = centre.add_list("Register", "phone")

    result = centre.run_import(f"{path}imports/?default_country=US", "phone,case\n5550101,2026000017\n")

    assert (result["status"], result["problems"][0]["line"]) == ("Waiting", 2)


def test_change_list_deletes_entries_once_its_column_is_confirmed(centre: CallCentre) -> None:
    others = "".join(f"+49305550{number:03}\n" for number in range(20))
    path = centre.add_list("Register", "phone", f"+49301111111\n{others}")
    rows = [("1111111", "D"), ("2222222", "A"), ("2222222", "D"), ("3333333", "D"), ("3333333", "A")]
    changes = "".join(f"030{number},2026-01-02T03:04:05,{change}\n" for number, change in rows)

    waiting = centre.run_import(f"{path}imports/", changes)
    assert "Rows that “Column 3” seems to mark as deletions: 3." in waiting["detail"]
    centre.call("post", f"imports/{waiting['id']}/cancellation/", {})
    result = centre.run_import(f'{path}imports/?columns={{"Column 3":"change"}}', changes)

    assert (result["status"], result["added"], result["deleted"]) == ("Completed", 1, 1)
    assert centre.receive_where(not_on("Register")) == ["ann", "bob"]
    assert centre.call("get", path).json()["size"] == 21


def test_change_list_deletes_an_id_in_the_notation_that_added_it(centre: CallCentre) -> None:
    save_contacts(centre.tenant.id, CALLED)
    others = "".join(f"other-{number}\n" for number in range(20))
    path = centre.add_list("Members", "id", f"external_id\nann\n123\n{others}")
    assert centre.receive_where(on("Members", "id")) == ["00123", "ann"]

    centre.run_import(f'{path}imports/?columns={{"action":"change"}}', "external_id,action\n123,D\n")

    assert centre.receive_where(on("Members", "id")) == ["ann"]


def test_deletions_of_a_change_list_are_measured_against_the_whole_list(centre: CallCentre) -> None:
    path = centre.add_list("Members", "id")
    ids = [f"member-{number}" for number in range(1_000)]
    centre.run_import(f"{path}imports/?mode=full", "\n".join(["external_id", *ids]))
    deletions = "".join(f"{external_id},D\n" for external_id in ids[:12])

    result = centre.run_import(f'{path}imports/?columns={{"action":"change"}}', f"external_id,action\n{deletions}")

    assert (result["status"], result["deleted"]) == ("Completed", 12)


def test_deletion_row_records_no_objection(centre: CallCentre) -> None:
    content = "email,action\nann@example.org,add\nbob@example.org,delete\n"

    assert centre.run_import("objection-files/", content)["status"] == "Waiting"
    result = centre.run_import('objection-files/?columns={"action":"change"}', content)

    assert (result["added"], result["skipped"], PrivacyRequest.objects.count()) == (1, 1, 1)


@pytest.mark.parametrize(
    ("kind", "rows"),
    [
        ("email", ["ann@example.org", "*@example.org", "@example.org", "%@example.org", "b***@example.org"]),
        ("phone", ["+49301111111", "+49 30 222222*", "+49 30 22222XX", "+49302222220 to +49302222229"]),
        ("id", ["ann", "K-*", "8.1E+12"]),
    ],
)
def test_entries_that_are_not_literal_are_reported(centre: CallCentre, kind: str, rows: list[str]) -> None:
    header = "external_id" if kind == "id" else kind

    result = centre.run_import(f"{centre.add_list('Register', kind)}imports/", "\n".join([header, *rows, ""]))

    assert (result["status"], result["added"], result["unreadable"]) == ("Waiting", 1, len(rows) - 1)


@pytest.mark.parametrize(("header", "algorithm"), [("", "md5"), ("email\n", "sha256")])
def test_list_of_hashes_says_what_to_do(centre: CallCentre, header: str, algorithm: str) -> None:
    hashes = "".join(hashlib.new(algorithm, each).hexdigest() + "\n" for each in (b"a@example.org", b"b@example.org"))

    result = centre.run_import(f"{centre.add_list('Suppressed', 'email')}imports/", header + hashes)

    assert result["status"] == "Failed"
    assert "Ask its sender for the plain values" in result["detail"]


def test_replacement_of_equal_size_is_a_new_version(centre: CallCentre) -> None:
    others = "".join(f"+49305550{number:03}\n" for number in range(20))
    path = centre.add_list("Register", "phone", f"+49301111111\n{others}")

    centre.run_import(f"{path}imports/?mode=full", f"+49302222222\n{others}")

    shown = centre.call("get", path).json()
    assert (shown["size"], shown["version"]) == (21, 2)


def test_console_asks_what_the_columns_of_a_list_hold(centre: CallCentre) -> None:
    manager, officer = (sign_in_as(role, centre.tenant) for role in ("Contact managers", "Privacy officers"))
    file = SimpleUploadedFile("returns.csv", b"Moved,Ring 2,10115\nUnknown,6 Mill Road,YO1 7HH\n")
    page = submit_form(manager, "/admin/lists/new/", kind="postal", file=file)["Location"]
    run_imports()
    review = f"/admin/imports/{ContactImport.objects.get().id}/"
    assert "returns.csv has not been imported" in text_of(manager.get(page))
    assert officer.get(f"{review}mapping/").status_code == 403

    submit_form(manager, f"{review}mapping/", column_1="street", column_2="postal_code")
    run_imports()
    assert "the list matches 2 of your contacts" in text_of(manager.get(review))
    submit_form(manager, review, action="confirm")
    run_imports()

    assert "Contacts that it matches 2 Columns not used Column 1" in text_of(manager.get(page))
    assert centre.receive_where(not_on("returns", "postal")) == ["cy"]


def test_list_that_matches_nobody_says_so_and_its_columns_can_be_changed(centre: CallCentre) -> None:
    manager = sign_in_as("Contact managers", centre.tenant)
    content = b"id,Member\n57,ann\n"
    page = submit_form(manager, "/admin/lists/new/", kind="id", file=SimpleUploadedFile("a.csv", content))["Location"]
    run_imports()
    assert "This list matches none of your contacts" in text_of(manager.get(page))

    submit_form(manager, f"{page}upload/", file=SimpleUploadedFile("b.csv", content), mode="full", needs_review="on")
    run_imports()
    review = f"/admin/imports/{ContactImport.objects.get(name='b.csv').id}/"
    assert fields_of(manager.get(f"{review}mapping/"))["column_0"] == "external_id"
    submit_form(manager, f"{review}mapping/", column_0="", column_1="external_id")
    run_imports()
    submit_form(manager, review, action="confirm")
    run_imports()

    assert "matches none" not in text_of(manager.get(page))
    assert centre.receive_where(not_on("a", "id")) == ["bob", "cy"]
