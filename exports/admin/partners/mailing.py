"""Suggests the selection of a contract for a postal mailing. The user reviews it in the editor."""

from collections.abc import Iterator
from typing import Any, Final

from exports.admin.base.rows import Row
from exports.choices import FieldRole, FieldType, Operator, OptOutValue
from exports.contacts.conditions import HOUSEHOLD
from exports.contacts.fields import EXTERNAL_ID, get_roles
from exports.contacts.list_matches import find_postal_lists
from exports.contracts.presets import load_presets
from exports.files.conditions import Fields
from exports.imports.mapping.opt_out_labels import mentions_postal_consent, suggest_postal_opt_out
from exports.models import Contact, ContactField
from exports.purposes import Purpose
from exports.queries.contacts import count_empty_values

_ADDRESS: Final = (FieldRole.STREET, FieldRole.POSTAL_CODE)


def has_addresses(fields: Fields) -> bool:
    return get_roles(fields).keys() >= set(_ADDRESS)


def suggest_mailing(fields: Fields) -> dict[str, Any]:
    """Return the postal preset's terms, with conditions and a rule for one letter to each household with an address.

    Fields that no contact fills are not sent.
    """
    roles = get_roles(fields)
    terms = load_presets()["postal-mailing"].get_terms(fields)
    has_address = [{"field": roles[role].key, "operator": Operator.NOT_EMPTY} for role in _ADDRESS]
    return terms | {
        "purposes": [Purpose.POST],  # The marked fields apply through this.
        "filters": [*_suggest_opt_outs(fields), *has_address],
        "columns": _keep_filled(terms["columns"], fields),
        "one_row_per": {"field": HOUSEHOLD},
    }


def _keep_filled(columns: list[Row], fields: Fields) -> list[Row]:
    """Return the columns whose field exists and, unless there are no contacts yet, has a value for some contact."""
    existing = [column for column in columns if column["field"] in fields]
    total = Contact.objects.filter(tenant_id=fields[EXTERNAL_ID].tenant_id).count()
    if total == 0:
        return existing

    empty_counts = count_empty_values([fields[column["field"]] for column in existing])
    filled = []
    for column, empty_count in zip(existing, empty_counts, strict=True):
        if empty_count < total:
            filled.append(column)
    return filled


def describe_suggestion(fields: Fields) -> str:
    tested_keys = {condition["field"] for condition in _suggest_opt_outs(fields)}
    applied_keys = {key for key, field in fields.items() if Purpose.POST in field.opt_out_purposes}
    # A field may be about another channel, such as calls, or its label may be unclear, so the user decides.
    untested = [
        f"“{field.label}”"
        for key, field in fields.items()
        if _may_hold_opt_outs(field) and key not in tested_keys | applied_keys
    ]
    if untested:
        advice = (
            f"It does not leave out the opt-outs in {' or '.join(untested)}. If they apply to letters, add a condition."
        )
    elif tested_keys or applied_keys:
        advice = "Check that it leaves out everyone who must not get mail."
    else:
        advice = "It found no field for people who must not get mail. If you have one, add a condition."
    # A list may also hold people who should get mail, such as last year's recipients, so none is suggested.
    postal_lists = find_postal_lists(fields[EXTERNAL_ID].tenant_id)
    if names := sorted(postal_list.name for postal_list in postal_lists):
        advice += f" It does not leave out your postal lists: {', '.join(names)}."
    return f"This is a suggestion. {advice}"


def _may_hold_opt_outs(field: ContactField) -> bool:
    return field.type == FieldType.BOOLEAN and bool(field.opt_out_value or mentions_postal_consent(field.label))


def _suggest_opt_outs(fields: Fields) -> Iterator[Row]:
    for key, field in fields.items():
        match _find_postal_opt_out(field):
            case OptOutValue.YES:
                yield {"field": key, "operator": Operator.IS_NOT, "values": ["Yes"], "include_empty": True}
            case OptOutValue.NO:
                yield {"field": key, "operator": Operator.IS, "values": ["Yes"]}


def _find_postal_opt_out(field: ContactField) -> OptOutValue | None:
    """Return the value that seems to forbid letters. A marked field applies by its purposes, without a condition."""
    if field.type != FieldType.BOOLEAN or field.opt_out_value:
        return None
    return suggest_postal_opt_out(field.label)
