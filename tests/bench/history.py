"""The data set of the console benchmark: years of exports, imports and changing contacts in 50 tenants."""

import hashlib
import json
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from io import BytesIO
from pathlib import Path

import psycopg
from django.db import connections

from exports.choices import Operator
from exports.contracts.columns import derive_columns
from exports.delivery import evidence
from exports.files.contact_set import ContactSet
from exports.imports.runner import import_file
from exports.models import ContactImport, ImportStatus, RunOutcome
from exports.stored_formats import SELECTION
from tests.bench.bench import Bench
from tests.support.contracts import make_contract
from tests.support.factories import TenantFactory
from tests.support.roles import role

TENANTS = 50
MAX_DAYS = 1_100
"""Slightly more than the default retention period, so that some files have expired."""
DAYS_PER_CHANGE = 110
# The external IDs of each tenant's contacts.
CONTACTS = range(1_000, 1_400)
REGULARS = range(1_000, 1_100)
"""They are in every file."""
NEWCOMERS = range(1_300, 1_360)
"""They are in the full files of the last 30 days. The contacts after them are in no file."""
FILES = {"mailing": REGULARS, "older": range(1_000, NEWCOMERS.start), "recent": range(1_000, NEWCOMERS.stop)}
SECONDARY_INDEXES = """
    SELECT 'DROP INDEX ' || indexrelid::regclass, pg_get_indexdef(indexrelid)
    FROM pg_index JOIN pg_class ON pg_class.oid = indrelid
    WHERE relnamespace = 'public'::regnamespace AND relkind = 'r' AND NOT relispartition
      AND indexrelid NOT IN (SELECT conindid FROM pg_constraint)"""
HISTORY = Path(__file__).with_name("history.sql")
INCIDENT = Path(__file__).with_name("incident.sql")
INCIDENT_EXPORTS = 10_000
INCIDENT_PARTNER = "partner-1-1"


def fill(bench: Bench, owner: psycopg.Connection, days: int) -> None:
    """Fill an empty, migrated database with the last `days` of the history. `owner` must have triggers disabled."""
    owner.execute("CREATE TEMPORARY TABLE bitmaps (tenant_id uuid, kind text, part int, members bytea)")
    alias = bench.alias(owner.info.dbname, "default", owner.info.dbname)
    with role(alias):
        for number in range(1, TENANTS + 1):
            _add_tenant(owner, number)
    connections[alias].close()

    copied = {field.column for field in ContactImport._meta.concrete_fields if not field.generated}
    import_columns = ", ".join(sorted(map(str, copied - {"id", "created_at", "finished_at"})))
    script = HISTORY.read_text(encoding="utf-8").replace("{import_columns}", import_columns)
    values = _make_parameters(bench.sizes.finished_jobs, days)
    with _defer_indexes(owner):
        _run_script(owner, script, values)


def add_incident(bench: Bench, owner: psycopg.Connection) -> None:
    """Add exports that were reconciled as not delivered to a history. `owner` must have triggers disabled."""
    denial = evidence.PartnerStatement(
        received=False, reference="ticket 7", observed_by="user:olga", observed_at=datetime.now(UTC)
    )
    values = {"count": INCIDENT_EXPORTS, "partner": INCIDENT_PARTNER, "denied": evidence.encode(denial)}
    values |= _make_parameters(bench.sizes.finished_jobs, MAX_DAYS)
    _run_script(owner, INCIDENT.read_text(encoding="utf-8"), values)


def _run_script(owner: psycopg.Connection, script: str, values: dict[str, object]) -> None:
    for statement in script.split(";\n"):
        if statement.strip():
            owner.execute(statement.encode(), values)


def _add_tenant(owner: psycopg.Connection, number: int) -> None:
    tenant_id = uuid.UUID(hashlib.md5(f"tenant {number}".encode(), usedforsecurity=False).hexdigest())
    tenant = TenantFactory.create(id=tenant_id, slug=f"tenant-{number}", name=f"Tenant {number}")
    rows = "".join(f"{external_id},person{external_id}@example.org,DE\n" for external_id in CONTACTS)
    record = import_file(tenant.id, BytesIO(f"external_id,email,country\n{rows}".encode()), created_by="client:crm")
    assert record.status == ImportStatus.COMPLETED, record.detail

    numbers = dict(tenant.contacts.values_list("external_id", "id"))
    for kind, external_ids in FILES.items():
        contacts = ContactSet()
        contacts.add(b"".join(b"%016x" % numbers[str(external_id)] for external_id in external_ids))
        for part, members in contacts:
            owner.execute("INSERT INTO bitmaps VALUES (%s, %s, %s, %s)", [tenant.id, kind, part, members])


def _make_parameters(max_jobs: int, days: int) -> dict[str, object]:
    present = evidence.StatResult(found=evidence.Found.PRESENT, size=100_000, sha256="ab" * 32)
    absent = evidence.StatResult(found=evidence.Found.ABSENT)
    before = evidence.FileToPublish(temporary=".temporary", final="contacts.csv", before=absent)
    after = evidence.PublishedFile(
        final="contacts.csv", response=evidence.ServerResponse(reply=evidence.Reply.ACCEPTED), after=present
    )
    late_statement = evidence.PartnerStatement(
        received=True,
        reference="ticket 7",
        observed_by="user:olga",
        observed_at=datetime(2026, 1, 1, tzinfo=UTC),
        note="received",
    )
    contract = make_contract(credential_id=uuid.UUID(int=0), notices_to="privacy@partner.example")
    condition = {"field": "country", "operator": Operator.IS, "values": ["DE"]}
    return {
        "days": days,
        "jobs": max_jobs * days // MAX_DAYS,
        "queued": max_jobs // MAX_DAYS,
        "tenants": TENANTS,
        "revision": MAX_DAYS + 1,
        "days_per_change": DAYS_PER_CHANGE,
        "started": RunOutcome.STARTED.value,
        "rules": json.dumps(SELECTION.stamp({"conditions": [condition], "one_row_per": None})),
        "contract": json.dumps(derive_columns(contract), default=str),
        "sent": evidence.encode(evidence.AboutToPublish(files=(before,))),
        "answered": evidence.encode(evidence.Published(files=(after,))),
        "looked": evidence.encode(evidence.LaterCheck(files={"contacts.csv": present}, observed_by="recovery")),
        "late": evidence.encode(late_statement),
    }


@contextmanager
def _defer_indexes(owner: psycopg.Connection) -> Iterator[None]:
    """Drop the secondary indexes, and recreate them after the `with` block. This speeds up a bulk load."""
    owner.execute("SET maintenance_work_mem = '512MB'")
    indexes = owner.execute(SECONDARY_INDEXES).fetchall()
    for drop, _create in indexes:
        owner.execute(drop)
    yield
    for _drop, create in indexes:
        owner.execute(create)
