"""Prometheus endpoints.

`/metrics` serves gauges that are read from the database. Each background process serves its counters on
a separate port.

Every gauge query has a timeout, and the queries on exports also have a row limit. The gauges exclude finished
exports, whose number grows without limit. To see how fast exports finish, use the counters in
`exports.metrics`.
"""

import hmac
import logging
from collections.abc import Iterator
from operator import attrgetter
from typing import NamedTuple

from django.db import InterfaceError, OperationalError, connection, transaction
from django.http import HttpRequest, HttpResponse
from django.utils import timezone
from django.views.decorators.cache import never_cache
from django.views.decorators.http import require_safe
from prometheus_client import CONTENT_TYPE_LATEST, CollectorRegistry, generate_latest, start_http_server
from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from exports import metrics, sql
from exports.access import TenantScope
from exports.background.broker import is_broker_ready
from exports.background.heartbeats import MAX_AGE_SECONDS
from exports.conf import get_settings
from exports.support.server_errors import describe_server_error

# It imports every background job, and only the web process serves the gauges.
lazy from exports.operations import health

logger = logging.getLogger(__name__)

MAX_COUNTED_ROWS = 100_000
STATEMENT_TIMEOUT_MS = 2_000

_OPEN = ("Queued", "Running", "Delivering", "OutcomeUnknown")
_HAS_EXPIRED_LEASE = (
    "status IN ('Running', 'Delivering') AND lease_expires_at < clock_timestamp() AND lease_expires_at <> 'epoch'"
)
_AGE = "coalesce(extract(epoch FROM clock_timestamp() - {}), 0)::float8"
_COUNT = f"(SELECT count(*) FROM (SELECT FROM export_jobs WHERE {{}} LIMIT {MAX_COUNTED_ROWS}) AS counted)"
_COMPONENTS = ", ".join(f"'{component}'" for component in MAX_AGE_SECONDS)


class GaugeDefinition(NamedTuple):
    description: str
    label_names: str
    """Separated by spaces."""
    query: str
    """Each of its rows contains the label values, followed by the gauge's value."""


GAUGES = {
    "jobs": GaugeDefinition(
        "Unfinished exports by status, capped at 100,000.",
        "status",
        " UNION ALL ".join(f"SELECT '{status}', " + _COUNT.format(f"status = '{status}'") for status in _OPEN),
    ),
    "oldest_age_seconds": GaugeDefinition(
        "Age of the oldest export in this status, counted from its start time, or 0 if there is none.",
        "status",
        f"""
        SELECT 'Queued', greatest({_AGE.format("min(coalesce(delay.ends_at, queued.created_at))")}, 0)
        FROM (SELECT id, created_at FROM export_jobs WHERE status = 'Queued' ORDER BY woken_at LIMIT 10000) AS queued
        CROSS JOIN LATERAL (SELECT max(coalesce(h.ended_at, h.until)) AS ends_at FROM holds h
                            WHERE h.job_id = queued.id AND h.cause IN ('Delayed', 'Collection')) AS delay
        UNION ALL
        SELECT 'OutcomeUnknown', {_AGE.format("min(delivery_authorized_at)")}
        FROM (SELECT delivery_authorized_at FROM export_jobs WHERE status = 'OutcomeUnknown'
              LIMIT {MAX_COUNTED_ROWS}) AS unknown""",
    ),
    "expired_leases": GaugeDefinition(
        "Attempts whose lease has expired and that await recovery. Returned leases do not count.",
        "",
        "SELECT " + _COUNT.format(_HAS_EXPIRED_LEASE),
    ),
    "outbox_lag_seconds": GaugeDefinition(
        "Age of the oldest wake-up not yet published, or 0 if there is none.",
        "",
        f"SELECT {_AGE.format('min(created_at)')} FROM outbox WHERE published_at IS NULL",
    ),
    "holds": GaugeDefinition(
        "Open holds by cause.",
        "cause",
        """
        SELECT cause, count(*) FROM holds
        WHERE ended_at IS NULL AND (until IS NULL OR until > clock_timestamp()) GROUP BY cause""",
    ),
    "partner_errors": GaugeDefinition(
        "Destinations that are unreachable or refuse files, with the server's error; at most 100.",
        "destination cause error",
        """
        SELECT destination_id::text, cause, left(reason, 300), 1 FROM holds
        WHERE ended_at IS NULL AND cause IN ('Refused', 'Unreachable') ORDER BY created_at LIMIT 100""",
    ),
    "backup_age_seconds": GaugeDefinition(
        "Age of the last backup that the backup command wrote, or +Inf if there is none.",
        "",
        """
        SELECT coalesce(extract(epoch FROM clock_timestamp() - max(succeeded_at))::float8, 'Infinity')
        FROM background_jobs WHERE name = 'backup'""",
    ),
    "heartbeat_age_seconds": GaugeDefinition(
        "Age of a component's last heartbeat, or +Inf if there was none in the last hour.",
        "component",
        f"""
        SELECT component, coalesce(extract(epoch FROM clock_timestamp() - max(seen_at))::float8, 'Infinity')
        FROM (SELECT split_part(process_id, ':', 1) AS component, seen_at FROM process_heartbeats
              UNION ALL SELECT unnest(ARRAY[{_COMPONENTS}]), NULL) AS seen
        GROUP BY component""",
    ),
}


