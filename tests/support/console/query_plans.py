"""What a page asks the database, and by which plans: a large table read whole is found whatever its size is here."""

from __future__ import annotations

import json
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from django.db import connections

if TYPE_CHECKING:
    from collections.abc import Iterator

GROWS_WITH_EXPORTS = frozenset(
    {
        "acknowledgments_seen",
        "attempt_progress",
        "audit_entries",
        "authorized_files",
        "cancellation_requests",
        "contacts",
        "creation_requests",
        "deliveries",
        "django_session",
        "export_attempt_events",
        "export_jobs",
        "export_rejections",
        "holds",
        "bulk_actions",
        "bulk_action_items",
        "outbox",
        "overwrite_agreements",
        "schedule_runs",
        "dismissals",
        "terms_changes",
    }
)
"""Tables with a row and more for each export, contact or session; the others have as many as there are partners."""

ASKING = ("SELECT", "WITH", "INSERT", "UPDATE", "DELETE", "(")
NEEDS_ALL = frozenset({"Sort", "Aggregate", "Hash", "Materialize", "SetOp", "Unique", "WindowAgg"})
"""Steps that take in everything before they give anything: a limit above them bounds nothing below."""
WHOLE_READERS = ("enable_seqscan", "enable_hashjoin", "enable_mergejoin")
WHOLE = "SELECT indexrelid::regclass::text FROM pg_index WHERE indpred IS NULL"


@dataclass(frozen=True, slots=True)
class Question:
    """One statement, as it was sent."""

    alias: str
    text: str
    parameters: Any


@contextmanager
def questions(*aliases: str) -> Iterator[list[Question]]:
    """Collect what is asked over these connections."""
    found: list[Question] = []
    with ExitStack() as stack:
        for alias in aliases:
            stack.enter_context(connections[alias].execute_wrapper(_keeping(found, alias)))
        yield found


def _keeping(found: list[Question], alias: str) -> Any:
    def keep(execute: Any, sql: str, parameters: Any, many: bool, context: Any) -> Any:  # noqa: FBT001 - the framework's signature
        found.append(Question(alias, sql, parameters))
        return execute(sql, parameters, many, context)

    return keep


def read_whole(asked: list[Question], tables: frozenset[str] = GROWS_WITH_EXPORTS) -> set[str]:
    """Return each question that no index answers, with the table it would read from end to end.

    Reading a table whole is made so dear that only a question that has no other way does it. Questions of one text are
    judged by the first of them.
    """
    whole = _whole_indexes()
    different = {(question.alias, question.text): question for question in reversed(asked)}
    return {
        f"{found}: {question.text}"
        for question in different.values()
        if question.text.lstrip().upper().startswith(ASKING)
        for found in _read_by(_plan(question), whole, tables)
    }


def _plan(question: Question) -> dict[str, Any]:
    with connections[question.alias].cursor() as cursor:
        cursor.execute(f"SET {' = off; SET '.join(WHOLE_READERS)} = off")
        try:
            cursor.execute(f"EXPLAIN (FORMAT JSON) {question.text}", question.parameters)
            explained = cursor.fetchone()[0]
        finally:
            cursor.execute(f"RESET {'; RESET '.join(WHOLE_READERS)}")
    plan: dict[str, Any] = (json.loads(explained) if isinstance(explained, str) else explained)[0]["Plan"]
    return plan


def _whole_indexes() -> frozenset[str]:
    """Return the indexes that hold every row of their table; a partial one is as small as what it is for."""
    with connections["default"].cursor() as cursor:
        cursor.execute(WHOLE)
        return frozenset(name for (name,) in cursor.fetchall())


def _read_by(
    node: dict[str, Any], whole: frozenset[str], tables: frozenset[str], *, is_bounded: bool = False
) -> Iterator[str]:
    kind = node["Node Type"]
    if node.get("Relation Name") in tables and _is_whole(node, whole, is_bounded=is_bounded):
        yield f"{kind} on {node['Relation Name']}"
    below = kind == "Limit" or (is_bounded and kind not in NEEDS_ALL)
    for child in node.get("Plans", ()):
        yield from _read_by(child, whole, tables, is_bounded=below)


def _is_whole(node: dict[str, Any], whole: frozenset[str], *, is_bounded: bool) -> bool:
    match node["Node Type"]:
        case "Seq Scan":
            return True
        case "Index Scan" | "Index Only Scan" | "Bitmap Index Scan":
            return "Index Cond" not in node and node["Index Name"] in whole and not is_bounded
        case "Bitmap Heap Scan":
            return any(_is_whole(child, whole, is_bounded=False) for child in node["Plans"])
        case _:
            return False
