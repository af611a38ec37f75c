"""Pages to search for a person, see which partners received their data, and record an objection or erasure.

Every step uses POST. This keeps IDs and addresses out of URLs, access logs and the browser history.
"""

import uuid
from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Final

from django import forms
from django.contrib import messages
from django.db import OperationalError
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from django.utils import timezone
from django.utils.html import format_html, format_html_join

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
from exports.admin.base.purposes import ScopeForm
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage
from exports.admin.privacy.disclosures import MAX_LOADED, download_personal_data, get_disclosure_context
from exports.admin.privacy.matches import ContactNumbersField, describe_contacts, describe_matches
from exports.contacts.fields import get_fields
from exports.contacts.phones import list_national_numbers
from exports.contacts.search import find_by_name, split_terms
from exports.models import Contact, ContactField, PrivacyLink, PrivacyRequest, RequestKind, Tenant
from exports.models.audit import format_contact_numbers
from exports.models.privacy import validate_receipt
from exports.privacy.disclosures import find_disclosures
from exports.privacy.personal_data import collect_personal_data, describe_download
from exports.privacy.requests import Decisions, RequestIdReusedError, record_request
from exports.privacy.subjects import (
    Match,
    SharedValueError,
    Subject,
    SubjectError,
    count_namesakes,
    read_contact,
    search_person,
)
from exports.purposes import ALL_PURPOSES, NARROW_ERASURE, is_narrow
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
        if subject.external_id or subject.email or subject.phone or (subject.name and subject.street):
            return subject
        return None

    def clean(self) -> None:
        if self.errors:
            return
        if not (self.get_subject() or self.cleaned_data["name"] or self.cleaned_data["postal_code"]):
            raise forms.ValidationError("Enter a name, postal code, email address, phone number or contact ID.")


class ConfirmationForm(ScopeForm):
    """The form on which a user confirms which contacts belong to the person in a privacy request.

    If `kind` is empty, no privacy request is created. All that is held about the person is downloaded instead.
    """

    request_id = forms.UUIDField(widget=forms.HiddenInput, initial=uuid.uuid4, validators=[validate_request_id])
    contacts = ContactNumbersField()
    tenants = forms.Field(required=False, widget=forms.MultipleHiddenInput)
    """The IDs of the tenants, besides the selected one, in which to record the request."""
    unmatched = forms.Field(required=False, widget=forms.MultipleHiddenInput)
    """The IDs of the tenants for which the page showed no match."""
    offered_fields = ContactNumbersField()
    shown_fields = ContactNumbersField()
    """The IDs of the fields that the page has offered for a download, and of those that are still ticked."""
    same_person = forms.Field(required=False, widget=forms.MultipleHiddenInput)
    """The IDs of the tenants whose selected contacts have always been the same person."""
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

    @property
    def omitted_fields(self) -> set[int]:
        data = getattr(self, "cleaned_data", {})
        return set(data.get("offered_fields", ())) - set(data.get("shown_fields", ()))

    def clean(self) -> None:
        """Require the confirmation checkbox if the user requests an erasure.

        The erasure button is next to another button, so the user could click it by mistake.
        """
        is_confirmed = self.cleaned_data.pop("confirms_erasure")
        if self.cleaned_data.get("kind") != RequestKind.ERASURE:
            return
        if not is_confirmed:
            self.add_error("confirms_erasure", "To erase this person, confirm that it cannot be undone.")
        if is_narrow(self.cleaned_data.get("purposes", ALL_PURPOSES)):
            self.add_error("scope", NARROW_ERASURE)


@dataclass(frozen=True)
class Findings:
    """What one tenant knows about the person. `problem` says why it could not be searched."""

    tenant: Tenant
    subject: Subject
    matches: list[Match] = field(default_factory=list)
    earlier: list[PrivacyRequest] = field(default_factory=list)
    problem: SubjectError | None = None

    @property
    def numbers(self) -> list[int]:
        return [match.contact.id for match in self.matches]

    @cached_property
    def namesakes(self) -> int:
        """Counting them can read all of the tenant's contacts."""
        return 0 if self.problem else count_namesakes(self.tenant.id, self.subject)

    @property
    def key(self) -> str:
        """What stands for the tenant in the page's forms."""
        return str(self.tenant.id)


