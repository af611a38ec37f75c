"""What the forms that disable or enable a partner or a tenant say about its waiting exports.

The policy rejects an export only when it is woken. One that waits for its start time or another hold can therefore
outlast the time for which its partner is disabled, and is then sent.
"""

from django.http import HttpRequest
from django.template.defaultfilters import pluralize
from django.urls import reverse
from django.utils.html import format_html

from exports.admin.base.colleagues import advise
from exports.admin.base.formats import counted
from exports.models import Destination, ExportJob, Tenant
from exports.states import Status


def point_to_waiting_exports(request: HttpRequest, tenant: Tenant, destination: Destination | None = None) -> str:
    """Count the waiting exports, link to their list, and say who can cancel them. Empty if there are none."""
    waiting = ExportJob.objects.filter(tenant=tenant, status=Status.QUEUED)
    filters = {"tenant": tenant.slug}
    if destination:
        waiting = waiting.filter(destination=destination)
        filters = {"destination": str(destination.id)}

    count = waiting.count()
    if not count:
        return ""
    return format_html(
        '<a href="{}">{} {} still waiting.</a> {}',
        reverse("admin:exports_exportjob_changelist", query={**filters, "status": Status.QUEUED}),
        counted(count, "export"),
        pluralize(count, "is,are"),
        advise(request, tenant.id, "cancel_exportjob", "cancel any that should not be sent"),
    )
