"""The questions that stop an import whose file can be read in more than one way.

A reader that needs an answer and has none raises `QuestionError`. The import then waits, and runs again once the answer
is in its settings. A confirmation is no answer, because it does not say which reading is meant.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

from xxhash import xxh3_64_intdigest

from exports.choices import DateOrder, OptOutValue
from exports.contacts.fields import ContactDataError
from exports.import_settings import ImportSettings, OptOutAnswer, Question
from exports.imports.reading.encodings import ENCODINGS
from exports.models.import_fields import Risk, RiskKind
from exports.purposes import ALL_MARKETING, PURPOSE_NAMES, parse_purposes

READ: Final = "read"
SKIP: Final = "skip"
ROWS: Final = "rows"
CELL: Final = "cell"
KEEP: Final = "keep"
YES_LEAVES_OUT: Final = f"yes:{ALL_MARKETING}"
NO_LEAVES_OUT: Final = f"no:{ALL_MARKETING}"
NOBODY: Final = "none"
UNASKED: Final = "unasked"
"""Stands for the answer of a stored import that left something out without asking. No later file inherits it."""
_DIGESTS: Final = 2**63

ANSWERS: Final[Mapping[Question, Mapping[str, str]]] = {
    Question.ENCODING: {name: f"{use}: {name}" for name, use in ENCODINGS.items()},
    Question.QUOTED_ROWS: {
        ROWS: "Each line is a row, and the quotation marks are ordinary text",
        CELL: "The lines are the text of one cell",
    },
    Question.HIDDEN_ROWS: {READ: "Import the hidden rows too", SKIP: "Leave the hidden rows out"},
    Question.OTHER_SHEETS: {SKIP: "Leave the other sheets out"},
    Question.DATE_ORDER: {
        DateOrder.DMY: "Read this file and later ones day first",
        DateOrder.MDY: "Read this file and later ones month first",
        KEEP: "Keep the date format, and treat those dates as invalid",
    },
    Question.NEW_VALUES: {READ: "Take the rows with these values too", SKIP: "Skip the rows with these values"},
    Question.OPT_OUT: {
        YES_LEAVES_OUT: "“Yes” leaves a person out",
        NO_LEAVES_OUT: "“No” or an empty cell leaves a person out",
        NOBODY: "It leaves nobody out",
    },
}
"""The label of each possible answer to each question. One about an opt-out can name other purposes."""
QUESTION_CODES: Final = [f"{each}:COLUMN" if each is Question.OPT_OUT else each.value for each in Question]


class QuestionError(ContactDataError):
    """A file cannot be read without the answers to these results of `make_question()`.

    Args:
        example: The words that the question is about. They are contact data, and are kept only as long as the file.
    """

    def __init__(self, *questions: Risk, example: bytes = b"") -> None:
        self.questions = list(questions)
        self.example = example
        super().__init__(" ".join(map(str, questions)))


def make_question(
    question: Question, summary: str, note: str, *, choices: Sequence[str] = (), column: str = ""
) -> Risk:
    """`choices` are the likely answers, if not all are."""
    likely = tuple(choices or ANSWERS[question])
    return Risk(RiskKind.QUESTION, summary, note, question=question, column=column, choices=likely)


@dataclass(frozen=True, slots=True)
class Memory:
    """What was answered for the earlier files of a feed.

    Attributes:
        omissions: What those answers left out, as in `ImportSettings`.
        skipped_cells: Likewise.
        seed: A secret for these digests, which could otherwise be traced to a person.
    """

    answers: Mapping[Question, str] = field(default_factory=dict)
    omissions: Mapping[Question, int] = field(default_factory=dict)
    skipped_cells: list[int] | None = None
    seed: int = 0


@dataclass
class Answers:
    """The answers for one run of an import.

    Attributes:
        given: Those for this file.
        needs_every_row: Whether a person whose row is left out of the import would be exported.
        used: Those that this file has needed so far. The import stores them, and `omissions`.
        skipped_cells: For the feed to remember, if this file is the first to skip them.
    """

    given: Mapping[Question, str] = field(default_factory=dict)
    memory: Memory = field(default_factory=Memory)
    needs_every_row: bool = False
    used: dict[Question, str] = field(default_factory=dict)
    omissions: dict[Question, int] = field(default_factory=dict)
    skipped_cells: list[int] | None = None
    _excused: Counter[Question] = field(default_factory=Counter, init=False)

    def use(self, question: Question) -> str | None:
        """Return the answer to a question that the file raises, if there is one."""
        answer = self.given.get(question) or self.memory.answers.get(question)
        if answer:
            self.used[question] = answer
        return answer

    def digest(self, text: str) -> int:
        return xxh3_64_intdigest(text.encode(errors="replace"), self.memory.seed) % _DIGESTS

    def omit(self, question: Question, text: str) -> None:
        """Note a row or the name of a sheet that is left out unless a question is answered otherwise."""
        self.omissions[question] = (self.omissions.get(question, 0) + self.digest(text)) % _DIGESTS

    def excuse(self, question: Question, text: str) -> None:
        """Note what needs no answer, but may be among the omissions of one that version 3.0 stored."""
        self._excused[question] += self.digest(text)

    def allows_omissions(self, question: Question) -> bool:
        """Return whether an answer covers all that was omitted. Whoever gave an earlier one saw only that file."""
        omitted = self.omissions[question]
        is_same = self.memory.omissions.get(question) in {omitted, (omitted + self._excused[question]) % _DIGESTS}
        return bool(self.use(question)) and (question in self.given or is_same)


def add_answer(settings: ImportSettings, code: str, answer: str) -> ImportSettings:
    """Return the settings with an answer to the question whose `Risk.code` is given.

    Raises:
        ContactDataError: There is no such question, or no such answer to it.
    """
    name, _, column = code.partition(":")
    if name not in list(Question) or bool(column) != (name == Question.OPT_OUT) or not column.isprintable():
        raise ContactDataError(f"The questions are: {', '.join(QUESTION_CODES)}.")
    question = Question(name)
    if question is Question.OPT_OUT:
        return settings.replace(opt_out_answers=settings.opt_out_answers | {column: read_opt_out_answer(answer)})
    if answer not in ANSWERS[question]:
        raise ContactDataError(f"The answers to {question} are: {', '.join(ANSWERS[question])}.")
    if question is Question.DATE_ORDER and answer != KEEP:
        # Later files inherit the order with the mapping. If one of them refutes it, that is a new question.
        return settings.replace(date_order=answer)
    return settings.replace(answers=settings.answers | {question: answer})


def read_opt_out_answer(text: str) -> OptOutAnswer:
    """Read `none`, or a value with its purposes, such as `yes:marketing_post,marketing_phone`."""
    if text == NOBODY:
        return OptOutAnswer()
    value, _, purposes = text.partition(":")
    with suppress(KeyError, ValueError):
        return OptOutAnswer(value=OptOutValue[value.upper()], purposes=parse_purposes(purposes))
    raise ContactDataError(
        f"The answers to {Question.OPT_OUT} are {NOBODY}, or yes or no with the purposes, as in {YES_LEAVES_OUT}. "
        f"Separate several of these with commas: {', '.join(PURPOSE_NAMES)}."
    )
