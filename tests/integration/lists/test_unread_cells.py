"""What an import leaves out of a file makes it wait if someone could be lost, and only then."""

import os
import time
from collections.abc import Collection, Mapping, Sequence
from io import BytesIO
from typing import NamedTuple
from zipfile import ZipFile

import pytest
import xlsxwriter
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.db import connection
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.contacts.fields import add_field, mark_opt_out
from exports.models import ContactImport, IdentifierList, Sync, Tenant
from exports.purposes import ALL_PURPOSES
from tests.support.console.pages import sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text, read_values, run_imports, submit_answer
from tests.support.factories import ListFactory
from tests.support.feeds import confirm, run_latest, store_old_answer
from tests.support.lists import PEOPLE, CallCentre, not_on
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


class Formula(NamedTuple):
    result: str | float = 0
    text: str = "=Z1"


type Rows = Sequence[Sequence[str | float | Formula]]

OBJECTIONS = "objections"
XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
SKIP = "--answer=other_sheets=skip"
EMAILS = [["Email", "Reason"], ["ann@example.org", "Asked"]]
IDS = [["external_id", "Reason"], ["1001", "Asked"]]
ADDRESSES = [["Name", "Street", "Postal code"], ["Eva Ernst", "Weg 1", "10117"]]
NOTE = ["Ask Dora before you change this file"]
DORA: list[str | float] = ["Dora", "Lang", "Ringstraße", 7, 10115]
CHOICES = [["Asked", "Do Not Call"], ["Moved", "1 - High"], ["Email", "30 days"]]


def write(
    rows: Rows,
    *,
    visible: Rows = (),
    hidden: Rows = (),
    hidden_lines: Collection[int] = (),
    is_calculated: bool = True,
) -> bytes:
    """Return a workbook whose further sheets, "Notes" and "Choices", have the rows `visible` and `hidden`."""
    with xlsxwriter.Workbook(content := BytesIO()) as workbook:
        workbook.calc_on_load = not is_calculated
        sheets: Mapping[str, Rows] = {"Stop": rows, "Notes": visible, "Choices": hidden}
        for name, table in sheets.items():
            sheet = workbook.add_worksheet(name)
            for index, row in enumerate(table):
                for column, cell in enumerate(row):
                    if isinstance(cell, Formula):
                        sheet.write_formula(index, column, cell.text, None, cell.result)
                    else:
                        sheet.write(index, column, cell)
        sheet.very_hidden()
        for line in hidden_lines:
            workbook.worksheets()[0].set_row(line - 1, options={"hidden": True})
    return content.getvalue()


def run(tenant: Tenant, kind: str, content: str | bytes, *arguments: str) -> str:
    """Import contacts, objections or a kind of list by command, and return why that waits, or an empty string."""
    command = f"import_{kind}"
    if kind not in {"contacts", OBJECTIONS}:
        if not ContactImport.objects.exists():
            ListFactory.create(tenant=tenant, name="Stop", kind=kind)
        command, arguments = "import_list", ("--list=Stop", *arguments)
    try:
        import_text(tenant, content, *arguments, command=command)
    except CommandError as error:
        if error.returncode != 3:
            raise
        return ContactImport.objects.latest("created_at").detail
    return ""


def add_strangers(rows: Rows) -> Rows:
    """Repeat the first data row, so that one unusable row is less than a tenth."""
    return [*rows, *[rows[1]] * 20]


@pytest.mark.parametrize(
    ("kind", "rows"),
    [
        ("email", [*EMAILS, [Formula(), "Asked"]]),
        ("email", [["Email", "Email home"], ["ann@example.org"], ["none", Formula()]]),
        ("phone", [["Phone"], ["+49 30 9999901"], [Formula()]]),
        ("id", [*IDS, [Formula()]]),
        ("name_postal", [*ADDRESSES, ["Bob Öst", "Ring 2", Formula()]]),
        (OBJECTIONS, [*EMAILS, [Formula()]]),
        (OBJECTIONS, [*IDS, [Formula()]]),
        (OBJECTIONS, [*ADDRESSES, ["Bob Öst", Formula(), "10115"]]),
    ],
)
def test_identifier_with_the_result_zero_waits_each_time(tenant: Tenant, kind: str, rows: Rows) -> None:
    content = write(add_strangers(rows))
    assert run(tenant, kind, content, "--confirm") == ""

    assert "Rows that cannot be used: 1 (line 3)." in run(tenant, kind, content)
    assert "a formula has the saved result 0" in str(ContactImport.objects.latest("created_at").problems)
    assert [each.size for each in IdentifierList.objects.all()] == ([] if kind == OBJECTIONS else [1])


