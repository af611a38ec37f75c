"""Statistics of an export file: selected contacts, excluded contacts and invalid values (invariant I13)."""

from datetime import datetime

from pydantic import BaseModel, ConfigDict


class BuildCounts(BaseModel):
    """Statistics about one export file. They contain no personal data.

    The statistics and the file's rows come from the same database snapshot.
    """

    model_config = ConfigDict(frozen=True, extra="forbid")

    selected: int = 0
    """The number of contacts that match all filter conditions and are not suppressed.

    For a delta file, this also counts unchanged contacts, although the file omits them.
    """
    before_narrowing: int | None = None
    """The number of contacts that match the contract's filter, before a one-off selection is applied.

    None if the export has no one-off selection of contacts.
    """
    suppressed: int = 0
    """The number of contacts that match the filters but are suppressed by a privacy request."""
    unmatched_invalid: int = 0
    """The number of contacts that were excluded only because a filter depends on an invalid value."""
    invalid: dict[str, int] = {}
    """The number of invalid values in each exported field, counting only the selected contacts."""
    blanked: dict[str, int] = {}
    """Maps each field key to the number of invalid values that were exported as empty cells.

    If a column formats or hashes its values, it exports invalid values as empty cells.
    """
    imported_at: datetime | None = None
    """The time of the tenant's last successful import."""

    baseline: int = 0
    """For a delta file, the number of row keys in the partner's list before the file is applied."""
    removed: int = 0
    """The number of removal rows in a delta file. Each such row removes a contact from the partner's list."""
    empty_keys: int = 0
    """The number of contacts that were left out of a delta file because their row key is empty."""
    duplicate_keys: int = 0
    """The number of contacts that were left out of a delta file because an older contact has the same row key."""

    @property
    def contract_size(self) -> int:
        """The number of contacts that match the contract's filter, ignoring any one-off contact selection."""
        return self.selected if self.before_narrowing is None else self.before_narrowing
