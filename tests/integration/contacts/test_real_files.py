"""A value is read as the file's author sees it, or it is reported."""

import gzip
import io
from contextlib import suppress
from typing import Any
from urllib.parse import urlencode

import openpyxl
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError

from exports.choices import FieldRole
from exports.contacts.fields import get_fields, get_roles
from exports.models import ClientScope, Contact, ContactField, ContactImport, Tenant
from tests.support import samples
from tests.support.console.pages import fields_of, submit_form, text_of
from tests.support.contacts import import_text, preview_and_confirm, read_values, run_imports, submit_answer
from tests.support.factories import ApiTestClientFactory
from tests.support.roles import RoleClient
from tests.support.workbooks import make_workbook, make_zip, text_row

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

PLAIN = b"id,city\n1,Bonn\n"


def save(workbook: openpyxl.Workbook) -> bytes:
    workbook.save(content := io.BytesIO())
    return content.getvalue()


def upload(manager: RoleClient, content: bytes, **options: str) -> str:
    response = manager.post(
        "/admin/imports/new/", {"file": SimpleUploadedFile("crm", content), "mode": "merge", **options}
    )
    return str(response["Location"]).removesuffix("mapping/")


def post(tenant: Tenant, body: bytes, media_type: str, query: str = "", **headers: str) -> Any:
    api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=[ClientScope.IMPORT])
    return RoleClient().generic(
        "POST", f"/api/v1/imports/?{query}", body, media_type, headers=api_client.headers | headers
    )


def test_phone_numbers_are_real_or_invalid(tenant: Tenant) -> None:
    content = "id,phone\n1,+49 171 2345678 Handy\n2,030 123456 / 654321\n3,491712345678.0\n"

    import_text(tenant, content, "--default-country=DE")

    assert read_values(tenant, "phone", normalized=True) == {"1": "+491712345678", "2": None, "3": "+491712345678"}
    assert ContactImport.objects.get().invalid == 1


def test_hidden_sheets_and_rows_are_not_imported_but_reported(tenant: Tenant) -> None:
    workbook = openpyxl.Workbook()
    for name, ids in {"Old": ["a"], "Current": ["b", "c", "d"]}.items():
        sheet = workbook.create_sheet(name)
        for value in ["id", *ids]:
            sheet.append([value])
    del workbook["Sheet"]
    workbook["Old"].sheet_state = "hidden"
    workbook["Current"].row_dimensions[3].hidden = True

    output = import_text(tenant, save(workbook), "--answer=hidden_rows=skip")

    assert read_values(tenant, "email").keys() == {"b", "d"}
    assert "The sheet “Current” was read. Not read: “Old”." in output
    assert "Line 3: Skipped: the row is hidden." in output
    import_text(tenant, save(workbook), "--sheet=old")
    assert "a" in read_values(tenant, "email")
    with pytest.raises(CommandError, match="Choose one of: “Old”, “Current”"):
        import_text(tenant, save(workbook), "--sheet=New")


@pytest.mark.parametrize(
    ("cell", "properties"),
    [
        ("<c><f>B1</f></c>", ""),
        ("<c><f>B1</f><v/></c>", ""),
        ("<c><f>B1</f><v>0</v></c>", '<calcPr fullCalcOnLoad="1"/>'),
    ],
)
def test_formula_without_a_result_does_not_clear_a_value(tenant: Tenant, cell: str, properties: str) -> None:
    import_text(tenant, "id,notes\n1,consents\n")
    rows = text_row("id", "notes") + text_row("1", cell) + text_row("2", '<c t="str"><f>B1</f><v>saved</v></c>')

    output = import_text(tenant, make_workbook(rows, properties=properties))

    assert read_values(tenant, "notes") == {"1": "consents", "2": "saved"}
    assert "Line 2: Unreadable: a formula has no saved result" in output


def test_workbook_text_is_decoded_despite_faulty_styles(tenant: Tenant) -> None:
    strings = "<si><r><t>a_x000D_\n</t></r><r><t>_x005F_x0041_</t></r><rPh><t>hint</t></rPh></si>"
    rows = text_row("id", "notes") + text_row('<c s="7"><v>1</v></c>', '<c t="s"><v>0</v></c>')

    import_text(tenant, make_workbook(rows, strings=strings, styles="<fills><fill/></fills>"))

    assert read_values(tenant, "notes") == {"1": "a\r\n_x0041_"}


