"""The read-only pages of one export: its detail page, its receipt and its contacts."""

import json
from collections.abc import Iterator, Sequence
from typing import Any

from django.core.exceptions import BadRequest
from django.db.models import Field, Model
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from rest_framework.renderers import JSONRenderer

from exports.actions.create_replacement import find_refusal
from exports.admin.base.access import audit, may, require_permission
from exports.admin.base.lists import CURSOR_VAR, PAGE_SIZE
from exports.admin.base.views import Notice, Page
from exports.admin.contract_text import describe_column, describe_condition, describe_counts, describe_rule
from exports.admin.exports.action_page import (
    EXPORT,
    ExportPage,
    export_url,
    find_actions,
)
from exports.admin.exports.remedies import Remedy, find_remedies
from exports.admin.exports.timeline import build_stages, build_timeline
from exports.admin.selections import describe_selection
from exports.admin.status_text import DISPUTED, StatusText, describe_decision, describe_next
from exports.admin.system.holds import end_links
from exports.choices import NAME_ROLES, FieldType, HoldCause
from exports.contacts.fields import get_fields, get_summary_fields
from exports.contracts.versions import read_contract
from exports.files.counts import BuildCounts
from exports.models import AuthorizedFile, Contact, ContactField, ExportJob, Hold
from exports.queries import keyset
from exports.queries.exported_contacts import list_contact_numbers
from exports.queries.history import MAX_HISTORY_ROWS, History
from exports.queries.holds import ActiveHold
from exports.queries.receipts import NO_RECEIPT, build_receipt
from exports.states import FailureReason, Status

MAX_DUMP_LENGTH = 65_536
"""The maximum number of JSON characters shown per database table in the "Technical details" section."""
MAX_CURSOR_DIGITS = 14
MAX_BUTTONS = 3
RARE = "rare"
"""The style of an action that is always listed under "More"."""


class ExportView(ExportPage):
    permission = "view_exportjob"
    template_name = "admin/exports/export.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        job, history, state = self.record, self.history, self.state
        held, rejections = self.hold
        is_delayed = held is not None and held.cause == HoldCause.DELAYED
        may_send_now = is_delayed and may(self.request, "add_exportjob")
        remedy = find_remedies(self.request, [job]).get(job.id)
        offers = list(_list_offers(self.request, history, state, held, remedy))
        buttons = [offer for offer in offers if offer[2] != RARE]
        room = MAX_BUTTONS - may_send_now
        if len(offers) > min(len(buttons), room):
            buttons = buttons[: room - 1]  # "More" is a button too.
        context = super().get_context_data(**kwargs) | {
            "history": history,
            "next": describe_next(job, held, rejections),
            "buttons": buttons[::-1],
            "more": [offer[:2] for offer in offers if offer not in buttons],
            "is_delayed": is_delayed,
            "may_send_now": may_send_now,
            "remedy": remedy,
            "size_change": _compare_with_previous(history),
            "stages": build_stages(history, state),
            "timeline": build_timeline(history),
            "schedule_label": f"schedule {history.name}" if history.name else "a schedule",
            "event_limit": MAX_HISTORY_ROWS if len(history.events) == MAX_HISTORY_ROWS else None,
            "records": list(_dump_records(history)),
            **_describe_content(history),
        }
        if job.status == Status.OUTCOME_UNKNOWN:
            context["partner_message"] = render_to_string("admin/exports/partner_message.txt", context)
        return context


def _list_offers(
    request: HttpRequest, history: History, state: StatusText, held: ActiveHold | None, remedy: Remedy | None
) -> Iterator[tuple[str, str, str]]:
    """Yield the label, URL and CSS class of each action, the most important first."""
    job = history.job
    yield from ((label, url, "primary") for label, url in _list_remedies(request, history, held, remedy))
    actions = find_actions(request, job)
    if remedy:
        actions.pop("again", None)
    if "replace" in actions and (remedy or history.replacement is not None or find_refusal(job)):
        del actions["replace"]
    if (download := actions.pop("file", None)) and not history.is_objected_to:
        yield download.label, export_url(job.id, download.name), "primary"
    receipt = [("Receipt", export_url(job.id, "receipt"), "")] if job.delivery_authorized_at else []
    is_settled = job.status == Status.COMPLETED and state.badge is not DISPUTED
    if is_settled:
        actions.pop("dismiss", None)
        yield from receipt
    next_steps = ("correct",) if state.badge is DISPUTED else ("reconcile", "replace")
    primary = next((name for name in next_steps if name in actions), None)
    for name, action in sorted(actions.items(), key=lambda item: item[0] != primary):
        style = RARE if action.is_rare else "dangerous" if action.is_dangerous else ""
        yield action.get_label(job), export_url(job.id, name), "primary" if name == primary else style
    if not is_settled:
        yield from receipt


