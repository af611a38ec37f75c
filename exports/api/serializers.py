"""Request and response serializers. Their docstrings are published in the API reference."""

from collections.abc import Iterable
from datetime import datetime
from enum import StrEnum
from typing import Any, ClassVar

from django.db.models import BigIntegerField
from django.utils.dateparse import parse_datetime
from drf_spectacular.utils import OpenApiExample, extend_schema_field, extend_schema_serializer
from rest_framework import serializers

from exports.actions.create_export import MAX_NAME_LENGTH, validate_start_time
from exports.actions.create_replacement import Answers, YesNoAnswer
from exports.actions.request_cancellation import decide
from exports.api.selections import SelectionBody
from exports.api.strict import IdField, PageQuery, RequestIdField, StrictSerializer
from exports.choices import TransportKind
from exports.contracts.selection import COLUMN_VALUE, COLUMN_VALUE_RULE
from exports.contracts.versions import read_contract
from exports.feed_kinds import FeedKind
from exports.models import CancellationRequest, Destination, ExportAttemptEvent, ExportJob
from exports.queries.evidence_text import failure_detail, format_detail
from exports.queries.holds import ActiveHold, Scope, find_hold, find_holds
from exports.queries.summaries import (
    ExportSummary,
    SelectionSerializer,
    WaterfallLineSerializer,
    list_waterfall,
    load_summaries,
)
from exports.states import CancellationOutcome, Status

MAX_REASON_LENGTH = 2_000
MAX_LINE_LENGTH = 255
EXPORT_ID = "7d3e3d0e-6a64-4c1e-9d59-3a9a3f0b5a11"
DESTINATION_ID = "5b0c9f0e-0d0a-4f0c-8a56-1f6f1c1de5a2"
_REPLACEMENT_HELP = (
    "The export that now replaces this one. If all replacements have ended unsent, the newest of them. "
    "It is null for a replacement, even if a later one waits, so start from the original, its `replaces_job_id`."
)


def _one_of(values: type[StrEnum]) -> dict[str, Any]:
    """Return an OpenAPI schema for a string that must be one of an enum's values.

    The schema uses a regular expression instead of `enum`. Otherwise, drf-spectacular would warn when two
    fields with different names use the same enum.
    """
    alternatives = "|".join(member.value for member in values)
    return {"type": "string", "pattern": f"^({alternatives})$"}


def _example(name: str, **value: Any) -> Any:
    """Return a decorator that adds an example request to the OpenAPI document.

    The test suite sends each example request to the API.
    """
    return extend_schema_serializer(examples=[OpenApiExample(name, value=value, request_only=True)])


class AwareDateTimeField(serializers.DateTimeField):
    """A timestamp field that requires a UTC offset.

    By default, REST framework silently treats a timestamp without an offset as UTC.
    """

    def to_internal_value(self, value: datetime | str) -> datetime:
        """Parse a timestamp, and reject it if it has no UTC offset."""
        aware = super().to_internal_value(value)
        submitted = parse_datetime(str(value))
        if submitted is None or submitted.tzinfo is None:
            raise serializers.ValidationError("Include a UTC offset, as in 2027-01-31T09:00:00+01:00.")
        return aware


class ReasonField(serializers.CharField):
    def __init__(self, **options: Any) -> None:
        options = {
            "required": False,
            "allow_null": True,
            "allow_blank": True,
            "max_length": MAX_REASON_LENGTH,
        } | options
        super().__init__(**options)


