"""Forms for the review after a database rewind.

One form records decisions on individual exports and missed runs. The other finishes the review, so that exports can
resume.
"""

from collections.abc import Iterator, Sequence

from django import forms
from django.db.models import TextChoices
from django.http import QueryDict
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from exports.queries.rewind_review import NumberSequence, Review, ReviewItem

MAX_SEQUENCE_NUMBER = 999_999_999


class Decision(TextChoices):
    """A reviewer's decision on an unfinished export or a missed run."""

    SEND = "send", gettext_lazy("Send")
    DROP = "drop", gettext_lazy("Do not send")


class DecisionsForm(forms.Form):
    """The form for deciding which unfinished exports and missed scheduled runs to send after a database rewind.

    Each export or run has an optional form field, named after its export ID.
    """

    others = forms.ChoiceField(
        label=gettext_lazy("Rows left undecided above"),
        choices=[
            ("", gettext_lazy("Decide later")),
            (Decision.SEND.value, gettext_lazy("Send those marked “No file now”")),
            (Decision.DROP.value, Decision.DROP.label),
        ],
        required=False,
    )

    def __init__(self, items: Sequence[ReviewItem], data: QueryDict | None = None) -> None:
        super().__init__(data)
        self.items = items
        for item in items:
            allowed = [Decision.DROP] if item.file else list(Decision)
            self.fields[str(item.export_id)] = forms.ChoiceField(
                label=_("Decision on %s") % item.export_id,
                choices=[("", _("Undecided")), *((each.value, each.label) for each in allowed)],
                required=False,
                error_messages={"invalid_choice": _("The partner already has this file. Choose “Do not send”.")},
            )

    def rows(self) -> list[tuple[ReviewItem, forms.BoundField]]:
        """Return an (item, decision field) pair for each export or missed scheduled run under review."""
        return [(item, self[str(item.export_id)]) for item in self.items]

    def get_decisions(self) -> Iterator[tuple[ReviewItem, Decision]]:
        """Yield (item, decision) for each item of the rewind review that the user has decided.

        The field `others` holds the default decision for items that were displayed but left blank. If the default is to
        send, it applies only to items whose file is known to be absent from the partner's server.
        """
        others = self.cleaned_data["others"]
        for item, field in self.rows():
            if choice := self.cleaned_data[field.name]:
                yield item, Decision(choice)
            elif others and field.name in self.data and (others == Decision.DROP or item.is_absent):
                yield item, Decision(others)


class FinishForm(forms.Form):
    """The form that finishes the review after a database rewind (a restore or failover that lost data).

    The reviewer enters the next sequence numbers for partners' files, and confirms that the changes lost in the rewind
    have been made again.
    """

    cancellations = forms.BooleanField(label=gettext_lazy("Cancellations and pauses are entered again"))
    privacy_requests = forms.BooleanField(label=gettext_lazy("Privacy requests are entered again"))
    imports = forms.BooleanField(label=gettext_lazy("Contact imports and edits are repeated"))
    contracts = forms.BooleanField(label=gettext_lazy("Contract and schedule changes are made again"))
    access = forms.BooleanField(label=gettext_lazy("Revoked API tokens and user access are revoked again"))
    deltas = forms.BooleanField(label=gettext_lazy("Delta partners will replace their lists with the next file"))
    reason = forms.CharField(
        label=gettext_lazy("What happened"),
        help_text=gettext_lazy("Saved permanently in the audit log."),
        max_length=500,
    )

    def __init__(self, review: Review, data: QueryDict | None = None) -> None:
        super().__init__(data)
        if names := ", ".join(destination.name for destination in review.delta_destinations):
            help_text = _("Baselines start empty for %s: the next file has every contact and no removal rows.")
            self.fields["deltas"].help_text = help_text % names
        else:
            del self.fields["deltas"]
        self._sequences = {f"next-{each.destination.id}-{each.day}": each for each in review.sequences}
        for name, sequence in self._sequences.items():
            self.fields[name] = forms.IntegerField(
                label=_("Next number for %s") % sequence.destination.name,
                initial=sequence.min_next_number,
                min_value=sequence.min_next_number,
                max_value=MAX_SEQUENCE_NUMBER,
            )

    def sequence_rows(self) -> list[tuple[NumberSequence, forms.BoundField]]:
        """Return a (sequence, form field) pair for each sequence that numbers a partner's files."""
        return [(sequence, self[name]) for name, sequence in self._sequences.items()]

    def confirmations(self) -> list[forms.BoundField]:
        """Return the form's confirmation fields, which are all fields except the sequence numbers."""
        return [field for field in self if field.name not in self._sequences]

    def get_next_numbers(self) -> list[tuple[NumberSequence, int]]:
        """Return a (sequence, next number) pair for each file sequence number that the reviewer entered."""
        return [(sequence, self.cleaned_data[name]) for name, sequence in self._sequences.items()]
