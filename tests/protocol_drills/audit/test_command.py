"""The output and exit status of `manage.py audit_exports`."""

import json
from io import StringIO
from typing import Any

import pytest
from django.core.management import call_command
from django.db import connections

from exports.models import ExportJob
from exports.operations.audit import RULES
from exports.states import Status
from tests.support.constants import ALIASES
from tests.support.factories import BatchState, DestinationFactory, ExportBatchFactory, ExportFactory
from tests.support.queries import get_export
from tests.support.roles import run_as
from tests.support.valid_histories import correct, replaced

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def run_command(*options: str) -> tuple[int, str]:
    out = StringIO()
    try:
        run_as("auditor", call_command, "audit_exports", *options, stdout=out)
    except SystemExit as end:
        return int(end.code or 0), out.getvalue()
    return 0, out.getvalue()


def create_violation() -> ExportJob:
    job = ExportFactory.create()
    with connections["default"].cursor() as cursor:
        cursor.execute("DELETE FROM outbox WHERE job_id = %s", [job.id])
    return job


def test_audit_command_exits_with_0_if_there_are_no_violations() -> None:
    ExportFactory.create()

    assert run_command() == (0, "violations: 0\n")


def test_audit_command_prints_a_violation_and_exits_with_status_1() -> None:
    job = create_violation()

    code, output = run_command()

    first, last = output.splitlines()
    assert code == 1
    assert first.startswith(f"I5 queued_without_wake_up: {job.id} has been Queued since ")
    assert last == "violations: 1"


def test_audit_reports_a_duplicate_delivery_after_a_correction() -> None:
    replacement = replaced(DestinationFactory.create(approved=True))
    assert replacement.replaces_job_id is not None
    original = correct(get_export(replacement.replaces_job_id), Status.COMPLETED)

    code, output = run_command()

    assert code == 0
    assert output.startswith(f"notice: I8 duplicate_delivery: {original.id} ")
    assert all(text in output for text in (str(replacement.id), "Corrected by user:carl", "ticket 2"))
    assert output.endswith("violations: 0\n")


def test_audit_command_can_print_rules_and_findings_as_json() -> None:
    job = create_violation()

    code, output = run_command("--json")
    report: dict[str, Any] = json.loads(output)

    assert (code, report["violations"]) == (1, 1)
    assert report["findings"][0]["subject"] == str(job.id)
    assert {rule["rule"] for rule in report["rules"]} == {rule.name for rule in RULES}


def test_audit_rules_do_not_time_out_on_large_tables(monkeypatch: pytest.MonkeyPatch) -> None:
    """Auditing 5,000 exports exposes rules that take quadratic time."""
    destination = DestinationFactory.create(approved=True)
    ExportBatchFactory.create(destination=destination, state=BatchState.PUBLISHED, count=4_000, expired_seconds=-60)
    ExportBatchFactory.create(destination=destination, state=BatchState.LAST_ATTEMPT, count=1_000, expired_seconds=-60)
    with connections["default"].cursor() as cursor:
        cursor.execute("ANALYZE")
    monkeypatch.setattr("exports.operations.audit.RULE_TIMEOUT_SECONDS", 10)

    assert run_command() == (0, "violations: 0\n")
