"""Pages to search for a person, see which partners received their data, and record an objection or erasure.

Every step uses POST. This keeps IDs and addresses out of URLs, access logs and the browser history.
"""

import uuid
from dataclasses import dataclass, field
from datetime import date
from functools import cached_property
from itertools import islice
from typing import Any, Final

from django import forms
from django.contrib import messages
from django.db import OperationalError
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.utils import timezone

from exports.admin.base import navigation
from exports.admin.base.access import (
    TENANT_FIELD,
    audit,
    available_tenants,
    has_many_tenants,
    require_permission,
    selected_tenant,
    tenant_scope,
)
from exports.admin.base.views import FormPage
from exports.admin.privacy.disclosures import download_disclosures, get_disclosure_context
from exports.admin.privacy.matches import ContactNumbersField, describe_contacts, describe_matches, preselect
from exports.contacts.search import find_by_name, split_terms
from exports.models import Contact, PrivacyLink, PrivacyRequest, RequestKind, Tenant
from exports.models.audit import format_contact_numbers
from exports.models.privacy import validate_receipt
from exports.privacy.disclosures import find_disclosures
from exports.privacy.requests import Decisions, RequestIdReusedError, record_request
from exports.privacy.subjects import Match, SharedValueError, Subject, SubjectError, read_contact, search_person
from exports.support.ids import derive_id, validate_request_id

MAX_CANDIDATES: Final = 50
BUSY = "The contacts are locked, probably by an import. Try again when it has finished."


class SearchForm(forms.Form):
    """What a letter or a call tells about a person. The fields are named like those of `Subject`."""

    name = forms.CharField(label="Name", required=False, max_length=255)
    postal_code = forms.CharField(label="Postal code", required=False, max_length=20)
    street = forms.CharField(label="Street, number and apartment", required=False, max_length=255)
    email = forms.CharField(label="Email address", required=False, max_length=320)
    phone = forms.CharField(label="Phone number", required=False, max_length=50)
    external_id = forms.CharField(label="Contact ID", required=False, max_length=255)
    allow_shared = forms.BooleanField(label="Include everyone who has this value", required=False)

    def get_subject(self) -> Subject | None:
        """Return the subject of a request, or None if the values are only enough to browse by name or postal code."""
        subject = Subject(**self.cleaned_data)
        if not (subject.street and subject.postal_code):
            subject = subject._replace(street="", postal_code="")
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
    tenants = forms.Field(required=False, widget=forms.MultipleHiddenInput)
    """The IDs of the tenants, besides the selected one, in which to record the request."""
    unmatched = forms.Field(required=False, widget=forms.MultipleHiddenInput)
    """The IDs of the tenants for which the page showed no match."""
    kind = forms.ChoiceField(choices=RequestKind.choices, required=False)
    reference = forms.CharField(
        label="Reference",
        required=False,
        max_length=200,
        help_text="For example, a ticket number. It is kept after an erasure, so do not enter personal data.",
    )
    received_on = forms.DateField(
        label="Received on",
        required=False,
        validators=[validate_receipt],
        widget=forms.DateInput({"type": "date"}),
        help_text="If not today. The request is due one month later.",
    )
    confirms_erasure = forms.BooleanField(label="I understand that an erasure cannot be undone", required=False)

    def clean(self) -> None:
        """Require the confirmation checkbox if the user requests an erasure.

        The erasure button is next to another button, so the user could click it by mistake.
        """
        is_confirmed = self.cleaned_data.pop("confirms_erasure")
        if self.cleaned_data.get("kind") == RequestKind.ERASURE and not is_confirmed:
            self.add_error("confirms_erasure", "To erase this person, confirm that it cannot be undone.")


@dataclass(frozen=True, slots=True)
class Findings:
    """What one tenant knows about the person. `problem` says why it could not be searched."""

    tenant: Tenant
    subject: Subject
    matches: list[Match] = field(default_factory=list)
    earlier: list[PrivacyRequest] = field(default_factory=list)
    problem: SubjectError | None = None

    @property
    def numbers(self) -> list[int]:
        return [each.contact.id for each in self.matches]


