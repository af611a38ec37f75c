"""Groups the exports of a bulk cancellation by what a request would do now."""

from typing import Final, NamedTuple

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce
from django.http import HttpRequest
from django.utils.html import format_html

from exports.actions.recalls import match_bulk_recalls
from exports.actions.request_cancellation import IN_TIME, decide
from exports.admin.base.formats import counted
from exports.admin.base.lists import PAGE_SIZE
from exports.admin.exports.banner.phrases import REPEAT_DELETED_CHANGES, join_sentences
from exports.admin.exports.next_steps import list_next_steps
from exports.admin.exports.partner_message import file_tag, find_contact, name_holder
from exports.admin.exports.situations import Situation
from exports.admin.exports.urls import export_url
from exports.models import CancellationRequest, ExportJob, Recall, RecallState
from exports.states import CancellationOutcome, Status

CANNOT_TAKE_BACK: Final = (
    "We cannot take these files back. If one was a mistake, ask that partner to delete it without using it."
)
WILL_ASK_FOR_DELETION: Final = (
    "We cannot take these files back. If you go on, “Needs attention” will tell your team to have them deleted. "
    "If they were meant to be sent, go back and select only the others."
)
ONLY_NOTED: Final = (
    "These stay as they are: we only note your request, and ask nobody to delete them. "
    "If one was a mistake, open it and click “It was a mistake”."
)
NOT_THEIR_REPLACEMENTS: Final = "Cancelling an export does not stop its replacement, or ask for its deletion."
FAILURES_ARE_WITHDRAWN: Final = (
    "Those that have failed will count as withdrawn, so we stop suggesting that you send them again. "
    "Any that are under “Needs attention” stay listed, and can still be sent again one by one."
)


def _match_outcomes(*outcomes: CancellationOutcome) -> Q:
    """Return the condition for the exports that `decide()` would give one of `outcomes`."""
    ordinary = [status for status in Status if decide(status, stop_requested=False) in outcomes]
    stopping = [status for status in Status if decide(status, stop_requested=True) in outcomes]
    return Q(status__in=ordinary, stop_request_id=None) | Q(status__in=stopping, stop_request_id__isnull=False)


class Row(NamedTuple):
    """An export. Its `notes` say whom to ask about which file, or what to do about its replacement."""

    situation: Situation
    notes: tuple[str, ...] = ()


class ProspectGroup(NamedTuple):
    """Exports with the same prospect. `rows` has the newest, as many as a user can tick on one page."""

    title: str
    total: int
    rows: list[Row]
    advice: str = ""


class Prospects(NamedTuple):
    """`replaced` comes first, because it is what the request would miss. Its exports may be in another group too."""

    replaced: ProspectGroup
    in_time: ProspectGroup
    too_late: ProspectGroup
    older: ProspectGroup
    ended: ProspectGroup
    total: int

    @property
    def groups(self) -> list[ProspectGroup]:
        return [self.replaced, self.in_time, self.too_late, self.older, self.ended]

    @property
    def title(self) -> str:
        if not self.in_time.total:
            return "Nothing here can be cancelled"
        if self.in_time.total == self.total:
            return f"{self.button}?"
        return f"Cancel {self.in_time.total:,} of {counted(self.total, 'export')}?"

    @property
    def button(self) -> str:
        return f"Cancel {counted(self.in_time.total, 'export')}" if self.in_time.total else "Record my request"


def group_by_prospect(request: HttpRequest, jobs: QuerySet[ExportJob]) -> Prospects:
    is_in_time = _match_outcomes(*IN_TIME)
    is_too_late = _match_outcomes(CancellationOutcome.TOO_LATE)
    is_recalled = match_bulk_recalls()
    sent = jobs.filter(is_too_late)
    # A replacement that is selected too has a row of its own.
    is_replaced = _has_replacement(ExportJob.objects.exclude(id__in=jobs.values("id")))
    ended = jobs.exclude(is_in_time | is_too_late).exclude(is_replaced)
    replaced = jobs.filter(is_replaced)
    withdrawal = announce_withdrawals(ended)
    return Prospects(
        _list_replaced(request, replaced, "" if withdrawal else announce_withdrawals(replaced)),
        _list_plainly(request, "Can be cancelled until sending begins", jobs.filter(is_in_time)),
        _list_too_late(request, sent.filter(is_recalled), WILL_ASK_FOR_DELETION),
        _list_plainly(request, "Sent more than 24 hours ago", sent.exclude(is_recalled), ONLY_NOTED),
        _list_plainly(request, "Already ended or stopping", ended, withdrawal),
        total=jobs.count(),
    )