def _list_remedies(
    request: HttpRequest, history: History, held: ActiveHold | None, remedy: Remedy | None
) -> Iterator[tuple[str, str]]:
    """Yield the label and URL of what must be done to a hold, a contract or another export first."""
    job = history.job
    if held is not None and held.id is not None:
        yield from end_links(request, Hold.objects.select_related("destination").filter(id=held.id))
    if remedy and remedy.link:
        yield remedy.link
    if job.failure_reason == FailureReason.ORIGINAL_DELIVERED:
        for original in history.related:
            if original.id == job.replaces_job_id and original.status != Status.COMPLETED:
                for name in find_actions(request, original, ("reconcile", "correct")):
                    yield f"{name.capitalize()} the original", export_url(original.id, name)


def _describe_content(history: History) -> dict[str, Any]:
    job = history.job
    version = job.destination.active_contract if job.status == Status.QUEUED else history.contract_version
    contract = read_contract(version.id) if version else None
    narrowed_by = describe_selection(history.selection) if history.selection else []
    if contract is None:
        return {"narrowed_by": narrowed_by}
    fields = get_fields(job.tenant_id)
    counts = BuildCounts.model_validate(history.file.counts) if history.file and history.file.counts else None
    return {
        "version": version,
        "contract": contract,
        "conditions": [describe_condition(condition, fields) for condition in contract.filters],
        "rule": describe_rule(contract.one_row_per, fields) if contract.one_row_per else "",
        "narrowed_by": narrowed_by,
        "columns": [describe_column(column, fields) for column in contract.columns],
        "counts": counts,
        "exceptions": list(describe_counts(counts, fields)) if counts else [],
    }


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


def _dump_records(history: History) -> Iterator[tuple[str, int, str]]:
    """Yield (table name, row count, rows as JSON) for each database table that has rows about the export."""
    single = (history.job, history.request, history.file, history.progress)
    tables: list[Sequence[Model]] = [[each] for each in single if each is not None]
    tables += [history.events, history.cancellations, history.outbox_messages, history.terms, history.rejections]
    for rows in filter(None, (*tables, history.dismissals)):
        # ASCII escapes keep control characters and direction marks in a partner's messages visible.
        text = json.dumps([_get_columns(row) for row in rows], indent=1, default=_to_text)
        yield rows[0]._meta.db_table, len(rows), text[:MAX_DUMP_LENGTH]  # noqa: SLF001 - documented by Django


def _get_columns(row: Model) -> dict[str, Any]:
    fields = row._meta.get_fields()  # noqa: SLF001 - documented by Django
    return {field.attname: getattr(row, field.attname) for field in fields if isinstance(field, Field) and field.column}


def _to_text(value: object) -> str:
    return bytes(value).hex() if isinstance(value, bytes | memoryview) else str(value)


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
        return self.render(history=history, receipt=receipt, is_live=False, **_describe_content(history))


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
        numbers = list_contact_numbers(job, start=int(cursor), limit=PAGE_SIZE + 1)
        next_cursor = str(numbers.pop()) if len(numbers) > PAGE_SIZE else None
        contacts = Contact.objects.filter(tenant_id=job.tenant_id).in_bulk(numbers)
        shown = get_summary_fields(get_fields(job.tenant_id), *NAME_ROLES, FieldType.EMAIL)
        rows = [(contact, _get_values(contact, shown) if contact else []) for contact in map(contacts.get, numbers)]
        audit(self.request, "Viewed the contacts of an export", job)
        return super().get_context_data(fields=shown, page=keyset.Page(rows, next_cursor, None), **kwargs)


def _get_values(contact: Contact, fields: list[ContactField]) -> list[str]:
    return [contact.get_original(field) or "" for field in fields]
