"""An import waits for a row that cannot be used, however few there are, if its person could then be sent."""

import pytest
from django.core.management import CommandError

from exports.contacts.fields import add_field, mark_opt_out
from exports.models import ContactImport
from exports.purposes import ALL_PURPOSES
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.factories import ListFactory
from tests.support.lists import PEOPLE, not_on

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

USABLE = {
    "phone": ("phone", "+49 30 99999{:02}"),
    "email": ("email", "stranger{}@example.org"),
    "id": ("external_id,reason", "stranger{},asked"),
    "name_postal": ("name,street,postal_code", "Eva Ernst,Weg {},10117"),
}
COMMANDS = [("import_list", "--list=Stop"), ("import_objections",)]


def write(kind, *rows, strangers=30):
    """Return a file that has `rows` from line 3, and enough others for them to be less than a tenth."""
    header, pattern = USABLE[kind]
    first, *others = [pattern.format(number) for number in range(1, strangers + 1)]
    return "\n".join([header, first, *rows, *others, ""])


def run(tenant, content, command, *arguments):
    """Run an import command, and return why it waits, or an empty string."""
    try:
        import_text(tenant, content, *arguments, command=command)
    except CommandError as error:
        if error.returncode != 3:
            raise
        return ContactImport.objects.latest("created_at").detail
    return ""


@pytest.mark.parametrize("command", COMMANDS, ids=" ".join)
@pytest.mark.parametrize(
    ("kind", "row", "other_row"),
    [
        ("phone", "+49 30 22222*", "+49 30 33333*"),
        ("phone", "+49 30 22222E2", "+49 30 33333E3"),
        ("email", "@example.com", "@example.net"),
        ("email", "bob(at)example.org", "cy(at)example.org"),
        ("id", "8.1E+12,asked", "8.2E+12,asked"),
        ("id", "bob,asked,twice", "cy,asked,twice"),
        ("name_postal", "Bob Öst,,", "Cy Lang,,"),
    ],
)
def test_unusable_row_waits_once_and_another_waits_again(tenant, command, kind, row, other_row):
    ListFactory.create(tenant=tenant, name="Stop", kind=kind)

    assert "Rows that cannot be used: 1 (line 3)." in run(tenant, write(kind, row), *command)
    assert run(tenant, write(kind, row), *command, "--confirm") == ""

    for strangers in (31, 32):
        assert run(tenant, write(kind, row, strangers=strangers), *command) == ""
    assert "Rows that cannot be used: 1 (line 3)." in run(tenant, write(kind, other_row), *command)


@pytest.mark.parametrize("command", COMMANDS, ids=" ".join)
@pytest.mark.parametrize(("kind", "row"), [("phone", "unknown"), ("phone", "0"), ("email", "none"), ("id", ",asked")])
def test_row_about_nobody_does_not_wait(tenant, command, kind, row):
    ListFactory.create(tenant=tenant, name="Stop", kind=kind)

    assert run(tenant, write(kind, row), *command) == ""
    assert ContactImport.objects.get().unreadable == 1


def test_wildcard_holds_exports_until_the_file_is_corrected(centre):
    path = centre.add_list("Stop", "phone", write("phone"))

    waiting = centre.run_import(f"{path}imports/?mode=full", write("phone", "+49 30 222*"))

    assert waiting["status"] == "Waiting"
    assert centre.run_until_held(centre.create(selection={"conditions": [not_on("Stop")]}))

    centre.run_import(f"{path}imports/?mode=full", write("phone", PEOPLE["bob"]["phone"]))

    assert centre.receive_where(not_on("Stop")) == ["ann", "cy"]


@pytest.mark.parametrize(("column", "waits"), [("no_mail", True), ("notes", False)])
def test_unreadable_contact_waits_if_its_file_has_opt_outs(tenant, column, waits):
    mark_opt_out(add_field(tenant.id, "no_mail", "No mail", "boolean"), "true", ALL_PURPOSES)
    header = f"external_id,city,{column}\n"
    import_text(tenant, f"{header}1,Ulm,no\n2,Bonn,no\n")

    detail = run(tenant, f"{header}1,Ulm,no\n2,Bonn, Beuel,yes\n", "import_contacts")

    assert ("Any opt-outs in them would be lost." in detail) == waits
    assert ContactImport.objects.latest("created_at").holds_exports == waits
