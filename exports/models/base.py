"""Base classes, fields and database functions shared by the models."""

from typing import Any, NoReturn

from django.db import models
from django.db.models import Func

from exports.errors import DirectWriteError
from exports.stored_formats import VERSION_KEY, Format


class ClockTimestamp(Func):
    """PostgreSQL's `clock_timestamp()`. Unlike `now()`, it advances during a transaction."""

    function = "clock_timestamp"
    arity = 0
    output_field = models.DateTimeField()


class EvidenceJSON(Func):
    """A database function that parses an evidence event's `detail` as JSON. Invalid JSON becomes an empty object."""

    function = "exports_evidence"
    arity = 1
    output_field = models.JSONField()


class VersionedJSONField(models.JSONField):
    """A JSON object that is saved with its format's version, and upgraded when it is loaded.

    Loading a row of a newer release raises NewerDataError. Keys cannot be queried, because the rows of different
    versions may have different keys.
    """

    def __init__(self, stored_format: Format, **options: Any) -> None:
        self.stored_format = stored_format
        super().__init__(**options)

    def clone(self) -> Any:
        """Give migrations a plain `JSONField`, so that later upgrade functions do not change what they do."""
        _, _, args, options = self.deconstruct()
        return models.JSONField(*args, **options)

    def from_db_value(self, value: Any, expression: Any, connection: Any) -> Any:
        stored = super().from_db_value(value, expression, connection)
        if stored is None:
            return None
        return self.stored_format.upgrade(stored)

    def get_db_prep_save(self, value: Any, connection: Any) -> Any:
        if isinstance(value, dict):
            value = self.stored_format.stamp(value)
        return super().get_db_prep_save(value, connection)

    def value_to_string(self, obj: models.Model) -> Any:
        """Give `dumpdata` the document with its version, so that a later release can upgrade it."""
        return self.stored_format.stamp(getattr(obj, self.attname))

    def to_python(self, value: Any) -> Any:
        """Upgrade a document from `loaddata`. Model validation passes a current one, which has no version key."""
        if isinstance(value, dict) and VERSION_KEY in value:
            return self.stored_format.upgrade(value)
        return value

    def get_transform(self, name: str) -> Any:  # noqa: ARG002
        """Refuse lookups of keys, such as `terms__host`."""
        return None


class StatementOwned(models.Model):
    """Base class for models that must not be written through the ORM (invariants I1, I2).

    Only the application's dedicated SQL statements may write to these models' tables. The write rules are
    enforced by database privileges and triggers (invariants I7, I10). This class just makes an accidental
    `save()` fail with a clear error.
    """

    class Meta:
        abstract = True

    def save(self, *_: Any, **__: Any) -> NoReturn:
        """Raise DirectWriteError, because only dedicated SQL statements may write to this table."""
        raise DirectWriteError

    def delete(self, *_: Any, **__: Any) -> NoReturn:
        """Raise DirectWriteError, because only dedicated SQL statements may write to this table."""
        raise DirectWriteError


def unconstrained_foreign_key(to: str, **options: Any) -> Any:
    """Return a `ForeignKey` that has no database constraint or index, and exists only to allow ORM joins.

    If a constraint or index is needed, it is defined separately in SQL.
    """
    return models.ForeignKey(
        to, on_delete=models.DO_NOTHING, db_constraint=False, db_index=False, related_name="+", **options
    )
