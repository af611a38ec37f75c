"""Creates a replacement for an export that failed or has an unknown outcome.

A replacement is a new export that reuses the original export's delivery key (invariant I8). It must be
approved by an identified user. The original export never changes. The SQL statement that inserts the
replacement also locks the original export's row and checks its status.

If the partner might already have the original file, the approver must answer questions about the risk
of a duplicate delivery. The answers are saved together with the reason for the replacement.
"""

import logging
import time
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from uuid import UUID

from django.db import IntegrityError
from psycopg.errors import UniqueViolation
from structlog.contextvars import get_contextvars

from exports.access import APPROVERS
from exports.actions.create_export import Created, IdReused, Repeated, ResultUnknown, get_cancellation_window
from exports.actions.repeats import RepeatCheck, write_unless_repeated
from exports.contracts.versions import read_contract
from exports.database.lost_response import write_or_reread
from exports.models import CreationRequest, ExportJob, OverwriteAgreement
from exports.queries.replacements import find_proven_unsent
from exports.queue.replacements import find_contract_conflict, list_sent_contracts
from exports.states import FailureReason, Status, WriteResult
from exports.support.failpoints import failpoint

logger = logging.getLogger(__name__)

RETRY_TIMEOUT_SECONDS = 5.0
"""How long to keep retrying after a transient database error, such as a lock timeout on the original export."""
ONE_REPLACEMENT_CONSTRAINT = "uq_export_jobs_one_replacement"
APPROVER_REQUIRED = (
    f"Replacing an export that may have arrived, or overwriting a file, requires the role “{APPROVERS}”."
)


@dataclass(frozen=True, slots=True)
class YesNoAnswer:
    """A user's answer to one of the yes-or-no questions on the form for replacing an export.

    `source` says where the information comes from. The console leaves it empty unless the records give the answer.
    """

    yes: bool
    source: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Answers:
    """A user's answers about the risk that a replacement export will cause a duplicate delivery.

    If `list_objections()` finds a risk, the user must also give a justification in `why_nevertheless`.
    """

    original_may_still_upload: YesNoAnswer
    reconciliation_was_tried: YesNoAnswer
    partner_deduplicates: YesNoAnswer
    why_nevertheless: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplacementRequest:
    """A request to replace an export. `job_id` is the idempotency key, and becomes the replacement's ID."""

    tenant_id: UUID
    replaced_job_id: UUID
    decided_by: str
    reason: str
    answers: Answers | None
    """The approver's answers about the risk of a duplicate delivery.

    They are required unless there is proof that nothing was sent.
    """
    overwrite_agreement_ref: str | None = None
    job_id: UUID | None = None
    from_console: bool = False
    """Whether the request came from the console.

    If true, the replacement export waits for the contract's `console_cancellation_seconds` before it
    starts. Otherwise, it waits for `cancellation_seconds`.
    """
    is_approver: bool
    """Anyone else may replace only an export that is proved unsent, and may not overwrite."""
    repeat_check: RepeatCheck | None = None


@dataclass(frozen=True, slots=True)
class NotReplaceable:
    """Returned when the original export cannot be replaced because of its status or failure reason."""

    status: Status
    failure_reason: FailureReason | None


@dataclass(frozen=True, slots=True)
class ReplacementRefused:
    """Returned when the contract or the user's role does not allow a replacement. `reason` is shown to the user."""

    reason: str


@dataclass(frozen=True, slots=True)
class ReplacementExists:
    """Returned when an export cannot be replaced because it already has a replacement.

    A new replacement is refused in three cases:

    - The existing replacement is in progress.
    - The existing replacement was delivered, or its outcome is unknown.
    - The existing replacement failed because the original export's file was already on the partner's server.
    """

    job_id: UUID | None


@dataclass(frozen=True, slots=True)
class JustificationRequired:
    """Returned when a replacement could cause a duplicate delivery and the approver gave no justification."""

    objections: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class AgreementNotFound:
    """Returned when a replacement cites an overwrite agreement that its partner does not have.

    An agreement is the partner's recorded consent to overwriting files.
    """


@dataclass(frozen=True, slots=True)
class OriginalNotFound:
    """Returned when the export to be replaced does not exist in this tenant."""


ReplacementResult = (
    Created
    | Repeated
    | IdReused
    | NotReplaceable
    | ReplacementRefused
    | ReplacementExists
    | JustificationRequired
    | AgreementNotFound
    | OriginalNotFound
    | ResultUnknown
)


