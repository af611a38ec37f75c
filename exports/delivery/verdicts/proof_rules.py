"""The table of what a delivery's evidence proves, and who may conclude it.

The first row that applies decides about one file. What the partner itself says stands above the table, as the
reference has it; Completed needs every file of the delivery.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final, assert_never

from exports.delivery.verdicts.evidence import (
    AccessRevoked,
    Binding,
    Found,
    Interrupted,
    NotPublished,
    NotPublishedReason,
    PartnerStatement,
    Reply,
    StatResult,
)
from exports.delivery.verdicts.facts import (
    After,
    Before,
    Case,
    ExpectedFile,
    Facts,
    Temporary,
    find_acknowledgments,
    identify,
    read_facts,
)


class Conclusion(StrEnum):
    """What a delivery came to; the values are statuses and failure codes of the job."""

    COMPLETED = "Completed"
    OUTCOME_UNKNOWN = "OutcomeUnknown"
    NOT_DELIVERED = "NotDelivered"
    FINAL_NAME_OCCUPIED = "FinalNameOccupied"
    ORIGINAL_DELIVERED = "OriginalDelivered"


class Proof(StrEnum):
    """What a conclusion rests on."""

    CONTENT = "content"
    SIZE = "size"
    RESPONSE = "answer"
    TAKEN = "taken"
    NOT_PUBLISHED = "not_published"
    REFUSED = "refused"
    ACKNOWLEDGMENT = "acknowledgment"
    STATEMENT = "statement"
    NONE = "none"


class Evaluator(StrEnum):
    """Who wants a verdict; each may conclude only what its place in the system allows."""

    ATTEMPT = "attempt"
    RECOVERY = "recovery"
    ACKNOWLEDGER = "acknowledger"
    USER = "person"


@dataclass(frozen=True)
class Verdict:
    """What is concluded, what it rests on, and why in a sentence."""

    conclusion: Conclusion
    proof: Proof
    reason: str


@dataclass(frozen=True)
class Row:
    """One row of the table: when it applies, and its verdict."""

    name: str
    applies: Callable[[Facts], bool]
    verdict: Verdict


def gettext_noop(text: str) -> str:
    """Mark a sentence for `makemessages`; whoever shows it translates it, because this package knows no Django."""
    return text


def _completed(name: str, proof: Proof, reason: str, applies: Callable[[Facts], bool]) -> Row:
    return Row(name, applies, Verdict(Conclusion.COMPLETED, proof, reason))


def _not_delivered(name: str, proof: Proof, reason: str, applies: Callable[[Facts], bool]) -> Row:
    return Row(name, applies, Verdict(Conclusion.NOT_DELIVERED, proof, reason))


def _shows_nothing(facts: Facts) -> bool:
    """Whether nobody may look, or a file written directly is gone: some servers take it when it is closed."""
    return facts.after is After.HIDDEN or (facts.directly and facts.after is After.GONE)


def _both_gone(facts: Facts) -> bool:
    return facts.before is Before.FREE and facts.after is After.GONE and facts.temporary is Temporary.GONE


def _as_before(facts: Facts) -> bool:
    free = facts.before is Before.FREE and facts.after is After.GONE
    return free or facts.after is After.AS_BEFORE


RULES: Final = (
    _not_delivered(
        "never published",
        Proof.NOT_PUBLISHED,
        gettext_noop("The attempt ended before it published the file."),
        lambda facts: not facts.announced,
    ),
    _completed(
        "accepted unseen",
        Proof.RESPONSE,
        gettext_noop("The server accepted the file, which the contract takes as proof."),
        lambda facts: facts.reply is Reply.ACCEPTED and _shows_nothing(facts) and facts.accepted_is_delivered,
    ),
    _completed(
        "same content",
        Proof.CONTENT,
        gettext_noop("The file is in the partner's folder with the right content."),
        lambda facts: facts.after is After.OURS_BY_CONTENT and facts.before is not Before.UNKNOWN,
    ),
    _completed(
        "same size",
        Proof.SIZE,
        gettext_noop("The file is in the partner's folder with the right size, and the name was free before."),
        lambda facts: facts.after is After.OURS_BY_SIZE and facts.before is Before.FREE,
    ),
    _completed(
        "accepted and taken",
        Proof.TAKEN,
        gettext_noop("The server accepted the file, and the partner has taken it away."),
        lambda facts: facts.reply is Reply.ACCEPTED and _both_gone(facts),
    ),
    _completed(
        "taken at once",
        Proof.TAKEN,
        gettext_noop("The file was renamed and is gone: this partner takes files at once."),
        lambda facts: (
            _both_gone(facts) and facts.immediate_pickup and facts.looked_in_time and facts.reply is Reply.NO_RESPONSE
        ),
    ),
    _not_delivered(
        "refused",
        Proof.REFUSED,
        gettext_noop("The server refused to publish the file, and nothing has changed in the partner's folder."),
        lambda facts: facts.reply is not Reply.NO_RESPONSE and is_unpublished(facts),
    ),
)
"""The first row that applies decides; without one the outcome is unknown. A test walks every combination of facts."""


def is_unpublished(facts: Facts) -> bool:
    """Whether the file still lies under its temporary name, and its final name is as it was before."""
    return facts.reply is not Reply.ACCEPTED and facts.temporary is Temporary.THERE and _as_before(facts)


UNPROVEN: Final = Verdict(
    Conclusion.OUTCOME_UNKNOWN,
    Proof.NONE,
    gettext_noop("Nothing shows whether the file arrived. Only the partner can tell."),
)


def apply_rules(facts: Facts) -> Verdict:
    """Return what the table says about one file."""
    return next((row.verdict for row in RULES if row.applies(facts)), UNPROVEN)


def evaluate(case: Case, asker: Evaluator) -> Verdict:
    """Return what the evidence proves to whoever asks. Any evidence has a verdict, at worst OutcomeUnknown (I6)."""
    verdict = _judge_partners_word(case, evaluate_files(case))
    if _may_conclude(asker, verdict, case):
        return verdict
    return replace(verdict, conclusion=Conclusion.OUTCOME_UNKNOWN, proof=Proof.NONE)


def evaluate_files(case: Case) -> Verdict:
    """Return what the table says about all files together: Completed needs each of them."""
    verdict = apply_rules(read_facts(case, case.files[0]))
    if verdict.conclusion is Conclusion.NOT_DELIVERED:
        return _explain_not_delivered(case, verdict)
    if not (missing := find_missing_files(case)):
        return verdict
    return replace(
        UNPROVEN, reason=f"The file arrived, but {missing[0].name} was not confirmed. The partner may wait for it."
    )


def find_missing_files(case: Case) -> list[ExpectedFile]:
    """Return the control files that are not known to have arrived, though the data file has; else none."""
    arrived = [apply_rules(read_facts(case, file)).conclusion is Conclusion.COMPLETED for file in case.files]
    return [file for file, has_arrived in zip(case.files, arrived, strict=True) if arrived[0] and not has_arrived]


def _explain_not_delivered(case: Case, verdict: Verdict) -> Verdict:
    """Return the failure that names what was found before anything was sent, or what came in the way."""
    why = {each.why for each in case.evidence if isinstance(each, NotPublished)}
    if NotPublishedReason.ORIGINAL_DELIVERED in why:
        reason = gettext_noop("The original export had already delivered this file. Nothing was sent.")
        return Verdict(Conclusion.ORIGINAL_DELIVERED, verdict.proof, reason)
    if NotPublishedReason.NAME_TAKEN in why:
        reason = gettext_noop("The partner's folder already has a file of this name. Nothing was sent.")
        return Verdict(Conclusion.FINAL_NAME_OCCUPIED, verdict.proof, reason)
    causes = [each.text for each in case.evidence if isinstance(each, NotPublished | Interrupted) and each.text]
    return replace(verdict, reason=f"{verdict.reason} {causes[-1]}") if causes else verdict


def find_obstacle(case: Case, found: Mapping[str, StatResult]) -> NotPublishedReason | None:
    """Return why nothing may be published, given what stands under the final names now; None to go on (I8)."""
    if case.original_acknowledged or any(each.accepted for each in find_acknowledgments(case, Binding.ORIGINAL)):
        return NotPublishedReason.ORIGINAL_DELIVERED
    data, original = found.get(case.files[0].name), case.original
    if data and original and identify(data, original, size_identifies=case.contract.size_identifies):
        return NotPublishedReason.ORIGINAL_DELIVERED
    is_taken = any(each.found is Found.PRESENT for each in found.values())
    return NotPublishedReason.NAME_TAKEN if is_taken and not case.may_overwrite else None


def _judge_partners_word(case: Case, seen: Verdict) -> Verdict:
    """Put what the partner says above what was seen; where they contradict each other, a person decides."""
    acknowledged = find_acknowledgments(case, Binding.ATTEMPT)
    statements = [each for each in case.evidence if isinstance(each, PartnerStatement)]
    denied = any(not each.received for each in statements)
    received = any(each.accepted for each in acknowledged)
    complete = [each for each in statements if each.received and not each.lacks_control_files]
    identified = any(_identifies(case, each) for each in complete)
    claimed = received or any(each.received for each in statements)
    published = seen.proof is not Proof.NOT_PUBLISHED
    if any(not each.accepted for each in acknowledged):
        return replace(UNPROVEN, reason=gettext_noop("The partner rejected the file. Ask what happened to it."))
    if claimed and (denied or not published):
        return replace(UNPROVEN, reason=gettext_noop("The partner's statements and our records contradict each other."))
    if received:
        return Verdict(Conclusion.COMPLETED, Proof.ACKNOWLEDGMENT, gettext_noop("The partner acknowledged the file."))
    if identified:
        return Verdict(
            Conclusion.COMPLETED, Proof.STATEMENT, gettext_noop("The partner confirmed that it has this file.")
        )
    if denied:
        return _judge_denial(case, seen)
    unclear = replace(UNPROVEN, reason=gettext_noop("The partner speaks of a file, but which one is not certain."))
    return unclear if claimed and seen.conclusion is Conclusion.NOT_DELIVERED else seen


def _judge_denial(case: Case, seen: Verdict) -> Verdict:
    """Accept a partner's "no" when nothing contradicts it and the attempt can publish no more."""
    if seen.conclusion is Conclusion.COMPLETED:
        return replace(UNPROVEN, reason=f"The partner says that it has no file, but: {seen.reason}")
    if any(isinstance(each, AccessRevoked) for each in case.evidence):
        return Verdict(
            Conclusion.NOT_DELIVERED,
            Proof.STATEMENT,
            gettext_noop("The partner has no file, and this attempt can publish no more."),
        )
    return seen


