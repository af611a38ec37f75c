"""Has a user look at a file that starts a feed, or that changes the mapping of one."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from django.utils.text import get_text_list

from exports.choices import FieldType
from exports.contacts.changes import is_identifying
from exports.contacts.fields import EXTERNAL_ID, get_fields
from exports.import_settings import ImportSettings
from exports.imports.checking.date_orders import OPPOSITES
from exports.imports.feeds.changes import list_overturned
from exports.imports.feeds.headers import fold_name, fold_names
from exports.imports.feeds.matching import FeedMatch, get_sender
from exports.imports.feeds.saving import plan_columns
from exports.imports.mapping.field_uses import describe_uses, find_guarded_keys, group_field_uses
from exports.imports.mapping.refusal_hints import hints_at_refusal
from exports.imports.mapping.refusals import is_yes_no, list_values
from exports.imports.reading.aliases import simplify
from exports.imports.reporting.report import ColumnReport, Report
from exports.models import Feed
from exports.models.import_fields import Risk, RiskKind


class FeedChecks:
    """Create it with an import's resolved settings, before the import adds any field."""

    def __init__(self, match: FeedMatch, sample: Sequence[Sequence[str]], settings: ImportSettings) -> None:
        self._match = match
        self._record = match.record
        self._sample = sample
        self._settings = settings
        self._fields = get_fields(match.record.tenant_id)
        # A script that names a column has decided on it.
        self._named = set(map(simplify, self._record.settings.columns)) if self._record.names_only_choices else set()

    @cached_property
    def _guarded_keys(self) -> set[str]:
        return find_guarded_keys(self._record.tenant_id)

    def check_new_feed(self, report: Report) -> Iterator[Risk]:
        """Yield the reasons to think that the file is of another feed, or has a stale copy of another's field."""
        match = self._match
        if match.is_new:
            yield from self._check_shared_fields()
        if match.further_columns and not self._record.needs_review:
            yield from self._check_unknown_columns()
        if match.is_new and not self._record.needs_review:
            yield from self._check_formats(report)

    def _check_shared_fields(self) -> Iterator[Risk]:
        match = self._match
        only_lacks_keys = self._settings.is_json_lines and not self._record.needs_review
        rivals = [feed for feed in match.others if not (only_lacks_keys and feed == match.template)]
        for name, key in self._settings.columns.items():
            fillers = [feed for feed in rivals if key in feed.filled_keys]
            is_decided = self._record.settings.feed_name and simplify(name) in self._named
            if is_decided or not fillers or key not in self._guarded_keys:
                continue
            field = self._fields[key]
            effect = "Whichever file is newer would set the field."
            if field.opt_out_value:
                effect = "It could add opt-outs, but those that only the other feed has reported would stay."
            yield Risk(
                RiskKind.SHARED_FIELD,
                f"A new feed would fill “{field.label}”, which comes from {_name_feeds(fillers)}.",
                f"{effect} If “{name}” is only a stale copy, ignore that column. "
                "If the file has the same source, choose that feed instead.",
            )

    def _check_unknown_columns(self) -> Iterator[Risk]:
        match = self._match
        unknown = [name for name in match.further_columns if self._is_unknown(name)]
        relatives = [match.feed]
        if match.is_new:
            relatives = [feed for feed in match.others if get_sender(self._record) in feed.senders or not feed.senders]
        filled_keys = set(self._settings.columns.values())
        values = {name: list_values(match.header, self._sample, name) for name in unknown}

        for feed in relatives:
            # Few people opt out, so a column that takes another's place may start empty.
            lacks_one = len(feed.settings.imported_columns.difference(match.header)) == 1
            flags = [name for name, cells in values.items() if is_yes_no(cells) or (lacks_one and not cells)]
            for former_name, key in feed.settings.columns.items():
                if not key or key in filled_keys or simplify(former_name) in self._named:
                    continue
                field = self._fields[key]
                if former_name in unknown:
                    cause = f"The feed “{feed}” fills it from “{former_name}”, but this file would start a new feed."
                elif flags and field.type == FieldType.BOOLEAN and key in self._guarded_keys:
                    cause = f"The file lacks “{former_name}” of the feed “{feed}”, but has the new column “{flags[0]}”."
                else:
                    continue
                filled_keys.add(key)  # One warning for each field is enough.
                yield Risk(
                    RiskKind.UNKNOWN_COLUMN,
                    f"“{field.label}” would not be updated from this file.",
                    f"{cause} If the file has the same source, choose that feed, and map the column to the field. "
                    "Otherwise, its changes are lost.",
                )

    def _check_formats(self, report: Report) -> Iterator[Risk]:
        """Notice values that another feed of the same fields could read, with a format that this one lacks."""
        for feed in self._match.others:
            columns = {key: report.columns[key] for key in feed.filled_keys & report.columns.keys()}
            if label := self._find_lacking_format(feed.settings, columns):
                summary = f"This file would start a new feed, without {label} of the feed “{feed}”."
                note = "Some of its values seem to need that. Choose that feed, or change the mapping."
                yield Risk(RiskKind.UNKNOWN_FORMAT, summary, note)
                return

    def _find_lacking_format(self, other: ImportSettings, columns: Mapping[str, ColumnReport]) -> str:
        own = self._settings
        types = {self._fields[key].type for key in columns}
        invalid_types = {self._fields[key].type for key, column in columns.items() if column.counts["invalid"]}
        if FieldType.DATE in invalid_types and own.date_order is None and other.date_order in OPPOSITES:
            return "the date format"
        if FieldType.PHONE in invalid_types and own.default_country is None and other.default_country:
            return "the default country"
        if FieldType.NUMBER in invalid_types and not own.decimal_separator and other.decimal_separator:
            return "the number format"
        if FieldType.TAGS in types and own.tag_separator is None and other.tag_separator:
            return "the tag separator"
        has_marker = other.null_marker and any(other.null_marker in row for row in self._sample)
        return "the marker for empty values" if columns and own.null_marker is None and has_marker else ""

    def _is_unknown(self, name: str) -> bool:
        key = self._settings.columns.get(name)
        is_known = key == "" or key in self._fields or name == self._settings.id_column
        return not is_known and simplify(name) not in self._named

    def check_guesses(self, report: Report) -> Iterator[Risk]:
        """Yield a risk for each column whose field nobody has chosen, if a wrong guess would do harm.

        A header that is exactly a field's key is the sender's own choice, and suffices to fill empty values.
        """
        match = self._match
        is_first = match.is_new and all(feed.sync_id for feed in match.others)
        if is_first or self._record.needs_review:
            return
        for name, key in self._settings.columns.items():
            if key not in self._fields or simplify(name) in self._named or self._has_precedent(name, key):
                continue
            is_delicate = is_identifying(self._fields[key]) or hints_at_refusal(name)
            if report.columns[key].overwritten or (name != key and is_delicate):
                yield self._question_guess(name, key)
        if not self._record.settings.id_column and not self._is_usual_id():
            yield self._question_guess(str(self._settings.id_column), EXTERNAL_ID)

    def _has_precedent(self, name: str, key: str) -> bool:
        match = self._match
        feeds = [match.feed, *match.others] if match.is_new or name == key else [match.feed]
        return any(feed.settings.columns.get(name) == key for feed in feeds)

    def _is_usual_id(self) -> bool:
        match = self._match
        usual = [match.feed.settings.id_column]
        if match.is_new:
            usual = ["id", EXTERNAL_ID, *(feed.settings.id_column for feed in match.others)]
        return fold_name(str(self._settings.id_column)) in fold_names(filter(None, usual))

    def _question_guess(self, name: str, key: str) -> Risk:
        note = "Is that the right field?"
        if not (self._match.is_new or self._record.sync_id or self._record.settings.feed_name):
            note += f" If the file is not from the source of the feed “{self._match.feed}”, choose another feed."
        summary = f"The new column “{name}” would be imported into “{self._fields[key].label}”."
        return Risk(RiskKind.GUESSED_COLUMN, summary, note)

    def check_changes(self) -> Iterator[Risk]:
        """Warn a user who changes a feed's mapping or formats, and may mean only this file."""
        feed = self._match.feed
        changes = list(list_overturned(feed.settings, self._settings))
        if not changes or self._match.is_guest or not self._record.needs_review:
            return
        notes = [f"Later files of the feed “{feed}” inherit the change."]
        uses = group_field_uses(self._record.tenant_id)
        for key in sorted(feed.filled_keys - set(self._settings.columns.values())):
            field = self._fields[key]
            loss = ", so their opt-outs would not arrive" if field.opt_out_value else ""
            notes += [
                f"They would no longer update “{field.label}”{loss}.",
                describe_uses(uses[key], f"“{field.label}”"),
            ]
        if not self._record.sync_id:
            notes.append("If it is meant for this file only, start a new feed for it.")
        summary = f"This mapping changes {get_text_list([*changes], 'and')}."
        yield Risk(RiskKind.CHANGED_MAPPING, summary, " ".join(filter(None, notes)))

    def list_notes(self) -> Iterator[str]:
        """Say where this import and its feed part ways. Call it once the import has added its fields."""
        match, settings = self._match, self._settings
        feed = match.feed
        columns = plan_columns(match, settings)
        differing = [name for name in match.header if columns.get(name, "") != settings.columns.get(name, "")]
        choices = [f"where “{name}” goes" for name in differing]
        if match.is_guest:
            choices += list_overturned(feed.settings.replace(columns={}), settings)
            if added := [f"“{name}”" for name, key in columns.items() if key != feed.settings.columns.get(name)]:
                yield f"Later files of the feed “{feed}” import {get_text_list([*added], 'and')} too."
        if choices:
            yield (
                f"For this file only: {get_text_list([*choices], 'and')}. "
                f"To change that for later files, use the page of the feed “{feed}”."
            )


def _name_feeds(feeds: Iterable[Feed]) -> str:
    first, *others = feeds
    return f"the feed “{first}”" + (f" and {len(others)} more" if others else "")
