"""Stores what a completed import has taught its feed."""

from typing import Final

from exports.contacts.fields import get_fields
from exports.import_settings import REMEMBERED_SETTINGS, ImportSettings
from exports.imports.feeds.headers import fold_name, fold_names
from exports.imports.feeds.inheritance import list_answers, list_open_questions
from exports.imports.feeds.matching import FeedMatch, get_sender
from exports.imports.mapping.field_uses import find_guarded_keys
from exports.imports.mapping.headers import match_headers
from exports.imports.mapping.refusal_hints import hints_at_refusal
from exports.imports.reading.aliases import simplify
from exports.imports.reading.tables import Table
from exports.imports.reporting.report import Report
from exports.models import ImportMode, ImportSource, ImportTarget
from exports.models.import_fields import Risk, RiskKind

MAX_ACCEPTED_RISKS: Final = 20


def save_feed(match: FeedMatch, table: Table, report: Report) -> None:
    """Call this in the transaction that completes the import."""
    record, feed = match.record, match.feed
    columns = plan_columns(match, report.settings)
    if record.target == ImportTarget.CONTACTS:
        feed.open_questions = _list_still_open(match, table, columns)
    if match.is_guest:
        feed.settings = feed.settings.replace(columns=columns)
    else:
        _learn(match, table, report, columns)

    if record.source == ImportSource.CONSOLE:
        feed.upload_name = record.name
        feed.upload_mode = record.mode
    elif (sender := get_sender(record)) not in feed.senders:
        feed.senders.append(sender)
    if record.mode == ImportMode.FULL:
        feed.last_full_at = record.created_at
    feed.sync_id = record.sync_id
    feed.save(force_insert=match.is_new)


def _learn(match: FeedMatch, table: Table, report: Report, columns: dict[str, str]) -> None:
    feed, used = match.feed, report.settings
    formats = used.model_dump(include={"id_column", "column_order", *REMEMBERED_SETTINGS})
    if used.is_json_lines:  # Its numbers say nothing about the format of the feed's other files.
        formats["decimal_separator"] = feed.settings.decimal_separator
    skipped_cells = table.answers.skipped_cells
    feed.settings = ImportSettings(
        is_json_lines=used.is_json_lines,
        columns=columns,
        optional_columns=_list_optional(match, columns),
        answers=list_answers(match) | table.answers.used,
        omissions=feed.settings.omissions | table.answers.omissions,
        skipped_cells=feed.settings.skipped_cells if skipped_cells is None else skipped_cells,
        only=feed.settings.only if used.only is None else used.only,
        skipped_values=used.skipped_values or feed.settings.skipped_values,
        **formats,
    )
    expected = [name for name in feed.header if name not in match.header and _may_return(name, used)]
    undecided = _find_undecided(match, used)
    feed.header = [name for name in dict.fromkeys([*match.header, *columns, *expected]) if name not in undecided]
    if accepted := [risk for risk in report.risks if risk.kind is RiskKind.LOST_ROWS]:
        feed.accepted_risks = [*feed.accepted_risks, *accepted][-MAX_ACCEPTED_RISKS:]


def _list_optional(match: FeedMatch, columns: dict[str, str]) -> list[str]:
    before = match.feed.settings
    optional = set(before.optional_columns)
    if match.record.mode == ImportMode.FULL:
        optional -= fold_names(match.header)
    elif match.record.target == ImportTarget.CONTACTS and not (match.is_new or match.record.sync_id):
        # A column that takes the place of a necessary one is necessary too.
        replaced = {
            key for name, key in before.columns.items() if columns.get(name) != key and fold_name(name) not in optional
        }
        gained = columns.keys() - before.imported_columns
        optional |= fold_names(name for name in gained if columns[name] not in replaced)
    return sorted(optional & fold_names(name for name, key in columns.items() if key))


