"""The Health page, and the "Needs attention" items that report system outages."""

from collections.abc import Iterator, Mapping
from datetime import datetime, timedelta
from typing import Any, Final

from django.http import HttpRequest
from django.urls import reverse
from django.utils import timezone
from django.utils.functional import Promise
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from exports.access import TenantScope
from exports.admin.navigation import Entry
from exports.admin.views import AttentionItem, ConsoleView
from exports.queue.heartbeats import ComponentStatus, read_heartbeats

COMPONENTS: Final[Mapping[str, tuple[Promise, Promise]]] = {
    "worker": (_("Workers"), _("No worker is running. Exports do not start.")),
    "dispatcher": (_("Dispatcher"), _("The dispatcher is not running. Exports do not start.")),
    "beat": (_("Scheduler"), _("The scheduler is not running. Schedules and recovery do not run.")),
    "exports": (_("Export queue"), _("No worker consumes the export queue. Check the message broker.")),
    "maintenance": (_("Maintenance queue"), _("No maintenance worker is running. Holds and leases do not expire.")),
    "bulk": (_("Bulk queue"), _("No bulk worker is running. Schedules and bulk actions do not run.")),
    "imports": (_("Import queue"), _("No import worker is running. Uploads and database syncs are not imported.")),
}
"""Maps each monitored component to its display name and a description of what fails while it is down."""
PROCESSES: Final = {"worker", "dispatcher", "beat"}
RAW_RECORDS: Final = (
    Entry(_("Attempt events"), "exports_exportattemptevent_changelist", "exports.view_exportattemptevent"),
    Entry(_("Outbox"), "exports_outboxmessage_changelist", "exports.view_outboxmessage"),
    Entry(_("Cancellation requests"), "exports_cancellationrequest_changelist", "exports.view_cancellationrequest"),
    Entry(_("Delivery keys"), "exports_delivery_changelist", "exports.view_delivery"),
)


def find_outages(request: HttpRequest, _scope: TenantScope) -> Iterator[AttentionItem]:
    """Yield a "Needs attention" item for each process or queue that is down.

    If any process is down, queues are omitted, because a stopped process also makes its queues appear
    to be down.
    """
    if not request.user.has_perm("exports.view_exportjob"):
        return
    components, _processes = read_heartbeats()
    down = [component for component in components if not component.is_healthy]
    for component in [each for each in down if each.name in PROCESSES] or down:
        name, impact = map(str, COMPONENTS[component.name])
        url = reverse("admin:health")
        yield AttentionItem(
            "red", gettext("Down"), name, impact, _get_last_seen(component), gettext("Check health"), url
        )


def _get_last_seen(component: ComponentStatus) -> datetime | None:
    return None if component.age_seconds is None else timezone.now() - timedelta(seconds=component.age_seconds)


class HealthView(ConsoleView):
    """The Health page, which shows the state of each system component.

    It also lists the processes that sent a heartbeat within the last hour.
    """

    permission_required = "exports.view_exportjob"
    template_name = "admin/exports/health.html"
    title = _("Health")

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the component statuses, the process list and the debugging links to the context."""
        components, processes = read_heartbeats()
        return super().get_context_data(
            components=[
                (*COMPONENTS[component.name], component.is_healthy, _get_last_seen(component))
                for component in components
            ],
            processes=sorted(processes, key=lambda each: (not each.is_alive, each.kind, each.host, each.pid)),
            records=[entry for entry in RAW_RECORDS if self.request.user.has_perm(entry.permission)],
            **kwargs,
        )
