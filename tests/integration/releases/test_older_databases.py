"""A database that needs release 1.3 first is refused unchanged. One that merely comes from an older release is not.

Each case changes the dump of 1.3.0, as if that release had upgraded the database instead of creating it.
"""

import json
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any
from uuid import uuid4

import psycopg
import pytest
from allauth.socialaccount.models import SocialAccount
from django.contrib.auth.models import User
from django.db import connection
from django.db.models import F

from config.dev.stack import Stack
from exports.contracts.versions import forget_contracts, read_contract
from exports.database.schema import find_mismatch, find_obstacle
from exports.models import (
    ContactImport,
    ContactLookup,
    DestinationContract,
    ExportJob,
    SignOnIssuer,
    SyncFile,
)
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.database.scratch import ScratchDatabase, manage, scratch_database
from tests.support.installation import run_python
from tests.support.releases import dumps

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

SCHEMA_OF_1_2 = "DELETE FROM django_migrations WHERE app = 'exports' AND name > '0018_sources'"
CREATED_BY_1_0 = "UPDATE contact_stores SET has_legacy_hashes = true;"
NAME_IN_REQUEST = """
INSERT INTO privacy_identifiers (request_id, source, kind, hash) SELECT id, 0, 'name', 1 FROM privacy_requests;
"""
TOMBSTONE = """
INSERT INTO contacts (tenant_id, id_hash, name_hash, postal_hash, deleted_at) SELECT id, 1, 2, 4, now() FROM tenants;
"""
SYNC = """
INSERT INTO database_syncs (id, tenant_id, name, engine, mode, pattern, host, port, database, username, ciphertext,
                            tls_mode, ca_certificate, query, cron_line, time_zone)
SELECT gen_random_uuid(), id, 'CRM', '{}', '{}', '{}', '', 0, '', '', '', '', '', '', '', 'UTC' FROM tenants;
"""
IMPORTED_FILE = """
INSERT INTO sync_files (sync_id, name, time_source, version, digest, state, data_time, listed_at, is_listed, due_at)
SELECT id, '{}', '{}', '', '', 'imported', clock_timestamp(), now(), false, now() FROM database_syncs;
"""
OLD_LIST = "UPDATE lists SET has_broad_entries = true"
OLD_FULL_SYNC = SYNC.format("sftp", "full", "*.csv") + IMPORTED_FILE.format("2026-12-24.csv", "upgrade")
GIVE_UP_HASHES = "UPDATE contact_stores SET has_legacy_hashes = false"


@pytest.fixture
def database(stack: Stack, admin_url: str, settings: Any) -> Iterator[ScratchDatabase]:
    settings.EXPORTS = replace(settings.EXPORTS, credential_keys=(dumps.CREDENTIAL_KEY,))
    with dumps.restore_dump(admin_url, dumps.add_account(stack), dumps.RELEASES / "1.3.0.sql") as scratch:
        yield scratch


def change(statements: str) -> None:
    with connection.cursor() as cursor:
        cursor.execute(statements)


def fail(database: ScratchDatabase, *command: str | Path) -> str:
    result = run_python(database.environment | dumps.SETTINGS, "manage.py", *command)
    assert result.returncode == 1, result.stdout + result.stderr
    assert "Traceback" not in result.stderr
    return result.stderr


@pytest.mark.soak
@pytest.mark.parametrize(
    ("older", "advice"),
    [(SCHEMA_OF_1_2, "Upgrade it with version 1.3 first"), (OLD_LIST, "with version 1.3, and take these steps")],
    ids=["schema", "data"],
)
def test_database_is_refused_unchanged(database: ScratchDatabase, admin_url: str, older: str, advice: str) -> None:
    change(older)
    before = dumps.run_pg_dump(admin_url)

    for command in ("setup", "migrate", "provision_roles"):
        assert advice in fail(database, command)

    assert dumps.run_pg_dump(admin_url) == before


@pytest.mark.soak_except("unfinished upgrade", "request", "time of a full file")
@pytest.mark.parametrize(
    ("older", "problem", "remedy"),
    [
        pytest.param(
            "UPDATE contact_stores SET hashed_revision = NULL",
            "The upgrade to 1.3 is unfinished",
            "UPDATE contact_stores SET hashed_revision = revision",
            id="unfinished upgrade",
        ),
        pytest.param(
            "UPDATE lists SET has_unstandardized_entries = true",
            "The list “Do not call” was filled before",
            "UPDATE lists SET has_unstandardized_entries = false",
            id="list of 1.0",
        ),
        pytest.param(
            OLD_LIST,
            "The list “Do not call” was filled before",
            "UPDATE lists SET has_broad_entries = false",
            id="list of 1.1",
        ),
        pytest.param(CREATED_BY_1_0 + NAME_IN_REQUEST, "as version 1.0 hashed them", GIVE_UP_HASHES, id="request"),
        pytest.param(CREATED_BY_1_0 + TOMBSTONE, "as version 1.0 hashed them", GIVE_UP_HASHES, id="tombstone"),
        pytest.param(
            SYNC.format("https", "merge", ""),
            "The sync “CRM” can miss changes",
            "UPDATE database_syncs SET is_running_list = true",
            id="changes under one address",
        ),
        pytest.param(
            SYNC.format("sftp", "merge", "crm.csv"),
            "The sync “CRM” can miss changes",
            "UPDATE database_syncs SET pattern = 'crm-*.csv'",
            id="changes under one name",
        ),
        pytest.param(
            OLD_FULL_SYNC,
            "The sync “CRM” imported its last file before",
            IMPORTED_FILE.format("2026-12-25.csv", "name"),
            id="time of a full file",
        ),
    ],
)
def test_older_form_is_named_until_it_is_gone(database: ScratchDatabase, older: str, problem: str, remedy: str) -> None:
    with psycopg.connect(database.environment["MIGRATION_DATABASE_URL"], autocommit=True) as owner:
        change(older)
        assert problem in find_obstacle(owner)

        change(remedy)
        assert find_obstacle(owner) == ""


