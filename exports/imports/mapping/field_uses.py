"""Finds the conditions that test a tenant's fields, so that an import can say which partners it affects."""

from collections import defaultdict
from collections.abc import Collection, Iterator
from typing import NamedTuple
from uuid import UUID

from exports.contacts.conditions import Condition, walk
from exports.contacts.fields import get_fields
from exports.contracts.versions import read_contract
from exports.files.opt_outs import list_opt_out_conditions
from exports.files.selections import list_valid_conditions
from exports.models import Destination, Schedule


class FieldUse(NamedTuple):
    """A condition of a partner's active contract, of an opt-out field that it applies, or of an enabled schedule."""

    condition: Condition
    partner: str
    time_zone: str
    is_in_contract: bool


def list_field_uses(tenant_id: UUID) -> Iterator[FieldUse]:
    fields = get_fields(tenant_id)
    destinations = Destination.objects.filter(tenant_id=tenant_id, archived_at=None)
    for partner, version_id in destinations.values_list("name", "active_contract"):
        if contract := read_contract(version_id):
            for condition in walk([*contract.filters, *list_opt_out_conditions(contract, fields)]):
                yield FieldUse(condition, partner, contract.time_zone, is_in_contract=True)

    enabled = Schedule.objects.filter(destination__in=destinations).exclude(next_run_at=None)
    for schedule in enabled.select_related("selection", "destination"):
        for condition in walk(list_valid_conditions(schedule.selection)):
            yield FieldUse(condition, schedule.destination.name, schedule.time_zone, is_in_contract=False)


def group_field_uses(tenant_id: UUID) -> defaultdict[str, list[FieldUse]]:
    """Return `list_field_uses()` by field key."""
    uses = defaultdict(list)
    for use in list_field_uses(tenant_id):
        uses[use.condition.field].append(use)
    return uses


def find_guarded_keys(tenant_id: UUID) -> set[str]:
    """Return the keys of the fields that decide who is sent: the marked ones, and those that a condition tests."""
    marked = {key for key, field in get_fields(tenant_id).items() if field.opt_out_value}
    return marked | {use.condition.field for use in list_field_uses(tenant_id)}


def describe_uses(uses: Collection[FieldUse], subject: str = "this field") -> str:
    """Say whose contracts depend on `subject`, or else whose schedules. Without `uses`, return an empty string."""
    if not uses:
        return ""
    match sorted({use.partner for use in uses if use.is_in_contract}):
        case []:
            partners = sorted({use.partner for use in uses})
            return f"A schedule for {', '.join(partners)} depends on {subject}."
        case [partner]:
            return f"{partner}’s contract depends on {subject}."  # noqa: RUF001
        case partners:
            return f"The contracts with {', '.join(partners)} depend on {subject}."
