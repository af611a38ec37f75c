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
from contextlib import closing
from itertools import groupby
from uuid import UUID

from django.db import DatabaseError, InterfaceError

from exports.database.pool import ConnectionPool
from exports.errors import PartnerUnavailableError
from exports.models import ExportJob
from exports.queries.delivery_case import load_contracts
from exports.transports.base import get_transport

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
MAX_CONNECTIONS = 2

_connections = ConnectionPool(MAX_CONNECTIONS)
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
    """
    by_destination: dict[UUID, list[ExportJob]] = {}
    for job in jobs:
        by_destination.setdefault(job.destination_id, []).append(job)
    threads = []
    with _threads_lock:
        finished = [destination_id for destination_id, thread in _threads.items() if not thread.is_alive()]
        for destination_id in finished:
            del _threads[destination_id]
        for destination_id, destination_jobs in by_destination.items():
            if destination_id not in _threads and len(_threads) < MAX_THREADS:
                thread = threading.Thread(
                    target=_check_destination,
                    args=(destination_jobs, observed_by),
                    name="remote-file-check",
                    daemon=True,
                )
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
    try:
        with closing(_connections), _connections.share():
            contracts = load_contracts(jobs)
            for contract, group in groupby(jobs, lambda job: contracts[job.id]):
                if contract is not None:
                    get_transport(contract, jobs[0].destination).check_files(list(group), observed_by)
    except (PartnerUnavailableError, DatabaseError, InterfaceError) as error:
        context = {"destination_id": str(jobs[0].destination_id), "error": type(error).__name__, "detail": str(error)}
        logger.warning("remote_file_check_failed", extra=context)
    except Exception:
        logger.exception("remote_file_check_failed", extra={"destination_id": str(jobs[0].destination_id)})
