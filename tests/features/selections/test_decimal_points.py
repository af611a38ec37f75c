"""In a condition, a point marks decimals. A note says so if it may have been meant to group thousands."""

import pytest

from exports.admin.partners.base import destination_url
from exports.choices import FieldType
from exports.contacts.store import save_contacts
from exports.models import ContactField
from tests.support.console.pages import EXPORTS, enter_condition, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contracts import finish_test
from tests.support.factories import ContactFieldFactory
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"
REASON = "because a point marks decimals"


@pytest.fixture
def partner(german_partner: GermanPartner) -> GermanPartner:
    tenant = german_partner.tenant
    field = ContactFieldFactory.create(tenant=tenant, key="total", label="Total given", type=FieldType.NUMBER)
    ContactField.objects.filter(id=field.id).update(currency="EUR")
    return german_partner


def preview(partner: GermanPartner, field: str, comparison: str, text: str) -> str:
    operator = sign_in_as("Export operators", partner.tenant)
    return text_of(submit_form(operator, START, preview="yes", **enter_condition(field, comparison, text)))


@pytest.mark.parametrize(
    ("comparison", "text", "note"),
    [
        ("greater", "1.000", "“1.000” counts as 1, not as 1000"),
        ("less", "1.000\N{NO-BREAK SPACE}€", "“1.000 €” counts as 1, not as 1000"),
        ("is", "EUR 12.500", "“EUR 12.500” counts as 12.5, not as 12500"),
        ("one_of", "500, 1.234, 2.000", "“1.234” counts as 1.234, not as 1234"),
    ],
)
def test_one_note_says_what_the_value_counts_as(partner: GermanPartner, comparison: str, text: str, note: str) -> None:
    page = preview(partner, "total", comparison, text)

    assert f"Total given: {note}, {REASON}." in page
    assert page.count(REASON) == 1


def test_second_condition_gets_its_own_note(partner: GermanPartner) -> None:
    operator = sign_in_as("Export operators", partner.tenant)
    second = {"filters-1-field": "total", "filters-1-operator": "less", "filters-1-value": "5.000"}
    entered = enter_condition("total", "greater", "1.000") | second | {"filters-TOTAL_FORMS": "2"}

    page = text_of(submit_form(operator, START, preview="yes", **entered))

    assert "“1.000” counts as 1, not as 1000," in page
    assert "“5.000” counts as 5, not as 5000," in page


def test_point_in_a_currency_sign_marks_no_decimals(partner: GermanPartner) -> None:
    ContactField.objects.filter(key="total").update(currency="CHF")

    assert REASON not in preview(partner, "total", "greater", "Fr. 1,000")
    assert "“Fr. 1.000” counts as 1, not as 1000," in preview(partner, "total", "greater", "Fr. 1.000")


def test_value_that_is_clear_refused_or_no_number_gets_no_note(partner: GermanPartner) -> None:
    for condition in (
        ("total", "one_of", "1000, 0.125, 12.5, 1.0000"),
        ("total", "greater", "1,000"),
        ("total", "greater", "1.000 $"),
        ("total", "empty", "1.000"),
        ("city", "is", "1.000"),
    ):
        assert REASON not in preview(partner, *condition), condition


def test_author_and_approver_read_the_note(partner: GermanPartner) -> None:
    author = sign_in_as("Export administrators", partner.tenant)
    editor = destination_url(partner.destination, "contract_selection")
    submit_form(author, editor, **enter_condition("total", "greater", "1.000"))
    assert REASON in text_of(author.get(editor))

    proposed = submit_form(author, destination_url(partner.destination, "contract_review"), reason="As agreed.")
    finish_test(partner.destination.contracts.latest("version"))

    assert REASON in text_of(sign_in_as("Export administrators", partner.tenant).get(proposed["Location"]))


def test_note_is_true_of_the_file(partner: GermanPartner) -> None:
    totals = {"ann": "5", "bob": "1"}
    save_contacts(partner.tenant.id, {name: {"country": "DE", "total": total} for name, total in totals.items()})

    job = partner.create(selection={"conditions": [{"field": "total", "operator": "greater", "values": ["1.000"]}]})

    assert partner.receive(job) == ["ann"]
