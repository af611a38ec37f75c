"""Debugging pages that list attempt events, outbox messages, cancellation requests and delivery keys."""

from typing import Any

from django.contrib import admin
from django.db.models import Max, Q, QuerySet
from django.http import HttpRequest
from django.utils.safestring import SafeString

from exports.admin.base.access import selected_scope, tenant_scope
from exports.admin.base.filters import KindFilter
from exports.admin.base.formats import render_component, time_tag
from exports.admin.base.lists import ConsoleAdmin, paginate
from exports.admin.base.navigation import MenuEntry
from exports.admin.base.views import Page
from exports.admin.status_text import describe_decision
from exports.delivery.evidence import MAX_DETAIL_LENGTH, decode
from exports.models import CancellationRequest, Delivery, ExportAttemptEvent, OutboxMessage
from exports.queries.evidence_text import describe_evidence, format_detail
from exports.queries.exports import as_uuid
from exports.queries.keyset import Keyset
from exports.states import EventKind
from exports.support.printable import make_printable

MAX_SCANNED_EVENTS = 20_000
"""The maximum number of recent export events that are scanned to build the event list.

The limit applies only if the user is restricted to specific tenants and enters no search term. The
events table has no tenant column, so no index can filter it by tenant.
"""
MAX_SUMMARY_LENGTH = 120
CANCELLATION_REQUESTS = MenuEntry(
    "Cancellation requests", "exports_cancellationrequest_changelist", "view_cancellationrequest"
)
DELIVERY_KEYS = MenuEntry("Delivery keys", "exports_delivery_changelist", "view_delivery")


class ExportAttemptEventAdmin(ConsoleAdmin):
    keyset = Keyset(("id",))
    tenant_path = "job__tenant_id"
    empty_text = "None of your exports is among the newest events. Search for an export's ID."
    list_display = ("id", "recorded", "kind", "export", "by", "summary")
    fields = ("id", "export", "attempt_id", "kind", "version", "recorded", "by", "full_detail")
    list_filter = (KindFilter,)
    list_select_related = ("job",)
    search_fields = ("job_id",)
    search_help_text = "Paste the ID of an export."

    def get_search_results(
        self, request: HttpRequest, queryset: QuerySet[ExportAttemptEvent], search_term: str
    ) -> tuple[QuerySet[ExportAttemptEvent], bool]:
        """Return the attempt events of the export whose ID is `search_term`.

        Without a search term, return the events of all exports. In that case, if the user is restricted to
        specific tenants, only the newest `MAX_SCANNED_EVENTS` rows of the table are scanned.
        """
        if search_term.strip():
            return queryset.filter(job_id=as_uuid(search_term.strip())), False
        if tenant_scope(request).tenant_ids is None:
            return queryset, False

        newest = ExportAttemptEvent.objects.aggregate(newest=Max("id", default=0))["newest"]
        return queryset.filter(id__gt=newest - MAX_SCANNED_EVENTS), False

    @admin.display(description="export")
    def export(self, event: ExportAttemptEvent) -> SafeString:
        return render_component("export_link", job_id=event.job_id)

    @admin.display(description="by")
    def by(self, event: ExportAttemptEvent) -> str:
        return make_printable(event.worker_id or event.observed_by or "")

    @admin.display(description="detail")
    def summary(self, event: ExportAttemptEvent) -> str:
        text = event.detail or ""
        if event.kind == EventKind.DELIVERY_EVIDENCE:
            text = describe_evidence(decode(text))
        elif event.kind in {EventKind.RECONCILED, EventKind.CORRECTED}:
            text = describe_decision(event)
        return make_printable(text, MAX_SUMMARY_LENGTH)

    @admin.display(description="detail")
    def full_detail(self, event: ExportAttemptEvent) -> SafeString:
        return render_component("raw_text", text=make_printable(format_detail(event), MAX_DETAIL_LENGTH))

    @admin.display(description="recorded")
    def recorded(self, event: ExportAttemptEvent) -> SafeString:
        return time_tag(event.recorded_at)


class OutboxMessageAdmin(ConsoleAdmin):
    keyset = Keyset(("created_at", "message_id"))
    empty_text = "All messages are published. Search for an export's ID to see its messages."
    list_display = ("message_id", "export", "created", "published")
    fields = (*list_display, "kind")
    search_fields = ("job_id",)
    search_help_text = "Paste the ID of an export or of a message."

    def get_search_results(
        self,
        request: HttpRequest,  # noqa: ARG002 - the framework's signature
        queryset: QuerySet[OutboxMessage],
        search_term: str,
    ) -> tuple[QuerySet[OutboxMessage], bool]:
        if not search_term.strip():
            return queryset.filter(published_at=None), False
        searched_id = as_uuid(search_term.strip())
        return queryset.filter(Q(job_id=searched_id) | Q(message_id=searched_id)), False

    @admin.display(description="export")
    def export(self, message: OutboxMessage) -> SafeString:
        return render_component("export_link", job_id=message.job_id)

    @admin.display(description="written")
    def created(self, message: OutboxMessage) -> SafeString:
        return time_tag(message.created_at)

    @admin.display(description="sent to the broker")
    def published(self, message: OutboxMessage) -> SafeString | str:
        if message.published_at is None:
            return "—"
        return time_tag(message.published_at)


class CancellationRequestListView(Page[Any]):
    """The page that lists cancellation requests.

    It is a plain view because ModelAdmin does not support composite primary keys.
    """

    parent = CANCELLATION_REQUESTS
    permission = "view_cancellationrequest"
    template_name = "admin/exports/cancellation_requests.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        rows = selected_scope(self.request).narrow(CancellationRequest.objects.all())
        page = paginate(self.request, rows, Keyset(("recorded_at", "id")))
        return super().get_context_data(page=page, **kwargs)


class DeliveryKeyListView(Page[Any]):
    """The page that lists delivery keys.

    It is a plain view because ModelAdmin does not support composite primary keys.
    """

    parent = DELIVERY_KEYS
    permission = "view_delivery"
    template_name = "admin/exports/delivery_keys.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        rows = selected_scope(self.request).narrow(Delivery.objects.select_related("tenant"))
        keyset = Keyset(("tenant_id", "delivery_key"), descending=False)
        return super().get_context_data(page=paginate(self.request, rows, keyset), **kwargs)
