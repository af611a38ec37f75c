"""A one-off selection can remove contacts from an export, but never add them (invariant I11).

Most tests check the file that the partner receives.
"""

import json
import uuid
from datetime import timedelta
from typing import Any

import pytest
from django.contrib.auth.models import Group, User
from django.utils import timezone

from exports.actions import run_schedules
from exports.actions.create_export import Created
from exports.contacts.fields import get_fields
from exports.files.selections import ERASED, MAX_LISTED_CONTACTS, SEQUENTIAL
from exports.models import ExportJob, ExportRejection, Schedule, Selection
from exports.states import Status
from exports.support.program import BASE_DIR
from tests.support import decisions
from tests.support.console.pages import EVERYONE, EXPORTS, fields_of, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.docs.pages import find_code_blocks
from tests.support.factories import ContactFactory, ContractFactory, DestinationFactory, ScheduleFactory, TenantFactory
from tests.support.privacy import erase
from tests.support.roles import RoleClient, run_as
from tests.support.selections import GermanPartner
from tests.support.transitions import cancel

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
ADD_SCHEDULE = "/admin/exports/schedule/add/"
BERLIN = {"field": "city", "operator": "is", "values": ["berlin"]}
BERLIN_ROW = {"filters-0-field": "city", "filters-0-operator": "is", "filters-0-value": "Berlin"}


@pytest.fixture
def operator(german_partner: GermanPartner) -> RoleClient:
    return sign_in_as("Export operators", german_partner.tenant, username="olga")


def sign_in_to_list_contacts(partner: GermanPartner) -> RoleClient:
    web_client = sign_in_as("Export administrators", partner.tenant, username="ada")
    User.objects.get(username="ada").groups.add(Group.objects.get(name="Contact managers"))
    return web_client


def run_schedule() -> Any:
    Schedule.objects.update(next_run_at=timezone.now() - timedelta(seconds=1))
    run_as("api", run_schedules.run)
    return ExportJob.objects.latest("created_at")


def test_one_off_selection_cannot_override_the_contract_filter(german_partner: GermanPartner) -> None:
    both = {"conditions": [BERLIN], "external_ids": ["bob", "cy", "dee"]}

    assert german_partner.receive(german_partner.create()) == ["ann", "bob", "cy"]
    assert german_partner.receive(german_partner.create(selection={"external_ids": ["bob", "dee"]})) == ["bob"]
    assert german_partner.receive(german_partner.create(selection={"conditions": [BERLIN]})) == ["ann", "cy"]
    assert german_partner.receive(german_partner.create(selection=both)) == ["cy"]
    assert german_partner.receive(german_partner.create()) == ["ann", "bob", "cy"]


def test_unknown_contact_ids_are_listed_in_the_response(german_partner: GermanPartner) -> None:
    ContactFactory.create(external_id="of-another-tenant", country="DE")
    german_partner.change_contract(send_empty=True)

    body = german_partner.post(selection={"external_ids": ["typo", "of-another-tenant"]}).json()

    assert body["unknown_ids"] == ["of-another-tenant", "typo"]
    assert body["selection"] == {
        "conditions": [],
        "not_sent_recently": None,
        "one_row_per": None,
        "limit": None,
        "is_stop_file": None,
        "listed_count": 0,
        "unknown_count": 2,
        "erased_count": 0,
    }
    assert german_partner.receive(ExportJob.objects.get()) == []


def test_empty_or_invalid_selection_creates_nothing(german_partner: GermanPartner) -> None:
    changes: list[Any] = [{"field": "town"}, {"values": []}, {"operator": "before"}, {"negate": True}]
    selections: list[Any] = [None, {}, {"conditions": []}, {"external_ids": []}, {"ids": ["ann"]}]
    selections.append({"external_ids": ["ann"] * (MAX_LISTED_CONTACTS + 1)})

    for selection in [*selections, *({"conditions": [BERLIN | change]} for change in changes)]:
        assert list(german_partner.post(selection=selection).json()["fields"]) == ["selection"]

    assert (ExportJob.objects.count(), Selection.objects.count()) == (0, 0)


def test_client_must_send_the_same_selection_when_it_retries(german_partner: GermanPartner) -> None:
    job_id = str(german_partner.create(selection={"external_ids": ["ann", "bob"]}).id)
    delete(german_partner.tenant, "bob")
    german_partner.change_contract(file_name="people.csv")

    assert german_partner.post(id=job_id, selection={"external_ids": ["bob", "ann"]}).status_code == 200
    assert german_partner.post(id=job_id, selection={"external_ids": ["ann"]}).status_code == 409
    assert german_partner.post(id=job_id).status_code == 409
    assert Selection.objects.count() == 1


