"""The page for dismissing an export from the "Needs attention" list, and for undoing a dismissal."""

from django.contrib import messages
from django.http import HttpRequest, HttpResponseRedirect
from django.http.response import HttpResponseBase
from django.views.decorators.http import require_http_methods

from exports.access import actor_name
from exports.actions.dismiss_export import DISMISSIBLE_STATUSES, dismiss_export, is_dismissed
from exports.admin.exports.action_page import ExportAction, export_url, render_export_page
from exports.admin.forms import ActionForm, long_text, posted_data
from exports.models import ExportJob


class DismissForm(ActionForm):
    reason = long_text("Reason", help_text="Shown in the timeline.")


@require_http_methods(["GET", "HEAD", "POST"])
def dismiss_view(request: HttpRequest, job: ExportJob) -> HttpResponseBase:
    undo = is_dismissed(job.id)
    form = DismissForm(posted_data(request))
    if request.method == "POST" and form.is_valid():
        actor = actor_name(request.user)
        reason = form.cleaned_data["reason"]
        if dismiss_export(job.id, recorded_by=actor, reason=reason, undo="undo" in request.POST):
            messages.success(request, "The dismissal was undone." if undo else "Dismissed.")
        return HttpResponseRedirect(export_url(job.id))
    effects = [
        "It appears under Needs attention again."
        if undo
        else "It no longer appears under Needs attention. You can undo this at any time.",
        "Nothing is sent, and the export's record stays as it is.",
    ]
    title = "Undo dismissal" if undo else "Dismiss this export"
    context = {"form": form, "effects": effects, "button": title, "button_name": "undo" if undo else "dismiss"}
    status = 400 if form.errors else 200
    return render_export_page(request, job, "admin/exports/form.html", title, status=status, **context)


DISMISS = ExportAction(
    name="dismiss",
    label="Dismiss",
    permission="dismiss_exportjob",
    view=dismiss_view,
    is_offered=lambda job: job.status in DISMISSIBLE_STATUSES,
)