def create_replacement(request: ReplacementRequest) -> ReplacementResult:
    """Create a new export to replace one that failed or whose outcome is unknown.

    A replacement always refers to the original export. For example, if B replaced A, a request to
    replace B creates another replacement for A.

    The caller must check that `request.decided_by` may replace exports in the export's tenant.

    Raises:
        RepeatError: See `write_unless_repeated()`.
    """
    original = find_original(request.tenant_id, request.replaced_job_id)
    if original is None:
        return OriginalNotFound()

    planned = _PlannedReplacement(request, original, request.job_id or uuid.uuid4())
    if replay := planned.find_replay():
        return replay

    result = planned.validate()
    if result is None:
        unknown: ReplacementResult = ResultUnknown(planned.job_id)
        deadline = time.monotonic() + RETRY_TIMEOUT_SECONDS
        result = write_or_reread(planned.write, planned.reread, unknown=unknown, deadline=deadline)
    if isinstance(result, Created | Repeated | IdReused | ResultUnknown):
        return result
    # An earlier try of this request may have committed meanwhile. A refusal would then be false.
    return planned.find_replay() or result


def is_recorded(job_id: UUID, original: ExportJob, decided_by: str) -> bool:
    """Return whether this user has already replaced `original` with the idempotency key `job_id`."""
    requests = CreationRequest.objects.filter(tenant_id=original.tenant_id, replaces_job_id=original.id)
    return requests.filter(job_id=job_id, requested_by=decided_by).exists()


def find_original(tenant_id: UUID, job_id: UUID) -> ExportJob | None:
    """Return the original export for `job_id`.

    If `job_id` is the ID of a replacement, return the export that was replaced. Otherwise, return the export with
    that ID. Return None if the tenant has no such export.
    """
    jobs = ExportJob.objects.filter(tenant_id=tenant_id)
    job: ExportJob | None = jobs.filter(id=job_id).first()
    if job is None or job.replaces_job_id is None:
        return job
    original: ExportJob = jobs.get(id=job.replaces_job_id)
    return original


def find_refusal(job: ExportJob, *, overwrites: bool = False) -> str:
    """Return why the partner or its active contract does not allow this export to be replaced, or an empty string."""
    return find_refusals([job], overwrites=overwrites)[job.id]


def find_refusals(jobs: Sequence[ExportJob], *, overwrites: bool = False) -> dict[UUID, str]:
    """Return the result of `find_refusal()` for each export, in two queries."""
    requests = CreationRequest.objects.filter(job_id__in=[job.id for job in jobs])
    values = dict(requests.values_list("job_id", "column_values"))
    sent_under = list_sent_contracts({job.original_id for job in jobs})

    refusals = {}
    for job in jobs:
        column_values = values.get(job.id, {})
        contract_ids = sent_under[job.original_id]
        refusals[job.id] = _explain_refusal(job, column_values, contract_ids, overwrites=overwrites)
    return refusals


def _explain_refusal(job: ExportJob, values: Mapping[str, str], sent_under: list[UUID], *, overwrites: bool) -> str:
    if job.destination.archived_at:
        return "The partner is archived, so nothing can be sent to it."
    if job.destination.traits.stores_files:
        return "A download cannot be replaced. Start a new export."
    contract = read_contract(job.destination.active_contract_id)
    if contract is None:
        return ""
    if conflict := contract.find_value_conflict(values):
        return f"{conflict} Start a new export."
    return find_contract_conflict(contract, sent_under, overwrites=overwrites)


def list_objections(original: ExportJob, answers: Answers) -> tuple[str, ...]:
    """Return a sentence for each reason why a replacement could be a duplicate."""
    objections = []
    if answers.original_may_still_upload.yes:
        objections.append("The first file may still be on its way.")
    if original.status == Status.OUTCOME_UNKNOWN:
        objections.append("The outcome of the original is not reconciled.")
    if not answers.reconciliation_was_tried.yes:
        objections.append("The partner was not asked whether it arrived.")
    if not answers.partner_deduplicates.yes:
        objections.append("The partner is not known to ignore duplicates.")
    return tuple(objections)


