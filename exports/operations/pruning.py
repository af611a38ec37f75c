"""Deletes expired data. Database functions define the rules, and only the retention role may call them."""

import logging

from django.db import connection

logger = logging.getLogger(__name__)


def apply_retention() -> dict[str, int]:
    """Delete all expired data, and return the number of deleted rows by kind."""
    return remove_expired() | prune()


def remove_expired() -> dict[str, int]:
    """Delete the disclosure lists and evidence whose retention period has ended, and return their numbers."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT * FROM exports_remove_expired()")
        lists, evidence = cursor.fetchone()
    removed = {"lists": lists, "evidence": evidence}
    logger.info("expired_records_removed", extra=removed)
    return removed


def prune() -> dict[str, int]:
    """Delete working data that would otherwise grow forever, and return the number of rows deleted by table."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT table_name, deleted FROM exports_prune()")
        deleted = dict(cursor.fetchall())
    logger.info("tables_pruned", extra=deleted)
    return deleted
