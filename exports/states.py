"""The closed sets of an export's life and the one table of its transitions (I10).

Stated three times on purpose: here, in the database's trigger and in the headers of the statements.
A test holds the three equal. This module imports nothing of the project.
"""

from __future__ import annotations

from enum import StrEnum
from uuid import UUID, uuid5


def derive_delivery_key(job_id: UUID) -> str:
    """Return the delivery key of an original export.

    The key depends only on the export's ID, so a request that is retried after a database restore gets the same key,
    and finds its file at the partner instead of sending a second one (I8).
    """
    return str(uuid5(job_id, "delivery-key"))


class Status(StrEnum):
    """Where an export is; the values are the reference's and the database's."""

    QUEUED = "Queued"
    RUNNING = "Running"
    DELIVERING = "Delivering"
    CANCELED = "Canceled"
    REJECTED = "Rejected"
    STOPPED = "Stopped"
    FAILED = "Failed"
    COMPLETED = "Completed"
    OUTCOME_UNKNOWN = "OutcomeUnknown"


class EventKind(StrEnum):
    """What an attempt's history can say; each at most once per attempt, except DeliveryEvidence."""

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
"""What a RequeuedByRecovery event says of an attempt that was given back: it was nobody's fault, and is not burnt."""


class FailureReason(StrEnum):
    """Why an export is Failed; a Failed row always has one and no other row does."""

    BUILD_FAILED = "BuildFailed"
    ATTEMPTS_EXHAUSTED = "AttemptsExhausted"
    NOT_DELIVERED = "NotDelivered"
    FINAL_NAME_OCCUPIED = "FinalNameOccupied"
    ORIGINAL_DELIVERED = "OriginalDelivered"


class CancellationOutcome(StrEnum):
    """What a recorded click on cancel found; recorded with the click (I9)."""

    CANCELED_WHILE_QUEUED = "CanceledWhileQueued"
    STOP_REQUESTED = "StopRequested"
    STOP_ALREADY_REQUESTED = "StopAlreadyRequested"
    ALREADY_CANCELED = "AlreadyCanceled"
    ALREADY_ENDED = "AlreadyEnded"
    TOO_LATE = "TooLate"


class Role(StrEnum):
    """The database logins; each process is exactly one of them (DESIGN: roles in the database)."""

    OWNER = "exports_owner"
    API = "exports_api"
    WORKER = "exports_worker"
    DISPATCHER = "exports_dispatcher"
    ACKNOWLEDGER = "exports_acknowledger"
    RECONCILER = "exports_reconciler"
    AUDITOR = "exports_auditor"
    RETENTION = "exports_retention"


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
"""Statuses the system never leaves by itself; two of them people (or the acknowledgment rule) can."""

REPLACEABLE_FAILURES = frozenset(
    {FailureReason.BUILD_FAILED, FailureReason.ATTEMPTS_EXHAUSTED, FailureReason.NOT_DELIVERED}
)
"""Failures that prove nothing was finalized, so that a person may create a replacement."""

Move = tuple[Status | None, Status]

