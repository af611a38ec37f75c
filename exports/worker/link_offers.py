"""Decides about an export that is allowed to start, but whose partner must first come for it."""

from django.db import OperationalError

from exports.database.lost_response import Failure, classify_failure
from exports.errors import SelectionError
from exports.files.sizes import find_size_problem
from exports.models import Link, Selection
from exports.models.for_policy import ExportForPolicy
from exports.queue.collection import hold_unless_wanted
from exports.queue.policy import Allow, Decision, PolicyHold, Reject
from exports.worker.counting import load_waiting_query, reading_all_contacts


def await_partner(export: ExportForPolicy, selection: Selection | None, allowed: Allow, worker_id: str) -> Decision:
    job = export.job
    is_new = not Link.objects.filter(job_id=job.id).exists()
    if is_new and (problem := _foresee_failure(export, selection, allowed)):
        return Reject((problem, "No link was sent."))
    if hold_unless_wanted(job, allowed.contract.connection.collectors, worker_id):
        return PolicyHold("Waiting to be collected.")
    return allowed


def _foresee_failure(export: ExportForPolicy, selection: Selection | None, allowed: Allow) -> str:
    """Return why the file could not be built or stored, which its partner would otherwise be the first to learn."""
    try:
        with reading_all_contacts():
            query = load_waiting_query(export, allowed.contract, selection)
            return find_size_problem(query, query.count())
    except SelectionError as error:
        return str(error)
    except OperationalError as error:
        if classify_failure(error) is not Failure.NOT_APPLIED:
            raise
        return ""  # It took too long, and would do so at each wake-up. The build has more time.
