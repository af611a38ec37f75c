"""Gathers the facts that decide what can be done with an export. They are the same for every user."""

from collections.abc import Sequence
from dataclasses import dataclass, field

from exports.actions.create_replacement import find_refusals
from exports.admin.exports.remedies import Remedy, find_remedies
from exports.admin.same_mailing import choose_export
from exports.admin.status_text import DISPUTED, NEVER_DOWNLOADED, OBJECTED_TO, StatusText, describe_status
from exports.models import ExportJob
from exports.queries.history import History, load_histories, prefetch_attempts, prefetch_decisions, prefetch_requests
from exports.queries.holds import ActiveHold, find_holds
from exports.queries.mailings import Mailing, build_mailing, find_other_exports
from exports.queries.replacements import find_proven_unsent
from exports.states import REPLACEABLE_FAILURES, UNDELIVERED, EventKind, Status


@dataclass(slots=True)
class Situation:
    """An export and its circumstances.

    Attributes:
        replaced: For a replacement, the situation of its original.
        refusal: Why the partner or its contract allows no replacement, although the status does.
        is_unsent: Whether it can be replaced, and the records prove that no file with its delivery key was sent.
        may_have_arrived: Whether the status allows a replacement, but nothing proves that no such file was sent.
        remedy: What must change before sending it again can succeed.
        same_mailing: Some of the other exports of its mailing. They are loaded only if this one may not have delivered.
    """

    history: History
    state: StatusText
    hold: ActiveHold | None
    replaced: "Situation | None" = None
    refusal: str = ""
    is_unsent: bool = False
    may_have_arrived: bool = False
    remedy: Remedy | None = None
    same_mailing: list[ExportJob] = field(default_factory=list)

    @property
    def job(self) -> ExportJob:
        return self.history.job

    @property
    def original(self) -> "Situation":
        return self.replaced or self

    @property
    def mailing(self) -> Mailing:
        return build_mailing(self.original.job, self.original.history.request)

    @property
    def is_disputed(self) -> bool:
        return self.state.badge is DISPUTED

    @property
    def is_corrected(self) -> bool:
        return self.history.find_event(EventKind.CORRECTED) is not None

    @property
    def is_undelivered(self) -> bool:
        """Whether it has ended without a delivery. That includes a file that can no longer be downloaded."""
        return self.job.status in UNDELIVERED or self.state.badge in (NEVER_DOWNLOADED, OBJECTED_TO)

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
    def later_export(self) -> ExportJob | None:
        """An export of the same mailing that is still to be sent, or was sent after this one was asked for."""
        later = []
        for other in self.same_mailing:
            sent_at = other.delivery_authorized_at
            if sent_at is None or sent_at > self.original.job.created_at:
                later.append(other)
        return choose_export(later) if later else None


def load_situation(job: ExportJob) -> Situation:
    return load_situations([job])[0]


def load_situations(jobs: Sequence[ExportJob]) -> list[Situation]:
    """Return the situation of each export, in a few queries. Their tenants and destinations should be loaded."""
    original_ids = {job.original_id for job in jobs} - {job.id for job in jobs}
    originals = ExportJob.objects.select_related("tenant", "destination").filter(id__in=original_ids)
    histories = load_histories([*jobs, *originals])
    prefetch_attempts(histories.values())
    prefetch_requests(histories.values())
    prefetch_decisions(histories.values())
    holds = find_holds(jobs)

    situations = {}
    for job_id, history in histories.items():
        hold = holds.get(job_id)
        situations[job_id] = Situation(history, describe_status(history, hold), hold)

    unsettled = []
    for job in jobs:
        situation = situations[job.id]
        if job.replaces_job_id:
            situation.replaced = situations[job.replaces_job_id]
        if situation.is_undelivered or job.status == Status.OUTCOME_UNKNOWN:
            unsettled.append(situation)

    _add_replacement_facts([situation for situation in unsettled if situation.is_replaceable])
    _add_remedies_and_mailings([situation for situation in unsettled if situation.replacement is None])
    return [situations[job.id] for job in jobs]


def _add_replacement_facts(situations: list[Situation]) -> None:
    if not situations:
        return
    refusals = find_refusals([situation.original.job for situation in situations])
    unsent = find_proven_unsent(list(refusals))
    for situation in situations:
        situation.refusal = refusals[situation.job.original_id]
        situation.may_have_arrived = situation.job.original_id not in unsent
        situation.is_unsent = not situation.may_have_arrived and not situation.refusal


def _add_remedies_and_mailings(situations: list[Situation]) -> None:
    remedies = find_remedies([situation.history for situation in situations])
    found = find_other_exports([situation.mailing for situation in situations])
    for situation, others in zip(situations, found, strict=True):
        situation.remedy = remedies.get(situation.job.id)
        situation.same_mailing = others
