"""A `LetterShop` that gets only changes, and the list that it keeps."""

import csv
from typing import Any

from exports.models import ExportJob
from tests.support.letter_shop import LetterShop
from tests.support.queries import reload

PEOPLE = {name: {"email": f"{name}@example.org"} for name in ("ann", "bob", "cy", "dee")}
DELTA_TERMS: dict[str, Any] = {
    "file_name": "changes-{key}.csv",
    "keep_days": 30,
    "only_changes": True,
    "key_column": "external_id",
    "max_removed_percent": 100,
    "check_size_change": False,
    "columns": ["external_id", {"header": "change", "format": "change", "value": "new/changed/gone"}],
}


def read_changes(shop: LetterShop, job: ExportJob) -> dict[str, str]:
    """Return the change marker of each row in an export's file, by the contact's ID."""
    lines = shop.read_files()[str(reload(job).expected_file_name)].decode().splitlines()
    return {row["external_id"]: row.get("change", "") for row in csv.DictReader(lines)}


def build_list(shop: LetterShop, *used: ExportJob) -> set[str]:
    """Return the IDs that the partner has, if it uses the files of these exports and no others."""
    changes: dict[str, str] = {}
    for job in used:
        changes |= read_changes(shop, job)
    return {external_id for external_id, change in changes.items() if change != "gone"}
