"""Explains for each of a tenant's partners whether a contact would be sent now."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from django.db import OperationalError

from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.review import Explanation, explain
from exports.files.selections import load_query
from exports.models import Contact, CreationRequest, Destination, ExportJob
from exports.queries.exports import NEWEST_FIRST

MAX_RECENT_EXPORTS: Final = 20
"""How many of a partner's latest exports are searched for one with a selection of its own."""


@dataclass(frozen=True, slots=True)
class SelectionAnswer:
    """Whether one contact would be sent to one partner.

    Attributes:
        request: The export whose selection was applied. None for the contract alone.
        explanation: Why the contact is left out. None if it is selected, or if there is a `problem`.
        problem: Why there is no answer.
    """

    destination: Destination
    request: CreationRequest | None
    explanation: Explanation | None = None
    problem: str = ""


def explain_for_partners(contact: Contact) -> Iterator[SelectionAnswer]:
    """Yield an answer for each enabled partner with an approved contract.

    If the contract selects the contact, a second answer covers the partner's latest one-off selection.
    """
    destinations = Destination.objects.filter(tenant_id=contact.tenant_id, is_enabled=True)
    for destination in destinations.order_by("name"):
        contract = read_contract(destination.active_contract_id)
        if contract is None:
            continue
        answer = _answer(contact, destination, contract, None)
        yield answer

        # A narrower selection can leave out the contact that is preferred to this one.
        may_differ = answer.explanation is None or answer.explanation.sent_instead is not None
        if not may_differ or contract.is_sequential:
            continue
        if request := _find_latest_selection(destination):
            yield _answer(contact, destination, contract, request)


def _answer(
    contact: Contact, destination: Destination, contract: Contract, request: CreationRequest | None
) -> SelectionAnswer:
    try:
        query = load_query(contact.tenant_id, contract, request.selection if request else None)
        return SelectionAnswer(destination, request, explain(query, contact))
    except SelectionError as error:
        return SelectionAnswer(destination, request, problem=str(error))
    except OperationalError:
        return SelectionAnswer(destination, request, problem="The contacts could not be read in time.")


def _find_latest_selection(destination: Destination) -> CreationRequest | None:
    recent = ExportJob.objects.filter(destination=destination).order_by(*NEWEST_FIRST.ordering())[:MAX_RECENT_EXPORTS]
    requests = CreationRequest.objects.filter(job_id__in=list(recent.values_list("id", flat=True)))
    return requests.exclude(selection=None).order_by("-recorded_at").first()
