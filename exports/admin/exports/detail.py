"""The read-only pages of one export: its detail page, its receipt and its contacts."""

import json
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple, assert_never

from django.core.exceptions import BadRequest
from django.db.models import Field, Model
from django.http import HttpResponse
from django.utils.text import capfirst
from rest_framework.renderers import JSONRenderer

from exports.admin.base.access import audit, require_permission
from exports.admin.base.buttons import Button, FormButton, LinkButton, Style
from exports.admin.base.lists import CURSOR_VAR, PAGE_SIZE
from exports.admin.base.views import Notice, Page
from exports.admin.contract_text import (
    describe_column,
    describe_counts,
    describe_filters,
    describe_rule,
    describe_who,
)
from exports.admin.exports.action_page import EXPORT, ExportPage
from exports.admin.exports.banner.pages import offer_correction, offer_mistake_report, write_banner
from exports.admin.exports.banner.types import Banner, Offer, Todo
from exports.admin.exports.cancel import describe_own_request
from exports.admin.exports.next_steps import ButtonAction, NextSteps, StepLink
from exports.admin.exports.timeline import build_stages, build_timeline
from exports.admin.selections import describe_selection
from exports.admin.status_text import describe_decision
from exports.choices import NAME_ROLES, FieldType
from exports.contacts.fields import get_fields, get_summary_fields
from exports.contracts.versions import read_contract
from exports.files.counts import BuildCounts, StepKind
from exports.models import AuthorizedFile, Contact, ContactField, ExportJob
from exports.purposes import describe_purposes
from exports.queries import keyset
from exports.queries.evidence_text import format_actor, shorten_name
from exports.queries.exported_contacts import list_contact_numbers
from exports.queries.history import MAX_HISTORY_ROWS, History, load_history
from exports.queries.receipts import NO_RECEIPT, build_receipt
from exports.queries.recipients import has_recipients
from exports.states import Status
from exports.support.dates import format_utc

MAX_BUTTONS = 3
MAX_DUMP_LENGTH = 65_536
"""The maximum number of JSON characters shown per database table in the "Technical details" section."""
WITHHELD_COLUMNS = frozenset({"counted_rows"})
"""Left out of "Technical details", because some users may see this count only rounded."""
MAX_CURSOR_DIGITS = 14


class ExportView(ExportPage):
    permission = "view_exportjob"
    template_name = "admin/exports/export.html"

    def get_title(self) -> str:
        return f"{self.history.name or 'Export'} to {self.record.destination.name}"

    def get_banner(self) -> Banner:
        return write_banner(self.steps)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        context = super().get_context_data(**kwargs)
        history = self.history
        return context | {
            "history": history,
            "cancellation_outcome": describe_own_request(self.steps),
            **arrange_other_steps(self.steps, context["banner"])._asdict(),
            "file_name": shorten_name(self.record.expected_file_name, self.record),
            "related": [other for other in self.situation.same_key if other is not self.situation],
            "has_recipients": has_recipients(history),
            "size_change": _compare_with_previous(history),
            "stages": build_stages(history, self.situation.badge),
            "timeline": build_timeline(history, self.situation.duplicate),
            "schedule_label": f"schedule {history.name}" if history.name else "a schedule",
            "event_limit": MAX_HISTORY_ROWS if len(history.events) == MAX_HISTORY_ROWS else None,
            "records": list(_dump_records(history)),
            **_describe_content(history),
        }


class OtherSteps(NamedTuple):
    """What an export's page offers around its banner. `more` has the labels and URLs of its menu."""

    buttons: list[Button]
    more: list[tuple[str, str]]
    mistake: Todo | None
    correction: Offer | None


