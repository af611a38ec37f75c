"""Looks at partners for files whose attempt ended without an outcome, and appends what is there as evidence.

Control files that the partner misses are delivered before.

Each destination has a thread of its own, so that a partner that hangs delays nobody. A look that takes longer than a
recovery run serves the next one.
"""

import logging
import threading
import time
from functools import partial
from typing import Any
from uuid import UUID

from django.db import DatabaseError, InterfaceError, connection

from exports.contracts.delivery import ExistenceCheck
from exports.delivery.connections import open_session
from exports.delivery.verdicts.evidence import AboutToPublish, Evidence, Found, LaterCheck, Published, encode
from exports.delivery.verdicts.facts import Case
from exports.failpoints import failpoint
from exports.models import ExportAttemptEvent
from exports.queries.delivery_case import load_case
from exports.sftp.connection import ConnectError
from exports.states import Status
from reconciliation.control_files import are_control_files_missing, deliver_missing_files

logger = logging.getLogger(__name__)

WAIT_SECONDS = 10.0
"""How long a run waits for its looks: far below a lease, far above what a partner needs to answer."""
MOST_THREADS = 50
"""Destinations looked at at once. After an outage of everything the next runs look at the others."""

_threads: dict[UUID, threading.Thread] = {}
"""The latest check of each destination, guarded by `_threads_lock`."""
_threads_lock = threading.Lock()


def can_check_files(case: Case) -> bool:
    """Whether the contract lets us look at the delivery's files at all."""
    return case.contract.existence_check is not ExistenceCheck.NOT_ALLOWED or case.contract.may_read


def check_remote_files(jobs: list[Any], observed_by: str) -> None:
    """Look for the files of these jobs' attempts; return when all looks are done or WAIT_SECONDS are over."""
    by_destination: dict[UUID, list[Any]] = {}
    for job in jobs:
        by_destination.setdefault(job.destination_id, []).append(job)
    threads = []
    with _threads_lock:
        for destination_id in [key for key, thread in _threads.items() if not thread.is_alive()]:
            del _threads[destination_id]
        for destination_id, destination_jobs in by_destination.items():
            if destination_id not in _threads and len(_threads) < MOST_THREADS:
                thread = threading.Thread(target=_look_at_partner, args=(destination_jobs, observed_by), daemon=True)
                thread.start()
                _threads[destination_id] = thread
                threads.append(thread)
    stop_at = time.monotonic() + WAIT_SECONDS
    for thread in threads:
        thread.join(max(0.0, stop_at - time.monotonic()))


def _look_at_partner(jobs: list[Any], observed_by: str) -> None:
    """Look for each attempt's files; what gets no answer is asked again by the next run."""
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
                session.set_deadline(contract.deadline_seconds)  # it may have to read large files
            is_asked = job.status == Status.OUTCOME_UNKNOWN and are_control_files_missing(case)
            announce = partial(_announce, job, observed_by=observed_by)
            if is_asked and (published := tuple(deliver_missing_files(session, case, job.attempt_id, announce))):
                _append(job, Published(files=published), observed_by)
            failpoint("recover.stat.before")
            files = {file.name: session.inspect(file.name) for file in case.files}
            failpoint("recover.stat.after")
            if any(seen.found is Found.NO_RESPONSE for seen in files.values()):
                return
            _append(job, LaterCheck(files=files), observed_by)
    except (ConnectError, DatabaseError, InterfaceError) as error:
        facts = {"destination_id": str(jobs[0].destination_id), "error": type(error).__name__, "words": str(error)}
        logger.warning("remote_file_check_failed", extra=facts)
    except Exception:
        logger.exception("remote_file_check_failed", extra={"destination_id": str(jobs[0].destination_id)})
    finally:
        if session is not None:
            session.close()
        connection.close()


def _announce(job: Any, record: AboutToPublish, observed_by: str) -> bool:
    """Record a temporary file, then check for a fence: an export that begins fencing later will remove the file."""
    _append(job, record, observed_by)
    case = load_case(job)
    return case is not None and not case.is_fenced


def _append(job: Any, record: Evidence, observed_by: str) -> None:
    failpoint("recover.evidence.before")
    ExportAttemptEvent.objects.append_evidence(
        job_id=job.id, attempt_id=job.attempt_id, observed_by=observed_by, detail=encode(record)
    )
    failpoint("recover.evidence.after")
