"""One method a statement: what may be written, with names and types; reads are ordinary QuerySets.

A method that returns Written says whether its conditional write applied. Database errors pass through.
"""

import json
from collections.abc import Sequence
from datetime import datetime
from typing import TYPE_CHECKING, Any, NamedTuple, TypeVar
from uuid import UUID

from django.db import models

from exports.sql import STATEMENTS, Row, execute, read_instances, run
from exports.states import Authorization, Claim, FailureReason, PublishingRecord, Status, Written

if TYPE_CHECKING:
    from exports.models import Destination  # noqa: F401 - named in a string

Model = TypeVar("Model", bound=models.Model)


class StatementManager(models.Manager[Model]):
    """A manager that writes by registered statements, each about one row."""

    statements = STATEMENTS

    def run_one(self, name: str, /, **params: Any) -> Row | None:
        """Run a statement; None means that it changed nothing."""
        rows = execute(self.statements[name].text, params, using=self.db)
        assert len(rows) <= 1, f"{name} touched {len(rows)} rows; it is keyed by one"  # noqa: S101 - a bug, not the world
        return rows[0] if rows else None

    def answer(self, name: str, /, **params: Any) -> Row:
        """Run a statement that always returns one row, or raises."""
        row = self.run_one(name, **params)
        assert row is not None, f"{name} always returns a row"  # noqa: S101 - only a bug
        return row

    def write(self, name: str, /, **params: Any) -> Written:
        """Run a conditional write and say whether it applied."""
        return Written.REFUSED if self.run_one(name, **params) is None else Written.APPLIED


_DESTINATION = "FROM destinations d WHERE d.id = destination_id AND d.tenant_id = export_jobs.tenant_id"
_DELAY = "FROM holds h WHERE h.job_id = export_jobs.id AND h.cause = 'Delayed'"
_READ_WHEN_WOKEN = {
    "web_request_id": "(SELECT c.web_request_id FROM creation_requests c WHERE c.job_id = export_jobs.id)",
    "selection_id": "(SELECT c.selection_id FROM creation_requests c WHERE c.job_id = export_jobs.id)",
    "is_delayed": f"EXISTS (SELECT {_DELAY} AND h.ended_at IS NULL AND h.until > clock_timestamp())",
    "delayed_until": f"(SELECT least(h.until, h.ended_at) {_DELAY})",
    "tenant_is_active": "(SELECT t.is_active FROM tenants t WHERE t.id = tenant_id)",
    "destination_is_enabled": f"(SELECT d.is_enabled {_DESTINATION})",
    "contract_id": f"(SELECT d.active_contract_id {_DESTINATION})",
    # Whether the destination has room is for the claim to say.
    "held_because": """(SELECT h.reason FROM exports_holds_on(id, version, destination_id, tenant_id) h
                        WHERE h.cause <> 'Full' LIMIT 1)""",
}
"""What is read with each export that a worker is woken for: policy judges by it. Null is what does not exist."""


