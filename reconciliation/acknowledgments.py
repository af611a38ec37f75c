"""Completes an export whose outcome was unknown, once the partner has acknowledged it (invariant I6)."""

from exports.delivery.evidence import Acknowledged
from exports.delivery.proof_rules import Conclusion, Evaluator, evaluate
from exports.models import ExportJob
from exports.queries.delivery_case import load_case
from exports.queries.responses import COLLECTOR
from exports.support.failpoints import failpoint
from reconciliation.managers import outcomes


def complete_if_proved(job: ExportJob) -> None:
    """Change an export from `OutcomeUnknown` to `Completed` if the evidence proves delivery.

    Do nothing unless the export's contract enables `acknowledgment_completes`.
    """
    case = load_case(job)
    if case is None:
        return
    verdict = evaluate(case, Evaluator.ACKNOWLEDGER)
    if verdict.conclusion is not Conclusion.COMPLETED:
        return
    names = [record.name for record in case.evidence if isinstance(record, Acknowledged) and record.accepted]
    failpoint("acknowledgment.complete.before")
    outcomes.complete_acknowledged(
        tenant_id=job.tenant_id,
        job_id=job.id,
        attempt_id=job.get_attempt_id(),
        evidence_count=len(case.evidence),
        reconciled_by=COLLECTOR,
        evidence_ref=f"acknowledgment {names[0]}" if names else "the content of the delivered file",
        reason=verdict.reason,
    )
    failpoint("acknowledgment.complete.after")
