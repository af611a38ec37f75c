"""The database of every release since 1.3.0 can be upgraded to this version, and its migrations never change."""

import os
import re
import shutil
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import replace
from functools import cache
from pathlib import Path
from threading import Event
from typing import Any

import psycopg
import pytest
from django.contrib.auth.models import User
from django.core import mail
from django.db import connection
from django.test import override_settings
from django.urls import reverse
from django.utils import timezone

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports import __version__
from exports.access import GROUPS
from exports.contracts.columns import derive_columns
from exports.contracts.drafts import Draft, find_problems
from exports.contracts.versions import load_versions, read_contract
from exports.database.schema import find_mismatch
from exports.delivery.evidence import Unreadable, decode
from exports.feed_kinds import PROBLEM_KINDS, FeedKind
from exports.import_settings import ImportSettings
from exports.models import (
    Client,
    Contact,
    ContactImport,
    ContactStore,
    ContractDraft,
    DestinationContract,
    ExportAttemptEvent,
    ExportJob,
    Hold,
    Link,
    Subscription,
    Tenant,
)
from exports.notifications.feed import number_events
from exports.notifications.subscribe import update_defaults
from exports.privacy.subjects import Subject, search_person
from exports.states import EventKind, Status
from tests.support.audit import find_violations
from tests.support.background import run_job
from tests.support.console.pages import list_export_ids, sign_in_with_all_roles, signed_in, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import import_text
from tests.support.database.scratch import manage
from tests.support.downloads import file_url, read_body
from tests.support.factories import (
    ApiTestClientFactory,
    ClientTokenFactory,
    SubscriptionFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.installation import run_python
from tests.support.recovery import recover
from tests.support.releases import dumps
from tests.support.releases.sample import create_sample
from tests.support.roles import RoleClient, run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

DUMPED = sorted(file.stem for file in dumps.RELEASES.glob("*.sql"))
"""The releases that changed a migration or a stored format. Each dump also covers the releases up to the next one."""

EXPECTED_FILES = [
    "external_id,email\nann,ann@example.org\n",  # the queued export of those in Berlin
    "external_id,email\nann,ann@example.org\nbob,robert@example.org\n",  # the export that was interrupted
    "external_id,email,change\nbob,robert@example.org,changed\n",  # the queued delta
]
EXPECTED_DOWNLOAD = (
    b"external_id,email\nann,ann@example.org\nbob,bob@example.org\ncy,cy@example.org\ndee,dee@example.org\n"
)

HISTORY = """
SELECT id::text, concat_ws(' ', status, delivery_key, expected_file_name, expected_file_sha256) FROM export_jobs
UNION ALL SELECT id::text, concat_ws(' ', job_id, attempt_id, kind, contract_id, detail, outcome)
FROM export_attempt_events
UNION ALL SELECT id::text, concat_ws(' ', job_id, outcome, requested_by) FROM cancellation_requests
UNION ALL SELECT attempt_id::text, concat_ws(' ', part, md5(members)) FROM exported_contacts
"""
FAILED_OR_STALLED = """
SELECT id::text, status FROM export_jobs j
WHERE status IN ('Failed', 'OutcomeUnknown') AND NOT EXISTS (SELECT FROM export_jobs WHERE replaces_job_id = j.id)
   OR lease_expires_at < now()
"""


def fetch(query: str) -> set[tuple[str, str]]:
    with connection.cursor() as cursor:
        cursor.execute(query)
        return set(cursor.fetchall())


@pytest.fixture(autouse=True)
def _use_the_key_of_the_dumps(settings: Any) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(dumps.CREDENTIAL_KEY,))


@cache
def dump_new_installation(admin_url: str) -> list[str]:
    # The test database cannot stand in for a new one: a test that revokes a privilege and grants it again reorders it.
    with dumps.use_empty_database(admin_url) as database:
        manage(database, "setup", **dumps.SETTINGS)
        return dumps.dump_schema(admin_url)


