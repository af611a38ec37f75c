"""The inputs with which a user chooses purposes, and says whether a file is a stop file."""

from collections.abc import Iterable
from typing import Any, Final

from django import forms
from django.core.exceptions import ValidationError

from exports.purposes import ALL_MARKETING, Purpose, list_all_purposes, read_purposes

NEEDS_ANSWER: Final = "A condition selects opt-outs. Say whether this is a stop file."

_ALL: Final = "all"
_CHOSEN: Final = "chosen"
_SCOPES: Final = {_ALL: "All purposes", ALL_MARKETING: "All marketing", _CHOSEN: "Only the ticked purposes"}


class PurposesField(forms.MultipleChoiceField):
    widget = forms.CheckboxSelectMultiple

    def __init__(self, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.offer(Purpose)

    def offer(self, purposes: Iterable[str]) -> None:
        self.choices = [(purpose.value, purpose.label) for purpose in map(Purpose, purposes)]

    def clean(self, value: Any) -> list[str]:
        return read_purposes(super().clean(value))


class StopFileField(forms.TypedChoiceField):
    """Has no default, because either wrong answer gets someone contacted. See components/stop_file.html."""

    widget = forms.RadioSelect

    def __init__(self) -> None:
        super().__init__(
            label="A condition selects opt-outs. Is this a stop file?",
            choices=[
                (True, "Yes: the partner must not contact these people. No opt-out field leaves anyone out."),
                (False, "No: they will be contacted, for example to ask for consent. Their other opt-outs apply."),
            ],
            coerce=lambda value: value == "True",
            empty_value=None,
            required=False,
        )


class ScopeForm(forms.Form):
    """Asks what an objection covers, and leaves the answer in `cleaned_data["purposes"]`."""

    scope = forms.ChoiceField(
        label="The objection covers",
        choices=_SCOPES,
        initial=_ALL,
        required=False,
        widget=forms.RadioSelect,
        help_text="“All purposes” also leaves the person out of the files that their membership, cover or pay needs.",
    )
    purposes = PurposesField(label="Single purposes", required=False)

    def clean_purposes(self) -> list[str]:
        scope = self.cleaned_data.get("scope")
        ticked: list[str] = self.cleaned_data["purposes"]
        if scope == _CHOSEN:
            if not ticked:
                raise ValidationError("Tick at least one purpose.")
            return ticked
        if ticked:
            raise ValidationError(f"Choose “{_SCOPES[_CHOSEN]}”, or untick these.")
        return read_purposes([ALL_MARKETING]) if scope == ALL_MARKETING else list_all_purposes()
