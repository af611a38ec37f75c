"""Runs SQL. Every write to an export is a file here, one statement each, with its contract in the header (I1).

A test PREPAREs each statement, the interleavings are generated from their registry, and another test finds any other
write. The apps above register their own.

Where a row is found by its id, its status is compared as `status || ''`. Otherwise the planner prefers the index of
exports in that status, whose length it does not know: each claim would read all that wait.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import lru_cache
from pathlib import Path
from typing import Any, TypeVar

import psycopg
from django.db import DEFAULT_DB_ALIAS, connections, models

HEADER_FIELDS = ("Moves", "Guard", "Locks", "Role", "Returns")
PARAMETER = re.compile(r"%\((\w+)\)s")
Row = tuple[Any, ...]
_encode = lru_cache(maxsize=1_024)(str.encode)  # the driver finds the bytes it has seen before sooner than equal ones
Model = TypeVar("Model", bound=models.Model)


def execute(text: str, params: Mapping[str, Any], *, prepare: bool = True, using: str = DEFAULT_DB_ALIAS) -> list[Row]:
    """Run a statement and return its rows; database errors pass through as Django's.

    The server parses and plans it once a session: that halves what a short statement costs. `prepare=False` has it
    planned anew, for batches, whose best plan depends on their size.
    """
    connection = connections[using]
    if connection.queries_logged:  # whoever reads the log wants the statement with its values
        with connection.cursor() as logged:
            logged.execute(text, params)
            return list(logged.fetchall())
    connection.close_if_health_check_failed()
    connection.ensure_connection()
    connection.validate_no_broken_transaction()
    with connection.wrap_database_errors:
        return _cursor_of(connection.connection).execute(_encode(text), params, prepare=prepare).fetchall()


def _cursor_of(raw: Any) -> psycopg.Cursor[Row]:
    """Return the session's one cursor for this. A new one would find out anew how each value is written and read."""
    if not hasattr(raw, "kept_cursor"):
        raw.kept_cursor = psycopg.Cursor(raw)
    cursor: psycopg.Cursor[Row] = raw.kept_cursor
    return cursor


def read_instances(
    model: type[Model], condition: str, params: Mapping[str, Any], using: str = DEFAULT_DB_ALIAS, **more: str
) -> list[Model]:
    """Return the model's rows that meet a condition, for what is read for every export.

    A QuerySet, composed and planned each time, takes ten times as long. `more`: further attributes, each by its
    expression.
    """
    names = [field.attname for field in model._meta.concrete_fields]  # noqa: SLF001 - documented by Django
    text = f"SELECT {', '.join([*names, *more.values()])} FROM {model._meta.db_table} WHERE {condition}"  # noqa: SLF001 - the same
    found = []
    for row in execute(text, params, using=using):
        instance = model.from_db(using, names, row[: len(names)])
        vars(instance).update(zip(more, row[len(names) :], strict=True))
        found.append(instance)
    return found


@dataclass(frozen=True, slots=True)
class Statement:
    """One SQL statement and what its header promises."""

    name: str
    text: str
    moves: str
    guard: str
    locks: str
    roles: tuple[str, ...]
    returns: str

    @property
    def parameters(self) -> frozenset[str]:
        """The names a caller has to bind."""
        return frozenset(PARAMETER.findall(self.text))


STATEMENTS: dict[str, Statement] = {}
"""Statements about exports, by name."""


def run(name: str, params: Mapping[str, Any], *, prepare: bool = True, using: str = DEFAULT_DB_ALIAS) -> list[Row]:
    """Run a statement about exports, as `execute` does."""
    return execute(STATEMENTS[name].text, params, using=using, prepare=prepare)


def register(directory: Path, statements: dict[str, Statement] = STATEMENTS) -> None:
    """Add every .sql file of a directory to a registry; a name may stand in it only once."""
    for path in sorted(directory.glob("*.sql")):
        statement = load(path)
        if statements.setdefault(statement.name, statement) != statement:
            raise ValueError(f"two statements are called {statement.name}")


def load(path: Path) -> Statement:
    """Read one statement file; raise ValueError when its header is incomplete."""
    lines = path.read_text(encoding="utf-8").splitlines()
    comment = " ".join(line[2:].strip() for line in lines if line.startswith("--"))
    pattern = r"\s+".join(rf"{field}:\s+(?P<{field.lower()}>.+?)" for field in HEADER_FIELDS)
    if (header := re.fullmatch(pattern, comment)) is None:
        raise ValueError(f"{path.name}: the header must state {', '.join(HEADER_FIELDS)} in this order")
    found = header.groupdict()
    text = body_of("\n".join(lines)).strip().rstrip(";")
    return Statement(path.stem, text, roles=tuple(re.findall(r"exports_\w+", found.pop("role"))), **found)


def body_of(text: str) -> str:
    """Return what the server is sent of a .sql file: everything but the lines of comment."""
    return "\n".join(line for line in text.splitlines() if not line.startswith("--"))


register(Path(__file__).parent)
