"""One row per household or address merges only what is certainly the same: two letters harm less than none."""

from uuid import uuid4

import pytest

from exports.admin.partners.mailing import describe_suggestion, suggest_mailing
from exports.choices import OptOutValue
from exports.contacts.fields import get_fields, mark_opt_out
from exports.contracts.presets import load_presets
from exports.files.review import review_file
from exports.files.source import ContactQuery
from exports.imports.mapping.opt_out_labels import suggest_purposes
from exports.models import AuthorizedFile, Contact
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.contracts import make_contract
from tests.support.selections import GermanPartner

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

VILLAGES = """\
id,Name,Straße,Hausnummer,Adresszusatz,PLZ,Ort,Land,Spende
a1,Ann Adler,Dorfstraße,1,,01234,Oberau,DE,
a2,"Adler, Max",Dorfstr.,1,,1234,Oberau,DE,-5
a3,Eva Adler,Dorfstr. 1,,,01234,Oberau,DE,
lodger,Tim Berg,Dorfstraße,1,,01234,Oberau,DE,
next-door,Ida Adler,Dorfstraße,2,,01234,Oberau,DE,
other-village,Uwe Adler,Dorfstraße,1,,01234,Unterau,DE,
flat-1,Kim Lee,Parkweg,9,Whg. 1,01234,Oberau,DE,
flat-2,Sam Lee,Parkweg,9,Whg. 2,01234,Oberau,DE,
no-number-1,Jo Roe,Waldweg,,,01234,Oberau,DE,
no-number-2,Al Roe,Waldweg,,,01234,Oberau,DE,
"""


def load(shop: GermanPartner, content: str, *options: str) -> set[str]:
    import_text(shop.tenant, content, "--full", "--add-fields", "--confirm", *options)
    return {line.partition(",")[0] for line in content.splitlines()[1:]}


@pytest.mark.parametrize(("rule", "merged"), [("postal-household", "a1 a3"), ("postal-address", "a1 a3 lodger")])
def test_only_the_same_home_is_merged_and_an_empty_value_loses(
    german_partner: GermanPartner, rule: str, merged: str
) -> None:
    everyone = load(german_partner, VILLAGES)
    job = german_partner.create(selection={"one_row_per": {"field": rule, "prefer": "spende"}})

    assert everyone - set(german_partner.receive(job)) == set(merged.split())

    contract = make_contract(one_row_per={"field": rule, "prefer": "spende"})
    review = review_file(ContactQuery.load(german_partner.tenant.id, contract), job.destination_id)
    (group,) = review.largest_groups
    sent, *others = (str(Contact.objects.get(id=number)) for number in group.names)
    assert (sent, sorted(others), group.size) == ("a2", merged.split(), 1 + len(others))


COUNTRIES = """\
id,family_name,street,postal_code,city,country,total
a1,Adler,Weg 1,01234,Oberau,DE,1
a2,Adler,Weg 1,01234,Oberau,,2
b1,Berg,Weg 2,01234,Oberau,,
b2,Berg,Weg 2,01234,Oberau,Germany,
b3,Berg,Weg 2,01234,Oberau,DE,
c1,Cole,Weg 3,01234,Oberau,DE,
c2,Cole,Weg 3,01234,Oberau,AT,
d1,Dahl,Weg 4,01234,Oberau,,9
d2,Dahl,Weg 4,01234,Oberau,DE,1
d3,Dahl,Weg 4,01234,Oberau,AT,2
d4,Dahl,Weg 4,01234,Oberau,DE,3
d5,Dahl,Weg 4,01234,Oberau,AT,1
"""


@pytest.mark.parametrize("rule", ["postal-household", "postal-address"])
@pytest.mark.parametrize("only_changes", [False, True])
def test_empty_country_agrees_with_the_only_other_one(
    german_partner: GermanPartner, rule: str, *, only_changes: bool
) -> None:
    load(german_partner, COUNTRIES)
    delta = {"only_changes": True, "key_column": "external_id"} if only_changes else {}
    german_partner.change_contract(filters=[], one_row_per={"field": rule, "prefer": "total"}, **delta)

    assert german_partner.receive(german_partner.create()) == ["a2", "b1", "c1", "c2", "d1", "d3", "d4"]
    for merged, sent in (("a1", "a2"), ("b3", "b1"), ("d5", "d3")):
        assert german_partner.explain(merged)[0]["sent_instead"] == sent


