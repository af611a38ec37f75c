"""Scans partners' servers for delivered files that are not recorded in the database.

The record of a delivery can be lost in a database rewind, such as a restore from backup.

A scan changes nothing on the server. It runs in the partner poll, because the admin
console cannot decrypt credentials.
"""

from collections.abc import Iterable
from datetime import timedelta
from uuid import UUID

from django.db.models import F
from django.db.models.functions import Coalesce

from exports.background.backlogs import Backlog, claim_next
from exports.contracts.contract import Contract
from exports.contracts.name_patterns import is_predictable, is_unique, list_parts, parse_name
from exports.contracts.versions import load_versions, read_contract
from exports.files.names import find_export_name
from exports.models import ExportJob, RewindScan
from exports.models.base import ClockTimestamp
from exports.queries.rewind_review import (
    find_scanned_destinations,
    list_missed_runs,
    list_possible_versions,
)
from exports.queries.rewinds import find_open_rewind
from exports.states import UNFINISHED, Status, derive_delivery_key
from exports.transports.base import ScanResult, get_transport

LEASE = timedelta(minutes=3)
"""How long a scan of a partner's server is leased to one worker.

After the lease expires, another worker may repeat the scan.
"""
SCANS = Backlog(RewindScan.objects.filter(finished_at=None), Coalesce(F("started_at") + LEASE, "rewind__detected_at"))


def create_scans() -> None:
    """Schedule a scan of each partner's server after a database rewind.

    A finished scan is scheduled again if the partner's contract has changed since the scan started.
    """
    if rewind := find_open_rewind():
        missing = find_scanned_destinations().exclude(id__in=rewind.scans.values("destination_id"))
        scans = [RewindScan(rewind=rewind, destination=destination) for destination in missing]
        RewindScan.objects.bulk_create(scans, ignore_conflicts=True)
        outdated = rewind.scans.filter(started_at__lt=F("destination__active_contract__decision__decided_at"))
        outdated.exclude(finished_at=None).update(started_at=None, finished_at=None)


def run_scans(destination_id: UUID) -> None:
    due = SCANS.find_due().filter(destination_id=destination_id)
    while scan := claim_next(due.select_related("destination", "rewind"), started_at=ClockTimestamp()):
        names, error = _search(scan)
        files = sorted({*scan.files, *names})
        RewindScan.objects.filter(id=scan.id).update(files=files, error=error, finished_at=ClockTimestamp())


def _search(scan: RewindScan) -> ScanResult:
    """Search a partner's server for delivered files that are missing from the database's records."""
    versions = load_versions(scan.destination)
    names: set[str] = set()
    errors = []
    for version in list_possible_versions(scan.destination, scan.rewind):
        if version == versions.proposed and not versions.may_test(version):
            error = "Its server is searched only after approval."
        else:
            found, error = _search_under(read_contract(version.id), scan)
            names |= found
        if error:
            errors.append(error if version == versions.active else f"Contract version {version.version}: {error}")
    return ScanResult(names, " ".join(errors))


def _search_under(contract: Contract | None, scan: RewindScan) -> ScanResult:
    """Search the folders that one contract version names for delivered files that the database has no record of."""
    if contract is None:
        return ScanResult(set(), "The contract is damaged.")
    found = get_transport(contract, scan.destination).scan(_predict_names(scan, contract))
    return ScanResult(_filter_unrecorded(found.names, scan, contract), found.problem)


def _predict_names(scan: RewindScan, contract: Contract) -> list[str]:
    """Predict the file names for a partner's unfinished exports and for its missed scheduled runs.

    Return an empty list if the file name pattern has a time or a sequence number.
    """
    if not is_predictable(contract.file_name):
        return []
    jobs = ExportJob.objects.filter(destination_id=scan.destination_id, status__in=UNFINISHED)
    names = {contract.final_name(job.delivery_key, export_name=find_export_name(job, contract)) for job in jobs}
    for schedule in scan.destination.schedules.all():
        for due_at in list_missed_runs(schedule, scan.rewind):
            key = derive_delivery_key(schedule.export_id(due_at))
            names.add(contract.final_name(key, export_name=schedule.name))
    return sorted(names)


def _filter_unrecorded(names: Iterable[str], scan: RewindScan, contract: Contract) -> set[str]:
    """Return the file names that may belong to exports lost in a database rewind.

    Keep the names that match the contract's file name pattern, and exclude those of completed exports. If
    the pattern can produce the same name twice, exclude a completed export's name only if it contains a
    date well before the period of possible data loss.
    """
    days = {}
    for name in names:
        if parsed := parse_name(contract.file_name, name):
            days[name] = parsed.day

    completed = ExportJob.objects.filter(status=Status.COMPLETED, expected_file_name__in=days)
    if "key" not in list_parts(contract.file_name):  # Keys are unique even among destinations that share a folder.
        completed = completed.filter(destination_id=scan.destination_id)
    recorded = set(completed.values_list("expected_file_name", flat=True))
    if not is_unique(contract.file_name):
        # A reusable name may have been written again, unless its date is well before the lost period.
        cutoff = (scan.rewind.lost_from - timedelta(days=1)).date()
        recorded &= {name for name, day in days.items() if day is not None and day < cutoff}
    return days.keys() - recorded
