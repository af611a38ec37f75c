"""Chooses remote file names and allocates their sequence numbers (invariant I8).

An export's file name is generated from the current contract. The name becomes fixed when the delivery is
authorized. Later exports with the same delivery key then reuse that name.

Sequence numbers are allocated without locks, so a stalled worker cannot block other workers. If two workers
race, the unique indexes on the `file_names` table determine the winner.
"""

from datetime import date, datetime, time
from typing import Final, cast
from uuid import UUID, uuid4
from zoneinfo import ZoneInfo

from django.db.models import Exists, Max, OuterRef, Q, QuerySet

from exports.contracts import name_patterns
from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.errors import BuildStoppedError
from exports.models import CreationRequest, Destination, ExportJob, FileName, RewindScan, Schedule, ScheduleRun
from exports.models.base import ClockTimestamp
from exports.models.for_policy import ExportForPolicy, find_for_policy
from exports.sql import execute
from exports.states import Status

EXAMPLE_EXPORT_NAME: Final = "export-name"
EXAMPLE_KEY: Final = "…"
"""Stands for the delivery key in a preview."""

_RESERVE: Final = """
INSERT INTO file_names (destination_id, job_id, location, pattern, name, file_time, period, number)
SELECT destination_id, id, %(location)s, %(pattern)s, %(name)s, %(file_time)s, %(period)s, %(number)s::int
FROM export_jobs
WHERE id = %(job_id)s AND attempt_id = %(attempt_id)s AND status = 'Running'
ON CONFLICT DO NOTHING
RETURNING id
"""


def find_file_time(job: ExportJob, contract: Contract, loaded: ExportForPolicy | None = None) -> datetime:
    """Return the time of an export's file. It dates the file's name, and anniversaries count from its day.

    A scheduled export uses the time when it was due, and a delayed export uses its planned start time. Any
    other export uses its creation time. A replacement export uses the time of the original export.

    Delta file names must sort in delivery order. If a file with a later time has already been sent, a delta
    file uses the current time instead.

    Args:
        loaded: The same export, if the caller has it in this form. That saves a query for each attempt.
    """
    if loaded is None or job.replaces_job_id:
        loaded = cast("ExportForPolicy", find_for_policy(job.original_id))
    original = loaded.job
    file_time = loaded.delayed_until or original.created_at
    if schedule_id := Schedule.parse_actor(original.created_by):
        runs = ScheduleRun.objects.filter(schedule_id=schedule_id, job_id=original.id)
        if due_at := runs.values_list("due_at", flat=True).first():
            file_time = due_at
    if contract.only_changes:
        sent = FileName.objects.filter(destination_id=job.destination_id, is_consumed=True)
        later = sent.filter(file_time__gt=file_time).annotate(now=ClockTimestamp())
        if now := later.values_list("now", flat=True).first():
            file_time = now
    return file_time.astimezone(ZoneInfo(contract.time_zone))


def find_export_name(job: ExportJob, contract: Contract) -> str:
    """Return the name under which an export was requested, if the contract's file names contain it."""
    if not name_patterns.has_export_name(contract.file_name):
        return ""
    return CreationRequest.objects.filter(job_id=job.id).values_list("name", flat=True).first() or ""


def reserve_name(job: ExportJob, attempt_id: UUID, contract: Contract, file_time: datetime) -> str:
    """Reserve and return the name that an export's file will have on the partner's server.

    This function is idempotent. The export must be running.

    Raises:
        BuildStoppedError: The attempt `attempt_id` no longer owns the export.
    """
    jobs = ExportJob.objects
    if job.replaces_job_id and (earlier := jobs.authorized_for_keys([job.original_id]).first()):
        return str(earlier.expected_file_name)
    export_name = find_export_name(job, contract)
    if name_patterns.is_predictable(contract.file_name):
        return _find_lost_name(job, contract) or contract.final_name(job.delivery_key, export_name=export_name)

    owned = jobs.filter(id=job.id, attempt_id=attempt_id, status=Status.RUNNING)
    period = _get_period(contract, file_time.date())
    # Concurrent exports may have taken higher numbers since an earlier attempt; keeping its number avoids a gap.
    own = FileName.objects.filter(job_id=job.id, destination_id=job.destination_id, period=period)
    kept_number = None
    if not contract.is_sequential:
        kept_number = own.values_list("number", flat=True).first()

    # The insert does nothing if another worker took the name first. Then try a higher number.
    number = 0
    while owned.exists():
        _find_abandoned(job, contract).filter(Exists(owned)).delete()
        following = next_sequence_number(job.destination_id, contract, file_time.date())
        if kept_number:
            number = kept_number
            kept_number = None
        else:
            number = max(following, number + 1)
        name = contract.final_name(job.delivery_key, file_time, number, export_name=export_name)
        reservation = {
            "job_id": job.id,
            "attempt_id": attempt_id,
            "location": _get_location(job.destination_id, contract),
            "pattern": contract.file_name,
            "name": name,
            "file_time": file_time,
            "period": period,
            "number": number if name_patterns.is_numbered(contract.file_name) else None,
        }
        if execute(_RESERVE, reservation):
            return name
    raise BuildStoppedError


