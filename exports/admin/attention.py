"""Collects the items that need a user's attention.

They appear in the sidebar, in the overview and on the "Needs attention" page. Every role sees the exports that do
not go out, and what stops them. Any other item is shown only to those who can act on it.
"""

from collections.abc import Callable, Iterable, Iterator
from typing import Any, Final
from uuid import UUID

from django.core.cache import cache
from django.http import HttpRequest, HttpResponse
from django.urls import reverse

from exports.access import TenantScope, actor_name, find_possible_aliases
from exports.admin.base import navigation
from exports.admin.base.access import get_tenant_choice, may, per_request, selected_scope
from exports.admin.base.formats import format_count
from exports.admin.base.views import AttentionItem, Page
from exports.admin.contacts.imports import list_import_problems
from exports.admin.contacts.unanswered import list_unanswered
from exports.admin.exports.attention_rows import list_export_rows
from exports.admin.exports.link_problems import list_link_problems
from exports.admin.partners.declined import list_declined_versions
from exports.admin.partners.purposes import list_missing_purposes
from exports.admin.partners.stop_files import list_possible_stop_files
from exports.admin.privacy.decisions import list_waiting_requests
from exports.admin.privacy.notices import list_missing_addresses
from exports.admin.schedules.notices import list_rejected_schedules
from exports.admin.status_text import label_hold
from exports.admin.system.health import get_stalls, list_outages, list_stalls
from exports.admin.system.hold_links import find_remedy_link, freeze_links, is_ours_to_mend, list_active_holds
from exports.admin.system.rewinds import list_open_rewind
from exports.admin.team.clients import list_expiring_tokens
from exports.choices import HoldCause
from exports.contracts.versions import load_versions_without_terms
from exports.models import Destination, Hold
from exports.operations.health import OUTAGES, Stall, Work
from exports.queries.attention import (
    MAX_STUCK,
    MAX_WAITING,
    Waiting,
    find_expiring_keys,
    find_holds_on_responses,
    find_proposals,
    find_undecided_exports,
)
from exports.queries.exports import has_unfinished_exports
from exports.queries.holds import ActiveHold, Scope, filter_holds
from exports.support.dates import format_day

COUNT_CACHE_SECONDS: Final = 30
MAX_UNDECIDED: Final = 1_000
MAX_EXPORT_ROWS: Final = 25
UNREAD_RESPONSES: Final = "We may not see whether they have accepted or rejected a file."