class SearchView(FormPage[Any]):
    """Searches all of the user's tenants, because a person's letter does not say which brand or table holds them."""

    parent = navigation.PRIVACY
    permission = "view_privacyrequest"
    template_name = "admin/exports/privacy/search.html"
    form_class = SearchForm
    title = "Find a person"

    @cached_property
    def home(self) -> Tenant | None:
        """The tenant whose contact ID the form holds. A request is recorded there if it could be searched."""
        if self.chosen:
            return self.chosen.tenant
        return selected_tenant(self.request) if has_many_tenants(self.request) else self.tenant

    @cached_property
    def chosen(self) -> Contact | None:
        """The contact that the user has just picked from the candidates."""
        number = self.request.POST.get("chosen", "")
        contacts = tenant_scope(self.request).narrow(Contact.objects.all())
        return get_object_or_404(contacts, id=number) if number.isdecimal() else None

    def get_form_kwargs(self) -> dict[str, Any]:
        kwargs = super().get_form_kwargs()
        if self.chosen:
            kwargs["data"] = kwargs["data"].dict() | {"external_id": self.chosen.external_id}
        return kwargs

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(home=self.home, tenant_field=TENANT_FIELD, **kwargs)

    def act(self, form: SearchForm) -> HttpResponse:
        subject = form.get_subject()
        if subject is None:
            return self.render(form=form, **self._list_candidates(form))
        if subject.external_id and not self.home:
            raise forms.ValidationError("A contact ID belongs to one organization. Select that organization first.")
        confirmation = ConfirmationForm(self.request.POST if "request_id" in self.request.POST else None)
        is_confirmed = confirmation.is_valid()
        found = self._search(subject)
        selected = confirmation.cleaned_data.get("contacts", []) if confirmation.is_bound else self._preselect(found)
        found = _follow(found, selected)
        problems = [each.problem for each in found if each.problem]
        shared = [each for each in problems if isinstance(each, SharedValueError)]
        if shared or len(problems) == len(found):
            form.add_error(None, str((shared or problems)[0]))
            return self.render(form=form, asks_about_shared=bool(shared), status=400)
        if is_confirmed:
            try:
                if not confirmation.cleaned_data["kind"]:
                    return self._download(found, confirmation.cleaned_data["contacts"])
                return self._record(found, **confirmation.cleaned_data)
            except (SubjectError, RequestIdReusedError) as error:
                confirmation.add_error(None, str(error))
            except OperationalError:
                confirmation.add_error(None, BUSY)
        return self._show(form, subject, found, confirmation)

    def _search(self, subject: Subject) -> list[Findings]:
        """Search the home tenant first. Elsewhere its IDs mean nothing."""
        found = [_search_tenant(self.home, subject)] if self.home else []
        others = [each for each in available_tenants(self.request) if each != self.home]
        return found + [_search_tenant(each, subject._replace(external_id="")) for each in others]

    def _preselect(self, found: list[Findings]) -> list[int]:
        likely = [number for each in found for number in preselect(each.matches)]
        return [*likely, self.chosen.id] if self.chosen else likely

    def _show(
        self, form: SearchForm, subject: Subject, found: list[Findings], confirmation: ConfirmationForm
    ) -> HttpResponse:
        sections = []
        for each in found:
            if each.matches or each.tenant == self.home:
                self._audit("Viewed disclosure records", each.tenant, each.numbers)
            disclosures = get_disclosure_context(each.tenant.id, find_disclosures(each.tenant.id, each.numbers))
            sections.append({"findings": each, "rows": describe_matches(each.tenant.id, each.matches), **disclosures})
        tenants = [str(each.tenant.id) for each in found if each.matches]
        if confirmation.is_bound:
            data = confirmation.cleaned_data
            checked = data.get("contacts", [])
            tenants = [*data["tenants"], *(each for each in tenants if each in data["unmatched"])]
        else:
            checked = self._preselect(found)
        has_matches = any(each.matches for each in found)
        candidates = {} if has_matches or not subject.name else self._list_candidates(form)
        return self.render(
            status=400 if confirmation.errors else 200,
            form=form,
            confirmation=confirmation,
            asks_about_shared=subject.allow_shared,
            sections=sections,
            has_matches=has_matches,
            checked=checked,
            checked_tenants=tenants,
            privacy_requests=[request for each in found for request in each.earlier],
            **(candidates if candidates.get("candidates") else {}),
        )

    def _list_candidates(self, form: SearchForm) -> dict[str, Any]:
        data = form.cleaned_data
        found = self._find_by_name(data["name"], data["postal_code"])
        # A letter is often signed with a title or an initial, as in "Mrs M Thornton" or "Thornton, M".
        words = split_terms(data["name"].partition(",")[0])
        is_partial = not found and len(split_terms(data["name"])) > 1 and bool(words)
        if is_partial:
            found = self._find_by_name(words[-1], data["postal_code"])
        candidates = []
        for tenant in available_tenants(self.request):
            contacts = [each for each in found[:MAX_CANDIDATES] if each.tenant_id == tenant.id]
            if contacts or tenant == self.home:
                self._audit("Searched for a person", tenant, [each.id for each in contacts])
                candidates += [(tenant, row) for row in describe_contacts(tenant.id, contacts)]
        return {
            "candidates": candidates,
            "is_partial": is_partial,
            "has_more": len(found) > MAX_CANDIDATES,
            # The chosen contact supplies the name, of which the user may have entered only a part.
            "kept": {name: data[name] for name in ("postal_code", "street", "email", "phone")},
        }

    def _find_by_name(self, name: str, postal_code: str) -> list[Contact]:
        tenants = sorted(available_tenants(self.request), key=lambda each: each != self.home)
        found = (
            contact for each in tenants for contact in find_by_name(each.id, name, postal_code, MAX_CANDIDATES + 1)
        )
        return list(islice(found, MAX_CANDIDATES + 1))

    def _download(self, found: list[Findings], contacts: list[int]) -> HttpResponse:
        wanted = self.request.POST.get("download")
        findings = next((each for each in found if str(each.tenant.id) == wanted), found[0])
        selected = [each for each in findings.numbers if each in contacts]
        if not selected:  # An empty list would say that no partner has the data.
            raise SubjectError("Select the contacts that are this person, and then download the list.")
        self._audit("Downloaded disclosure records", findings.tenant, selected)
        return download_disclosures(findings.tenant.id, find_disclosures(findings.tenant.id, selected))

    def _record(
        self,
        found: list[Findings],
        *,
        request_id: uuid.UUID,
        contacts: list[int],
        tenants: list[str],
        unmatched: list[str],
        received_on: date | None,
        **values: str,
    ) -> HttpResponse:
        """Record one request in each chosen tenant. Submitting the form again records those that failed."""
        require_permission(self.request, "add_privacyrequest")
        searched = [each for each in found if not each.problem]
        chosen = [each for each in searched if each.tenant == self.home or str(each.tenant.id) in tenants]
        if not chosen:
            raise SubjectError("Select the organizations in which to record the request.")
        ids = {each.tenant.id: derive_id(request_id, str(each.tenant.id)) for each in found}
        ids |= {self.home.id: request_id} if self.home else {}
        # When the form is sent again, an erasure may have deleted the details by which a contact was found.
        settled = PrivacyLink.objects.filter(request_id__in=ids.values()).values_list("contact_id", flat=True)
        if not set(contacts) <= {*settled, *(number for each in found for number in each.numbers)}:
            raise SubjectError("A selected contact does not match the person. Search again.")
        if skipped := [each.tenant.name for each in found if each not in chosen and set(contacts) & set(each.numbers)]:
            raise SubjectError(f"Contacts of {skipped[0]} are selected. Record the request there too, or clear them.")
        if unseen := [each.tenant.name for each in found if each.matches and str(each.tenant.id) in unmatched]:
            raise SubjectError(f"There are more matches in {unseen[0]}. Check them, and then record the request.")
        # Replays come first, so that a reused ID changes nothing. A tenant whose details found the others' contacts
        # comes last, because an erasure deletes those details.
        recorded = set(PrivacyRequest.objects.filter(id__in=ids.values()).values_list("tenant_id", flat=True))
        for each in sorted(chosen, key=lambda each: (each.tenant.id not in recorded, not each.subject.elsewhere)):
            request = PrivacyRequest(id=ids[each.tenant.id], tenant=each.tenant, created_by=self.actor, **values)
            request.received_on = received_on or timezone.localdate()
            record_request(request, each.subject, Decisions(set(contacts) & set(each.numbers)))
        if len(chosen) > 1:
            messages.success(
                self.request, f"Recorded the request in: {', '.join(each.tenant.name for each in chosen)}."
            )
        return redirect("admin:privacy_request", ids[chosen[0].tenant.id])

    def _audit(self, action: str, tenant: Tenant, contact_ids: list[int]) -> None:
        audit(self.request, action, tenant, detail=format_contact_numbers(contact_ids), tenant_id=tenant.id)


def _follow(found: list[Findings], selected: list[int]) -> list[Findings]:
    """Search each tenant again with the details of the contacts that are selected in the others.

    A letter may give only an email address, while one brand knows the person only by name and address.
    """
    if len(found) == 1:
        return found
    contacts = [match.contact for each in found for match in each.matches if match.contact.id in selected]
    details = [(each.tenant_id, read_contact(each)) for each in contacts if not each.deleted_at]
    followed = []
    for each in found:
        elsewhere = tuple(subject for tenant_id, subject in details if tenant_id != each.tenant.id)
        followed.append(_search_tenant(each.tenant, each.subject._replace(elsewhere=elsewhere)) if elsewhere else each)
    return followed


def _search_tenant(tenant: Tenant, subject: Subject) -> Findings:
    try:
        matches, earlier = search_person(tenant.id, subject)
    except SubjectError as error:
        return Findings(tenant, subject, problem=error)
    return Findings(
        tenant, subject, matches, list(earlier.select_related("tenant").prefetch_related("notices", "links"))
    )