def test_number_with_the_result_zero_holds_exports_until_it_is_calculated(centre: CallCentre) -> None:
    path = centre.add_list("Stop", "phone", "phone\n+49 30 9999901\n")

    def post(cell: Formula) -> None:
        content = write(add_strangers([["Phone"], ["+49 30 9999901"], [cell]]))
        url = f"/api/v1/{path}imports/?mode=full"
        assert RoleClient().post(url, content, XLSX, headers=centre.api_client.headers).status_code == 201
        run_imports()

    post(Formula(0))
    assert centre.run_until_held(centre.create(selection={"conditions": [not_on("Stop")]}))

    post(Formula(PEOPLE["bob"]["phone"]))
    assert centre.receive_where(not_on("Stop")) == ["ann", "cy"]


def test_zero_beside_a_valid_number_keeps_its_person_from_the_partner(centre: CallCentre) -> None:
    rows: Rows = [["Phone", "Mobile"], [PEOPLE["bob"]["phone"], Formula()], [Formula(), PEOPLE["cy"]["phone"]]]

    assert run(centre.tenant, "phone", write(rows)) == ""
    assert centre.receive_where(not_on("Stop")) == ["ann"]


@pytest.mark.parametrize(
    ("kind", "rows"),
    [
        ("email", [["Email", "Email home"], ["ann@example.org"], ["bo@example.org", Formula()]]),
        ("id", [*IDS, [0, "Typed"], ["1002", Formula()]]),
        ("name_postal", [[*ADDRESSES[0], "Address line 2"], [*ADDRESSES[1], Formula()]]),
        (OBJECTIONS, [["Email", "Phone", "Name"], ["ann@example.org", Formula(), Formula()]]),
        (OBJECTIONS, [[*ADDRESSES[0], "Email"], [*ADDRESSES[1], Formula()]]),
    ],
)
def test_zero_that_loses_nobody_does_not_wait(tenant: Tenant, kind: str, rows: Rows) -> None:
    assert run(tenant, kind, write(rows)) == ""
    assert ContactImport.objects.get().added == len(rows) - 1


def test_objection_whose_id_has_the_result_zero_is_not_that_of_contact_zero(centre: CallCentre) -> None:
    import_text(centre.tenant, "id,country\n0,DE\n", "--confirm")

    assert run(centre.tenant, OBJECTIONS, write([["external_id", "Phone"], [Formula(), PEOPLE["bob"]["phone"]]])) == ""
    assert sorted(centre.receive(centre.create())) == ["0", "ann", "cy"]


def test_contact_whose_id_has_the_result_zero_waits_for_its_opt_out(tenant: Tenant) -> None:
    mark_opt_out(add_field(tenant.id, "no_mail", "No mail", "boolean"), "true", ALL_PURPOSES)
    content = write([["external_id", "no_mail"], ["1", Formula(0)], [Formula(), "yes"]])

    assert "Any opt-outs in them would be lost." in run(tenant, "contacts", content)
    run(tenant, "contacts", content, "--confirm")

    assert read_values(tenant, "no_mail") == {"1": "0"}


@pytest.mark.parametrize(
    ("kind", "header", "filler", "options"),
    [
        ("email", EMAILS, ["", Formula()], {}),
        ("email", EMAILS, ["", Formula()], {"is_calculated": False}),
        ("email", EMAILS, ["", Formula("Open"), Formula(1 / 3)], {"hidden_lines": range(3, 9)}),
        (OBJECTIONS, [["Email", "Name", "Country"], ["ann@example.org"]], ["", Formula("#N/A"), Formula("DE")], {}),
    ],
    ids=["zero", "no result", "filtered", "lookup"],
)
def test_filled_down_formulas_do_not_wait(tenant: Tenant, kind: str, header: Rows, filler: list, options: dict) -> None:
    assert run(tenant, kind, write([*header, *[filler] * 30], **options)) == ""

    record = ContactImport.objects.get()
    assert (record.added, record.unreadable) == (1, 0)


