"""Pages to search for a person, see which partners received their data, and record an objection or erasure.

Every step uses POST. This keeps IDs and addresses out of URLs, access logs and the browser history.
"""

import uuid
from typing import Any

from django import forms
from django.db import OperationalError
from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from exports.access import actor_name
from exports.admin.access import audit, require_permission
from exports.admin.privacy.disclosures import download_disclosures, get_disclosure_context
from exports.admin.views import Breadcrumbs, ConsoleFormView
from exports.ids import validate_request_id
from exports.models import PrivacyRequest, RequestKind
from exports.privacy.requests import RequestIdReusedError, record_request
from exports.privacy.suppressions import Subject, SubjectError, find_matches, find_requests

BUSY = _("The contacts are locked, probably by an import. Try again when it has finished.")


class SearchForm(forms.Form):
    """The search form that identifies the person in a privacy request."""

    email = forms.CharField(label=_("Email address"), required=False, max_length=320)
    external_id = forms.CharField(label=_("Contact ID"), required=False, max_length=255)


class ContactNumbersField(forms.TypedMultipleChoiceField):
    """A form field for a list of contact numbers (primary keys), which `record_request()` validates later.

    The field accepts a number even if no such contact exists. This lets a user resubmit an erasure form
    after the contacts have been erased.
    """

    def validate(self, value: list[str]) -> None:
        """Require each value to consist only of digits."""
        for number in value:
            if not number.isdecimal():
                raise forms.ValidationError(self.error_messages["invalid_choice"], "invalid_choice", {"value": number})


class ConfirmationForm(forms.Form):
    """The form on which a user confirms which contacts belong to the person in a privacy request.

    If `kind` is empty, no privacy request is created. The disclosure records of the confirmed contacts are downloaded
    instead.
    """

    request_id = forms.UUIDField(widget=forms.HiddenInput, initial=uuid.uuid4, validators=[validate_request_id])
    contacts = ContactNumbersField(coerce=int, required=False)
    kind = forms.ChoiceField(choices=RequestKind.choices, required=False)
    reference = forms.CharField(
        label=_("Reference"),
        required=False,
        max_length=200,
        help_text=_("For example, a ticket number. It is kept after an erasure, so do not enter personal data."),
    )
    confirms_erasure = forms.BooleanField(label=_("I understand that an erasure cannot be undone"), required=False)

    def clean(self) -> None:
        """Require the confirmation checkbox if the user requests an erasure.

        The erasure button is next to another button, so the user could click it by mistake.
        """
        is_confirmed = self.cleaned_data.pop("confirms_erasure")
        if self.cleaned_data.get("kind") == RequestKind.ERASURE and not is_confirmed:
            self.add_error("confirms_erasure", _("To erase this person, confirm that it cannot be undone."))


class SearchView(ConsoleFormView):
    """The page where a user finds and confirms the contacts that a privacy request applies to."""

    permission_required = "exports.view_privacyrequest"
    template_name = "admin/exports/privacy/search.html"
    form_class = SearchForm
    title = _("Find a person")

    def get_breadcrumbs(self) -> Breadcrumbs:
        """Return a breadcrumb that links to the list of privacy requests."""
        return [(str(_("Privacy requests")), reverse("admin:privacy_requests"))]

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the selected tenant to the context. Raise TenantRequiredError if no tenant is selected."""
        return super().get_context_data(tenant=self.tenant, **kwargs)

    def form_valid(self, form: SearchForm) -> HttpResponse:
        """Show the contacts that match the search, or process the confirmation form if it was submitted."""
        subject = Subject(**form.cleaned_data)
        try:
            matches = find_matches(self.tenant.id, subject)
        except SubjectError as error:
            form.add_error(None, str(error))
            return self.form_invalid(form)
        confirmation = ConfirmationForm(self.request.POST if "request_id" in self.request.POST else None)
        contact_ids = [each.contact.id for each in matches]
        if confirmation.is_valid():
            if not confirmation.cleaned_data["kind"]:
                selected = [each for each in contact_ids if each in confirmation.cleaned_data["contacts"]]
                self._audit("Downloaded disclosure records", selected)
                return download_disclosures(self.tenant.id, selected)
            try:
                return self._record(subject, **confirmation.cleaned_data)
            except (SubjectError, RequestIdReusedError) as error:
                confirmation.add_error(None, str(error))
            except OperationalError:
                confirmation.add_error(None, BUSY)
        self._audit("Viewed disclosure records", contact_ids)
        hashes = [*subject.hash(self.tenant.id), *(each.contact.id_hash for each in matches)]
        likely = [
            each.contact.id for each in matches if each.has_address or (len(matches) == 1 and each.contact.deleted_at)
        ]
        context = self.get_context_data(
            form=form,
            confirmation=confirmation,
            matches=matches,
            checked=confirmation.cleaned_data.get("contacts", []) if confirmation.is_bound else likely,
            privacy_requests=find_requests(self.tenant.id, hashes),
            **get_disclosure_context(self.tenant.id, contact_ids),
        )
        return self.render_to_response(context, status=400 if confirmation.errors else 200)

    def _record(
        self, subject: Subject, request_id: uuid.UUID, contacts: list[int], kind: str, reference: str
    ) -> HttpResponse:
        require_permission(self.request, "exports.add_privacyrequest")
        actor = actor_name(self.request.user)
        request = PrivacyRequest(id=request_id, tenant=self.tenant, kind=kind, reference=reference, created_by=actor)
        record_request(request, subject, contacts)
        return redirect("admin:privacy_request", request.id)

    def _audit(self, action: str, contact_ids: list[int]) -> None:
        audit(self.request, action, self.tenant, detail=f"Contact numbers: {contact_ids}", tenant_id=self.tenant.id)
