"""The export list, and the URLs of all export pages."""

from collections import Counter
from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from django.db.models import QuerySet
from django.urls import URLPattern

from exports.admin.base import navigation
from exports.admin.base.formats import format_count
from exports.admin.base.lists import PAGE_SIZE, ConsoleAdmin, paginate
from exports.admin.base.views import Page, Route, build_urls
from exports.admin.exports.action_page import ACTION_ROUTES
from exports.admin.exports.banner.story import tell_story
from exports.admin.exports.bulk import (
    BulkView,
    DownloadResultsView,
    PlanView,
    describe_unfinished,
    find_bulk_actions,
)
from exports.admin.exports.detail import ContactsView, ExportView, ReceiptView
from exports.admin.exports.filter_form import TABS, ExportFilterForm, match_status
from exports.admin.exports.next_steps import NextSteps, list_next_steps
from exports.admin.exports.recipients import RecipientsView
from exports.admin.exports.report import DownloadView
from exports.admin.exports.sent_twice import SentTwiceView
from exports.admin.exports.start import StartExportView
from exports.models import ExportJob
from exports.queries.evidence_text import shorten_name
from exports.queries.exports import NEWEST_FIRST, has_unfinished_exports
from exports.queries.keyset import Keyset
from exports.states import Status

COUNTED_TABS: Final = ("in_progress", Status.OUTCOME_UNKNOWN, "failed")
UNCOUNTED_FILTERS: Final = frozenset({"q", "destination", "created_by", "attention"})
"""If any of these filters is active, the status tabs of the export list show no counts.

No database index covers both the status and one of these filters. Counting would therefore get slower
as the table grows.
"""
MAX_TAB_COUNT: Final = 100


class Row(NamedTuple):
    steps: NextSteps
    summary: str
    file_name: str


class ExportListView(Page[Any]):
    parent = navigation.EXPORTS
    permission = "view_exportjob"
    template_name = "admin/exports/export_list.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        request = self.request
        form = ExportFilterForm(request, request.GET)
        exports = form.get_exports_in_any_status()
        active = form.describe()

        keyset = Keyset(
            NEWEST_FIRST.columns,
            descending="attention" not in active,
            partitions=tuple(map(match_status, form.statuses)),
        )
        page = paginate(request, exports, keyset, PAGE_SIZE)
        bulk_actions = find_bulk_actions(request)

        if form.cleaned_data.get("status") in TABS:
            active.pop("status", None)  # The selected tab already shows it.
        counts: Counter[str] = Counter()
        if UNCOUNTED_FILTERS.isdisjoint(active):
            counts = _count_statuses(exports)

        return super().get_context_data(
            form=form,
            is_filtered=bool(active or form.errors),
            hidden_filters=[text for name, text in active.items() if form[name].is_hidden],
            tabs=list(_build_tabs(counts)),
            page=page,
            rows=[_describe_row(steps) for steps in list_next_steps(request, page.rows)],
            in_progress=has_unfinished_exports(form.scope),
            bulk_actions=bulk_actions,
            unfinished=describe_unfinished(request) if bulk_actions else [],
            **kwargs,
        )


def _describe_row(steps: NextSteps) -> Row:
    situation = steps.situation
    return Row(steps, tell_story(situation).summary, shorten_name(situation.job.expected_file_name, situation.job))


def _count_statuses(exports: QuerySet[ExportJob]) -> Counter[str]:
    """Count the exports by status, for the tabs in `COUNTED_TABS`.

    Each count is capped at `MAX_TAB_COUNT`.
    """
    newest = exports.order_by(*NEWEST_FIRST.ordering()).values_list("status", flat=True)
    queries = []
    for key in COUNTED_TABS:
        for status in TABS[key].statuses:
            queries.append(newest.filter(match_status(status))[:MAX_TAB_COUNT])

    first, *others = queries
    return Counter(first.union(*others, all=True))


def _build_tabs(counts: Counter[str]) -> Iterator[tuple[str, str, str]]:
    """Yield a tuple for each tab of the export list: (query string value, label, formatted count)."""
    for key, (label, statuses) in TABS.items():
        count = sum(counts[status] for status in statuses)
        yield key, label, format_count(count, MAX_TAB_COUNT) if count else ""


class ExportJobAdmin(ConsoleAdmin):
    def get_urls(self) -> list[URLPattern]:
        routes: tuple[Route, ...] = (
            ("", ExportListView, "changelist"),
            ("start/", StartExportView, "start"),
            ("download/", DownloadView, "download"),
            ("many/", PlanView, "many"),
            ("many/<uuid:pk>/", BulkView, "bulk"),
            ("many/<uuid:pk>/table/", DownloadResultsView, "bulk_table"),
            ("<str:pk>/change/", ExportView, "change"),
            ("<str:pk>/receipt/", ReceiptView, "receipt"),
            ("<str:pk>/contacts/", ContactsView, "contacts"),
            ("<str:pk>/recipients/", RecipientsView, "recipients"),
            ("<str:pk>/sent_twice/", SentTwiceView, "sent_twice"),
            *ACTION_ROUTES,
        )
        return build_urls(routes, name_prefix=self.url_prefix)
