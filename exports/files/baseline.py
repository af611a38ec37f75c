"""Updates the delta baseline: our record of the contacts that a partner already has (invariant I12).

The baseline consists of the rows of all previously sent files. Each contact is identified by its value
in the key column.

These functions only flag data for deletion or resending, so they run quickly even if the partner has
many contacts. Obsolete rows are deleted later, when the next file is built or the retention job runs.
"""

from collections.abc import Iterable
from typing import Final
from uuid import UUID

from django.db import transaction

from exports.choices import BaselineChoice
from exports.contracts.contract import Contract
from exports.models import DeltaFile, Destination
from exports.sql import execute

# A hash of 0 matches no row, so the next delta sends the key as changed if it is selected, or else as removed.
_RESEND_KEYS: Final = """
UPDATE delta_rows r SET row_hash = 0 FROM delta_files f
WHERE f.id = r.file_id AND f.destination_id = %(destination_id)s AND r.row_hash IS NOT NULL
  AND r.key_hash = ANY (ARRAY(SELECT hashtextextended(unnest(%(keys)s::text[]), 0))) AND r.key = ANY (%(keys)s::text[])
"""


def list_choices(old: Contract | None, new: Contract) -> tuple[BaselineChoice, ...]:
    """Return the choices for the delta baseline when the contract changes from `old` to `new`.

    The user who approves the change selects one. If the new contract switches to delta files or changes
    the key column, the baseline must be reset. Otherwise, if the account or folder changes, the baseline
    can be kept or reset. The result is empty if no decision is needed.
    """
    if old is None or not new.only_changes:
        return ()
    if not _has_same_key(old, new):
        return (BaselineChoice.NEW_LIST,)
    if (old.connection.account, old.connection.location) != (new.connection.account, new.connection.location):
        return (BaselineChoice.SAME_LIST, BaselineChoice.NEW_LIST)
    return ()


def apply_contract_change(
    destination_id: UUID, old: Contract | None, new: Contract, choice: BaselineChoice | None
) -> None:
    """Update the partner's delta baseline after a contract change.

    Call this in the transaction that activates the new contract.

    If the new contract has a different key column, the baseline is reset. Without the reset, a delta file
    could send the old keys in the new key column (invariant I11).
    """
    if old is None or not _has_same_key(old, new) or choice is BaselineChoice.NEW_LIST:
        reset_baseline(destination_id)
    elif old.columns != new.columns or choice is BaselineChoice.SAME_LIST:
        resend_all(destination_id)


def resend_all(destination_id: UUID) -> None:
    """Make the partner's next delta file contain all selected contacts, including unchanged ones.

    As usual, the file also has a removal row for each previously sent contact that is no longer selected.
    """
    _flag_files(destination_id, needs_resend=True)


def resend_keys(destination_id: UUID, keys: Iterable[str]) -> None:
    """Mark rows to be sent again in a later delta file.

    `keys` contains the rows' values in the contract's key column. A row is sent as changed if its contact
    is still selected, and as removed otherwise.
    """
    execute(_RESEND_KEYS, {"destination_id": destination_id, "keys": list(keys)}, prepare=False)


def reset_baseline(destination_id: UUID) -> None:
    """Empty the delta baseline.

    The next delta file lists every selected contact as added. It contains no removals.
    """
    _flag_files(destination_id, is_discarded=True)


def _flag_files(destination_id: UUID, **flags: bool) -> None:
    with transaction.atomic():
        # This lock blocks the foreign key check of a new file, so each build is either flagged or sees the flags.
        Destination.objects.select_for_update().get(id=destination_id)
        DeltaFile.objects.filter(destination_id=destination_id).update(**flags)


def _has_same_key(old: Contract, new: Contract) -> bool:
    if not (old.only_changes and new.only_changes):
        return False
    before = old.columns[old.key_index]
    after = new.columns[new.key_index]
    return (before.field, before.format, before.value) == (after.field, after.format, after.value)
