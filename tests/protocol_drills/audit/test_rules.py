"""Tests that the audit accepts valid exports and detects corrupted ones.

Each rule that reports violations has at least one test case, which corrupts a valid export or the schema and
then undoes the change. Exports are corrupted as the table owner, to bypass grants and triggers.
"""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager

import psycopg
import pytest
from django.db import connections, transaction

from exports.models import Destination, ExportJob
from exports.operations.audit import RULES
from exports.states import Status
from tests.support import valid_histories
from tests.support.audit import ALL_INVARIANTS, run_audit
from tests.support.database.guards import get_outcome_columns
from tests.support.factories import DestinationFactory

History = Callable[[Destination], ExportJob]

EVENT = "INSERT INTO export_attempt_events (job_id, attempt_id, kind, detail, recorded_at)"
RANDOM_ID = "gen_random_uuid()"
AUTHORIZED = (
    "expected_file_name = delivery_key, expected_file_bytes = 1, expected_file_sha256 = 'x',"
    " delivery_authorized_at = clock_timestamp()"
)


def row(changes: str) -> str:
    return f"UPDATE export_jobs SET {changes} WHERE id = %(job)s"


def status(name: str, reason: str = "NULL") -> str:
    return row(f"status = '{name}', failure_reason = {reason}")


def event(kind: str, attempt: str = "%(attempt)s") -> str:
    columns = {"kind": kind} | get_outcome_columns(kind)
    return (
        f"INSERT INTO export_attempt_events (job_id, attempt_id, {', '.join(columns)}, recorded_at)"
        f" VALUES (%(job)s, {attempt}, {', '.join(map(repr, columns.values()))}, clock_timestamp())"
    )


def update_request(outcome: str, changes: str) -> str:
    return f"UPDATE cancellation_requests SET {changes} WHERE job_id = %(job)s AND outcome = '{outcome}'"


def keep_only_request(outcome: str, changes: str) -> str:
    """Return SQL that deletes the test export's cancellation requests, except those with `outcome`.

    The SQL also updates the export, using `changes` as the SET clause.
    """
    others = f"DELETE FROM cancellation_requests WHERE job_id = %(job)s AND outcome <> '{outcome}'"
    return f"WITH others AS ({others}) {row(changes)}"


def claimed_under(**columns: object) -> str:
    """Return SQL that links an export's attempt to a copy of its contract version, with other values in `columns`."""
    return f"""WITH changed AS (
        INSERT INTO destination_contracts
        SELECT copy.* FROM exports_claimed_contract(%(job)s, %(attempt)s) claimed, jsonb_populate_record(
            claimed, jsonb_build_object('id', gen_random_uuid(), 'version', 99) || '{json.dumps(columns)}') copy
        RETURNING id)
        UPDATE export_attempt_events SET contract_id = (SELECT id FROM changed)
        WHERE job_id = %(job)s AND kind = 'Claimed'"""


SECOND_REQUEST = "(SELECT id FROM cancellation_requests WHERE job_id = %(job)s AND outcome = 'StopAlreadyRequested')"


CONFIRMED_LINK = """INSERT INTO privacy_links (request_id, contact_id, state, first_revision, excluded_at, confirmed_at)
    VALUES (%(job)s, 1 << 30, 'Confirmed', 0, '2000-01-01', '2000-01-01')"""
TOMBSTONE = "INSERT INTO contacts (tenant_id, id_hash, email_hashes) VALUES (%(job)s, 1, '{2}') RETURNING id"
KNOWN_ADDRESS = "INSERT INTO privacy_identifiers (hash, request_id, source, kind) VALUES (2, %(job)s, 0, 'email')"
NOTICE = """INSERT INTO privacy_notices (id, request_id, destination_id, export_ids, contact_ids, account, problem,
                                         sent_to, dismissed_by, dismissed_reason)
    SELECT id, id, destination_id, ARRAY[id], ARRAY[1 << 30], '', '', '', '', '' FROM export_jobs WHERE id = %(job)s"""


def loose_key(kind: str, value: int) -> str:
    return f"INSERT INTO privacy_identifiers (hash, request_id, source, kind) VALUES ({value}, %(job)s, 0, '{kind}')"


