"""Imports against COPY into an indexed table, the whole daily job against a script, and contact search."""

import hashlib
import time
import uuid
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from statistics import median

from django.test import override_settings

from exports.contacts.background import run_queued_imports
from exports.contacts.import_settings import ImportSettings, UnknownColumns
from exports.contacts.lifecycle import submit_import
from exports.contacts.normalization import normalize_phone
from exports.contracts.contract import Contract
from exports.models import Contact, ContactImport, ExportJob, Tenant
from exports.states import Status
from tests.bench import deployment
from tests.bench.bench import Bench
from tests.bench.crm_file import EXPORTED, HEADER, deliver_with_script, write_crm_file
from tests.bench.flow import wait_for
from tests.bench.places import BenchDestination, make_place, run_partner
from tests.bench.programs import run_child
from tests.bench.results import Figure, format_rounds, percentile
from tests.support.console.pages import one_of
from tests.support.routing import role
from tests.support.sftp.partner import TestPartner

DAYS = 3
SAMPLED_CONTACTS = 20
SAMPLED_PHONES = 10_000
COLUMNS = (*EXPORTED[:-2], {"field": "phone", "format": "e164"}, {"field": "birthday", "format": "dd.mm.yyyy"})


def run(bench: Bench) -> Iterator[Figure]:
    """Yield the figures of a first import, of the following days, and of the console afterwards."""
    count, file = bench.sizes.imported_contacts, bench.directory / "crm.csv"
    with run_partner() as partner, run_child(bench, "parts.imports.run_imports") as worker:

        def import_file(place: BenchDestination) -> tuple[float, float, float]:
            """Return the seconds of the upload and of the import, and the worker's peak memory in MiB."""
            upload = _time(partial(_upload, place.tenant_id, file))
            seconds, peak = map(float, worker.ask("run").split())
            assert ContactImport.objects.latest("created_at").status == "Completed"
            return upload, seconds, peak

        write_crm_file(file, count // 20, day=0)
        *_, small_peak = import_file(make_place(contacts=0))
        contract = Contract.model_validate(partner.contract.model_dump() | {"columns": COLUMNS})
        place = make_place(contract, partner.secret, contacts=0)
        write_crm_file(file, count, day=0)
        _, first, peak = import_file(place)
        with bench.session() as admin:
            admin.execute("VACUUM ANALYZE contacts")  # as autovacuum does before the next day

        days = []
        for day in range(1, DAYS + 1):
            write_crm_file(file, count, day)
            copy = _copy(bench, file)
            upload, daily, peak = import_file(place)
            assert ContactImport.objects.latest("created_at").changed == count // 100
            days.append((copy, upload, daily, *_deliver_both_ways(bench, place, partner, file)))
    file.unlink()

    yield from _compare(days, first, count)
    yield Figure("worker's peak memory", peak, "MiB", at_most=300, beside=f"{small_peak:.0f} MiB after 5% of the rows")
    yield from _measure_pages(Tenant.objects.get(id=place.tenant_id), count)


def _compare(days: list[tuple[float, float, float, float, float]], first: float, count: int) -> Iterator[Figure]:
    slower = [daily / copy for copy, _, daily, _, _ in days]
    faster = [script / (upload + daily + export) for _, upload, daily, export, script in days]
    copy, upload, daily, export, script = (median(each) for each in zip(*days, strict=True))
    sample = _time(lambda: [normalize_phone(f"030 {20_000_000 + n}", "DE") for n in range(SAMPLED_PHONES)])
    detail = f"{first:.1f} s, of which about {sample * count / SAMPLED_PHONES:.1f} s parse phone numbers"
    yield Figure(f"first import of {count:,} contacts", first / copy, "times COPY", beside=detail)
    detail = f"{daily:.1f} s after an upload of {upload:.1f} s, COPY {copy:.1f} s; {format_rounds(slower)}"
    yield Figure("daily full import, 1% changed", median(slower), "times COPY", at_most=2, beside=detail)
    detail = f"{upload + daily + export:.1f} s, the script {script:.1f} s; {format_rounds(faster)}"
    yield Figure("upload, import and export", median(faster), "times as fast", at_least=2, beside=detail)


def _time(work: Callable[[], object]) -> float:
    began = time.monotonic()
    work()
    return time.monotonic() - began


def _upload(tenant_id: uuid.UUID, path: Path) -> None:
    settings = ImportSettings(unknown_columns=UnknownColumns.ADD).as_json()
    with path.open("rb") as file:
        submit_import(ContactImport(tenant_id=tenant_id, source="api", mode="full", settings=settings), file)


def run_imports(orders: Iterator[str]) -> Iterator[object]:
    """Run the queued imports for each order, in a child process. Yield the seconds and the peak memory in MiB."""
    for _ in orders:
        with role("api"):
            seconds = _time(run_queued_imports)
        status = Path("/proc/self/status").read_text(encoding="ascii")
        yield f"{seconds} {int(status.partition('VmHWM:')[2].split()[0]) / 1024}"


def _copy(bench: Bench, path: Path) -> float:
    """Return the seconds that COPY takes to fill a table with indexes on its number, ID and email address."""
    columns = ", ".join(f"{name} text" for name in HEADER)
    with bench.session() as admin, path.open("rb") as file:
        admin.execute("DROP SCHEMA IF EXISTS anchor CASCADE; CREATE SCHEMA anchor; SET search_path = anchor")
        admin.execute(f"CREATE TABLE people (id bigserial PRIMARY KEY, {columns}, UNIQUE (external_id))")
        admin.execute("CREATE INDEX ON people (lower(email))")
        began = time.monotonic()
        with admin.cursor().copy(f"COPY people ({', '.join(HEADER)}) FROM STDIN (FORMAT csv, HEADER)") as copy:
            while block := file.read(64 * 1024):
                copy.write(block)
        seconds = time.monotonic() - began
        admin.execute("DROP SCHEMA anchor CASCADE")
    return seconds


def _deliver_both_ways(bench: Bench, place: BenchDestination, partner: TestPartner, file: Path) -> tuple[float, float]:
    """Return the seconds of an export and of the script, which must deliver the same bytes."""
    formatted = file.with_name("script.csv")
    with deployment.run_workers(bench, 1), deployment.run_dispatcher(bench):
        script = _time(partial(deliver_with_script, file, formatted, partner))
        export = _time(lambda: wait_for(Status.COMPLETED, [place.create().id], 1, 600))
    with formatted.open("rb") as content:
        digest = hashlib.file_digest(content, "sha256").digest()
    formatted.unlink()
    assert ExportJob.objects.latest("created_at").expected_file_sha256 == digest
    return export, script


def _measure_pages(tenant: Tenant, count: int) -> Iterator[Figure]:
    ids = [f"C-{number:08}" for number in range(0, count, count // SAMPLED_CONTACTS)]
    searches, pages = [], []
    with override_settings(ALLOWED_HOSTS=["testserver"]):
        browser = one_of("Contact managers", tenant)
        assert browser.get("/admin/contacts/").status_code == 200

        def open_page(url: str, search: str = "") -> float:
            began = time.monotonic()
            response = browser.post(url, {"q": search}) if search else browser.get(url)
            assert response.status_code == 200
            return (time.monotonic() - began) * 1000

        for contact in Contact.objects.filter(tenant=tenant, external_id__in=ids):
            values = contact.values
            name = f"{values['given_name']} {values['family_name']}"
            texts = (str(contact), values["email"], name, name[:3], values["company"], "nobody")
            searches += [open_page("/admin/contacts/", text) for text in texts]
            pages.append(open_page(f"/admin/contacts/{contact.id}/"))
    yield Figure("contact search, p95", percentile(searches, 95), "ms", at_most=300)
    yield Figure("contact page, p95", percentile(pages, 95), "ms", at_most=300)
