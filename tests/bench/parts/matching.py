"""Measures who is left out, and who is erased, when people give only their name and address in their own spelling.

The same letters are loaded as a list, imported as a file of objections, and recorded as erasures. Nobody decides any
match. Who was left out is read from the file that a partner would get.
"""

import csv
import io
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Any
from uuid import uuid4

from exports.choices import ListKind
from exports.errors import ExportError
from exports.files.builder import build
from exports.imports.reading.import_settings import ImportSettings, UnknownColumns
from exports.imports.runner import import_file
from exports.models import Contact, ImportStatus, ImportTarget, PrivacyRequest, RequestKind, Tenant
from exports.privacy.requests import record_request
from exports.privacy.subjects import Subject
from exports.support.stop_signal import StopSignal
from tests.bench.bench import Bench
from tests.bench.populations import Rows, load_febrl, simulate_town
from tests.bench.results import Figure
from tests.support.contracts import make_contract
from tests.support.factories import ListFactory, TenantFactory
from tests.support.lists import not_on
from tests.support.oracle.spelling import NAME_KEYS
from tests.support.roles import run_as

FOLDS = 5
"""Everyone in FEBRL has a letter. A fifth of them write in each run, so that the others can be hit by mistake."""
MIN_FEBRL_PERCENT = 80
MAX_FEBRL_STRANGERS = 10
TOWN_RESIDENTS = 100_000
TOWN_LETTERS = 1_000
MAX_TOWN_OTHERS = 200


def run(bench: Bench) -> Iterator[Figure]:
    contacts, letters = load_febrl(bench.directory)
    counts: Counter[str] = Counter()
    for fold in range(FOLDS):
        counts += _try_letters(contacts, {key: row for key, row in letters.items() if int(key) % FOLDS == fold})
    yield from _report("FEBRL 4", counts, min_percent=MIN_FEBRL_PERCENT, max_others=MAX_FEBRL_STRANGERS)
    counts = _try_letters(*simulate_town(TOWN_RESIDENTS, TOWN_LETTERS))
    yield from _report("town", counts, min_percent=None, max_others=MAX_TOWN_OTHERS)


def _report(title: str, counts: Counter[str], *, min_percent: int | None, max_others: int) -> Iterator[Figure]:
    for way in ("objections", "list"):
        detail = f"{counts[way]:,} of {counts['letters']:,}"
        share = 100 * counts[way] / counts["letters"]
        yield Figure(f"{title}, {way}: left out", share, "%", at_least=min_percent, detail=detail)
        yield Figure(f"{title}, {way}: others left out", counts[f"{way}, others"], "", at_most=max_others)
    detail = f"{counts['erasures']:,} of the writers were erased without a decision"
    yield Figure(f"{title}, erasures: others erased", counts["erasures, others"], "", at_most=0, detail=detail)


def _try_letters(contacts: Rows, letters: Rows) -> Counter[str]:
    """Count the writers and the others whom each way of recording the letters affects, in a new tenant."""
    tenant = TenantFactory.create(slug=f"matching-{uuid4().hex}")
    rows = [{"external_id": key, **row} for key, row in contacts.items()]
    _import(tenant, rows, settings=ImportSettings(unknown_columns=UnknownColumns.ADD))
    register = ListFactory.create(tenant=tenant, kind=ListKind.NAME_POSTAL)

    _import(tenant, list(letters.values()), target=ImportTarget.LIST, target_list=register)
    remaining = {"list": _export(tenant, [not_on(register.name, register.kind)])}
    _import(tenant, list(letters.values()), target=ImportTarget.OBJECTIONS)
    remaining["objections"] = _export(tenant, [])
    for letter in letters.values():
        _request_erasure(tenant, letter)
    remaining["erasures"] = set(map(str, Contact.objects.filter(tenant=tenant).values_list("external_id", flat=True)))

    counts = Counter(letters=len(letters))
    for way, ids in remaining.items():
        counts[way] = len(letters.keys() - ids)
        counts[f"{way}, others"] = len(contacts.keys() - letters.keys() - ids)
    return counts


def _import(tenant: Tenant, rows: list[dict[str, str]], **options: Any) -> None:
    text = io.StringIO()
    writer = csv.DictWriter(text, list(rows[0]))
    writer.writeheader()
    writer.writerows(rows)
    file = io.BytesIO(text.getvalue().encode())
    record = run_as("api", import_file, tenant.id, file, created_by="bench", is_confirmed=True, **options)
    assert record.status == ImportStatus.COMPLETED, record.detail


def _export(tenant: Tenant, filters: list[Any]) -> set[str]:
    contract = make_contract(columns=["external_id"], header=False, filters=filters)
    file = run_as("worker", build, uuid4(), uuid4(), tenant.id, contract, StopSignal())
    ids = set(file.path.read_text().split())
    file.delete()
    return ids


def _request_erasure(tenant: Tenant, letter: dict[str, str]) -> None:
    """Record an erasure as the REST API does. It is refused if the letter is incomplete or needs a decision."""
    name = " ".join(filter(None, map(letter.get, NAME_KEYS)))
    line = " ".join(filter(None, map(letter.get, ("house_number", "street"))))
    street = ", ".join(filter(None, (*line.splitlines(), letter["address_line_2"])))
    request = PrivacyRequest(tenant=tenant, kind=RequestKind.ERASURE, created_by="bench")
    with suppress(ExportError):
        run_as("api", record_request, request, Subject(name=name, street=street, postal_code=letter["postal_code"]))
