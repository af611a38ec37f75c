"""Pages for searching contacts and viewing one contact.

Every access is recorded in the audit log, with contact numbers but without values or search terms.
"""

from functools import cached_property
from typing import Any, Final

from django.http import HttpRequest, HttpResponse

from exports.admin import navigation
from exports.admin.contract_text import describe_explanation
from exports.admin.lists import PAGE_SIZE, paginate
from exports.admin.privacy.disclosures import get_disclosure_context
from exports.admin.views import Page, RecordType, reject_null_characters
from exports.contacts.fields import get_fields, get_summary_fields
from exports.contacts.search import count_contacts, search_contacts
from exports.models import AuditEntry, Contact, ContactField, ContactStore
from exports.models.audit import format_contact_numbers
from exports.privacy.disclosures import find_disclosures
from exports.privacy.subjects import find_suppressing_requests
from exports.queries.explanations import Answer, explain_for_partners
from exports.queries.keyset import Keyset
from exports.states import FieldRole, FieldType

LISTED_FIELDS: Final = (FieldType.EMAIL, FieldRole.COMPANY, FieldRole.CITY, FieldType.COUNTRY)
CONTACT: Final = RecordType(Contact.all_objects.all(), "tenant_id", navigation.CONTACTS)


class ContactListView(Page[Any]):
    parent = navigation.CONTACTS
    permission = "view_contact"
    template_name = "admin/exports/contacts/list.html"

    def post(self, request: HttpRequest) -> HttpResponse:
        """Search for contacts. The search uses POST to keep names and addresses out of URLs and access logs."""
        reject_null_characters(request.POST)
        return self.get(request)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        if search := self.request.POST.get("q", "").strip():
            page = None
            contacts = search_contacts(self.tenant.id, search, PAGE_SIZE + 1)
        else:
            order = Keyset(("external_id",), descending=False)
            page = paginate(self.request, Contact.objects.filter(tenant=self.tenant), order)
            contacts = page.rows
        fields = get_fields(self.tenant.id)
        columns = get_summary_fields(fields, *LISTED_FIELDS)
        rows = [
            (contact, contact.get_title(fields.values()), [contact.get_original(field) for field in columns])
            for contact in contacts[:PAGE_SIZE]
        ]
        numbers = [contact.id for contact in contacts[:PAGE_SIZE]]
        action = "Searched contacts" if search else "Listed contacts"
        AuditEntry.objects.record_contact_access(self.actor, action, self.tenant.id, format_contact_numbers(numbers))
        return super().get_context_data(
            total=sum(map(count_contacts, ContactStore.objects.filter(tenant=self.tenant).only("revision"))),
            search=search,
            columns=columns,
            rows=rows,
            page=page,
            has_more=len(contacts) > PAGE_SIZE,
            **kwargs,
        )


class ContactView(Page[Contact]):
    parent = CONTACT
    permission = "view_contact"
    template_name = "admin/exports/contacts/contact.html"

    @cached_property
    def contact_fields(self) -> list[ContactField]:
        return list(get_fields(self.record.tenant_id).values())

    def get_title(self) -> str:
        return self.record.get_title(self.contact_fields)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        contact = self.record
        fields = self.contact_fields
        values = [(field, contact.get_original(field), contact.get_normalized(field)) for field in fields]
        AuditEntry.objects.record_contact_access(
            self.actor, "Viewed contact", contact.tenant_id, f"Contact number: {contact.id}"
        )
        return super().get_context_data(
            contact=contact,
            values=values,
            answers=[self._describe(each) for each in explain_for_partners(contact)] if contact.external_id else [],
            privacy_requests=find_suppressing_requests(contact),
            **get_disclosure_context(contact.tenant_id, find_disclosures(contact.tenant_id, [contact.id])),
            **kwargs,
        )

    def _describe(self, answer: Answer) -> tuple[Answer, str, str]:
        if answer.explanation is None:
            return answer, "", ""
        other = answer.explanation.sent_instead
        other_name = other.get_title(self.contact_fields) if other else ""
        return answer, describe_explanation(answer.explanation, self.record), other_name
