"""Removes contact data that attempts have left in the spool: a killed worker leaves its file, a broken disk too.

Each host cleans its own spool. A file goes once its attempt is over and nobody has written to it for a while; nothing
but files named by an attempt is touched, and no link is followed.
"""

import logging
import os
import time
from collections.abc import Iterable
from contextlib import suppress
from dataclasses import asdict, dataclass
from itertools import islice
from typing import Final
from uuid import UUID

from django.db import DatabaseError, InterfaceError

from exports import metrics
from exports.conf import get_settings
from exports.files.spool import open_spool, parse_file_name, remove_file
from exports.models import ExportJob
from exports.queue.heartbeats import delete_old_heartbeats
from exports.states import Status
from exports.worker.progress import forget_old

logger = logging.getLogger(__name__)

AGE_IN_LEASES: Final = 2
"""An attempt that lost its job notices within one lease, and may by then have begun to open its file for upload."""
MOST_REMOVED: Final = 1_000
"""Files that one run removes; what is left is removed by the next ones."""
MOST_ENTRIES: Final = 10_000
"""Entries that one run looks at. A live worker has a file for each attempt; so many are left ones."""


@dataclass(frozen=True, slots=True)
class CleanUp:
    """Files that one run removed, could not remove, and left to attempts that may still need them."""

    removed: int = 0
    failed: int = 0
    kept: int = 0


def run() -> CleanUp:
    """Clean this host's spool, and forget in the database which processes and counts are gone."""
    delete_old_heartbeats()
    forget_old()
    return run_here()


def run_here() -> CleanUp:
    """Clean this host's spool and log what was done; without the database nothing is removed."""
    try:
        done = run_once(MOST_REMOVED)
    except (DatabaseError, InterfaceError) as error:
        logger.warning("spool_not_cleaned", extra={"error": type(error).__name__})
        return CleanUp()
    if done.removed or done.failed:
        logger.info("spool_cleaned", extra=asdict(done))
    return done


def run_once(limit: int) -> CleanUp:
    """Remove up to `limit` files of attempts that are over.

    SpoolError when the directory is not one a worker would write to; database errors pass through.
    """
    removed = failed = kept = 0
    with open_spool() as directory:
        left = _find_old_files(directory)
        live = _find_live_attempts([job_id for job_id, _ in left.values()])
        for name, (job_id, attempt_id) in left.items():
            if attempt_id in live or removed == limit:
                kept += 1
            elif remove_file(name, directory):
                removed += 1
                metrics.removed_files.inc()
                facts = {"job_id": str(job_id), "attempt_id": str(attempt_id)}
                logger.warning("spool_leftover_removed", extra=facts)
            else:
                failed += 1
    return CleanUp(removed, failed, kept)


def _find_old_files(directory: int) -> dict[str, tuple[UUID, UUID]]:
    """Return job and attempt of each file that nobody has written to lately, by its name."""
    written_before = time.time() - AGE_IN_LEASES * get_settings().lease_seconds
    found = {}
    with os.scandir(directory) as entries:
        for entry in islice(entries, MOST_ENTRIES):
            owner = parse_file_name(entry.name)
            with suppress(FileNotFoundError):  # its worker has just removed it
                if owner and entry.is_file(follow_symlinks=False) and entry.stat().st_mtime < written_before:
                    found[entry.name] = owner
    return found


def _find_live_attempts(job_ids: Iterable[UUID]) -> set[UUID | None]:
    """Return the current attempts of those jobs that are under way: they still need their files."""
    under_way = ExportJob.objects.filter(status__in=(Status.RUNNING, Status.DELIVERING))
    return set(under_way.filter(id__in=job_ids).values_list("attempt_id", flat=True))
