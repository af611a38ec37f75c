"""Points out the contracts and schedules that select opt-outs without saying whether they are stop files."""

from collections.abc import Iterator
from typing import Final

from django.db.models import Prefetch
from django.http import HttpRequest

from exports.access import TenantScope
from exports.admin.base.access import may
from exports.admin.base.views import AttentionItem
from exports.admin.partners.base import destination_url
from exports.admin.schedules.notices import schedule_url
from exports.contacts.fields import load_fields
from exports.contracts.versions import prefetch_contracts, read_contract
from exports.files.opt_outs import is_unanswered, makes_stop_file
from exports.files.selections import list_valid_conditions
from exports.models import ContactField, Destination, Schedule

_UNANSWERED: Final = (
    "{subject} selects opt-outs. If it is a stop file, it lacks those who also have another opt-out, "
    "and the partner may go on contacting them."
)


def list_possible_stop_files(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    if not may(request, "add_destinationcontract", "change_schedule"):
        return
    marked = ContactField.objects.exclude(opt_out_value="")
    with_marks = Destination.objects.filter(archived_at=None, tenant_id__in=marked.values("tenant_id"))
    # Without purposes, no field applies, so the answer would change nothing.
    partners = scope.narrow(with_marks.filter(active_contract__purposes__len__gt=0)).order_by("name")
    enabled = Schedule.objects.filter(next_run_at__isnull=False, selection__isnull=False).order_by("name", "id")
    schedules = enabled.select_related("selection").defer("selection__numbers")
    partners = partners.prefetch_related(Prefetch("schedules", schedules))
    fields_by_tenant = load_fields({partner.tenant_id for partner in partners})
    prefetch_contracts(partner.active_contract_id for partner in partners)

    for partner in partners:
        fields = fields_by_tenant[partner.tenant_id]
        contract = read_contract(partner.active_contract_id)
        if contract is None or makes_stop_file(contract.filters, fields, is_stop_file=contract.is_stop_file):
            continue
        is_open = is_unanswered(contract.filters, fields, is_stop_file=contract.is_stop_file)
        if is_open and may(request, "add_destinationcontract"):
            yield _make_item(partner, "Its contract", destination_url(partner, "contract_selection"))
        for schedule in partner.schedules.all():
            selection = schedule.selection
            is_open = is_unanswered(list_valid_conditions(selection), fields, is_stop_file=selection.is_stop_file)
            if is_open and may(request, "change_schedule"):
                yield _make_item(partner, f"The schedule “{schedule.name or schedule}”", schedule_url(schedule))


def _make_item(partner: Destination, subject: str, url: str) -> AttentionItem:
    summary = _UNANSWERED.format(subject=subject)
    return AttentionItem("amber", "Possible stop file", partner.name, summary, None, "Answer", url)
