"""The lists of a tenant, one of each kind, according to ground truth. This module imports no application code."""

from collections.abc import Iterable, Mapping

from tests.support.oracle.crm import Record

Lists = Mapping[str, frozenset[object]]
"""The entries of each list, by its kind, which is also its name."""

COLUMNS = {
    "id": ("external_id",),
    "email": ("email",),
    "phone": ("phone",),
    "postal": ("street", "postal_code"),
    "name_postal": ("given_name", "family_name", "street", "postal_code"),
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


def cannot_be_checked(record: Record, kind: str) -> bool:
    """Return whether a record has a value of this kind that might be on a list, but cannot be read."""
    if kind == "name_postal":
        return bool(record.postal and not record.name)
    return kind in ("email", "phone") and record.cells[kind].is_invalid


def write_file(records: Iterable[Record], kind: str) -> tuple[list[list[str]], set[object]]:
    """Return the rows of a file that lists some records and one outsider, and the records' entries in it."""
    keys = COLUMNS[kind]
    usable = [each for each in records if all(each.get(key).meaning for key in keys)]
    rows = [list(keys), [_OUTSIDER[key] for key in keys], *([each.get(key).text for key in keys] for each in usable)]
    if kind == "email":  # The file has no second addresses.
        return rows, {each.cells["email"].meaning for each in usable}
    return rows, {entry for each in usable for entry in list_entries(each, kind)}
