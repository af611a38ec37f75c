"""Lists in conditions: from the imported file to the partner's file."""

from datetime import timedelta
from typing import Any

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone
from pydantic import ValidationError

from exports.contacts.fields import get_fields
from exports.contacts.store import save_contacts
from exports.models import AuthorizedFile, ContactImport, IdentifierList, PrivacyNotice
from exports.states import Status
from exports.support import failpoints
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, run_imports
from tests.support.contracts import make_contract
from tests.support.factories import ContactFieldFactory, ListFactory
from tests.support.lists import CallCentre, not_on, on
from tests.support.privacy import erase, process_requests
from tests.support.recovery import recover
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

GERMAN = {"field": "country", "values": ["DE"]}


def test_each_kind_of_list_matches_other_spellings_and_only_its_own_tenant(centre: CallCentre) -> None:
    cases = [
        ("phone", "030 / 111 11 11\n(030) 9999999\n", "ann"),
        ("phone", "Registered;Number\n2026-01-31;0049302222222\n", "bob"),
        ("email", "'Cy@Example.org\u200b'\nnobody@example.org\n", "cy"),
        ("email", "email,note\nnobody@example.org,x\nCy Lang <cy@example.org>,\n", "cy"),
        ("phone", "phone,note\n030 9999999,x\n030 2222222 in the evening,\nGenerated on 2027-01-31,\n", "bob"),
        ("id", "bob\nzed\n", "bob"),
        ("postal", "Address,ZIP\nRING 2.,10 115\nKai 3,99999\n", "ann bob"),
        ("name_postal", "Name,Street,Postcode\nbob ost,Ring 2,10115\nCy Lang,Ring 2,10115\n", "bob"),
    ]
    for number, (kind, content, listed) in enumerate(cases):
        name = f"List {number}"
        ListFactory.create(name=name, content="+49303333333\n")
        centre.add_list(name, kind, content)

        assert centre.receive_where(on(name, kind)) == listed.split()
        assert centre.receive_where(not_on(name, kind)) == sorted({"ann", "bob", "cy"} - set(listed.split()))


def test_any_number_lists_a_contact_and_invalid_values_fail_closed(centre: CallCentre) -> None:
    centre.add_list("Register", "phone", "+49 171 2345678\n+49 171 7654321\n")
    centre.add_list("Returned", "postal", "street,postal_code\nTal 6,80331\n")
    centre.change_contract(filters=[GERMAN, not_on("Register")], check_size_change=False)
    assert centre.receive(centre.create()) == ["ann", "bob", "cy"]
    ContactFieldFactory.create(tenant=centre.tenant, key="mobile", type="phone")
    changes = {f"m{number}": {"phone": f"+49 30 555000{number}", "mobile": "+49 171 2345678"} for number in range(8)}
    changes |= {"bob": {"mobile": "ask his wife"}, "eve": {}, "fay": {"street": "Tal 6"}}
    save_contacts(centre.tenant.id, {key: values | {"country": "DE"} for key, values in changes.items()})

    job = centre.create(selection={"conditions": [not_on("Returned", "postal")]})

    assert centre.receive(job) == ["ann", "cy", "eve"]
    counts = centre.call("get", f"exports/{job.id}/receipt/").json()["file"]["counts"]
    assert [(each["label"], each["count"]) for each in counts["exclusions"][1:3]] == [
        ("On Register", 9),
        ("On Returned", 1),
    ]
    assert counts["unmatched_invalid"] == 2
    waterfall = centre.call("get", f"exports/{job.id}/").json()["waterfall"]
    assert [(each["label"], each["change"]) for each in waterfall[2:6]] == [
        ("On Register", -8),
        ("On Register: unknown, because a value is invalid", -1),
        ("On Returned", 0),
        ("On Returned: unknown, because a value is invalid", -1),
    ]
    assert [(each["name"], each["version"]) for each in counts["lists"]] == [("Register", 1), ("Returned", 1)]
    assert [each["step_label"] for each in centre.explain("m0")] == ["On Register"]
    manager = sign_in_as("Contact managers", centre.tenant)
    for key, is_invalid in (("m0", False), ("bob", True)):
        url = reverse("admin:exports_contact_change", args=[centre.tenant.contacts.get(external_id=key).id])
        assert ("cannot be compared with the list" in text_of(manager.get(url))) is is_invalid


@pytest.mark.parametrize("filters", [[on("Register")], [{"any_of": [not_on("Register"), GERMAN]}]])
def test_list_cannot_widen_a_contract(filters: list[object]) -> None:
    with pytest.raises(ValidationError, match="on list"):
        make_contract(filters=filters)


def test_selection_must_name_a_list_of_its_tenant_and_kind(centre: CallCentre) -> None:
    centre.add_list("Register", "phone", "+49303333333\n")
    ListFactory.create(name="Foreign")

    for condition in (not_on("Foreign"), not_on("Register", "email"), not_on("Register") | {"field": "phone"}):
        assert centre.post(selection={"conditions": [condition]}).status_code == 400
    assert centre.receive_where(
        {"any_of": [on("Register"), {"field": "city", "operator": "is", "values": ["Bonn"]}]}
    ) == ["bob", "cy"]


