"""The versions of the JSON documents that the database stores, and the functions that upgrade old ones.

Each document records its version in the key `schema_version`. It is upgraded in memory whenever it is read, and stays
as it is in the database, because history is never rewritten (invariant I7).

To change a document's shape or meaning, append a function to its format's `upgrades`. If the change only adds an
option, append one that sets the default: the new version number keeps an older release from misreading the option.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, Final

from pydantic import ValidationError

from exports.errors import NewerDataError

VERSION_KEY: Final = "schema_version"
DATE_FORMATS_OF_1_2: Final = ("yyyy-mm-dd", "yyyymmdd", "dd.mm.yyyy", "dd/mm/yyyy", "mm/dd/yyyy")

Document = dict[str, Any]


@dataclass(slots=True)
class Format:
    """One kind of stored document. The first of `upgrades` turns version 1 into version 2, and so on."""

    name: str
    upgrades: tuple[Callable[[Document], Document], ...] = ()

    @property
    def version(self) -> int:
        return len(self.upgrades) + 1

    def stamp(self, document: Mapping[str, Any]) -> Document:
        """Return a document of the current version in the form in which it is stored."""
        return {**document, VERSION_KEY: self.version}

    def upgrade(self, stored: Mapping[str, Any]) -> Document:
        """Return a stored document in the current version, without its version key. Raise NewerDataError if unknown."""
        document = dict(stored)
        version = document.pop(VERSION_KEY, 1)
        if version not in range(1, self.version + 1):
            raise NewerDataError(self.name)
        for upgrade in self.upgrades[int(version) - 1 :]:
            document = upgrade(document)
        return document


def _add_choices(document: Document) -> Document:
    """Upgrade to a version that has more choices, such as comparisons, and changes the meaning of none."""
    return document


def _add_stated_name(document: Document) -> Document:
    """In version 3, a partner's statement may give the name of its file."""
    return document


def _add_not_contains(document: Document) -> Document:
    """In version 3, a selection may use the comparison "does not contain"."""
    return document


def _add_needs_mode(document: Document) -> Document:
    """In version 2, an upload may leave its mode open."""
    return document


def upgrade_date_format(column: object) -> object:
    """Return a column, which may be invalid, with a pattern in place of one of the date formats of release 1.2."""
    if isinstance(column, Mapping) and column.get("format") in DATE_FORMATS_OF_1_2:
        return {**column, "format": "date", "value": column["format"]}
    return column


def _use_date_patterns(terms: Document) -> Document:
    """Version 3 also adds ASCII, national phone numbers, "does not contain", and {export} in file names."""
    if not isinstance(terms.get("columns"), list):
        return terms
    return terms | {"columns": [upgrade_date_format(column) for column in terms["columns"]]}


CONTRACT: Final = Format("contract", (_add_choices, _use_date_patterns))
DRAFT: Final = Format("draft", (_add_choices, _use_date_patterns))
"""Some of a contract's terms, in the flat shape that forms use. The values may be invalid."""
SELECTION: Final = Format("selection", (_add_choices, _add_not_contains))
EVIDENCE: Final = Format("delivery evidence", (_add_choices, _add_stated_name))
"""Database functions also read some keys, through `exports_evidence()`. Those must keep their meaning."""
IMPORT_SETTINGS: Final = Format("import", (_add_needs_mode,))


def has_unknown_option(error: ValidationError) -> bool:
    """Return whether a stored document failed validation because of a key or a choice that this release lacks."""
    return any(problem["type"] in {"extra_forbidden", "enum"} for problem in error.errors())