class ExportJobManager(StatementManager[Any]):
    """Every statement of the exports app that writes to the job row."""

    def create_export(
        self,
        *,
        job_id: UUID,
        tenant_id: UUID,
        destination_id: UUID,
        delivery_key: str,
        created_by: str,
        selection_id: UUID | None = None,
        not_before: datetime | None = None,
        window_seconds: int = 0,
        web_request_id: str | None = None,
    ) -> Written:
        """Write the job, its delivery key, its creation request and its first wake-up.

        The export is held until `not_before`, and for at least `window_seconds`.
        A taken id or key is an IntegrityError: nothing was written.
        """
        return self.write(
            "create_export",
            job_id=job_id,
            tenant_id=tenant_id,
            destination_id=destination_id,
            delivery_key=delivery_key,
            created_by=created_by,
            selection_id=selection_id,
            not_before=not_before,
            window_seconds=window_seconds,
            web_request_id=web_request_id,
        )

    def create_replacement(
        self,
        *,
        job_id: UUID,
        tenant_id: UUID,
        original_job_id: UUID,
        created_by: str,
        replacement_reason: str,
        overwrite_agreement_ref: str | None,
        window_seconds: int = 0,
        web_request_id: str | None = None,
    ) -> Written:
        """Write a replacement of an original that may be replaced.

        An IntegrityError on uq_export_jobs_one_replacement: there is another replacement.
        """
        return self.write(
            "create_replacement",
            job_id=job_id,
            tenant_id=tenant_id,
            original_job_id=original_job_id,
            created_by=created_by,
            replacement_reason=replacement_reason,
            overwrite_agreement_ref=overwrite_agreement_ref,
            window_seconds=window_seconds,
            web_request_id=web_request_id,
        )

    def change_terms(
        self,
        *,
        tenant_id: UUID,
        job_id: UUID,
        destination_id: UUID,
        expected_version: int,
        changed_by: str,
        reason: str | None,
    ) -> int | None:
        """Move a queued original to another destination; return the new version, or None: nothing changed."""
        row = self.run_one(
            "change_terms",
            tenant_id=tenant_id,
            job_id=job_id,
            destination_id=destination_id,
            expected_version=expected_version,
            changed_by=changed_by,
            reason=reason,
        )
        return None if row is None else int(row[0])

    def lock_for_cancellation(self, *, tenant_id: UUID, job_id: UUID) -> Any | None:
        """Lock this tenant's job row until the transaction ends and return it; None looks like a missing one."""
        row = self.run_one("lock_for_cancellation", tenant_id=tenant_id, job_id=job_id)
        return None if row is None else self.model(*row)

    def cancel_queued(self, *, tenant_id: UUID, job_id: UUID, request_id: UUID) -> Written:
        """Move the locked, queued job to Canceled in the name of this request."""
        return self.write("cancel_queued", tenant_id=tenant_id, job_id=job_id, request_id=request_id)

    def request_stop(self, *, tenant_id: UUID, job_id: UUID, request_id: UUID) -> Written:
        """Record the first stop request on the locked, running job."""
        return self.write("request_stop", tenant_id=tenant_id, job_id=job_id, request_id=request_id)

    def woken(self, job_id: UUID) -> Any:
        """Return the export with what policy judges it by, and the id of the web request that created it, or None."""
        found = read_instances(self.model, "id = %(job_id)s", {"job_id": job_id}, using=self.db, **_READ_WHEN_WOKEN)
        return found[0] if found else None

    def authorized_for_key(self, job: Any) -> models.QuerySet[Any]:
        """Return the exports with the job's delivery key, the job included, whose delivery was authorized."""
        original_id = job.replaces_job_id or job.id
        same_key = models.Q(id=original_id) | models.Q(replaces_job_id=original_id)
        return self.filter(same_key, delivery_authorized_at__isnull=False)

    def reject(self, *, job_id: UUID, checked_version: int, reasons: Sequence[str]) -> Written:
        """Record policy's refusal and its reasons, for the version evaluated."""
        return self.write("reject", job_id=job_id, checked_version=checked_version, reasons=json.dumps(list(reasons)))

    def claim(
        self,
        *,
        job_id: UUID,
        checked_version: int,
        attempt_id: UUID,
        worker_id: str,
        contract_id: UUID,
        lease_seconds: float,
        destination_id: UUID,
        max_running: int,
    ) -> Claim:
        """Cutoff 1: take a queued export for this attempt, or say in one word why not.

        `checked_version` is what policy evaluated, `max_running` how many exports its contract lets run at once.
        """
        (word,) = self.answer(
            "claim",
            job_id=job_id,
            checked_version=checked_version,
            attempt_id=attempt_id,
            worker_id=worker_id,
            contract_id=str(contract_id),
            lease_seconds=lease_seconds,
            destination_id=destination_id,
            max_running=max_running,
        )
        return Claim(word)

    def renew_lease(self, *, job_id: UUID, attempt_id: UUID, lease_seconds: float) -> Written:
        """Extend the lease; REFUSED means a takeover has ended this attempt's ownership (I3)."""
        return self.write("renew_lease", job_id=job_id, attempt_id=attempt_id, lease_seconds=lease_seconds)

    def return_lease(self, *, job_id: UUID, attempt_id: UUID) -> Written:
        """Give a Running attempt back, so that recovery requeues it and it does not count as an attempt."""
        return self.write("return_lease", job_id=job_id, attempt_id=attempt_id)

    def authorize_delivery(
        self,
        *,
        job_id: UUID,
        attempt_id: UUID,
        final_name: str,
        file_rows: int,
        file_bytes: int,
        file_sha256: bytes,
        parts: list[int],
        members: bytes,
        counts: str = "{}",
        revision: int = 0,
    ) -> Authorization:
        """Cutoff 2: the last moment at which the export can be stopped; returns in one word why not.

        `parts` and `members` say whom the file holds, as exported_contacts does. `counts` is BuildCounts as JSON.
        `revision` is the contact store's revision in the build's snapshot.
        """
        (word,) = self.answer(
            "authorize_delivery",
            job_id=job_id,
            attempt_id=attempt_id,
            final_name=final_name,
            file_rows=file_rows,
            file_bytes=file_bytes,
            file_sha256=file_sha256,
            parts=parts,
            members=members,
            counts=counts,
            revision=revision,
        )
        return Authorization(word)

    def finish_stopped(self, *, job_id: UUID, attempt_id: UUID, worker_id: str, stop_point: str) -> Written:
        """End a Running attempt whose stop was requested."""
        return self.write(
            "finish_stopped", job_id=job_id, attempt_id=attempt_id, worker_id=worker_id, stop_point=stop_point
        )

    def finish_failed(
        self, *, job_id: UUID, attempt_id: UUID, worker_id: str, reason: FailureReason, detail: str | None
    ) -> Written:
        """End a Running attempt that failed before anything left the process."""
        return self.write(
            "finish_failed",
            job_id=job_id,
            attempt_id=attempt_id,
            worker_id=worker_id,
            failure_reason=reason.value,
            detail=detail,
        )

    def finish_delivery(
        self,
        *,
        job_id: UUID,
        attempt_id: UUID,
        worker_id: str,
        outcome: Status,
        reason: FailureReason | None,
        detail: str,
        evidence: str | None = None,
    ) -> Written:
        """End a Delivering attempt with what is known: Completed, Failed with a code, or OutcomeUnknown.

        `evidence` is appended in the same statement, or not at all.
        """
        return self.write(
            "finish_delivery",
            job_id=job_id,
            attempt_id=attempt_id,
            worker_id=worker_id,
            outcome=outcome.value,
            failure_reason=reason.value if reason else None,
            detail=detail,
            evidence=evidence,
        )

    def sweep(self, *, sweep_after_seconds: float, batch: int) -> list[UUID]:
        """Wake up to `batch` queued exports whose last wake-up is older than the bound; return their ids."""
        params = {"sweep_after_seconds": sweep_after_seconds, "batch": batch}
        return [job_id for (job_id,) in run("sweep", params, using=self.db, prepare=False)]


