"""The Health page, and the "Needs attention" items for outages and stalled work."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, Final, NamedTuple

from django.http import HttpRequest
from django.urls import reverse

from exports import models
from exports.access import IMPORT_PERMISSIONS, TenantScope
from exports.admin.base import navigation
from exports.admin.base.access import may, per_request, selected_scope
from exports.admin.base.colleagues import advise
from exports.admin.base.navigation import MenuEntry
from exports.admin.base.views import AttentionItem, Page
from exports.admin.system.records import CANCELLATION_REQUESTS, DELIVERY_KEYS
from exports.background.broker import read_broker_version
from exports.background.heartbeats import BEAT, ComponentStatus, read_heartbeats
from exports.conf import get_settings
from exports.notifications.readers import ADMINISTRATOR
from exports.operations import health
from exports.queries.backups import find_last_backup
from exports.sql import execute
from exports.support.program import format_command, locate_page
from exports.support.server_sources import Source

RAW_RECORDS: Final = (
    MenuEntry("Attempt events", "exports_exportattemptevent_changelist", "view_exportattemptevent"),
    MenuEntry("Outbox", "exports_outboxmessage_changelist", "view_outboxmessage"),
    CANCELLATION_REQUESTS,
    DELIVERY_KEYS,
)
SERVER_COMMANDS: Final = {
    "update": format_command("update_servers"),
    "backup": format_command("backup", "run-data-move.zip"),
    "restore": format_command("restore", "run-data-move.zip"),
}


class ItemPage(NamedTuple):
    """The page that shows a stalled item. `url_attribute` is the item's attribute that the URL takes."""

    permission: str
    url_name: str
    url_attribute: str | None

    def get_url(self, item: object) -> str:
        if self.url_attribute is None:
            return reverse(f"admin:{self.url_name}")
        return reverse(f"admin:{self.url_name}", args=[getattr(item, self.url_attribute)])


PAGES: Final[dict[type, ItemPage]] = {
    models.ExportJob: ItemPage("view_exportjob", "exports_exportjob_change", "id"),
    models.Schedule: ItemPage("view_schedule", "exports_schedule_change", "id"),
    models.DestinationContract: ItemPage("view_destinationcontract", "exports_destinationcontract_change", "id"),
    models.ContactImport: ItemPage("view_contactimport", "import", "id"),
    models.Sync: ItemPage("view_contactimport", "imports", None),
    models.PrivacyRequest: ItemPage("view_privacyrequest", "privacy_request", "id"),
    models.PrivacyNotice: ItemPage("view_privacyrequest", "privacy_request", "request_id"),
    models.Subscription: ItemPage("change_client", "exports_subscription_changelist", None),
}


SHOWN_TO_ALL: Final = frozenset(
    {
        health.Work.UPLOADS,
        health.Work.SOURCE_WAITS,
        health.Work.COLLECTION,
        health.Work.RECOVERY,
        health.Work.SCHEDULES,
        health.Work.BULK_ACTIONS,
    }
)
"""The work that exports wait for. Every role may have to tell a partner, or may hold the remedy."""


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
        name, _consequence = health.OUTAGES[outage.component]
        url = reverse("admin:health")
        yield AttentionItem("red", "Down", name, outage.reason, outage.since, "Check health", url)


def list_stalls(request: HttpRequest, _scope: TenantScope) -> Iterator[AttentionItem]:
    """Yield an item for all stalled work except queued exports, which are listed with their partner's other needs."""
    if not may(request, "view_exportjob"):
        return
    for stall in get_stalls(request):
        if stall.work is not health.Work.EXPORTS and _concerns_user(request, stall):
            yield _describe(request, stall)


def _concerns_user(request: HttpRequest, stall: health.Stall) -> bool:
    if stall.work in SHOWN_TO_ALL:
        return True
    is_installations_fault = stall.cause == health.Cause.UNKNOWN or stall.cause in health.OUTAGES
    if is_installations_fault and may(request, ADMINISTRATOR):
        return True

    match stall.item:
        case models.ContactImport() | models.Sync():
            return may(request, IMPORT_PERMISSIONS[stall.item.target])
        case models.PrivacyNotice() if may(request, ADMINISTRATOR):  # They are emailed about it.
            return True
        case models.PrivacyRequest() | models.PrivacyNotice() | models.Subscription():
            # The reason may quote what only this page's readers may see.
            return may(request, PAGES[type(stall.item)].permission)
        case _:
            return may(request, ADMINISTRATOR)


