"""Applies an export's selection to the query of its contract."""

from contextlib import suppress
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from uuid import UUID
from zoneinfo import ZoneInfo

from psycopg import sql

from exports.contracts.contract import ContentTerms
from exports.contracts.versions import read_contract
from exports.errors import SelectionError
from exports.files.campaign_terms import NotSentRecently
from exports.files.conditions import Fields
from exports.files.contact_set import ContactSet
from exports.files.names import find_file_time
from exports.files.recent_files import find_sent_contacts, list_open_offers
from exports.files.selections import get_conditions, get_limit, get_not_sent_recently, get_rule
from exports.files.sent_contacts import FileSearch, SentContacts
from exports.files.source import ContactQuery
from exports.models import Selection
from exports.models.for_policy import find_for_policy
from exports.sql import execute


def load_query(
    tenant_id: UUID,
    contract: ContentTerms,
    selection: Selection | None,
    *,
    day: date | None = None,
    delivery_key: str = "",
) -> ContactQuery:
    return apply_selection(ContactQuery.load(tenant_id, contract, day=day), selection, delivery_key)


def apply_selection(query: ContactQuery, selection: Selection | None, delivery_key: str = "") -> ContactQuery:
    query = _narrow(query, selection, delivery_key)
    if query.sent is None:
        return query
    offered = ContactSet()
    for job_id in list_open_offers(query.sent.search):
        # An offer whose selection is no longer valid will be rejected, and so reaches nobody.
        with suppress(SelectionError):
            offered.add(_foresee_contacts(job_id, query.fields))
    return replace(query, sent=replace(query.sent, offered=tuple(offered)))


def _foresee_contacts(job_id: UUID, fields: Fields) -> bytes:
    """Return, for `ContactSet.add()`, whom an export would have if it were built now and no other offer were open."""
    export = find_for_policy(job_id)
    contract = read_contract(export.contract_id) if export else None
    if export is None or contract is None:
        return b""
    job = export.job
    day = find_file_time(job, contract, export).date()
    selection = Selection.objects.get(id=export.selection_id) if export.selection_id else None
    query = _narrow(ContactQuery(job.tenant_id, contract, fields, day=day), selection, job.delivery_key)
    numbers = sql.SQL("encode(string_agg(int8send(contact.id), ''), 'hex')")
    ((digits,),) = execute(query.select(numbers).as_string(), prepare=False)
    return str(digits or "").encode()


def _narrow(query: ContactQuery, selection: Selection | None, delivery_key: str) -> ContactQuery:
    if selection is None:
        return query
    return replace(
        query,
        conditions=get_conditions(selection),
        numbers=selection.numbers,
        one_row_per=get_rule(selection),
        is_stop_file=selection.is_stop_file,
        sent=_find_sent(query, get_not_sent_recently(selection), delivery_key),
        limit=get_limit(selection),
        delivery_key=delivery_key,
    )


def _find_sent(query: ContactQuery, term: NotSentRecently | None, delivery_key: str) -> SentContacts | None:
    if term is None:
        return None
    zone = ZoneInfo(query.contract.time_zone)
    # The days count from that of the file, so that a wait or a replacement does not shorten the period.
    first_day = (query.day or datetime.now(zone).date()) - timedelta(days=term.days)
    since = datetime.combine(first_day, time.min, zone)
    return find_sent_contacts(FileSearch(query.tenant_id, list(term.partners), since, delivery_key))
