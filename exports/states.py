"""Statuses, result codes and the allowed state transitions of an export (invariant I10).

The transitions are deliberately defined three times: here, in the database trigger, and in the header comments of the
SQL statements. Tests verify that all three agree.
"""

from enum import StrEnum
from uuid import UUID, uuid5


def derive_delivery_key(job_id: UUID) -> str:
    """Return the delivery key for an export that is not a replacement.

    The key depends only on the export's ID. If a database restore loses an export and a client repeats the
    request, the new export has the same key. The worker then recognizes the file on the partner's server
    and sends no duplicate (invariant I8).
    """
    return str(uuid5(job_id, "delivery-key"))


class Status(StrEnum):
    QUEUED = "Queued"
    """It waits for a worker, or for a hold to end."""
    RUNNING = "Running"
    """A worker is building the file. Nothing has been sent, and a cancellation still stops it."""
    DELIVERING = "Delivering"
    """Its delivery is authorized, so it can no longer be cancelled, and is never tried by another attempt."""
    CANCELED = "Canceled"
    """It was cancelled while queued."""
    REJECTED = "Rejected"
    """Our policy refused to start it. A partner's rejection of a file is evidence, and not a status."""
    STOPPED = "Stopped"
    """It was cancelled while running, before anything was sent."""
    FAILED = "Failed"
    """It is recorded as not delivered, for a `FailureReason`. A person can record that without proof."""
    COMPLETED = "Completed"
    """It is recorded as delivered, or as stored for download. A person can record that without proof."""
    OUTCOME_UNKNOWN = "OutcomeUnknown"
    """The file may have arrived. It stays so until a person or the partner's acknowledgment settles it."""


class EventKind(StrEnum):
    """The kinds of event in an export attempt's history.

    Each kind except `DeliveryEvidence` occurs at most once per attempt.
    """

    CLAIMED = "Claimed"
    DELIVERY_AUTHORIZED = "DeliveryAuthorized"
    STOPPED = "Stopped"
    FAILED = "Failed"
    FINISHED = "Finished"
    REQUEUED_BY_RECOVERY = "RequeuedByRecovery"
    STOPPED_BY_RECOVERY = "StoppedByRecovery"
    ATTEMPTS_EXHAUSTED = "AttemptsExhausted"
    RESOLVED_BY_RECOVERY = "ResolvedByRecovery"
    RECONCILED = "Reconciled"
    CORRECTED = "Corrected"
    DELIVERY_EVIDENCE = "DeliveryEvidence"


RETURNED = "returned"
"""The `detail` of a `RequeuedByRecovery` event, used if the worker released its lease voluntarily.

An export attempt that ends this way does not count toward the attempt limit.
"""


class FailureReason(StrEnum):
    """The reason why an export failed. An export has a reason if and only if its status is `Failed`."""

    BUILD_FAILED = "BuildFailed"
    ATTEMPTS_EXHAUSTED = "AttemptsExhausted"
    NOT_DELIVERED = "NotDelivered"
    FINAL_NAME_OCCUPIED = "FinalNameOccupied"
    ORIGINAL_DELIVERED = "OriginalDelivered"


class CancellationOutcome(StrEnum):
    CANCELED_WHILE_QUEUED = "CanceledWhileQueued"
    STOP_REQUESTED = "StopRequested"
    STOP_ALREADY_REQUESTED = "StopAlreadyRequested"
    ALREADY_CANCELED = "AlreadyCanceled"
    ALREADY_ENDED = "AlreadyEnded"
    TOO_LATE = "TooLate"


class Role(StrEnum):
    """The PostgreSQL roles. Each kind of process connects with the role that matches its duties."""

    OWNER = "exports_owner"
    API = "exports_api"
    WORKER = "exports_worker"
    DISPATCHER = "exports_dispatcher"
    ACKNOWLEDGER = "exports_acknowledger"
    RECONCILER = "exports_reconciler"
    AUDITOR = "exports_auditor"
    RETENTION = "exports_retention"


UNFINISHED = (Status.QUEUED, Status.RUNNING, Status.DELIVERING)
TERMINAL = frozenset(
    {
        Status.CANCELED,
        Status.REJECTED,
        Status.STOPPED,
        Status.FAILED,
        Status.COMPLETED,
        Status.OUTCOME_UNKNOWN,
    }
)
"""The statuses of finished exports.

An export can leave one of these statuses only through reconciliation or correction.
"""

UNDELIVERED = frozenset({Status.CANCELED, Status.REJECTED, Status.STOPPED, Status.FAILED})
"""The statuses of exports that have ended, and are recorded as not delivered."""

REPLACEABLE_FAILURES = frozenset(
    {FailureReason.BUILD_FAILED, FailureReason.ATTEMPTS_EXHAUSTED, FailureReason.NOT_DELIVERED}
)
"""A failed export can be replaced only if it failed for one of these reasons.

A person can record `NotDelivered` without proof. Replacing such an export takes an approver.
"""

Transition = tuple[Status | None, Status]

