"""Works out what a privacy notice says, and where it goes (GDPR article 19).

A notice informs a partner that a person has objected to the use of their data, or that their data has been erased.
`exports.privacy.sending` sends it, in the forms of `exports.privacy.messages`.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Final
from uuid import UUID

from django.db.models import F, QuerySet

from exports.background.backlogs import Backlog
from exports.contracts.contract import Contract
from exports.contracts.versions import Versions, load_versions, read_contract
from exports.errors import ExportError
from exports.files.baseline import resend_keys
from exports.models import DestinationContract, PrivacyNotice
from exports.models.base import ClockTimestamp
from exports.privacy.disclosures import find_covered_disclosures
from exports.privacy.identifiers import Identifiers, find_identifiers
from exports.purposes import describe_purposes, is_narrow

BATCH_SIZE: Final = 250
"""How many requests or notices share one search. Each can be in thousands of files, so this bounds the memory."""
MAX_FILE_NAMES: Final = 20
NOTICES: Final = Backlog(PrivacyNotice.objects.filter(closed_at=None), F("due_at"))


class NoticeError(ExportError):
    """A privacy notice cannot be sent. The error message is shown to operators."""


class NoAddressError(NoticeError):
    """This partner has no address for notices."""


@dataclass(frozen=True, slots=True)
class Demand:
    """What a request asks of a partner. Thousands wait for one email, and a request with its links takes 5 KB."""

    request_id: UUID
    kind: str
    purposes: list[str]

    @property
    def is_narrow(self) -> bool:
        return is_narrow(self.purposes)

    @property
    def scope(self) -> str:
        return describe_purposes(self.purposes)


@dataclass(frozen=True, slots=True)
class Content:
    """The content of a privacy notice to a partner.

    The notice identifies one person, and lists the most recent files that contained that person's data.
    """

    notice_id: UUID
    created_at: datetime
    demand: Demand
    """The request as it was when the content was worked out. The notice stands for its purposes of that time."""
    identifiers: list[Identifiers]
    files: list[str]
    export_ids: list[UUID]
    """The IDs of the exports that this notice covers. An export is listed only if it may have reached the partner.

    The IDs are for internal use and are not included in the message to the partner.
    """
    unnamed_ids: set[int]
    """The contacts that the partner has received, but that no stored value identifies to it."""

    def list_values(self) -> list[str]:
        values: list[str] = []
        for row in self.identifiers:
            values += row.values()
        return values


def get_content(notice: PrivacyNotice) -> Content:
    return list_contents([notice])[0]


def list_contents(notices: Sequence[PrivacyNotice]) -> list[Content]:
    """Return the content of each of a tenant's notices.

    A notice contains only data that has already been sent to its account (invariant I11).
    """
    tenant_id = notices[0].request.tenant_id
    covered = find_covered_disclosures(tenant_id, notices)
    received = [[each for each in covered[notice.id] if each.may_have_arrived] for notice in notices]
    people = [(notice.request, disclosures) for notice, disclosures in zip(notices, received, strict=True)]

    contents = []
    for notice, disclosures, rows in zip(notices, received, find_identifiers(tenant_id, people), strict=True):
        names = dict.fromkeys(str(disclosure.export.expected_file_name) for disclosure in disclosures)
        contact_ids = {number for disclosure in disclosures for number in disclosure.contact_ids}
        distinct = {frozenset(row.identifiers.items()): row.identifiers for row in rows}
        content = Content(
            notice.id,
            notice.created_at,
            Demand(notice.request.id, notice.request.kind, notice.request.purposes),
            identifiers=list(distinct.values()),
            files=list(names)[:MAX_FILE_NAMES],
            export_ids=[disclosure.export.id for disclosure in disclosures],
            unnamed_ids=contact_ids - {row.contact_id for row in rows},
        )
        contents.append(content)
    return contents


def close_notice(notice: PrivacyNotice, content: Content, **values: str) -> bool:
    """Close one notice as `close_notices()` does. Return False if it was already closed."""
    return bool(close_notices(notice.destination_id, [content], **values))


def close_notices(destination_id: UUID, contents: Collection[Content], **values: str) -> int:
    """Close notices after the partner has been informed or a user has dismissed them. Return how many were open.

    `values` sets additional fields on the notices.

    A notice covers only the exports in its content's `export_ids`. A failed export is among them only if it may have
    arrived. For any other, the partner gets a new notice if it is later corrected to `Completed`.
    """
    # The partner deletes these rows, so deltas must resend them if the request is lifted or a key is reused (I12).
    resend_keys(destination_id, [value for content in contents for value in content.list_values()])
    alike = defaultdict(list)
    for content in contents:
        alike[tuple(content.export_ids), tuple(content.demand.purposes)].append(content.notice_id)

    count = 0
    for (export_ids, purposes), ids in alike.items():
        covered = {"export_ids": list(export_ids), "purposes": list(purposes)}
        count += NOTICES.rows.filter(id__in=ids).update(closed_at=ClockTimestamp(), **covered, **values)
    return count


def retry_notices(notices: QuerySet[PrivacyNotice]) -> None:
    """Make the failed ones of `notices` due now."""
    notices.filter(closed_at=None).exclude(problem="").update(problem="", due_at=ClockTimestamp())


def find_obstacle(notice: PrivacyNotice, content: Content) -> NoticeError | None:
    """Return the error with which a try would end, if the records already show that it cannot succeed."""
    try:
        check_content(notice, content)
        find_contract(notice, load_versions(notice.destination))
    except NoticeError as error:
        return error
    return None


def check_content(notice: PrivacyNotice, content: Content) -> None:
    """Raise NoticeError if the notice could not tell the partner whom it means."""
    if not notice.export_ids:
        raise NoticeError("A file found after a restore or failover may contain the person. Contact the partner.")
    if not content.files:
        raise NoticeError("No export with this person counts as received any more. You can dismiss the notice.")
    if not content.identifiers:
        raise NoticeError("No stored value identifies the person to this partner. Contact the partner.")


def find_contract(notice: PrivacyNotice, versions: Versions) -> Contract:
    """Return the latest approved contract with the account that received the files.

    A later account may belong to someone who never had the person, so its terms are not used (invariant I11).

    Raises:
        NoAddressError: A new version of the contract could give the notice an address.
        NoticeError: None could.
    """
    approved = versions.approved  # newest first
    for version in approved:
        contract = read_contract(version.id)
        if contract is None or contract.connection.account != notice.account:
            continue
        if contract.uploads_notices and notice.destination.archived_at:
            raise NoticeError("The partner is archived, so the notice cannot be uploaded. Contact the partner.")
        if contract.notices_to:
            return contract
        if version != approved[0]:
            break
        if notice.destination.archived_at:
            raise NoticeError("This archived partner has no address for notices. Contact the partner.")
        raise NoAddressError
    raise NoticeError(f"The former account {notice.account} had no address for notices. Contact the partner.")


def find_proposed_address(notice: PrivacyNotice, versions: Versions) -> DestinationContract | None:
    """Return the contract version that awaits approval, if it would give a notice its address."""
    proposed = versions.proposed
    contract = read_contract(proposed.id) if proposed else None
    if contract and contract.notices_to and contract.connection.account == notice.account:
        return proposed
    return None
