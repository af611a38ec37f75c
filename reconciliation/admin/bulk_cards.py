"""The cards in which the preview and the result of a bulk reconciliation say what happens, and what comes next."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple
from uuid import UUID

from django.http import HttpRequest

from exports.admin.base.access import tenant_scope
from exports.admin.base.colleagues import advise
from exports.admin.exports import partner_message
from exports.admin.exports.bulk_replace import is_replacement_advised
from exports.admin.exports.next_steps import list_next_steps
from exports.admin.exports.urls import export_url
from exports.queries.attention import find_undecided_exports
from exports.queries.evidence_text import name_outcome
from exports.queries.history import History
from exports.states import Status
from reconciliation.admin.choices import say_who_decides, warn_of_early_check
from reconciliation.bulk_reconciliation import NOW_DISPUTED, SKIPPED, STILL_UNKNOWN
from reconciliation.proposals import OUTCOMES, Category, Proposal

MAX_OPEN_ROWS: Final = 3
MAX_ROWS: Final = 200
CAUSES: Final = {
    Category.DISPUTED: "Received, but recorded as not delivered",
    Category.CONFIRMED: "Received",
    Category.DENIED: "Never received",
    Category.MAY_STILL_ARRIVE: "Never received, but could still arrive",
    Category.NEEDS_TICK: "Pasted as never received, but another export has the same name",
    Category.DOUBTFUL: "In doubt",
    Category.UNANSWERED: "They didn't say",
    Category.UNAFFECTED: "Nothing to reconcile",
}


class ProposedExport(NamedTuple):
    """An export of the action. `result` is None until it is processed."""

    history: History
    proposal: Proposal
    result: str | None


class FileRow(NamedTuple):
    name: str
    url: str
    sent: str
    file: str
    detail: str
    is_replacement: bool


@dataclass(frozen=True)
class FileCard:
    """Exports with the same result.

    Attributes:
        rows: At most `MAX_ROWS` of the `total`.
        step: What to do next, and who does it.
    """

    title: str
    total: int
    rows: list[FileRow]
    explanation: str = ""
    step: str = ""
    email: str = ""

    @property
    def open_rows(self) -> list[FileRow]:
        return self.rows[:MAX_OPEN_ROWS]

    @property
    def folded_rows(self) -> list[FileRow]:
        return self.rows[MAX_OPEN_ROWS:]

    @property
    def more(self) -> int:
        return self.total - MAX_OPEN_ROWS


def describe_file(history: History, detail: str = "", page: str = "change") -> FileRow:
    job = history.job
    sent = f"sent {partner_message.describe_sending_time(job)}" if job.delivery_authorized_at else ""
    file = partner_message.file_tag(history)
    return FileRow(history.name or "Export", export_url(job.id, page), sent, file, detail, bool(job.replaces_job_id))


def list_preview_cards(request: HttpRequest, exports: Sequence[ProposedExport]) -> list[FileCard]:
    by_category = defaultdict(list)
    for export in exports:
        by_category[export.proposal.category].append(export)

    cards = []
    for category in Category:
        if members := by_category[category]:
            card = _build_card(category, members, "mark")
            cards.append(_warn_of_denial(request, card, members) if category is Category.DENIED else card)
    return cards


def list_result_cards(request: HttpRequest, exports: Sequence[ProposedExport]) -> list[FileCard]:
    """Return what was recorded. The page can be opened much later, so its advice follows the present records."""
    by_category = defaultdict(list)
    for export in exports:
        by_category[_find_present_category(export)].append(export)

    undecided = set(find_undecided_exports(tenant_scope(request)))
    cards = []
    if changed := by_category[None]:
        rows = [describe_file(export.history) for export in changed[:MAX_ROWS]]
        title = f"Changed since the preview ({len(changed):,})"
        explanation = "Your answer decided nothing, or there has been a later decision."
        cards.append(FileCard(title, len(changed), rows, explanation, "Open each one to see where it stands."))
    for category in Category:
        if members := by_category[category]:
            card = _build_card(category, members, "marked")
            if category in OUTCOMES:
                card = _advise_on_decided(request, card, members, undecided)
            elif card.email:
                card = replace(card, step=f"{card.step} Enter their answer under “Needs attention”.")
            cards.append(card)
    return cards


def _find_present_category(export: ProposedExport) -> Category | None:
    """Return None if the proposal was not applied, or the export's status has changed again."""
    status = export.history.job.status
    if export.result == NOW_DISPUTED and status == Status.FAILED:
        return Category.DISPUTED
    if export.result in {STILL_UNKNOWN, SKIPPED} and export.proposal.status == status:
        return export.proposal.category
    return export.proposal.category if export.result == status else None


