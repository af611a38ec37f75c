"""An fsck for exports: what can be checked of the promises over a live database, a rule a file.

A rule is one SELECT under the promise it checks; every row it finds is a violation, or, where its header says so, a
notice: something odd that the evidence explains. Nothing here writes.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from django.db import connection, transaction

HEADER = re.compile(r"Promise:\s+(?P<promise>I\d+)\s+(?P<kind>Violation|Notice):\s+(?P<words>.+)")
RULE_SECONDS = 600
"""A rule reads each of its tables about once; one that takes ten minutes meets a database that is ill otherwise."""
ROWS_AT_A_TIME = 1000
"""A million findings need no more memory than a thousand."""


@dataclass(frozen=True, slots=True)
class Rule:
    """One question over the whole database; its rows are (subject, what was found)."""

    name: str
    promise: str
    is_violation: bool
    words: str
    question: str


@dataclass(frozen=True, slots=True)
class Finding:
    """One row a rule found."""

    rule: Rule
    subject: str
    found: str

    def __str__(self) -> str:
        return f"{self.rule.promise} {self.rule.name}: {self.subject} {self.found}"


def load(path: Path) -> Rule:
    """Read one rule; raise ValueError when its header does not say promise and meaning."""
    lines = path.read_text(encoding="utf-8").splitlines()
    header = HEADER.fullmatch(" ".join(line[2:].strip() for line in lines if line.startswith("--")))
    if header is None:
        raise ValueError(f"{path.name}: the header must state Promise, then Violation or Notice")
    question = "\n".join(line for line in lines if not line.startswith("--"))
    return Rule(path.stem, header["promise"], header["kind"] == "Violation", header["words"], question)


RULES = sorted(
    map(load, (Path(__file__).parent / "sql").glob("*.sql")), key=lambda rule: (int(rule.promise[1:]), rule.name)
)
"""Every rule, in the order of the promises."""


def audit(rules: Sequence[Rule] = RULES) -> Iterator[Finding]:
    """Yield what the rules find, each in a snapshot of its own; one that exceeds its bound is an OperationalError."""
    for rule in rules:
        with transaction.atomic(), connection.chunked_cursor() as cursor:
            with connection.cursor() as settings:
                # Every row is wanted: a plan made for the first few would look up the rest one by one.
                settings.execute(
                    "SET TRANSACTION READ ONLY; SET LOCAL cursor_tuple_fraction = 1;"
                    f" SET LOCAL statement_timeout = '{RULE_SECONDS}s'"
                )
            cursor.execute(rule.question)
            while rows := cursor.fetchmany(ROWS_AT_A_TIME):
                yield from (Finding(rule, str(subject), str(found)) for subject, found in rows)
