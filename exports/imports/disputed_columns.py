"""Asks about a disputed column: one that some imports use for an opt-out or a tested field, and others do not.

Ignoring a current column loses opt-outs, and importing a stale copy undoes them. Only a person knows which of the two
a file has, so the question gives both answers, each with its condition. This is rule 3 of `earlier_mappings`.
"""

from collections.abc import Iterator, Sequence
from datetime import UTC
from typing import NamedTuple

from exports.contacts.fields import get_fields
from exports.import_settings import ImportSettings
from exports.imports.earlier_mappings import MappingHistory
from exports.imports.field_uses import FieldUse, describe_uses, group_field_uses
from exports.imports.reading.aliases import simplify
from exports.imports.repeats import find_repeated
from exports.models import ContactField, ContactImport, ImportSource
from exports.models.import_fields import Risk
from exports.queries.evidence_text import format_actor
from exports.support.dates import format_zoned


class _Dispute(NamedTuple):
    """Either this import or `other` fills the field `key` from `column`, but not both."""

    column: str
    key: str
    other: ContactImport


def check_disputed_columns(history: MappingHistory, settings: ImportSettings) -> list[Risk]:
    """Return a risk for each disputed column that the sender has not decided on. `settings` are the resolved ones."""
    record = history.record
    if record.sync_id:  # A sync inherits only what was chosen for it.
        return []
    if record.preview_digest:
        # The preview has saved the inherited mapping as this import's own. So its risks cannot be found again.
        return [risk for risk in record.risks if risk.frozen_field]

    # A script that names a column has decided on it. But the console's form submits every column, whether or not its
    # user has looked at it.
    named = set() if record.needs_review else set(map(simplify, record.settings.columns))
    columns = [name for name in history.header if simplify(name) not in named]
    disputes = list(_find_unused_columns(history, settings, columns))
    if not record.needs_review and not history.same_header:
        disputes += _find_stale_columns(history, settings, columns)
    if not disputes:
        return []

    fields = get_fields(record.tenant_id)
    uses = group_field_uses(record.tenant_id)
    risks = []
    for dispute in disputes:
        field = fields.get(dispute.key)
        if field and (field.opt_out_value or uses[field.key]):
            risks.append(_write_question(history, settings, dispute, field, uses[field.key]))
    return risks


def _find_unused_columns(
    history: MappingHistory, settings: ImportSettings, columns: Sequence[str]
) -> Iterator[_Dispute]:
    """Yield a dispute for each field that this import does not fill, although another has, from one of `columns`."""
    settled_keys = {*settings.columns.values(), *_find_accepted_keys(history, settings)}
    # The same header comes first, because that shows the reader that such files used to fill the field.
    for earlier in [*history.same_header, *history.imports]:
        for name in columns:
            key = earlier.settings.columns.get(name)
            if key and key not in settled_keys:
                settled_keys.add(key)
                yield _Dispute(name, key, earlier)


def _find_accepted_keys(history: MappingHistory, settings: ImportSettings) -> set[str]:
    """Return the fields that this sender's feed was allowed to leave unfilled, and has not filled since."""
    # Unknown columns, such as "Balance 3 Jan", may come and go without a new question.
    known_columns = settings.known_columns
    accepted: set[str] = set()
    for earlier in reversed(history.imports):
        if earlier.created_by == history.record.created_by and earlier.settings.known_columns == known_columns:
            accepted.update(risk.frozen_field for risk in earlier.risks)
            accepted.difference_update(earlier.settings.columns.values())
    return accepted


def _find_stale_columns(
    history: MappingHistory, settings: ImportSettings, columns: Sequence[str]
) -> Iterator[_Dispute]:
    """Yield a dispute for each of `columns` that this import uses, although a wider file has ignored it."""
    wider = [earlier for earlier in history.imports if earlier.header.issuperset(history.header)]
    for name in columns:
        key = settings.columns.get(name)
        ignoring = [earlier for earlier in wider if earlier.settings.columns.get(name) == ""]
        if key and ignoring:
            yield _Dispute(name, key, ignoring[0])


def _write_question(
    history: MappingHistory, settings: ImportSettings, dispute: _Dispute, field: ContactField, uses: Sequence[FieldUse]
) -> Risk:
    column = dispute.column
    own_key = settings.columns.get(column, "")
    if own_key == field.key:
        summary = f"“{field.label}” would be updated from a new kind of file."
        treatment = f"Its column “{column}” would be imported."
        contrast = "The column was ignored"
        if_current = "import anyway"
        if_stale = "change the mapping of that column to “No field”"
    else:
        summary = f"“{field.label}” would not be updated from this file."
        treatment = f"Its column “{column}” would {'go to another field' if own_key else 'be ignored'}."
        contrast = "The column did update the field"
        if_current = f"change the mapping of that column to “{field.label}”"
        if_stale = "import anyway"

    paragraphs = (
        f"{treatment} {describe_uses(uses, f'“{field.label}”')}".strip(),
        _say_where_choice_comes_from(history, column, own_key),
        f"{contrast} in {_name_import(history, dispute.other)}.",
        f"If this file has the current values, {if_current}. Otherwise, changes such as opt-outs do not arrive.",
        f"If another source keeps the field current, {if_stale}. Otherwise, stale values can undo opt-outs.",
        "If you do not know, ask whoever sends this file. Later files with the same columns inherit the mapping.",
    )
    return Risk(summary, "\n".join(filter(None, paragraphs)), frozen_field=field.key)


def _say_where_choice_comes_from(history: MappingHistory, column: str, key: str) -> str:
    """Return an empty string if the choice is not inherited: a user has made it, or it follows the column's name."""
    is_upload = history.record.source == ImportSource.CONSOLE
    origin = (is_upload and find_repeated(history)) or history.closest
    if origin is None or origin.settings.columns.get(column, "") != key:
        return ""
    return f"This mapping comes from {_name_import(history, origin)}."


def _name_import(history: MappingHistory, earlier: ContactImport) -> str:
    """Return a phrase such as "the upload “a.csv” by ann on 2 Jan 2027 09:00 UTC, which had other columns"."""
    kind = "upload" if earlier.source == ImportSource.CONSOLE else "import"
    name = f"the {kind} “{earlier.name}”" if earlier.name else str(earlier)
    sender = "the command line" if earlier.source == ImportSource.COMMAND else format_actor(earlier.created_by)
    columns = "the same columns as this file" if earlier in history.same_header else "other columns"
    return f"{name} by {sender} on {format_zoned(earlier.created_at.astimezone(UTC))}, which had {columns}"
