"""The partner list page, the partner detail page, and the URL patterns for all partner pages."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import asdict
from typing import Any, Final, assert_never

from django.contrib import admin
from django.db import OperationalError
from django.db.models import Exists, Model, OuterRef, QuerySet, Subquery
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.urls import URLPattern, path, reverse
from django.utils.html import format_html, format_html_join
from django.utils.text import capfirst

from exports.admin.base.access import may, tenant_scope
from exports.admin.base.buttons import Button, LinkButton, Style
from exports.admin.base.colleagues import advise
from exports.admin.base.formats import counted, time_tag
from exports.admin.base.lists import ConsoleAdmin, KeysetChangeList
from exports.admin.base.views import Route, build_urls
from exports.admin.exports.situations import load_situations
from exports.admin.partners.approval import VersionView
from exports.admin.partners.archive import ArchiveView, DeletionRequestView, may_hold_data
from exports.admin.partners.base import PartnerPage, destination_url, find_public_key, get_start_permission
from exports.admin.partners.declined import awaits_answer
from exports.admin.partners.editor import ConnectionStep, DiscardDraftView, FileStep, ReviewStep, SelectionStep
from exports.admin.partners.files import ApplyFileView, CopyPartnerView, DownloadFileView
from exports.admin.partners.forms import get_connection_form
from exports.admin.partners.resend import ResendView
from exports.admin.partners.settings import AddPartnerView, SettingsView
from exports.admin.partners.states import (
    PartnerState,
    describe_obstacle,
    describe_test,
    get_state,
    get_version_badge,
    label_decision,
)
from exports.admin.partners.summary import Summary
from exports.admin.system.hold_links import end_links, find_partner_holds
from exports.choices import HoldCause, TransportKind
from exports.contacts.fields import load_fields
from exports.contracts.contract import Contract
from exports.contracts.pgp import find_expiry
from exports.contracts.versions import get_decision, prefetch_contracts, read_contract
from exports.errors import SelectionError
from exports.files.source import ContactQuery
from exports.models import AuditEntry, AuthorizedFile, ConnectionTest, Destination, DestinationContract, ExportJob, Hold
from exports.models.downloads import has_unfetched_file
from exports.queries.evidence_text import format_actor
from exports.queries.exports import visible_exports
from exports.queries.keyset import Keyset
from exports.states import Status

MAX_RECENT: Final = 5
MAX_CONDITION_LINES: Final = 3


def find_completion_times(destination: Destination | OuterRef) -> QuerySet[Any]:
    completed = ExportJob.objects.filter(~has_unfetched_file(), destination=destination, status=Status.COMPLETED)
    latest_first = completed.filter(delivery_authorized_at__isnull=False).order_by("-delivery_authorized_at")
    return latest_first.values_list("delivery_authorized_at", flat=True)


class PartnerView(PartnerPage):
    permission = "view_destination"
    template_name = "admin/exports/partner/partner.html"
    allows_archived = True

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        request = self.request
        destination = self.destination
        versions = self.versions
        latest = versions.latest
        contract = read_contract(destination.active_contract_id)
        # With ORDER BY, PostgreSQL can choose to walk through all holds by their age.
        holds = sorted(find_partner_holds(destination, destination.tenant_id), key=lambda hold: hold.created_at)
        state = get_state(destination, is_held=bool(holds))
        may_edit = may(request, "add_destinationcontract") and state is not PartnerState.ARCHIVED
        draft = destination.drafts.filter(author=self.actor).exclude(changes={}).first() if may_edit else None
        other_versions = [version for version in versions.all if version != versions.active]
        file_rows = AuthorizedFile.objects.filter(attempt_id=OuterRef("attempt_id")).values("rows")
        jobs = visible_exports(tenant_scope(request)).filter(destination=destination).annotate(rows=Subquery(file_rows))

        context = super().get_context_data(
            partner_state=state,
            obstacle=describe_obstacle(destination, state, is_contract_readable=contract is not None),
            holds=[(hold, end_links(request, [hold])) for hold in holds],
            more=list(self._list_further_actions(contract, holds)),
            buttons=list(self._choose_buttons(state, may_edit=may_edit, has_draft=draft is not None)),
            may_edit=may_edit,
            versions=versions,
            version_to_review=versions.proposed if may(request, "view_destinationcontract") else None,
            declined_version=latest if latest and awaits_answer(request, latest, versions) else None,
            other_versions=[(version, get_version_badge(version, versions)) for version in other_versions],
            draft=draft,
            last_completed_at=find_completion_times(destination).first(),
            recent=load_situations(list(jobs.order_by("-created_at", "-id")[:MAX_RECENT])),
            schedules=destination.schedules.order_by("next_run_at"),
            history=AuditEntry.objects.about(destination)[:MAX_RECENT],
            **kwargs,
        )

        if contract:
            context["summary"] = Summary(destination, contract, self.contact_fields)
            context["public_key"] = find_public_key(contract.connection.credential)
            if state is not PartnerState.ARCHIVED:
                context |= self._describe_connection(contract)
        return context

    def _describe_connection(self, contract: Contract) -> dict[str, Any]:
        destination = self.destination
        context: dict[str, Any] = {
            "may_test": may(self.request, "change_destination"),
            "handouts": get_connection_form(destination.kind).list_handouts(contract, destination),
        }
        if test := ConnectionTest.objects.filter(contract=self.versions.active).order_by("-requested_at").first():
            context["test"] = describe_test(test)
        if expiry := find_expiry(contract.pgp_keys):
            step = "get a new key from the partner"
            context["pgp_expiry"] = expiry
            context["pgp_advice"] = advise(self.request, destination.tenant_id, "add_destinationcontract", step)
        return context

    def _choose_buttons(self, state: PartnerState, *, may_edit: bool, has_draft: bool) -> Iterator[Button]:
        destination = self.destination
        if may_edit:
            label = "Continue editing" if has_draft else "Edit contract"
            yield LinkButton(label, destination_url(destination, "contract"))

        match state:
            case PartnerState.ACTIVE | PartnerState.ON_HOLD:
                if may(self.request, "add_exportjob", get_start_permission(destination)):
                    url = reverse("admin:exports_exportjob_start", query={"destination": str(destination.id)})
                    yield LinkButton("New export", url, Style.PRIMARY)
            case PartnerState.ARCHIVED:
                if may(self.request, "change_destination") and may_hold_data(destination):
                    url = destination_url(destination, "deletion_request")
                    yield LinkButton("Deletion request", url, Style.PRIMARY)
            case PartnerState.DISABLED | PartnerState.NO_CONTRACT:
                pass
            case _:
                assert_never(state)

    def _list_further_actions(self, contract: Contract | None, holds: list[Hold]) -> Iterator[tuple[str, str]]:
        destination = self.destination
        query = {"destination": str(destination.id)}
        if destination.is_enabled:
            if may(self.request, "add_schedule") and not destination.traits.needs_user:
                yield "Add a schedule", reverse("admin:exports_schedule_add", query=query)
            if may(self.request, "add_exportjob") and contract and contract.only_changes:
                yield "Resend all contacts", destination_url(destination, "resend")
            if may(self.request, "add_hold") and all(
                hold.cause != HoldCause.PAUSED for hold in holds if hold.destination_id
            ):
                yield "Pause", reverse("admin:exports_hold_pause", query=query)
        if contract or self.versions.proposed:
            if DownloadFileView.is_allowed(self.request):
                yield "Download as a file", destination_url(destination, "file")
            if CopyPartnerView.is_allowed(self.request):
                yield "Copy partner", destination_url(destination, "copy")
        if may(self.request, "change_destination"):
            yield "Settings", destination_url(destination, "settings")
            if not destination.archived_at:
                yield "Archive", destination_url(destination, "archive")


class ContactCountView(PartnerPage):
    """Counts the contacts that the approved contract selects. The partner's page does not wait for this."""

    permission = "view_destination"

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        text = "the contacts below"
        if contract := read_contract(self.destination.active_contract_id):
            with suppress(SelectionError, OperationalError):
                query = ContactQuery(self.destination.tenant_id, contract, self.contact_fields)
                text = counted(query.count(), "contact")
        return HttpResponse(text, content_type="text/plain")


