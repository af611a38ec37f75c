"""Builds raw rows of the `export_jobs` table for tests of the database triggers.

Those tests need export states that the factories cannot create.
"""

import uuid
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING, Any

from psycopg import sql

from exports.states import FailureReason, Status

if TYPE_CHECKING:
    from collections.abc import Callable

    import psycopg

Row = dict[str, Any]

EXPIRED = timedelta(hours=-1)
CURRENT = timedelta(hours=1)
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
PAST = datetime(2001, 1, 1, tzinfo=UTC)
FUTURE = datetime(2200, 1, 1, tzinfo=UTC)
"""For tables of cases. They are built at collection, which can be hours before their tests, so `ago()` would drift."""
NEVER_AUTHORIZED = {FailureReason.BUILD_FAILED, FailureReason.ATTEMPTS_EXHAUSTED}


def ago(**parts: float) -> datetime:
    return datetime.now(UTC) - timedelta(**parts)


def _attempt() -> Row:
    return {"attempt_id": uuid.uuid4(), "attempt_count": 1, "claimed_by": "worker-1"}


def _lease() -> Row:
    return {"lease_expires_at": ago() + CURRENT}


def _authorized() -> Row:
    return {
        "expected_file_name": "contacts-key.csv",
        "expected_file_bytes": 10,
        "expected_file_sha256": b"h" * 32,
        "delivery_authorized_at": ago(minutes=1),
    }


_OF_STATUS: dict[Status, Callable[[], Row]] = {
    Status.QUEUED: dict,
    Status.REJECTED: dict,
    Status.CANCELED: lambda: {"cancellation_request_id": uuid.uuid4()},
    Status.RUNNING: lambda: _attempt() | _lease(),
    Status.STOPPED: lambda: _attempt() | {"stop_request_id": uuid.uuid4()},
    Status.DELIVERING: lambda: _attempt() | _lease() | _authorized(),
    Status.COMPLETED: lambda: _attempt() | _authorized(),
    Status.OUTCOME_UNKNOWN: lambda: _attempt() | _authorized(),
    Status.FAILED: lambda: _attempt() | _authorized() | {"failure_reason": FailureReason.NOT_DELIVERED},
}


def job(status: Status, **values: Any) -> Row:
    """Return the column values of an export in the given status. `values` overrides individual columns."""
    key = uuid.uuid4()
    row: Row = {
        "id": key,
        "tenant_id": uuid.uuid4(),
        "status": status,
        "version": 1,
        "destination_id": uuid.uuid4(),
        "delivery_key": key.hex,
        "created_by": "user:ann",
        "woken_at": ago(hours=1),
        "attempt_id": None,
    }
    row |= _OF_STATUS[status]() | values
    if row.get("failure_reason") in NEVER_AUTHORIZED:
        row |= dict.fromkeys(_authorized())
    return row


def replacement(original: Row, status: Status, **values: Any) -> Row:
    """Return the column values of an export that replaces `original`."""
    inherited = {name: original[name] for name in ("tenant_id", "delivery_key", "destination_id")}
    return job(status, **inherited, replaces_job_id=original["id"], replacement_reason="asked to", **values)


def insert(connection: psycopg.Connection[Any], row: Row) -> None:
    """Insert an export, along with the events that would have led to its status.

    Unless the export is a replacement, also insert its delivery key into `deliveries`.
    """
    if row.get("replaces_job_id") is None:
        connection.execute(
            "INSERT INTO deliveries (tenant_id, delivery_key, original_job_id) VALUES (%s, %s, %s)",
            [row["tenant_id"], row["delivery_key"], row["id"]],
        )
    names = sql.SQL(", ").join(map(sql.Identifier, row))
    placeholders = sql.SQL(", ").join([sql.Placeholder()] * len(row))
    connection.execute(
        sql.SQL("INSERT INTO export_jobs ({}) VALUES ({})").format(names, placeholders), list(row.values())
    )
    for kind in past_events(row):
        connection.execute(
            "INSERT INTO export_attempt_events (job_id, attempt_id, kind, recorded_at)"
            " VALUES (%s, %s, %s, clock_timestamp())",
            [row["id"], row["attempt_id"], kind],
        )


def past_events(row: Row) -> list[str]:
    """Return the kinds of events that an export's history must contain, given its database row."""
    claimed = ["Claimed"] if row["attempt_id"] else []
    return claimed + (["DeliveryAuthorized"] if row.get("delivery_authorized_at") else [])


ENDS_LEASE = {"lease_expires_at": None}
FAILED = {"failure_reason": FailureReason.NOT_DELIVERED}


def row_before(source: Status, target: Status) -> Row:
    """Return an export row that meets the preconditions of the given status transition."""
    values: dict[str, Any] = {}
    if (source, target) == (Status.RUNNING, Status.QUEUED):
        values["lease_expires_at"] = ago() + EXPIRED
    if (source, target) == (Status.RUNNING, Status.STOPPED):
        values["stop_request_id"] = uuid.uuid4()
    return job(source, **values)


def changes_for(source: Status, target: Status) -> dict[str, Any]:
    """Return the column values that an UPDATE must set to make the given status transition."""
    changes: dict[str, Any] = {"status": target}
    match source, target:
        case Status.QUEUED, Status.RUNNING:
            changes |= {"attempt_id": uuid.uuid4(), "attempt_count": 1, "claimed_by": "worker-2"}
            changes |= {"lease_expires_at": ago(hours=-1)}
        case Status.QUEUED, Status.CANCELED:
            changes |= {"cancellation_request_id": uuid.uuid4()}
        case Status.RUNNING, Status.DELIVERING:
            changes |= {"expected_file_name": "f", "expected_file_bytes": 1, "expected_file_sha256": b"h"}
            changes |= {"delivery_authorized_at": ago(minutes=-10)}
        case Status.RUNNING, Status.QUEUED:
            changes |= {"attempt_id": None, "claimed_by": None, "woken_at": ago(), **ENDS_LEASE}
        case Status.RUNNING, Status.FAILED:
            changes |= {"failure_reason": FailureReason.BUILD_FAILED, **ENDS_LEASE}
        case ((Status.RUNNING | Status.DELIVERING), (Status.STOPPED | Status.COMPLETED | Status.OUTCOME_UNKNOWN)):
            changes |= ENDS_LEASE
        case Status.DELIVERING, Status.FAILED:
            changes |= FAILED | ENDS_LEASE
        case _, Status.FAILED:
            changes |= FAILED
        case Status.FAILED, _:
            changes |= {"failure_reason": None}
    return changes
