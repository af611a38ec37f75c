"""Statistics of an export file: selected contacts, excluded contacts and invalid values (invariant I13)."""

from datetime import datetime

from pydantic import BaseModel, ConfigDict


class BuildCounts(BaseModel):
    """Statistics of one export file, taken from the same database snapshot as its rows.

    They contain no personal data.
    """

    model_config = ConfigDict(frozen=True, extra="forbid")

    selected: int = 0
    """The number of unsuppressed contacts that match all conditions.

    For a delta, this includes unchanged contacts, which are not in the file.
    """
    before_narrowing: int | None = None
    """The number of contacts that the contract selects, before the export's one-off selection narrows them.

    None if the export has no one-off selection.
    """
    suppressed: int = 0
    """The number of contacts that match the filters but are suppressed by a privacy request."""
    unmatched_invalid: int = 0
    """The number of contacts that were excluded only because they have an invalid value in a filtered field."""
    invalid: dict[str, int] = {}
    """The number of invalid values in each exported field, counting only the selected contacts."""
    blanked: dict[str, int] = {}
    """The number of invalid values that were exported as empty cells, by field key.

    This happens in formatted and hashed columns.
    """
    imported_at: datetime | None = None
    """The time of the tenant's last successful import."""

    baseline: int = 0
    """For a delta file, the number of contact keys in the partner's list before this file."""
    removed: int = 0
    """For a delta file, the number of rows that remove a contact from the partner's list."""
    empty_keys: int = 0
    """The number of contacts left out of a delta file because their key column is empty."""
    duplicate_keys: int = 0
    """The number of contacts left out of a delta file because an older contact has the same key."""

    @property
    def contract_size(self) -> int:
        """The number of contacts selected by the contract alone, ignoring the export's one-off selection."""
        return self.selected if self.before_narrowing is None else self.before_narrowing
