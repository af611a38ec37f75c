"""*Find a person* follows the selected contacts into the user's other tenants, and follows nobody else (I15, I16)."""

from typing import Any

import pytest

from exports.choices import FieldType
from exports.contacts.fields import add_field
from exports.contacts.store import save_contacts
from exports.models import Contact, PrivacyRequest
from tests.support.console.pages import fields_of, signed_in, text_of
from tests.support.crm import PAGES, list_stored
from tests.support.factories import TenantFactory, UserFactory
from tests.support.privacy import ALIASES

pytestmark = [
    pytest.mark.django_db(transaction=True, databases=ALIASES),
    pytest.mark.usefixtures("check_invariants"),
]

HOME = {"street": "7 Elm St", "postal_code": "60601"}
ANN = {"given_name": "Ann", "family_name": "Adler", **HOME}
EMAIL = {"email": "ann@example.org"}
ASSISTANT = {"email": "pat@example.org"}


class Search:
    """A search in two tenants. The first has Ann as contact `7`, and the second has `other` as contact `x`."""

    def __init__(self, other: dict[str, str], entered: dict[str, str]) -> None:
        first, self.second = TenantFactory.create_batch(2)
        add_field(first.id, "assistant", "Assistant email", FieldType.EMAIL)
        save_contacts(first.id, {"7": ANN | EMAIL | {"assistant": ASSISTANT["email"]}})
        save_contacts(self.second.id, {"x": other})
        self._officer = signed_in(UserFactory.create(tenants=[first, self.second], role="Privacy officers"))
        self.page = self._officer.post(f"{PAGES}search/", {"_tenant": first.id, **entered})

    def erase(self, **changes: Any) -> Any:
        """Submit the page with what it has selected."""
        form = fields_of(self.page, "confirmation") | {"kind": "Erasure", "confirms_erasure": "on"}
        return self._officer.post(f"{PAGES}search/", form | changes)


@pytest.mark.parametrize(
    "entered",
    [
        EMAIL,
        EMAIL | {"_tenant": ""},
        {"external_id": "7", "name": "Ann Adler", "street": "9 New Way", "postal_code": "99501"},
    ],
    ids=["by email", "no tenant selected", "after a move"],
)
def test_erasure_reaches_a_tenant_that_has_only_other_details(entered: dict[str, str]) -> None:
    search = Search(ANN, entered)
    assert "as a contact of another organization" in text_of(search.page)
    ann, other = Contact.objects.order_by("external_id").values_list("id", flat=True)
    assert search.page.context["checked"] == [ann]

    for _ in range(2):  # a double click
        assert search.erase(contacts=[ann, other]).status_code == 302

    assert (list_stored(), PrivacyRequest.objects.count()) == (set(), 2)


@pytest.mark.parametrize("writer", [{"name": "Sam Stone"}, {"email": "sam@example.org"}])
def test_id_from_another_system_erases_no_stranger_in_another_tenant(writer: dict[str, str]) -> None:
    assert Search(ANN | EMAIL, {"external_id": "7", **writer}).erase().status_code == 302

    assert list_stored() == {"7", "x"}


def test_erasure_does_not_follow_her_assistant_into_another_tenant() -> None:
    search = Search(ANN, EMAIL)
    assert search.erase().status_code == 302

    save_contacts(search.second.id, {"pat": ASSISTANT})

    assert list_stored() == {"x", "pat"}


def test_contact_that_the_user_deselects_is_not_followed() -> None:
    search = Search(ANN, EMAIL)

    assert search.erase(contacts=[]).status_code == 302

    assert not PrivacyRequest.objects.get(tenant=search.second).links.exists()


def test_matches_that_a_selection_uncovers_are_shown_before_anything_is_erased() -> None:
    search = Search(EMAIL, {"name": "Mrs A Adler", **HOME})
    ann, other = Contact.objects.order_by("external_id").values_list("id", flat=True)

    search.page = search.erase(contacts=[ann])

    assert f"There are more matches in {search.second.name}" in text_of(search.page)
    assert not PrivacyRequest.objects.exists()
    assert search.erase(contacts=[ann, other]).status_code == 302
    assert list_stored() == set()
