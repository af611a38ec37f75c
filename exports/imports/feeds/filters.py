"""Reads, inherits and compares the filters by which a list or objections take only some rows of a file."""

from collections.abc import Iterable

from exports.import_settings import RowFilter
from exports.imports.feeds.headers import fold_name, fold_names
from exports.models import ContactImport, Feed, ImportSource


def read_filter(pairs: Iterable[tuple[str, str]]) -> RowFilter:
    """Return the filter for pairs of a column and a value, or raise ValueError with a message for their user."""
    cleaned = [(" ".join(column.split()), " ".join(value.split())) for column, value in pairs]
    is_text = all(text and text.isprintable() for pair in cleaned for text in pair)
    if not is_text or len(fold_names(column for column, _ in cleaned)) != 1:
        raise ValueError("Name one column and at least one of its values, in printable text.")
    return RowFilter(column=cleaned[0][0], values=[value for _, value in cleaned])


def choose_filter(record: ContactImport, feed: Feed) -> RowFilter | None:
    """Return the filter of an import: its own, or else that of its feed."""
    given, known = record.settings.only, feed.settings.only
    if given is None:
        # Such a call has its feed only by its columns, and all of its rows may be refusals.
        names_no_feed = record.source in {ImportSource.API, ImportSource.COMMAND} and not record.settings.feed_name
        return None if names_no_feed else known
    # A script repeats its filter every night, which must not undo the answers that have added to it.
    if known and not record.needs_review and _fold(given.column, given.all_values) == _fold(known.column, known.values):
        return known
    return given


def includes(wider: RowFilter, narrower: RowFilter) -> bool:
    """Return whether one filter takes each row that another takes. Both must have a column."""
    return _fold(wider.column, wider.all_values) >= _fold(narrower.column, narrower.all_values)


def _fold(column: str, values: Iterable[str]) -> set[tuple[str, str]]:
    return {(fold_name(column), fold_name(value)) for value in values}
