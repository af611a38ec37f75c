"""Reads the bitmap of the contacts included in an export file (invariant I14)."""

from collections.abc import Iterable, Iterator
from itertools import batched, islice

from django.db.models import Max

from exports.files.contact_set import PART_SIZE
from exports.models import ExportedContacts, ExportJob


def list_contact_numbers(job: ExportJob, *, start: int, limit: int) -> list[int]:
    """Return the `Contact.id` of each contact in an export's file, in ascending order.

    The list contains at most `limit` values, all greater than or equal to `start`. It is empty if the
    export's delivery has not been authorized.
    """
    if job.delivery_authorized_at is None or job.attempt_id is None:
        return []

    # The primary key starts with the part, so the index is only usable if the parts are listed.
    last_part = ExportedContacts.objects.aggregate(last=Max("part", default=0))["last"]
    bitmaps = ExportedContacts.objects.filter(
        attempt_id=job.attempt_id, part__in=range(start // PART_SIZE, last_part + 1)
    )
    # The first part may only have contacts before `start`, so one more part is read.
    numbers = _read_numbers(bitmaps.order_by("part")[: limit + 1])
    first = max(start, 1)  # Contact numbers start at 1.
    wanted = (number for number in numbers if number >= first)
    return list(islice(wanted, limit))


def batch_contact_numbers(job: ExportJob, size: int) -> Iterator[tuple[int, ...]]:
    """Yield all contact numbers of an authorized export in ascending order, at most `size` at a time."""
    bitmaps = ExportedContacts.objects.filter(attempt_id=job.get_attempt_id())
    # No cursor stays open, because a streamed response may continue in another thread, on another connection.
    for part in bitmaps.order_by("part").values_list("part", flat=True):
        yield from batched(_read_numbers(bitmaps.filter(part=part)), size, strict=False)


def has_contact_numbers(job: ExportJob) -> bool:
    return ExportedContacts.objects.filter(attempt_id=job.get_attempt_id()).exists()


def _read_numbers(bitmaps: Iterable[ExportedContacts]) -> Iterator[int]:
    """Yield the contact number that each set bit stands for."""
    for bitmap in bitmaps:
        for offset, byte in enumerate(bytes(bitmap.members)):
            if not byte:
                continue
            for bit in range(8):
                if byte & (1 << bit):
                    yield bitmap.part * PART_SIZE + offset * 8 + bit
