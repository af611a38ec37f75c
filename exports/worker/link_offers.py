"""Decides about an export that is allowed to start, but whose partner must first come for it."""

from django.db import OperationalError, transaction

from exports.database.lost_response import Failure, classify_failure
from exports.database.sessions import waiting_longer
from exports.errors import SelectionError
from exports.files.names import find_file_time
from exports.files.narrowing import load_query
from exports.files.sizes import find_size_problem
from exports.models import Link, Selection
from exports.models.for_policy import ExportForPolicy
from exports.queue.collection import hold_unless_wanted
from exports.queue.policy import Allow, Decision, PolicyHold, Reject
from exports.sql import execute
from exports.worker.rechecks import MAX_COUNT_SECONDS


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
    job = export.job
    contract = allowed.contract.with_values(export.column_values)
    day = find_file_time(job, contract, export).date()
    try:
        with waiting_longer(MAX_COUNT_SECONDS), transaction.atomic():
            execute("SELECT set_config('statement_timeout', %(limit)s, true)", {"limit": f"{MAX_COUNT_SECONDS}s"})
            query = load_query(job.tenant_id, contract, selection, day=day, delivery_key=job.delivery_key)
            return find_size_problem(query, query.count())
    except SelectionError as error:
        return str(error)
    except OperationalError as error:
        if classify_failure(error) is not Failure.NOT_APPLIED:
            raise
        return ""  # It took too long, and would do so at each wake-up. The build has more time.
