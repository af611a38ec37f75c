"""Finds the failures that sending again would not fix, and the action that does."""

from collections.abc import Callable, Iterable
from dataclasses import replace
from enum import Enum, auto
from functools import cache, partial
from typing import NamedTuple
from uuid import UUID

from django.core.cache import cache as shared_cache
from django.db import OperationalError
from django.http import HttpRequest
from django.urls import reverse

from exports.admin.base.access import may
from exports.admin.exports.action_page import repeat_url
from exports.contacts.fields import get_fields
from exports.contracts.file_format import Encoding
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.conditions import Fields
from exports.files.selections import get_conditions, get_rule
from exports.files.source import ContactQuery
from exports.models import ContactStore, CreationRequest, ExportJob, Schedule, Selection
from exports.states import FailureReason

ENCODING_CACHE_SECONDS = 60


class Remedy(NamedTuple):
    """Why sending again would fail too, and the label and URL of the page that helps, if the user may open it."""

    explanation: str
    link: tuple[str, str] | None


class _Fault(Enum):
    CONTRACT = auto()
    SELECTION = auto()
    ENCODING = auto()


def find_remedies(request: HttpRequest, jobs: Iterable[ExportJob]) -> dict[UUID, Remedy]:
    """Return a remedy for each failed build that would fail again.

    That is checked now, so an export has no remedy once its contract, the fields or the contacts are corrected.
    """
    failed = {job.id: job for job in jobs if job.failure_reason == FailureReason.BUILD_FAILED}
    requests = CreationRequest.objects.filter(job_id__in=failed, selection__isnull=False).select_related("selection")
    selections = {each.job_id: each.selection for each in requests}
    schedules = dict(Schedule.objects.filter(selection__in=selections.values()).values_list("selection_id", "id"))
    find_fault = cache(partial(_find_fault, cache(get_fields)))
    remedies = {}
    for job in failed.values():
        selection = selections.get(job.id)
        match find_fault(job.tenant_id, job.destination.active_contract_id, selection):
            case None:
                continue
            case _Fault.CONTRACT:
                text = "Every export to this partner fails until its contract matches the contacts' fields and lists."
                url = reverse("admin:exports_destination_contract_selection", args=[job.destination_id])
                label, permissions = "Edit contract", ["add_destinationcontract"]
            case _Fault.SELECTION if selection and selection.id in schedules:
                text = "No run of its schedule is sent until the schedule's conditions match the fields and lists."
                url = reverse("admin:exports_schedule_change", args=[schedules[selection.id]])
                label, permissions = "Edit schedule", ["change_schedule"]
            case _Fault.SELECTION:
                text = "Its own conditions no longer match the fields and lists, and a replacement would keep them."
                label, url, permissions = "Choose the contacts again", repeat_url(job), ["add_exportjob"]
            case _Fault.ENCODING:
                text = "It would fail again until the contacts' values or the contract's encoding are changed."
                label, url, permissions = "Find the contacts", repeat_url(job), ["add_exportjob", "view_contact"]
        remedies[job.id] = Remedy(text, (label, url) if may(request, *permissions) else None)
    return remedies


def _find_fault(
    read_fields: Callable[[UUID], Fields], tenant_id: UUID, contract_id: UUID | None, selection: Selection | None
) -> _Fault | None:
    if (contract := read_contract(contract_id)) is None:
        return None
    query = ContactQuery(tenant_id, contract, read_fields(tenant_id))
    fault = _Fault.CONTRACT
    try:
        query.validate()
        if selection:
            fault = _Fault.SELECTION
            query = replace(
                query, conditions=get_conditions(selection), numbers=selection.numbers, one_row_per=get_rule(selection)
            )
            query.validate()
        if contract.encoding in {Encoding.UTF_8, Encoding.UTF_8_SIG}:
            return None
        # The search can read every contact, and the pages that ask refresh themselves.
        revision = ContactStore.objects.filter(tenant_id=tenant_id).values_list("revision", flat=True).first()
        key = f"unencodable:{contract_id}:{selection and selection.id}:{revision}"
        is_unencodable = shared_cache.get_or_set(key, lambda: bool(query.find_unencodable(1)), ENCODING_CACHE_SECONDS)
    except SelectionError:
        return fault
    except OperationalError:  # Nothing is known to be wrong.
        return None
    return _Fault.ENCODING if is_unencodable else None
