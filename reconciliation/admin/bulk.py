"""The pages that reconcile several exports: the partner's reply, a preview, and the result."""

from collections import Counter
from collections.abc import Sequence
from typing import Final

from django.contrib import messages
from django.db import transaction
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect

from exports.actions import bulk_action
from exports.admin.base.formats import counted
from exports.admin.base.forms import CONFIRMED, posted_data
from exports.admin.base.reauthentication import require_reauthentication
from exports.admin.base.stale_forms import get_shown_digest, is_stale, refuse_stale_form
from exports.admin.base.views import Notice
from exports.admin.exports import partner_message
from exports.admin.exports.bulk import BULK_ACTION_TYPES, RESULTS, BulkActionType, BulkView, bulk_url
from exports.models import BulkAction, ExportJob
from exports.queries.evidence_text import name_outcome
from exports.queries.history import History, load_histories, prefetch_decisions, prefetch_requests
from exports.states import Status
from reconciliation.admin.bulk_cards import (
    MAX_ROWS,
    ProposedExport,
    describe_file,
    list_preview_cards,
    list_result_cards,
)
from reconciliation.admin.choices import SAVE
from reconciliation.admin.reply_form import ReplyForm
from reconciliation.bulk_reconciliation import (
    CHANGED,
    NOW_DISPUTED,
    SKIPPED,
    STILL_UNKNOWN,
    reconcile_item,
    store_proposals,
)
from reconciliation.case import load_attempt_cases
from reconciliation.proposals import Category, Proposal, ReplyKind, decode_proposal

REPLIES: Final = {
    ReplyKind.ALL: "says that they received all of the files",
    ReplyKind.FOLDER_LIST: "sent a list that may show only their folder",
    ReplyKind.LOG_LIST: "sent a list from their server's log",
    ReplyKind.NONE_IN_LOG: "checked the server's log, and received none of the files",
    ReplyKind.UNSURE: "cannot tell whether the files arrived",
}


def plan_reconciliation(request: HttpRequest, page: BulkView) -> HttpResponse:
    action = page.record
    if action.items.values("job__destination_id").distinct().count() > 1:
        # Partners can use the same file names, so one partner's response proves nothing about another's files.
        messages.error(request, "These exports went to different partners. Select the exports of one partner.")
        return HttpResponseRedirect(page.get_back_url())

    if _has_reply(action):
        if CONFIRMED in request.POST:
            return _confirm(request, action)
        if request.method != "POST" and "again" not in request.GET:
            return _render_preview(request, page)
    return _ask_for_reply(request, page)


def _has_reply(action: BulkAction) -> bool:
    """Return False also for the proposals of releases up to 2.0, which did not ask where a list was from."""
    return action.items.filter(proposal__has_key="reply").exists()


def _list_jobs(page: BulkView) -> list[ExportJob]:
    return list(page.jobs.order_by("delivery_authorized_at", "id"))


def _lock_unconfirmed(action: BulkAction) -> bool:
    """Keep another tab from changing the proposals while they are confirmed. Return False if they already are."""
    return BulkAction.objects.select_for_update().filter(id=action.id, confirmed_at=None).exists()


def _ask_for_reply(request: HttpRequest, page: BulkView) -> HttpResponse:
    action = page.record
    cases = load_attempt_cases(_list_jobs(page))
    form = ReplyForm(posted_data(request), request.FILES or None, action=action, cases=cases)
    histories = form.histories
    prefetch_requests(histories)
    if obstacle := _find_obstacle(histories):
        return page.render_notice(obstacle)

    # "All" and "none" must not cover an export that was still being sent when the partner was asked.
    asked_about = [history.job.id for history in histories]
    if is_stale(request, asked_about):
        return refuse_stale_form(request, f"{bulk_url(action.id)}?again")
    if form.is_valid():
        with transaction.atomic():
            if _lock_unconfirmed(action):
                store_proposals(form.reply, cases)
        return HttpResponseRedirect(bulk_url(action.id))

    partner = histories[0].job.destination.name
    contact = partner_message.find_contact(histories[0].job)
    return page.render_template(
        "admin/reconciliation/bulk/reply.html",
        status=400 if form.errors else 200,
        title=f"Did {counted(len(histories), 'file')} reach {partner}?",
        ask_title=f"Ask {partner}: {contact}" if contact else f"Ask {partner}",
        email=partner_message.write_log_email(histories),
        total=len(histories),
        rows=[describe_file(history) for history in histories[:MAX_ROWS]],
        left_out=len(cases) - len(histories),
        form=form,
        shown_state=get_shown_digest(request, asked_about),
    )


