"""Describes how a contract change affects the data that the partner receives.

The description is shown to the author and the approver of the change.
"""

from collections.abc import Iterable, Sequence
from uuid import UUID

from django.db import OperationalError
from django.http import HttpRequest
from django.template.defaultfilters import pluralize

from exports.admin.base.access import may
from exports.admin.contract_text import describe_format, get_field_label
from exports.admin.match_counts import WITHHELD
from exports.admin.selections import describe_selection
from exports.contacts.conditions import Entry
from exports.contracts.contract import Contract
from exports.errors import SelectionError
from exports.files.conditions import Fields
from exports.files.exclusions import describe_idle_exclusions
from exports.files.source import ContactQuery
from exports.models import Destination, Schedule


def describe_effect(
    destination: Destination,
    before: Contract | None,
    after: Contract,
    fields: Fields,
    *,
    show_counts: bool,
    schedules: Iterable[Schedule] | None = None,
) -> str:
    """Summarize how a contract change would affect the exported data, based on the current contacts.

    For example: "4 → 59 contacts (55 new). Adds Street, Birthday". `schedules` are those that the version proposes.
    """
    try:
        counts = _describe_selection(destination.tenant_id, before, after, fields) if show_counts else WITHHELD
    except SelectionError as error:
        counts = f"The contacts cannot be counted ({error})"
    except OperationalError:  # a statement timeout must not make approval impossible
        counts = "The contacts could not be counted in time"
    parts = [counts]
    if show_counts and after.one_row_per:
        parts.append("Some of them may share a row")

    old = _get_formats(before, fields) if before else {}
    new = _get_formats(after, fields)
    if added := [label for label in new if label not in old]:
        parts.append(f"{'Adds' if before else 'Sends'} {', '.join(added)}")
    if removed := [label for label in old if label not in new]:
        parts.append(f"Removes {', '.join(removed)}")
    # A change of format can disclose as much as a new field, for example from hashed to plain text.
    for label, formats in new.items():
        if old.get(label, formats) != formats:
            parts.append(f"{label}: {', '.join(sorted(old[label]))} → {', '.join(sorted(formats))}")
    if after.omit_removals:
        parts.append("The partner is not told about removals")
    values = [each.column_values for each in (destination.schedules.all() if schedules is None else schedules)]
    if outdated := sum(bool(after.find_value_conflict(each)) for each in values):
        parts.append(f"{outdated} schedule{pluralize(outdated)} must be edited to match the entered columns")
    return ". ".join(parts)


def list_idle_exclusions(request: HttpRequest, contract: Contract, fields: Fields) -> list[str]:
    """Return the warnings about conditions that leave nobody out, if the user may view contacts."""
    try:
        return list(describe_idle_exclusions(contract.filters, fields)) if may(request, "view_contact") else []
    except (SelectionError, OperationalError):  # `describe_effect()` says that the contacts cannot be read
        return []


def list_schedule_changes(pairs: Iterable[tuple[Schedule | None, Schedule]]) -> list[tuple[str, list[str], list[str]]]:
    """Return (label, old lines, new lines) for each pair of schedules, as `list_changes()` does for terms."""
    return [
        (
            f"Schedule “{new.name}”" if new.name else "Schedule",
            _describe_schedule(old) if old else ["None"],
            _describe_schedule(new),
        )
        for old, new in pairs
    ]


def _describe_schedule(schedule: Schedule) -> list[str]:
    return [
        f"{'Enabled' if schedule.next_run_at else 'Disabled'}: {schedule}",
        *(describe_selection(schedule.selection) if schedule.selection else ["All contacts in the contract"]),
        *(f"{header}: {value}" for header, value in schedule.column_values.items()),
        f"Starts up to {schedule.window_hours} hours late",
        f"{'Waits' if schedule.waits else 'Skips a run'} if the previous export is unfinished",
    ]


def _describe_selection(tenant_id: UUID, before: Contract | None, after: Contract, fields: Fields) -> str:
    def count_allowed(contract: Contract, also: Sequence[Entry] = ()) -> int:
        # Any member of a household can be the one that is sent, so the approval covers all of them.
        return ContactQuery(tenant_id, contract.model_copy(update={"one_row_per": None}), fields, also).count()

    count = count_allowed(after)
    text = f"{count:,} contact{pluralize(count)}"
    if before is None or before.filters == after.filters:
        return text
    previous = count_allowed(before)
    in_both = count_allowed(after, before.filters)
    return f"{previous:,} → {text} ({count - in_both:,} new)"


def _get_formats(contract: Contract, fields: Fields) -> dict[str, set[str]]:
    """Map the label of each exported contact field to the formats in which the field is sent."""
    labels = [field.label for field in fields.values()]
    formats: dict[str, set[str]] = {}
    for column in contract.columns:
        for key in column.field_keys:
            label = get_field_label(key, fields)
            unique_label = label if labels.count(label) <= 1 else f"{label} ({key})"
            formats.setdefault(unique_label, set()).add(describe_format(column))
    return formats
