"""Says in one word what has become of an export and its replacements, for a script that must not send twice."""

from enum import Enum, auto
from typing import Final, NamedTuple

from django.db.models import QuerySet

from exports.models import ExportJob
from exports.queries.exports import any_of
from exports.queries.history import DownloadState, History, load_histories
from exports.queries.mailings import find_later_exports, load_mailing
from exports.queries.replacements import is_proven_unsent
from exports.states import UNFINISHED, Status


class Outcome(Enum):
    """If the exports of one mailing differ, the earliest of these applies."""

    DELIVERED = auto()
    WAITING = auto()
    UNKNOWN = auto()
    NOT_SENT = auto()


_DOWNLOAD_OUTCOMES: Final = {
    DownloadState.READY: Outcome.WAITING,
    DownloadState.BLOCKED: Outcome.WAITING,  # The objection may yet be lifted.
    DownloadState.NEVER_DOWNLOADED: Outcome.NOT_SENT,
    DownloadState.POSSIBLY_DOWNLOADED: Outcome.UNKNOWN,
    DownloadState.DOWNLOADED: Outcome.DELIVERED,
}


class Standing(NamedTuple):
    outcome: Outcome
    history: History


def find_standing(job: ExportJob) -> Standing:
    return min(list_standings(job), key=lambda standing: standing.outcome.value)


def list_standings(job: ExportJob) -> list[Standing]:
    """Return the standing of each export with this one's delivery key, and of those that took the place of all."""
    standings = _load_standings(ExportJob.objects.originals_and_replacements([job.original_id]))
    if all(standing.outcome is Outcome.NOT_SENT for standing in standings):
        mailing = load_mailing(job.id)
        if not mailing.counts_anniversaries:  # Another day's file has other people.
            standings += _load_standings(ExportJob.objects.filter(any_of("id", find_later_exports(mailing))))
    return standings


def _load_standings(jobs: QuerySet[ExportJob]) -> list[Standing]:
    histories = load_histories(jobs.select_related("tenant", "destination").order_by("-created_at"))
    return [Standing(_judge(history), history) for history in histories.values()]


def _judge(history: History) -> Outcome:
    status = history.job.status
    if status in UNFINISHED and history.job.stop_request_id is None:
        return Outcome.WAITING
    if status == Status.OUTCOME_UNKNOWN or history.is_disputed or history.partner_rejection:
        return Outcome.UNKNOWN
    if status != Status.COMPLETED:
        # A person can record a failure without proof, and a restore can lose a delivery.
        return Outcome.NOT_SENT if is_proven_unsent(history.job) else Outcome.UNKNOWN
    return _DOWNLOAD_OUTCOMES[history.download_state] if history.download_state else Outcome.DELIVERED
