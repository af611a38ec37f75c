"""Builds an export's delivery receipt for both the console and the API.

A receipt is based on the export's own records and on the contract version that the export attempt
used. Later contract changes therefore do not affect it. A receipt contains no contact data, except
values that a user entered in a filter condition.
"""

from collections.abc import Callable
from datetime import datetime
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from django.utils import timezone
from rest_framework import serializers

from exports.choices import HoldCause
from exports.contracts.connection import ServerFacts
from exports.contracts.versions import read_contract
from exports.delivery.evidence import AboutToPublish
from exports.models import ExportAttemptEvent
from exports.queries.delivery_case import read_expected_file
from exports.queries.evidence_text import (
    describe_contradiction,
    describe_evidence,
    describe_proof,
    failure_detail,
    format_detail,
)
from exports.queries.history import History
from exports.queries.summaries import SelectionSerializer, WaterfallLineSerializer, list_waterfall
from exports.queue.holds import MAINTENANCE
from exports.states import TERMINAL, EventKind, Status

if TYPE_CHECKING:
    _Serializer = serializers.Serializer[Any]
else:
    _Serializer = serializers.Serializer  # generic to the type checker only

EventFormatter = Callable[[ExportAttemptEvent], str]

NO_RECEIPT: Final = "There is no receipt, because no delivery was authorized for this export."


class _ReceiptRecord(NamedTuple):
    at: datetime | None
    by: str | None
    kind: str
    description: str | None


class ReceiptFileSerializer(_Serializer):
    """The file that was authorized for delivery.

    The size and hash describe the uploaded bytes, after compression and encryption.
    """

    name = serializers.CharField(source="job.expected_file_name")
    bytes = serializers.IntegerField(source="job.expected_file_bytes")
    sha256 = serializers.CharField()
    rows = serializers.IntegerField(source="file.rows", allow_null=True)
    counts = serializers.DictField(allow_null=True, help_text="Selected, left out and invalid.")
    waterfall = WaterfallLineSerializer(many=True, allow_null=True)


class ReceiptServerSerializer(_Serializer):
    """The partner's server."""

    host = serializers.CharField()
    port = serializers.IntegerField()
    user = serializers.CharField()
    folder = serializers.CharField()
    host_keys = serializers.ListField(
        child=serializers.CharField(),
        help_text="The host keys that the server presented during publishing over SFTP. Otherwise empty.",
    )
    facts = serializers.DictField(
        child=serializers.ListField(child=serializers.CharField()),
        help_text="What the console shows about the server: the lines under each label.",
    )


class DownloadSerializer(_Serializer):
    """One release of a file to its recipient."""

    downloaded_by = serializers.CharField()
    at = serializers.DateTimeField(source="recorded_at", format=None)
    is_presumed = serializers.BooleanField(help_text="True if a database rewind may have lost the real record.")


class ReceiptDownloadSerializer(_Serializer):
    """The file that was stored for download. It counts as received only if `downloads` is not empty."""

    expires_at = serializers.DateTimeField(format=None)
    deleted_at = serializers.DateTimeField(allow_null=True, format=None)
    deletion_cause = serializers.CharField(allow_null=True, help_text="Expiry, Erasure, Rewind, Recall or Superseded.")
    downloads = DownloadSerializer(many=True)


class ReceiptContractSerializer(_Serializer):
    """The contract version under which the file was built and sent."""

    version = serializers.IntegerField()
    purposes = serializers.ListField(child=serializers.CharField())
    columns = serializers.ListField(source="terms.columns", child=serializers.DictField())
    filters = serializers.ListField(source="terms.filters", child=serializers.DictField())
    one_row_per = serializers.DictField(source="terms.one_row_per", child=serializers.CharField(), allow_null=True)
    is_stop_file = serializers.BooleanField(source="terms.is_stop_file", allow_null=True)
    proposed_by = serializers.CharField(source="created_by")
    proposed_at = serializers.DateTimeField(source="created_at", format=None)
    approved_by = serializers.CharField(source="decision.decided_by", allow_null=True)
    approved_at = serializers.DateTimeField(source="decision.decided_at", allow_null=True, format=None)
    self_approved = serializers.BooleanField(source="decision.is_self_approved", allow_null=True)


class ReceiptRecordSerializer(_Serializer):
    """An entry in a delivery receipt: either a piece of delivery evidence or a user's decision on the outcome."""

    at = serializers.DateTimeField(format=None)
    by = serializers.CharField(allow_null=True)
    kind = serializers.CharField()
    description = serializers.CharField()


