"""Explains for each of a tenant's partners whether a contact would be sent now."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from typing import Final

from django.db import OperationalError
from django.db.models import OuterRef, Subquery

from exports.contacts.fields import get_fields
from exports.contracts.contract import Contract
from exports.contracts.versions import prefetch_contracts, read_contract
from exports.errors import SelectionError
from exports.files.explainer import Explainer, Explanation
from exports.files.list_conditions import load_lists
from exports.files.narrowing import apply_selection
from exports.files.source import ContactQuery
from exports.models import Contact, CreationRequest, Destination, ExportJob
from exports.queries.exports import NEWEST_FIRST
from exports.states import derive_delivery_key

MAX_RECENT_EXPORTS: Final = 20
"""How many of a partner's latest exports are searched for one with a selection of its own."""
_TOO_SLOW: Final = "The contacts could not be read in time."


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


def explain_for_partners(contact: Contact) -> list[SelectionAnswer]:
    """Return an answer for each enabled partner with an approved contract.

    If the contract selects the contact, a second answer covers the partner's latest one-off selection.
    """
    destinations = list(Destination.objects.filter(tenant_id=contact.tenant_id, is_enabled=True).order_by("name"))
    prefetch_contracts(destination.active_contract_id for destination in destinations)
    contracts = {each: contract for each in destinations if (contract := read_contract(each.active_contract_id))}
    asker = _Asker(contact, contracts)
    answers = asker.ask(dict.fromkeys(contracts))

    # A narrower selection can leave out the contact that is preferred to this one.
    may_differ = [
        answer.destination
        for answer in answers
        if (answer.explanation is None or answer.explanation.sent_instead is not None)
        and not contracts[answer.destination].is_sequential
    ]
    answers += asker.ask(_find_latest_selections(may_differ))
    positions = {destination: position for position, destination in enumerate(destinations)}
    return sorted(answers, key=lambda answer: positions[answer.destination])


class _Asker:
    def __init__(self, contact: Contact, contracts: Mapping[Destination, Contract]) -> None:
        self._tenant_id: Final = contact.tenant_id
        self._contracts: Final = contracts
        self._fields: Final = get_fields(contact.tenant_id)
        self._lists: Final = load_lists([contact.tenant_id])[contact.tenant_id]
        self._explainer: Final = Explainer(contact)
        self._make_query: Final = cache(self._compose_query)

    def ask(self, requests: Mapping[Destination, CreationRequest | None]) -> list[SelectionAnswer]:
        """Answer for each partner, with the selection of the given request if there is one."""
        queries = []
        try:
            for destination, request in requests.items():
                with suppress(SelectionError):  # Its answer says so.
                    queries.append(self._make_query(destination, request))
            self._explainer.prefetch(queries)
        except OperationalError:
            return [SelectionAnswer(*asked, problem=_TOO_SLOW) for asked in requests.items()]
        return [self._answer(*asked) for asked in requests.items()]

    def _answer(self, destination: Destination, request: CreationRequest | None) -> SelectionAnswer:
        try:
            query = self._make_query(destination, request)
            return SelectionAnswer(destination, request, self._explainer.explain(query))
        except SelectionError as error:
            return SelectionAnswer(destination, request, problem=str(error))
        except OperationalError:
            return SelectionAnswer(destination, request, problem=_TOO_SLOW)

    def _compose_query(self, destination: Destination, request: CreationRequest | None) -> ContactQuery:
        query = ContactQuery(self._tenant_id, self._contracts[destination], self._fields, lists=self._lists)
        if request is None:
            return query
        return apply_selection(query, request.selection, derive_delivery_key(request.replaces_job_id or request.job_id))


def _find_latest_selections(destinations: Sequence[Destination]) -> dict[Destination, CreationRequest]:
    exports = ExportJob.objects.filter(destination=OuterRef(OuterRef("id"))).order_by(*NEWEST_FIRST.ordering())
    requests = CreationRequest.objects.filter(job_id__in=exports.values("id")[:MAX_RECENT_EXPORTS])
    latest = requests.exclude(selection=None).order_by("-recorded_at").values("job_id")[:1]
    partners = Destination.objects.filter(id__in=[destination.id for destination in destinations])
    job_ids = dict(partners.values_list("id", Subquery(latest)))
    found = CreationRequest.objects.prefetch_related("selection").in_bulk(list(filter(None, job_ids.values())))
    return {each: found[job_ids[each.id]] for each in destinations if job_ids.get(each.id)}
