"""The lists of a tenant, one of each kind, according to ground truth. This module imports no application code."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace

from tests.support.oracle.crm import Cell, Record
from tests.support.oracle.likeness import is_near, looks_alike
from tests.support.oracle.spelling import ADDRESS_KEYS, NAME_KEYS

Entries = dict[object, Record]
"""Maps each entry to a record that it was taken from."""

COLUMNS = {
    "id": ("external_id",),
    "email": ("email",),
    "phone": ("phone",),
    "postal": ADDRESS_KEYS,
    "name_postal": (*NAME_KEYS, *ADDRESS_KEYS),
}
"""The columns of a file with each kind of entry."""
_OUTSIDER = {
    "external_id": "nobody",
    "email": "nobody@example.net",
    "phone": "+49 30 7654321",
    "given_name": "No",
    "family_name": "Body",
    "street": "Nowhere 1",
    "postal_code": "99999",
}


@dataclass(frozen=True)
class List:
    """A list at one moment.

    Attributes:
        recipients: The records that were added from exports. They may also be recognized by name and phone number.
        lookalikes: The IDs of the records that the application also leaves out, within the bounds of `with_left_out`.
    """

    kind: str
    entries: Entries = field(default_factory=dict)
    recipients: tuple[Record, ...] = ()
    lookalikes: frozenset[str] = frozenset()

    def includes(self, record: Record) -> bool:
        """Return whether the record meets "is on list", which needs the same identifier."""
        return not list_entries(record, self.kind).isdisjoint(self.entries)

    def excludes(self, record: Record) -> bool:
        """Return whether the record fails "is not on list", for which a doubt is enough."""
        if self.includes(record) or _cannot_be_checked(record, self.kind) or record.id in self.lookalikes:
            return True
        listed = self.entries.values()
        if self.kind == "postal":
            return any(record.postal and each.postal and record.postal.may_be(each.postal) for each in listed)
        return self.kind == "name_postal" and any(is_near(record, _without_phone(each)) for each in listed)

    def with_left_out(self, records: Iterable[Record]) -> "List":
        """Check that the records that the application leaves out at least look like an entry, and note them."""
        lookalikes = [each for each in records if not self.excludes(each)]
        listed = [*map(_without_phone, self.entries.values()), *self.recipients]
        for record in lookalikes:
            is_excused = any(looks_alike(record, each) for each in listed)
            assert is_excused, f"I13: a list leaves out the stranger {record}"
        return replace(self, lookalikes=frozenset(each.id for each in lookalikes))


Lists = Mapping[str, List]
"""The lists by their kind, which is also their name."""


def _without_phone(record: Record) -> Record:
    return replace(record, cells={"phone": Cell()})


def list_entries(record: Record, kind: str) -> set[object]:
    """Return the entries that would put a record on a list. Placeholders count too."""
    entries: dict[str, set[object]] = {
        "id": {record.id},
        "email": {*record.emails, record.cells["email"].meaning},
        "phone": {record.cells["phone"].meaning},
        "postal": {record.postal},
        "name_postal": {record.name and record.postal and (record.name, record.postal)},
    }
    return entries[kind] - {None, ""}


def _cannot_be_checked(record: Record, kind: str) -> bool:
    """Return whether a record has a value of this kind that might be on a list, but cannot be read."""
    if kind == "name_postal":
        return bool(record.postal and not record.name)
    return kind in ("email", "phone") and record.cells[kind].is_invalid


def write_file(records: Iterable[Record], kind: str) -> tuple[list[list[str]], Entries]:
    """Return the rows of a file that lists some records and one outsider, and the records' entries in it."""
    keys = COLUMNS[kind]
    usable = [each for each in records if list_entries(each, kind) and not each.get(keys[0]).is_invalid]
    if kind == "email":  # The file has no second addresses.
        usable = [each for each in usable if each.cells["email"].meaning]
        entries: Entries = {each.cells["email"].meaning: each for each in usable}
    else:
        entries = {entry: each for each in usable for entry in list_entries(each, kind)}
    outsider = [_OUTSIDER.get(key, "") for key in keys]
    return [list(keys), outsider, *([each.get(key).text for key in keys] for each in usable)], entries
