"""Asks about a disputed column: one that some imports use for an opt-out or a tested field, and others do not.

Ignoring a current column loses opt-outs, and importing a stale copy undoes them. Only a person knows which of the two
a file has, so the question gives both answers, each with its condition. This is rule 3 of `earlier_mappings`.
"""

from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC
from typing import Final, NamedTuple

from exports.choices import FieldType
from exports.contacts.fields import get_fields
from exports.import_settings import ImportSettings
from exports.imports.earlier_mappings import MappingHistory
from exports.imports.mapping.field_uses import FieldUse, describe_uses, group_field_uses, may_hold_opt_outs
from exports.imports.mapping.opt_out_labels import suggest_opt_out_value, suggest_postal_opt_out
from exports.imports.reading.aliases import simplify
from exports.imports.repeats import find_repeated
from exports.models import ContactField, ContactImport, ImportSource
from exports.models.import_fields import Risk
from exports.queries.evidence_text import format_actor
from exports.support.dates import format_zoned


class _Question(NamedTuple):
    """The templates of a risk. `advice` has a line for each answer."""

    summary: str
    own_use: str
    other_use: str
    advice: str


_NOT_UPDATED: Final = "{field} would not be updated from this file."
_IGNORED: Final = "Its column {column} would be ignored."
_USED_BEFORE: Final = _Question(
    summary=_NOT_UPDATED,
    own_use=_IGNORED,
    other_use="But files with these columns used to update the field, last in {other}.",
    advice=(
        "If this file has the current values, change the mapping of that column back to {field}. "
        "While it is ignored, new opt-outs and other changes in it are lost.\n"
        "Import anyway only if the column is a stale copy, and another source keeps the field current."
    ),
)
_USED_ELSEWHERE: Final = _Question(
    summary=_NOT_UPDATED,
    own_use=_IGNORED,
    other_use="No recent file with these columns has updated the field. Another kind of file updated it: {other}.",
    advice=(
        "If those other files still come, and keep {field} current, import anyway. The field then stays as it is.\n"
        "Change the mapping only if this file has the current values, which would otherwise be lost. "
        "Mapping a stale copy to {field} undoes newer changes, such as opt-outs."
    ),
)
_IGNORED_ELSEWHERE: Final = _Question(
    summary="{field} would be updated from a new kind of file.",
    own_use="Its column {column} would be imported.",
    other_use="But a wider file's column of that name was ignored, in {other}.",
    advice=(
        "If this file has the same stale copy, change the mapping of that column to “No field”. "
        "Importing a stale copy undoes newer changes, such as opt-outs.\n"
        "Import anyway only if this file has the current values, which would otherwise be lost."
    ),
)
_REDIRECTED: Final = _Question(
    summary=_NOT_UPDATED,
    own_use="Its column {column} would go to {own_field}.",
    other_use="A column of that name went to {field} in {other}.",
    advice=(
        "If this file's column belongs in {own_field}, import anyway.\n"
        "If it belongs in {field} and has the current values, change the mapping, or its changes are lost."
    ),
)

_RENAMED: Final = _Question(
    summary=_NOT_UPDATED,
    own_use="Its new column {column} reads like an opt-out, but would not go to that field.",
    other_use="The column that updated the field in {other} is missing.",
    advice=(
        "If the column was renamed, change its mapping to {field}, provided that yes and no mean the same in both. "
        "Otherwise, its opt-outs are lost.\n"
        "Import anyway only if it means something else."
    ),
)


class _Dispute(NamedTuple):
    """Either this import or `other` fills the field `key` from `column`, or from its former name, but not both."""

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
        disputes += _find_columns_ignored_elsewhere(history, settings, columns)
    if not record.needs_review:  # An upload is told of any missing column.
        disputes += _find_renamed_columns(history, settings, columns)
    if not disputes:
        return []

    fields = get_fields(record.tenant_id)
    uses = group_field_uses(record.tenant_id)
    risks = []
    for dispute in disputes:
        field = fields.get(dispute.key)
        if field and may_hold_opt_outs(field, uses[field.key]):
            risks.append(_write_question(history, settings, dispute, fields, uses[field.key]))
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


