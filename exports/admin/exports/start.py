"""Pages that start a new export, start a delayed export immediately, or repeat a finished export."""

import uuid
from datetime import datetime
from typing import Any, assert_never

import psycopg
from django import forms
from django.contrib import messages
from django.db import DatabaseError
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.template.response import TemplateResponse
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_POST, require_safe

from exports.access import actor_name
from exports.actions import create_export as creation
from exports.actions.create_replacement import find_original
from exports.actions.holds import send_now
from exports.admin.access import authorize_preview, current_user, tenant_scope
from exports.admin.exports.action_page import ExportAction, export_url, render_busy, render_export_notice, repeat_url
from exports.admin.exports.replace import REPLACE
from exports.admin.forms import CONFIRMED, hidden_uuid
from exports.admin.match_counts import authorize_count
from exports.admin.selections import SelectionForm, SelectionFormView, describe_selection
from exports.admin.status_text import BUSY_UNKNOWN, REQUEST_ID_REUSED
from exports.admin.views import Breadcrumbs, Notice, render_notice
from exports.contracts.versions import find_contract
from exports.errors import SelectionError
from exports.files.preview import preview_file
from exports.files.selections import get_conditions
from exports.files.source import ContactQuery
from exports.models import Destination, ExportJob, Selection
from exports.queries.exports import as_uuid
from exports.queries.history import load_history
from exports.queries.holds import find_hold
from exports.states import TERMINAL, Status


class StartForm(SelectionForm):
    """The form that starts an export. `request_id` makes the submission idempotent."""

    request_id = hidden_uuid()
    not_before = forms.DateTimeField(
        label=gettext_lazy("Start time"),
        required=False,
        validators=[creation.validate_start_time],
        widget=forms.DateTimeInput({"type": "datetime-local"}),
    )

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        help_text = _("In the time zone {}. Leave empty to start as soon as possible.")
        self.fields["not_before"].help_text = help_text.format(timezone.get_current_timezone_name())

    def clean_not_before(self) -> datetime | None:
        """Reject a start time in the past, which is probably a typo.

        The confirmation step skips this check, because the time may have passed while the user reviewed the export.
        """
        not_before: datetime | None = self.cleaned_data["not_before"]
        if not_before and not_before < timezone.now() and CONFIRMED not in self.data:
            raise forms.ValidationError(_("This time is in the past."))
        return not_before


