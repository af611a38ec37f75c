"""Decides whether an export must wait until its sources have caught up.

It waits for the runs that were due when it became ready to start. Later ones do not count, so a frequent sync cannot
starve it. A run that fails or needs a person ends the wait, and the safety checks then hold the export.
"""

from contextlib import suppress
from datetime import datetime, timedelta
from typing import Final, NamedTuple

from django.db.models import Q, QuerySet
from pydantic import TypeAdapter

from exports.choices import HoldCause
from exports.contacts.conditions import Entry, find_list_conditions
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.selections import get_conditions
from exports.models import ExportJob, Hold, Selection
from exports.models.base import ClockTimestamp

MAX_QUIET_WAIT: Final = timedelta(minutes=30)
"""How long an export may wait before anyone is told. A sync that is being tried again gives up well before."""


class _DueRun(NamedTuple):
    """An item of `ExportJob.due_runs`. An import over REST or by a command has no `sync_name`."""

    due_at: datetime
    sync_name: str | None
    list_name: str | None


_DUE_RUNS: Final = TypeAdapter(list[_DueRun])


def describe_source_wait(job: ExportJob) -> str:
    """Return what an export from `find_with_sources()` must wait for, or an empty string."""
    runs = _DUE_RUNS.validate_python(job.due_runs)
    if not runs:
        return ""
    ready_at = _find_ready_time(job)
    for run in runs:
        if ready_at is not None and run.due_at > ready_at:
            continue
        if run.list_name is not None and not _uses_list(job, run.list_name):
            continue
        if run.sync_name is None:
            return "An import has not finished yet."
        return f"The sync “{run.sync_name}” has not caught up yet."
    return ""


def find_long_waits() -> QuerySet[Hold]:
    return Hold.objects.filter(cause=HoldCause.SOURCES, ended_at=None, created_at__lt=ClockTimestamp() - MAX_QUIET_WAIT)


def _find_ready_time(job: ExportJob) -> datetime | None:
    """Return when the export began to wait for its sources, or None if it is becoming ready only now."""
    waits = Hold.objects.filter(cause=HoldCause.SOURCES, job_id=job.id, version=job.version)
    wait = waits.order_by("created_at").last()
    if wait is None:
        return None
    if wait.ended_at is None:
        return wait.created_at

    # After any other hold, which may have lasted for days, the export is ready anew.
    is_on_tenant = Q(destination=None) & (Q(tenant=job.tenant_id) | Q(tenant=None))
    is_wider = Q(job_id=None) & (Q(destination=job.destination_id) | is_on_tenant)
    has_ended_since = Q(ended_at__gt=wait.created_at) | Q(ended_at=None, until__lte=ClockTimestamp())
    others = Hold.objects.exclude(cause__in=(HoldCause.SOURCES, HoldCause.FULL))
    if others.filter(Q(job_id=job.id) | is_wider, has_ended_since).exists():
        return None
    return wait.created_at


def _uses_list(job: ExportJob, name: str) -> bool:
    entries: list[Entry] = []
    if contract := read_contract(job.contract_id):
        entries += contract.filters
    if job.selection_id:
        with suppress(SelectionError):  # Such an export is rejected.
            entries += get_conditions(Selection.objects.defer("numbers").get(id=job.selection_id))
    return any(name in condition.values for condition in find_list_conditions(entries))