def link(state: str, basis: str) -> str:
    return f"""INSERT INTO privacy_links (request_id, contact_id, state, basis, first_revision, excluded_at)
    VALUES (%(job)s, 1 << 30, '{state}', '{basis}', 0, now())"""


def privacy_request(kind: str, related: str = CONFIRMED_LINK) -> str:
    """Return SQL that records a contact as exported despite an earlier privacy request of the given kind."""
    return f"""
    WITH contact AS (
        INSERT INTO contacts (id, tenant_id, external_id, id_hash, email_hashes, mention_hashes, district_hash,
                              former_email_hashes, former_phone_hashes, former_postal_hashes)
        SELECT 1 << 30, tenant_id, 'planted', 1, '{{2}}', '{{4}}', 6, '{{8}}', '{{10}}', '{{48}}'
        FROM export_jobs WHERE id = %(job)s RETURNING *),
    related AS ({related}),
    file AS (INSERT INTO exported_contacts (part, attempt_id, members) VALUES (1 << 14, %(attempt)s, '\\x01'))
    INSERT INTO privacy_requests (id, tenant_id, kind, process_at, mentioned_in, reference, created_by,
                                  dismissed_removals, lifted_by, lifted_reason)
    SELECT %(job)s, tenant_id, '{kind}', NULL, '{{}}', '', '', '{{}}', '', '' FROM contact"""


def stored_file(expires_at: str = "now()") -> str:
    return f"""INSERT INTO stored_files (job_id, tenant_id, expires_at)
    SELECT id, tenant_id, {expires_at} FROM export_jobs WHERE id = %(job)s"""


def download(by: str = "created_by", at: str = "now()") -> str:
    return f"""WITH file AS ({stored_file()}) INSERT INTO downloads (id, file_id, downloaded_by, recorded_at)
    SELECT id, id, {by}, {at} FROM export_jobs WHERE id = %(job)s"""


