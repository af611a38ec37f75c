"""Finds what an administrator must review after a database rewind, such as a restore from backup.

The review covers exports, scheduled runs and sequence numbers.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from functools import cached_property
from itertools import takewhile
from uuid import UUID
from zoneinfo import ZoneInfo

from django.db.models import OuterRef, QuerySet, Subquery
from django.utils import timezone

from exports.contracts.contract import Contract
from exports.contracts.name_patterns import ParsedName, has_full_date, is_numbered, parse_name
from exports.contracts.versions import get_decision, load_versions, read_contract
from exports.files.names import find_file_time, next_sequence_number
from exports.models import (
    CreationRequest,
    DatabaseRewind,
    Destination,
    DestinationContract,
    ExportAttemptEvent,
    ExportJob,
    RewindScan,
    Schedule,
)
from exports.states import UNFINISHED, EventKind, Status, derive_delivery_key

MAX_LOST_DAYS = 14
"""The number of recent days to review after a rewind.

If a partner's sequence numbers restart daily, the review form has one field per day for that partner.
"""


def find_scanned_destinations() -> QuerySet[Destination]:
    """Return the destinations whose servers must be scanned after a database rewind.

    Disabled partners are excluded, because they are never contacted.
    """
    return Destination.objects.filter(is_enabled=True, tenant__is_active=True, active_contract__isnull=False)


def list_possible_versions(destination: Destination, rewind: DatabaseRewind) -> list[DestinationContract]:
    """Return the contract versions that may have been in use before a database rewind, newest first.

    Any record from `rewind.lost_from` onward may have been lost. The result therefore includes:

    - every version that has been active at any time since `rewind.lost_from`;
    - every version under which an unfinished export was claimed;
    - the proposed version, because its approval may have been lost.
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
    claimed_ids = set(claims.values_list("contract_id", flat=True))
    return [version for version in versions.all if version in possible or version.id in claimed_ids]


def list_missed_runs(schedule: Schedule, rewind: DatabaseRewind) -> list[datetime]:
    """Return the times of the runs that were missed because of a database rewind, oldest first.

    A run counts as missed if it was due when the rewind was detected and the database has no record of it.
    """
    first = schedule.next_run_at
    if first is None or first > rewind.detected_at:
        return []
    recorded = set(schedule.runs.filter(due_at__gte=first).values_list("due_at", flat=True))
    later = takewhile(lambda due_at: due_at <= rewind.detected_at, schedule.due_times(first))
    return [due_at for due_at in (first, *later) if due_at not in recorded]


@dataclass(frozen=True)
class PartnerState:
    """One partner's details for the review that follows a database rewind.

    The details include the partner's current contract and the result of scanning the partner's server.
    """

    destination: Destination
    contract: Contract | None
    scan: RewindScan | None
    is_scanned: bool

    @property
    def is_scan_pending(self) -> bool:
        """Whether this partner's server still needs to be scanned after a database rewind.

        The scan lists the files on the server, so that a user can review them. A scan in progress still counts
        as pending.
        """
        return self.is_scanned and (self.scan is None or self.scan.finished_at is None)

    @cached_property
    def files(self) -> dict[str, ParsedName]:
        """A dict that maps the name of each file on the partner's server to a `ParsedName`.

        If a name matches the patterns of several contract versions, the newest version is used to parse it.
        """
        if self.scan is None or not self.scan.files:
            return {}
        files = dict.fromkeys(self.scan.files, ParsedName(key=None, day=None, number=None))
        oldest_first = reversed(list_possible_versions(self.destination, self.scan.rewind))
        for version in oldest_first:
            contract = read_contract(version.id)
            if contract is None:
                continue
            for name in self.scan.files:
                if parsed := parse_name(contract.file_name, name):
                    files[name] = parsed
        return files

    @property
    def gets_deltas(self) -> bool:
        return self.contract is not None and self.contract.only_changes and not self.destination.archived_at

    @property
    def has_unattributed_files(self) -> bool:
        """Whether the partner's server has files that cannot be matched to an export by name."""
        return any(parsed.key is None for parsed in self.files.values())


@dataclass(frozen=True)
class ReviewItem:
    """An item that a user must review after a database rewind.

    The item is either an unfinished export (`job` is set) or a missed run of a schedule (`schedule` is
    set). In both cases, a file may already have been sent, because a rewind can erase the record of a
    delivery.
    """

    export_id: UUID
    partner: PartnerState
    due_at: datetime
    name: str
    job: ExportJob | None = None
    schedule: Schedule | None = None

    @property
    def delivery_key(self) -> str:
        return self.job.delivery_key if self.job else derive_delivery_key(self.export_id)

    @cached_property
    def file(self) -> str | None:
        """The name of this export's file on the partner's server, or None if no file was found.

        This also works for a scheduled run that has no export row in the database.
        """
        scan = self.partner.scan
        if scan is None:
            return None
        return scan.find_file(self.delivery_key)

    @property
    def is_absent(self) -> bool:
        """Whether a complete scan showed that the expected file is not on the partner's server."""
        scan = self.partner.scan
        is_complete = scan is not None and scan.finished_at is not None and not scan.error
        return is_complete and not self.file and not self.partner.has_unattributed_files


@dataclass(frozen=True)
class NumberSequence:
    """The sequence numbers used so far in a partner's file names.

    If `is_daily` is true, numbering restarts every day, and this object covers only the date in `day`.

    `highest_found` is the highest sequence number among the files on the partner's server. It is 0 if the
    server has no numbered files.
    """

    destination: Destination
    contract: Contract
    day: date
    is_daily: bool
    highest_recorded: int
    highest_found: int

    @property
    def min_next_number(self) -> int:
        """The lowest sequence number that the partner's next file may have.

        It is one more than the highest number found in the database or on the partner's server.
        """
        return max(self.highest_recorded, self.highest_found) + 1


