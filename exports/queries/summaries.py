"""Loads export details that are stored outside the `ExportJob` table."""

from collections.abc import Mapping, Sequence
from typing import Any, Final

from rest_framework import serializers

from exports.files.counts import BuildCounts, StepKind, WaterfallLine
from exports.models import ExportJob, Selection
from exports.sql import execute
from exports.states import TERMINAL

_SUMMARIES: Final = """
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
           END
    FROM export_jobs j LEFT JOIN creation_requests r ON r.job_id = j.id
    WHERE j.id = ANY (%(ids)s::uuid[])"""


def attach_summaries(jobs: Sequence[ExportJob]) -> None:
    by_id = {job.id: job for job in jobs}
    rows = execute(_SUMMARIES, {"ids": list(by_id)}, prepare=False)
    selections = Selection.objects.in_bulk({selection_id for _, _, selection_id, *_ in rows} - {None})
    for job_id, not_before, selection_id, name, column_values, contact_count, counts, last_transition_at in rows:
        job = by_id[job_id]
        job.not_before = not_before
        job.name = name or ""
        job.column_values = column_values or {}
        job.selection = selections.get(selection_id)
        # The export may have advanced since its row was read. Stay consistent with that row.
        job.contact_count = contact_count if job.delivery_authorized_at else None
        job.counts = counts if job.delivery_authorized_at else None
        job.ended_at = last_transition_at if job.status in TERMINAL else None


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
