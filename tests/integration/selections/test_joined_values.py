"""A new condition is refused if one of its values is plainly several. It is never split."""

from typing import Any

import pytest
from django.utils import timezone

from exports.contacts.store import save_contacts
from exports.files.typed_values import MIN_CONTAINING
from exports.models import ExportJob, Schedule
from tests.support.background import run_job
from tests.support.console.pages import EXPORTS, enter_condition, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContactFieldFactory
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ADD_SCHEDULE = "/admin/exports/schedule/add/"
JOINED = "one value looks like several, and no contact has it as a whole. To name several,"


def where(field: str, operator: str, *values: str) -> dict[str, Any]:
    return {"conditions": [{"field": field, "operator": operator, "values": values}]}


@pytest.mark.parametrize(
    ("field", "operator", "text"),
    [
        ("city", "is_not", "Berlin, Bonn"),
        ("city", "is_not", "BERLIN;bonn;Atlantis"),
        ("city", "is_not", "Berlin,"),
        ("city", "none_of", "Berlin | Bonn"),
        ("city", "none_of", "Berlin Bonn"),
        ("city", "not_contains", "Berlin, Bonn"),
        ("city", "is", "Berlin, Bonn"),
        ("external_id", "is_not", "ann, bob"),
    ],
)
def test_program_is_told_of_several_values_in_one(
    german_partner: GermanPartner, field: str, operator: str, text: str
) -> None:
    response = german_partner.post(selection=where(field, operator, text))

    assert response.status_code == 400
    assert JOINED in response.text
    assert not ExportJob.objects.exists()


@pytest.mark.parametrize(
    ("operator", "text", "sent"),
    [
        ("is_not", "Acme, Inc.", ["bob", "cy"]),
        ("not_contains", "acme, inc", ["bob", "cy"]),
        ("is_not", "Acme, Ltd.", ["ann", "bob", "cy"]),
        ("is_not", "Acme Inc.", ["ann", "bob", "cy"]),
    ],
)
def test_one_value_may_have_a_comma(german_partner: GermanPartner, operator: str, text: str, sent: list[str]) -> None:
    companies = {"ann": "Acme, Inc.", "bob": "Acme", "cy": "Inc."}
    save_contacts(german_partner.tenant.id, {name: {"company": company} for name, company in companies.items()})

    assert german_partner.receive(german_partner.create(selection=where("company", operator, text))) == sent


def test_tags_with_only_a_space_between_them_are_refused(german_partner: GermanPartner) -> None:
    ContactFieldFactory.create(tenant=german_partner.tenant, key="tags", type="tags")
    save_contacts(german_partner.tenant.id, {"ann": {"tags": "Board, No mail"}, "bob": {"tags": "Staff"}})

    assert JOINED in german_partner.post(selection=where("tags", "has_none", "Board Staff")).text
    assert german_partner.receive(german_partner.create(selection=where("tags", "has_none", "No mail"))) == [
        "bob",
        "cy",
    ]


def test_refusal_reveals_no_rare_fragment_and_no_id(german_partner: GermanPartner) -> None:
    staff = {f"staff{number}": {"email": f"s{number}@acme.example"} for number in range(MIN_CONTAINING)}
    save_contacts(german_partner.tenant.id, staff)

    def post(field: str, operator: str, text: str) -> int:
        return german_partner.post(selection=where(field, operator, text)).status_code

    assert post("email", "not_contains", "@acme, .example") == 400
    assert post("email", "not_contains", "@acme, ann@") == post("email", "not_contains", "@acme, zed@") == 201
    assert post("external_id", "is_not", "ann, bob") == post("external_id", "is_not", "ann, zed") == 400


@pytest.mark.parametrize(
    ("comparison", "text", "advice", "corrected"),
    [
        ("is_not", "Bonn, Ulm", "use “is none of”", "Bonn, Ulm"),
        ("none_of", "Bonn;Ulm", "enter each as a value of its own", "Bonn,Ulm"),
        ("none_of", 'Kiel, "Bonn, Ulm"', "enter each as a value of its own", "Kiel, Bonn, Ulm"),
    ],
)
def test_operator_who_follows_the_advice_leaves_the_people_out(
    german_partner: GermanPartner, *, comparison: str, text: str, advice: str, corrected: str
) -> None:
    save_contacts(german_partner.tenant.id, {"cy": {"city": "Ulm"}})
    german_partner.change_contract(console_cancellation_seconds=0)
    operator = sign_in_as("Export operators", german_partner.tenant)

    refused = submit_form(operator, f"{EXPORTS}start/", confirmed="yes", **enter_condition("city", comparison, text))
    submit_form(operator, f"{EXPORTS}start/", confirmed="yes", **enter_condition("city", "none_of", corrected))

    assert f"City: {JOINED} {advice}" in text_of(refused)
    assert german_partner.receive(ExportJob.objects.get()) == ["ann"]


def test_schedule_outlives_the_contact_that_had_its_value(german_partner: GermanPartner) -> None:
    administrator = sign_in_as("Export administrators", german_partner.tenant)
    entered = enter_condition("city", "is_not", "Berlin, Bonn") | {"cron_line": "0 6 * * 1"}
    assert JOINED in text_of(submit_form(administrator, ADD_SCHEDULE, **entered))
    save_contacts(german_partner.tenant.id, {"cy": {"city": "Berlin, Bonn"}})
    url = submit_form(administrator, ADD_SCHEDULE, **entered)["Location"]

    save_contacts(german_partner.tenant.id, {"cy": {"city": "Ulm"}})
    assert submit_form(administrator, url, name="Weekly").status_code == 302
    Schedule.objects.update(next_run_at=timezone.now())
    run_job("exports.start_scheduled")

    assert german_partner.receive(ExportJob.objects.get()) == ["ann", "bob", "cy"]


def test_retry_returns_its_export_after_the_contacts_have_changed(german_partner: GermanPartner) -> None:
    selection = where("city", "is_not", "Bonn, Ulm")
    job = german_partner.create(selection=selection)
    save_contacts(german_partner.tenant.id, {"cy": {"city": "Ulm"}})

    assert german_partner.post(id=str(job.id), selection=selection).status_code == 200
    assert german_partner.post(selection=selection).status_code == 400
