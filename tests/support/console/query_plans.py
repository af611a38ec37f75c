"""Helpers that capture queries and detect full scans in their plans, even on small tables."""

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
        "contact_lookups",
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
        "recalls",
        "duplicate_closures",
        "terms_changes",
    }
)
"""Tables that grow with the number of exports, contacts or sessions."""

EXPLAINABLE = ("SELECT", "WITH", "INSERT", "UPDATE", "DELETE", "(")
BLOCKING_NODES = frozenset({"Sort", "Aggregate", "Hash", "Materialize", "SetOp", "Unique", "WindowAgg"})
"""Query plan nodes that must read all of their input, such as Sort.

A LIMIT does not shorten a scan if one of these nodes lies between the LIMIT and the scan.
"""
FULL_SCAN_SETTINGS = ("enable_seqscan", "enable_hashjoin", "enable_mergejoin")
FULL_INDEXES = "SELECT indexrelid::regclass::text FROM pg_index WHERE indpred IS NULL"


@dataclass(frozen=True, slots=True)
class CapturedQuery:
    """An executed SQL statement with its parameters and database alias."""

    alias: str
    text: str
    parameters: Any


@contextmanager
def capture_queries(*aliases: str) -> Iterator[list[CapturedQuery]]:
    """Capture the queries that run on the given database aliases."""
    found: list[CapturedQuery] = []
    with ExitStack() as stack:
        for alias in aliases:
            stack.enter_context(connections[alias].execute_wrapper(_make_recorder(found, alias)))
        yield found


def _make_recorder(found: list[CapturedQuery], alias: str) -> Any:
    def record(execute: Any, sql: str, parameters: Any, many: bool, context: Any) -> Any:  # noqa: FBT001 - the framework's signature
        found.append(CapturedQuery(alias, sql, parameters))
        return execute(sql, parameters, many, context)

    return record


def find_full_scans(queries: list[CapturedQuery], tables: frozenset[str] = GROWS_WITH_EXPORTS) -> set[str]:
    """Return a description of each query that needs a full scan of any table in `tables`.

    The queries are planned with sequential scans disabled, so PostgreSQL chooses one only if it has no suitable index.
    In a small table, it can still find a whole index cheaper to read than a long list of keys, as version 15 does. So a
    full scan counts only if the query has one with plain index scans disabled too. Duplicates are checked only once.
    """
    full_indexes = _list_full_indexes()
    distinct = {(query.alias, query.text): query for query in reversed(queries)}
    found: set[str] = set()
    for query in distinct.values():
        if not query.text.lstrip().upper().startswith(EXPLAINABLE):
            continue
        scans = list(_find_scans(_plan(query, FULL_SCAN_SETTINGS), full_indexes, tables))
        if scans and any(_find_scans(_plan(query, (*FULL_SCAN_SETTINGS, "enable_indexscan")), full_indexes, tables)):
            found.update(f"{scan}: {query.text}" for scan in scans)
    return found


def count_rows_handled(queries: list[CapturedQuery]) -> int:
    """Run the reading queries again, and return how many rows all steps of their plans produce or discard."""
    total = 0
    for query in queries:
        if query.text.lstrip().startswith(("SELECT", "WITH")) and "INSERT" not in query.text:
            with connections[query.alias].cursor() as cursor:
                cursor.execute(f"EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) {query.text}", query.parameters)
                total += _count_rows(cursor.fetchone()[0][0]["Plan"])
    return total


def _count_rows(node: dict[str, Any]) -> int:
    per_loop = sum(node.get(key, 0) for key in ("Actual Rows", "Rows Removed by Filter", "Rows Removed by Join Filter"))
    return int(per_loop * node["Actual Loops"]) + sum(map(_count_rows, node.get("Plans", ())))


def _plan(query: CapturedQuery, disabled: tuple[str, ...]) -> dict[str, Any]:
    with connections[query.alias].cursor() as cursor:
        cursor.execute(f"SET {' = off; SET '.join(disabled)} = off")
        try:
            cursor.execute(f"EXPLAIN (FORMAT JSON) {query.text}", query.parameters)
            explained = cursor.fetchone()[0]
        finally:
            cursor.execute(f"RESET {'; RESET '.join(disabled)}")
    plan: dict[str, Any] = (json.loads(explained) if isinstance(explained, str) else explained)[0]["Plan"]
    return plan


def _list_full_indexes() -> frozenset[str]:
    """Return the names of all non-partial indexes."""
    with connections["default"].cursor() as cursor:
        cursor.execute(FULL_INDEXES)
        return frozenset(name for (name,) in cursor.fetchall())


def _find_scans(
    node: dict[str, Any], full_indexes: frozenset[str], tables: frozenset[str], *, is_bounded: bool = False
) -> Iterator[str]:
    kind = node["Node Type"]
    if node.get("Relation Name") in tables and _is_full_scan(node, full_indexes, is_bounded=is_bounded):
        yield f"{kind} on {node['Relation Name']}"
    below = kind == "Limit" or (is_bounded and kind not in BLOCKING_NODES)
    for child in node.get("Plans", ()):
        yield from _find_scans(child, full_indexes, tables, is_bounded=below)


def _is_full_scan(node: dict[str, Any], full_indexes: frozenset[str], *, is_bounded: bool) -> bool:
    match node["Node Type"]:
        case "Seq Scan":
            return True
        case "Index Scan" | "Index Only Scan" | "Bitmap Index Scan":
            return "Index Cond" not in node and node["Index Name"] in full_indexes and not is_bounded
        case "Bitmap Heap Scan":
            return any(_is_full_scan(child, full_indexes, is_bounded=False) for child in node["Plans"])
        case _:
            return False
