"""Shows what a file would contain now, with the SQL of a real build."""

from contextlib import AbstractContextManager
from dataclasses import dataclass
from typing import Final
from uuid import UUID

from exports.database.sessions import reading_for
from exports.files import deltas
from exports.files.counts import BuildCounts
from exports.files.exclusions import describe_idle_exclusions
from exports.files.preview import MAX_LISTED_CONTACTS
from exports.files.received import find_overlong, show_row
from exports.files.source import LARGE_MEMORY, ContactQuery, ContactReference, read_statistics
from exports.models import Contact

PAGE_SIZE: Final = 25
MAX_LISTED_MEMBERS: Final = 5
MAX_LISTED_GROUPS: Final = 5
MAX_PREVIEW_SECONDS: Final = 30


@dataclass(frozen=True, slots=True)
class ContactGroup:
    """Contacts that get one row. `names` has some of them by contact number, starting with the one that is sent."""

    names: dict[int, str]
    size: int


@dataclass(frozen=True, slots=True)
class Review:
    """The statistics of a file and one page of its rows. An empty cell is None."""

    counts: BuildCounts
    page: int
    rows: list[list[str | None]]
    invalid_contacts: list[ContactReference]
    """Examples of the contacts that are left out because a condition tests an invalid value."""
    unencodable_contacts: list[ContactReference]
    """Examples of the contacts that the file's encoding cannot represent."""
    overlong_contacts: list[ContactReference]
    """Examples of the contacts with a value that neither fits its cell nor may be cut."""
    empty_columns: str
    """A warning about the columns that are mostly empty, if there are any."""
    empty_rows: int
    idle_exclusions: list[str]
    """Warnings about conditions that leave nobody out."""
    largest_groups: list[ContactGroup]

    @property
    def first_row(self) -> int:
        return (self.page - 1) * PAGE_SIZE + 1

    @property
    def last_row(self) -> int:
        return self.first_row + len(self.rows) - 1


def previewing() -> AbstractContextManager[None]:
    """Let a request rank all contacts, which can take longer than other requests may. The block must not write."""
    return reading_for(MAX_PREVIEW_SECONDS, LARGE_MEMORY)


def review_file(query: ContactQuery, destination_id: UUID, page: int = 1) -> Review:
    """Return a page of the file, counting from 1. A delta is compared with the partner's real baseline."""
    contract = query.contract
    offset = (page - 1) * PAGE_SIZE
    if contract.only_changes:
        counts, rows = _compare(query, destination_id, offset, PAGE_SIZE)
    else:
        counts = count_file(query, destination_id)
        rows = [list(row) for row in query.read_page(PAGE_SIZE, offset)]
    return Review(
        counts=counts,
        page=page,
        rows=[show_row(row, query) for row in rows],
        invalid_contacts=query.find_unmatched_invalid(MAX_LISTED_CONTACTS) if counts.unmatched_invalid else [],
        unencodable_contacts=query.find_unencodable(MAX_LISTED_CONTACTS),
        overlong_contacts=find_overlong(query, MAX_LISTED_CONTACTS),
        empty_columns=query.describe_empty_columns(),
        empty_rows=query.count_empty_rows(),
        idle_exclusions=list(describe_idle_exclusions([*contract.filters, *query.conditions], query.fields)),
        largest_groups=_list_largest_groups(query),
    )


def _list_largest_groups(query: ContactQuery) -> list[ContactGroup]:
    groups = query.find_largest_groups(MAX_LISTED_GROUPS, MAX_LISTED_MEMBERS)
    all_numbers: list[int] = []
    for numbers, _size in groups:
        all_numbers += numbers
    contacts = Contact.all_objects.in_bulk(all_numbers)

    largest = []
    for numbers, size in groups:
        names = {number: contacts[number].get_title(query.fields.values()) for number in numbers}
        largest.append(ContactGroup(names, size))
    return largest


def count_file(query: ContactQuery, destination_id: UUID) -> BuildCounts:
    if query.contract.only_changes:
        counts, _rows = _compare(query, destination_id, offset=0, limit=0)
        return counts
    statements = [query.statistics(count_selected=True), *query.cut_statistics(with_widths=True)]
    return BuildCounts.model_validate(read_statistics(statements))


def _compare(
    query: ContactQuery, destination_id: UUID, offset: int, limit: int
) -> tuple[BuildCounts, list[list[str | None]]]:
    comparison = deltas.compose_review(query, destination_id, offset, limit)
    statistics = read_statistics([query.statistics(count_selected=False), comparison])
    return BuildCounts.model_validate(statistics), statistics["page"]
