"""Reduces the evidence of one delivery to a few closed facts, the only thing the table of verdicts sees."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

from exports.contracts.contract import Contract
from exports.delivery.verdicts.evidence import (
    AboutToPublish,
    Acknowledged,
    Binding,
    Evidence,
    Fenced,
    FileToPublish,
    Found,
    HistoryLost,
    LaterCheck,
    Published,
    PublishedFile,
    Reply,
    StatResult,
)

LOOKS_COUNT_FOR_SECONDS: Final = 3_600.0
"""A file that is gone proves that it was taken only to who looked soon after publishing: others may clean up later."""


@dataclass(frozen=True)
class ExpectedFile:
    """A file an attempt was authorized to deliver: final name, bytes and SHA-256 (hex)."""

    name: str
    size: int
    sha256: str
    rows: int | None = field(default=None, compare=False)
    """The number of data rows. It is loaded only when a control file contains it."""


@dataclass(frozen=True)
class Case:
    """Everything a verdict on one attempt rests on. `evidence` is the attempt's own, oldest first.

    `files` are the data file and its control files. `original` and `original_acknowledged` concern the delivery that
    a replacement repeats; `may_overwrite`: the partner has agreed to an overwrite.
    """

    contract: Contract
    files: tuple[ExpectedFile, ...]
    evidence: Sequence[Evidence] = ()
    original: ExpectedFile | None = None
    original_acknowledged: bool = False
    may_overwrite: bool = False
    namesakes: tuple[ExpectedFile, ...] = ()
    """The files of other deliveries under the same reusable name."""

    @property
    def is_fenced(self) -> bool:
        """Whether a later export has begun to fence this attempt."""
        return any(isinstance(record, Fenced) for record in self.evidence)


class Before(StrEnum):
    """What stood under the final name before anything was published."""

    FREE = "free"
    ANOTHERS = "anothers"
    UNKNOWN = "unknown"


class After(StrEnum):
    """What stood there afterwards. AS_BEFORE: the file that was there before."""

    OURS_BY_CONTENT = "ours_by_content"
    OURS_BY_SIZE = "ours_by_size"
    GONE = "gone"
    AS_BEFORE = "as_before"
    ANOTHERS = "anothers"
    HIDDEN = "hidden"
    UNKNOWN = "unknown"


class Temporary(StrEnum):
    """Whether our temporary file was still there afterwards: it tells whether the rename happened."""

    THERE = "there"
    GONE = "gone"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Facts:
    """What is known of one file that an attempt was to publish. The last two come from the contract."""

    announced: bool
    directly: bool
    reply: Reply
    before: Before
    after: After
    temporary: Temporary
    looked_in_time: bool
    accepted_is_delivered: bool
    immediate_pickup: bool


def identify(seen: StatResult, expected: ExpectedFile, *, size_identifies: bool) -> bool:
    """Whether a file is `expected` and no other: by content, or by size where the partner agreed to that."""
    if seen.found is not Found.PRESENT or not seen.is_file:
        return False
    if seen.sha256 is not None:
        return seen.sha256.lower() == expected.sha256.lower()
    return size_identifies and seen.size == expected.size


def read_facts(case: Case, expected: ExpectedFile) -> Facts:
    """Return what the evidence says of one file. Total over any evidence, in any order."""
    evidence = list(_discount_after_fence(case))
    announced = [each for each in evidence if isinstance(each, AboutToPublish)]
    planned = [file for each in announced for file in each.files if file.final == expected.name]
    published = [each for each in evidence if isinstance(each, Published)]
    results = [file for each in published for file in each.files if file.final == expected.name]
    directly = any(each.directly for each in announced)
    # Lost history counts as one more publish request, whose response is unknown.
    requests = len(planned) + (HistoryLost() in case.evidence)
    reply = _read_reply(results, requests=requests)
    may_be_partial = directly and reply is not Reply.ACCEPTED
    seen = [each.after for each in results] + _find_later_looks(evidence, expected.name)
    after = _read_after(seen, planned, expected, may_be_partial=may_be_partial)
    # An overwrite with identical bytes changes nothing visible, so it needs the server's response and a read-back.
    is_read_back = any(identify(each, expected, size_identifies=False) for each in seen)
    if case.contract.overwrites and reply is Reply.ACCEPTED and is_read_back:
        after = After.OURS_BY_CONTENT
    return Facts(
        announced=requests > 0,
        directly=directly,
        reply=reply,
        before=_read_before(planned),
        after=after,
        temporary=_read_temporary(results, was_kept=directly and reply is Reply.NOT_SENT),
        looked_in_time=bool(published) and published[-1].seconds <= LOOKS_COUNT_FOR_SECONDS,
        accepted_is_delivered=case.contract.accepted_is_delivered,
        immediate_pickup=case.contract.immediate_pickup,
    )


def _discount_after_fence(case: Case) -> Iterator[Evidence]:
    """Yield the evidence without the observations that a later export could have caused.

    That export removes this attempt's temporary files, and publishes its own file under a reusable name.
    """
    unknown, is_reusable = StatResult(found=Found.NO_RESPONSE), case.contract.has_reusable_name
    discounted = {"temporary": unknown, "after": unknown} if is_reusable else {"temporary": unknown}
    is_fenced = False
    for record in case.evidence:
        is_fenced = is_fenced or isinstance(record, Fenced)
        if is_fenced and isinstance(record, Published):
            files = tuple(file.model_copy(update=discounted) for file in record.files)
            yield record.model_copy(update={"files": files})
        elif not (is_fenced and is_reusable and isinstance(record, LaterCheck)):
            yield record


def _read_reply(results: list[PublishedFile], *, requests: int) -> Reply:
    """Return the one reply that counts: a refusal after a request without an answer is no answer either."""
    replies = [each.answer.reply for each in results]
    if Reply.ACCEPTED in replies:
        return Reply.ACCEPTED
    if len(replies) < requests or Reply.NO_RESPONSE in replies:
        return Reply.NO_RESPONSE
    return replies[0] if replies else Reply.NOT_SENT


def _read_before(planned: list[FileToPublish]) -> Before:
    found = planned[0].before.found if planned else Found.NO_RESPONSE
    return {Found.ABSENT: Before.FREE, Found.PRESENT: Before.ANOTHERS}.get(found, Before.UNKNOWN)


def _find_later_looks(evidence: Sequence[Evidence], name: str) -> list[StatResult]:
    return [each.files[name] for each in evidence if isinstance(each, LaterCheck) and name in each.files]


def _read_after(
    seen: list[StatResult], planned: list[FileToPublish], expected: ExpectedFile, *, may_be_partial: bool
) -> After:
    """Return the strongest finding: our file seen once stays proof when the partner has taken it since."""
    before = planned[0].before if planned else None
    found = [_compare(each, before, expected, may_be_partial=may_be_partial) for each in seen]
    for proof in (After.OURS_BY_CONTENT, After.OURS_BY_SIZE):
        if proof in found:
            return proof
    answered = [each for each in found if each is not After.UNKNOWN]
    return answered[-1] if answered else After.UNKNOWN


def _compare(seen: StatResult, before: StatResult | None, expected: ExpectedFile, *, may_be_partial: bool) -> After:
    if seen.found is not Found.PRESENT:
        return {Found.ABSENT: After.GONE, Found.HIDDEN: After.HIDDEN}.get(seen.found, After.UNKNOWN)
    matches = seen.is_file and seen.sha256 is not None and seen.sha256.lower() == expected.sha256.lower()
    if before is not None and before.found is Found.PRESENT:
        if _is_unchanged(seen, before):
            return After.AS_BEFORE
        return After.OURS_BY_CONTENT if matches else After.ANOTHERS  # a size alone cannot show a replaced file
    if matches:
        return After.OURS_BY_CONTENT
    if not seen.is_file or seen.sha256 is not None or seen.size not in (None, expected.size) or may_be_partial:
        return After.ANOTHERS
    return After.OURS_BY_SIZE


def _is_unchanged(seen: StatResult, before: StatResult) -> bool:
    """Whether nothing that is known distinguishes the file from the one that was there before."""
    return seen.size == before.size and (None in (seen.sha256, before.sha256) or seen.sha256 == before.sha256)


def _read_temporary(results: list[PublishedFile], *, was_kept: bool) -> Temporary:
    """Return whether the file was still ours alone; written directly it is so while not a byte was sent."""
    if was_kept:
        return Temporary.THERE
    found = results[-1].temporary.found if results else Found.NO_RESPONSE
    return {Found.PRESENT: Temporary.THERE, Found.ABSENT: Temporary.GONE}.get(found, Temporary.UNKNOWN)


def find_acknowledgments(case: Case, binding: Binding) -> list[Acknowledged]:
    """Return the partner's acknowledgments of this kind, where the contract has any."""
    if not (case.contract.acknowledgment_name or case.contract.rejection_name):
        return []
    return [each for each in case.evidence if isinstance(each, Acknowledged) and each.binding is binding]