TRANSITIONS: dict[Move, frozenset[Role]] = {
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
"""Who may move an export from where to where; a birth comes from None. Anything absent is refused."""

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
"""Who may write which kind of event."""


class WriteResult(StrEnum):
    """What a conditional write did: all of it, or nothing at all (I1, I2)."""

    APPLIED = "Applied"
    REFUSED = "Refused"


class Claim(StrEnum):
    """What cutoff 1 answered. FULL: as many exports run at the destination as its contract allows.

    UNKNOWN is never the database's word: it is what is left when neither the answer nor the row could be read, or
    when the row is still Queued.
    """

    CLAIMED = "Claimed"
    FULL = "Full"
    LOST = "Lost"
    UNKNOWN = "Unknown"


class Authorization(StrEnum):
    """What cutoff 2 answered; one word, from the locked rows (I4).

    FROZEN: people have stopped everything. CONTACT_SUPPRESSED: a contact was suppressed during the build. In
    both cases the attempt is given back. UNKNOWN is never the database's word: it is what is left when neither the
    answer nor the row could be read.
    """

    AUTHORIZED = "Authorized"
    CONTRACT_CHANGED = "ContractChanged"
    """A replacement, or an export to a sequential destination, must start again under the active contract."""
    NAME_NOT_RESERVED = "NameNotReserved"
    """The file name does not belong to this delivery key; the next attempt chooses it again."""
    FROZEN = "Frozen"
    CONTACT_SUPPRESSED = "ContactSuppressed"
    STOP_RECORDED = "StopRecorded"
    ORIGINAL_COMPLETED = "OriginalCompleted"
    LEASE_LAPSED = "LeaseLapsed"
    NOT_OWNER = "NotOwner"
    UNKNOWN = "Unknown"


class PublishingRecord(StrEnum):
    """What the record that an attempt is about to publish came to; only after RECORDED may it rename.

    UNKNOWN is never the database's word: neither the answer nor the history could be read.
    """

    RECORDED = "Recorded"
    DEADLINE_OVER = "DeadlineOver"
    NOT_OWNER = "NotOwner"
    UNKNOWN = "Unknown"


class FieldType(StrEnum):
    """The type of a contact field, which determines how its values are parsed, compared and formatted."""

    TEXT = "text"
    EMAIL = "email"
    PHONE = "phone"
    COUNTRY = "country"
    DATE = "date"
    NUMBER = "number"
    BOOLEAN = "boolean"


class HoldCause(StrEnum):
    """Why queued exports wait; the first two are people's, the rest the system's own.

    PAUSED: a destination or a tenant. FROZEN: everything. FULL: as many exports run at a
    destination as its contract allows. UNREACHABLE: nobody answered there, so it is left alone for a while. REFUSED:
    the partner refuses what an export sends, as with a full disk; that export tries again, and the others wait for it.
    GUARD: one export's file looked wrong before cutoff 2, and a person has to let this version of it go on.
    REWOUND: the database may have lost transactions, and everything is frozen until a user has reviewed that.
    DELAYED: one export, in any version, waits for its start time or the end of its cancellation window.
    """

    PAUSED = "Paused"
    FROZEN = "Frozen"
    REWOUND = "Rewound"
    FULL = "Full"
    UNREACHABLE = "Unreachable"
    REFUSED = "Refused"
    GUARD = "Guard"
    DELAYED = "Delayed"
    UNCOLLECTED = "Uncollected"
    """One export waits until the partner collects the previous file of the same name."""


AUTOMATIC_HOLDS = frozenset({HoldCause.FULL, HoldCause.UNREACHABLE, HoldCause.REFUSED})
"""Holds on a destination that the system opens, at most one of a cause at a time, and ends by itself."""


class Approval(StrEnum):
    """What a second person said to a proposed version of a destination's contract."""

    CONFIRMED = "Confirmed"
    DECLINED = "Declined"


class BaselineChoice(StrEnum):
    """What a delta partner holds after a contract change: the list it had before, or an empty one."""

    SAME_LIST = "SameList"
    NEW_LIST = "NewList"


class FeedKind(StrEnum):
    """What people and client systems can be told of; after the first dot stands a status or a hold's cause, if any."""

    COMPLETED = "export.Completed"
    FAILED = "export.Failed"
    OUTCOME_UNKNOWN = "export.OutcomeUnknown"
    REJECTED = "export.Rejected"
    REJECTED_BY_PARTNER = "export.RejectedByPartner"
    STOPPED = "export.Stopped"
    CANCELED = "export.Canceled"
    WAITING = "export.Waiting"
    GUARDED = "export.Guard"
    UNREACHABLE = "destination.Unreachable"
    REFUSING = "destination.Refused"
    PROPOSED = "contract.Proposed"
    IMPORT_FAILED = "import.Failed"
    IMPORT_WAITING = "import.Waiting"
    MISSED = "schedule.Missed"
    SKIPPED = "schedule.Skipped"
    SWITCHED_OFF = "webhook.SwitchedOff"
    GIVEN_UP = "webhook.GivenUp"
