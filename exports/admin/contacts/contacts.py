"""Pages for searching contacts and viewing one contact.

Every access is recorded in the audit log, with contact numbers but without values or search terms.
"""

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import Any, Final, NamedTuple

from django import forms
from django.core.exceptions import BadRequest
from django.db import OperationalError
from django.http import HttpRequest, HttpResponse
from django.utils import timezone

from exports.admin.base import navigation
from exports.admin.base.lists import PAGE_SIZE, paginate
from exports.admin.base.rows import RowFormSet
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import Page, RecordType, reject_null_characters
from exports.admin.conditions import ConditionForm, ConditionFormSet
from exports.admin.contract_text import describe_explanation
from exports.admin.privacy.disclosures import MAX_LOADED, download_disclosures, get_disclosure_context
from exports.choices import FieldRole, FieldType
from exports.contacts.conditions import FilterEntry
from exports.contacts.fields import get_fields, get_summary_fields, leaves_out
from exports.contacts.reports import list_reports_about
from exports.contacts.search import count_contacts, search_contacts
from exports.models import AuditEntry, Contact, ContactField, ContactStore, OptOutReport
from exports.models.audit import format_contact_numbers
from exports.privacy.disclosures import find_disclosures
from exports.privacy.subjects import find_suppressing_requests
from exports.purposes import describe_purposes, is_narrow
from exports.queries.contacts import filter_contacts
from exports.queries.explanations import SelectionAnswer, explain_for_partners
from exports.queries.keyset import Keyset

LISTED_FIELDS: Final = (FieldType.EMAIL, FieldRole.COMPANY, FieldRole.CITY, FieldType.COUNTRY)
MAX_SEARCHED: Final = 1_000
MAX_START: Final = 1_000_000_000
CONTACT: Final = RecordType(Contact.all_objects.all(), "tenant_id", navigation.CONTACTS)


class ListedContact(NamedTuple):
    contact: Contact
    name: str
    values: list[str | None]


class PartnerAnswer(NamedTuple):
    """Whether a partner would get a contact, why, and who would be sent in its place."""

    answer: SelectionAnswer
    reason: str = ""
    other_name: str = ""


class ContactListView(Page[Any]):
    parent = navigation.CONTACTS
    permission = "view_contact"
    stale_guard = StaleGuard.NONE  # It only searches.
    template_name = "admin/exports/contacts/list.html"

    def post(self, request: HttpRequest) -> HttpResponse:
        """Search or filter. Both use POST to keep names and addresses out of URLs and access logs."""
        reject_null_characters(request.POST)
        return self.get(request)

    @cached_property
    def conditions(self) -> RowFormSet:
        fields = get_fields(self.tenant.id)
        if not any(name.startswith(ConditionForm.prefix_name) for name in self.request.POST):
            return ConditionFormSet(contact_fields=fields)
        formset = ConditionFormSet(self.request.POST, contact_fields=fields)
        formset.full_clean()
        if command := self.request.POST.get("edit"):  # A button that adds or removes a condition.
            edited = ConditionFormSet(contact_fields=fields, rows=formset.edit(command))
            return ConditionFormSet(edited.get_displayed_data(), contact_fields=fields)
        return formset

    def _find(self, search: str) -> tuple[list[Contact], dict[str, Any]]:
        """Return the contacts to show, and the context that leads to further ones."""
        conditions = self.conditions
        if conditions.is_bound and not conditions.is_valid():
            return [], {"problem": "Correct the conditions."}
        if conditions.is_bound and conditions.items:
            return self._find_filtered_page(search, conditions.items)
        if search:
            contacts = search_contacts(self.tenant.id, search, PAGE_SIZE + 1)
            return contacts[:PAGE_SIZE], {"has_more": len(contacts) > PAGE_SIZE}
        order = Keyset(("external_id",), descending=False)
        page = paginate(self.request, Contact.objects.filter(tenant=self.tenant), order)
        return page.rows, {"page": page}

    def _find_filtered_page(self, search: str, entries: list[FilterEntry]) -> tuple[list[Contact], dict[str, Any]]:
        found = None
        if search:
            found = [contact.id for contact in search_contacts(self.tenant.id, search, MAX_SEARCHED + 1)]
            if len(found) > MAX_SEARCHED:
                return [], {"problem": "The search finds too many contacts to filter. Add a word, or clear it."}

        try:
            start = forms.IntegerField(min_value=0, max_value=MAX_START).clean(self.request.POST.get("start", 0)) or 0
        except forms.ValidationError:
            raise BadRequest("Invalid page.") from None
        rows = slice(start, start + PAGE_SIZE)
        try:
            count, contacts = filter_contacts(
                self.tenant.id, entries, timezone.get_current_timezone_name(), among=found, rows=rows
            )
        except OperationalError:
            return [], {"problem": "The contacts could not be read in time. Try again, or add a search term."}

        starts = {}
        if start:
            starts["Previous"] = max(start - PAGE_SIZE, 0)
        if rows.stop < count:
            starts["Next"] = rows.stop
        return contacts, {"count": count, "starts": list(starts.items())}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        search = self.request.POST.get("q", "").strip()
        contacts, context = self._find(search)
        fields = get_fields(self.tenant.id)
        columns = get_summary_fields(fields, *LISTED_FIELDS)
        rows = []
        for contact in contacts:
            values = [contact.get_original(field) for field in columns]
            rows.append(ListedContact(contact, contact.get_title(fields.values()), values))

        numbers = [contact.id for contact in contacts]
        action = "Listed contacts" if "page" in context else "Searched contacts"
        AuditEntry.objects.record_contact_access(self.actor, action, self.tenant.id, format_contact_numbers(numbers))
        return super().get_context_data(
            total=count_contacts(ContactStore.objects.filter(tenant=self.tenant).only("revision")),
            search=search,
            columns=columns,
            rows=rows,
            conditions=self.conditions,
            **context,
            **kwargs,
        )


