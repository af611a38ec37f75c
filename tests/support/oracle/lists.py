"""The lists of a tenant, one of each kind, according to ground truth. This module imports no application code."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace

from tests.support.oracle.crm import Cell, Record
from tests.support.oracle.likeness import is_near, live_apart, looks_alike
from tests.support.oracle.spelling import ADDRESS_KEYS, NAME_KEYS

Entries = dict[object, Record]
"""Maps each entry to a record that it was taken from."""

MAX_FLATS = 5
"""An address without a flat leaves out a building with up to this many."""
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
        uploaded: The records that were added from files. Unlike the recipients of an export, they have near matches.
        lookalikes: The IDs of the records that the application also leaves out, within the bounds of `with_left_out`.
    """

    kind: str
    entries: Entries = field(default_factory=dict)
    uploaded: tuple[Record, ...] = ()
    lookalikes: frozenset[str] = frozenset()

    def includes(self, record: Record) -> bool:
        """Return whether the record meets "is on list", which needs the same identifier."""
        return not list_entries(record, self.kind).isdisjoint(self.entries)

    def excludes(self, record: Record) -> bool:
        """Return whether the record fails "is not on list", for which a doubt is enough."""
        return self.includes(record) or _cannot_be_checked(record, self.kind) or record.id in self.lookalikes

    def with_left_out(self, records: Collection[Record], passing: Collection[str]) -> List:
        """Check that a postal list leaves out the near records and no strangers, and note which it does."""
        lookalikes = set()
        for record in records:
            if record.id in passing:
                assert not self._must_leave_out(record, records), f"I11: a list lets the near match {record} pass"
            elif not self.excludes(record):
                assert self._may_leave_out(record), f"I13: a list leaves out the stranger {record}"
                lookalikes.add(record.id)
        return replace(self, lookalikes=frozenset(lookalikes))

    def _must_leave_out(self, record: Record, records: Collection[Record]) -> bool:
        listed = [_without_phone(entry) for entry in self.uploaded if not live_apart(record, entry)]
        if self.kind == "name_postal":
            return any(is_near(record, entry) for entry in listed)
        if not (address := record.postal):
            return False
        neighbours = (other.postal for other in records if other.postal and other.postal.number == address.number)
        if address.unit and len({other for other in neighbours if other.unit}) > MAX_FLATS:
            return False
        return any(entry.postal and address.may_be(entry.postal) for entry in listed)

    def _may_leave_out(self, record: Record) -> bool:
        listed = [_without_phone(entry) for entry in self.uploaded if not live_apart(record, entry)]
        if self.kind == "name_postal":
            # Two spellings of one name, such as with and without its accents, can differ here and yet be equal.
            listed += [_without_phone(entry) for entry in self.entries.values() if entry.postal == record.postal]
            return any(looks_alike(record, entry) for entry in listed)
        return any(_is_in_same_street(record, entry) for entry in listed)


Lists = Mapping[str, List]
"""The lists by their kind, which is also their name."""


def _without_phone(record: Record) -> Record:
    return replace(record, cells={"phone": Cell()})


def _is_in_same_street(one: Record, other: Record) -> bool:
    if not (one.postal and other.postal):
        return False
    return (one.postal.meant.street, one.postal.postal_code) == (other.postal.meant.street, other.postal.postal_code)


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
