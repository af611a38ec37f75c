"""The application's models.

The five tables of the export protocol are defined in the module `exports.models.exports`.
"""

from exports.models.audit import AuditEntry
from exports.models.contacts import Contact, ContactField, ContactLookup, ContactStore, ContactWrite, WriteKind
from exports.models.decisions import (
    BulkAction,
    BulkActionItem,
    Dismissal,
    DuplicateClosure,
    DuplicateState,
    Recall,
    RecallState,
)
from exports.models.destinations import (
    ConnectionTest,
    ContractDecision,
    ContractDraft,
    Destination,
    DestinationContract,
    DestinationSecret,
    OverwriteAgreement,
)
from exports.models.downloads import DeletionCause, Download, StoredFile, StoredFileChunk
from exports.models.exports import CancellationRequest, Delivery, ExportAttemptEvent, ExportJob, OutboxMessage
from exports.models.feeds import Feed, OptOutReport
from exports.models.files import AuthorizedFile, ContactChange, ExportedContacts
from exports.models.history import CreationRequest, ExportRejection, TermsChange
from exports.models.import_choices import ImportMode, ImportTarget
from exports.models.imports import ContactImport, ContactImportChunk, ImportSource, ImportStatus
from exports.models.links import Link, LinkCode, LinkMail
from exports.models.lists import Closeness, IdentifierList, ListEntry, ListMatch, ListRelease
from exports.models.notifications import (
    Channel,
    FeedEvent,
    Interval,
    RefusedEvent,
    ReportedProblem,
    Subscription,
    SubscriptionSecret,
)
from exports.models.operations import AttemptProgress, BackgroundJob, ExportProblem, Hold, ProcessHeartbeat
from exports.models.privacy import (
    FormerIdentifiers,
    NoticeStatus,
    PrivacyIdentifier,
    PrivacyLink,
    PrivacyNotice,
    PrivacyRequest,
    RequestKind,
    RequestStatus,
)
from exports.models.rewinds import DatabaseIdentity, DatabaseRewind, RewindRelease, RewindScan, RewindSignal
from exports.models.schedules import RunOutcome, Schedule, ScheduleRun
from exports.models.selections import Selection
from exports.models.sequences import DeltaFile, DeltaRow, FileName
from exports.models.syncs import DatabaseEngine, FileState, Sync, SyncFile, TimeSource, TlsMode
from exports.models.tenants import (
    Client,
    ClientScope,
    ClientToken,
    Invitation,
    Membership,
    SignOnIssuer,
    Tenant,
    UnconfirmedAccount,
)

__all__ = [
    "AttemptProgress",
    "AuditEntry",
    "AuthorizedFile",
    "BackgroundJob",
    "BulkAction",
    "BulkActionItem",
    "CancellationRequest",
    "Channel",
    "Client",
    "ClientScope",
    "ClientToken",
    "Closeness",
    "ConnectionTest",
    "Contact",
    "ContactChange",
    "ContactField",
    "ContactImport",
    "ContactImportChunk",
    "ContactLookup",
    "ContactStore",
    "ContactWrite",
    "ContractDecision",
    "ContractDraft",
    "CreationRequest",
    "DatabaseEngine",
    "DatabaseIdentity",
    "DatabaseRewind",
    "DeletionCause",
    "Delivery",
    "DeltaFile",
    "DeltaRow",
    "Destination",
    "DestinationContract",
    "DestinationSecret",
    "Dismissal",
    "Download",
    "DuplicateClosure",
    "DuplicateState",
    "ExportAttemptEvent",
    "ExportJob",
    "ExportProblem",
    "ExportRejection",
    "ExportedContacts",
    "Feed",
    "FeedEvent",
    "FileName",
    "FileState",
    "FormerIdentifiers",
    "Hold",
    "IdentifierList",
    "ImportMode",
    "ImportSource",
    "ImportStatus",
    "ImportTarget",
    "Interval",
    "Invitation",
    "Link",
    "LinkCode",
    "LinkMail",
    "ListEntry",
    "ListMatch",
    "ListRelease",
    "Membership",
    "NoticeStatus",
    "OptOutReport",
    "OutboxMessage",
    "OverwriteAgreement",
    "PrivacyIdentifier",
    "PrivacyLink",
    "PrivacyNotice",
    "PrivacyRequest",
    "ProcessHeartbeat",
    "Recall",
    "RecallState",
    "RefusedEvent",
    "ReportedProblem",
    "RequestKind",
    "RequestStatus",
    "RewindRelease",
    "RewindScan",
    "RewindSignal",
    "RunOutcome",
    "Schedule",
    "ScheduleRun",
    "Selection",
    "SignOnIssuer",
    "StoredFile",
    "StoredFileChunk",
    "Subscription",
    "SubscriptionSecret",
    "Sync",
    "SyncFile",
    "Tenant",
    "TermsChange",
    "TimeSource",
    "TlsMode",
    "UnconfirmedAccount",
    "WriteKind",
]