def check_upgrade(admin_url: str, account: PartnerAccount, dump: Path) -> None:
    new_installation = dump_new_installation(admin_url)

    with dumps.restore_dump(admin_url, account, dump) as database:
        history = fetch(HISTORY)
        assert set(ExportJob.objects.values_list("status", flat=True)) == set(Status)

        manage(database, "setup", **dumps.SETTINGS)

        assert dumps.dump_schema(admin_url) == new_installation
        assert history - fetch(HISTORY) == set()
        assert find_violations() == []
        _check_documents()
        _check_pages()
        _check_that_the_past_is_not_reported()

        recover()
        worker = LocalWorker()  # The threads of an earlier one would be connected to the test database.
        for job in ExportJob.objects.exclude(destination__name="Archive"):
            worker.run(job)  # Only the queued exports may react to their wake-ups.
        worker.join_threads()
        holds = Hold.objects.filter(ended_at=None).exclude(job_id__in=Link.objects.values("job_id"))
        assert list(holds.values_list("reason")) == []
        assert sorted(file.read_text() for file in account.directory.iterdir()) == EXPECTED_FILES
        stored, queued = ExportJob.objects.filter(destination__name="Shop").order_by("created_at")
        assert queued.status == Status.COMPLETED
        download = signed_in(User.objects.get(username="olga")).post(file_url(stored))
        assert read_body(download) == EXPECTED_DOWNLOAD
        assert not ExportJob.objects.filter(status__in=(Status.RUNNING, Status.DELIVERING))
        if int(dump.name.partition(".")[0]) >= 4:
            _check_link_and_campaign()
            _check_reports_and_former_details()
        assert find_violations() == []


def _check_documents() -> None:
    for version in DestinationContract.objects.all():
        contract = read_contract(version.id)
        assert contract is not None
        columns = derive_columns(contract)
        del columns["terms"]
        assert {name: getattr(version, name) for name in columns} == columns
    draft = ContractDraft.objects.get()
    terms = Draft(draft.destination, draft.author, load_versions(draft.destination)).terms
    assert (find_problems(terms), terms["delimiter"]) == ([], ";")
    evidence = ExportAttemptEvent.objects.filter(kind=EventKind.DELIVERY_EVIDENCE)
    assert [each.detail for each in evidence if isinstance(decode(each.detail), Unreadable)] == []
    for record in ContactImport.objects.all():
        assert isinstance(record.settings, ImportSettings)


def _check_pages() -> None:
    client = sign_in_with_all_roles(Tenant.objects.get())
    for job in ExportJob.objects.order_by("status", "created_at").distinct("status"):
        assert client.get(reverse("admin:exports_exportjob_change", args=[job.id])).status_code == 200


def _check_link_and_campaign() -> None:
    link = Link.objects.get()
    assert link.job.status == Status.QUEUED
    assert "Spring appeal" in text_of(RoleClient().get(link.path))
    client = sign_in_with_all_roles(Tenant.objects.get())
    page = text_of(client.get(reverse("admin:exports_exportjob_change", args=[link.job_id])))
    assert [text for text in ("Waiting to be collected", "Printer", "90 days", "500") if text not in page] == []


def _check_reports_and_former_details() -> None:
    tenant = Tenant.objects.get()
    import_text(tenant, "id,Do not contact\neve,no\n", "--feed", "Shop", "--confirm")
    assert Contact.objects.get(external_id="eve").values["do_not_contact"] == "yes"
    matches, _requests = search_person(tenant.id, Subject(phone="+49 30 7654321"))
    assert [match.contact.external_id for match in matches] == ["eve"]


def _check_that_the_past_is_not_reported() -> None:
    for role in GROUPS:
        UserFactory.create(tenants=[Tenant.objects.get()], role=role, email="newly-told@example.org")
    with override_settings(HAS_MAIL_SERVER=True):
        run_as("worker", update_defaults)
    run_as("worker", number_events)

    subscriptions = Subscription.objects.filter(user__email="newly-told@example.org")
    assert {subscription.newest - subscription.cursor for subscription in subscriptions} == {0}


def test_database_of_this_version_can_be_recorded(
    stack: Stack, admin_url: str, local_worker: LocalWorker, tmp_path: Path
) -> None:
    """`make release-data` runs this test, and keeps the dump."""
    account = dumps.add_account(stack)
    create_sample(account, local_worker)
    run_as("worker", number_events)  # No migration does that for this version.
    dump = tmp_path / f"{__version__}.sql"
    dumps.write_dump(admin_url, account, dump)
    for file in account.directory.iterdir():
        file.unlink()

    check_upgrade(admin_url, account, dump)

    if os.environ.get("EXPORT_TEST_RECORD_RELEASE"):
        assert __version__ not in DUMPED, "This version is released. Set the next one in exports/__init__.py."
        assert dumps.find_changed_migrations() == []
        shutil.copy(dump, dumps.RELEASES)
        dumps.CHECKSUMS.write_text("\n".join(dumps.list_checksums()) + "\n")


def test_every_released_migration_is_in_a_dump() -> None:
    released = re.findall(r"migrations/(\d\w+)\.py", dumps.CHECKSUMS.read_text(encoding="utf-8"))
    # DUMPED lacks a dump that this run has just recorded.
    dumped = "".join(file.read_text(encoding="utf-8") for file in dumps.RELEASES.glob("*.sql"))

    assert released
    assert [name for name in released if f"'{name}'" not in dumped] == [], "Run `make release-data`."


