"""Lists for those who debug: events, wake-up messages, cancellation requests, deliveries; and tenants."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any
from uuid import UUID

from django.contrib import admin
from django.db.models import Q, QuerySet
from django.http import HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.urls import URLPattern, path
from django.utils.functional import Promise
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_safe

from exports.admin.access import require_permission, selected_scope, tenant_scope
from exports.admin.exports.action_page import export_url
from exports.admin.filters import KindFilter
from exports.admin.formats import id_tag, time_tag
from exports.admin.lists import CURSOR_VAR, ConsoleAdmin
from exports.admin.status_text import OUTCOMES
from exports.admin.views import render_page
from exports.models import CancellationRequest, Delivery, ExportAttemptEvent, ExportJob, OutboxMessage
from exports.printable import make_printable
from exports.queries.evidence_text import name_actor
from exports.queries.exports import as_uuid
from exports.queries.keyset import InvalidCursorError, Keyset

LOOKED_THROUGH = 50_000
"""Events among which a member finds their own tenants' without an export's id, the newest: events name no tenant."""
SHORT, WHOLE = 120, 65_536
"""Characters of a detail in a list, and on the record's own page: more than any record of ours has."""


def _link(job_id: UUID) -> SafeString:
    return format_html('<a class="id" href="{}">{}</a>', export_url(job_id), job_id)


class ExportAttemptEventAdmin(ConsoleAdmin):
    """Every event of every attempt, newest first."""

    keyset = Keyset(("id",))
    tenant_path = "job__tenant_id"
    empty_text = gettext_lazy("None of your exports is among the newest events. Search for an export's id.")
    list_display = ("id", "recorded", "kind", "export", "by", "what")
    fields = ("id", "export", "attempt_id", "kind", "version", "recorded", "by", "whole")
    list_filter = (KindFilter,)
    list_select_related = ("job",)
    search_fields = ("job_id",)
    search_help_text = gettext_lazy("Paste the id of an export.")

    def get_search_results(
        self, request: HttpRequest, queryset: QuerySet[Any], search_term: str
    ) -> tuple[QuerySet[Any], bool]:
        """Find the events of one export; without one, members look through the newest of all tenants' events."""
        if search_term.strip():
            return queryset.filter(job_id=as_uuid(search_term.strip())), False
        if tenant_scope(request).tenant_ids is None:
            return queryset, False
        newest = ExportAttemptEvent.objects.order_by("-id").values_list("id", flat=True).first() or 0
        return queryset.filter(id__gt=newest - LOOKED_THROUGH), False

    @admin.display(description=gettext_lazy("export"))
    def export(self, event: ExportAttemptEvent) -> SafeString:
        """Link to the export."""
        return _link(event.job_id)

    @admin.display(description=gettext_lazy("by"))
    def by(self, event: ExportAttemptEvent) -> str:
        """Show who recorded it."""
        return make_printable(event.worker_id or event.observed_by or "")

    @admin.display(description=gettext_lazy("detail"))
    def what(self, event: ExportAttemptEvent) -> str:
        """Show the beginning of the detail."""
        return make_printable(event.detail or "", SHORT)

    @admin.display(description=gettext_lazy("detail"))
    def whole(self, event: ExportAttemptEvent) -> SafeString:
        """Show the detail as it is stored, a stranger's tricks made visible."""
        return format_html('<pre class="raw">{}</pre>', make_printable(event.detail or "", WHOLE))

    @admin.display(description=gettext_lazy("recorded"))
    def recorded(self, event: ExportAttemptEvent) -> SafeString:
        """Show how long ago."""
        return time_tag(event.recorded_at)


