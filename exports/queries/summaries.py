"""Loads export details that are stored outside the `ExportJob` table."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, Final, NamedTuple
from uuid import UUID

from rest_framework import serializers

from exports.files.counts import BuildCounts, StepKind, WaterfallLine
from exports.models import ExportJob, Selection
from exports.queries.replacement_links import REPLACEMENT_ID
from exports.sql import execute
from exports.states import TERMINAL

_SUMMARIES: Final = f"""
    SELECT j.id, r.not_before, r.selection_id, r.name, r.column_values::json,
           (SELECT f.rows FROM authorized_files f WHERE f.attempt_id = j.attempt_id),
           (SELECT f.counts::json FROM authorized_files f WHERE f.attempt_id = j.attempt_id),
           CASE j.status
           WHEN 'Canceled' THEN (SELECT c.recorded_at FROM cancellation_requests c
                                 WHERE c.tenant_id = j.tenant_id AND c.id = j.cancellation_request_id)
           WHEN 'Rejected' THEN (SELECT x.recorded_at FROM export_rejections x
                                 WHERE x.job_id = j.id AND x.version = j.version)
           ELSE (SELECT max(e.recorded_at) FILTER (WHERE e.kind NOT IN ('DeliveryEvidence', 'Reconciled', 'Corrected'))
                 FROM export_attempt_events e WHERE e.job_id = j.id)
           END,
           ({REPLACEMENT_ID})
    FROM export_jobs j LEFT JOIN creation_requests r ON r.job_id = j.id
    WHERE j.id = ANY (%(ids)s::uuid[])"""


class _Summary(NamedTuple):
    job_id: UUID
    not_before: datetime | None
    selection_id: UUID | None
    name: str | None
    column_values: dict[str, str] | None
    contact_count: int | None
    counts: dict[str, Any] | None
    last_transition_at: datetime | None
    replacement_id: UUID | None


def attach_summaries(jobs: Sequence[ExportJob]) -> None:
    """Set the attributes that come from other tables, such as `name` and `ended_at`, on many exports at once."""
    by_id = {job.id: job for job in jobs}
    rows = execute(_SUMMARIES, {"ids": list(by_id)}, prepare=False)
    summaries = [_Summary(*row) for row in rows]
    selection_ids = {summary.selection_id for summary in summaries if summary.selection_id}
    selections = Selection.objects.in_bulk(selection_ids)

    for summary in summaries:
        job = by_id[summary.job_id]
        job.not_before = summary.not_before
        job.name = summary.name or ""
        job.column_values = summary.column_values or {}
        job.selection = selections.get(summary.selection_id)
        job.replacement_id = summary.replacement_id
        # The export may have advanced since its row was read. Stay consistent with that row.
        job.contact_count = summary.contact_count if job.delivery_authorized_at else None
        job.counts = summary.counts if job.delivery_authorized_at else None
        job.ended_at = summary.last_transition_at if job.status in TERMINAL else None


def list_waterfall(counts: Mapping[str, Any] | None) -> list[WaterfallLine] | None:
    """Return the waterfall of a file from its stored `BuildCounts`."""
    return BuildCounts.model_validate(counts).waterfall if counts else None


class WaterfallLineSerializer(serializers.Serializer[WaterfallLine]):
    """One step from all of the tenant's contacts to the rows in the file, counted in the snapshot of the build."""

    step = serializers.CharField(help_text=f"One of {', '.join(StepKind)}.")
    label = serializers.CharField()  # type: ignore[assignment] # the metaclass removes declared fields
    change = serializers.IntegerField(
        allow_null=True, help_text="Negative for contacts left out. Null in the first and the last line."
    )
    remaining = serializers.IntegerField()


class SelectionSerializer(serializers.Serializer[Selection]):
    """The conditions or contact IDs that further restrict which contacts an export includes."""

    conditions = serializers.ListField(child=serializers.DictField())
    one_row_per = serializers.DictField(child=serializers.CharField(), allow_null=True)
    listed_count = serializers.SerializerMethodField(help_text="Contacts in the ID list; null without a list.")
    unknown_count = serializers.IntegerField(help_text="Listed IDs that matched no contact.")
    erased_count = serializers.IntegerField(help_text="Listed contacts and condition values erased since.")

    def get_listed_count(self, selection: Selection) -> int | None:
        """Return the number of contact IDs in the selection, or None if the selection has no list of IDs."""
        return None if selection.numbers is None else len(selection.numbers)
