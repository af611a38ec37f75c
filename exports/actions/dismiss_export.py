"""Set a failed export aside, or take that back: it no longer counts as something that needs a person."""

from typing import Final
from uuid import UUID

from exports.models import ExportJob, SetAside
from exports.states import Status

MAY_BE_SET_ASIDE: Final = frozenset({Status.FAILED, Status.OUTCOME_UNKNOWN, Status.COMPLETED})
"""A delivered one needs a person when evidence that came later says otherwise."""


def set_aside(job_id: UUID, *, recorded_by: str, reason: str, undo: bool = False) -> bool:
    """Record the decision; False where there is nothing to decide: it did not fail, or stands as is wanted.

    The caller has checked who decides and that the export is theirs. Two at once make two records that say the same.
    """
    job = ExportJob.objects.get(id=job_id)
    if Status(job.status) not in MAY_BE_SET_ASIDE or is_set_aside(job_id) is not undo:
        return False
    SetAside.objects.create(job_id=job_id, is_undone=undo, reason=reason, recorded_by=recorded_by)
    return True


def is_set_aside(job_id: UUID) -> bool:
    """Tell whether the latest decision about an export sets it aside."""
    latest = SetAside.objects.filter(job_id=job_id).order_by("-id").first()
    return latest is not None and not latest.is_undone