VIOLATIONS: dict[str, list[tuple[History, str]]] = {
    "acted_after_takeover": [
        (
            valid_histories.requeued,
            f"""{EVENT} SELECT job_id, attempt_id, 'DeliveryAuthorized', 'late', clock_timestamp()
            FROM export_attempt_events WHERE job_id = %(job)s AND kind = 'RequeuedByRecovery' LIMIT 1""",
        ),
        (valid_histories.stopped_by_recovery, event("DeliveryAuthorized")),
        (valid_histories.exhausted, event("DeliveryAuthorized")),
        (valid_histories.unknown_by_recovery, event("Finished")),
    ],
    "attempt_never_claimed": [
        (
            valid_histories.running,
            "UPDATE export_jobs SET attempt_id = gen_random_uuid() WHERE id = %(job)s",
        ),
    ],
    "suppressed_contact_sent": [(valid_histories.delivering, privacy_request("Objection"))],
    "list_matches_outdated": [(valid_histories.running, "INSERT INTO list_matches VALUES (%(job)s, 1)")],
    "contact_lookup_outdated": [
        (valid_histories.running, TOMBSTONE),
        (valid_histories.running, f"WITH c AS ({TOMBSTONE}) INSERT INTO contact_lookups SELECT id, '{{3}}' FROM c"),
        (
            valid_histories.running,
            f"WITH c AS ({TOMBSTONE}) INSERT INTO contact_lookups SELECT id, '{{2}}', 'adler' FROM c",
        ),
    ],
    "notice_missing": [(valid_histories.delivering, privacy_request("Objection"))],
    "person_not_followed": [(valid_histories.delivering, privacy_request("Objection", KNOWN_ADDRESS))],
    "doubt_not_left_out": [
        (valid_histories.delivering, privacy_request("Objection", loose_key("mention", 4))),
        (valid_histories.delivering, privacy_request("Objection", loose_key("district", 6))),
        (valid_histories.delivering, privacy_request("Objection", loose_key("mention", 8 ^ 1))),
        (valid_histories.delivering, privacy_request("Objection", loose_key("phone", 10))),
        (
            valid_histories.delivering,
            privacy_request("Objection", f"{loose_key('name', 16)}, (32, %(job)s, 0, 'postal')"),
        ),
    ],
    "match_beyond_its_kind": [
        (valid_histories.delivering, privacy_request("Erasure", link("Confirmed", "OnlyMatch"))),
        (valid_histories.delivering, privacy_request("Objection", link("Confirmed", "Mention"))),
        (valid_histories.delivering, privacy_request("Objection", link("Possible", "UnlikelyNamesake"))),
    ],
    "unconfirmed_contact_named": [(valid_histories.delivering, privacy_request("Objection", NOTICE))],
    "erased_values_kept": [(valid_histories.delivering, privacy_request("Erasure"))],
    "download_export_invalid": [
        (
            valid_histories.completed,
            f"""WITH shop AS (INSERT INTO destinations (id, tenant_id, name, kind, is_enabled)
                SELECT id, tenant_id, 'shop', 'download', true FROM export_jobs WHERE id = %(job)s)
            {row("destination_id = id")}""",
        )
    ],
    "download_not_allowed": [
        (valid_histories.completed, download(by="'user:eve'")),
        (valid_histories.completed, download(at="now() + interval '2 minutes'")),
    ],
    "stored_file_kept": [(valid_histories.completed, stored_file("now() - interval '2 hours'"))],
    "suppressed_contact_downloaded": [
        (
            valid_histories.completed,
            privacy_request(
                "Objection",
                f"""{CONFIRMED_LINK}), stored AS ({stored_file()}), downloaded AS (
                INSERT INTO downloads (id, file_id, downloaded_by) VALUES (%(job)s, %(job)s, '')""",
            ),
        )
    ],
    "disclosures_miscounted": [
        (valid_histories.delivering, "UPDATE authorized_files SET revision = 1, rows = 7 WHERE job_id = %(job)s")
    ],
    "attempts_miscounted": [
        (valid_histories.running, "UPDATE export_jobs SET attempt_count = 7 WHERE id = %(job)s"),
    ],
    "authorization_without_proof": [
        (
            valid_histories.delivering,
            "UPDATE export_jobs SET expected_file_name = expected_file_name || '.zip' WHERE id = %(job)s",
        ),
        (valid_histories.delivering, row("delivery_authorized_at = delivery_authorized_at + interval '1 ms'")),
        (
            valid_histories.delivering,
            "DELETE FROM export_attempt_events WHERE job_id = %(job)s AND kind = 'DeliveryAuthorized'",
        ),
        (valid_histories.running, event("DeliveryAuthorized")),
    ],
    "authorized_after_stop": [
        (
            valid_histories.delivering,
            "UPDATE export_jobs SET stop_request_id = gen_random_uuid() WHERE id = %(job)s",
        ),
    ],
    "authorized_twice": [
        (
            valid_histories.delivering,
            f"{EVENT} VALUES (%(job)s, gen_random_uuid(), 'DeliveryAuthorized', NULL, clock_timestamp())",
        ),
    ],
    "created_without_request": [
        (valid_histories.queued, "DELETE FROM creation_requests WHERE job_id = %(job)s"),
    ],
    "claimed_in_another_version": [
        (valid_histories.running, "UPDATE export_jobs SET version = 2 WHERE id = %(job)s"),
    ],
    "claimed_while_owned": [
        (
            valid_histories.running,
            f"{EVENT} VALUES (%(job)s, gen_random_uuid(), 'Claimed', NULL, clock_timestamp())",
        ),
    ],
    "concluded_without_evidence": [
        (
            valid_histories.completed,
            "DELETE FROM export_attempt_events WHERE job_id = %(job)s AND kind = 'DeliveryEvidence'",
        ),
    ],
    "delivered_twice": [
        (
            valid_histories.replaced,
            """UPDATE export_jobs SET status = 'Completed', failure_reason = NULL
           WHERE id = (SELECT replaces_job_id FROM export_jobs WHERE id = %(job)s)""",
        ),
    ],
    "ended_twice": [
        (
            valid_histories.completed,
            f"{EVENT} VALUES (%(job)s, %(attempt)s, 'Stopped', NULL, clock_timestamp())",
        ),
    ],
    "event_without_claim": [
        (
            valid_histories.running,
            f"{EVENT} VALUES (%(job)s, gen_random_uuid(), 'DeliveryEvidence', NULL, clock_timestamp())",
        ),
    ],
    "failure_not_proved": [
        (
            valid_histories.build_failed,
            "UPDATE export_jobs SET failure_reason = 'NotDelivered' WHERE id = %(job)s",
        ),
        (valid_histories.build_failed, row("failure_reason = 'AttemptsExhausted'")),
        (valid_histories.build_failed, row("failure_reason = 'OriginalDelivered'")),
        (valid_histories.build_failed, row("delivery_authorized_at = clock_timestamp()")),
        (valid_histories.exhausted, row("failure_reason = 'BuildFailed'")),
        (valid_histories.exhausted, row("failure_reason = 'FinalNameOccupied'")),
        (valid_histories.exhausted, row("delivery_authorized_at = clock_timestamp()")),
        (valid_histories.reconciled, row("delivery_authorized_at = NULL")),
    ],
    "final_name_of_another_key": [
        (
            valid_histories.delivering,
            "UPDATE export_jobs SET expected_file_name = 'contacts-other.csv' WHERE id = %(job)s",
        ),
    ],
    "baseline_of_another_key": [
        (
            valid_histories.delivering,
            claimed_under(key_field="email", key_format="as_stored")
            + """; INSERT INTO delta_files (attempt_id, job_id, destination_id)
            SELECT attempt_id, id, destination_id FROM export_jobs WHERE id = %(job)s""",
        )
    ],
    "key_sent_under_two_names": [
        (valid_histories.delivering_replacement, row("expected_file_name = 'other.csv'")),
        (valid_histories.delivering_replacement, claimed_under(place="other.example.org:22:/")),
    ],
    "sequential_file_replaced": [(valid_histories.delivering_replacement, claimed_under(is_sequential=True))],
    "sequence_out_of_order": [
        (
            valid_histories.delivering_replacement,
            claimed_under(is_sequential=True)
            + f"""; {EVENT} SELECT id, attempt_id, 'DeliveryEvidence', '{{"kind":"about_to_publish"}}', now()
            FROM export_jobs WHERE id = (SELECT replaces_job_id FROM export_jobs WHERE id = %(job)s)""",
        )
    ],
    "impossible_history": [
        (valid_histories.running, event("Reconciled")),
        (valid_histories.running, event("Finished")),
        (valid_histories.running, event("ResolvedByRecovery")),
        (valid_histories.running, event("Corrected")),
        (valid_histories.running, event("DeliveryAuthorized", RANDOM_ID)),
        (valid_histories.queued, event("Stopped", RANDOM_ID)),
        (valid_histories.completed, event("Stopped")),
    ],
    "retention_overdue": [
        (
            valid_histories.completed,
            """UPDATE export_attempt_events SET recorded_at = recorded_at - interval '1100 days'
           WHERE job_id = %(job)s""",
        ),
    ],
    "delivery_key_mismatch": [
        (
            valid_histories.queued,
            """UPDATE deliveries d SET original_job_id = other.id FROM export_jobs other, export_jobs j
           WHERE j.id = %(job)s AND d.delivery_key = j.delivery_key AND other.tenant_id = j.tenant_id
             AND other.id <> j.id""",
        ),
    ],
    "not_delivered_though_published": [
        (
            valid_histories.unknown_by_recovery,
            (
                f"{EVENT} VALUES (%(job)s, %(attempt)s, 'DeliveryEvidence', '{{\"kind\":\"about_to_publish\"}}',"
                " clock_timestamp()); UPDATE export_attempt_events SET outcome = 'Failed'"
                " WHERE job_id = %(job)s AND kind = 'ResolvedByRecovery'"
            ),
        ),
    ],
    "cancellation_outcome_invalid": [
        (
            valid_histories.canceled,
            "UPDATE cancellation_requests SET found_status = 'Delivering' WHERE job_id = %(job)s",
        ),
        (valid_histories.stop_requested, update_request("StopRequested", "found_status = 'Queued'")),
        (valid_histories.stop_requested, update_request("StopAlreadyRequested", "found_status = 'Queued'")),
        (valid_histories.canceled, update_request("AlreadyCanceled", "found_status = 'Queued'")),
        (valid_histories.canceled, update_request("CanceledWhileQueued", f"found_attempt_id = {RANDOM_ID}")),
        (valid_histories.canceled, update_request("CanceledWhileQueued", "outcome = 'Gone'")),
        (valid_histories.stopped, update_request("AlreadyEnded", "found_status = 'Running'")),
        (valid_histories.completed, update_request("TooLate", "found_status = 'Queued'")),
        (valid_histories.completed, update_request("TooLate", "found_delivery_authorized_at = NULL")),
    ],
    "owned_without_lease": [
        (valid_histories.running, "UPDATE export_jobs SET lease_expires_at = NULL WHERE id = %(job)s"),
        (valid_histories.queued, row("lease_expires_at = clock_timestamp()")),
        (valid_histories.completed, row("lease_expires_at = clock_timestamp()")),
        (valid_histories.running, row("claimed_by = NULL")),
        (valid_histories.running, row("attempt_id = NULL")),
        (valid_histories.delivering, row("lease_expires_at = NULL")),
    ],
    "queued_without_wake_up": [
        (valid_histories.queued, "DELETE FROM outbox WHERE job_id = %(job)s"),
        (valid_histories.queued, row("woken_at = woken_at + interval '1 hour'")),
    ],
    "rejected_without_reasons": [
        (valid_histories.queued, "UPDATE export_jobs SET status = 'Rejected' WHERE id = %(job)s"),
    ],
    "replacement_authorized_after_original": [
        (
            valid_histories.delivering_replacement,
            """INSERT INTO export_attempt_events (job_id, attempt_id, kind, outcome, evidence_ref, explanation,
                                                  recorded_at)
            SELECT o.id, o.attempt_id, 'Corrected', 'Completed', 'x', 'y', r.delivery_authorized_at - interval '1 ms'
            FROM export_jobs r JOIN export_jobs o ON o.id = r.replaces_job_id WHERE r.id = %(job)s""",
        ),
    ],
    "row_disagrees_with_history": [
        (
            valid_histories.requeued,
            "UPDATE export_jobs SET status = 'Failed', failure_reason = 'AttemptsExhausted' WHERE id = %(job)s",
        ),
        (valid_histories.queued, status("Running")),
        (valid_histories.running, status("Queued")),
        (valid_histories.delivering, status("Completed")),
        (valid_histories.stopped, status("Running")),
        (valid_histories.stopped_by_recovery, status("Running")),
        (valid_histories.build_failed, status("Stopped")),
        (valid_histories.exhausted, status("Stopped")),
        (valid_histories.completed, status("Delivering")),
        (valid_histories.unknown_by_recovery, status("Completed")),
        (valid_histories.reconciled, status("Completed")),
        (valid_histories.corrected_to_completed, status("Failed", "'NotDelivered'")),
        (valid_histories.corrected_to_failed, status("Completed")),
    ],
    "columns_invalid_for_status": [
        (valid_histories.queued, "UPDATE export_jobs SET claimed_by = 'nobody' WHERE id = %(job)s"),
        (valid_histories.queued, row("version = 0")),
        (valid_histories.queued, row("attempt_count = -1")),
        (valid_histories.queued, row("sweep_count = -1")),
        (valid_histories.queued, row(f"attempt_id = {RANDOM_ID}")),
        (valid_histories.queued, row(f"stop_request_id = {RANDOM_ID}")),
        (valid_histories.queued, row(AUTHORIZED)),
        (valid_histories.queued, row(f"cancellation_request_id = {RANDOM_ID}")),
        (valid_histories.canceled, row("cancellation_request_id = NULL")),
        (valid_histories.completed, row("expected_file_bytes = NULL")),
        (valid_histories.stopped, row("stop_request_id = NULL")),
        (valid_histories.stopped, row("attempt_id = NULL")),
        (valid_histories.stopped, row(AUTHORIZED)),
        (valid_histories.running, row("attempt_id = NULL")),
        (valid_histories.running, row(AUTHORIZED)),
        (valid_histories.build_failed, row("attempt_id = NULL")),
        (valid_histories.delivering, row("attempt_id = NULL")),
        (valid_histories.completed, row(f"stop_request_id = {RANDOM_ID}")),
    ],
    "invalid_automatic_reconciliation": [
        (
            valid_histories.reconciled,
            """UPDATE export_attempt_events SET observed_by = 'rule:acknowledgment'
           WHERE job_id = %(job)s AND kind = 'Reconciled'""",
        ),
    ],
    "subscription_missed_event": [
        (
            valid_histories.completed,
            """WITH told AS (UPDATE feed_events SET number = 7 WHERE job_id = %(job)s)
            INSERT INTO subscriptions (tenant_id, kinds, channel, url, interval_seconds, is_active, unsubscribe_key,
                                       cursor, newest, recent_attempts)
            SELECT tenant_id, '["export.Completed"]', 'slack', 'x', 60, true, gen_random_uuid(), 6, 6, '[]'
            FROM export_jobs WHERE id = %(job)s""",
        ),
    ],
    "feed_outcome_mismatch": [
        (
            valid_histories.reconciled,
            "DELETE FROM feed_events WHERE job_id = %(job)s AND kind = 'export.OutcomeUnknown'",
        ),
        (
            valid_histories.running,
            (
                "INSERT INTO feed_events (tenant_id, job_id, kind)"
                " SELECT tenant_id, id, 'export.Failed' FROM export_jobs WHERE id = %(job)s"
            ),
        ),
    ],
    "stopped_without_request": [
        (
            valid_histories.running,
            "UPDATE export_jobs SET stop_request_id = gen_random_uuid() WHERE id = %(job)s",
        ),
        (valid_histories.canceled, row(f"cancellation_request_id = {RANDOM_ID}")),
        (valid_histories.stop_requested, row(f"stop_request_id = {SECOND_REQUEST}")),
    ],
    "terms_without_record": [
        (valid_histories.queued, "UPDATE export_jobs SET version = 2 WHERE id = %(job)s"),
    ],
    "cancellation_contradicts_export": [
        (
            valid_histories.canceled,
            "UPDATE export_jobs SET status = 'Queued', cancellation_request_id = NULL WHERE id = %(job)s",
        ),
        (valid_histories.stop_requested, row(f"stop_request_id = {RANDOM_ID}")),
        (
            valid_histories.stop_requested,
            keep_only_request("StopAlreadyRequested", f"stop_request_id = {SECOND_REQUEST}"),
        ),
        (valid_histories.stop_requested, keep_only_request("StopAlreadyRequested", "stop_request_id = NULL")),
        (valid_histories.canceled, row(f"cancellation_request_id = {RANDOM_ID}")),
        (valid_histories.canceled, keep_only_request("AlreadyCanceled", "status = 'Queued'")),
        (valid_histories.stopped, keep_only_request("AlreadyEnded", "status = 'Completed'")),
        (valid_histories.completed, row("delivery_authorized_at = NULL")),
        (valid_histories.completed, row("attempt_count = 0")),
    ],
}

