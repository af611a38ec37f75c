"""`manage.py audit_exports`: lines and exit status, or one JSON object."""

import json
import time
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
from tests.support.valid_histories import correct, replaced

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def call(*options: str) -> tuple[int, str]:
    out = StringIO()
    try:
        call_command("audit_exports", *options, stdout=out)
    except SystemExit as end:
        return int(end.code or 0), out.getvalue()
    return 0, out.getvalue()


def violated() -> ExportJob:
    job = ExportFactory.create()
    with connections["default"].cursor() as cursor:
        cursor.execute("DELETE FROM outbox WHERE job_id = %s", [job.id])
    return job


def test_without_violations_it_says_so_and_exits_0() -> None:
    ExportFactory.create()

    assert call() == (0, "violations: 0\n")


def test_a_violation_is_a_line_with_promise_rule_and_export_and_exit_1() -> None:
    job = violated()

    code, output = call()

    first, last = output.splitlines()
    assert code == 1
    assert first.startswith(f"I5 queued_without_wake_up: {job.id} is Queued since ")
    assert last == "violations: 1"


def test_a_duplicate_that_the_evidence_explains_is_a_notice_and_no_violation() -> None:
    replacement = replaced(DestinationFactory.create(approved=True))
    assert replacement.replaces_job_id is not None
    original = correct(get_export(replacement.replaces_job_id), Status.COMPLETED)

    code, output = call()

    assert code == 0
    assert output.startswith(f"notice: I8 duplicate_delivery: {original.id} ")
    assert all(words in output for words in (str(replacement.id), "Corrected by user:carl", "ticket 2"))
    assert output.endswith("violations: 0\n")


def test_as_json_it_names_every_rule_and_what_each_found() -> None:
    job = violated()

    code, output = call("--json")
    report: dict[str, Any] = json.loads(output)

    assert (code, report["violations"]) == (1, 1)
    assert report["findings"][0]["subject"] == str(job.id)
    assert {rule["rule"] for rule in report["rules"]} == {rule.name for rule in RULES}


def test_large_tables_are_audited_in_bounded_time() -> None:
    """5,000 exports and 40,000 events: every rule reads its tables about once."""
    destination = DestinationFactory.create(approved=True)
    ExportBatchFactory.create(destination=destination, state=BatchState.PUBLISHED, count=4_000, expired_seconds=-60)
    ExportBatchFactory.create(destination=destination, state=BatchState.LAST_ATTEMPT, count=1_000, expired_seconds=-60)
    with connections["default"].cursor() as cursor:
        cursor.execute("ANALYZE")
    began = time.monotonic()

    assert call() == (0, "violations: 0\n")
    assert time.monotonic() - began < 30
