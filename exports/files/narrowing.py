"""Applies an export's selection to the query of its contract."""

from dataclasses import replace
from datetime import date, datetime, time, timedelta
from uuid import UUID
from zoneinfo import ZoneInfo

from exports.contracts.contract import ContentTerms
from exports.files.campaign_terms import NotSentRecently
from exports.files.recent_files import find_sent_contacts
from exports.files.selections import get_conditions, get_limit, get_not_sent_recently, get_rule
from exports.files.sent_contacts import FileSearch, SentContacts
from exports.files.source import ContactQuery
from exports.models import Selection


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
