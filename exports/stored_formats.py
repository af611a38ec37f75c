"""The versions of the JSON documents that the database stores, and the functions that upgrade old ones.

Each document records its version in the key `schema_version`. It is upgraded in memory whenever it is read, and stays
as it is in the database, because history is never rewritten (invariant I7).

For every change to a document, even a new option, raise its format's `version`. That keeps an older release from
misreading it. If the existing documents would no longer be valid or mean the same, also add a function to `upgrades`.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from pydantic import ValidationError

from exports.errors import NewerDataError

VERSION_KEY: Final = "schema_version"

Document = dict[str, Any]


@dataclass(slots=True)
class Format:
    """One kind of stored document. `upgrades[n]` turns version n - 1 into version n, where the two differ."""

    name: str
    version: int
    upgrades: Mapping[int, Callable[[Document], Document]] = field(default_factory=dict)

    def stamp(self, document: Mapping[str, Any]) -> Document:
        """Return a document of the current version in the form in which it is stored."""
        return {**document, VERSION_KEY: self.version}

    def upgrade(self, stored: Mapping[str, Any]) -> Document:
        """Return a stored document in the current version, without its version key. Raise NewerDataError if unknown."""
        document = dict(stored)
        version = document.pop(VERSION_KEY, 1)
        if version not in range(1, self.version + 1):
            raise NewerDataError(self.name)
        for new_version, upgrade in sorted(self.upgrades.items()):
            if version < new_version:
                document = upgrade(document)
        return document


def _expand_named_date_format(column: object) -> object:
    named_formats = ("yyyy-mm-dd", "yyyymmdd", "dd.mm.yyyy", "dd/mm/yyyy", "mm/dd/yyyy")
    if isinstance(column, Mapping) and column.get("format") in named_formats:
        return {**column, "format": "date", "value": column["format"]}
    return column


def _use_date_patterns(terms: Document) -> Document:
    if not isinstance(terms.get("columns"), list):
        return terms
    return terms | {"columns": [_expand_named_date_format(column) for column in terms["columns"]]}


def _mark_undecided_answer(record: Document) -> Document:
    if record.get("kind") == "document" and record.get("note") == "The partner cannot tell whether the file arrived.":
        return record | {"is_partner_answer": True}
    return record


CONTRACT: Final = Format("contract", version=5, upgrades={3: _use_date_patterns})
DRAFT: Final = Format("draft", version=5, upgrades={3: _use_date_patterns})
"""Some of a contract's terms, in the flat shape that forms use. The values may be invalid."""
SELECTION: Final = Format("selection", version=4)
EVIDENCE: Final = Format("delivery evidence", version=7, upgrades={4: _mark_undecided_answer})
"""Database functions also read some keys, through `exports_evidence()`. Those must keep their meaning."""
IMPORT_SETTINGS: Final = Format("import", version=7)


def has_unknown_option(error: ValidationError) -> bool:
    """Return whether a stored document failed validation because of a key or a choice that this release lacks."""
    return any(problem["type"] in {"extra_forbidden", "enum"} for problem in error.errors())
