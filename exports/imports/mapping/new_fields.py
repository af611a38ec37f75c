"""Plans the fields that an import adds."""

from collections.abc import Collection, Mapping, Sequence
from typing import Final

from exports.choices import FieldRole, FieldType
from exports.contacts.fields import EXTERNAL_ID, MAX_FIELDS, get_roles
from exports.import_settings import (
    NULL_MARKERS,
    ImportSettings,
)
from exports.imports.mapping.headers import make_key, suggest_roles
from exports.imports.mapping.samples import HEADER_HINTS
from exports.models import ContactField

MAX_NAMED_COLUMNS: Final = 3


def with_new_fields(settings: ImportSettings, types: Mapping[str, FieldType], taken: Collection[str]) -> ImportSettings:
    """Return a copy of `settings` that maps the given columns to new contact fields.

    Args:
        types: A mapping from each column's name to the type of its new field.
        taken: The keys of the existing fields. The new fields do not reuse these keys.
    """
    columns = dict(settings.columns)
    field_types = dict(settings.field_types)
    for name, field_type in types.items():
        key = stem = make_key(name)
        number = 1
        while key in taken or key in field_types:
            number += 1
            key = f"{stem}_{number}"
        columns[name] = key
        field_types[key] = field_type
    return settings.replace(columns=columns, field_types=field_types)


def choose_new_roles(
    header: Sequence[str], settings: ImportSettings, fields: Mapping[str, ContactField]
) -> dict[str, FieldRole]:
    """Return the roles of the fields that an import creates, by field key. A free role goes to its best header."""
    taken = set(get_roles(fields))
    chosen = {}
    for name, role in suggest_roles(header).items():
        key = settings.columns.get(name, "")
        if settings.field_types.get(key) is FieldType.TEXT and key not in fields and role not in taken:
            chosen[key] = role
            taken.add(role)
    return chosen


def list_mapped_roles(
    header: Sequence[str], settings: ImportSettings, fields: Mapping[str, ContactField]
) -> list[FieldRole]:
    """Return the roles of the existing and the new fields that have a column."""
    existing = [role for role, field in get_roles(fields).items() if field.key in settings.columns.values()]
    return [*existing, *choose_new_roles(header, settings, fields).values()]


def find_surplus_columns(
    header: Sequence[str], sample: Sequence[Sequence[str]], new_types: Mapping[str, FieldType], taken: Collection[str]
) -> list[str]:
    """Return the columns of `new_types` for whose fields there is no room beside those with the keys `taken`.

    The columns that can keep a person out of an export get fields first, then those with values in the sample.
    """
    roles = suggest_roles(header)
    empty = {"", *NULL_MARKERS}
    filled = {name for index, name in enumerate(header) if any(row[index] not in empty for row in sample)}

    def rank(name: str) -> tuple[bool, bool]:
        identifies = name in roles or new_types[name] in {FieldType.EMAIL, FieldType.PHONE}
        is_consent = HEADER_HINTS[FieldType.BOOLEAN].search(make_key(name)) is not None
        return identifies or is_consent, name in filled

    room = MAX_FIELDS - len(set(taken) - {EXTERNAL_ID})
    return sorted(new_types, key=rank, reverse=True)[max(room, 0) :]


def describe_surplus(names: Sequence[str]) -> str:
    named = ", ".join(names[:MAX_NAMED_COLUMNS])
    if more := names[MAX_NAMED_COLUMNS:]:
        named += f" and {len(more):,} more"
    return f"Contacts can have {MAX_FIELDS} fields, so these columns get none: {named}."
