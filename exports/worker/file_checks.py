"""Runs the safety checks on an export file, ignoring findings that a user has already accepted."""

from django.db.models import Exists, OuterRef, QuerySet
from django.utils import timezone

from exports.contracts.contract import ContentTerms
from exports.files.counts import BuildCounts
from exports.files.safety import Check, Finding, run_checks
from exports.files.spool import ExportFile
from exports.models import AuthorizedFile, ExportJob, Hold, ImportStatus
from exports.sql import execute
from exports.states import HoldCause

# An authorized export that has none of these statuses is Completed. See "Planner hints" in exports.sql.
PREVIOUS_COUNTS = """
SELECT counts::text FROM authorized_files
WHERE attempt_id = (SELECT attempt_id FROM export_jobs
                    WHERE destination_id = %(destination_id)s::uuid AND delivery_authorized_at IS NOT NULL
                      AND status || '' NOT IN ('Delivering', 'Failed', 'OutcomeUnknown')
                    ORDER BY delivery_authorized_at DESC LIMIT 1)
  AND counts ? 'selected'
"""
_CONTEXT = f"""
SELECT ({PREVIOUS_COUNTS}),
       ARRAY(SELECT DISTINCT ARRAY[i.status, coalesce(l.name, '')]
             FROM contact_imports i LEFT JOIN lists l ON l.id = i.target_list_id
             WHERE i.tenant_id = %(tenant_id)s::uuid AND i.holds_exports
               AND (i.target <> 'list' OR l.id = ANY (%(list_ids)s::uuid[])))
"""


def find_unaccepted_findings(job: ExportJob, contract: ContentTerms, file: ExportFile) -> list[Finding]:
    """Run the safety checks on an export's file, and return the problems that no user has accepted yet.

    If any problems are returned, the caller must put the export on hold.
    """
    list_ids = [each.id for each in file.counts.lists]
    ((last, imports),) = execute(
        _CONTEXT, {"destination_id": job.destination_id, "tenant_id": job.tenant_id, "list_ids": list_ids}
    )
    previous_size = BuildCounts.model_validate_json(last).contract_size if last else None
    findings = list(run_checks(contract, file.counts, rows=file.rows, previous_size=previous_size, now=timezone.now()))
    findings += dict.fromkeys(
        Finding(check=Check.IMPORT_FAILED if status == ImportStatus.FAILED else Check.IMPORT_WAITING, field=list_name)
        for status, list_name in imports
    )
    released = _load_accepted_findings(job) if findings else []
    return [finding for finding in findings if not any(earlier.covers(finding) for earlier in released)]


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
    return [Finding.model_validate(finding) for hold in holds for finding in hold.findings]
