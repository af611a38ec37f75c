"""Looks for the files of interrupted attempts, after publishing any control files that the partner lacks."""

from collections.abc import Sequence
from contextlib import closing

from exports.delivery.control_files import are_control_files_missing
from exports.delivery.evidence import Evidence, Found, LaterCheck, encode
from exports.delivery.facts import Case
from exports.delivery.tries import list_tries
from exports.errors import PartnerUnavailableError
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import find_standing_cancellations, load_case
from exports.states import Status
from exports.support.failpoints import failpoint
from exports.transports.remote.server import ServerTransport
from exports.transports.remote.session import RemoteSession


def check_files[Session: RemoteSession](
    transport: ServerTransport[Session], jobs: Sequence[ExportJob], observed_by: str
) -> None:
    with closing(transport.open_session()) as session:
        session.set_deadline(transport.contract.connection.deadline_seconds)  # Reading back a large file takes time.
        for job in jobs:
            case = load_case(job)
            if case is None:
                continue
            if job.status == Status.OUTCOME_UNKNOWN and are_control_files_missing(case):
                if find_standing_cancellations(job).exists():
                    continue  # A check would outdate the partner's report, which counts again if they may use the file.
                _repair(transport, session, job, case, observed_by)

            failpoint("recover.stat.before")
            files = {file.name: session.inspect(file.name) for file in case.files}
            failpoint("recover.stat.after")
            for stat in files.values():
                if stat.found is Found.NO_RESPONSE:
                    raise PartnerUnavailableError(stat.text)
            _append(job, LaterCheck(files=files), observed_by)


def _repair[Session: RemoteSession](
    transport: ServerTransport[Session], session: Session, job: ExportJob, case: Case, observed_by: str
) -> None:
    """Publish the control files that the partner has reported as missing in `case`."""
    known = list(case.evidence)

    def store(record: Evidence) -> None:
        _append(job, record, observed_by)
        known.append(record)

    def record_intent(record: Evidence) -> bool:
        # The record comes first. Whoever starts fencing after the check finds it, and can remove the temporary file.
        store(record)
        return _may_still_publish(job, known)

    for record in transport.publish_missing_files(session, case, job.get_attempt_id(), record_intent):
        store(record)


def _may_still_publish(job: ExportJob, known: Sequence[Evidence]) -> bool:
    """Return False if the attempt has been superseded or cancelled, or if a try has a record that is not `known`.

    Such a record comes from another process, which may have published the file since the partner's report.
    """
    case = load_case(job)
    if case is None or case.is_superseded or find_standing_cancellations(job).exists():
        return False
    return list_tries(case.evidence) == list_tries(known)


def _append(job: ExportJob, record: Evidence, observed_by: str) -> None:
    failpoint("recover.evidence.before")
    ExportAttemptEvent.objects.append_evidence(
        job_id=job.id, attempt_id=job.get_attempt_id(), observed_by=observed_by, detail=encode(record)
    )
    failpoint("recover.evidence.after")
