"""The form that asks what a partner said about each of several files."""

from collections import defaultdict
from collections.abc import Sequence
from functools import cached_property
from typing import Final, NamedTuple
from uuid import UUID

from django import forms
from django.http import QueryDict
from django.utils import timezone
from django.utils.text import get_text_list

from exports.admin.base.forms import ActionForm, radio_choice
from exports.admin.exports.partner_message import NEVER_RECEIVED, RECEIVED, find_first_sending
from exports.models import BulkAction
from exports.queries.delivery_case import find_shared_names
from exports.states import Status
from exports.support.dates import format_day
from exports.support.printable import make_printable
from reconciliation.admin.answer_form import ask_who_told
from reconciliation.admin.bulk_cards import MAX_ROWS, FileRow, describe_file
from reconciliation.admin.pasted_names import MAX_QUOTED_LENGTH, PasteError, read_pasted_files
from reconciliation.answers import ArrivalAnswer
from reconciliation.bulk_reconciliation import find_other_exports_at_risk
from reconciliation.case import AttemptCase
from reconciliation.proposals import PartnerReply, PastedFile, list_names

MAX_QUOTED_NAMES: Final = 10
TICKS: Final = (
    (ArrivalAnswer.RECEIVED, RECEIVED),
    (ArrivalAnswer.MISSING, NEVER_RECEIVED),
    ("", "They didn't say"),
)


class AnswerRow(NamedTuple):
    file: FileRow
    field: forms.BoundField


def _paste_box(label: str) -> forms.CharField:
    return forms.CharField(label=label, required=False, widget=forms.Textarea({"rows": 4, "spellcheck": "false"}))


class ReplyForm(ActionForm):
    """Takes an answer about each of `cases`, by a tick in its row or by its pasted name.

    The form is never stale, because each answer names its file. A row that was shown still counts after a colleague
    has decided its export, so that a yes can dispute that decision.

    Attributes:
        cases: In the order of sending.
        asked: The exports that the form asks about. The first `MAX_ROWS` are in `rows`, by export ID.
    """

    received = _paste_box(RECEIVED)
    never_received = _paste_box(NEVER_RECEIVED)
    evidence_ref = ask_who_told()

    def __init__(self, data: QueryDict | None, *, action: BulkAction, cases: Sequence[AttemptCase]) -> None:
        super().__init__(data, initial=action.form_values)
        self.action = action
        self.cases = cases

        shown = {case.job.id for case in cases if case.job.delivery_authorized_at and self._was_shown(case)}
        self.asked = [
            case.history for case in cases if case.job.status == Status.OUTCOME_UNKNOWN or case.job.id in shown
        ]
        self.rows: dict[UUID, AnswerRow] = {}
        for position, history in enumerate(self.asked):
            if position < MAX_ROWS or history.job.id in shown:
                part = history.partial_file
                file = describe_file(history, f"{part.advice} Open this export to record that." if part else "")
                name = _name_field(history.job.id)
                self.fields[name] = radio_choice(f"{file.name}, {file.sent}", TICKS, required=False)
                self.rows[history.job.id] = AnswerRow(file, self[name])

    def _was_shown(self, case: AttemptCase) -> bool:
        name = _name_field(case.job.id)
        return name in self.data or name in self.initial

    @property
    def entered_values(self) -> dict[str, str]:
        return {field.name: field.data for field in self if field.data}

    @property
    def since(self) -> str:
        """The start of the period that the log must cover, such as "06:00 today"."""
        start = timezone.localtime(find_first_sending(self.asked))
        day = "today" if start.date() == timezone.localdate() else f"on {format_day(start)}"
        return f"{start:%H:%M} {day}"

    @property
    def latest_row(self) -> AnswerRow:
        return list(self.rows.values())[-1]

    @cached_property
    def reply(self) -> PartnerReply:
        values = self.cleaned_data
        ticks = {job_id: values[row.field.name] for job_id, row in self.rows.items()}
        received = defaultdict(list)
        for file in values["received"]:
            received[file.name].append(file)
        return PartnerReply(
            reference=values["evidence_ref"],
            entered_by=self.action.requested_by,
            ticks={job_id: ArrivalAnswer(tick) for job_id, tick in ticks.items() if tick},
            received=dict(received),
            never_received={file.name for file in values["never_received"]},
            shared_names=find_shared_names([history.job for history in self.asked]),
        )

    def describe_other_names(self) -> str:
        """Say which pasted names count for no export. Return an empty string if there are none."""
        received = self.reply.received.keys() - self._names_at_risk  # Those are added to the action.
        others = received.union(self.reply.never_received) - self._chosen_names
        return f"Not among these files, so nothing is recorded about: {_quote_names(others)}." if others else ""

    @cached_property
    def _chosen_names(self) -> set[str]:
        return {name for case in self.cases for name in list_names(case)}

    @cached_property
    def _names_at_risk(self) -> set[str]:
        return set(filter(None, find_other_exports_at_risk(self.action).values_list("expected_file_name", flat=True)))

    def clean_received(self) -> list[PastedFile]:
        return self._read_box("received", RECEIVED)

    def clean_never_received(self) -> list[PastedFile]:
        return self._read_box("never_received", NEVER_RECEIVED)

    def _read_box(self, name: str, heading: str) -> list[PastedFile]:
        try:
            return read_pasted_files(self.cleaned_data[name], heading, self._chosen_names | self._names_at_risk)
        except PasteError as error:
            raise forms.ValidationError(str(error)) from error

    def clean(self) -> None:
        if self.errors:
            return
        reply = self.reply
        conflicts = reply.received.keys() & reply.never_received
        for case in self.cases:
            if reply.says_received(case) and reply.says_never_received(case):
                conflicts.add(case.sent.name)
        if conflicts:
            raise forms.ValidationError(
                f"Entered both as “{RECEIVED}” and as “{NEVER_RECEIVED}”: {_quote_names(conflicts)}. "
                "Check the rows and the boxes. If they said both, ask them which is right."
            )


def _name_field(job_id: UUID) -> str:
    return f"answer-{job_id}"


def _quote_names(names: set[str]) -> str:
    quoted = [make_printable(name, MAX_QUOTED_LENGTH) for name in sorted(names)[:MAX_QUOTED_NAMES]]
    if len(names) > MAX_QUOTED_NAMES:
        quoted.append(f"{len(names) - MAX_QUOTED_NAMES:,} more")
    return str(get_text_list(quoted, "and"))