class Gauges(Collector):
    """A Prometheus collector that queries the database on every scrape.

    During a database outage, only the `_up` gauges are reported.
    """

    def collect(self) -> Iterator[GaugeMetricFamily]:
        try:
            gauges = list(_query_gauges())
        except (OperationalError, InterfaceError) as error:
            logger.warning("database_unavailable", extra=describe_server_error(error))
            connection.close()
            gauges = []
        yield GaugeMetricFamily("exports_database_up", "Whether the gauges could be read.", value=bool(gauges))
        yield GaugeMetricFamily("exports_broker_up", "Whether the broker accepts messages.", value=is_broker_ready())
        yield from gauges


def _query_gauges() -> Iterator[GaugeMetricFamily]:
    with transaction.atomic():
        sql.execute(f"SET LOCAL statement_timeout = {STATEMENT_TIMEOUT_MS}", prepare=False)
        for name, gauge in GAUGES.items():
            family = GaugeMetricFamily(f"exports_{name}", gauge.description, labels=gauge.label_names.split())
            for *labels, value in sql.execute(gauge.query, prepare=False):
                family.add_metric(labels, value)
            yield family
        yield from _describe_health()


def _describe_health() -> Iterator[GaugeMetricFamily]:
    components = health.check_components()
    outages = health.find_outages(components)
    down = {outage.component for outage in outages}
    is_down = GaugeMetricFamily("exports_component_down", "Whether a component is down.", labels=["component"])
    for component in components:
        is_down.add_metric([component.name], component.name in down)
    yield is_down

    stalled = GaugeMetricFamily("exports_stalled_seconds", "Age of the oldest stalled work.", labels=["work", "cause"])
    newest_first = sorted(health.find_stalls(TenantScope(None), outages), key=attrgetter("since"), reverse=True)
    oldest = {}
    for stall in newest_first:  # An older stall overwrites a newer one.
        oldest[stall.work.name.lower(), str(stall.cause)] = stall.since
    for labels, since in oldest.items():
        stalled.add_metric(labels, (timezone.now() - since).total_seconds())
    yield stalled


REGISTRY = CollectorRegistry()
REGISTRY.register(Gauges())


@never_cache
@require_safe
def gauges_view(request: HttpRequest) -> HttpResponse:
    """Serve the Prometheus gauges if the request's bearer token matches EXPORT_METRICS_TOKEN.

    Access is not restricted by IP address, because all requests through a reverse proxy appear to be local.
    """
    token = get_settings().metrics_token
    if not token:
        return HttpResponse(status=404)
    if not hmac.compare_digest(request.headers.get("Authorization", "").encode(), f"Bearer {token}".encode()):
        return HttpResponse(status=401, headers={"WWW-Authenticate": "Bearer"})
    return HttpResponse(generate_latest(REGISTRY), content_type=CONTENT_TYPE_LATEST)


def serve_counters() -> None:
    """Serve this process's counters on EXPORT_METRICS_PORT, if set. A port conflict is logged, not raised."""
    if get_settings().metrics_port == 0:
        return
    try:
        start_http_server(get_settings().metrics_port, get_settings().metrics_address, registry=metrics.REGISTRY)
    except OSError as error:
        logger.error(  # noqa: TRY400 - a traceback would add nothing
            "metrics_server_failed", extra={"port": get_settings().metrics_port, "error": str(error)}
        )
