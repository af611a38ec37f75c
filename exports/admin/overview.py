"""The overview page.

It shows a setup checklist, items that need attention, statistics, and each partner's recent exports.
"""

from dataclasses import dataclass, replace
from typing import Any, Final
from uuid import UUID

from django.conf import settings
from django.contrib.postgres.expressions import ArraySubquery
from django.db.models import Case, OuterRef, QuerySet, Subquery, TextField, Value, When
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse

from exports.access import TenantScope, name_roles
from exports.actions.change_contract import is_tested
from exports.admin.attention import count_unlisted, list_items, refresh_item_count
from exports.admin.base import navigation
from exports.admin.base.access import (
    TENANT_FIELD,
    TenantRequiredError,
    current_tenant,
    current_user,
    get_tenant_choice,
    has_many_tenants,
    may,
    selected_scope,
)
from exports.admin.base.colleagues import OWNER, advise, has_two_persons, name_colleagues
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Notice, Page
from exports.admin.notifications.forms import MANAGE_WEBHOOKS
from exports.admin.partners.approval import APPROVE, advise_on_approval
from exports.admin.partners.base import destination_url, get_start_permission, version_url
from exports.admin.status_text import NOT_NEEDED
from exports.admin.system.hold_links import PAUSES, freeze_links, list_active_holds, say_who_can_stop
from exports.compat.redirects import is_local_url
from exports.contacts.search import count_contacts
from exports.contracts.versions import load_versions
from exports.models import AuthorizedFile, ContactStore, Destination, DestinationContract, ExportJob, Schedule, Tenant
from exports.models.downloads import has_unfetched_file
from exports.notifications.sending import find_unreachable
from exports.queries.attention import find_proposals
from exports.queries.exports import IS_NOT_NEEDED, match_sent_in_last_day
from exports.states import UNFINISHED, Status

MAX_ITEMS: Final = 6
MAX_PARTNERS: Final = 25
MAX_RECENT_EXPORTS: Final = 30
SHOWN_STATUS: Final = Case(
    When(IS_NOT_NEEDED, then=Value(NOT_NEEDED.label)), default="status", output_field=TextField()
)


@dataclass(frozen=True, slots=True)
class SetupStep:
    """One line of the setup checklist. `url` is empty if the step is not for this user, or an earlier one is due."""

    label: str
    hint: str
    url: str
    is_done: bool
    button: str = ""
    """The label of the button, if it differs from that of the step."""


class OverviewView(Page[Any]):
    parent = navigation.OVERVIEW
    permission = ()  # It tells a user without a role what to do.
    template_name = "admin/index.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        request = self.request
        if may(request, "view_exportjob"):
            return super().get_context_data(**_build_overview_context(request), **kwargs)
        role_advice = advise(request, _find_only_tenant_id(request), "add_membership", "give you one")
        return super().get_context_data(role_advice=role_advice, **kwargs)


def _find_only_tenant_id(request: HttpRequest) -> UUID | None:
    """Return the tenant that the overview is about, or None if there is not exactly one."""
    try:
        return current_tenant(request).id
    except TenantRequiredError:
        return None


class SwitchTenantView(Page[Any]):
    """Stores the chosen tenant in the session, and redirects to `next`. An empty value selects all tenants."""

    parent = navigation.OVERVIEW
    permission = ()
    stale_guard = StaleGuard.NONE
    http_method_names = ["post"]

    def post(self, request: HttpRequest) -> HttpResponse:
        request.session[TENANT_FIELD] = get_tenant_choice(request)
        url = request.GET.get("next", "")
        if not is_local_url(url):
            url = self.get_back_url()
        return HttpResponseRedirect(url)


def _build_overview_context(request: HttpRequest) -> dict[str, Any]:
    scope = selected_scope(request)
    exports = scope.narrow(ExportJob.objects.all())
    delivered = exports.filter(status=Status.COMPLETED)
    stores = list(scope.narrow(ContactStore.objects.only("revision", "imported_at")))
    contacts = count_contacts(stores)
    partners = _load_partners(scope)
    is_set_up = any(partner.last_delivered_at for partner in partners) or delivered.exists()

    # The tenants to warn about if nobody would be notified of their problems.
    tenants = scope.narrow(Tenant.objects.order_by("name"), "id")
    if is_set_up:  # Someone who starts every export by hand sees its problems.
        scheduled = Schedule.objects.filter(next_run_at__isnull=False, destination__is_enabled=True)
        tenants = tenants.filter(id__in=scheduled.values("destination__tenant_id"))

    items = list_items(request, MAX_ITEMS)[:MAX_ITEMS]
    return {
        "checklist": [] if is_set_up else _build_checklist(request, partners, contacts),
        "unreachable": _warn_if_unreachable(request, tenants),
        "items": items,
        "attention_count": refresh_item_count(request),
        "has_more_items": count_unlisted(request, items) > 0,
        "delivered": delivered.filter(match_sent_in_last_day(scope)).count(),
        "in_progress": exports.filter(status__in=UNFINISHED).count(),
        "contacts": contacts,
        "imported_at": max((store.imported_at for store in stores if store.imported_at), default=None),
        "partners": partners[:MAX_PARTNERS],
        "has_more_partners": len(partners) > MAX_PARTNERS,
        "pauses": list_active_holds(request, PAUSES) if may(request, "view_hold") else [],
        **(_offer_stop(request) if partners else {}),
    }


