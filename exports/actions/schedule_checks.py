"""Finds the ways in which a schedule would not send what its author expects.

The schedule's form, partner files and their approval share these checks.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from itertools import combinations
from typing import NamedTuple
from uuid import UUID
from zoneinfo import ZoneInfo

from django.db.models import Max
from django.utils import timezone

from exports.access import TenantScope
from exports.actions.proposed_schedules import ScheduleChange, with_changes
from exports.actions.run_calendar import RunCalendar
from exports.contacts.fields import load_fields
from exports.contracts.contract import Contract
from exports.contracts.versions import prefetch_contracts, read_contract
from exports.files.list_conditions import load_lists
from exports.files.selections import find_contract_conflict
from exports.models import Destination, ExportJob, RunOutcome, Schedule
from exports.queries.mailings import Mailing
from exports.queries.unfinished_runs import are_independent, list_unfinished_runs
from exports.states import Status
from exports.support.dates import format_zoned


def find_minute_problem(cron_line: str) -> str:
    """Return why an export's cron expression is refused, if it has `*` for the minute. That is rarely meant."""
    minute, rest = cron_line.split(maxsplit=1)
    if minute != "*":
        return ""
    return (
        f"“{cron_line}” sends a file every minute. To send on the hour, enter “0 {rest}”. "
        f"If you mean every minute, enter “*/1 {rest}”."
    )


class RejectedSchedule(NamedTuple):
    """An enabled schedule whose selection or values do not fit its partner's contract."""

    schedule: Schedule
    conflict: str

    def describe(self) -> str:
        return f"Every export of the {_name(self.schedule)} will be rejected."


def list_rejected(scope: TenantScope) -> Iterator[RejectedSchedule]:
    """Check the schedules that start exports. The number of queries does not depend on how many there are."""
    running = Schedule.objects.filter(
        next_run_at__isnull=False, destination__is_enabled=True, destination__tenant__is_active=True
    )
    visible = scope.narrow(running, "destination__tenant_id")
    schedules = visible.select_related("destination", "selection").defer("selection__numbers").order_by("next_run_at")
    prefetch_contracts(schedule.destination.active_contract_id for schedule in schedules)
    tenant_ids = {schedule.selection.tenant_id for schedule in schedules if schedule.selection}
    fields = load_fields(tenant_ids)
    lists = load_lists(tenant_ids)

    for schedule in schedules:
        contract = read_contract(schedule.destination.active_contract_id)
        if contract is None:
            continue  # Its exports wait for a contract.
        tenant_id = schedule.destination.tenant_id
        conflict = find_contract_conflict(
            contract,
            schedule.selection,
            schedule.column_values,
            fields=fields.get(tenant_id),
            lists=lists.get(tenant_id),
        )
        if conflict:
            yield RejectedSchedule(schedule, conflict)


def list_rejected_on_approval(
    destination: Destination, contract: Contract, changes: Sequence[ScheduleChange]
) -> Iterator[RejectedSchedule]:
    """Check a partner's schedules, as they would be after `changes`, against a proposed contract."""
    for schedule in _list_enabled(destination, changes):
        if conflict := find_contract_conflict(contract, schedule.selection, schedule.column_values):
            yield RejectedSchedule(schedule, conflict)


class Overlap(NamedTuple):
    """The first minute in which two schedules would send a partner the same file."""

    schedule: Schedule
    other: Schedule
    due_at: datetime

    def describe(self) -> str:
        return (
            f"The {_name(self.schedule)} and the {_name(self.other)} would both send the same contacts on "
            f"{_format_run(self.due_at, self.schedule)}. "
            "Keep only one of them, or give them different days or different times."
        )


def find_overlap(destination: Destination, changes: Sequence[ScheduleChange]) -> Overlap | None:
    """Compare each changed schedule with the partner's others, as they would be after `changes`, for a year."""
    changed = [change.new for change in changes if change.new.next_run_at]
    if not changed:
        return None

    calendar = RunCalendar(timezone.now())
    others = _list_enabled(destination, changes)
    for schedule in changed:
        others.remove(schedule)
        if Mailing(destination, schedule.selection, {}).never_repeats_people:
            continue
        for other in others:
            if schedule.column_values != other.column_values or not have_same_people(destination, schedule, other):
                continue
            if due_at := calendar.find_shared_run(schedule, other):
                return Overlap(schedule, other, due_at)
    return None


class ClashingExports(NamedTuple):
    """A schedule with several unfinished exports, which a new contract would make repeat or overwrite each other."""

    schedule: Schedule
    export_count: int

    def describe(self) -> str:
        return (
            f"The {_name(self.schedule)} has {self.export_count:,} unfinished exports, each for its own day. "
            "Under this version, they could send the same contacts, or overwrite each other. "
            "It can be approved once they have been sent, or all but one have been cancelled."
        )


