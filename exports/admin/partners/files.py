"""Pages that download a partner's file, apply a file, and copy a partner through its file."""

from typing import Any, Final

from django import forms
from django.contrib import messages
from django.core.exceptions import ValidationError
from django.http import HttpResponse
from django.shortcuts import redirect
from django.utils.http import content_disposition_header
from django.utils.text import slugify

from exports.actions.partner_files import (
    DEFAULT_REASON,
    SCHEDULES_OMITTED,
    Proposal,
    apply_partner_file,
    export_partner,
)
from exports.actions.partner_format import PartnerFile, PartnerFileError
from exports.admin.base import navigation
from exports.admin.base.forms import CONFIRMED, ActionForm, long_text
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage, Notice
from exports.admin.contract_text import list_changes
from exports.admin.partners.base import PartnerFormPage, PartnerPage, destination_url, version_url
from exports.admin.partners.effect import list_schedule_changes
from exports.admin.partners.settings import MAX_NAME_LENGTH, NAME_TAKEN
from exports.contacts.fields import get_fields
from exports.support.program import PROGRAM

MAX_UPLOAD_BYTES: Final = 1024 * 1024
TOO_LARGE: Final = (
    f"This file is larger than 1 MiB. Whoever runs this installation can apply it with “{PROGRAM} apply_partner”."
)
COPY_NEEDS_PURPOSES: Final = (
    "This partner's contract has no purposes, and a new partner needs them. Have them approved for this partner first, "
    "or download it as a file, add purposes, and apply that under another name."
)


class DownloadFileView(PartnerPage):
    permission = ("view_destinationcontract", "view_schedule")
    allows_archived = True

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        try:
            text = export_partner(self.destination)
        except PartnerFileError as error:
            return self.render_notice(Notice("grey", str(error)), status=409)
        name = f"{slugify(self.destination.name) or 'partner'}.toml"
        disposition = content_disposition_header(as_attachment=True, filename=name)
        return HttpResponse(text, "application/toml; charset=utf-8", headers={"Content-Disposition": disposition})


class ApplyForm(ActionForm):
    """The first step uploads the file. The second confirms its text, and the version that it was compared with."""

    file = forms.FileField(label="Partner file", help_text="From “Download as a file” on a partner's page.")
    reason = long_text("Reason", help_text="Shown to the approver.", rows=2, initial=DEFAULT_REASON)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if CONFIRMED in self.data:
            self.fields["file"].required = False
            self.fields["text"] = forms.CharField(widget=forms.HiddenInput)
            self.fields["based_on"] = forms.IntegerField(widget=forms.HiddenInput)

    def clean_file(self) -> str:
        upload = self.cleaned_data["file"]
        if not upload:
            return ""
        if upload.size > MAX_UPLOAD_BYTES:
            raise ValidationError(TOO_LARGE)
        content: bytes = upload.read()
        try:
            return content.decode()
        except UnicodeDecodeError:
            raise ValidationError("This is not a partner file, which is text in UTF-8.") from None


class ApplyFileView(FormPage[Any]):
    parent = navigation.PARTNERS
    permission = ("add_destination", "add_destinationcontract", "add_schedule")
    stale_guard = StaleGuard.CUSTOM  # The version that the preview was based on.
    form_class = ApplyForm
    title = "Apply a partner file"
    tenant_preposition = "to"
    submit_label = "Show the changes"

    def act(self, form: ApplyForm) -> HttpResponse:
        data = form.cleaned_data
        is_confirmed = "text" in data
        text = data["text"] if is_confirmed else data["file"]
        try:
            proposal = apply_partner_file(
                self.tenant,
                PartnerFile.parse(text),
                author=self.actor,
                reason=data["reason"],
                expected_version=data.get("based_on"),
                is_dry_run=not is_confirmed,
            )
        except PartnerFileError as error:
            raise ValidationError(error.problems) from None
        if proposal.version:
            return redirect(_find_next_page(proposal))

        fields = get_fields(self.tenant.id)
        changes = list_changes(proposal.before, proposal.after.shown_terms, fields)
        return self.render_template(
            "admin/exports/partner/apply.html",
            proposal=proposal,
            changes=[*changes, *list_schedule_changes(proposal.schedules)],
            text=text,
            reason=data["reason"],
        )


class CopyForm(ActionForm):
    name = forms.CharField(label="Name of the copy", max_length=MAX_NAME_LENGTH)


class CopyPartnerView(PartnerFormPage):
    permission = ApplyFileView.permission
    stale_guard = StaleGuard.NONE
    form_class = CopyForm
    title = "Copy {record}"
    submit_label = "Copy partner"
    allows_archived = True
    effects = (
        "The copy gets this partner's contract and schedules as a proposal, without the password or key.",
        "It receives nothing until someone approves it.",
    )

    def act(self, form: CopyForm) -> HttpResponse:
        tenant = self.destination.tenant
        name = form.cleaned_data["name"]
        if tenant.destinations.filter(name=name).exists():
            raise ValidationError({"name": NAME_TAKEN})

        try:
            text = export_partner(self.destination)
            reason = f"Copied from {self.destination}."
            file = PartnerFile.parse(text, name=name)
            if not file.contract.purposes:
                raise ValidationError(COPY_NEEDS_PURPOSES)
            proposal = apply_partner_file(tenant, file, author=self.actor, reason=reason, expected_version=0)
        except PartnerFileError as error:
            raise ValidationError(error.problems) from None

        if SCHEDULES_OMITTED in text:
            messages.warning(self.request, "Schedules that list contacts by ID or name erased people were not copied.")
        return redirect(_find_next_page(proposal))


def _find_next_page(proposal: Proposal) -> str:
    """Return the URL of the proposed version, or of the editor if a credential must be entered first."""
    if proposal.version and not proposal.after.connection.lacks_credential:
        return version_url(proposal.version)
    return destination_url(proposal.destination, "contract")