class OutboxMessageAdmin(ConsoleAdmin):
    """Wake-up messages that wait for the broker, or all of one export's when searched for."""

    keyset = Keyset(("created_at", "message_id"))
    empty_text = gettext_lazy("No message waits for the broker. Search for an export's id to see those that were sent.")
    list_display = ("message_id", "export", "created", "published")
    search_fields = ("job_id",)
    search_help_text = gettext_lazy("Paste the id of an export or of a message.")

    def get_queryset(self, request: HttpRequest) -> QuerySet[Any]:
        """Return the messages of exports in scope."""
        rows, mine = admin.ModelAdmin.get_queryset(self, request), tenant_scope(request)
        return (
            rows
            if mine.tenant_ids is None
            else rows.filter(job_id__in=mine.narrow(ExportJob.objects.all()).values("id"))
        )

    def get_search_results(
        self,
        request: HttpRequest,  # noqa: ARG002 - the framework's signature
        queryset: QuerySet[Any],
        search_term: str,
    ) -> tuple[QuerySet[Any], bool]:
        """Keep what waits, which an index carries; published ones are found by an id only."""
        if not search_term.strip():
            return queryset.filter(published_at=None), False
        meant = as_uuid(search_term.strip())
        return queryset.filter(Q(job_id=meant) | Q(message_id=meant)), False

    @admin.display(description=gettext_lazy("export"))
    def export(self, message: OutboxMessage) -> SafeString:
        """Link to the export."""
        return _link(message.job_id)

    @admin.display(description=gettext_lazy("written"))
    def created(self, message: OutboxMessage) -> SafeString:
        """Show how long ago."""
        return time_tag(message.created_at)

    @admin.display(description=gettext_lazy("sent to the broker"))
    def published(self, message: OutboxMessage) -> SafeString | str:
        """Show when the broker took it."""
        return time_tag(message.published_at) if message.published_at else "—"


@dataclass(frozen=True, slots=True)
class PlainList:
    """A list of what has a key of several columns, which Django's own lists refuse."""

    title: Promise
    permission: str
    rows: Callable[[], QuerySet[Any]]
    keyset: Keyset
    columns: tuple[Promise, ...]
    cells: Callable[[Any], tuple[Any, ...]]


PLAIN_LISTS = {
    "cancellationrequest": PlainList(
        title=gettext_lazy("Cancellation requests"),
        permission="exports.view_cancellationrequest",
        rows=CancellationRequest.objects.all,
        keyset=Keyset(("recorded_at", "id")),
        columns=(
            gettext_lazy("Recorded"),
            gettext_lazy("Export"),
            gettext_lazy("Outcome"),
            gettext_lazy("By"),
            gettext_lazy("Why"),
        ),
        cells=lambda row: (
            time_tag(row.recorded_at),
            _link(row.job_id),
            OUTCOMES[row.outcome],
            name_actor(row.requested_by),
            row.reason or "—",
        ),
    ),
    "delivery": PlainList(
        title=gettext_lazy("Deliveries"),
        permission="exports.view_delivery",
        rows=lambda: Delivery.objects.select_related("tenant"),
        keyset=Keyset(("tenant_id", "delivery_key"), descending=False),
        columns=(gettext_lazy("Delivery key"), gettext_lazy("First export"), gettext_lazy("Tenant")),
        cells=lambda row: (id_tag(row.delivery_key), _link(row.original_job_id), row.tenant.name),
    ),
}
"""By the last part of each list's address."""


def plain_list_urls(admin_view: Callable[..., Any]) -> list[URLPattern]:
    """Return the addresses of these lists, named as Django names its own."""
    return [
        path(f"exports/{name}/", admin_view(partial(_list_view, shown=each)), name=f"exports_{name}_changelist")
        for name, each in PLAIN_LISTS.items()
    ]


@require_safe
def _list_view(request: HttpRequest, *, shown: PlainList) -> HttpResponseBase:
    """Show one page of a list in scope; a position that is none leads to the first page."""
    require_permission(request, shown.permission)
    try:
        found = shown.keyset.page(selected_scope(request).narrow(shown.rows()), 50, request.GET.get(CURSOR_VAR))
    except InvalidCursorError:
        return HttpResponseRedirect(request.path)
    context: dict[str, Any] = {"columns": shown.columns, "rows": list(map(shown.cells, found.rows)), "page": found}
    return render_page(request, "admin/exports/plain_list.html", str(shown.title), [], **context)
