"""Loads export details that are stored outside the `ExportJob` table."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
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


class _SummaryRow(NamedTuple):
    job_id: UUID
    not_before: datetime | None
    selection_id: UUID | None
    name: str | None
    column_values: dict[str, str] | None
    contact_count: int | None
    counts: dict[str, Any] | None
    last_transition_at: datetime | None
    replacement_id: UUID | None


@dataclass(frozen=True, slots=True)
class ExportSummary:
    """An export with its details from other tables.

    Attributes:
        not_before: The start time that was requested.
        contact_count: The rows in the file. None until delivery is authorized.
        counts: The file's stored `BuildCounts`. None until delivery is authorized.
        ended_at: When processing ended. Reconciling or correcting the outcome does not change it.
    """

    job: ExportJob
    name: str
    not_before: datetime | None
    selection: Selection | None
    column_values: dict[str, str]
    contact_count: int | None
    counts: dict[str, Any] | None
    ended_at: datetime | None
    replacement_id: UUID | None


def load_summaries(jobs: Sequence[ExportJob]) -> list[ExportSummary]:
    """Return the summary of each export, in the same order, in at most two queries."""
    rows = [_SummaryRow(*row) for row in execute(_SUMMARIES, {"ids": [job.id for job in jobs]}, prepare=False)]
    rows_by_id = {row.job_id: row for row in rows}
    selections = Selection.objects.in_bulk({row.selection_id for row in rows if row.selection_id})

    summaries = []
    for job in jobs:
        row = rows_by_id[job.id]
        summary = ExportSummary(
            job=job,
            name=row.name or "",
            not_before=row.not_before,
            selection=selections.get(row.selection_id),
            column_values=row.column_values or {},
            replacement_id=row.replacement_id,
            # The export may have advanced since its row was read. Stay consistent with that row.
            contact_count=row.contact_count if job.delivery_authorized_at else None,
            counts=row.counts if job.delivery_authorized_at else None,
            ended_at=row.last_transition_at if job.status in TERMINAL else None,
        )
        summaries.append(summary)
    return summaries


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
    not_sent_recently = serializers.DictField(allow_null=True)
    one_row_per = serializers.DictField(child=serializers.CharField(), allow_null=True)
    limit = serializers.DictField(allow_null=True)
    is_stop_file = serializers.BooleanField(allow_null=True, help_text="Null if nobody has said.")
    listed_count = serializers.SerializerMethodField(help_text="Contacts in the ID list; null without a list.")
    unknown_count = serializers.IntegerField(help_text="Listed IDs that matched no contact.")
    erased_count = serializers.IntegerField(help_text="Listed contacts and condition values erased since.")

    def get_listed_count(self, selection: Selection) -> int | None:
        """Return the number of contact IDs in the selection, or None if the selection has no list of IDs."""
        return None if selection.numbers is None else len(selection.numbers)
