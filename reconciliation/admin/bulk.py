"""Console pages for reconciling many exports with unknown outcomes at once.

The user enters the partner's list of received files, reviews the proposed outcomes, and confirms them.
"""

from collections import defaultdict
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from django import forms
from django.contrib import messages
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect

from exports.actions import bulk_action
from exports.actions.bulk_action import confirm
from exports.admin.base.forms import ActionForm, long_text, posted_data, radio_choice, short_text
from exports.admin.base.reauthentication import require_reauthentication
from exports.admin.base.stale_forms import get_shown_digest, is_stale, refuse_stale_form
from exports.admin.exports.bulk import BULK_ACTION_TYPES, RESULTS, BulkActionType, BulkView, bulk_url
from exports.models import BulkAction, ExportJob
from exports.states import Status
from reconciliation.bulk_reconciliation import (
    ANSWER_SAVED,
    CHANGED,
    DIFFERENCE_SAVED,
    PROVED,
    SKIPPED,
    Group,
    add_listed_failures,
    choose_groups,
    classify_exports,
    find_other_failures,
    reconcile_item,
)
from reconciliation.partner_list import ListedFile, PartnerListError, read_partner_list

TEMPLATE = "admin/reconciliation/bulk.html"
MAX_UPLOAD_BYTES = 20 * 1024 * 1024
MAX_EXAMPLES = 25
"""The maximum number of exports that the preview shows for each proposed outcome."""
GROUPS = {
    Group.DISPUTED: "Listed by the partner, but recorded as failed",
    Group.DIFFERENT: "The listed file differs, so only the answer is saved",
    Group.DELIVERED: "Proved delivered",
    Group.NOT_DELIVERED: "Proved not delivered",
    Group.NAMED: "Listed by the partner, without proof of the content",
    Group.MISSING: "Not listed by the partner",
    Group.UNCLEAR: "Inconclusive, left unchanged",
}


class PreviewRow(NamedTuple):
    job_id: UUID
    file_name: str | None
    created_at: datetime
    reason: str


class PreviewGroup(NamedTuple):
    title: str
    total: int
    rows: list[PreviewRow]


class ListForm(ActionForm):
    answer = radio_choice(
        "What does the partner say?",
        [
            ("list", "It sent a list of the files it received"),
            ("all", "It received all of them"),
            ("none", "It received none of them"),
        ],
    )
    lines = forms.CharField(
        label="The partner's list",
        required=False,
        help_text="One file on each line, or a table whose first line names its columns: name, size, sha256.",
        widget=forms.Textarea({"rows": 8, "cols": 60}),
    )
    file = forms.FileField(label="Or the list as a file", required=False)
    reference = short_text("Reference", help_text="For example, a ticket number or an email.")

    def clean(self) -> dict[str, Any]:
        """Reject an oversized upload, and require the partner's list of files if `answer` is "list"."""
        file = self.cleaned_data.get("file")
        if file is not None and file.size > MAX_UPLOAD_BYTES:
            self.add_error("file", "This file is larger than 20 MB. Split it into several lists.")
        elif self.cleaned_data.get("answer") == "list" and not (file or self.cleaned_data.get("lines")):
            self.add_error("lines", "Paste the list, or choose its file.")
        return self.cleaned_data

    def read(self, action: BulkAction) -> dict[str, set[ListedFile]]:
        """Parse the partner's list of received files, and return the entries about chosen or failed exports.

        Raise PartnerListError if the list is invalid.
        """
        chosen = ExportJob.objects.filter(id__in=action.items.values("job_id"))
        match self.cleaned_data["answer"]:
            case "all":
                unknown = chosen.filter(status=Status.OUTCOME_UNKNOWN)
                return {name: {ListedFile()} for name in _list_names(unknown)}
            case "none":
                return {}
            case _:
                file = self.cleaned_data["file"]
                content = file.read() if file else self.cleaned_data["lines"].encode()
                return read_partner_list(content, _list_names(chosen) + _list_names(find_other_failures(action)))


def _list_names(jobs: QuerySet[ExportJob]) -> list[str]:
    return [name for name in jobs.values_list("expected_file_name", flat=True) if name]


