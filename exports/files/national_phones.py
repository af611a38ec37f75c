"""Recognizes the usual reason why a first file has no valid phone numbers: nothing says which country they are in."""

from typing import Final
from uuid import UUID

from exports.choices import FieldType
from exports.contacts.fields import get_fields
from exports.contacts.phones import looks_national
from exports.models import Contact

SAMPLE_SIZE: Final = 100


def lacks_default_country(tenant_id: UUID, key: str) -> bool:
    """Return whether most of a field's invalid values are national phone numbers of contacts without a country."""
    fields = get_fields(tenant_id)
    field = fields.get(key)
    if field is None or field.type != FieldType.PHONE:
        return False

    index = field.position - 1
    is_invalid = {f"originals__{index}__isnull": False, f"normalized__{index}__isnull": True}
    contacts = Contact.objects.filter(tenant_id=tenant_id, has_invalid=True, **is_invalid)
    sample = list(contacts.only("originals")[:SAMPLE_SIZE])

    country_fields = [other for other in fields.values() if other.type == FieldType.COUNTRY]
    explained = 0
    for contact in sample:
        has_country = any(map(contact.get_original, country_fields))
        if not has_country and looks_national(contact.get_original(field) or ""):
            explained += 1
    return 2 * explained > len(sample)
