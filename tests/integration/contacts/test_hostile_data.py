"""Tests with malicious contact data that is designed to exhaust memory or CPU.

Such data must not overload the processes that all tenants share.
"""

import gzip
import json
import tracemalloc
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from subprocess import Popen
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
from tests.support.workbooks import make_workbook, text_row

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


@pytest.mark.soak_except("memory")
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


def test_parser_outlasts_a_sigterm_to_every_process(manager: RoleClient, monkeypatch: pytest.MonkeyPatch) -> None:
    def start_and_terminate(command: list[str], **options: Any) -> Popen[bytes]:
        child = Popen(command, **options)
        child.terminate()
        return child

    monkeypatch.setattr("exports.support.isolation.Popen", start_and_terminate)
    url = upload(manager, gzip.compress(b"id\n1\n"))["Location"]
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


def test_workbook_that_repeats_a_long_string_is_refused(manager: RoleClient) -> None:
    header = text_row("id", "note")
    rows = "".join(f'<row><c><v>{number}</v></c><c t="s"><v>0</v></c></row>' for number in range(50_000))
    workbook = make_workbook(header + rows, strings=f"<si><t>{'x' * 30_000}</t></si>")
    crm = ApiTestClientFactory.create(tenants=Tenant.objects.all(), scopes=[ClientScope.IMPORT])
    content_type = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
    manager.post("/api/v1/imports/", workbook, content_type, headers=crm.headers)

    run_imports()

    assert ContactImport.objects.get().detail == "The workbook is too large. Save it as CSV."


@pytest.mark.parametrize(
    ("limits", "message"),
    [
        ({"temporary_bytes": 2 * MIB}, "more than 1 MiB of temporary space"),
        ({"spool_min_free_bytes": 2**62}, "nearly full"),
    ],
)
def test_import_fails_if_it_outgrows_the_temporary_space(
    tenant: Tenant, settings: Any, limits: dict[str, int], message: str
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, **limits)
    crm = ApiTestClientFactory.create(tenants=[tenant], scopes=[ClientScope.IMPORT])
    # Unpacked, the file fits. Its spooled rows do not fit beside it.
    content = b"id,note\n" + b"".join(b"%d,%s\n" % (number, b"x" * 700) for number in range(1_000))
    RoleClient().post("/api/v1/imports/?id_column=id", gzip.compress(content), "application/gzip", headers=crm.headers)

    run_imports()

    record = ContactImport.objects.get()
    assert record.status == "Failed"
    assert message in record.detail


def test_files_of_unfinished_imports_have_a_budget_for_each_client_and_in_total(tenant: Tenant, settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, temporary_bytes=2_000)
    first, second, third = ApiTestClientFactory.create_batch(3, tenants=[tenant], scopes=[ClientScope.IMPORT])

    def post(crm: Any) -> Any:
        return RoleClient().post("/api/v1/imports/", b"id\n" + b"1" * 800, "text/csv", headers=crm.headers)

    responses = [post(crm) for crm in (first, first, second, third)]

    assert [response.status_code for response in responses] == [201, 429, 201, 429]
    assert "Confirm or cancel them" in responses[1].json()["detail"]
    RoleClient().post(
        f"/api/v1/imports/{responses[0].json()['id']}/cancellation/", {}, "application/json", headers=first.headers
    )
    assert post(first).status_code == 201