class DecisionForm(ActionForm):
    """The form that confirms a bulk reconciliation.

    Exports with a proven outcome are always included. For unproven outcomes, the user has two options:

    - Mark exports as delivered if they are on the partner's list of received files (`NAMED`).
    - Mark exports as not delivered if they are not on that list (`MISSING`).
    """

    named = forms.BooleanField(required=False)
    missing = forms.BooleanField(required=False)
    reason = long_text("Reason", help_text="Shown in each export's timeline.")

    def __init__(self, *args: Any, counts: dict[Group, int], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.counts = counts
        labels = {
            Group.NAMED: "Mark the listed exports as delivered",
            Group.MISSING: "Mark the unlisted exports as not delivered",
        }
        for group, label in labels.items():
            if counts[group]:
                self.fields[group].label = f"{label} ({counts[group]})"
            else:
                del self.fields[group]

    @property
    def groups(self) -> list[Group]:
        """The categories of exports that the bulk action will reconcile.

        Exports with a proven outcome are always included. Other categories are included only if the user
        selected them.
        """
        groups = [*PROVED, Group.DISPUTED, Group.DIFFERENT]
        for group in (Group.NAMED, Group.MISSING):
            if self.cleaned_data.get(group):
                groups.append(group)
        return groups

    def clean(self) -> dict[str, Any]:
        """Reject the form if the selected groups contain no exports to reconcile."""
        if not any(self.counts[group] for group in self.groups):
            self.add_error(None, "This would reconcile no export. Select at least one group.")
        return self.cleaned_data


def plan_reconciliation(request: HttpRequest, page: BulkView) -> HttpResponse:
    action = page.record
    if action.items.values("job__destination_id").distinct().count() > 1:
        # Partners can use the same file names, so one partner's response proves nothing about another's files.
        messages.error(request, "These exports went to different partners. Select the exports of one partner.")
        return HttpResponseRedirect(page.get_back_url())

    has_list = action.items.exclude(proposal={}).exists()
    if "again" in request.GET or not has_list:
        return _handle_list(request, page)
    return _handle_decision(request, page)


def _handle_list(request: HttpRequest, page: BulkView) -> HttpResponse:
    action = page.record
    form = ListForm(posted_data(request), request.FILES or None)
    if form.is_valid():
        try:
            listed = form.read(action)
        except PartnerListError as error:
            form.add_error("file" if form.cleaned_data["file"] else "lines", str(error))
        else:
            with transaction.atomic():
                if form.cleaned_data["answer"] == "list":
                    add_listed_failures(action, listed)
                classify_exports(action, listed, form.cleaned_data["reference"])
            return HttpResponseRedirect(bulk_url(action.id))
    status = 400 if form.errors else 200
    return page.render_template(
        TEMPLATE, status=status, form=form, button="Preview the outcomes", total=action.items.count()
    )


def _handle_decision(request: HttpRequest, page: BulkView) -> HttpResponse:
    action = page.record
    items = action.items.order_by("id").values_list("job_id", "job__expected_file_name", "job__created_at", "proposal")
    preview = list(items)
    if is_stale(request, preview):  # Another tab has changed the partner's reply.
        return refuse_stale_form(request, bulk_url(action.id))

    rows: dict[Group, list[PreviewRow]] = defaultdict(list)
    for job_id, file_name, created_at, proposal in preview:
        rows[Group(proposal["group"])].append(PreviewRow(job_id, file_name, created_at, proposal["reason"]))

    counts = {group: len(rows[group]) for group in Group}
    form = DecisionForm(posted_data(request), counts=counts)
    if form.is_valid():
        require_reauthentication(request)
        choose_groups(action, form.groups)
        confirm(action, form.cleaned_data["reason"])
        return HttpResponseRedirect(bulk_url(action.id))

    shown = []
    for group in Group:
        if counts[group]:
            shown.append(PreviewGroup(GROUPS[group], counts[group], rows[group][:MAX_EXAMPLES]))
    status = 400 if form.errors else 200
    total = sum(counts.values())
    return page.render_template(
        TEMPLATE,
        status=status,
        form=form,
        button="Record the outcomes",
        total=total,
        groups=shown,
        shown_state=get_shown_digest(request, preview),
    )


def register_bulk_action() -> None:
    bulk_action.HANDLERS["reconcile"] = reconcile_item
    BULK_ACTION_TYPES["reconcile"] = BulkActionType(
        "Reconcile",
        "Reconcile exports",
        plan_page=plan_reconciliation,
    )
    RESULTS.update(
        {
            Status.COMPLETED: "Recorded as delivered",
            Status.FAILED: "Recorded as not delivered",
            ANSWER_SAVED: "Recorded as failed, but the partner has it. Correct it under Needs attention",
            DIFFERENCE_SAVED: "The partner's file differs. The answer is saved. Review it individually",
            SKIPPED: "Skipped. No answer was saved",
            CHANGED: "Skipped because it has changed meanwhile. Review it individually",
        }
    )
