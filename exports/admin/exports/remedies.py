"""Finds the failures that sending again would not fix, and the action that does."""

from collections.abc import Iterable
from functools import cache
from uuid import UUID

from django.http import HttpRequest
from django.urls import reverse

from exports.admin.access import may
from exports.contacts.fields import get_fields
from exports.contracts.versions import find_contract
from exports.errors import SelectionError
from exports.files.source import ContactQuery
from exports.models import ExportJob
from exports.states import FailureReason


def find_blocked_by_contract(jobs: Iterable[ExportJob]) -> set[UUID]:
    """Return the IDs of the failed builds whose partner's active contract still cannot be built.

    The contract is checked now, so an export leaves this set once a missing field is added or the contract is changed.
    """
    get_cached_fields = cache(get_fields)

    @cache
    def is_broken(tenant_id: UUID, contract_id: UUID | None) -> bool:
        try:
            if contract := find_contract(contract_id):
                ContactQuery(tenant_id, contract, get_cached_fields(tenant_id)).validate()
        except SelectionError:
            return True
        return False

    failed = (job for job in jobs if job.failure_reason == FailureReason.BUILD_FAILED)
    return {job.id for job in failed if is_broken(job.tenant_id, job.destination.active_contract_id)}


def link_to_contract_editor(request: HttpRequest, job: ExportJob) -> tuple[str, str] | None:
    if not may(request, "add_destinationcontract"):
        return None
    return "Edit contract", reverse("admin:exports_destination_contract_selection", args=[job.destination_id])