@_example("A new export", id=EXPORT_ID, destination_id=DESTINATION_ID)
class CreationBody(StrictSerializer):
    """A request for a new export."""

    id = RequestIdField(required=False, help_text="An idempotency key, which becomes the export's ID.")
    destination_id = IdField()
    name = serializers.CharField(
        required=False,
        max_length=MAX_NAME_LENGTH,
        help_text="Shown in lists, and in file names that have the placeholder for it. It is permanent.",
    )
    selection = SelectionBody(required=False)
    column_values = serializers.DictField(
        child=serializers.RegexField(COLUMN_VALUE, error_messages={"invalid": COLUMN_VALUE_RULE}),
        required=False,
        help_text="By header, the text of each column that the contract leaves to the export, such as a campaign code.",
    )
    not_before = AwareDateTimeField(
        required=False,
        validators=[validate_start_time],
        help_text="The earliest start. Until then the export stays Queued and can be cancelled.",
    )
    check = serializers.BooleanField(
        default=False, help_text="Create nothing. Return what the export would send, and what would keep it waiting."
    )


@_example("A cancellation request", request_id="f0d6a1b6-51a0-4f6e-a5a5-6f3b0a9f2c11", reason="The wrong list.")
class CancellationBody(StrictSerializer):
    """A request to cancel an export.

    To retry, send the same `request_id`. A retry does not change the reason that was first recorded.
    """

    request_id = RequestIdField()
    reason = ReasonField()


@_example(
    "Another destination",
    destination_id="c7a1f3f4-7a43-4b47-9d0e-2f2f5d8f1b90",
    expected_version=1,
    reason="The agency has changed.",
)
class TermsBody(StrictSerializer):
    """A request to change an export's destination.

    The change applies only if the export's version still equals `expected_version`.
    """

    destination_id = IdField()
    expected_version = serializers.IntegerField(min_value=1, max_value=2_147_483_647)
    reason = ReasonField()


class AnswerBody(StrictSerializer):
    """An answer to a yes-or-no question that must be answered before an export is replaced.

    `source` describes what the answer is based on.
    """

    yes = serializers.BooleanField()
    source = serializers.CharField(max_length=MAX_LINE_LENGTH)  # type: ignore[assignment] # the metaclass removes declared fields

    def validate(self, attrs: dict[str, Any]) -> YesNoAnswer:
        return YesNoAnswer(**attrs)


class AnswersBody(StrictSerializer):
    """The approver's answers to questions about the risk of a duplicate delivery.

    A replacement export might deliver a file that the partner already has. If the answers show that
    this risk remains, the `why_nevertheless` field must contain a justification.
    """

    original_may_still_upload = AnswerBody()
    reconciliation_was_tried = AnswerBody()
    partner_deduplicates = AnswerBody()
    why_nevertheless = serializers.CharField(required=False, allow_blank=True, max_length=MAX_REASON_LENGTH)

    def validate(self, attrs: dict[str, Any]) -> Answers:
        return Answers(**attrs)


@_example(
    "A replacement",
    id="1c9f4e43-3e0b-4a39-8f8e-8f3c70b2d6aa",
    reason="The partner did not receive the file.",
    answers={
        "original_may_still_upload": {"yes": False, "source": "The worker was stopped; see ticket 7."},
        "reconciliation_was_tried": {"yes": True, "source": "ticket 7"},
        "partner_deduplicates": {"yes": True, "source": "The contract, page 3."},
        "why_nevertheless": "The partner needs the file today.",
    },
)
class ReplacementBody(StrictSerializer):
    """A request to replace an export."""

    id = RequestIdField(required=False, help_text="An idempotency key, which becomes the replacement's ID.")
    reason = serializers.CharField(max_length=MAX_REASON_LENGTH)
    answers = AnswersBody(required=False, help_text="Required unless the records prove that nothing was sent.")
    overwrite_agreement_ref = serializers.CharField(required=False, allow_null=True, max_length=MAX_LINE_LENGTH)


class ListQuery(PageQuery):
    """Filters for the list of exports, combined with AND."""

    status = serializers.ChoiceField(choices=[status.value for status in Status], required=False)
    destination = serializers.UUIDField(required=False)
    delivery_key = serializers.CharField(required=False, max_length=200)
    created_by = serializers.CharField(required=False, max_length=200)
    name = serializers.CharField(required=False, max_length=MAX_NAME_LENGTH, help_text="Part of the name, in any case.")
    since = AwareDateTimeField(required=False, help_text="Created at or after this time.")