def test_workbook_numbers_are_read_as_displayed(tenant: Tenant) -> None:
    cases = [
        ("2134.0", "00000", "02134"),
        ("21341234", "00000\\-0000", "02134-1234"),
        ("2025550102", "[&lt;=9999999]###-####;\\(###\\)\\ ###-####", "(202) 555-0102"),
        ("7", "&quot;K-&quot;000", "K-007"),
        ("4.91712345678E11", "General", "491712345678"),
        ("0.30000000000000004", "General", "0.3"),
        ("0.15", "0%", "15%"),
        ("1234.567", "#,##0.00", "1234.567"),
        ("39238", "d/m/yy", "2007-06-05"),
    ]
    codes = "".join(f'<numFmt numFmtId="{200 + n}" formatCode="{code}"/>' for n, (_, code, _) in enumerate(cases))
    styles = "".join(f'<xf numFmtId="{200 + n}"/>' for n in range(len(cases)))
    rows = "".join(text_row(str(n), f'<c s="{n}"><v>{value}</v></c>') for n, (value, _, _) in enumerate(cases))

    styles = f"<numFmts>{codes}</numFmts><cellXfs>{styles}</cellXfs>"
    import_text(tenant, make_workbook(text_row("id", "zip") + rows, styles=styles))

    assert read_values(tenant, "postal_code") == {str(n): shown for n, (_, _, shown) in enumerate(cases)}


@pytest.mark.parametrize(
    ("text", "encoding"), [("Łódź", "windows-1250"), ("Москва", "windows-1251"), ("東京都", "cp932")]
)
def test_likeliest_encoding_is_offered(manager: RoleClient, tenant: Tenant, text: str, encoding: str) -> None:
    url = upload(manager, f"id,city\n1,{text}\n".encode(encoding))
    run_imports()

    assert submit_answer(manager, url, answer=encoding).status_code == 302
    run_imports()
    preview_and_confirm(manager, url)

    assert read_values(tenant, "city") == {"1": text}
    assert encoding.upper() in text_of(manager.get(url))


@pytest.mark.parametrize(
    ("names", "amount", "encoding"),
    [
        ("Köln São Tomé", "{}", "windows-1252"),
        ("Zoë Siân Chloé Seán Noël Brontë Müller", "£{}.50", "windows-1252"),
        ("Zoë Siân", "£{}", "windows-1252"),
        ("Ann", "-£{}.00", "windows-1252"),
        ("Chloé Müller", "£{}.50", "macintosh"),
        ("Müller Weiß Jörg", "{} €", "windows-1252"),
        ("Łukasz Świątek", "€{}", "windows-1250"),
    ],
)
def test_file_with_amounts_is_read_correctly_or_waits(tenant: Tenant, names: str, amount: str, encoding: str) -> None:
    rows = [(str(n), name, amount.format(n)) for n, name in enumerate(names.split() * 40)]
    content = ("id,first name,notes\n" + "".join(f"{','.join(row)}\n" for row in rows)).encode(encoding)

    with suppress(CommandError):
        import_text(tenant, content)
    if ContactImport.objects.get().question:
        import_text(tenant, content, f"--encoding={encoding}")

    assert read_values(tenant, "given_name") == {n: name for n, name, _ in rows}
    assert read_values(tenant, "notes") == {n: text for n, _, text in rows}


def test_encoding_can_be_declared_by_any_of_its_names(tenant: Tenant) -> None:
    import_text(tenant, "id,city\n1,Łódź\n".encode("cp852"), "--encoding=IBM852")
    assert post(tenant, "id,city\n2,Śląsk\n".encode("latin2"), "text/csv; charset=latin2").status_code == 201
    run_imports()

    assert read_values(tenant, "city") == {"1": "Łódź", "2": "Śląsk"}
    assert post(tenant, PLAIN, "text/csv; charset=klingon").status_code == 400


@pytest.mark.parametrize("charset", ["windows-1252", "utf-16"])
def test_charset_of_the_body_does_not_apply_to_the_query(tenant, charset):
    query = urlencode({"columns": '{"Größte Stadt": "city"}'})
    response = post(tenant, "id,Größte Stadt\n1,Köln\n".encode(charset), f"text/csv; charset={charset}", query)
    run_imports()

    assert (response.status_code, read_values(tenant, "city")) == (201, {"1": "Köln"})


