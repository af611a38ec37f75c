"""Fails while a field type or a comparison is only partly added. docs/architecture.md has the recipes."""

import pytest

from exports.choices import FieldType, Operator
from exports.contacts.conditions import DATE_WINDOWS, OPERATOR_LABELS, WITH_DAYS, WITH_LIST, WITHOUT_VALUE
from exports.contacts.field_types import TYPES, normalize
from exports.contacts.fields import get_fields
from exports.contacts.store import save_contacts
from exports.files.source import ContactQuery
from exports.models import Tenant
from tests.support.contracts import make_contract
from tests.support.factories import ContactFieldFactory
from tests.support.oracle.terms import COMPARISONS

MATCH_THEMSELVES = {"is", "one_of", "contains", "has_any", "has_all", "not_empty"}


def test_every_comparison_has_a_label_a_type_and_a_meaning_in_the_oracle() -> None:
    on_fields = set(Operator) - set(WITH_LIST)

    assert OPERATOR_LABELS.keys() == set(Operator)
    assert {operator for each in TYPES.values() for operator in each.operators} == on_fields
    assert COMPARISONS.keys() == on_fields


@pytest.mark.django_db
@pytest.mark.parametrize("field_type", FieldType)
def test_every_type_stores_its_example_and_runs_its_comparisons(tenant: Tenant, field_type: FieldType) -> None:
    definition = TYPES[field_type]
    ContactFieldFactory.create(tenant=tenant, key="sample", type=field_type)
    save_contacts(tenant.id, {"1": {"sample": definition.example}})
    value = normalize(field_type, definition.example.partition(",")[0])

    def count(operator: Operator) -> int | None:
        values = [] if operator in WITHOUT_VALUE else ["30" if operator in WITH_DAYS else value]
        contract = make_contract(filters=[{"field": "sample", "operator": operator, "values": values}])
        return ContactQuery(tenant.id, contract, get_fields(tenant.id)).count()

    counts = {operator: count(operator) for operator in definition.operators}

    assert value
    # What a date window matches depends on today's date.
    assert {operator for operator, found in counts.items() if found} - set(DATE_WINDOWS) == MATCH_THEMSELVES & set(
        counts
    )