@dataclass(frozen=True, slots=True)
class _PlannedReplacement:
    request: ReplacementRequest
    original: ExportJob
    job_id: UUID

    def find_replay(self) -> ReplacementResult | None:
        """Check whether the requested export ID is already in use.

        Returns:
            `Repeated` if this request repeats an earlier one, `IdReused` if the ID belongs to a different request,
            or None if the ID is unused. A repeated request is not validated again.
        """
        if self.request.job_id is None or not ExportJob.objects.filter(id=self.job_id).exists():
            return None
        return self._check_replay()

    def validate(self) -> ReplacementResult | None:
        """Return why the request is refused, or None. The INSERT itself checks the original's status."""
        ref = self.request.overwrite_agreement_ref
        if reason := find_refusal(self.original, overwrites=ref is not None):
            return ReplacementRefused(reason)

        is_unsent = self.original.id in find_proven_unsent([self.original.id])
        if not self.request.is_approver and (ref is not None or not is_unsent):
            return ReplacementRefused(APPROVER_REQUIRED)

        answers = self.request.answers
        if answers is None:
            if not is_unsent:
                return JustificationRequired(("The records do not prove that nothing was sent.",))
        elif (objections := list_objections(self.original, answers)) and not answers.why_nevertheless.strip():
            return JustificationRequired(objections)

        agreements = OverwriteAgreement.objects.filter(
            ref=ref, tenant_id=self.original.tenant_id, destination_id=self.original.destination_id
        )
        if ref is not None and not agreements.exists():
            return AgreementNotFound()
        return None

    def write(self) -> ReplacementResult:
        try:
            failpoint("replace.before")
            is_created = write_unless_repeated(self._insert, self.job_id, self.request.repeat_check)
            failpoint("replace.after")
        except IntegrityError as error:
            return self._handle_conflict(error)
        if not is_created:
            return self._not_replaceable()
        ids = {"job_id": str(self.job_id), "tenant_id": str(self.original.tenant_id)}
        logger.info("replacement_created", extra=ids | {"replaces": str(self.original.id)})
        return Created(ExportJob.objects.get(id=self.job_id))

    def _insert(self) -> bool:
        answers = self.request.answers
        written = ExportJob.objects.create_replacement(
            job_id=self.job_id,
            tenant_id=self.original.tenant_id,
            original_job_id=self.original.id,
            created_by=self.request.decided_by,
            replacement_reason=_format_reason(self.request),
            overwrite_agreement_ref=self.request.overwrite_agreement_ref,
            partner_deduplicates=answers is not None and answers.partner_deduplicates.yes,
            window_seconds=get_cancellation_window(self.original.destination, from_console=self.request.from_console),
            web_request_id=get_contextvars().get("request_id"),
        )
        return written is WriteResult.APPLIED

    def reread(self) -> ReplacementResult:
        """Check whether the replacement export was created, after the response to the INSERT was lost."""
        if ExportJob.objects.filter(id=self.job_id).exists():
            return self._check_replay()
        return ResultUnknown(self.job_id)

    def _handle_conflict(self, error: IntegrityError) -> ReplacementResult:
        if not isinstance(error.__cause__, UniqueViolation):
            raise error
        if error.__cause__.diag.constraint_name != ONE_REPLACEMENT_CONSTRAINT:
            return self._check_replay()
        return ReplacementExists(self._find_existing_replacement())

    def _find_existing_replacement(self) -> UUID | None:
        others = ExportJob.objects.filter(tenant_id=self.original.tenant_id, replaces_job_id=self.original.id)
        for job in others:
            if job.prevents_replacement:
                return job.id
        return None  # It has ended since the conflict.

    def _not_replaceable(self) -> ReplacementResult:
        current = ExportJob.objects.get(id=self.original.id)
        return NotReplaceable(
            Status(current.status),
            FailureReason(current.failure_reason) if current.failure_reason is not None else None,
        )

    def _check_replay(self) -> ReplacementResult:
        """Handle a request that uses the `job_id` of an existing export.

        Return `Repeated` if the request is a retry of the one that created the export, or `IdReused` if not.
        """
        if not is_recorded(self.job_id, self.original, self.request.decided_by):
            return IdReused()
        return Repeated(ExportJob.objects.get(id=self.job_id))


def _format_reason(request: ReplacementRequest) -> str:
    """Format the reason for a replacement, followed by the approver's answers.

    Each answer is a sentence on its own line, with the cited source, if any.
    """
    answers = request.answers
    if answers is None:
        return f"{request.reason.strip()}\nThe records prove that nothing was delivered."
    lines = [
        _format_answer(
            answers.original_may_still_upload,
            yes="The first file may still be on its way",
            no="The first file is no longer on its way",
        ),
        _format_answer(
            answers.reconciliation_was_tried,
            yes="The partner was asked whether the file arrived",
            no="The partner was not asked whether the file arrived",
        ),
        _format_answer(
            answers.partner_deduplicates,
            yes="The partner would process only one of two copies",
            no="The partner is not known to ignore duplicates",
        ),
    ]
    justification = answers.why_nevertheless.strip()
    if justification and justification != request.reason.strip():
        lines.append(f"The risk is accepted: {justification}")
    return "\n".join([request.reason.strip(), *lines])


def _format_answer(answer: YesNoAnswer, *, yes: str, no: str) -> str:
    sentence = yes if answer.yes else no
    if answer.source:
        return f"{sentence}: {answer.source}"
    return f"{sentence}."
