"""Shows what a contract's purposes do, and points out the contracts that have none."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from django.http import HttpRequest

from exports.access import TenantScope
from exports.admin.base.access import authorize_preview, may
from exports.admin.base.views import AttentionItem
from exports.admin.partners.base import destination_url
from exports.contracts.contract import Contract
from exports.files.conditions import Fields
from exports.files.differences import Difference
from exports.files.opt_outs import Application, judge_marked_fields
from exports.models import Contact, Destination
from exports.purposes import describe_purposes

MAX_LISTED_PARTNERS: Final = 20

_APPLICATIONS: Final = {
    Application.APPLIED: "Applies. It covers {scope}.",
    Application.OTHER_PURPOSES: "Does not apply. It covers {scope}.",
    Application.SENT: "Sent as a column, which the partner must obey. Only an invalid value leaves someone out.",
    Application.SELECTED: "Does not apply, because a condition selects the opt-outs.",
    Application.STOP_FILE: "Does not apply, because this is a stop file.",
}


class Movement(NamedTuple):
    """The contacts that a change of purposes takes out of a partner's files, or puts back."""

    label: str
    total: int
    examples: list[Contact]


def changes_exclusions(before: Contract, after: Contract, fields: Fields) -> bool:
    """Return whether other objections or opt-out fields may apply under the new contract."""
    applies_others = list(judge_marked_fields(before, fields)) != list(judge_marked_fields(after, fields))
    return before.purposes != after.purposes or applies_others


def describe_marked_fields(contract: Contract, fields: Fields) -> list[tuple[str, str]]:
    """Return the label of each opt-out field, and whether it applies."""
    marked = []
    for field, application in judge_marked_fields(contract, fields):
        marked.append((field.label, _APPLICATIONS[application].format(scope=describe_purposes(field.opt_out_purposes))))
    return marked


def list_movements(request: HttpRequest, destination: Destination, found: Difference) -> list[Movement]:
    numbers = [*found.first_leaving, *found.first_joining]
    contacts = {}
    if numbers and authorize_preview(request, destination.tenant_id, f"Contract of {destination}"):
        contacts = Contact.objects.in_bulk(numbers)
    return [
        Movement("Leave", found.leaving, [contacts[number] for number in found.first_leaving if number in contacts]),
        Movement("Return", found.joining, [contacts[number] for number in found.first_joining if number in contacts]),
    ]


def list_missing_purposes(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    if not may(request, "add_destinationcontract"):
        return
    partners = scope.narrow(Destination.objects.filter(archived_at=None, active_contract__purposes=[]))
    for partner in partners.order_by("name")[:MAX_LISTED_PARTNERS]:
        summary = "Until its contract has approved purposes, it obeys every objection, and applies no opt-out field."
        url = destination_url(partner, "contract_selection")
        yield AttentionItem("blue", "Purposes", partner.name, summary, None, "Choose purposes", url)
