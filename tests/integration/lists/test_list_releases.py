"""A postal list leaves out nobody unseen: its page shows the near matches, and a user can release them."""

import pytest

from exports.contacts.store import save_contacts
from exports.models import Contact, IdentifierList, ListRelease
from tests.support.console.pages import signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete, import_text
from tests.support.factories import UserFactory
from tests.support.lists import CallCentre, not_on
from tests.support.roles import RoleClient

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

SMITHS = ("john,John,Smith,1 High St", "jean,Jean,Smith,1 High St")


class Register:
    """A postal list, and contacts who all have one postal code."""

    def __init__(self, centre: CallCentre, kind: str, *contacts: str) -> None:
        self.centre = centre
        self.kind = kind
        centre.change_contract(check_size_change=False)
        self.path = centre.add_list("Register", kind)
        self.page = f"/admin/{self.path}"
        self.add_contacts(*contacts)

    def add_contacts(self, *contacts: str) -> None:
        rows = "".join(f"{contact},12345,DE\n" for contact in contacts)
        import_text(self.centre.tenant, f"id,given_name,family_name,street,postal_code,country\n{rows}", "--confirm")

    def upload(self, *entries: str) -> str:
        content = "name,street,postal_code\n" + "".join(f"{entry},12345\n" for entry in entries)
        options = "--list", "Register", "--replace", "--confirm"
        return import_text(self.centre.tenant, content, *options, name="march.csv", command="import_list")

    def send(self) -> set[str]:
        return set(self.centre.receive_where(not_on("Register", self.kind))) - {"ann", "bob", "cy"}

    def sign_in(self, role: str = "Contact managers") -> RoleClient:
        return signed_in(UserFactory.create(tenants=[self.centre.tenant], role=role))

    def press(self, page: str, external_id: str) -> str:
        number = Contact.objects.get(external_id=external_id).id
        return text_of(self.sign_in().post(f"{self.page}{page}/", {"contact": number}, follow=True))


def test_released_widow_stays_released_until_the_list_names_her(centre: CallCentre) -> None:
    register = Register(centre, "name_postal", *SMITHS)
    register.upload("No One,9 Far Way", "Mr J Smith,1 High St")
    manager = register.sign_in()
    assert "Near matches among them 2" in text_of(manager.get(register.page))
    assert "Jean Smith ID jean 1 High St, 12345 Line 3 of march.csv" in text_of(
        manager.get(f"{register.page}near-matches/")
    )

    register.press("near-matches", "jean")
    register.upload("No One,9 Far Way")
    register.upload("Mr J. Smith,1 High Street", "Else Who,8 Far Way")

    assert register.send() == {"jean"}
    assert "Released as someone else 1" in text_of(manager.get(register.page))
    register.upload("Mr J Smith,1 High St", "Jean Smith,1 Hihg St")
    assert register.send() == set()


@pytest.mark.parametrize(("his", "hers"), [("Daniel Ash", "Danielle M Ash"), ("Mr D Ash", "Mrs D Ash")])
def test_release_ends_with_a_new_entry_that_has_the_same_keys(centre: CallCentre, his: str, hers: str) -> None:
    register = Register(centre, "name_postal", "wife,Danielle,Ash,1 High St")
    register.upload(f"{his},1 High St")
    register.press("near-matches", "wife")
    page = f"{register.page}near-matches/"

    addition = f"name,street,postal_code\n{hers},1 High St,12345\n"
    import_text(centre.tenant, addition, "--list", "Register", name="april.csv", command="import_list")

    assert register.send() == set()
    shown = text_of(register.sign_in().get(page))
    assert "Line 2 of march.csv" in shown
    assert "Line 2 of april.csv" in shown

    register.upload(f"{hers},1 High St")
    shown = text_of(register.sign_in().get(page))
    assert "march.csv" not in shown
    assert "Line 2 of april.csv" in shown


def test_release_ends_when_it_is_withdrawn_or_the_contact_becomes_someone_else(centre: CallCentre) -> None:
    register = Register(centre, "name_postal", *SMITHS)
    register.upload("J Smith,1 High St")
    for external_id in ("john", "jean", "jean"):  # a double click
        assert "no longer left out" in register.press("near-matches", external_id)
    assert register.send() == {"john", "jean"}
    version = IdentifierList.objects.get().version

    register.press("released", "john")
    save_contacts(centre.tenant.id, {"jean": {"given_name": "John"}})

    assert register.send() == set()
    assert IdentifierList.objects.get().version > version
    assert centre.call("delete", register.path).status_code == 204
    assert not ListRelease.objects.exists()


def test_only_a_contact_manager_releases_and_only_a_near_match(centre: CallCentre) -> None:
    register = Register(centre, "name_postal", "paul,Paul A.,Webb,1 High St", "paula,Paula,Webb,1 High St")
    register.upload("Paul A Webb,1 High St")
    page = f"{register.page}near-matches/"

    assert register.sign_in("Export operators").get(page).status_code == 403
    assert register.sign_in("Privacy officers").post(page, {"contact": 1}).status_code == 403
    assert "Nothing was changed" in register.press("near-matches", "paul")
    register.press("near-matches", "paula")
    assert register.send() == {"paula"}


def test_entry_without_a_flat_is_reported_instead_of_removing_a_large_building(centre: CallCentre) -> None:
    flats = [f"{floor}A,Tam,Tower,500 S Sample Avenue Apt {floor}A" for floor in range(1, 7)]
    register = Register(centre, "postal", *flats, "north,Nia,North,500 N Sample Avenue")

    output = register.upload(",500 S. Sample", ",500 S. Sample #1A")

    assert register.send() == {"2A", "3A", "4A", "5A", "6A", "north"}
    assert "large building but no flat: 5." in output
    assert "Contacts in the building Line 2 of march.csv" in text_of(register.sign_in().get(register.page))
    delete(centre.tenant, "6A")
    assert register.send() == {"north"}


@pytest.mark.parametrize("kind", ["postal", "name_postal"])
def test_list_of_recipients_has_no_near_matches(centre: CallCentre, kind: str) -> None:
    register = Register(centre, kind, "sent,J,Smith,1 High St")
    job = centre.create(selection={"conditions": [{"field": "external_id", "operator": "is", "values": ["sent"]}]})
    assert centre.receive(job) == ["sent"]
    register.add_contacts("upstairs,Jean,Smith,1 High St Flat 2", "duplicate,J.,Smith,1 High Street")

    centre.run_import(f"{register.path}recipients/", {"export": str(job.id)})

    assert register.send() == {"upstairs"}
    assert "Near matches" not in text_of(register.sign_in().get(register.page))


@pytest.mark.parametrize("kind", ["postal", "name_postal"])
def test_third_address_line_matches_even_if_only_the_list_has_it(centre: CallCentre, kind: str) -> None:
    register = Register(
        centre, kind, 'short,Al,Ash,"Flat 2, Rose Court"', "long,Al,Ash,12 Mill Rd #2", "other,Al,Ash,12 Mill Rd #3"
    )
    content = "Name,Address 1,Address 2,Address 3,Postcode\nAl Ash,Flat 2,Rose Court,12 Mill Road,12345\n"

    centre.run_import(f"{register.path}imports/", content)

    assert register.send() == {"other"}


def test_couple_in_a_named_house_gets_one_letter(centre: CallCentre) -> None:
    home = {"street": "Rose Cottage", "city": "Little Snoring"}
    save_contacts(centre.tenant.id, {"ann": home, "bob": home})

    job = centre.create(selection={"one_row_per": {"field": "postal-household"}})

    assert centre.receive(job) in (["ann", "cy"], ["bob", "cy"])