SCHEMA_VIOLATIONS: dict[str, tuple[str, str]] = {
    "history_can_be_changed": (
        "GRANT UPDATE (detail) ON export_attempt_events TO exports_worker",
        "REVOKE UPDATE (detail) ON export_attempt_events FROM exports_worker",
    ),
    "rewind_not_reviewed": (
        "UPDATE database_identity SET table_oid = table_oid + 1",
        "UPDATE database_identity SET table_oid = table_oid - 1",
    ),
    "wake_ups_can_be_changed": (
        "GRANT DELETE ON outbox TO exports_dispatcher",
        "REVOKE DELETE ON outbox FROM exports_dispatcher",
    ),
    "process_owns_schema": (
        "GRANT exports_owner TO exports_worker",
        "REVOKE exports_owner FROM exports_worker",
    ),
    "trigger_disabled": (
        "ALTER TABLE export_jobs DISABLE TRIGGER tg_export_jobs_transition",
        "ALTER TABLE export_jobs ENABLE TRIGGER tg_export_jobs_transition",
    ),
}
"""Maps each schema audit rule to two SQL statements. The first violates the rule, and the second repairs it."""


CASES = [(rule, history, statement) for rule, cases in VIOLATIONS.items() for history, statement in cases]


@pytest.fixture(scope="module")
def exports(shared_rows: None) -> dict[str, ExportJob]:  # noqa: ARG001 - commits and cleans up the rows
    """Create an export for each history in `valid_histories`, and return the exports keyed by history name."""
    destination = DestinationFactory.create(approved=True)
    return {
        history.__name__: history(destination)
        for history in (*valid_histories.HISTORIES, valid_histories.delivering_replacement)
    }


