"""Describes how a contract change affects the data that the partner receives.

The description is shown to the author and the approver of the change.
"""

from collections.abc import Iterable, Iterator
from typing import Any
from uuid import UUID

from django.db import OperationalError
from django.http import HttpRequest
from django.urls import reverse
from django.utils.text import capfirst

from exports.admin.base.access import may
from exports.admin.base.colleagues import advise
from exports.admin.base.formats import counted
from exports.admin.base.views import Notice
from exports.admin.conditions import list_idle_exclusions
from exports.admin.contract_text import ChangedTerm, describe_format, get_field_label
from exports.admin.match_counts import WITHHELD, CountPrecision
from exports.admin.partners.purposes import changes_exclusions, describe_marked_fields, list_movements
from exports.admin.selections import describe_selection
from exports.choices import FieldType
from exports.contacts.conditions import list_field_keys
from exports.contracts.contract import Contract
from exports.errors import SelectionError
from exports.files.conditions import Fields
from exports.files.differences import Difference, compare_selections
from exports.files.exclusions import describe_compared_fields
from exports.files.selections import list_schedule_conditions
from exports.files.source import ContactQuery
from exports.models import Destination, Schedule
from exports.support.rounding import describe_rounded, round_count


def review_effect(
    request: HttpRequest,
    destination: Destination,
    before: Contract | None,
    after: Contract,
    fields: Fields,
    *,
    precision: CountPrecision,
) -> dict[str, Any]:
    """Return the context of effect.html about what a contract change would do, based on the current contacts.

    Its `effect` reads like "4 → 59 contacts (55 new). Adds Street, Birthday".
    """
    parts = [WITHHELD]
    movements = []
    if precision is not CountPrecision.WITHHELD:
        counts, difference = _count_contacts(destination.tenant_id, before, after, fields, precision)
        parts = [counts]
        if after.one_row_per:
            parts.append("Some of them may share a row")
        if before and difference and changes_exclusions(before, after, fields):
            movements = list_movements(request, destination, difference)

    parts.extend(_describe_field_changes(before, after, fields))
    if after.omit_removals:
        parts.append("The partner is not told about removals")
    return {"effect": ". ".join(parts), "marked_fields": describe_marked_fields(after, fields), "movements": movements}


def _describe_field_changes(before: Contract | None, after: Contract, fields: Fields) -> Iterator[str]:
    old = _get_formats(before, fields) if before else {}
    new = _get_formats(after, fields)
    if added := [label for label in new if label not in old]:
        verb = "Adds" if before else "Sends"
        yield f"{verb} {', '.join(added)}"
    if removed := [label for label in old if label not in new]:
        yield f"Removes {', '.join(removed)}"

    # A change of format can disclose as much as a new field, for example from hashed to plain text.
    for label, formats in new.items():
        if label in old and old[label] != formats:
            yield f"{label}: {', '.join(sorted(old[label]))} → {', '.join(sorted(formats))}"


def review_exclusions(
    request: HttpRequest, contract: Contract, fields: Fields, schedules: Iterable[Schedule] = ()
) -> dict[str, list[str]]:
    """Return the context of effect.html about the exclusions of a contract, and of the schedules proposed with it."""
    conditions = [*contract.filters, *list_schedule_conditions(schedules)]
    return {
        "idle_exclusions": list_idle_exclusions(request, conditions, fields),
        "condition_notes": list(describe_compared_fields(conditions, fields)),
    }


def suggest_opt_out_marks(request: HttpRequest, contract: Contract, fields: Fields) -> Notice | None:
    """Point out the unmarked yes/no fields that a contract's conditions test.

    The notice names no value, because a condition does not show it: a stop file selects those who have opted out.
    """
    tested_keys = list_field_keys(contract.filters)
    unmarked = []
    for key, field in fields.items():
        if key in tested_keys and field.type == FieldType.BOOLEAN and not field.opt_out_value:
            unmarked.append(field)
    if not unmarked:
        return None

    labels = " or ".join(f"“{field.label}”" for field in unmarked)
    text = f"If {labels} holds an opt-out, an import can drop it because other data looks newer."
    step = "mark the value that means “leave me out”, if there is one"
    advice = advise(request, unmarked[0].tenant_id, "change_contactfield", step)
    links = []
    if may(request, "change_contactfield"):
        links = [(f"Mark {field.label}", reverse("admin:field_edit", args=[field.id])) for field in unmarked]
    return Notice("blue", text, (advice,), tuple(links))


def list_schedule_changes(pairs: Iterable[tuple[Schedule | None, Schedule]]) -> list[ChangedTerm]:
    """Describe each pair of a current schedule, if there is one, and the schedule that is proposed in its place."""
    changes = []
    for old, new in pairs:
        label = "Schedule"
        if new.name:
            label += f" “{new.name}”"
        changes.append(ChangedTerm(label, _describe_schedule(old), _describe_schedule(new)))
    return changes


def _describe_schedule(schedule: Schedule | None) -> list[str]:
    if schedule is None:
        return ["None"]

    state = "Enabled" if schedule.next_run_at else "Disabled"
    lines = [f"{state}: {schedule}"]
    if schedule.selection:
        lines += describe_selection(schedule.selection)
    else:
        lines.append("All contacts in the contract")
    for header, value in schedule.column_values.items():
        lines.append(f"{header}: {value}")

    lines.append(f"Starts up to {schedule.window_hours} hours late")
    if schedule.waits:
        lines.append("Waits if an unfinished export blocks a run")
    else:
        lines.append("Skips a run that an unfinished export blocks")
    return lines


def _count_contacts(
    tenant_id: UUID, before: Contract | None, after: Contract, fields: Fields, precision: CountPrecision
) -> tuple[str, Difference | None]:
    """Return the counts in words, and the comparison of the two contracts if one was made."""
    # Any member of a household can be the one that is sent, so the approval covers all of them.
    query = ContactQuery(tenant_id, after.model_copy(update={"one_row_per": None}), fields)
    try:
        if precision is CountPrecision.ROUNDED:
            return f"{capfirst(describe_rounded(round_count(query.count())))} contacts", None
        if before is None or (before.filters == after.filters and not changes_exclusions(before, after, fields)):
            return counted(query.count(), "contact"), None
        difference = compare_selections(ContactQuery(tenant_id, before, fields), query)
    except SelectionError as error:
        return f"The contacts cannot be counted ({error})", None
    except OperationalError:  # a statement timeout must not make approval impossible
        return "The contacts could not be counted in time", None
    return f"{difference.before:,} → {counted(difference.after, 'contact')} ({difference.joining:,} new)", difference


def _get_formats(contract: Contract, fields: Fields) -> dict[str, set[str]]:
    """Map the label of each exported contact field to the formats in which the field is sent."""
    labels = [field.label for field in fields.values()]
    formats: dict[str, set[str]] = {}
    for column in contract.columns:
        for key in column.field_keys:
            label = get_field_label(key, fields)
            if labels.count(label) > 1:
                label = f"{label} ({key})"
            formats.setdefault(label, set()).add(describe_format(column))
    return formats