class PartnerChangeList(KeysetChangeList):
    """Gives each partner the attribute `summary`, which is None without a valid contract."""

    def load_page(self, request: HttpRequest, rows: QuerySet[Model]) -> list[Model]:
        partners: list[Any] = super().load_page(request, rows)
        prefetch_contracts(partner.active_contract_id for partner in partners)
        fields = load_fields({partner.tenant_id for partner in partners})
        for partner in partners:
            partner.summary = None
            if partner.archived_at:
                continue
            if contract := read_contract(partner.active_contract_id):
                partner.summary = Summary(partner, contract, fields[partner.tenant_id])
        return partners


class DestinationAdmin(ConsoleAdmin):
    keyset = Keyset(("name", "id"), descending=False)
    list_title = "Partners"
    list_display = ("name", "tenant_name", "state", "who", "what", "when", "last_export")
    list_select_related = ("tenant",)

    def get_changelist(self, request: HttpRequest, **kwargs: Any) -> type[KeysetChangeList]:  # noqa: ARG002 - the framework's signature
        return PartnerChangeList

    def get_urls(self) -> list[URLPattern]:
        routes: list[Route] = [
            ("add-partner/", AddPartnerView, "new"),
            ("apply-file/", ApplyFileView, "apply"),
            ("<uuid:pk>/change/", PartnerView, "change"),
            ("<uuid:pk>/settings/", SettingsView, "settings"),
            ("<uuid:pk>/file/", DownloadFileView, "file"),
            ("<uuid:pk>/copy/", CopyPartnerView, "copy"),
            ("<uuid:pk>/count/", ContactCountView, "count"),
            ("<uuid:pk>/archive/", ArchiveView, "archive"),
            ("<uuid:pk>/deletion-request/", DeletionRequestView, "deletion_request"),
            ("<uuid:pk>/resend/", ResendView, "resend"),
            ("<uuid:pk>/contract/", ConnectionStep, ConnectionStep.step),
            ("<uuid:pk>/contract/selection/", SelectionStep, SelectionStep.step),
            ("<uuid:pk>/contract/file/", FileStep, FileStep.step),
            ("<uuid:pk>/contract/review/", ReviewStep, ReviewStep.step),
            ("<uuid:pk>/contract/discard/", DiscardDraftView, "contract_discard"),
        ]
        for kind in TransportKind:
            for route, view, name in get_connection_form(kind).pages:
                routes.append((f"<uuid:pk>/{route}", view, name))

        changelist = path("", self.admin_site.admin_view(self.changelist_view), name=f"{self.url_prefix}changelist")
        return [changelist, *build_urls(routes, name_prefix=self.url_prefix)]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Destination]:
        partners: QuerySet[Destination] = super().get_queryset(request)
        return partners.prefetch_related("schedules").annotate(
            is_held=Exists(find_partner_holds(OuterRef("id"), OuterRef("tenant_id"))),
            last_completed_at=Subquery(find_completion_times(OuterRef("id"))[:1]),
        )

    def list_links(self, request: HttpRequest) -> list[tuple[str, str]]:
        links = []
        if ApplyFileView.is_allowed(request):
            links.append(("Apply a file", reverse("admin:exports_destination_apply")))
        if AddPartnerView.is_allowed(request):
            links.append(("Add a partner", reverse("admin:exports_destination_new")))
        return links

    @admin.display(description="state")
    def state(self, destination: Any) -> str:
        state = get_state(destination, is_held=destination.is_held)
        return render_to_string("components/badge.html", asdict(state.badge))

    @admin.display(description="who")
    def who(self, destination: Any) -> str | None:
        if not destination.summary:
            return None
        lines = destination.summary.who
        if not lines:
            return "All contacts"
        if len(lines) > MAX_CONDITION_LINES:
            shown = lines[: MAX_CONDITION_LINES - 1]
            lines = [*shown, counted(len(lines) - len(shown), "more condition")]

        first, *others = lines
        further_lines = format_html_join("", "<br>and {}", ([line] for line in others))
        return format_html("{}{}", first, further_lines)

    @admin.display(description="what")
    def what(self, destination: Any) -> str | None:
        summary: Summary | None = destination.summary
        if summary is None:
            return None
        if summary.contract.only_changes:
            return f"{summary.what}, only changes"
        return summary.what

    @admin.display(description="when")
    def when(self, destination: Any) -> str | None:
        summary: Summary | None = destination.summary
        if summary is None or not destination.is_enabled:
            return None
        return capfirst(summary.when)

    @admin.display(description="last export")
    def last_export(self, destination: Any) -> str | None:
        if destination.last_completed_at is None:
            return None
        return time_tag(destination.last_completed_at)


class DestinationContractAdmin(ConsoleAdmin):
    keyset = Keyset(("created_at", "id"))
    tenant_path = "destination__tenant_id"
    list_title = "Contract versions"
    list_display = ("partner", "version", "outcome", "reason", "author")
    list_select_related = ("destination", "decision")
    routes = (("<uuid:pk>/change/", VersionView, "change"),)

    @admin.display(description="partner")
    def partner(self, version: DestinationContract) -> str:
        return version.destination.name

    @admin.display(description="decision")
    def outcome(self, version: DestinationContract) -> str | None:
        if (decision := get_decision(version)) is None:
            return None
        outcome = f"{label_decision(decision)} by {format_actor(decision.decided_by)}"
        return f"{outcome}: {decision.reason}" if decision.reason else outcome

    @admin.display(description="author")
    def author(self, version: DestinationContract) -> str:
        return format_actor(version.created_by)
