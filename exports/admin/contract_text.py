"""Readable descriptions of contract terms and of an export file's statistics (`BuildCounts`)."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from enum import StrEnum
from typing import Any, Final, NamedTuple

from exports.admin.base.formats import counted
from exports.choices import FieldType
from exports.contacts.conditions import (
    ADDRESS_RULES,
    LIST_FIELDS,
    OPERATOR_LABELS,
    WITH_DAYS,
    Condition,
    ConditionGroup,
    FilterEntry,
    OneRowPer,
    walk,
)
from exports.contacts.field_types import TYPES
from exports.contacts.matching.records import MIN_SHARING_NAMES
from exports.contracts.base import ShownAs
from exports.contracts.column_formats import FORMATS, ColumnFormat
from exports.contracts.contract import Contract, get_term
from exports.contracts.delivery import ControlContent, ControlFile
from exports.contracts.file_format import Encoding, Layout, LineBreaks, LineEnd
from exports.contracts.pgp import describe_keys
from exports.contracts.selection import Alignment, Column, LetterCase, SelectionTerms, SortKey
from exports.files.conditions import Fields
from exports.files.counts import BuildCounts, StepKind
from exports.files.explainer import Explanation
from exports.files.opt_outs import list_opt_out_conditions, makes_stop_file
from exports.models import Contact
from exports.support.dates import format_day

_CHOICE_LABELS: Final[dict[StrEnum, str]] = {
    Layout.CSV: "CSV",
    Layout.WORKBOOK: "Excel workbook",
    LetterCase.UPPER: "UPPER CASE",
    LetterCase.REPAIR: "Repair capitals",
    Encoding.UTF_8: "UTF-8",
    Encoding.UTF_8_SIG: "UTF-8 with byte order mark",
    Encoding.LATIN_1: "ISO 8859-1",
    Encoding.WINDOWS_1252: "Windows-1252",
    Encoding.ASCII: "ASCII",
    LineEnd.LF: "LF",
    LineEnd.CRLF: "CRLF",
    LineBreaks.SPACE: "Replace with a space",
    LineBreaks.COMMA: "Replace with a comma",
    ControlContent.CHECKSUM: "SHA-256 checksum",
    ControlContent.SUMMARY: "Name, size and checksum",
}
STOP_FILE: Final = "A stop file: no opt-out field applies"
_STEP_REASONS: Final = {
    StepKind.LISTED_IDS: "The export lists other contacts by ID.",
    StepKind.PRIVACY_REQUESTS: "A privacy request leaves the contact out.",
    StepKind.SENT_RECENTLY: "The contact was sent recently, or shares its row with one that was.",
    StepKind.LIMIT: "The export has a limit, and other contacts fill its rows.",
    StepKind.EMPTY_KEY: "The contact has no value in the key column.",
}


def get_label(name: str) -> str:
    return get_term(name).title or name.replace("_", " ").capitalize()


def get_field_label(key: str, fields: Fields) -> str:
    return fields[key].label if key in fields else key


def describe_choice(choice: StrEnum) -> str:
    if choice in _CHOICE_LABELS:
        return _CHOICE_LABELS[choice]
    if own_label := getattr(choice, "label", ""):
        return own_label
    return choice.name.replace("_", " ").capitalize()


def join_values(values: Sequence[str]) -> str:
    """Return a comma-separated list in which ambiguous values are quoted as in CSV."""
    return ", ".join(map(_quote_if_needed, values))


def _quote_if_needed(value: str) -> str:
    if "," not in value and '"' not in value:
        return value
    escaped = value.replace('"', '""')
    return f'"{escaped}"'


def describe_condition(entry: FilterEntry, fields: Fields) -> str:
    """Return a condition or a group as text, such as "Country is one of DE, AT"."""
    return " or ".join(_describe_comparison(condition, fields) for condition in walk([entry]))


def describe_filters(contract: SelectionTerms, fields: Fields) -> list[str]:
    """Return a line for each of a contract's conditions, and a last one if they make a stop file."""
    lines = [describe_condition(entry, fields) for entry in contract.filters]
    if makes_stop_file(contract.filters, fields, is_stop_file=contract.is_stop_file):
        lines.append(STOP_FILE)
    return lines


def describe_who(contract: SelectionTerms, fields: Fields) -> list[str]:
    """Return the lines of `describe_filters()`, and then one for each opt-out field that the contract applies."""
    lines = describe_filters(contract, fields)
    for condition in list_opt_out_conditions(contract, fields):
        lines.append(f"{describe_condition(condition, fields)} (opt-out field)")
    return lines


def _describe_comparison(condition: Condition, fields: Fields) -> str:
    label = OPERATOR_LABELS[condition.operator]
    if kind := LIST_FIELDS.get(condition.field):
        return f"{kind.label} {label} {''.join(condition.values)}"

    values = list(condition.values)
    field = fields.get(condition.field)
    if field and field.type == FieldType.DATE:
        values = [_format_date(value) for value in values]

    if condition.operator in WITH_DAYS:
        # These labels have a gap for the number of days.
        comparison = label.replace("…", join_values(values))
    else:
        comparison = f"{label} {join_values(values)}".rstrip()
    if condition.include_empty:
        comparison += ", or is empty"
    return f"{get_field_label(condition.field, fields)} {comparison}"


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


def describe_preference(key: str, fields: Fields, *, lowest: bool = False) -> str:
    """Say which contacts are preferred, given the key of the field by which they are ranked."""
    if key not in fields or not TYPES[fields[key].type].superlatives:
        return key or "the contact added first"
    greatest, least = TYPES[fields[key].type].superlatives
    return f"the {least if lowest else greatest} {fields[key].label}"


