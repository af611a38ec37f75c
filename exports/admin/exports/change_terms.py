"""Send a queued export to another destination, from the version that was looked at (I1)."""

from typing import Any, assert_never
from uuid import UUID

from django import forms
from django.contrib import messages
from django.http import HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.utils.html import format_html
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_http_methods

from exports.access import actor_name
from exports.actions.change_terms import Changed, NoSuchExport, NotChanged, TermsBusy, TermsEdit, change_terms
from exports.admin.exports.action_page import (
    ExportAction,
    export_url,
    render_busy,
    render_check,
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
from exports.models import Destination, ExportJob, TermsChange
from exports.queries.evidence_text import name_actor
from exports.queries.history import load_history
from exports.states import Status

HIGHEST_VERSION = 2_147_483_647


def _title() -> str:
    return _("Change the partner")


class TermsForm(ActionForm):
    """Where to, why, and the version that was looked at."""

    expected_version = forms.IntegerField(
        widget=forms.HiddenInput(),
        min_value=1,
        max_value=HIGHEST_VERSION,
        error_messages={"required": INCOMPLETE_FORM, "invalid": INCOMPLETE_FORM},
    )
    destination = DestinationField(label=gettext_lazy("New partner"))
    reason = long_text(gettext_lazy("Reason"), help_text=gettext_lazy("Shown in the timeline."))

    def __init__(self, *arguments: Any, elsewhere: Any, **named: Any) -> None:
        super().__init__(*arguments, **named)
        self.fields["destination"].queryset = elsewhere  # type: ignore[attr-defined] # declared above


@require_http_methods(["GET", "HEAD", "POST"])
def terms_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    """Show the form, the page to check it on, or what the change came to."""
    enabled = Destination.objects.filter(tenant_id=job.tenant_id, is_enabled=True).order_by("name")
    # What was chosen may be where the export goes by now: that is judged by the statement.
    elsewhere = enabled if request.method == "POST" else enabled.exclude(id=job.destination_id)
    closed = _find_obstacle(job, has_choice=elsewhere.exists())
    if closed and request.method != "POST":
        return render_export_notice(request, job, _title(), Notice("grey", closed), status=200)
    form = TermsForm(posted_data(request), elsewhere=elsewhere, initial={"expected_version": job.version})
    match current_step(request, form):
        case FormStep.FILL_IN:
            status = 400 if form.errors else 200
            return render_export_page(
                request, job, "admin/exports/form.html", _title(), form=form, status=status, is_checked=True
            )
        case FormStep.CHECK if job.version != form.cleaned_data["expected_version"] or closed:
            return _not_changed(request, job, form, job)
        case FormStep.CHECK:
            effects = [
                _("It goes to {} instead of {}.").format(form.cleaned_data["destination"].name, job.destination.name),
                _("If it starts before that, nothing is changed and you will see so."),
            ]
            return render_check(request, job, _title(), form, effects=effects, button=_("Change partner"))
        case FormStep.ACT:
            return _change(request, job, form)
        case step:
            assert_never(step)


def _find_obstacle(job: ExportJob, *, has_choice: bool) -> str:
    """Say why its destination cannot be changed, if that is so; the statement would refuse it too."""
    if job.replaces_job_id is not None:
        return _("This export repeats an earlier one, so it goes to the same partner.")
    if job.status != Status.QUEUED:
        return _("Only an export that still waits can be sent elsewhere.")
    return "" if has_choice else _("This tenant has no other enabled partner.")


def _change(request: HttpRequest, job: ExportJob, form: TermsForm) -> HttpResponseBase:
    edit = TermsEdit(
        tenant_id=job.tenant_id,
        job_id=job.id,
        destination_id=form.cleaned_data["destination"].id,
        expected_version=form.cleaned_data["expected_version"],
        changed_by=actor_name(request.user),
        reason=form.cleaned_data["reason"],
    )
    match change_terms(edit):
        case Changed():
            return _changed(request, job.id)
        case NotChanged(now):
            return _not_changed(request, job, form, now)
        case NoSuchExport():
            return render_export_notice(request, job, _title(), Notice("red", str(NOT_FOUND)), status=404)
        case TermsBusy(retry_after_seconds):
            return render_busy(request, BUSY_UNKNOWN, export_url(job.id), retry_after_seconds)
        case answer:
            assert_never(answer)


def _changed(request: HttpRequest, job_id: UUID) -> HttpResponseBase:
    messages.success(request, _("The partner was changed."))
    return HttpResponseRedirect(export_url(job_id))


def _not_changed(request: HttpRequest, job: ExportJob, form: TermsForm, now: ExportJob) -> HttpResponseBase:
    """Say what happened since the person looked."""
    fresh = ExportJob.objects.select_related("tenant", "destination").get(id=job.id)
    changes = TermsChange.objects.select_related("to_destination").filter(job_id=now.id, version=now.version)
    if now.version != form.cleaned_data["expected_version"] and (change := changes.first()):
        template = _("{} moved it to {} {}. Reason: {}")
        change_text = (
            name_actor(change.changed_by),
            change.to_destination.name,
            time_tag(change.recorded_at),
            change.reason or "—",
        )
        why = format_html(template, *change_text)
    elif now.status != Status.QUEUED:
        why = format_html(_("It has started or ended meanwhile: {}"), describe_status(load_history(fresh)).text)
    else:
        why = format_html("{}", _find_obstacle(now, has_choice=True) or _("That partner is no longer enabled."))
    links = ((_("Start again"), export_url(job.id, "terms")),)
    notice = Notice("amber", _("Nothing was changed."), (why,), links)
    return render_export_notice(request, fresh, _title(), notice, status=409)


TERMS = ExportAction(
    name="terms",
    label=gettext_lazy("Change partner"),
    permission="change_terms_exportjob",
    view=terms_view,
    is_offered=lambda job: job.status == Status.QUEUED and job.replaces_job_id is None,
)
