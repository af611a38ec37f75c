"""Translates filter conditions to SQL predicates on contacts (invariant I11).

Comparisons use a field's normalized value, which is NULL if the stored value is empty or invalid. A comparison
with NULL never matches, so bad data excludes a contact instead of including it.
"""

import calendar
import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Final
from zoneinfo import ZoneInfo

from psycopg import sql

from exports.choices import FieldRole, FieldType, Operator
from exports.contacts.conditions import (
    ADDRESS_RULES,
    ANNIVERSARIES,
    HOUSEHOLD,
    LIST_FIELDS,
    OPERATOR_LABELS,
    WITH_DAYS,
    WITH_FRAGMENT,
    Condition,
    FilterEntry,
    OneRowPer,
    walk,
)
from exports.contacts.field_types import TYPES, normalize
from exports.contacts.fields import (
    EXTERNAL_ID,
    get_roles,
    get_summary_fields,
    is_invalid_sql,
    normalized_sql,
    original_sql,
)
from exports.contacts.matching.records import MIN_SHARING_NAMES
from exports.contacts.normalization import ParseOptions, normalize_id
from exports.contacts.tags import strip_notation
from exports.errors import SelectionError
from exports.files.list_conditions import compose_list_condition, get_list
from exports.files.typography import compose_plain, make_plain
from exports.models import ContactField, IdentifierList

Fields = Mapping[str, ContactField]

MAX_DAYS: Final = 36_500

# A date is not its own anniversary, so it must lie before the window.
_ANNIVERSARY: Final = 'right({value}, 5) IN ({operands}) AND {value} COLLATE "C" < {start}'
_TEMPLATES: Final = {
    Operator.IS: "{value} = {operands}",
    Operator.IS_NOT: "{value} <> {operands}",
    Operator.ONE_OF: "{value} IN ({operands})",
    Operator.NONE_OF: "{value} NOT IN ({operands})",
    Operator.CONTAINS: "strpos({value}, {operands}) > 0",
    Operator.NOT_CONTAINS: "strpos({value}, {operands}) = 0",
    Operator.EMPTY: "{original} IS NULL",
    Operator.NOT_EMPTY: "{value} IS NOT NULL",
    # ISO dates sort chronologically as bytes.
    Operator.BEFORE: '{value} COLLATE "C" < {operands}',
    Operator.AFTER: '{value} COLLATE "C" > {operands}',
    Operator.WITHIN_DAYS: '{value} COLLATE "C" BETWEEN {operands} AND {start}',
    Operator.OLDER_THAN_DAYS: '{value} COLLATE "C" < {operands}',
    Operator.WITHIN_NEXT_DAYS: '{value} COLLATE "C" BETWEEN {start} AND {operands}',
    Operator.LATER_THAN_DAYS: '{value} COLLATE "C" > {operands}',
    Operator.ANNIVERSARY_WITHIN_DAYS: _ANNIVERSARY,
    Operator.ANNIVERSARY_THIS_MONTH: _ANNIVERSARY,
    Operator.ANNIVERSARY_NEXT_MONTH: _ANNIVERSARY,
    Operator.GREATER: "{value} > {operands}",
    Operator.LESS: "{value} < {operands}",
    Operator.HAS_ANY: "string_to_array({value}, chr(10)) && ARRAY[{operands}]",
    Operator.HAS_ALL: "string_to_array({value}, chr(10)) @> ARRAY[{operands}]",
    Operator.HAS_NONE: "NOT string_to_array({value}, chr(10)) && ARRAY[{operands}] OR {original} IS NULL",
}

_IS_PLACEHOLDER: Final = sql.SQL("""({key} IN (
    SELECT {key} FROM contacts contact WHERE tenant_id = {tenant} AND {key} IS NOT NULL
    GROUP BY 1 HAVING count(DISTINCT coalesce(family_name_hash, id)) >= {names}))""")


