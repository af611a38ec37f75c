"""Guided scenarios on the demo's overview page.

Each scenario starts a real export, and opens a console page when the export reaches a given status.
"""

import time
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Final

from django.contrib import messages
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.utils import timezone
from django.views.decorators.http import require_POST

from config.dev.demo import partners
from config.dev.demo.seed import change_columns
from exports.access import actor_name
from exports.actions.create_export import Created, create_export
from exports.admin.base.access import may, require_permission, tenant_scope
from exports.admin.exports.action_page import export_url
from exports.models import Destination, ExportJob
from exports.states import Status

TIMEOUT_SECONDS: Final = 20
POLL_SECONDS: Final = 0.1


@dataclass(frozen=True)
class Scenario:
    """A guided demo scenario that starts an export to `partner`.

    When the export reaches `status`, the user is redirected to `page`, where `hint` appears as a message.
    """

    label: str
    permission: str
    partner: str
    status: Status
    hint: str
    page: str = "change"


SCENARIOS: Final = {
    "cancel": Scenario(
        "Cancel a queued export",
        "cancel_exportjob",
        partners.MAILING_HOUSE,
        Status.QUEUED,
        "This export is due in ten minutes. Click Cancel.",
    ),
    "stop": Scenario(
        "Stop a running export",
        "cancel_exportjob",
        partners.SLOW_PARTNER,
        Status.RUNNING,
        "This partner's server is slow, so you have about 20 seconds to stop the export.",
        page="cancel",
    ),
    "late": Scenario(
        "Cancel too late",
        "cancel_exportjob",
        partners.MAILING_HOUSE,
        Status.COMPLETED,
        "This export was faster than you. Submit the request anyway to see what is recorded.",
        page="cancel",
    ),
    "download": Scenario(
        "Download a file",
        "download_exportjob",
        partners.PRINT_SHOP,
        Status.COMPLETED,
        "This print shop has no server. Click Download, as if to pass the file on through its upload form.",
    ),
    "replace": Scenario(
        "Replace a failure",
        "replace_exportjob",
        partners.WRONG_COLUMNS,
        Status.FAILED,
        "The contract named a field that does not exist, and has been fixed since. Click Replace.",
    ),
    "reconcile": Scenario(
        "Reconcile an outcome",
        "reconcile_exportjob",
        partners.SILENT_PARTNER,
        Status.OUTCOME_UNKNOWN,
        "This partner's server hides its files. Suppose that they confirm receipt by phone, and click Reconcile.",
    ),
    "correct": Scenario(
        "Correct a record",
        "correct_exportjob",
        partners.MAILING_HOUSE,
        Status.COMPLETED,
        "Suppose that the partner reports that this file never reached its systems. Record that here.",
        page="correct",
    ),
}


def list_scenarios(request: HttpRequest) -> dict[str, Any]:
    """Add the list of demo scenarios to the template context.

    The list is lazy because building it queries the database, which error pages must not do.
    """
    return {"scenarios": lambda: [(name, each, may(request, each.permission)) for name, each in SCENARIOS.items()]}


@require_POST
def start_scenario(request: HttpRequest, name: str) -> HttpResponse:
    scenario = SCENARIOS.get(name)
    if scenario is None:
        raise Http404
    require_permission(request, scenario.permission)
    partner = get_object_or_404(tenant_scope(request).narrow(Destination.objects.all()), name=scenario.partner)
    if scenario.status is Status.FAILED:
        change_columns(partner, [*partners.LOYALTY_COLUMNS, partners.MISSING_FIELD])
    not_before = timezone.now() + timedelta(minutes=10) if scenario.status is Status.QUEUED else None
    created = create_export(
        partner, actor_name(request.user), not_before=not_before, from_console=partner.traits.needs_user
    )
    is_ready = isinstance(created, Created) and _wait_for_status(created.job, scenario.status)
    if scenario.status is Status.FAILED:
        change_columns(partner, partners.LOYALTY_COLUMNS)
    if not isinstance(created, Created) or not is_ready:
        messages.warning(request, f"The export to {partner} did not reach the status {scenario.status}.")
        return redirect("admin:exports_exportjob_changelist")
    messages.info(request, scenario.hint)
    return redirect(export_url(created.job.id, scenario.page))


def _wait_for_status(job: ExportJob, status: Status) -> bool:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        if ExportJob.objects.filter(id=job.id, status=status).exists():
            return True
        time.sleep(POLL_SECONDS)
    return False