def _find_undecided(match: FeedMatch, used: ImportSettings) -> set[str]:
    """Return the new columns that a script has ignored, although they could fill a marked or tested field.

    The feed does not learn them, so that a later file which does not ignore them is asked about.
    """
    # Only the call's own choice is repeated each night. An answer or an inherited choice would be lost.
    named = set(map(simplify, match.record.settings.columns.keys() - used.opt_out_answers.keys()))
    ignored = [name for name in match.further_columns if used.columns.get(name) == "" and simplify(name) in named]
    if not ignored or match.record.needs_review or match.record.target != ImportTarget.CONTACTS:
        return set()
    mappings = [match_headers(ignored, get_fields(match.record.tenant_id), {})]
    mappings += [feed.settings.columns for feed in match.others]
    unfilled = find_guarded_keys(match.record.tenant_id) - set(used.columns.values())
    return {name for name in ignored if any(mapping.get(name) in unfilled for mapping in mappings)}


def _may_return(name: str, used: ImportSettings) -> bool:
    """Return whether an ignored column that a file lacks is remembered. A stale refusal must not return as new."""
    return used.is_json_lines or hints_at_refusal(name)


def plan_columns(match: FeedMatch, used: ImportSettings) -> dict[str, str]:
    """Return the feed's mapping after an import with the settings `used`.

    What was meant for one file must not stop the opt-outs of later ones. So only a user who reviews the feed's own
    mapping can take a column away from a marked or tested field.
    """
    columns = {name: key for name, key in used.columns.items() if name in match.header}
    if match.is_guest:
        return _plan_after_guest(match, columns)
    if match.record.target != ImportTarget.CONTACTS:
        before = match.feed.settings.columns
        lacking = {name: key for name, key in before.items() if used.is_json_lines and name not in match.header}
        return lacking | columns  # A key that comes back must not count as ignored.
    if match.record.needs_review:
        return columns
    undecided = _find_undecided(match, used)
    return {name: key for name, key in _plan_after_script(match, columns).items() if name not in undecided}


def _plan_after_guest(match: FeedMatch, columns: dict[str, str]) -> dict[str, str]:
    """Keep the mapping, but give marked and tested fields the columns that the feed has and does not use."""
    feed = match.feed
    before = feed.settings.columns
    if feed.target != ImportTarget.CONTACTS:
        return before
    unused = set(feed.header) - feed.settings.imported_columns
    added = {name: key for name, key in columns.items() if name in unused and key not in feed.filled_keys}
    return before | _select_guarded(match, added)


def _plan_after_script(match: FeedMatch, columns: dict[str, str]) -> dict[str, str]:
    record = match.record
    unfilled = {
        name: key for name, key in match.feed.settings.columns.items() if not key or key not in columns.values()
    }
    planned = columns | _select_guarded(match, {name: key for name, key in unfilled.items() if name in match.header})

    # A merge may lack columns that the next file has again.
    is_whole = record.mode == ImportMode.FULL and not record.settings.is_json_lines
    named = fold_names(record.settings.columns)
    for name, key in unfilled.items():
        is_absent = name not in match.header and fold_name(name) not in named
        may_be_absent = not is_whole or fold_name(name) in match.feed.settings.optional_columns
        if is_absent and (may_be_absent if key else _may_return(name, record.settings)):
            planned[name] = key
    return planned


def _select_guarded(match: FeedMatch, columns: dict[str, str]) -> dict[str, str]:
    """Return those of `columns` that fill a marked or tested field."""
    guarded = find_guarded_keys(match.record.tenant_id) if any(columns.values()) else set()
    return {name: key for name, key in columns.items() if key in guarded}


def _list_still_open(match: FeedMatch, table: Table, columns: dict[str, str]) -> list[Risk]:
    record = match.record
    settled = fold_names(record.settings.opt_out_answers)
    if record.names_only_choices:
        settled |= fold_names(record.settings.columns)
    questions = list_open_questions(match, table.sample)
    return [each for each in questions if columns.get(each.column) == "" and fold_name(each.column) not in settled]