TRANSITIONS: dict[Transition, frozenset[Role]] = {
    (None, Status.QUEUED): frozenset({Role.API}),
    (Status.QUEUED, Status.RUNNING): frozenset({Role.WORKER}),
    (Status.QUEUED, Status.CANCELED): frozenset({Role.API}),
    (Status.QUEUED, Status.REJECTED): frozenset({Role.WORKER}),
    (Status.RUNNING, Status.DELIVERING): frozenset({Role.WORKER}),
    (Status.RUNNING, Status.STOPPED): frozenset({Role.WORKER}),
    (Status.RUNNING, Status.FAILED): frozenset({Role.WORKER}),
    (Status.RUNNING, Status.QUEUED): frozenset({Role.WORKER}),
    (Status.DELIVERING, Status.COMPLETED): frozenset({Role.WORKER}),
    (Status.DELIVERING, Status.FAILED): frozenset({Role.WORKER}),
    (Status.DELIVERING, Status.OUTCOME_UNKNOWN): frozenset({Role.WORKER}),
    (Status.OUTCOME_UNKNOWN, Status.COMPLETED): frozenset({Role.RECONCILER, Role.ACKNOWLEDGER}),
    (Status.OUTCOME_UNKNOWN, Status.FAILED): frozenset({Role.RECONCILER}),
    (Status.COMPLETED, Status.FAILED): frozenset({Role.RECONCILER}),
    (Status.FAILED, Status.COMPLETED): frozenset({Role.RECONCILER}),
}
"""Maps each allowed (old status, new status) pair to the database roles that may make that change.

For a new export, the old status is None. Changes that are not listed here are rejected.
"""

EVENT_WRITERS: dict[EventKind, frozenset[Role]] = {
    EventKind.CLAIMED: frozenset({Role.WORKER}),
    EventKind.DELIVERY_AUTHORIZED: frozenset({Role.WORKER}),
    EventKind.STOPPED: frozenset({Role.WORKER}),
    EventKind.FAILED: frozenset({Role.WORKER}),
    EventKind.FINISHED: frozenset({Role.WORKER}),
    EventKind.REQUEUED_BY_RECOVERY: frozenset({Role.WORKER}),
    EventKind.STOPPED_BY_RECOVERY: frozenset({Role.WORKER}),
    EventKind.ATTEMPTS_EXHAUSTED: frozenset({Role.WORKER}),
    EventKind.RESOLVED_BY_RECOVERY: frozenset({Role.WORKER}),
    EventKind.RECONCILED: frozenset({Role.RECONCILER, Role.ACKNOWLEDGER}),
    EventKind.CORRECTED: frozenset({Role.RECONCILER}),
    EventKind.DELIVERY_EVIDENCE: frozenset({Role.WORKER, Role.ACKNOWLEDGER, Role.RECONCILER}),
}
"""Maps each kind of attempt event to the database roles that may write it."""


class WriteResult(StrEnum):
    """The result of a conditional database write: applied or refused.

    A conditional write is never partially applied (invariants I1 and I2).
    """

    APPLIED = "Applied"
    REFUSED = "Refused"


class Claim(StrEnum):
    CLAIMED = "Claimed"
    FULL = "Full"
    """The destination has reached its concurrency limit."""
    LOST = "Lost"
    """The export was not claimed, because another transaction had already claimed, cancelled or changed it."""
    UNKNOWN = "Unknown"
    """The worker cannot determine whether it claimed the export.

    The worker tried to claim the export, but the database's response was lost. It then tried to reread
    the export's row. Either the read failed, or the export was still queued.
    """


class Authorization(StrEnum):
    """Whether a worker is authorized to deliver an export's file and, if not, why.

    The result is determined in SQL while the row locks are held (invariant I4).
    """

    AUTHORIZED = "Authorized"
    CONTRACT_CHANGED = "ContractChanged"
    """The partner's contract changed while the file was being prepared, so the export must start again.

    This applies only to replacement exports, and to exports whose partner must receive files in order.
    """
    NAME_NOT_RESERVED = "NameNotReserved"
    """No file name is reserved for the export. The next attempt must choose a name again.

    File names are reserved per delivery key. An export and its replacements have the same delivery key.
    """
    FROZEN = "Frozen"
    CONTACT_SUPPRESSED = "ContactSuppressed"
    """The file must be rebuilt, because it includes a contact that was suppressed after the build started."""
    CONTACT_DELETED = "ContactDeleted"
    LIST_CHANGED = "ListChanged"
    CONTACT_CHANGED = "ContactChanged"
    """The file must be rebuilt, because values of one of its contacts changed after the build started.

    After three such rebuilds in a row, the next file is authorized despite changed values.
    """
    FILE_SENT = "FileSent"
    """The file must be rebuilt, because a further one counts for "not sent recently". The statement was not run."""
    STOP_RECORDED = "StopRecorded"
    ORIGINAL_COMPLETED = "OriginalCompleted"
    LEASE_LAPSED = "LeaseLapsed"
    NOT_OWNER = "NotOwner"
    UNKNOWN = "Unknown"
    """It is unknown whether the delivery was authorized.

    The database's response was lost, and the worker then failed to read the export's row.
    """


class PublishingResult(StrEnum):
    """The result of recording that a worker is about to publish a file.

    The worker may give the file its final name only if the result is `RECORDED`.
    """

    RECORDED = "Recorded"
    CONTACT_SUPPRESSED = "ContactSuppressed"
    DEADLINE_OVER = "DeadlineOver"
    NOT_OWNER = "NotOwner"
    UNKNOWN = "Unknown"
    """It is unknown whether the write was committed.

    The database's response was lost, and a query to check the result also failed.
    """
