"""Undoes what spreadsheets, and exports that are made for them, do to IDs and codes."""

import re
from collections.abc import Iterable
from functools import cached_property
from typing import Final
from uuid import UUID

from exports.contacts.matching.identifiers import Hasher, get_hasher
from exports.models import Contact

ROUNDED_ID: Final = "a spreadsheet has rounded the ID, as in 8.1E+12; export the column as text"

_WRAPPED: Final = re.compile(r"""="(?P<formula>[^"]*)"|['`](?P<code>[+-]?\d[\d ()./-]*|\d[\dA-Z-]*)'?""")
_WRAPPERS: Final = ("'{}", "`{}", '="{}"')
_ESCAPED_SPACE: Final = re.compile(r"_x(000[9AD])_")
_ROUNDED: Final = re.compile(r"\d([.,]\d+)?E\+\d\d?")
_WHOLE_NUMBER: Final = re.compile(r"(\d+)(?:\.0)?", re.ASCII)
_SAMPLED_IDS: Final = 1_000


def may_be_wrapped(text: str) -> bool:
    """Return whether `unwrap()` could change any cell in `text`. This is fast enough for every changed row."""
    return "'" in text or '="' in text or "`" in text or "_x000" in text


def unwrap(cell: str) -> str:
    """Return a cell as a spreadsheet shows it.

    `'02134` and `="02134"` keep a spreadsheet from reading a code as a number. `_x000D_` is a workbook's escape for a
    carriage return, which some converters leave in their CSV. A name such as `'t Hooft` stays as it is.
    """
    if _ESCAPED_SPACE.search(cell):
        cell = _ESCAPED_SPACE.sub(lambda escape: chr(int(escape[1], 16)), cell).strip()
    match = _WRAPPED.fullmatch(cell.strip())
    return match["code"] or match["formula"] if match else cell


def unwrap_cells(cells: Iterable[str]) -> list[str]:
    return [unwrap(cell) if may_be_wrapped(cell) else cell for cell in cells]


def is_rounded(text: str) -> bool:
    """Return whether a spreadsheet has written a long code as `8.1E+12`, which loses its last digits."""
    return "E+" in text and _ROUNDED.fullmatch(text) is not None


class IdSpellings:
    """Finds a tenant's contacts by IDs that have lost or gained leading zeros, a `.0` or a wrapper."""

    def __init__(self, tenant_id: UUID) -> None:
        self._tenant_id = tenant_id

    def respell(self, external_ids: Iterable[str]) -> dict[str, str]:
        """Map each ID that no contact has, live or deleted, to the only other spelling of it that one has."""
        others = {each: spellings for each in external_ids if (spellings := self.list_others(each))}
        held = self.find_held(set(others).union(*others.values()))
        found = {each: spellings & held for each, spellings in others.items() if each not in held}
        return {each: spellings.pop() for each, spellings in found.items() if len(spellings) == 1}

    def list_others(self, external_id: str) -> set[str]:
        """Return the other spellings of an ID that this tenant's contacts could have."""
        spellings = {unwrap(external_id)}
        if number := _WHOLE_NUMBER.fullmatch(unwrap(external_id)):
            spellings |= {number[1].lstrip("0").zfill(width) for width in self._widths}
        spellings.update([wrapper.format(each) for wrapper in self._wrappers for each in spellings])
        return spellings - {external_id}

    def find_held(self, external_ids: Iterable[str]) -> set[str]:
        ids = {self._hasher.hash_id(each): each for each in external_ids}
        # The hashes are keyed by tenant.
        return {ids[each] for each in Contact.all_objects.filter(id_hash__in=ids).values_list("id_hash", flat=True)}

    @cached_property
    def _hasher(self) -> Hasher:
        return get_hasher(self._tenant_id)

    @cached_property
    def _widths(self) -> set[int]:
        """The lengths to which the tenant's IDs are padded with zeros, and 1 for an ID without padding."""
        prefixes = ["0", *(wrapper.partition("{")[0] + "0" for wrapper in self._wrappers)]
        return {1, *(len(unwrap(each)) for prefix in prefixes for each in self._sample(prefix))}

    @cached_property
    def _wrappers(self) -> list[str]:
        """The wrappers that stored IDs have. Version 1.0 imported them as part of the ID."""
        return [wrapper for wrapper in _WRAPPERS if self._sample(wrapper.partition("{")[0])]

    def _sample(self, prefix: str) -> list[str]:
        contacts = Contact.objects.filter(tenant_id=self._tenant_id, external_id__startswith=prefix)
        return list(map(str, contacts.values_list("external_id", flat=True)[:_SAMPLED_IDS]))