def _identifies(case: Case, statement: PartnerStatement) -> bool:
    """Whether a statement describes our file, and no other that was sent under the same name."""
    described = StatResult(found=Found.PRESENT, size=statement.size, sha256=statement.sha256)
    agreed = case.contract.size_identifies
    others = filter(None, (case.original, *case.namesakes))
    same = any(identify(described, other, size_identifies=agreed) for other in others)
    return identify(described, case.files[0], size_identifies=agreed) and not same


def _may_conclude(asker: Evaluator, verdict: Verdict, case: Case) -> bool:
    """Whether this asker may conclude this (DESIGN: the states).

    Recovery leaves refusals and statements to others; acknowledgments complete only where the contract says so.
    """
    completed = verdict.conclusion is Conclusion.COMPLETED
    match asker:
        case Evaluator.ATTEMPT:
            return True
        case Evaluator.RECOVERY:
            return verdict.proof is Proof.NOT_PUBLISHED or (completed and verdict.proof is not Proof.STATEMENT)
        case Evaluator.ACKNOWLEDGER:
            # Both proofs are of a completed delivery only.
            return case.contract.acknowledgment_completes and verdict.proof in {Proof.ACKNOWLEDGMENT, Proof.CONTENT}
        case Evaluator.USER:
            return completed or verdict.conclusion is Conclusion.NOT_DELIVERED
        case _:
            assert_never(asker)
