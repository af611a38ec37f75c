"""Which earlier files count, and whom a campaign sends, according to docs/reference/campaigns.md.

This module imports no application code. Days are numbered from the start of the history.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from typing import NamedTuple
from uuid import UUID

from tests.support.oracle.crm import Record
from tests.support.oracle.terms import Mailing, Terms, find_group, get_shared_value, select


class NotSent(NamedTuple):
    partners: tuple[int, ...]
    days: int


class Limit(NamedTuple):
    """At most `rows`, with the highest or lowest values of the field `prefer`. Without one, they are a sample."""

    rows: int
    prefer: str = ""
    lowest: bool = False


@dataclass(eq=False)
class Campaign:
    """What was ordered for a partner. An export and its replacements share one."""

    partner: int
    planned_day: int
    mailing: Mailing
    not_sent: NotSent | None
    limit: Limit | None

    @property
    def is_sample(self) -> bool:
        return self.limit is not None and not self.limit.prefer


class Recall(Enum):
    OPEN = auto()
    ASKED = auto()
    NOT_NEEDED = auto()


class Download(Enum):
    WAITING = auto()
    FETCHED = auto()
    GONE = auto()
    """It expired or was deleted before anybody fetched it."""


@dataclass(eq=False)
class File:
    """An export whose sending has begun.

    Attributes:
        status: What the application must have recorded. A reconciliation can make that differ from `has_arrived`.
        audience: Whom it had to send.
        records: Whom it has.
        is_blocked: Whether one of its people has an objection in force.
    """

    id: UUID
    campaign: Campaign
    day: int
    status: str
    audience: Audience = field(repr=False)
    records: list[Record] = field(repr=False)
    has_arrived: bool
    is_corrected: bool = False
    is_blocked: bool = False
    recall: Recall | None = None
    download: Download | None = None


class Standing(Enum):
    """Why an earlier file does or does not count for a campaign."""

    DELIVERED = auto()
    BEING_DELIVERED = auto()
    UNKNOWN = auto()
    FETCHED = auto()
    FETCHABLE = auto()
    OTHER_PARTNER = auto()
    TOO_OLD = auto()
    OWN_ORIGINAL = auto()
    FAILED = auto()
    RECALLED = auto()
    NEVER_FETCHED = auto()
    BLOCKED = auto()


COUNTING = {Standing.DELIVERED, Standing.BEING_DELIVERED, Standing.UNKNOWN, Standing.FETCHED, Standing.FETCHABLE}


def find_standings(files: Iterable[File], campaign: Campaign) -> dict[File, Standing]:
    if campaign.not_sent is None:
        return {}
    return {file: _find_standing(file, campaign, campaign.not_sent) for file in files}


def _find_standing(file: File, campaign: Campaign, term: NotSent) -> Standing:
    table = {
        Standing.OTHER_PARTNER: file.campaign.partner not in term.partners,
        Standing.TOO_OLD: campaign.planned_day - file.day > term.days,
        Standing.FAILED: file.status == "Failed",
        Standing.OWN_ORIGINAL: file.campaign is campaign,
        Standing.RECALLED: file.recall is Recall.ASKED,
        Standing.NEVER_FETCHED: file.download is Download.GONE,
        Standing.FETCHED: file.download is Download.FETCHED,
        Standing.BLOCKED: file.download is Download.WAITING and file.is_blocked,
        Standing.FETCHABLE: file.download is Download.WAITING,
        Standing.BEING_DELIVERED: file.status == "Delivering",
        Standing.UNKNOWN: file.status == "OutcomeUnknown",
    }
    return next((standing for standing, applies in table.items() if applies), Standing.DELIVERED)


@dataclass(frozen=True)
class Audience:
    """What becomes of the records that pass the conditions and the privacy requests.

    Attributes:
        sent_before: Those that were in a file that counts.
        relatives: Those that are left out only because another of their group was.
        candidates: Those that are left after "one row per", with the limit's favourites first.
        size: The number of rows in the file.
    """

    sent_before: list[Record]
    relatives: list[Record]
    candidates: list[Record]
    size: int

    @property
    def favourites(self) -> list[Record]:
        """The records of the file, unless it is a sample."""
        return self.candidates[: self.size]


class Contacts(NamedTuple):
    """The contacts at one moment.

    Attributes:
        live: The records from the oldest contact to the newest.
        latest: The last version of every ID, including deleted contacts.
        excluded: The IDs that privacy requests leave out.
    """

    live: list[Record]
    latest: Mapping[str, Record]
    excluded: set[str]


def find_audience(campaign: Campaign, terms: Terms, contacts: Contacts, standings: Mapping[File, Standing]) -> Audience:
    live, latest, excluded = contacts
    rows = [record for file, standing in standings.items() if standing in COUNTING for record in file.records]
    # A recipient belongs to the group of the latest record with her ID, even if that is someone else's.
    recipients = {latest[each.id] for each in rows}

    ungrouped = replace(terms, one_row_per=None), replace(campaign.mailing, one_row_per=None)
    eligible = select(live, excluded, {}, *ungrouped).matching
    sent_before = [each for each in eligible if each in recipients]
    relatives = []
    if rule := terms.one_row_per or campaign.mailing.one_row_per:
        key, _ = rule
        # Only a household or an address outlasts the deletion of a record.
        members = recipients if key in ("household", "postal") else recipients.intersection(live)
        groups = {get_shared_value(each, key) for each in members} - {None}
        relatives = [each for each in eligible if each not in recipients and find_group(each, live, key) in groups]

    left_out = excluded | {each.id for each in (*sent_before, *relatives)}
    candidates = select(live, left_out, {}, terms, campaign.mailing).matching
    if campaign.limit is None:
        return Audience(sent_before, relatives, candidates, len(candidates))
    return Audience(
        sent_before, relatives, _rank(candidates, campaign.limit), min(campaign.limit.rows, len(candidates))
    )


def _rank(records: list[Record], limit: Limit) -> list[Record]:
    """Put the favourites first. Python's sort is stable in both directions, so the oldest contact wins a tie."""
    if not limit.prefer:
        return records
    rated = [each for each in records if each.get(limit.prefer).meaning is not None]
    rated.sort(key=lambda each: each.get(limit.prefer).meaning, reverse=not limit.lowest)
    return rated + [each for each in records if each not in rated]
