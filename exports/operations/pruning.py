"""Deletes expired data.

The deletion rules are implemented as database functions. Only the retention database role may call them.
"""

import logging
import time

from exports import sql
from exports.errors import ExportError

logger = logging.getLogger(__name__)

POLL_SECONDS = 1
MAX_POLLS = 30
"""Retention waits this long for the rewind check of a process that starts at the same time."""


class UncheckedDatabaseError(ExportError):
    """Nothing was deleted, because the database may have been restored. Start the application, which checks that."""


def apply_retention() -> dict[str, int]:
    """Delete expired data, and return the counts. While exports are frozen, leave it to the next run."""
    for _ in range(MAX_POLLS):
        ((obstacle,),) = sql.execute("SELECT exports_retention_obstacle()")
        if obstacle is None:
            return remove_expired() | prune()
        if obstacle == "frozen":
            logger.warning("retention_skipped", extra={"reason": "Exports are frozen."})
            return {}
        time.sleep(POLL_SECONDS)
    raise UncheckedDatabaseError


def remove_expired() -> dict[str, int]:
    """Delete expired delivery evidence and expired lists of exported contacts.

    Return the numbers of deleted rows as `{"evidence": ..., "lists": ...}`.
    """
    ((lists, evidence),) = sql.execute("SELECT * FROM exports_remove_expired()")
    removed = {"lists": lists, "evidence": evidence}
    logger.info("expired_records_removed", extra=removed)
    return removed


def prune() -> dict[str, int]:
    deleted: dict[str, int] = dict(sql.execute("SELECT table_name, deleted FROM exports_prune()"))
    logger.info("tables_pruned", extra=deleted)
    return deleted
