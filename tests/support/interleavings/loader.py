"""Generate the SQL that loads the initial database state of an interleaving test.

The SQL also inserts two unrelated exports, called bystanders. One is in the same state as the export
under test, and the other has an unknown outcome. If either changes, a statement has failed to filter
by ID.
"""

from collections.abc import Iterable
from dataclasses import replace

from exports.states import EventKind, FailureReason, Status
from tests.support.interleavings.exports import ORIGINAL, OURS, THEIRS, Event, History, Job, WakeUpAge, message_of, uid
from tests.support.interleavings.setups import RUNNING_AFTER_RELEASE, Setup

DESTINATIONS = {"elsewhere": OURS, "first": OURS, "second": OURS, "disabled": OURS, "foreign": THEIRS}

BYSTANDERS = ("bystander", "other bystander")
_OWNER_OF = {
    "outbox": "job_id",
    "cancellation_requests": "job_id",
    "export_attempt_events": "job_id",
    "export_rejections": "job_id",
    "terms_changes": "job_id",
    "creation_requests": "job_id",
    "authorized_files": "job_id",
    "feed_events": "job_id",
    "export_jobs": "id",
    "deliveries": "original_job_id",
}
"""Maps a table name to the name of the column that holds the export ID.

It covers every table that the interleaving tests modify.
"""

SCHEMA = f"""
CREATE SCHEMA interleavings;
INSERT INTO tenants (id, slug, name, is_active)
VALUES ('{uid(OURS)}', 'interleavings-ours', 'Ours', true), ('{uid(THEIRS)}', 'interleavings-theirs', 'Theirs', true);
INSERT INTO destinations (id, tenant_id, name, kind, is_enabled) VALUES {
    ", ".join(
        f"('{uid(name)}', '{uid(tenant)}', '{name}', 'sftp', {name != 'disabled'})"
        for name, tenant in DESTINATIONS.items()
    )
};
"""
"""SQL that creates the shared test tenants and destinations.

It also creates the PostgreSQL schema for the functions that load test data.
"""

CLEAR = "".join(f"DELETE FROM {table};" for table in ("holds", *_OWNER_OF))
UNDO = f"""
{CLEAR}
DROP SCHEMA interleavings CASCADE;
DELETE FROM destinations WHERE id = ANY('{{{",".join(str(uid(name)) for name in DESTINATIONS)}}}');
DELETE FROM tenants WHERE slug LIKE 'interleavings-%';
"""
IN_BYSTANDERS = "IN (" + ", ".join(f"'{uid(name)}'" for name in BYSTANDERS) + ")"
_CLEAR_SETUP = "DELETE FROM holds;" + "".join(
    f"DELETE FROM {table} WHERE {column} NOT {IN_BYSTANDERS};" for table, column in _OWNER_OF.items()
)


def key_of(name: str) -> str:
    """Return the delivery key shared by the export called `name` and its replacements."""
    return f"key-{name}"


def request_of(job: Job, outcome: str) -> str:
    """Return the label that identifies a cancellation request in the simulated database.

    The label consists of the export's name and the request's outcome.
    """
    return f"{job.name} {outcome}"


def generate_load_script(setup: Setup, function: str) -> str:
    """Return SQL that creates a database function to load the test data for `setup`.

    A function is used so that PostgreSQL can cache the query plans. If its `full_reload` argument is
    true, the function also reloads the exports that are unrelated to the scenario.
    """
    bystanders = "".join(_inserts(_bystanders(setup)))
    relatives = "".join(_inserts(list(setup.histories)))
    body = f"IF full_reload THEN {CLEAR} {bystanders} END IF; {_CLEAR_SETUP} {relatives} {_hold(setup)}"
    head = f"CREATE FUNCTION {function}(full_reload boolean) RETURNS void LANGUAGE plpgsql"
    return f"{head} AS $rows$ BEGIN {body} END $rows$"


def _bystanders(setup: Setup) -> list[History]:
    changes = {"original": None, "destination": "elsewhere", "version": 1}
    alike = replace(setup.subject, edits=0).changed(woken=WakeUpAge.LATELY, **changes)
    if alike.job.reason is FailureReason.ORIGINAL_DELIVERED:  # valid only for replacements
        alike = alike.changed(reason=FailureReason.BUILD_FAILED)
    other = RUNNING_AFTER_RELEASE.authorized().finished(Status.OUTCOME_UNKNOWN).changed(woken=WakeUpAge.LONGEST_AGO)
    return [_renamed(history, name) for history, name in zip((alike, other), BYSTANDERS, strict=True)]


