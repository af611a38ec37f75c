"""Pages to search for a person, see which partners received their data, and record an objection or erasure.

Every step uses POST. This keeps IDs and addresses out of URLs, access logs and the browser history.
"""

import uuid
from dataclasses import replace
from typing import Any, Final

from django import forms
from django.db import OperationalError
from django.http import HttpResponse
from django.shortcuts import redirect

from exports.admin import navigation
from exports.admin.access import audit, require_permission
from exports.admin.privacy.disclosures import download_disclosures, get_disclosure_context
from exports.admin.privacy.matches import ContactNumbersField, describe_contacts, describe_matches, preselect
from exports.admin.views import FormPage
from exports.contacts.search import find_by_name, split_terms
from exports.models import PrivacyRequest, RequestKind
from exports.models.audit import format_contact_numbers
from exports.privacy.disclosures import find_disclosures
from exports.privacy.requests import Decisions, RequestIdReusedError, record_request
from exports.privacy.subjects import SharedValueError, Subject, SubjectError, search_person
from exports.support.ids import validate_request_id

MAX_CANDIDATES: Final = 50
BUSY = "The contacts are locked, probably by an import. Try again when it has finished."


class SearchForm(forms.Form):
    """What a letter or a call tells about a person. The fields are named like those of `Subject`."""

    name = forms.CharField(label="Name", required=False, max_length=255, help_text="Given name first.")
    postal_code = forms.CharField(label="Postal code", required=False, max_length=20)
    street = forms.CharField(label="Street and number", required=False, max_length=255)
    email = forms.CharField(label="Email address", required=False, max_length=320)
    phone = forms.CharField(label="Phone number", required=False, max_length=50)
    external_id = forms.CharField(label="Contact ID", required=False, max_length=255)
    allow_shared = forms.BooleanField(label="Include everyone who has this value", required=False)

    def get_subject(self) -> Subject | None:
        """Return the subject of a request, or None if the values are only enough to browse by name or postal code."""
        subject = Subject(**self.cleaned_data)
        if not (subject.street and subject.postal_code):
            subject = replace(subject, street="", postal_code="")
        is_enough = subject.external_id or subject.email or subject.phone or (subject.name and subject.street)
        return subject if is_enough else None

    def clean(self) -> None:
        if not self.errors and not (
            self.get_subject() or self.cleaned_data["name"] or self.cleaned_data["postal_code"]
        ):
            raise forms.ValidationError("Enter a name, postal code, email address, phone number or contact ID.")


class ConfirmationForm(forms.Form):
    """The form on which a user confirms which contacts belong to the person in a privacy request.

    If `kind` is empty, no privacy request is created. The disclosure records of the confirmed contacts are downloaded
    instead.
    """

    request_id = forms.UUIDField(widget=forms.HiddenInput, initial=uuid.uuid4, validators=[validate_request_id])
    contacts = ContactNumbersField()
    kind = forms.ChoiceField(choices=RequestKind.choices, required=False)
    reference = forms.CharField(
        label="Reference",
        required=False,
        max_length=200,
        help_text="For example, a ticket number. It is kept after an erasure, so do not enter personal data.",
    )
    confirms_erasure = forms.BooleanField(label="I understand that an erasure cannot be undone", required=False)

    def clean(self) -> None:
        """Require the confirmation checkbox if the user requests an erasure.

        The erasure button is next to another button, so the user could click it by mistake.
        """
        is_confirmed = self.cleaned_data.pop("confirms_erasure")
        if self.cleaned_data.get("kind") == RequestKind.ERASURE and not is_confirmed:
            self.add_error("confirms_erasure", "To erase this person, confirm that it cannot be undone.")


class SearchView(FormPage[Any]):
    parent = navigation.PRIVACY
    permission = "view_privacyrequest"
    template_name = "admin/exports/privacy/search.html"
    form_class = SearchForm
    title = "Find a person"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the selected tenant to the context. Raise TenantRequiredError if no tenant is selected."""
        return super().get_context_data(tenant=self.tenant, **kwargs)

    def act(self, form: SearchForm) -> HttpResponse:
        subject = form.get_subject()
        if subject is None:
            return self.render(form=form, **self._list_candidates(form))
        try:
            matches, earlier = search_person(self.tenant.id, subject)
        except SubjectError as error:
            form.add_error(None, str(error))
            return self.render(form=form, asks_about_shared=isinstance(error, SharedValueError), status=400)
        confirmation = ConfirmationForm(self.request.POST if "request_id" in self.request.POST else None)
        contact_ids = [each.contact.id for each in matches]
        if confirmation.is_valid():
            if not confirmation.cleaned_data["kind"]:
                selected = [each for each in contact_ids if each in confirmation.cleaned_data["contacts"]]
                self._audit("Downloaded disclosure records", selected)
                return download_disclosures(self.tenant.id, find_disclosures(self.tenant.id, selected))
            try:
                return self._record(subject, **confirmation.cleaned_data)
            except (SubjectError, RequestIdReusedError) as error:
                confirmation.add_error(None, str(error))
            except OperationalError:
                confirmation.add_error(None, BUSY)
        self._audit("Viewed disclosure records", contact_ids)
        candidates = {} if matches or not subject.name else self._list_candidates(form)
        return self.render(
            status=400 if confirmation.errors else 200,
            form=form,
            confirmation=confirmation,
            asks_about_shared=subject.allow_shared,
            matches=describe_matches(self.tenant.id, matches),
            checked=confirmation.cleaned_data.get("contacts", []) if confirmation.is_bound else preselect(matches),
            privacy_requests=earlier.select_related("tenant").prefetch_related("notices", "links"),
            **(candidates if candidates.get("candidates") else {}),
            **get_disclosure_context(self.tenant.id, find_disclosures(self.tenant.id, contact_ids)),
        )

    def _list_candidates(self, form: SearchForm) -> dict[str, Any]:
        data = form.cleaned_data
        found = find_by_name(self.tenant.id, data["name"], data["postal_code"], MAX_CANDIDATES + 1)
        words = split_terms(data["name"])
        is_partial = not found and len(words) > 1
        if is_partial:  # a letter is often signed with a title or an initial, as in "Mrs M Thornton"
            found = find_by_name(self.tenant.id, words[-1], data["postal_code"], MAX_CANDIDATES + 1)
        self._audit("Searched for a person", [each.id for each in found[:MAX_CANDIDATES]])
        return {
            "candidates": describe_contacts(self.tenant.id, found[:MAX_CANDIDATES]),
            "is_partial": is_partial,
            "has_more": len(found) > MAX_CANDIDATES,
            # The chosen contact supplies the name, which the person may have spelled differently.
            "kept": {name: data[name] for name in ("postal_code", "street", "email", "phone")},
        }

    def _record(
        self, subject: Subject, request_id: uuid.UUID, contacts: list[int], kind: str, reference: str
    ) -> HttpResponse:
        require_permission(self.request, "add_privacyrequest")
        request = PrivacyRequest(
            id=request_id, tenant=self.tenant, kind=kind, reference=reference, created_by=self.actor
        )
        record_request(request, subject, Decisions(contacts))
        return redirect("admin:privacy_request", request.id)

    def _audit(self, action: str, contact_ids: list[int]) -> None:
        audit(self.request, action, self.tenant, detail=format_contact_numbers(contact_ids), tenant_id=self.tenant.id)