def get_field(key: str, fields: Fields) -> ContactField:
    """Return the field with this key, or raise SelectionError."""
    if key not in fields:
        raise SelectionError(f"Contacts have no field {key}.", f"The fields are: {', '.join(fields)}.")
    return fields[key]


def compose_entry(
    entry: FilterEntry,
    fields: Fields,
    time_zone: str = "UTC",
    *,
    anniversary_day: date | None = None,
    or_invalid: bool = False,
    lists: Sequence[IdentifierList] | None = None,
) -> sql.Composed:
    """Translate a condition or a group to a predicate that is true for a matching `contact`, and else false or NULL.

    Args:
        entry: Its values are normalized like imported values.
        time_zone: Determines the current date for comparisons that count days.
        anniversary_day: The day from which anniversaries count, if not today. The other comparisons always count from
            today, because they can express a consent that expires.
        or_invalid: Whether invalid values match too.
        lists: The tenant's lists, if they are already loaded.

    Raises:
        SelectionError: A field or list is unknown, or an operator or a value is not valid for the field's type.
    """
    predicates: list[sql.Composable] = []
    for condition in walk([entry]):
        if condition.field in LIST_FIELDS:
            target = get_list(condition, fields, lists)
            predicates.append(compose_list_condition(condition, target, fields, or_invalid=or_invalid))
        else:
            predicates.append(_compose_comparison(condition, fields, time_zone, anniversary_day))
            if or_invalid:
                predicates.append(is_invalid_sql(fields[condition.field]))
    return sql.SQL("({})").format(sql.SQL(" OR ").join(predicates))


def _compose_comparison(
    condition: Condition, fields: Fields, time_zone: str, anniversary_day: date | None
) -> sql.Composed:
    field = get_field(condition.field, fields)
    if condition.operator not in TYPES[field.type].operators:
        allowed = ", ".join(TYPES[field.type].operators).replace("_", " ")
        raise SelectionError(
            f"{field.label} has the type {field.type}.", f"Choose one of these comparisons: {allowed}."
        )

    today = datetime.now(ZoneInfo(time_zone)).date()
    operands: list[str] = []
    for text in condition.values:
        operands += list_operands(text, condition.operator, field, today)

    template = _TEMPLATES[condition.operator]
    start = today
    if condition.operator in ANNIVERSARIES:
        start, end = _get_period(condition, anniversary_day or today)
        operands = _list_anniversaries(start, end)
    if condition.include_empty:
        template += " OR {original} IS NULL"
    return sql.SQL(f"({template})").format(
        value=compose_plain(compose_value(field), field, operands),
        original=original_sql(field),
        operands=sql.SQL(", ").join(map(sql.Literal, operands)),
        start=start.isoformat(),
    )


def have_other_anniversaries(
    entries: Iterable[FilterEntry], day: date, other_entries: Iterable[FilterEntry], other_day: date
) -> bool:
    """Return whether anniversary conditions keep two files from having any contact in common.

    Each file is given by its conditions and its day.
    """
    ours = _find_required_anniversaries(entries, day)
    theirs = _find_required_anniversaries(other_entries, other_day)
    return any(ours[field].isdisjoint(theirs[field]) for field in ours.keys() & theirs.keys())


def _find_required_anniversaries(entries: Iterable[FilterEntry], day: date) -> dict[str, set[str]]:
    """Return, by field, the days on which a contact must have an anniversary to be selected."""
    required: dict[str, set[str]] = {}
    for entry in entries:
        # A group, or "or empty", lets other contacts through as well.
        if isinstance(entry, Condition) and entry.operator in ANNIVERSARIES and not entry.include_empty:
            days = set(_list_anniversaries(*_get_period(entry, day)))
            required[entry.field] = required.get(entry.field, days) & days
    return required