def _describe(request: HttpRequest, stall: health.Stall) -> AttentionItem:
    item = AttentionItem("amber", stall.work.label, stall.subject, stall.reason, stall.since, action="", url="")
    if stall.work is health.Work.SCHEDULES and stall.cause == health.Cause.MISSED:
        advice = advise(request, stall.item.destination.tenant_id, "add_exportjob", "start an export to catch up")
        item = replace(item, summary=f"{stall.reason} {advice}")

    page = PAGES.get(type(stall.item))
    if page and may(request, page.permission):
        return replace(item, action="Open", url=page.get_url(stall.item))
    if isinstance(stall.item, models.PrivacyNotice) and stall.item.problem:  # It may quote the request.
        step = "look up the cause on the request's page"
        item = replace(item, summary=advise(request, stall.item.destination.tenant_id, "view_privacyrequest", step))
    return replace(item, action="Check health", url=reverse("admin:health"))


class ComponentRow(NamedTuple):
    label: str
    status: ComponentStatus | None
    outage: health.Outage | None


def _build_component_rows(request: HttpRequest) -> dict[str, ComponentRow]:
    statuses = {status.name: status for status in _get_components(request)}
    outages = {outage.component: outage for outage in _get_outages(request)}

    rows = {}
    for name, (label, _consequence) in health.OUTAGES.items():
        # The broker has no heartbeat, so it is listed only while it is down.
        if name in statuses or name in outages:
            rows[name] = ComponentRow(label, statuses.get(name), outages.get(name))
    return rows


def _find_backup_stall(request: HttpRequest) -> health.Stall | None:
    for stall in get_stalls(request):
        if stall.work is health.Work.BACKUPS:
            return stall
    return None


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


class EmbeddedServer(NamedTuple):
    version: str
    source: Source
    is_database: bool

    @property
    def is_wheel(self) -> bool:
        return self.source is Source.WHEELS

    @property
    def is_from_conda(self) -> bool:
        return self.source is Source.CONDA


def _list_embedded_servers() -> Iterator[EmbeddedServer]:
    """Yield the servers of `run`. Each is asked for its version, because an update restarts it at any time."""
    for entry in get_settings().server_builds:
        server, _, source = entry.partition("=")
        is_database = server == "postgres"
        if is_database:
            ((version,),) = execute("SHOW server_version")  # For example, "15.8 (Debian 15.8-1)".
            running = f"PostgreSQL {version.split()[0]}"
        else:
            running = read_broker_version() or "Message broker (not answering)"
        yield EmbeddedServer(running, Source(source), is_database)


class HealthView(Page[Any]):
    parent = navigation.HEALTH
    permission = "view_exportjob"
    template_name = "admin/exports/health.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        _, processes = read_heartbeats()
        processes = [process for process in processes if process.name != BEAT]  # The page has a fixed row for it.
        processes.sort(key=lambda process: (not process.is_alive, process.name, process.host, process.pid))
        jobs = [
            _summarize_job(self.request, "reconciliation.recover", "Recovery", "Takes over when a worker dies."),
            _summarize_job(self.request, "exports.sweep", "Sweeper", "Replaces messages that may have been lost."),
        ]
        overdue_backup = _find_backup_stall(self.request)
        backup_warning = ""
        if overdue_backup and _concerns_user(self.request, overdue_backup):
            backup_warning = overdue_backup.reason
        return super().get_context_data(
            components=_build_component_rows(self.request),
            processes=processes,
            jobs=jobs,
            servers=list(_list_embedded_servers()),
            server_commands=SERVER_COMMANDS,
            server_guide=locate_page("reference/installation.md"),
            job_obstacle=health.find_obstacle(health.Work.RECOVERY, _get_outages(self.request)),
            records=[entry for entry in RAW_RECORDS if may(self.request, entry.permission)],
            last_backup=find_last_backup(),
            overdue_backup=overdue_backup,
            backup_warning=backup_warning,
            **kwargs,
        )
