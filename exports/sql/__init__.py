"""Raw SQL execution and the registry of protocol statements.

Every write to an export is one conditional statement in its own .sql file (invariant I1). The file's
header documents the statement's guard and locks. Application code calls these statements through the
managers in `exports.managers`.

Planner hints
-------------
A database session caches the query plans of prepared statements and trigger functions. The queue can
grow from zero to thousands of rows before ANALYZE runs again, so a plan that was chosen for an empty
queue must also suit a full one. Adding indexes would not help: the right ones exist, but stale
statistics make a slow plan look cheaper. Two hints prevent such plans:

- Statements that find a row by ID use `status || ''` instead of `status`, so that the status
  condition cannot use an index. Otherwise, the planner would choose a partial index that it expects
  to be empty, such as the index of queued exports. Every claim would then scan the whole queue.
  Likewise, the query for a partner's latest completed export would sort the partner's whole history.
- The worker, acknowledger and dispatcher roles set `enable_seqscan = off`. A sequential scan is the
  cheapest plan for a small table, and would stay in use as the table grows. Bulk operations on
  contacts set `enable_seqscan` themselves.

The tests in tests/integration/budgets/ verify the plans with and without these hints.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from django.db import DEFAULT_DB_ALIAS, connections

from exports.compat.prepared_cursor import open_cursor

HEADER_FIELDS = ("Transition", "Guard", "Locks", "Role", "Returns")
PARAMETER = re.compile(r"%\((\w+)\)s")
Row = tuple[Any, ...]


def execute(
    text: str, params: Mapping[str, Any] | None = None, *, prepare: bool = True, using: str = DEFAULT_DB_ALIAS
) -> list[Row]:
    """Run one SQL statement through Django's cursor.

    Args:
        text: The statement, with `%(name)s` placeholders.
        params: The placeholder values. They are bound on the server.
        prepare: Whether the session caches the statement and its plan. Pass False for generated SQL, and for batches
            whose best plan depends on their size.

    Returns:
        The result rows, or an empty list if the statement has no result set.
    """
    with open_cursor(connections[using], prepare=prepare) as cursor:
        cursor.execute(text, params)
        return [] if cursor.rownumber is None else cursor.fetchall()


def lock_by_name(name: str) -> None:
    """Take an advisory lock, which lasts until the transaction ends."""
    execute("SELECT pg_advisory_xact_lock(hashtextextended(%(name)s, 0))", {"name": name})


@dataclass(frozen=True, slots=True)
class Statement:
    name: str
    text: str
    transition: str
    roles: tuple[str, ...]

    @property
    def parameters(self) -> frozenset[str]:
        return frozenset(PARAMETER.findall(self.text))


STATEMENTS: dict[str, Statement] = {}


def register(directory: Path) -> None:
    """Add a directory's .sql files to the registry. Raise ValueError if a name is already taken."""
    for path in sorted(directory.glob("*.sql")):
        statement = load(path)
        if STATEMENTS.setdefault(statement.name, statement) != statement:
            raise ValueError(f"Two statements are named {statement.name}. Rename one of the files.")


def load(path: Path) -> Statement:
    """Parse a .sql file into a `Statement`. Raise ValueError if the file's header comment is incomplete."""
    source = path.read_text(encoding="utf-8")
    pattern = r"\s+".join(rf"{field}:\s+(?P<{field.lower()}>.+?)" for field in HEADER_FIELDS)
    if (header := re.fullmatch(pattern, read_header(source))) is None:
        raise ValueError(f"{path.name}: the header must state {', '.join(HEADER_FIELDS)} in this order")
    roles = tuple(re.findall(r"exports_\w+", header["role"]))
    return Statement(path.stem, strip_header(source).strip().rstrip(";"), header["transition"], roles)


def read_header(source: str) -> str:
    """Return the unindented comment lines of an SQL file, joined into one line."""
    return " ".join(line.removeprefix("--").strip() for line in source.splitlines() if line.startswith("--"))


def strip_header(source: str) -> str:
    """Return an SQL file's text without its unindented comment lines."""
    return "\n".join(line for line in source.splitlines() if not line.startswith("--"))


register(Path(__file__).parent)
