"""Writes tests/protocol_drills/admin/forms.txt: what follows each banner of banners.md.

That is where its links lead, the emails that it offers, and what the forms for one export and for several would do.
"""

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from functools import partial
from unittest.mock import patch
from uuid import UUID

from django.http import HttpRequest

from exports.admin.base.buttons import CopyButton
from exports.admin.base.views import AttentionItem
from exports.admin.exports import attention_rows
from exports.admin.exports.banner.types import Banner
from exports.admin.exports.bulk_cancel import group_by_prospect
from exports.admin.exports.bulk_replace import BulkReplaceForm, plan_replacements
from exports.admin.exports.next_steps import NextSteps
from exports.admin.exports.partner_message import list_questions
from exports.admin.exports.replace import ReplaceView
from exports.admin.exports.situations import Situation
from exports.models import ExportJob
from exports.queries.delivery_case import find_shared_names
from reconciliation.admin.answer_form import AnswerForm
from reconciliation.admin.choices import say_who_decides
from reconciliation.answers import ArrivalAnswer
from reconciliation.case import AttemptCase, load_attempt_cases
from reconciliation.proposals import Category, PartnerReply, PastedFile
from tests.support.docs.banners import TeamView, read_html, use_example_names

ACTORS = ("olga", "dora", "ruth", "rudi", "alice")
"""rudi may correct what rosa has decided."""


def describe_forms(by_title: Mapping[str, TeamView], operator: HttpRequest, listed: Collection[UUID]) -> Iterator[str]:
    """Yield a section for each situation. `listed` has the exports that need attention."""
    jobs = [view.situation.job for view in by_title.values()]
    cases = {case.job.id: case for case in load_attempt_cases([job for job in jobs if job.delivery_authorized_at])}
    prospects = _describe_prospects(operator, jobs)
    rows = _find_shared_rows(operator, [job.id for job in jobs if job.id in listed])

    for title, view in by_title.items():
        job = view.situation.job
        lines = [line for name in ACTORS for line in _describe_buttons(view.banners[name])]
        if row := rows.get(job.id):
            lines.append(f"In a row for several: {row.summary} [{row.action}]")
        lines.append(f"Cancel several: {prospects[job.id]}")
        lines += _describe_replacing(view.steps["ruth"])
        if case := cases.get(job.id):
            lines += _describe_answers(view.steps["rudi"], case)
            lines += _describe_replies(case)
        text = "".join(f"  {read_html(line)}\n" for line in dict.fromkeys(lines))
        yield f"{title}\n{_mask(text, view.situation)}"


def _describe_buttons(banner: Banner) -> Iterator[str]:
    in_parts = [button for part in banner.todo.parts for button in part.buttons]
    for button in (*in_parts, *banner.todo.buttons):
        if isinstance(button, CopyButton):
            yield f"Email: {button.text}"
        else:
            yield f"[{button.label}] {button.url} {getattr(button, 'value', '')}"


def _find_shared_rows(request: HttpRequest, job_ids: list[UUID]) -> dict[UUID, AttentionItem]:
    with patch.object(attention_rows, "MIN_GROUPED", 1):
        rows = attention_rows.list_export_rows(request, job_ids, len(job_ids))
    return {export.id: row for row in rows for export in row.exports}


def _describe_prospects(request: HttpRequest, jobs: list[ExportJob]) -> dict[UUID, str]:
    selected = ExportJob.objects.filter(id__in=[job.id for job in jobs]).select_related("tenant", "destination")
    prospects = defaultdict(list)
    for group in group_by_prospect(request, selected).groups:
        for row in group.rows:
            prospects[row.situation.job.id] += [group.title, *row.notes]
    return {job_id: " · ".join(parts) for job_id, parts in prospects.items()}


def _describe_replacing(steps: NextSteps) -> Iterator[str]:
    (card,) = BulkReplaceForm(None, plan_replacements([steps])).list_cards()
    warnings = card.form.list_warnings() if card.form else ()
    yield "Replace several: " + " · ".join((card.title, card.rows[0].note, *warnings))

    if not steps.is_offered("replace"):
        return
    view = ReplaceView(record=steps.situation.job, situation=steps.situation, steps=steps)
    view.setup(steps.request)
    page = view.get_context_data()
    form = page["form"]
    asked = [question.name for question in form.questions]
    known = {name: answer.yes for name, answer in form.known.items()}
    yield f"Replace asks {asked}, knows {known}, may overwrite: {form.may_overwrite}, risky: {bool(page['is_risky'])}"
    yield "Replace says: " + " · ".join(filter(None, (page["form_title"], *page["description"], page["wait"])))
    yield from _describe_buttons(page["banner"])
    if repeat := page["repeat"]:
        yield f"Replace warns: {repeat.text} Needs a reason: {repeat.needs_reason}"


def _describe_answers(steps: NextSteps, case: AttemptCase) -> Iterator[str]:
    may_decide = steps.is_offered("reconcile") or steps.is_offered("correct")
    if not (may_decide or steps.is_offered("answer")):
        return
    yield "Ask: " + " ".join(list_questions(case.history))
    who_decides = say_who_decides(steps.request, case.job.tenant_id, "it")
    form = AnswerForm(None, case=case, actor="user:rudi", who_decides=who_decides, may_decide=may_decide)
    for answer, choice in form.choices.items():
        if choice.label or choice.outcome:
            yield f"Answer {answer}: [{choice.button}] {choice.consequence} {' '.join(choice.warnings)}"


def _describe_replies(case: AttemptCase) -> Iterator[str]:
    name = case.sent.name
    enter = partial(PartnerReply, reference="Pia", entered_by="user:rudi", shared_names=find_shared_names([case.job]))
    replies = {
        "ticked as received": enter(ticks={case.job.id: ArrivalAnswer.RECEIVED}),
        "pasted as received": enter(received={name: [PastedFile(name)]}),
        "ticked as never received": enter(ticks={case.job.id: ArrivalAnswer.MISSING}),
        "pasted as never received": enter(never_received={name}),
    }
    for words, reply in replies.items():
        proposal = reply.propose(case)
        if proposal.category is not Category.UNAFFECTED:
            saved = "the answer" if proposal.statement else "nothing"
            yield f"Reconcile several, {words}: {proposal.category}, saves {saved}. {proposal.detail}"


def _mask(text: str, situation: Situation) -> str:
    """Replace what differs from run to run."""
    text = text.replace(situation.job.delivery_key, "<key>")
    for number, other in enumerate(situation.same_key):
        text = text.replace(str(other.job.id), f"<replacement {number}>" if number else "<original>")
    text = re.sub(r"[0-9a-f]{8}-[0-9a-f-]{27}", "<other>", text.replace("/admin/exports/", ""))
    text = re.sub(r"(today|on \d+ \w+ \d{4}) at \d\d:\d\d", "<time>", text)
    text = re.sub(r"\d+ \w+ \d{4} [\d:]+ UTC", "<time>", text)
    return use_example_names(text, situation.job)
