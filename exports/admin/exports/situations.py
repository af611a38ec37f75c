"""Gathers the facts that decide what can be done with an export. They are the same for every user."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from functools import cache
from typing import NamedTuple
from uuid import UUID

from django.utils import timezone

from exports.actions.create_replacement import find_refusals
from exports.actions.request_cancellation import IN_TIME, decide
from exports.admin.exports.remedies import Remedy, find_remedies
from exports.admin.same_mailing import choose_export
from exports.admin.status_text import SENT_TWICE, Badge, choose_badge
from exports.contracts import name_patterns
from exports.contracts.versions import read_contract
from exports.delivery.control_files import are_control_files_in_doubt, are_control_files_missing, is_beyond_repair
from exports.delivery.decisions import is_user_decision
from exports.delivery.evidence import Found, PartnerStatement
from exports.delivery.facts import is_same_file
from exports.delivery.proof_rules import is_acknowledged
from exports.delivery.statements import disputes_delivery, find_current_statement
from exports.files.names import predict_name
from exports.models import AttemptProgress, CancellationRequest, Destination, DuplicateState, ExportJob
from exports.queries.attention import find_open_recall, is_dismissed
from exports.queries.delivery_case import read_contradiction, read_expected_file
from exports.queries.deltas import find_repeating_exports
from exports.queries.duplicates import Duplicate, find_duplicate
from exports.queries.history import (
    DownloadState,
    History,
    load_histories,
    prefetch_attempts,
    prefetch_contract_terms,
    prefetch_decisions,
    prefetch_found_files,
    prefetch_requests,
)
from exports.queries.holds import ActiveHold, ask_policy, choose_shown_hold, list_holds
from exports.queries.mailings import DROPPED, Mailing, Repeat, build_mailing, find_other_exports
from exports.queries.refused_replacements import RefusedPair, find_refused_pair
from exports.queries.replacements import find_proven_unsent, find_rewound
from exports.queries.withdrawals import load_withdrawals
from exports.states import REPLACEABLE_FAILURES, UNDELIVERED, CancellationOutcome, EventKind, FailureReason, Status


class NameConflict(NamedTuple):
    """A file that kept a replacement from publishing, and that nothing ties to an export.

    Attributes:
        blocked: The replacement that found it.
        possible_sender: The earlier export that may have left it there, unless the partner has denied that since.
    """

    blocked: Situation
    possible_sender: Situation | None


@dataclass(slots=True, eq=False)
class Situation:
    """An export and its circumstances.

    Attributes:
        holds: What keeps it waiting, narrowest first.
        same_key: The original and its replacements, oldest first. This export is one of them.
        withdrawal: The latest request that withdraws its mailing; see `exports.queries.withdrawals`.
        refusal: Why the partner or its contract allows no replacement, although the status does.
        may_have_arrived: Whether nothing proves that no file with its delivery key was sent.
        is_rewound: Whether a database rewind may have lost the record of such a file.
        remedy: What must change before sending it again can succeed.
        is_next_number_taken: Whether the next export would get the numbered name that this one, or its latest
            replacement, found at the partner.
        changes_repeated_by: The ID of the delivered export that has the changes of this failed delta.
        repeats: Some of the exports that send the same people.
        rejections: Why the policy would reject it. Only `load_situation()` asks the policy.

    Those from `refusal` to `repeats` are loaded only for an export that may not have delivered, and has no
    `replacement` or has an `incomplete_failure`. `repeats` are also loaded if `may_be_superseded`.
    """

    history: History
    holds: list[ActiveHold]
    same_key: list[Situation] = field(repr=False)
    withdrawal: CancellationRequest | None
    refusal: str = ""
    may_have_arrived: bool = True
    is_rewound: bool = False
    remedy: Remedy | None = None
    is_next_number_taken: bool = False
    changes_repeated_by: UUID | None = None
    repeats: list[Repeat] = field(default_factory=list)
    rejections: tuple[str, ...] = ()

    @property
    def job(self) -> ExportJob:
        return self.history.job

    @property
    def original(self) -> Situation:
        return next(situation for situation in self.same_key if situation.job.replaces_job_id is None)

    @property
    def mailing(self) -> Mailing:
        return build_mailing(self.original.job, self.original.history.request)

    @property
    def badge(self) -> Badge:
        badge = choose_badge(self.history, self.hold)
        if self.recall:
            return replace(badge, tone="amber")
        if self.open_duplicate:
            return SENT_TWICE
        if self.closed_duplicate:
            return replace(SENT_TWICE, tone="grey", mark="") if self.is_dismissed else SENT_TWICE
        return badge

    @property
    def hold(self) -> ActiveHold | None:
        return choose_shown_hold(self.holds)

    @property
    def cancellation_outcome(self) -> CancellationOutcome:
        """The outcome that a request to cancel would have now."""
        return decide(Status(self.job.status), stop_requested=self.job.stop_request_id is not None)

    @property
    def is_cancellable(self) -> bool:
        return self.cancellation_outcome in IN_TIME

    @property
    def is_partner_active(self) -> bool:
        """Whether neither the partner nor its organization is switched off."""
        return bool(self.job.tenant.is_active and self.job.destination.is_enabled)

    @property
    def is_disputed(self) -> bool:
        return self.history.is_disputed

    @property
    def is_not_needed(self) -> bool:
        return self.history.is_not_needed

    @property
    def has_clear_yes(self) -> bool:
        """Whether the partner has said yes, with the size of their copy if that may be incomplete."""
        return self.has_yes and self.history.partial_file is None

    @property
    def has_yes(self) -> bool:
        """Whether the partner's latest answer is that the file arrived, and names nothing as missing or different."""
        answer = self.history.partner_answer
        sent = read_expected_file(self.job)
        if not isinstance(answer, PartnerStatement) or sent is None:
            return False
        return not answer.lacks_control_files and not disputes_delivery(answer, sent)

    @property
    def is_control_file_in_doubt(self) -> bool:
        """See `are_control_files_in_doubt()`. With control files, this takes queries."""
        return bool(self.history.control_file_names) and are_control_files_in_doubt(self.history.case)

    @property
    def has_reported_part(self) -> bool:
        part = self.history.partial_file
        return part is not None and part.is_reported

    @property
    def lacks_control_file_for_good(self) -> bool:
        """Whether the partner waits for a control file that no repair or replacement will bring. This takes queries."""
        answer = self.history.partner_answer
        if not (isinstance(answer, PartnerStatement) and answer.lacks_control_files):
            return False
        case = self.history.case
        if case is None or not all(other.is_undelivered for other in self.same_key if other is not self):
            return False
        if self.job.status == Status.OUTCOME_UNKNOWN and are_control_files_missing(case):
            # The next poll acts on their report, and may still deliver the control file. So it is too early to give up.
            return False
        # A failed export gets no repair, so only a replacement could bring the file. An acknowledgment stops that too.
        return is_beyond_repair(case) or (self.job.status == Status.FAILED and is_acknowledged(case))

    @property
    def incomplete_failure(self) -> Situation | None:
        """The failure with this delivery key that left the partner with a part, which no replacement can complete."""
        for other in self.same_key:
            if not other.is_undelivered or (other.is_disputed and other.has_yes):
                return None

        for failure in self.failures:
            if failure.lacks_control_file_for_good:
                return failure
            if part := failure.history.partial_file:
                # No export of this key has delivered, so a `replacement` must have been stopped as a second copy.
                # That rules out another one, as an acknowledgment does.
                if part.is_acknowledged or self.replacement:
                    return failure
                if part.is_reported and (self.refusal or failure.is_disputed):
                    return failure
        return None

    @property
    def duplicate(self) -> Duplicate | None:
        """The two exports whose files the partner may both have, if this is one of them."""
        if len(self.same_key) == 1:
            return None
        pair = find_duplicate([situation.history for situation in self.same_key])
        return pair if pair and self.history in pair else None

    @property
    def open_duplicate(self) -> Duplicate | None:
        pair = self.duplicate
        return pair if pair and pair.is_open else None

    @property
    def closed_duplicate(self) -> Duplicate | None:
        """The pair whose warning a user has closed, if this is its first file and its record still conflicts with it.

        That conflict is then no news, and neither is a repeated yes. Other evidence since then is.
        """
        pair = self.duplicate
        if pair is None or pair.first is not self.history or pair.yes is None:
            return None
        closure = pair.replacement.duplicate_closure
        if closure is None or closure.state == DuplicateState.BEFORE_UPGRADE:
            return None
        since = [event for event in self.history.late_events if event.recorded_at > closure.closed_at]
        if not isinstance(read_contradiction(self.job, since), PartnerStatement | None):
            return None
        return pair if self.is_disputed or self.job.status == Status.OUTCOME_UNKNOWN else None

    @property
    def refused_pair(self) -> RefusedPair | None:
        """Any refused replacement with this delivery key, and its probable sender. This export may be neither."""
        return find_refused_pair([situation.history for situation in self.same_key])

    @property
    def probable_sender(self) -> Situation | None:
        """The earlier export whose file the partner probably has, if their server has refused this replacement."""
        pair = self.refused_pair
        if pair is None or pair.replacement != self.job:
            return None
        return next(other for other in self.same_key if other.job == pair.probable_sender)

    @property
    def can_be_recalled(self) -> bool:
        """Whether its file has gone, or may have, so that a request to cancel leads to asking for its deletion."""
        is_too_late = self.cancellation_outcome is CancellationOutcome.TOO_LATE
        return is_too_late and self.history.download_state is not DownloadState.NEVER_DOWNLOADED

    @property
    def recall(self) -> CancellationRequest | None:
        """The request to cancel that came too late, as long as the partner must be asked to delete the file."""
        recall = find_open_recall(self.history)
        if recall is None:
            return None
        requests = (other.history.find_cancellation(recall.request_id) for other in self.same_key)
        return next(filter(None, requests), None)

    @property
    def replacement_cancellation(self) -> CancellationRequest | None:
        """The request that stopped the latest replacement, while another could follow. It can be about this export."""
        latest = self.same_key[-1].history
        if latest.job.replaces_job_id is None or self.replacement or not self.has_replaceable_status:
            return None
        return latest.cancellation or latest.stop_request

    @property
    def upload_progress(self) -> AttemptProgress | None:
        """The attempt's progress, while it is sending a file of known size."""
        progress = self.history.progress
        if self.job.status == Status.DELIVERING and progress and progress.bytes_total:
            return progress
        return None

    @property
    def failures(self) -> list[Situation]:
        return [situation for situation in self.same_key if situation.job.status == Status.FAILED]

    @property
    def disputed_failure(self) -> Situation | None:
        """An export with this delivery key that is recorded as failed, although its file seems to have arrived."""
        return next((failure for failure in self.failures if failure.is_disputed), None)

    @property
    def dismissed_failure(self) -> Situation | None:
        """The latest failure with this delivery key, if it was dismissed and nobody has replaced it since.

        Only that failure needs attention, so its dismissal stands for the original and all its replacements.
        """
        if not self.failures:
            return None
        latest = self.failures[-1]
        if latest.is_dismissed and latest.history.dismissals[-1].recorded_at > self.same_key[-1].job.created_at:
            return latest
        return None

    @property
    def is_dismissed(self) -> bool:
        return is_dismissed(self.history)

    @property
    def is_given_up(self) -> bool:
        """Whether someone has decided against sending it again, for example because another export took its place."""
        return self.is_dismissed or self.dismissed_failure is not None

    @property
    def is_corrected(self) -> bool:
        return self.history.find_event(EventKind.CORRECTED) is not None

    @property
    def is_undelivered(self) -> bool:
        """Whether it has ended without a delivery. That includes a file that can no longer be downloaded."""
        is_lost = self.history.download_state in {DownloadState.NEVER_DOWNLOADED, DownloadState.BLOCKED}
        return is_lost or self.job.status in UNDELIVERED

    @property
    def found_file(self) -> str | None:
        """`History.found_file`, unless an export with this delivery key is recorded as delivered or is under way."""
        if not self.is_rewound or self.original.job.status in {Status.DELIVERING, Status.COMPLETED}:
            return None
        return self.history.found_file

    @property
    def may_have_left_a_part(self) -> bool:
        """Whether a recorded upload may have left an unfinished file under its name, or one without a control file."""
        contracts = [other.history.contract for other in self.same_key if other.job.delivery_authorized_at]
        terms = [contract.proof for contract in contracts if contract]
        return any(proof.control_files or not proof.uses_temporary_files for proof in terms)

    @property
    def is_failed_delta(self) -> bool:
        return self.job.status == Status.FAILED and self.history.is_delta

    @property
    def awaits_next_delta(self) -> bool:
        """Whether it has failed, and the partner's next file will have its changes."""
        if not self.is_failed_delta or self.changes_repeated_by:
            return False
        return self.mailing.is_delta and not self.job.destination.archived_at

    @property
    def has_replaceable_status(self) -> bool:
        """The statement that creates a replacement repeats this check under a row lock."""
        original = self.original.job
        return original.status == Status.OUTCOME_UNKNOWN or original.failure_reason in REPLACEABLE_FAILURES

    @property
    def replacement(self) -> ExportJob | None:
        """The replacement that prevents another one. It can be this export."""
        return self.original.history.replacement

    @property
    def is_replaceable(self) -> bool:
        return self.has_replaceable_status and self.replacement is None and not self.refusal

    @property
    def unproved_deliveries(self) -> list[Situation]:
        """The exports with this delivery key whose outcome is unknown, disputed, or a failure on a person's word."""
        unproved = []
        for situation in self.same_key:
            transition = situation.history.last_transition
            is_decided = transition is not None and is_user_decision(transition)
            if is_decided or situation.is_disputed or situation.job.status == Status.OUTCOME_UNKNOWN:
                unproved.append(situation)
        return unproved

    @property
    def other_deliveries(self) -> list[Situation]:
        """The other exports with this delivery key whose file has arrived, or may have."""
        unproved = self.unproved_deliveries
        others = [other for other in self.same_key if other is not self]
        return [other for other in others if other in unproved or other.can_be_recalled]

    @property
    def undenied_deliveries(self) -> list[Situation]:
        """Those of `unproved_deliveries` about which the partner's latest answer is not that it never arrived."""
        undenied = []
        for delivery in self.unproved_deliveries:
            answer = delivery.history.partner_answer
            if not isinstance(answer, PartnerStatement) or answer.received:
                undenied.append(delivery)
        return undenied

    @property
    def stoppable_replacement(self) -> Situation | None:
        """The replacement that can still be cancelled. It can be this export."""
        latest = self.same_key[-1]
        return latest if latest.job.replaces_job_id and latest.is_cancellable else None

    @property
    def surviving_replacement(self) -> Situation | None:
        """`stoppable_replacement`, if it would still be sent after this export is cancelled."""
        replacement = self.stoppable_replacement
        if replacement is None or replacement is self or replacement.is_not_needed:
            return None
        return replacement

    @property
    def unwanted_replacement(self) -> Situation | None:
        """`stoppable_replacement`, if an earlier file was reported, or the mailing withdrawn, after it was created."""
        replacement = self.stoppable_replacement
        if replacement is None or self.original.job.status == Status.COMPLETED:  # It then stops by itself (I8).
            return None
        if self.withdrawal:
            return replacement
        for earlier in self.same_key[:-1]:
            since = [event for event in earlier.history.late_events if event.recorded_at > replacement.job.created_at]
            answer = find_current_statement([earlier.history.evidence[event.id] for event in since])
            if (answer and answer.received) or read_contradiction(earlier.job, since):
                return replacement
        return None

    @property
    def should_not_start(self) -> bool:
        return self.is_not_needed or self.unwanted_replacement is self

    @property
    def name_conflict(self) -> NameConflict | None:
        """What the next replacement would run into, going by the last look at the partner's folder."""
        if self.replacement or not self.has_replaceable_status:
            return None
        for situation in reversed(self.same_key):
            if situation.job.failure_reason == FailureReason.FINAL_NAME_OCCUPIED and self._keeps_its_name:
                senders = [
                    other
                    for other in self.unproved_deliveries
                    if _may_have_left_the_file(other.history, situation.history)
                ]
                return NameConflict(situation, senders[-1] if senders else None)
            if situation.job.delivery_authorized_at:
                return None
        return None

    @property
    def _keeps_its_name(self) -> bool:
        """Whether the next replacement gets the name of the last. A numbered name is fixed only by an authorization."""
        if any(situation.job.delivery_authorized_at for situation in self.same_key):
            return True
        contract = read_contract(self.job.destination.active_contract_id)
        return contract is not None and name_patterns.is_predictable(contract.file_name)

    @property
    def may_be_superseded(self) -> bool:
        """Whether it is a rejected delivery or a waiting replacement, whose reader must know of a `later_export`."""
        if self.job.status == Status.COMPLETED:
            return self.history.partner_rejection is not None
        return self.stoppable_replacement is self and not self.is_not_needed

    @property
    def later_export(self) -> Repeat | None:
        """An export of the same people that is still to be sent, or was sent after this one was asked for."""
        if self.changes_repeated_by:
            return None
        rejected_at = self.history.rejected_at if self.job.status == Status.COMPLETED else None
        later = []
        for repeat in self.repeats:
            other = repeat.job
            if other.original_id == self.job.original_id:
                continue
            if other.status in DROPPED:  # Nobody knows when it was sent.
                continue
            if rejected_at and other.created_at < rejected_at:  # It is no answer to the rejection.
                continue
            sent_at = other.delivery_authorized_at
            if self.awaits_next_delta and other.status == Status.COMPLETED:  # It was built too early to have them.
                continue
            if sent_at is None or sent_at > self.original.job.created_at:
                later.append(repeat)
        return choose_export(later) if later else None

    @property
    def is_made_up_for(self) -> bool:
        """Whether `later_export` takes this one's place. A delta has all unsent changes, whatever its name."""
        later = self.later_export
        return later is not None and (later.is_same_mailing or self.mailing.is_delta)

    @property
    def unknown_export(self) -> ExportJob | None:
        """Another export of the same mailing, whose outcome is unknown."""
        for other in self.repeats:
            if other.job.status == Status.OUTCOME_UNKNOWN and other.is_same_mailing and not self.mailing.is_delta:
                return other.job
        return None