def test_file_is_rebuilt_if_its_list_changes_before_authorization(centre: CallCentre) -> None:
    centre.add_list("Register", "phone", "+49301111111\n")
    centre.change_contract(filters=[GERMAN, not_on("Register")])
    job = centre.create()

    failpoints.arm(
        "build.after", lambda: import_text(centre.tenant, "+49302222222\n", "--list", "Register", command="import_list")
    )
    try:
        assert centre.run(job).status != Status.COMPLETED
    finally:
        failpoints.disarm("build.after")
    recover()

    assert centre.recipient.list_files() == []
    assert centre.receive(job) == ["cy"]
    assert AuthorizedFile.objects.get().counts["lists"][0]["version"] == 2


def test_delta_removes_a_listed_contact_and_adds_it_again_without_notices(centre: CallCentre) -> None:
    path = centre.add_list("Register", "phone", "+49309999999\n")
    terms: dict[str, Any] = {
        "only_changes": True,
        "key_column": "external_id",
        "max_removed_percent": 100,
        "notices_to": "/privacy",
    }
    centre.change_contract(filters=[GERMAN, not_on("Register")], **terms)
    centre.deliver()

    centre.run_import(f"{path}imports/", "+49302222222\n")
    assert centre.path(centre.deliver()).read_text().splitlines()[1:] == ["bob,removed"]
    import_text(centre.tenant, "+49309999999\n", "--list", "Register", "--replace", "--confirm", command="import_list")
    delta = centre.deliver()
    process_requests()

    assert centre.path(delta).read_text().splitlines()[1:] == ["bob,added"]
    assert not PrivacyNotice.objects.exists()
    assert centre.call("post", f"{path}recipients/", {"export": str(delta.id)}).json()["code"] == "NoRecipients"


def test_unfilled_outdated_or_failed_list_holds_only_the_exports_that_use_it(centre: CallCentre) -> None:
    def find_reasons() -> list[str]:
        job = centre.create(selection={"conditions": [not_on("Register")]})
        reasons = centre.run_until_held(job)
        cancel(job)
        recover()
        return reasons

    path = centre.add_list("Register", "phone", max_age_days=28)
    assert find_reasons() == ["The list “Register” has not been filled yet."]

    centre.run_import(f"{path}imports/", "+49301111111\n")
    IdentifierList.objects.update(filled_at=timezone.now() - timedelta(days=28, hours=1))
    assert centre.run_import(f"{path}imports/", "phone\n")["status"] == "Completed"
    assert centre.run_import(f"{path}imports/", "phone\nnone\n")["status"] == "Failed"
    assert find_reasons() == [
        "The list “Register” is over 28 d old; its maximum age is 28 d.",
        "An unattended import failed, so the list “Register” may be out of date.",
    ]
    assert centre.receive(centre.create()) == ["ann", "bob", "cy"]

    centre.run_import(f"{path}imports/?mode=full", "+49301111111\n")
    assert centre.receive_where(not_on("Register")) == ["bob", "cy"]
    assert centre.call("get", path).json()["version"] == 1


def test_recipients_of_an_export_stay_listed_under_a_new_id(centre: CallCentre) -> None:
    earlier = centre.create(selection={"external_ids": ["ann", "cy"]})
    path = centre.add_list("Called", "phone")
    assert centre.call("post", f"{path}recipients/", {"export": str(earlier.id)}).status_code == 409
    centre.deliver(earlier)

    result = centre.run_import(f"{path}recipients/", {"export": str(earlier.id)})
    erase(centre.tenant, external_id="cy")
    save_contacts(centre.tenant.id, {"ann2": {"country": "DE", "phone": "+49 30 1111111"}})
    run_imports()

    assert (result["status"], result["added"]) == ("Completed", 2)
    assert centre.receive_where(not_on("Called")) == ["bob"]


def test_empty_first_replacement_fills_a_list_only_if_it_is_confirmed(centre: CallCentre) -> None:
    path = centre.add_list("Register", "phone")

    waiting = centre.run_import(f"{path}imports/?mode=full", "phone\n")

    held = centre.create(selection={"conditions": [not_on("Register")]})
    assert "The list “Register” has not been filled yet." in centre.run_until_held(held)
    cancel(held)
    centre.call("post", f"imports/{waiting['id']}/confirmation/", {"preview_digest": waiting["preview_digest"]})
    run_imports()
    assert centre.receive_where(not_on("Register")) == ["ann", "bob", "cy"]


def test_waiting_upload_does_not_end_the_hold_of_a_waiting_api_import(centre: CallCentre) -> None:
    path = centre.add_list("Register", "phone", "+49309999999\n")
    centre.run_import(f"{path}imports/?mode=full", "+49301111111\n")
    manager = sign_in_as("Contact managers", centre.tenant)

    submit_form(manager, f"/admin/{path}upload/", file=SimpleUploadedFile("new.csv", b"+49302222222\n"), mode="full")
    run_imports()

    held = centre.create(selection={"conditions": [not_on("Register")]})
    assert "An import needed confirmation" in centre.run_until_held(held)[0]
    cancel(held)
    submit_form(manager, f"/admin/imports/{ContactImport.objects.get(name='new.csv').id}/", action="confirm")
    run_imports()
    assert centre.receive_where(not_on("Register")) == ["ann", "cy"]


def test_waterfall_shows_a_changed_label_in_the_next_export(centre: CallCentre) -> None:
    def read_label() -> str:
        counts = centre.call("get", f"exports/{centre.deliver().id}/receipt/").json()["file"]["counts"]
        return str(counts["exclusions"][0]["label"])

    assert read_label() == "Country"
    url = f"/admin/fields/{get_fields(centre.tenant.id)['country'].id}/"
    submit_form(sign_in_as("Contact managers", centre.tenant), url, label="Market")

    assert read_label() == "Market"
