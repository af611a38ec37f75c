"""Races between storing, downloading, objections, erasures and expiry.

Each race stops one side inside its transaction, and returns whether a byte left although it was too late. A negative
control removes the guard, and shows that the same race then fails.
"""

from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import AbstractContextManager, ExitStack, closing, contextmanager, nullcontext
from io import BytesIO
from typing import Any
from unittest.mock import patch

import psycopg
import pytest
from django.contrib.auth.models import User
from django.db import connection, transaction

from exports.contacts.locks import lock_links
from exports.contacts.store import save_contacts
from exports.imports.runner import import_file
from exports.models import (
    Download,
    ExportJob,
    ImportMode,
    ImportTarget,
    Membership,
    PrivacyNotice,
    RequestKind,
    StoredFile,
    StoredFileChunk,
)
from exports.models.base import ClockTimestamp
from exports.states import FailureReason, Status
from exports.transports.stored import downloading, transport
from exports.transports.stored.storage import FileUnreadableError
from tests.support.audit import find_violations
from tests.support.database.patches import patch_function
from tests.support.downloads import CONTENT, SMALL_CHUNK_BYTES, PrintShop, expire, file_url
from tests.support.factories import ContactFieldFactory, HoldFactory
from tests.support.privacy import erase, process_requests, suppress
from tests.support.queries import reload
from tests.support.roles import role
from tests.support.waiting import WAIT_TIMEOUT_SECONDS, wait_until
from tests.support.worker import LocalWorker, paused_at

pytestmark = pytest.mark.django_db(transaction=True, databases="__all__")

Mutation = Callable[[], AbstractContextManager[Any]]

_GATE = """
CREATE FUNCTION gate() RETURNS trigger LANGUAGE plpgsql SET lock_timeout = 0
    AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NEW; END';
CREATE TRIGGER gate BEFORE INSERT ON downloads FOR EACH ROW EXECUTE FUNCTION gate();
SELECT pg_advisory_lock(1)
"""
both_kinds = pytest.mark.parametrize("kind", RequestKind)


@contextmanager
def stop_downloads_after_their_checks() -> Iterator[None]:
    with closing(psycopg.connect(**connection.get_connection_params(), autocommit=True)) as gate:
        gate.execute(_GATE)
        try:
            yield
        finally:
            gate.execute("SELECT pg_advisory_unlock(1)")
            gate.execute("DROP FUNCTION gate CASCADE")


def wait_until_blocked(work: Future[Any], sessions: int = 1) -> None:
    """Wait until `sessions` sessions wait for advisory locks, or the work has ended without waiting."""

    def is_blocked() -> bool:
        with connection.cursor() as cursor:
            cursor.execute("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")
            return bool(cursor.fetchone()[0] >= sessions)

    wait_until(lambda: work.done() or is_blocked())


@contextmanager
def without_checks(*starts: str) -> Iterator[None]:
    with ExitStack() as stack:
        for each in starts:
            function = "exports_check_download" if " u." in each.replace("(", " ") else "exports_check_file"
            stack.enter_context(patch_function(function, f"WHEN {each}", f"WHEN false AND {each}"))
        yield


def without_lock() -> AbstractContextManager[Any]:
    # An erasure deletes the file, so either lock would make it wait.
    unlocked = downloading._RECORD.replace("pg_advisory_xact_lock_shared", "abs").replace("FOR SHARE OF f", "")
    return patch.object(downloading, "_RECORD", unlocked)


def guarded_or(mutation: Mutation) -> pytest.MarkDecorator:
    cases = [
        pytest.param(nullcontext, False, id="guarded"),
        pytest.param(mutation, True, id="control"),
    ]
    return pytest.mark.parametrize(("mutation", "leaks"), cases)