@pytest.mark.parametrize(
    ("rows", "cities", "report"),
    [
        ("1,Ann,Bonn\n2,Bob\n", {"1": "Bonn", "2": None}, "fewer cells than the header"),
        ("1,Ann,Bonn\n2,Bob,Rome", {"1": "Bonn", "2": "Rome"}, "fewer cells than the header"),
        ("1,Ann,Bonn,a,\n2,Bob,Rome,,\n", {"1": "Bonn", "2": "Rome"}, "surplus delimiter"),
        ("1,Ann,Bonn,a\n,,,b\n2,Bob,Rome,\n", {"1": "Bonn", "2": "Rome"}, "Line 3: Skipped: the row continues"),
        ("1,Ann,Bonn,a\n2,Bob,Ro", {"1": "Bonn"}, "Line 3: Unreadable: expected 4 cells, found 3"),
        ("1,Ann,Bonn,\n2,Lee, Bob,Rome,\n", {"1": "Bonn"}, "Line 3: Unreadable: expected 4 cells, found 5"),
        ("1,Ann,Bonn,a\n2,Bob\nLee,Rome,b\n", {"1": "Bonn"}, "Line 3: Unreadable: expected 4 cells, found 2"),
    ],
    ids=["short", "all short", "trailing comma", "continuation", "cut off", "unquoted comma", "unquoted line break"],
)
def test_irregular_rows_are_loaded_only_if_no_value_can_be_misplaced(
    tenant: Tenant, rows: str, cities: dict[str, str | None], report: str
) -> None:
    output = import_text(tenant, f"id,first name,city,notes\n{rows}", "--full")

    assert read_values(tenant, "city") == cities
    assert report in output


def test_continuation_rows_add_tags(tenant: Tenant) -> None:
    import_text(tenant, "id,name,city,tags\n1,Ann,Bonn,a\n,,,b\n,,,c\n2,Bob,Rome,d\n", "--add-fields")

    assert read_values(tenant, "tags", normalized=True) == {"1": "a\nb\nc", "2": "d"}


def test_delimiter_is_the_one_that_splits_the_header(tenant: Tenant) -> None:
    address = "c/o Lee, Flat 2, Floor 3\nMill Lane, Leeds, UK\nGate 1, left, ring"

    import_text(tenant, f'id;email;address\n1;a@b.example;"{address}"\n2;c@d.example;"{address}"\n')

    assert read_values(tenant, "street") == {"1": address, "2": address}


def test_row_with_an_address_is_never_the_header(tenant: Tenant) -> None:
    rows = "A,Luis,luis@example.org,Email,Mobile\nB,Ana,,Email,Mobile\n"

    import_text(tenant, f"Código,Nombre,Dirección,Canal,Tipo\n{rows}", "--map=Código=external_id")

    assert read_values(tenant, "email").keys() == {"A", "B"}
    with pytest.raises(CommandError, match="Line 1 looks like a contact"):
        import_text(tenant, rows)


@pytest.mark.parametrize(
    "content",
    [
        gzip.compress(PLAIN),
        make_zip({"export/": b"", "export/crm.csv": PLAIN, "__MACOSX/._crm.csv": b"x"}),
        make_zip({"crm.xlsx": samples.xlsx_file([["id", "city"], [1, "Bonn"]])}),
    ],
    ids=["gzip", "zip", "zipped workbook"],
)
def test_archives_are_unpacked(tenant: Tenant, content: bytes) -> None:
    import_text(tenant, content)

    assert read_values(tenant, "city") == {"1": "Bonn"}


def test_request_body_can_be_compressed_with_gzip(tenant: Tenant) -> None:
    assert post(tenant, PLAIN, "text/csv", **{"Content-Encoding": "br"}).status_code == 415
    post(tenant, gzip.compress(PLAIN), "text/csv", **{"Content-Encoding": "gzip"})
    post(tenant, gzip.compress(b'{"id": 2, "city": "Rome"}'), "application/jsonl", **{"Content-Encoding": "gzip"})
    run_imports()

    assert read_values(tenant, "city") == {"1": "Bonn", "2": "Rome"}


