"""The page that changes a queued export's partner.

It uses optimistic locking on the export's version (invariant I1).
"""

from dataclasses import replace
from functools import cached_property
from typing import Any, assert_never

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.html import format_html

from exports.actions.change_terms import (
    DOWNLOADS_STAY,
    Changed,
    ExportNotFound,
    NotChanged,
    TermsBusy,
    TermsEdit,
    change_terms,
)
from exports.actions.repeats import RepeatError
from exports.admin.base.formats import time_tag
from exports.admin.base.forms import (
    CHANGE,
    INCOMPLETE_FORM,
    ActionForm,
    DestinationField,
    FormStep,
    current_step,
    long_text,
)
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Notice
from exports.admin.contract_text import describe_who
from exports.admin.exports.action_page import ExportAction, render_busy
from exports.admin.exports.situations import Situation
from exports.admin.exports.urls import export_url
from exports.admin.same_mailing import build_warning, read_check
from exports.admin.status_text import BUSY_UNKNOWN
from exports.choices import TransportKind
from exports.contacts.fields import get_fields
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.selections import check_selection
from exports.models import CreationRequest, Destination, ExportJob, TermsChange
from exports.queries.evidence_text import format_actor
from exports.queries.mailings import Mailing
from exports.states import TERMINAL, Status

MAX_VERSION = 2_147_483_647


