"""Decides which marked fields leave people out of a contract's files without any condition."""

from collections.abc import Iterable, Iterator, Sequence
from enum import Enum, auto
from typing import Final

from psycopg import sql

from exports.choices import Operator, OptOutValue
from exports.contacts.conditions import Condition, ConditionGroup, FilterEntry, list_field_keys, walk
from exports.contacts.normalization import normalize_boolean
from exports.contracts.selection import SelectionTerms
from exports.files.conditions import Fields, compose_entry
from exports.models import ContactField

NO_STOP_FILE: Final = "A stop file needs a condition that selects the opt-outs of a marked field."


class Application(Enum):
    """Whether a marked field applies to a file, or else why not."""

    APPLIED = auto()
    OTHER_PURPOSES = auto()
    SENT = auto()
    """The partner gets the field, and must obey it. An invalid value still leaves its contact out."""
    SELECTED = auto()
    """The file is for those with this opt-out, as a letter that asks for consent is."""
    STOP_FILE = auto()
    """The partner contacts whoever is missing from the file."""


def find_selected_opt_outs(entries: Iterable[FilterEntry], fields: Fields) -> set[str]:
    """Return the field keys of those `entries` that select nothing but opt-outs. The entries need not be valid."""
    return list_field_keys(entry for entry in entries if all(_selects_only(each, fields) for each in walk([entry])))


def selects_opt_outs(entries: Iterable[FilterEntry], fields: Fields) -> bool:
    """Return whether the author of `entries` must say if they make a stop file."""
    return bool(find_selected_opt_outs(entries, fields))


def is_unanswered(entries: Iterable[FilterEntry], fields: Fields, *, is_stop_file: bool | None) -> bool:
    return is_stop_file is None and selects_opt_outs(entries, fields)


def makes_stop_file(entries: Iterable[FilterEntry], fields: Fields, *, is_stop_file: bool | None) -> bool:
    # Without the conditions that raise the question, the answer would be a way to switch opt-outs off.
    return bool(is_stop_file) and selects_opt_outs(entries, fields)


def judge_marked_fields(
    contract: SelectionTerms,
    fields: Fields,
    conditions: Sequence[FilterEntry] = (),
    *,
    is_stop_file: bool | None = None,
) -> Iterator[tuple[ContactField, Application]]:
    """Yield each marked field, and whether it applies to an export with `conditions` and an answer of its own."""
    parts = ((contract.filters, contract.is_stop_file), (conditions, is_stop_file))
    stops = any(makes_stop_file(entries, fields, is_stop_file=answer) for entries, answer in parts)
    # In a group, the other conditions would let ordinary recipients in beside the opt-outs.
    required = [entry for entry in (*contract.filters, *conditions) if isinstance(entry, Condition)]
    selected_keys = {condition.field for condition in required if _selects_opt_out(condition, fields)}
    for field in fields.values():
        if not field.opt_out_value:
            continue
        if stops:
            yield field, Application.STOP_FILE
        elif set(field.opt_out_purposes).isdisjoint(contract.purposes):
            yield field, Application.OTHER_PURPOSES
        elif any(field.key in column.field_keys for column in contract.columns):
            yield field, Application.SENT
        elif field.key in selected_keys:
            yield field, Application.SELECTED
        else:
            yield field, Application.APPLIED


def list_opt_out_conditions(
    contract: SelectionTerms,
    fields: Fields,
    conditions: Sequence[FilterEntry] = (),
    *,
    is_stop_file: bool | None = None,
) -> list[Condition]:
    """Return the condition that each applied field stands for."""
    judged = judge_marked_fields(contract, fields, conditions, is_stop_file=is_stop_file)
    return [_make_condition(field) for field, application in judged if application is Application.APPLIED]


def list_validity_conditions(
    contract: SelectionTerms,
    fields: Fields,
    conditions: Sequence[FilterEntry] = (),
    *,
    is_stop_file: bool | None = None,
) -> dict[str, ConditionGroup]:
    """Return, by key, a condition that each sent field is valid or empty. The partner could not obey another value."""
    parts = ((contract.filters, contract.is_stop_file), (conditions, is_stop_file))
    if any(is_unanswered(entries, fields, is_stop_file=answer) for entries, answer in parts):
        return {}  # It may be a stop file, which must not lose anyone whom it has had so far.
    groups = {}
    for field, application in judge_marked_fields(contract, fields, conditions, is_stop_file=is_stop_file):
        if application is Application.SENT:
            is_valid = Condition(field=field.key, operator=Operator.NOT_EMPTY)
            is_empty = Condition(field=field.key, operator=Operator.EMPTY)
            groups[field.key] = ConditionGroup(any_of=(is_valid, is_empty))
    return groups


def compose_is_opted_out(field: ContactField) -> sql.Composed:
    """Return a predicate for the contacts that a marked field leaves out wherever it applies."""
    return sql.SQL("({} IS NOT TRUE)").format(compose_entry(_make_condition(field), {field.key: field}))


def _make_condition(field: ContactField) -> Condition:
    # An invalid value meets no condition. Having said nothing is no opt-out, but neither is it a consent.
    if field.opt_out_value == OptOutValue.YES:
        return Condition(field=field.key, operator=Operator.IS_NOT, values=("Yes",), include_empty=True)
    return Condition(field=field.key, operator=Operator.IS, values=("Yes",))


def _selects_opt_out(condition: Condition, fields: Fields) -> bool:
    field = fields.get(condition.field)
    if field is None or not field.opt_out_value or not condition.values:
        return False
    names_opt_out = normalize_boolean(condition.values[0]) == field.opt_out_value
    return names_opt_out if condition.operator == Operator.IS else not names_opt_out


def _selects_only(condition: Condition, fields: Fields) -> bool:
    """Return whether a condition selects opt-outs and nobody else. An empty value is an opt-out only in a consent."""
    if not _selects_opt_out(condition, fields):
        return False
    return not condition.include_empty or fields[condition.field].opt_out_value == OptOutValue.NO
