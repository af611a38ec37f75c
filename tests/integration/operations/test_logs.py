"""A whole export by real processes: every line is an object, found by its ids, and no line tells what it must not."""

from __future__ import annotations

import json
import os
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

import pytest
from structlog.contextvars import bound_contextvars

from exports.models import Contact
from exports.states import Status
from tests.support.factories import ExportFactory, Recipient
from tests.support.processes import running_dispatcher, running_worker, worker_environment
from tests.support.queries import reload
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from pathlib import Path

    from config.dev.partner import PartnerAccount
    from config.dev.stack import Stack
    from exports.models import ExportJob

pytestmark = [
    pytest.mark.processes,
    pytest.mark.usefixtures("empty_broker"),
    pytest.mark.django_db(transaction=True, databases=["default", "api", "worker", "dispatcher"]),
]

STORY = ["export_claimed", "delivery_authorized", "delivery_ended"]
WEB_REQUEST = "a-web-request"


@pytest.fixture
def lines(stack: Stack, spool: Path, recipient: Recipient) -> tuple[ExportJob, str]:
    """Return an export as it ended, and everything that worker and dispatcher wrote meanwhile."""
    with bound_contextvars(request_id=WEB_REQUEST):
        job = ExportFactory.create(destination=recipient.destination)
    logs = [spool.parent / "worker.log", spool.parent / "dispatcher.log"]
    with (
        running_worker(worker_environment(stack.broker.url(), spool), logs[0]),
        running_dispatcher(worker_environment(stack.broker.url(), spool, "dispatcher"), logs[1]),
    ):
        wait_until(lambda: reload(job).status == Status.COMPLETED, 40)
        wait_until(lambda: STORY[-1] in logs[0].read_text())
    return reload(job), "".join(log.read_text() for log in logs)


def test_every_line_is_an_object_with_a_name_and_an_exports_story_is_told_once_under_its_ids(
    lines: tuple[ExportJob, str],
) -> None:
    job, text = lines

    found: list[dict[str, Any]] = [json.loads(line) for line in text.splitlines()]

    assert all({"event", "level", "logger", "timestamp"} <= line.keys() for line in found)
    assert [line["event"] for line in found if line["event"] in STORY] == STORY
    story = [line for line in found if line.get("job_id") == str(job.id)]
    assert [line["event"] for line in story] == STORY
    ids = (str(job.attempt_id), str(job.tenant_id), WEB_REQUEST)
    assert {(line["attempt_id"], line["tenant_id"], line["request_id"]) for line in story} == {ids}


def test_no_line_has_a_contacts_data_a_password_or_a_key(
    lines: tuple[ExportJob, str], partner: PartnerAccount, stack: Stack
) -> None:
    _, text = lines
    logins = [urlsplit(url).password for name, url in os.environ.items() if name.endswith("DATABASE_URL")]
    secrets = [partner.password, urlsplit(stack.broker.url()).password, os.environ["CREDENTIAL_KEYS"], *logins]
    contacts = [value for row in Contact.objects.values_list("originals", flat=True) for value in row if value]

    assert len(contacts) >= 20
    assert [word for word in [*secrets, *contacts] if word and word in text] == []
