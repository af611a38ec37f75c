"""Runs the operations of the randomized test against the real application.

The operations use the real worker and the real database roles.
"""

import contextlib
import csv
import io
import shutil
import uuid
from collections import defaultdict
from dataclasses import dataclass
from enum import Enum, auto
from pathlib import Path
from typing import Any
from uuid import UUID

from config.dev.partner import PartnerAccount
from exports import failpoints
from exports.actions.change_contract import ApprovalResult
from exports.actions.create_export import Created, create_export
from exports.actions.holds import EndHoldRequest, end_hold
from exports.contacts.store import delete_contacts
from exports.contracts.contract import Contract
from exports.credentials import Secret
from exports.delivery.delivery_connection import DeliveryAbortedError
from exports.delivery.verdicts.evidence import NotPublishedReason
from exports.files.baseline import list_choices, resend_all
from exports.files.selections import build_selection
from exports.imports.runner import import_file
from exports.models import (
    AuthorizedFile,
    ConnectionTest,
    Contact,
    Destination,
    ExportJob,
    Hold,
    ImportMode,
    PrivacyNotice,
    PrivacyRequest,
    RequestKind,
)
from exports.privacy import requests
from exports.privacy.disclosures import find_disclosures
from exports.privacy.subjects import Subject, SubjectError, search_person
from exports.states import BaselineChoice, Status
from reconciliation.actions import DecisionResult
from reconciliation.polling import poll_destination
from reconciliation.recovery import recover
from tests.support import contracts, decisions, privacy
from tests.support.database.cleanup import empty_tables
from tests.support.factories import DestinationFactory, DestinationSecretFactory, TenantFactory
from tests.support.oracle.model import IDS, Terms, Values
from tests.support.oracle.partner import PUBLIC_KEY
from tests.support.queries import get_export
from tests.support.roles import role, run_as
from tests.support.worker import LocalWorker

USER = "user:oracle"
COLUMNS = {
    "id": {"field": "external_id"},
    "email": {"field": "email"},
    "hash": {"field": "email", "format": "sha256"},
    "phone": {"field": "phone", "format": "e164"},
    "notes": {"field": "notes"},
    "change": {"format": "change", "value": "added/changed/removed"},
}


class Outcome(Enum):
    """The simulated result of delivering an export's file."""

    UNKNOWN_ARRIVED = auto()
    UNKNOWN_LOST = auto()
    DELIVERED = auto()
    REJECTED = auto()
    FAILED = auto()
    LOST_BY_PARTNER = auto()
    """The SFTP server accepts the file, but the partner never processes it.

    The export is wrongly recorded as completed, so its status must be corrected.
    """

    @property
    def arrives(self) -> bool:
        """Whether this outcome means that the simulated partner receives and reads the file."""
        return self in (Outcome.DELIVERED, Outcome.UNKNOWN_ARRIVED, Outcome.REJECTED)

    @property
    def status(self) -> str:
        """The status that an export must have after an upload with this outcome."""
        return "OutcomeUnknown" if self in (Outcome.UNKNOWN_ARRIVED, Outcome.UNKNOWN_LOST) else "Completed"


INTERRUPTED_AT = {
    Outcome.FAILED: "delivery.before_write",
    Outcome.UNKNOWN_LOST: "delivery.before_publish",
    Outcome.UNKNOWN_ARRIVED: "delivery.after_publish",
}


@dataclass(frozen=True)
class Servers:
    """The worker and the two SFTP accounts that are shared by all runs of the randomized test."""

    worker: LocalWorker
    accounts: tuple[PartnerAccount, ...]


@dataclass
class Result:
    """The result of one export in a test. Includes both the application's records and the delivered file."""

    delivery_key: str
    status: str = ""
    was_held: bool = False
    left_out: int = 0
    name: str = ""
    content: bytes | None = None


