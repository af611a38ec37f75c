"""Joined columns, lines, maximum lengths and per-export values, and how they combine with the rest of the product."""

import csv
import io
from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone
from pydantic import ValidationError

from exports.actions import run_schedules
from exports.actions.create_export import Created
from exports.actions.create_replacement import find_refusal
from exports.actions.holds import EndHoldRequest, end_hold
from exports.admin.selections import name_value_input
from exports.contacts.fields import ContactDataError, get_fields
from exports.contacts.store import save_contacts
from exports.errors import SelectionError
from exports.files.source import ContactQuery
from exports.imports.targets.field_changes import rename_field
from exports.models import ExportJob, ExportRejection, FormerIdentifiers, Hold, Schedule
from exports.states import Status
from tests.support import decisions
from tests.support.console.pages import EVERYONE, EXPORTS, list_export_ids, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.contracts import make_contract
from tests.support.factories import DestinationFactory
from tests.support.privacy import collect_notices, erase, process_requests
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

FULL_NAME = {"field": "given_name", "joined_with": ["notes", "family_name"], "header": "Name"}
LINES = [{"field": "street", "line": number, "header": f"Address {number}"} for number in (1, 2)]
CAMPAIGN = {"format": "per_export", "header": "Campaign"}
SHORT_CITY = {"field": "city", "max_length": 4}
DELTAS: dict[str, Any] = {"only_changes": True, "key_column": "external_id"}
SPRING = {"Campaign": "SPR27"}


def read_rows(partner: GermanPartner, job: ExportJob) -> list[list[str]]:
    text = partner.path(partner.deliver(job)).read_text(encoding="utf-8-sig")
    return list(csv.reader(io.StringIO(text)))[1:]


def release(partner: GermanPartner, job: ExportJob) -> str:
    """Run an export until it is held, release it, and return the reason for the hold."""
    partner.run(job)
    recover()
    hold = Hold.objects.get(job_id=job.id, ended_at=None)
    assert not partner.path(job).exists()
    run_as("api", end_hold, EndHoldRequest(hold_id=hold.id, ended_by="user:omar", reason="Expected."))
    return hold.reason


def test_joined_columns_skip_empty_fields_and_no_line_is_lost(german_partner: GermanPartner) -> None:
    save_contacts(
        german_partner.tenant.id,
        {
            "ann": {"given_name": "Ann ", "family_name": "Weiß", "street": "Flat 2\r\n\r\n Mill House \n38 High St\n"},
            "bob": {"family_name": "Ode", "notes": "Dr", "street": "\n5 Quay Road"},
        },
    )
    german_partner.change_contract(columns=["external_id", FULL_NAME, *LINES])

    assert read_rows(german_partner, german_partner.create()) == [
        ["ann", "Ann Weiß", "Flat 2", "Mill House, 38 High St"],
        ["bob", "Dr Ode", "5 Quay Road", ""],
        ["cy", "", "", ""],
    ]
    with pytest.raises(ContactDataError, match="used by contracts"):
        rename_field(get_fields(german_partner.tenant.id)["notes"], "title")


def test_notice_repeats_joined_and_cut_cells_as_they_were_sent(german_partner: GermanPartner) -> None:
    tenant = german_partner.tenant
    sent = {
        "given_name": "Ann",
        "notes": "von",
        "family_name": "Weiß",
        "street": "Flat 2\nHigh St",
        "postal_code": "N1",
    }
    save_contacts(tenant.id, {"ann": sent})
    columns = [FULL_NAME | {"max_length": 10}, *LINES, "postal_code"]
    german_partner.change_contract(columns=columns, too_long="cut", notices_to="/privacy")
    assert ["Ann von We", "Flat 2", "High St", "N1"] in read_rows(german_partner, german_partner.create())
    save_contacts(tenant.id, {"ann": {"notes": "never sent"}})

    erase(tenant, external_id="ann")

    (notice,) = collect_notices(german_partner.recipient)
    assert notice["identifiers"] == [
        {"Name": "Ann von We", "Address 1": "Flat 2", "Address 2": "High St", "postal_code": "N1"}
    ]
    process_requests()
    assert "von" not in str(list(FormerIdentifiers.objects.values_list("originals")))


