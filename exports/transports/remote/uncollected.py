"""Releases exports that are on hold because their file name is in use.

An export is put on hold if a file with the same name is already on the partner's server. The name
becomes available when the partner downloads and removes that file.
"""

from uuid import UUID

from exports.contracts.contract import Contract
from exports.delivery.evidence import Found
from exports.files.names import find_file_time
from exports.models import ExportJob
from exports.models.base import ClockTimestamp
from exports.queue.holds import find_uncollected_holds, find_waiting_exports
from exports.states import Status
from exports.transports.remote.reused_names import stat_final_names
from exports.transports.remote.session import RemoteSession
from exports.transports.remote.terms import get_terms, waits_for_collection


def release_waiting_exports(session: RemoteSession, destination_id: UUID, contract: Contract) -> None:
    """End the holds on exports whose file name is no longer in use.

    Only the oldest export whose name is free is released, because its file will occupy the name again. None is
    released while one of the partner's exports is running or delivering.

    A hold also ends if its export is neither queued nor running, or if the contract no longer requires
    exports to wait.
    """
    jobs = ExportJob.objects.filter(destination_id=destination_id)
    is_busy = jobs.filter(status__in=(Status.RUNNING, Status.DELIVERING)).exists()
    for job in find_waiting_exports(destination_id):
        if job.status not in (Status.QUEUED, Status.RUNNING) or not waits_for_collection(contract.proof):
            _end_hold(job, "The export no longer needs this name.")
        elif not is_busy:
            file_time = find_file_time(job, contract)
            name = contract.final_name(job.delivery_key, file_time)
            if stat_final_names(session, get_terms(contract), name) == {Found.ABSENT}:
                _end_hold(job, f"The name {name} is free.")
                is_busy = True


def _end_hold(job: ExportJob, reason: str) -> None:
    holds = find_uncollected_holds().filter(job_id=job.id)
    holds.update(ended_at=ClockTimestamp(), ended_by="the partner poll", ended_reason=reason)
