"""Any bytes give an import or a clear error that changes nothing, through the commands and the console."""

import gzip
import io
import json
import zipfile
from collections.abc import Callable
from contextlib import suppress
from datetime import date
from functools import partial

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from hypothesis import Phase, given, settings
from hypothesis import strategies as st

from exports.contacts.store import save_contacts
from exports.models import Contact, ContactImport, ImportStatus, Tenant
from tests.support import samples
from tests.support.console.pages import sign_in_as, submit_form
from tests.support.contacts import import_text, run_imports
from tests.support.factories import ListFactory, TenantFactory
from tests.support.scale import SCALE
from tests.support.workbooks import make_zip

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

ROWS: list[list[object]] = [
    ["id", "Email", "Last name", "Phone", "Country", "Street", "ZIP", "Birthday", "Consent", "Amount", "Tags"],
    [1, "ann@example.org", "Łęcka", "030 1234567", "DE", "Flat 2\nHigh St", "01067", date(1984, 2, 29), True, 1.5, "a"],
    [2, "b@example.org ::: c@example.org", 'O"Neil', "+1 202 555 0102", "USA", "", "", "", False, "€ 3", "a;b"],
    [3, "", "#N/A", "n/a", "", "NULL", "", "31.12.1999", "", "", ""],
]
CSV = "".join(",".join(samples.csv_cell(str(cell)) for cell in row) + "\r\n" for row in ROWS)
JSON_LINES = "".join(json.dumps(dict(zip(map(str, ROWS[0]), row, strict=True)), default=str) + "\n" for row in ROWS[1:])
TEXTS = [
    CSV.encode(),
    f"Contact report\n\n{CSV}\nTotal: 3\n".replace(",", ";").encode("cp1250"),
    CSV.replace(",", "\t").encode("utf-16"),
    JSON_LINES.encode(),
]
FRAGMENTS = [
    b"\\u0000",
    b"\\ud800",
    b"_x0000_",
    b"_xD800_",
    b"1e999",
    b"9" * 5_000,
    b"x" * 3_000,
    b"@",
    b" ::: ",
    b"[]",
]
FRAGMENTS += [text.encode() for text in ("\uffff", "\u0301", "\u00b2", "\u0663", "\u200b", "\u0130", "\ufdfa" * 90)]
FRAGMENTS += [bytes([byte]) for byte in b',,,;\t""\r\n\n \0\xff+-.\\%{}']
DEPTHS = [1, pytest.param(3 * SCALE, marks=pytest.mark.soak)]


@st.composite
def mutated(draw: st.DrawFn, content: bytes) -> bytes:
    """Replace a few short stretches of `content`, and sometimes cut it off."""
    for _ in range(draw(st.integers(0, 4))):
        start = draw(st.integers(0, len(content)))
        noise = draw(st.sampled_from(FRAGMENTS) | st.binary(max_size=4))
        content = content[:start] + noise + content[start + draw(st.sampled_from([0, 0, 1, 8])) :]
    is_cut_off = draw(st.sampled_from([False, False, False, True]))
    return content[: draw(st.integers(0, len(content)))] if is_cut_off else content


@st.composite
def workbooks(draw: st.DrawFn) -> bytes:
    with zipfile.ZipFile(io.BytesIO(samples.xlsx_file(ROWS))) as archive:
        parts = {name: archive.read(name) for name in archive.namelist() if not name.startswith("docProps")}
    name = draw(st.sampled_from([*parts, *["xl/worksheets/sheet1.xml"] * len(parts)]))
    return make_zip(parts | {name: draw(mutated(parts[name]))})


PLAIN_FILES = st.sampled_from(TEXTS).flatmap(mutated) | st.sampled_from(TEXTS[:1]).flatmap(mutated) | st.binary()
ARCHIVES = PLAIN_FILES.map(partial(gzip.compress, mtime=0)) | PLAIN_FILES.map(lambda data: make_zip({"a.csv": data}))
PACKED_FILES = workbooks() | ARCHIVES | (workbooks() | ARCHIVES).flatmap(mutated)


def run_command(command: str, *arguments: str) -> Callable[[Tenant, bytes], None]:
    def run(tenant: Tenant, content: bytes) -> None:
        name = "crm.jsonl" if content.startswith(b"{") else "crm"
        with suppress(CommandError):
            import_text(tenant, content, *arguments, name=name, command=command)
        assert ContactImport.objects.filter(tenant=tenant).exists()

    return run


def upload_and_preview(tenant: Tenant, content: bytes) -> None:
    manager = sign_in_as("Contact managers", tenant)
    response = manager.post("/admin/imports/new/", {"file": SimpleUploadedFile("crm", content), "mode": "full"})
    if response.status_code == 400:  # the form shows why
        return
    run_imports()
    url = response["Location"].removesuffix("mapping/")
    if ContactImport.objects.get(tenant=tenant).status == ImportStatus.MAPPING:
        assert submit_form(manager, f"{url}mapping/").status_code in {302, 400}
        run_imports()
    assert manager.get(url, follow=True).status_code == 200


ADD_FIELDS = ("--add-fields", "--answer=opt_out:Consent=none")
ENTRY_POINTS = [
    run_command("import_contacts", *ADD_FIELDS, "--full", "--confirm"),
    run_command("import_contacts", *ADD_FIELDS, "--date-order=dmy", "--decimal-separator=,", "--null-marker=NULL"),
    run_command("import_list", "--list=Register", "--default-country=DE"),
    run_command("import_objections", "--confirm"),
    upload_and_preview,
]


@pytest.mark.parametrize("depth", DEPTHS)
@pytest.mark.parametrize(("files", "examples"), [(PLAIN_FILES, 12), (PACKED_FILES, 2)], ids=["plain", "packed"])
def test_any_file_is_imported_or_refused_clearly(files: st.SearchStrategy[bytes], examples: int, depth: int) -> None:
    # Shrinking would run hundreds of imports.
    @settings(max_examples=examples * depth, derandomize=depth == 1, phases=[Phase.generate])
    @given(files, st.sampled_from(ENTRY_POINTS))
    def check(content: bytes, submit: Callable[[Tenant, bytes], None]) -> None:
        tenant = TenantFactory.create()
        ListFactory.create(tenant=tenant, name="Register")
        save_contacts(tenant.id, {"1": {"email": "old@example.org"}, "9": {"city": "Bonn"}})
        contacts = Contact.objects.filter(tenant=tenant).order_by("id").values_list("external_id", "originals")
        before = list(contacts.all())

        submit(tenant, content)

        for record in ContactImport.objects.filter(tenant=tenant):
            assert record.status not in {ImportStatus.QUEUED, ImportStatus.RUNNING}
            assert "unexpected error" not in record.detail
            assert record.detail or record.status != ImportStatus.FAILED
            assert record.status == ImportStatus.COMPLETED or list(contacts.all()) == before

    check()
