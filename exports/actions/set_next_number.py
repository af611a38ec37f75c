"""Raises the number of a partner's next file, to continue a sequence that another system began (invariant I8).

A taken number is never skipped automatically: the file could be one of ours, whose record a restore has lost.
"""

from typing import Final, NamedTuple
from zoneinfo import ZoneInfo

from django.db import IntegrityError, transaction
from django.utils import timezone

from exports.contracts import name_patterns
from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.errors import ExportError
from exports.files.names import EXAMPLE_KEY, advance_sequence, list_sharing_partners, next_sequence_number
from exports.models import AuditEntry, Destination, ExportJob, FileName
from exports.states import Status

MAX_NUMBER: Final = 99_999_999
"""`parse_name()` reads at most nine digits, and the sequence must have room to grow."""


class SequenceBusyError(ExportError):
    """An export that uses these numbers is being prepared. Try again when it has ended."""


class NextFile(NamedTuple):
    """The effect of setting a number. `other_partners` share the sequence, so it applies to them too."""

    name: str
    other_partners: list[Destination]
    restarts_daily: bool


def set_next_number(destination: Destination, number: int, actor: str, *, dry_run: bool = False) -> NextFile:
    """Skip all numbers below `number` for good, and record that in the audit log of each affected partner.

    Raises:
        ExportError: The contract has no room for the number, the sequence is past it, or an export is being prepared.
    """
    contract = read_contract(destination.active_contract_id)
    if contract is None or not name_patterns.is_numbered(contract.file_name):
        raise ExportError(f"{destination.name} has no approved contract with a number in its file name.")
    _check_range(number, contract.file_name)

    others = list_sharing_partners(destination, contract)
    partners = [destination, *others]
    name = contract.final_name(EXAMPLE_KEY, number=number)
    with transaction.atomic():
        _release_reservations(partners)
        _advance(destination, contract, number)
        for partner in partners:
            AuditEntry.objects.record(actor, "Set next file number", partner, name)
        transaction.set_rollback(dry_run)
    return NextFile(name, others, restarts_daily=name_patterns.has_full_date(contract.file_name))


def _check_range(number: int, pattern: str) -> None:
    if not 1 <= number <= MAX_NUMBER:
        raise ExportError(f"The number must be between 1 and {MAX_NUMBER}.")
    width = name_patterns.get_number_width(pattern)
    is_padded = width > 1
    if is_padded and len(str(number)) > width:
        raise ExportError(f"The contract has {width} digits for the number. Widen its file name first.")


def _release_reservations(partners: list[Destination]) -> None:
    """Free the numbers that failed or waiting exports have reserved, so that none of them is used later."""
    # An export that starts after this check may lose its reservation. It is then not authorized, and starts again.
    if ExportJob.objects.filter(destination__in=partners, status=Status.RUNNING).exists():
        raise SequenceBusyError
    FileName.objects.filter(destination_id__in=[partner.id for partner in partners], is_consumed=False).delete()


def _advance(destination: Destination, contract: Contract, number: int) -> None:
    today = timezone.localdate(timezone=ZoneInfo(contract.time_zone))
    try:
        advance_sequence(destination.id, contract, today, number)
    except IntegrityError:
        raise SequenceBusyError from None
    following = next_sequence_number(destination.id, contract, today)
    if following != number:
        raise ExportError(f"The next number is already {following}, and cannot be lowered.")
