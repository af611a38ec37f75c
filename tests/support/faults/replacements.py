"""Reconcile the original of a replacement export."""

from __future__ import annotations

from exports.models import ExportJob
from exports.states import Status, WriteResult
from reconciliation.actions import count_evidence
from reconciliation.managers import outcomes
from tests.support.constants import ACTOR
from tests.support.queries import get_export


def complete_original_of(job: ExportJob) -> None:
    """Reconcile the replacement's original export as Completed."""
    assert job.replaces_job_id is not None
    original = get_export(job.replaces_job_id)
    assert original.attempt_id is not None
    written = outcomes.db_manager("reconciliation").reconcile(
        tenant_id=original.tenant_id,
        job_id=original.id,
        attempt_id=original.attempt_id,
        resolution=Status.COMPLETED,
        evidence_count=count_evidence(original.id, original.attempt_id),
        reconciled_by=ACTOR,
        evidence_ref="a letter",
        reason="it had arrived",
    )
    assert written is WriteResult.APPLIED
