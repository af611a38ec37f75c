"""Finds the encoding of an imported file.

Unicode can be recognized. A few names cannot prove any other encoding, so that takes an answer, unless the likeliest
one reads the file just as Windows-1252 does.
"""

import codecs
import re
from collections.abc import Iterator
from itertools import filterfalse
from typing import IO, Final, NamedTuple

import chardet

from exports.contacts.values import MAX_LINE_LENGTH
from exports.import_settings import Question
from exports.imports.reading.encodings import DETECTABLE, ENCODINGS, find_encoding
from exports.imports.reading.questions import Answers, QuestionError, make_question

WESTERN: Final = "windows-1252"

_MAX_SAMPLE_BYTES: Final = 64 * 1024
_MAX_EXAMPLE_WORDS: Final = 4
_MAX_WORD_BYTES: Final = 30
_BYTE_ORDER_MARKS: Final = {
    codecs.BOM_UTF8: "utf-8-sig",
    codecs.BOM_UTF32_LE: "utf-32",  # starts with the mark of UTF-16
    codecs.BOM_UTF32_BE: "utf-32",
    codecs.BOM_UTF16_LE: "utf-16",
    codecs.BOM_UTF16_BE: "utf-16",
}
_UNMARKED_UTF_16: Final = {"utf-16-le": re.compile(rb"([^\0]\0){2}"), "utf-16-be": re.compile(rb"(\0[^\0]){2}")}
_COMMON_UTF_8: Final = re.compile(rb"[\xc2-\xc5\xce-\xd1\xd7-\xd9][\x80-\xbf]|[\xe0-\xf0][\x80-\xbf]{2}")
_WORD_BOUNDARY: Final = re.compile(rb'[,;|"\s]')
_OTHER_ALPHABET: Final = re.compile(rb"[^A-Za-z\x80-\xff][\xc0-\xff]{5,}+(?![A-Za-z])")
"""A whole word without an ASCII letter, which languages in the Latin alphabet do not have."""
_BYTE_PAIRS: Final = re.compile(rb"(?<![A-Za-z\x80-\xff])(?:[\x81-\xfe][\x40-\xfe]){2,}+(?![A-Za-z\x80-\xff])")
"""A whole word as the East Asian encodings write it. A few names in the Latin alphabet fit too, such as "Åmål"."""


class Detection(NamedTuple):
    encoding: str
    note: str = ""


def detect_encoding(file: IO[bytes], declared: str | None, answers: Answers) -> Detection:
    """Return a file's encoding, and a note for the user if there is a reason to doubt it.

    A byte order mark takes precedence over `declared`, and that over `answers`.

    Raises:
        QuestionError: The file has more than one likely reading.
    """
    if marked := _read_mark(file, declared):
        return Detection(marked)
    if declared and declared.startswith("utf-"):
        return Detection(declared)

    block = next(_read_non_ascii_blocks(file), b"")
    invalid_bytes = len(block) - len(block.decode(errors="ignore").encode())
    if declared:
        if block and not invalid_bytes:
            return Detection(declared, f"The file was read as {declared}, as declared, but it looks like UTF-8.")
        answers.used[Question.ENCODING] = declared
        return Detection(declared)
    # Legacy text such as „Gruß“ can contain valid UTF-8 sequences by chance, but most of its bytes are invalid.
    if not invalid_bytes or invalid_bytes <= len(_COMMON_UTF_8.findall(block)):
        return Detection("utf-8")

    sample = _read_sample(file)
    answer = answers.use(Question.ENCODING)
    if answer and (Question.ENCODING in answers.given or not _has_left_latin_alphabet(sample, answer)):
        return Detection(answer)
    _ask_unless_western(sample)
    # This guess is not remembered: the next file may have the first letter that tells otherwise.
    return Detection(answer or WESTERN)


def _read_mark(file: IO[bytes], declared: str | None) -> str | None:
    """Return the form of Unicode that a file's first bytes show, if they do."""
    file.seek(0)
    start = file.read(4)
    for mark, name in _BYTE_ORDER_MARKS.items():
        if start.startswith(mark):
            return name
    if declared in {None, "utf-16"}:
        for name, pattern in _UNMARKED_UTF_16.items():
            if pattern.match(start):
                return name
    return None


def _read_non_ascii_blocks(file: IO[bytes]) -> Iterator[bytes]:
    file.seek(0)
    # A block ends with its line, so that no character is cut in two.
    while block := file.read(MAX_LINE_LENGTH) + file.readline(MAX_LINE_LENGTH):
        if not block.isascii():
            yield block


def _read_sample(file: IO[bytes]) -> bytes:
    """Return the first lines that depend on the encoding."""
    sample = bytearray()
    for block in _read_non_ascii_blocks(file):
        for line in filterfalse(bytes.isascii, block.splitlines()):
            sample += line + b"\n"
            if len(sample) > _MAX_SAMPLE_BYTES:
                return bytes(sample)
    return bytes(sample)


def _ask_unless_western(sample: bytes) -> None:
    guess = chardet.detect(sample, include_encodings=DETECTABLE, compat_names=False)["encoding"] or WESTERN
    if sample.decode(guess, "replace") == sample.decode(WESTERN, "replace"):
        return
    summary = "The file does not say which encoding it has, and its letters depend on that."
    choices = list(filter(None, (WESTERN, find_encoding(guess))))  # chardet may name a superset that we do not list.
    likely = ", ".join(f"{name} ({ENCODINGS[name]})" for name in choices)
    question = make_question(Question.ENCODING, summary, f"It may be {likely}, or a rarer one.", choices=choices)
    raise QuestionError(question, example=_choose_example(sample, guess))


def _choose_example(sample: bytes, encoding: str) -> bytes:
    """Return a few words that `encoding` and Windows-1252 read differently. Each has a letter that is new."""
    words: list[bytes] = []
    shown = set(range(128))
    for word in _WORD_BOUNDARY.split(sample):
        if not shown.issuperset(word) and word.decode(encoding, "replace") != word.decode(WESTERN, "replace"):
            words.append(word[:_MAX_WORD_BYTES])
            shown.update(word)
    return b", ".join(words[:_MAX_EXAMPLE_WORDS])


def _has_left_latin_alphabet(sample: bytes, remembered: str) -> bool:
    was_latin = len("é".encode(remembered, "ignore")) == 1
    return was_latin and (_OTHER_ALPHABET.search(sample) is not None or _is_in_byte_pairs(sample, remembered))


def _is_in_byte_pairs(sample: bytes, remembered: str) -> bool:
    """Return whether most of what is not ASCII stands in such words, and `remembered` makes symbols of some."""
    words = [word for word in _BYTE_PAIRS.findall(sample) if word[:2] != word[2:4]]  # Unlike a row of bullets.
    is_most = 2 * _count_non_ascii(b"".join(words)) > _count_non_ascii(sample)
    return is_most and not all(word.decode(remembered, "replace").isalpha() for word in words)


def _count_non_ascii(text: bytes) -> int:
    return len(text) - len(text.decode("ascii", "ignore"))
