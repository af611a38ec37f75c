"""Tests for the logs of a real worker and a real dispatcher.

The log lines must be structured, carry IDs that link related lines, and contain no sensitive data.
"""

import json
import os
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest
from structlog.contextvars import bound_contextvars

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.actions.create_export import create_export
from exports.models import Contact, ExportJob
from exports.states import Status
from tests.support.factories import Recipient
from tests.support.processes import running_dispatcher, running_worker, worker_environment
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.waiting import wait_until

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]

EXPORT_EVENTS = ["export_claimed", "delivery_authorized", "delivery_ended"]
WEB_REQUEST = "a-web-request"


@pytest.fixture
def logged_export(stack: Stack, spool: Path, recipient: Recipient) -> tuple[ExportJob, str]:
    """Deliver an export. Return the export and the combined log output of the worker and the dispatcher."""
    with bound_contextvars(request_id=WEB_REQUEST):
        run_as("api", create_export, recipient.destination, "client:crm")
    job = ExportJob.objects.get()
    logs = [spool.parent / "worker.log", spool.parent / "dispatcher.log"]
    with (
        running_worker(worker_environment(stack.broker.url(), spool), logs[0]),
        running_dispatcher(worker_environment(stack.broker.url(), spool, "dispatcher"), logs[1]),
    ):
        wait_until(lambda: reload(job).status == Status.COMPLETED, 40)
        wait_until(lambda: EXPORT_EVENTS[-1] in logs[0].read_text())
    return reload(job), "".join(log.read_text() for log in logs)


@pytest.mark.soak
def test_worker_writes_one_json_log_record_for_each_export_step(
    logged_export: tuple[ExportJob, str],
) -> None:
    job, text = logged_export

    records: list[dict[str, Any]] = [json.loads(line) for line in text.splitlines()]

    assert all({"event", "level", "logger", "timestamp"} <= line.keys() for line in records)
    assert [line["event"] for line in records if line["event"] in EXPORT_EVENTS] == EXPORT_EVENTS
    export_records = [line for line in records if line.get("job_id") == str(job.id)]
    assert [line["event"] for line in export_records] == EXPORT_EVENTS
    ids = (str(job.attempt_id), str(job.tenant_id), WEB_REQUEST)
    assert {(line["attempt_id"], line["tenant_id"], line["request_id"]) for line in export_records} == {ids}


def test_logs_contain_no_contact_data_or_secrets(
    logged_export: tuple[ExportJob, str], partner: PartnerAccount, stack: Stack
) -> None:
    _, text = logged_export
    passwords = [urlsplit(url).password for name, url in os.environ.items() if name.endswith("DATABASE_URL")]
    secrets = [partner.password, urlsplit(stack.broker.url()).password, os.environ["CREDENTIAL_KEYS"], *passwords]
    contacts = [value for row in Contact.objects.values_list("originals", flat=True) for value in row if value]

    assert len(contacts) >= 20
    assert [value for value in [*secrets, *contacts] if value and value in text] == []