class ApplicationDriver:
    """A test driver that operates the real application for one tenant in a randomized test.

    In method arguments, partners are identified by their position in `destinations`. People are identified
    by contact ID.
    """

    def __init__(self, servers: Servers) -> None:
        self.servers = servers
        self.tenant = TenantFactory.create()
        self.destinations: list[Destination] = []
        self.terms: dict[int, Terms] = {}
        self.contracts: dict[int, Contract] = {}
        self.numbers: dict[str, int] = {}

    def import_contacts(self, rows: dict[str, Values], *, is_full: bool) -> dict[str, int]:
        """Import a CSV file and return the import's counts."""
        text = io.StringIO()
        writer = csv.DictWriter(text, ("external_id", "email", "phone", "country", "notes"))
        writer.writeheader()
        writer.writerows({"external_id": person} | values for person, values in sorted(rows.items()))
        file = io.BytesIO(text.getvalue().encode())
        mode = ImportMode.FULL if is_full else ImportMode.MERGE
        with role("api"):
            done = import_file(self.tenant.id, file, mode=mode, created_by=USER, is_confirmed=True)
        if done.added:
            for person, number in Contact.objects.values_list("external_id", "id"):
                self.numbers.setdefault(str(person), number)
        return {"added": done.added, "deleted": done.deleted, "skipped": done.skipped}

    def delete(self, person: str) -> None:
        """Delete a contact."""
        with role("api"):
            delete_contacts(self.tenant.id, [self.numbers[person]])

    def search(self, text: str) -> set[str]:
        """Return the contacts that a privacy request for this ID or email address would match."""
        found = set()
        with role("api"), contextlib.suppress(SubjectError):
            found = {each.contact.id for each in search_person(self.tenant.id, _make_subject(text))[0]}
        return {person for person, number in self.numbers.items() if number in found}

    def suppress(self, text: str, confirmed: set[str], *, is_erasure: bool) -> UUID:
        """Record a privacy request and return its ID."""
        kind = RequestKind.ERASURE if is_erasure else RequestKind.OBJECTION
        request = PrivacyRequest(id=uuid.uuid4(), tenant=self.tenant, kind=kind, created_by=USER)
        with role("api"):
            requests.record_request(
                request, _make_subject(text), requests.Decisions([self.numbers[person] for person in confirmed])
            )
        return request.id

    def lift(self, request_id: UUID) -> None:
        """Lift the suppression that a privacy request created, so that the person can be exported again."""
        with role("api"):
            requests.lift_request(PrivacyRequest.objects.get(id=request_id), USER, "Consented again")

    def process_requests(self) -> None:
        """Process the unfinished privacy requests, if there are any."""
        if PrivacyRequest.objects.exclude(process_at=None).exists():
            privacy.process_requests()

    def collect_notices(self, index: int) -> list[bytes]:
        """Remove the privacy notices from a partner's server, and return them."""
        paths = sorted((self._get_inbox(index).parent / "notices").iterdir())
        contents = [path.read_bytes() for path in paths]
        for path in paths:
            path.unlink()
        return contents

    def has_notice(self, job_id: UUID, person: str) -> bool:
        """Return whether a privacy notice exists for this person and export. Unsent notices also count."""
        notices = PrivacyNotice.objects.filter(contact_ids__contains=[self.numbers[person]])
        return notices.filter(export_ids__contains=[job_id]).exists()

    def get_disclosures(self) -> dict[int, dict[tuple[str, UUID], list[str]]]:
        """Return the contacts and columns that each partner may have received, according to the application.

        The result has the form `{partner index: {(contact ID, export ID): column headers}}`.
        """
        people = {number: person for person, number in self.numbers.items()}
        records: dict[int, dict[tuple[str, UUID], list[str]]] = defaultdict(dict)
        with role("api"):
            for each in find_disclosures(self.tenant.id, list(people)):
                if each.may_have_arrived:
                    index = self.destinations.index(each.export.destination)
                    headers = [column.title for column in each.columns]
                    records[index] |= {(people[number], each.export.id): headers for number in each.contact_ids}
        return records

    def add_partner(self, terms: Terms) -> None:
        """Create a partner with an approved contract."""
        index = len(self.destinations)
        self.destinations.append(DestinationFactory.create(tenant=self.tenant, name=f"Partner {index}"))
        self.change_contract(index, terms, is_new_list=False)

    def change_contract(self, index: int, terms: Terms, *, is_new_list: bool) -> None:
        """Propose and approve a contract."""
        self.terms[index] = terms
        self._get_inbox(index).mkdir(parents=True, exist_ok=True)
        (self._get_inbox(index).parent / "notices").mkdir(exist_ok=True)
        contract = Contract(**self._describe_connection(index), **_describe_file(terms))
        version = contracts.propose(self.destinations[index], contract=contract)
        choices = list_choices(self.contracts.get(index), contract)
        choice = BaselineChoice.NEW_LIST if is_new_list and choices else next(iter(choices), None)
        self.contracts[index] = contract
        assert contracts.approve(version, baseline=choice) is ApprovalResult.RECORDED
        ConnectionTest.objects.all().delete()  # the next partner poll would spend most of its time on them

    def resend_all(self, index: int) -> None:
        """Request that a partner's next delta file include all contacts."""
        with role("api"):
            resend_all(self.destinations[index].id)

    def _describe_connection(self, index: int) -> dict[str, Any]:
        account = self.servers.accounts[self.terms[index].account]
        secret = DestinationSecretFactory.create(
            destination=self.destinations[index], secret=Secret(password=account.password)
        )
        return {
            "host": account.host,
            "port": account.port,
            "user": account.username,
            "credential_id": secret.id,
            "host_keys": (account.host_key,),
            "folder": f"/{index}/{self.terms[index].folder}",
            "notices_to": f"/{index}/notices",
            "may_read": True,
            "keep_days": 30,
        }

    def create_export(self, index: int, only: set[str] | None = None) -> UUID:
        """Create an export, optionally limited to the given contacts, and return its ID."""
        selection = build_selection(self.tenant.id, uuid.uuid4(), (), only).selection if only else None
        self.destinations[index].refresh_from_db()
        created = run_as("api", create_export, self.destinations[index], USER, selection=selection)
        assert isinstance(created, Created), created
        return created.job.id

    def create_replacement(self, job_id: UUID) -> UUID | None:
        """Create a replacement export and return its ID, or None if the application refuses."""
        created = decisions.request_replacement(get_export(job_id))
        return created.job.id if isinstance(created, Created) else None

    def run_export(self, index: int, job_id: UUID, outcome: Outcome) -> Result:
        """Run an export until it finishes, then read its file and remove it from the partner's server.

        If a safety check puts the export on hold, end the hold and run the export again.
        """
        job = get_export(job_id)
        inbox = self._get_inbox(index)
        result = Result(job.delivery_key)

        def interrupt() -> None:
            if outcome is Outcome.UNKNOWN_LOST:
                (temporary,) = inbox.iterdir()
                result.content = temporary.read_bytes()
            raise DeliveryAbortedError(NotPublishedReason.NO_CONNECTION)

        if outcome in INTERRUPTED_AT:
            failpoints.arm(INTERRUPTED_AT[outcome], interrupt)
        try:
            self.servers.worker.run(job)
            if hold := Hold.objects.filter(job_id=job_id, ended_at=None).first():
                result.was_held = True
                run_as("worker", recover)
                run_as("api", end_hold, EndHoldRequest(hold_id=hold.id, ended_by=USER, reason="Checked"))
                self.servers.worker.run(job)
        finally:
            failpoints.disarm()
        for path in list(inbox.iterdir()):
            assert result.content is None, f"I8: one export left a second file, {path.name}"
            result.name = path.name
            result.content = path.read_bytes()
            path.unlink()
        if outcome is Outcome.REJECTED and result.content is not None:
            self._reject(index, result.name, result.content)
        result.status = get_export(job_id).status
        if file := AuthorizedFile.objects.filter(job_id=job_id).first():
            result.left_out = file.counts["empty_keys"] + file.counts["duplicate_keys"]
        return result

    def _reject(self, index: int, name: str, content: bytes) -> None:
        """Put a rejection file on the partner's server, and make the application poll that server."""
        rejection = self._get_inbox(index) / f"{name}.rejected"
        rejection.write_bytes(content)
        Destination.objects.update(polled_at=None)
        run_as("acknowledger", poll_destination, self.destinations[index].id)
        rejection.unlink()

    def reconcile(self, job_id: UUID, *, is_delivered: bool) -> str:
        """Reconcile an unknown outcome and return the new status."""
        status = Status.COMPLETED if is_delivered else Status.FAILED
        assert decisions.reconcile(get_export(job_id), status) is DecisionResult.RECORDED
        return status

    def correct(self, job_id: UUID, *, is_delivered: bool) -> str:
        """Try to correct an export's outcome, and return the export's resulting status.

        The application may refuse the correction in two cases. Any other refusal fails the test.

        - Another replacement for the same original export is in progress or was delivered.
        - Another export has a file with the same name and content.
        """
        correct = decisions.correct_to_delivered if is_delivered else decisions.correct
        result = correct(get_export(job_id))
        job = get_export(job_id)
        if result is DecisionResult.NOT_PROVED:
            namesakes = ExportJob.objects.filter(expected_file_name=job.expected_file_name).exclude(id=job_id)
            assert namesakes.filter(expected_file_sha256=job.expected_file_sha256).exists(), result
        elif result is not DecisionResult.RECORDED:
            assert result is DecisionResult.REPLACEMENT_EXISTS, result
        return job.status

    def close(self) -> None:
        """Empty the database and the partners' folders."""
        empty_tables("default")
        for account in self.servers.accounts:
            for folder in account.directory.iterdir():
                shutil.rmtree(folder)

    def _get_inbox(self, index: int) -> Path:
        terms = self.terms[index]
        return self.servers.accounts[terms.account].directory / str(index) / terms.folder


