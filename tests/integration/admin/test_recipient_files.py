"""Tests that the editor's defaults and presets give the files that their recipients expect."""

import csv
import io
from hashlib import sha256

import pytest
from django.urls import reverse
from pysequoia import Tsk

from exports.contacts.fields import get_fields
from exports.contracts.contract import Contract
from exports.contracts.pgp import check_keys
from exports.files.source import ContactQuery
from exports.models import Destination, Tenant
from tests.support.builds import build_file, read
from tests.support.console.pages import signed_in, submit_form, text_of
from tests.support.contacts import import_text
from tests.support.contracts import make_contract
from tests.support.factories import ContactFactory, TenantFactory, UserFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api", "worker"])

US_CUSTOMERS = """ID,FirstName,LastName,Email,WorkPhone,CellPhone,Zip
1,Mrs. Ann,"Lee, Jr.",Ann.B.Lee@Gmail.com,(202) 555-0101,(202) 555-0102,20001
2,Drew,Ivy,drew.ivy@notgmail.com,(202) 555-0103,(202) 555-0104,20002
"""
KEY = str(Tsk.generate("files@partner.example").extract_certificate())
BARE_KEY = "\n".join(line for line in KEY.splitlines() if line and ":" not in line)


@pytest.fixture
def owner() -> RoleClient:
    return signed_in(UserFactory.create(is_superuser=True))


@pytest.fixture
def download(owner: RoleClient, tenant: Tenant) -> Destination:
    """Add a partner in the console, which also starts its draft."""
    submit_form(owner, reverse("admin:exports_destination_new"), name="Print shop", kind="download")
    return tenant.destinations.get()


def url(destination: Destination, step: str) -> str:
    return f"/admin/exports/destination/{destination.id}/contract/{step}/"


def build_with_preset(owner: RoleClient, destination: Destination, preset: str) -> bytes:
    """Apply a preset, accept everything else, and return the proposed contract's file."""
    submit_form(owner, url(destination, "selection"), preset=preset, purposes=["marketing_other"])
    for step in ("selection", "file", "review"):
        assert submit_form(owner, url(destination, step)).status_code == 302
    contract = Contract.model_validate(destination.contracts.get().terms)
    terms = contract.model_dump(exclude={"connection"})
    terms["one_row_per"] = contract.one_row_per
    return read(build_file(destination.tenant, **terms))


def test_new_download_contract_suits_a_spreadsheet(owner: RoleClient, download: Destination) -> None:
    ContactFactory.create(tenant=download.tenant, external_id="1", given_name="Zoë", family_name="=1+1")

    header, row, _ = build_with_preset(owner, download, "postal-mailing").split(b"\r\n")

    assert header.startswith(b'\xef\xbb\xbf"CONTACT_ID",')
    assert row.startswith('"1","Zoë","\'=1+1",'.encode())


def test_suggested_mailing_has_the_presets_columns_that_contacts_fill(owner: RoleClient, download: Destination) -> None:
    rows = ["1,Ann,Lee,1 Maple Ave,45402,Dayton", "2,Cy,Ivy,,45402,Dayton"]
    import_text(download.tenant, "\n".join(["ID,FirstName,LastName,Street,Zip,City", *rows]))

    submit_form(owner, url(download, "selection"), suggest="mailing")

    assert build_with_preset(owner, download, "").decode("utf-8-sig").replace('"', "").split("\r\n") == [
        "CONTACT_ID,FIRST_NAME,LAST_NAME,STREET,POSTAL_CODE,CITY",
        rows[0],
        "",
    ]


def test_google_preset_fits_a_us_customer_file(owner: RoleClient, download: Destination) -> None:
    import_text(download.tenant, US_CUSTOMERS, "--default-country", "US", "--add-fields")
    ContactFactory.create(tenant=download.tenant, external_id="3", email="", country="Canada")
    ContactFactory.create(tenant=download.tenant, external_id="4", email="", country="Atlantis")

    content = build_with_preset(owner, download, "google-customer-match")

    def hashed(*texts: str) -> list[str]:
        return [sha256(text.encode()).hexdigest() for text in texts]

    assert list(csv.reader(io.StringIO(content.decode()))) == [
        ["Email", "Phone", "First Name", "Last Name", "Country", "Zip"],
        [*hashed("annblee@gmail.com", "+12025550102", "ann", "lee"), "US", "20001"],
        [*hashed("drew.ivy@notgmail.com", "+12025550104", "drew", "ivy"), "US", "20002"],
        ["", "", "", "", "CA", ""],
        ["", "", "", "", "", ""],
    ]


def test_editor_warns_about_mostly_empty_columns(owner: RoleClient, download: Destination) -> None:
    import_text(download.tenant, US_CUSTOMERS)  # Without a default country, the phone numbers are invalid too.

    submit_form(owner, url(download, "selection"), preset="google-customer-match")

    text = text_of(owner.get(url(download, "selection")))
    assert "These columns are empty for most of the 2 selected contacts: Phone (2), Country (2)." in text


def test_empty_second_address_line_is_no_reason_for_a_warning() -> None:
    tenant = TenantFactory.create()
    import_text(tenant, "id,Street,Address 2,City\n1,12 Mill Road,,\n", "--add-fields")
    columns = [each.key for each in get_fields(tenant.id).values() if each.role in {"street", "address_line_2", "city"}]

    warning = ContactQuery.load(tenant.id, make_contract(columns=columns)).describe_empty_columns()

    assert (len(columns), warning) == (3, "These columns are empty for most of the 1 selected contacts: city (1).")


@pytest.mark.parametrize("code", ["", "us", "USA", "XX"])
def test_default_country_must_be_a_code(code: str) -> None:
    with pytest.raises(ValueError, match="Enter the two-letter code"):
        make_contract(columns=[{"field": "country", "format": "country_or_default", "value": code}])


@pytest.mark.parametrize(
    "pasted",
    [
        pytest.param(BARE_KEY, id="no empty line"),
        pytest.param(KEY.replace("\n\n", "\n"), id="no empty line after the comments"),
        pytest.param(BARE_KEY.replace("\n", " "), id="one line"),
        pytest.param(KEY.replace("\n", "\r\n\r\n"), id="doubled line breaks"),
        pytest.param("Our key:\n> " + KEY.replace("\n", "\n> "), id="quoted in an email"),
    ],
)
def test_pgp_key_with_damaged_armor_is_loaded(pasted: str) -> None:
    assert check_keys(pasted) == check_keys(KEY)


@pytest.mark.soak_except("calls.json.gz.pgp")
@pytest.mark.parametrize("name", ["calls.xlsx", "CALLS_{nnn}.XLS", "calls.json.gz.pgp"])
def test_file_name_cannot_promise_another_format(owner: RoleClient, download: Destination, name: str) -> None:
    assert "would not open as" in text_of(submit_form(owner, url(download, "file"), file_name=name))


def test_editor_counts_the_rows_that_would_be_empty(owner: RoleClient, download: Destination) -> None:
    rows = ["1,a@example.org", "2,b@example.org", "3,c@example.org", "4,", "5,n/a@"]
    import_text(download.tenant, "\n".join(["id,email", *rows]))

    lines = build_with_preset(owner, download, "google-customer-match").splitlines()

    empty = [line for line in lines if not line.strip(b'",')]
    assert f"{len(empty)} rows would be empty" in text_of(owner.get(url(download, "selection"), follow=True))
