"""A file with more than one reading waits for an answer, which the later files of its feed inherit."""

import os
import time
from importlib import import_module
from io import BytesIO
from operator import itemgetter
from pkgutil import iter_modules
from typing import Any
from urllib.parse import quote

import pytest
from chardet.registry import lookup_encoding
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.db import connection
from django.utils import timezone
from openpyxl import Workbook

from config.dev.partner import PartnerAccount
from exports import migrations
from exports.contacts.store import save_contacts
from exports.imports.reading.encodings import DETECTABLE, find_encoding
from exports.models import ContactImport, IdentifierList, PrivacyRequest, Sync, Tenant
from tests.support.console.pages import fields_of, sign_in_as, sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import (
    import_text,
    preview_and_confirm,
    read_values,
    run_imports,
    submit_answer,
    upload_text,
)
from tests.support.factories import ApiTestClientFactory, ListFactory
from tests.support.feeds import rebuild_feeds
from tests.support.letter_shop import LetterShop, run_queued_exports
from tests.support.lists import not_on
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

SPANISH = "Contact ID,First name,Last name\n1,María,Muñoz\n2,Andrés,Sánchez\n".encode("windows-1252")
"""It is as likely to be Windows-1250, which reads "Muńoz"."""
STRAY = 'ID,City,Notes\n1,Ulm,"call first\n2,Bonn,\n3,Kiel,has a 27"\n'


def wait(tenant: Tenant, content: str | bytes, *arguments: str, **options: str) -> str:
    """Run an import command that must wait, and return its message."""
    with pytest.raises(CommandError) as raised:
        import_text(tenant, content, *arguments, **options)
    assert raised.value.returncode == 3, raised.value
    return str(raised.value)


def get_latest() -> ContactImport:
    return ContactImport.objects.latest("created_at")


def answer(user: RoleClient, choice: str, **values: str) -> None:
    url = f"/admin/imports/{get_latest().id}/"
    assert submit_answer(user, url, answer=choice, **values).status_code == 302
    run_imports()


def upload(user: RoleClient, content: bytes, name: str = "crm.csv") -> str:
    submit_form(user, "/admin/imports/new/", file=SimpleUploadedFile(name, content), mode="merge")
    run_imports()
    return f"/admin/imports/{get_latest().id}/"


def make_workbook(shown: list[str], *, hidden: str = "", elsewhere: str = "", sheet_name: str = "Week 2") -> bytes:
    workbook = Workbook()
    sheet = workbook["Sheet"]
    for value in ("external_id", *shown, hidden):
        sheet.append([value or None])
    sheet.row_dimensions[len(shown) + 2].hidden = True
    workbook.create_sheet(sheet_name).append([elsewhere or None])
    workbook.save(content := BytesIO())
    return content.getvalue()


def test_script_waits_for_its_encoding_once(tenant: Tenant) -> None:
    message = wait(tenant, SPANISH, "--confirm")

    assert "--encoding windows-1252" in message
    assert "oz" not in message + get_latest().detail
    assert get_latest().holds_exports
    assert not read_values(tenant, "family_name")

    import_text(tenant, SPANISH, "--encoding=windows-1252")
    import_text(tenant, "Contact ID,First name,Last name\n3,Zoë,Łoś\n")
    import_text(tenant, SPANISH.replace(b"1,", b"4,"))

    assert read_values(tenant, "family_name") == {"1": "Muñoz", "2": "Sánchez", "3": "Łoś", "4": "Muñoz"}
    assert not ContactImport.objects.filter(holds_exports=True).exists()


def test_check_names_the_question_and_stores_nothing(tenant: Tenant) -> None:
    assert "which encoding" in wait(tenant, SPANISH, "--check")
    assert not ContactImport.objects.exists()


@pytest.mark.parametrize(
    ("encoding", "city"),
    [("big5", "台北市中山區南京東路"), ("euc-jp", "東京都新宿区さくら町"), ("cp932", "東京都新宿区")],
)
def test_east_asian_file_is_asked_about(manager: RoleClient, tenant: Tenant, encoding: str, city: str) -> None:
    content = f"id,city\n1,{city}\n".encode(encoding)
    wait(tenant, content)

    url = upload(manager, content)
    assert city in text_of(manager.get(url))
    answer(manager, get_latest().question.choices[-1])
    preview_and_confirm(manager, url)

    assert read_values(tenant, "city") == {"1": city}


