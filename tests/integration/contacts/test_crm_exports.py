"""The files that Dynamics and Salesforce export are imported with the suggested mapping."""

import csv
import io

import pytest

from config.dev.partner import PartnerAccount
from exports.contacts.fields import MAX_FIELDS, get_fields
from exports.contacts.values import MAX_COLUMNS
from exports.models import Tenant
from tests.support.console.pages import sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, read_values, run_imports, upload_text
from tests.support.lists import CallCentre, not_on
from tests.support.privacy import suppress
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

DYNAMICS_ID = "5d1c7e02-93ab-ee11-be37-000d3a4f21c8"
DYNAMICS = {
    "(Do Not Modify) Contact": DYNAMICS_ID,
    "(Do Not Modify) Row Checksum": "q8Zt0n+Vw3kLx1A==",
    "(Do Not Modify) Modified On": "9/14/2026 3:04 PM",
    "First Name": "Rita",
    "Last Name": "Stein",
    "Address 1": "Am Markt 12\n01067 Dresden",
    "Address 2": "Werkstr. 1\n04109 Leipzig",
    "Address 2: Street 1": "Werkstr. 1",
    "Address 2: ZIP/Postal Code": "04109",
    "Address 1: Name": "Home",
    "Address 1: Street 1": "Am Markt 12",
    "Address 1: Street 2": "",
    "Address 1: City": "Dresden",
    "Address 1: State/Province": "Sachsen",
    "Address 1: ZIP/Postal Code": "01067",
    "Address 1: Country/Region": "Germany",
    "Birthday": "September 12, 1980",
}
SALESFORCE_ID = "0035g00000Kx7QpAAJ"


def to_csv(row: dict[str, str]) -> str:
    text = io.StringIO()
    csv.writer(text, quoting=csv.QUOTE_ALL).writerows([row.keys(), row.values()])
    return text.getvalue()


def make_salesforce_file(columns: int) -> str:
    """Return a file as Data Loader writes it. Most custom fields are empty, and those that matter come last."""
    first = {"Id": SALESFORCE_ID, "IsDeleted": "false", "LastName": "Stein", "MailingStreet": "Am Markt 12"}
    last = {"npe01__WorkEmail__c": "", "npsp__Do_Not_Contact__c": "", "npo02__TotalOppAmount__c": "120.0"}
    custom = {f"Survey_{number}__c": "" for number in range(columns - len(first) - len(last))}
    return to_csv(first | custom | last)


def test_postal_objector_from_dynamics_is_left_out(partner: PartnerAccount, local_worker: LocalWorker) -> None:
    centre = CallCentre(partner, local_worker)
    manager = sign_in_as("Contact managers", centre.tenant)
    preview_and_confirm(manager, upload_text(manager, to_csv(DYNAMICS)))
    values = [read_values(centre.tenant, key, normalized=True)[DYNAMICS_ID] for key in ("street", "region", "birthday")]
    assert values == ["am markt 12", "sachsen", "1980-09-12"]
    assert DYNAMICS_ID in centre.receive(centre.create())

    centre.add_list("Returns", "name_postal", to_csv(DYNAMICS))
    assert centre.receive_where(not_on("Returns", "name_postal")) == ["ann", "bob", "cy"]
    suppress(centre.tenant, name="Rita Stein", street="Am Markt 12", postal_code="01067")
    assert centre.receive(centre.create()) == ["ann", "bob", "cy"]


@pytest.mark.parametrize("columns", [368, pytest.param(MAX_COLUMNS, marks=pytest.mark.soak)])
def test_suggested_mapping_of_a_wide_file_works(manager: RoleClient, tenant: Tenant, columns: int) -> None:
    url = upload_text(manager, make_salesforce_file(columns))
    page = text_of(submit_form(manager, f"{url}mapping/", column_360="new:text"))
    assert "this mapping needs 301" in page
    assert "these columns get none: Survey_284__c" in page

    preview_and_confirm(manager, url)

    assert get_fields(tenant.id).keys() >= {"npe01_workemail_c", "npsp_do_not_contact_c"}
    assert read_values(tenant, "npo02_totaloppamount_c") == {SALESFORCE_ID: "120.0"}
    again = upload_text(manager, make_salesforce_file(columns))
    run_imports()
    assert submit_form(manager, f"{again}mapping/").status_code == 302


def test_command_adds_the_fields_that_fit_and_names_the_others(tenant: Tenant) -> None:
    output = import_text(tenant, make_salesforce_file(368), "--add-fields")

    assert f"Contacts can have {MAX_FIELDS} fields, so these columns get none: Survey_284__c" in output
    assert read_values(tenant, "street") == {SALESFORCE_ID: "Am Markt 12"}