class AttemptEventManager(StatementManager[Any]):
    """Appending evidence never touches a job's status."""

    def append_evidence(self, *, job_id: UUID, attempt_id: UUID, observed_by: str, detail: str) -> Written:
        """Append what was observed of an attempt's delivery; REFUSED when the job never had that attempt (I6)."""
        return self.write(
            "append_evidence", job_id=job_id, attempt_id=attempt_id, observed_by=observed_by, detail=detail
        )

    def record_publishing(
        self, *, job_id: UUID, attempt_id: UUID, observed_by: str, detail: str, deadline_seconds: float
    ) -> PublishingRecord:
        """Record that the attempt is about to publish, within so many seconds of its authorization.

        `detail` is JSON with `"kind":"about_to_publish"`: by it recovery knows that something may have been published.
        """
        (word,) = self.answer(
            "record_publishing",
            job_id=job_id,
            attempt_id=attempt_id,
            observed_by=observed_by,
            detail=detail,
            deadline_seconds=deadline_seconds,
        )
        return PublishingRecord(word)


class CancellationRequestManager(StatementManager[Any]):
    """The record of every click."""

    def record(self, **values: Any) -> Any:
        """Write the click, what it found and its outcome; IntegrityError when the id is taken in the tenant."""
        return self.model(*self.answer("record_cancellation", **values))


class WakeUp(NamedTuple):
    """One unpublished wake-up; its message's id in the broker is its own."""

    message_id: UUID
    job_id: UUID
    tenant_id: UUID


class OutboxManager(StatementManager[Any]):
    """The dispatcher's statements."""

    def take(self, *, batch: int, after_tenant: UUID) -> list[WakeUp]:
        """Lock up to `batch` unpublished wake-ups until the transaction ends, in rounds over tenants.

        The first round begins with the tenant after `after_tenant`, in the order of their ids.
        """
        params = {"batch": batch, "after_tenant": after_tenant}
        return [WakeUp(*row) for row in run("take_outbox", params, using=self.db, prepare=False)]

    def waits(self) -> bool:
        """Whether any wake-up is unpublished."""
        ((found,),) = execute("SELECT EXISTS (SELECT FROM outbox WHERE published_at IS NULL)", {}, using=self.db)
        return bool(found)

    def mark_published(self, *, message_ids: list[UUID]) -> list[UUID]:
        """Mark wake-ups the broker has accepted; return those that were not marked before."""
        return [row[0] for row in run("mark_published", {"message_ids": message_ids}, using=self.db, prepare=False)]
