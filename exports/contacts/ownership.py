"""Reads from a new field's label whether its values are about someone other than the contact.

The result only starts `ContactField.is_someone_elses`, which the field's page changes.
"""

import re
from typing import Final

from exports.choices import FieldType
from exports.contacts.normalization import fold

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


def names_someone_else(label: str, field_type: str) -> bool:
    """Return whether a label is like "Spouse phone" or "Emergency contact"."""
    words = re.findall(r"[^\W\d_]+", fold(_CAMEL_CASE.sub(" ", label)))
    if _PERSON.search(" ".join(words)):
        return field_type != FieldType.BOOLEAN  # "Has spouse" is a fact about the contact.
    other_words = [word for word in words if not _MAYBE_PERSON.fullmatch(word)]
    is_detail = field_type in {FieldType.TEXT, FieldType.DATE} and all(map(_DETAIL.fullmatch, other_words))
    return other_words != words and (is_detail or field_type in {FieldType.EMAIL, FieldType.PHONE})
