"""Finds which exports contained a person's data, and which columns those exports had.

See invariant I14 and GDPR article 15.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple
from uuid import UUID

from exports.contracts.selection import Column
from exports.contracts.versions import read_contract
from exports.models import DestinationContract, ExportJob, PrivacyRequest
from exports.sql import execute
from exports.states import Status

_FILES: Final = """
SELECT f.job_id, claim.contract_id, f.revision, array_agg(contact.id), exports_never_left(j),
       EXISTS (SELECT FROM downloads WHERE file_id = j.id AND is_presumed),
       exports_failed_but_arrived(j),
       bool_or(j.status = 'Failed') AND NOT EXISTS (
           SELECT FROM exports_history(f.job_id, f.attempt_id)
           WHERE kind = 'DeliveryEvidence' AND exports_evidence(detail) ->> 'kind' = 'cleaned_up')
FROM unnest(%(contact_ids)s::bigint[]) contact (id)
JOIN exported_contacts c ON c.part = (contact.id >> 16)::int AND get_bit(c.members, contact.id & 65535) = 1
JOIN authorized_files f ON f.attempt_id = c.attempt_id
JOIN export_jobs j ON j.id = f.job_id AND j.tenant_id = %(tenant_id)s
JOIN export_attempt_events claim ON (claim.job_id, claim.attempt_id, claim.kind) = (f.job_id, f.attempt_id, 'Claimed')
GROUP BY f.attempt_id, claim.contract_id, j.id
ORDER BY j.delivery_authorized_at DESC
"""


class _File(NamedTuple):
    """A row of `_FILES`."""

    job_id: UUID
    contract_id: UUID
    revision: int
    contact_ids: list[int]
    is_not_downloaded: bool
    is_download_presumed: bool
    failed_but_arrived: bool
    lacks_clean_up: bool


@dataclass(frozen=True, slots=True)
class Disclosure:
    """A record that certain contacts (`contact_ids`) were included in an export file.

    The export was authorized for delivery, so the file may have reached the partner.
    """

    export: ExportJob
    contract: DestinationContract
    revision: int
    """The revision number of the tenant's contact data at the time the export file was built."""
    contact_ids: list[int]
    failed_but_arrived: bool
    """Whether the export is recorded as failed, although its delivery was proved or the partner has reported a file."""
    is_left_behind: bool
    """Whether the export failed, and its temporary file is not known to have been removed from the partner's server."""
    is_not_downloaded: bool
    """Whether the export is a download that nobody has fetched."""
    is_download_presumed: bool
    """Whether it counts as downloaded only because a database rewind may have lost the record."""

    @property
    def may_have_arrived(self) -> bool:
        """Whether the partner may have the data. False if it was not downloaded, or failed and left nothing behind."""
        if self.is_not_downloaded:
            return False
        return self.export.status != Status.FAILED or self.failed_but_arrived or self.is_left_behind

    @property
    def columns(self) -> list[Column]:
        contract = read_contract(self.contract.id)
        if contract is None:
            return []
        return [column for column in contract.columns if column.has_contact_data]


def find_disclosures(tenant_id: UUID, contact_ids: Sequence[int]) -> list[Disclosure]:
    """Return the exports whose files contained any of the given contacts, newest first.

    An export is included once its delivery has been authorized, even if the export later failed.
    """
    parameters = {"tenant_id": tenant_id, "contact_ids": list(contact_ids)}
    files = [_File(*row) for row in execute(_FILES, parameters, prepare=False)]
    exports = ExportJob.objects.select_related("destination").in_bulk([file.job_id for file in files])
    contracts = DestinationContract.objects.in_bulk({file.contract_id for file in files})
    return [
        Disclosure(
            exports[file.job_id],
            contracts[file.contract_id],
            file.revision,
            file.contact_ids,
            failed_but_arrived=file.failed_but_arrived,
            is_left_behind=file.lacks_clean_up and _may_leave_files(file.contract_id),
            is_not_downloaded=file.is_not_downloaded,
            is_download_presumed=file.is_download_presumed,
        )
        for file in files
    ]


def _may_leave_files(contract_id: UUID) -> bool:
    contract = read_contract(contract_id)
    return contract is None or contract.proof.uses_temporary_files


def find_confirmed_disclosures(request: PrivacyRequest, numbers: Collection[int] | None = None) -> list[Disclosure]:
    """Return the exports that contained a request's confirmed contacts, while their IDs were the person's (I16).

    If `numbers` is given, only those contacts count.
    """
    links = {}
    for link in request.links.all():
        if link.confirmed_at and (numbers is None or link.contact_id in numbers):
            links[link.contact_id] = link
    if not links:
        return []

    disclosures = []
    for disclosure in find_disclosures(request.tenant_id, list(links)):
        own = [number for number in disclosure.contact_ids if links[number].covers(disclosure.revision)]
        if own:
            disclosures.append(replace(disclosure, contact_ids=own))
    return disclosures
