"""Creates, reads and validates one-off selections.

A one-off selection limits a single export to some of the contacts that the partner's contract selects.
"""

import json
import uuid
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Final, NamedTuple
from uuid import UUID

from pydantic import TypeAdapter, ValidationError

from exports.contacts.conditions import Conditions, FilterEntry, OneRowPer, find_list_conditions
from exports.contacts.fields import get_fields
from exports.contacts.matching.identifiers import get_hasher
from exports.contacts.normalization import normalize_id
from exports.contracts.contract import Contract
from exports.contracts.versions import read_contract
from exports.errors import NewerDataError, SelectionError
from exports.files.campaign_terms import NotSentRecently, RowLimit
from exports.files.conditions import Fields, compose_entry, compose_merge_key, compose_preference
from exports.models import Contact, Destination, IdentifierList, Schedule, Selection
from exports.models.for_policy import ExportForPolicy
from exports.stored_formats import SELECTION, has_unknown_option

MAX_LISTED_CONTACTS: Final = 10_000

SEQUENTIAL: Final = (
    "This partner receives only changes or reuses a file name, so it would take a partial file for its whole list."
    " Export all contacts instead."
)
RULE_IS_FIXED: Final = "The contract sets its own “One row per”, which an export cannot change."
ERASED: Final = "A condition of the selection named an erased person or a deleted field."

_CONDITIONS: Final = TypeAdapter(Conditions)
_RULE: Final[TypeAdapter[OneRowPer | None]] = TypeAdapter(OneRowPer | None)
_NOT_SENT_RECENTLY: Final[TypeAdapter[NotSentRecently | None]] = TypeAdapter(NotSentRecently | None)
_LIMIT: Final[TypeAdapter[RowLimit | None]] = TypeAdapter(RowLimit | None)


class BuiltSelection(NamedTuple):
    selection: Selection
    unknown_ids: list[str]


def build_selection(
    tenant_id: UUID,
    request_id: UUID,
    conditions: Sequence[FilterEntry],
    external_ids: Collection[str] | None,
    one_row_per: OneRowPer | None = None,
    *,
    is_stop_file: bool | None = None,
    not_sent_recently: NotSentRecently | None = None,
    limit: RowLimit | None = None,
) -> BuiltSelection:
    """Build an unsaved `Selection`, resolving any external IDs to the tenant's current contacts.

    Args:
        request_id: Used to derive the selection's ID, so that a retry with the same content gets the
            same ID.
        external_ids: The CRM IDs of the contacts to export, in any order. If None, contacts are not
            filtered by ID.
        one_row_per: A rule for merging contacts, for a contract that has none.
    """
    ids = None
    numbers = None
    unknown_ids = []
    if external_ids is not None:
        ids = sorted(set(map(normalize_id, external_ids)))
        contacts = Contact.objects.filter(tenant_id=tenant_id, external_id__in=ids)
        number_by_id = dict(contacts.values_list("external_id", "id"))
        numbers = sorted(number_by_id.values())
        unknown_ids = [external_id for external_id in ids if external_id not in number_by_id]

    stored_conditions = [condition.model_dump(mode="json") for condition in conditions]
    stored_rule = one_row_per.model_dump() if one_row_per else None
    optional = {
        "is_stop_file": is_stop_file,
        "not_sent_recently": not_sent_recently.model_dump(mode="json") if not_sent_recently else None,
        "limit": limit.model_dump() if limit else None,
    }
    # Without these terms, the ID is the one that a request had before an upgrade, so that its retry is recognized.
    given = {name: term for name, term in optional.items() if term is not None}
    content = [stored_conditions, ids, stored_rule, *given.values()]
    fingerprint = get_hasher(tenant_id).hash_id(json.dumps(content, sort_keys=True))
    selection = Selection(
        id=uuid.uuid5(request_id, str(fingerprint)),
        tenant_id=tenant_id,
        rules={"conditions": stored_conditions, "one_row_per": stored_rule, **given},
        numbers=numbers,
        unknown_count=len(unknown_ids),
    )
    return BuiltSelection(selection, unknown_ids)


def save_selection(selection: Selection) -> None:
    """Save a selection. Do nothing if it already exists, which happens when a request is retried."""
    Selection.objects.bulk_create([selection], ignore_conflicts=True)


def get_conditions(selection: Selection) -> tuple[FilterEntry, ...]:
    """Return the filter conditions of a one-off contact selection.

    Raises:
        SelectionError: A condition is no longer valid. Erasing a person's data or deleting a contact
            field can cause this.
    """
    return _parse(_CONDITIONS, selection.conditions)


