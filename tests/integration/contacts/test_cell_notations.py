"""A cell's notation is read on the way from a contact's file to the partner's."""

import csv
import io
import json

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.models import ContactField, ContactImport, Tenant
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, read_values
from tests.support.factories import ContactFieldFactory
from tests.support.lists import CallCentre
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

AMOUNTS = "id;gift\n1;1.000 €\n2;2.500 €\n3;40 €\n"


@pytest.fixture
def centre(partner: PartnerAccount, local_worker: LocalWorker) -> CallCentre:
    return CallCentre(partner, local_worker)


def test_exclusion_finds_a_tag_in_any_notation_and_source(centre: CallCentre) -> None:
    cells = {
        "mailchimp": '"Donor","Do not mail"',
        "postgres": '{Donor,"Do not mail"}',
        "none": "[]",
        "donor": '["Donor"]',
    }
    csv.writer(content := io.StringIO()).writerows(
        [("id", "Groups", "country"), *((*each, "DE") for each in cells.items())]
    )
    import_text(centre.tenant, content.getvalue(), "--add-fields")
    values = {"country": "DE", "groups": ["Do not mail"]}
    import_text(centre.tenant, json.dumps({"id": "lines", **values}), "--confirm", name="contacts.jsonl")
    assert centre.call("put", "contacts/put/", {"values": values}).json()["invalid"] == []

    # A contract may also name the tag with pieces of the list's notation.
    for tag in ("Do not mail", '"Do not mail"]'):
        centre.change_contract(
            filters=[
                {"field": "groups", "operator": "has_none", "values": [tag]},
                {"field": "country", "values": ["DE"]},
            ]
        )
        assert centre.receive(centre.create()) == ["ann", "bob", "cy", "donor", "none"]


def test_wrappers_and_escapes_are_removed_but_apostrophes_stay(tenant: Tenant) -> None:
    content = 'id,zip,email,city\n\'81,\'02134,p@example.org_x000D_,\'s-Hertogenbosch\n="082",="01067",,\n8.1E+12,,,x\n'

    output = import_text(tenant, content)

    assert read_values(tenant, "postal_code") == {"81": "02134", "082": "01067"}
    assert [read_values(tenant, key)["81"] for key in ("email", "city")] == ["p@example.org", "'s-Hertogenbosch"]
    assert "Line 4: Unreadable: a spreadsheet has rounded the ID" in output
    assert "2 unchanged" in import_text(tenant, content)


def test_contact_that_is_stored_with_its_wrapper_keeps_its_id(tenant: Tenant) -> None:
    save_contacts(tenant.id, {"'81": {"city": "Bonn"}})

    import_text(tenant, "id,city\n'81,Rome\n'82,Oslo\n", "--full")

    assert read_values(tenant, "city") == {"'81": "Rome", "82": "Oslo"}


@pytest.mark.parametrize(
    "columns",
    [
        "Calling code,Phone\n1,+44,2079460101",
        "Phone,Country Code\n1,020 7946 0101,44",
        "Phone,Phone country\n1,020 7946 0101,UK",
        "Prefix,Phone\n1,+44,2079460101",
        "Dial code,Phone\n1,+1,+44 20 7946 0101",
        "Landesvorwahl,Vorwahl,Telefon\n1,0044,020,79460101",
        "Mobile country code,Mobile,Phone country code,Phone\n1,49,1712345678,44,2079460101",
    ],
)
def test_phone_number_in_several_columns_is_joined(tenant: Tenant, columns: str) -> None:
    output = import_text(tenant, f"id,{columns}\n", "--default-country=US")

    assert read_values(tenant, "phone", normalized=True) == {"1": "+442079460101"}
    assert "were joined with the codes in" in output


def test_put_joins_a_phone_number_with_its_calling_code(centre: CallCentre) -> None:
    ContactFieldFactory.create(tenant=centre.tenant, key="dial_code")
    values = {"phone": "2079460101", "dial_code": "+44"}

    saved = centre.call("put", "contacts/1/?default_country=US", {"values": values}).json()

    assert saved["normalized"]["phone"] == "+442079460101"


def test_change_of_only_the_calling_code_is_imported(tenant: Tenant) -> None:
    for code in ("+1", "+44"):
        import_text(tenant, f"id,Dial code,Phone,Exported\n1,{code},2079460101,today\n")

    assert read_values(tenant, "phone") == {"1": "+44 2079460101"}


def test_ambiguous_amounts_are_invalid_until_their_format_is_known(tenant: Tenant) -> None:
    ContactFieldFactory.create(tenant=tenant, key="gift", type="number")
    import_text(tenant, "id;gift\n3;39.5\n")

    assert "until you choose the decimal separator" in import_text(tenant, AMOUNTS)
    assert read_values(tenant, "gift", normalized=True) == {"1": None, "2": None, "3": "40"}

    import_text(tenant, f"{AMOUNTS}4;12,50 €\n")
    import_text(tenant, AMOUNTS)
    assert read_values(tenant, "gift", normalized=True) == {"1": "1000", "2": "2500", "3": "40", "4": "12.5"}


def test_mapping_page_asks_for_an_ambiguous_number_format(manager: RoleClient, tenant: Tenant) -> None:
    submit_form(manager, "/admin/imports/new/", file=SimpleUploadedFile("gifts.csv", AMOUNTS.encode()))
    url = f"/admin/imports/{ContactImport.objects.get().id}/"
    assert fields_of(manager.get(f"{url}mapping/"))["column_1"] == "new:number"

    assert "“1.000 €” has a different value in each" in text_of(submit_form(manager, f"{url}mapping/"))
    preview_and_confirm(manager, url, decimal_separator=",")

    assert read_values(tenant, "gift", normalized=True) == {"1": "1000", "2": "2500", "3": "40"}


def test_put_reads_a_json_number_but_asks_for_the_format_of_an_amount(centre: CallCentre) -> None:
    ContactFieldFactory.create(tenant=centre.tenant, key="gift", type="number")
    ContactField.objects.filter(key="gift").update(currency="EUR")

    def put(gift: object, query: str = "") -> object:
        return centre.call("put", f"contacts/1/{query}", {"values": {"gift": gift}}).json()["normalized"]["gift"]

    assert [put(1.234), put("1.000 €"), put("1.000 €", "?decimal_separator=,")] == ["1.234", None, "1000"]


@pytest.mark.parametrize(
    ("last", "ids"), [("My report,", {"7"}), ("Donors,", {"7"}), ("8,", {"7", "8"}), ("K8,", {"7", "K8"})]
)
def test_name_of_a_report_below_the_rows_is_no_contact(tenant: Tenant, last: str, ids: set[str]) -> None:
    import_text(tenant, f"id,city\n7,Bonn\n{last}\n")

    assert read_values(tenant, "city").keys() == ids


@pytest.mark.parametrize(("encoding", "max_length"), [("utf-8", 4), ("latin-1", None)])
def test_combining_accent_survives_a_cut_and_a_one_byte_encoding(
    centre: CallCentre, encoding: str, max_length: int | None
) -> None:
    save_contacts(centre.tenant.id, {"ann": {"given_name": "Rene\u0301"}})
    centre.change_contract(columns=[{"field": "given_name", "max_length": max_length}], encoding=encoding)

    assert centre.path(centre.deliver()).read_bytes().splitlines()[1] == "Ren\u00e9".encode(encoding)
