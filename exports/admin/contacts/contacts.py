"""Pages for searching contacts and viewing one contact.

Every access is recorded in the audit log, with contact numbers but without values or search terms.
"""

from functools import cached_property
from typing import Any, Final

from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import reverse

from exports.access import actor_name
from exports.admin.access import tenant_scope
from exports.admin.contract_text import describe_explanation
from exports.admin.lists import PAGE_SIZE, paginate
from exports.admin.privacy.disclosures import get_disclosure_context
from exports.admin.views import Breadcrumbs, ConsoleView, reject_null_characters
from exports.contacts.fields import get_fields, get_summary_fields
from exports.contacts.search import search_contacts
from exports.models import AuditEntry, Contact
from exports.privacy.disclosures import find_disclosures
from exports.privacy.subjects import find_suppressing_requests
from exports.queries.explanations import explain_for_partners
from exports.queries.keyset import Keyset
from exports.states import FieldRole, FieldType

LISTED_FIELDS: Final = (
    FieldRole.GIVEN_NAME,
    FieldRole.FAMILY_NAME,
    FieldType.EMAIL,
    FieldRole.COMPANY,
    FieldType.COUNTRY,
)


class ContactListView(ConsoleView):
    """The page that lists a tenant's contacts in ID order, or the contacts that match a search."""

    permission_required = "exports.view_contact"
    template_name = "admin/exports/contacts/list.html"
    title = "Contacts"

    def post(self, request: HttpRequest) -> HttpResponse:
        """Search for contacts. The search uses POST to keep names and addresses out of URLs and access logs."""
        reject_null_characters(request.POST)
        return self.get(request)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the contacts and their values for `LISTED_FIELDS` to the context."""
        if search := self.request.POST.get("q", "").strip():
            page = None
            contacts = search_contacts(self.tenant.id, search, PAGE_SIZE + 1)
        else:
            order = Keyset(("external_id",), descending=False)
            page = paginate(self.request, Contact.objects.filter(tenant=self.tenant), order)
            contacts = page.rows
        columns = get_summary_fields(get_fields(self.tenant.id), *LISTED_FIELDS)
        rows = [(contact, [contact.get_original(field) for field in columns]) for contact in contacts[:PAGE_SIZE]]
        numbers = [contact.id for contact, _values in rows]
        action = "Searched contacts" if search else "Listed contacts"
        AuditEntry.objects.record_contact_access(
            actor_name(self.request.user), action, self.tenant.id, f"Contact numbers: {numbers}"
        )
        return super().get_context_data(
            search=search, columns=columns, rows=rows, page=page, has_more=len(contacts) > PAGE_SIZE, **kwargs
        )


class ContactView(ConsoleView):
    """Shows a contact, or what is still known about a deleted contact."""

    permission_required = "exports.view_contact"
    template_name = "admin/exports/contacts/contact.html"

    @cached_property
    def contact(self) -> Contact:
        return get_object_or_404(tenant_scope(self.request).narrow(Contact.all_objects.all()), id=self.kwargs["pk"])

    def get_title(self) -> str:
        return str(self.contact)

    def get_breadcrumbs(self) -> Breadcrumbs:
        return [("Contacts", reverse("admin:exports_contact_changelist"))]

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the contact's values and disclosure records to the context.

        Also add any privacy requests that exclude the contact from exports.
        """
        contact = self.contact
        fields = get_fields(contact.tenant_id).values()
        values = [(field, contact.get_original(field), contact.get_normalized(field)) for field in fields]
        AuditEntry.objects.record_contact_access(
            actor_name(self.request.user), "Viewed contact", contact.tenant_id, f"Contact number: {contact.id}"
        )
        return super().get_context_data(
            contact=contact,
            values=values,
            answers=[
                (each, describe_explanation(each.explanation, contact) if each.explanation else "")
                for each in (explain_for_partners(contact) if contact.external_id else ())
            ],
            privacy_requests=find_suppressing_requests(contact),
            **get_disclosure_context(contact.tenant_id, find_disclosures(contact.tenant_id, [contact.id])),
            **kwargs,
        )