def find_violations() -> set[tuple[str, str]]:
    found = {(finding.rule.name, finding.subject) for finding in run_audit() if finding.rule.is_violation}
    # The fixture `check_invariants` relies on this.
    assert {finding.subject for finding in run_audit(rules=[ALL_INVARIANTS])} == set(map(": ".join, found))
    return found


def test_valid_export_histories_pass_the_audit(exports: dict[str, ExportJob]) -> None:
    assert {job.status for job in exports.values()} == set(Status)
    assert find_violations() == set()


def test_every_audit_rule_has_a_test() -> None:
    assert VIOLATIONS.keys() | SCHEMA_VIOLATIONS.keys() == {rule.name for rule in RULES if rule.is_violation}
    assert {rule.invariant for rule in RULES} >= {f"I{number}" for number in (*range(1, 13), 14, 15, 16)}


@pytest.mark.parametrize(
    ("rule", "history", "statement"), CASES, ids=lambda part: getattr(part, "__name__", str(part))[:80]
)
def test_each_audit_rule_detects_an_injected_violation(
    exports: dict[str, ExportJob], rule: str, history: History, statement: str
) -> None:
    job = exports[history.__name__]
    (selected,) = [each for each in RULES if each.name == rule]
    with transaction.atomic():
        with connections["default"].cursor() as cursor:
            cursor.execute(statement, {"job": job.id, "attempt": job.attempt_id})
        found = {finding.subject for finding in run_audit("default", [selected])}
        transaction.set_rollback(True)
    assert found
    assert found <= {str(job.id), str(job.replaces_job_id)}