def list_valid_conditions(selection: Selection | None) -> tuple[FilterEntry, ...]:
    """Like `get_conditions()`, but return none for an invalid selection, which sends nobody."""
    try:
        return get_conditions(selection) if selection else ()
    except SelectionError:
        return ()


def list_schedule_conditions(schedules: Iterable[Schedule]) -> list[FilterEntry]:
    return [entry for schedule in schedules for entry in list_valid_conditions(schedule.selection)]


def uses_list(export: ExportForPolicy, name: str) -> bool:
    """Return whether an export's contract or selection names this list."""
    entries: list[FilterEntry] = []
    if contract := read_contract(export.contract_id):
        entries += contract.filters
    if export.selection_id:
        entries += list_valid_conditions(Selection.objects.defer("numbers").get(id=export.selection_id))
    return any(name in condition.values for condition in find_list_conditions(entries))


def get_rule(selection: Selection) -> OneRowPer | None:
    return _parse(_RULE, selection.one_row_per)


def get_not_sent_recently(selection: Selection) -> NotSentRecently | None:
    return _parse(_NOT_SENT_RECENTLY, selection.not_sent_recently)


def get_limit(selection: Selection) -> RowLimit | None:
    return _parse(_LIMIT, selection.limit)


def _parse[Parsed](adapter: TypeAdapter[Parsed], stored: object) -> Parsed:
    try:
        return adapter.validate_python(stored)
    except ValidationError as error:
        # The original error would quote condition values in the logs.
        if has_unknown_option(error):
            raise NewerDataError(SELECTION.name) from None
        raise SelectionError(ERASED, "Choose the contacts again.") from None


def find_contract_conflict(
    contract: Contract,
    selection: Selection | None,
    column_values: Mapping[str, str],
    *,
    fields: Fields | None = None,
    lists: Sequence[IdentifierList] | None = None,
) -> str:
    """Return why an export with this selection and these values is rejected under `contract`, or an empty string.

    Given the tenant's `fields` and `lists`, only "not sent recently" takes a query.
    """
    if conflict := contract.find_value_conflict(column_values):
        return conflict
    if selection is not None:
        try:
            check_selection(selection, contract, fields=fields, lists=lists)
        except SelectionError as error:
            return str(error)
    return ""


def check_selection(
    selection: Selection,
    contract: Contract | None,
    *,
    fields: Fields | None = None,
    lists: Sequence[IdentifierList] | None = None,
) -> None:
    """Raise SelectionError if a one-off selection of contacts cannot be used.

    The selection's filter conditions must be valid for the tenant's contact fields. A one-off selection
    is never allowed for a partner whose files must arrive in order.
    """
    if contract is not None and contract.name_for_selections:
        raise SelectionError(SEQUENTIAL, f"Or number its files in the contract: {contract.name_for_selections}")
    if contract is not None and contract.is_sequential:
        raise SelectionError(SEQUENTIAL)
    if fields is None:
        fields = get_fields(selection.tenant_id)
    # The SQL is composed only for the errors that this raises.
    for condition in get_conditions(selection):
        compose_entry(condition, fields, lists=lists)
    if rule := get_rule(selection):
        if contract is not None and contract.one_row_per not in {None, rule}:
            raise SelectionError(RULE_IS_FIXED)
        compose_merge_key(rule, fields)
        compose_preference(rule.prefer, fields)
    if limit := get_limit(selection):
        compose_preference(limit.prefer, fields)
    if term := get_not_sent_recently(selection):
        _check_partners(term, selection.tenant_id)


def _check_partners(term: NotSentRecently, tenant_id: UUID) -> None:
    """Raise SelectionError unless the records can say whom these partners got in the whole period."""
    partners = Destination.objects.filter(tenant_id=tenant_id, id__in=term.partners).order_by("name")
    if len(partners) < len(term.partners):
        raise SelectionError("“Not sent recently” names a partner that this organization does not have.")
    for partner in partners:
        contract = read_contract(partner.active_contract_id)
        if contract and contract.only_changes:
            raise SelectionError(
                f"{partner.name} receives only changes, so its recent files do not say whom it has.",
                "Remove it from “Not sent recently”.",
            )
        if contract and contract.keep_days < term.days:
            raise SelectionError(
                f"The record of whom {partner.name} got is kept for only {contract.keep_days:,} days.",
                "Enter no more days than that under “Not sent recently”.",
            )