def find_clashing_exports(destination: Destination, proposed: Contract | None) -> ClashingExports | None:
    """Compare each schedule's unfinished exports, because they are built under the contract that is active then."""
    active = read_contract(destination.active_contract_id)
    for schedule, job_ids in list_waiting_exports(list(destination.schedules.all())):
        if len(job_ids) == 1:
            continue
        runs = list(list_unfinished_runs(schedule))
        for run, other in combinations(runs, 2):
            if are_independent(active, run, other) and not are_independent(proposed, run, other):
                return ClashingExports(schedule, len(runs))
    return None


def have_same_people(destination: Destination, first: Schedule, second: Schedule) -> bool:
    return Mailing(destination, first.selection, {}).people_key == Mailing(destination, second.selection, {}).people_key


class EarlyRun(NamedTuple):
    """A run that a change brings forward.

    A person decides whether it is wanted. Skipping it would lose a night's file when 01:00 is moved to 23:00.
    """

    schedule: Schedule
    last_run_at: datetime
    next_run_at: datetime

    def describe(self) -> str:
        return (
            f"The {_name(self.schedule)} last ran on {_format_run(self.last_run_at, self.schedule)}. "
            f"With this change, the next run would be on {_format_run(self.next_run_at, self.schedule)}."
        )


def find_early_run(old: Schedule, new: Schedule) -> EarlyRun | None:
    """Return the next run of `new` if it is earlier than that of `old`, unless `old` has never run."""
    if new.next_run_at is None:
        return None
    runs = old.runs.filter(outcome__in=(RunOutcome.STARTED, RunOutcome.NOBODY, RunOutcome.ALL_SENT))
    last_run_at = runs.aggregate(last=Max("due_at"))["last"]
    if last_run_at is None:
        return None

    planned_at = old.get_next_run(timezone.now())
    is_brought_forward = old.times != new.times and planned_at is not None and new.next_run_at < planned_at
    # The times may have been changed in an earlier step, while the schedule was disabled. Then the last run is not
    # one of them, and it is close if none of them has passed since.
    first_due_at = new.get_next_run(last_run_at - timedelta(seconds=1))
    is_first_since_last_run = new.next_run_at == first_due_at and new.next_run_at > last_run_at
    was_moved_while_disabled = old.next_run_at is None and is_first_since_last_run
    if is_brought_forward or was_moved_while_disabled:
        return EarlyRun(old, last_run_at, new.next_run_at)
    return None


def list_early_runs(changes: Sequence[ScheduleChange]) -> list[EarlyRun]:
    """Return the runs that a proposal would bring forward if it were approved now."""
    early_runs = []
    for change in changes:
        # A file renames a schedule by disabling it and adding another.
        predecessors = [change.old] if change.old else _list_disabled(changes)
        with_same_times = [old for old in predecessors if old.times == change.new.times]
        for old in with_same_times or predecessors:
            if early_run := find_early_run(old, change.new):
                early_runs.append(early_run)
                break
    return early_runs


class WaitingExports(NamedTuple):
    """The exports that a schedule has started, and that can still be cancelled. There is at least one."""

    schedule: Schedule
    job_ids: list[UUID]

    def describe(self) -> str:
        if len(self.job_ids) == 1:
            return (
                f"An export of the {_name(self.schedule)} is still waiting to be sent. "
                "It keeps the selection that it started with. Disabling the schedule does not cancel it."
            )
        return (
            f"{len(self.job_ids):,} exports of the {_name(self.schedule)} are still waiting to be sent. "
            "Each keeps the selection that it started with. Disabling the schedule does not cancel them."
        )


def list_waiting_exports(schedules: Sequence[Schedule]) -> list[WaitingExports]:
    by_actor = {schedule.actor: schedule for schedule in schedules}
    jobs = ExportJob.objects.filter(
        destination_id__in={schedule.destination_id for schedule in schedules},
        status__in=(Status.QUEUED, Status.RUNNING),
        created_by__in=by_actor,
    )
    ids_by_actor = defaultdict(list)
    for job_id, actor in jobs.order_by("created_at").values_list("id", "created_by"):
        ids_by_actor[actor].append(job_id)
    return [WaitingExports(by_actor[actor], job_ids) for actor, job_ids in ids_by_actor.items()]


def list_exports_left_waiting(changes: Sequence[ScheduleChange]) -> list[WaitingExports]:
    """Return the waiting exports of the schedules that a proposal changes or disables."""
    return list_waiting_exports([change.old for change in changes if change.old])


def _list_enabled(destination: Destination, changes: Sequence[ScheduleChange]) -> list[Schedule]:
    current = destination.schedules.select_related("selection").order_by("next_run_at")
    return [schedule for schedule in with_changes(current, changes) if schedule.next_run_at]


def _list_disabled(changes: Sequence[ScheduleChange]) -> list[Schedule]:
    return [old for old, new in changes if old and old.next_run_at and not new.next_run_at]


def _name(schedule: Schedule) -> str:
    return f"schedule “{schedule.name or schedule}”"


def _format_run(due_at: datetime, schedule: Schedule) -> str:
    local = due_at.astimezone(ZoneInfo(schedule.time_zone))
    return f"{local:%a} {format_zoned(local)}"
