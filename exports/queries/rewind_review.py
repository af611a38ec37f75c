"""The exports, scheduled runs and sequence numbers that need a decision after a database rewind."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from functools import cached_property
from itertools import takewhile
from uuid import UUID
from zoneinfo import ZoneInfo

from django.db.models import QuerySet
from django.utils import timezone

from exports.contracts.contract import Contract
from exports.contracts.name_patterns import ParsedName, has_full_date, is_numbered, parse_name
from exports.contracts.versions import find_contract, get_decision, load_versions
from exports.files.names import find_file_time, next_sequence_number
from exports.models import (
    DatabaseRewind,
    Destination,
    DestinationContract,
    ExportAttemptEvent,
    ExportJob,
    RewindScan,
    Schedule,
)
from exports.states import EventKind, Status, derive_delivery_key

UNFINISHED = (Status.QUEUED, Status.RUNNING, Status.DELIVERING)
MAX_LOST_DAYS = 14
"""The number of recent days for which the reviewer of a database rewind enters daily file sequence numbers.

Each day adds one form field per partner.
"""


def find_scanned_destinations() -> QuerySet[Destination]:
    """Return the destinations whose servers are scanned after a rewind. Disabled partners are never contacted."""
    return Destination.objects.filter(is_enabled=True, tenant__is_active=True, active_contract__isnull=False)


def list_possible_versions(destination: Destination, rewind: DatabaseRewind) -> list[DestinationContract]:
    """Return the contract versions that may have been in use during the period lost in a database rewind.

    The result is ordered newest first. It includes every version that has been active since `rewind.lost_from`, and the
    versions under which unfinished exports were claimed. A proposed version is also included, because its approval may
    have been lost.
    """
    versions = load_versions(destination)
    possible = {versions.proposed}
    for version in versions.approved:
        possible.add(version)
        decision = get_decision(version)
        if decision is not None and decision.decided_at <= rewind.lost_from:
            break
    claims = ExportAttemptEvent.objects.filter(
        job__destination=destination, job__status__in=UNFINISHED, kind=EventKind.CLAIMED
    )
    claimed_ids = set(claims.values_list("detail", flat=True))
    return [version for version in versions.all if version in possible or str(version.id) in claimed_ids]


def list_missed_runs(schedule: Schedule, rewind: DatabaseRewind) -> list[datetime]:
    """Return the times of the schedule's missed runs, oldest first.

    A run counts as missed if it was due before the database rewind was detected, but the database has no record of it.
    """
    first = schedule.next_run_at
    if first is None or first > rewind.detected_at:
        return []
    recorded = set(schedule.runs.filter(due_at__gte=first).values_list("due_at", flat=True))
    later = takewhile(lambda due_at: due_at <= rewind.detected_at, schedule.due_times(first))
    return [due_at for due_at in (first, *later) if due_at not in recorded]


@dataclass(frozen=True)
class PartnerState:
    """A destination under review after a database rewind, with its current contract and the scan of its server."""

    destination: Destination
    contract: Contract | None
    scan: RewindScan | None
    is_scanned: bool

    @property
    def is_scan_pending(self) -> bool:
        """Whether the rewind review is still waiting for the list of files on this partner's server."""
        return self.is_scanned and (self.scan is None or self.scan.finished_at is None)

    @cached_property
    def files(self) -> dict[str, ParsedName]:
        """Maps each file name on the partner's server to the values parsed from that name.

        If several file name patterns match, the newest pattern is used.
        """
        if self.scan is None or not self.scan.files:
            return {}
        files = dict.fromkeys(self.scan.files, ParsedName(key=None, day=None, number=None))
        for version in reversed(list_possible_versions(self.destination, self.scan.rewind)):
            if contract := find_contract(version.id):
                files |= {name: parsed for name in files if (parsed := parse_name(contract.file_name, name))}
        return files

    @property
    def has_unattributed_files(self) -> bool:
        """Whether the partner's server has files that cannot be matched to an export by name."""
        return any(parsed.key is None for parsed in self.files.values())


@dataclass(frozen=True)
class ReviewItem:
    """An item that needs review because its file may have been sent before a database rewind.

    The item is either an unfinished export (`job`) or a missed run of a schedule (`schedule`).
    """

    export_id: UUID
    partner: PartnerState
    due_at: datetime
    job: ExportJob | None = None
    schedule: Schedule | None = None

    @cached_property
    def file(self) -> str | None:
        """The name of the file found on the partner's server for this export or missed run, if any."""
        key = self.job.delivery_key if self.job else derive_delivery_key(self.export_id)
        return self.partner.scan.find_file(key) if self.partner.scan else None

    @property
    def is_absent(self) -> bool:
        """Whether a complete scan of the partner's server found no file for this export or missed run."""
        scan = self.partner.scan
        is_complete = scan is not None and scan.finished_at is not None and not scan.error
        return is_complete and not self.file and not self.partner.has_unattributed_files