def _find_columns_ignored_elsewhere(
    history: MappingHistory, settings: ImportSettings, columns: Sequence[str]
) -> Iterator[_Dispute]:
    """Yield a dispute for each of `columns` that this import uses, although a wider file has ignored it."""
    wider = [earlier for earlier in history.imports if earlier.header.issuperset(history.header)]
    for name in columns:
        key = settings.columns.get(name)
        ignoring = [earlier for earlier in wider if earlier.settings.columns.get(name) == ""]
        if key and ignoring:
            yield _Dispute(name, key, ignoring[0])


def _find_renamed_columns(
    history: MappingHistory, settings: ImportSettings, columns: Sequence[str]
) -> Iterator[_Dispute]:
    """Yield a dispute for each missing yes/no column, if an unknown one of `columns` reads like an opt-out."""
    unknown = [
        name for name in columns if name not in settings.columns or settings.columns[name] in settings.field_types
    ]
    opt_outs = [name for name in unknown if suggest_opt_out_value(name) or suggest_postal_opt_out(name)]
    if not opt_outs:
        return
    fields = get_fields(history.record.tenant_id)
    filled_keys = set(settings.columns.values())
    last_fillings: dict[str, ContactImport] = {}
    for earlier in history.imports:
        for key in earlier.settings.columns.values():
            if key in fields and fields[key].type == FieldType.BOOLEAN and key not in filled_keys:
                last_fillings.setdefault(key, earlier)

    for key, filling in last_fillings.items():
        if renamed := next((name for name in opt_outs if not _is_separate(history, name, key, filling)), None):
            yield _Dispute(renamed, key, filling)


def _is_separate(history: MappingHistory, column: str, key: str, filling: ContactImport) -> bool:
    """Return whether a column is known not to replace the one from which `filling` filled the field `key`."""
    for earlier in history.imports:
        if column not in earlier.header:
            continue
        is_accepted = any(risk.frozen_field == key for risk in earlier.risks)
        if is_accepted or earlier.created_at <= filling.created_at:  # The field was still filled after it first came.
            return True
    return False


def _write_question(
    history: MappingHistory,
    settings: ImportSettings,
    dispute: _Dispute,
    fields: Mapping[str, ContactField],
    uses: Sequence[FieldUse],
) -> Risk:
    own_key = settings.columns.get(dispute.column)
    question = _choose_question(history, dispute, own_key)
    origin = _find_origin(history, settings, dispute.column)
    label = f"“{fields[dispute.key].label}”"
    names = {
        "field": label,
        "column": f"“{dispute.column}”",
        "own_field": f"“{fields[own_key].label}”" if own_key else "",
        "other": _name_import(dispute.other),
    }
    inheritance = f"That mapping comes from {_name_import(origin)}." if origin else ""
    paragraphs = (
        f"It was sent by {_name_sender(history.record)}. {describe_uses(uses, label)}",
        f"{question.own_use.format_map(names)} {inheritance}",
        question.other_use.format_map(names),
        question.advice.format_map(names),
        "Later files with the same columns inherit the mapping.",
    )
    note = "\n".join(paragraph.strip() for paragraph in paragraphs)
    return Risk(question.summary.format_map(names), note, frozen_field=dispute.key)


def _choose_question(history: MappingHistory, dispute: _Dispute, own_key: str | None) -> _Question:
    if dispute.column not in dispute.other.header:
        return _RENAMED
    if own_key == dispute.key:
        return _IGNORED_ELSEWHERE
    if own_key:
        return _REDIRECTED
    return _USED_BEFORE if dispute.other in history.same_header else _USED_ELSEWHERE


def _find_origin(history: MappingHistory, settings: ImportSettings, column: str) -> ContactImport | None:
    """Return the import from which a column has its mapping. There is none if a user has just chosen that."""
    is_upload = history.record.source == ImportSource.CONSOLE
    origin = (is_upload and find_repeated(history)) or history.closest
    if origin and column in origin.header and origin.settings.columns.get(column) == settings.columns.get(column):
        return origin
    return None


def _name_import(record: ContactImport) -> str:
    """Return a phrase such as "the upload “a.csv” by ann on 2 Jan 2027 09:00 UTC"."""
    kind = "upload" if record.source == ImportSource.CONSOLE else "import"
    name = f"the {kind} “{record.name}”" if record.name else str(record)
    return f"{name} by {_name_sender(record)} on {format_zoned(record.created_at.astimezone(UTC))}"


def _name_sender(record: ContactImport) -> str:
    return "the command line" if record.source == ImportSource.COMMAND else format_actor(record.created_by)
