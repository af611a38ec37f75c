"""Turns a partner's reply about several files into an answer about each one, and proposes what to record.

Every outcome comes from `choose_outcome()`, as on the form for one export. This module only withholds outcomes: where
that form would show a warning or ask a further question, the export is left to it.
"""

import re
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Any, Final
from uuid import UUID

from pydantic import TypeAdapter

from exports.delivery.evidence import Document, PartnerStatement
from exports.delivery.statements import describe_differences, find_current_statement
from exports.models import BulkAction, ExportJob
from exports.queries.evidence_text import SHOWN_KEY_LENGTH
from exports.states import FailureReason, Status
from reconciliation.actions import UserEvidence
from reconciliation.answers import ArrivalAnswer, choose_outcome, is_denial_premature
from reconciliation.case import AttemptCase
from reconciliation.corrections import is_confirmed
from reconciliation.partner_list import ListedFile, PartnerList

SHARED_NAME: Final = "Another export used the same file name, and their answer does not say which one they have."


class ReplyKind(StrEnum):
    ALL = "all"
    FOLDER_LIST = "folder"
    LOG_LIST = "log"
    NONE_IN_LOG = "none"
    UNSURE = "unsure"

    @property
    def is_list(self) -> bool:
        return self in {ReplyKind.FOLDER_LIST, ReplyKind.LOG_LIST}

    @property
    def is_from_log(self) -> bool:
        """Only the log denies what it omits. A folder also lacks the files that the partner has picked up."""
        return self in {ReplyKind.LOG_LIST, ReplyKind.NONE_IN_LOG}


class Category(StrEnum):
    """What a reply means for one export, in the order in which pages show it.

    Attributes:
        DISPUTED: It is listed, but recorded as not delivered. Only a correction changes that.
        MENTIONED: Its name occurs only inside other text.
        MAY_STILL_ARRIVE: The log omits it, but nothing shows that its sending has ended.
        DOUBTFUL: It needs the form for one export, for the reason in `Proposal.detail`.
        UNAFFECTED: Its outcome is not unknown.
    """

    DISPUTED = "disputed"
    CONFIRMED = "confirmed"
    PROVED_DELIVERED = "proved_delivered"
    DENIED = "denied"
    PROVED_UNDELIVERED = "proved_undelivered"
    UNDECIDED = "undecided"
    MENTIONED = "mentioned"
    MAY_STILL_ARRIVE = "may_still_arrive"
    DOUBTFUL = "doubtful"
    UNAFFECTED = "unaffected"


OUTCOMES: Final = {
    Category.CONFIRMED: Status.COMPLETED,
    Category.PROVED_DELIVERED: Status.COMPLETED,
    Category.DENIED: Status.FAILED,
    Category.PROVED_UNDELIVERED: Status.FAILED,
}


@dataclass(frozen=True, kw_only=True)
class Proposal:
    """What to record for one export. It is stored as JSON, with the attempt and the evidence that were judged.

    Attributes:
        answer: The answer to save, if any.
        size: The size that the list gives, as `sha256` is its hash.
    """

    reply: ReplyKind
    reference: str
    attempt_id: UUID | None
    evidence_count: int
    category: Category = Category.UNAFFECTED
    detail: str = ""
    answer: ArrivalAnswer | None = None
    size: int | None = None
    sha256: str | None = None

    @property
    def outcome(self) -> Status | None:
        return OUTCOMES.get(self.category)

    def list_records(self, action: BulkAction, job: ExportJob) -> list[UserEvidence]:
        """Return the answer as evidence. It is the same on every call, so a retry can tell that it is saved."""
        source = {"reference": self.reference, "observed_by": action.requested_by, "observed_at": action.created_at}
        match self.answer:
            case ArrivalAnswer.RECEIVED:
                file = {"name": job.expected_file_name, "size": self.size, "sha256": self.sha256}
                return [PartnerStatement.model_validate({"received": True, **file, **source})]
            case ArrivalAnswer.MISSING:
                return [PartnerStatement.model_validate({"received": False, **source})]
            case ArrivalAnswer.UNSURE:
                return [Document.model_validate({"is_partner_answer": True, **source})]
            case _:
                return []


