"""Long imports leave room for short ones, and a queued import says what it waits for."""

import gzip
import io
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

import pytest
from django.db import connections

from exports import metrics
from exports.conf import IMPORT_THREADS
from exports.contacts.store import changing_contacts
from exports.imports import background
from exports.imports.state.lifecycle import submit_import
from exports.models import ContactImport, Tenant
from tests.support.console.pages import sign_in_as, text_of
from tests.support.contacts import queue, read_values
from tests.support.factories import TenantFactory
from tests.support.roles import role
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=["default", "api"])


def work() -> None:
    with role("api"):
        background.run_queued_imports()
    connections.close_all()


@contextmanager
def blocking(tenants: list[Tenant]) -> Iterator[None]:
    """Make the tenants' imports take until the block ends, by locking their contacts from another session."""
    is_locked, is_over = threading.Event(), threading.Event()

    def lock() -> None:
        with ExitStack() as locks:
            for tenant in tenants:
                locks.enter_context(changing_contacts(tenant.id))
            is_locked.set()
            is_over.wait(60)
        connections.close_all()

    with ThreadPoolExecutor(1) as pool:
        pool.submit(lock)
        assert is_locked.wait(30)
        try:
            yield
        finally:
            is_over.set()


def read_page(record: ContactImport) -> str:
    return text_of(sign_in_as("Contact managers", record.tenant).get(f"/admin/imports/{record.id}/"))


def count_waits() -> float:
    return metrics.REGISTRY.get_sample_value("exports_import_wait_seconds_count") or 0


def test_short_import_is_not_stuck_behind_long_ones(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(background, "MAX_SHORT_SECONDS", 1.5)
    *slow, small = TenantFactory.create_batch(4, contacts=1)
    imports = ContactImport.objects.all()
    waits = count_waits()
    first, *_ = [queue(tenant, "id\n1\n") for tenant in slow]
    assert "No import worker has picked it up yet." in read_page(first)
    follower = queue(slow[0], "id\n2\n")

    with ThreadPoolExecutor(IMPORT_THREADS) as pool, blocking(slow):
        for _ in range(IMPORT_THREADS):
            pool.submit(work)
        wait_until(lambda: imports.filter(is_long=True).exists())
        monkeypatch.setattr(background, "MAX_SHORT_SECONDS", 60)  # The short one must not give way on a busy machine.
        short = queue(small, "id\n1\n")
        pool.submit(work)
        wait_until(lambda: imports.get(id=short.id).status == "Completed")

        assert imports.filter(status="Running").count() == 2
        assert "It starts when a long import of another organization ends." in read_page(imports.get(is_long=True))
        assert "An earlier import must finish first." in read_page(follower)

    assert set(imports.values_list("status", "interruptions")) == {("Completed", 0)}
    assert all("1" in read_values(tenant, "email") for tenant in (*slow, small))
    assert count_waits() == waits + 6  # the long import was queued twice
    assert "Time in the queue" in read_page(short)


def test_import_that_starts_while_its_page_is_read_does_not_wait_for_itself(tenant: Tenant) -> None:
    record = queue(tenant, "id\n1\n")
    assert background._claim_next_import(may_be_long=True) == record

    assert "earlier import" not in background.describe_wait(record)


def test_import_gives_way_while_its_file_is_unpacked(tenant: Tenant, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(background, "MAX_SHORT_SECONDS", 0)
    monkeypatch.setattr(background, "_long_slots", threading.BoundedSemaphore(0))
    record = ContactImport(tenant=tenant, source="api")
    submit_import(record, io.BytesIO(gzip.compress(b"\n")))  # it would fail before its first row

    with role("api"):
        background.run_queued_imports()

    record.refresh_from_db()
    assert (record.status, record.is_long) == ("Queued", True)