class ReceiptSerializer(_Serializer):
    """A delivery receipt, which records what was sent, where and when, with the evidence and approvals.

    The receipt confirms delivery only if the export's status is `Completed`. For a download, that means stored.
    """

    export_id = serializers.UUIDField(source="job.id")
    export_name = serializers.CharField()
    delivery_key = serializers.CharField(source="job.delivery_key")
    tenant = serializers.CharField(source="job.tenant.name")
    partner = serializers.CharField(source="job.destination.name")
    status = serializers.CharField(source="job.status")
    explanation = serializers.CharField(help_text="How delivery was confirmed, or why it was not.")
    contradiction = serializers.CharField(allow_null=True, help_text="Later evidence that contradicts the status.")
    created_by = serializers.CharField(source="job.created_by")
    created_at = serializers.DateTimeField(source="job.created_at", format=None)
    authorized_at = serializers.DateTimeField(source="job.delivery_authorized_at", format=None)
    outcome_recorded_at = serializers.DateTimeField(allow_null=True, format=None)
    issued_at = serializers.DateTimeField(format=None)
    replaces_export_id = serializers.UUIDField(source="job.replaces_job_id", allow_null=True)
    overwrite_agreement_ref = serializers.CharField(source="job.overwrite_agreement_ref", allow_null=True)
    file = ReceiptFileSerializer(source="*")
    server = ReceiptServerSerializer(allow_null=True)
    download = ReceiptDownloadSerializer(allow_null=True)
    contract = ReceiptContractSerializer(allow_null=True)
    selection = SelectionSerializer(allow_null=True)
    column_values = serializers.DictField(child=serializers.CharField())
    evidence = ReceiptRecordSerializer(many=True)
    decisions = ReceiptRecordSerializer(many=True, help_text="Replaced, Released, Reconciled and Corrected.")


def build_receipt(history: History, format_outcome: EventFormatter = format_detail) -> dict[str, Any] | None:
    """Return an export's delivery receipt, or None if delivery was never authorized.

    The receipt has the structure of `ReceiptSerializer`, with times as UTC datetimes. The
    `format_outcome` callback formats each reconciliation or correction event.
    """
    job = history.job
    if job.delivery_authorized_at is None:
        return None

    evidence = []
    for event in history.attempt_events:
        if record := history.evidence.get(event.id):
            description = describe_evidence(record, read_expected_file(job))
            evidence.append(_ReceiptRecord(event.recorded_at, event.observed_by, record.kind, description))

    source = {
        "job": job,
        "file": history.file,
        "sha256": bytes(job.expected_file_sha256 or b"").hex(),
        "contract": history.contract_version,
        "server": _describe_server(history),
        "download": history.stored_file,
        "selection": history.selection,
        "export_name": history.name,
        "column_values": history.column_values,
        # The checksum of a small set of contacts would name them.
        "counts": history.file
        and {name: count for name, count in history.file.counts.items() if name != "flag_digests"},
        "waterfall": list_waterfall(history.file.counts if history.file else None),
        "explanation": describe_proof(history) if job.status == Status.COMPLETED else failure_detail(job, history),
        "contradiction": describe_contradiction(history) or None,
        "outcome_recorded_at": history.since if job.status in TERMINAL else None,
        "issued_at": timezone.now(),
        "evidence": evidence,
        "decisions": _list_decisions(history, format_outcome),
    }
    return dict(ReceiptSerializer(source).data)


def _describe_server(history: History) -> ServerFacts | None:
    if history.contract_version is None:
        return None
    contract = read_contract(history.contract_version.id)
    if contract is None:
        return None
    intents = [record for record in history.evidence.values() if isinstance(record, AboutToPublish)]
    identities = dict.fromkeys(intent.server_identity for intent in intents if intent.server_identity)
    return contract.connection.describe_server(list(identities))


def _list_decisions(history: History, format_outcome: EventFormatter) -> list[_ReceiptRecord]:
    job = history.job
    decisions = []
    if job.replaces_job_id:
        decisions.append(_ReceiptRecord(job.created_at, job.created_by, "Replaced", job.replacement_reason))

    for hold in history.holds:
        # A hold that ended by itself was nobody's decision.
        if hold.cause == HoldCause.GUARD and hold.ended_by not in {None, MAINTENANCE}:
            description = f"{hold.reason} {hold.ended_reason}"
            decisions.append(_ReceiptRecord(hold.ended_at, hold.ended_by, "Released", description))

    for event in history.attempt_events:
        if event.kind in {EventKind.RECONCILED, EventKind.CORRECTED}:
            description = format_outcome(event)
            decisions.append(_ReceiptRecord(event.recorded_at, event.observed_by, event.kind, description))
    return decisions