@pytest.mark.soak_except("guarded-Objection", "control-Erasure")
@both_kinds
@guarded_or(without_lock)
def test_request_waits_for_a_download_that_has_passed_its_checks(
    local_worker: LocalWorker, kind: RequestKind, mutation: Mutation, *, leaks: bool
) -> None:
    shop = PrintShop.create()  # One chunk: an erasure cannot cut the file off.
    job = shop.store(local_worker)
    with mutation(), stop_downloads_after_their_checks():
        download = local_worker.call(lambda: shop.download(job), "api")
        wait_until_blocked(download)
        request = local_worker.call(lambda: suppress(job.tenant, kind, external_id="000001"), "api")
        wait_until_blocked(request, sessions=2)
        was_request_first = request.done()

    assert download.result(WAIT_TIMEOUT_SECONDS) == CONTENT
    request.result(WAIT_TIMEOUT_SECONDS)
    assert was_request_first == leaks
    process_requests()
    assert PrivacyNotice.objects.get().export_ids == [job.id]
    assert leaks or find_violations() == []


@contextmanager
def import_without_lock() -> Iterator[None]:
    with patch("exports.imports.targets.objections.lock_links"), patch("exports.privacy.scopes.lock_links"):
        yield


@guarded_or(import_without_lock)
def test_file_of_objections_waits_for_a_download_that_has_passed_its_checks(
    local_worker: LocalWorker, mutation: Mutation, *, leaks: bool
) -> None:
    shop = PrintShop.create()
    job = shop.store(local_worker)
    options: dict[str, Any] = {"created_by": "user:pia", "target": ImportTarget.OBJECTIONS, "mode": ImportMode.MERGE}
    with mutation(), stop_downloads_after_their_checks():
        download = local_worker.call(lambda: shop.download(job), "api")
        wait_until_blocked(download)
        file = local_worker.call(lambda: import_file(job.tenant_id, BytesIO(b"external_id\n000001"), **options), "api")
        wait_until_blocked(file, sessions=2)
        was_file_first = file.done()

    assert download.result(WAIT_TIMEOUT_SECONDS) == CONTENT
    assert file.result(WAIT_TIMEOUT_SECONDS).added == 1
    assert was_file_first == leaks


@pytest.mark.soak_except("guarded-Objection", "control-Erasure")
@both_kinds
@guarded_or(lambda: without_checks("f.deleted_at", "public.exports_is_objected_to"))
def test_download_waits_for_a_request_that_is_being_recorded(
    local_worker: LocalWorker, kind: RequestKind, mutation: Mutation, *, leaks: bool
) -> None:
    shop = PrintShop.create()
    job = shop.store(local_worker)
    with mutation():
        with transaction.atomic(using="api"):
            suppress(job.tenant, kind, external_id="000001")
            download = local_worker.call(lambda: shop.download(job), "api")
            wait_until_blocked(download)
            assert not download.done()
        received = download.result(WAIT_TIMEOUT_SECONDS)

    process_requests()
    assert (received, Download.objects.count()) == ((CONTENT, 1) if leaks else (None, 0))
    assert PrivacyNotice.objects.exists() == leaks
    assert any("suppressed_contact_downloaded" in str(each) for each in find_violations()) == leaks


def test_download_waits_for_an_opt_out_that_is_being_committed(local_worker: LocalWorker) -> None:
    shop = PrintShop.create(purposes=["marketing_post"])
    ContactFieldFactory.create(tenant=shop.destination.tenant, key="do_not_mail", type="boolean", opt_out_value="true")
    job = shop.store(local_worker)
    with transaction.atomic():
        save_contacts(job.tenant_id, {"000001": {"do_not_mail": "yes"}})
        download = local_worker.call(lambda: shop.download(job), "api")
        wait_until_blocked(download)

    assert download.result(WAIT_TIMEOUT_SECONDS) is None
    assert not Download.objects.exists()