class FieldValue(NamedTuple):
    field: ContactField
    original: str | None
    normalized: str | None

    @property
    def shows_normalized(self) -> bool:
        return self.field.type != FieldType.TEXT and self.normalized != self.original


class OptOut(NamedTuple):
    field: ContactField
    reports: list[OptOutReport]


def list_opt_outs(contact: Contact, fields: Iterable[ContactField]) -> Iterator[OptOut]:
    """Yield each of these fields in which a contact has refused. A consent that was never given is no refusal."""
    marked = [field for field in fields if field.opt_out_value]
    all_reports = list_reports_about(contact) if marked else []
    for field in marked:
        reports = [report for report in all_reports if report.field_id == field.id]
        original = contact.get_original(field)
        if reports or (original and leaves_out(field, original, contact.get_normalized(field))):
            yield OptOut(field, reports)


class ContactView(Page[Contact]):
    parent = CONTACT
    permission = "view_contact"
    stale_guard = StaleGuard.NONE  # It only downloads.
    template_name = "admin/exports/contacts/contact.html"

    @cached_property
    def contact_fields(self) -> dict[str, ContactField]:
        return get_fields(self.record.tenant_id)

    def get_title(self) -> str:
        return self.record.get_title(self.contact_fields.values())

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        contact = self.record
        fields = self.contact_fields.values()
        values = [FieldValue(field, contact.get_original(field), contact.get_normalized(field)) for field in fields]
        AuditEntry.objects.record_contact_access(
            self.actor, "Viewed contact", contact.tenant_id, f"Contact number: {contact.id}"
        )

        answers = []
        if contact.external_id:  # A deleted contact has none.
            answers = [self._describe(answer) for answer in explain_for_partners(contact)]
        disclosures = find_disclosures(contact.tenant_id, [contact.id], max_per_partner=MAX_LOADED)
        requests = list(find_suppressing_requests(contact))
        covered = {purpose for request in requests for purpose in request.purposes}
        return super().get_context_data(
            contact=contact,
            values=values,
            opt_outs=list(list_opt_outs(contact, fields)),
            answers=answers,
            privacy_requests=requests,
            narrow_scope=describe_purposes(covered) if is_narrow(covered) else "",
            **get_disclosure_context(contact.tenant_id, disclosures),
            **kwargs,
        )

    def post(self, _request: HttpRequest, **_kwargs: Any) -> HttpResponse:
        contact = self.record
        AuditEntry.objects.record_contact_access(
            self.actor, "Downloaded disclosure records", contact.tenant_id, f"Contact number: {contact.id}"
        )
        return download_disclosures(contact.tenant_id, find_disclosures(contact.tenant_id, [contact.id]))

    def _describe(self, answer: SelectionAnswer) -> PartnerAnswer:
        if answer.explanation is None:
            return PartnerAnswer(answer)
        other = answer.explanation.sent_instead
        other_name = other.get_title(self.contact_fields.values()) if other else ""
        reason = describe_explanation(answer.explanation, self.record, self.contact_fields)
        return PartnerAnswer(answer, reason, other_name)