class StartExportView(SelectionFormView):
    """The "New export" page. It shows a preview, and creates the export once the user confirms."""

    permission_required = "exports.add_exportjob"
    template_name = "admin/exports/new_export.html"
    form_class = StartForm
    title = gettext_lazy("New export")

    def get_breadcrumbs(self) -> Breadcrumbs:
        """Return breadcrumbs that link to the export list."""
        return [(_("Exports"), reverse("admin:exports_exportjob_changelist"))]

    def get_initial(self) -> dict[str, Any]:
        """Add a new request ID to the form's initial values."""
        return super().get_initial() | {"request_id": uuid.uuid4()}

    def get_previous_selection(self) -> Selection | None:
        """Return the contact selection whose ID is in the query string, or None if no ID is given.

        The ID is given when a user repeats an earlier export.
        """
        if "selection" not in self.request.GET:
            return None
        selections = tenant_scope(self.request).narrow(Selection.objects.all())
        return get_object_or_404(selections, id=as_uuid(self.request.GET["selection"]))

    def form_valid(self, form: StartForm) -> HttpResponse:
        """Show the review page, or create the export if the user has confirmed on that page."""
        partner = form.cleaned_data["destination"]
        if CONFIRMED in self.request.POST:
            return self._create(form, partner)
        job = ExportJob(id=uuid.uuid4(), tenant=partner.tenant, destination=partner, status=Status.QUEUED, version=1)
        hold, rejections = find_hold(job)
        context = self.get_context_data(
            form=form,
            partner=partner,
            hold=hold,
            rejections=rejections,
            narrowed_by=describe_selection(form.selection) if form.selection else [],
            window_seconds=creation.get_cancellation_window(partner, from_console=True),
            **self._preview(partner, form.selection),
        )
        return TemplateResponse(self.request, "admin/exports/review_export.html", context)

    def _preview(self, partner: Destination, selection: Selection | None) -> dict[str, Any]:
        contract = find_contract(partner.active_contract_id)
        if contract is None:
            return {}
        conditions = get_conditions(selection) if selection else []
        numbers = selection.numbers if selection else None
        try:
            query = ContactQuery.load(partner.tenant_id, contract, conditions, numbers)
            user = current_user(self.request)
            withheld = authorize_count(user, query, contract)
            show_contacts = authorize_preview(self.request, partner.tenant_id, f"Export to {partner}")
            preview = preview_file(query, show_contacts=show_contacts, show_count=not withheld)
        except SelectionError as error:
            return {"preview_error": str(error)}
        except (DatabaseError, psycopg.Error):  # the message may quote a contact
            return {"preview_error": _("There is no preview: the console cannot read the contacts.")}
        left_out = len(numbers) - preview.count if numbers and preview.count is not None else 0
        return {"preview": preview, "contract": contract, "left_out": left_out, "withheld": withheld}

    def _create(self, form: StartForm, partner: Destination) -> HttpResponse:
        not_before = form.cleaned_data["not_before"]
        # A user who goes back and changes the terms is requesting another export.
        terms = (partner.id, form.selection and form.selection.id, not_before)
        result = creation.create_export(
            partner,
            actor_name(self.request.user),
            uuid.uuid5(form.cleaned_data["request_id"], " ".join(map(str, terms))),
            selection=form.selection,
            not_before=not_before,
            from_console=True,
        )
        match result:
            case creation.Created(job) | creation.Repeated(job):
                return redirect(export_url(job.id))
            case creation.IdReused():
                notice = Notice(
                    "red", str(REQUEST_ID_REUSED), links=((_("Start again"), self.request.get_full_path()),)
                )
                return render_notice(self.request, self.get_title(), self.get_breadcrumbs(), notice, status=409)
            case creation.ResultUnknown():
                return render_busy(self.request, BUSY_UNKNOWN, self.get_cancel_url(), seconds=1)
            case _:
                assert_never(result)


@require_safe
def run_again_view(request: HttpRequest, job: ExportJob) -> HttpResponse:
    """Redirect to the "New export" page so that the user can repeat an export.

    If the export can be replaced, first let the user choose between a replacement and a new export.
    """
    original = find_original(job.tenant_id, job.id)
    if original is None or not REPLACE.is_offered(original):
        return redirect(repeat_url(job))
    notes = [_("A new export is a separate delivery. If the original file arrived, the partner has both.")]
    links = [(_("New export"), repeat_url(job))]
    if (replacement := load_history(original).replacement) is not None:
        links.insert(0, ("Open its replacement", export_url(replacement.id)))
    elif REPLACE.is_allowed(request):
        links.insert(0, (str(REPLACE.label), export_url(original.id, REPLACE.name)))
    else:
        notes.append(_("Replacing requires the role Export replacement approvers."))
    text = _("A replacement reuses the delivery key, so that the partner can recognize a duplicate.")
    notice = Notice("amber", text, tuple(notes), tuple(links))
    return render_export_notice(request, job, _("Run this export again"), notice, status=200)


@require_POST
def send_now_view(request: HttpRequest, job: ExportJob) -> HttpResponse:
    """Let an export start now instead of at its scheduled start time."""
    if not send_now(job, actor_name(request.user)):
        messages.warning(request, _("This export is no longer waiting for its start time."))
    return redirect(export_url(job.id))


RUN_AGAIN = ExportAction(
    name="again",
    label=gettext_lazy("Run again"),
    permission="add_exportjob",
    view=run_again_view,
    is_offered=lambda job: job.status in TERMINAL,
)
SEND_NOW = ExportAction(
    name="send_now",
    label=gettext_lazy("Send now"),
    permission="add_exportjob",
    view=send_now_view,
    is_offered=lambda _job: False,  # a link cannot POST, so the countdown has its own button
)
