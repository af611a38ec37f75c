"""Schedules that are proposed with a contract version, and replace the partner's own when it is approved.

Until then they are unsaved `Schedule` objects, which the version stores as JSON. Their conditions are in a `Selection`,
where an erasure reaches them.
"""

from collections.abc import Iterable
from typing import Any, Final

from django.utils import timezone

from exports.files.selections import save_selection
from exports.models import AuditEntry, Destination, DestinationContract, Schedule

_VALUES: Final = ("name", "cron_line", "time_zone", "window_hours", "waits", "column_values")


def is_portable(schedule: Schedule) -> bool:
    """Return whether a file can describe a schedule. Proposals leave the others alone.

    Contacts that are listed by ID are personal data, and a selection that an erasure has changed is incomplete.
    """
    selection = schedule.selection
    return selection is None or (selection.numbers is None and not selection.erased_count)


def list_portable(destination: Destination) -> list[Schedule]:
    return list(filter(is_portable, destination.schedules.select_related("selection").order_by("id")))


def find_taken_names(
    destination: Destination, proposed: Iterable[Schedule], pending: Iterable[Schedule] = ()
) -> set[str]:
    """Return the proposed names that belong to a schedule that is not portable: the partner's, or a `pending` one.

    The proposed schedule would send beside that one, and could bring back a value that was erased from it.
    """
    existing = (*destination.schedules.select_related("selection"), *pending)
    return {each.name for each in proposed} & {each.name for each in existing if not is_portable(each)}


def build_schedule(*, enabled: bool, **values: Any) -> Schedule:
    schedule = Schedule(**values)
    schedule.next_run_at = schedule.get_next_run(timezone.now()) if enabled else None
    return schedule


def store_proposed(schedules: list[Schedule]) -> list[dict[str, Any]]:
    """Save the schedules' selections, and return the value for `DestinationContract.schedules`."""
    for selection in filter(None, (each.selection for each in schedules)):
        save_selection(selection)
    return [_get_values(each) | {"selection_id": each.selection_id and str(each.selection_id)} for each in schedules]


def read_proposed(version: DestinationContract | None) -> list[Schedule] | None:
    """Return the schedules that a version proposes, or None if it leaves them as they are."""
    if version is None or version.schedules is None:
        return None
    return [build_schedule(**values) for values in version.schedules]


def list_changed(current: Iterable[Schedule], proposed: list[Schedule]) -> list[tuple[Schedule | None, Schedule]]:
    """Return (old, new) for each schedule that changes.

    They are paired by name. A schedule cannot be deleted, so one that is not proposed is disabled.
    """
    unpaired = list(current)
    remaining = list(proposed)
    pairs: list[tuple[Schedule | None, Schedule]] = []
    for key in (_get_meaning, lambda each: (each.name, each.cron_line), lambda each: each.name):
        for new in list(remaining):
            if old := next((each for each in unpaired if key(each) == key(new)), None):
                unpaired.remove(old)
                remaining.remove(new)
                pairs.append((old, new))
    pairs += [(None, new) for new in remaining]
    pairs += [
        (old, build_schedule(**_get_values(old) | {"enabled": False}, selection=old.selection)) for old in unpaired
    ]
    return [(old, new) for old, new in pairs if old is None or _get_meaning(old) != _get_meaning(new)]


def apply_proposed(version: DestinationContract, approved_by: str) -> None:
    """Give the partner the schedules of a version that is being approved. The caller holds the partner's lock."""
    if (proposed := read_proposed(version)) is None:
        return
    destination = version.destination
    for old, new in list_changed(list_portable(destination), proposed):
        values = {name: getattr(new, name) for name in (*_VALUES, "selection", "next_run_at")}
        if (
            old
            and old.next_run_at
            and new.next_run_at
            and (old.cron_line, old.time_zone) == (new.cron_line, new.time_zone)
        ):
            del values["next_run_at"]  # It keeps a run that is already due.
        if old:
            Schedule.objects.filter(id=old.id).update(**values)
        saved = old or Schedule.objects.create(destination=destination, **values)
        action = "Changed schedule" if old else "Created schedule"
        detail = (
            f"{'Enabled' if new.next_run_at else 'Disabled'}. {new}. With version {version.version} of the contract."
        )
        AuditEntry.objects.record(approved_by, action, saved, detail, tenant_id=destination.tenant_id)


def _get_values(schedule: Schedule) -> dict[str, Any]:
    return {name: getattr(schedule, name) for name in _VALUES} | {"enabled": schedule.next_run_at is not None}


def _get_meaning(schedule: Schedule) -> object:
    return _get_values(schedule), schedule.selection and schedule.selection.rules