def describe_explanation(explanation: Explanation, contact: Contact, fields: Fields) -> str:
    """Return why a contact is left out, with its values in the fields that were tested."""
    step = explanation.step
    if step.entry is None:
        return _STEP_REASONS.get(step.kind, f"{step.label}.")

    values = []
    for field in explanation.tested:
        original = contact.get_original(field)
        if not original:
            values.append(f"{field.label} is empty.")
        elif contact.get_normalized(field):
            values.append(f"{field.label} is “{original}”.")
        else:
            values.append(f"{field.label} is “{original}” (invalid).")
    if explanation.is_unverifiable:
        values.append("The contact has an invalid or incomplete value, which cannot be compared with the list.")

    if step.kind is StepKind.OPT_OUT_FIELD:
        return " ".join(["An opt-out field covers the contract's purposes.", *values])
    if step.kind is StepKind.INVALID_VALUES:
        return " ".join(["The partner gets an opt-out field, and could not obey this value.", *values])
    source = "contract" if step.kind is StepKind.CONTRACT_CONDITION else "export"
    condition = describe_condition(step.entry, fields)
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
        width = ", ".join(_describe_width(column))
        return f"{describe_format(column)} ({width})" if width else describe_format(column)

    notes = []
    if column.format is not ColumnFormat.AS_STORED:
        notes.append(describe_format(column))
    if column.joined_with and column.separator != " ":
        notes.append(f"separated by “{column.separator}”")
    if column.line:
        notes.append(f"line {column.line}")
    if column.max_length:
        notes.append(f"at most {column.max_length} characters")
    if column.letter_case is not LetterCase.UNCHANGED:
        notes.append(describe_choice(column.letter_case))
    notes += _describe_width(column)

    text = " + ".join(get_field_label(key, fields) for key in column.field_keys)
    if notes:
        text += f" ({', '.join(notes)})"
    return text


def _describe_width(column: Column) -> Iterator[str]:
    if column.width:
        yield f"{counted(column.width, 'byte')} wide"
    if column.align is Alignment.RIGHT:
        yield "aligned right"
    if column.pad != " ":
        yield f"padded with “{column.pad}”"


_EMPTY_TERMS: Final = {
    "filters": "None: only objections, and any opt-out fields that apply, leave people out",
    "purposes": "None: every objection applies, but no opt-out field",
    "is_stop_file": "Not answered",
    "order": "By ID",
}


def describe_term(name: str, value: Any, fields: Fields) -> list[str]:
    """Return the value of a contract's term as text, with one line for each item of a list."""
    if value in (None, "", ()):
        return [_EMPTY_TERMS.get(name, "None")]
    if isinstance(value, tuple):
        lines = []
        for item in value:
            lines += describe_term(name, item, fields)
        return lines
    if name == "pgp_keys":
        return list(describe_keys(value))

    for annotation in get_term(name).metadata:
        if isinstance(annotation, ShownAs):
            return [annotation.describe(value)]
    return [_describe_value(value, fields)]


def _describe_value(value: object, fields: Fields) -> str:
    match value:
        case Condition() | ConditionGroup():
            return describe_condition(value, fields)
        case OneRowPer():
            return describe_rule(value, fields)
        case Column():
            return describe_column(value, fields)
        case SortKey():
            return f"{get_field_label(value.field, fields)}, {'descending' if value.descending else 'ascending'}"
        case ControlFile():
            return f"{value.pattern} ({describe_choice(value.content)})"
        case StrEnum():
            return describe_choice(value)
        case bool():
            return "Yes" if value else "No"
    return str(value)


class ChangedTerm(NamedTuple):
    label: str
    old_lines: list[str]
    new_lines: list[str]


def list_changes(before: Contract | None, after: Mapping[str, Any], fields: Fields) -> list[ChangedTerm]:
    """Describe each term of `after` that differs from the contract `before`.

    If `before` is None, the terms in `after` are compared with their defaults.
    """
    changes = []
    for name, new in after.items():
        term = get_term(name)
        if before:
            old = before.flat_terms[name]
        elif term.is_required():
            old = None
        else:
            old = term.default

        # A first version always lists these, so that sending everyone is a visible decision.
        if old != new or (before is None and name in {"purposes", "filters"}):
            old_lines = describe_term(name, old, fields)
            new_lines = describe_term(name, new, fields)
            changes.append(ChangedTerm(get_label(name), old_lines, new_lines))
    return changes


def describe_counts(counts: BuildCounts, fields: Fields) -> Iterator[str]:
    """Yield what the waterfall does not show: invalid and cut values, and omitted removals (invariant I13)."""
    if count := counts.untold:
        yield f"The partner is not told about {counted(count, 'contact')} that left the selection"
    for header, count in counts.cut.items():
        yield f"{header}: {count:,} cut to the maximum length"
    for key, count in counts.invalid.items():
        blanked = counts.blanked.get(key)
        if not blanked:
            treatment = "sent as imported"
        elif blanked == count:
            treatment = "written as empty"
        else:
            treatment = f"{blanked:,} written as empty, the rest sent as imported"
        yield f"{get_field_label(key, fields)}: {count:,} invalid, {treatment}"
    if count := counts.unmatched_invalid:
        yield f"{count:,} left out: a condition tests an invalid value"
    if count := counts.placeholder_keys:
        yield f"{count:,} not merged: {MIN_SHARING_NAMES} or more families have their key, so it must be a placeholder"
