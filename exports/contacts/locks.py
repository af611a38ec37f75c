"""The advisory locks on a tenant's contacts: the field lock, the store lock and the link lock.

Each lock is held until the transaction ends. None of them blocks readers. A transaction that needs several must
take them in that order.

If a lock cannot be acquired within the database role's lock timeout, OperationalError is raised.
"""

import time
from collections.abc import Callable
from typing import Final
from uuid import UUID

from django.db import OperationalError, transaction
from psycopg.errors import LockNotAvailable

from exports.sql import execute, lock_by_name

_STORE: Final = "exports.contacts:{}"
MAX_LOCK_WAIT_SECONDS: Final = 20
"""Ample for an aborted import, which releases its locks after its current batch, normally within two seconds."""
MAX_IMPORT_WAIT_SECONDS: Final = 3_600


def lock_fields(tenant_id: UUID) -> None:
    """Lock the definitions of a tenant's contact fields.

    An import keeps this lock until it ends, so a tenant's imports run one at a time.
    """
    lock_by_name(f"exports.fields:{tenant_id}")


def lock_store(tenant_id: UUID) -> None:
    """Lock a tenant's contacts against other writers. An import holds this lock only while saving its changes."""
    lock_by_name(_STORE.format(tenant_id))


def share_store(tenant_id: UUID) -> None:
    """Keep writers away from a tenant's contacts."""
    _share(_STORE.format(tenant_id))


def try_sharing_store(tenant_id: UUID) -> bool:
    """Like `share_store`, but return False at once if a writer holds the store lock or waits for it."""
    query = "SELECT pg_try_advisory_xact_lock_shared(hashtextextended(%(name)s, 0))"
    ((is_locked,),) = execute(query, {"name": _STORE.format(tenant_id)})
    return bool(is_locked)


def lock_links(tenant_id: UUID) -> None:
    """Lock the links between a tenant's privacy requests and its contacts against other writers."""
    lock_by_name(name_links_lock(tenant_id))


def share_links(tenant_id: UUID) -> None:
    """Wait for the privacy requests that are being recorded, and keep new ones waiting."""
    _share(name_links_lock(tenant_id))


def name_links_lock(tenant_id: UUID) -> str:
    return f"exports.links:{tenant_id}"


def lock_names(tenant_id: UUID) -> None:
    """Let nobody else name one of a tenant's lists or partners. Take this before locking a partner's row."""
    lock_by_name(f"exports.names:{tenant_id}")


def wait_for_lock(
    lock: Callable[[UUID], None], tenant_id: UUID, seconds: float, on_retry: Callable[[], None] = lambda: None
) -> None:
    """Acquire a lock, retrying after each PostgreSQL lock timeout for up to `seconds`.

    Args:
        lock: One of this module's locking functions.
        on_retry: Called after each lock timeout. It can raise to stop waiting.

    Raises:
        OperationalError: The lock was still held after `seconds`.
    """
    deadline = time.monotonic() + seconds
    while True:
        try:
            with transaction.atomic():
                lock(tenant_id)
                return
        except OperationalError as error:
            if not is_lock_timeout(error) or time.monotonic() > deadline:
                raise
        on_retry()


def is_lock_timeout(error: Exception) -> bool:
    return isinstance(error, OperationalError) and isinstance(error.__cause__, LockNotAvailable)


def _share(name: str) -> None:
    execute("SELECT pg_advisory_xact_lock_shared(hashtextextended(%(name)s, 0))", {"name": name})
