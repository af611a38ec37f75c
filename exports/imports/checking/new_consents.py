"""Notices that a file with only some of the contacts marks a consent, which all the others then lack."""

from collections.abc import Collection, Iterator
from uuid import UUID

from exports.choices import OptOutValue
from exports.contacts.fields import get_fields
from exports.imports.reporting.report import Report
from exports.models import Contact
from exports.models.import_fields import Risk, RiskKind
from exports.purposes import describe_purposes


def check_new_consents(tenant_id: UUID, report: Report, marked_before: Collection[str]) -> Iterator[Risk]:
    """Call this once the import has marked its fields, and saved its rows."""
    contacts = Contact.objects.filter(tenant_id=tenant_id)
    for key, value in report.settings.opt_out_values.items():
        if value != OptOutValue.NO or key in marked_before or contacts.count() <= report.imported:
            continue
        field = get_fields(tenant_id)[key]
        silent = contacts.filter(**{f"originals__{field.position - 1}__isnull": True}).count()
        if silent and field.opt_out_value:
            summary = f"Contacts that would be left out because they have no “{field.label}”: {silent:,}."
            note = f"Silence is no consent, and this one covers {describe_purposes(field.opt_out_purposes)}."
            yield Risk(RiskKind.CHANGED_VALUES, summary, f"{note} If not everyone was asked, do not mark the field.")
