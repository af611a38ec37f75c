"""The editor's inputs for the width, alignment and pad character of each column of a fixed-width file."""

from collections.abc import Iterator, Sequence

from django import forms
from django.http import QueryDict

from exports.admin.base.rows import Row
from exports.admin.contract_text import describe_choice
from exports.contracts.selection import MAX_WIDTH, Alignment
from exports.contracts.widths import WIDTH_KEYS, remove_width


class WidthForm(forms.Form):
    title = forms.CharField(required=False, strip=False, widget=forms.HiddenInput)
    width = forms.IntegerField(label="Width in bytes", min_value=1, max_value=MAX_WIDTH, required=False)
    align = forms.ChoiceField(
        label="Alignment", choices=[(side, describe_choice(side)) for side in Alignment], required=False
    )
    pad = forms.RegexField(
        r"\A[!-~]\Z",
        label="Pad character",
        strip=True,
        required=False,
        widget=forms.TextInput({"placeholder": "Space", "maxlength": 1}),
        error_messages={"invalid": "Enter one ASCII character, such as 0."},
    )


class WidthForms:
    """One form for each of a draft's columns, which may be invalid."""

    def __init__(self, data: QueryDict | None, columns: Sequence[Row]) -> None:
        self._columns = columns
        self.forms = []
        for index, column in enumerate(columns):
            title = column.get("header") or column.get("field", "")
            prefix = f"widths-{index}"
            # If the columns were changed in another tab, what was posted belongs to another one.
            is_posted = data is not None and data.get(f"{prefix}-title") == title
            initial = column | {"title": title, "pad": column.get("pad", "").strip()}
            self.forms.append(WidthForm(data if is_posted else None, prefix=prefix, initial=initial))

    def __iter__(self) -> Iterator[WidthForm]:
        return iter(self.forms)

    def apply(self) -> list[Row]:
        """Return the columns with the valid inputs. Without a width, the others have no meaning."""
        columns = []
        for column, form in zip(self._columns, self.forms, strict=True):
            if not form.is_bound:
                columns.append(column)
                continue
            valid = [name for name in WIDTH_KEYS if name not in form.errors]
            entered = {name: form.cleaned_data[name] for name in valid if form.cleaned_data[name]}
            columns.append(remove_width(column) | (entered if "width" in entered else {}))
        return columns

    def show_problem(self, index: int, message: str) -> bool:
        """Show a problem at its column, unless an invalid input explains it. Return False if it was not posted."""
        form = self.forms[index]
        if form.is_valid():
            form.add_error("width", message)
        return form.is_bound
