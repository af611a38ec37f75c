"""Searches partner servers for the files of interrupted export attempts.

Each search is called a remote file check. Its results are recorded as delivery evidence. If an export's
outcome is unknown and the partner has reported a missing control file, that file is delivered before the search.

The recovery job starts one check per destination. Each check runs in its own thread, so that an
unresponsive server does not delay the other checks. If a check finishes after the job has ended, its
results are used the next time the job runs.
"""

import logging
import threading
import time
from functools import partial
from uuid import UUID

from django.db import DatabaseError, InterfaceError, connection

from exports.delivery.evidence import AboutToPublish, Evidence, Found, LaterCheck, Published, encode
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_case
from exports.states import Status
from exports.support.failpoints import failpoint
from exports.transports.sftp.client.connection import ConnectError
from exports.transports.sftp.connections import open_session
from exports.transports.sftp.control_files import are_control_files_missing, deliver_missing_files

logger = logging.getLogger(__name__)

MAX_WAIT_SECONDS = 10.0
"""How many seconds the recovery job waits for its file checks on partners' servers to finish.

This time is much shorter than an export attempt's lease, and much longer than a server's normal
response time.
"""
MAX_THREADS = 50
"""The maximum number of partner servers that are checked concurrently.

Any remaining servers are checked the next time the recovery job runs.
"""

_threads: dict[UUID, threading.Thread] = {}
"""Maps each destination ID to the latest thread that was started to check the destination's server.

Acquire `_threads_lock` before using this dictionary.
"""
_threads_lock = threading.Lock()


def check_remote_files(jobs: list[ExportJob], observed_by: str) -> None:
    """Look for the files of the given exports on the partners' servers.

    Return after at most MAX_WAIT_SECONDS. Unfinished checks continue in the background.

    Args:
        jobs: Exports whose delivery was authorized.
        observed_by: The actor to record with the evidence.
    """
    by_destination: dict[UUID, list[ExportJob]] = {}
    for job in jobs:
        by_destination.setdefault(job.destination_id, []).append(job)
    threads = []
    with _threads_lock:
        for destination_id in [key for key, thread in _threads.items() if not thread.is_alive()]:
            del _threads[destination_id]
        for destination_id, destination_jobs in by_destination.items():
            if destination_id not in _threads and len(_threads) < MAX_THREADS:
                thread = threading.Thread(target=_check_destination, args=(destination_jobs, observed_by), daemon=True)
                thread.start()
                _threads[destination_id] = thread
                threads.append(thread)
    deadline = time.monotonic() + MAX_WAIT_SECONDS
    for thread in threads:
        thread.join(max(0.0, deadline - time.monotonic()))


def _check_destination(jobs: list[ExportJob], observed_by: str) -> None:
    """Check one partner's server for the files of the given exports.

    If the server stops responding, skip the remaining files. The recovery job checks them on its next run.
    """
    session = contract = None
    try:
        for job in jobs:
            case = load_case(job)
            if case is None:
                continue
            if session is None or contract != case.contract:
                if session is not None:
                    session.close()
                contract = case.contract
                session = open_session(contract)
                session.set_deadline(contract.deadline_seconds)  # Reading back a large file takes time.
            needs_control_files = job.status == Status.OUTCOME_UNKNOWN and are_control_files_missing(case)
            record_intent = partial(_record_intent, job, observed_by=observed_by)
            if needs_control_files and (
                published := tuple(deliver_missing_files(session, case, job.get_attempt_id(), record_intent))
            ):
                _append(job, Published(files=published), observed_by)
            failpoint("recover.stat.before")
            files = {file.name: session.inspect(file.name) for file in case.files}
            failpoint("recover.stat.after")
            if any(stat.found is Found.NO_RESPONSE for stat in files.values()):
                return
            _append(job, LaterCheck(files=files), observed_by)
    except (ConnectError, DatabaseError, InterfaceError) as error:
        context = {"destination_id": str(jobs[0].destination_id), "error": type(error).__name__, "detail": str(error)}
        logger.warning("remote_file_check_failed", extra=context)
    except Exception:
        logger.exception("remote_file_check_failed", extra={"destination_id": str(jobs[0].destination_id)})
    finally:
        if session is not None:
            session.close()
        connection.close()


def _record_intent(job: ExportJob, record: AboutToPublish, observed_by: str) -> bool:
    """Record the intent to publish a file, and return whether publishing is still allowed.

    The record is saved first. The function then checks that no later export has fenced this attempt.
    An export that starts fencing after this check will find the record and can remove the temporary file.
    """
    _append(job, record, observed_by)
    case = load_case(job)
    return case is not None and not case.is_fenced


def _append(job: ExportJob, record: Evidence, observed_by: str) -> None:
    failpoint("recover.evidence.before")
    ExportAttemptEvent.objects.append_evidence(
        job_id=job.id, attempt_id=job.get_attempt_id(), observed_by=observed_by, detail=encode(record)
    )
    failpoint("recover.evidence.after")
