"""Deletes expired data.

The deletion rules are implemented as database functions. Only the retention database role may call them.
"""

import logging

from exports import sql

logger = logging.getLogger(__name__)


def apply_retention() -> dict[str, int]:
    return remove_expired() | prune()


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