def arrange_other_steps(steps: NextSteps, banner: Banner) -> OtherSteps:
    mistake = offer_mistake_report(steps, banner)
    in_banner = {button.url for button in banner.todo.buttons if isinstance(button, LinkButton)}
    harmless = [step for step in steps.harmless if step.url not in in_banner]
    in_view = harmless[: _count_free_places(banner, mistake)]
    return OtherSteps(
        buttons=[_make_button(step, steps) for step in reversed(in_view)],
        more=[(step.label, step.url) for step in steps.others if step not in in_view and step.url not in in_banner],
        mistake=mistake,
        correction=offer_correction(steps),
    )


def _count_free_places(banner: Banner, mistake: Todo | None) -> int:
    """Return how many buttons fit beside "More" and those in and below the banner."""
    buttons = banner.todo.buttons + (mistake.buttons if mistake else ())
    taken = [button for button in buttons if button.style is not Style.LINK]
    return MAX_BUTTONS - 1 - len(taken)


def _make_button(step: StepLink, steps: NextSteps) -> Button:
    action = ButtonAction(step.action)
    match action:
        case ButtonAction.CANCEL:
            return LinkButton(step.label, step.url, Style.DANGEROUS)
        case ButtonAction.SEND_NOW:
            return FormButton(step.label, step.url)
        case ButtonAction.DISMISS if steps.is_dismissed_with_one_click and (later := steps.situation.later_export):
            started = f"started by {format_actor(later.job.created_by)} at {format_utc(later.job.created_at)}"
            data = {"one_click": "yes", "reason": f"An export with the same selection was {started}."}
            return FormButton(step.label, step.url, data, form_id="dismiss-form")
        case ButtonAction.DISMISS | ButtonAction.RECEIPT:
            return LinkButton(step.label, step.url)
        case _:
            assert_never(action)


def _describe_content(history: History) -> dict[str, Any]:
    """Return the template context that says which contacts and columns an export has."""
    job = history.job
    context: dict[str, Any] = {"narrowed_by": []}
    if history.selection:
        context["narrowed_by"] = describe_selection(history.selection)

    if job.status == Status.QUEUED:
        # It gets the version that is active when it starts, whatever an earlier attempt had.
        version = job.destination.active_contract
    else:
        version = history.contract_version
    contract = read_contract(version.id) if version else None
    if contract is None:
        return context

    fields = get_fields(job.tenant_id)
    context.update(
        version=version,
        contract=contract,
        purposes=capfirst(describe_purposes(contract.purposes)),
        columns=[describe_column(column, fields) for column in contract.columns],
    )
    if contract.one_row_per:
        context["rule"] = describe_rule(contract.one_row_per, fields)
    if history.file and history.file.counts:
        counts = BuildCounts.model_validate(history.file.counts)
        context.update(counts=counts, exceptions=list(describe_counts(counts, fields)))
        # The marks may have changed since the build.
        context["conditions"] = describe_filters(contract, fields)
        context["opt_outs"] = [step.label for step in counts.exclusions if step.step is StepKind.OPT_OUT_FIELD]
    else:
        context["conditions"] = describe_who(contract, fields)
    return context


def _compare_with_previous(history: History) -> str:
    """Return the change in row count since the partner's previous delivery, such as "+1.2%".

    Return an empty string if the count is unchanged or cannot be compared.
    """
    job = history.job
    if history.file is None or job.delivery_authorized_at is None or history.selection:
        return ""
    earlier = ExportJob.objects.filter(
        destination_id=job.destination_id,
        status=Status.COMPLETED,
        delivery_authorized_at__lt=job.delivery_authorized_at,
    )
    attempt = earlier.order_by("-delivery_authorized_at").values("attempt_id")[:1]
    previous = AuthorizedFile.objects.filter(attempt_id__in=attempt).first()
    if previous is None or previous.rows in {0, history.file.rows}:
        return ""
    return f"{history.file.rows / previous.rows - 1:+.1%}"


class TableDump(NamedTuple):
    table: str
    row_count: int
    rows_as_json: str


