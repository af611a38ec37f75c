"""The console refuses a number that is read differently from country to country. For a program, a point is decimal."""

import pytest
from django.utils import timezone

from exports.choices import FieldType
from exports.contacts.store import save_contacts
from exports.models import ContactField, ExportJob, Schedule, Selection
from tests.support.background import run_job
from tests.support.console.pages import EXPORTS, enter_condition, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContactFieldFactory, ScheduleFactory
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
TOTALS = {"ann": "1250", "bob": "5.5", "cy": "1"}
OVER_ONE = {"conditions": [{"field": "total", "operator": "greater", "values": ["1.000"]}]}
AMBIGUOUS = "can be read in two ways"


@pytest.fixture
def partner(german_partner: GermanPartner) -> GermanPartner:
    tenant = german_partner.tenant
    field = ContactFieldFactory.create(tenant=tenant, key="total", label="Total given", type=FieldType.NUMBER)
    ContactField.objects.filter(id=field.id).update(currency="EUR")
    save_contacts(tenant.id, {name: {"total": total} for name, total in TOTALS.items()})
    german_partner.change_contract(console_cancellation_seconds=0)
    return german_partner


def start(partner: GermanPartner, field: str, comparison: str, text: str) -> str:
    operator = sign_in_as("Export operators", partner.tenant)
    return text_of(submit_form(operator, START, confirmed="yes", **enter_condition(field, comparison, text)))


@pytest.mark.parametrize(
    ("comparison", "text", "problem"),
    [
        ("greater", "1.000", f"“1.000” {AMBIGUOUS}. Enter 1000 or 1."),
        ("greater", "1,000", f"“1,000” {AMBIGUOUS}. Enter 1000 or 1."),
        ("less", "-3.875\N{NO-BREAK SPACE}€", f"“-3.875 €” {AMBIGUOUS}. Enter -3875 or -3.8750."),
        ("is", "EUR 12.500", f"“EUR 12.500” {AMBIGUOUS}. Enter 12500 or 12.5."),
        ("none_of", "500, 1.234", f"“1.234” {AMBIGUOUS}. Enter 1234 or 1.2340."),
        ("none_of", "500, 1,250", "“1,250” can be one number or two. Leave out the comma, or put a space after it."),
        ("greater", "1.000 $", "enter a valid number value"),
    ],
)
def test_unclear_number_starts_no_export(partner: GermanPartner, comparison: str, text: str, problem: str) -> None:
    assert f"Total given: {problem}" in start(partner, "total", comparison, text)
    assert not ExportJob.objects.exists()


@pytest.mark.parametrize(
    ("field", "comparison", "text", "sent"),
    [
        ("total", "greater", "1000", ["ann"]),
        ("total", "greater", "3.8750", ["ann", "bob"]),
        ("total", "greater", "0.125", ["ann", "bob", "cy"]),
        ("total", "is", "1,250.00", ["ann"]),
        ("total", "one_of", "1, 250,1250", ["ann", "cy"]),
        ("city", "is_not", "1.000", ["ann", "bob", "cy"]),
    ],
)
def test_clear_value_is_accepted(
    partner: GermanPartner, *, field: str, comparison: str, text: str, sent: list[str]
) -> None:
    start(partner, field, comparison, text)

    assert partner.receive(ExportJob.objects.get()) == sent


def test_program_means_decimals_but_who_repeats_its_export_is_asked(partner: GermanPartner) -> None:
    job = partner.create(selection=OVER_ONE)
    assert partner.receive(job) == ["ann", "bob"]

    operator = sign_in_as("Export operators", partner.tenant)
    again = operator.get(f"{EXPORTS}{job.id}/again/")["Location"]

    assert AMBIGUOUS in text_of(submit_form(operator, again, confirmed="yes"))


def test_schedule_keeps_its_stored_number_but_takes_no_new_one(partner: GermanPartner) -> None:
    partner.deliver(partner.create(selection=OVER_ONE))
    schedule = ScheduleFactory.create(
        destination=partner.destination, selection=Selection.objects.get(), window_hours=12
    )
    administrator = sign_in_as("Export administrators", partner.tenant)
    url = f"/admin/exports/schedule/{schedule.id}/change/"

    assert AMBIGUOUS in text_of(submit_form(administrator, url, **enter_condition("total", "greater", "2.000")))
    assert submit_form(administrator, url, name="Donors").status_code == 302

    Schedule.objects.update(next_run_at=timezone.now())
    run_job("exports.start_scheduled")
    assert ExportJob.objects.count() == 2
    assert partner.receive(ExportJob.objects.latest("created_at")) == ["ann", "bob"]
