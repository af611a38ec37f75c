"""Model managers that run the export protocol's SQL statements, with one method per file in exports/sql.

The header of each .sql file documents the statement's precondition (the "guard") and the locks that
the statement takes. If a method returns a `WriteResult`, the result indicates whether the precondition
was met. Database errors are not caught.

The manager classes take the model as a type parameter, so that this module does not have to import
the models.
"""

import json
from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from django.db import models
from psycopg.types.json import Jsonb

from exports.choices import HoldCause
from exports.sql import STATEMENTS, Row, execute
from exports.states import Authorization, Claim, FailureReason, PublishingResult, Status, WriteResult


class StatementManager[Model: models.Model](models.Manager[Model]):
    def _execute(self, name: str, /, *, prepare: bool = True, **params: object) -> list[Row]:
        return execute(STATEMENTS[name].text, params, prepare=prepare, using=self.db)

    def _write(self, name: str, /, **params: object) -> WriteResult:
        """Run the SQL statement `name`. Return `APPLIED` if it returns a row, and `REFUSED` otherwise."""
        return WriteResult.APPLIED if self._execute(name, prepare=True, **params) else WriteResult.REFUSED


class ExportJobManager[Model: models.Model](StatementManager[Model]):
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
        name: str = "",
        column_values: Mapping[str, str] | None = None,
        counted_rows: int | None = None,
        window_seconds: int = 0,
        web_request_id: str | None = None,
    ) -> WriteResult:
        """Create an export, together with its delivery key, its creation request and its first outbox message.

        The export waits for `window_seconds`, which leaves time to cancel it. It never starts earlier than
        `not_before`.

        Raises:
            IntegrityError: The ID or the delivery key is already in use.
        """
        return self._write(
            "create_export",
            job_id=job_id,
            tenant_id=tenant_id,
            destination_id=destination_id,
            delivery_key=delivery_key,
            created_by=created_by,
            selection_id=selection_id,
            not_before=not_before,
            name=name,
            column_values=Jsonb(column_values or {}),
            counted_rows=counted_rows,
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
        partner_deduplicates: bool = False,
        window_seconds: int = 0,
        web_request_id: str | None = None,
    ) -> WriteResult:
        """Create a replacement export, or return `REFUSED` if the original cannot be replaced.

        The replacement waits for `window_seconds` before starting, which leaves time to cancel it.

        Raises:
            IntegrityError: The ID is in use, or another replacement exists (uq_export_jobs_one_replacement).
        """
        return self._write(
            "create_replacement",
            job_id=job_id,
            tenant_id=tenant_id,
            original_job_id=original_job_id,
            created_by=created_by,
            replacement_reason=replacement_reason,
            overwrite_agreement_ref=overwrite_agreement_ref,
            partner_deduplicates=partner_deduplicates,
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
        window_seconds: int = 0,
    ) -> int | None:
        """Move a queued export to another destination, where it waits for at least `window_seconds`.

        Return the export's new version number, or None if the export was not moved.
        """
        rows = self._execute(
            "change_terms",
            tenant_id=tenant_id,
            job_id=job_id,
            destination_id=destination_id,
            expected_version=expected_version,
            changed_by=changed_by,
            reason=reason,
            window_seconds=window_seconds,
        )
        if not rows:
            return None
        [(new_version,)] = rows
        return int(new_version)

    def lock_for_cancellation(self, *, tenant_id: UUID, job_id: UUID) -> Model | None:
        """Lock and return an export, or return None if the tenant has no such export. Requires a transaction."""
        rows = self._execute("lock_for_cancellation", tenant_id=tenant_id, job_id=job_id)
        return self.model(*rows[0]) if rows else None

    def cancel_queued(self, *, tenant_id: UUID, job_id: UUID, request_id: UUID) -> WriteResult:
        """Cancel a queued export.

        The caller must have locked the export's row, and must record a cancellation request in the same transaction.
        """
        return self._write("cancel_queued", tenant_id=tenant_id, job_id=job_id, request_id=request_id)

    def request_stop(self, *, tenant_id: UUID, job_id: UUID, request_id: UUID) -> WriteResult:
        """Record a request to stop a running export. Only the first such request is recorded.

        The caller must have locked the export's row.
        """
        return self._write("request_stop", tenant_id=tenant_id, job_id=job_id, request_id=request_id)

    def reject(self, *, job_id: UUID, checked_version: int, reasons: Sequence[str]) -> WriteResult:
        """Mark a queued export as `Rejected`, and record the reasons.

        The export is rejected only if its version still equals `checked_version`.
        """
        return self._write("reject", job_id=job_id, checked_version=checked_version, reasons=json.dumps(list(reasons)))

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
        """Start a new attempt on a queued export.

        Args:
            checked_version: The export's version at the time of the policy check. The claim succeeds only
                if the version has not changed.
            attempt_id: The new attempt's ID, which is the fencing token for the attempt's later writes.
            contract_id: The contract version that applies to the whole attempt.
            lease_seconds: The duration of the initial lease.
            max_running: The destination's concurrency limit.
        """
        [(result,)] = self._execute(
            "claim",
            job_id=job_id,
            checked_version=checked_version,
            attempt_id=attempt_id,
            worker_id=worker_id,
            contract_id=contract_id,
            lease_seconds=lease_seconds,
            destination_id=destination_id,
            max_running=max_running,
        )
        return Claim(result)

    def renew_lease(self, *, job_id: UUID, attempt_id: UUID, lease_seconds: float) -> WriteResult:
        """Extend an attempt's lease. Return `REFUSED` if the attempt no longer owns the export (invariant I3)."""
        return self._write("renew_lease", job_id=job_id, attempt_id=attempt_id, lease_seconds=lease_seconds)

    def return_lease(self, *, job_id: UUID, attempt_id: UUID) -> WriteResult:
        """Release the lease of a running attempt, so that the recovery job requeues the export.

        An attempt that ends this way does not count toward the attempt limit.
        """
        return self._write("return_lease", job_id=job_id, attempt_id=attempt_id)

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
        """Authorize the upload of the file that an attempt has built.

        Once the upload is authorized, the export can no longer be stopped (invariant I4).

        Args:
            final_name: The file's name on the partner's server.
            parts: The number (`ExportedContacts.part`) of each bitmap segment in `members`.
            members: The concatenated bitmap segments. They record which contacts the file contains.
            counts: The file's `BuildCounts`, as JSON.
            revision: The revision of the contact store from which the file was built.
        """
        [(result,)] = self._execute(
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
        return Authorization(result)

    def finish_stopped(self, *, job_id: UUID, attempt_id: UUID, worker_id: str, stop_point: str) -> WriteResult:
        """Mark a running export as `Stopped`. Requires a recorded stop request."""
        return self._write(
            "finish_stopped", job_id=job_id, attempt_id=attempt_id, worker_id=worker_id, stop_point=stop_point
        )

    def finish_failed(
        self,
        *,
        job_id: UUID,
        attempt_id: UUID,
        worker_id: str,
        reason: FailureReason,
        detail: str | None,
        explanation: str | None = None,
    ) -> WriteResult:
        """Mark a running export as `Failed`. The export's delivery must not have been authorized yet."""
        return self._write(
            "finish_failed",
            job_id=job_id,
            attempt_id=attempt_id,
            worker_id=worker_id,
            failure_reason=reason.value,
            detail=detail,
            explanation=explanation,
        )

    def finish_delivery(
        self,
        *,
        job_id: UUID,
        attempt_id: UUID,
        worker_id: str,
        outcome: Status,
        reason: FailureReason | None,
        explanation: str,
        evidence: str | None = None,
    ) -> WriteResult:
        """Record the outcome of a delivery: `Completed`, `OutcomeUnknown`, or `Failed` with a `reason`.

        If `evidence` is given, it is added to the attempt's delivery evidence in the same transaction.
        """
        return self._write(
            "finish_delivery",
            job_id=job_id,
            attempt_id=attempt_id,
            worker_id=worker_id,
            outcome=outcome.value,
            failure_reason=reason.value if reason else None,
            explanation=explanation,
            evidence=evidence,
        )

    def sweep(self, *, sweep_after_seconds: float, batch: int) -> list[UUID]:
        """Create new wake-up messages for exports that have been queued too long, and return the exports' IDs.

        An export qualifies if it is not on hold and its last wake-up message is older than `sweep_after_seconds`.
        At most `batch` exports are handled.
        """
        rows = self._execute("sweep", prepare=False, sweep_after_seconds=sweep_after_seconds, batch=batch)
        return [job_id for (job_id,) in rows]

    def wake_waiting(
        self, *, destination_id: UUID, batch: int, woken_before: datetime | None, job_id: UUID | None
    ) -> list[UUID]:
        """Create wake-up messages for up to `batch` queued exports of one partner, and return the export IDs.

        Call this when a hold ends, or when the partner drops below its concurrency limit. The exports that
        have gone longest without a wake-up message come first.

        Args:
            woken_before: If given, skip exports that got a wake-up message at or after this time.
            job_id: If given, create a message only for this export.
        """
        rows = self._execute(
            "wake_waiting",
            prepare=False,
            destination_id=destination_id,
            batch=batch,
            woken_before=woken_before or "infinity",
            job_id=job_id,
        )
        return [woken_id for (woken_id,) in rows]

    def originals_and_replacements(self, original_ids: Collection[UUID]) -> models.QuerySet[Model]:
        """Return the given original exports and their replacements, which share their delivery keys."""
        return self.filter(models.Q(id__in=original_ids) | models.Q(replaces_job_id__in=original_ids))

    def authorized_for_keys(self, original_ids: Collection[UUID]) -> models.QuerySet[Model]:
        """Return the given original exports and their replacements, omitting any never authorized for delivery."""
        return self.originals_and_replacements(original_ids).filter(delivery_authorized_at__isnull=False)


class AttemptEventManager[Model: models.Model](StatementManager[Model]):
    """The model manager that stores evidence about deliveries. Adding evidence never changes an export's status."""

    def append_evidence(self, *, job_id: UUID, attempt_id: UUID, observed_by: str, detail: str) -> WriteResult:
        """Append delivery evidence to an attempt.

        Return `REFUSED` if `attempt_id` does not identify one of the export's attempts (invariant I6).
        """
        return self._write(
            "append_evidence", job_id=job_id, attempt_id=attempt_id, observed_by=observed_by, detail=detail
        )

    def record_publishing(
        self,
        *,
        job_id: UUID,
        attempt_id: UUID,
        observed_by: str,
        detail: str,
        deadline_seconds: float,
        sends_contacts: bool,
    ) -> PublishingResult:
        """Record that an export attempt is about to publish its files.

        If an interrupted attempt has no such record, the recovery job concludes that no files reached the
        partner.

        Nothing is recorded if the delivery was authorized more than `deadline_seconds` ago, or if
        `sends_contacts` is true and a privacy request now excludes one of the file's contacts. `detail` is an
        encoded `AboutToPublish` object.
        """
        [(result,)] = self._execute(
            "record_publishing",
            job_id=job_id,
            attempt_id=attempt_id,
            observed_by=observed_by,
            detail=detail,
            deadline_seconds=deadline_seconds,
            sends_contacts=sends_contacts,
        )
        return PublishingResult(result)


class CancellationRequestManager[Model: models.Model](StatementManager[Model]):
    def record(
        self,
        *,
        tenant_id: UUID,
        request_id: UUID,
        job_id: UUID,
        requested_by: str,
        reason: str | None,
        outcome: str,
        found_status: str,
        found_attempt_id: UUID | None,
        found_attempt_count: int,
        found_delivery_authorized_at: datetime | None,
    ) -> Model:
        """Record a cancellation request and its outcome.

        The record includes the state that the export was in when the request was made.

        Raises:
            IntegrityError: The tenant already has a request with this ID.
        """
        [row] = self._execute(
            "record_cancellation",
            tenant_id=tenant_id,
            request_id=request_id,
            job_id=job_id,
            requested_by=requested_by,
            reason=reason,
            outcome=outcome,
            found_status=found_status,
            found_attempt_id=found_attempt_id,
            found_attempt_count=found_attempt_count,
            found_delivery_authorized_at=found_delivery_authorized_at,
        )
        return self.model(*row)


class HoldManager[Model: models.Model](StatementManager[Model]):
    def open_hold(
        self,
        *,
        destination_id: UUID,
        cause: HoldCause,
        reason: str,
        created_by: str,
        for_seconds: float | None,
        has_new_identity: bool,
        is_outage: bool,
    ) -> WriteResult:
        """Put a destination's exports on hold.

        A new hold expires after `for_seconds` seconds, or never if `for_seconds` is None. If the destination
        already has an open hold with the same cause, that hold is extended and no new hold is created.
        """
        return self._write(
            "open_hold",
            destination_id=destination_id,
            cause=cause.value,
            reason=reason,
            created_by=created_by,
            for_seconds=for_seconds,
            has_new_identity=has_new_identity,
            is_outage=is_outage,
        )


class WakeUp(NamedTuple):
    """A wake-up message in the outbox that has not yet been published.

    The message keeps its `message_id` when it is published to the broker.
    """

    message_id: UUID
    job_id: UUID
    tenant_id: UUID
    destination_id: UUID


class OutboxManager[Model: models.Model](StatementManager[Model]):
    def take(self, *, batch: int, after_tenant: UUID, after_destinations: Mapping[UUID, UUID]) -> list[WakeUp]:
        """Return up to `batch` unpublished outbox messages, and lock them until the transaction ends.

        Messages are taken from each tenant in turn, in order of tenant ID, starting after `after_tenant`. A tenant's
        partners take turns in the same way, starting after the one that `after_destinations` has for the tenant.
        """
        rows = self._execute(
            "take_outbox",
            batch=batch,
            after_tenant=after_tenant,
            after_destinations=Jsonb({str(tenant): str(partner) for tenant, partner in after_destinations.items()}),
        )
        return [WakeUp(*row) for row in rows]

    def has_unpublished(self) -> bool:
        [(exists,)] = execute("SELECT EXISTS (SELECT FROM outbox WHERE published_at IS NULL)", using=self.db)
        return bool(exists)

    def mark_published(self, *, message_ids: list[UUID]) -> list[UUID]:
        rows = self._execute("mark_published", prepare=False, message_ids=message_ids)
        return [message_id for (message_id,) in rows]
