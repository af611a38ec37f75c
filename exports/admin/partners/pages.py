"""The partner list page, the partner detail page, and the URL patterns for all partner pages."""

from typing import Any, Final

from django.contrib import admin
from django.db.models import Exists, OuterRef, QuerySet, Subquery
from django.http import HttpRequest
from django.template.loader import render_to_string
from django.urls import URLPattern, path, reverse

from exports.access import actor_name
from exports.admin.contract_text import describe_term, get_label
from exports.admin.lists import ConsoleAdmin
from exports.admin.partners.approval import VersionView
from exports.admin.partners.archive import ArchiveView, DeletionRequestView, may_hold_data
from exports.admin.partners.base import PartnerMixin, find_public_key, get_breadcrumbs
from exports.admin.partners.editor import ConnectionStep, DiscardDraftView, FileStep, ReviewStep, SelectionStep
from exports.admin.partners.host_key import HostKeyView
from exports.admin.partners.resend import ResendView
from exports.admin.partners.settings import AddPartnerView, SettingsView
from exports.admin.system.holds import hold_links
from exports.admin.views import Breadcrumbs, ConsoleView
from exports.contracts.contract import Contract
from exports.contracts.drafts import GROUPS
from exports.contracts.pgp import find_expiry
from exports.contracts.versions import find_contract, get_decision
from exports.models import AuditEntry, AuthorizedFile, ConnectionTest, Destination, DestinationContract, ExportJob, Hold
from exports.queries.evidence_text import format_actor
from exports.queries.keyset import Keyset
from exports.states import Approval, HoldCause, Status

MAX_RECENT: Final = 8
"""The maximum number of exports, and of audit log entries, shown on a partner's page."""
_GROUP_TITLES: Final = ("Connection", "Contacts and columns", "File", "Delivery")
_ALWAYS_SHOWN: Final = {"port", "filters", "file_name", "delimiter", "encoding", "pgp_keys", "publishing", "keep_days"}
"""The contract terms that always appear on a partner's page, even if they are set to their defaults."""


def get_state(destination: Destination, *, is_held: bool) -> dict[str, str]:
    """Return the label and color (`tone`) of a partner's status badge."""
    if not destination.is_enabled:
        return {"label": "Disabled", "tone": "grey"}
    if destination.active_contract_id is None:
        return {"label": "No approved contract", "tone": "grey"}
    return {"label": "On hold", "tone": "amber"} if is_held else {"label": "Active", "tone": "green"}


def _find_holds(destination: Destination | OuterRef) -> QuerySet[Hold]:
    """Return the active holds on a partner, except those caused by the concurrency limit."""
    return Hold.objects.filter(destination=destination, job_id=None, ended_at=None).exclude(cause=HoldCause.FULL)


class PartnerView(PartnerMixin, ConsoleView):
    """The page that shows a partner's active contract, health, schedules and recent exports."""

    permission_required = "exports.view_destination"
    template_name = "admin/exports/partner/partner.html"

    def get_title(self) -> str:
        return self.destination.name

    def get_breadcrumbs(self) -> Breadcrumbs:
        return get_breadcrumbs()

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the partner's terms, holds, schedules and history to the context."""
        destination = self.destination
        holds = list(_find_holds(destination).order_by("created_at"))
        tests = ConnectionTest.objects.filter(contract=self.versions.active or self.versions.latest)
        jobs = ExportJob.objects.filter(destination=destination)
        delivered = jobs.filter(status=Status.COMPLETED, delivery_authorized_at__isnull=False)
        file_rows = AuthorizedFile.objects.filter(attempt_id=OuterRef("attempt_id")).values("rows")
        recent = jobs.annotate(rows=Subquery(file_rows)).order_by("-created_at", "-id")[:MAX_RECENT]
        context = super().get_context_data(
            partner_state=get_state(destination, is_held=bool(holds)),
            holds=holds,
            hold_links=hold_links(self.request, tenant_id=destination.tenant_id, destination_id=destination.id),
            versions=self.versions,
            draft=destination.drafts.filter(author=actor_name(self.request.user)).exclude(changes={}).first(),
            test=tests.order_by("-requested_at").first(),
            last_delivery=delivered.order_by("-delivery_authorized_at").first(),
            recent=recent,
            schedules=destination.schedules.order_by("next_run_at"),
            history=AuditEntry.objects.about(destination)[:MAX_RECENT],
            **kwargs,
        )
        if contract := find_contract(destination.active_contract_id):
            context["groups"] = self._describe_terms(contract)
            context["pgp_expiry"] = find_expiry(contract.pgp_keys)
            context["public_key"] = find_public_key(contract.credential_id)
        return context

    def _describe_terms(self, contract: Contract) -> list[dict[str, Any]]:
        """Return the contract's terms for display, as one dict per group.

        Each dict has three keys:

        - `title`: The heading of the group.
        - `notable`: The terms that differ from their defaults or are always shown.
        - `defaults`: All other terms.

        Each term is a (label, lines of text) tuple.
        """
        groups = []
        for title, group in zip(_GROUP_TITLES, GROUPS, strict=True):
            described: dict[str, Any] = {"title": title, "notable": [], "defaults": []}
            for name, info in group.model_fields.items():
                value = getattr(contract, name)
                kind = "notable" if name in _ALWAYS_SHOWN or value != info.default else "defaults"
                described[kind].append((get_label(name), describe_term(name, value, self.contact_fields)))
            groups.append(described)
        return groups


