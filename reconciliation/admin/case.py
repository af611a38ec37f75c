"""What the records say about an export's delivery, in the words of the pages that decide its outcome."""

from dataclasses import dataclass, replace
from datetime import datetime
from typing import Final, NamedTuple, Self
from uuid import UUID

from django.utils import timezone
from django.utils.html import format_html
from django.utils.safestring import SafeString

from exports.admin.base.formats import time_tag
from exports.admin.base.views import Notice
from exports.admin.exports.action_page import export_url
from exports.admin.status_text import describe_decision
from exports.delivery.control_files import are_control_files_missing
from exports.delivery.evidence import Evidence, PartnerStatement, StatResult
from exports.delivery.facts import Case, ExpectedFile
from exports.delivery.proof_rules import STATUS_BY_CONCLUSION, UNPROVEN, Conclusion, Evaluator, Verdict, evaluate
from exports.delivery.statements import Difference, disputes_delivery, find_current_statement, find_differences
from exports.models import ExportAttemptEvent, ExportJob
from exports.queries.delivery_case import load_case_for_user, load_evidence, read_expected_file
from exports.queries.evidence_text import EvidenceSide, classify_evidence, describe_evidence, format_actor
from exports.queries.history import History, load_history
from exports.states import TERMINAL, Status
from reconciliation.actions import UserEvidence
from reconciliation.corrections import accepts_unproved_answer, is_confirmed, is_undecided, list_other_files

SIDE_TITLES: Final = {
    EvidenceSide.FOR: "For delivery",
    EvidenceSide.AGAINST: "Against delivery",
    EvidenceSide.INCONCLUSIVE: "Inconclusive",
}
CONCLUSIONS: Final = {
    Status.COMPLETED: "The records prove that it arrived.",
    Status.FAILED: "The records prove that it did not arrive.",
    None: "The records prove neither outcome.",
}
CHECK_LOGS: Final = "Their software may have collected the file and moved it. Ask them to check their logs too."
SHARED_NAME: Final = (
    "Another export used the same file name. Ask when the partner got its copy, to be sure that it is this one."
)
AFTER_DENIAL: Final[dict[str, str]] = {
    Status.OUTCOME_UNKNOWN: f"{CHECK_LOGS} If they are sure, select “It did not arrive”.",
    Status.COMPLETED: CHECK_LOGS,
    Status.FAILED: "The partner's latest answer agrees with the record: they never received it.",
}


class EvidenceLine(NamedTuple):
    text: str
    recorded_at: datetime


