"""The base form and field factories of console actions."""

from datetime import date, datetime, time
from enum import Enum, auto
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.db.models import Q
from django.forms.boundfield import BoundField
from django.forms.models import ModelChoiceIterator
from django.http import HttpRequest, QueryDict
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from exports.ids import validate_request_id
from exports.models import Destination

MAX_REASON_LENGTH = 2_000
"""Characters; a reason is read by people in a timeline, not a document."""
MAX_LINE_LENGTH = 255
"""Characters of a reference or a source somebody types into one line."""
MAX_CHOICES = 500
"""Destinations in one list to choose from."""
CONFIRMED, CHANGE = "confirmed", "change"
"""Names of the buttons of the page on which answers are checked."""
INCOMPLETE_FORM = gettext_lazy("This page is incomplete. Load it again; nothing was done.")


class FormStep(Enum):
    """Where a person is between opening a form and acting."""

    FILL_IN = auto()
    CHECK = auto()
    ACT = auto()


class ActionForm(forms.Form):
    """An action's form. It is validated on the server only, so that all errors appear in one summary."""

    use_required_attribute = False

    def __init__(self, *arguments: Any, **named: Any) -> None:
        super().__init__(*arguments, **named)
        self.label_suffix = ""
        for field in self.fields.values():
            if str(field.error_messages["required"]) == str(forms.Field.default_error_messages["required"]):
                field.error_messages["required"] = _("Fill in “{}”.").format(field.label)

    @property
    def answers(self) -> list[tuple[str, str]]:
        """What a person has filled in, by label, as they read it."""
        return [(str(field.label), _read(field, self.cleaned_data.get(field.name))) for field in self.visible_fields()]


class _FirstChoices(ModelChoiceIterator):  # type: ignore[type-arg] # generic to the type checker only
    """What a list offers: no more than a page can carry."""

    def __init__(self, field: Any) -> None:
        super().__init__(field)
        self.queryset = field.queryset[:MAX_CHOICES]


class DestinationField(forms.ModelChoiceField):  # type: ignore[type-arg] # the same
    """One of the destinations in its `queryset`: the first of them are offered, every one is taken."""

    iterator = _FirstChoices

    def __init__(self, **options: Any) -> None:
        nothing: dict[str, Any] = {"queryset": Destination.objects.none(), "empty_label": gettext_lazy("Choose one")}
        super().__init__(**nothing | options)
        self.error_messages["invalid_choice"] = _("This partner is no longer enabled. Choose another one.")


def posted_data(request: HttpRequest) -> QueryDict | None:
    """Return what a form was sent with, be it nothing; None when it is only opened."""
    return request.POST if request.method == "POST" else None


def current_step(request: HttpRequest, form: ActionForm) -> FormStep:
    """Tell what a request asks for: to fill the form in, to check the answers, or to act on them."""
    if request.method != "POST" or CHANGE in request.POST or not form.is_valid():
        return FormStep.FILL_IN
    return FormStep.ACT if CONFIRMED in request.POST else FormStep.CHECK


def long_text(
    label: Any, *, required: bool = True, help_text: Any = "", rows: int = 3, **named: Any
) -> forms.CharField:
    """Return a field for a few sentences."""
    widget = forms.Textarea({"rows": rows, "cols": 60})
    return forms.CharField(
        label=label, required=required, help_text=help_text, max_length=MAX_REASON_LENGTH, widget=widget, **named
    )


def short_text(label: Any, *, required: bool = True, help_text: Any = "", **named: Any) -> forms.CharField:
    """Return a field for one line."""
    widget = forms.TextInput({"size": 50, "autocomplete": "off"})
    return forms.CharField(
        label=label, required=required, help_text=help_text, max_length=MAX_LINE_LENGTH, widget=widget, **named
    )


def conditional(field: forms.CharField) -> forms.CharField:
    """Mark a field that the form's `clean()` requires in some cases, so that it is not labelled as optional."""
    field.required = False
    field.is_conditional = True  # type: ignore[attr-defined] # read by the field template
    return field


def radio_choice(label: Any, choices: list[tuple[str, Any]], *, help_text: Any = "", **named: Any) -> forms.ChoiceField:
    """Return a question with a few answers, none of them chosen beforehand."""
    return forms.ChoiceField(label=label, choices=choices, help_text=help_text, widget=forms.RadioSelect(), **named)


def past_time(label: Any) -> forms.DateTimeField:
    """Return a field for a past time in the user's time zone, defaulting to now."""
    widget = forms.DateTimeInput({"type": "datetime-local"}, format="%Y-%m-%dT%H:%M")
    return forms.DateTimeField(label=label, widget=widget, initial=timezone.now, validators=[_check_past])


def _check_past(at: Any) -> None:
    if at > timezone.now():
        raise ValidationError(_("This time is in the future."))


def hidden_uuid() -> forms.UUIDField:
    """Return the field that carries the id of a request from the page to the act."""
    return forms.UUIDField(
        widget=forms.HiddenInput(),
        validators=[validate_request_id],
        error_messages={"required": INCOMPLETE_FORM, "invalid": INCOMPLETE_FORM},
    )


def _read(field: BoundField, value: Any) -> str:
    if isinstance(field.field, forms.ChoiceField):
        return str(dict(field.field.choices).get(value, value))  # type: ignore[arg-type] # no groups here
    if value in (None, ""):
        return "—"
    return f"{timezone.localtime(value):%Y-%m-%d %H:%M}" if hasattr(value, "strftime") else str(value)


class DateRangeForm(forms.Form):
    """An optional range of days in the user's time zone. Both ends are inclusive."""

    start = forms.DateField(label=gettext_lazy("From"), required=False, widget=forms.DateInput({"type": "date"}))
    end = forms.DateField(label=gettext_lazy("To"), required=False, widget=forms.DateInput({"type": "date"}))

    def clean_end(self) -> date | None:
        """Reject a range that ends before it starts."""
        end: date | None = self.cleaned_data["end"]
        if end and end < (self.cleaned_data.get("start") or end):
            raise forms.ValidationError(_("The end date is before the start date."))
        return end

    def get_range(self, column: str) -> Q:
        """Return the condition that a timestamp column lies within the range."""
        condition, zone = Q(), timezone.get_current_timezone()
        if start := self.cleaned_data["start"]:
            condition &= Q(**{f"{column}__gte": datetime.combine(start, time.min, zone)})
        if end := self.cleaned_data["end"]:
            condition &= Q(**{f"{column}__lte": datetime.combine(end, time.max, zone)})
        return condition
