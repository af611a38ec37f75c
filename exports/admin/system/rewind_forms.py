"""Forms for the review that follows a database rewind, such as a restore from backup.

In the first form, a user decides whether to send each unfinished export and each scheduled run that was
missed. The second form finishes the review, so that exports can resume.
"""

from collections.abc import Iterator, Sequence

from django import forms
from django.db.models import TextChoices
from django.http import QueryDict

from exports.queries.rewind_review import NumberSequence, Review, ReviewItem

MAX_SEQUENCE_NUMBER = 999_999_999


class Decision(TextChoices):
    SEND = "send", "Send"
    DROP = "drop", "Do not send"


class DecisionsForm(forms.Form):
    """The form for deciding what to send after a database rewind.

    It has an optional field for each unfinished export and for each scheduled run that was missed. The
    field name is the export's ID. For a missed run, this is the ID that its export would have had.
    """

    others = forms.ChoiceField(
        label="Rows left undecided above",
        choices=[
            ("", "Decide later"),
            (Decision.SEND.value, "Send those marked “No file now”"),
            (Decision.DROP.value, Decision.DROP.label),
        ],
        required=False,
    )

    def __init__(self, items: Sequence[ReviewItem], data: QueryDict | None = None) -> None:
        super().__init__(data)
        self.items = items
        for item in items:
            choices = [("", "Undecided"), *Decision.choices]
            if item.file:  # The partner has it already.
                choices.remove((Decision.SEND.value, Decision.SEND.label))
            self.fields[str(item.export_id)] = forms.ChoiceField(
                label=f"Decision on {item.export_id}",
                choices=choices,
                required=False,
                error_messages={"invalid_choice": "The partner already has this file. Choose “Do not send”."},
            )

    def rows(self) -> list[tuple[ReviewItem, forms.BoundField]]:
        return [(item, self[str(item.export_id)]) for item in self.items]

    def get_decisions(self) -> Iterator[tuple[ReviewItem, Decision]]:
        """Yield an `(item, decision)` pair for each unfinished export or missed run that has a decision.

        If an item was displayed but left blank, use the value of the `others` field. If that value is "send",
        use it only if the item's file is known to be absent from the partner's server.
        """
        others = self.cleaned_data["others"]
        for item, field in self.rows():
            if choice := self.cleaned_data[field.name]:
                yield item, Decision(choice)
            elif field.name not in self.data:
                continue  # The reviewer has not seen this item.
            elif others == Decision.DROP:
                yield item, Decision.DROP
            elif others == Decision.SEND and item.is_absent:
                yield item, Decision.SEND


class FinishForm(forms.Form):
    """The form that completes the review of a database rewind.

    The reviewer confirms that everything lost in the rewind, such as cancellations and privacy requests,
    has been entered again. If a partner's files are numbered, the reviewer also enters the next sequence
    number.
    """

    cancellations = forms.BooleanField(label="Cancellations and pauses are entered again")
    privacy_requests = forms.BooleanField(label="Privacy requests are entered again")
    imports = forms.BooleanField(label="Contact imports and edits are repeated")
    contracts = forms.BooleanField(label="Changes to partners, contracts and schedules are made again")
    access = forms.BooleanField(label="Revoked API tokens and user access are revoked again")
    deltas = forms.BooleanField(label="Partners that get only changes will replace their lists with the next file")
    reason = forms.CharField(
        label="What happened",
        help_text="Saved permanently in the audit log.",
        max_length=500,
    )

    def __init__(self, review: Review, data: QueryDict | None = None) -> None:
        super().__init__(data)
        if names := ", ".join(destination.name for destination in review.delta_destinations):
            self.fields["deltas"].help_text = f"The next file for {names} has every contact."
        else:
            del self.fields["deltas"]

        self._sequences: dict[str, NumberSequence] = {}
        for sequence in review.sequences:
            name = f"next-{sequence.destination.id}-{sequence.day}"
            self._sequences[name] = sequence
            self.fields[name] = forms.IntegerField(
                label=f"Next number for {sequence.destination.name}",
                initial=sequence.min_next_number,
                min_value=sequence.min_next_number,
                max_value=MAX_SEQUENCE_NUMBER,
            )

    def sequence_rows(self) -> list[tuple[NumberSequence, forms.BoundField]]:
        return [(sequence, self[name]) for name, sequence in self._sequences.items()]

    def confirmations(self) -> list[forms.BoundField]:
        return [field for field in self if field.name not in self._sequences]

    def get_next_numbers(self) -> list[tuple[NumberSequence, int]]:
        return [(sequence, self.cleaned_data[name]) for name, sequence in self._sequences.items()]
