"""Updates a destination's delta baseline (invariant I12).

The baseline records which contacts the partner has, according to the files sent so far. Each contact is identified by
its value in the key column. These functions only set flags on whole files or on individual rows, so they are fast even
if the partner has many contacts. Obsolete baseline rows are deleted by the next build or retention run.
"""

from collections.abc import Iterable
from typing import Final
from uuid import UUID

from django.db import transaction

from exports.contracts.contract import Contract
from exports.models import DeltaFile, Destination
from exports.sql import execute
from exports.states import BaselineChoice

# A hash of 0 matches no row, so the next delta sends the key as changed if it is selected, or else as removed.
_RESEND_KEYS: Final = """
UPDATE delta_rows r SET row_hash = 0 FROM delta_files f
WHERE f.id = r.file_id AND f.destination_id = %(destination_id)s AND r.row_hash IS NOT NULL
  AND r.key_hash = ANY (ARRAY(SELECT hashtextextended(unnest(%(keys)s::text[]), 0))) AND r.key = ANY (%(keys)s::text[])
"""


def list_choices(old: Contract | None, new: Contract) -> tuple[BaselineChoice, ...]:
    """Return the options for handling the delta baseline after a contract change.

    The approver must choose among them.
    """
    if old is None or not new.only_changes:
        return ()
    if not _has_same_key(old, new):
        return (BaselineChoice.NEW_LIST,)
    if (old.account, old.folder) != (new.account, new.folder):
        return (BaselineChoice.SAME_LIST, BaselineChoice.NEW_LIST)
    return ()


def apply_contract_change(
    destination_id: UUID, old: Contract | None, new: Contract, choice: BaselineChoice | None
) -> None:
    """Update the delta baseline after a contract change.

    Call this in the transaction that activates `new`. If the change selects a different key column, values from the old
    column are never sent in the new one (invariant I11).
    """
    if old is None or not _has_same_key(old, new) or choice is BaselineChoice.NEW_LIST:
        reset_baseline(destination_id)
    elif old.columns != new.columns or choice is BaselineChoice.SAME_LIST:
        resend_all(destination_id)


def resend_all(destination_id: UUID) -> None:
    """Make the next delta resend every selected contact.

    That delta also removes any previously sent contacts that the contract no longer selects.
    """
    _flag_files(destination_id, needs_resend=True)


def resend_keys(destination_id: UUID, keys: Iterable[str]) -> None:
    """Make a later delta resend each row whose key column value is in `keys`, if the row is still selected."""
    execute(_RESEND_KEYS, {"destination_id": destination_id, "keys": list(keys)}, prepare=False)


def reset_baseline(destination_id: UUID) -> None:
    """Empty the delta baseline, so that the next delta file adds every selected contact and removes none."""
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
