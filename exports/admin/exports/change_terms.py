"""The page that changes a queued export's partner.

It uses optimistic locking on the export's version (invariant I1).
"""

from typing import Any, assert_never

from django import forms
from django.contrib import messages
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.utils.html import format_html
from django.views.decorators.http import require_http_methods

from exports.access import actor_name
from exports.actions.change_terms import (
    DOWNLOADS_STAY,
    Changed,
    ExportNotFound,
    NotChanged,
    TermsBusy,
    TermsEdit,
    change_terms,
)
from exports.admin.exports.action_page import (
    ExportAction,
    export_url,
    render_busy,
    render_confirmation,
    render_export_notice,
    render_export_page,
)
from exports.admin.formats import time_tag
from exports.admin.forms import (
    INCOMPLETE_FORM,
    ActionForm,
    DestinationField,
    FormStep,
    current_step,
    long_text,
    posted_data,
)
from exports.admin.status_text import BUSY_UNKNOWN, NOT_FOUND, describe_status
from exports.admin.views import Notice
from exports.models import CreationRequest, Destination, ExportJob, TermsChange
from exports.queries.evidence_text import format_actor
from exports.queries.history import load_history
from exports.states import Status, TransportKind

MAX_VERSION = 2_147_483_647

TITLE = "Change the partner"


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


@require_http_methods(["GET", "HEAD", "POST"])
def terms_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    enabled = _find_partners(job)
    # A replay names the export's current partner, so a POST must accept that partner too.
    partners = enabled if request.method == "POST" else enabled.exclude(id=job.destination_id)
    obstacle = _find_obstacle(job, has_choice=partners.exists())
    if obstacle and request.method != "POST":
        return render_export_notice(request, job, TITLE, Notice("grey", obstacle), status=200)
    form = TermsForm(posted_data(request), partners=partners, initial={"expected_version": job.version})
    match current_step(request, form):
        case FormStep.FILL_IN:
            status = 400 if form.errors else 200
            return render_export_page(
                request, job, "admin/exports/form.html", TITLE, form=form, status=status, needs_confirmation=True
            )
        case FormStep.REVIEW if job.version != form.cleaned_data["expected_version"] or obstacle:
            return _render_conflict(request, job, form, job)
        case FormStep.REVIEW:
            effects = [
                f"It goes to {form.cleaned_data['destination'].name} instead of {job.destination.name}.",
                "The new partner's cancellation window starts when you confirm.",
                "If the export starts before you confirm, nothing is changed.",
            ]
            return render_confirmation(request, job, TITLE, form, effects=effects, button="Change partner")
        case FormStep.EXECUTE:
            return _change(request, job, form)
        case step:
            assert_never(step)


def _find_partners(job: ExportJob) -> QuerySet[Destination]:
    enabled = Destination.objects.filter(tenant_id=job.tenant_id, is_enabled=True)
    return enabled.exclude(kind=TransportKind.DOWNLOAD).order_by("name")


def _is_offered(job: ExportJob) -> bool:
    others = _find_partners(job).exclude(id=job.destination_id)
    return job.status == Status.QUEUED and not _find_obstacle(job, has_choice=others.exists())


def _has_column_values(job: ExportJob) -> bool:
    return CreationRequest.objects.filter(job_id=job.id).exclude(column_values={}).exists()


def _find_obstacle(job: ExportJob, *, has_choice: bool) -> str:
    """Return the reason why the export's partner cannot be changed, or an empty string."""
    if job.replaces_job_id is not None:
        return "A replacement always goes to the same partner as its original."
    if job.destination.is_download:
        return DOWNLOADS_STAY
    if _has_column_values(job):
        return "This export has values for its partner's columns. Cancel it, and start a new export."
    if job.status != Status.QUEUED:
        return "The partner can be changed only while the export is waiting."
    return "" if has_choice else "There is no other enabled partner."


def _change(request: HttpRequest, job: ExportJob, form: TermsForm) -> HttpResponseBase:
    edit = TermsEdit(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=form.cleaned_data["destination"].id,
        expected_version=form.cleaned_data["expected_version"],
        changed_by=actor_name(request.user),
        reason=form.cleaned_data["reason"],
        from_console=True,
    )
    match change_terms(edit):
        case Changed():
            messages.success(request, "The partner was changed.")
            return HttpResponseRedirect(export_url(job.id))
        case NotChanged(current):
            return _render_conflict(request, job, form, current)
        case ExportNotFound():
            return render_export_notice(request, job, TITLE, Notice("red", NOT_FOUND), status=404)
        case TermsBusy():
            return render_busy(request, BUSY_UNKNOWN, export_url(job.id))
        case result:
            assert_never(result)


def _render_conflict(request: HttpRequest, job: ExportJob, form: TermsForm, current: ExportJob) -> HttpResponseBase:
    fresh = ExportJob.objects.select_related("tenant", "destination").get(id=job.id)
    changes = TermsChange.objects.select_related("to_destination").filter(job_id=current.id, version=current.version)
    if current.version != form.cleaned_data["expected_version"] and (change := changes.first()):
        template = "{} moved it to {} {}. Reason: {}"
        change_text = (
            format_actor(change.changed_by),
            change.to_destination.name,
            time_tag(change.recorded_at),
            change.reason or "—",
        )
        explanation = format_html(template, *change_text)
    elif current.status != Status.QUEUED:
        explanation = format_html("It has started or ended meanwhile: {}", describe_status(load_history(fresh)).text)
    else:
        explanation = format_html(
            "{}", _find_obstacle(current, has_choice=True) or "That partner is no longer enabled."
        )
    links = (("Start again", export_url(job.id, "terms")),)
    notice = Notice("amber", "Nothing was changed.", (explanation,), links)
    return render_export_notice(request, fresh, TITLE, notice, status=409)


TERMS = ExportAction(
    name="terms",
    label="Change partner",
    permission="change_terms_exportjob",
    view=terms_view,
    is_offered=_is_offered,
)
