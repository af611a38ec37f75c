"""The contract editor refuses a new value that would be misread, and leaves a stored one alone."""

import pytest

from exports.admin.partners.base import destination_url
from tests.support.console.pages import enter_condition, sign_in_as, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContactFieldFactory
from tests.support.selections import GermanPartner

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.parametrize(
        ("field", "operator", "text", "problem"),
        [
            ("total", "greater", "1.000", "can be read in two ways"),
            ("city", "is_not", "Berlin, Bonn", "one value looks like several"),
        ],
    ),
]


@pytest.fixture
def partner(german_partner: GermanPartner) -> GermanPartner:
    ContactFieldFactory.create(tenant=german_partner.tenant, key="total", type="number")
    return german_partner


def test_new_value_cannot_be_proposed(
    partner: GermanPartner, *, field: str, operator: str, text: str, problem: str
) -> None:
    author = sign_in_as("Export administrators", partner.tenant)
    editor, review = (destination_url(partner.destination, f"contract_{step}") for step in ("selection", "review"))
    versions = partner.destination.contracts.count()

    assert problem in text_of(submit_form(author, editor, **enter_condition(field, operator, text)))
    assert problem in text_of(submit_form(author, editor))  # By now it is in the draft.
    assert problem in text_of(author.get(review))
    submit_form(author, review, reason="As agreed.")

    assert partner.destination.contracts.count() == versions


def test_stored_value_survives_another_change(
    partner: GermanPartner, *, field: str, operator: str, text: str, problem: str
) -> None:
    partner.change_contract(filters=[{"field": field, "operator": operator, "values": [text]}])
    author = sign_in_as("Export administrators", partner.tenant)
    editor, review = (destination_url(partner.destination, f"contract_{step}") for step in ("selection", "review"))

    assert submit_form(author, editor, **{"columns-0-header": "Number"}).status_code == 302
    assert problem not in text_of(author.get(review))
    submit_form(author, review, reason="Another header.")

    terms = partner.destination.contracts.latest("version").terms
    assert (terms["columns"][0]["header"], terms["filters"][0]["values"]) == ("Number", [text])
