"""Reads column names: the field or role that each suggests, and the key and label of a new field."""

import re
from collections.abc import Mapping, Sequence

from exports.choices import FieldRole, FieldType
from exports.contacts.fields import EXTERNAL_ID, get_roles
from exports.contacts.normalization import (
    fold,
)
from exports.contacts.ownership import names_someone_else
from exports.contacts.values import ARRAY_SUFFIX
from exports.import_settings import (
    ImportSettings,
)
from exports.imports.reading.aliases import ALIASES, simplify
from exports.imports.reading.headers import recognize_headers
from exports.models import ContactField


def _recognize_own(header: Sequence[str]) -> dict[str, list[str]]:
    """Recognize the columns that are about the contact, unlike "Parent zip"."""
    # Like a phone number, a name or an address is always somebody's, so any word for another person counts.
    return recognize_headers([name for name in header if not names_someone_else(name, FieldType.PHONE)])


def suggest_roles(header: Sequence[str]) -> dict[str, FieldRole]:
    """Return the role of each column whose name suggests one. Several can have the same, best first."""
    recognized = _recognize_own(header)
    return {name: role for role in FieldRole for name in recognized[role]}


def make_label(name: str, key: str) -> str:
    """Return the label of a new field for the column `name`."""
    title = name.removesuffix(ARRAY_SUFFIX)
    if title == key:  # A technical name, such as last_order.
        return title.replace("_", " ").capitalize()
    return title[:100]


def make_key(name: str) -> str:
    key = re.sub(r"[^a-z0-9]+", "_", fold(name)).strip("_")[:50]
    if key[:1].isalpha():
        return key
    return f"field_{key}".rstrip("_")  # A key must start with a letter.


def match_headers(
    header: Sequence[str], fields: Mapping[str, ContactField], mapped: Mapping[str, str]
) -> dict[str, str]:
    """Match the file columns that are not yet in `mapped` to unused contact fields.

    Each column header is first compared with the fields' keys and labels, and then with their aliases. Further email
    columns are fallbacks for the first. Further phone columns are different numbers, so they need their own fields.
    """
    # A field that is named after another field's role gets only the columns that are left.
    roles = get_roles(fields)
    displaced = {key: field for key, field in fields.items() if key in roles and not field.role}
    others = {key: field for key, field in fields.items() if key not in displaced}
    columns = _match_fields(header, others, mapped)
    return _match_fields(header, displaced, columns)


def _match_fields(
    header: Sequence[str], fields: Mapping[str, ContactField], mapped: Mapping[str, str]
) -> dict[str, str]:
    columns = dict(mapped)
    for key, field in fields.items():
        if key == EXTERNAL_ID or key in columns.values():
            continue
        for name in header:
            if name not in columns and simplify(name) in {simplify(key), simplify(field.label)}:
                columns[name] = key
                break

    recognized = _recognize_own(header)
    for key, field in fields.items():
        if key == EXTERNAL_ID or key in mapped.values():
            continue
        names = [name for name in recognized.get(_get_meaning(field, fields), ()) if name not in columns]
        if field.type == FieldType.EMAIL:
            columns |= dict.fromkeys(names, key)
        elif names and key not in columns.values():
            columns[names[0]] = key
    return columns


def match_further_emails(
    header: Sequence[str], fields: Mapping[str, ContactField], settings: ImportSettings
) -> dict[str, str]:
    """Return the field key of each email column that `settings` leave open.

    A remembered mapping takes no further column for a field, but a second email address belongs in it.
    """
    decided = settings.known_columns
    matched = match_headers(header, fields, {})
    return {name: key for name, key in matched.items() if name not in decided and fields[key].type == FieldType.EMAIL}


def _get_meaning(field: ContactField, fields: Mapping[str, ContactField]) -> str:
    """Return the key under which `ALIASES` lists a field's names, even if the tenant has renamed the field."""
    if field.role:
        return field.role
    is_first_of_type = field is next(other for other in fields.values() if other.type == field.type)
    if is_first_of_type and field.type in ALIASES and field.type not in fields:
        return field.type
    return field.key


def find_id_column(header: Sequence[str]) -> str | None:
    return next(iter(recognize_headers(header)[EXTERNAL_ID]), None)
