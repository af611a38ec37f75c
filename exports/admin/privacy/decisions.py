"""The page on which a user decides the possible matches of many privacy requests at once."""

from collections.abc import Iterator, Mapping
from datetime import timedelta
from typing import Any, Final
from uuid import UUID

from django import forms
from django.contrib import messages
from django.core.exceptions import BadRequest
from django.db import OperationalError
from django.db.models import Q, QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.template.defaultfilters import pluralize
from django.urls import reverse
from django.utils import timezone

from exports.access import TenantScope, actor_name
from exports.admin.base import navigation
from exports.admin.base.access import (
    may,
    require_permission,
    selected_scope,
    tenant_scope,
)
from exports.admin.base.lists import paginate
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import REFRESH_HEADER, AttentionItem, Page
from exports.admin.privacy.matches import ask_about, describe_matches, describe_origins, describe_same_person
from exports.admin.privacy.search import BUSY
from exports.choices import LinkState
from exports.contacts.fields import get_fields
from exports.models import AuditEntry, PrivacyLink, PrivacyNotice, PrivacyRequest, RequestKind
from exports.models.audit import PREVIEW_AUDIT_INTERVAL, format_contact_numbers
from exports.privacy.requests import DecidedError, decide_match
from exports.privacy.subjects import Match, SubjectError, find_all_matches
from exports.queries.exports import as_uuid
from exports.queries.keyset import Keyset
from exports.support.dates import format_day

MAX_ATTENTION_ITEMS: Final = 20
MAX_SEPARATE_ITEMS: Final = 3
"""More requests with undecided matches than this need attention as one item."""
MAX_PAGE_MATCHES: Final = 500
"""A page with more shows fewer requests. Each match is an input, and a form with thousands of them is refused."""
_SHORTEST_MONTH: Final = timedelta(days=28)


def filter_undecided(scope: TenantScope) -> QuerySet[PrivacyRequest]:
    states = [state for state in LinkState if state.is_undecided]
    request_ids = PrivacyLink.objects.filter(state__in=states).values("request_id")
    return scope.narrow(PrivacyRequest.objects.filter(lifted_at=None, id__in=request_ids))