def test_spreadsheet_error_is_counted_and_reaches_no_column(german_partner: GermanPartner) -> None:
    delete(german_partner.tenant)
    errors = {"given_name": "Ann", "family_name": "#N/A", "street": "#REF!", "phone": "#N/A", "country": "DE"}
    others = {"given_name": "#1", "phone": "ask at desk", "country": "DE"}
    save_contacts(german_partner.tenant.id, {"ann": errors, "bob": others})
    german_partner.change_contract(columns=[FULL_NAME, "family_name", *LINES, "phone"], max_invalid_percent=100)
    job = german_partner.create()

    assert read_rows(german_partner, job) == [["Ann", "", "", "", ""], ["#1", "", "", "", "ask at desk"]]

    counts = german_partner.api_client.get(f"{job.id}/receipt/").json()["file"]["counts"]
    assert counts["invalid"] == {"family_name": 1, "street": 1, "phone": 2}
    assert counts["blanked"] == {"family_name": 1, "street": 1, "phone": 1}


def test_long_values_hold_the_export_and_are_cut_once_it_is_released(german_partner: GermanPartner) -> None:
    german_partner.change_contract(columns=["external_id", SHORT_CITY])
    job = german_partner.create()

    assert "Values in the column city are too long (2)" in release(german_partner, job)

    assert read_rows(german_partner, job) == [["ann", "Berl"], ["bob", "Bonn"], ["cy", "Berl"]]
    assert german_partner.api_client.get(f"{job.id}/receipt/").json()["file"]["counts"]["cut"] == {"city": 2}


def test_delta_is_held_only_for_long_values_that_it_contains(german_partner: GermanPartner) -> None:
    german_partner.change_contract(columns=["external_id", SHORT_CITY], **DELTAS)
    first = german_partner.create()
    release(german_partner, first)
    german_partner.deliver(first)

    save_contacts(german_partner.tenant.id, {"bob": {"city": "Ulm"}})

    assert read_rows(german_partner, german_partner.create()) == [["bob", "Ulm", "changed"]]


@pytest.mark.parametrize(
    ("terms", "message"),
    [
        ({"columns": [LINES[1]]}, "Add a column for line 1"),
        ({"columns": [FULL_NAME | {"line": 1}]}, "but not both"),
        ({"columns": [FULL_NAME | {"format": "sha256"}]}, "written as imported"),
        ({"columns": [SHORT_CITY | {"format": "sha256"}]}, "never cut"),
        ({"columns": [SHORT_CITY], "only_changes": True, "key_column": "city"}, "one whole field"),
        ({"columns": ["external_id", CAMPAIGN], **DELTAS}, "would change every row"),
        ({"columns": ["external_id", CAMPAIGN, CAMPAIGN]}, "its own header"),
        ({"columns": ["external_id", CAMPAIGN | {"value": "SPR27"}]}, "takes no text"),
    ],
)
def test_contract_rejects_columns_that_would_lose_or_corrupt_data(terms: dict[str, Any], message: str) -> None:
    with pytest.raises(ValidationError, match=message):
        make_contract(**terms)


def test_ids_email_addresses_and_phone_numbers_are_never_cut(german_partner: GermanPartner) -> None:
    for key in ("external_id", "email", "phone"):
        for column in ({"field": key}, {"field": "city", "joined_with": [key]}):
            contract = make_contract(columns=[column | {"max_length": 5}])
            with pytest.raises(SelectionError, match="always written whole"):
                ContactQuery.load(german_partner.tenant.id, contract).validate()


def test_entered_value_is_validated_and_compared_on_a_retry(german_partner: GermanPartner) -> None:
    german_partner.change_contract(columns=["external_id", CAMPAIGN])
    invalid = [{"Campaign": text} for text in ("", "-1", "=A1", "a b", "a@b.de", "É", "x" * 61)]
    for values in ({}, SPRING | {"Other": "x"}, *invalid):
        assert list(german_partner.post(column_values=values).json()["fields"]) == ["column_values"]
    job = german_partner.create(column_values=SPRING, name="Spring")
    retry = {"id": str(job.id), "name": "Spring", "column_values": SPRING}

    assert german_partner.post(**retry).status_code == 200
    assert german_partner.post(**retry | {"column_values": {"Campaign": "SUM27"}}).status_code == 409
    assert german_partner.post(**retry | {"name": "Summer"}).status_code == 409
    assert read_rows(german_partner, job)[0] == ["ann", "SPR27"]
    assert read_rows(german_partner, german_partner.create(column_values={"Campaign": "SUM27"}))[0] == ["ann", "SUM27"]


