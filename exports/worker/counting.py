"""Lets the worker read all of an export's contacts without building its file."""

from contextlib import AbstractContextManager
from typing import Final

from exports.contracts.contract import Contract
from exports.database.sessions import reading_for
from exports.files import builder, deltas
from exports.files.names import find_file_time
from exports.files.narrowing import load_query
from exports.files.source import ContactQuery
from exports.models import Selection
from exports.models.for_policy import ExportForPolicy

MAX_COUNT_SECONDS: Final = 100


def reading_all_contacts() -> AbstractContextManager[None]:
    """Open a transaction with the settings of a build, whose statements may each take `MAX_COUNT_SECONDS`."""
    return reading_for(MAX_COUNT_SECONDS, builder.SETTINGS | deltas.SETTINGS)


def load_waiting_query(export: ExportForPolicy, contract: Contract, selection: Selection | None) -> ContactQuery:
    """Return the query that a build of the export would run now. Call it within `reading_all_contacts()`."""
    job = export.job
    terms = contract.with_values(export.column_values)
    day = find_file_time(job, contract, export).date()
    return load_query(job.tenant_id, terms, selection, day=day, delivery_key=job.delivery_key)
