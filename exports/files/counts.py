"""Statistics of an export file: selected contacts, excluded contacts and invalid values (invariant I13)."""

from datetime import datetime

from pydantic import BaseModel, ConfigDict


class BuildCounts(BaseModel):
    """Statistics of one export file, taken from the same database snapshot as its rows.

    They contain no personal data.
    """

    model_config = ConfigDict(frozen=True, extra="forbid")

    selected: int = 0
    """The number of contacts that match all filter conditions and are not suppressed.

    For a delta file, this also counts unchanged contacts, although the file omits them.
    """
    before_narrowing: int | None = None
    """The number of contacts that match the contract's filter alone, ignoring the export's own selection.

    None if the export has no one-off contact selection.
    """
    suppressed: int = 0
    """The number of contacts that match the filters but are suppressed by a privacy request."""
    unmatched_invalid: int = 0
    """The number of contacts that were excluded only because they have an invalid value in a filtered field."""
    invalid: dict[str, int] = {}
    """The number of invalid values in each exported field, counting only the selected contacts."""
    blanked: dict[str, int] = {}
    """Maps each field key to the number of invalid values that were exported as empty cells.

    An invalid value is exported as an empty cell in any column that is formatted or hashed.
    """
    imported_at: datetime | None = None
    """The time of the tenant's last successful import."""

    baseline: int = 0
    """For a delta file, the size of the partner's list before the file is applied, counted in row keys."""
    removed: int = 0
    """The number of removal rows in a delta file. Each such row removes a contact from the partner's list."""
    empty_keys: int = 0
    """The number of contacts that were left out of a delta file because their row key is empty."""
    duplicate_keys: int = 0
    """The number of contacts that were left out of a delta file because an older contact has the same row key."""

    @property
    def contract_size(self) -> int:
        """The number of contacts selected by the contract, before any one-off selection is applied."""
        return self.selected if self.before_narrowing is None else self.before_narrowing
