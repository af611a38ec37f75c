"""Values that look the same are equal in comparisons. Files keep what was imported."""

import pytest

from exports.contacts.store import save_contacts
from tests.support.console.pages import EXPORTS, enter_condition, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.factories import ContactFieldFactory
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CURLY = "King\N{RIGHT SINGLE QUOTATION MARK}s Lynn"
STRAIGHT = "King's Lynn"


@pytest.mark.parametrize(
    ("field", "operator", "stored", "typed"),
    [
        ("city", "is_not", CURLY, STRAIGHT),
        ("city", "is_not", STRAIGHT, CURLY),
        ("city", "is_not", CURLY, "King\N{ACUTE ACCENT}s\N{NO-BREAK SPACE}Lynn"),
        ("city", "none_of", "Bad\N{NO-BREAK SPACE}Homburg", "Bad Homburg"),
        ("city", "none_of", "Baden\N{NON-BREAKING HYPHEN}Baden", "Baden-Baden"),
        ("city", "not_contains", "Haus „Sonne“", '"Sonne"'),
        ("email", "is_not", "o\N{RIGHT SINGLE QUOTATION MARK}neil@example.org", "o'neil@example.org"),
        ("tags", "has_none", "VIP, Don\N{RIGHT SINGLE QUOTATION MARK}t mail", "Don't mail"),
    ],
)
def test_exclusion_leaves_out_a_value_that_looks_the_same(
    german_partner: GermanPartner, *, field: str, operator: str, stored: str, typed: str
) -> None:
    ContactFieldFactory.create(tenant=german_partner.tenant, key="tags", type="tags")
    save_contacts(german_partner.tenant.id, {"ann": {field: stored}})

    job = german_partner.create(selection={"conditions": [{"field": field, "operator": operator, "values": [typed]}]})

    assert german_partner.receive(job) == ["bob", "cy"]


def test_file_keeps_the_imported_marks(german_partner: GermanPartner) -> None:
    save_contacts(german_partner.tenant.id, {"ann": {"city": CURLY}, "bob": {"city": STRAIGHT}})
    columns = ["city", {"field": "city", "header": "key", "format": "normalized"}]
    german_partner.change_contract(columns=columns, filters=[{"field": "city", "values": [STRAIGHT]}])

    lines = german_partner.path(german_partner.deliver()).read_text().splitlines()

    assert lines[1:] == [f"{CURLY},{CURLY.lower()}", f"{STRAIGHT},{STRAIGHT.lower()}"]


def test_ids_differ_by_their_marks(german_partner: GermanPartner) -> None:
    save_contacts(german_partner.tenant.id, {name: {"country": "DE"} for name in (CURLY, STRAIGHT)})

    for name in (CURLY, STRAIGHT):
        condition = {"field": "external_id", "operator": "is", "values": [name]}
        assert german_partner.receive(german_partner.create(selection={"conditions": [condition]})) == [name]


def test_exclusion_that_matches_by_other_marks_is_not_called_idle(german_partner: GermanPartner) -> None:
    save_contacts(german_partner.tenant.id, {"ann": {"city": CURLY}})
    entered = enter_condition("city", "none_of", f"{STRAIGHT}, Ulm")

    page = submit_form(sign_in_with_all_roles(german_partner.tenant), f"{EXPORTS}start/", preview="yes", **entered)

    assert "No contact has “Ulm” in City" in text_of(page)
