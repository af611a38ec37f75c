"""Makes sure that a new column which may leave people out is neither ignored nor imported unnoticed.

A label that plainly is a refusal marks its field. Any other that may be one is a question, because the wrong value
would send exactly those who must be left out.
"""

from collections.abc import Collection, Mapping, Sequence
from enum import Enum, auto
from typing import Final

from exports.choices import FieldType, OptOutValue
from exports.contacts.fields import ContactDataError
from exports.contacts.normalization import SUBSCRIPTION_STATES, normalize_boolean
from exports.import_settings import NULL_MARKERS, ImportSettings, OptOutAnswer, Question, UnknownColumns
from exports.imports.mapping.new_fields import with_new_fields
from exports.imports.mapping.opt_out_labels import suggest_opt_out_value, suggest_purposes
from exports.imports.mapping.refusal_hints import describes_detail, hints_at_refusal
from exports.imports.mapping.samples import MIN_TYPE_SHARE
from exports.imports.reading.questions import NO_LEAVES_OUT, NOBODY, make_question
from exports.models import ContactField
from exports.models.import_fields import Risk

_EMPTY: Final = frozenset({"", *NULL_MARKERS})


class _Kind(Enum):
    REFUSAL = auto()
    CONSENT = auto()
    HINT = auto()
    SUBSCRIPTION = auto()
    """Its values are "subscribed" and "unsubscribed", whatever its label."""


_SUGGESTED: Final = (_Kind.REFUSAL, _Kind.CONSENT)
"""The mapping page suggests a mark for these."""


def list_values(header: Sequence[str], sample: Sequence[Sequence[str]], name: str) -> list[str]:
    index = header.index(name)
    # Each of several files that were joined brings its header.
    return [row[index] for row in sample if row[index] not in _EMPTY and row[index].casefold() != name.casefold()]


def is_yes_no(values: Sequence[str]) -> bool:
    return bool(values) and len(list(filter(normalize_boolean, values))) >= MIN_TYPE_SHARE * len(values)


def _classify(name: str, values: Sequence[str]) -> _Kind | None:
    if 2 * sum(value.lower() in SUBSCRIPTION_STATES for value in values) > len(values):
        return _Kind.SUBSCRIPTION
    if not hints_at_refusal(name):
        return None
    if not values and describes_detail(name):  # Otherwise, the first opt-out may come in any later row.
        return None
    is_mixed = bool(values) and not is_yes_no(values)
    # A few remarks such as "by phone" do not hide the answers among them. Counts that include 0 or 1 are no answers.
    if is_mixed and not any(normalize_boolean(value) and not value[-1].isdigit() for value in values):
        return None
    opt_out_value = suggest_opt_out_value(name)
    if opt_out_value is OptOutValue.NO:
        return _Kind.CONSENT
    return _Kind.REFUSAL if opt_out_value and not is_mixed else _Kind.HINT


def ask_about_columns(header: Sequence[str], sample: Sequence[Sequence[str]], names: Collection[str]) -> list[Risk]:
    """Return a question for each of these columns that may leave people out."""
    kinds = {name: _classify(name, list_values(header, sample, name)) for name in header if name in names}
    return [_ask(name, kind) for name, kind in kinds.items() if kind]


def _ask(name: str, kind: _Kind) -> Risk:
    summary = f"Does the column “{name}” say who must be left out?"
    if kind is _Kind.SUBSCRIPTION:
        note = "It has values such as “subscribed” and “unsubscribed”, which can be read as yes and no."
        return make_question(Question.OPT_OUT, summary, note, choices=(NO_LEAVES_OUT, NOBODY), column=name)
    return make_question(Question.OPT_OUT, summary, "Its name suggests a refusal or a consent.", column=name)


def settle_refusals(
    header: Sequence[str],
    sample: Sequence[Sequence[str]],
    settings: ImportSettings,
    fields: Mapping[str, ContactField],
    *,
    is_reviewed: bool,
) -> tuple[ImportSettings, list[Risk]]:
    """Return the settings with marks for the new columns that leave people out, and the questions that remain."""
    questions = []
    for name in header:
        key = settings.columns.get(name)
        if name == settings.id_column or key == "" or key in settings.opt_out_values:
            continue
        answer = settings.opt_out_answers.get(name)
        if key and key in fields:
            settings = _answer_for_field(settings, fields[key], answer)
            continue
        if answer is None:
            kind = _classify(name, list_values(header, sample, name))
            if kind is None or (not is_reviewed and _has_other_type(settings, name)):
                continue
            is_plain_flag = settings.field_types.get(key or "") is FieldType.BOOLEAN
            if is_reviewed and is_plain_flag and kind in _SUGGESTED:  # The user has removed the suggested mark.
                answer = OptOutAnswer()
            elif kind is _Kind.REFUSAL and not (is_reviewed and key):
                answer = OptOutAnswer(value=OptOutValue.YES, purposes=suggest_purposes(name))
            else:
                questions.append(_ask(name, kind))
                continue
        settings = _apply_answer(settings, name, answer, fields)
    return settings, questions


def _has_other_type(settings: ImportSettings, name: str) -> bool:
    return settings.field_types.get(settings.columns.get(name, "")) not in {None, FieldType.BOOLEAN}


def _answer_for_field(settings: ImportSettings, field: ContactField, answer: OptOutAnswer | None) -> ImportSettings:
    """Let an answer mark an existing field. It cannot overrule what someone has said about that field."""
    if answer is None or answer.value is None or answer.value == field.opt_out_value:
        return settings
    if field.type != FieldType.BOOLEAN or field.opt_out_value or field.holds_no_opt_out:
        raise ContactDataError(
            f"The answer does not fit the field “{field}”. Change that on its page, or omit the answer."
        )
    return settings.replace(opt_out_values=settings.opt_out_values | {field.key: answer.value})


def _apply_answer(
    settings: ImportSettings, name: str, answer: OptOutAnswer, fields: Mapping[str, ContactField]
) -> ImportSettings:
    settings = settings.replace(opt_out_answers=settings.opt_out_answers | {name: answer})
    is_mapped = name in settings.columns
    if answer.value is None:
        if is_mapped or settings.unknown_columns is UnknownColumns.ADD:
            return settings
        return settings.replace(columns=settings.columns | {name: ""})

    if not is_mapped:
        settings = with_new_fields(settings, {name: FieldType.BOOLEAN}, fields)
    key = settings.columns[name]
    return settings.replace(
        field_types=settings.field_types | {key: FieldType.BOOLEAN},
        opt_out_values=settings.opt_out_values | {key: answer.value},
    )


def find_purposes(settings: ImportSettings, column: str) -> Sequence[str]:
    """Return what the mark of a column's new field covers: as answered, or else as its name suggests."""
    answer = settings.opt_out_answers.get(column)
    return answer.purposes if answer and answer.value else suggest_purposes(column)
