"""Stores who has reported which opt-outs. Change reports only under the store lock.

`exports.contacts.opt_outs` has the rules.
"""

from collections.abc import Iterable
from itertools import batched
from typing import Final, NamedTuple
from uuid import UUID

from django.db import transaction
from django.db.models import QuerySet
from pyroaring import BitMap64

from exports.contacts.locks import lock_fields, lock_store
from exports.models import Contact, OptOutReport

_BATCH_SIZE: Final = 5_000


class Reporter(NamedTuple):
    """A feed, or else the single writes of an API client."""

    feed_id: UUID | None = None
    client: str = ""


def read_contacts(report: OptOutReport) -> BitMap64:
    return _deserialize(report.contacts)


def read_invalid(report: OptOutReport) -> BitMap64:
    return _deserialize(report.invalid_contacts)


def _deserialize(data: bytes | memoryview) -> BitMap64:
    return BitMap64.deserialize(bytes(data)) if data else BitMap64()  # An unsaved report has no data.


def unite_contacts(reports: Iterable[OptOutReport]) -> BitMap64:
    numbers = BitMap64()
    for report in reports:
        numbers |= read_contacts(report)
    return numbers


def save_contacts_of(report: OptOutReport, numbers: BitMap64, invalid: BitMap64 | None = None) -> None:
    """Store a report's contacts. Unless `invalid` is given, those that remain keep their kind."""
    if invalid is None:
        invalid = read_invalid(report) & numbers
    if numbers == read_contacts(report) and invalid == read_invalid(report):
        return
    if not numbers:
        report.delete()
        return
    numbers.run_optimize()
    report.contacts = numbers.serialize()
    report.invalid_contacts = invalid.serialize()
    report.save(update_fields=["contacts", "invalid_contacts"] if report.pk else None)


def find_reports(tenant_id: UUID) -> QuerySet[OptOutReport]:
    return OptOutReport.objects.filter(field__tenant_id=tenant_id)


def list_reports_about(contact: Contact) -> list[OptOutReport]:
    reports = find_reports(contact.tenant_id).select_related("feed").defer("feed__accepted_risks").order_by("id")
    return [report for report in reports if contact.id in read_contacts(report)]


def clear_reports(reports: QuerySet[OptOutReport], numbers: Iterable[int]) -> None:
    """Take contacts out of these reports. Use it only if their values change or are gone."""
    cleared = BitMap64(numbers)
    for report in reports:
        save_contacts_of(report, read_contacts(report) - cleared)


def forget_reports(tenant_id: UUID, reports: QuerySet[OptOutReport]) -> int:
    """Delete reports without changing any value, and return how many contacts they were about."""
    with transaction.atomic():
        lock_fields(tenant_id)  # A running import has already compared its rows with the hashes.
        lock_store(tenant_id)
        numbers = unite_contacts(reports)
        reports.delete()
        clear_row_hashes(numbers)
    return len(numbers)


def clear_row_hashes(numbers: Iterable[int]) -> None:
    """Have these contacts' next rows applied even if they are unchanged, because a report may have overruled them."""
    for batch in batched(numbers, _BATCH_SIZE, strict=False):
        Contact.objects.filter(id__in=batch, row_hash__isnull=False).update(row_hash=None)
