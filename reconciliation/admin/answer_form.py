"""The form in which a user enters the partner's answer. Its subclasses add a decision about the outcome."""

from functools import cached_property
from typing import Any, Final, NamedTuple

from django import forms
from django.db.models import TextChoices
from django.http import QueryDict
from django.utils import timezone

from exports.admin.base.forms import (
    INCOMPLETE_FORM,
    ActionForm,
    conditional,
    hidden_uuid,
    long_text,
    radio_choice,
    short_text,
)
from exports.admin.status_text import Badge
from exports.delivery.evidence import AccessRevoked, Document, Evidence, PartnerStatement
from exports.delivery.statements import describe_differences, find_current_statement, find_differences
from exports.queries.evidence_text import find_partner_answer, is_partner_answer
from reconciliation.actions import UserEvidence
from reconciliation.admin.case import AttemptCase
from reconciliation.partner_list import get_base_name, parse_size

ANSWER_REFERENCE: Final = "the partner's answer"
COMPARED: Final = ("name", "size", "sha256")
SAME: Final = Badge("green", "Same", mark="✓")
DIFFERS: Final = Badge("red", "Differs", mark="✕")
NEW_EVIDENCE: Final = "New evidence was added. Nothing was recorded. Review it and submit again."


class Answer(TextChoices):
    RECEIVED = "received", "They have the file"
    INCOMPLETE = "incomplete", "They have it, but not its control file"
    MISSING = "missing", "They never received it"
    UNSURE = "unsure", "They cannot tell"


HAS_FILE: Final = (Answer.RECEIVED, Answer.INCOMPLETE)


class ComparisonRow(NamedTuple):
    field: forms.BoundField
    ours: str
    badge: Badge | None


class Grounds(NamedTuple):
    reference: str
    reason: str


