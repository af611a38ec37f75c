"""Pages for listing holds, pausing or stopping exports, and ending a hold (invariant I5)."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import assert_never
from uuid import UUID

from django.contrib import admin, messages
from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.http import Http404, HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.shortcuts import get_object_or_404
from django.urls import URLPattern, path, reverse
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.views.decorators.http import require_http_methods

from exports.access import TenantScope, actor_name
from exports.actions.holds import (
    MANUALLY_ENDED_CAUSES,
    AlreadyEnded,
    EndHoldRequest,
    HoldEnded,
    HoldOpened,
    IdReused,
    NotEndable,
    PauseRequest,
    end_hold,
    open_hold,
)
from exports.admin.access import covers_all_tenants, has_many_tenants, require_permission, tenant_scope
from exports.admin.filters import OpenHoldFilter
from exports.admin.formats import format_row_count, moment_tag, render_component, time_tag
from exports.admin.forms import ActionForm, hidden_uuid, long_text, posted_data
from exports.admin.lists import ConsoleAdmin
from exports.admin.request_ids import request_id_for
from exports.admin.status_text import END_HOLD, REQUEST_ID_REUSED, format_hold_target, label_hold
from exports.admin.views import Notice, render_notice, render_page
from exports.models import Destination, ExportJob, Hold, Tenant
from exports.queries.evidence_text import format_actor
from exports.queries.exports import as_uuid
from exports.queries.holds import Scope, filter_holds, scope_of
from exports.queries.keyset import Keyset
from exports.states import HoldCause, Status

Links = list[tuple[str, str]]
MAX_COUNTED = 1_000
"""The maximum number of exports to count when previewing the effect of a new hold."""
FORM_TEMPLATE = "admin/exports/form.html"
ALL_TENANTS_REQUIRED = "This affects the exports of all tenants, so it requires membership of every tenant."


class HoldAdmin(ConsoleAdmin):
    keyset = Keyset(("created_at", "id"))
    list_display = ("applies_to", "tenant_name", "cause_text", "reason", "opened", "status")
    empty_text = "No holds yet. Pauses, connection failures and safety checks appear here."
    list_filter = (OpenHoldFilter,)
    list_select_related = ("tenant", "destination__tenant")
    fields = ("applies_to", "tenant_name", "cause_text", "reason", "opened", "until", "status", "end_reason")

    def get_urls(self) -> list[URLPattern]:
        view = self.admin_site.admin_view
        own = [
            path("pause/", view(pause_view), name="exports_hold_pause"),
            path("freeze/", view(freeze_view), name="exports_hold_freeze"),
            path("<uuid:hold_id>/end/", view(end_view), name="exports_hold_end"),
        ]
        return [*own, *super().get_urls()]

    def narrow(self, rows: QuerySet[Hold], scope: TenantScope) -> QuerySet[Hold]:
        return filter_holds(rows, scope)

    def list_links(self, request: HttpRequest) -> Links:
        """Return the "Stop all exports" link.

        Omit the link if the user does not administer every tenant, or if all exports are already stopped.
        """
        frozen = Hold.objects.filter(cause=HoldCause.FROZEN, ended_at=None)
        is_allowed = request.user.has_perm("exports.add_hold") and covers_all_tenants(request) and not frozen.exists()
        return [("Stop all exports", reverse("admin:exports_hold_freeze"))] if is_allowed else []

    def links(self, request: HttpRequest, obj: Hold) -> Links:
        return end_links(request, [obj])

    @admin.display(description="applies to")
    def applies_to(self, hold: Hold) -> str:
        return format_hold_target(hold)

    @admin.display(description="tenant")
    def tenant_name(self, hold: Hold) -> str:
        return str(hold.tenant or (hold.destination.tenant if hold.destination else "All"))

    @admin.display(description="cause")
    def cause_text(self, hold: Hold) -> str:
        return label_hold(hold)

    @admin.display(description="since")
    def opened(self, hold: Hold) -> SafeString:
        return render_component("byline", at=hold.created_at, by=hold.created_by)

    @admin.display(description="status")
    def status(self, hold: Hold) -> SafeString:
        if hold.ended_at is None:
            return render_component("badge", label="Active", tone="amber")
        return format_html("Ended {}", render_component("byline", at=hold.ended_at, by=hold.ended_by))

    @admin.display(description="reason for ending")
    def end_reason(self, hold: Hold) -> str:
        return hold.ended_reason or "—"


def may_end(request: HttpRequest, hold: Hold) -> bool:
    """Return whether the user may end a hold.

    The hold must be active and within the user's tenant scope. Its cause must be in
    `MANUALLY_ENDED_CAUSES`. If a failed safety check caused the hold, an operator may end it. Other holds
    require an administrator.
    """
    cause = HoldCause(hold.cause)
    if hold.ended_at is not None or cause not in MANUALLY_ENDED_CAUSES:
        return False
    permission = "exports.release_guard" if cause is HoldCause.GUARD else "exports.change_hold"
    is_in_scope = covers_all_tenants(request) if scope_of(hold) is Scope.EVERYTHING else _may_view(request, hold)
    return request.user.has_perm(permission) and is_in_scope


def _may_view(request: HttpRequest, hold: Hold) -> bool:
    tenant_id = hold.tenant_id or (hold.destination.tenant_id if hold.destination else None)
    return tenant_id is None or tenant_scope(request).covers(tenant_id)


def end_links(request: HttpRequest, holds: Iterable[Hold]) -> Links:
    """Return links for ending the given holds, at most one link per hold.

    If a hold is due to a new SSH host key and the user may propose contracts, link to the "Review new
    host key" page. Otherwise, if the user may end the hold, link to the page for ending it.
    """
    links = []
    for hold in holds:
        if hold.has_new_host_key and request.user.has_perm("exports.add_destinationcontract"):
            url = reverse("admin:exports_destination_host_key", args=[hold.destination_id])
            links.append(("Review new host key", url))
        elif may_end(request, hold):
            links.append((END_HOLD[HoldCause(hold.cause)], reverse("admin:exports_hold_end", args=[hold.id])))
    return links


def hold_links(request: HttpRequest, tenant_id: UUID) -> Links:
    holds = list(Hold.objects.filter(tenant_id=tenant_id, destination=None, job_id=None, ended_at=None))
    links = end_links(request, holds)
    if request.user.has_perm("exports.add_hold") and not any(hold.cause == HoldCause.PAUSED for hold in holds):
        links.append(("Pause", reverse("admin:exports_hold_pause", query={"tenant": str(tenant_id)})))
    return links


@dataclass(frozen=True, slots=True)
class _HoldTarget:
    """What a new hold will apply to: one partner, one tenant or the whole installation.

    Attributes:
        scope: The values of the `Hold` columns that identify the partner or tenant.
    """

    title: str
    url: str
    scope: Mapping[str, UUID | None]


class PauseForm(ActionForm):
    """The form for pausing exports. It requires a reason. `hold_id` makes the submission idempotent."""

    hold_id = hidden_uuid()
    reason = long_text("Reason", help_text="Shown on every export that waits for it.")


@require_http_methods(["GET", "HEAD", "POST"])
def pause_view(request: HttpRequest) -> HttpResponseBase:
    """Serve the page that pauses the exports of the partner or tenant named in the query string.

    Raise Http404 if the partner or tenant does not exist or the user may not access it.
    """
    require_permission(request, "exports.add_hold")
    scope = tenant_scope(request)
    if destination_id := as_uuid(request.GET.get("destination", "")):
        partner = get_object_or_404(scope.narrow(Destination.objects.all()), id=destination_id)
        title = f"Pause {partner.name}"
        url = reverse("admin:exports_destination_change", args=[partner.id])
        return _open_hold_view(
            request, _HoldTarget(title, url, {"tenant_id": partner.tenant_id, "destination_id": partner.id})
        )
    tenant = get_object_or_404(scope.narrow(Tenant.objects.all(), "id"), id=as_uuid(request.GET.get("tenant", "")))
    title = f"Pause all exports of {tenant.name}" if has_many_tenants(request) else "Pause all exports"
    url = reverse("admin:exports_tenant_change", args=[tenant.id])
    return _open_hold_view(request, _HoldTarget(title, url, {"tenant_id": tenant.id, "destination_id": None}))


@require_http_methods(["GET", "HEAD", "POST"])
def freeze_view(request: HttpRequest) -> HttpResponseBase:
    """Serve the "Stop all exports" page, where a user can create a global hold.

    Until the hold ends, no export is claimed by a worker or authorized for delivery.
    """
    require_permission(request, "exports.add_hold")
    everything = {"tenant_id": None, "destination_id": None}
    target = _HoldTarget("Stop all exports", reverse("admin:exports_hold_changelist"), everything)
    if not covers_all_tenants(request):
        return render_notice(request, target.title, _breadcrumbs(), Notice("amber", ALL_TENANTS_REQUIRED), status=403)
    return _open_hold_view(request, target)


def _breadcrumbs() -> Links:
    return [("Holds", reverse("admin:exports_hold_changelist"))]


def _open_hold_view(request: HttpRequest, target: _HoldTarget) -> HttpResponseBase:
    held = Hold.objects.filter(**target.scope, job_id=None, cause__in=(HoldCause.PAUSED, HoldCause.FROZEN))
    active_hold = held.filter(ended_at=None).first()
    if active_hold is not None and request.method != "POST":
        notice = Notice(
            "amber",
            f"Already on hold: {active_hold.reason}",
            (),
            tuple(end_links(request, [active_hold])),
        )
        return render_notice(request, target.title, _breadcrumbs(), notice, status=200)
    # The ID changes when a pause ends, so that a later pause is a new request but a second tab is a replay.
    request_key = f"{target.scope} {held.exclude(ended_at=None).count()}"
    form = PauseForm(posted_data(request), initial={"hold_id": request_id_for(request, "pause", request_key)})
    if request.method == "POST" and form.is_valid():
        pause = PauseRequest(
            id=form.cleaned_data["hold_id"],
            created_by=actor_name(request.user),
            reason=form.cleaned_data["reason"],
            **target.scope,
        )
        match open_hold(pause):
            case HoldOpened():
                messages.success(request, f"Done: {target.title}.")
                return HttpResponseRedirect(target.url)
            case IdReused():
                return render_notice(
                    request, target.title, _breadcrumbs(), Notice("red", REQUEST_ID_REUSED), status=409
                )
            case result:
                assert_never(result)
    context = {"effects": _describe_effects(request, target), "button": target.title, "back": target.url}
    status = 400 if form.errors else 200
    return render_page(
        request, FORM_TEMPLATE, target.title, _breadcrumbs(), status=status, form=form, is_dangerous=True, **context
    )


def _describe_effects(request: HttpRequest, target: _HoldTarget) -> list[str]:
    running, queued = (_count_exports(request, target, status) for status in (Status.RUNNING, Status.QUEUED))
    if target.scope["tenant_id"] is None:
        return [
            f"No export starts at all. Waiting now: {queued}.",
            f"Being prepared now: {running}. They return to the queue without being sent.",
            "Uploads in progress continue. They can no longer be stopped.",
        ]
    return [
        f"No export starts until an administrator ends the pause. Waiting now: {queued}.",
        f"Being prepared now: {running}. They will still be sent unless you cancel them.",
        "Waiting exports can still be cancelled or moved to another partner.",
    ]


def _count_exports(request: HttpRequest, target: _HoldTarget, status: Status) -> str:
    scope = {name: value for name, value in target.scope.items() if value is not None}
    return format_row_count(tenant_scope(request).narrow(ExportJob.objects.filter(status=status, **scope)), MAX_COUNTED)


class EndForm(ActionForm):
    reason = long_text("Reason", help_text="Saved permanently in the audit log.")


@require_http_methods(["GET", "HEAD", "POST"])
def end_view(request: HttpRequest, hold_id: UUID) -> HttpResponseBase:
    require_permission(request, "exports.view_hold")
    hold = Hold.objects.select_related("tenant", "destination").filter(id=hold_id).first()
    if hold is None or not _may_view(request, hold):
        raise Http404
    title = f"{END_HOLD.get(HoldCause(hold.cause), 'End the hold')}: {format_hold_target(hold)}"
    if scope_of(hold) is Scope.TENANT and has_many_tenants(request):
        title += f" of {hold.tenant}"
    if hold.ended_at is not None:
        status = 409 if request.method == "POST" else 200
        return render_notice(request, title, _breadcrumbs(), _describe_ended(hold), status=status)
    if not may_end(request, hold):
        if hold.cause != HoldCause.FROZEN or not request.user.has_perm("exports.change_hold"):
            raise PermissionDenied
        return render_notice(request, title, _breadcrumbs(), Notice("amber", ALL_TENANTS_REQUIRED), status=403)
    form = EndForm(posted_data(request))
    if request.method == "POST" and form.is_valid():
        return _end(request, hold, form, title)
    is_guard = hold.cause == HoldCause.GUARD
    release_effect = "The file is prepared again, and sent if it looks like the one described here."
    resume_effect = "Waiting exports start within seconds, unless another hold applies to them."
    since = format_html("On hold since {}: {}", moment_tag(hold.created_at), hold.reason)
    context = {
        "effects": [since, release_effect if is_guard else resume_effect],
        "button": END_HOLD[HoldCause(hold.cause)],
        "back": _get_target_url(hold),
    }
    status = 400 if form.errors else 200
    return render_page(request, FORM_TEMPLATE, title, _breadcrumbs(), status=status, form=form, **context)


def _end(request: HttpRequest, hold: Hold, form: EndForm, title: str) -> HttpResponseBase:
    ending = EndHoldRequest(hold_id=hold.id, ended_by=actor_name(request.user), reason=form.cleaned_data["reason"])
    match end_hold(ending):
        case HoldEnded():
            messages.success(request, "The hold has ended.")
            return HttpResponseRedirect(_get_target_url(hold))
        case AlreadyEnded(current):
            return render_notice(request, title, _breadcrumbs(), _describe_ended(current), status=409)
        case NotEndable():
            raise PermissionDenied
        case result:
            assert_never(result)


def _get_target_url(hold: Hold) -> str:
    for name, key in (("exportjob", hold.job_id), ("destination", hold.destination_id), ("tenant", hold.tenant_id)):
        if key is not None:
            return reverse(f"admin:exports_{name}_change", args=[key])
    return reverse("admin:exports_hold_changelist")


def _describe_ended(hold: Hold) -> Notice:
    assert hold.ended_at is not None  # noqa: S101 - narrows the type
    by = format_html("{} ended it {}: {}", format_actor(hold.ended_by), time_tag(hold.ended_at), hold.ended_reason)
    return Notice("grey", "This hold has already ended.", (by,))
