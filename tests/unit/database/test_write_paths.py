"""Tests that scan the source code for writes to the tables that store export state.

Only registered SQL statements and the data retention functions may write to those tables.
"""

from __future__ import annotations

import ast
import re
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from config.dev.processes import PROJECT
from exports.sql import STATEMENTS

if TYPE_CHECKING:
    from collections.abc import Iterator

PACKAGES = ("config", "exports", "reconciliation")

PROTOCOL_TABLES = ("export_jobs", "deliveries", "export_attempt_events", "cancellation_requests", "outbox")
HISTORY_TABLES = ("creation_requests", "terms_changes", "export_rejections", "authorized_files")
WRITES_SQL = re.compile(
    rf"\b(?:INSERT\s+INTO|UPDATE(?:\s+ONLY)?|DELETE\s+FROM|TRUNCATE(?:\s+TABLE)?|COPY|MERGE\s+INTO)\s+"
    rf"(?:public\.)?\"?(?:{'|'.join(PROTOCOL_TABLES + HISTORY_TABLES)})\b(?!\.)",
    re.IGNORECASE,
)
RETENTION = {"exports_prune", "exports_remove_expired"}
"""The only database functions that may delete expired history."""
DEMO_HISTORY = PROJECT / "config" / "dev" / "demo" / "backdate.sql"
"""The SQL script that builds the demo's history.

It runs as the schema owner and is not included in the production image.
"""
MODELS = {
    "ExportJob",
    "Delivery",
    "ExportAttemptEvent",
    "CancellationRequest",
    "OutboxMessage",
    "CreationRequest",
    "TermsChange",
    "ExportRejection",
    "AuthorizedFile",
}
WRITING_METHODS = {
    "save",
    "create",
    "acreate",
    "update",
    "aupdate",
    "delete",
    "adelete",
    "bulk_create",
    "bulk_update",
    "get_or_create",
    "update_or_create",
}


def python_files() -> list[Path]:
    return sorted(file for package in PACKAGES for file in (PROJECT / package).rglob("*.py"))


def sql_files() -> list[Path]:
    return sorted(file for package in PACKAGES for file in (PROJECT / package).rglob("*.sql"))


def _without_comments(file: Path) -> str:
    return re.sub(r"--.*", "", file.read_text(encoding="utf-8"))


def _refers_to_model(node: ast.expr) -> bool:
    """Return whether an expression refers to one of the protected models."""
    return any(isinstance(part, ast.Name) and part.id in MODELS for part in ast.walk(node))


def orm_writes(tree: ast.AST) -> Iterator[int]:
    """Yield the line number of each ORM call that writes to a protected model."""
    for node in ast.walk(tree):
        if (
            isinstance(node, ast.Call)
            and isinstance(node.func, ast.Attribute)
            and node.func.attr in WRITING_METHODS
            and _refers_to_model(node.func.value)
        ):
            yield node.lineno


def sql_in_strings(tree: ast.AST) -> Iterator[int]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and WRITES_SQL.search(node.value):
            yield node.lineno


def test_python_code_never_writes_directly_to_the_state_tables() -> None:
    found = []
    for file in python_files():
        if "migrations" not in file.parts:
            tree = ast.parse(file.read_text(encoding="utf-8"))
            found += [f"{file.relative_to(PROJECT)}:{line}" for line in (*orm_writes(tree), *sql_in_strings(tree))]
    assert found == []


def test_statement_registry_includes_every_sql_file_that_changes_export_state() -> None:
    writing = {file.stem for file in sql_files() if file != DEMO_HISTORY and WRITES_SQL.search(_without_comments(file))}
    assert writing <= STATEMENTS.keys() | RETENTION


def test_migrations_do_not_write_to_export_state_tables() -> None:
    for file in PROJECT.glob("*/migrations/*.py"):
        text = file.read_text(encoding="utf-8")
        assert "exports.sql" not in text, file
        assert "STATEMENTS" not in text, file
        assert not WRITES_SQL.search(text), file


@pytest.mark.parametrize(
    "source",
    [
        "ExportJob.objects.filter(id=1).update(status='Queued')",
        "ExportJob.objects.using('api').create(id=1)",
        "ExportJob(id=1).save()",
        "OutboxMessage.objects.bulk_create([])",
        "cursor.execute('UPDATE export_jobs SET status = 1')",
        "cursor.execute('delete  from public.outbox')",
        "cursor.execute('INSERT INTO terms_changes VALUES (1)')",
    ],
)
def test_source_scanner_detects_direct_writes_to_state_tables(source: str) -> None:
    tree = ast.parse(source)
    assert [*orm_writes(tree), *sql_in_strings(tree)] == [1]


@pytest.mark.parametrize("source", ["seen.update(job_id=1)", "form.save()", "'SELECT 1 FROM export_jobs FOR UPDATE'"])
def test_scanner_does_not_mistake_unrelated_code_for_table_writes(source: str) -> None:
    tree = ast.parse(source)
    assert [*orm_writes(tree), *sql_in_strings(tree)] == []


@pytest.mark.parametrize("name", sorted(STATEMENTS))
def test_queuing_an_export_always_writes_an_outbox_message(name: str) -> None:
    if re.search(r"\bwoken_at\s*=", STATEMENTS[name].text) or "created AS" in STATEMENTS[name].text:
        assert re.search(r"INSERT INTO outbox", STATEMENTS[name].text), name
