"""Test helpers that record and process privacy requests, using the same database roles as production."""

import csv
import io
import json
import re
from collections.abc import Iterable
from datetime import timedelta
from email import message_from_bytes, policy
from typing import Any
from unittest.mock import patch

from django.core.mail import EmailMessage
from django.db import connection

from exports.delivery.evidence import NotPublishedReason
from exports.models import Contact, ExportJob, PrivacyRequest, RequestKind, Tenant
from exports.models.base import ClockTimestamp
from exports.operations.pruning import remove_expired
from exports.privacy import processing, sending
from exports.privacy.requests import Decisions, record_request
from exports.privacy.subjects import Subject, search_person
from exports.purposes import ALL_PURPOSES, read_purposes
from exports.states import Status
from exports.support import failpoints
from exports.transports.remote.retries import DeliveryAbortedError
from tests.support.console.pages import search_and_submit
from tests.support.factories import ExportFactory, Recipient
from tests.support.queries import reload
from tests.support.roles import RoleClient, role, run_as
from tests.support.worker import LocalWorker

ALIASES = ["default", "api", "worker", "reconciliation", "retention"]
OFFICER = "user:dora"


def suppress(
    tenant: Tenant, kind: RequestKind = RequestKind.OBJECTION, *, purposes: Iterable[str] = ALL_PURPOSES, **subject: Any
) -> PrivacyRequest:
    """Record a privacy request for the `Subject` with the given values, and confirm every match."""
    request = PrivacyRequest(tenant=tenant, kind=kind, purposes=read_purposes(purposes), created_by=OFFICER)
    with role("api"):
        matches, _ = search_person(tenant.id, Subject(**subject))
        record_request(request, Subject(**subject), Decisions([each.contact.id for each in matches]))
    return request


def erase(tenant: Tenant, **subject: str) -> PrivacyRequest:
    """Record an erasure request that covers every contact matching the given `external_id` or `email`."""
    return suppress(tenant, RequestKind.ERASURE, **subject)


def process_requests(**conditions: Any) -> None:
    """Process the unfinished requests that meet `conditions` now, even if they are not due. Errors are raised.

    Emails do not wait for further notices.
    """
    PrivacyRequest.objects.filter(**conditions).exclude(process_at=None).update(process_at=ClockTimestamp())
    with (
        role("worker"),
        patch.object(processing.logger, "error", side_effect=RuntimeError),
        patch.object(sending.logger, "error", side_effect=RuntimeError),
        patch.object(sending, "GATHERING", timedelta(0)),
    ):
        processing.run()


def deliver(recipient: Recipient, local_worker: LocalWorker) -> ExportJob:
    """Create and deliver an export, and return the completed export."""
    job = ExportFactory.create(destination=recipient.destination)
    assert local_worker.run(job)
    assert reload(job).status == Status.COMPLETED
    return reload(job)


def collect_notices(recipient: Recipient) -> list[dict[str, Any]]:
    """Process privacy requests, and return the data of each notice in the partner's /privacy folder.

    The notice files are deleted after they are read.
    """
    folder = recipient.inbox / "privacy"
    folder.mkdir(exist_ok=True)
    process_requests()
    notices = {path: json.loads(path.read_text())["data"] for path in folder.iterdir()}
    for path in notices:
        path.unlink()
    return list(notices.values())


def list_attachments(mail: EmailMessage) -> dict[str, bytes]:
    """Return an email's attachments by name, as its recipient gets them."""
    received = message_from_bytes(mail.message(policy=policy.SMTP).as_bytes(), policy=policy.default)
    return {part.get_filename(): part.get_payload(decode=True) for part in received.iter_attachments()}


def read_table(mail: EmailMessage) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(list_attachments(mail)["notices.csv"].decode("utf-8-sig"), newline="")))


def read_mail(mail: EmailMessage) -> list[bytes]:
    """Return each of an email's notices in the format of a file, by the manual's rules for reading the table."""
    attachments = list_attachments(mail)
    if "notices.csv" not in attachments:
        return list(attachments.values())

    notices: dict[str, dict[str, Any]] = {}
    for row in read_table(mail):
        escaped = row["notice_escaped"].split("\n")
        cells = {
            header: cell.removeprefix("'") if header in escaped else cell
            for header, cell in row.items()
            if cell and not header.startswith("notice_")
        }
        new = {"identifiers": [], "files": row["notice_files"].split("\n"), "purposes": row["notice_purposes"].split()}
        notices.setdefault(row["notice_id"], new)["identifiers"].append(cells)
    return [json.dumps({"data": data}).encode() for data in notices.values()]


def download_disclosures(officer: RoleClient, external_id: str) -> list[tuple[str, str, str]]:
    """Download a contact's data in the console, and return the recipient, delivery and data of each disclosure."""
    contact = Contact.objects.get(external_id=external_id)
    page = search_and_submit(officer, {"external_id": external_id}, contacts=contact.id).content.decode()
    _, table = page.split("Who received your data")
    cells = [" ".join(cell.split()) for cell in re.findall(r"<td>(.*?)</td>", table, re.DOTALL)]
    return list(zip(cells[1::5], cells[2::5], cells[4::5], strict=True))


def deliver_unknown(recipient: Recipient, local_worker: LocalWorker) -> ExportJob:
    """Run an export that ends with an unknown outcome, and return it.

    The connection is lost just after the file reaches the partner.
    """

    def interrupt() -> None:
        failpoints.disarm()
        raise DeliveryAbortedError(NotPublishedReason.NO_CONNECTION)

    job = ExportFactory.create(destination=recipient.destination)
    failpoints.arm("delivery.after_publish", interrupt)
    assert local_worker.run(job)
    assert reload(job).status == Status.OUTCOME_UNKNOWN
    return reload(job)


def expire_retention_period() -> None:
    """Simulate the end of the retention period, and run the daily retention job.

    All export attempts and all rows in `former_identifiers` are backdated by 31 days.
    """
    older = "SET recorded_at = recorded_at - interval '31 days'"
    with connection.cursor() as cursor:
        cursor.execute(
            f"UPDATE export_attempt_events {older} WHERE kind = 'Claimed'; UPDATE former_identifiers {older}"
        )
    run_as("retention", remove_expired)