def test_filled_down_formulas_do_not_keep_a_full_import_from_deleting(tenant: Tenant) -> None:
    rows = [["external_id", "City", "Notes"], *([str(number), "Ulm"] for number in range(20))]
    run(tenant, "contacts", write(rows), "--full")

    assert run(tenant, "contacts", write([*rows[:-1], *[["", Formula(), Formula()]] * 5]), "--full") == ""
    assert len(read_values(tenant, "city")) == 19


@pytest.mark.parametrize("hidden_lines", [(), [3]], ids=["shown", "hidden"])
@pytest.mark.parametrize(
    "row", [["", "Bob Öst"], ["", Formula("bob@example.org")], [Formula("#REF!")]], ids=["typed", "address", "error"]
)
def test_row_that_may_be_someones_still_waits(tenant: Tenant, row: list, hidden_lines: Collection[int]) -> None:
    assert run(tenant, OBJECTIONS, write([*EMAILS, row], hidden_lines=hidden_lines))


@pytest.mark.parametrize(("kind", "rows"), [("email", EMAILS), ("name_postal", ADDRESSES), (OBJECTIONS, EMAILS)])
def test_hidden_choices_do_not_wait_until_someone_is_among_them(tenant: Tenant, kind: str, rows: Rows) -> None:
    assert run(tenant, kind, write(rows, hidden=CHOICES)) == ""

    assert "also has “Choices”" in run(tenant, kind, write(rows, hidden=[*CHOICES, ["cem@example.org"]]))


@pytest.mark.parametrize(
    ("kind", "rows", "added"),
    [
        ("email", EMAILS, ["Please remove cem@example.org"]),
        ("phone", [["Phone"], ["+49 30 9999901"]], [49302222222]),
        ("id", IDS, [998]),
        ("id", [["external_id"], ["ann"]], ["cem"]),
        ("postal", ADDRESSES, ["Ring 2"]),
        (OBJECTIONS, EMAILS, ["Cem Yilmaz"]),
        (OBJECTIONS, EMAILS, ["cem yilmaz, ring 2, 10115 berlin"]),
        (OBJECTIONS, EMAILS, ["K-17"]),
    ],
)
def test_person_who_is_added_to_a_skipped_sheet_is_asked_about(
    tenant: Tenant, kind: str, rows: Rows, added: list
) -> None:
    assert run(tenant, kind, write(rows, visible=[NOTE]), SKIP) == ""
    content = write(rows, visible=[NOTE, added])

    assert "have been added or changed" in run(tenant, kind, content, "--confirm")

    run(tenant, kind, content, SKIP)
    assert run(tenant, kind, content) == ""


@pytest.mark.parametrize(
    ("kind", "rows", "hidden"),
    [
        ("id", IDS, [[Formula(4711)]]),
        (OBJECTIONS, EMAILS, [["Asked", Formula("K-4712")]]),
        ("name_postal", ADDRESSES, [[Formula("Cem Yilmaz"), Formula("Ring 2"), Formula(10115)]]),
        ("email", EMAILS, [[Formula()]]),
        (OBJECTIONS, EMAILS, [["external_id"], [998]]),
        (OBJECTIONS, EMAILS, [["Cem Yilmaz", Formula(4711)]]),
        ("email", EMAILS, [[Formula(0, '=IF(COUNTIF(Stop!A:A,Z1),"",Z1)')]]),
    ],
)
def test_hidden_sheet_with_a_person_is_not_left_out_unasked(
    tenant: Tenant, kind: str, rows: Rows, hidden: Rows
) -> None:
    assert "also has “Choices”" in run(tenant, kind, write(rows, hidden=hidden), "--confirm")
    assert not IdentifierList.objects.filter(size__gt=0).exists()


