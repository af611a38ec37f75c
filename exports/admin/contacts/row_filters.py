"""The inputs that let a list or objections take only some rows of a file."""

from collections.abc import Sequence

from django import forms

from exports.import_settings import RowFilter
from exports.imports.feeds.filters import read_filter
from exports.imports.targets.chosen_rows import find_filter_column


class RowFilterForm(forms.Form):
    """After validation, `cleaned_data["only"]` is the filter, if the user has changed its inputs."""

    only_column = forms.CharField(
        label="Take only the rows whose column",
        required=False,
        help_text="Such as Outcome. By default, a file's feed decides, and a new feed takes all rows.",
    )
    only_values = forms.CharField(
        label="has one of these values",
        required=False,
        widget=forms.Textarea({"rows": 2}),
        help_text="One on each line, such as DO NOT CALL. Case and spaces do not count.",
    )

    def show_filter(self, only: RowFilter | None, header: Sequence[str]) -> None:
        """Offer the columns of a known header, and start from the present filter."""
        only = only or RowFilter()
        column = find_filter_column(header, only) or only.column
        choices = {"": "None: take all rows"} | {name: name for name in [*header, column] if name}
        label = self.fields["only_column"].label
        self.fields["only_column"] = forms.ChoiceField(label=label, choices=choices, initial=column, required=False)
        self.fields["only_values"].initial = "\r\n".join(only.all_values)  # as a browser sends it back

    def clean_only_values(self) -> str:
        text: str = self.cleaned_data["only_values"]
        column = self.cleaned_data.get("only_column", "")
        if not {"only_column", "only_values"}.isdisjoint(self.changed_data):
            pairs = [(column, value) for value in text.splitlines() if value.strip()]
            try:
                self.cleaned_data["only"] = read_filter(pairs) if column or text else RowFilter()
            except ValueError as error:
                raise forms.ValidationError(f"{error} Or leave both empty.") from None
        return text
