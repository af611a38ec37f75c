"""Finds the answers that were given for the earlier files of an import's feed.

A feed is one sync, or one script's files with the same imported columns, or uploads with the same header and a similar
name. It is narrower than the imports that share a mapping, because an answer is about whoever wrote the file.
"""

from collections.abc import Callable
from functools import cache
from typing import IO, Final

from exports.contacts.fields import ContactDataError
from exports.contacts.matching.identifiers import get_hasher
from exports.import_settings import Question
from exports.imports.checking.history import find_completed
from exports.imports.reading.charsets import WESTERN
from exports.imports.reading.questions import ANSWERS, Memory
from exports.imports.reading.tables import open_table
from exports.imports.repeats import has_similar_name
from exports.models import ContactImport, ImportSource, ImportTarget

MAX_REMEMBERED_IMPORTS: Final = 200


def recall_answers(record: ContactImport, file: IO[bytes], on_wait: Callable[[], None]) -> Memory:
    """Return the feed's latest answer to each question."""
    seed = get_hasher(record.tenant_id).hash_id("omissions") % 2**64
    if record.sync_id and record.needs_review:  # That is how a user changes a sync's answers.
        return Memory(seed=seed)

    @cache
    def read_header(encoding: str) -> set[str]:
        settings = record.settings.replace(answers={Question.ENCODING: encoding})
        has_only_identifiers = record.target != ImportTarget.CONTACTS
        try:
            with open_table(file, settings, has_only_identifiers=has_only_identifiers, on_wait=on_wait) as table:
                return set(table.header)
        except ContactDataError:  # The import itself reports that.
            return set()

    answers: dict[Question, str] = {}
    omissions: dict[Question, int] = {}
    for earlier in _list_answered(record):
        stored = earlier.settings.answers
        news = {question: answer for question, answer in stored.items() if answer in ANSWERS[question]}
        if news.keys() <= answers.keys():
            continue
        # Which letters a header has depends on the encoding.
        encoding = stored.get(Question.ENCODING, WESTERN)
        if record.sync_id or _has_same_columns(earlier, read_header(encoding)):
            answers = news | answers
            omissions = earlier.settings.omissions | omissions
    return Memory(answers, omissions, seed)


def _list_answered(record: ContactImport) -> list[ContactImport]:
    imports = find_completed(record).filter(settings__has_key="answers").order_by("-created_at")
    if record.source == ImportSource.API:
        imports = imports.filter(created_by=record.created_by)
    recent = list(imports.only("source", "name", "settings", "ignored_columns")[:MAX_REMEMBERED_IMPORTS])
    if record.source == ImportSource.CONSOLE:
        return [upload for upload in recent if has_similar_name(upload, record)]
    return recent


def _has_same_columns(earlier: ContactImport, header: set[str]) -> bool:
    if earlier.source == ImportSource.CONSOLE:
        return earlier.header == header
    # A script's other columns, such as "Balance 3 Jan", may come and go.
    return earlier.header.difference(earlier.ignored_columns) <= header