def list_waiting_requests(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    """Yield "Needs attention" items for overdue requests, and for undecided matches (rule 5)."""
    if not may(request, "view_privacyrequest"):
        return
    undecided = filter_undecided(scope)
    overdue = _find_overdue(scope)
    for shown in overdue:
        summary = f"It was due on {format_day(shown.due_on)}, and is not finished."
        url = reverse("admin:privacy_request", args=[shown.id])
        yield AttentionItem("red", "Overdue", shown.title, summary, shown.created_at, "Review", url)

    not_overdue = undecided.exclude(id__in=[shown.id for shown in overdue])
    waiting = list(not_overdue.prefetch_related("links").order_by("created_at")[: MAX_SEPARATE_ITEMS + 1])
    if len(waiting) > MAX_SEPARATE_ITEMS:
        subject = f"{undecided.count():,} privacy requests"
        summary = "Some contacts may be the people who made them."
        url = reverse("admin:privacy_decisions")
        yield AttentionItem("amber", "Same person?", subject, summary, waiting[0].created_at, "Review", url)
        return

    for shown in waiting:
        count = len([link for link in shown.links.all() if LinkState(link.state).is_undecided])
        summary = f"{count} contact{pluralize(count)} may be the person who made this request."
        url = reverse("admin:privacy_request", args=[shown.id])
        yield AttentionItem("amber", "Same person?", shown.title, summary, shown.created_at, "Review", url)


def _find_overdue(scope: TenantScope) -> list[PrivacyRequest]:
    # The query only narrows down the candidates. `is_overdue` has the rule.
    unsent = PrivacyNotice.objects.filter(closed_at=None).values("request_id")
    unprocessed = PrivacyRequest.objects.filter(process_at__isnull=False).values("id")
    unconfirmed = filter_undecided(scope).exclude(links__state=LinkState.CONFIRMED)
    unfinished = unconfirmed.values("id").union(unsent, unprocessed)
    is_old = Q(received_on__lt=timezone.localdate() - _SHORTEST_MONTH)
    old = scope.narrow(PrivacyRequest.objects.filter(is_old, id__in=unfinished)).order_by("received_on")
    candidates = old.prefetch_related("links", "notices")[:MAX_ATTENTION_ITEMS]
    return [candidate for candidate in candidates if candidate.is_overdue]


def view_matches(request: HttpRequest, shown: PrivacyRequest) -> list[Match]:
    return _view_all_matches(request, shown.tenant_id, [shown])[shown.id]


def _view_all_matches(request: HttpRequest, tenant_id: UUID, shown: list[PrivacyRequest]) -> dict[UUID, list[Match]]:
    """Return the contacts of a tenant's requests, and record in the audit log that the user saw their values."""
    found = find_all_matches(tenant_id, [each.id for each in shown])
    seen = {each: [match.contact.id for match in found[each.id] if not match.contact.deleted_at] for each in shown}
    audit_viewing(request, seen)
    return found


def audit_viewing(request: HttpRequest, seen: Mapping[PrivacyRequest, list[int]]) -> None:
    """Record who saw which contacts. When the page refreshes itself, a recent entry for the same ones is enough."""
    actor, action = actor_name(request.user), "Viewed matches"
    details = {shown: format_contact_numbers(numbers) for shown, numbers in seen.items() if numbers}
    # Any client can send the header, so it alone must not prevent an entry.
    if REFRESH_HEADER in request.headers:
        recent = Q(actor=actor, action=action, recorded_at__gt=timezone.now() - PREVIEW_AUDIT_INTERVAL)
        for shown, detail in list(details.items()):
            if AuditEntry.objects.about(shown).filter(recent, detail=detail).exists():
                del details[shown]
    AuditEntry.objects.record_each(actor, action, details.items())


class DecisionForm(forms.Form):
    contact = forms.IntegerField(min_value=1, max_value=2**63 - 1)
    decision = forms.ChoiceField(choices=[("same", "Same person"), ("other", "Someone else")])

    def apply(self, request: HttpRequest, shown: PrivacyRequest) -> bool:
        """Record a valid decision, or show the user why that failed. Return whether it was recorded."""
        is_same_person = self.cleaned_data["decision"] == "same"
        if is_same_person and shown.kind == RequestKind.ERASURE:
            require_permission(request, "add_privacyrequest")
        try:
            decide_match(shown, self.cleaned_data["contact"], actor_name(request.user), is_same_person=is_same_person)
        except (SubjectError, DecidedError) as error:
            messages.error(request, f"{shown.title}: {error}")
            return False
        except OperationalError:
            messages.error(request, f"{shown.title}: {BUSY}")
            return False
        return True


class DecisionsView(Page[Any]):
    """Each answer is posted as `decision:REQUEST:CONTACT`."""

    parent = navigation.PRIVACY
    permission = "view_privacyrequest"
    stale_guard = StaleGuard.CUSTOM  # `decide_match()` refuses a conflicting decision.
    template_name = "admin/exports/privacy/decisions.html"
    title = "Possible matches"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        waiting = filter_undecided(selected_scope(self.request)).select_related("tenant")
        keyset = Keyset(("created_at", "id"))
        page = paginate(self.request, waiting, keyset)
        while PrivacyLink.objects.filter(request__in=page.rows).count() > MAX_PAGE_MATCHES and len(page.rows) > 1:
            page = paginate(self.request, waiting, keyset, size=len(page.rows) // 2)
        questions = {}
        for tenant_id in {shown.tenant_id for shown in page.rows}:
            fields = get_fields(tenant_id)
            own = [shown for shown in page.rows if shown.tenant_id == tenant_id]
            for request_id, matches in _view_all_matches(self.request, tenant_id, own).items():
                questions[request_id] = ask_about(fields, describe_matches(fields, matches))
        origins = describe_origins(page.rows)
        groups = [(shown, origins[shown.id], describe_same_person(shown), questions[shown.id]) for shown in page.rows]
        return super().get_context_data(page=page, groups=groups, **kwargs)

    def post(self, request: HttpRequest, **_kwargs: Any) -> HttpResponse:
        require_permission(request, "change_privacyrequest")
        visible = tenant_scope(request).narrow(PrivacyRequest.objects.all())
        # All answers are checked before the first is saved.
        answers = [(get_object_or_404(visible, id=id_), form) for id_, form in _read_answers(request)]

        count = 0
        for shown, form in answers:
            if form.apply(request, shown):
                count += 1
        if count:
            messages.success(request, f"Saved {count} decision{pluralize(count)}.")
        return redirect(request.get_full_path())


def _read_answers(request: HttpRequest) -> Iterator[tuple[UUID, DecisionForm]]:
    for name, decision in request.POST.items():
        if not (name.startswith("decision:") and decision):
            continue
        id_text, _, number = name.removeprefix("decision:").partition(":")
        request_id = as_uuid(id_text)
        form = DecisionForm({"contact": number, "decision": decision})
        if request_id is None or not form.is_valid():
            raise BadRequest("Invalid decision.")
        yield request_id, form