OTHER_FORMATS = {
    "web page .HTML.": b'\xef\xbb\xbf<html xmlns:x="urn:schemas-microsoft-com:office:excel"><table>',
    "is XML": b'<?xml version="1.0"?><Workbook/>',
    "is JSON": b'[{"id": 1}]',
    "vCard": b"BEGIN:VCARD\r\n",
    "OpenDocument": make_zip({"content.xml": b"", "META-INF/manifest.xml": b""}),
    "contains 2 files": make_zip({"a.csv": PLAIN, "b.csv": PLAIN}),
    "damaged or incomplete": gzip.compress(PLAIN)[:-6],
}


@pytest.mark.parametrize("message", OTHER_FORMATS)
def test_error_names_the_real_format(tenant: Tenant, message: str) -> None:
    with pytest.raises(CommandError, match=message):
        import_text(tenant, OTHER_FORMATS[message], name="contacts.xls")

    assert not Contact.objects.exists()


@pytest.mark.parametrize("marker", ["NULL", "\\N"])
def test_null_marker_is_offered_as_empty_and_remembered(manager: RoleClient, tenant: Tenant, marker: str) -> None:
    content = f"id,last name,street\n1,Null,{marker}\n"
    assert f"Cells that contain {marker} were read as text" in import_text(tenant, content, "--check")
    url = upload(manager, content.encode())

    assert fields_of(manager.get(f"{url}mapping/"))["null_marker"] == marker
    preview_and_confirm(manager, url)
    import_text(tenant, content.replace("1,", "2,"))

    assert read_values(tenant, "street") == {"1": None, "2": None}
    assert read_values(tenant, "family_name") == {"1": "Null", "2": "Null"}


def test_null_marker_below_the_sample_is_reported_in_the_preview(manager: RoleClient) -> None:
    rows = "".join(f"{number},NULLARBOR\n" for number in range(150))
    urls = [upload(manager, f"id,city\n{rows}{last}".encode()) for last in ("", "150,NULL\n")]

    for url in urls:
        submit_form(manager, f"{url}mapping/")
    run_imports()

    assert ["Cells that contain NULL" in text_of(manager.get(url)) for url in urls] == [False, True]


def test_new_fields_are_typed_by_their_headers(tenant: Tenant) -> None:
    header = "id,Billing Email,Do Not Email,Renewal Date,Phone Type,Phone,Mobile"

    import_text(tenant, f"{header}\n1,,,,work,+4930123456,+491712345678\n", "--add-fields")

    fields = get_fields(tenant.id)
    expected = {"billing_email": "email", "do_not_email": "boolean", "renewal_date": "date", "phone_type": "text"}
    assert {key: fields[key].type for key in expected} == expected
    numbers = [read_values(tenant, key, normalized=True)["1"] for key in ("phone", "mobile")]
    assert numbers == ["+4930123456", "+491712345678"]


def test_columns_are_matched_by_role_and_type_and_new_fields_get_vacant_roles(tenant: Tenant) -> None:
    fields = ContactField.objects.filter(tenant=tenant)
    fields.filter(key="family_name").update(key="last", label="Last")
    fields.filter(key="email").update(key="inbox", label="Inbox")
    fields.filter(key="postal_code").delete()

    import_text(tenant, "id,Surname,E-Mail,PLZ\n1,Lee,a@b.example,01067\n", "--add-fields")

    assert [read_values(tenant, key)["1"] for key in ("last", "inbox")] == ["Lee", "a@b.example"]
    assert get_roles(get_fields(tenant.id))[FieldRole.POSTAL_CODE].key == "plz"


def test_spreadsheet_error_is_invalid_in_any_field(tenant: Tenant) -> None:
    error = '<c t="e"><f>VLOOKUP(A1,B:C,2)</f><v>#N/A</v></c>'

    import_text(tenant, make_workbook(text_row("id", "city") + text_row("1", error) + text_row(error, "Bonn")))
    import_text(tenant, "id,city\n2,#REF!\n3,#1 Main St\n")

    assert read_values(tenant, "city", normalized=True) == {"1": None, "2": None, "3": "#1 main st"}
    assert [record.invalid for record in ContactImport.objects.all()] == [1, 1]


def test_check_fails_if_the_import_would(tenant: Tenant) -> None:
    with pytest.raises(CommandError, match="No row could be read"):
        import_text(tenant, "id,email\n,a@b.example\n", "--check")