def _find_obstacle(unknown: Sequence[History]) -> Notice | None:
    if not unknown:
        return Notice("grey", "None of these exports has an unknown outcome, so there is nothing to reconcile.")
    if unknown[0].job.destination.traits.stores_files:
        rows = [describe_file(history, page="reconcile") for history in unknown[:MAX_ROWS]]
        sentence = "A download has no partner's log. Open each one, and ask the person for whom it was prepared."
        return Notice("grey", sentence, links=tuple((row.name, row.url) for row in rows))
    return None


def _load_exports(page: BulkView) -> list[ProposedExport]:
    items = {item.job_id: item for item in page.record.items.all()}
    histories = load_histories(job for job in _list_jobs(page) if job.id in items)
    prefetch_requests(histories.values())
    prefetch_decisions(histories.values())
    return [
        ProposedExport(history, decode_proposal(items[job_id].proposal), items[job_id].outcome)
        for job_id, history in histories.items()
    ]


def _describe_reply(export: ProposedExport) -> str:
    proposal = export.proposal
    return f"{export.history.job.destination.name} {REPLIES[proposal.reply]} (“{proposal.reference}”)."


def _list_proposals(action: BulkAction) -> list[Proposal]:
    return [decode_proposal(stored) for stored in action.items.order_by("job_id").values_list("proposal", flat=True)]


def _render_preview(request: HttpRequest, page: BulkView) -> HttpResponse:
    exports = _load_exports(page)
    proposals = [export.proposal for export in sorted(exports, key=lambda export: export.history.job.id)]
    title, button = _name_decision(proposals)
    return page.render_template(
        "admin/reconciliation/bulk/preview.html",
        title=title,
        button=button,
        reply=_describe_reply(exports[0]),
        cards=list_preview_cards(exports),
        shown_state=get_shown_digest(request, proposals),
    )


def _name_decision(proposals: Sequence[Proposal]) -> tuple[str, str]:
    """Return the preview's title, and the label of its button, which is empty if there is nothing to record."""
    counts = Counter(proposal.outcome for proposal in proposals)
    total = sum(proposal.category is not Category.UNAFFECTED for proposal in proposals)
    files = counted(total, "file")
    match [outcome for outcome in (Status.COMPLETED, Status.FAILED) if counts[outcome]]:
        case [delivered, failed]:
            button = f"Mark {counts[delivered]:,} as delivered and {counts[failed]:,} as not delivered"
            return f"{button}?", button
        case [outcome]:
            share = files if counts[outcome] == total else f"{counts[outcome]:,} of {files}"
            return f"Mark {share} as {name_outcome(outcome)}?", f"Mark {counts[outcome]:,} as {name_outcome(outcome)}"
        case _ if any(proposal.answer for proposal in proposals):
            return f"Save their answer about {files}?", SAVE
        case _:
            return "This answer settles nothing", ""


def _confirm(request: HttpRequest, action: BulkAction) -> HttpResponse:
    if any(proposal.outcome for proposal in _list_proposals(action)):
        require_reauthentication(request)
    with transaction.atomic():
        if _lock_unconfirmed(action):
            proposals = _list_proposals(action)
            if is_stale(request, proposals):  # Another tab has changed the partner's reply.
                return refuse_stale_form(request, bulk_url(action.id))
            bulk_action.confirm(action, proposals[0].reference)
    return HttpResponseRedirect(bulk_url(action.id))


def show_result(request: HttpRequest, page: BulkView) -> HttpResponse | None:
    exports = _load_exports(page) if _has_reply(page.record) else []
    if not exports:
        return None
    return page.render_template(
        "admin/reconciliation/bulk/result.html",
        reply=_describe_reply(exports[0]),
        cards=list_result_cards(request, exports),
        table=bulk_url(page.record.id, "bulk_table"),
    )


def register_bulk_action() -> None:
    bulk_action.HANDLERS["reconcile"] = reconcile_item
    BULK_ACTION_TYPES["reconcile"] = BulkActionType(
        "Reconcile", "Reconcile exports", plan_page=plan_reconciliation, result_page=show_result
    )
    RESULTS.update(
        {
            Status.COMPLETED: "Marked as delivered",
            Status.FAILED: "Marked as not delivered",
            STILL_UNKNOWN: "The answer is saved. The outcome stays unknown, under Needs attention",
            NOW_DISPUTED: "Recorded as failed, but the partner has it. Correct it under Needs attention",
            SKIPPED: "Skipped. No answer was saved",
            CHANGED: "Skipped because it has changed meanwhile. Review it individually",
            # Only releases up to 2.0 stored this result.
            "DifferenceSaved": "The partner's file differs. The answer is saved. Review it individually",
        }
    )
