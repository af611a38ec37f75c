"""Tests with malicious contact data that is designed to exhaust memory or CPU.

Such data must not overload the processes that all tenants share.
"""

import gzip
import json
import tracemalloc
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import psutil
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from exports.imports.reading import readers
from exports.models import ClientScope, ContactImport, Tenant
from tests.support.console.pages import sign_in_as, text_of
from tests.support.contacts import preview_and_confirm, run_imports
from tests.support.factories import ApiTestClientFactory
from tests.support.roles import RoleClient
from tests.support.workbooks import make_workbook

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])

MIB = 1024 * 1024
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


@pytest.mark.representative
@pytest.mark.parametrize(
    ("rows", "message"),
    [
        ('<row r="999999999999"><c><v>1</v></c></row>', "The workbook is too large"),
        ('<row><c r="XFD2"><v>1</v></c></row>', "Line 2 has more than 1,000 columns"),
        ('<row r="2">' + '<c a=""/>' * 4_000_000 + "</row>", "or it is too large"),
    ],
    ids=["row number", "column number", "memory"],
)
def test_crafted_workbook_fails_in_a_child_of_the_worker(manager: RoleClient, rows: str, message: str) -> None:
    url = upload(manager, make_workbook(HEADER + rows))["Location"]

    with memory_below(50 * MIB):
        run_imports()

    assert message in text_of(manager.get(url))


@pytest.mark.representative
@pytest.mark.parametrize("content", [make_workbook(HEADER), gzip.compress(b"id\n1\n")], ids=["workbook", "archive"])
def test_upload_request_does_not_open_a_workbook_or_an_archive(
    manager: RoleClient, content: bytes, monkeypatch: pytest.MonkeyPatch
) -> None:
    with monkeypatch.context() as patch:
        patch.delattr(readers, "run_isolated")
        url = upload(manager, content)["Location"]

    assert ContactImport.objects.get().status == "Queued"
    run_imports()
    preview_and_confirm(manager, url)
    assert ContactImport.objects.get().status == "Completed"


def test_no_parser_subprocess_remains_while_a_workbook_waits_for_its_mapping(manager: RoleClient) -> None:
    upload(manager, make_workbook(HEADER + "<row><c><v>1</v></c></row>" * 20_000))
    run_imports()

    children = [
        child.info["cmdline"] or []
        for child in psutil.process_iter(["ppid", "cmdline"])
        if child.info["ppid"] == psutil.Process().pid
    ]
    assert ContactImport.objects.get().status == "Mapping"
    assert not any("exports.support.isolation" in arguments for arguments in children)


@pytest.mark.exhaustive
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


@pytest.mark.exhaustive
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


@pytest.mark.exhaustive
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