class Review:
    """The state of the review that follows a database rewind. One review covers all tenants.

    Each attribute is read from the database only once.
    """

    def __init__(self, rewind: DatabaseRewind) -> None:
        self.rewind = rewind

    @cached_property
    def partners(self) -> dict[UUID, PartnerState]:
        scans = {scan.destination_id: scan for scan in RewindScan.objects.filter(rewind=self.rewind)}
        scanned = set(find_scanned_destinations().values_list("id", flat=True))
        destinations = Destination.objects.select_related("tenant").order_by("tenant__name", "name")

        partners = {}
        for destination in destinations:
            partners[destination.id] = PartnerState(
                destination,
                contract=read_contract(destination.active_contract_id),
                scan=scans.get(destination.id),
                is_scanned=destination.id in scanned,
            )
        return partners

    @cached_property
    def unfinished(self) -> list[ReviewItem]:
        jobs = ExportJob.objects.filter(status__in=UNFINISHED).order_by("created_at", "id")
        name = Subquery(CreationRequest.objects.filter(job_id=OuterRef("id")).values("name"))
        return [
            ReviewItem(job.id, self.partners[job.destination_id], job.created_at, job.name or "", job=job)
            for job in jobs.annotate(name=name)
        ]

    @property
    def is_scan_pending(self) -> bool:
        return any(partner.is_scan_pending for partner in self.partners.values())

    @cached_property
    def known_keys(self) -> set[str]:
        """The delivery keys by which a file that was found can be tied to an export or to an undecided run."""
        found = {name.key for partner in self.partners.values() for name in partner.files.values() if name.key}
        keys = set(ExportJob.objects.filter(delivery_key__in=found).values_list("delivery_key", flat=True))
        return keys | {item.delivery_key for item in self.undecided if item.schedule}

    def filter_unfinished(self, status: Status) -> list[ReviewItem]:
        return [item for item in self.unfinished if item.job and item.job.status == status]

    @cached_property
    def undecided(self) -> list[ReviewItem]:
        """The exports and missed scheduled runs that still await a user's decision, oldest first.

        After a database rewind, exporting cannot resume until these decisions are made.
        """
        return sorted([*self._find_undecided_exports(), *self._find_missed_runs()], key=lambda item: item.due_at)

    @cached_property
    def sequences(self) -> list[NumberSequence]:
        """The number sequences used in file names. Each item includes the highest number used so far.

        A sequence is omitted if new files can no longer use it.
        """
        sequences: list[NumberSequence] = []
        for partner in self.partners.values():
            sequences.extend(self._find_sequences(partner))
        return sequences

    @property
    def delta_destinations(self) -> list[Destination]:
        return [partner.destination for partner in self.partners.values() if partner.gets_deltas]

    def _find_undecided_exports(self) -> Iterator[ReviewItem]:
        """Yield the exports that the reviewer must still send or drop. One whose file was found can only be dropped."""
        chosen_for_sending = set(self.rewind.releases.values_list("job_id", flat=True))
        for item in self.unfinished:
            job = item.job
            if job is None or job.status == Status.DELIVERING or job.stop_request_id is not None:
                continue
            # A newer replacement may come from a restored bulk action, and a newer export with a file at the partner
            # is a client's retry of a lost request.
            may_have_been_sent = job.created_at <= self.rewind.detected_at or job.replaces_job_id is not None
            if item.file or (may_have_been_sent and job.id not in chosen_for_sending):
                yield item

    def _find_missed_runs(self) -> Iterator[ReviewItem]:
        for schedule in Schedule.objects.filter(next_run_at__lte=self.rewind.detected_at):
            partner = self.partners[schedule.destination_id]
            for due_at in list_missed_runs(schedule, self.rewind):
                yield ReviewItem(schedule.export_id(due_at), partner, due_at, schedule.name, schedule=schedule)

    def _find_sequences(self, partner: PartnerState) -> Iterator[NumberSequence]:
        contract = partner.contract
        if contract is None or partner.destination.archived_at or not is_numbered(contract.file_name):
            return

        is_daily = has_full_date(contract.file_name)
        days = {timezone.localdate(timezone=ZoneInfo(contract.time_zone))}
        if is_daily:
            days |= self._find_past_days(partner, contract)

        for day in sorted(days):
            highest_recorded = next_sequence_number(partner.destination.id, contract, day) - 1
            highest_found = 0
            for name in partner.files.values():
                is_of_another_day = is_daily and name.day not in (day, None)
                if name.number and not is_of_another_day:
                    highest_found = max(highest_found, name.number)
            yield NumberSequence(partner.destination, contract, day, is_daily, highest_recorded, highest_found)

    def _find_past_days(self, partner: PartnerState, contract: Contract) -> set[date]:
        """Return the past dates whose daily sequence numbers might be reused in this partner's file names.

        A rewind can erase the record of which numbers were used.
        Past dates matter because a delayed export keeps its original date in its file name.
        """
        zone = ZoneInfo(contract.time_zone)
        first = timezone.localdate(self.rewind.lost_from, zone)
        last = timezone.localdate(self.rewind.detected_at, zone)

        recent_days = {last - timedelta(days=age) for age in range(MAX_LOST_DAYS)}
        days_on_server = {name.day for name in partner.files.values() if name.day}
        days = {day for day in recent_days | days_on_server if day > first}
        days.add(first)

        for item in self.unfinished:
            if item.job and item.partner is partner:
                days.add(find_file_time(item.job, contract).date())
        return days
