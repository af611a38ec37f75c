"""Ready-made columns and file formats for common recipients. Each TOML file in this directory is one preset."""

import tomllib
from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Any

from exports.contracts.base import ContractPart
from exports.contracts.file_format import FileTerms
from exports.contracts.selection import Column
from exports.models import ContactField


class Preset(ContractPart):
    """A predefined file layout, such as Google Customer Match. A column names its field by role or type."""

    title: str
    source: str
    """The specification that the preset follows."""
    notes: str
    """What the user should know or check after applying the preset."""
    columns: tuple[Column, ...]
    file: FileTerms

    def get_terms(self, fields: Mapping[str, ContactField]) -> dict[str, Any]:
        """Return this preset's contract terms as JSON, with the keys of a tenant's `fields`.

        The result omits the filters, file name, time zone, compression, encryption and signing.
        """
        kept = {"file_name", "time_zone", "compression", "pgp_keys", "signed"}
        keys = {
            meaning: field.key
            for field in reversed(list(fields.values()))
            for meaning in (field.role, field.type)
            if meaning
        }
        columns = [each.model_dump(mode="json") | {"field": keys.get(each.field, each.field)} for each in self.columns]
        return {"columns": columns} | self.file.model_dump(mode="json", exclude=kept)


@cache
def load_presets() -> dict[str, Preset]:
    paths = sorted(Path(__file__).parent.glob("*.toml"))
    return {path.stem: Preset.model_validate(tomllib.loads(path.read_text(encoding="utf-8"))) for path in paths}
