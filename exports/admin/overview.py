"""The overview page.

It shows a setup checklist, items that need attention, statistics, and each partner's recent exports.
"""

from dataclasses import dataclass
from datetime import timedelta
from typing import Any, Final

from django.conf import settings
from django.contrib.postgres.expressions import ArraySubquery
from django.db.models import OuterRef, Subquery
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse
from django.utils import timezone

from exports.access import TenantScope
from exports.admin.attention import count_items, list_items, refresh_item_count
from exports.admin.base import navigation
from exports.admin.base.access import TENANT_FIELD, may, selected_scope, selected_tenant
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Page
from exports.compat.redirects import is_local_url
from exports.contacts.search import count_contacts
from exports.models import AuthorizedFile, ContactStore, Destination, ExportJob, Schedule, Tenant
from exports.notifications.sending import find_unreachable
from exports.states import UNFINISHED, Status

MAX_ITEMS: Final = 6
MAX_PARTNERS: Final = 25
MAX_RECENT_EXPORTS: Final = 30


@dataclass(frozen=True, slots=True)
class SetupStep:
    """One line of the setup checklist. `url` is empty if the user lacks permission or must do an earlier step."""

    label: str
    hint: str
    url: str
    is_done: bool


class OverviewView(Page[Any]):
    parent = navigation.OVERVIEW
    permission = ()  # It tells a user without a role what to do.
    template_name = "admin/index.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        summary = _build_overview_context(self.request) if may(self.request, "view_exportjob") else {}
        return super().get_context_data(**summary, **kwargs)


class SwitchTenantView(Page[Any]):
    """Stores the chosen tenant in the session, and redirects to `next`. An empty value selects all tenants."""

    parent = navigation.OVERVIEW
    permission = ()
    stale_guard = StaleGuard.NONE
    http_method_names = ["post"]

    def post(self, request: HttpRequest) -> HttpResponse:
        tenant = selected_tenant(request)
        request.session[TENANT_FIELD] = str(tenant.id) if tenant else ""
        url = request.GET.get("next", "")
        if not is_local_url(url):
            url = self.get_back_url()
        return HttpResponseRedirect(url)


def _build_overview_context(request: HttpRequest) -> dict[str, Any]:
    scope = selected_scope(request)
    exports = scope.narrow(ExportJob.objects.all())
    delivered = exports.filter(status=Status.COMPLETED)
    stores = list(scope.narrow(ContactStore.objects.only("revision", "imported_at")))
    contacts = sum(count_contacts(store) for store in stores)
    partners = _load_partners(scope)
    is_set_up = any(partner.last_delivered_at for partner in partners) or delivered.exists()

    # The tenants to warn about if nobody would be notified of their problems.
    tenants = scope.narrow(Tenant.objects.order_by("name"), "id")
    if is_set_up:  # Someone who starts every export by hand sees its problems.
        scheduled = Schedule.objects.filter(next_run_at__isnull=False, destination__is_enabled=True)
        tenants = tenants.filter(id__in=scheduled.values("destination__tenant_id"))

    return {
        "checklist": [] if is_set_up else _build_checklist(request, partners, contacts),
        "unreachable": list(find_unreachable(tenants)[:MAX_ITEMS]),
        "has_mail_server": settings.HAS_MAIL_SERVER,
        "items": list_items(request, MAX_ITEMS)[:MAX_ITEMS],
        "attention_count": refresh_item_count(request),
        "has_more_items": count_items(request) > MAX_ITEMS,
        "delivered": delivered.filter(created_at__gte=timezone.now() - timedelta(days=1)).count(),
        "in_progress": exports.filter(status__in=UNFINISHED).count(),
        "contacts": contacts,
        "imported_at": max((store.imported_at for store in stores if store.imported_at), default=None),
        "partners": partners[:MAX_PARTNERS],
        "has_more_partners": len(partners) > MAX_PARTNERS,
    }


def _load_partners(scope: TenantScope) -> list[Any]:
    """Return the enabled partners with their recent activity. One more than is shown tells that there are others."""
    exports = ExportJob.objects.filter(destination_id=OuterRef("id")).order_by("-created_at", "-id")
    file_rows = Subquery(AuthorizedFile.objects.filter(attempt_id=OuterRef("attempt_id")).values("rows"))
    delivered = exports.filter(status=Status.COMPLETED, delivery_authorized_at__isnull=False)
    latest = delivered.order_by("-delivery_authorized_at")
    schedules = Schedule.objects.filter(destination_id=OuterRef("id")).order_by("next_run_at")

    partners = scope.narrow(Destination.objects.filter(is_enabled=True)).annotate(
        recent_statuses=ArraySubquery(exports.values("status")[:MAX_RECENT_EXPORTS]),
        last_delivered_at=Subquery(latest.values("delivery_authorized_at")[:1]),
        last_rows=Subquery(latest.values(rows=file_rows)[:1]),
        next_run_at=Subquery(schedules.values("next_run_at")[:1]),
    )
    return list(partners.select_related("tenant").order_by("name", "id")[: MAX_PARTNERS + 1])


def _build_checklist(request: HttpRequest, partners: list[Destination], contacts: int) -> list[SetupStep]:
    def link(permission: str, url_name: str, *args: object) -> str:
        return reverse(f"admin:{url_name}", args=args) if may(request, permission) else ""

    is_approved = any(partner.active_contract_id for partner in partners)
    approval_url = ""
    if partners:
        approval_url = link("confirm_destinationcontract", "exports_destination_change", partners[0].id)
    export_url = ""
    if is_approved:
        export_url = link("add_exportjob", "exports_exportjob_start")

    return [
        SetupStep(
            "Import contacts",
            "Upload a CSV file or an Excel workbook from your CRM.",
            link("add_contactimport", "import_new"),
            is_done=contacts > 0,
        ),
        SetupStep(
            "Add a partner",
            "Choose how it gets its files, and the contacts and columns that it receives.",
            link("add_destination", "exports_destination_new"),
            is_done=bool(partners),
        ),
        SetupStep(
            "Approve the contract",
            "Nothing is sent to a partner until its contract is approved.",
            approval_url,
            is_done=is_approved,
        ),
        SetupStep(
            "Send the first export",
            "Start it now. Afterwards, add a schedule to repeat it.",
            export_url,
            is_done=False,
        ),
    ]
