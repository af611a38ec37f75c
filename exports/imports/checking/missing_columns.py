"""Notices that a file lacks a column, so that its field would keep its old values.

If the field is an opt-out, people who opt out from then on would still be sent.
"""

from collections.abc import Mapping, Sequence
from itertools import chain

from exports.contacts.fields import get_fields
from exports.import_settings import ImportSettings
from exports.imports.earlier_mappings import MappingHistory
from exports.imports.mapping.field_uses import FieldUse, describe_uses, group_field_uses
from exports.models import ContactField, ContactImport, ImportMode
from exports.models.import_fields import Risk


def check_missing_columns(history: MappingHistory, settings: ImportSettings) -> Risk | None:
    """Return a risk if an import with the resolved `settings` lacks columns that it is expected to have."""
    record = history.record
    previous = _find_previous_import(history)
    if previous is None:
        return None

    before = previous.settings
    ignored = record.settings.columns
    fields = get_fields(record.tenant_id)
    lost = fields.keys() - settings.columns.values()
    missing = [name for name, key in before.columns.items() if key in lost and name not in ignored]
    if record.sync_id and not record.needs_review and before.id_column != settings.id_column:
        missing.append(str(before.id_column))
    if not missing:
        return None

    frozen_keys = lost & {before.columns.get(name) for name in missing}
    uses = {key: of_field for key, of_field in group_field_uses(record.tenant_id).items() if key in frozen_keys}
    if not record.sync_id and set(missing) <= set(history.header):
        summary = f"These columns are no longer mapped as in the previous full import: {', '.join(missing)}."
        repair = (
            "Upload this file in the console, with the same mode. "
            "Unless another source fills these fields, choose “Change mapping” there, and map the columns again."
        )
        advice = f"{describe_uses(list(chain(*uses.values())), 'them')} {repair}".strip()
        return Risk(summary, f"Their fields would keep their old values. {advice}")
    summary = f"Columns of the previous import are missing: {', '.join(missing)}."
    return Risk(summary, f"Their fields will keep their old values. {_advise_on_missing_columns(uses, fields)}")


def _find_previous_import(history: MappingHistory) -> ContactImport | None:
    """Return the import whose fields this one is expected to fill, if there is one."""
    record = history.record
    if record.sync_id:
        return next(iter(history.imports), None)
    if record.mode == ImportMode.FULL and history.last_full_import:
        return history.last_full_import
    if not record.needs_review:  # An unattended merge may update only some of the fields.
        return None
    # For a new header, `closest` prefers an import that misses nothing, which would hide a renamed column.
    return history.closest if history.same_header else history.find_largest_overlap()


def _advise_on_missing_columns(uses: Mapping[str, Sequence[FieldUse]], fields: Mapping[str, ContactField]) -> str:
    if not uses:
        return "Restore the columns, or change the mapping to ignore them."

    sentences = [describe_uses(uses[key], f"the field “{field.label}”") for key, field in fields.items() if key in uses]
    sentences.append("If its column was renamed, map the new column to that field. Otherwise, restore the column.")
    sentences.append("Do not ignore it, or changes such as opt-outs no longer arrive.")
    return " ".join(sentences)