def test_replacement_inherits_the_name_and_entered_values(german_partner: GermanPartner) -> None:
    german_partner.change_contract(columns=["external_id", CAMPAIGN])
    original = german_partner.run_and_lose_file(german_partner.create(column_values=SPRING, name="Spring"))
    german_partner.change_contract(columns=["external_id"])
    assert "takes no value for each export in: Campaign" in find_refusal(ExportJob.objects.get(id=original.id))
    german_partner.change_contract(columns=["external_id", CAMPAIGN])

    result = decisions.request_replacement(ExportJob.objects.get(id=original.id))

    assert isinstance(result, Created)
    assert read_rows(german_partner, result.job)[0] == ["ann", "SPR27"]
    assert german_partner.api_client.get(f"{result.job.id}/").json()["name"] == "Spring"


def test_export_is_rejected_if_its_values_no_longer_match_the_contract(german_partner: GermanPartner) -> None:
    without = german_partner.create()
    german_partner.change_contract(columns=["external_id", CAMPAIGN])
    with_value = german_partner.create(column_values=SPRING)
    assert german_partner.run(without).status == Status.REJECTED

    german_partner.change_contract(columns=["external_id"])

    assert german_partner.run(with_value).status == Status.REJECTED
    assert all("Campaign" in reasons[0] for reasons in ExportRejection.objects.values_list("reasons", flat=True))


def test_export_with_entered_values_cannot_change_partner(german_partner: GermanPartner) -> None:
    other = DestinationFactory.create(tenant=german_partner.tenant)
    plain = german_partner.create()
    german_partner.change_contract(columns=["external_id", CAMPAIGN])
    job = german_partner.create(column_values=SPRING)
    body = {"destination_id": str(other.id), "expected_version": 1}

    assert german_partner.api_client.post(body, f"{job.id}/terms/").status_code == 409
    assert german_partner.api_client.post(body, f"{plain.id}/terms/").status_code == 200
    assert reload(job).destination_id == german_partner.destination.id
    operator = sign_in_as("Export operators", german_partner.tenant)
    assert "Cancel it, and start a new export." in text_of(operator.get(f"{EXPORTS}{job.id}/terms/"))


def test_schedule_passes_its_name_and_values_to_its_exports(german_partner: GermanPartner) -> None:
    german_partner.change_contract(columns=["external_id", CAMPAIGN])
    other = german_partner.create(column_values=SPRING)
    administrator = sign_in_as("Export administrators", german_partner.tenant)
    add = "/admin/exports/schedule/add/"
    assert "Fill in “Campaign”." in text_of(submit_form(administrator, add, days="* * *", at="06:00"))
    entered = {"days": "* * *", "at": "06:00", "name": "Welcome pack", "value-Campaign": "HELLO"}
    page = submit_form(administrator, add, **entered, **EVERYONE)["Location"]
    Schedule.objects.update(next_run_at=timezone.now() - timedelta(seconds=1))

    run_as("api", run_schedules.run)

    job = ExportJob.objects.exclude(id=other.id).get()
    assert read_rows(german_partner, job)[0] == ["ann", "HELLO"]
    assert list_export_ids(administrator, q="welcome") == [str(job.id)]
    assert [each["id"] for each in german_partner.api_client.get("?name=PACK").json()["results"]] == [str(job.id)]
    for search, is_found in (("pack", True), ("parcel", False)):
        assert ("Welcome pack" in text_of(administrator.get("/admin/exports/schedule/", {"q": search}))) is is_found
    german_partner.change_contract(columns=["external_id", CAMPAIGN | {"header": "Code"}])
    assert "rejected. The contract needs a value for each export in: Code." in text_of(administrator.get(page))


def test_invalid_value_is_refused_at_a_column_with_a_percent_sign(german_partner: GermanPartner) -> None:
    german_partner.change_contract(columns=["external_id", {"format": "per_export", "header": "Rate %"}])
    operator = sign_in_as("Export operators", german_partner.tenant)
    url = f"{EXPORTS}start/?destination={german_partner.destination.id}"

    page = submit_form(operator, url, confirmed="yes", **{name_value_input("Rate %"): "a b"})

    assert "Rate %: Enter up to 60 letters" in text_of(page)
