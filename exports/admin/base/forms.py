"""The base form for console actions, and helper functions that create form fields."""

from collections.abc import Sequence
from datetime import date, datetime, time
from enum import Enum, auto
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from django.db.models import Q, QuerySet
from django.forms.boundfield import BoundField
from django.forms.models import ModelChoiceIterator
from django.http import HttpRequest, QueryDict
from django.utils import timezone

from exports.choices import TransportKind
from exports.models import Destination
from exports.support.dates import format_time
from exports.support.ids import validate_request_id

MAX_REASON_LENGTH = 2_000
MAX_LINE_LENGTH = 255
MAX_CHOICES = 500
"""The maximum number of partners shown in a select box."""
CONFIRMED = "confirmed"
CHANGE = "change"
DEFAULT_REQUIRED_MESSAGE = forms.Field().error_messages["required"]
NAME_RULE = "Use only the letters a to z, digits, hyphens and underscores."
"""Replaces the error of a `SlugField`, which names that term."""
INCOMPLETE_FORM = "This page is incomplete. Nothing was changed. Reload it and try again."


class FormStep(Enum):
    FILL_IN = auto()
    REVIEW = auto()
    EXECUTE = auto()


class ActionForm(forms.Form):
    """The base form for console actions.

    It is validated only on the server, so that all errors appear in one summary.
    """

    use_required_attribute = False

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.label_suffix = ""
        for field in self.fields.values():
            if field.error_messages["required"] == DEFAULT_REQUIRED_MESSAGE:
                field.error_messages["required"] = f"Fill in “{field.label}”."

    @property
    def answers(self) -> list[tuple[str, str]]:
        """The label and formatted value of each visible field."""
        return [
            (str(field.label), _format_value(field, self.cleaned_data.get(field.name)))
            for field in self.visible_fields()
        ]


class _LimitedChoiceIterator(ModelChoiceIterator):  # type: ignore[type-arg] # generic to the type checker only
    def __init__(self, field: Any) -> None:
        super().__init__(field)
        self.queryset = field.queryset[:MAX_CHOICES]


class DestinationField(forms.ModelChoiceField):  # type: ignore[type-arg] # generic to the type checker only
    """A form field for choosing a partner.

    It displays up to `MAX_CHOICES` partners, but accepts any partner in its queryset.
    """

    iterator = _LimitedChoiceIterator

    def __init__(self, **options: Any) -> None:
        defaults: dict[str, Any] = {"queryset": Destination.objects.none(), "empty_label": "Choose one"}
        super().__init__(**defaults | options)
        self.error_messages["invalid_choice"] = "This partner is no longer enabled. Choose another one."


def exclude_downloads(partners: QuerySet[Destination]) -> QuerySet[Destination]:
    """Leave out the partners whose files only the person who starts the export can fetch."""
    return partners.exclude(kind__in=[kind for kind in TransportKind if kind.traits.needs_user])


def hide_only_tenant(field: Any) -> None:
    """Fill in and hide a field for choosing tenants, if there is only one to choose."""
    tenants = list(field.queryset)
    if len(tenants) != 1:
        return
    if isinstance(field, forms.ModelMultipleChoiceField):
        field.widget = forms.MultipleHiddenInput()
        field.initial = tenants
    else:
        field.widget = forms.HiddenInput()
        field.initial = tenants[0]


def posted_data(request: HttpRequest) -> QueryDict | None:
    return request.POST if request.method == "POST" else None


def current_step(request: HttpRequest, form: ActionForm) -> FormStep:
    """Return how far a user has come in a form whose answers they review before it takes effect."""
    if request.method != "POST" or CHANGE in request.POST or not form.is_valid():
        return FormStep.FILL_IN
    if CONFIRMED in request.POST:
        return FormStep.EXECUTE
    return FormStep.REVIEW


class MultilineField(forms.CharField):
    """Counts a line break as one character, as `maxlength` does. A browser submits it as CR LF (HTML, "textarea")."""

    def to_python(self, value: Any) -> str:
        text = super().to_python(value) or ""
        return text.replace("\r\n", "\n")


def long_text(
    label: str, *, required: bool = True, help_text: str = "", rows: int = 3, **kwargs: Any
) -> forms.CharField:
    widget = forms.Textarea({"rows": rows, "cols": 60})
    return MultilineField(
        label=label, required=required, help_text=help_text, max_length=MAX_REASON_LENGTH, widget=widget, **kwargs
    )


def short_text(
    label: str, *, required: bool = True, help_text: str = "", max_length: int = MAX_LINE_LENGTH, **kwargs: Any
) -> forms.CharField:
    widget = forms.TextInput({"size": 50, "autocomplete": "off"})
    return forms.CharField(
        label=label, required=required, help_text=help_text, max_length=max_length, widget=widget, **kwargs
    )


def conditional[FieldT: forms.Field](field: FieldT) -> FieldT:
    """Mark a field as conditionally required, so that it is not labelled as optional.

    The form's `clean()` enforces the requirement.
    """
    field.required = False
    field.is_conditional = True  # type: ignore[attr-defined] # read by the field template
    return field


def radio_choice(
    label: str,
    choices: Sequence[tuple[str, str]],
    *,
    help_text: str = "",
    **kwargs: Any,
) -> forms.ChoiceField:
    return forms.ChoiceField(label=label, choices=choices, help_text=help_text, widget=forms.RadioSelect(), **kwargs)


def past_time(label: str) -> forms.DateTimeField:
    """Return a date and time form field that rejects future times.

    The field uses the user's time zone and defaults to the current time.
    """
    widget = forms.DateTimeInput({"type": "datetime-local"}, format="%Y-%m-%dT%H:%M")
    return forms.DateTimeField(label=label, widget=widget, initial=timezone.now, validators=[_check_past])


def _check_past(at: datetime) -> None:
    if at > timezone.now():
        raise ValidationError("This time is in the future.")


def hidden_uuid() -> forms.UUIDField:
    return forms.UUIDField(
        widget=forms.HiddenInput(),
        validators=[validate_request_id],
        error_messages={"required": INCOMPLETE_FORM, "invalid": INCOMPLETE_FORM},
    )


def _format_value(field: BoundField, value: Any) -> str:
    if isinstance(field.field, forms.ChoiceField):
        return str(dict(field.field.choices).get(value, value))  # type: ignore[arg-type] # the choices have no option groups
    if value in (None, ""):
        return "—"
    if isinstance(value, datetime):
        return format_time(timezone.localtime(value))
    return str(value)


class DateRangeForm(forms.Form):
    """An optional range of days in the user's time zone. Both ends are inclusive."""

    start = forms.DateField(label="From", required=False, widget=forms.DateInput({"type": "date"}))
    end = forms.DateField(label="To", required=False, widget=forms.DateInput({"type": "date"}))

    def clean_end(self) -> date | None:
        start: date | None = self.cleaned_data.get("start")
        end: date | None = self.cleaned_data["end"]
        if start and end and end < start:
            raise forms.ValidationError("The end date is before the start date.")
        return end

    def get_range(self, column: str) -> Q:
        condition = Q()
        zone = timezone.get_current_timezone()
        if start := self.cleaned_data["start"]:
            condition &= Q(**{f"{column}__gte": datetime.combine(start, time.min, zone)})
        if end := self.cleaned_data["end"]:
            condition &= Q(**{f"{column}__lte": datetime.combine(end, time.max, zone)})
        return condition


class SecretTextarea(forms.Textarea):
    """A text area that never renders its value."""

    def format_value(self, value: object) -> None:
        """Return None, so that the secret never appears in the widget's HTML."""