def test_guess_that_is_not_listed_is_asked_about(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("chardet.detect", lambda *_, **__: {"encoding": "shift_jis_2004"})

    assert "which encoding" in wait(tenant, "id,city\n1,東京都\n".encode("shift_jis"))


def test_every_possible_guess_can_be_chosen() -> None:
    assert [find_encoding(str(lookup_encoding(name))) for name in DETECTABLE] == list(DETECTABLE)


def test_encoding_that_nobody_chose_is_not_remembered(tenant: Tenant) -> None:
    import_text(tenant, "id,city\n1,Kraków\n".encode("windows-1250"))

    assert read_values(tenant, "city") == {"1": "Kraków"}
    wait(tenant, "id,city\n2,Łódź\n3,Świętochłowice\n".encode("windows-1250"))


@pytest.mark.parametrize(
    "content",
    ["id,first name,last name,city\n3,Иван,Петров,Москва\n", "id,town\n3,Łódź\n4,Świętochłowice\n"],
    ids=["other alphabet", "other columns"],
)
def test_encoding_is_not_inherited_by_another_kind_of_file(tenant: Tenant, content: str) -> None:
    import_text(tenant, "id,first name,last name,city\n1,María,Muñoz,León\n".encode("cp1252"), "--encoding=cp1252")

    wait(tenant, content.encode("windows-1251" if "Иван" in content else "windows-1250"))


@pytest.mark.parametrize("encoding", ["big5", "cp932", "euc-jp", "gbk"])
def test_western_encoding_is_not_inherited_by_an_east_asian_file(tenant: Tenant, encoding: str) -> None:
    import_text(tenant, SPANISH, "--encoding=cp1252")

    assert "which encoding" in wait(
        tenant, "Contact ID,First name,Last name\n3,小明,王\n4,文子,山田\n".encode(encoding)
    )


@pytest.mark.parametrize(
    ("encoding", "name"), [("cp1252", "Åmål"), ("cp1252", "••••"), ("cp1252", "“I\u2019m Jo”"), ("cp1250", "Žďár")]
)
def test_encoding_is_inherited_by_a_word_that_could_be_east_asian(tenant: Tenant, encoding: str, name: str) -> None:
    import_text(tenant, SPANISH, f"--encoding={encoding}")

    import_text(tenant, f"Contact ID,First name,Last name\n3,Jo,{name}\n".encode(encoding))

    assert read_values(tenant, "family_name")["3"] == name


def test_console_shows_a_name_in_both_readings_and_asks_once(manager: RoleClient, tenant: Tenant) -> None:
    url = upload(manager, SPANISH, "members-01.csv")
    page = manager.get(url)

    assert "“Muñoz” · Western European" in text_of(page)
    assert "“Muńoz” · Central European" in text_of(page)
    assert "answer" not in fields_of(page, "answer-form")
    assert "Muñoz" not in text_of(sign_in_as("Export operators", tenant).get(url))
    assert "This field is required" in text_of(submit_answer(manager, url))
    manager.post(url, {"action": "confirm", "preview_digest": ""})
    assert get_latest().question

    answer(manager, "windows-1252")
    preview_and_confirm(manager, url)
    url = upload(manager, SPANISH.replace(b"1,", b"3,"), "members-02.csv")
    submit_form(manager, url, action="confirm")
    run_imports()

    assert read_values(tenant, "family_name") == {"1": "Muñoz", "2": "Sánchez", "3": "Muñoz"}
    assert "Which is right?" in text_of(manager.get(upload(manager, SPANISH, "bought.csv")))


def test_console_takes_an_encoding_that_it_did_not_suggest(manager: RoleClient, tenant: Tenant) -> None:
    url = upload(manager, "id,Straße\n1,Müllerstraße 1\n2,Görlitzer Straße 2\n".encode("cp850"))

    assert "Choose the encoding" in text_of(submit_answer(manager, url, answer="other"))
    answer(manager, "other", other="cp850")
    preview_and_confirm(manager, url)

    assert read_values(tenant, "street") == {"1": "Müllerstraße 1", "2": "Görlitzer Straße 2"}


@pytest.mark.parametrize(("path", "content"), [("imports", STRAY), ("objection-files", STRAY.replace("ID", "CRM ID"))])
def test_api_client_answers_once(tenant: Tenant, path: str, content: str) -> None:
    headers = ApiTestClientFactory.create(tenants=[tenant], scopes=["import", "privacy"]).headers

    def post(url: str, **body: str) -> Any:
        return RoleClient().post(url, body, "application/json", headers=headers)

    def run(url: str) -> Any:
        run_imports()
        return RoleClient().get(url, headers=headers).json()

    url = RoleClient().post(f"/api/v1/{path}/", content, "text/csv", headers=headers)["Location"]
    waiting = run(url)

    assert (waiting["status"], waiting["question"]["code"]) == ("Waiting", "quoted_rows")
    assert waiting["question"]["answers"].keys() == {"rows", "cell"}
    assert "lines 2 to 4" in waiting["detail"]
    assert post(f"{url}confirmation/", preview_digest="any").status_code == 409
    assert post(f"{url}answer/", question="quoted_rows", answer="skip").status_code == 400
    assert post(f"{url}answer/", question="hidden_rows", answer="skip").status_code == 409
    assert post(f"{url}answer/", question="quoted_rows", answer="rows").status_code == 200
    completed = run(url)
    assert [completed[name] for name in ("status", "question", "added", "rows_read")] == ["Completed", None, 3, 3]

    url = RoleClient().post(f"/api/v1/{path}/", f"{content}4,Hof,\n", "text/csv", headers=headers)["Location"]
    assert run(url)["added"] == 1


def test_api_client_can_answer_in_advance(tenant: Tenant) -> None:
    headers = ApiTestClientFactory.create(tenants=[tenant], scopes=["import"]).headers

    def send(answers: str) -> Any:
        return RoleClient().post(f"/api/v1/imports/?answers={quote(answers)}", STRAY, "text/csv", headers=headers)

    for invalid in ('{"quoted_rows": "yes"}', '{"colour": "red"}', '{"date_order": "mdy"}', "[]", "rows"):
        assert send(invalid).status_code == 400
    assert send('{"quoted_rows": "rows"}').status_code == 201
    run_imports()

    assert read_values(tenant, "city") == {"1": "Ulm", "2": "Bonn", "3": "Kiel"}


def test_sync_waits_for_an_answer_and_keeps_it(tenant: Tenant, partner: PartnerAccount) -> None:
    def put(number: int, content: bytes) -> None:
        path = partner.directory / f"crm-{number}.csv"
        path.write_bytes(content)
        os.utime(path, (modified_at := time.time() - 3600 * (9 - number), modified_at))

    def run_on_schedule() -> None:
        Sync.objects.update(next_run_at=timezone.now())
        run_imports()

    user = sign_in_with_all_roles(tenant)
    put(1, b"Contact ID,First name,Last name\n9,Ann,Adler\n")
    server = {"host": partner.host, "port": partner.port, "user": partner.username, "password": partner.password}
    files = {"host_keys": partner.host_key, "folder": "/", "pattern": "crm*.csv", "mode": "merge"}
    url = "/admin/imports/files/new/?engine=sftp"
    response = submit_form(user, url, name="CRM", cron_line="0 5 * * *", **server, **files)
    run_imports()
    preview_and_confirm(user, response.url)

    put(2, SPANISH)
    run_on_schedule()
    waiting = ContactImport.objects.get(holds_exports=True)
    submit_answer(user, f"/admin/imports/{waiting.id}/", answer="windows-1252")
    run_imports()
    put(3, SPANISH.replace(b"1,", b"3,"))
    run_on_schedule()

    assert read_values(tenant, "family_name") == {"1": "Muñoz", "2": "Sánchez", "3": "Muñoz", "9": "Adler"}
    assert not ContactImport.objects.filter(holds_exports=True).exists()


@pytest.mark.soak_except(",-\\n", ";-\\r\\n", "\\t-\\r\\n", "|-\\r")
@pytest.mark.parametrize("ending", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize("delimiter", [",", ";", "\t", "|"])
def test_rows_between_stray_quotation_marks_are_not_lost(tenant: Tenant, delimiter: str, ending: str) -> None:
    content = f'{STRAY}4,Hof,"two\nlines"\n'.replace(",", delimiter).replace("\n", ending)

    assert "on lines 2 to 4." in wait(tenant, content)
    import_text(tenant, content, "--answer=quoted_rows=rows")

    assert read_values(tenant, "notes") == {"1": '"call first', "2": None, "3": 'has a 27"', "4": f"two{ending}lines"}


@pytest.mark.parametrize(
    "rows",
    [
        '2,Bo,",Ulm,b\n3,Cy,",Ulm,c\n',
        '2,Bo,",Ulm,b\n3,Cy,",Ulm,c\n4,Di,",Ulm,d\n',
        '2,Bo,",",b\n3,Cy,",",c\n',
        '2,Bo,",Ulm,b\n3,Cy,Ring 3,",c\n',
    ],
    ids=["two", "three", "two in a row", "in different columns"],
)
def test_ditto_marks_move_no_value(tenant: Tenant, rows: str) -> None:
    content = f"ID,First name,Street,City,Notes\n1,Ann,Ring 2,Ulm,a\n{rows}"

    wait(tenant, content)
    import_text(tenant, content, "--answer=quoted_rows=rows")

    assert read_values(tenant, "notes") == {line[0]: line[-1] for line in content.splitlines()[1:]}


@pytest.mark.soak_except("Email,Notes*", "*20270102*", "content5")
@pytest.mark.parametrize(
    "content",
    [
        'Email,Notes,Date\nann@example.org,"stop all\nbo@example.org\ncy@example.org,said stop"\n',
        'Name,Email,Notes\n3M,ann@example.org,"stop all\nBo Berg,bo@example.org,\nCy Cole,cy@example.org,stop"\n',
        'external_id,Notes,Date\n999,"stop all\n1000\n1001,said stop"\n',
        'external_id,Notes,Date\n20270102,"stop all\n20270103\n20270104,said stop"\n',
        'Phone,Notes,Date\n+44 113 496 0001,"stop all\n+441134960002\n+44 113 496 0003,said stop"\n',
        'Name,Street,Zip,Note,Date\nAl Ames,1 Elm St,LS1 4AB,"no\nBo Berg,2 Oak St,M1 1AE\nCy Co,3 Ash St,B2 4QA,no"\n',
    ],
)
def test_stray_marks_around_uneven_objections_lose_none(tenant: Tenant, content: str) -> None:
    with pytest.raises(CommandError, match="on lines 2 to 4"):
        import_text(tenant, content, command="import_objections")

    assert "3 added" in import_text(tenant, content, "--answer=quoted_rows=rows", command="import_objections")


@pytest.mark.parametrize(
    "rows",
    [
        '1,"Ann,ann@example.org\n2,Bo",bo@example.org,Ulm\n',
        '1,Ann,ann@example.org,"Ulm\n2,Bo,bo@example.org"\n',
        '1,Ann,ann@example.org,"Ulm\n2,Bo",bo@example.org\n',
    ],
)
def test_stray_marks_around_either_address_wait_beside_a_short_row(tenant: Tenant, rows: str) -> None:
    assert "on lines 2 to 3" in wait(tenant, f"id,name,email,city\n{rows}3,Cy,cy@example.org,Hof\n")


def test_cell_that_looks_like_rows_can_be_kept(tenant: Tenant) -> None:
    import_text(tenant, STRAY, "--answer=quoted_rows=cell")
    import_text(tenant, STRAY.replace("Ulm", "Hof"))

    assert read_values(tenant, "notes") == {"1": "call first\n2,Bonn,\n3,Kiel,has a 27"}


@pytest.mark.parametrize(
    "content",
    [
        'id,city,notes\n1,Ulm,"Called.\nLikes tea, cake, and jam\nBye"\n',
        'notes,id,city\n"Called.\nTwice",1,Ulm\n',
        'id,email,notes\n1,ann@example.org,"She wrote:\nAnn Adler, ann@example.org\nann@example.org"\n',
        'id,notes\n1,"12 Mill Road\nLeeds, UK"\n',
        'city,notes,id\nUlm,"Called\nThen wrote, once",1\n',
        'id,email,notes,assistant_email\n1,ann@example.org,"Called.\nTwice",pa@example.org\n',
    ],
)
def test_note_with_several_lines_is_imported_unasked(tenant: Tenant, content: str) -> None:
    import_text(tenant, content)

    assert read_values(tenant, "notes") == {"1": content.split('"')[1]}


@pytest.mark.soak_except("read-cy\\n")
@pytest.mark.parametrize(("choice", "sent"), [("read", b"cy\n"), ("skip", b"bo\ncy\n")])
def test_list_with_hidden_rows_holds_exports_until_it_is_answered(
    partner: PartnerAccount, local_worker: LocalWorker, choice: str, sent: bytes
) -> None:
    shop = LetterShop(partner, local_worker, {}, columns=["external_id"])
    save_contacts(shop.tenant.id, {name: {"city": "Ulm"} for name in ("ann", "bo", "cy")})
    ListFactory.create(tenant=shop.tenant, name="Stop", kind="id")
    import_text(shop.tenant, "external_id\nann\n", "--list=Stop", command="import_list")

    message = wait(shop.tenant, make_workbook(["ann"], hidden="bo"), "--list=Stop", command="import_list")
    assert "Hidden or filtered rows: 1, first on line 3." in message
    answer(shop.sign_in_as("Contact managers"), choice)
    import_text(shop.tenant, make_workbook(["ann", "zed"], hidden="bo"), "--list=Stop", command="import_list")
    shop.start_export(selection={"conditions": [not_on("Stop", "id")]})
    run_queued_exports(shop.worker)

    assert list(shop.read_files().values()) == [b"external_id\n" + sent]


@pytest.mark.soak_except("read-kept0")
@pytest.mark.parametrize(("choice", "kept"), [("read", {"ann", "bo"}), ("skip", {"ann"})])
def test_filter_that_was_left_on_deletes_no_contact_unasked(tenant: Tenant, choice: str, kept: set[str]) -> None:
    import_text(tenant, "external_id\nann\nbo\n")
    filtered = make_workbook(["ann"], hidden="bo", elsewhere="notes")

    question = wait(tenant, filtered, "--full", "--confirm")
    assert "Hidden or filtered rows: 1" in question
    assert "their opt-outs are not read, and a full import deletes them" in question
    assert read_values(tenant, "email").keys() == {"ann", "bo"}

    import_text(tenant, filtered, "--full", "--confirm", f"--answer=hidden_rows={choice}")
    import_text(tenant, filtered, "--full", "--confirm")
    assert read_values(tenant, "email").keys() == kept


def test_remembered_read_covers_other_hidden_rows(tenant: Tenant) -> None:
    import_text(tenant, make_workbook(["ann"], hidden="bo"), "--answer=hidden_rows=read")

    import_text(tenant, make_workbook(["ann"], hidden="cy"))

    assert read_values(tenant, "email").keys() == {"ann", "bo", "cy"}


@pytest.mark.parametrize(
    ("given", "write"),
    [
        ("hidden_rows=skip", lambda omitted: make_workbook(["ann"], hidden=omitted)),
        ("quoted_rows=cell", lambda omitted: write_quoted("first", omitted)),
        ("quoted_rows=cell", 'external_id,Street,City,Opt-out\n{},",",yes\n'.format),
    ],
)
def test_remembered_answer_loses_no_other_contact(tenant: Tenant, given: str, write: Any) -> None:
    import_text(tenant, write("bo"), f"--answer={given}")

    wait(tenant, write("cy"), "--full", "--confirm")

    assert get_latest().question.question == given.partition("=")[0]


@pytest.mark.parametrize("command", [("import_objections",), ("import_list", "--list=Stop")], ids=itemgetter(0))
def test_one_number_without_any_country_waits_for_one(tenant: Tenant, command: tuple[str]) -> None:
    ListFactory.create(tenant=tenant, name="Stop", kind="phone")
    name, *arguments = command
    usable = "phone\nunknown\n" + "".join(f"+4420794600{number}\n" for number in range(10, 40))
    import_text(tenant, usable, *arguments, command=name)

    wait(tenant, usable + "020 7946 0958\n", *arguments, command=name)

    assert "Phone numbers without a country code: 1." in str(get_latest().risks[0])
    assert get_latest().holds_exports
    assert "1 added" in import_text(
        tenant, usable + "020 7946 0958\n", *arguments, "--default-country=GB", command=name
    )


def test_objections_on_another_sheet_wait_and_are_never_read_unasked(tenant: Tenant) -> None:
    content = make_workbook(["ann"], elsewhere="bo")

    assert "also has “Week 2”" in wait(tenant, content, "--confirm", command="import_objections")
    assert not PrivacyRequest.objects.exists()
    import_text(tenant, content, "--answer=other_sheets=skip", command="import_objections")

    assert PrivacyRequest.objects.count() == 1


def write_sheets(**sheets: list[list[str]]) -> bytes:
    workbook = Workbook()
    del workbook["Sheet"]
    for name, rows in sheets.items():
        sheet = workbook.create_sheet(name)
        for row in rows:
            sheet.append(row)
    workbook.save(content := BytesIO())
    return content.getvalue()


def test_contacts_wait_once_for_another_sheet_that_may_have_opt_outs(tenant: Tenant) -> None:
    january = [["ID", "Do not contact"], ["ann", "no"], ["bo", "no"]]
    unrelated = {"Gifts": [["ID", "Amount"], ["ann", "5"]], "Totals": [["Do not contact", "Count"], ["no", "2"]]}
    import_text(tenant, write_sheets(January=january, **unrelated), "--add-fields")

    february = [["February"], ["id", "DO NOT CONTACT"], ["ann", "yes"]]
    content = write_sheets(January=january, February=february)
    assert "Opt-outs that are only there" in wait(tenant, content, "--confirm")
    import_text(tenant, content, "--answer=other_sheets=skip")

    import_text(tenant, write_sheets(January=january, February=[*february, ["bo", "no"]], **unrelated))
    content = write_sheets(January=january, February=february, March=february)
    wait(tenant, content)
    import_text(tenant, content, "--sheet=January")


def write_quoted(*ids: str) -> str:
    return 'external_id,Notes\n{},none\nann,"stop\n{},now"\n'.format(*ids)


@pytest.mark.soak_except("other*objections", "quoted*list")
@pytest.mark.parametrize("command", [("import_objections",), ("import_list", "--list=Stop")], ids=itemgetter(0))
@pytest.mark.parametrize(
    ("given", "write"),
    [
        ("other_sheets=skip", lambda shown, omitted: make_workbook([shown], elsewhere="bo", sheet_name=omitted)),
        ("hidden_rows=skip", lambda shown, omitted: make_workbook([shown], hidden=omitted)),
        ("quoted_rows=cell", write_quoted),
    ],
)
def test_remembered_answer_leaves_out_nothing_new(tenant: Tenant, command: tuple[str], given: str, write: Any) -> None:
    ListFactory.create(tenant=tenant, name="Stop", kind="id")
    name, *arguments = command
    import_text(tenant, write("first", "bo"), *arguments, f"--answer={given}", command=name)
    import_text(tenant, write("second", "bo"), *arguments, command=name)

    wait(tenant, write("second", "cy"), *arguments, command=name)

    assert get_latest().question.question == given.partition("=")[0]


def test_repeated_upload_of_objections_asks_about_other_hidden_rows(tenant: Tenant) -> None:
    officer = sign_in_with_all_roles(tenant)

    def send(hidden: str) -> ContactImport:
        file = SimpleUploadedFile("stop.xlsx", make_workbook(["ann"], hidden=hidden))
        submit_form(officer, "/admin/imports/objections/new/", file=file)
        run_imports()
        return get_latest()

    first = send("bo")
    answer(officer, "skip")
    submit_form(officer, f"/admin/imports/{first.id}/", action="confirm")
    run_imports()

    assert send("bo").question is None
    assert send("cy").question is not None


@pytest.mark.parametrize(
    "content",
    [
        'external_id,Notes,Date\n1001,"Called\n2 times, angry\nMoved to 12 Mill Road",2027-01-04\n',
        'Notes,external_id,Reason,Date\nnone,1001,"Called\nTwice",2027-01-04\n',
        'Ticket,Email,Notes\n4711,ann@example.org,"Please stop.\n2027-01-03\nAnn"\n',
        'external_id,Notes\n1001,"Please stop.\r\n3.1.2027 14:05\r\nAnn"\n',
        'Street,Zip,Name,Notes\n1 Elm St,06457,Al Ames,"Please stop.\nJanuary 3, 2027\nAl"\n',
    ],
)
def test_objection_with_a_note_of_several_lines_is_imported_unasked(tenant: Tenant, content: str) -> None:
    assert "1 added" in import_text(tenant, content, command="import_objections")


def test_impossible_answer_is_refused(tenant: Tenant) -> None:
    with pytest.raises(CommandError, match="The answers to hidden_rows are: read, skip"):
        import_text(tenant, STRAY, "--answer=hidden_rows=yes")


def write_dates(*dates: str) -> str:
    return "ID,Birthday\n" + "".join(f"{number},{date}\n" for number, date in enumerate(dates))


@pytest.mark.parametrize(("choice", "stored"), [("mdy", "1980-03-04"), ("keep", "1980-04-03")])
def test_dates_that_refute_the_inherited_order_wait_once(
    manager: RoleClient, tenant: Tenant, choice: str, stored: str
) -> None:
    import_text(tenant, write_dates(*[""] * 150), "--date-order=dmy", "--add-fields")
    content = write_dates(*["03/04/1980"] * 150, "03/13/1980")

    assert "line 152 has one that can only be month first" in wait(tenant, content)
    answer(manager, choice)
    import_text(tenant, f"{content}ann,03/04/1980\n")

    assert read_values(tenant, "birthday", normalized=True)["ann"] == stored


def test_one_wrong_date_among_right_ones_is_only_invalid(tenant: Tenant) -> None:
    import_text(tenant, write_dates(*[""] * 150), "--date-order=dmy", "--add-fields")

    import_text(tenant, write_dates("03/13/1980", *["03/04/1980"] * 150, "13/03/1980"))

    assert (get_latest().invalid, read_values(tenant, "birthday", normalized=True)["1"]) == (1, "1980-04-03")


def test_repeated_upload_asks_about_refuted_dates(manager: RoleClient, tenant: Tenant) -> None:
    preview_and_confirm(manager, upload_text(manager, write_dates("25/12/1980")))

    url = upload(manager, write_dates("03/04/1980", "03.13.1980").encode())
    answer(manager, "mdy")
    submit_form(manager, url, action="confirm")
    run_imports()

    assert read_values(tenant, "birthday", normalized=True) == {"0": "1980-03-04", "1": "1980-03-13"}


def upgrade() -> None:
    """Take the answers from the history, as if it had been written without any, and migrate it."""
    (name,) = (module.name for module in iter_modules(migrations.__path__) if module.name.endswith("_import_answers"))
    with connection.cursor() as cursor:
        cursor.execute("UPDATE contact_imports SET settings = settings - 'answers' - 'encoding'")
        for operation in import_module(f"{migrations.__name__}.{name}").Migration.operations:
            cursor.execute(operation.sql)
    rebuild_feeds()


def test_existing_feed_keeps_its_usual_encoding(tenant: Tenant) -> None:
    for encoding in ("windows-1252", "windows-1252", "windows-1250"):
        import_text(tenant, SPANISH, f"--encoding={encoding}")
    import_text(tenant, "Contact ID,First name,Last name\n3,Ann,Adler\n")

    upgrade()
    import_text(tenant, SPANISH)

    assert read_values(tenant, "family_name")["1"] == "Muñoz"


def test_rows_that_were_left_out_unasked_are_still_reported_and_then_asked_about(
    manager: RoleClient, tenant: Tenant
) -> None:
    register: IdentifierList = ListFactory.create(tenant=tenant, name="Stop", kind="id")
    content = make_workbook(["ann"], hidden="bo", elsewhere="cy")
    answers = ("--answer=hidden_rows=skip", "--answer=other_sheets=skip")
    import_text(tenant, content, "--list=Stop", *answers, command="import_list")

    upgrade()

    page = text_of(manager.get(f"/admin/lists/{register.id}/"))
    assert "has hidden rows" in page
    assert "has further sheets" in page
    wait(tenant, content, "--list=Stop", command="import_list")
