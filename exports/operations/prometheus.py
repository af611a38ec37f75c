"""What Prometheus is answered: the database's gauges at `/metrics`, and each other process's counters on its own port.

Every query reads a partial index, is capped and has two seconds. Finished exports are not counted here, their number
grows for ever: the processes' counters (`exports.metrics`) tell their rate.
"""

import logging
from collections.abc import Iterator

from django.db import DEFAULT_DB_ALIAS, InterfaceError, OperationalError, connections, transaction
from django.http import HttpRequest, HttpResponse
from django.utils.crypto import constant_time_compare
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_safe
from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, generate_latest, start_http_server
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from exports import metrics
from exports.conf import get_settings
from exports.operations.health import is_broker_ready
from exports.queue.heartbeats import MAX_AGE_SECONDS

logger = logging.getLogger(__name__)

CAP = 100_000
"""Rows of a kind counted at most; a hundred thousand waiting is as alarming as a million."""
STATEMENT_MS = 2_000
"""A scrape comes every few seconds; one that takes longer than this is not worth its price."""

_OPEN = ("Queued", "Running", "Delivering", "OutcomeUnknown")
_AGE = "coalesce(extract(epoch FROM clock_timestamp() - {}), 0)::float8"
_COUNT = f"(SELECT count(*) FROM (SELECT FROM export_jobs WHERE {{}} LIMIT {CAP}) AS counted)"
_NEEDED = ", ".join(f"'{part}'" for part in MAX_AGE_SECONDS)

GAUGES: dict[str, tuple[str, str, str]] = {
    "jobs": (
        "Exports that have not ended, by status; capped.",
        "status",
        " UNION ALL ".join(f"SELECT '{status}', " + _COUNT.format(f"status = '{status}'") for status in _OPEN),
    ),
    "oldest_age_seconds": (
        "Age of the oldest export in this status, counted from its start time; 0: none.",
        "status",
        f"""
        SELECT 'Queued', greatest({_AGE.format("min(coalesce(h.ended_at, h.until, queued.created_at))")}, 0)
        FROM (SELECT id, created_at FROM export_jobs WHERE status = 'Queued' ORDER BY woken_at LIMIT 10000) AS queued
        LEFT JOIN holds h ON h.job_id = queued.id AND h.cause = 'Delayed'
        UNION ALL
        SELECT 'OutcomeUnknown', {_AGE.format("min(delivery_authorized_at)")}
        FROM (SELECT delivery_authorized_at FROM export_jobs WHERE status = 'OutcomeUnknown' LIMIT {CAP}) AS unknown""",
    ),
    "expired_leases": (
        "Attempts whose lease is over, waiting for recovery.",
        "",
        "SELECT " + _COUNT.format("status IN ('Running', 'Delivering') AND lease_expires_at < clock_timestamp()"),
    ),
    "outbox_lag_seconds": (
        "Age of the oldest wake-up not yet published; 0: none.",
        "",
        f"SELECT {_AGE.format('min(created_at)')} FROM outbox WHERE published_at IS NULL",
    ),
    "holds": (
        "Open holds by cause.",
        "cause",
        """
        SELECT cause, count(*) FROM holds
        WHERE ended_at IS NULL AND (until IS NULL OR until > clock_timestamp()) GROUP BY cause""",
    ),
    "partner_errors": (
        "Destinations that are unreachable or refuse files, with the server's error; at most 100.",
        "destination cause error",
        """
        SELECT destination_id::text, cause, left(reason, 300), 1 FROM holds
        WHERE ended_at IS NULL AND cause IN ('Refused', 'Unreachable') ORDER BY created_at LIMIT 100""",
    ),
    "heartbeat_age_seconds": (
        "Since a process of this kind, beat or a queue's consumer was last seen; +Inf: not within the hour.",
        "component",
        f"""
        SELECT part, coalesce(extract(epoch FROM clock_timestamp() - max(seen_at))::float8, 'Infinity')
        FROM (SELECT split_part(process_id, ':', 1) AS part, seen_at FROM process_heartbeats
              UNION ALL SELECT unnest(ARRAY[{_NEEDED}]), NULL) AS seen
        GROUP BY part""",
    ),
}
"""For each gauge: its description, its space-separated label names, and a query for label values and the value."""


class Gauges(Collector):
    """Read with every scrape; while the database does not answer, only that is shown."""

    def collect(self) -> Iterator[GaugeMetricFamily]:
        """Yield the gauges."""
        try:
            found = list(_read())
        except (OperationalError, InterfaceError) as error:
            logger.warning("database_unavailable", extra={"error": type(error).__name__})
            connections[DEFAULT_DB_ALIAS].close()
            found = []
        yield GaugeMetricFamily("exports_database_up", "Whether the gauges could be read.", value=bool(found))
        yield GaugeMetricFamily("exports_broker_up", "Whether the broker lets us in.", value=is_broker_ready())
        yield from found


def _read() -> Iterator[GaugeMetricFamily]:
    with transaction.atomic(), connections[DEFAULT_DB_ALIAS].cursor() as cursor:
        cursor.execute(f"SET LOCAL statement_timeout = {STATEMENT_MS}")
        for name, (meaning, label_names, query) in GAUGES.items():
            family = GaugeMetricFamily(f"exports_{name}", meaning, labels=label_names.split())
            cursor.execute(query)
            for *labels, value in cursor.fetchall():
                family.add_metric(labels, value)
            yield family


REGISTRY = CollectorRegistry()
REGISTRY.register(Gauges())


@never_cache
@require_safe
def show_gauges(request: HttpRequest) -> HttpResponse:
    """Return the gauges to a scraper that presents EXPORT_METRICS_TOKEN.

    The client's address proves nothing: behind a reverse proxy, every request comes from loopback.
    """
    token = get_settings().metrics_token
    if not token:
        return HttpResponse(status=404)
    if not constant_time_compare(request.headers.get("Authorization", ""), f"Bearer {token}"):
        return HttpResponse(status=401, headers={"WWW-Authenticate": "Bearer"})
    return HttpResponse(generate_latest(REGISTRY), content_type=CONTENT_TYPE_LATEST)


def serve_counters() -> None:
    """Answer scrapes of this process's counters from a daemon thread; a port that is taken costs nothing else."""
    if get_settings().metrics_port == 0:
        return
    try:
        start_http_server(get_settings().metrics_port, get_settings().metrics_address, registry=metrics.REGISTRY)
    except OSError as error:
        logger.error(  # noqa: TRY400 - the words say all; a traceback says nothing more
            "metrics_server_failed", extra={"port": get_settings().metrics_port, "error": str(error)}
        )
