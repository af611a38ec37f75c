"""The model fields that load an import's JSON columns as objects, and the types of its saved report."""

from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Final, Literal

from django.db import models
from pydantic import TypeAdapter

from exports.import_settings import AUTOMATIC, ImportSettings
from exports.models.base import VersionedJSONField
from exports.stored_formats import IMPORT_SETTINGS

Effect = Literal["changed", "emptied", "invalid"]
ProblemKind = Literal["skipped", "unreadable", "remark"]


class RiskKind(StrEnum):
    QUESTION = "question"
    """The import needs an answer instead of a confirmation."""
    SHARED_FIELD = "shared_field"
    UNKNOWN_COLUMN = "unknown_column"
    UNKNOWN_FORMAT = "unknown_format"
    GUESSED_COLUMN = "guessed_column"
    MISSING_COLUMNS = "missing_columns"
    CHANGED_MAPPING = "changed_mapping"
    OTHER_PEOPLE = "other_people"
    CHANGED_VALUES = "changed_values"
    ADDITIONS = "additions"
    DELETIONS = "deletions"
    OLD_DATA = "old_data"
    LOST_ROWS = "lost_rows"
    UNUSABLE_VALUES = "unusable_values"
    OUTDATED_PREVIEW = "outdated_preview"
    UNRECORDED = "unrecorded"
    """The import is from a release that stored no kind."""


_ABOUT_FEED: Final = (
    RiskKind.SHARED_FIELD,
    RiskKind.UNKNOWN_COLUMN,
    RiskKind.UNKNOWN_FORMAT,
    RiskKind.GUESSED_COLUMN,
    RiskKind.MISSING_COLUMNS,
    RiskKind.CHANGED_MAPPING,
)


@dataclass(frozen=True, slots=True)
class Risk:
    """A reason for a user to confirm an import.

    Attributes:
        note: What explains the `summary`. The import's page shows each of its lines as a paragraph.
        field: With `effect`, it names the count that the risk refers to, if any.
        question: A `Question`, if the import needs an answer instead of a confirmation.
        column: The column that the question is about, if any.
        choices: The likely answers to it.
        lost_rows: Digests of the rows that cannot be used, if that is the risk.
    """

    kind: RiskKind
    summary: str
    note: str = ""
    field: str = ""
    effect: Effect | Literal[""] = ""
    question: str = ""
    column: str = ""
    choices: tuple[str, ...] = ()
    lost_rows: tuple[int, ...] = ()

    def __str__(self) -> str:
        return " ".join([self.summary, *self.note.splitlines()]).strip()

    @property
    def is_about_feed(self) -> bool:
        """Whether the file might not have this risk in another feed."""
        return self.kind in _ABOUT_FEED

    @property
    def code(self) -> str:
        """What a script names the question by, such as `hidden_rows` or `opt_out:DNC`."""
        return f"{self.question}:{self.column}" if self.column else self.question


@dataclass(frozen=True, slots=True)
class ColumnSummary:
    """What an import does to the field with the key `field`."""

    headers: list[str]
    field: str
    changed: int
    emptied: int
    invalid: int
    invalid_lines: list[int]

    @property
    def counts(self) -> dict[Effect, int]:
        return {"changed": self.changed, "emptied": self.emptied, "invalid": self.invalid}


@dataclass(frozen=True, slots=True)
class RowProblem:
    """Why a row was left out, or a remark on a row that was imported.

    Attributes:
        lacks_country: Whether the cause is a phone number that a default country could make valid.
    """

    line: int
    kind: ProblemKind
    message: str
    lacks_country: bool = False


class ImportSettingsField(VersionedJSONField):
    """Holds `ImportSettings`. Only those that differ from their defaults are stored."""

    if TYPE_CHECKING:

        def __get__(self, instance: Any, owner: Any) -> ImportSettings: ...  # type: ignore[override]
        def __set__(self, instance: Any, value: ImportSettings) -> None: ...  # type: ignore[override]

    def __init__(self, **options: Any) -> None:
        super().__init__(IMPORT_SETTINGS, **options)

    def get_default(self) -> ImportSettings:
        return AUTOMATIC

    def from_db_value(self, value: Any, expression: Any, connection: Any) -> ImportSettings | None:
        document = super().from_db_value(value, expression, connection)
        if document is None:  # an outer join found no import
            return None
        return ImportSettings.model_validate(document)

    def get_db_prep_save(self, value: Any, connection: Any) -> Any:
        if isinstance(value, ImportSettings):
            value = value.as_json()
        return super().get_db_prep_save(value, connection)

    def value_to_string(self, obj: models.Model) -> Any:
        return self.stored_format.stamp(getattr(obj, self.attname).as_json())

    def to_python(self, value: Any) -> Any:
        if isinstance(value, dict):
            return ImportSettings.model_validate(super().to_python(value))
        return value


class DataclassListField[Item](models.JSONField):
    """Holds a list of dataclass objects as a JSON array. Loading ignores the keys that a later release adds."""

    if TYPE_CHECKING:

        def __get__(self, instance: Any, owner: Any) -> list[Item]: ...  # type: ignore[override]
        def __set__(self, instance: Any, value: list[Item]) -> None: ...  # type: ignore[override]

    def __init__(self, item_type: type[Item], **options: Any) -> None:
        self._adapter = TypeAdapter(item_type)
        super().__init__(**options)

    def clone(self) -> Any:
        """Give migrations a plain `JSONField`, so that they do not depend on the dataclass."""
        _, _, args, options = self.deconstruct()
        return models.JSONField(*args, **options)

    def from_db_value(self, value: Any, expression: Any, connection: Any) -> list[Item] | None:
        items = super().from_db_value(value, expression, connection)
        if items is None:  # an outer join found no row
            return None
        return self._load(items)

    def get_db_prep_save(self, value: Any, connection: Any) -> Any:
        if isinstance(value, list):
            value = self._dump(value)
        return super().get_db_prep_save(value, connection)

    def value_to_string(self, obj: models.Model) -> Any:
        return self._dump(self.value_from_object(obj))

    def to_python(self, value: Any) -> Any:
        if isinstance(value, list):
            return self._load(value)
        return value

    def _load(self, items: list[Any]) -> list[Item]:
        return [self._adapter.validate_python(item) for item in items]

    def _dump(self, items: list[Item]) -> list[Any]:
        return [self._adapter.dump_python(item, mode="json") for item in items]