CHANGES: dict[str, tuple[Callable[[ExportJob], object], Mutation]] = {
    "expiry": (
        lambda _: StoredFile.objects.update(expires_at=ClockTimestamp()),
        lambda: patch_function("exports_check_file", "clock_timestamp()", "statement_timestamp()"),
    ),
    "lost role": (lambda _: User.groups.through.objects.all().delete(), lambda: without_checks("NOT u.is_superuser")),
    "lost tenant": (lambda _: Membership.objects.all().delete(), lambda: without_checks("NOT u.is_superuser")),
    "deactivation": (lambda _: User.objects.update(is_active=False), lambda: without_checks("NOT (u.is_active")),
    "pause": (lambda job: HoldFactory.create(destination=job.destination), lambda: without_checks("EXISTS")),
}


@pytest.mark.soak_except("guarded-expiry", "guarded-deactivation", "control-lost role", "control-pause")
@pytest.mark.parametrize("name", CHANGES)
@pytest.mark.parametrize("leaks", [False, True], ids=["guarded", "control"])
def test_download_sees_what_happened_while_it_waited(
    shop: PrintShop, local_worker: LocalWorker, name: str, *, leaks: bool
) -> None:
    job = shop.store(local_worker)
    change, mutation = CHANGES[name]
    with mutation() if leaks else nullcontext():
        with transaction.atomic():
            lock_links(job.tenant_id)  # as an import does before it commits
            download = local_worker.call(lambda: shop.download(job), "api")
            wait_until_blocked(download)
            change(job)
        received = download.result(WAIT_TIMEOUT_SECONDS)

    assert (received, Download.objects.count()) == ((CONTENT, 1) if leaks else (None, 0))


@pytest.mark.usefixtures("check_invariants")
@pytest.mark.parametrize("cause", ["erasure", "expiry"])
def test_deletion_cuts_off_a_download_that_still_counts(shop: PrintShop, local_worker: LocalWorker, cause: str) -> None:
    job = shop.store(local_worker)
    chunks = shop.client.post(file_url(job)).streaming_content
    assert next(chunks) == CONTENT[:SMALL_CHUNK_BYTES]

    if cause == "erasure":
        erase(job.tenant, external_id="000002")
    else:
        expire(job)
        suppress(job.tenant, external_id="000002")
    process_requests()

    with role("api"), pytest.raises(FileUnreadableError):
        next(chunks)
    assert PrivacyNotice.objects.get().export_ids == [job.id]


@guarded_or(lambda: patch.object(transport, "share_links", lambda _: None))
def test_erasure_waits_for_a_file_that_is_being_stored(
    shop: PrintShop, local_worker: LocalWorker, mutation: Mutation, *, leaks: bool
) -> None:
    job = shop.start()
    with mutation(), paused_at("store.before_commit") as pause:
        attempt = local_worker.start(job)
        pause.wait()
        erasure = local_worker.call(lambda: erase(job.tenant, external_id="000001"), "api")
        wait_until_blocked(erasure)
    attempt.result(WAIT_TIMEOUT_SECONDS)
    erasure.result(WAIT_TIMEOUT_SECONDS)

    assert reload(job).status == Status.COMPLETED
    assert StoredFileChunk.objects.exists() == leaks
    assert any("stored_file_kept" in str(each) for each in find_violations()) == leaks


@pytest.mark.soak_except("guarded-Objection", "control-Erasure")
@both_kinds
@guarded_or(lambda: patch_function("exports_is_objected_to", "f.attempt_id = attempt", "false"))
def test_request_after_authorization_keeps_the_file_from_being_stored(
    shop: PrintShop, local_worker: LocalWorker, kind: RequestKind, mutation: Mutation, *, leaks: bool
) -> None:
    job = shop.start()
    with mutation():
        with paused_at("authorize.after") as pause:
            attempt = local_worker.start(job)
            pause.wait()
            suppress(job.tenant, kind, external_id="000001")
        attempt.result(WAIT_TIMEOUT_SECONDS)

    process_requests()
    assert StoredFile.objects.exists() == leaks
    assert reload(job).failure_reason == (None if leaks else FailureReason.NOT_DELIVERED)
    assert not PrivacyNotice.objects.exists()