def _dump_records(history: History) -> Iterator[TableDump]:
    """Yield the export's rows in each database table that has any."""
    tables: list[Sequence[Model]] = []
    for row in (history.job, history.request, history.file, history.progress, history.duplicate_closure):
        if row is not None:
            tables.append([row])
    tables += [
        history.events,
        history.cancellations,
        history.outbox_messages,
        history.terms,
        history.rejections,
        history.dismissals,
        history.recalls,
    ]

    for rows in tables:
        if not rows:
            continue
        table = rows[0]._meta.db_table  # noqa: SLF001 - documented by Django
        # ASCII escapes keep control characters and direction marks in a partner's messages visible.
        text = json.dumps([_get_columns(row) for row in rows], indent=1, default=_to_text)
        yield TableDump(table, len(rows), text[:MAX_DUMP_LENGTH])


def _get_columns(row: Model) -> dict[str, Any]:
    columns = {}
    for field in row._meta.get_fields():  # noqa: SLF001 - documented by Django
        if isinstance(field, Field) and field.column and field.name not in WITHHELD_COLUMNS:
            columns[field.attname] = getattr(row, field.attname)
    return columns


def _to_text(value: object) -> str:
    if isinstance(value, bytes | memoryview):
        return value.hex()
    return str(value)


class ReceiptView(ExportPage):
    """Shows the printable delivery receipt. With `?format=json`, downloads it in the API's format instead."""

    permission = "view_exportjob"
    template_name = "admin/exports/receipt.html"
    title = "Delivery receipt"

    def get(self, *_: Any, **__: Any) -> HttpResponse:
        history = self.history
        as_json = self.request.GET.get("format") == "json"
        receipt = build_receipt(history) if as_json else build_receipt(history, describe_decision)
        if receipt is None:
            return self.render_notice(Notice("grey", NO_RECEIPT), status=409)
        if as_json:
            content = JSONRenderer().render(receipt, renderer_context={"indent": 2})
            headers = {"Content-Disposition": f'attachment; filename="receipt-{self.record.id}.json"'}
            return HttpResponse(content, content_type="application/json", headers=headers)
        return self.render(history=history, receipt=receipt, **_describe_content(history))


class ContactsView(Page[ExportJob]):
    """Lists the contacts in an export's file, with their current values, and records the access in the audit log."""

    parent = EXPORT
    permission = "view_exportjob"
    template_name = "admin/exports/export_contacts.html"
    title = "Contacts"

    def check_access(self) -> None:
        super().check_access()
        require_permission(self.request, "view_contact")

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        job = self.record
        cursor = self.request.GET.get(CURSOR_VAR, "0")
        if not cursor.isdecimal() or len(cursor) > MAX_CURSOR_DIGITS:
            raise BadRequest("Invalid cursor.")

        # One more than fits on the page, to learn where the next page starts.
        numbers = list_contact_numbers(job, start=int(cursor), limit=PAGE_SIZE + 1)
        next_cursor = None
        if len(numbers) > PAGE_SIZE:
            next_cursor = str(numbers.pop())

        contacts = Contact.objects.filter(tenant_id=job.tenant_id).in_bulk(numbers)
        shown = get_summary_fields(get_fields(job.tenant_id), *NAME_ROLES, FieldType.EMAIL)
        rows = []
        for number in numbers:
            contact = contacts.get(number)
            rows.append((contact, _get_values(contact, shown)))

        audit(self.request, "Viewed the contacts of an export", job)
        file = None if rows else load_history(job).file
        had_contacts = file is not None and file.rows > file.counts.get("removed", 0)
        page = keyset.Page(rows, next_cursor, None)
        return super().get_context_data(fields=shown, page=page, had_contacts=had_contacts, **kwargs)


def _get_values(contact: Contact | None, fields: list[ContactField]) -> list[str]:
    if contact is None:  # It has been deleted since.
        return []
    return [contact.get_original(field) or "" for field in fields]