def _may_have_left_the_file(earlier: History, blocked: History) -> bool:
    """Return whether the partner should be asked if the file that `blocked` found is that of `earlier`."""
    sent = read_expected_file(earlier.job)
    if sent is None:
        return False
    since = [earlier.evidence[event.id] for event in earlier.late_events if event.recorded_at > blocked.since]
    answer = find_current_statement(since)
    if answer and not answer.received:
        return False

    found = blocked.name_taken.files.get(sent.name) if blocked.name_taken else None
    if found is None or found.found is not Found.PRESENT or found.size is None:
        return True  # For example, the partner has collected the data file, and left its control file.
    return is_same_file(found, sent, size_identifies=True)


def load_situation(job: ExportJob) -> Situation:
    """Return the situation for a page about one export. Unlike a list, that can afford to ask a custom policy."""
    (situation,) = load_situations([job])
    policy_hold, situation.rejections = ask_policy(job)
    if policy_hold:
        situation.holds.append(policy_hold)
    return situation


def load_situations(jobs: Sequence[ExportJob]) -> list[Situation]:
    """Return the situation of each export, in a few queries. Their tenants and destinations should be loaded."""
    original_ids = {job.original_id for job in jobs}
    loaded_ids = {job.id for job in jobs}
    same_keys = ExportJob.objects.originals_and_replacements(original_ids)
    relatives = same_keys.exclude(id__in=loaded_ids).select_related("tenant", "destination")
    histories = load_histories(sorted([*jobs, *relatives], key=lambda job: job.created_at))
    prefetch_attempts(histories.values())
    prefetch_requests(histories.values())
    prefetch_decisions(histories.values())
    prefetch_contract_terms(histories.values())
    holds_by_job = list_holds(history.job for history in histories.values())
    withdrawals = load_withdrawals({history.job.original_id for history in histories.values() if history.cancellations})

    situations = {}
    by_original: dict[UUID, list[Situation]] = defaultdict(list)
    for job_id, history in histories.items():
        holds = holds_by_job.get(job_id, [])
        same_key = by_original[history.job.original_id]
        situations[job_id] = Situation(history, holds, same_key, withdrawals.get(history.job.original_id))
        same_key.append(situations[job_id])

    requested = [situations[job.id] for job in jobs]
    unsettled = []
    for situation in requested:
        may_be_undelivered = situation.is_undelivered or situation.job.status == Status.OUTCOME_UNKNOWN
        if may_be_undelivered and (situation.replacement is None or situation.incomplete_failure):
            unsettled.append(situation)
    if unsettled:
        _add_facts_for_sending_again(unsettled)
    _add_repeats([*unsettled, *(situation for situation in requested if situation.may_be_superseded)])
    return requested


