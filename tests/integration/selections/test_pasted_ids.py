"""A pasted line holds several IDs, unless a contact has all of it."""

from typing import Any

import pytest

from exports.contacts.store import delete_contacts, save_contacts
from exports.files.selections import MAX_LISTED_CONTACTS
from exports.models import Contact, ExportJob
from tests.support.console.pages import EXPORTS, SOME, sign_in_as, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

START = f"{EXPORTS}start/"


@pytest.fixture
def partner(german_partner: GermanPartner) -> GermanPartner:
    german_partner.change_contract(console_cancellation_seconds=0)
    save_contacts(german_partner.tenant.id, {name: {"country": "DE"} for name in ("bob,cy", "Roe, Jo", "AB 12")})
    return german_partner


def start(partner: GermanPartner, pasted: str) -> Any:
    operator = sign_in_as("Export operators", partner.tenant)
    return submit_form(operator, START, confirmed="yes", external_ids=pasted, **SOME)


@pytest.mark.parametrize(
    ("pasted", "sent"),
    [
        ("ann,bob", ["ann", "bob"]),
        ("ann, bob,\r\ncy, nobody", ["ann", "bob", "cy"]),
        ("ann;bob\tcy", ["ann", "bob", "cy"]),
        ("ann bob", ["ann", "bob"]),
        ('"ann", "Roe, Jo", AB 12', ["AB 12", "Roe, Jo", "ann"]),
        ("Roe, Jo; ann", ["Roe, Jo", "ann"]),
        ("bob,cy", ["bob,cy"]),
        ("ann\nXY bob", ["ann"]),
    ],
)
def test_pasted_ids_are_sent(partner: GermanPartner, pasted: str, sent: list[str]) -> None:
    start(partner, pasted)

    assert partner.receive(ExportJob.objects.get()) == sent


@pytest.mark.parametrize("pasted", ["2,345", "2 345", "2,345,345"])
def test_id_with_thousands_separators_selects_no_stranger(partner: GermanPartner, pasted: str) -> None:
    save_contacts(partner.tenant.id, {name: {"country": "DE"} for name in ("2", "345", "2345", "2345345")})

    page = start(partner, f"ann\n{pasted}")

    assert f"“{pasted}” can be one ID or several." in text_of(page)
    assert not ExportJob.objects.exists()


def test_id_of_a_deleted_contact_does_not_select_others(partner: GermanPartner) -> None:
    delete_contacts(partner.tenant.id, [Contact.objects.get(external_id="bob,cy").id])

    start(partner, "ann\nbob,cy")

    assert partner.receive(ExportJob.objects.get()) == ["ann"]


@pytest.mark.parametrize(("pasted", "unknown"), [("ann, zed", " zed"), (",", ",")])
def test_unknown_part_is_named(partner: GermanPartner, pasted: str, unknown: str) -> None:
    page = submit_form(sign_in_with_all_roles(partner.tenant), START, preview="yes", external_ids=pasted, **SOME)

    assert f"Unknown IDs (1):{unknown}" in text_of(page)


@pytest.mark.parametrize("separator", [",", " ", "\n"])
def test_too_many_ids_are_refused(partner: GermanPartner, separator: str) -> None:
    page = start(partner, separator.join(map(str, range(MAX_LISTED_CONTACTS + 1))))

    assert "List at most 10,000 IDs" in text_of(page)
    assert not ExportJob.objects.exists()