def announce_withdrawals(jobs: QuerySet[ExportJob]) -> str:
    return FAILURES_ARE_WITHDRAWN if jobs.filter(status=Status.FAILED).exists() else ""


def list_missed_replacements(request: HttpRequest, jobs: QuerySet[ExportJob]) -> ProspectGroup:
    """Return those exports of a confirmed cancellation whose replacement nobody has tried to cancel yet."""
    requests = CancellationRequest.objects.filter(job_id=OuterRef("id"))
    return _list_replaced(request, jobs.filter(_has_replacement(ExportJob.objects.filter(~Exists(requests)))))


def _has_replacement(candidates: QuerySet[ExportJob]) -> Exists:
    """Return the condition that one of `candidates` replaces an export, and can still be sent or has been."""
    original_id = Coalesce(OuterRef("replaces_job_id"), OuterRef("id"))
    later = candidates.filter(replaces_job_id=original_id, created_at__gt=OuterRef("created_at"))
    return Exists(later.filter(_match_outcomes(*IN_TIME, CancellationOutcome.TOO_LATE)))


def _list_replaced(request: HttpRequest, jobs: QuerySet[ExportJob], withdrawal: str = "") -> ProspectGroup:
    rows = []
    for steps in list_next_steps(request, _list_newest(jobs)):
        rows.append(Row(steps.situation, (_advise_on_replacement(steps.situation.same_key[-1]),)))
    advice = join_sentences(NOT_THEIR_REPLACEMENTS, withdrawal)
    return ProspectGroup("Replacements that are not cancelled", jobs.count(), rows, advice)


def _advise_on_replacement(replacement: Situation) -> str:
    job = replacement.job
    link = format_html('<a href="{}">Its replacement</a>', export_url(job.id))
    cancel_url = export_url(job.id, "cancel")
    if replacement.is_not_needed:
        return format_html("{} is not needed, and stops by itself.", link)
    if replacement.is_cancellable:
        return format_html('{} can still be sent. <a href="{}">Cancel the replacement</a>', link, cancel_url)
    fate = "was delivered" if job.status == Status.COMPLETED else "may reach the partner"
    advice = '{} {}. If it should not have gone, <a href="{}">record the mistake</a>, and ask them to delete it.'
    return format_html(advice, link, fate, cancel_url)


def list_recalled(request: HttpRequest, too_late: QuerySet[ExportJob]) -> ProspectGroup:
    """Return those exports of a confirmed cancellation about which someone must still be asked."""
    recalls = Recall.objects.filter(state=RecallState.OPEN)
    return _list_too_late(request, too_late.filter(id__in=recalls.values("job_id")), CANNOT_TAKE_BACK)


def _list_plainly(request: HttpRequest, title: str, jobs: QuerySet[ExportJob], advice: str = "") -> ProspectGroup:
    rows = [Row(steps.situation) for steps in list_next_steps(request, _list_newest(jobs))]
    return ProspectGroup(title, jobs.count(), rows, advice)


def _list_too_late(request: HttpRequest, jobs: QuerySet[ExportJob], advice: str) -> ProspectGroup:
    rows = []
    for steps in list_next_steps(request, _list_newest(jobs)):
        situation = steps.situation
        job = situation.job
        if situation.is_undelivered and not situation.recall and not situation.is_disputed:
            rows.append(Row(situation))  # For example, its file has expired unused.
            continue
        whom = f"Prepared for {name_holder(job)}" if job.destination.traits.needs_user else find_contact(job)
        details = (whom, file_tag(situation.history), REPEAT_DELETED_CHANGES if situation.history.is_delta else "")
        rows.append(Row(situation, tuple(filter(None, details))))
    has_files = any(row.notes for row in rows)
    return ProspectGroup("Too late to cancel", jobs.count(), rows, advice if has_files else "")


def _list_newest(jobs: QuerySet[ExportJob]) -> list[ExportJob]:
    return list(jobs.order_by("-created_at", "-id")[:PAGE_SIZE])