def test_country_of_a_contact_that_is_left_out_divides_no_household(german_partner: GermanPartner) -> None:
    load(german_partner, COUNTRIES)
    not_austria = {"field": "country", "operator": "is_not", "values": ["AT"], "include_empty": True}
    german_partner.change_contract(filters=[not_austria], one_row_per={"field": "postal-household"})

    assert german_partner.receive(german_partner.create()) == ["a1", "b1", "c1", "d1"]


def test_key_keeps_its_case_and_a_placeholder_merges_nobody(german_partner: GermanPartner) -> None:
    rows = ["k1,Roe,001Ab1AA", "k2,Roe,001Ab1Aa", "k3,Roe,001Ab1AA", *(f"p{n},Family {n},0" for n in range(10))]
    everyone = load(german_partner, "id,family_name,household,country\n" + "".join(f"{row},DE\n" for row in rows))
    job = german_partner.create(selection={"one_row_per": {"field": "household"}})

    assert everyone - set(german_partner.receive(job)) == {"k3"}
    assert AuthorizedFile.objects.get().counts["placeholder_keys"] == 10


def test_postal_preset_has_every_part_of_the_name_and_address(german_partner: GermanPartner) -> None:
    def list_fields() -> set[str]:
        terms = load_presets()["postal-mailing"].get_terms(get_fields(german_partner.tenant.id))
        return {column["field"] for column in terms["columns"]}

    before = list_fields()
    load(german_partner, VILLAGES)

    assert list_fields() - before == {"name", "hausnummer", "adresszusatz"}


@pytest.mark.parametrize(
    ("header", "letters", "advice"),
    [
        ("Opt Out", {"b", "c"}, "Check that it leaves out"),
        ("Email opt-out", {"a", "b", "c"}, "does not leave out the opt-outs in “Email opt-out”"),
        ("Member", {"a", "b", "c"}, "found no field"),
    ],
)
def test_suggested_mailing_heeds_an_opt_out_or_says_that_it_found_none(
    german_partner: GermanPartner, header: str, letters: set[str], advice: str
) -> None:
    rows = "a,Adler,Weg 1,01234,yes\nb,Berg,Weg 2,01234,no\nc,Cole,Weg 3,01234,\n"
    load(german_partner, f"id,family_name,street,postal_code,{header}\n{rows}")
    fields = get_fields(german_partner.tenant.id)

    suggested = suggest_mailing(fields)
    contract = make_contract(columns=["external_id"], filters=suggested["filters"], purposes=suggested["purposes"])

    review = review_file(ContactQuery.load(german_partner.tenant.id, contract), uuid4())
    assert {external_id for (external_id,) in review.rows} == letters
    assert advice in describe_suggestion(fields)


def test_suggested_mailing_follows_the_marks_and_names_the_marked_fields_that_it_ignores(
    german_partner: GermanPartner,
) -> None:
    rows = "a,Adler,Weg 1,01234,yes,yes\nb,Berg,Weg 2,01234,no,no\n"
    header = "id,family_name,street,postal_code,Postal consent revoked,Email consent"
    load(german_partner, f"{header}\n{rows}", *(f"--answer=opt_out:{name}=none" for name in header.split(",")[-2:]))
    fields = get_fields(german_partner.tenant.id)
    for key, value in (("postal_consent_revoked", OptOutValue.YES), ("email_consent", OptOutValue.NO)):
        mark_opt_out(fields[key], value, suggest_purposes(fields[key].label))

    contract = make_contract(
        purposes=["marketing_post"], columns=["external_id"], filters=suggest_mailing(fields)["filters"]
    )

    review = review_file(ContactQuery.load(german_partner.tenant.id, contract), uuid4())
    assert {external_id for (external_id,) in review.rows} == {"b"}
    assert "It does not leave out the opt-outs in “Email consent”." in describe_suggestion(fields)


@pytest.mark.parametrize(("header", "letters"), [("Postal consent", {"a"}), ("Postal consent revoked", {"a", "b"})])
def test_suggested_mailing_names_a_consent_field_that_it_cannot_read(
    german_partner: GermanPartner, header: str, letters: set[str]
) -> None:
    rows = "a,Adler,Weg 1,01234,yes\nb,Berg,Weg 2,01234,no\n"
    load(german_partner, f"id,family_name,street,postal_code,{header}\n{rows}", f"--answer=opt_out:{header}=none")
    fields = get_fields(german_partner.tenant.id)

    contract = make_contract(columns=["external_id"], filters=suggest_mailing(fields)["filters"])

    review = review_file(ContactQuery.load(german_partner.tenant.id, contract), uuid4())
    assert {external_id for (external_id,) in review.rows} == letters
    assert (f"does not leave out the opt-outs in “{header}”" in describe_suggestion(fields)) == ("b" in letters)