class HeldSerializer(serializers.Serializer[ActiveHold]):
    """The hold that keeps an export waiting.

    While a delivery is being retried, `reason` contains the error from the partner's server.
    """

    scope = serializers.ChoiceField(choices=[scope.value for scope in Scope])
    reason = serializers.CharField(source="public_reason", allow_null=True)
    since = serializers.DateTimeField(
        allow_null=True, help_text="Null if the export waits because of its contract or a custom policy."
    )
    until = serializers.DateTimeField(allow_null=True)


class ExportSerializer(serializers.ModelSerializer[Any]):
    """An export.

    The `cancellable` field predicts the result of cancelling the export now. If the export is on hold, the
    `held` field contains the reason.
    """

    tenant = serializers.CharField(source="job.tenant.slug", read_only=True)
    tenant_id = serializers.UUIDField(source="job.tenant_id", read_only=True)
    destination_id = serializers.UUIDField(source="job.destination_id", read_only=True)
    destination_name = serializers.CharField(source="job.destination.name", help_text="The partner's name.")
    contact_count = serializers.IntegerField(
        allow_null=True, help_text="Rows in the file, including a delta's removals. Null until delivery is authorized."
    )
    ended_at = serializers.DateTimeField(
        allow_null=True, help_text="When processing ended. Reconciling or correcting the outcome does not change it."
    )
    not_before = serializers.DateTimeField(allow_null=True, help_text="The start time that was requested.")
    replacement_id = serializers.UUIDField(allow_null=True, help_text=_REPLACEMENT_HELP)
    name = serializers.CharField(allow_blank=True)
    selection = SelectionSerializer(allow_null=True)
    column_values = serializers.DictField(child=serializers.CharField())
    waterfall = serializers.SerializerMethodField()
    expected_file_sha256 = serializers.SerializerMethodField()
    cancellable = serializers.SerializerMethodField()
    held = serializers.SerializerMethodField()

    class Meta:
        model = ExportJob
        exclude = ("destination",)

    def build_standard_field(self, field_name: str, model_field: Any) -> tuple[Any, dict[str, Any]]:
        """Read the model's columns from `job`, because the instance is an `ExportSummary`."""
        field_class, options = super().build_standard_field(field_name, model_field)
        return field_class, options | {"source": f"job.{field_name}"}

    @extend_schema_field(serializers.CharField(allow_null=True, help_text="In hexadecimal."))
    def get_expected_file_sha256(self, summary: ExportSummary) -> str | None:
        """Return the file's SHA-256 in hexadecimal."""
        digest = summary.job.expected_file_sha256
        return None if digest is None else bytes(digest).hex()

    @extend_schema_field(
        WaterfallLineSerializer(many=True, allow_null=True, help_text="Null until delivery is authorized.")
    )
    def get_waterfall(self, summary: ExportSummary) -> object:
        lines = list_waterfall(summary.counts)
        if lines is None:
            return None
        return [line._asdict() for line in lines]

    @extend_schema_field(_one_of(CancellationOutcome))
    def get_cancellable(self, summary: ExportSummary) -> str:
        """Predict the outcome of a request to cancel the export now."""
        job = summary.job
        return decide(Status(job.status), stop_requested=job.stop_request_id is not None).value

    @extend_schema_field(HeldSerializer(allow_null=True))
    def get_held(self, summary: ExportSummary) -> dict[str, Any] | None:
        """Return the export's hold, or null."""
        held: ActiveHold | None = self.context["held"].get(summary.job.id)
        return None if held is None else HeldSerializer(held).data