def test_replacement_export_inherits_the_contact_selection(german_partner: GermanPartner) -> None:
    original = german_partner.run_and_lose_file(german_partner.create(selection={"external_ids": ["bob"]}))

    result = decisions.request_replacement(original)

    assert isinstance(result, Created)
    assert german_partner.receive(result.job) == ["bob"]
    assert german_partner.api_client.get(f"{result.job.id}/receipt/").json()["selection"]["listed_count"] == 1


@pytest.mark.parametrize("terms", [{"file_name": "people.csv"}, {"only_changes": True, "key_column": "external_id"}])
def test_sequential_destination_rejects_one_off_selections(
    german_partner: GermanPartner, operator: RoleClient, terms: dict[str, Any]
) -> None:
    selection = {"external_ids": ["ann"]}
    other = DestinationFactory.create(tenant=german_partner.tenant)
    ContractFactory.create(destination=other, account=german_partner.account, active=True)
    queued = german_partner.create(selection=selection)
    moved = german_partner.create(selection=selection, destination_id=str(other.id))
    partner_id = str(german_partner.destination.id)

    german_partner.change_contract(**terms)
    german_partner.api_client.post({"destination_id": partner_id, "expected_version": 1}, f"{moved.id}/terms/")

    (message,) = german_partner.post(selection=selection).json()["fields"]["selection"]
    assert message.startswith(SEQUENTIAL)  # It may go on to suggest a file name.
    assert SEQUENTIAL in text_of(submit_form(operator, START, destination=partner_id, external_ids="ann"))
    assert [german_partner.run(job).status for job in (queued, moved)] == [Status.REJECTED] * 2
    assert list(ExportRejection.objects.values_list("reasons", flat=True)) == [[message]] * 2
    assert german_partner.recipient.list_files() == []


def test_operator_can_review_and_export_a_contact_selection(
    german_partner: GermanPartner, operator: RoleClient
) -> None:
    german_partner.change_contract(console_cancellation_seconds=0)
    User.objects.get(username="olga").groups.add(Group.objects.get(name="Contact managers"))  # may see the count
    with_row = submit_form(operator, START, edit="filters-add", external_ids="ann\r\nbob\r\n\r\ntypo")

    review = operator.post(START, fields_of(with_row) | BERLIN_ROW)

    for text in ("Unknown IDs (1): typo", "Not listed by ID \N{MINUS SIGN}1 1", "Rows in the file 1"):
        assert text in text_of(review)
    assert fields_of(operator.post(START, fields_of(review) | {"edit": "back"})).items() >= BERLIN_ROW.items()
    for _ in range(2):
        page = operator.post(START, fields_of(review) | {"confirmed": "yes"}, follow=True)
    assert "City is Berlin" in text_of(page)
    assert german_partner.receive(ExportJob.objects.get()) == ["ann"]


def test_export_form_rejects_an_incomplete_management_form(
    operator: RoleClient,
) -> None:
    fields = fields_of(operator.get(START)) | BERLIN_ROW | {"confirmed": "yes"}
    del fields["filters-TOTAL_FORMS"]

    assert operator.post(START, fields).status_code == 400


def test_rerunning_an_export_reuses_the_original_contact_selection(
    german_partner: GermanPartner, operator: RoleClient
) -> None:
    german_partner.change_contract(console_cancellation_seconds=0)
    first = german_partner.create(selection={"conditions": [BERLIN], "external_ids": ["ann", "bob"]})
    cancel(first)
    url = operator.get(f"{EXPORTS}{first.id}/again/")["Location"]

    submit_form(operator, url, confirmed="yes")

    assert german_partner.receive(ExportJob.objects.exclude(id=first.id).get()) == ["ann"]
    assert sign_in_as("Export operators", TenantFactory.create()).get(url).status_code == 404
    assert operator.get(START, {"again": str(uuid.uuid4())}).status_code == 404


def test_editing_a_schedule_affects_only_later_runs(german_partner: GermanPartner) -> None:
    web_client = sign_in_to_list_contacts(german_partner)
    assert "Unknown IDs (1): typo" in text_of(
        submit_form(web_client, ADD_SCHEDULE, days="* * *", at="06:00", external_ids="ann\ntypo")
    )
    page = submit_form(web_client, ADD_SCHEDULE, days="* * *", at="06:00", external_ids="ann")["Location"]
    first = run_schedule()

    submit_form(web_client, page, external_ids="bob")

    assert german_partner.receive(first) == ["ann"]
    assert german_partner.receive(run_schedule()) == ["ann", "bob"]
    submit_form(web_client, page, keep_list="", **EVERYONE)
    assert german_partner.receive(run_schedule()) == ["ann", "bob", "cy"]


