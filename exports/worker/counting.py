"""Lets the worker read all of an export's contacts without building its file."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from django.db import transaction

from exports.contracts.contract import Contract
from exports.database.sessions import waiting_longer
from exports.files import builder, deltas
from exports.files.names import find_file_time
from exports.files.narrowing import load_query
from exports.files.source import ContactQuery
from exports.models import Selection
from exports.models.for_policy import ExportForPolicy
from exports.sql import execute

MAX_COUNT_SECONDS: Final = 100


@contextmanager
def reading_all_contacts() -> Iterator[None]:
    """Open a transaction with the settings of a build, whose statements may each take `MAX_COUNT_SECONDS`."""
    settings = builder.SETTINGS | deltas.SETTINGS | {"statement_timeout": f"{MAX_COUNT_SECONDS}s"}
    with waiting_longer(MAX_COUNT_SECONDS), transaction.atomic():
        for name, value in settings.items():
            execute("SELECT set_config(%(name)s, %(value)s, true)", {"name": name, "value": value})
        yield
        transaction.set_rollback(True)  # The block only reads.


def load_waiting_query(export: ExportForPolicy, contract: Contract, selection: Selection | None) -> ContactQuery:
    """Return the query that a build of the export would run now. Call it within `reading_all_contacts()`."""
    job = export.job
    terms = contract.with_values(export.column_values)
    day = find_file_time(job, contract, export).date()
    return load_query(job.tenant_id, terms, selection, day=day, delivery_key=job.delivery_key)