def _hold(setup: Setup) -> str:
    if setup.hold.value is None:
        return ""
    cause, destination, tenant, version, ended, until, job = (*setup.hold.value, None, None, None)[:7]
    job = (job or ORIGINAL) if version else None
    return _insert(
        "holds (id, cause, destination_id, tenant_id, job_id, version, ended_at, until, reason, created_by)",
        [
            (
                f"gen_random_uuid(), '{cause}', {_id(destination)}, {_id(tenant)}, {_id(job)}, {version or 'NULL'},"
                f" {'clock_timestamp()' if ended else 'NULL'},"
                f" clock_timestamp() + {_text(until)}::interval, 'because', 'user:anna'"
            )
        ],
    )


def _renamed(history: History, name: str) -> History:
    def attempt(old: str | None) -> str | None:
        return None if old is None else f"{name}.{old.rpartition('.')[2]}"

    events = tuple(replace(event, attempt=attempt(event.attempt) or "") for event in history.events)
    job = replace(history.job, name=name, attempt=attempt(history.job.attempt))
    return replace(history, job=job, events=events)


def _inserts(histories: list[History]) -> Iterable[str]:
    originals = [each.job for each in histories if each.job.original is None]
    yield _insert("deliveries", (f"{_ours(job)}, '{key_of(job.name)}', '{uid(job.name)}'" for job in originals))
    yield _insert(f"export_jobs ({_JOB_COLUMNS})", (_job_row(each) for each in histories))
    yield _insert(
        "export_attempt_events (job_id, attempt_id, kind, version, observed_by, detail, recorded_at,"
        " outcome, explanation, evidence_ref)",
        (_event_row(each.job, number, event) for each in histories for number, event in enumerate(each.events)),
    )
    yield _insert(
        f"cancellation_requests ({_REQUEST_COLUMNS})", (row for each in histories for row in _request_rows(each))
    )
    yield _insert(
        "creation_requests (job_id, tenant_id, requested_by, destination_id, replaces_job_id)",
        (
            f"'{uid(each.job.name)}', {_ours(each.job)}, 'client:crm', '{uid('first')}', {_id(each.job.original)}"
            for each in histories
        ),
    )
    yield _insert(
        "terms_changes (job_id, version, from_destination_id, to_destination_id, changed_by)",
        (
            f"'{uid(each.job.name)}', {n + 2}, '{uid('first')}', '{uid('second')}', 'user:anna'"
            for each in histories
            for n in range(each.edits)
        ),
    )
    yield _insert(
        "export_rejections (job_id, version, reasons)",
        (
            f"'{uid(each.job.name)}', {each.job.version}, '[]'"
            for each in histories
            if each.job.status is Status.REJECTED
        ),
    )
    yield _insert(
        "authorized_files (attempt_id, job_id, rows)",
        (f"{_id(each.job.attempt)}, '{uid(each.job.name)}', 1" for each in histories if each.job.authorized),
    )
    yield _insert(
        "feed_events (tenant_id, destination_id, job_id, kind)",
        (
            f"{_ours(each.job)}, '{uid(each.job.destination)}', '{uid(each.job.name)}', 'export.{each.job.status}'"
            for each in histories
            for _ in range(_count_ends(each))
        ),
    )
    yield _insert(f"outbox ({_WAKE_UP_COLUMNS})", (row for each in histories for row in _wake_up_rows(each)))


def _count_ends(history: History) -> int:
    """Count the outcomes recorded for an export, including reconciliations and corrections."""
    if history.job.status in {Status.QUEUED, Status.RUNNING, Status.DELIVERING}:
        return 0
    return 1 + sum(event.kind in {EventKind.RECONCILED, EventKind.CORRECTED} for event in history.events)


def _insert(into: str, rows: Iterable[str]) -> str:
    values = ", ".join(f"({row})" for row in rows)
    return f"INSERT INTO {into} VALUES {values};" if values else ""


