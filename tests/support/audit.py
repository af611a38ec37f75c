"""Run the audit rules against the test database."""

from collections.abc import Sequence

from exports.operations.audit import RULES, Finding, Rule, audit
from tests.support.roles import role


def _select_findings(rule: Rule) -> str:
    query = rule.query.rstrip().removesuffix(";")
    return f"SELECT '{rule.name}: ' || subject, message::text FROM ({query}) AS found (subject, message)"


ALL_INVARIANTS = Rule(
    name="any violation",
    invariant="All",
    is_violation=True,
    description="Every rule in one query. After a short test, a transaction for each takes longer than the rules.",
    query=" UNION ALL ".join(_select_findings(rule) for rule in RULES if rule.is_violation),
)


def run_audit(alias: str = "auditor", rules: Sequence[Rule] = RULES) -> list[Finding]:
    """Run the audit rules, and return their findings. `alias` is the Django database alias to connect with."""
    with role(alias):
        return list(audit(rules))


def find_violations(alias: str = "auditor") -> list[str]:
    """Return a message for each invariant violation in the test database."""
    return [str(finding) for finding in run_audit(alias) if finding.rule.is_violation]
