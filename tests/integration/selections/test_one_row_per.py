"""One row per address or value, the waterfall, and the explanation for one contact."""

from typing import Any

import pytest
from django.urls import reverse

from exports.choices import FieldType
from exports.contacts.fields import ContactDataError, add_field, get_fields
from exports.contacts.store import save_contacts
from exports.files.selections import RULE_IS_FIXED, SEQUENTIAL
from exports.imports.targets.field_changes import rename_field
from exports.models import Contact, ExportJob, Selection
from exports.privacy.disclosures import find_disclosures
from exports.states import Status
from tests.support.console.pages import EXPORTS, sign_in_as, text_of
from tests.support.constants import ALIASES
from tests.support.privacy import suppress
from tests.support.selections import GermanPartner
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

BY_ADDRESS = {"field": "postal-address", "prefer": "total"}
PEOPLE = {
    # ID: street, postal code, country, total. The oldest contact comes first.
    "h1-small": ("Hauptstraße 1", "10115", "DE", "9"),
    "h1-large": ("HAUPTSTRASSE  1.", "10 115", "DE", "10"),
    "h1-abroad": ("Hauptstraße 1", "10115", "US", "999"),
    "h2-z-older": ("Ring 2", "20095", "DE", "many"),
    "h2-a-newer": ("Ring 2", "20095", "DE", ""),
    "h3-objects": ("Weg 3", "50667", "DE", "500"),
    "h3-other": ("Weg 3", "50667", "DE", "-1"),
    "no-code-1": ("Weg 3", "", "DE", "1"),
    "no-code-2": ("Weg 3", "", "DE", "2"),
}
HOUSEHOLDS = ["h1-large", "h2-z-older", "h3-other", "no-code-1", "no-code-2"]


@pytest.fixture
def shop(german_partner: GermanPartner) -> GermanPartner:
    """Add PEOPLE to the partner's six contacts, of which ann, bob and cy are German and have no address."""
    tenant = german_partner.tenant
    add_field(tenant.id, "total", "Total", FieldType.NUMBER)
    keys = ("street", "postal_code", "country", "total")
    for external_id, values in PEOPLE.items():
        save_contacts(tenant.id, {external_id: dict(zip(keys, values, strict=True))})
    suppress(tenant, external_id="h3-objects")
    return german_partner


def read_waterfall(body: dict[str, Any]) -> list[tuple[str, int | None, int]]:
    return [(line["label"], line["change"], line["remaining"]) for line in body["waterfall"]]


def test_preferred_member_of_each_household_is_sent_and_disclosed(shop: GermanPartner) -> None:
    shop.change_contract(one_row_per=BY_ADDRESS, max_invalid_percent=100, columns=["external_id", "total"])
    job = shop.create()

    assert shop.receive(job) == ["ann", "bob", "cy", *HOUSEHOLDS]

    contacts = Contact.objects.filter(external_id__in=PEOPLE)
    assert (
        sorted(each.external_id or "" for each in contacts if find_disclosures(each.tenant_id, [each.id])) == HOUSEHOLDS
    )
    assert shop.api_client.get(f"{job.id}/receipt/").json()["file"]["counts"]["invalid"] == {"total": 1}


def test_waterfall_adds_up_and_is_kept_with_the_file(shop: GermanPartner) -> None:
    has_street = {
        "any_of": [
            {"field": "street", "operator": "not_empty"},
            {"field": "city", "operator": "is", "values": ["Bonn"]},
        ]
    }
    job = shop.create(selection={"conditions": [has_street], "one_row_per": BY_ADDRESS})
    assert shop.receive(job) == ["bob", *HOUSEHOLDS]
    save_contacts(shop.tenant.id, {"later": {"country": "DE"}})

    expected = [
        ("All contacts", None, 15),
        ("Country", -4, 11),
        ("Street or City", -2, 9),
        ("Privacy requests", -1, 8),
        ("Same postal address", -2, 6),
        ("Rows in the file", None, 6),
    ]
    assert read_waterfall(shop.api_client.get(f"{job.id}/").json()) == expected
    assert read_waterfall(shop.api_client.get(f"{job.id}/receipt/").json()["file"]) == expected
    viewer = sign_in_as("Export viewers", shop.tenant)
    for page in ("change", "receipt"):
        assert "Same postal address \N{MINUS SIGN}2 6 Rows in the file 6" in text_of(
            viewer.get(f"{EXPORTS}{job.id}/{page}/")
        )


