"""Dismiss an export from the "Needs attention" list, or undo a dismissal."""

import json
from typing import Final
from uuid import UUID

from exports.delivery.statements import is_partner_answer
from exports.models import Dismissal, ExportJob
from exports.queries.attention import is_dismissed
from exports.queries.history import History, load_history
from exports.queries.uncollected import is_uncollected
from exports.states import Status

DISMISSIBLE_STATUSES: Final = frozenset({Status.FAILED, Status.OUTCOME_UNKNOWN, Status.COMPLETED})
"""The statuses in which an export can be dismissed from the "Needs attention" list.

`Completed` is included because later evidence may suggest that a completed export was not delivered.
"""


def summarize_problem(history: History) -> str:
    """Return a text that changes with any news that a dismissal would hide, so that nobody dismisses it unseen.

    Routine records, such as the removal of a temporary file, do not change it, unless the outcome is disputed.
    """
    is_disputed = history.contradiction is not None
    facts = {
        "status": history.job.status,
        "answers": sum(map(is_partner_answer, history.attempt_evidence)),
        "records_of_dispute": len(history.late_events) if is_disputed else 0,
    }
    return json.dumps(facts)


def dismiss_export(
    job_id: UUID, *, recorded_by: str, reason: str, undo: bool = False, is_superseded: bool = False
) -> bool:
    """Dismiss an export from the "Needs attention" list, or restore it if `undo` is true.

    The caller must check the user's permission and access to the tenant.

    Concurrent calls may write duplicate records, which is harmless.

    Args:
        is_superseded: Another export takes its place. Then a rejected or cancelled export can be dismissed too,
            so that it no longer suggests running it again.

    Returns:
        False if the export's status does not allow dismissal, or if the export is already in the
        requested state.
    """
    job = ExportJob.objects.get(id=job_id)
    if job.status not in DISMISSIBLE_STATUSES and not (is_superseded or undo or is_uncollected(job)):
        return False

    # Most exports of a bulk action were never dismissed, which spares loading their history.
    was_dismissed = Dismissal.objects.filter(job_id=job_id).exists() and is_dismissed(load_history(job))
    if was_dismissed != undo:
        return False
    Dismissal.objects.create(job_id=job_id, is_undone=undo, reason=reason, recorded_by=recorded_by)
    return True
