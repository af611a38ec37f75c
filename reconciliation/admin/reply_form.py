"""The form that asks what a partner said about several files."""

from collections.abc import Sequence
from typing import Any, Final, NamedTuple

from django import forms
from django.forms.boundfield import BoundWidget
from django.utils import timezone

from exports.admin.base.forms import ActionForm, conditional, radio_choice
from exports.admin.exports.partner_message import find_first_sending, has_control_files
from exports.models import BulkAction
from exports.states import Status
from exports.support.dates import format_day
from reconciliation.admin.answer_form import ask_who_told
from reconciliation.answers import ArrivalAnswer
from reconciliation.bulk_reconciliation import find_other_exports_at_risk
from reconciliation.case import AttemptCase
from reconciliation.partner_list import PartnerList, PartnerListError, read_partner_list
from reconciliation.proposals import PartnerReply, ReplyKind, is_mentioned, list_names

MAX_UPLOAD_BYTES: Final = 20 * 1024 * 1024
LIST: Final = "list"
SAME_FOR_ALL: Final[dict[str, ReplyKind]] = {
    ArrivalAnswer.RECEIVED: ReplyKind.ALL,
    ArrivalAnswer.MISSING: ReplyKind.NONE_IN_LOG,
    ArrivalAnswer.UNSURE: ReplyKind.UNSURE,
}
NOT_A_LOG: Final = (
    "This list shows a folder, so it lacks the files that their system has picked up. "
    "Select “Their folder”, or ask for the names in the server's log."
)
NAMES_NONE: Final = (
    "The list names none of these files. Is it the right partner's? "
    "If their log has none of them, select that answer instead."
)


class ReplyOption(NamedTuple):
    radio: BoundWidget
    label: str
    consequence: str
    takes_list: bool = False


class ReplyForm(ActionForm):
    """Asks about those of `cases` whose outcome is unknown."""

    statement = radio_choice(
        "What did they say?",
        [(value, value) for value in (ArrivalAnswer.RECEIVED, LIST, ArrivalAnswer.MISSING, ArrivalAnswer.UNSURE)],
        error_messages={"required": "Select what they said."},
    )
    lines = conditional(forms.CharField(label="Paste the names", widget=forms.Textarea({"rows": 4, "cols": 60})))
    file = conditional(forms.FileField(label="Or choose a file", allow_empty_file=True))
    source = conditional(
        radio_choice("Where is the list from?", [(kind, kind) for kind in ReplyKind if kind.is_list]),
    )
    evidence_ref = ask_who_told()

    def __init__(self, *args: Any, action: BulkAction, cases: Sequence[AttemptCase]) -> None:
        super().__init__(*args)
        self.action = action
        self.cases = cases
        self.unknown = [case for case in cases if case.job.status == Status.OUTCOME_UNKNOWN]
        self.histories = [case.history for case in self.unknown]
        self.listing = PartnerList()

    @property
    def since(self) -> str:
        """The start of the period that the log must cover, such as "06:00 today"."""
        start = timezone.localtime(find_first_sending(self.histories))
        day = "today" if start.date() == timezone.localdate() else f"on {format_day(start)}"
        return f"{start:%H:%M} {day}"

    @property
    def options(self) -> list[ReplyOption]:
        received, listed, missing, unsure = self["statement"]
        everything = f"all {len(self.unknown):,}" if len(self.unknown) > 1 else "all of them"
        if has_control_files(self.histories):
            everything += ", with their control files"
        return [
            ReplyOption(received, f"They received {everything}", "We mark them as delivered."),
            ReplyOption(listed, "They sent a list of files", "We mark the listed files as delivered.", takes_list=True),
            ReplyOption(missing, "They checked the server's log, and received none", self._describe_denial("them")),
            ReplyOption(
                unsure,
                "None is in their folder, or they are not sure",
                "We save the answer. Come back when their IT has checked the log.",
            ),
        ]

    @property
    def sources(self) -> list[ReplyOption]:
        folder, log = self["source"]
        denial = self._describe_denial("the other files")
        return [
            ReplyOption(folder, "Their folder, or they did not say", "The other files stay unknown."),
            ReplyOption(log, f"Their server's log, from {self.since} until now", denial),
        ]

    def _describe_denial(self, files: str) -> str:
        late = [case.may_arrive_late for case in self.unknown]
        if all(late):
            return f"Our sending was interrupted, so a file could still arrive. You then decide {files} one by one."
        if any(late):
            return f"We mark {files} as not delivered, except those that could still arrive."
        if all(case.may_be_replaced for case in self.unknown):
            return f"We mark {files} as not delivered. They can then be replaced."
        return f"We mark {files} as not delivered."

    @property
    def reply(self) -> PartnerReply:
        values = self.cleaned_data
        kind = SAME_FOR_ALL.get(values["statement"]) or ReplyKind(values["source"])
        return PartnerReply(self.action, kind, values["evidence_ref"], self.listing)

    def clean(self) -> None:
        values = self.cleaned_data
        file = values.get("file")
        lines = values.get("lines", "")
        if values.get("statement") != LIST:
            if file or lines:
                self.add_error("statement", "You have entered a list. Select that they sent one, or clear it.")
        elif file and lines:
            self.add_error("file", "Paste the names or choose a file, but not both.")
        elif file and file.size > MAX_UPLOAD_BYTES:
            self.add_error("file", "This file is larger than 20 MB. Ask for only the names of our files.")
        else:
            self._read_list("file" if file else "lines", file.read() if file else lines.encode())

        # A browser forgets the file, and the next submission would pass for an empty folder.
        if file and self.errors and "file" not in self.errors:
            self.add_error("file", "Choose the file again.")

    def _read_list(self, field: str, content: bytes) -> None:
        names = {name for case in self.cases for name in list_names(case)}
        names.update(filter(None, find_other_exports_at_risk(self.action).values_list("expected_file_name", flat=True)))
        try:
            self.listing = read_partner_list(content, names)
        except PartnerListError as error:
            self.add_error(field, str(error))
            return

        source = self.cleaned_data.get("source")
        if not source:
            self.add_error("source", "Select where the list is from.")
        elif source == ReplyKind.LOG_LIST:
            if self.listing.is_folder_listing:
                self.add_error("source", NOT_A_LOG)
            elif not self.listing.files and not any(is_mentioned(case, self.listing) for case in self.unknown):
                self.add_error(field, NAMES_NONE)
