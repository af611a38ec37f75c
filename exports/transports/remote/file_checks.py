"""Looks for the files of interrupted attempts, after publishing any control files that the partner lacks."""

from collections.abc import Sequence
from contextlib import closing
from functools import partial

from exports.delivery.control_files import are_control_files_missing
from exports.delivery.evidence import Evidence, Found, LaterCheck, Published, encode
from exports.errors import PartnerUnavailableError
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import find_standing_cancellations, load_case
from exports.states import Status
from exports.support.failpoints import failpoint
from exports.transports.remote.server import ServerTransport, Session


def check_files(transport: ServerTransport[Session], jobs: Sequence[ExportJob], observed_by: str) -> None:
    with closing(transport.open_session()) as session:
        session.set_deadline(transport.contract.connection.deadline_seconds)  # Reading back a large file takes time.
        for job in jobs:
            case = load_case(job)
            if case is None:
                continue
            if job.status == Status.OUTCOME_UNKNOWN and are_control_files_missing(case):
                if find_standing_cancellations(job).exists():
                    continue  # A check would outdate the partner's report, which counts again if they may use the file.
                record_intent = partial(_record_intent, job, observed_by=observed_by)
                published = tuple(transport.publish_missing_files(session, case, job.get_attempt_id(), record_intent))
                if published:
                    _append(job, Published(files=published), observed_by)

            failpoint("recover.stat.before")
            files = {file.name: session.inspect(file.name) for file in case.files}
            failpoint("recover.stat.after")
            for stat in files.values():
                if stat.found is Found.NO_RESPONSE:
                    raise PartnerUnavailableError(stat.text)
            _append(job, LaterCheck(files=files), observed_by)


def _record_intent(job: ExportJob, record: Evidence, observed_by: str) -> bool:
    """Record the intent to publish a file, and return whether publishing is still allowed.

    The record is saved first. The function then checks that no later export has fenced this attempt, and that nobody
    has cancelled it. An export that starts fencing after this check will find the record and can remove the temporary
    file.
    """
    _append(job, record, observed_by)
    case = load_case(job)
    return case is not None and not case.is_fenced and not find_standing_cancellations(job).exists()


def _append(job: ExportJob, record: Evidence, observed_by: str) -> None:
    failpoint("recover.evidence.before")
    ExportAttemptEvent.objects.append_evidence(
        job_id=job.id, attempt_id=job.get_attempt_id(), observed_by=observed_by, detail=encode(record)
    )
    failpoint("recover.evidence.after")
