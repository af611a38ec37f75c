"""A contact manager connects the CRM's database and confirms the first import. Later ones run on schedule."""

from collections.abc import Iterator
from typing import Any

import psycopg
import pytest
from django.utils import timezone

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.models import Sync
from tests.support.background import run_job
from tests.support.console.pages import submit_form
from tests.support.constants import ALIASES
from tests.support.contacts import preview_and_confirm, run_imports
from tests.support.letter_shop import LetterShop
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.fixture
def crm(stack: Stack, superuser_connection: psycopg.Connection[Any]) -> Iterator[psycopg.Connection[Any]]:
    """Connect to an empty database on the embedded server, which stands in for the CRM's."""
    superuser_connection.execute("CREATE ROLE crm LOGIN PASSWORD 'secret'")
    superuser_connection.execute("CREATE DATABASE crm OWNER crm")
    with psycopg.connect(f"postgresql://crm:secret@127.0.0.1:{stack.postgres.port}/crm", autocommit=True) as connection:
        yield connection
    superuser_connection.execute("DROP DATABASE crm WITH (FORCE)")
    superuser_connection.execute("DROP ROLE crm")


def test_rows_of_the_crms_database_reach_the_partner(
    partner: PartnerAccount, local_worker: LocalWorker, crm: psycopg.Connection[Any]
) -> None:
    shop = LetterShop(partner, local_worker, {})
    manager = shop.sign_in_as("Contact managers")
    crm.execute("CREATE TABLE people (id int, email text)")
    crm.execute("INSERT INTO people VALUES (1, 'ann@example.org'), (2, 'bob@example.org')")

    first_import = submit_form(
        manager,
        "/admin/imports/syncs/new/",
        name="CRM",
        engine="postgresql",
        host=crm.info.host,
        port=crm.info.port,
        database="crm",
        username="crm",
        password="secret",
        tls_mode="off",
        query="SELECT id, email FROM people ORDER BY id",
        cron_line="0 5 1 1 *",
    )
    run_imports()
    preview_and_confirm(manager, first_import["Location"])
    crm.execute("UPDATE people SET email = 'rob@example.org' WHERE id = 2")
    Sync.objects.update(next_run_at=timezone.now())
    run_job("exports.schedule_imports")
    run_job("exports.run_imports")
    shop.export()

    assert shop.read_files() == {"contacts-1.csv": b"external_id,email\n1,ann@example.org\n2,rob@example.org\n"}
