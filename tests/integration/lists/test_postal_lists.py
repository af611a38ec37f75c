"""Lists of postal addresses leave out generously, and select exactly."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connections, transaction

from exports.contacts import list_matches
from exports.contacts.store import save_contacts
from exports.models import ListMatch
from exports.sql import execute
from tests.support.constants import ALIASES
from tests.support.contacts import delete, import_text
from tests.support.lists import CallCentre, not_on, on
from tests.support.roles import role
from tests.support.waiting import blocked_by, wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CONTACTS = """\
id,First name,Last name,Street,House number,Address 2,Postcode,Country
house,Robert,Stone,Mill Road,12,,06457-7792,DE
spouse,Sue,Stone,Mill Road,12,,06457,DE
next-door,Ned,Nash,Mill Road,14,,06457,DE
flat-1,Fay,Fox,Oak Avenue,3,Flat 1,02134,DE
flat-2,Gus,Gray,Oak Avenue,3,Flat 2,02134,DE
no-flat,Hal,Hart,Oak Avenue,3,,02134,DE
no-given,,Ito,Elm Street,7,,60601,DE
"""
EVERYONE = {line.partition(",")[0] for line in CONTACTS.splitlines()[1:]}
LISTS = [
    ("postal", "address,zip\n12 Mill Rd,06457", "house spouse", ""),
    ("postal", "address,zip\n3 Oak Ave Apt 1,2134", "flat-1", "no-flat"),
    ("postal", "street,house number,zip\nOak Ave,3,02134", "no-flat", "flat-1 flat-2"),
    ("postal", "address,zip\n12 S. Mill,06457\n3 Oak #2,02134", "", "house spouse flat-2 no-flat"),
    ("name_postal", "name,address,zip\nRita Stone,12 Mill Rd,06457\nNed Nash,Mill Rd,06457", "", "next-door"),
    ("name_postal", "name,address,zip\nNed Nash,16 Mill Rd,06457\nR Stone,12 Mill Rd,06457", "", "house"),
    ("name_postal", "name,address,zip\nFay Fox,3 Oak Av #19F,02134\nH Hart,3 Oak Av #4B,02134", "", "no-flat"),
    ("name_postal", 'name,address,zip\n"Stone, Mr Robert",12 Mill Rd,06457', "house", ""),
    ("name_postal", "name,address,zip\nBob Stone,12 Mill Rd,06457\nKen Ito,7 Elm St,60601", "", "house no-given"),
    ("name_postal", "name,address,zip\nThe Stone Family,12 Mill Rd,06457", "", "house spouse"),
    ("name_postal", "name,address,zip\nGus Gray,3 Oak Ave,", "", "flat-2"),
]
"""Each list's kind and content, the contacts at the same address, and those at a near one."""


@pytest.fixture(autouse=True)
def small_pages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(list_matches, "PAGE_SIZE", 2)


def test_list_selects_the_same_address_and_leaves_out_near_ones_too(centre: CallCentre) -> None:
    centre.change_contract(check_size_change=False)
    import_text(centre.tenant, CONTACTS, "--add-fields", "--confirm")
    is_cy = {"field": "external_id", "operator": "is", "values": ["cy"]}  # so that the file is never empty

    for number, (kind, content, same, near) in enumerate(LISTS):
        name = f"Returns {number}"
        path = centre.add_list(name, kind, content)

        assert EVERYONE - set(centre.receive_where(not_on(name, kind))) == {*same.split(), *near.split()}, content
        assert centre.receive_where({"any_of": [on(name, kind), is_cy]}) == ["cy", *same.split()], content
        assert centre.call("get", path).json()["size"] == content.count("\n")


def test_replacement_removes_the_near_matches_of_a_removed_entry(centre: CallCentre) -> None:
    centre.change_contract(check_size_change=False)
    kept = "".join(f"Kept Person,{number} Far Way,99999\n" for number in range(1, 20))
    path = centre.add_list("Returns", "name_postal", f"name,street,postal_code\n{kept}C Lang,Kai 3,20457\n")
    assert centre.receive_where(not_on("Returns", "name_postal")) == ["ann", "bob"]

    result = centre.run_import(f"{path}imports/?mode=full", f"name,street,postal_code\n{kept}")

    assert (result["unchanged"], result["deleted"]) == (19, 1)
    assert centre.receive_where(not_on("Returns", "name_postal")) == ["ann", "bob", "cy"]


@pytest.mark.usefixtures("check_invariants")
@pytest.mark.parametrize("kind", ["postal", "name_postal"])
def test_list_follows_contacts_that_change_after_its_import(centre: CallCentre, kind: str) -> None:
    centre.change_contract(check_size_change=False)
    path = centre.add_list("Returns", kind, "name,street,postal_code\nCy Lang,Kai 3,20457\nAnn Öst,Pier 9,18055\n")
    assert centre.receive_where(not_on("Returns", kind)) == ["ann", "bob"]

    moves = "ann,Ann,Öst,Pier 9,18055\ncy,Cy,Lang,Weg 1,80331\nnew,Cy,Lang,Kai 3,20457\n"
    import_text(centre.tenant, f"id,given_name,family_name,street,postal_code\n{moves}", "--confirm")
    assert centre.receive_where(not_on("Returns", kind)) == ["bob", "cy"]

    delete(centre.tenant, "ann")
    assert ListMatch.objects.get().contact.external_id == "new"
    assert centre.call("delete", path).status_code == 204
    assert not ListMatch.objects.exists()


def test_contact_that_moves_while_the_list_is_imported_is_left_out(centre: CallCentre) -> None:
    centre.change_contract(check_size_change=False)
    centre.add_list("Returns", "postal")

    def fill_list() -> None:
        try:
            import_text(centre.tenant, "street,postal_code\nPier 9,18055\n", "--list", "Returns", command="import_list")
        finally:
            connections.close_all()

    with ThreadPoolExecutor(1) as pool:
        with role("api"), transaction.atomic():
            save_contacts(centre.tenant.id, {"ann": {"street": "Pier 9", "postal_code": "18055"}})
            ((pid,),) = execute("SELECT pg_backend_pid()")
            filling = pool.submit(fill_list)
            with role("default"):
                wait_until(lambda: filling.done() or bool(blocked_by(pid)))
        filling.result()

    assert centre.receive_where(not_on("Returns", "postal")) == ["bob", "cy"]
