"""Reads from a new field's label whether its values are about someone other than the contact.

The result only starts `ContactField.is_someone_elses`, which the field's page changes.
"""

import re
from typing import Final

from exports.choices import FieldType
from exports.contacts.normalization import fold

_PERSON: Final = re.compile(
    r"spous\w*|partner(in)?s?|husband|wife|parents?|mother|father|guardian|child(ren)?|son|daughter|sibling|relative"
    r"|kin|nok|carer|caregiver|emergency|ice|assistant|asst|secretary|manager|supervisor|referrer|referee|referred"
    r"|ehe(partner|gatt|frau|mann)\w*|eltern\w*|mutter\w*|vater\w*|erziehungs\w*|notfall\w*|assisten\w*|sekret\w*"
    r"|conjointe?|epou(x|se)|mere|pere|tuteur|urgence|conyuge|espos[oa]|pareja|madre|padre|tutore?|emergencia"
    r"|asistente|coniuge|genitore|emergenza|echtgeno\w*|ouders?|moeder|vader|noodcontact\w*|noodnummer|conjuge"
)
_DETAIL: Final = re.compile(
    r"s|c|of|by|next|in|case|the|de|du|del|d|contact\w*|account|first|last|full|given|family|(sur|vor|nach)?names?|e"
    r"|e?mail|address|(tele)?phone|mobile|cell|number|birth\w*|date|dob|relationship|nom|prenom|nombre|nome|naam"
)
_CAMEL_CASE: Final = re.compile(r"(?<=[a-z])(?=[A-Z])")


def names_someone_else(label: str, field_type: str) -> bool:
    """Return whether a label is like "Spouse phone" or "Emergency contact"."""
    words = re.findall(r"[^\W\d_]+", fold(_CAMEL_CASE.sub(" ", label)))
    other_words = [word for word in words if not _PERSON.fullmatch(word)]
    if len(other_words) == len(words):
        return False
    if field_type in {FieldType.EMAIL, FieldType.PHONE}:
        return True
    # "Partner tier" and "Is parent" are facts about the contact.
    return field_type in {FieldType.TEXT, FieldType.DATE} and all(map(_DETAIL.fullmatch, other_words))
