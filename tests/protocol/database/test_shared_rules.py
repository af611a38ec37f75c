"""Compares what SQL and Python must both know.

Other tests compare the transitions and event kinds (test_transitions.py), the routine evidence (test_attention.py),
the jobs that triggers wake (test_jobs.py), and each statement with its model (the tests of interleavings).
"""

import re
from datetime import date, timedelta
from itertools import combinations, product
from typing import Any, get_args
from uuid import uuid4

import pytest
from django.utils import timezone

from exports.choices import AUTOMATIC_HOLDS, FieldRole, FieldType, LinkState, TransportKind
from exports.contacts.matching.records import MIN_SHARING_NAMES
from exports.delivery.evidence import Evidence, NotPublishedReason
from exports.feed_kinds import FeedKind
from exports.files.contact_set import PART_SIZE, ContactSet
from exports.files.counts import BuildCounts
from exports.models import PrivacyLink, PrivacyRequest, RequestKind, Tenant
from exports.privacy import processing
from exports.privacy.processing import COMMIT_MARGIN
from exports.sql import execute
from exports.states import TERMINAL, Status
from exports.support.program import BASE_DIR
from tests.support.database.guards import Sandbox
from tests.support.factories import ContactFactory, DestinationFactory, PrivacyNoticeFactory

SOURCES = {
    file: file.read_text(encoding="utf-8")
    for package in ("exports", "reconciliation")
    for file in (BASE_DIR / package).rglob("*.*")
    if file.suffix in {".py", ".sql"} and "migrations" not in file.parts
}
SQL_FILES = {file.stem: text for file, text in SOURCES.items() if file.suffix == ".sql"}

ONLY_IN_SQL = {"Applied", "Building", "InDoubt", "Obsolete", "ExportReady"}


def find(pattern: str, *names: str) -> set[str]:
    """Return the quoted words in the pattern's matches, in the named SQL files or else in all source code."""
    texts = [SQL_FILES[name] for name in names] or SOURCES.values()
    found = {word for text in texts for match in re.findall(pattern, text) for word in re.findall(r"[\w.]+", match)}
    assert found, f"{pattern} matches nothing."
    return found


def test_sql_files_use_only_the_codes_that_python_defines() -> None:
    codes = find(r'\n    [A-Z_]+ = "(\w+)"')  # the values of enums

    assert find(r"'((?:[A-Z][a-z]+)+)'", *SQL_FILES) - codes - ONLY_IN_SQL == set()
    assert find(r"'((?:export|contract)\.[A-Z]\w+)'") <= set(FeedKind)
    assert find(r"f\.type IN \((.*?)\)", "exports_identifying_fields") <= set(FieldType)
    assert find(r" role IN \(([^)]*)\)", "exports_identifying_fields") <= set(FieldRole)


def test_sql_reads_only_the_json_that_python_writes() -> None:
    kinds = {record.model_fields["kind"].default for record in get_args(Evidence)}

    assert find(r"""(?:->> 'kind' (?:=|<>) '|"kind": ")(\w+)""", *SQL_FILES) <= kinds
    assert find(r"->> 'reason' = '(\w+)'") <= set(NotPublishedReason)
    assert find(r"counts(?:\)s::jsonb)? ->>? '(\w+)'") <= BuildCounts.model_fields.keys()
    assert [file.name for file, text in SOURCES.items() if re.search(r"\b(terms|changes) (->|@>|#>)", text)] == []


def test_feed_has_an_event_for_every_status_that_the_trigger_reports() -> None:
    silent = find(r"NEW\.status NOT IN \((.*?)\)", "feed_events_write")

    assert set(Status) - silent == TERMINAL
    outcomes = {f"export.{status}" for status in TERMINAL}
    assert outcomes <= set(FeedKind)
    assert set(re.findall(r"'(export\.\w+)'", SQL_FILES["feed_outcome_mismatch"])) == outcomes


def test_constants_agree() -> None:
    assert find(r"cause IN \((.*?)\)", "open_hold") == AUTOMATIC_HOLDS
    assert find(r"count\(DISTINCT holder\) < (\d+)", "contacts_follow_person") == {str(MIN_SHARING_NAMES)}
    margins = find(r"interval '(\d+) minute'", "export_jobs_reopen_requests", "suppressed_contact_sent")
    assert {timedelta(minutes=int(each)) for each in margins} == {COMMIT_MARGIN}


def test_sql_finds_and_clears_the_bits_that_python_sets(sandbox: Sandbox) -> None:
    def encode(*numbers: int) -> dict[int, bytes]:
        contacts = ContactSet()
        contacts.add("".join(f"{number:016x}" for number in numbers).encode())
        return dict(contacts)

    members = {1, PART_SIZE - 1, PART_SIZE, 5 * PART_SIZE + 9, 5 * PART_SIZE + 700}
    parts = encode(*members)
    for number in {each + step for each in members for step in (-1, 0, 1, 8, PART_SIZE)}:
        tenant_id = uuid4()
        sandbox.connection.execute(
            "INSERT INTO contact_changes (tenant_id, last_revision, is_deletion, contact_ids) VALUES (%s, 1, true, %s)",
            [tenant_id, [number]],
        )
        query = "SELECT exports_contains_changed(%s, 1, %s::int[], %s, true)"
        assert sandbox.value(query, tenant_id, list(parts), b"".join(parts.values())) is (number in members)
    cleared = sandbox.value("SELECT exports_clear_bits(%s, %s::bigint[])", parts[5], [5 * PART_SIZE + 9])
    assert cleared == encode(5 * PART_SIZE + 700)[5]


@pytest.mark.django_db
def test_sql_knows_each_transports_traits() -> None:
    for kind in TransportKind:
        for trait in ("stores_files", "needs_user", "is_collected"):
            assert execute("SELECT exports_has_trait(%(kind)s, %(trait)s)", {"kind": kind, "trait": trait}) == [
                (getattr(kind.traits, trait),)
            ]


@pytest.mark.django_db
def test_request_is_recorded_as_finished_exactly_when_it_cannot_be_overdue(tenant: Tenant) -> None:
    now = timezone.now()
    partner = DestinationFactory.create(tenant=tenant)
    contacts = ContactFactory.create_batch(2, tenant=tenant)
    steps: list[dict[str, Any]] = [{}, {"planned_at": now}, {"planned_at": now, "erased_at": now}]
    link_states = [states for size in range(3) for states in combinations(LinkState, size)]
    for kind, step, states, notices in product(RequestKind, steps, link_states, ([], [None], [now])):
        if kind == RequestKind.OBJECTION and "erased_at" in step:
            continue
        request = PrivacyRequest.objects.create(tenant=tenant, kind=kind, received_on=date(2020, 1, 1), **step)
        for contact, state in zip(contacts, states, strict=False):
            PrivacyLink.objects.create(request=request, contact=contact, state=state, first_revision=0)
        for closed_at in notices:
            PrivacyNoticeFactory.create(request=request, destination=partner, closed_at=closed_at)

    processing._record_finished()

    requests = PrivacyRequest.objects.prefetch_related("links", "notices")
    assert {(each.is_overdue, each.finished_at is None) for each in requests} == {(True, True), (False, False)}