class ExportDetailSerializer(ExportSerializer):
    """An export, with an explanation if it failed."""

    failure_detail = serializers.SerializerMethodField()

    @extend_schema_field(serializers.CharField(allow_null=True, help_text="The cause of a failure, and its remedy."))
    def get_failure_detail(self, summary: ExportSummary) -> str | None:
        """Explain a failed export or an unknown outcome, and suggest a next step.

        The value is null for any other export status.
        """
        return failure_detail(summary.job) or None


class CreatedExportSerializer(ExportSerializer):
    """The response to a request that creates an export."""

    unknown_ids = serializers.ListField(
        child=serializers.CharField(),
        required=False,
        help_text="With a selection and the `read_contacts` scope: the requested IDs that match no contact.",
    )


class CheckedLineSerializer(WaterfallLineSerializer):
    """One step from all of the tenant's contacts to the rows that the file would have."""

    change = serializers.IntegerField(allow_null=True, help_text="Null in the first and the last line, or if rounded.")
    remaining = serializers.IntegerField(allow_null=True, help_text="Null if it is rounded, and less than 10.")


class ForecastSerializer(serializers.Serializer[Any]):
    """The response to `check`: what the export would do if it were built now."""

    waterfall = CheckedLineSerializer(many=True, allow_null=True, help_text="Null without an approved contract.")
    is_rounded = serializers.BooleanField(
        help_text="True for a selection without the `read_contacts` scope. `holds` then lacks the checks that count."
    )
    holds = serializers.ListField(child=serializers.CharField(), help_text="Why the export would wait.")
    rejections = serializers.ListField(child=serializers.CharField(), help_text="Why it would not be sent.")
    repeats = serializers.ListField(
        child=serializers.UUIDField(), help_text="Recent or unfinished exports with the same selection. None stops it."
    )
    unknown_ids = serializers.ListField(child=serializers.CharField(), required=False, help_text="As on creation.")


class DestinationQuery(PageQuery):
    """Filters for the list of destinations."""

    tenant = serializers.SlugField(required=False, help_text="A tenant's slug.")


class DestinationSerializer(serializers.ModelSerializer[Destination]):
    """A partner that receives one tenant's exports."""

    tenant = serializers.SlugRelatedField[Any](slug_field="slug", read_only=True)
    tenant_id = serializers.UUIDField()
    contract_version = serializers.IntegerField(
        source="active_contract.version", allow_null=True, help_text="Null until approval; exports wait until then."
    )
    archived_at = serializers.DateTimeField(
        allow_null=True, help_text="When the partnership ended. An archived partner stays disabled."
    )
    kind = serializers.CharField(
        help_text=f"One of: {', '.join(TransportKind)}. Only users in the console export to a `download` partner."
    )
    accepts_selection = serializers.SerializerMethodField(help_text="False for deltas and reusable file names.")
    per_export_columns = serializers.SerializerMethodField(help_text="The keys that `column_values` must have.")

    class Meta:
        model = Destination
        fields = (
            "id",
            "name",
            "tenant",
            "tenant_id",
            "kind",
            "is_enabled",
            "archived_at",
            "contract_version",
            "accepts_selection",
            "per_export_columns",
        )

    def get_per_export_columns(self, destination: Destination) -> list[str]:
        contract = read_contract(destination.active_contract_id)
        return contract.per_export_headers if contract else []

    def get_accepts_selection(self, destination: Destination) -> bool:
        """Return whether the destination accepts exports that are limited to a selection of contacts."""
        contract = read_contract(destination.active_contract_id)
        return contract is None or not contract.is_sequential


class EventSerializer(serializers.ModelSerializer[ExportAttemptEvent]):
    """An event in the history of an export attempt.

    For a `DeliveryEvidence` event, `detail` is a string that contains a JSON object.
    """

    contract_id = serializers.UUIDField(
        read_only=True, allow_null=True, help_text="For a `Claimed` event, the contract version of the attempt."
    )

    class Meta:
        model = ExportAttemptEvent
        fields = (
            "id",
            "attempt_id",
            "kind",
            "version",
            "contract_id",
            "worker_id",
            "observed_by",
            "detail",
            "recorded_at",
        )

    def to_representation(self, instance: ExportAttemptEvent) -> dict[str, Any]:
        """Serialize the event. If the event records a user's decision, append a note to `detail`."""
        data = super().to_representation(instance)
        if instance.detail:
            data["detail"] = format_detail(instance)
        return data


