"""The lease renewer: one thread and one connection a process renew every attempt it runs (I3).

A renewal that throws is retried and stops nothing; one that changes no row means a takeover has ended the
attempt's ownership, which stops its preparation but never an upload. One row's lock wait may not delay the
others' renewal, so each renewal waits for a lock at most a small part of the interval.
"""

from __future__ import annotations

import logging
import math
import threading
import time
from enum import StrEnum
from typing import TYPE_CHECKING

from django.db import DatabaseError, InterfaceError, close_old_connections, connection
from structlog.contextvars import get_contextvars

from exports import metrics
from exports.conf import get_settings
from exports.models import ExportJob
from exports.states import WriteResult

if TYPE_CHECKING:
    from collections.abc import Callable
    from uuid import UUID

logger = logging.getLogger(__name__)

LOCK_TIMEOUT_MS = 500
"""A cancellation or a takeover holds a row for milliseconds; who holds it longer is tried again soon."""
RETRY_PART = 4
"""A renewal that got no answer is tried again after this part of the interval, well within the lease."""
ON_DEMAND_TRIES = 4
"""How often renewal on demand tries; with its pauses about two seconds, so that cutoff 2 is not kept waiting."""


class RenewalFailure(StrEnum):
    """Why a renewal did not succeed, as it is counted and logged."""

    NO_RESPONSE = "no_response"
    ON_DEMAND = "on_demand"
    """It got no answer either, and cutoff 2 waited for it."""
    LOST = "lost"
    """A takeover had ended the attempt, which still ran."""


for _why in RenewalFailure:
    metrics.renewals_failed.labels(_why)  # from zero: no rate sees the first of a series that begins higher


class HeldLease:
    """One attempt's lease, from the confirmed claim to its last write.

    `current_until` is this process's own judgement, by a monotonic clock read before the renewal was sent:
    the database's expiry is never earlier.
    """

    def __init__(self, job_id: UUID, attempt_id: UUID, lost: Callable[[], None], claimed_at: float) -> None:
        self.job_id = job_id
        self.attempt_id = attempt_id
        self.current_until = claimed_at + get_settings().lease_seconds
        self.due_at = claimed_at + get_settings().renew_seconds
        self._lost = lost
        self._end_expected = False
        self._finished = False
        self._one_at_a_time = threading.Lock()
        # Of the thread whose attempt it is; the renewer's has no context of its own.
        self.ids = {"job_id": str(job_id), "attempt_id": str(attempt_id)} | get_contextvars()

    @property
    def is_finished(self) -> bool:
        """Whether the attempt's last write is behind it; a finished lease is never renewed or reported lost."""
        return self._finished

    def renew(self) -> WriteResult | None:
        """Renew once; None when it is finished. Renewals by timer and on demand take turns here."""
        with self._one_at_a_time:
            if self._finished:
                return None
            sent_at = time.monotonic()
            written = ExportJob.objects.renew_lease(
                job_id=self.job_id, attempt_id=self.attempt_id, lease_seconds=get_settings().lease_seconds
            )
            if written is WriteResult.APPLIED:
                self.current_until = sent_at + get_settings().lease_seconds
                self.due_at = sent_at + get_settings().renew_seconds
                return written
        self._report_lost()
        return written

    def renew_now(self) -> bool:
        """Renew on demand, trying a few times; False when a takeover has committed or no try got an answer."""
        for turn in range(ON_DEMAND_TRIES):
            try:
                return self.renew() is WriteResult.APPLIED
            except (DatabaseError, InterfaceError) as error:
                metrics.renewals_failed.labels(RenewalFailure.ON_DEMAND).inc()
                logger.warning(
                    "renewal_failed", extra=self.ids | {"why": RenewalFailure.ON_DEMAND, "error": type(error).__name__}
                )
                connection.close()
                time.sleep(0.1 * 2**turn)
        return False

    def expect_end(self) -> None:
        """Say that the attempt's last write is about to be sent: a renewal that finds no row is no loss any more."""
        self._end_expected = True

    def finish(self) -> None:
        """End renewals: wait for one in flight, then never renew or report a loss again. Never throws."""
        self._end_expected = True
        with self._one_at_a_time:
            self._finished = True

    def _report_lost(self) -> None:
        if not self._end_expected:
            metrics.renewals_failed.labels(RenewalFailure.LOST).inc()
            logger.warning("lease_lost", extra=self.ids)
            self._lost()


class LeaseRenewer:
    """Renews all leases of this process from one thread; started with the first lease, it idles without any."""

    def __init__(self) -> None:
        self._leases: set[HeldLease] = set()
        self._changed = threading.Condition()
        self._wakes_at = math.inf
        self._thread: threading.Thread | None = None

    def hold(self, job_id: UUID, attempt_id: UUID, lost: Callable[[], None], claimed_at: float) -> HeldLease:
        """Keep a claimed attempt's lease renewed; `lost` is called (once) when a takeover has ended it."""
        lease = HeldLease(job_id, attempt_id, lost, claimed_at)
        with self._changed:
            self._leases.add(lease)
            self._ensure_thread()
            if lease.due_at < self._wakes_at:
                self._changed.notify()
        return lease

    def _ensure_thread(self) -> None:
        if self._thread is None or not self._thread.is_alive():
            self._thread = threading.Thread(target=self._run, name="lease-renewer", daemon=True)
            self._thread.start()

    def _run(self) -> None:
        while True:
            for lease in self._wait_for_due():
                self._renew(lease)

    def _wait_for_due(self) -> list[HeldLease]:
        """Wait until the next lease is due. One that was finished meanwhile is found then: most exports take less."""
        with self._changed:
            self._wakes_at = min((lease.due_at for lease in self._live()), default=math.inf)
            if self._wakes_at == math.inf:
                connection.close()  # an idle renewer holds no session
                self._changed.wait()
            else:
                self._changed.wait(max(0.0, self._wakes_at - time.monotonic()))
            now = time.monotonic()
            return sorted((x for x in self._live() if x.due_at <= now), key=lambda lease: lease.due_at)

    def _live(self) -> set[HeldLease]:
        self._leases = {lease for lease in self._leases if not lease.is_finished}
        return self._leases

    def _renew(self, lease: HeldLease) -> None:
        try:
            self._open()
            if lease.renew() is WriteResult.REFUSED:
                lease.finish()
        except Exception as error:  # noqa: BLE001 - the one thread that keeps every lease must outlive anything
            metrics.renewals_failed.labels(RenewalFailure.NO_RESPONSE).inc()
            logger.warning(
                "renewal_failed", extra=lease.ids | {"why": RenewalFailure.NO_RESPONSE, "error": type(error).__name__}
            )
            lease.due_at = time.monotonic() + get_settings().renew_seconds / RETRY_PART
            self._drop_broken()

    def _open(self) -> None:
        close_old_connections()
        fresh = connection.connection is None
        connection.ensure_connection()
        if fresh:
            with connection.cursor() as cursor:
                cursor.execute(f"SET lock_timeout = {LOCK_TIMEOUT_MS}")

    def _drop_broken(self) -> None:
        raw = connection.connection
        if raw is None or raw.closed or raw.broken:
            connection.close()
