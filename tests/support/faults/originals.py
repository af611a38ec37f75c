"""The steps that leave a real delivery in doubt, and lead to its replacement."""

from collections.abc import Callable
from contextlib import suppress
from functools import partial

from exports.actions.create_export import Created
from exports.models import ExportJob
from tests.support import decisions
from tests.support.factories import OverwriteAgreementFactory
from tests.support.queries import reload
from tests.support.sftp.scripted import die, in_turn, take_over
from tests.support.situations import mark_as_not_delivered, save_no
from tests.support.worker import LocalWorker, armed


def die_at(point: str, worker: LocalWorker, job: ExportJob) -> None:
    with armed(point, die), suppress(SystemExit):
        worker.run(job)


def arrive_unseen(worker: LocalWorker, job: ExportJob) -> ExportJob:
    """Leave an export's outcome unknown, and its file at the partner."""
    with armed("delivery.before_publish", partial(take_over, job)):
        die_at("delivery.after_publish", worker, job)
    return reload(job)


def get_lost(worker: LocalWorker, job: ExportJob) -> ExportJob:
    """Leave an export's outcome unknown, and nothing at the partner."""
    die_at("delivery.before_publish", worker, job)
    take_over(job)
    return reload(job)


def publish_late(worker: LocalWorker, job: ExportJob, meanwhile: Callable[[], object] = lambda: None) -> ExportJob:
    """Stall a worker until its outcome is recorded as unknown and `meanwhile` has run. It then publishes its file."""

    def stall() -> None:
        take_over(job)
        meanwhile()

    with armed("delivery.before_publish", in_turn(stall)):
        worker.run(job)
    return reload(job)


def deny(job: ExportJob) -> ExportJob:
    return mark_as_not_delivered(save_no(reload(job)))


def replace(job: ExportJob, *, overwrites: bool = False) -> ExportJob:
    agreement = OverwriteAgreementFactory.create(destination=job.destination).ref if overwrites else None
    created = decisions.request_replacement(reload(job), overwrite_agreement_ref=agreement)
    assert isinstance(created, Created)
    return created.job
