"""Tests that work does not grow with history, or with stale statistics. `make bench PART=console` measures its time."""

import random
from collections.abc import Iterable
from datetime import timedelta
from io import BytesIO
from typing import Any

import pytest
from django.db import connection, transaction
from django.urls import reverse
from django.utils import timezone

from exports.admin.privacy.disclosures import MAX_SHOWN
from exports.choices import ListKind
from exports.files.contact_set import PART_SIZE, ContactSet
from exports.files.list_conditions import find_listed
from exports.imports.runner import import_file
from exports.models import Destination, ExportJob, FormerIdentifiers, PrivacyRequest, Tenant
from exports.operations.pruning import remove_expired
from exports.privacy.disclosures import find_disclosures, find_uncovered_disclosures
from exports.sql import execute
from tests.support.console.pages import signed_in
from tests.support.console.query_plans import CapturedQuery, capture_queries, count_rows_handled
from tests.support.factories import (
    ContactFactory,
    DestinationFactory,
    ExportBatchFactory,
    ListFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.factories.batches import BatchState
from tests.support.privacy import process_requests, suppress
from tests.support.roles import role, run_as
from tests.support.scale import SEED

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

FILES = 300
PEOPLE = 1_000
RECORD_FILES = """
WITH files AS (
    INSERT INTO authorized_files (attempt_id, job_id, rows, revision)
    SELECT attempt_id, id, 1, %(revision)s FROM export_jobs WHERE id = ANY (%(ids)s) RETURNING attempt_id)
INSERT INTO exported_contacts (attempt_id, part, members)
SELECT * FROM files, unnest(%(parts)s::int[], %(members)s::bytea[])
"""


def add_files(destination: Destination, numbers: Iterable[int], count: int = 1, revision: int = 1) -> None:
    batch = ExportBatchFactory.create(destination=destination, state=BatchState.PUBLISHED, count=count)
    ids = [job_id for job_id, _name in batch]
    contacts = ContactSet()
    contacts.add(b"".join(b"%016x" % number for number in numbers))
    parts = dict(contacts)
    with connection.cursor() as cursor:
        values: dict[str, Any] = {
            "ids": ids,
            "revision": revision,
            "parts": list(parts),
            "members": list(parts.values()),
        }
        cursor.execute(RECORD_FILES, values)
        cursor.execute(
            "UPDATE export_jobs SET status = 'Completed', lease_expires_at = NULL WHERE id = ANY (%s)", [ids]
        )


def count_rows_by_index(queries: list[CapturedQuery]) -> int:
    """Count as for large tables. These are so small that a full scan may be the planner's best choice."""
    execute(
        "ANALYZE destinations, export_jobs, export_attempt_events, exported_contacts, authorized_files", prepare=False
    )
    alias = queries[0].alias
    with transaction.atomic(using=alias):
        execute("SET LOCAL enable_seqscan = off", prepare=False, using=alias)
        return count_rows_handled(queries)


def test_no_role_compiles_queries() -> None:
    for alias in ("default", "api", "worker", "dispatcher", "acknowledger", "reconciliation", "auditor", "retention"):
        assert run_as(alias, execute, "SELECT setting, source FROM pg_settings WHERE name = 'jit'") == [("off", "user")]


def test_contact_page_loads_only_the_latest_exports_of_each_partner(tenant: Tenant) -> None:
    contact = ContactFactory.create(tenant=tenant)
    former, daily = DestinationFactory.create_batch(2, tenant=tenant, approved=True)
    add_files(former, [contact.id])
    add_files(former, [contact.id + 1], 2 * MAX_SHOWN)
    add_files(daily, [contact.id], FILES)
    web_client = signed_in(UserFactory.create(is_superuser=True))

    with capture_queries("api") as queries:
        page = web_client.get(reverse("admin:exports_contact_change", args=[contact.id]))

    newest = list(ExportJob.objects.order_by("-delivery_authorized_at"))
    assert [disclosure.export for disclosure, *_ in page.context["disclosures"]] == [*newest[:MAX_SHOWN], newest[-1]]
    assert "Older exports to these partners are not shown." in page.text
    assert count_rows_by_index([query for query in queries if "exported_contacts" in query.text]) < 6 * FILES


@pytest.mark.parametrize("files", [MAX_SHOWN, MAX_SHOWN + 1])
def test_privacy_search_says_when_it_omits_older_exports(approved_destination: Destination, files: int) -> None:
    contact = ContactFactory.create(tenant=approved_destination.tenant, email="pat@example.org")
    add_files(approved_destination, [contact.id], files)
    web_client = signed_in(UserFactory.create(is_superuser=True))

    page = web_client.post(reverse("admin:privacy_search"), {"email": "pat@example.org"})

    assert page.text.count(approved_destination.name) == MAX_SHOWN
    assert ("Older exports to these partners are not shown." in page.text) == (files > MAX_SHOWN)


def test_disclosures_are_found_without_reading_the_files_of_other_tenants(approved_destination: Destination) -> None:
    contact = ContactFactory.create(tenant=approved_destination.tenant)
    add_files(approved_destination, [contact.id])
    add_files(DestinationFactory.create(approved=True), [contact.id + 1], FILES)

    with capture_queries("worker") as queries:
        assert len(run_as("worker", find_disclosures, contact.tenant_id, [contact.id])) == 1

    assert count_rows_by_index(queries) < FILES


def test_later_pass_over_an_objection_loads_only_the_exports_without_a_notice(
    approved_destination: Destination,
) -> None:
    contact = ContactFactory.create(tenant=approved_destination.tenant)
    add_files(approved_destination, [contact.id], FILES)
    request = suppress(contact.tenant, external_id=contact.external_id)
    process_requests()
    add_files(approved_destination, [contact.id])
    reloaded = PrivacyRequest.objects.get()

    with capture_queries("worker") as queries:
        assert len(run_as("worker", find_uncovered_disclosures, request.tenant_id, [reloaded])[request.id]) == 1
    assert count_rows_by_index(queries) < 5 * FILES  # It still compares the IDs of the others.

    process_requests()
    assert sorted(len(notice.export_ids) for notice in request.notices.all()) == [1, FILES]


def test_retention_keeps_exactly_the_former_identifiers_that_a_file_contains() -> None:
    generator = random.Random(SEED)  # noqa: S311 - test data
    long_ago = timezone.now() - timedelta(days=3)
    rows, needed = [], set()
    for first in (0, 1):  # The tenants share the parts of the bitmaps, and use the same bits in each part.
        destination = DestinationFactory.create(approved=True)
        numbers = [part * PART_SIZE + bit for part in (1, 2) for bit in range(first - 10, 10, 2)]
        sent: set[int] = set()
        for revision in range(15):
            for _ in range(generator.randrange(3)):
                members = generator.sample(numbers, 5)
                add_files(destination, members, revision=revision)
                sent.update(members)
            for number in generator.sample(numbers, 6):
                row = FormerIdentifiers(
                    contact_id=number,
                    last_revision=revision,
                    tenant=destination.tenant,
                    originals=[],
                    normalized=[],
                    recorded_at=long_ago,
                )
                rows.append(row)
                if number in sent:
                    needed.add((number, revision))
                    sent.remove(number)
    FormerIdentifiers.objects.bulk_create(rows)

    run_as("retention", remove_expired)

    assert 0 < len(needed) < len(rows)
    assert set(FormerIdentifiers.objects.values_list("contact_id", "last_revision")) == needed


def import_people(tenant: Tenant, count: int) -> str:
    """Import contacts, and return their file."""
    lines = ["external_id,email,given_name,family_name,street,postal_code,country"]
    lines += [f"C{n},person{n}@example.org,Ann,Lee,Ring {n + 1},{10_000 + n},DE" for n in range(count)]
    content = "\n".join(lines)
    import_file(tenant.id, BytesIO(content.encode()), created_by="client:crm")
    return content


@pytest.mark.soak_except("id", "name_postal")
@pytest.mark.parametrize("kind", [ListKind.ID, ListKind.EMAIL, ListKind.POSTAL, ListKind.NAME_POSTAL])
def test_list_is_compared_in_linear_time_with_contacts_that_the_statistics_lack(tenant: Tenant, kind: ListKind) -> None:
    earlier = TenantFactory.create()
    ListFactory.create(tenant=earlier, kind=kind, content=import_people(earlier, 300))
    execute("ANALYZE contacts, list_entries, list_matches", prepare=False)
    content = import_people(tenant, PEOPLE)

    with role("api"), capture_queries("api") as queries:
        target = ListFactory.create(tenant=tenant, kind=kind, content=content)
        assert len(find_listed(tenant.id)[target.name]) == PEOPLE

    comparisons = [query for query in queries if "FROM contacts" in query.text or "list_matches" in query.text]
    assert PEOPLE < count_rows_handled(comparisons) < 30 * PEOPLE
