"""Send a series of files to one partner through the real worker, with a chosen outcome for each."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from config.dev.partner import PartnerAccount
from exports.models import Destination, ExportJob
from exports.states import BaselineChoice, Status, Written
from reconciliation.managers import Takeovers
from reconciliation.polling import visit_destination
from tests.support.audit import run_audit
from tests.support.routing import run_as
from tests.support.stages import attempt_of
from tests.support.waiting import PATIENCE_SECONDS
from tests.support.worker import Waking, standing_at
from tests.support.world import a_world, agree, expire, now


class Series:
    """A tenant with two contacts and one destination, whose contract has `terms`."""

    def __init__(self, account: PartnerAccount, waking: Waking, **terms: Any) -> None:
        self.account, self.waking, self.terms = account, waking, terms
        self.world = a_world(account, contacts=2, **terms)

    def change_contract(
        self, account: PartnerAccount | None = None, baseline: BaselineChoice | None = None, **changes: Any
    ) -> None:
        """Activate a new version of the contract."""
        self.account, self.terms = account or self.account, self.terms | changes
        agree(self.world.destination, self.account, baseline, **self.terms)

    def run(self, job: ExportJob | None = None) -> ExportJob:
        """Process one wake-up of an export, by default a new one, and return its updated row."""
        job = job or self.world.queued()
        assert self.waking.run(job)
        return now(job)

    def deliver(self, job: ExportJob | None = None) -> ExportJob:
        """Run an export and assert that it completes."""
        job = self.run(job)
        assert job.status == Status.COMPLETED, (job.status, job.failure_reason)
        return job

    @contextmanager
    def freeze(self, point: str = "delivery.before_publish", job: ExportJob | None = None) -> Iterator[ExportJob]:
        """Yield an export that became unknown while its worker is frozen at a failpoint; then resume the worker."""
        job = job or self.world.queued()
        with standing_at(point) as stand:
            worker = self.waking.start(job)
            stand.wait()
            expire(job)
            written = Takeovers("worker").resolve(
                job_id=job.id,
                expired_attempt_id=attempt_of(now(job)),
                resolution=Status.OUTCOME_UNKNOWN,
                evidence_summary="The worker is frozen.",
                recovery_run_id="recovery:test",
            )
            assert written is Written.APPLIED
            yield now(job)
        assert worker.result(PATIENCE_SECONDS)

    def lose(self, queued: ExportJob | None = None) -> ExportJob:
        """Return an export whose outcome is unknown and whose file never arrived."""
        with self.freeze(job=queued) as job:
            for file in self.account.directory.glob(f".*{job.attempt_id}*"):
                file.unlink()
        return job

    def path(self, job: ExportJob, suffix: str = "") -> Path:
        """Return the path of an export's file at the partner."""
        return self.account.directory / f"{now(job).expected_file_name}{suffix}"

    def poll(self) -> None:
        """Run the partner poll."""
        Destination.objects.update(visited_at=None)
        run_as("acknowledger", visit_destination, self.world.destination.id)


def find_violations() -> list[str]:
    """Return the violations that the audit reports."""
    return [str(finding) for finding in run_audit() if finding.rule.is_violation]