class SearchView(FormPage[Any]):
    """Searches all of the user's tenants, because a person's letter does not say which brand or table holds them."""

    parent = navigation.PRIVACY
    permission = "view_privacyrequest"
    stale_guard = StaleGuard.CUSTOM  # Each submission searches again.
    template_name = "admin/exports/privacy/search.html"
    form_class = SearchForm
    title = "Find a person"

    @cached_property
    def home(self) -> Tenant | None:
        """The tenant whose contact ID the form holds. A request is recorded there if it could be searched."""
        if self.chosen:
            return self.chosen.tenant
        if has_many_tenants(self.request):
            return selected_tenant(self.request)
        return self.tenant

    @cached_property
    def chosen(self) -> Contact | None:
        """The contact that the user has just picked from the candidates."""
        number = self.request.POST.get("chosen", "")
        if not number.isdecimal():
            return None
        contacts = tenant_scope(self.request).narrow(Contact.objects.all())
        return get_object_or_404(contacts, id=number)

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

        found = self._search(subject)
        # The page of results posts the search again, together with the user's selection.
        if "request_id" in self.request.POST:
            confirmation = ConfirmationForm(self.request.POST)
            confirmation.full_clean()
        else:
            confirmation = ConfirmationForm()
        found = _follow(found, self._get_selected(found, confirmation))

        if problem := _find_blocking_problem(found):
            form.add_error(None, str(problem))
            is_shared = isinstance(problem, SharedValueError)
            return self.render(form=form, asks_about_shared=is_shared, status=400)

        if confirmation.is_valid():
            try:
                if not confirmation.cleaned_data["kind"]:
                    return self._download(found, confirmation)
                return self._record(found, confirmation.cleaned_data)
            except (SubjectError, RequestIdReusedError) as error:
                confirmation.add_error(None, str(error))
            except OperationalError:
                confirmation.add_error(None, BUSY)
        return self._audit_and_show_findings(form, subject, found, confirmation)

    def _search(self, subject: Subject) -> list[Findings]:
        """Search every tenant. The contact ID means something only in the home tenant."""
        without_id = subject._replace(external_id="")
        found = []
        for tenant in self._list_tenants():
            if tenant == self.home:
                found.append(_search_tenant(tenant, subject))
            else:
                found.append(_search_tenant(tenant, without_id))
        return found

    def _list_tenants(self) -> list[Tenant]:
        """Return the user's tenants, starting with the home tenant."""
        tenants = [tenant for tenant in available_tenants(self.request) if tenant != self.home]
        if self.home:
            tenants.insert(0, self.home)
        return tenants

    def _get_selected(self, found: list[Findings], confirmation: ConfirmationForm) -> list[int]:
        """Return the contacts that the user has selected or, before that, those that the page suggests."""
        if confirmation.is_bound:
            return list(confirmation.cleaned_data.get("contacts", []))
        numbers = [match.contact.id for findings in found for match in findings.matches if match.is_certain]
        if self.chosen:
            numbers.append(self.chosen.id)
        return numbers

    def _audit_and_show_findings(
        self, form: SearchForm, subject: Subject, found: list[Findings], confirmation: ConfirmationForm
    ) -> HttpResponse:
        sections = []
        earlier_requests = []
        for findings in found:
            tenant = findings.tenant
            if findings.matches or tenant == self.home:
                self._audit("Viewed disclosure records", tenant, findings.numbers)
            fields = get_fields(tenant.id)
            rows = describe_matches(fields, findings.matches)
            disclosures = find_disclosures(tenant.id, findings.numbers, max_per_partner=MAX_LOADED)
            section = {"findings": findings, "rows": rows, **_describe_download(fields, findings.matches)}
            candidates = [match.contact for match in findings.matches]
            sections.append(section | get_disclosure_context(tenant.id, disclosures, candidates))
            earlier_requests += findings.earlier

        matched_tenants = [findings.key for findings in found if findings.matches]
        checked_tenants = [findings.key for findings in found if findings.matches or findings.namesakes]
        if confirmation.is_bound:  # Keep the user's choice, and add the tenants whose matches are new.
            data = confirmation.cleaned_data
            newly_matched = [key for key in matched_tenants if key in data["unmatched"]]
            checked_tenants = [*data["tenants"], *newly_matched]

        context: dict[str, Any] = {
            "form": form,
            "confirmation": confirmation,
            "asks_about_shared": subject.allow_shared,
            "sections": sections,
            "has_matches": bool(matched_tenants),
            "has_national_number": bool(list_national_numbers(subject.phone)),
            "checked": self._get_selected(found, confirmation),
            "checked_tenants": checked_tenants,
            "omitted_fields": confirmation.omitted_fields,
            "same_person": self.request.POST.getlist("same_person"),
            "privacy_requests": earlier_requests,
        }
        if subject.name and not matched_tenants:
            by_name = self._list_candidates(form)
            if by_name["candidates"]:
                context |= by_name
        return self.render(status=400 if confirmation.errors else 200, **context)

    def _list_candidates(self, form: SearchForm) -> dict[str, Any]:
        """Return the context for picking a contact by only a name or a postal code."""
        data = form.cleaned_data
        found = self._find_by_name(data["name"], data["postal_code"])

        # A letter is often signed with a title or an initial, as in "Mrs M Thornton" or "Thornton, M".
        # Then try the family name alone, which is the last word before any comma.
        before_comma, _, _ = data["name"].partition(",")
        words = split_terms(before_comma)
        is_partial = not found and len(split_terms(data["name"])) > 1 and bool(words)
        if is_partial:
            found = self._find_by_name(words[-1], data["postal_code"])

        candidates = []
        for tenant in available_tenants(self.request):
            contacts = [contact for contact in found[:MAX_CANDIDATES] if contact.tenant_id == tenant.id]
            if contacts or tenant == self.home:
                self._audit("Searched for a person", tenant, [contact.id for contact in contacts])
                candidates += [(tenant, row) for row in describe_contacts(get_fields(tenant.id), contacts)]
        return {
            "candidates": candidates,
            "is_partial": is_partial,
            "has_more": len(found) > MAX_CANDIDATES,
            # The chosen contact supplies the name, of which the user may have entered only a part.
            "kept": {name: data[name] for name in ("postal_code", "street", "email", "phone")},
        }

    def _find_by_name(self, name: str, postal_code: str) -> list[Contact]:
        limit = MAX_CANDIDATES + 1  # One more shows that the list is incomplete.
        contacts: list[Contact] = []
        for tenant in self._list_tenants():
            contacts += find_by_name(tenant.id, name, postal_code, limit)
            if len(contacts) >= limit:
                break
        return contacts[:limit]

    def _download(self, found: list[Findings], confirmation: ConfirmationForm) -> HttpResponse:
        require_permission(self.request, "view_contact")
        contacts = confirmation.cleaned_data["contacts"]
        by_key = {findings.key: findings for findings in found}
        findings = by_key.get(self.request.POST.get("download", ""), found[0])
        selected = [number for number in findings.numbers if number in contacts]
        if not (selected or all(match.is_stranger for match in findings.matches)):  # It would say that we hold nothing.
            raise SubjectError(
                "Select the contacts that are this person, and then download their data. If the person only appears "
                "in someone else's record, select nothing, and tell them so yourself."
            )
        tenant = findings.tenant
        omitted_keys = [key for key, each in get_fields(tenant.id).items() if each.id in confirmation.omitted_fields]
        is_same_person = findings.key in confirmation.cleaned_data["same_person"]
        data = collect_personal_data(
            tenant.id, findings.subject, selected, omitted_keys=omitted_keys, is_same_person=is_same_person
        )
        detail = describe_download(data, is_same_person=is_same_person)
        audit(self.request, "Downloaded personal data", tenant, detail=detail, tenant_id=tenant.id)
        return download_personal_data(findings.tenant, data)

    def _record(self, found: list[Findings], data: dict[str, Any]) -> HttpResponse:
        """Record one request in each chosen tenant. Submitting the form again records those that failed.

        `data` is that of a valid `ConfirmationForm`.
        """
        require_permission(self.request, "add_privacyrequest")
        chosen = []
        request_ids = {}
        for findings in found:
            is_home = findings.tenant == self.home
            if not findings.problem and (is_home or findings.key in data["tenants"]):
                chosen.append(findings)
            if is_home:
                request_ids[findings.key] = data["request_id"]
            else:
                request_ids[findings.key] = derive_id(data["request_id"], findings.key)
        _check_selection(found, chosen, data, request_ids.values())

        # Replays come first, so that a reused ID changes nothing. A tenant whose details found the
        # others' contacts comes last, because an erasure deletes those details.
        recorded = PrivacyRequest.objects.filter(id__in=request_ids.values())
        replayed = set(recorded.values_list("tenant_id", flat=True))
        in_order = sorted(
            chosen, key=lambda findings: (findings.tenant.id not in replayed, not findings.subject.elsewhere)
        )
        for findings in in_order:
            request = PrivacyRequest(
                id=request_ids[findings.key],
                tenant=findings.tenant,
                kind=data["kind"],
                purposes=data["purposes"],
                reference=data["reference"],
                received_on=data["received_on"] or timezone.localdate(),
                created_by=self.actor,
            )
            confirmed = set(data["contacts"]).intersection(findings.numbers)
            record_request(request, findings.subject, Decisions(confirmed))

        return self._open_recorded([request_ids[findings.key] for findings in chosen])

    def _open_recorded(self, request_ids: list[uuid.UUID]) -> HttpResponse:
        """Link to each request, and open one that found the person. An empty one suggests that nothing was sent."""
        by_id = PrivacyRequest.objects.select_related("tenant").prefetch_related("links").in_bulk(request_ids)
        recorded = [by_id[request_id] for request_id in request_ids]
        if len(recorded) > 1:
            pages = [(reverse("admin:privacy_request", args=[copy.id]), copy.tenant.name) for copy in recorded]
            links = format_html_join(", ", '<a href="{}">{}</a>', pages)
            messages.success(self.request, format_html("Recorded the request in: {}.", links))

        confirmed = [copy for copy in recorded if copy.contact_ids]
        matched = [copy for copy in recorded if not copy.is_unmatched]
        preferred = confirmed or matched or recorded
        return redirect("admin:privacy_request", preferred[0].id)

    def _audit(self, action: str, tenant: Tenant, contact_ids: list[int]) -> None:
        audit(self.request, action, tenant, detail=format_contact_numbers(contact_ids), tenant_id=tenant.id)