class TermsForm(ActionForm):
    """The form for assigning an export to a different partner.

    The hidden `expected_version` field is used to detect concurrent changes to the export.
    """

    expected_version = forms.IntegerField(
        widget=forms.HiddenInput(),
        min_value=1,
        max_value=MAX_VERSION,
        error_messages={"required": INCOMPLETE_FORM, "invalid": INCOMPLETE_FORM},
    )
    destination = DestinationField(label="New partner", help_text="Partners that take downloads are not listed.")
    reason = long_text("Reason", help_text="Shown in the timeline.")

    def __init__(self, *args: Any, partners: QuerySet[Destination], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["destination"].queryset = partners  # type: ignore[attr-defined] # declared above


class TermsView(ExportAction):
    name = "terms"
    label = "Change partner"
    permission = "change_terms_exportjob"
    stale_guard = StaleGuard.CUSTOM  # The export's version.
    form_class = TermsForm
    title = "Change the partner"
    refusals = (SelectionError,)
    extra_context = {"needs_confirmation": True}

    @classmethod
    def accepts(cls, _request: HttpRequest, situation: Situation) -> bool:
        job = situation.job
        others = _find_partners(job).exclude(id=job.destination_id)
        return job.status == Status.QUEUED and not _find_obstacle(job, has_choice=others.exists())

    @cached_property
    def partners(self) -> QuerySet[Destination]:
        enabled = _find_partners(self.record)
        if self.request.method == "POST" and CHANGE not in self.request.POST:
            return enabled  # A replay names the export's current partner.
        return enabled.exclude(id=self.record.destination_id)

    @cached_property
    def obstacle(self) -> str:
        return _find_obstacle(self.record, has_choice=self.partners.exists())

    def intercept(self) -> HttpResponse | None:
        # A POST may be a replay, so `act()` answers it.
        if self.request.method != "POST" and self.obstacle:
            return self.render_notice(Notice("grey", self.obstacle))
        return None

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {
            "partners": self.partners,
            "initial": {"expected_version": self.record.version},
        }

    def act(self, form: TermsForm) -> HttpResponse:
        job = self.record
        step = current_step(self.request, form)
        if step is FormStep.FILL_IN:
            return self.render(form=form)
        if step is FormStep.EXECUTE:
            return self._submit_change(job, form)
        if job.version != form.cleaned_data["expected_version"] or self.obstacle:
            return self._render_conflict(form)
        self._check_partner(form.cleaned_data["destination"])
        return self._render_review(form)

    def _check_partner(self, partner: Destination) -> None:
        """Refuse a partner whose contract would reject the export."""
        contract = read_contract(partner.active_contract_id)
        if contract and (conflict := contract.find_value_conflict({})):
            raise forms.ValidationError({"destination": f"{conflict} Cancel this export, and start a new one."})
        if self.history.selection:
            check_selection(self.history.selection, contract)

    def _get_mailing(self, form: TermsForm) -> Mailing:
        return replace(self.situation.mailing, destination=form.cleaned_data["destination"], is_new=True)

    def _render_review(self, form: TermsForm, *, is_refused: bool = False) -> HttpResponse:
        old = self.record.destination
        new = form.cleaned_data["destination"]
        effects = [
            f"It goes to {new.name} instead of {old.name}.",
            "The new partner's contract decides who is sent and with which columns, so other people may be selected.",
            *_compare_conditions(new, old),
        ]
        if self.history.selection:
            effects.append("The export's own selection still applies.")
        effects.append("The new partner's cancellation window starts when you confirm.")
        if self.situation.holds:
            effects.append(f"A later start time still applies, but a pause or safety check for {old.name} does not.")
        effects.append("If the export starts before you confirm, nothing is changed.")
        return self.render_template(
            "admin/exports/check.html",
            status=409 if is_refused else 200,
            banner=self.get_banner(),
            form=form,
            effects=effects,
            button="Change partner",
            repeat=build_warning(self.request, self._get_mailing(form)),
            is_repeat_refused=is_refused,
        )

    def _submit_change(self, job: ExportJob, form: TermsForm) -> HttpResponse:
        edit = TermsEdit(
            tenant_id=job.tenant_id,
            job_id=job.id,
            destination_id=form.cleaned_data["destination"].id,
            expected_version=form.cleaned_data["expected_version"],
            changed_by=self.actor,
            reason=form.cleaned_data["reason"],
            from_console=True,
            repeat_check=read_check(self.request, self._get_mailing(form), form.cleaned_data["reason"]),
        )
        try:
            result = change_terms(edit)
        except RepeatError:
            return self._render_review(form, is_refused=True)
        match result:
            case Changed():
                messages.success(self.request, "The partner was changed.")
                return HttpResponseRedirect(export_url(job.id))
            case NotChanged():
                return self._render_conflict(form)
            case ExportNotFound():
                return self.render_not_found()
            case TermsBusy():
                return render_busy(self.request, BUSY_UNKNOWN, export_url(job.id))
            case _:
                assert_never(result)

    def _render_conflict(self, form: TermsForm) -> HttpResponse:
        self.reload()
        explanation = self._explain_conflict(form.cleaned_data["expected_version"])
        notice = Notice("amber", "Nothing was changed.", (explanation,))
        if self.accepts(self.request, self.situation):
            notice = replace(notice, links=(("Start again", export_url(self.record.id, "terms")),))
        return self.render_notice(notice)

    def _explain_conflict(self, expected_version: int) -> str:
        job = self.record
        change = TermsChange.objects.filter(job_id=job.id, version=job.version).first()
        if change and job.version != expected_version:
            return format_html(
                "{} moved it to {} {}. Reason: {}",
                format_actor(change.changed_by),
                change.to_destination.name,
                time_tag(change.recorded_at),
                change.reason or "—",
            )
        if job.status != Status.QUEUED:
            return "It has ended meanwhile." if job.status in TERMINAL else "It has started meanwhile."
        if obstacle := _find_obstacle(job, has_choice=True):
            return obstacle
        return "That partner is no longer enabled."


def _compare_conditions(new: Destination, old: Destination) -> list[str]:
    fields = get_fields(new.tenant_id)
    conditions = {}
    for partner in (new, old):
        contract = read_contract(partner.active_contract_id)
        if contract is None and partner == new:
            return [f"{new.name} has no approved contract yet."]
        conditions[partner] = describe_who(contract, fields) if contract else []

    sentences = []
    for partner, other in ((new, old), (old, new)):
        if own := [line for line in conditions[partner] if line not in conditions[other]]:
            sentences.append(f"Only in the contract with {partner.name}: {'; '.join(own)}.")
    return sentences or ["No condition differs."]


def _find_partners(job: ExportJob) -> QuerySet[Destination]:
    enabled = Destination.objects.filter(tenant_id=job.tenant_id, is_enabled=True)
    return enabled.exclude(kind__in=[kind for kind in TransportKind if kind.traits.stores_files]).order_by("name")


def _has_column_values(job: ExportJob) -> bool:
    return CreationRequest.objects.filter(job_id=job.id).exclude(column_values={}).exists()


def _find_obstacle(job: ExportJob, *, has_choice: bool) -> str:
    """Return the reason why the export's partner cannot be changed, or an empty string."""
    if job.replaces_job_id is not None:
        return "A replacement always goes to the same partner as its original."
    if job.destination.traits.stores_files:
        return DOWNLOADS_STAY
    if _has_column_values(job):
        return "This export has values for its partner's columns. Cancel it, and start a new export."
    if job.status != Status.QUEUED:
        return "The partner can be changed only while the export is waiting."
    if not has_choice:
        return "There is no other enabled partner."
    return ""