def _list_blocked_partners(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    """Yield "Needs attention" items about partners.

    There is an item for each contract version that awaits approval, and for each partner with late or held exports.
    """
    if not may(request, "view_exportjob", "view_destinationcontract"):
        return

    queues = {stall.item.destination.id: stall for stall in get_stalls(request) if stall.work is Work.EXPORTS}
    proposals = find_proposals(scope) if may(request, "confirm_destinationcontract") else ()
    versions = load_versions_without_terms([version.destination for version in proposals])
    own_names = find_possible_aliases(actor_name(request.user)) if proposals else set()

    for version in proposals:
        partner = version.destination
        action = "Review"
        summary = f"Contract version {version.version} needs approval."
        if own_names.intersection(versions[partner.id].authors) and not partner.tenant.allows_self_approval:
            action = "Open"
            summary += " You count as one of its authors, so you cannot approve it."
        if partner.active_contract_id is None and partner.id in queues:
            # Its exports wait for this approval, so one item covers both.
            summary += f" {_count_waiting(queues.pop(partner.id).item)}"
        url = reverse("admin:exports_destinationcontract_change", args=[version.id])
        yield AttentionItem("blue", "Approval", partner.name, summary, version.created_at, action, url)

    for stall in queues.values():
        yield _describe_waiting(request, stall)


def _count_waiting(waiting: Waiting) -> str:
    subject = "export is" if waiting.count == 1 else "exports are"
    return f"{format_count(waiting.count, MAX_WAITING)} {subject} waiting."


def _describe_waiting(request: HttpRequest, stall: Stall) -> AttentionItem:
    waiting: Waiting = stall.item
    held = waiting.held
    if stall.cause in OUTAGES:
        # During an outage, ending the hold would not start the exports.
        held = None

    label = stall.work.label
    if held and not held.is_full:
        label = label_hold(held)
    summary = f"{_count_waiting(waiting)} {stall.reason}"
    action, url = _choose_waiting_action(request, waiting.destination, held)
    return AttentionItem("amber", label, stall.subject, summary, stall.since, action, url)


def _choose_waiting_action(request: HttpRequest, partner: Destination, held: ActiveHold | None) -> tuple[str, str]:
    """Return the label and URL of the button beside a partner's waiting exports."""
    if held is None:
        return "Check health", reverse("admin:health")
    if held.is_full:
        query = {"destination": str(partner.id), "status": "in_progress"}
        return "Open exports", reverse("admin:exports_exportjob_changelist", query=query)
    if remedy := find_remedy_link(request, held, partner.id):
        return remedy
    if held.scope is Scope.DESTINATION:
        return "Open partner", reverse("admin:exports_destination_change", args=[partner.id])
    return "Open hold", reverse("admin:exports_hold_change", args=[held.id])


def _list_connection_problems(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    """Yield an item for each partner whose connection needs a change of ours, or whose responses cannot be read.

    A partner is left out if its exports already show the cause.
    """
    if not may(request, "view_exportjob", "view_destinationcontract"):
        return
    listed = {stall.item.destination.id for stall in get_stalls(request) if stall.work in {Work.EXPORTS, Work.UPLOADS}}
    unreachable = Hold.objects.filter(cause=HoldCause.UNREACHABLE, ended_at=None, destination__is_enabled=True)
    holds = filter_holds(unreachable, scope).select_related("destination").order_by("is_outage", "created_at")
    consequences = dict.fromkeys(filter(is_ours_to_mend, holds[:MAX_STUCK]), "No export can be sent to them.")
    consequences |= dict.fromkeys(find_holds_on_responses(scope), UNREAD_RESPONSES)

    for hold, consequence in consequences.items():
        if hold.destination_id in listed:
            continue
        summary = f"{consequence} {hold.reason}"
        partner_link = "Open partner", reverse("admin:exports_destination_change", args=[hold.destination_id])
        action, url = find_remedy_link(request, hold, hold.destination_id) or partner_link
        yield AttentionItem("amber", label_hold(hold), str(hold.destination), summary, hold.created_at, action, url)


def _list_expiring_keys(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    if not may(request, "add_destinationcontract"):
        return
    for partner, expiry in find_expiring_keys(scope):
        summary = f"Valid until {format_day(expiry)}. Later exports are held. Ask the partner for a new key."
        url = reverse("admin:exports_destination_change", args=[partner.id])
        yield AttentionItem("amber", "PGP key", partner.name, summary, None, "Open partner", url)


Provider = Callable[[HttpRequest, TenantScope], Iterable[AttentionItem]]

PROVIDERS: Final[list[Provider]] = [
    list_open_rewind,
    list_outages,
    list_stalls,
    list_rejected_schedules,
    _list_blocked_partners,
    _list_connection_problems,
    list_link_problems,
    list_declined_versions,
    list_missing_purposes,
    list_possible_stop_files,
    _list_expiring_keys,
    list_expiring_tokens,
    list_waiting_requests,
    list_missing_addresses,
    list_import_problems,
    list_unanswered,
]
"""The functions that build the "Needs attention" list.

Each function checks that an item is for this user. The functions run whenever the sidebar's count is refreshed,
so their queries must use an index and a row limit.
"""


@per_request
def _run_providers(request: HttpRequest) -> list[AttentionItem]:
    scope = selected_scope(request)
    items: list[AttentionItem] = []
    for provider in PROVIDERS:
        items.extend(provider(request, scope))
    return items


def count_items(request: HttpRequest) -> int:
    """Return the number of items on the "Needs attention" list.

    At most `MAX_UNDECIDED` exports are counted. This limit does not apply to other kinds of items.
    """
    return len(_run_providers(request)) + len(find_undecided(request))


def count_unlisted(request: HttpRequest, listed: list[AttentionItem]) -> int:
    return count_items(request) - sum(item.count for item in listed)


def refresh_item_count(request: HttpRequest) -> str:
    """Count the items that need attention, and return the text of the sidebar's badge.

    The text is cached. It is empty if there are no items.
    """
    count = count_items(request)
    text = format_count(count, MAX_UNDECIDED) if count else ""
    cache.set(_get_cache_key(request), (get_tenant_choice(request), text), COUNT_CACHE_SECONDS)
    return text


def get_cached_item_count(request: HttpRequest) -> str | None:
    """Return the cached "Needs attention" count for the sidebar's badge, or None if it is not cached.

    Counting the items takes longer than rendering a typical page. If the count is not cached, most pages
    are therefore rendered without it. The browser then fetches the count from `CountView`.
    """
    choice, text = cache.get(_get_cache_key(request), (None, None))
    return str(text) if choice == get_tenant_choice(request) else None


class CountView(Page[Any]):
    parent = navigation.ATTENTION
    permission = "view_exportjob"

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        return HttpResponse(refresh_item_count(self.request), content_type="text/plain")


def invalidate_item_count(request: HttpRequest) -> None:
    cache.delete(_get_cache_key(request))


def _get_cache_key(request: HttpRequest) -> str:
    """Return one key for all choices of tenant, because an action in one tab can change the count in another."""
    return f"attention:{request.user.pk}"


@per_request
def find_undecided(request: HttpRequest) -> list[UUID]:
    """Return the IDs of up to `MAX_UNDECIDED` exports that need a user's decision.

    Only exports that belong to the selected tenants are included.
    """
    if not may(request, "view_exportjob"):
        return []
    return find_undecided_exports(selected_scope(request), MAX_UNDECIDED)


def list_items(request: HttpRequest, max_export_rows: int) -> list[AttentionItem]:
    """Return the entries of the "Needs attention" list in display order.

    The order is:

    1. Errors reported by the functions in `PROVIDERS`.
    2. Exports that need a user's decision, oldest first, in at most `max_export_rows` rows.
    3. All other entries from `PROVIDERS`.
    """
    exports = list_export_rows(request, find_undecided(request), max_export_rows)
    provided = _run_providers(request)
    errors = [item for item in provided if item.tone == "red"]
    others = [item for item in provided if item.tone != "red"]
    return errors + exports + others


class AttentionView(Page[Any]):
    parent = navigation.ATTENTION
    permission = "view_exportjob"
    template_name = "admin/exports/attention.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        items = list_items(self.request, MAX_EXPORT_ROWS)
        return super().get_context_data(
            items=items,
            attention_count=refresh_item_count(self.request),
            export_count=len(find_undecided(self.request)),
            unlisted_count=count_unlisted(self.request, items),
            is_count_capped=len(find_undecided(self.request)) == MAX_UNDECIDED,
            holds=list_active_holds(self.request) if may(self.request, "view_hold") else [],
            in_progress=has_unfinished_exports(selected_scope(self.request)),
            freeze_links=freeze_links(self.request),
            **kwargs,
        )
