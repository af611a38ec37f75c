"""Someone who has opted out stays out if a writer says nothing, and if a user accepts what the console suggests."""

import csv
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from exports.contracts.versions import read_contract
from tests.support.console.pages import sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, preview_and_confirm, upload_text
from tests.support.contracts import approve, change_terms, propose
from tests.support.factories import ContactFieldFactory, DestinationFactory, ListFactory
from tests.support.letter_shop import LetterShop
from tests.support.lists import not_on
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def shop(partner: PartnerAccount, local_worker: LocalWorker) -> LetterShop:
    return LetterShop(partner, local_worker, {}, columns=["external_id"])


def call(shop: LetterShop, method: str, path: str, **body: Any) -> Any:
    response = getattr(RoleClient(), method)(f"/api/v1/{path}", body, "application/json", headers=shop.crm.headers)
    assert response.status_code in {200, 201}, response.content
    return response.json()


def upload(shop: LetterShop, content: str) -> None:
    """Import a file in the console, with the suggested mapping."""
    manager = shop.sign_in_as("Contact managers")
    preview_and_confirm(manager, upload_text(manager, content))


def receive(shop: LetterShop, *conditions: dict[str, Any]) -> set[str]:
    """Send the organization's only export, and return the first column of the partner's file."""
    if conditions:
        shop.export(selection={"conditions": conditions})
    else:
        shop.export()
    (content,) = shop.read_files().values()
    _header, *rows = csv.reader(content.decode("utf-8-sig").splitlines())
    return {row[0] for row in rows}


def test_put_lifts_an_opt_out_only_by_naming_its_field(shop: LetterShop) -> None:
    ContactFieldFactory.create(tenant=shop.tenant, key="do_not_mail", type="boolean", opt_out_value="true")
    import_text(shop.tenant, "id,do_not_mail\nann,yes\nunreadable,by phone\nwilling,no\nnull,yes\nblank,yes\nno,yes\n")

    for person in ("ann", "unreadable", "willing", "new"):
        response = call(shop, "put", f"contacts/{person}/", values={"city": "Ulm"})
        assert "do_not_mail" not in {*response["values"], *response["normalized"], *response["invalid"]}
    for person, value in (("null", None), ("blank", ""), ("no", "no")):
        assert "do_not_mail" in call(shop, "put", f"contacts/{person}/", values={"do_not_mail": value})["values"]

    may_get_mail = {"field": "do_not_mail", "operator": "is_not", "values": ["yes"], "include_empty": True}
    assert receive(shop, may_get_mail) == {"willing", "new", "null", "blank", "no"}


def test_put_that_omits_an_unticked_consent_withdraws_it(shop: LetterShop) -> None:
    ContactFieldFactory.create(tenant=shop.tenant, key="consent", type="boolean", opt_out_value="false")
    import_text(shop.tenant, "id,consent\nann,Y\nbob,Y\n")

    response = call(shop, "put", "contacts/ann/", values={"city": "Ulm"})
    call(shop, "put", "contacts/bob/", values={"city": "Ulm", "consent": "on"})

    assert "consent" not in response["values"]
    assert receive(shop, {"field": "consent", "operator": "is", "values": ["yes"]}) == {"bob"}


def test_suggested_mailing_obeys_each_mark_that_may_apply_to_letters(shop: LetterShop) -> None:
    labels = ["OK to post", "OK to mail", "Allow mail", "Mail permission", "Email consent"]
    lines = [f"ID,Last name,Street,Postcode,{','.join(labels)}"]
    for number, refused in enumerate(labels, start=1):
        answers = ["no" if label == refused else "yes" for label in labels]
        lines.append(f"Refuses {refused},Lee,{number} Mill Road,AB1 2CD,{','.join(answers)}")
    upload(shop, "\n".join(lines))
    user = sign_in_with_all_roles(shop.tenant)
    editor = f"/admin/exports/destination/{DestinationFactory.create(tenant=shop.tenant).id}/contract/selection/"

    submit_form(user, editor, suggest="mailing")

    page = user.get(editor)
    assert "It does not leave out the opt-outs in “Email consent”." in text_of(page)
    terms = page.context["draft"].terms
    contract = read_contract(shop.destination.active_contract_id)
    suggested = change_terms(contract, purposes=terms["purposes"], filters=terms["filters"])
    approve(propose(shop.destination, contract=suggested))
    assert receive(shop) == {"Refuses Email consent"}


@pytest.mark.parametrize(
    ("header", "name"),
    [
        ("Numéro;Nom;Prénom;Adresse;Code Postal;Ville", "Aubert;Zoé"),
        ("Numéro;Nom;Prénom;Adresse;CP;Ville", "Aubert;Zoé"),
        ("ID;Nombre;Apellido paterno;Apellido materno;Calle;CP;Ciudad", "Zoé;Aubert;Ruiz"),
        ("ID;Kunde Vorname;Kunde Nachname;Ansprechpartner;Straße;PLZ;Ort", "Zoé;Aubert;Max Roth"),
        ("Nr;Ansprechpartner;Straße;PLZ;Ort", "Zoé Aubert"),
    ],
)
def test_objection_by_post_finds_a_contact_under_foreign_headings(shop: LetterShop, header: str, name: str) -> None:
    neighbour = name.replace("Aubert", "Morel")
    upload(shop, f"{header}\n1;{name};12 rue du Moulin;75011;Paris\n2;{neighbour};14 rue du Moulin;75011;Paris\n")

    letter = {"name": "Z. Aubert", "street": "12 rue du Moulin", "postal_code": "75011"}
    call(shop, "post", "privacy-requests/", kind="Objection", **letter)

    assert receive(shop) == {"2"}


@pytest.mark.parametrize(
    ("method", "key", "first", "second", "other"),
    [
        ("patch", "email", "ann@example.org", "ann@work.example", "new@example.org"),
        ("put", "phone", "+49 30 1111111", "+49 30 2222222", "+49 30 3333333"),
    ],
)
def test_repeating_an_address_over_rest_keeps_its_second_one(
    shop: LetterShop, *, method: str, key: str, first: str, second: str, other: str
) -> None:
    import_text(shop.tenant, f"id,{key}\nrepeated,{first} ::: {second}\nreplaced,{first} ::: {second}\n")
    ListFactory.create(tenant=shop.tenant, name="Stop", kind=key, content=f"{key}\n{second}\n")

    call(shop, method, "contacts/repeated/", values={key: first})
    call(shop, method, "contacts/replaced/", values={key: other})

    assert receive(shop, not_on("Stop", key)) == {"replaced"}