def _get_period(condition: Condition, day: date) -> tuple[date, date]:
    """Return the first and the last day that a valid anniversary condition covers, counting from `day`."""
    if condition.operator is Operator.ANNIVERSARY_WITHIN_DAYS:
        return day, day + timedelta(days=int(condition.values[0]))

    first = day.replace(day=1)
    if condition.operator is Operator.ANNIVERSARY_NEXT_MONTH:
        first = (first + timedelta(days=31)).replace(day=1)
    _, days_in_month = calendar.monthrange(first.year, first.month)
    return first, first.replace(day=days_in_month)


def _list_anniversaries(start: date, end: date) -> list[str]:
    """Return the days of a period as `mm-dd`. In a common year, 29 February is celebrated on the 28th."""
    last_offset = min((end - start).days, 366)  # After a year, the days repeat.
    days = [start + timedelta(days=offset) for offset in range(last_offset + 1)]
    anniversaries = [f"{day:%m-%d}" for day in days]
    if any((day.month, day.day) == (2, 28) and not calendar.isleap(day.year) for day in days):
        anniversaries.append("02-29")
    return anniversaries


def label_entries(entries: Sequence[FilterEntry], fields: Fields) -> list[str]:
    """Name each condition or group by its fields and lists. The labels are stored permanently, so they have no values.

    Labels that would be equal also name their comparisons, as in "Street contains …", and then their position.
    """
    short_labels = [_label_entry(entry, fields, with_comparisons=False) for entry in entries]
    labels = []
    for entry, short_label in zip(entries, short_labels, strict=True):
        is_ambiguous = short_labels.count(short_label) > 1
        labels.append(_label_entry(entry, fields, with_comparisons=is_ambiguous))

    unique_labels = []
    for number, label in enumerate(labels, 1):
        if labels.count(label) > 1:
            unique_labels.append(f"{label} (condition {number})")
        else:
            unique_labels.append(label)
    return unique_labels


def _label_entry(entry: FilterEntry, fields: Fields, *, with_comparisons: bool) -> str:
    labels = (_label_condition(condition, fields, with_comparison=with_comparisons) for condition in walk([entry]))
    return " or ".join(dict.fromkeys(labels))


def _label_condition(condition: Condition, fields: Fields, *, with_comparison: bool) -> str:
    if condition.field in LIST_FIELDS:
        # The label describes the contacts that are left out, so it says the opposite of the condition.
        list_name = condition.values[0]
        if condition.operator is Operator.ON_LIST:
            return f"Not on {list_name}"
        return f"On {list_name}"

    name = get_field(condition.field, fields).label
    if not with_comparison:
        return name
    comparison = OPERATOR_LABELS[condition.operator]
    if condition.values and "…" not in comparison:
        comparison += " …"
    return f"{name} {comparison}"


def compose_merge_key(rule: OneRowPer, fields: Fields) -> sql.Composable:
    """Return the key by which "one row per" merges contacts. It is NULL if it is empty, invalid or a placeholder.

    Only equal keys merge, not similar ones: sending a household two letters is a smaller harm than sending it none.
    """
    if rule.field in ADDRESS_RULES:
        roles = get_roles(fields)
        if FieldRole.STREET not in roles or FieldRole.POSTAL_CODE not in roles:
            label = ADDRESS_RULES[rule.field].lower()
            raise SelectionError(f"One row per {label} needs fields with the roles Street and Postal code.")
        if rule.field == HOUSEHOLD:
            return sql.SQL("(contact.mailbox_hash # contact.family_name_hash)")  # In PostgreSQL, # is XOR.
        return sql.SQL("contact.mailbox_hash")
    key = compose_field_key(get_field(rule.field, fields))
    return sql.SQL("CASE WHEN NOT {} THEN {} END").format(compose_is_placeholder(rule, fields), key)


def compose_merge_country(rule: OneRowPer, fields: Fields) -> sql.Composable | None:
    """Return the country that keeps contacts with one merge key apart, if the rule is about addresses.

    It is no part of the key, because it is often filled in for only one member of a household.
    """
    countries = get_summary_fields(fields, FieldType.COUNTRY)
    if rule.field not in ADDRESS_RULES or not countries:
        return None
    return sql.SQL('({} COLLATE "C")').format(normalized_sql(countries[0]))