@pytest.mark.soak
def test_older_data_on_which_nothing_depends_is_upgraded_without_asking(database: ScratchDatabase) -> None:
    contracts = {
        version: read_contract(version) for version in DestinationContract.objects.values_list("id", flat=True)
    }
    lookups = set(map(tuple, ContactLookup.objects.values_list("hashes", flat=True)))
    change(CREATED_BY_1_0 + SYNC.format("sftp", "full", "crm.csv") + IMPORTED_FILE.format("crm.csv", "upgrade"))
    change("""
        UPDATE contacts SET name_hash = 2, postal_hash = 4;
        UPDATE contact_lookups SET hashes = exports_lookup_hashes(contacts) FROM contacts WHERE id = contact_id;
        UPDATE destination_contracts SET terms = terms || '{"schema_version": 1}'""")

    manage(database, "setup", **dumps.SETTINGS)

    forget_contracts()
    assert {version_id: read_contract(version_id) for version_id in contracts} == contracts
    assert set(map(tuple, ContactLookup.objects.values_list("hashes", flat=True))) == lookups
    assert SyncFile.objects.get().get_time_source_display() == ""
    assert find_violations() == []


def copy_import(name: str, **values: object) -> None:
    """Add an import in the schema of 1.3.0, which the factories no longer know."""
    with connection.cursor() as cursor:
        described = connection.introspection.get_table_description(cursor, "contact_imports")
        columns = ", ".join(column.name for column in described if column.name != "holds_exports")
        cursor.execute(
            f"INSERT INTO contact_imports ({columns}) SELECT {columns} FROM jsonb_populate_record("
            "(SELECT i FROM contact_imports i WHERE name = 'contacts.csv'), %s)",
            [json.dumps({"id": uuid4(), "name": name, **values}, default=str)],
        )


@pytest.mark.soak
def test_dismissed_imports_keep_their_meaning(database: ScratchDatabase) -> None:
    change(SYNC.format("sftp", "merge", "*.csv") + IMPORTED_FILE.format("1.csv", "name"))
    change("UPDATE sync_files SET state = 'skipped'")
    run = {"source": "sync", **SyncFile.objects.values("sync_id", file_id=F("id")).get()}
    copy_import("open", status="Failed")
    copy_import("dismissed", status="Failed", is_dismissed=True)
    copy_import("another try", status="Failed", is_dismissed=True, **run)
    copy_import("deleted list", status="Failed", is_dismissed=True, target="list")
    copy_import("repeated", status="Failed", is_dismissed=True)
    copy_import("retired", stalls_at="2026-01-01", is_dismissed=True)
    copy_import("overdue", status="Unchanged", stalls_at="2026-01-01", **run)
    change(
        "INSERT INTO audit_entries (tenant_id, actor, action, target_key, target_name, detail)"
        " SELECT tenant_id, 'user:ann', 'Dismissed import', 'exports.contactimport:' || id, name, ''"
        " FROM contact_imports WHERE name IN ('dismissed', 'retired')"
    )

    manage(database, "setup", **dumps.SETTINGS)

    assert set(ContactImport.objects.exclude(resolution="none").values_list("name", "resolution")) == {
        ("dismissed", "skipped"),
        ("another try", "skipped"),
        ("deleted list", "skipped"),
        ("repeated", "made_up_for"),
        ("retired", "seen"),
    }
    assert ContactImport.objects.get(holds_exports=True).name == "open"
    causes = ContactImport.objects.exclude(stalls_at=None).values_list("name", "stall_cause")
    assert dict(causes) == {"retired": "no_change", "overdue": "no_file"}
    assert find_violations() == []


@pytest.mark.soak
def test_backup_of_1_3_is_restored_only_without_older_data(
    database: ScratchDatabase, admin_url: str, tmp_path: Path
) -> None:
    exports = ExportJob.objects.count()
    manage(database, "backup", str(tmp_path / "current.zip"), **dumps.SETTINGS)
    change(OLD_LIST)
    manage(database, "backup", str(tmp_path / "older.zip"), **dumps.SETTINGS)

    with scratch_database(admin_url) as target:
        assert "restore it with version 1.3" in fail(target, "restore", tmp_path / "older.zip")
        # This succeeds only in an empty database.
        manage(target, "restore", str(tmp_path / "current.zip"), **dumps.SETTINGS)
        manage(target, "setup", **dumps.SETTINGS)  # As before every start. It hashes the contacts again.

        with psycopg.connect(target.environment["MIGRATION_DATABASE_URL"], autocommit=True) as owner:
            assert find_mismatch(owner) == ""
            assert owner.execute("SELECT count(*) FROM export_jobs").fetchall() == [(exports,)]


@pytest.mark.soak
def test_upgrade_gives_each_single_sign_on_link_its_issuer(database: ScratchDatabase) -> None:
    user = User.objects.earliest("id")
    for uid, claims in (("token", {"id_token": {"iss": "https://id.example.org/old/"}}), ("none", {"userinfo": {}})):
        SocialAccount.objects.create(user=user, provider="company", uid=uid, extra_data=claims)

    manage(database, "setup", OIDC_URL="https://id.example.org/configured/", **dumps.SETTINGS)

    assert dict(SignOnIssuer.objects.values_list("link__uid", "url")) == {
        "token": "https://id.example.org/old",
        "none": "https://id.example.org/configured",
    }