_PROPOSAL: Final = TypeAdapter(Proposal)
_OLD_GROUPS: Final = {
    "disputed": (Category.DISPUTED, ArrivalAnswer.RECEIVED),
    "different": (Category.DOUBTFUL, ArrivalAnswer.RECEIVED),
    "named": (Category.CONFIRMED, ArrivalAnswer.RECEIVED),
    "delivered": (Category.PROVED_DELIVERED, None),
    "not_delivered": (Category.PROVED_UNDELIVERED, None),
    "missing": (Category.UNDECIDED, ArrivalAnswer.UNSURE),
}
"""The groups of releases up to 2.0. Those did not ask where a list was from, so it counts as a folder's."""


def encode_proposal(proposal: Proposal) -> Any:
    return _PROPOSAL.dump_python(proposal, mode="json")


def decode_proposal(stored: dict[str, Any]) -> Proposal:
    if "group" in stored:  # The action was confirmed before an upgrade.
        category, answer = _OLD_GROUPS[stored["group"]]
        if stored["size"] is not None or stored["sha256"]:
            answer = ArrivalAnswer.RECEIVED
        stored = stored | {"reply": ReplyKind.FOLDER_LIST, "category": category, "answer": answer}
    return _PROPOSAL.validate_python(stored)


def list_names(case: AttemptCase) -> set[str]:
    """Return the names under which a list can have the export's files."""
    return {*_list_data_names(case), *_list_control_names(case)}


def _list_data_names(case: AttemptCase) -> set[str]:
    return set(filter(None, (case.job.expected_file_name, case.history.name_at_partner)))


def _list_control_names(case: AttemptCase) -> list[str]:
    return [file.name for file in case.delivery.files[1:]] if case.delivery else []


def is_mentioned(case: AttemptCase, listing: PartnerList) -> bool:
    """Return whether a list has any trace of the file: also renamed, shortened, or under its temporary name."""
    if list_names(case) & listing.files.keys():
        return True
    name = case.sent.name
    key = case.job.delivery_key
    telling_part = key[:SHOWN_KEY_LENGTH] if key in name else re.sub(r"(?<=.)(\.[A-Za-z]\w*)+$", "", name)
    return listing.mentions(telling_part) or listing.mentions(str(case.job.attempt_id))


def may_be_another_exports(answered: AttemptCase) -> bool:
    """Return whether the partner's yes, which `answered` includes, may be about another file of the same name."""
    delivery = answered.delivery
    if delivery is None or answered.proven_status is Status.COMPLETED:
        return False
    if delivery.namesakes:
        return True
    if delivery.original is None:
        return False
    is_identical = delivery.original.sha256 == answered.sent.sha256
    return is_identical or bool(answered.differences) or answered.job.status == Status.FAILED


