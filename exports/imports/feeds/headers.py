"""Compares a file's header with a feed's. Case, spacing and the order of the columns do not count."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import replace
from typing import NamedTuple

from exports.models import Feed


class Difference(NamedTuple):
    """How far a file is from a feed. The closest feed sorts first."""

    further_columns: int
    lacking_columns: int


def fold_name(name: str) -> str:
    return "".join(name.casefold().split())


def fold_names(names: Iterable[str]) -> set[str]:
    return set(map(fold_name, names))


def compare_header(feed: Feed, names: Collection[str]) -> Difference:
    """`names` are those of a file, folded."""
    known = fold_names(feed.header)
    return Difference(len(set(names) - known), len(known.difference(names)))


def respell(feed: Feed, header: Sequence[str]) -> None:
    """Give a feed's columns the spelling that they have in `header`, without saving it."""
    new_spellings = {fold_name(name): name for name in header if name not in feed.header}
    renamed = {}
    for name in feed.header:
        if name not in header and fold_name(name) in new_spellings:
            renamed[name] = new_spellings.pop(fold_name(name))
    if not renamed:
        return

    def spell(name: str) -> str:
        return renamed.get(name, name)

    settings = feed.settings
    feed.header = list(map(spell, feed.header))
    feed.open_questions = [replace(question, column=spell(question.column)) for question in feed.open_questions]
    feed.settings = settings.replace(
        id_column=settings.id_column and spell(settings.id_column),
        columns={spell(name): key for name, key in settings.columns.items()},
        column_order=list(map(spell, settings.column_order)),
    )