def _offer_stop(request: HttpRequest) -> dict[str, Any]:
    if links := freeze_links(request):
        return {"freeze_links": links}
    return {"who_can_stop": say_who_can_stop(request, _find_only_tenant_id(request))}


def _warn_if_unreachable(request: HttpRequest, tenants: QuerySet[Tenant]) -> Notice | None:
    """Warn a user who can change it that nobody would be notified of the problems of `tenants`."""
    may_subscribe = settings.HAS_MAIL_SERVER and bool(current_user(request).email)
    if not (may_subscribe or may(request, MANAGE_WEBHOOKS)):
        return None
    names = [tenant.name for tenant in find_unreachable(tenants)[:MAX_ITEMS]]
    if not names:
        return None

    subject = f"an export of {', '.join(names)}" if has_many_tenants(request) else "an export"
    sentence = f"Nobody is told when {subject} needs a person."
    if settings.HAS_MAIL_SERVER:
        return Notice("amber", sentence, links=(("Add or repair a notification", navigation.NOTIFICATIONS.url),))
    notes = ("For emails, set MAIL_URL.",) if may(request, OWNER) else ()
    link = ("Add a chat channel or webhook", reverse("admin:exports_subscription_add"))
    return Notice("amber", sentence, notes, (link,))


def _load_partners(scope: TenantScope) -> list[Any]:
    """Return the enabled partners with their recent activity. One more than is shown tells that there are others."""
    exports = ExportJob.objects.filter(destination_id=OuterRef("id")).order_by("-created_at", "-id")
    file_rows = Subquery(AuthorizedFile.objects.filter(attempt_id=OuterRef("attempt_id")).values("rows"))
    delivered = exports.filter(status=Status.COMPLETED, delivery_authorized_at__isnull=False)
    latest = delivered.exclude(has_unfetched_file()).order_by("-delivery_authorized_at")
    schedules = Schedule.objects.filter(destination_id=OuterRef("id")).order_by("next_run_at")

    partners = scope.narrow(Destination.objects.filter(is_enabled=True)).annotate(
        recent_statuses=ArraySubquery(exports.values(shown=SHOWN_STATUS)[:MAX_RECENT_EXPORTS]),
        last_delivered_at=Subquery(latest.values("delivery_authorized_at")[:1]),
        last_rows=Subquery(latest.values(rows=file_rows)[:1]),
        next_run_at=Subquery(schedules.values("next_run_at")[:1]),
    )
    return list(partners.select_related("tenant").order_by("name", "id")[: MAX_PARTNERS + 1])


def _build_checklist(request: HttpRequest, partners: list[Destination], contacts: int) -> list[SetupStep]:
    def address(step: SetupStep, permission: str) -> SetupStep:
        """Replace the button of a step that this user may not take by the names of those who may."""
        if step.is_done or not step.url or may(request, permission):
            return step
        if names := name_colleagues(request, _find_only_tenant_id(request), permission):
            return replace(step, hint=f"Ask {names} to do this.", url="")
        return replace(step, url="")

    approved = [partner for partner in partners if partner.active_contract_id]
    importing = SetupStep(
        "Import contacts",
        "Upload a CSV file or an Excel workbook from your CRM.",
        reverse("admin:import_new"),
        is_done=contacts > 0,
    )
    adding = SetupStep(
        "Add a partner",
        "Choose how it gets its files, and the contacts and columns that it receives.",
        reverse("admin:exports_destination_new"),
        is_done=bool(partners),
    )
    approving = SetupStep(
        "Approve the contract",
        "Nothing is sent to a partner until its contract is approved.",
        "",
        is_done=bool(approved),
    )
    sending = SetupStep("Send the first export", "Start it by hand. A schedule can repeat it later.", "", is_done=False)

    if approved:
        partner = min(approved, key=lambda partner: not may(request, get_start_permission(partner)))
        sending = replace(sending, url=reverse("admin:exports_exportjob_start"))
        sending = address(sending, get_start_permission(partner))
    elif proposal := find_proposals(selected_scope(request)).first():
        approving = _point_to_proposal(request, approving, proposal)
    elif partners:
        approving = replace(approving, url=destination_url(partners[0], "contract"), button="Edit contract")
        approving = address(approving, "add_destinationcontract")

    steps = [address(importing, "add_contactimport"), address(adding, "add_destination")]
    if not approved and (inviting := _build_invitation_step(request)):
        # An account from anyone else's copied link would count as its inviter.
        steps.append(address(inviting, OWNER))
    return [*steps, approving, sending]


def _build_invitation_step(request: HttpRequest) -> SetupStep | None:
    """Return None unless the overview is about one tenant, whose contracts need a second person."""
    try:
        tenant = current_tenant(request)
    except TenantRequiredError:
        return None
    if tenant.allows_self_approval:
        return None
    return SetupStep(
        "Invite a second administrator",
        f"A contract's author cannot approve it. A colleague must join with the role {name_roles(APPROVE)}.",
        reverse("admin:team_invite"),
        is_done=has_two_persons(request, tenant.id, APPROVE),
        button="Invite a colleague",
    )


def _point_to_proposal(request: HttpRequest, step: SetupStep, proposal: DestinationContract) -> SetupStep:
    step = replace(step, url=version_url(proposal))
    versions = load_versions(proposal.destination)
    if not (versions.redirects_credential(proposal.terms) or is_tested(proposal)):
        return replace(step, hint="Its connection test must pass first.", button="Open")
    if advice := advise_on_approval(request, proposal.destination.tenant, versions):
        return replace(step, hint=advice.sentence, button="Open")
    return step
