"""Statuses, result codes and the allowed state transitions of an export (invariant I10).

The transitions are deliberately defined three times: here, in the database trigger, and in the header comments of the
SQL statements. Tests verify that all three agree.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from importlib import import_module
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
    RUNNING = "Running"
    DELIVERING = "Delivering"
    CANCELED = "Canceled"
    REJECTED = "Rejected"
    STOPPED = "Stopped"
    FAILED = "Failed"
    COMPLETED = "Completed"
    OUTCOME_UNKNOWN = "OutcomeUnknown"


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
"""The statuses of exports that ended without delivering a file."""

REPLACEABLE_FAILURES = frozenset(
    {FailureReason.BUILD_FAILED, FailureReason.ATTEMPTS_EXHAUSTED, FailureReason.NOT_DELIVERED}
)
"""A failed export can be replaced only if it failed for one of these reasons.

Each reason proves that no file was published on the partner's server.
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


class FieldType(StrEnum):
    """The type of a contact field, which determines how its values are parsed, compared and formatted."""

    TEXT = "text"
    EMAIL = "email"
    PHONE = "phone"
    COUNTRY = "country"
    DATE = "date"
    NUMBER = "number"
    BOOLEAN = "boolean"
    TAGS = "tags"


class FieldRole(StrEnum):
    """What a contact field means, whatever its key. At most one field of a tenant has each role."""

    GIVEN_NAME = "given_name"
    FAMILY_NAME = "family_name"
    FULL_NAME = "full_name"
    STREET = "street"
    HOUSE_NUMBER = "house_number"
    ADDRESS_LINE_2 = "address_line_2"
    POSTAL_CODE = "postal_code"
    CITY = "city"
    REGION = "region"
    COMPANY = "company"

    @property
    def label(self) -> str:
        return self.replace("_", " ").capitalize()


NAME_ROLES = (FieldRole.GIVEN_NAME, FieldRole.FAMILY_NAME, FieldRole.FULL_NAME)


class IdentifierKind(StrEnum):
    """A kind of value by which a person is recognized. A name only tells people apart, and matches nothing alone."""

    ID = "id"
    EMAIL = "email"
    PHONE = "phone"
    POSTAL = "postal"
    NAME = "name"
    NEAR = "near"
    """A name with an address or a phone number, less one part. It makes a possible match, and never a link."""


class ListKind(StrEnum):
    PHONE = "phone"
    EMAIL = "email"
    POSTAL = "postal"
    NAME_POSTAL = "name_postal"
    ID = "id"

    @property
    def label(self) -> str:
        return {
            ListKind.PHONE: "Phone number",
            ListKind.EMAIL: "Email address",
            ListKind.POSTAL: "Postal address",
            ListKind.NAME_POSTAL: "Name and postal address",
            ListKind.ID: "Contact ID",
        }[self]

    @property
    def is_postal(self) -> bool:
        return self in {ListKind.POSTAL, ListKind.NAME_POSTAL}


class LinkState(StrEnum):
    """How a contact relates to the person in a privacy request (invariants I15, I16)."""

    CONFIRMED = "Confirmed"
    """The contact is the person. It is left out of exports, named in notices and, for an erasure, erased."""
    LINKED = "Linked"
    """The contact is taken for the person, and left out. The request learns its identifiers."""
    POSSIBLE = "Possible"
    """The contact is left out while it has the person's ID, email address, an entered number or similar details."""
    FORMER = "Former"
    """The contact once had an entered email address. It is not left out."""
    REJECTED = "Rejected"
    """A user decided that the contact is someone else."""

    @property
    def is_undecided(self) -> bool:
        return self not in {LinkState.CONFIRMED, LinkState.REJECTED}


