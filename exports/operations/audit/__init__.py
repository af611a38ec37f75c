"""Checks the invariants against a live database, without writing to it.

Each file in sql/ is one audit rule: a SELECT statement with a header comment that names an invariant.
Each returned row is a finding, which is either a violation of the invariant or a notice. A notice is
an anomaly that has a recorded explanation.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from django.db import transaction

from exports.sql import execute, read_header, strip_header

HEADER = re.compile(r"Invariant:\s+(?P<invariant>I\d+)\s+(?P<kind>Violation|Notice):\s+(?P<description>.+)")
RULE_TIMEOUT_SECONDS = 600
"""The statement timeout for each audit rule. It is long because a rule scans whole tables."""
FETCH_SIZE = 1000
"""The number of audit findings to fetch at a time. Fetching in batches limits memory use."""


@dataclass(frozen=True, slots=True)
class Rule:
    """An audit query that returns one (subject, message) row per finding."""

    name: str
    invariant: str
    is_violation: bool
    description: str
    query: str


@dataclass(frozen=True, slots=True)
class Finding:
    rule: Rule
    subject: str
    message: str

    def __str__(self) -> str:
        return f"{self.rule.invariant} {self.rule.name}: {self.subject} {self.message}"


def load(path: Path) -> Rule:
    """Parse an audit rule file. Raise ValueError if its header is incomplete."""
    source = path.read_text(encoding="utf-8")
    header = HEADER.fullmatch(read_header(source))
    if header is None:
        raise ValueError(f"{path.name}: the header must state Invariant, then Violation or Notice")
    query = strip_header(source)
    return Rule(path.stem, header["invariant"], header["kind"] == "Violation", header["description"], query)


RULES = sorted(
    map(load, (Path(__file__).parent / "sql").glob("*.sql")), key=lambda rule: (int(rule.invariant[1:]), rule.name)
)


def audit(rules: Sequence[Rule] = RULES) -> Iterator[Finding]:
    """Run the audit rules and yield their findings.

    Each rule runs in its own database snapshot. A timeout raises OperationalError.
    """
    for rule in rules:
        with transaction.atomic():
            execute("SET TRANSACTION READ ONLY", prepare=False)
            execute(f"SET LOCAL statement_timeout = '{RULE_TIMEOUT_SECONDS}s'", prepare=False)
            # All rows are fetched, so the planner should not optimize for the first few.
            execute("SET LOCAL cursor_tuple_fraction = 1", prepare=False)
            execute(f"DECLARE findings NO SCROLL CURSOR FOR {rule.query}", prepare=False)
            while rows := execute(f"FETCH {FETCH_SIZE} FROM findings", prepare=False):
                for subject, message in rows:
                    yield Finding(rule, str(subject), str(message))
            execute("CLOSE findings", prepare=False)