class AnswerForm(ActionForm):
    """Turns what the partner has said into evidence.

    Two hidden fields say what the user saw: `evidence_count` and `shown_difference`. The template renders their
    current values, so that a form which was rejected because of them can be submitted again.
    """

    attempt_id = hidden_uuid()
    evidence_count = forms.IntegerField(
        widget=forms.HiddenInput(),
        min_value=0,
        error_messages={"required": INCOMPLETE_FORM, "invalid": INCOMPLETE_FORM},
    )
    shown_difference = forms.CharField(widget=forms.HiddenInput(), required=False)
    statement = radio_choice("What did the partner say?", Answer.choices, required=False)
    name = short_text("Name", required=False)
    size = short_text("Size in bytes", required=False)
    sha256 = forms.RegexField(
        r"^[0-9A-Fa-f]{64}$",
        label="SHA-256",
        required=False,
        strip=True,
        error_messages={"invalid": "A SHA-256 has 64 characters: digits, and letters from a to f."},
    )
    evidence_ref = conditional(
        short_text("Note", help_text="Who told you, or where it is kept, such as “Pia by phone”. Name no contact.")
    )
    is_revoked = forms.BooleanField(
        label="The partner has blocked the password or key that this delivery used",
        required=False,
        help_text="The file can then no longer arrive late.",
    )
    note = long_text("Details", required=False, rows=2, help_text="Do not include personal data of contacts.")

    def __init__(self, data: QueryDict | None, *, case: AttemptCase, actor: str, reason: str = "") -> None:
        super().__init__(data, initial={"attempt_id": case.job.attempt_id, "reason": reason})
        self.case = case
        self.actor = actor
        if case.open_answer:
            self.initial.update(_fill_in(case.open_answer))

        self.fields["statement"].label = f"What did the partner say about {case.history.name_at_partner}?"
        for name in COMPARED:
            self.fields[name].widget.attrs.update(placeholder="Not given", autocomplete="off", spellcheck="false")
        if not (case.delivery and case.delivery.terms.control_files):
            choices = [(answer.value, answer.label) for answer in Answer if answer is not Answer.INCOMPLETE]
            self.fields["statement"].choices = choices  # type: ignore[attr-defined] # declared above

    @property
    def is_deciding(self) -> bool:
        """Whether the submission changes the outcome. Otherwise it only saves the answer."""
        return False

    def clean_decision(self) -> None:
        """Check the fields that a subclass adds. Called only if `is_deciding`."""

    @property
    def says_yes(self) -> bool:
        """Whether the selected answer is that the partner has the file, with no value that differs from ours."""
        return self["statement"].value() == Answer.RECEIVED and not self.difference

    @property
    def given_reason(self) -> str:
        return str(self.cleaned_data.get("reason", ""))

    def get_grounds(self, *, is_proven: bool) -> Grounds:
        """Return what a decision cites. One without a reason rests on proof, or else on the partner's yes."""
        note = self.cleaned_data["evidence_ref"]
        reason = self.given_reason
        if is_proven:
            return Grounds(note or "the recorded evidence", reason or self.answered_case.verdict.reason)
        if reason:
            return Grounds(note, reason)
        return Grounds(ANSWER_REFERENCE, note)

    def clean_name(self) -> str | None:
        name = get_base_name(self.cleaned_data["name"])
        if name == self.case.history.name_at_partner:
            # A partner that collected the file early knows it by its temporary name.
            return self.case.sent.name
        return name or None

    def clean_size(self) -> int | None:
        text = self.cleaned_data["size"].lower().removesuffix("bytes").strip()
        size = parse_size(text)
        if text and size is None:
            raise forms.ValidationError("Enter the exact number of bytes, such as 81,550.")
        return size

    def clean_sha256(self) -> str | None:
        return self.cleaned_data["sha256"].lower() or None

    def clean(self) -> None:
        values = self.cleaned_data
        describes_file = any(values.get(name) is not None for name in COMPARED)
        if describes_file and values.get("statement") not in HAS_FILE:
            self.add_error("statement", "Select “They have the file”, or clear its name, size and SHA-256.")
        elif not (self.records or self.is_deciding):
            self.add_error("statement", "Select what the partner said.")
        if self.records:
            self.require("evidence_ref")

        if not self.errors and self._is_stale():
            self.add_error("evidence_count", NEW_EVIDENCE)
        if self.is_deciding:
            if self.has_unseen_difference:
                self.add_error(None, "Their file differs from ours. Read the comparison before you decide.")
            self.clean_decision()

    def require(self, name: str) -> None:
        if name not in self.errors and not self.cleaned_data.get(name):
            self.add_error(name, self.fields[name].error_messages["required"])

    def _is_stale(self) -> bool:
        """Return whether there is evidence that the user has not seen, other than that of a repeated submission."""
        seen = self.cleaned_data["evidence_count"]
        if self.cleaned_data["attempt_id"] != self.case.job.attempt_id or seen > len(self.case.evidence):
            return True
        entered = [_get_content(record) for record in self.records]
        return any(_get_content(record) not in entered for record in self.case.evidence[seen:])

    @cached_property
    def records(self) -> list[UserEvidence]:
        """The evidence that the valid fields describe. A bound form must have been validated."""
        if not self.is_bound:
            return []

        values = self.cleaned_data
        answer = values.get("statement")
        note = values.get("note", "")
        source = {"reference": values.get("evidence_ref", ""), "observed_by": self.actor, "observed_at": timezone.now()}
        records: list[UserEvidence] = []
        if answer in HAS_FILE:
            file: dict[str, Any] = {name: values.get(name) for name in COMPARED}
            is_incomplete = answer == Answer.INCOMPLETE
            records.append(PartnerStatement(received=True, lacks_control_files=is_incomplete, **file, **source))
        elif answer == Answer.MISSING:
            records.append(PartnerStatement(received=False, **source))
        elif answer == Answer.UNSURE:
            records.append(Document(is_partner_answer=True, **source))

        if values.get("is_revoked"):
            records.append(AccessRevoked(**source))
        if note:
            records.append(Document(note=note, **source))
        return records

    @cached_property
    def new_records(self) -> list[UserEvidence]:
        """The records that are not saved yet. An earlier answer can be given again, and is then the latest."""
        saved = [_get_content(record) for record in self.case.evidence if not is_partner_answer(record)]
        if isinstance(latest := find_partner_answer(self.case.history), Document):
            saved.append(_get_content(latest))
        if self.case.open_answer:
            saved.append(_get_content(self.case.open_answer))
        return [record for record in self.records if _get_content(record) not in saved]

    @cached_property
    def answered_case(self) -> AttemptCase:
        return self.case.with_records(self.new_records)

    @property
    def shown_statement(self) -> PartnerStatement | None:
        if not self.is_bound:
            return self.case.open_answer
        return find_current_statement(self.records)

    @property
    def difference(self) -> str:
        statement = self.shown_statement
        if statement is None:
            return ""
        return describe_differences(statement, self.case.sent)

    @property
    def has_unseen_difference(self) -> bool:
        """Whether the partner's file differs in a way that the submitted page did not show yet."""
        return bool(self.difference) and self.difference != self.cleaned_data.get("shown_difference")

    @property
    def comparison(self) -> list[ComparisonRow]:
        sent = self.case.sent
        badges = {}
        if statement := self.shown_statement:
            badges = {name: SAME for name in COMPARED if getattr(statement, name) is not None}
            for difference in find_differences(statement, sent):
                badges[difference.attribute] = DIFFERS

        ours = {"name": sent.name, "size": f"{sent.size:,}", "sha256": f"{sent.sha256[:8]}…{sent.sha256[-4:]}"}
        return [ComparisonRow(self[name], ours[name], badges.get(name)) for name in COMPARED]


def _fill_in(statement: PartnerStatement) -> dict[str, Any]:
    if not statement.received:
        return {"statement": Answer.MISSING, "evidence_ref": statement.reference}
    return {
        "statement": Answer.INCOMPLETE if statement.lacks_control_files else Answer.RECEIVED,
        "name": statement.name,
        "size": statement.size,
        "sha256": statement.sha256,
        "evidence_ref": statement.reference,
    }


def _get_content(record: Evidence) -> dict[str, Any]:
    """Return what a record says, without who entered it and when."""
    return record.model_dump(exclude={"observed_by", "observed_at"})
