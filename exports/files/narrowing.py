"""Applies an export's selection to the query of its contract."""

from contextlib import suppress
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from typing import Final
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
from exports.sql import Row, execute

# A number for each of five million contacts would take hundreds of megabytes to unpack.
_WORDS: Final = sql.SQL("SELECT id >> 6, bit_or(1::bigint << (id & 63)::int) FROM ({}) selected GROUP BY 1")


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
    """If the selection counts an open link, this reads all contacts."""
    query = apply_without_links(query, selection, delivery_key)
    if query.sent is None:
        return query
    offered = ContactSet()
    for job_id in list_open_offers(query.sent.search):
        # An offer whose selection is no longer valid will be rejected, and so reaches nobody.
        with suppress(SelectionError):
            for index, word in _foresee_contacts(job_id, query.fields):
                offered.add_word(index, word)
    return replace(query, sent=replace(query.sent, offered=tuple(offered)))


def _foresee_contacts(job_id: UUID, fields: Fields) -> list[Row]:
    """Return, as words of a `ContactSet`, whom an export would have if it were built now and no other link counted."""
    export = find_for_policy(job_id)
    contract = read_contract(export.contract_id) if export else None
    if export is None or contract is None:
        return []
    job = export.job
    day = find_file_time(job, contract, export).date()
    selection = Selection.objects.get(id=export.selection_id) if export.selection_id else None
    query = apply_without_links(ContactQuery(job.tenant_id, contract, fields, day=day), selection, job.delivery_key)
    return execute(_WORDS.format(query.select(sql.SQL("contact.id"))).as_string(), prepare=False)


def apply_without_links(query: ContactQuery, selection: Selection | None, delivery_key: str) -> ContactQuery:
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