@dataclass(frozen=True, slots=True)
class AttemptCase:
    """An export's current attempt, with all of its evidence.

    `delivery` is the input of the proof rules. It is None if the attempt's contract cannot be read.
    `accepts_unproved_answer` says whether the partner's yes is enough to mark the export as delivered.
    `other_files` are those that were seen under its name. A yes may be about one of them.
    """

    history: History
    evidence: tuple[Evidence, ...]
    delivery: Case | None
    accepts_unproved_answer: bool
    other_files: list[StatResult]

    @property
    def job(self) -> ExportJob:
        return self.history.job

    @property
    def sent(self) -> ExpectedFile:
        file = read_expected_file(self.job)
        assert file is not None, "only an authorized delivery has an outcome to decide"  # noqa: S101 - the pages check it
        return file

    def with_records(self, records: list[UserEvidence]) -> Self:
        """Return the case as it will be once `records` are saved."""
        return replace(self, evidence=(*self.evidence, *records))

    @property
    def verdict(self) -> Verdict:
        if self.delivery is None:
            return replace(UNPROVEN, reason="The attempt's contract cannot be read.")
        return evaluate(replace(self.delivery, evidence=self.evidence), Evaluator.USER)

    @property
    def proven_status(self) -> Status | None:
        return STATUS_BY_CONCLUSION.get(self.verdict.conclusion)

    @property
    def may_be_marked_delivered(self) -> bool:
        if self.proven_status is Status.COMPLETED:
            return True
        # A reconciliation only warns of other files.
        to_rule_out = self.other_files if self.job.status == Status.FAILED else []
        return self.accepts_unproved_answer and is_confirmed(self.evidence, self.sent, to_rule_out)

    @property
    def was_delivery_proved(self) -> bool:
        """Whether the delivery was proved, whatever the partner has said against it since."""
        undisputed = []
        for record in self.evidence:
            if isinstance(record, PartnerStatement) and disputes_delivery(record, self.sent):
                continue
            undisputed.append(record)
        if replace(self, evidence=tuple(undisputed)).proven_status is Status.COMPLETED:
            return True

        # Retention deletes the evidence, but keeps what was concluded from it.
        if self.delivery is None or self.delivery.is_incomplete:
            for event in self.history.attempt_events:
                is_proved = event.evidence_conclusion == Conclusion.COMPLETED or not event.justification
                if event.outcome == Status.COMPLETED and is_proved:
                    return True
        return False

    @property
    def open_answer(self) -> PartnerStatement | None:
        """The partner's answer that is saved, and that nobody has acted on yet."""
        if is_undecided(self.evidence):
            return None
        events = [event for event in self.history.late_events if event.attempt_id == self.job.attempt_id]
        for other in self.history.related:  # To replace the export is to act on the answer.
            events = [event for event in events if event.recorded_at > other.created_at]
        statement = find_current_statement([self.history.evidence[event.id] for event in events])
        if statement and statement.lacks_control_files and not are_control_files_missing(self.delivery):
            return None  # They have been delivered since, so the answer is out of date.
        return statement

    @property
    def differences(self) -> list[Difference]:
        statement = find_current_statement(self.evidence)
        if statement is None:
            return []
        return find_differences(statement, self.sent)

    @property
    def finding(self) -> Notice:
        """What the evidence amounts to, and what to do if it proves nothing."""
        if self.differences:
            values = [difference.text for difference in self.differences]
            advice = "Check what you entered, or ask whether they renamed, converted or unpacked it."
            return Notice("amber", "This is not the file that we sent.", (*values, advice))

        notes = []
        if self.verdict.reason != UNPROVEN.reason:
            notes.append(self.verdict.reason)
        if self.proven_status is None and self.may_be_marked_delivered:
            return self._describe_unproved_yes(notes)
        if self.proven_status is None:
            notes.append(self._describe_next_step())
        tone = "green" if self.proven_status is Status.COMPLETED else "grey"
        return Notice(tone, CONCLUSIONS[self.proven_status], tuple(notes))

    def _describe_unproved_yes(self, doubts: list[str]) -> Notice:
        # A correction has ruled this out.
        if self.job.status == Status.OUTCOME_UNKNOWN and self._shares_its_name:
            doubts = [*doubts, SHARED_NAME]
        if not is_confirmed(self.evidence, self.sent, self.other_files):
            doubts = [*doubts, self._describe_other_file()]
        notes = [*doubts, "That is enough to mark it as delivered. The record will say that it is not proved."]
        if needed_proof := self._describe_needed_proof():
            notes.append(needed_proof)
        return Notice("amber" if doubts else "blue", "The partner says that it has the file.", tuple(notes))

    @property
    def _shares_its_name(self) -> bool:
        return self.delivery is not None and bool(self.delivery.original or self.delivery.namesakes)

    def _describe_other_file(self) -> str:
        if any(other.size == self.sent.size for other in self.other_files):
            return "A file of this name and size was seen with other content. Ask for the SHA-256 of their copy."
        return (
            f"A file of this name was seen with {self.other_files[-1].size:,} bytes instead of {self.sent.size:,}, "
            "so a yes may be about another file, or an incomplete one. Ask for the size of their copy."
        )

    def _describe_next_step(self) -> str:
        statement = find_current_statement(self.evidence)
        if statement and statement.lacks_control_files:
            return self._describe_missing_control_file(statement)
        if statement and not statement.received:
            return AFTER_DENIAL[self.job.status]
        if self.accepts_unproved_answer and self.other_files:
            return self._describe_other_file()
        if self.accepts_unproved_answer:
            return "If the partner says that it has the file, that is enough to mark it as delivered."

        needed_proof = self._describe_needed_proof() or "No answer can prove that this export's file arrived."
        if self.job.status == Status.FAILED:
            return f"For this export, the partner's yes is not enough. {needed_proof}"
        return needed_proof

    def _describe_missing_control_file(self, statement: PartnerStatement) -> str:
        case = self.delivery.with_evidence(statement) if self.delivery else None
        if self.job.status == Status.OUTCOME_UNKNOWN and are_control_files_missing(case):
            return "If you save the answer without deciding, we try to deliver the control file."
        return "The control file can no longer be delivered."

    def _describe_needed_proof(self) -> str:
        needed_proof = describe_needed_proof(self.delivery)
        statement = find_current_statement(self.evidence)
        has_name = statement is not None and statement.name is not None
        if needed_proof and self.delivery and self.delivery.lookalikes and not has_name:
            needed_proof += " They must also confirm the file's name, because another export's file looks the same."
        return needed_proof

    @property
    def sides(self) -> dict[str, list[EvidenceLine]]:
        """The saved evidence, under the title of the side that it supports."""
        terms = self.delivery.terms if self.delivery else None
        sides: dict[str, list[EvidenceLine]] = {title: [] for title in SIDE_TITLES.values()}
        for event in self.history.attempt_events:
            if record := self.history.evidence.get(event.id):
                title = SIDE_TITLES[classify_evidence(record, self.sent, terms)]
                sides[title].append(EvidenceLine(describe_evidence(record, self.sent), event.recorded_at))
        return sides


