"""An import waits for a row that cannot be used, however few there are, if its person could then be sent."""

import pytest
from django.core.management import CommandError

from exports.contacts.fields import add_field, mark_opt_out
from exports.contacts.values import NO_RESULT
from exports.imports.reporting.row_fingerprints import fingerprint_row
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


def run(tenant, content, command, *arguments, name="file.csv"):
    """Run an import command, and return why it waits, or an empty string."""
    try:
        import_text(tenant, content, *arguments, name=name, command=command)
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
        ("phone", "+45 20110315 20110316", "+45 20120429 20120430"),
        ("id", "K20240115,asked,twice", "K20231207,asked,twice"),
        ("id", "ADD,2027-01-07,1001", "ADD,2027-01-08,1002"),
        ("email", "bob at example dot org", "cy at example dot org"),
        ("id", "bob,asked,twice", "cy,asked,twice"),
        ("id", "2027-01-08,1001,asked", "2027-01-08,1002,asked"),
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
@pytest.mark.parametrize(
    ("kind", "rows"),
    [
        ("email", ["none", "bob(at)example.org", "cy(at)example.org"]),
        ("id", [",asked", "81*,asked", "81*,asked"]),
    ],
)
def test_confirmation_covers_fewer_rows_but_no_further_one(tenant, command, kind, rows):
    ListFactory.create(tenant=tenant, name="Stop", kind=kind)
    assert "used: 1 (line 4)." in run(tenant, write(kind, *rows[:2]), *command)
    run(tenant, write(kind, *rows[:2]), *command, "--confirm")

    assert "used: 2 (lines 4\N{EN DASH}5)." in run(tenant, write(kind, *rows), *command)
    run(tenant, write(kind, *rows), *command, "--confirm")

    assert run(tenant, write(kind, rows[2]), *command) == ""
    assert ContactImport.objects.filter(unreadable=3).count() == 2


def test_trailer_is_confirmed_once_although_its_date_and_count_change(tenant):
    ListFactory.create(tenant=tenant, name="Stop", kind="id")
    assert run(tenant, write("id") + "TRAILER,20270107,30\n", *COMMANDS[0])
    run(tenant, write("id") + "TRAILER,20270107,30\n", *COMMANDS[0], "--confirm")

    assert run(tenant, write("id", strangers=31) + "TRAILER,20270108,31\n", *COMMANDS[0]) == ""


@pytest.mark.parametrize("command", COMMANDS, ids=" ".join)
def test_wildcard_beside_a_placeholder_waits(tenant, command):
    ListFactory.create(tenant=tenant, name="Stop", kind="phone")
    content = "phone,mobile\n+49 30 222*,n/a\n" + "".join(f"+49 30 99999{number},\n" for number in range(10, 40))

    assert "used: 1 (line 2)." in run(tenant, content, *command)


@pytest.mark.parametrize("command", COMMANDS, ids=" ".join)
@pytest.mark.parametrize(("kind", "row"), [("id", "8.1E+12,asked"), ("phone", "4.9E+11")])
def test_rounded_value_waits_again_because_it_may_be_someone_elses(tenant, command, kind, row):
    ListFactory.create(tenant=tenant, name="Stop", kind=kind)
    run(tenant, write(kind, row), *command, "--confirm")

    assert "used: 1 (line 3)." in run(tenant, write(kind, row, strangers=31), *command)


def test_formula_without_a_result_is_not_recognized():
    assert fingerprint_row([NO_RESULT, "asked"]) != fingerprint_row([NO_RESULT, "asked"])


def test_malformed_json_line_always_waits(tenant):
    mark_opt_out(add_field(tenant.id, "no_mail", "No mail", "boolean"), "true", ALL_PURPOSES)
    content = '{"external_id": "1", "no_mail": false}\n{"external_id": "2", "no_mail": true,}\n'
    run(tenant, content, "import_contacts", "--confirm", name="crm.jsonl")

    assert "used: 1 (line 2)." in run(tenant, content.replace('"2"', '"3"'), "import_contacts", name="crm.jsonl")


def test_many_rows_are_remembered_as_a_whole(tenant, monkeypatch):
    monkeypatch.setattr("exports.imports.checking.lost_rows.MAX_REMEMBERED_ROWS", 1)
    run(tenant, write("email", "@a.example", "@b.example"), "import_objections", "--confirm")

    assert run(tenant, write("email", "@b.example", "@a.example"), "import_objections") == ""
    assert "used: 2" in run(tenant, write("email", "@a.example", "@c.example"), "import_objections")


@pytest.mark.parametrize("command", COMMANDS, ids=" ".join)
@pytest.mark.parametrize(
    ("kind", "row"),
    [
        ("phone", "unknown"),
        ("phone", "00000 000000"),
        ("phone", "Stand: 08.01.2027"),
        ("email", "n.a."),
        ("id", ",asked"),
    ],
)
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
