"""The `audit_exports` management command."""

import json
import sys
from collections.abc import Iterable
from typing import Any

from django.core.management.base import BaseCommand, CommandParser

from exports.operations.audit import RULES, Finding, audit


class Command(BaseCommand):
    """Check the invariants across the whole database. Read-only, and safe while the application is running."""

    help = __doc__ or ""
    requires_system_checks: list[str] = []

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("--json", action="store_true", help="print one JSON object")

    def handle(self, *_: Any, **options: Any) -> None:
        """Print the audit's findings, and exit with status 1 if an invariant is violated."""
        print_findings = self._print_json if options["json"] else self._print_lines
        violations = print_findings(audit())
        if violations:
            sys.exit(1)

    def _print_lines(self, found: Iterable[Finding]) -> int:
        violations = 0
        for finding in found:
            if finding.rule.is_violation:
                violations += 1
                self.stdout.write(str(finding))
            else:
                self.stdout.write(f"notice: {finding}")
        self.stdout.write(f"violations: {violations}")
        return violations

    def _print_json(self, found: Iterable[Finding]) -> int:
        violations = 0
        findings = []
        for finding in found:
            findings.append(_serialize(finding))
            if finding.rule.is_violation:
                violations += 1

        rules = [{"rule": rule.name, "invariant": rule.invariant, "description": rule.description} for rule in RULES]
        report = {"violations": violations, "findings": findings, "rules": rules}
        self.stdout.write(json.dumps(report, indent=2))
        return violations


def _serialize(finding: Finding) -> dict[str, Any]:
    return {
        "invariant": finding.rule.invariant,
        "rule": finding.rule.name,
        "violation": finding.rule.is_violation,
        "subject": finding.subject,
        "message": finding.message,
    }
