"""Checks whether the current contract allows an export to be replaced (invariants I8 and I12)."""

from typing import Final

from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.models import ExportAttemptEvent, ExportJob
from exports.states import EventKind

SEQUENTIAL: Final = (
    "Files of changes and files with a reusable name must arrive in order, so they cannot be replaced."
    " Start a new export."
)
MOVED: Final = "The partner's server or folder has changed since this file was first sent. Start a new export."
REPACKAGED: Final = "The compression or encryption has changed since this file was first sent. Start a new export."
OVERWRITES_CONTROL_FILES: Final = (
    "A file that has control files cannot be overwritten. Ask the partner to remove the files, "
    "and replace the export without an overwrite agreement."
)
CANNOT_OVERWRITE: Final = (
    "We may not read the partner's files, so none can be overwritten. Ask the partner to remove the file, "
    "and replace the export without an overwrite agreement."
)
UNREADABLE: Final = "The contract under which this file was first sent is damaged. Start a new export."


def find_replacement_conflict(job: ExportJob, contract: Contract, *, overwrites: bool) -> str:
    """Return the reason why the export cannot be replaced under `contract`, or "" if it can be replaced.

    Partners recognize a duplicate by its file name. A replacement must therefore deliver the same kind of
    file as the original, to the same folder. `overwrites` is whether the replacement has an overwrite agreement.
    """
    if contract.is_sequential:
        return SEQUENTIAL
    if overwrites and contract.proof.control_files:
        return OVERWRITES_CONTROL_FILES
    if overwrites and contract.proof.forbids_overwriting:
        return CANNOT_OVERWRITE
    authorized = ExportJob.objects.authorized_for_key(job.original_id)
    claims = ExportAttemptEvent.objects.filter(
        kind=EventKind.CLAIMED, job_id__in=authorized.values("id"), attempt_id__in=authorized.values("attempt_id")
    )
    for contract_id in claims.exclude(contract=None).values_list("contract_id", flat=True):
        earlier = read_contract(contract_id)
        if earlier is None:
            return UNREADABLE
        if earlier.is_sequential:
            return SEQUENTIAL
        if earlier.connection.place != contract.connection.place:
            return MOVED
        if (earlier.compression, bool(earlier.pgp_keys)) != (contract.compression, bool(contract.pgp_keys)):
            return REPACKAGED
    return ""