@pytest.mark.parametrize(
    ("kind", "rows", "known", "added"),
    [
        ("name_postal", ADDRESSES, [DORA], ["Cem", "Yilmaz", "Hauptstraße", 2, 10115]),
        (OBJECTIONS, EMAILS, [DORA], ["Dora", "Lang", "Ringstraße", 9, 10115]),
        (OBJECTIONS, EMAILS, [NOTE], [f"{NOTE[0]}. {NOTE[0]}. Cem Yilmaz, Ring 2, 10115 Berlin, wants no letters."]),
        (OBJECTIONS, EMAILS, [["Reason", "external_id"], ["Asked", 998]], ["Asked", Formula(999)]),
        ("id", IDS, [["Dora Lang", Formula(4711)]], ["Cem Yilmaz", Formula(4712)]),
    ],
)
def test_new_row_on_a_skipped_sheet_is_asked_about_once(
    tenant: Tenant, kind: str, rows: Rows, known: Rows, added: list
) -> None:
    run(tenant, kind, write(rows, visible=known), SKIP)
    content = write(rows, visible=[*known, added])

    assert "have been added or changed" in run(tenant, kind, content, "--confirm")

    run(tenant, kind, content, SKIP)
    assert run(tenant, kind, content) == ""


def test_formula_without_a_result_on_a_skipped_sheet_is_asked_about(tenant: Tenant) -> None:
    run(tenant, "email", write(EMAILS, visible=[NOTE]), SKIP)

    assert run(tenant, "email", write(EMAILS, visible=[NOTE, [Formula()]], is_calculated=False))


@pytest.mark.parametrize(("kind", "rows"), [("email", EMAILS), ("id", IDS), (OBJECTIONS, EMAILS)])
def test_skipped_sheet_can_change_without_gaining_a_person(tenant: Tenant, kind: str, rows: Rows) -> None:
    def summarize(day: int) -> Rows:
        totals = [["Total", 4000 + day], ["Entries", Formula(5000 + day)], ["Share", day / 7]]
        dates = [
            f"Last updated: {day} January 2027",
            f"2027-01-0{day} 14:05",
            f"Saved on 2027-01-0{day} by Dora",
            f"Period: 0{day}.01.2027 - 0{day + 1}.01.2027",
            f"stop_2027010{day}.xlsx",
            f"Week {day} of 2027",
        ]
        counts = {"email": [["Batch", 70000000 + day]], OBJECTIONS: [["Do Not Call", day]]}.get(kind, [])
        return [*([text] for text in dates), *totals, *counts, ["dora@example.org", dates[1]]]

    run(tenant, kind, write(rows, visible=[NOTE, ["bo@example.org"], *summarize(1)]), SKIP)

    assert run(tenant, kind, write(rows, visible=[*summarize(2), ["Ask her first"]], hidden=[["Moved away"]])) == ""


@pytest.mark.parametrize("is_calculated", [True, False])
@pytest.mark.parametrize(("kind", "rows"), [("email", EMAILS), ("id", IDS), (OBJECTIONS, EMAILS)])
def test_skipped_sheet_can_gain_a_row_of_counts_each_night(
    tenant: Tenant, kind: str, rows: Rows, *, is_calculated: bool
) -> None:
    def write_log(days: int) -> bytes:
        counts = [Formula(0, '=COUNTIF(Stop!B:B,"Moved")'), Formula(4000 + days, "=ROUND(SUM(Stop!C:C),0)")]
        log = [[f"2027-01-0{day + 1}", *counts] for day in range(days)]
        return write(rows, visible=log, hidden=log, is_calculated=is_calculated)

    run(tenant, kind, write_log(1), SKIP)

    assert run(tenant, kind, write_log(2)) == ""


def test_count_that_was_filled_down_is_still_a_count(tenant: Tenant) -> None:
    counts = [[Formula(0, "=COUNTA(Stop!A:A)")], [Formula(0, "=Y1")]]
    with ZipFile(BytesIO(write(EMAILS, hidden=counts))) as source, ZipFile(content := BytesIO(), "w") as target:
        for name in source.namelist():
            part = source.read(name).replace(b"<f>COUNTA", b'<f t="shared" ref="A1:A2" si="0">COUNTA')
            target.writestr(name, part.replace(b"<f>Y1</f>", b'<f t="shared" si="0"/>'))

    assert run(tenant, "email", content.getvalue()) == ""