def test_scheduled_export_is_empty_after_its_contacts_are_deleted(
    german_partner: GermanPartner,
) -> None:
    german_partner.change_contract(send_empty=True)
    web_client = sign_in_to_list_contacts(german_partner)
    page = submit_form(web_client, ADD_SCHEDULE, days="* * *", at="06:00", external_ids="ann")["Location"]
    delete(german_partner.tenant, "ann")

    assert submit_form(web_client, page, at="07:00").status_code == 302

    assert german_partner.receive(run_schedule()) == []


def test_integration_guide_has_a_working_selection_example(german_partner: GermanPartner) -> None:
    (example,) = (
        block for block in find_code_blocks(BASE_DIR / "docs/reference/api.md", "json") if '"selection"' in block
    )

    assert german_partner.receive(german_partner.create(**json.loads(example))) == ["ann"]


def test_erasure_removes_contact_identifiers_from_an_export_selection(german_partner: GermanPartner) -> None:
    addresses = ["ann@example.org", "CY@Example.org", "stranger@example.org"]
    by_email = {"field": "email", "operator": "one_of", "values": addresses}
    by_id = {"field": "external_id", "operator": "one_of", "values": ["ann", "cy"]}
    requested = {"conditions": [BERLIN, by_email, by_id], "external_ids": ["ann", "cy"]}
    job = german_partner.create(selection=requested)

    erase(german_partner.tenant, external_id="cy")
    erase(german_partner.tenant, email="stranger@example.org")

    retry = german_partner.post(id=str(job.id), selection=requested)
    stored = retry.json()["selection"]
    assert [condition["values"] for condition in stored["conditions"]] == [["berlin"], ["ann@example.org"], ["ann"]]
    assert (retry.status_code, stored["listed_count"], stored["erased_count"]) == (200, 1, 4)
    assert german_partner.receive(job) == ["ann"]


def test_export_is_rejected_after_erasure_empties_its_filter(
    german_partner: GermanPartner, operator: RoleClient
) -> None:
    job = german_partner.create(
        selection={"conditions": [{"field": "phone", "operator": "is", "values": ["+49 (30) 1234567"]}]}
    )

    erase(german_partner.tenant, external_id="cy")

    assert Selection.objects.get().conditions[0]["values"] == []
    assert (german_partner.run(job).status, german_partner.recipient.list_files()) == (Status.REJECTED, [])
    assert f"{ERASED} Choose the contacts again." in text_of(operator.get(f"{EXPORTS}{job.id}/change/"))
    assert (
        submit_form(operator, operator.get(f"{EXPORTS}{job.id}/again/")["Location"], confirmed="yes").status_code == 400
    )


def test_cannot_delete_a_field_that_a_selection_needs(
    german_partner: GermanPartner,
) -> None:
    manager = sign_in_as("Contact managers", german_partner.tenant)
    url = f"/admin/fields/{get_fields(german_partner.tenant.id)['city'].id}/delete/"
    job = german_partner.create(selection={"conditions": [BERLIN]})
    assert "is used by an unfinished export" in text_of(submit_form(manager, url))

    german_partner.deliver(job)
    assert submit_form(manager, url).status_code == 302

    ScheduleFactory.create(destination=german_partner.destination, selection=Selection.objects.get())
    assert "is used by a schedule" in text_of(submit_form(manager, url))


def test_schedule_filters_require_a_non_sequential_destination(
    german_partner: GermanPartner,
) -> None:
    web_client = sign_in_as("Export administrators", german_partner.tenant)
    form = {"days": "* * *", "at": "06:00", "filters-TOTAL_FORMS": "1", **BERLIN_ROW}
    assert submit_form(web_client, ADD_SCHEDULE, **form).status_code == 302
    assert german_partner.receive(run_schedule()) == ["ann", "cy"]

    german_partner.change_contract(file_name="people.csv")

    assert SEQUENTIAL in text_of(submit_form(web_client, ADD_SCHEDULE, **form))
    assert german_partner.run(run_schedule()).status == Status.REJECTED
    assert "people.csv" not in german_partner.recipient.list_files()
