"""Readable descriptions of contract terms and of an export file's statistics (`BuildCounts`)."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from enum import StrEnum
from typing import Any, Final

from django.template.defaultfilters import pluralize

from exports.choices import FieldType
from exports.contacts.conditions import (
    ADDRESS_RULES,
    LIST_FIELDS,
    OPERATOR_LABELS,
    WITH_DAYS,
    Condition,
    Entry,
    Group,
    OneRowPer,
    walk,
)
from exports.contacts.field_types import TYPES
from exports.contacts.fields import get_fields
from exports.contacts.matching.rules import MIN_SHARING_NAMES
from exports.contracts.base import ShownAs
from exports.contracts.column_formats import FORMATS, ColumnFormat
from exports.contracts.contract import Contract, get_term
from exports.contracts.delivery import ControlContent, ControlFile
from exports.contracts.file_format import Encoding, LineBreaks, LineEnd
from exports.contracts.pgp import describe_keys
from exports.contracts.selection import Column
from exports.files.conditions import Fields
from exports.files.counts import BuildCounts, StepKind
from exports.files.review import Explanation
from exports.models import Contact
from exports.support.dates import format_day

_CHOICE_LABELS: Final[dict[StrEnum, str]] = {
    Encoding.UTF_8: "UTF-8",
    Encoding.UTF_8_SIG: "UTF-8 with byte order mark",
    Encoding.LATIN_1: "ISO 8859-1",
    Encoding.WINDOWS_1252: "Windows-1252",
    LineEnd.LF: "LF",
    LineEnd.CRLF: "CRLF",
    LineBreaks.SPACE: "Replace with a space",
    LineBreaks.COMMA: "Replace with a comma",
    ControlContent.CHECKSUM: "SHA-256 checksum",
    ControlContent.SUMMARY: "Name, size and checksum",
}
_STEP_REASONS: Final = {
    StepKind.LISTED_IDS: "The export lists other contacts by ID.",
    StepKind.PRIVACY_REQUESTS: "A privacy request leaves the contact out.",
    StepKind.EMPTY_KEY: "The contact has no value in the key column.",
}


def get_label(name: str) -> str:
    return get_term(name).title or name.replace("_", " ").capitalize()


def get_field_label(key: str, fields: Fields) -> str:
    return fields[key].label if key in fields else key


def describe_choice(choice: StrEnum) -> str:
    return _CHOICE_LABELS.get(choice) or getattr(choice, "label", "") or choice.name.replace("_", " ").capitalize()


def join_values(values: Sequence[str]) -> str:
    """Return a comma-separated list in which ambiguous values are quoted as in CSV."""
    return ", ".join('"' + value.replace('"', '""') + '"' if {",", '"'} & set(value) else value for value in values)


def describe_condition(entry: Entry, fields: Fields) -> str:
    """Return a condition or a group as text, such as "Country is one of DE, AT"."""
    return " or ".join(_describe_comparison(condition, fields) for condition in walk([entry]))


def _describe_comparison(condition: Condition, fields: Fields) -> str:
    label = OPERATOR_LABELS[condition.operator]
    if kind := LIST_FIELDS.get(condition.field):
        return f"{kind.label} {label} {''.join(condition.values)}"
    is_date = condition.field in fields and fields[condition.field].type == FieldType.DATE
    values = join_values([_format_date(each) for each in condition.values] if is_date else condition.values)
    comparison = label.replace("…", values) if condition.operator in WITH_DAYS else f"{label} {values}".rstrip()
    or_empty = ", or is empty" if condition.include_empty else ""
    return f"{get_field_label(condition.field, fields)} {comparison}{or_empty}"


def _format_date(text: str) -> str:
    """Format an ISO date. Other text, such as a number of days, is returned unchanged."""
    try:
        return format_day(date.fromisoformat(text))
    except ValueError:
        return text


def describe_rule(rule: OneRowPer, fields: Fields) -> str:
    """Return what there is one row per, such as "Postal address, preferring the highest Total given"."""
    key = ADDRESS_RULES.get(rule.field) or get_field_label(rule.field, fields)
    return f"{key}, preferring {describe_preference(rule.prefer, fields)}"


def describe_preference(key: str, fields: Fields) -> str:
    if key not in fields:
        return key or "the contact added first"
    return f"the {TYPES[fields[key].type].superlative} {fields[key].label}"


def describe_explanation(explanation: Explanation, contact: Contact) -> str:
    """Return why a contact is left out, with its values in the fields that were tested."""
    step = explanation.step
    if step.entry is None:
        return _STEP_REASONS.get(step.kind, f"{step.label}.")
    values = []
    for field in explanation.tested:
        original = contact.get_original(field)
        invalid = " (invalid)" if original and not contact.get_normalized(field) else ""
        values.append(f"{field.label} is “{original}”{invalid}." if original else f"{field.label} is empty.")
    if explanation.is_unverifiable:
        values.append("The contact has an invalid or incomplete value, which cannot be compared with the list.")
    source = "contract" if step.kind is StepKind.CONTRACT_CONDITION else "export"
    condition = describe_condition(step.entry, get_fields(contact.tenant_id))
    return " ".join([f"The {source} requires “{condition}”.", *values])


def describe_format(column: Column) -> str:
    label = FORMATS[column.format].label
    return f"{label} “{column.value}”" if column.value else label


def describe_column(column: Column, fields: Fields) -> str:
    """Return a column as text, such as "MAIL: Email (SHA-256)"."""
    content = describe_content(column, fields)
    return f"{column.header}: {content}" if column.header else content


def describe_content(column: Column, fields: Fields) -> str:
    if not column.has_contact_data:
        return describe_format(column)
    text = " + ".join(get_field_label(key, fields) for key in column.field_keys)
    notes = {
        describe_format(column): column.format is not ColumnFormat.AS_STORED,
        f"separated by “{column.separator}”": column.joined_with and column.separator != " ",
        f"line {column.line}": column.line,
        f"at most {column.max_length} characters": column.max_length,
    }
    if applicable := [note for note, applies in notes.items() if applies]:
        text += f" ({', '.join(applicable)})"
    return text


def describe_term(name: str, value: Any, fields: Fields) -> list[str]:
    if value in (None, "", ()):
        return ["None: all contacts are sent" if name == "filters" else "None"]
    if isinstance(value, tuple):
        return [line for item in value for line in describe_term(name, item, fields)]
    if name == "pgp_keys":
        return list(describe_keys(value))
    shown_as = [each.describe(value) for each in get_term(name).metadata if isinstance(each, ShownAs)]
    return shown_as or [_describe_value(value, fields)]


def _describe_value(value: object, fields: Fields) -> str:
    match value:
        case Condition() | Group():
            return describe_condition(value, fields)
        case OneRowPer():
            return describe_rule(value, fields)
        case Column():
            return describe_column(value, fields)
        case ControlFile():
            return f"{value.pattern} ({describe_choice(value.content)})"
        case StrEnum():
            return describe_choice(value)
        case bool():
            return "Yes" if value else "No"
    return str(value)


def list_changes(
    before: Contract | None, after: Mapping[str, Any], fields: Fields
) -> list[tuple[str, list[str], list[str]]]:
    """Return (label, old lines, new lines) for each contract term that changed.

    If `before` is None, the terms in `after` are compared with their defaults.
    """
    changes = []
    for name, new in after.items():
        info = get_term(name)
        default = None if info.is_required() else info.default
        old = before.flat_terms[name] if before else default
        # A first version always lists its conditions, so that sending everyone is a visible decision.
        if old != new or (before is None and name == "filters"):
            changes.append((get_label(name), describe_term(name, old, fields), describe_term(name, new, fields)))
    return changes


def describe_counts(counts: BuildCounts, fields: Fields) -> Iterator[str]:
    """Yield what the waterfall does not show: invalid and cut values, and omitted removals (invariant I13)."""
    if count := counts.untold:
        yield f"The partner is not told about {count:,} contact{pluralize(count)} that left the selection"
    for header, count in counts.cut.items():
        yield f"{header}: {count:,} cut to the maximum length"
    for key, count in counts.invalid.items():
        treatment = "sent as imported"
        if blanked := counts.blanked.get(key):
            treatment = (
                "written as empty" if blanked == count else f"{blanked:,} written as empty, the rest {treatment}"
            )
        yield f"{get_field_label(key, fields)}: {count:,} invalid, {treatment}"
    if count := counts.unmatched_invalid:
        yield f"{count:,} left out: a condition tests an invalid value"
    if count := counts.placeholder_keys:
        yield f"{count:,} not merged: {MIN_SHARING_NAMES} or more families have their key, so it must be a placeholder"