def test_many_skipped_cells_are_remembered_as_a_whole(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("exports.imports.reading.workbook_reader.MAX_SKIPPED_CELLS", 1)
    people = [[f"{name}@example.org"] for name in ("bo", "cy", "di", "ed")]
    run(tenant, "email", write(EMAILS, visible=people[:3]), SKIP)

    assert run(tenant, "email", write(EMAILS, visible=people[2::-1])) == ""
    assert run(tenant, "email", write(EMAILS, visible=[*people[:2], people[3]]))


def test_skipped_cells_are_not_stored(tenant: Tenant) -> None:
    run(tenant, "email", write(EMAILS, visible=[["cem@example.org"]]), SKIP)

    with connection.cursor() as cursor:
        cursor.execute("SELECT concat(feeds, contact_imports) FROM feeds, contact_imports")
        assert "cem@" not in cursor.fetchone()[0]


def test_sheets_that_were_skipped_before_the_upgrade_cover_the_next_file(tenant: Tenant) -> None:
    def write_with(*names: str) -> bytes:
        return write(EMAILS, visible=[[f"{name}@example.org"] for name in names], hidden=CHOICES)

    run(tenant, OBJECTIONS, write(EMAILS))
    store_old_answer("other_sheets", "skip", "Notes", "Choices")

    assert run(tenant, OBJECTIONS, write_with("bo")) == ""
    assert run(tenant, OBJECTIONS, write_with("bo")) == ""
    assert run(tenant, OBJECTIONS, write_with("bo", "cem"))


def test_hidden_rows_that_were_skipped_before_the_upgrade_stay_covered(tenant: Tenant) -> None:
    run(tenant, OBJECTIONS, write(EMAILS))
    store_old_answer("hidden_rows", "skip", "['bo@example.org']", "['', '0']")

    assert run(tenant, OBJECTIONS, write([*EMAILS, ["bo@example.org"], ["", Formula()]], hidden_lines=[3, 4])) == ""


def test_notes_that_were_accepted_before_the_upgrade_stay_covered(tenant: Tenant) -> None:
    def write_notes(*notes: str) -> str:
        return "external_id,Notes\n" + "".join(f'{number},"{note}"\n' for number, note in enumerate(notes, 1001))

    notes = ["Case\n4711\nclosed", "Wrote on\n2027-01-03\nagain"]
    run(tenant, OBJECTIONS, write_notes("Asked"))
    store_old_answer("quoted_rows", "cell", *(repr([note]) for note in notes))

    assert run(tenant, OBJECTIONS, write_notes(*notes)) == ""
    assert run(tenant, OBJECTIONS, write_notes(*notes, "Rang on\n2027-01-09\ntwice")) == ""


def test_repeated_upload_asks_about_a_person_on_a_skipped_sheet(tenant: Tenant) -> None:
    officer = sign_in_with_all_roles(tenant)

    def upload(*added: list[str]) -> ContactImport:
        file = SimpleUploadedFile("stop.xlsx", write(EMAILS, visible=[NOTE, *added]))
        submit_form(officer, "/admin/imports/objections/new/", file=file)
        return run_latest()

    submit_answer(officer, f"/admin/imports/{upload().id}/", answer="skip")
    confirm(officer, run_latest())

    assert upload(["She knows best"]).question is None
    assert "have been added or changed" in text_of(officer.get(f"/admin/imports/{upload(['cem@example.org']).id}/"))


def test_sync_holds_exports_for_a_person_on_a_skipped_sheet(tenant: Tenant, partner: PartnerAccount) -> None:
    def put(number: int, *added: list[str]) -> None:
        path = partner.directory / f"stop-{number}.xlsx"
        path.write_bytes(write(EMAILS, visible=[NOTE, *added]))
        os.utime(path, (modified_at := time.time() - 3600 * (9 - number), modified_at))
        Sync.objects.update(next_run_at=timezone.now())

    officer = sign_in_with_all_roles(tenant)
    put(1)
    server = {"host": partner.host, "port": partner.port, "user": partner.username, "password": partner.password}
    files = {"host_keys": partner.host_key, "folder": "/", "pattern": "stop*.xlsx", "into": OBJECTIONS}
    submit_form(officer, "/admin/imports/files/new/?engine=sftp", name="Stop", cron_line="0 5 * * *", **server, **files)
    submit_answer(officer, f"/admin/imports/{run_latest().id}/", answer="skip")
    confirm(officer, run_latest())

    put(2, ["She knows best"])
    assert run_latest().status == "Completed"
    put(3, ["cem@example.org"])
    assert run_latest().holds_exports