def compose_is_placeholder(rule: OneRowPer | None, fields: Fields) -> sql.Composable:
    """Return whether a contact's key is held by so many families that it must be a placeholder, such as 0."""
    if rule is None or rule.field in ADDRESS_RULES:
        return sql.SQL("false")
    field = get_field(rule.field, fields)
    return _IS_PLACEHOLDER.format(key=compose_field_key(field), tenant=field.tenant_id, names=MIN_SHARING_NAMES)


def compose_field_key(field: ContactField) -> sql.Composable:
    if TYPES[field.type].is_category:
        raise SelectionError(f"{field.label} has the type {field.type}, which cannot identify a household or person.")
    if field.type != FieldType.TEXT:
        return sql.SQL('({} COLLATE "C")').format(normalized_sql(field))
    # Normalized text has lost its case, which is all that tells some CRMs' keys apart.
    key = sql.SQL('(CASE WHEN {} IS NOT NULL THEN btrim({}) END COLLATE "C")')
    return key.format(normalized_sql(field), original_sql(field))


def compose_preference(key: str, fields: Fields) -> sql.Composable:
    """Return the value by which contacts are preferred, given a number or date field's key, or none."""
    if not key:
        return sql.SQL("NULL::int")
    field = get_field(key, fields)
    if not TYPES[field.type].superlatives:
        raise SelectionError(f"{field.label} has the type {field.type}. Prefer contacts by a number or a date.")
    return compose_value(field)


def compose_value(field: ContactField) -> sql.Composable:
    """Return a field's normalized value in the type in which it is compared."""
    if field.type != FieldType.NUMBER:
        return normalized_sql(field)
    # The planner may evaluate the cast before the tenant filter, and other tenants store text at this position.
    number = sql.SQL("(CASE WHEN contact.tenant_id = {} THEN {} END)::numeric")
    return number.format(field.tenant_id, normalized_sql(field))


def list_operands(text: str, operator: Operator, field: ContactField, today: date = date.max) -> list[str]:
    """Return the normalized values that one of a condition's values stands for. `today` is for counting days."""
    operand = _parse_operand(text, operator, field, today)
    operands = [operand]
    # An approved contract may name a tag with the quotes that it was stored with, and must keep its meaning.
    if operator in {Operator.HAS_ANY, Operator.HAS_NONE} and strip_notation(operand) != operand:
        operands.append(strip_notation(operand))
    return [make_plain(operand, field) for operand in operands]


def _parse_operand(text: str, operator: Operator, field: ContactField, today: date) -> str:
    """Normalize a condition's value.

    The value may be personal data, so it never appears in error messages.
    """
    text = text.strip()
    if field.key == EXTERNAL_ID:
        return normalize_id(text)
    if operator in WITH_DAYS:
        if not text.isdecimal() or int(text) > MAX_DAYS:
            raise SelectionError(f"{field.label}: enter a number of days from 0 to {MAX_DAYS}.")
        days = timedelta(days=int(text))
        if operator in {Operator.WITHIN_DAYS, Operator.OLDER_THAN_DAYS}:
            return (today - days).isoformat()
        return (today + days).isoformat()
    if operator in WITH_FRAGMENT and field.type == FieldType.PHONE:
        digits = re.sub(r"[\s()./-]", "", text)
        if not re.fullmatch(r"\+?[1-9][0-9]*", digits):
            raise SelectionError(f"{field.label}: enter digits of the international form, such as +49 30 for 030.")
        return digits
    # A line break as the separator keeps one tag whole, even if it contains a comma.
    options = ParseOptions(tag_separator="\n", currency=field.currency)
    # A fragment need not be a valid value of the field's type.
    value_type = FieldType.TEXT if operator in WITH_FRAGMENT else field.type
    operand = normalize(value_type, text, options)
    if operand is None:
        raise SelectionError(f"{field.label}: enter a valid {field.type} value, such as {TYPES[field.type].example}.")
    return operand