def _add_repeats(situations: list[Situation]) -> None:
    other_exports = find_other_exports([situation.mailing for situation in situations])
    for situation, others in zip(situations, other_exports, strict=True):
        situation.repeats = others


def _add_facts_for_sending_again(situations: list[Situation]) -> None:
    original_ids = {situation.job.original_id for situation in situations}
    unsent = find_proven_unsent(original_ids)
    rewound = find_rewound(original_ids)
    prefetch_found_files([situation.history for situation in situations if situation.job.original_id in rewound])
    refusals = find_refusals([situation.original.job for situation in situations if situation.has_replaceable_status])
    remedies = find_remedies([situation.history for situation in situations])
    repeating = find_repeating_exports([situation.job.id for situation in situations if situation.is_failed_delta])
    # A taken number fails every export to its partner, so a list would repeat this query for each.
    predict = cache(_predict_numbered_name)

    for situation in situations:
        original_id = situation.job.original_id
        situation.may_have_arrived = original_id not in unsent
        situation.is_rewound = original_id in rewound
        situation.refusal = refusals.get(original_id, "")
        situation.remedy = remedies.get(situation.job.id)
        situation.changes_repeated_by = repeating.get(situation.job.id)

        latest = situation.same_key[-1].history
        if latest.job.failure_reason == FailureReason.FINAL_NAME_OCCUPIED and latest.name_taken:
            situation.is_next_number_taken = predict(latest.job.destination, latest.name) in latest.name_taken.files


def _predict_numbered_name(partner: Destination, export_name: str) -> str | None:
    contract = read_contract(partner.active_contract_id)
    if contract is None or not name_patterns.is_numbered(contract.file_name):
        return None
    return predict_name(partner.id, contract, timezone.now(), export_name)
