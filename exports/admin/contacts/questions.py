"""The forms that answer an import's questions about its file."""

from collections.abc import Sequence
from typing import Any, Final

from django import forms

from exports.admin.base.purposes import PurposesField
from exports.import_settings import Question
from exports.imports.reading.encodings import ENCODINGS
from exports.imports.reading.questions import ANSWERS, NOBODY
from exports.models.import_fields import Risk

_OTHER: Final = "other"


class AnswerForm(forms.Form):
    """Offers the likely answers, and preselects none.

    Args:
        example: The words that the encodings read differently, or the new values. Empty without access to contacts.
    """

    question = forms.CharField(widget=forms.HiddenInput)

    def __init__(self, asked: Risk, example: bytes, **kwargs: Any) -> None:
        super().__init__(initial={"question": asked.question}, **kwargs)
        self._code = asked.code
        self._example = example if asked.question == Question.ENCODING else b""
        self._labels = ANSWERS[Question(asked.question)]
        likely = {answer: self._label(answer) for answer in asked.choices}
        self.fields["answer"] = forms.ChoiceField(label="Which is right?", choices=likely, widget=forms.RadioSelect)
        if asked.question == Question.NEW_VALUES and example:
            self.fields["answer"].label = f"What about {example.decode()}?"
        if asked.question == Question.ENCODING:
            others = [name for name in ENCODINGS if name not in likely and not name.startswith("utf-")]
            self.fields["answer"].choices = likely | {_OTHER: "Neither"}  # type: ignore[attr-defined]
            self.fields["other"] = forms.ChoiceField(
                label="If neither is right",
                choices={"": "Choose an encoding"} | {name: self._label(name) for name in others},
                required=False,
                widget=forms.Select({"data-selects": f"id_answer_{len(likely)}"}),
            )

    def _label(self, answer: str) -> str:
        if not self._example:
            return self._labels[answer]
        text = self._example.decode(answer, "replace")
        printable = "".join(char if char.isprintable() else "\N{REPLACEMENT CHARACTER}" for char in text)
        return f"“{printable}” · {self._labels[answer]}"

    def clean(self) -> None:
        if self.cleaned_data.get("answer") != _OTHER:
            return
        if other := self.cleaned_data.get("other"):
            self.cleaned_data["answer"] = other
        else:
            self.add_error("other", "Choose the encoding that shows the letters correctly.")

    def get_answers(self) -> dict[str, str]:
        return {self._code: self.cleaned_data["answer"]}


class OptOutForm(forms.Form):
    """Asks whether each column leaves people out, with which value and for which purposes. It preselects nothing."""

    question = forms.CharField(widget=forms.HiddenInput, strip=False)

    def __init__(self, questions: Sequence[Risk], **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self._questions = questions
        self.initial = {"question": name_questions(questions)}
        labels = ANSWERS[Question.OPT_OUT]
        for index, asked in enumerate(questions):
            values = {answer.partition(":")[0]: labels[answer] for answer in asked.choices}
            self.fields[f"answer_{index}"] = forms.ChoiceField(
                label=asked.summary, choices=values, help_text=asked.note, widget=forms.RadioSelect
            )
            self.fields[f"purposes_{index}"] = PurposesField(label="If it does, for which purposes?", required=False)

    def clean(self) -> None:
        for index in range(len(self._questions)):
            leaves_out = self.cleaned_data.get(f"answer_{index}", NOBODY) != NOBODY
            if leaves_out and self.cleaned_data.get(f"purposes_{index}") == []:
                self.add_error(f"purposes_{index}", "Tick at least one purpose.")

    def get_answers(self) -> dict[str, str]:
        """Return each answer as a script would give it, by its question's code."""
        answers = {}
        for index, asked in enumerate(self._questions):
            value, purposes = self.cleaned_data[f"answer_{index}"], self.cleaned_data[f"purposes_{index}"]
            answers[asked.code] = value if value == NOBODY else f"{value}:{','.join(purposes)}"
        return answers


def name_questions(questions: Sequence[Risk]) -> str:
    """Return the text by which a submitted form shows that it answers these questions."""
    return " ".join(asked.code for asked in questions)
