"""Tests that every statement of a build stays linear while the statistics do not know the organization.

A new organization adds too little to a large table for autovacuum to analyze it again.
"""

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import timedelta
from itertools import product
from random import Random
from string import ascii_lowercase
from typing import Any
from uuid import uuid4

import pytest
from django.utils import timezone

from exports.choices import Operator, OptOutValue
from exports.contacts.conditions import HOUSEHOLD, Condition, OneRowPer
from exports.contacts.fields import get_fields, mark_opt_out
from exports.contacts.store import save_contacts
from exports.files import builder
from exports.files.campaign_terms import RowLimit
from exports.files.new_opt_outs import has_new_opt_outs
from exports.files.recent_files import find_sent_contacts
from exports.files.sent_contacts import FileSearch
from exports.files.source import ContactQuery
from exports.models import Client, DeltaFile, ExportJob
from exports.purposes import ALL_PURPOSES
from exports.sql import execute
from exports.support.stop_signal import StopSignal
from tests.support.campaigns import Charity
from tests.support.contacts import import_text
from tests.support.contracts import make_contract
from tests.support.database.capture import capture_statements
from tests.support.deltas import DELTA_TERMS
from tests.support.factories import ExportFactory, ListFactory
from tests.support.queries import reload
from tests.support.roles import role, run_as

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

CONTACTS = 600
MAX_WORK = 60 * CONTACTS
"""Rows or buffers. Reading the objections, a list or the baseline once for each contact takes far more."""
LISTS = {
    "id": ["id"],
    "email": ["email"],
    "phone": ["phone"],
    "postal": ["street", "postal_code"],
    "name_postal": ["name", "street", "postal_code"],
}


def describe_person(number: int) -> dict[str, str]:
    return {
        "id": f"m{number}",
        "name": "Ann " + "".join(Random(number).choices(ascii_lowercase, k=9)),  # noqa: S311 - test data
        "street": f"{number + 1} Mill Road",
        "postal_code": f"{10_000 + number}",
        "country": "DE",
        "email": f"m{number}@example.org" if number % 7 else "none",
        "phone": f"+44113496{number:04}",
        "notes": f"0113 496 {number + 1:04}",
        "family_no": f"F{number // 2}",
        "total": str(number),
        "do_not_mail": "yes" if number % 2 else "no",
    }


def write_people(*header: str, step: int = 1) -> str:
    people = [describe_person(number) for number in range(0, CONTACTS, step)]
    header = header or tuple(people[0])
    return "\n".join(map(",".join, [header, *([person[key] for key in header] for person in people)]))


def fill(charity: Charity) -> ExportJob:
    """Give the organization objections and lists, and its partners a full file and a baseline."""
    charity.export()
    insurer = charity.add_partner("Insurer", **DELTA_TERMS | {"columns": ["external_id", "total"]})
    for total in ("1", "2"):
        save_contacts(charity.tenant.id, {f"m{number}": {"total": total} for number in range(CONTACTS)})
        assert len(charity.receive(charity.export(destination_id=str(insurer.id)))) == CONTACTS
    import_text(charity.tenant, write_people("id", step=3), "--confirm", command="import_objections")
    for kind, header in LISTS.items():
        content = write_people(*header, step=4).replace("none", "other@example.org")
        ListFactory.create(tenant=charity.tenant, name=kind, kind=kind, content=content)
    return ExportFactory.create(destination=insurer, running=True)


def count_rows(plan: dict[str, Any]) -> float:
    rows = plan["Actual Rows"] + sum(count for key, count in plan.items() if key.startswith("Rows Removed"))
    return float(rows * plan["Actual Loops"] + sum(map(count_rows, plan.get("Plans", []))))


def explain(statements: str) -> Iterator[float]:
    """Run a build's statements, and yield the work of each query. Only its buffers show that of its functions."""
    for statement in re.split(r";\s*", statements.strip()):
        query = re.sub(r"\ACOPY \((.*)\) TO STDOUT .*", r"\1", statement, flags=re.DOTALL)
        if not query.startswith(("SELECT", "WITH")):
            execute(query, prepare=False)
            continue
        (([explained],),) = execute(f"EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) {query}", prepare=False)
        plan = explained["Plan"]
        yield max(count_rows(plan), plan["Shared Hit Blocks"] + plan["Shared Read Blocks"])


def list_selections(charity: Charity) -> Iterator[tuple[str, dict[str, Any]]]:
    search = FileSearch(charity.tenant.id, [charity.destination.id], timezone.now() - timedelta(days=1), "")
    sent = find_sent_contacts(search)
    yield "all", {}
    yield "IDs", {"numbers": list(charity.tenant.contacts.values_list("id", flat=True))}
    yield "limit", {"limit": RowLimit(rows=CONTACTS // 2, prefer="total")}
    yield "not sent", {"sent": sent}
    for key in (HOUSEHOLD, "family_no"):
        yield key, {"one_row_per": OneRowPer(field=key)}
        yield f"{key}, not sent", {"one_row_per": OneRowPer(field=key), "sent": sent}
    for kind, operator in product(LISTS, (Operator.ON_LIST, Operator.NOT_ON_LIST)):
        yield f"{operator} {kind}", {"conditions": [Condition(field=f":{kind}", operator=operator, values=(kind,))]}


@pytest.fixture
def charity(partner, local_worker):
    """Return an organization that is newer than the statistics."""
    fill(Charity(partner, local_worker, write_people()))
    Client.objects.update(name="old")
    execute("ANALYZE", prepare=False)
    return Charity(partner, local_worker, write_people())


def test_build_is_linear(charity, monkeypatch):
    job = fill(charity)
    columns = ["external_id", "email", {"field": "street", "max_length": 5}]
    files = {"full": {}, "sorted": {"order": ["street"]}, "delta": DELTA_TERMS}
    work, found = [], {}
    monkeypatch.setattr(
        builder._CopyReader, "pass_on", lambda _copy, _server, text, _writer: work.extend(explain(text)) or ()
    )

    for (file, terms), (name, selection) in product(files.items(), list_selections(charity)):
        contract = make_contract(**terms | {"columns": columns})
        query = replace(ContactQuery.load(charity.tenant.id, contract), **selection)
        run_as(
            "worker", builder.build, job.id, job.attempt_id, job.tenant_id, contract, StopSignal(), query=query
        ).delete()
        found[file, name] = max(work)
        work.clear()
        # A later build then compares with the same baseline, and can register its own file.
        DeltaFile.objects.filter(job_id=job.id).update(attempt_id=uuid4())

    assert {case: amount for case, amount in found.items() if amount > MAX_WORK} == {}


def test_search_for_new_opt_outs_is_linear(charity):
    mark_opt_out(get_fields(charity.tenant.id)["do_not_mail"], OptOutValue.YES, ALL_PURPOSES)
    partner = charity.add_partner("Centre", purposes=["marketing_post"], columns=["external_id", "do_not_mail"])
    job = reload(charity.export(destination_id=str(partner.id)))
    assert len(charity.receive(job)) == CONTACTS
    save_contacts(charity.tenant.id, {f"m{number}": {"total": "-1"} for number in range(CONTACTS)})

    with role("api"):
        with capture_statements("default") as statements:
            assert not has_new_opt_outs(job)
        assert max(work for text in statements if "contact_changes" in text for work in explain(text)) < MAX_WORK