@contextmanager
def changed_schema(admin_url: str, statement: str, undo: str) -> Iterator[None]:
    """Run an SQL statement as the superuser, and run the `undo` statement when the context exits."""
    database = connections["default"].settings_dict["NAME"]
    with psycopg.connect(admin_url, dbname=database, autocommit=True) as admin:
        admin.execute(statement.encode())
        try:
            yield
        finally:
            admin.execute(undo.encode())


@pytest.mark.usefixtures("exports")
@pytest.mark.parametrize("rule", SCHEMA_VIOLATIONS)
def test_audit_detects_each_schema_violation(rule: str, admin_url: str) -> None:
    with changed_schema(admin_url, *SCHEMA_VIOLATIONS[rule]):
        assert {name for name, _ in find_violations()} == {rule}
    assert find_violations() == set()


@pytest.mark.usefixtures("exports")
def test_audit_detects_any_disabled_trigger() -> None:
    rules = [rule for rule in RULES if rule.name == "trigger_disabled"]
    with transaction.atomic(), connections["default"].cursor() as cursor:
        guards = "NOT tgisinternal AND tgfoid <> 'exports_wake'::regproc"  # A missing wake-up only delays work.
        cursor.execute(f"SELECT tgrelid::regclass::text, tgname FROM pg_trigger WHERE {guards}")
        triggers = cursor.fetchall()
        for table, name in triggers:
            cursor.execute(f"ALTER TABLE {table} DISABLE TRIGGER {name}")
        found = {(finding.subject, finding.message) for finding in run_audit("default", rules)}
        transaction.set_rollback(True)

    assert triggers
    assert found == {(table, f"has no enabled trigger {name}") for table, name in triggers}