def load_attempt_case(job_id: UUID) -> AttemptCase:
    """Load an export's current attempt without taking locks. The caller must have checked the user's access."""
    job = ExportJob.objects.select_related("destination").get(id=job_id)
    # Read first: a decision is refused if there is more evidence than this, so the page never shows less.
    evidence = load_evidence(job)
    history = load_history(job)
    delivery = load_case_for_user(job)
    if job.status == Status.FAILED:
        is_yes_enough = accepts_unproved_answer(job, delivery)
    else:
        is_yes_enough = job.status == Status.OUTCOME_UNKNOWN
    other_files = list_other_files(job, delivery.files[0]) if delivery else []
    return AttemptCase(history, evidence, delivery, is_yes_enough, other_files)


def describe_needed_proof(case: Case | None) -> str:
    """Say what the partner must confirm to prove the delivery. Return an empty string if no answer would."""
    if case is None:
        return ""
    if _would_prove(case, size=case.files[0].size):
        return "To prove delivery, the partner must confirm the file's size or SHA-256."
    if _would_prove(case, sha256=case.files[0].sha256):
        return "To prove delivery, the partner must confirm the file's SHA-256. Its size alone is not enough."
    return ""


def _would_prove(case: Case, *, size: int | None = None, sha256: str | None = None) -> bool:
    statement = PartnerStatement(
        received=True,
        name=case.files[0].name,
        size=size,
        sha256=sha256,
        reference="",
        observed_by="",
        observed_at=timezone.now(),
    )
    return evaluate(case.with_evidence(statement), Evaluator.USER).conclusion is Conclusion.COMPLETED


def describe_earlier_decision(event: ExportAttemptEvent) -> SafeString:
    by = f" by {format_actor(event.observed_by)}"
    return format_html("{}, {}.", describe_decision(event, by), time_tag(event.recorded_at))


def describe_consequences(job: ExportJob, new_status: Status) -> str:
    """Say what changing an export's status means for it and for its replacements. The result may be safe HTML."""
    if new_status is Status.FAILED:
        if ExportJob.objects.filter(replaces_job_id=job.id).exclude(status__in=TERMINAL).exists():
            return "This does not stop its replacement."
        return "Nothing is resent automatically."
    if job.replaces_job_id is not None:
        return "The original export can then no longer be replaced."

    fates: dict[str, str] = {
        Status.QUEUED: "is waiting. It will not be sent.",
        Status.RUNNING: "is being prepared. It will not be sent.",
        Status.DELIVERING: "is being sent now and cannot be stopped: the partner may get the file twice.",
        Status.COMPLETED: "is recorded as delivered too: the partner may have got the file twice.",
        Status.OUTCOME_UNKNOWN: "may also have arrived: its outcome is unknown.",
    }
    replacement = ExportJob.objects.filter(replaces_job_id=job.id, status__in=fates).first()
    if replacement is None:
        return "It can then no longer be replaced."
    return format_html('The <a href="{}">replacement</a> {}', export_url(replacement.id), fates[replacement.status])
