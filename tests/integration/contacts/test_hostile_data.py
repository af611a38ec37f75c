"""Tests with malicious contact data that is designed to exhaust memory or CPU.

Such data must not overload the processes that all tenants share.
"""

import io
import json
import tracemalloc
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import openpyxl
import psutil
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from exports.models import ClientScope, ContactImport, Tenant
from tests.support.console.pages import sign_in_as, text_of
from tests.support.contacts import run_imports
from tests.support.factories import ApiTestClientFactory
from tests.support.roles import RoleClient

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

MIB = 1024 * 1024
SHEET = "xl/worksheets/sheet1.xml"
HEADER = '<row r="1"><c t="inlineStr"><is><t>id</t></is></c></row>'


def upload(web_client: RoleClient, content: bytes) -> Any:
    return web_client.post("/admin/imports/new/", {"file": SimpleUploadedFile("crm", content), "mode": "merge"})


@contextmanager
def memory_below(limit: int) -> Iterator[None]:
    tracemalloc.start()
    try:
        yield
        _current, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert peak < limit


def make_workbook(rows: str) -> bytes:
    openpyxl.Workbook().save(empty := io.BytesIO())
    namespace = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
    sheet = f'<worksheet xmlns="{namespace}"><dimension ref="A1"/><sheetData>{HEADER}{rows}</sheetData></worksheet>'
    content = io.BytesIO()
    with zipfile.ZipFile(empty) as source, zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for name in source.namelist():
            archive.writestr(name, sheet if name == SHEET else source.read(name))
    return content.getvalue()


def test_workbook_is_rejected_if_a_row_number_is_huge(manager: RoleClient) -> None:
    response = upload(manager, make_workbook('<row r="999999999999"><c><v>1</v></c></row>'))

    assert "The workbook is too large" in text_of(response)


def test_web_process_survives_a_workbook_that_exhausts_memory(manager: RoleClient) -> None:
    content = make_workbook('<row r="2">' + '<c a=""/>' * 4_000_000 + "</row>")

    with memory_below(50 * MIB):
        response = upload(manager, content)

    assert "or it is too large" in text_of(response)
    assert not ContactImport.objects.exists()


def test_no_parser_subprocess_remains_after_a_workbook_upload(manager: RoleClient) -> None:
    assert upload(manager, make_workbook("<row><c><v>1</v></c></row>" * 20_000)).status_code == 302

    children = [
        child.info["cmdline"] or []
        for child in psutil.process_iter(["ppid", "cmdline"])
        if child.info["ppid"] == psutil.Process().pid
    ]
    assert not any("exports.isolation" in arguments for arguments in children)


@pytest.mark.parametrize(
    "text", ["\u0301" * 250_000 + "\u0316" * 250_000, "a." * 500_000], ids=["marks", "punctuation"]
)
@pytest.mark.parametrize("key", ["family_name", "email", "phone", "country"])
def test_very_long_contact_value_is_processed_quickly(manager: RoleClient, tenant: Tenant, key: str, text: str) -> None:
    """If any step took quadratic time, this test would time out."""
    api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=[ClientScope.WRITE_CONTACTS])
    body = json.dumps({"values": {key: text}}, ensure_ascii=False)

    assert (
        RoleClient().put("/api/v1/contacts/1/", body, "application/json", headers=api_client.headers).status_code == 201
    )
    assert manager.get("/admin/contacts/").status_code == 200
    assert manager.post("/admin/contacts/", {"q": text}).status_code == 200


@pytest.mark.parametrize(
    ("row", "count", "message"),
    [
        (b"ab," * 300_000 + b"\n", 20, "Line 2 has more than 1,000 columns"),
        (b'"a\nb",', 3_000_000, "The record on line 2"),
    ],
    ids=["wide rows", "endless record"],
)
def test_huge_csv_is_rejected_without_exhausting_memory(
    manager: RoleClient, row: bytes, count: int, message: str
) -> None:
    content = b"id,email\n" + row * count

    with memory_below(150 * MIB):
        response = upload(manager, content)

    assert message in text_of(response)


def test_importing_json_lines_uses_bounded_memory(tenant: Tenant) -> None:
    api_client = ApiTestClientFactory.create(tenants=[tenant], scopes=[ClientScope.IMPORT])
    body = "".join(json.dumps({f"key_{number}": [[]] * 50_000}) + "\n" for number in range(30))
    assert (
        RoleClient().post("/api/v1/imports/", body, "application/jsonl", headers=api_client.headers).status_code == 201
    )

    with memory_below(40 * MIB):
        run_imports()

    assert "No ID column" in ContactImport.objects.get().detail


def test_large_uploads_require_permission_to_import_contacts(manager: RoleClient, tenant: Tenant) -> None:
    content = b"id,notes\n" + (b"1," + b"x" * 100_000 + b"\n") * 400
    anonymous = RoleClient().post("/admin/", {"file": SimpleUploadedFile("crm", content)})

    assert anonymous.status_code == 413
    assert upload(sign_in_as("Export viewers", tenant), content).status_code == 413
    assert manager.post("/admin/imports/new/", {"mode": "merge"}, CONTENT_LENGTH=str(3 * 1024 * MIB)).status_code == 413
    assert upload(manager, content).status_code == 302