class DestinationAdmin(ConsoleAdmin):
    """The list of partners."""

    keyset = Keyset(("name", "id"), descending=False)
    list_title = "Partners"
    list_display = ("name", "tenant", "state", "server")
    list_select_related = ("tenant", "active_contract")

    def get_urls(self) -> list[URLPattern]:
        """Replace the admin's default URLs with those of the partner list and the partner pages."""
        pages = (
            ("", self.changelist_view, "changelist"),
            ("add-partner/", AddPartnerView.as_view(), "new"),
            ("<uuid:destination_id>/change/", PartnerView.as_view(), "change"),
            ("<uuid:destination_id>/host-key/", HostKeyView.as_view(), "host_key"),
            ("<uuid:destination_id>/settings/", SettingsView.as_view(), "settings"),
            ("<uuid:destination_id>/archive/", ArchiveView.as_view(), "archive"),
            ("<uuid:destination_id>/deletion-request/", DeletionRequestView.as_view(), "deletion_request"),
            ("<uuid:destination_id>/resend/", ResendView.as_view(), "resend"),
            ("<uuid:destination_id>/contract/", ConnectionStep.as_view(), ConnectionStep.step),
            ("<uuid:destination_id>/contract/selection/", SelectionStep.as_view(), SelectionStep.step),
            ("<uuid:destination_id>/contract/file/", FileStep.as_view(), FileStep.step),
            ("<uuid:destination_id>/contract/review/", ReviewStep.as_view(), ReviewStep.step),
            ("<uuid:destination_id>/contract/discard/", DiscardDraftView.as_view(), "contract_discard"),
        )
        protect = self.admin_site.admin_view
        return [path(route, protect(view), name=f"exports_destination_{name}") for route, view, name in pages]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Destination]:
        """Annotate each partner with `is_held`."""
        partners: QuerySet[Destination] = (
            super().get_queryset(request).annotate(is_held=Exists(_find_holds(OuterRef("id"))))
        )
        return partners

    def list_links(self, request: HttpRequest) -> list[tuple[str, str]]:
        """Return the link to the page that adds a partner."""
        may_add = request.user.has_perm("exports.add_destination")
        return [("Add a partner", reverse("admin:exports_destination_new"))] if may_add else []

    @admin.display(description="state")
    def state(self, destination: Any) -> str:
        """Render the partner's status badge."""
        return render_to_string("components/badge.html", get_state(destination, is_held=destination.is_held))

    @admin.display(description="server")
    def server(self, destination: Destination) -> str | None:
        """Show the SFTP address in the partner's active contract as "user@host:port"."""
        terms = destination.active_contract.terms if destination.active_contract else {}
        return f"{terms['user']}@{terms['host']}:{terms['port']}" if terms else None


class DestinationContractAdmin(ConsoleAdmin):
    """The admin list of all contract versions, newest first."""

    keyset = Keyset(("created_at", "id"))
    tenant_path = "destination__tenant_id"
    list_title = "Contract versions"
    list_display = ("partner", "version", "outcome", "reason", "author")
    list_select_related = ("destination", "decision")

    def get_urls(self) -> list[URLPattern]:
        """Return the URL patterns, with `VersionView` in place of the admin's change form."""
        view = self.admin_site.admin_view(VersionView.as_view())
        return [
            path("<uuid:contract_id>/change/", view, name="exports_destinationcontract_change"),
            *super().get_urls(),
        ]

    @admin.display(description="partner")
    def partner(self, version: DestinationContract) -> str:
        """Show the partner's name."""
        return version.destination.name

    @admin.display(description="decision")
    def outcome(self, version: DestinationContract) -> str | None:
        """Show whether the contract version was approved or declined."""
        if (decision := get_decision(version)) is None:
            return None
        verb = "Approved" if decision.decision == Approval.CONFIRMED else "Declined"
        return f"{verb} by {format_actor(decision.decided_by)}: {decision.reason}"

    @admin.display(description="author")
    def author(self, version: DestinationContract) -> str:
        """Show who proposed the version."""
        return format_actor(version.created_by)
