"""The Health page, and the "Needs attention" items for outages and stalled work."""

from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from django.http import HttpRequest
from django.urls import reverse

from exports import models
from exports.access import TenantScope
from exports.admin.base import navigation
from exports.admin.base.access import may, per_request, selected_scope
from exports.admin.base.navigation import Entry
from exports.admin.base.views import AttentionItem, Page
from exports.admin.system.records import CANCELLATION_REQUESTS, DELIVERY_KEYS
from exports.background.heartbeats import ComponentStatus, read_heartbeats
from exports.conf import get_settings
from exports.operations import health
from exports.queries.backups import find_last_backup, find_overdue_backup

RAW_RECORDS: Final = (
    Entry("Attempt events", "exports_exportattemptevent_changelist", "view_exportattemptevent"),
    Entry("Outbox", "exports_outboxmessage_changelist", "view_outboxmessage"),
    CANCELLATION_REQUESTS,
    DELIVERY_KEYS,
)
PAGES: Final[dict[type, tuple[str, str, str | None]]] = {
    models.ExportJob: ("view_exportjob", "exports_exportjob_change", "id"),
    models.Schedule: ("view_schedule", "exports_schedule_change", "id"),
    models.DestinationContract: ("view_destinationcontract", "exports_destinationcontract_change", "id"),
    models.ContactImport: ("view_contactimport", "import", "id"),
    models.Sync: ("view_contactimport", "imports", None),
    models.PrivacyRequest: ("view_privacyrequest", "privacy_request", "id"),
    models.PrivacyNotice: ("view_privacyrequest", "privacy_request", "request_id"),
    models.Subscription: ("change_client", "exports_subscription_changelist", None),
}
"""Maps a stalled item's model to the permission for its details, its page, and the attribute in that page's URL."""


@per_request
def _get_components(_request: HttpRequest) -> list[ComponentStatus]:
    return health.check_components()


@per_request
def _get_outages(request: HttpRequest) -> list[health.Outage]:
    return health.find_outages(_get_components(request))


@per_request
def get_stalls(request: HttpRequest) -> list[health.Stall]:
    return health.find_stalls(selected_scope(request), _get_outages(request))


def list_outages(request: HttpRequest, _scope: TenantScope) -> Iterator[AttentionItem]:
    if not may(request, "view_exportjob"):
        return
    for outage in _get_outages(request):
        name = health.OUTAGES[outage.component][0]
        url = reverse("admin:health")
        yield AttentionItem("red", "Down", name, outage.reason, outage.since, "Check health", url)


def list_stalls(request: HttpRequest, _scope: TenantScope) -> Iterator[AttentionItem]:
    """Yield an item for all stalled work except queued exports, which are listed with their partner's other needs."""
    if may(request, "view_exportjob"):
        yield from (_describe(request, each) for each in get_stalls(request) if each.work is not health.Work.EXPORTS)


def _describe(request: HttpRequest, stall: health.Stall) -> AttentionItem:
    reason, action, url = stall.reason, "Check health", reverse("admin:health")
    if page := PAGES.get(type(stall.item)):
        permission, name, key = page
        if may(request, permission):
            action, url = "Open", reverse(f"admin:{name}", args=[getattr(stall.item, key)] if key else [])
        elif stall.cause == health.Cause.FAILED:
            reason = "The last try failed. Your roles do not show the details."
    return AttentionItem("amber", stall.work.label, stall.subject, reason, stall.since, action, url)


class JobSummary(NamedTuple):
    label: str
    purpose: str
    state: models.BackgroundJob | None
    is_failing: bool


def _summarize_job(request: HttpRequest, name: str, label: str, purpose: str) -> JobSummary:
    state = models.BackgroundJob.objects.filter(name=name).first()
    if state is None:
        return JobSummary(label, purpose, None, is_failing=False)
    is_stalled = any(stall.item == state for stall in get_stalls(request))
    return JobSummary(label, purpose, state, is_failing=is_stalled or bool(state.problem))


class HealthView(Page[Any]):
    parent = navigation.HEALTH
    permission = "view_exportjob"
    template_name = "admin/exports/health.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        outages = {outage.component: outage for outage in _get_outages(self.request)}
        components = {component.name: component for component in _get_components(self.request)}
        _, processes = read_heartbeats()
        processes.sort(key=lambda process: (not process.is_alive, process.name, process.host, process.pid))
        jobs = [
            _summarize_job(self.request, "reconciliation.recover", "Recovery", "Takes over when a worker dies."),
            _summarize_job(self.request, "exports.sweep", "Sweeper", "Replaces messages that may have been lost."),
        ]
        return super().get_context_data(
            components=[
                (label, components.get(name), outages.get(name))
                for name, (label, _reason) in health.OUTAGES.items()
                if name in components or name in outages
            ],
            processes=processes,
            jobs=jobs,
            server_builds=get_settings().server_builds,
            job_obstacle=health.find_obstacle(health.Work.RECOVERY, _get_outages(self.request)),
            records=[entry for entry in RAW_RECORDS if may(self.request, entry.permission)],
            last_backup=find_last_backup(),
            is_backup_overdue=bool(find_overdue_backup()),
            **kwargs,
        )