@dataclass(frozen=True)
class PartnerReply:
    """What a partner has said about the exports of `action`. `listing` is empty unless the reply is a list."""

    action: BulkAction
    kind: ReplyKind
    reference: str
    listing: PartnerList

    def propose(self, case: AttemptCase) -> Proposal:
        job = case.job
        blank = Proposal(
            reply=self.kind, reference=self.reference, attempt_id=job.attempt_id, evidence_count=len(case.evidence)
        )
        is_unknown = job.status == Status.OUTCOME_UNKNOWN
        if not is_unknown and job.failure_reason != FailureReason.NOT_DELIVERED:
            return blank
        if case.delivery is None:
            return _leave(blank, "Its contract cannot be read.") if is_unknown else blank

        entries = {ListedFile()} if is_unknown and self.kind is ReplyKind.ALL else self._find_entries(case)
        if len(entries) > 1:
            return _leave(blank, "Their list has this name twice, with different sizes or content.")
        if entries:
            (file,) = entries
            return self._judge_yes(
                case, replace(blank, answer=ArrivalAnswer.RECEIVED, size=file.size, sha256=file.sha256)
            )
        return self._judge_omission(case, blank) if is_unknown else blank

    def _find_entries(self, case: AttemptCase) -> set[ListedFile]:
        entries = {file for name in _list_data_names(case) for file in self.listing.files.get(name, ())}
        if case.delivery and case.delivery.namesakes:  # A reused name is listed once for each delivery.
            sent = case.sent
            ours = {file for file in entries if file.size in {None, sent.size} and file.sha256 in {None, sent.sha256}}
            return ours or entries
        return entries

    def _with_answer(self, case: AttemptCase, proposal: Proposal) -> AttemptCase:
        return case.with_records(proposal.list_records(self.action, case.job))

    def _judge_yes(self, case: AttemptCase, yes: Proposal) -> Proposal:
        answered = self._with_answer(case, yes)
        if may_be_another_exports(answered):
            return _leave(replace(yes, answer=None), SHARED_NAME)
        if objection := self._find_saved_objection(case, yes):
            return _leave(replace(yes, answer=None), objection)

        differences = " ".join(difference.text for difference in answered.differences)
        if case.job.status == Status.FAILED:
            return replace(yes, category=Category.DISPUTED, detail=differences)
        if choose_outcome(ArrivalAnswer.RECEIVED, answered) is not Status.COMPLETED:
            return _leave(yes, differences or answered.verdict.reason)
        if doubt := self._find_doubt(answered, yes):
            return _leave(yes, doubt)
        return replace(yes, category=Category.CONFIRMED)

    def _find_saved_objection(self, case: AttemptCase, yes: Proposal) -> str:
        """Return what a saved answer says is wrong with the delivery, if this reply is too vague to take it back."""
        saved = case.open_answer
        if saved is None:
            return ""
        if saved.lacks_control_files and self._omits_control_file(case):
            return "They said earlier that its control file is missing."
        if any(getattr(yes, difference.attribute, None) is None for difference in case.differences):
            return f"They described another file earlier. {describe_differences(saved, case.sent)}"
        return ""

    def _omits_control_file(self, case: AttemptCase) -> bool:
        return any(name not in self.listing.files for name in _list_control_names(case))

    def _find_doubt(self, answered: AttemptCase, yes: Proposal) -> str:
        if self.kind.is_list and self._omits_control_file(answered):
            return "Their list has the file, but not its control file. Ask whether they received that too."
        if answered.proven_status is Status.COMPLETED:
            return ""
        if not is_confirmed(answered.evidence, answered.sent, answered.other_files):
            return "We saw another file under this name, or an incomplete one."
        # If not even the right checksum would be proof, something on record speaks against their yes.
        at_best = self._with_answer(answered, replace(yes, sha256=answered.sent.sha256))
        return "" if at_best.proven_status is Status.COMPLETED else at_best.verdict.reason

    def _judge_omission(self, case: AttemptCase, blank: Proposal) -> Proposal:
        saved = find_current_statement(case.evidence)
        if saved and saved.received:  # This reply may be the older one, so it must not take that answer back.
            return _leave(blank, "They said earlier that they have a file of this name.")

        unsure = replace(blank, answer=ArrivalAnswer.UNSURE)
        has_trace = is_mentioned(case, self.listing)
        if self.kind.is_from_log and not has_trace:
            return self._judge_denial(case, replace(blank, answer=ArrivalAnswer.MISSING))
        match choose_outcome(ArrivalAnswer.UNSURE, self._with_answer(case, unsure)):
            case Status.COMPLETED:
                return replace(unsure, category=Category.PROVED_DELIVERED, detail=case.verdict.reason)
            case Status.FAILED if not has_trace:
                return replace(unsure, category=Category.PROVED_UNDELIVERED, detail=case.verdict.reason)
            case _:
                return replace(unsure, category=Category.MENTIONED if has_trace else Category.UNDECIDED)

    def _judge_denial(self, case: AttemptCase, denial: Proposal) -> Proposal:
        answered = self._with_answer(case, denial)
        is_premature = is_denial_premature(answered)
        if is_premature:
            denial = replace(denial, answer=ArrivalAnswer.UNSURE)
        if choose_outcome(ArrivalAnswer.MISSING, answered) is not Status.FAILED:
            return _leave(denial, "It is not in their log, but it was reported or seen there earlier.")
        return replace(denial, category=Category.MAY_STILL_ARRIVE if is_premature else Category.DENIED)


def _leave(proposal: Proposal, doubt: str) -> Proposal:
    """Leave the decision to the form for one export."""
    return replace(proposal, category=Category.DOUBTFUL, detail=doubt)