def _make_subject(text: str) -> Subject:
    return Subject(external_id=text) if text in IDS else Subject(email=text)


def _describe_file(terms: Terms) -> dict[str, Any]:
    """Convert the reference model's `Terms` to fields of the application's `Contract`."""
    columns = COLUMNS | {"brand": {"format": "constant", "value": terms.brand}}
    operator = "is_not" if terms.country.startswith("not ") else "is"
    condition = {"field": "country", "operator": operator, "values": [terms.country.removeprefix("not ")]}
    return {
        "columns": [columns[header] | {"header": header} for header in terms.columns],
        "filters": [condition] if terms.country else [],
        "only_changes": terms.is_delta,
        "key_column": terms.key if terms.is_delta else "",
        "rejection_name": "{name}.rejected" if terms.may_reject else "",
        # With so few contacts, the percentage checks would hold and rebuild most exports.
        "check_size_change": False,
        "max_removed_percent": 100,
        "max_invalid_percent": 100,
        "file_name": terms.file_name,
        "delimiter": terms.delimiter,
        "encoding": terms.encoding,
        "line_end": terms.line_end,
        "header": terms.has_header,
        "quote_all": terms.quotes_all,
        "compression": "none" if terms.packaging == "pgp" else terms.packaging,
        "pgp_keys": PUBLIC_KEY if terms.packaging == "pgp" else "",
    }