def test_waterfall_of_a_contract_without_conditions_counts_all_contacts(shop: GermanPartner) -> None:
    shop.change_contract(filters=[])
    job = shop.deliver()

    assert read_waterfall(shop.api_client.get(f"{job.id}/").json()) == [
        ("All contacts", None, 15),
        ("Privacy requests", -1, 14),
        ("Rows in the file", None, 14),
    ]


def test_contacts_with_an_empty_or_invalid_key_are_not_merged(german_partner: GermanPartner) -> None:
    emails = {"e1": "ANN@example.org", "e2": "none", "e3": "none", "e4": "", "e5": ""}
    save_contacts(german_partner.tenant.id, {key: {"email": text, "country": "DE"} for key, text in emails.items()})

    job = german_partner.create(selection={"one_row_per": {"field": "email"}})

    assert german_partner.receive(job) == ["ann", "bob", "cy", "e2", "e3", "e4", "e5"]


def test_export_cannot_change_the_rule_of_its_contract(shop: GermanPartner) -> None:
    by_email = {"one_row_per": {"field": "email"}}
    queued = shop.create(selection=by_email)
    for rule in ({"field": "country"}, {"field": "email", "prefer": "city"}, {"field": "town"}, {}):
        assert shop.post(selection={"one_row_per": rule}).status_code == 400

    shop.change_contract(one_row_per=BY_ADDRESS)
    assert shop.post(selection=by_email).json()["fields"] == {"selection": [RULE_IS_FIXED]}
    assert shop.run(queued).status == Status.REJECTED

    shop.change_contract(one_row_per=None, file_name="people.csv")
    (message,) = shop.post(selection=by_email).json()["fields"]["selection"]
    assert message.startswith(SEQUENTIAL)  # It may go on to suggest a file name.


def test_fields_of_a_rule_are_protected_and_follow_a_rename(shop: GermanPartner) -> None:
    job = shop.create(selection={"one_row_per": BY_ADDRESS})
    total = get_fields(shop.tenant.id)["total"]
    with pytest.raises(ContactDataError, match="unfinished export"):
        rename_field(total, "given")
    cancel(job)

    rename_field(total, "given")

    assert Selection.objects.get().one_row_per == BY_ADDRESS | {"prefer": "given"}
    shop.change_contract(one_row_per=BY_ADDRESS | {"prefer": "given"})
    with pytest.raises(ContactDataError, match="used by contracts"):
        rename_field(total, "total")


def test_explanations_agree_with_the_delivered_file(shop: GermanPartner) -> None:
    shop.change_contract(one_row_per=BY_ADDRESS)
    received = shop.receive(shop.create())

    answers = {external_id: shop.explain(external_id)[0] for external_id in PEOPLE}

    assert {key for key, answer in answers.items() if answer["is_selected"]} == set(received) & set(PEOPLE)
    assert {key: (each["step"], each["sent_instead"]) for key, each in answers.items() if each["step"]} == {
        "h1-small": ("one_row_per", "h1-large"),
        "h1-abroad": ("contract_condition", None),
        "h2-a-newer": ("one_row_per", "h2-z-older"),
        "h3-objects": ("privacy_requests", None),
    }


def test_contact_page_explains_the_contract_and_the_latest_selection(shop: GermanPartner) -> None:
    shop.create(name="Spring", selection={"conditions": [{"field": "total", "operator": "greater", "values": ["5"]}]})
    manager = sign_in_as("Contact managers", shop.tenant)

    def read(external_id: str) -> str:
        contact = Contact.objects.get(external_id=external_id)
        return text_of(manager.get(reverse("admin:exports_contact_change", args=[contact.id])))

    assert "No The contract requires “Country is DE”. Country is “US”." in read("h1-abroad")
    assert "Spring No The export requires “Total is greater than 5”. Total is “many” (invalid)." in read("h2-z-older")
    assert "with the selection of Spring Yes" in read("h1-small")
    assert ExportJob.objects.get().status == Status.QUEUED
