"""The read-only pages of one export: its detail page, its receipt and its contacts."""

import json
from collections.abc import Iterator, Sequence
from typing import Any

from django.core.exceptions import BadRequest
from django.db.models import Field, Model
from django.http import HttpResponse
from django.template.loader import render_to_string
from rest_framework.renderers import JSONRenderer

from exports.admin.base.access import audit, require_permission
from exports.admin.base.lists import CURSOR_VAR, PAGE_SIZE
from exports.admin.base.views import Notice, Page
from exports.admin.contract_text import describe_column, describe_condition, describe_counts, describe_rule
from exports.admin.exports.action_page import (
    EXPORT,
    ExportPage,
)
from exports.admin.exports.next_steps import NextSteps
from exports.admin.exports.timeline import build_stages, build_timeline
from exports.admin.same_mailing import describe_other
from exports.admin.selections import describe_selection
from exports.admin.status_text import describe_decision, describe_next
from exports.choices import NAME_ROLES, FieldType, HoldCause
from exports.contacts.fields import get_fields, get_summary_fields
from exports.contracts.versions import read_contract
from exports.files.counts import BuildCounts
from exports.models import AuthorizedFile, Contact, ContactField, ExportJob
from exports.queries import keyset
from exports.queries.exported_contacts import list_contact_numbers
from exports.queries.history import MAX_HISTORY_ROWS, History, load_history
from exports.queries.receipts import NO_RECEIPT, build_receipt
from exports.states import Status

MAX_DUMP_LENGTH = 65_536
"""The maximum number of JSON characters shown per database table in the "Technical details" section."""
MAX_CURSOR_DIGITS = 14


class ExportView(ExportPage):
    permission = "view_exportjob"
    template_name = "admin/exports/export.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        job, history, state = self.record, self.history, self.state
        held, rejections = self.hold
        is_delayed = held is not None and held.cause == HoldCause.DELAYED
        context = super().get_context_data(**kwargs) | {
            "history": history,
            "next": describe_next(job, held, rejections),
            "steps": NextSteps(self.request, self.situation),
            "is_delayed": is_delayed,
            "size_change": _compare_with_previous(history),
            "stages": build_stages(history, state),
            "timeline": build_timeline(history),
            "schedule_label": f"schedule {history.name}" if history.name else "a schedule",
            "event_limit": MAX_HISTORY_ROWS if len(history.events) == MAX_HISTORY_ROWS else None,
            "records": list(_dump_records(history)),
            **_describe_content(history),
        }
        if later := self.situation.later_export:
            context["later"] = later
            context["later_text"] = describe_other(self.situation.mailing, load_history(later))
        if job.status == Status.OUTCOME_UNKNOWN:
            context["partner_message"] = render_to_string("admin/exports/partner_message.txt", context)
        return context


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