_JOB_COLUMNS = (
    "id, tenant_id, status, version, destination_id, attempt_id, attempt_count, claimed_by, lease_expires_at,"
    " stop_request_id, cancellation_request_id, expected_file_name, expected_file_bytes, expected_file_sha256,"
    " delivery_authorized_at, woken_at, failure_reason, delivery_key, replaces_job_id, created_by,"
    " replacement_reason, created_at"
)
_REQUEST_COLUMNS = (
    "tenant_id, id, job_id, requested_by, outcome, found_status, found_attempt_id, found_attempt_count, recorded_at"
)
_WAKE_UP_COLUMNS = "message_id, kind, job_id, created_at, published_at"
_LONG_AGO = "clock_timestamp() - interval '1 day'"


def _ours(_: Job) -> str:
    return f"'{uid(OURS)}'"


def _id(name: str | None) -> str:
    return "NULL" if name is None else f"'{uid(name)}'"


def _text(value: str | None) -> str:
    return "NULL" if value is None else f"'{value}'"


def _moment(job: Job, number: int, kind: str) -> str:
    """Return an SQL expression for the timestamp of an event in the test data.

    The timestamps put the events in this order:

    1. The events of original exports, except corrections.
    2. The corrections of original exports.
    3. All events of replacement exports.
    """
    hours = {"Corrected": 36}.get(kind, 72) if job.original is None else 24
    return f"date_trunc('day', clock_timestamp()) - interval '{hours} hours' + interval '{number} seconds'"


def _created(job: Job) -> str:
    hours = 96 if job.original is None else 48
    return f"date_trunc('day', clock_timestamp()) - interval '{hours} hours'"


def _job_row(history: History) -> str:
    job = history.job
    worker = "'worker-0'" if job.attempt else "NULL"
    stop = _id(request_of(job, "StopRequested") if job.stop else None)
    canceled = _id(request_of(job, "CanceledWhileQueued") if job.status is Status.CANCELED else None)
    key = key_of(job.original or job.name)
    expected = (
        f"'contacts-{key}.csv', 10, '\\x00', {_authorized_at(history)}" if job.authorized else "NULL, NULL, NULL, NULL"
    )
    why = "'asked for'" if job.original else "NULL"
    return (
        f"'{uid(job.name)}', {_ours(job)}, '{job.status}', {job.version}, '{uid(job.destination)}',"
        f" {_id(job.attempt)}, {job.claims}, {worker}, {job.lease.value}, {stop}, {canceled}, {expected},"
        f" {job.woken.value}, {_text(job.reason)}, '{key}', {_id(job.original)}, 'client:crm', {why}, {_created(job)}"
    )


def _authorized_at(history: History) -> str:
    kind = EventKind.DELIVERY_AUTHORIZED
    return _moment(history.job, next(n for n, event in enumerate(history.events) if event.kind is kind), kind)


def _event_row(job: Job, number: int, event: Event) -> str:
    detail = (
        f"contacts-{key_of(job.original or job.name)}.csv"
        if event.kind is EventKind.DELIVERY_AUTHORIZED
        else event.detail
    )
    explanation = "seen" if event.outcome else None
    evidence_ref = "ticket 1" if event.kind in {EventKind.RECONCILED, EventKind.CORRECTED} else None
    version = "NULL" if event.version is None else event.version
    return (
        f"'{uid(job.name)}', '{uid(event.attempt)}', '{event.kind}', {version}, {_text(event.observed_by)},"
        f" {_text(detail)}, {_moment(job, number, event.kind)},"
        f" {_text(event.outcome)}, {_text(explanation)}, {_text(evidence_ref)}"
    )


def _request_rows(history: History) -> Iterable[str]:
    job = history.job
    for outcome, found in history.requests:
        attempt = f"{job.name}.{job.claims}" if found == "Running" else None
        yield (
            f"{_ours(job)}, '{uid(request_of(job, outcome))}', '{uid(job.name)}', 'user:anna', '{outcome}', '{found}',"
            f" {_id(attempt)}, {job.claims}, {_LONG_AGO}"
        )


def _wake_up_rows(history: History) -> Iterable[str]:
    job = history.job
    requeues = sum(event.kind == "RequeuedByRecovery" for event in history.events)
    for number in range(1 + requeues + history.edits):
        # The original's wake-up must be the oldest, so that a batch of one takes it rather than a bystander's.
        offset = "1 second" if job.name == ORIGINAL else "1 hour"
        published = "clock_timestamp()" if history.is_published and job.name != "bystander" else "NULL"
        yield (
            f"'{uid(message_of(job.name, number))}', 'ExportReady', '{uid(job.name)}',"
            f" {job.woken.value} + interval '{offset}', {published}"
        )
