"""Notices that a file lacks a column, so that its field would keep its old values.

If the field is an opt-out, people who opt out from then on would still be sent.
"""

from collections.abc import Mapping, Sequence
from itertools import chain

from exports.contacts.fields import get_fields
from exports.import_settings import ImportSettings
from exports.imports.feeds.headers import fold_name, fold_names
from exports.imports.feeds.matching import FeedMatch
from exports.imports.mapping.field_uses import FieldUse, describe_uses, group_field_uses
from exports.models import ContactField, Feed, ImportMode
from exports.models.import_fields import Risk, RiskKind


def check_missing_columns(match: FeedMatch, settings: ImportSettings) -> Risk | None:
    """Return a risk if an import with the resolved `settings` does not fill the fields that it is expected to."""
    record = match.record
    previous = _find_previous_feed(match)
    if previous is None:
        return None

    before = previous.settings
    ignored = fold_names(record.settings.columns)
    if not (record.needs_review or record.sync_id):  # The feed forgets a column that a reviewed mapping lacks.
        ignored.update(before.optional_columns)
    fields = get_fields(record.tenant_id)
    lost = fields.keys() - settings.columns.values()
    missing = [name for name, key in before.columns.items() if key in lost and fold_name(name) not in ignored]
    if record.sync_id and not record.needs_review and before.id_column != settings.id_column:
        missing.append(str(before.id_column))
    if not missing:
        return None

    frozen_keys = lost & {before.columns.get(name) for name in missing}
    uses = {key: of_field for key, of_field in group_field_uses(record.tenant_id).items() if key in frozen_keys}
    absent = [name for name in missing if name not in match.header]
    if previous != match.feed and not absent:
        summary = f"These columns are not mapped as in the feed “{previous}”: {', '.join(missing)}."
        advice = f"{describe_uses(list(chain(*uses.values())), 'them')} Choose that feed, or map the columns.".strip()
        return Risk(RiskKind.UNKNOWN_COLUMN, summary, f"Their fields would keep their old values. {advice}")
    summary = f"Columns of the previous import are missing: {', '.join(absent or missing)}."
    note = f"Their fields will keep their old values. {_advise_on_missing_columns(uses, fields)}"
    if match.is_new:
        note += f" If the file has the same source, choose the feed “{previous}”."
    return Risk(RiskKind.MISSING_COLUMNS, summary, note)


def _find_previous_feed(match: FeedMatch) -> Feed | None:
    """Return the feed whose fields this import is expected to fill, if there is one."""
    record = match.record
    if record.sync_id:
        return match.stored_feed
    full = {feed.last_full_at: feed for feed in (*match.others, match.feed) if feed.last_full_at and not feed.sync_id}
    if record.mode == ImportMode.FULL and full:
        return full[max(full)]
    if not record.needs_review:  # An unattended merge may update only some of the fields.
        return None
    return match.template or match.feed


def _advise_on_missing_columns(uses: Mapping[str, Sequence[FieldUse]], fields: Mapping[str, ContactField]) -> str:
    if not uses:
        return "Restore the columns, or change the mapping to ignore them."

    sentences = [describe_uses(uses[key], f"the field “{field.label}”") for key, field in fields.items() if key in uses]
    sentences.append("If its column was renamed, map the new column to that field. Otherwise, restore the column.")
    sentences.append("Do not ignore it, or changes such as opt-outs no longer arrive.")
    return " ".join(sentences)
