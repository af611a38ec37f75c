"""Benchmarks "not sent recently" and limits, by the CPU time of a build, and by the wait for their preview."""

import time
from collections.abc import Iterator
from statistics import median
from typing import Any
from uuid import UUID, uuid4

from django.test import override_settings

from exports.contacts.conditions import HOUSEHOLD, OneRowPer
from exports.files.builder import build
from exports.files.campaign_terms import NotSentRecently, RowLimit
from exports.files.contact_set import ContactSet
from exports.files.narrowing import load_query
from exports.files.selections import build_selection
from exports.models import Contact, Tenant
from exports.support.stop_signal import StopSignal
from exports.worker.contact_bitmap import record_piece, split_bitmap
from tests.bench.bench import Bench
from tests.bench.contacts import load_contacts
from tests.bench.crm_file import HEADER
from tests.bench.parts.layouts import LARGE_SHARE, get_cpu_seconds
from tests.bench.results import Figure, compare
from tests.support.console.pages import EVERYONE, EXPORTS, fields_of, sign_in_with_all_roles
from tests.support.contracts import make_contract
from tests.support.factories import DestinationFactory, ExportFactory

EARLIER_FILES = 10
SENT_SHARE = 100
"""Each earlier file has one contact in this many. A larger share would make the next file smaller, and so cheaper."""
MAX_RATIO = 1.5


def run(bench: Bench) -> Iterator[Figure]:
    count = bench.sizes.contacts // LARGE_SHARE
    tenant = load_contacts(bench, count)
    recently = {"not_sent_recently": NotSentRecently(partners=(_add_earlier_files(tenant),), days=30)}
    households = {"one_row_per": OneRowPer(field=HOUSEHOLD)}
    in_order = {"order": ["postal_code"]}
    cases = [
        ("not sent recently", recently, "the plain file's", {}, MAX_RATIO),
        ("the same for households", recently | households, "the merged file's", households, MAX_RATIO),
        ("a tenth, by date", _limit(count // 10, "birthday"), "a sorted file's", in_order, 1),
        ("half, at random", _limit(count // 2), "a sorted file's", in_order, 1),
    ]
    with bench.start_child() as worker:

        def measure(selection: dict[str, Any], terms: dict[str, Any]) -> float:
            return worker.submit(get_cpu_seconds, _build, tenant.id, selection, terms).result()

        measure({}, {})  # warms up the caches
        for name, selection, unit, terms, limit in cases:
            costs = [(measure(selection, {}), measure({}, terms)) for _ in range(bench.rounds)]
            yield compare(name, f"times {unit} CPU time", costs, at_most=limit)
    yield from _measure_previews(bench)


def _measure_previews(bench: Bench) -> Iterator[Figure]:
    """Time "New export" for all contacts, where each statement must end within the preview's timeout."""
    tenant = load_contacts(bench, bench.sizes.contacts)
    partner_id = _add_earlier_files(tenant)
    recently = {"sent_to": partner_id, "sent_days": 30}
    best = {"max_rows": 5_000, "limit_by": "-birthday"}
    households = {"merge_by": "postal-household"}
    cases = {
        "everyone": {},
        "not sent recently": recently,
        "the best 5,000": best,
        "households": households,
        "all three": recently | best | households,
    }
    with override_settings(ALLOWED_HOSTS=["testserver"]):
        user = sign_in_with_all_roles(tenant)
        url = f"{EXPORTS}start/?destination={partner_id}"
        for name, terms in cases.items():
            values = fields_of(user.get(url)) | EVERYONE | terms
            seconds = []
            for _ in range(bench.rounds):
                start = time.monotonic()
                page = user.post(url, values)
                seconds.append(time.monotonic() - start)
            assert page.status_code == 200, page.status_code
            detail = "too slow to be shown" if "There is no preview" in page.text else ""
            yield Figure(f"preview: {name}", median(seconds), "s", detail=detail)


def _limit(rows: int, prefer: str = "") -> dict[str, Any]:
    return {"limit": RowLimit(rows=rows, prefer=prefer)}


def _add_earlier_files(tenant: Tenant) -> UUID:
    """Return the ID of a new partner with `EARLIER_FILES` completed exports."""
    partner = DestinationFactory.create(tenant=tenant, approved=True)
    numbers = list(Contact.objects.filter(tenant=tenant).order_by("id").values_list("id", flat=True))
    for index in range(EARLIER_FILES):
        contacts = ContactSet()
        contacts.add(b"".join(b"%016x" % number for number in numbers[index::SENT_SHARE]))
        job = ExportFactory.create(destination=partner, completed=True)
        for piece in split_bitmap(contacts):
            record_piece(job.attempt_id, piece)
    return partner.id


def _build(tenant_id: UUID, rules: dict[str, Any], terms: dict[str, Any]) -> None:
    contract = make_contract(**{"columns": HEADER} | terms)
    query = None
    if rules:
        query = load_query(tenant_id, contract, build_selection(tenant_id, uuid4(), (), None, **rules).selection)
    build(uuid4(), uuid4(), tenant_id, contract, StopSignal(), query=query).delete()
