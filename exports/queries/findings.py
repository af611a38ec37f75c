"""Runs the safety checks on a file, and compares their findings with those that a user has already accepted."""

from collections.abc import Sequence
from typing import Final, NamedTuple
from uuid import UUID

from django.db.models import Exists, OuterRef, QuerySet
from django.utils import timezone
from pydantic import TypeAdapter

from exports.actor_names import ActorKind
from exports.choices import HoldCause
from exports.contracts.contract import ContentTerms
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.counts import BuildCounts
from exports.files.national_phones import lacks_default_country
from exports.files.safety import Check, Finding, MeasuredStep, check_step, measure_steps, run_checks
from exports.files.selections import get_conditions
from exports.models import AuthorizedFile, ExportJob, Hold, ImportStatus, Selection
from exports.queries.mailings import Mailing
from exports.sql import execute

ALL_SENT: Final = "There is no file, because everyone was sent recently. The schedule's next run is not affected."

MAX_EARLIER_FILES: Final = 30
"""How many of a partner's earlier files are searched for the last use of a condition."""

# An authorized export that has none of these statuses is Completed. See "Planner hints" in exports.sql.
PREVIOUS_FILES = """
SELECT jsonb_build_array(f.counts, (exports_claimed_contract(j.id, j.attempt_id)).id,
                         (SELECT selection_id FROM creation_requests WHERE job_id = j.id))::text
FROM (SELECT id, attempt_id FROM export_jobs
      WHERE destination_id = %(destination_id)s::uuid AND delivery_authorized_at IS NOT NULL
        AND status || '' NOT IN ('Delivering', 'Failed', 'OutcomeUnknown')
      ORDER BY delivery_authorized_at DESC LIMIT {limit}) j,
     LATERAL (SELECT counts FROM authorized_files WHERE attempt_id = j.attempt_id AND counts ? 'selected' OFFSET 0) f
"""
# An import that held exports when the attempt began still counts: the files behind it may not have been read yet.
_CONTEXT = f"""
SELECT ({PREVIOUS_FILES.format(limit=1)}),
       ARRAY(SELECT DISTINCT ARRAY[i.status, coalesce(l.name, '')]
             FROM contact_imports i LEFT JOIN lists l ON l.id = i.target_list_id
             WHERE i.tenant_id = %(tenant_id)s::uuid AND (i.holds_exports OR i.id = ANY (%(import_ids)s::uuid[]))
               AND (i.target <> 'list' OR l.id = ANY (%(list_ids)s::uuid[])))
"""


class _PreviousFile(NamedTuple):
    """A row of PREVIOUS_FILES."""

    counts: BuildCounts
    contract_id: UUID | None
    selection_id: UUID | None


_FILE: Final = TypeAdapter(_PreviousFile)


def find_unaccepted_findings(
    job: ExportJob,
    contract: ContentTerms,
    counts: BuildCounts,
    selection: Selection | None,
    earlier_import_ids: Sequence[UUID] = (),
) -> list[Finding]:
    """Run the safety checks on an export's file, and return the problems that no user has accepted yet.

    If any problems are returned, the caller must put the export on hold.

    Args:
        job: It may be unsaved.
        earlier_import_ids: The imports that held exports when the attempt began.

    Raises:
        SelectionError: A schedule's export has nobody left to send. On hold, it would send itself days later.
    """
    if counts.is_all_sent and not contract.send_empty and ActorKind.SCHEDULE.matches(job.created_by):
        raise SelectionError(ALL_SENT)
    findings = list_findings(
        job.destination_id, job.tenant_id, contract, counts, selection, earlier_import_ids=earlier_import_ids
    )
    accepted = _load_accepted_findings(job) if findings else []
    unaccepted = [finding for finding in findings if not any(earlier.covers(finding) for earlier in accepted)]
    return [_add_cause(finding, job, selection) for finding in unaccepted]


