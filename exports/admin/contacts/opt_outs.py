"""Shows who has reported a contact's opt-outs, and lets a privacy officer end one, or forget a feed's reports.

Both pages can let people be sent who have opted out, and therefore need what lifting a privacy request needs.
"""

from functools import cached_property
from typing import Any, Final, NamedTuple

from django.contrib import messages
from django.db import transaction
from django.http import HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import reverse
from pyroaring import BitMap64

from exports.admin.base.access import audit, authorize_preview
from exports.admin.base.stale_forms import StaleGuard
from exports.admin.base.views import FormPage
from exports.admin.contacts.contacts import CONTACT, OptOut, list_opt_outs
from exports.admin.contacts.feeds import FEED
from exports.admin.contacts.fields import BUSY
from exports.admin.privacy.requests import ReasonForm
from exports.choices import OptOutValue
from exports.contacts.opt_outs import end_opt_out
from exports.contacts.reports import find_reports, forget_reports, read_contacts, unite_contacts
from exports.models import AuditEntry, Contact, ContactField, Feed

MAX_EXAMPLES: Final = 20


class EndOptOutView(FormPage[Contact]):
    parent = CONTACT
    permission = ("change_privacyrequest", "view_contact")
    stale_guard = StaleGuard.STATE
    form_class = ReasonForm
    title = "End the opt-out in {page.field}"
    submit_label = "End opt-out"
    is_dangerous = True
    busy_message = BUSY
    success_message = "The opt-out has ended."

    @cached_property
    def field(self) -> ContactField:
        return get_object_or_404(ContactField, tenant_id=self.record.tenant_id, id=self.kwargs["field_id"])

    @cached_property
    def opt_out(self) -> OptOut | None:
        return next(list_opt_outs(self.record, [self.field]), None)

    def intercept(self) -> HttpResponse | None:
        if self.opt_out:
            return None
        messages.info(self.request, f"This contact has no opt-out in “{self.field}”.")
        return redirect(self.get_back_url())

    def read_state(self) -> object:
        reports = self.opt_out.reports if self.opt_out else []
        return [self.record.get_normalized(self.field), [report.id for report in reports]]

    def get_back_url(self) -> str:
        return reverse("admin:exports_contact_change", args=[self.record.id])

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        value = "No" if self.field.opt_out_value == OptOutValue.YES else "Yes"
        effect = f"“{self.field}” becomes “{value}”, and the contact can be sent again unless something else applies."
        if self.record.external_id is None:
            effect = "If this contact is imported again, it gets the value in that file."
        later = "If a feed still has the opt-out, its next file brings it back. So correct it at the source too."
        return super().get_context_data(effects=[effect, later], **kwargs)

    def act(self, form: ReasonForm) -> None:
        contact = self.record
        with transaction.atomic():
            end_opt_out(contact, self.field)
            detail = f"Contact number: {contact.id}. {self.field}: {form.cleaned_data['reason']}"
            AuditEntry.objects.record_contact_access(self.actor, "Ended opt-out", contact.tenant_id, detail)


class _Forgotten(NamedTuple):
    """A feed's reports in one field. `alone` are the contacts that nobody else has reported."""

    field: ContactField
    total: int
    alone: BitMap64


class ForgetReportsView(FormPage[Feed]):
    parent = FEED
    permission = ("change_privacyrequest", "view_contactimport")
    stale_guard = StaleGuard.STATE
    template_name = "admin/exports/contacts/forget_reports.html"
    form_class = ReasonForm
    title = "Forget the reports of {record}"
    submit_label = "Forget its reports"
    is_dangerous = True
    busy_message = BUSY
    effects = (
        "No value changes now.",
        "The next file of any feed can end an opt-out that only this feed has reported.",
        "This feed's next file reports the opt-outs that it has. Those of its earlier files stay forgotten.",
    )

    def intercept(self) -> HttpResponse | None:
        if self.record.reports.exists():
            return None
        messages.info(self.request, "This feed has no reports.")
        return redirect(self.get_back_url())

    def read_state(self) -> object:
        return [(line.field.id, line.total, len(line.alone)) for line in self.lines]

    @cached_property
    def lines(self) -> list[_Forgotten]:
        lines = []
        others = list(find_reports(self.record.tenant_id).exclude(feed=self.record))
        for report in self.record.reports.select_related("field").order_by("field__position"):
            numbers = read_contacts(report)
            shared = unite_contacts(other for other in others if other.field_id == report.field_id)
            lines.append(_Forgotten(report.field, len(numbers), numbers - shared))
        return lines

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        numbers = [number for line in self.lines for number in line.alone[:MAX_EXAMPLES]]
        examples = Contact.objects.none()
        if numbers and authorize_preview(self.request, self.record.tenant_id, f"Reports of {self.record}"):
            examples = Contact.objects.filter(id__in=numbers).order_by("external_id")[:MAX_EXAMPLES]
        return super().get_context_data(lines=self.lines, examples=examples, **kwargs)

    def act(self, form: ReasonForm) -> None:
        feed = self.record
        with transaction.atomic():
            count = forget_reports(feed.tenant_id, feed.reports.all())
            audit(self.request, "Forgot reports", feed, f"Contacts: {count:,}. {form.cleaned_data['reason']}")
        messages.success(self.request, f"The feed's reports are forgotten. Contacts that they were about: {count:,}.")
