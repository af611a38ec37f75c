"""What a schedule's page and the approval of a contract both say about a schedule."""

from django.http import HttpRequest
from django.urls import reverse

from exports.actions.schedule_checks import WaitingExport
from exports.admin.base.access import may
from exports.admin.base.colleagues import advise
from exports.admin.base.views import Notice


def offer_cancellation(request: HttpRequest, waiting: WaitingExport) -> Notice:
    """Link to the export's cancellation, or say whom to ask: the role that edits schedules cannot cancel."""
    job = waiting.job
    advice = advise(request, job.tenant_id, "cancel_exportjob", "cancel it if it should not be sent")
    links = [("Open the export", reverse("admin:exports_exportjob_change", args=[job.id]))]
    if may(request, "cancel_exportjob"):
        links.insert(0, ("Cancel the export", reverse("admin:exports_exportjob_cancel", args=[job.id])))
    return Notice("amber", waiting.describe(), (advice,), tuple(links))