class HoldCause(StrEnum):
    PAUSED = "Paused"
    """A user paused the destination or the tenant, so its exports must wait."""
    FROZEN = "Frozen"
    """A user has frozen all exports, so they stay queued."""
    REWOUND = "Rewound"
    """A database rewind (a restore or failover) may have lost committed transactions.

    All exports wait until a user has reviewed the rewind.
    """
    FULL = "Full"
    """The destination has reached its concurrency limit, so its remaining exports must wait."""
    UNREACHABLE = "Unreachable"
    """Exports wait because the partner's server could not be reached."""
    REFUSED = "Refused"
    """The partner's server rejects uploads, for example because its disk is full.

    One export keeps retrying, and the partner's other exports wait.
    """
    GUARD = "Guard"
    """An export is on hold because its file failed a safety check. A user must approve the file."""
    DELAYED = "Delayed"
    """The export is waiting for its planned start time, or for its cancellation window to end."""
    UNCOLLECTED = "Uncollected"
    """An earlier file with the same name is still on the partner's server.

    The export waits until the partner has downloaded and removed that file.
    """
    NEWER_DATA = "NewerData"
    """A process needed data that a newer release saved. The hold expires unless that happens again."""


AUTOMATIC_HOLDS = frozenset({HoldCause.FULL, HoldCause.UNREACHABLE, HoldCause.REFUSED, HoldCause.NEWER_DATA})
"""The causes of partner holds that are created and released automatically.

A partner has at most one active hold for each of these causes.
"""


class Approval(StrEnum):
    CONFIRMED = "Confirmed"
    DECLINED = "Declined"


@dataclass(frozen=True, slots=True, kw_only=True)
class Traits:
    """What is true of a transport under every contract."""

    has_server: bool
    """There is a credential, and a connection to test."""
    needs_user: bool
    """A user starts each export, and waits for its file. It cannot be scheduled, or moved to or from the partner."""
    stores_files: bool
    """`Completed` means that we hold the file until it is fetched. Such an export is never replaced or corrected."""
    identity: str = ""
    """What users call the value that a contract pins to recognize its server. Empty if it pins none.

    A new one is reviewed on the transport's console page of the same name.
    """


class TransportKind(StrEnum):
    """How files reach a partner. Each value is the name of a package in `exports.transports`."""

    SFTP = "sftp"
    S3 = "s3"
    DOWNLOAD = "download"

    @property
    def traits(self) -> Traits:
        traits: Traits = import_module(f"exports.transports.{self}").TRAITS
        return traits


class Proof(StrEnum):
    """What a verdict on a delivery rests on; see `exports.delivery.proof_rules`."""

    CONTENT = "content"
    SIZE = "size"
    RESPONSE = "response"
    CONFIRMATION = "confirmation"
    TAKEN = "taken"
    REPLACEMENT = "replacement"
    NOT_PUBLISHED = "not_published"
    NOT_SENT = "not_sent"
    REFUSED = "refused"
    ACKNOWLEDGMENT = "acknowledgment"
    STATEMENT = "statement"
    NONE = "none"


class BaselineChoice(StrEnum):
    """The starting point for delta files after a contract change.

    The next delta is computed either against the contacts that the partner already has, or against an empty list.
    """

    SAME_LIST = "SameList"
    NEW_LIST = "NewList"


class Operator(StrEnum):
    IS = "is"
    IS_NOT = "is_not"
    ONE_OF = "one_of"
    NONE_OF = "none_of"
    CONTAINS = "contains"
    EMPTY = "empty"
    NOT_EMPTY = "not_empty"
    BEFORE = "before"
    AFTER = "after"
    WITHIN_DAYS = "within_days"
    OLDER_THAN_DAYS = "older_than_days"
    WITHIN_NEXT_DAYS = "within_next_days"
    LATER_THAN_DAYS = "later_than_days"
    ANNIVERSARY_WITHIN_DAYS = "anniversary_within_days"
    ANNIVERSARY_THIS_MONTH = "anniversary_this_month"
    ANNIVERSARY_NEXT_MONTH = "anniversary_next_month"
    GREATER = "greater"
    LESS = "less"
    HAS_ANY = "has_any"
    HAS_ALL = "has_all"
    HAS_NONE = "has_none"
    NOT_ON_LIST = "not_on_list"
    ON_LIST = "on_list"