def _describe_download(fields: dict[str, ContactField], matches: list[Match]) -> dict[str, Any]:
    """Return the context of the template admin/exports/privacy/download_options.html."""
    filled = [
        each for each in fields.values() if each.id and any(match.contact.get_original(each) for match in matches)
    ]
    return {
        "own_fields": [each for each in filled if not each.is_someone_elses],
        "others_fields": [each.label for each in filled if each.is_someone_elses],
        "has_doubtful_history": any(match.contact.may_be_reused for match in matches),
    }


def _find_blocking_problem(found: list[Findings]) -> SubjectError | None:
    """Return why no results can be shown: a shared value needs confirmation, or no tenant could be searched."""
    problems = [findings.problem for findings in found if findings.problem]
    for problem in problems:
        if isinstance(problem, SharedValueError):
            return problem
    if len(problems) == len(found):
        return problems[0]
    return None


def _check_selection(
    found: list[Findings], chosen: list[Findings], data: dict[str, Any], request_ids: Iterable[uuid.UUID]
) -> None:
    """Raise SubjectError if recording in the `chosen` tenants would ignore a selected contact or an unseen match."""
    if not chosen:
        raise SubjectError("Select the organizations in which to record the request.")

    # When the form is sent again, an erasure may have deleted the details by which a contact was found.
    links = PrivacyLink.objects.filter(request_id__in=request_ids)
    matching = set(links.values_list("contact_id", flat=True))
    for findings in found:
        matching.update(findings.numbers)
    selected = set(data["contacts"])
    if not selected <= matching:
        raise SubjectError("A selected contact does not match the person. Search again.")

    for findings in found:
        if findings not in chosen and selected.intersection(findings.numbers):
            name = findings.tenant.name
            raise SubjectError(f"Contacts of {name} are selected. Record the request there too, or clear them.")
    for findings in found:
        if findings.matches and findings.key in data["unmatched"]:
            name = findings.tenant.name
            raise SubjectError(f"There are more matches in {name}. Check them, and then record the request.")


def _follow(found: list[Findings], selected: list[int]) -> list[Findings]:
    """Search each tenant again with the details of the contacts that are selected in the others.

    A letter may give only an email address, while one brand knows the person only by name and address.
    """
    if len(found) == 1:
        return found
    details = {}
    for findings in found:
        for match in findings.matches:
            if match.contact.id in selected and not match.contact.deleted_at:
                details[match.contact] = read_contact(match.contact)

    followed = []
    for findings in found:
        tenant = findings.tenant
        elsewhere = tuple(details[contact] for contact in details if contact.tenant_id != tenant.id)
        if elsewhere:
            followed.append(_search_tenant(tenant, findings.subject._replace(elsewhere=elsewhere)))
        else:
            followed.append(findings)
    return followed


def _search_tenant(tenant: Tenant, subject: Subject) -> Findings:
    try:
        matches, earlier = search_person(tenant.id, subject)
    except SubjectError as error:
        return Findings(tenant, subject, problem=error)
    return Findings(
        tenant, subject, matches, list(earlier.select_related("tenant").prefetch_related("notices", "links"))
    )