def list_findings(
    destination_id: UUID,
    tenant_id: UUID,
    contract: ContentTerms,
    counts: BuildCounts,
    selection: Selection | None,
    *,
    earlier_import_ids: Sequence[UUID] = (),
) -> list[Finding]:
    """Run all safety checks on a file with these counts. The file and its export need not exist."""
    parameters = {
        "destination_id": destination_id,
        "tenant_id": tenant_id,
        "list_ids": [used.id for used in counts.lists],
        "import_ids": list(earlier_import_ids),
    }
    [(last_file, imports)] = execute(_CONTEXT, parameters)

    previous_size = None
    if last_file:
        previous_size = _FILE.validate_json(last_file).counts.contract_size
    findings = list(run_checks(contract, counts, rows=counts.rows, previous_size=previous_size, now=timezone.now()))
    if last_file:
        findings += _check_steps(_measure(counts, contract, selection), destination_id, last_file)

    for status, list_name in imports:
        check = Check.IMPORT_FAILED if status == ImportStatus.FAILED else Check.IMPORT_WAITING
        finding = Finding(check=check, field=list_name)
        if finding not in findings:  # Several imports may have failed in the same way.
            findings.append(finding)
    return findings


def _add_cause(finding: Finding, job: ExportJob, selection: Selection | None) -> Finding:
    if finding.check is Check.INVALID_VALUES and lacks_default_country(job.tenant_id, finding.field):
        return finding.model_copy(update={"lacks_default_country": True})
    if finding.check is Check.NO_CONTACTS and Mailing(job.destination, selection, {}).counts_anniversaries:
        return finding.model_copy(update={"counts_anniversaries": True})
    return finding


def _check_steps(steps: dict[object, MeasuredStep], destination_id: UUID, last: str) -> list[Finding]:
    """Compare how many contacts each selection step leaves out with the last file that had the same step.

    `last` is the partner's latest row of PREVIOUS_FILES. Usually it has all the steps, and no other file is read.
    """
    if not steps:
        return []
    earlier = _measure_file(last)
    if steps.keys() - earlier.keys():
        for (text,) in execute(PREVIOUS_FILES.format(limit=MAX_EARLIER_FILES), {"destination_id": destination_id}):
            # The newest file comes first, so a step that is already known keeps its figures.
            earlier = _measure_file(text) | earlier
            if steps.keys() <= earlier.keys():
                break

    findings: list[Finding] = []
    for rule, step in steps.items():
        if rule in earlier:
            findings += check_step(step, earlier[rule])
    return findings


def _measure_file(text: str) -> dict[object, MeasuredStep]:
    """Return the steps of a row of PREVIOUS_FILES."""
    counts, contract_id, selection_id = _FILE.validate_json(text)
    contract = read_contract(contract_id)
    if contract is None:
        return {}
    selection = None
    if selection_id:
        selection = Selection.objects.defer("numbers").filter(id=selection_id).first()
    return _measure(counts, contract, selection)


def _measure(counts: BuildCounts, contract: ContentTerms, selection: Selection | None) -> dict[object, MeasuredStep]:
    """Return the selection steps of a file, keyed by the rule that each applies."""
    try:
        conditions = get_conditions(selection) if selection else ()
    except SelectionError:  # An erasure has changed its conditions.
        return {}
    steps = list(measure_steps(counts, (*contract.filters, *conditions)))
    # If a condition is repeated, only its first step can leave anyone out.
    return {step.rule: step for step in reversed(steps)}


def _load_accepted_findings(job: ExportJob) -> list[Finding]:
    """Return the safety findings that a user has already accepted.

    The result includes all findings accepted for this export at its current `version`. It also includes
    `INVALID_VALUES` findings accepted for earlier authorized exports to the same destination, unless those
    exports had a one-off selection.
    """
    holds = Hold.objects.filter(cause=HoldCause.GUARD, job_id__isnull=False, ended_at__isnull=False)
    own = _parse_findings(holds.filter(job_id=job.id, version=job.version))
    # Ignore exports with a one-off selection, whose share of invalid values is not representative.
    files = AuthorizedFile.objects.filter(job__destination_id=job.destination_id, counts__before_narrowing=None)
    sent = _parse_findings(
        holds.filter(Exists(files.filter(job_id=OuterRef("job_id"), job__version=OuterRef("version"))))
    )
    return own + [finding for finding in sent if finding.check is Check.INVALID_VALUES]


def _parse_findings(holds: QuerySet[Hold]) -> list[Finding]:
    findings: list[Finding] = []
    for hold in holds:
        findings.extend(map(Finding.model_validate, hold.findings))
    return findings