@extend_schema_field(_one_of(Status))
class FoundStatusField(serializers.CharField):
    """A serializer field for an export's status at the time of the cancellation request."""


class CancellationRequestSerializer(serializers.ModelSerializer[CancellationRequest]):
    """A cancellation request and its recorded outcome.

    Includes the state that the export was in when the request arrived.
    """

    request_id = serializers.UUIDField(source="id", read_only=True)
    job_id = serializers.UUIDField(read_only=True)
    outcome = serializers.ChoiceField(choices=[outcome.value for outcome in CancellationOutcome], read_only=True)
    found_status = FoundStatusField(read_only=True)

    class Meta:
        model = CancellationRequest
        fields: ClassVar = [
            "request_id",
            "job_id",
            "outcome",
            "found_status",
            "found_attempt_id",
            "found_attempt_count",
            "found_delivery_authorized_at",
            "requested_by",
            "reason",
            "recorded_at",
        ]


class FeedQuery(StrictSerializer):
    """The query parameters that specify where to start reading events."""

    # A string, like the `id` that a client passes back.
    after = serializers.RegexField(
        r"^[0-9]{1,19}\Z",
        default="0",
        trim_whitespace=False,
        error_messages={"invalid": "Pass the `id` of an event."},
        help_text="The ID of the last event that you received. Omit it to start with the oldest event.",
    )

    def validate_after(self, digits: str) -> int:
        if int(digits) > BigIntegerField.MAX_BIGINT:
            self.fields["after"].fail("invalid")
        return int(digits)


class FeedDataSerializer(serializers.Serializer[Any]):
    """The objects that an event refers to. A field is null if it does not apply to the event."""

    tenant_id = serializers.UUIDField()
    destination_id = serializers.UUIDField(allow_null=True)
    job_id = serializers.UUIDField(allow_null=True)
    replaces_job_id = serializers.UUIDField(allow_null=True, help_text="The original, if the export is a replacement.")
    replacement_id = serializers.UUIDField(allow_null=True, help_text=_REPLACEMENT_HELP)
    detail = serializers.CharField(allow_null=True)


class FeedEventSerializer(serializers.Serializer[Any]):
    """An event, in the format that webhooks use too."""

    id = serializers.CharField(help_text="Equals the `webhook-id` header. Use it to detect duplicates.")
    # With an enum, a generated client would reject the whole page once a type is added.
    type = serializers.CharField(help_text=f"Ignore types that you do not know. So far: {', '.join(FeedKind)}.")
    timestamp = serializers.DateTimeField()
    data = FeedDataSerializer()  # type: ignore[assignment] # the metaclass removes declared fields


class FeedSerializer(serializers.Serializer[Any]):
    """A page of up to 100 events, oldest first."""

    results = FeedEventSerializer(many=True)


class ErrorSerializer(serializers.Serializer[Any]):
    """An error response."""

    code = serializers.CharField()
    detail = serializers.CharField()


def represent(jobs: Iterable[ExportJob]) -> list[dict[str, Any]]:
    listed = list(jobs)
    summaries = load_summaries(listed)
    return list(ExportSerializer(summaries, many=True, context={"held": find_holds(listed)}).data)


def represent_in_detail(job: ExportJob) -> dict[str, Any]:
    """Serialize one export, including its failure details and any hold on the export.

    Holds from a custom export policy are included.
    """
    [summary] = load_summaries([job])
    held, _rejections = find_hold(job)
    return dict(ExportDetailSerializer(summary, context={"held": {job.id: held} if held else {}}).data)
