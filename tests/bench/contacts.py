"""Creates benchmark tenants and imports their contacts from a generated CRM file.

The contacts are cached, so that later benchmarks can reuse them.
"""

from pathlib import Path

from config import startup
from exports.import_settings import ImportSettings, OptOutAnswer, UnknownColumns
from exports.imports.background import run_queued_imports
from exports.imports.state.lifecycle import submit_import
from exports.models import ContactImport, ImportMode, ImportSource, ImportStatus, Tenant
from tests.bench.bench import Bench
from tests.bench.crm_file import get_crm_file
from tests.bench.results import measure_seconds
from tests.support.factories import TenantFactory
from tests.support.roles import role


def get_tenant(count: int) -> Tenant:
    """Return the benchmark tenant for a data set of `count` contacts.

    If the tenant does not exist, create it without any contacts.
    """
    slug = f"crm-{count}"
    return Tenant.objects.filter(slug=slug).first() or TenantFactory.create(slug=slug)


def load_contacts(bench: Bench, count: int) -> Tenant:
    """Return a tenant with `count` contacts. Import the contacts first if the tenant has none yet."""
    tenant = get_tenant(count)
    if not tenant.contacts.exists():
        bench.report(f"importing {count:,} contacts")
        upload(tenant, get_crm_file(bench.directory, count, day=0))
        time_import()
        vacuum(bench)
    return tenant


def upload(tenant: Tenant, path: Path) -> None:
    """Store a file of contacts and queue it for a full import, as the REST API does."""
    settings = ImportSettings(unknown_columns=UnknownColumns.ADD, opt_out_answers={"consent": OptOutAnswer()})
    record = ContactImport(tenant=tenant, source=ImportSource.API, mode=ImportMode.FULL, settings=settings)
    with path.open("rb") as file:
        submit_import(record, file)


def time_import() -> float:
    """Run the queued import as the import worker does, and return its duration in seconds."""
    startup.freeze_gc(runs_imports=True)
    with role("api"):
        seconds = measure_seconds(run_queued_imports)
    record = ContactImport.objects.latest("created_at")
    assert record.status == ImportStatus.COMPLETED, record.detail
    return seconds


def vacuum(bench: Bench) -> None:
    """Vacuum the contact tables now, so that autovacuum does not run during a measurement."""
    with bench.session() as admin:
        admin.execute("VACUUM ANALYZE contacts, contact_lookups, contact_import_chunks, delta_rows")