@pytest.mark.parametrize("version", DUMPED)
def test_released_database_is_upgraded_audited_and_delivers(stack: Stack, admin_url: str, version: str) -> None:
    check_upgrade(admin_url, dumps.add_account(stack), dumps.RELEASES / f"{version}.sql")


@pytest.mark.soak
@pytest.mark.parametrize("version", ["1.3.0", "2.0.0"])
def test_upgrade_adds_no_old_export_to_needs_attention(stack: Stack, admin_url: str, version: str) -> None:
    """These releases did not list a delivered export that someone had cancelled too late."""
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / f"{version}.sql") as database:
        listed_before = {job_id for job_id, _status in fetch(FAILED_OR_STALLED)}
        too_late = fetch("SELECT job_id::text, outcome FROM cancellation_requests WHERE outcome = 'TooLate'")
        assert {job_id for job_id, _outcome in too_late} - listed_before

        manage(database, "setup", **dumps.SETTINGS)

        client = sign_in_with_all_roles(Tenant.objects.get())
        assert set(list_export_ids(client, "/admin/attention/")) == listed_before


@pytest.mark.soak
def test_default_notifications_of_2_2_report_an_expiring_token(stack: Stack, admin_url: str, settings: Any) -> None:
    settings.HAS_MAIL_SERVER = True
    earlier_kinds = [kind for kind in PROBLEM_KINDS if kind != FeedKind.TOKEN_EXPIRING]
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "2.2.0.sql") as database:
        manage(database, "setup", **dumps.SETTINGS)
        Client.objects.update(is_active=False)  # Whether the dump's own token is reported depends on today's date.
        tenants = [Tenant.objects.get(), TenantFactory.create()]
        ada = UserFactory.create(tenants=tenants, role="Export administrators", email="ada@example.org")
        for tenant in tenants:
            SubscriptionFactory.create(tenant=tenant, by_email=True, user=ada, kinds=earlier_kinds, is_default=True)
        crm = ApiTestClientFactory.create(tenants=tenants)
        token = ClientTokenFactory.create(client=crm.client)

        for _ in range(2):
            run_job("exports.report_late")
            run_job("exports.notify")
            Subscription.objects.update(due_at=timezone.now())

        bodies = "\n".join(str(message.body) for message in mail.outbox)
        links = re.findall(r"API token expires: .*\n.*\n\S*(/admin/\S+)", bodies)
        assert sorted(links) == sorted(f"/admin/attention/?_tenant={tenant.id}" for tenant in tenants)
        for link in links:
            assert f"Token {token} is valid until" in text_of(signed_in(ada).get(link, follow=True))


def test_setup_hashes_contacts_again_if_a_migration_asks_for_it(stack: Stack, admin_url: str) -> None:
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "1.3.0.sql") as database:
        manage(database, "migrate")
        hashes = dict(Contact.objects.values_list("id", "family_name_hash"))
        Contact.objects.update(family_name_hash=1, keys_digest=None)
        ContactStore.objects.update(hashed_revision=None)

        with psycopg.connect(database.environment["MIGRATION_DATABASE_URL"], autocommit=True) as session:
            assert "Run `manage.py setup`" in find_mismatch(session)
            assert "Hashing the contacts" in manage(database, "setup", "--verbosity=0", **dumps.SETTINGS)
            assert find_mismatch(session) == ""

        assert dict(Contact.objects.values_list("id", "family_name_hash")) == hashes
        assert find_violations() == []


@contextmanager
def send_heartbeats(session: psycopg.Connection) -> Iterator[None]:
    """Act as a process of the earlier release that is still running."""
    stopped = Event()

    def beat() -> None:
        while not stopped.wait(0.2):
            session.execute("UPDATE process_heartbeats SET seen_at = clock_timestamp()")

    session.execute("INSERT INTO process_heartbeats (process_id, role) VALUES ('worker:old:1', 'worker')")
    with ThreadPoolExecutor() as pool:
        pool.submit(beat)
        try:
            yield
        finally:
            stopped.set()


def test_setup_changes_nothing_while_the_earlier_release_is_running(stack: Stack, admin_url: str) -> None:
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "1.3.0.sql") as database:
        schema = dumps.dump_schema(admin_url)
        with (
            psycopg.connect(database.environment["MIGRATION_DATABASE_URL"], autocommit=True) as session,
            send_heartbeats(session),
        ):
            setup = run_python(database.environment | dumps.SETTINGS, "manage.py", "setup")

        assert setup.returncode == 1
        assert "Stop all of them" in setup.stderr
        assert dumps.dump_schema(admin_url) == schema


def test_released_migrations_are_unchanged() -> None:
    assert dumps.find_changed_migrations() == [], "Installations have applied these. Restore them, and add a migration."
