"""Statistics about an export: selected contacts, excluded contacts and invalid values (invariant I13)."""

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
    """The number of contacts that the filters exclude only because of an invalid value."""
    invalid: dict[str, int] = {}
    """The number of invalid values in each exported field, counting only the selected contacts."""
    blanked: dict[str, int] = {}
    """For each contact field, the number of invalid values that were exported as empty cells.

    Invalid values are exported this way in formatted or hashed columns.
    """
    imported_at: datetime | None = None
    """The time of the tenant's last successful import."""

    baseline: int = 0
    """For a delta file, the number of contacts that the partner has before applying the file."""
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
