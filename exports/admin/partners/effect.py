"""Describes how a contract change affects the data that the partner receives.

The description is shown to the author and the approver of the change.
"""

from uuid import UUID

from django.db import OperationalError
from django.template.defaultfilters import pluralize

from exports.admin.contract_text import describe_format, get_field_label
from exports.contracts.contract import Contract
from exports.errors import SelectionError
from exports.files.conditions import Fields
from exports.files.source import ContactQuery


def describe_effect(
    tenant_id: UUID, before: Contract | None, after: Contract, fields: Fields, *, show_counts: bool = True
) -> str:
    """Summarize how a contract change would affect the exported data, based on the current contacts.

    For example: "4 → 59 contacts (55 new); adds Street, Birthday".
    """
    try:
        counts = _describe_selection(tenant_id, before, after, fields) if show_counts else "Counted once submitted"
    except SelectionError as error:
        counts = f"The contacts cannot be counted ({error})"
    except OperationalError:  # a statement timeout must not make approval impossible
        counts = "The contacts could not be counted in time"
    parts = [counts]

    old = _get_formats(before, fields) if before else {}
    new = _get_formats(after, fields)
    if added := [label for label in new if label not in old]:
        parts.append(f"{'adds' if before else 'sends'} {', '.join(added)}")
    if removed := [label for label in old if label not in new]:
        parts.append(f"removes {', '.join(removed)}")
    # A change of format can disclose as much as a new field, for example from hashed to plain text.
    for label, formats in new.items():
        if old.get(label, formats) != formats:
            parts.append(f"{label}: {', '.join(sorted(old[label]))} → {', '.join(sorted(formats))}")
    return "; ".join(parts)


def _describe_selection(tenant_id: UUID, before: Contract | None, after: Contract, fields: Fields) -> str:
    count = ContactQuery(tenant_id, after, fields).count()
    text = f"{count:,} contact{pluralize(count)}"
    if before is None or before.filters == after.filters:
        return text
    previous = ContactQuery(tenant_id, before, fields).count()
    in_both = ContactQuery(tenant_id, after, fields, conditions=before.filters).count()
    return f"{previous:,} → {text} ({count - in_both:,} new)"


def _get_formats(contract: Contract, fields: Fields) -> dict[str, set[str]]:
    """Map the label of each exported contact field to the formats in which the field is sent."""
    labels = [field.label for field in fields.values()]
    formats: dict[str, set[str]] = {}
    for column in contract.columns:
        if column.has_contact_data:
            label = get_field_label(column.field, fields)
            unique_label = label if labels.count(label) <= 1 else f"{label} ({column.field})"
            formats.setdefault(unique_label, set()).add(describe_format(column))
    return formats
