"""Finds the failures that sending again would not fix, and the action that does."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from enum import Enum, auto
from functools import cache, cached_property, partial
from typing import NamedTuple
from uuid import UUID

from django.core.cache import cache as shared_cache
from django.db import OperationalError
from django.urls import reverse

from exports.contacts.fields import load_fields
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.conditions import Fields
from exports.files.list_conditions import load_lists
from exports.files.narrowing import apply_without_links
from exports.files.received import find_unwritable, writes_any_value
from exports.files.source import ContactQuery
from exports.models import ContactStore, Destination, ExportJob, IdentifierList, Schedule, Selection
from exports.queries.history import History
from exports.queries.mailings import find_anniversary_day
from exports.states import Status

VALUES_CACHE_SECONDS = 60


class Remedy(NamedTuple):
    """Why sending again would fail too, what to do, and the label and URL of the page for that."""

    explanation: str
    deed: str
    label: str
    url: str
    permissions: tuple[str, ...]
    opens_new_export: bool = False


class _Fault(Enum):
    INACTIVE_TENANT = auto()
    DISABLED_PARTNER = auto()
    CONTRACT = auto()
    SELECTION = auto()
    VALUES = auto()


@dataclass
class _Tenants:
    """What the checks need to know about some tenants, by tenant ID. Each kind takes one query, on first use."""

    ids: set[UUID]

    @cached_property
    def fields(self) -> Mapping[UUID, Fields]:
        return load_fields(self.ids)

    @cached_property
    def lists(self) -> dict[UUID, list[IdentifierList]]:
        return load_lists(self.ids)

    @cached_property
    def revisions(self) -> dict[UUID, int]:
        return dict(ContactStore.objects.filter(tenant_id__in=self.ids).values_list("tenant_id", "revision"))


def repeat_url(job: ExportJob) -> str:
    """Return the URL of "New export", filled in with an export's partner, name and selection."""
    return f"{reverse('admin:exports_exportjob_start')}?destination={job.destination_id}&again={job.id}"


def find_remedies(histories: Sequence[History]) -> dict[UUID, Remedy]:
    """Return a remedy for each export that would fail or be rejected if it were sent again.

    That is checked now, so an export has no remedy once its contract, the fields or the contacts are corrected.
    """
    selections = [history.selection for history in histories if history.selection]
    schedules = dict(Schedule.objects.filter(selection__in=selections).values_list("selection_id", "id"))
    tenants = _Tenants({history.job.tenant_id for history in histories})
    # Many exports of a list share a partner and a selection. This cache lasts for this call only.
    find_fault = cache(partial(_find_fault, tenants))

    remedies = {}
    for history in histories:
        job = history.job
        fault: _Fault | None
        if not job.tenant.is_active:
            fault = _Fault.INACTIVE_TENANT
        elif not job.destination.is_enabled:
            fault = _Fault.DISABLED_PARTNER
        else:
            # Checking the values is slow, so it is done only where one can have been the cause.
            checks_values = _may_have_failed_on_a_value(job)
            day = find_anniversary_day(job, history.selection) if checks_values else None
            # The key decides whom a limit draws.
            key = job.delivery_key if checks_values and history.selection and history.selection.limit else ""
            fault = find_fault(job.destination, history.selection, day, key, checks_values=checks_values)
        if fault:
            schedule_id = schedules.get(history.selection.id) if history.selection else None
            remedies[job.id] = _describe_remedy(fault, job, schedule_id)
    return remedies


def _may_have_failed_on_a_value(job: ExportJob) -> bool:
    contract = read_contract(job.destination.active_contract_id)
    if contract is None or writes_any_value(contract):
        return False
    return job.status in {Status.FAILED, Status.REJECTED} and job.delivery_authorized_at is None


def _describe_remedy(fault: _Fault, job: ExportJob, schedule_id: UUID | None) -> Remedy:
    match fault:
        case _Fault.INACTIVE_TENANT:
            text = "Nothing can be sent until the organization is active again."
            url = reverse("admin:exports_tenant_change", args=[job.tenant_id])
            return Remedy(text, "activate the organization", "Open organization", url, ("change_tenant",))
        case _Fault.DISABLED_PARTNER:
            text = "Nothing can be sent until the partner is enabled again."
            url = reverse("admin:exports_destination_settings", args=[job.destination_id])
            return Remedy(text, "enable the partner", "Open partner settings", url, ("change_destination",))
        case _Fault.CONTRACT:
            text = "Every export to this partner fails until its contract matches the contacts' fields and lists."
            url = reverse("admin:exports_destination_contract_selection", args=[job.destination_id])
            return Remedy(text, "edit the contract", "Edit contract", url, ("add_destinationcontract",))
        case _Fault.SELECTION if schedule_id:
            text = "No run of its schedule is sent until the schedule's conditions match the fields and lists."
            url = reverse("admin:exports_schedule_change", args=[schedule_id])
            return Remedy(text, "edit the schedule", "Edit schedule", url, ("change_schedule",))
        case _Fault.SELECTION:
            text = "Its own conditions no longer match the fields and lists, and a replacement would keep them."
            return Remedy(
                text,
                "choose the contacts again",
                "Choose the contacts again",
                repeat_url(job),
                ("add_exportjob",),
                opens_new_export=True,
            )
        case _Fault.VALUES:
            text = "It would fail again until the contacts' values or the contract are changed."
            return Remedy(
                text,
                "find the contacts whose values do not fit the file",
                "Find the contacts",
                repeat_url(job),
                ("add_exportjob", "view_contact"),
                opens_new_export=True,
            )


def _find_fault(
    tenants: _Tenants,
    partner: Destination,
    selection: Selection | None,
    day: date | None,
    delivery_key: str,
    *,
    checks_values: bool,
) -> _Fault | None:
    contract = read_contract(partner.active_contract_id)
    if contract is None:
        return None

    tenant_id = partner.tenant_id
    query = ContactQuery(tenant_id, contract, tenants.fields[tenant_id], lists=tenants.lists[tenant_id], day=day)
    try:
        query.validate()
    except SelectionError:
        return _Fault.CONTRACT

    if selection:
        try:
            query = apply_without_links(query, selection, delivery_key)
            query.validate()
        except SelectionError:
            return _Fault.SELECTION

    if checks_values and _has_unwritable_contact(tenants, query, partner, selection):
        return _Fault.VALUES
    return None


def _has_unwritable_contact(
    tenants: _Tenants, query: ContactQuery, partner: Destination, selection: Selection | None
) -> bool:
    # Cached, because the search can read every contact, and the pages that ask refresh themselves.
    selection_id = selection.id if selection else None
    try:
        revision = tenants.revisions.get(partner.tenant_id)
        key = f"unwritable:{partner.active_contract_id}:{selection_id}:{query.day}:{query.delivery_key}:{revision}"
        count = shared_cache.get_or_set(key, lambda: len(find_unwritable(query, 1)), VALUES_CACHE_SECONDS)
    except OperationalError:  # Nothing is known to be wrong.
        return False
    return bool(count)
