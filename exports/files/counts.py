"""Statistics about an export: selected contacts, excluded contacts and invalid values (invariant I13)."""

from collections.abc import Iterator
from datetime import datetime
from enum import StrEnum
from typing import NamedTuple
from uuid import UUID

from pydantic import BaseModel, ConfigDict


class StepKind(StrEnum):
    """The steps from all of a tenant's contacts to the rows of a file, in order."""

    ALL_CONTACTS = "all_contacts"
    CONTRACT_CONDITION = "contract_condition"
    OPT_OUT_FIELD = "opt_out_field"
    EXPORT_CONDITION = "export_condition"
    INVALID_VALUES = "invalid_values"
    LISTED_IDS = "listed_ids"
    PRIVACY_REQUESTS = "privacy_requests"
    SENT_RECENTLY = "sent_recently"
    ONE_ROW_PER = "one_row_per"
    LIMIT = "limit"
    EMPTY_KEY = "empty_key"
    DUPLICATE_KEY = "duplicate_key"
    UNCHANGED = "unchanged"
    REMOVALS = "removals"
    ROWS = "rows"


class Exclusion(BaseModel):
    """The number of contacts that one step left out, of those that passed all earlier steps."""

    model_config = ConfigDict(frozen=True)

    step: StepKind
    label: str
    count: int
    invalid: int = 0
    """How many of them have an invalid value where the step's conditions look."""
    field: str = ""
    """The key of an opt-out field. No contract or export records which ones applied."""


class UsedList(BaseModel):
    """A list as a build saw it. Authorization compares `version` with the list's current one."""

    model_config = ConfigDict(frozen=True)

    id: UUID
    name: str
    version: int
    filled_at: datetime | None = None
    max_age_days: int | None = None


class WaterfallLine(NamedTuple):
    step: StepKind
    label: str
    change: int | None
    """Negative for contacts that are left out. None in the first and the last line."""
    remaining: int

    @property
    def is_from_contract(self) -> bool:
        return self.step in {StepKind.CONTRACT_CONDITION, StepKind.OPT_OUT_FIELD}


class BuildCounts(BaseModel):
    """Statistics about one export file. They contain no personal data.

    The statistics and the file's rows come from the same database snapshot.
    """

    model_config = ConfigDict(frozen=True)

    selected: int = 0
    """The number of contacts that no step of `exclusions` leaves out.

    For a delta file, this also counts unchanged contacts, although the file omits them.
    """
    exclusions: tuple[Exclusion, ...] = ()
    """What each step of the selection left out, in order."""
    before_narrowing: int | None = None
    """The number of contacts that match the contract's filter, before a one-off selection is applied.

    None if the export has no one-off selection of contacts.
    """
    unmatched_invalid: int = 0
    """The number of contacts that the filters exclude only because of an invalid value."""
    placeholder_keys: int = 0
    """The number of selected contacts that "one row per" did not merge, because their key is a placeholder."""
    invalid: dict[str, int] = {}
    """The number of invalid values in each exported field, counting only the selected contacts."""
    blanked: dict[str, int] = {}
    """For each contact field, the number of invalid values that were exported as empty cells.

    Invalid values are exported this way in formatted or hashed columns, and spreadsheet errors in all columns.
    """
    flag_digests: dict[str, int] = {}
    """For each marked field that the partner must obey, a checksum of the set of contacts that it flags."""
    cut: dict[str, int] = {}
    """The number of values in the file that were cut to their column's maximum length, by header."""
    lists: tuple[UsedList, ...] = ()
    imported_at: datetime | None = None
    """The time of the tenant's last successful import."""

    baseline: int = 0
    """For a delta file, the number of contacts that the partner has before applying the file."""
    added: int | None = None
    """The number of rows in a delta file that add a contact. None for a full file."""
    changed: int = 0
    """The number of rows in a delta file that update a contact."""
    untold: int = 0
    """With `omit_removals`, the number of contacts that the partner has although they are no longer selected."""
    removed: int = 0
    """The number of removal rows in a delta file. Each such row removes a contact from the partner's list."""
    empty_keys: int = 0
    """The number of contacts that were left out of a delta file because their row key is empty."""
    duplicate_keys: int = 0
    """The number of contacts that were left out of a delta file because an older contact has the same row key."""

    @property
    def contract_size(self) -> int:
        """The number of contacts that the contract selects, ignoring a one-off selection and "one row per"."""
        if self.before_narrowing is not None:
            return self.before_narrowing
        return self.selected + self._count_excluded(StepKind.ONE_ROW_PER)

    @property
    def is_all_sent(self) -> bool:
        """Whether nobody is selected only because everyone was sent recently."""
        return self.selected == 0 and self._count_excluded(StepKind.SENT_RECENTLY) > 0

    def _count_excluded(self, step: StepKind) -> int:
        return sum(exclusion.count for exclusion in self.exclusions if exclusion.step is step)

    @property
    def rows(self) -> int:
        if self.added is None:  # A full file.
            return self.selected
        return self.added + self.changed + self.removed

    @property
    def waterfall(self) -> list[WaterfallLine]:
        remaining = self.selected + sum(exclusion.count for exclusion in self.exclusions)
        lines = [WaterfallLine(StepKind.ALL_CONTACTS, "All contacts", None, remaining)]
        for step, label, change in self._list_changes():
            remaining += change
            lines.append(WaterfallLine(step, label, change, remaining))
        return [*lines, WaterfallLine(StepKind.ROWS, "Rows in the file", None, self.rows)]

    def _list_changes(self) -> Iterator[tuple[StepKind, str, int]]:
        """Yield the step, the label and the change of each line between the waterfall's first and last."""
        for exclusion in self.exclusions:
            if exclusion.step is StepKind.INVALID_VALUES:
                if exclusion.count:
                    yield exclusion.step, exclusion.label, -exclusion.count
                continue
            with_valid_values = exclusion.count - exclusion.invalid
            yield exclusion.step, exclusion.label, -with_valid_values
            if exclusion.invalid:
                label = f"{exclusion.label}: unknown, because a value is invalid"
                yield StepKind.INVALID_VALUES, label, -exclusion.invalid
        if self.added is None:
            return
        if self.empty_keys:
            yield StepKind.EMPTY_KEY, "Empty key", -self.empty_keys
        if self.duplicate_keys:
            yield StepKind.DUPLICATE_KEY, "Same key", -self.duplicate_keys
        unchanged = self.selected - self.empty_keys - self.duplicate_keys - self.added - self.changed
        yield StepKind.UNCHANGED, "Unchanged since the last delivery", -unchanged
        yield StepKind.REMOVALS, "Removals", self.removed
