"""What the guide says about returned mail from a house without a number."""

import pytest

from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.lists import CallCentre, not_on

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

CONTACTS = """\
id,First name,Last name,Street,Address 2,Postcode,Country
farm,Ida,Hale,Hill Farm,Back Lane,LS21 1AA,GB
cottage,Tom,Reed,Rose Cottage,,LS21 2BB,GB
"""
HOUSES = {"farm", "cottage"}
RETURNS = "name,street,address_line_2,postal_code\nIda Hale,{},LS21 1AA\nTom Reed,{},LS21 2BB\n"


@pytest.mark.parametrize(
    ("kind", "content", "missed"),
    [
        ("name_postal", RETURNS.format("Hill Farm Back Lane,", '"Rose Cottage, Mill Lane",'), HOUSES),
        ("name_postal", RETURNS.format("Hill Farm,", "Rose Cottage,Mill Lane"), HOUSES),
        ("name_postal", RETURNS.format("Hill Farm,Back Lane", "Rose Cottage,"), set()),
        ("name_postal", RETURNS.format('"Hill Farm, Back Lane",', "Rose Cottage,"), set()),
        ("id", "external_id\nfarm\ncottage\n", set()),
    ],
    ids=["joined", "other-lines", "own-lines", "comma", "ids"],
)
def test_named_house_is_left_out_by_its_own_lines_or_its_id(
    centre: CallCentre, kind: str, content: str, missed: set[str]
) -> None:
    centre.change_contract(filters=[])
    import_text(centre.tenant, CONTACTS, "--add-fields", "--confirm")

    centre.add_list("Returns", kind, content)

    assert HOUSES.intersection(centre.receive_where(not_on("Returns", kind))) == missed
