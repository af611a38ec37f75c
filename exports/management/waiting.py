"""Waits until an export and its replacements have an outcome, and puts that into words."""

import time
from typing import Final, assert_never

from django.db import InterfaceError, OperationalError, connection
from tqdm import tqdm

from exports.models import ExportJob
from exports.queries.evidence_text import failure_detail
from exports.queries.history import DownloadState, History
from exports.queries.holds import ALL_HELD, choose_shown_hold, list_holds
from exports.queries.outcomes import Outcome, Standing, find_standing
from exports.states import Status

MIN_PAUSE_SECONDS: Final = 0.1
MAX_PAUSE_SECONDS: Final = 2.0
DO_NOT_RESEND: Final = "Do not send it again under another --id. Its page in the console says what to do."


def wait_for_outcome(job: ExportJob, seconds: float) -> Standing:
    """Return the standing once it is no longer `WAITING`, or after `seconds`. A database may restart meanwhile."""
    started = time.monotonic()
    # disable=None shows the line only on a terminal.
    with tqdm(disable=None, leave=False, bar_format="[{elapsed}] {desc}") as line:
        while True:
            waited = time.monotonic() - started
            try:
                standing = find_standing(job)
                if standing.outcome is not Outcome.WAITING or waited >= seconds:
                    return standing
                if not line.disable:
                    line.set_description_str(_describe_progress(standing.history))
            except OperationalError, InterfaceError:
                if waited >= seconds:
                    raise
                connection.close()
            time.sleep(min(max(waited / 10, MIN_PAUSE_SECONDS), MAX_PAUSE_SECONDS))


def describe_standing(standing: Standing, started: ExportJob) -> str:
    history = standing.history
    job = history.job
    subject = f"Export {job.id}" if job == started else f"Export {job.id}, which has taken its place,"
    match standing.outcome:
        case Outcome.DELIVERED:
            return f"{subject} was {'downloaded by' if history.stored_file else 'delivered to'} {job.destination}."
        case Outcome.WAITING:
            return f"{subject} is not finished. {_describe_progress(history)}"
        case Outcome.NOT_SENT:
            return f"{subject} was not sent. {_explain_unsent(history)}"
        case Outcome.UNKNOWN:
            return f"{subject} needs a person. {_explain_doubt(history)} {DO_NOT_RESEND}"
        case outcome:
            assert_never(outcome)


def _describe_progress(history: History) -> str:
    job, progress = history.job, history.progress
    if hold := choose_shown_hold(list_holds([job]).get(job.id, [])):
        return hold.public_reason or ALL_HELD
    if history.download_state is DownloadState.BLOCKED:
        return "The file cannot be downloaded, because someone in it has objected or opted out."
    if history.download_state:
        return "The file is ready, but has not been downloaded."
    if job.is_waiting:
        return "It waits for a worker."
    if job.status == Status.RUNNING:
        return f"Preparing the file: {progress.rows_done:,} rows." if progress and progress.rows_done else "Preparing."
    if progress and progress.bytes_total:
        return f"Sending: {(progress.bytes_done or 0) / progress.bytes_total:.0%}."
    return "Sending."


def _explain_unsent(history: History) -> str:
    match history.job.status:
        case Status.COMPLETED:
            return "Its file was never downloaded."
        case Status.REJECTED:
            return " ".join(history.rejections[-1].reasons)
        case Status.FAILED:
            return failure_detail(history.job, history)
    return "It was cancelled."


def _explain_doubt(history: History) -> str:
    if history.partner_rejection:
        return "The partner has rejected a file that it got."
    if history.job.status == Status.OUTCOME_UNKNOWN:
        return f"Its outcome is unknown. {failure_detail(history.job, history)}"
    if history.is_disputed:
        return "Its outcome is disputed."
    return "The records do not prove whether the partner has the file."