@dataclass(frozen=True)
class NumberSequence:
    """The state of a partner's file sequence numbers.

    If `is_daily` is true, the sequence covers only `day`. `highest_found` is 0 if no numbered file was found on the
    server.
    """

    destination: Destination
    contract: Contract
    day: date
    is_daily: bool
    highest_recorded: int
    highest_found: int

    @property
    def min_next_number(self) -> int:
        """The lowest allowed next sequence number: one more than the highest in the database or on the server."""
        return max(self.highest_recorded, self.highest_found) + 1


class Review:
    """The state of the review that follows a database rewind, across all tenants.

    Each attribute is read from the database only once.
    """

    def __init__(self, rewind: DatabaseRewind) -> None:
        self.rewind = rewind

    @cached_property
    def partners(self) -> dict[UUID, PartnerState]:
        """All destinations, by ID."""
        scans = {scan.destination_id: scan for scan in RewindScan.objects.filter(rewind=self.rewind)}
        scanned = set(find_scanned_destinations().values_list("id", flat=True))
        destinations = Destination.objects.select_related("tenant").order_by("tenant__name", "name")
        return {
            each.id: PartnerState(each, find_contract(each.active_contract_id), scans.get(each.id), each.id in scanned)
            for each in destinations
        }

    @cached_property
    def unfinished(self) -> list[ReviewItem]:
        """All exports that have not ended, oldest first."""
        jobs = ExportJob.objects.filter(status__in=UNFINISHED).order_by("created_at", "id")
        return [ReviewItem(job.id, self.partners[job.destination_id], job.created_at, job=job) for job in jobs]

    def filter_unfinished(self, status: Status) -> list[ReviewItem]:
        """Return the review items of the unfinished exports that have the given status."""
        return [item for item in self.unfinished if item.job and item.job.status == status]

    @cached_property
    def undecided(self) -> list[ReviewItem]:
        """The exports and missed runs that need a decision before exporting can resume, oldest first."""
        return sorted([*self._find_undecided_exports(), *self._find_missed_runs()], key=lambda item: item.due_at)

    @cached_property
    def sequences(self) -> list[NumberSequence]:
        """The number sequences that the partners' future file names will use."""
        return [sequence for partner in self.partners.values() for sequence in self._find_sequences(partner)]

    @property
    def delta_destinations(self) -> list[Destination]:
        """The destinations that receive delta files. Their delta baselines are reset when the review ends."""
        return [each.destination for each in self.partners.values() if each.contract and each.contract.only_changes]

    def _find_undecided_exports(self) -> Iterator[ReviewItem]:
        released = set(self.rewind.releases.values_list("job_id", flat=True))
        for item in self.unfinished:
            job = item.job
            if job is None or job.status == Status.DELIVERING or job.stop_request_id is not None:
                continue
            # A newer replacement may come from a restored bulk action, and a newer export with a file at the partner
            # is a client's retry of a lost request.
            predates_freeze = job.created_at <= self.rewind.detected_at or job.replaces_job_id is not None
            if item.file or (predates_freeze and job.id not in released):
                yield item

    def _find_missed_runs(self) -> Iterator[ReviewItem]:
        for schedule in Schedule.objects.filter(next_run_at__lte=self.rewind.detected_at):
            partner = self.partners[schedule.destination_id]
            for due_at in list_missed_runs(schedule, self.rewind):
                yield ReviewItem(schedule.export_id(due_at), partner, due_at, schedule=schedule)

    def _find_sequences(self, partner: PartnerState) -> Iterator[NumberSequence]:
        contract = partner.contract
        if contract is None or not is_numbered(contract.file_name):
            return
        is_daily = has_full_date(contract.file_name)
        days = {timezone.localdate(timezone=ZoneInfo(contract.time_zone))}
        if is_daily:
            days |= self._find_past_days(partner, contract)
        for day in sorted(days):
            recorded = next_sequence_number(partner.destination.id, contract, day) - 1
            found = [each.number or 0 for each in partner.files.values() if not is_daily or each.day in (day, None)]
            yield NumberSequence(partner.destination, contract, day, is_daily, recorded, max(found, default=0))

    def _find_past_days(self, partner: PartnerState, contract: Contract) -> set[date]:
        """Return the past dates whose daily sequence numbers could be reused after a database rewind.

        Past dates matter because a delayed export keeps its original date in its file name.
        """
        zone = ZoneInfo(contract.time_zone)
        first = timezone.localdate(self.rewind.lost_from, zone)
        last = timezone.localdate(self.rewind.detected_at, zone)
        days = {first, *(last - timedelta(days=age) for age in range(MAX_LOST_DAYS))}
        days |= {each.day for each in partner.files.values() if each.day}
        waiting = [item.job for item in self.unfinished if item.job and item.partner is partner]
        return {day for day in days if day >= first} | {find_file_time(job, contract).date() for job in waiting}
