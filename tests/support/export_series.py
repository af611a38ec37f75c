"""Test helpers that send a series of files to one partner. The test chooses the outcome of each delivery."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from config.dev.partner import PartnerAccount
from exports.choices import BaselineChoice
from exports.models import Destination, ExportJob
from exports.states import Status, WriteResult
from reconciliation.managers import outcomes
from reconciliation.polling import poll_destination
from tests.support.factories import ContractFactory, ExportFactory, RecipientFactory
from tests.support.queries import get_attempt_id, reload
from tests.support.roles import run_as
from tests.support.transitions import expire_lease
from tests.support.waiting import WAIT_TIMEOUT_SECONDS
from tests.support.worker import LocalWorker, paused_at


class ExportSeries:
    """A test helper that sends a series of exports to one destination.

    The helper creates the destination in a tenant that has two contacts. Extra keyword arguments become
    the terms of the destination's contract.
    """

    def __init__(self, account: PartnerAccount, local_worker: LocalWorker, **terms: Any) -> None:
        self.account = account
        self.local_worker = local_worker
        self.terms = terms
        self.recipient = RecipientFactory.create(account=account, contacts=2, terms=terms)

    def change_contract(
        self, account: PartnerAccount | None = None, baseline: BaselineChoice | None = None, **changes: Any
    ) -> None:
        """Activate a new version of the contract."""
        self.account = account or self.account
        self.terms = self.terms | changes
        ContractFactory.create(
            destination=self.recipient.destination,
            account=self.account,
            baseline=baseline,
            active=True,
            terms=self.terms,
        )

    def run(self, job: ExportJob | None = None) -> ExportJob:
        """Process the export `job` with the local worker, and return the export reloaded from the database.

        If `job` is omitted, create an export first.
        """
        job = job or ExportFactory.create(destination=self.recipient.destination)
        assert self.local_worker.run(job)
        return reload(job)

    def deliver(self, job: ExportJob | None = None) -> ExportJob:
        """Run an export and assert that it completes."""
        job = self.run(job)
        assert job.status == Status.COMPLETED, (job.status, job.failure_reason)
        return job

    @contextmanager
    def freeze(self, point: str = "delivery.before_publish", job: ExportJob | None = None) -> Iterator[ExportJob]:
        """Simulate a worker that freezes during an export, and yield that export.

        The worker is paused at the failpoint `point`. Then, as in a real recovery, the export's lease expires and its
        status becomes `OutcomeUnknown`. The worker resumes when the `with` block ends.
        """
        job = job or ExportFactory.create(destination=self.recipient.destination)
        with paused_at(point) as pause:
            worker = self.local_worker.start(job)
            pause.wait()
            expire_lease(job)
            written = outcomes.db_manager("worker").resolve(
                job_id=job.id,
                expired_attempt_id=get_attempt_id(reload(job)),
                resolution=Status.OUTCOME_UNKNOWN,
                evidence_summary="The worker is frozen.",
                recovery_run_id="recovery:test",
            )
            assert written is WriteResult.APPLIED
            yield reload(job)
        assert worker.result(WAIT_TIMEOUT_SECONDS)

    def run_and_lose_file(self, queued: ExportJob | None = None) -> ExportJob:
        """Run an export, simulate the loss of its file, and return the export.

        The file never reaches the partner, and the export's outcome is unknown.
        """
        with self.freeze(job=queued) as job:
            for file in self.account.directory.glob(f".*{job.attempt_id}*"):
                file.unlink()
        return job

    def path(self, job: ExportJob, suffix: str = "") -> Path:
        """Return the path of an export's file on the partner's server."""
        return self.account.directory / f"{reload(job).expected_file_name}{suffix}"

    def poll(self) -> None:
        """Poll the partner's SFTP server now, as the periodic job does."""
        Destination.objects.update(polled_at=None)
        run_as("acknowledger", poll_destination, self.recipient.destination.id)
