"""Keyset pagination. Rows are never counted, and later pages are as fast to load as the first.

Each page is requested with a signed cursor. The cursor identifies the row just before or just after
that page, so concurrent inserts cannot cause rows to be repeated or skipped.
"""

from dataclasses import dataclass
from operator import attrgetter
from typing import Any

from django.core import signing
from django.core.exceptions import ValidationError
from django.db.models import Field, Model, Q, QuerySet


class InvalidCursorError(ValueError):
    """The cursor is malformed or was issued for another list."""


@dataclass(frozen=True, slots=True)
class Page[RowT]:
    rows: list[RowT]
    next_cursor: str | None
    previous_cursor: str | None


@dataclass(frozen=True, slots=True)
class _Position:
    backwards: bool
    values: tuple[object, ...]


@dataclass(frozen=True, slots=True)
class Keyset:
    """An ordering for keyset pagination.

    The ordering has one or two columns, sorted in the same direction. The last column must be unique.
    The first of two may be null, which sorts after every value, as in PostgreSQL.

    If an index sorts rows only within groups (for example, by status), set `partitions` to one condition
    per group. Each row must match exactly one condition. The groups are queried separately, and the
    results are merged.
    """

    columns: tuple[str, ...]
    descending: bool = True
    partitions: tuple[Q, ...] = ()

    def ordering(self, *, backwards: bool = False) -> tuple[str, ...]:
        """Return the arguments for `order_by()`. The previous page is read `backwards`."""
        if self._descends(backwards=backwards):
            return tuple(f"-{name}" for name in self.columns)
        return self.columns

    def _descends(self, *, backwards: bool) -> bool:
        if backwards:
            return not self.descending
        return self.descending

    def page[ModelT: Model](self, rows: QuerySet[ModelT], size: int, cursor: str | None = None) -> Page[ModelT]:
        """Return a `Page` of up to `size` rows, starting from `cursor`.

        Raise InvalidCursorError if the cursor is invalid.
        """
        # One extra row shows whether there is another page.
        limit = size + 1
        if not cursor:
            found = self._fetch(rows, limit, backwards=False)
            return self._page(found[:size], has_next=len(found) > size, has_previous=False)

        position = _parse_cursor(rows.model, self.columns, cursor)
        remaining = rows.filter(self._build_condition(rows.model, position))
        found = self._fetch(remaining, limit, backwards=position.backwards)
        has_more = len(found) > size
        kept = found[:size]
        if position.backwards:
            return self._page(kept[::-1], has_next=True, has_previous=has_more)
        return self._page(kept, has_next=has_more, has_previous=True)

    def _fetch[ModelT: Model](self, rows: QuerySet[ModelT], limit: int, *, backwards: bool) -> list[ModelT]:
        ordered = rows.order_by(*self.ordering(backwards=backwards))
        if not self.partitions:
            return list(ordered[:limit])

        found: list[ModelT] = []
        for partition in self.partitions:
            found.extend(ordered.filter(partition)[:limit])
        found.sort(key=attrgetter(*self.columns), reverse=self._descends(backwards=backwards))
        return found[:limit]

    def _page[ModelT: Model](self, rows: list[ModelT], *, has_next: bool, has_previous: bool) -> Page[ModelT]:
        next_cursor = None
        if rows and has_next:
            next_cursor = self._cursor(rows[-1], backwards=False)
        previous_cursor = None
        if rows and has_previous:
            previous_cursor = self._cursor(rows[0], backwards=True)
        return Page(rows, next_cursor, previous_cursor)

    def _build_condition(self, model: type[Model], position: _Position) -> Q:
        """Return a filter condition that matches the rows after a cursor position.

        It includes a range on the first column, so that PostgreSQL can use an index scan.
        """
        if self._descends(backwards=position.backwards):
            past, at_or_past = "lt", "lte"
        else:
            past, at_or_past = "gt", "gte"

        first = self.columns[0]
        is_null = Q((f"{first}__isnull", True))
        if position.values[0] is None:
            among_nulls = is_null & Q((f"{self.columns[1]}__{past}", position.values[1]))
            return among_nulls if past == "gt" else among_nulls | ~is_null

        # For two columns, `(a, b) > (x, y)` is the same as `a >= x AND (a > x OR b > y)`.
        is_past = Q()
        for column, value in zip(self.columns, position.values, strict=True):
            is_past |= Q((f"{column}__{past}", value))
        among_values = Q((f"{first}__{at_or_past}", position.values[0])) & is_past
        return among_values | is_null if past == "gt" and _field(model, first).null else among_values

    def _cursor(self, row: Model, *, backwards: bool) -> str:
        fields = [_field(type(row), name) for name in self.columns]
        values = [None if field.value_from_object(row) is None else field.value_to_string(row) for field in fields]
        return signing.dumps([int(backwards), *values], salt=_salt(type(row), self.columns), compress=False)


def _salt(model: type[Model], columns: tuple[str, ...]) -> str:
    return f"exports.cursor.{model.__name__}.{'.'.join(columns)}"


def _field(model: type[Model], name: str) -> Field[Any, Any]:
    field = model._meta.get_field(name)  # noqa: SLF001 - documented by Django
    assert isinstance(field, Field), f"{name} is not a column"  # noqa: S101 - a keyset names columns
    return field


def _parse_cursor(model: type[Model], columns: tuple[str, ...], cursor: str) -> _Position:
    try:
        backwards, *texts = signing.loads(cursor, salt=_salt(model, columns))
        values = tuple(_field(model, name).to_python(text) for name, text in zip(columns, texts, strict=True))
    except (signing.BadSignature, ValidationError, ValueError, TypeError) as error:
        raise InvalidCursorError("The cursor is invalid. Start again from the first page.") from error
    return _Position(bool(backwards), values)