def _find_lost_name(job: ExportJob, contract: Contract) -> str | None:
    """Return the name under which an export's file was found at the partner after a database rewind.

    A repeated request or a restored schedule may name the export differently. Under a new name, the worker would
    overlook the file and send it again (invariant I8).
    """
    if not name_patterns.has_export_name(contract.file_name):
        return None
    for scan in RewindScan.objects.filter(destination_id=job.destination_id):
        name = scan.find_file(job.delivery_key)
        if name and name_patterns.parse_name(contract.file_name, name):
            return name
    return None


def next_sequence_number(destination_id: UUID, contract: Contract, day: date) -> int:
    """Return the next sequence number for a file name.

    It is one more than the highest number that has been reserved or used.

    A destination's sequence continues across contract versions. Destinations share a sequence if they
    use the same name pattern and remote location. If the pattern contains a full date, the sequence
    restarts every day.
    """
    return _get_next_number(_find_sequence(destination_id, contract, day))


def predict_name(destination_id: UUID, contract: Contract, start: datetime, export_name: str) -> str:
    """Return the name of a new export's file, provided that no other export takes its number first."""
    file_time = start.astimezone(ZoneInfo(contract.time_zone))
    if not name_patterns.is_numbered(contract.file_name):
        return contract.final_name(EXAMPLE_KEY, file_time, export_name=export_name)
    abandoned = _find_abandoned(ExportJob(id=uuid4(), destination_id=destination_id), contract)
    taken = _find_sequence(destination_id, contract, file_time.date()).exclude(id__in=abandoned)
    return contract.final_name(EXAMPLE_KEY, file_time, _get_next_number(taken), export_name=export_name)


def list_sharing_partners(destination: Destination, contract: Contract) -> list[Destination]:
    """Return the other partners, of any tenant, whose active contracts take their numbers from the same sequence."""
    location = _get_location(destination.id, contract)
    neighbours = Destination.objects.filter(active_contract__location=location).exclude(id=destination.id)
    sharing = []
    for neighbour in neighbours.select_related("tenant").order_by("tenant__slug", "name"):
        theirs = read_contract(neighbour.active_contract_id)
        if theirs and theirs.file_name == contract.file_name:
            sharing.append(neighbour)
    return sharing


def _find_sequence(destination_id: UUID, contract: Contract, day: date) -> QuerySet[FileName]:
    shared = Q(location=_get_location(destination_id, contract), pattern=contract.file_name)
    names = FileName.objects.filter(Q(destination_id=destination_id) | shared)
    if period := _get_period(contract, day):
        names = names.filter(period=period)
    return names


def _get_next_number(names: QuerySet[FileName]) -> int:
    return int(names.aggregate(highest=Max("number", default=0))["highest"]) + 1


def advance_sequence(destination_id: UUID, contract: Contract, day: date, next_number: int) -> None:
    """Increase a destination's next file sequence number to at least `next_number`.

    This is necessary after a database restore, for example. The destination's unused reservations are released.
    A number that has been used is never issued again.
    """
    names = FileName.objects.filter(destination_id=destination_id)
    period = _get_period(contract, day)
    names.filter(is_consumed=False).delete()
    if next_number > next_sequence_number(destination_id, contract, day):
        file_time = datetime.combine(day, time.min, ZoneInfo(contract.time_zone))
        names.create(
            destination_id=destination_id,
            location=_get_location(destination_id, contract),
            pattern=contract.file_name,
            name=contract.final_name("", file_time, next_number - 1),
            file_time=file_time,
            period=period,
            number=next_number - 1,
            is_consumed=True,
        )


def _get_location(destination_id: UUID, contract: Contract) -> str:
    """Return the place within which names are unique. A partner without a server shares it with no other."""
    return contract.connection.location or str(destination_id)


def _get_period(contract: Contract, day: date) -> str:
    return day.isoformat() if name_patterns.has_full_date(contract.file_name) else ""


def _find_abandoned(job: ExportJob, contract: Contract) -> QuerySet[FileName]:
    """Return the file name reservations that can be released.

    An unused reservation can be released if it belongs to:

    - `job` itself.
    - An export to the same destination that is neither running nor queued.
    - A queued export to the same destination, if files must arrive there in order. This keeps the
      sequence numbers in delivery order.
    """
    statuses = [Status.RUNNING] if contract.is_sequential else [Status.RUNNING, Status.QUEUED]
    holders = ExportJob.objects.filter(id=OuterRef("job_id"), destination_id=job.destination_id, status__in=statuses)
    unused = Q(destination_id=job.destination_id) & ~Exists(holders)
    return FileName.objects.filter(Q(job_id=job.id) | unused, is_consumed=False)
