"""Records whether a field's values are about someone other than the contact.

A new field's label only starts `ContactField.is_someone_elses`, which the field's page changes.
"""

import re
from typing import Final

from exports.choices import FieldType
from exports.contacts.normalization import fold
from exports.models import ContactField
from exports.sql import execute

_PERSON: Final = re.compile(
    r"\b(spous\w*|husband|wife|guardian|kin|assistant|emergency contact|ehe(partner|gatt|frau|mann)\w*"
    r"|notfallkontakt\w*|conjointe?|epou(x|se)|conyuge|espos[oa]|coniuge|echtgeno\w*|noodcontact\w*|conjuge)\b"
)
_MAYBE_PERSON: Final = re.compile(
    r"partner(in)?s?|parents?|mother|father|child(ren)?|son|daughter|sibling|relative|nok|carer|caregiver|emergency|ice"
    r"|asst|secretary|manager|supervisor|referrer|referee|referred|(eltern|mutter|vater)(teil|name|telefon|handy)?"
    r"|erziehungs\w*|notfall\w*|assisten\w*|sekret\w*|mere|pere|tuteur|urgence|pareja|madre|padre|tutore?|emergencia"
    r"|asistente|genitore|emergenza|ouders?|moeder|vader|noodnummer"
)
"""Words that also begin facts about the contact, as in "Partner tier" and "Mother tongue"."""
_DETAIL: Final = re.compile(
    r"s|c|of|by|in|case|the|de|du|del|d|contact\w*|account|first|last|full|given|family|(sur|vor|nach)?names?|e|e?mail"
    r"|address|tel|(tele)?phone|mobile|cell|number|no|birth\w*|date|dob|relationship|nom|prenom|nombre|nome|naam"
)
_CAMEL_CASE: Final = re.compile(r"(?<=[a-z])(?=[A-Z])")
# `# 4` is `mark_someone_elses()`. A confirmed contact is exempt, so that imports still recognize an erased person.
_MARK_DELETED: Final = """
WITH marked AS (
    UPDATE contacts SET mention_hashes = ARRAY(
        SELECT unnest(mention_hashes)
        UNION SELECT unnest(CASE WHEN %(is_phone)s THEN phone_hashes ELSE email_hashes END) # 4 ORDER BY 1)
    WHERE tenant_id = %(tenant_id)s AND external_id IS NULL
      AND NOT EXISTS (SELECT FROM privacy_links WHERE contact_id = contacts.id AND state = 'Confirmed')
    RETURNING id, exports_lookup_hashes(contacts) AS hashes)
UPDATE contact_lookups SET hashes = marked.hashes FROM marked WHERE contact_id = marked.id
"""


def names_someone_else(label: str, field_type: str) -> bool:
    """Return whether a label is like "Spouse phone" or "Emergency contact"."""
    words = re.findall(r"[^\W\d_]+", fold(_CAMEL_CASE.sub(" ", label)))
    if _PERSON.search(" ".join(words)):
        return field_type != FieldType.BOOLEAN  # "Has spouse" is a fact about the contact.
    other_words = [word for word in words if not _MAYBE_PERSON.fullmatch(word)]
    is_detail = field_type in {FieldType.TEXT, FieldType.DATE} and all(map(_DETAIL.fullmatch, other_words))
    return other_words != words and (is_detail or field_type in {FieldType.EMAIL, FieldType.PHONE})


def mark_deleted_contacts(field: ContactField) -> None:
    """Treat deleted contacts' phone numbers or email addresses, whichever `field` holds, as someone else's.

    Their values are gone, so any of those may have been in the field.
    """
    execute(_MARK_DELETED, {"tenant_id": field.tenant_id, "is_phone": field.type == FieldType.PHONE})
