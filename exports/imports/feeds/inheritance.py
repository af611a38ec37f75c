"""Says what an import takes from its feed: the mapping, the formats, the answers and an upload's mode."""

from collections.abc import Callable, Sequence
from typing import IO

from exports.contacts.fields import ContactDataError, get_fields
from exports.contacts.matching.identifiers import get_hasher
from exports.import_settings import (
    AUTOMATIC,
    REMEMBERED_SETTINGS,
    ImportSettings,
    OptOutAnswer,
    Question,
    UnknownColumns,
)
from exports.imports.feeds.headers import fold_name, fold_names
from exports.imports.feeds.matching import FeedMatch, list_feeds, match_feed, may_get
from exports.imports.feeds.names import is_namesake
from exports.imports.mapping.headers import match_headers
from exports.imports.mapping.refusal_hints import hints_at_refusal
from exports.imports.mapping.refusals import ask_about_columns
from exports.imports.mapping.settings import MappingInput, follow_roles
from exports.imports.reading.aliases import count_known_headers
from exports.imports.reading.charsets import WESTERN
from exports.imports.reading.questions import Memory
from exports.imports.reading.tables import open_table
from exports.models import ContactImport, Feed, ImportSource, ImportTarget
from exports.models.import_fields import Risk


def prepare_mapping(match: FeedMatch, sample: Sequence[Sequence[str]]) -> MappingInput:
    record = match.record
    given = record.settings.replace(opt_out_answers=_respell_answers(match))
    inherited = _find_defaults(match)
    columns = inherited.columns
    if match.is_new or (match.further_columns and not record.sync_id):
        columns = follow_roles(match.header, get_fields(record.tenant_id), columns)
    columns = columns | dict.fromkeys((question.column for question in list_open_questions(match, sample)), "")
    # An answer in the call settles a column that the feed has been ignoring.
    columns = {name: key for name, key in columns.items() if key or name not in given.opt_out_answers}
    return MappingInput(record.tenant_id, match.header, sample, given, inherited.replace(columns=columns))


def _respell_answers(match: FeedMatch) -> dict[str, OptOutAnswer]:
    """Return the answers about columns under the names that those have in the file."""
    names = {fold_name(name): name for name in match.header}
    answers = {}
    for name, answer in match.record.settings.opt_out_answers.items():
        if name in match.header or fold_name(name) in names:
            answers[name if name in match.header else names[fold_name(name)]] = answer
        elif answer.value and not match.record.settings.is_json_lines:
            raise ContactDataError(f"The answer is about the column “{name}”, which is missing.")
    return answers


def list_open_questions(match: FeedMatch, sample: Sequence[Sequence[str]]) -> list[Risk]:
    """Return a question for each column that may leave people out, and that the feed has always ignored unasked.

    Such a column may be a stale copy, so it stays ignored until someone answers.
    """
    feed = match.feed
    if match.record.settings.unknown_columns is UnknownColumns.ADD:
        return feed.open_questions
    unknown = set(feed.header) - feed.settings.known_columns
    return [*feed.open_questions, *ask_about_columns(match.header, sample, unknown)]


def _find_defaults(match: FeedMatch) -> ImportSettings:
    if not match.is_new:
        return match.feed.settings
    if match.template is None:
        is_new_sync = match.record.sync_id and match.others
        return ImportSettings(default_country=match.others[-1].settings.default_country) if is_new_sync else AUTOMATIC

    settings = match.template.settings
    if match.record.settings.is_query_result:  # A database has its own notation for dates, numbers and empty values.
        settings = ImportSettings(**settings.model_dump(include={"id_column", "columns", "default_country"}))
    # The template's copy of a column may be stale, which says nothing about this file's.
    has_field = match_headers(match.header, get_fields(match.record.tenant_id), {})
    stale = {
        name for name, key in settings.columns.items() if not key and (name in has_field or hints_at_refusal(name))
    }
    return settings.replace(columns={name: key for name, key in settings.columns.items() if name not in stale})


def recall_answers(record: ContactImport, file: IO[bytes], on_wait: Callable[[], None]) -> Memory:
    """Return the answers of an import's feed. They are needed to read the header, which tells the feed."""
    seed = get_hasher(record.tenant_id).hash_id("omissions") % 2**64
    answered = [feed for feed in list_feeds(record) if feed.settings.answers and may_get(feed, record)]
    if not answered or (record.sync_id and record.needs_review):  # A changed sync may have another kind of file.
        return Memory(seed=seed)
    if record.sync_id:
        known = answered[0].settings
        return Memory(known.answers, known.omissions, known.skipped_cells, seed)

    # Which letters a header has depends on the encoding.
    for encoding in dict.fromkeys(map(_get_encoding, answered)):
        match = match_feed(record, _read_header(record, file, encoding, on_wait))
        if not match.is_new and _get_encoding(match.feed) == encoding:
            known = match.feed.settings
            return Memory(list_answers(match), known.omissions, known.skipped_cells, seed)
    return Memory(seed=seed)


def _get_encoding(feed: Feed) -> str:
    return feed.settings.answers.get(Question.ENCODING, WESTERN)


def _read_header(record: ContactImport, file: IO[bytes], encoding: str, on_wait: Callable[[], None]) -> list[str]:
    settings = record.settings.replace(answers={Question.ENCODING: encoding})
    has_only_identifiers = record.target != ImportTarget.CONTACTS
    try:
        with open_table(file, settings, has_only_identifiers=has_only_identifiers, on_wait=on_wait) as table:
            return table.header
    except ContactDataError:  # The import itself reports that.
        return []


def list_answers(match: FeedMatch) -> dict[Question, str]:
    """Return the feed's answers that apply to this file. A wrong encoding garbles names unnoticed."""
    answers = dict(match.feed.settings.answers)
    if Question.ENCODING in answers and _may_be_from_other_program(match):
        del answers[Question.ENCODING]
    return answers


def _may_be_from_other_program(match: FeedMatch) -> bool:
    record = match.record
    if record.sync_id:
        return False
    if record.source == ImportSource.CONSOLE:
        return match.is_guest or bool(match.further_columns) or not is_namesake(match.feed, record)

    given = record.settings
    ignored = fold_names(given.columns.keys() - given.imported_columns)
    further = [name for name in match.further_columns if fold_name(name) not in ignored]
    if further and given.unknown_columns is UnknownColumns.ADD:
        return True
    has_field = match_headers(further, get_fields(record.tenant_id), {})
    is_named = fold_names(further) & fold_names(given.imported_columns)
    return bool(has_field or is_named or count_known_headers(further) or any(map(hints_at_refusal, further)))


def inherit_choices(record: ContactImport, header: Sequence[str]) -> None:
    """Give an unmapped upload the choices of its feed's last upload, without saving it.

    It stays unmapped if a choice is left for its user: the mode, or the field of a column.
    """
    match = match_feed(record, header)
    record.feed = match.stored_feed
    if record.settings.needs_mode and match.feed.upload_mode:
        record.mode = match.feed.upload_mode
        record.settings = record.settings.replace(needs_mode=False)
    if record.settings.needs_mode or not (match.template or match.feed).upload_mode:
        return

    known = _find_defaults(match)
    if known.known_columns.issuperset(header) and known.imported_columns.issubset(header) and known.id_column in header:
        # The number format is left out, so that it is still checked against this file's numbers.
        choices = known.model_dump(include={"id_column", *REMEMBERED_SETTINGS}, exclude={"decimal_separator"})
        columns = {name: key for name, key in known.columns.items() if name in header}
        record.settings = record.settings.replace(columns=columns, **choices)
