"""Decides what someone who opens a link may do now."""

from enum import StrEnum, auto

from exports.contracts.contract import Contract
from exports.models import DeletionCause, Link, StoredFile
from exports.queue.collection import load_collection
from exports.states import TERMINAL, Status
from exports.transports.stored.downloading import Access, check_file


class Stage(StrEnum):
    NEEDS_CODE = auto()
    PREPARING = auto()
    READY = auto()
    DELAYED = auto()
    """Someone came for the file, but it could not be built in time. The links will be mailed again."""
    PAUSED = auto()
    CANCELLED = auto()
    EXPIRED = auto()
    UNAVAILABLE = auto()


def find_stage(link: Link, contract: Contract, *, has_entered_code: bool) -> Stage:
    job = link.job
    if job.stop_request_id or job.status == Status.CANCELED:
        return Stage.CANCELLED
    if not (job.destination.is_enabled and job.tenant.is_active):
        return Stage.UNAVAILABLE
    collection = load_collection(job.id, contract.connection.collectors)
    # Whoever has entered a code in time can finish, even after the deadline.
    without_code = Stage.EXPIRED if collection.is_past_deadline else Stage.NEEDS_CODE

    if job.status == Status.COMPLETED:
        stage = _find_file_stage(link)
        return without_code if stage is Stage.READY and not has_entered_code else stage
    if job.status in TERMINAL or job.status == Status.OUTCOME_UNKNOWN:
        return Stage.EXPIRED if collection.is_past_deadline else Stage.UNAVAILABLE
    if collection.is_wanted or not job.is_waiting:
        return Stage.PREPARING if has_entered_code else without_code
    return Stage.DELAYED if collection.was_asked_for and not collection.is_past_deadline else without_code


def _find_file_stage(link: Link) -> Stage:
    if StoredFile.objects.filter(job=link.job, deletion_cause=DeletionCause.RECALL).exists():
        return Stage.CANCELLED
    stages = {Access.ALLOWED: Stage.READY, Access.HELD: Stage.PAUSED, Access.EXPIRED: Stage.EXPIRED}
    return stages.get(check_file(link.job), Stage.UNAVAILABLE)