def _name_count(count: int) -> str:
    return "this one" if count == 1 else f"these {count:,}"


def _build_card(category: Category, exports: Sequence[ProposedExport], mark: str) -> FileCard:
    histories = [export.history for export in exports]
    these = _name_count(len(exports))
    if outcome := OUTCOMES.get(category):
        effect = f"we {mark} {these} as {name_outcome(outcome)}"
    else:
        is_unknown = all(history.job.status == Status.OUTCOME_UNKNOWN for history in histories)
        effect = f"{these} {'stays' if len(exports) == 1 else 'stay'} {'unknown' if is_unknown else 'as recorded'}"

    rows = [_describe_export(category, export) for export in exports[:MAX_ROWS]]
    return _advise(FileCard(f"{CAUSES[category]}: {effect}", len(exports), rows), category, histories)


def _describe_export(category: Category, export: ProposedExport) -> FileRow:
    history = export.history
    details = [export.proposal.detail]
    if history.has_unfinished_replacement:
        if OUTCOMES.get(category) is Status.COMPLETED:
            details.append("That stops its replacement, if its sending has not begun.")
        else:
            details.append("This does not stop its replacement.")
    needs_own_form = category in {Category.MAY_STILL_ARRIVE, Category.DOUBTFUL}
    page = "reconcile" if needs_own_form and history.job.status == Status.OUTCOME_UNKNOWN else "change"
    return describe_file(history, " ".join(filter(None, details)), page)


def _advise(card: FileCard, category: Category, histories: Sequence[History]) -> FileCard:
    whom = partner_message.name_contact(histories[0].job)
    explanation = step = email = ""
    match category:
        case Category.UNANSWERED:
            step = f"Ask {whom} to look {'it' if card.total == 1 else 'each one'} up in the server's log."
            email = partner_message.write_log_email(histories)
        case Category.NEEDS_TICK:
            explanation = "Their answer may be about that export's file."
            step = f"Ask {whom} about the file that was sent at the time shown here, and then tick its row."
            email = partner_message.write_log_email(histories)
        case Category.MAY_STILL_ARRIVE:
            explanation = "Our sending was interrupted, and nothing shows that it has ended."
            step = "Open each one, and say why it can no longer arrive."
        case Category.DOUBTFUL:
            step = "Open each one, and ask them about that file."
        case Category.DISPUTED:
            explanation = "Their answer puts the record in dispute. Do not send such a file again."
            step = "Once the answer is saved, open each one: its page says who can correct it."
    return replace(card, explanation=explanation, step=step, email=email)


def _warn_of_denial(request: HttpRequest, card: FileCard, exports: Sequence[ProposedExport]) -> FileCard:
    latest = exports[-1].history.job  # They are in the order of sending.
    them, last = ("it", "it") if card.total == 1 else ("them", "the last of these")
    may_be_replaced = any(export.proposal.may_be_replaced for export in exports)
    explanation = say_who_decides(request, latest.tenant_id, them) if may_be_replaced else ""
    return replace(card, explanation=explanation, step=warn_of_early_check(latest, last))


def _advise_on_decided(
    request: HttpRequest, card: FileCard, exports: Sequence[ProposedExport], undecided: set[UUID]
) -> FileCard:
    """Give the advice of the exports' own pages, which know of late cancellations, later exports and contracts."""
    jobs = [export.history.job for export in exports]
    all_steps = list_next_steps(request, jobs)
    to_replace = [steps for steps in all_steps if is_replacement_advised(steps)]
    others = [
        steps
        for steps in all_steps
        if not is_replacement_advised(steps) and any(each.job.id in undecided for each in steps.situation.same_key)
    ]

    def name_part(count: int) -> str:
        return _name_count(count) if count == card.total else f"{count:,} of these"

    sentences = []
    explanation = "" if others else f"Nothing more needs doing for {name_part(card.total)}."
    if to_replace:
        is_risky = any(steps.situation.may_have_arrived for steps in to_replace)
        permission = "replace_exportjob" if is_risky else "replace_unsent_exportjob"
        step = f"replace {name_part(len(to_replace))}, under “Needs attention”"
        explanation = "Nothing is sent again by itself."
        sentences.append(advise(request, jobs[0].tenant_id, permission, step))
    if others:
        sentences.append(f"“Needs attention” still lists {name_part(len(others))}. Each page says who does what next.")
    return replace(card, explanation=explanation, step=" ".join(sentences))
