"""Counts of the rows and values that a build selected, left out and blanked (I13)."""

from datetime import datetime

from pydantic import BaseModel, ConfigDict


class BuildCounts(BaseModel):
    """Statistics of one build, all taken from the same snapshot as its rows. They contain no personal data."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    selected: int = 0
    """Contacts that match all conditions and are not suppressed. A delta contains only those that changed."""
    before_narrowing: int | None = None
    """The number of contacts selected by the contract alone. None if the export has no selection of its own."""
    suppressed: int = 0
    """Contacts that match all conditions but are suppressed."""
    unmatched_invalid: int = 0
    """Contacts that were left out only because a condition tests one of their invalid values."""
    invalid: dict[str, int] = {}
    """Invalid values of the selected contacts in the file's columns, by field key."""
    blanked: dict[str, int] = {}
    """The number of invalid values that formatted or hashed columns write as empty cells, by field key."""
    imported_at: datetime | None = None
    """The time of the tenant's last successful import."""

    baseline: int = 0
    """For a delta, the number of keys that the partner had before this file."""
    removed: int = 0
    """For a delta, the number of removal rows."""
    empty_keys: int = 0
    """Deltas: contacts that were left out because their key is empty."""
    duplicate_keys: int = 0
    """Deltas: contacts that were left out because an older contact has the same key."""

    @property
    def contract_size(self) -> int:
        """The number of contacts selected by the contract alone, ignoring the export's own selection."""
        return self.selected if self.before_narrowing is None else self.before_narrowing
