"""Tests for leaks of contact data.

A full export must not copy values from the contacts table to other tables, logs, metrics or the export page.
"""

from typing import Any

import pytest
from django.apps import apps
from django.db import connections
from psycopg import sql

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.models import ExportJob, Hold
from exports.states import FailureReason, Status
from tests.support.console.pages import sign_in_as
from tests.support.factories import ExportFactory, HoldFactory, Recipient, RecipientFactory
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.transitions import cancel
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.usefixtures("spool", "web_test_settings"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]

VALUES = ("zinnia.quill@private.example", "Zinnia\u200b", "Qüill-Ω\U0001f98e", "+31 6 9988 7766", "quiet-note-4711")
FIELDS = ("email", "given_name", "family_name", "phone", "notes")


def create_marked_recipient(account: PartnerAccount, **terms: Any) -> Recipient:
    """Create a test partner, and give its contacts distinctive values that a leak check can search for."""
    recipient = RecipientFactory.create(account=account, terms=terms)
    values = dict(zip(FIELDS, VALUES, strict=True))
    save_contacts(recipient.tenant.id, {str(contact): values for contact in recipient.tenant.contacts.all()})
    return recipient


def dump_other_tables() -> str:
    """Return the rows of all tables except `contacts` and its search index, as text."""
    tables = sorted(model._meta.db_table for model in apps.get_models(include_auto_created=True))
    found = []
    with connections["default"].cursor() as cursor:
        for table in set(tables) - {"contacts", "contact_lookups"}:
            cursor.execute(sql.SQL("SELECT t::text FROM {} t").format(sql.Identifier(table)))
            found += [row[0] for row in cursor.fetchall()]
    return "\n".join(found)


def collect_traces(job: ExportJob, caplog: pytest.LogCaptureFixture) -> dict[str, str]:
    """Return the text of database tables, logs, metrics and the export's page, for use with `find_leaks()`."""
    viewer = sign_in_as("Export operators", job.tenant)
    return {
        "rows": dump_other_tables(),
        "log lines": "\n".join(f"{record.getMessage()} {record.__dict__}" for record in caplog.records),
        "metrics": RoleClient().get("/metrics", headers={"Authorization": "Bearer scraper"}).content.decode(),
        "the export's page": viewer.get(f"/admin/exports/exportjob/{job.id}/change/").content.decode(),
    }


def find_leaks(outputs: dict[str, str]) -> list[str]:
    return [f"{value!r} in {source}" for source, text in outputs.items() for value in VALUES if value in text]


def test_delivery_leaks_no_contact_data(
    partner: PartnerAccount, local_worker: LocalWorker, caplog: pytest.LogCaptureFixture
) -> None:
    recipient = create_marked_recipient(partner)
    job = ExportFactory.create(destination=recipient.destination)

    with caplog.at_level("DEBUG"):
        local_worker.run(job)

    assert reload(job).status == Status.COMPLETED
    assert VALUES[0] in recipient.file_path(job).read_text()  # Confirms that the worker processed the value.
    assert find_leaks(collect_traces(job, caplog)) == []


def test_encoding_error_leaks_no_contact_data(
    partner: PartnerAccount, local_worker: LocalWorker, caplog: pytest.LogCaptureFixture
) -> None:
    job = ExportFactory.create(destination=create_marked_recipient(partner, encoding="latin-1").destination)

    with caplog.at_level("DEBUG"):
        local_worker.run(job)

    assert reload(job).failure_reason == FailureReason.BUILD_FAILED
    assert find_leaks(collect_traces(job, caplog)) == []


def test_canceling_a_held_export_leaks_no_contact_data(
    partner: PartnerAccount, local_worker: LocalWorker, caplog: pytest.LogCaptureFixture
) -> None:
    recipient = create_marked_recipient(partner, max_contacts=1)
    job = ExportFactory.create(destination=recipient.destination)

    with caplog.at_level("DEBUG"):
        local_worker.run(job)
        cancel(job)

    assert Hold.objects.filter(job_id=job.id).exists()
    assert find_leaks(collect_traces(job, caplog)) == []


def test_leak_check_detects_a_planted_value(partner: PartnerAccount, caplog: pytest.LogCaptureFixture) -> None:
    job = ExportFactory.create(destination=create_marked_recipient(partner).destination)
    HoldFactory.create(tenant=job.tenant, reason=f"{VALUES[0]} complained")

    with caplog.at_level("DEBUG"):
        found = find_leaks(collect_traces(job, caplog))

    assert f"{VALUES[0]!r} in rows" in found
    assert f"{VALUES[0]!r} in the export's page" in found
