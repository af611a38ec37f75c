"""Operates the real application for the oracle: privacy requests over REST, and all else under the real roles."""

import csv
import io
import shutil
import time
import uuid
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field
from datetime import timedelta
from enum import Enum, auto
from functools import cached_property
from pathlib import Path
from typing import Any
from unittest.mock import patch
from uuid import UUID

from django.contrib.auth.models import User
from django.core import mail
from django.db import connection
from django.db.models import F
from django.utils import timezone
from psycopg import sql
from pydantic import TypeAdapter

from config.dev.partner import PartnerAccount
from exports.access import actor_name
from exports.actions.change_contract import ApprovalResult
from exports.actions.create_export import Created, create_export
from exports.actions.holds import EndHoldRequest, end_hold
from exports.choices import BaselineChoice, FieldRole, FieldType, LinkState
from exports.contacts.conditions import HOUSEHOLD, POSTAL_ADDRESS, Conditions, OneRowPer
from exports.contacts.store import delete_contacts, save_contacts
from exports.contracts.contract import Contract
from exports.delivery.evidence import NotPublishedReason
from exports.files.baseline import list_choices, resend_all
from exports.files.builder import build
from exports.files.selections import build_selection
from exports.files.source import ContactQuery
from exports.imports.runner import import_file
from exports.models import (
    AuthorizedFile,
    ClientScope,
    ConnectionTest,
    ContactField,
    ContactImport,
    Destination,
    ExportJob,
    Hold,
    ImportMode,
    PrivacyNotice,
    PrivacyRequest,
    StoredFile,
    StoredFileChunk,
)
from exports.privacy import processing, requests
from exports.privacy.disclosures import find_disclosures
from exports.sql import execute
from exports.states import Status
from exports.support import failpoints
from exports.support.credentials import Secret
from exports.support.stop_signal import StopSignal
from exports.transports.remote.retries import DeliveryAbortedError
from exports.transports.sftp.terms import SftpTerms
from reconciliation.actions import DecisionResult
from reconciliation.polling import poll_destination
from tests.support import contracts, decisions, downloads, privacy
from tests.support.console.pages import signed_in
from tests.support.contacts import run_imports
from tests.support.database.cleanup import empty_tables
from tests.support.factories import (
    ApiTestClientFactory,
    ContactFieldFactory,
    DestinationFactory,
    DestinationSecretFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.oracle.crm import Record
from tests.support.oracle.partner import PUBLIC_KEY
from tests.support.oracle.terms import SEPARATOR, Column, Condition, Group, Mailing, Terms
from tests.support.queries import get_export
from tests.support.recovery import requeue
from tests.support.roles import RoleClient, confirm_identity, run_as
from tests.support.worker import LocalWorker

USER = "user:oracle"
MAX_JOB_SECONDS = 240
MAX_ATTEMPTS = 12
TYPED_FIELDS = {
    "market": FieldType.COUNTRY,
    "consent": FieldType.BOOLEAN,
    "amount": FieldType.NUMBER,
    "last_gift": FieldType.DATE,
    "tags": FieldType.TAGS,
}
ROLE_FIELDS = ("full_name", "house_number", "address_line_2")
"""The fields whose role has the same name, and which a new tenant lacks."""
RENAMED_FIELDS = {"family_name": "surname", "street": "address", "postal_code": "zip"}
_MENTIONS = """
SELECT '{table}' FROM {table} t
WHERE t::text ILIKE ANY (%(patterns)s) AND coalesce(to_jsonb(t) ->> 'tenant_id', %(tenant)s) = %(tenant)s
  AND NOT EXISTS (SELECT FROM contacts WHERE id::text = to_jsonb(t) ->> 'contact_id' AND tenant_id::text <> %(tenant)s)
"""


class Outcome(Enum):
    """What happens to an export's file."""

    DELIVERED = auto()
    REJECTED = auto()
    FAILED = auto()
    LEFT_BEHIND = auto()
    """The delivery fails after the upload, and the server refuses to remove the temporary file."""
    UNKNOWN_ARRIVED = auto()
    UNKNOWN_LOST = auto()
    LOST_BY_PARTNER = auto()
    """The server accepts the file, but the partner never sees it. The outcome must be corrected."""

    @property
    def arrives(self) -> bool:
        return self in (Outcome.DELIVERED, Outcome.UNKNOWN_ARRIVED, Outcome.REJECTED)

    @property
    def status(self) -> str:
        if self in (Outcome.FAILED, Outcome.LEFT_BEHIND):
            return "Failed"
        return "OutcomeUnknown" if self in (Outcome.UNKNOWN_ARRIVED, Outcome.UNKNOWN_LOST) else "Completed"


INTERRUPTED_AT = {
    Outcome.FAILED: "delivery.before_write",
    Outcome.LEFT_BEHIND: "delivery.after_close",
    Outcome.UNKNOWN_LOST: "delivery.before_publish",
    Outcome.UNKNOWN_ARRIVED: "delivery.after_publish",
}
Hooks = list[tuple[str, Callable[[], object]]]
"""Actions to run at failpoints, in order."""


@dataclass(frozen=True)
class Servers:
    """The worker and the two SFTP accounts that all histories share."""

    worker: LocalWorker
    accounts: tuple[PartnerAccount, ...]

    def make_driver(self, *, is_customized: bool) -> Driver:
        return Driver(self, is_customized=is_customized)

    def reset(self) -> None:
        empty_tables("default")
        for account in self.accounts:
            for folder in account.directory.iterdir():
                shutil.rmtree(folder)


@dataclass
class Result:
    """What an export left at the partner, and what the application recorded.

    Attributes:
        content: The bytes that were uploaded, if any.
        name: The name under which they were published, if they were.
    """

    delivery_key: str = ""
    status: str = ""
    was_held: bool = False
    counts: dict[str, Any] = field(default_factory=dict)
    content: bytes | None = None
    name: str = ""


class Driver:
    """Operates one tenant. Partners are identified by their position, and contacts by their ID in the CRM.

    Args:
        is_customized: Whether the tenant has renamed some default fields, and added its own in another order.
    """

    kind = "sftp"

    def __init__(self, servers: Servers, *, is_customized: bool) -> None:
        self.servers = servers
        self.tenant = TenantFactory.create()
        self.keys = RENAMED_FIELDS if is_customized else {}
        for key in sorted(TYPED_FIELDS, reverse=is_customized):
            ContactFieldFactory.create(tenant=self.tenant, key=key, type=TYPED_FIELDS[key])
        for key in ROLE_FIELDS:
            ContactFieldFactory.create(tenant=self.tenant, key=key)
            ContactField.objects.filter(tenant=self.tenant, key=key).update(role=FieldRole(key))
        for old, new in self.keys.items():
            ContactField.objects.filter(tenant=self.tenant, key=old).update(key=new)
        self.headers = ApiTestClientFactory.create(tenants=[self.tenant], scopes=ClientScope.values).headers
        self.client = RoleClient()
        self.destinations: list[Destination] = []
        self.terms: dict[int, Terms] = {}
        self.contracts: dict[int, Contract] = {}
        self._list_ids: dict[str, str] = {}
        self.erasures = 0
        """How often contacts were erased on request: when an erasure confirmed a match, at once or later."""
        self.ids: dict[int, str] = {}
        """The ID of every contact that was ever stored, by contact number."""

    def call(self, method: str, path: str, body: object = None, *, expect: Collection[int] = (200, 201)) -> Any:
        """Send a REST request, and return the response's JSON with the status code added as `code`."""
        media_type = "text/csv" if isinstance(body, bytes) else "application/json"
        arguments = {} if body is None else {"data": body, "content_type": media_type}
        response = getattr(self.client, method)(f"/api/v1/{path}", headers=self.headers, **arguments)
        assert response.status_code in expect, (method, path, body, response.status_code, response.content)
        return (response.json() if response.content else {}) | {"code": response.status_code}

    # Contacts

    def save(self, records: list[Record], deleted: Collection[str], *, over_rest: bool) -> None:
        """Delete contacts, and then write whole records, without their second addresses."""
        values = {
            each.id: {self.keys.get(key, key): text for key, text in each.texts.items() if key != "email_other"}
            for each in records
        }
        if over_rest:
            for contact_id in sorted(deleted):
                self.call("delete", f"contacts/{contact_id}/", expect=(204,))
            for contact_id, own in values.items():
                self.call("put", f"contacts/{contact_id}/", {"values": own}, expect=(200, 201, 409))
            return
        if deleted:
            run_as("api", delete_contacts, self.tenant.id, self._get_numbers(deleted))
        if values:
            run_as("api", save_contacts, self.tenant.id, values)

    def import_file(self, records: list[Record], *, is_full: bool) -> dict[str, int]:
        """Import a CSV file, and return the import's counts."""
        keys = sorted(records[0].cells)
        header = ["external_id", *(self.keys.get(key, key) for key in keys)]
        rows = [[each.id, *(each.cells[key].text for key in keys)] for each in records]
        file = io.BytesIO(_write_csv([header, *rows]))
        mode = ImportMode.FULL if is_full else ImportMode.MERGE
        done = run_as("api", import_file, self.tenant.id, file, mode=mode, created_by=USER, is_confirmed=True)
        assert done.status == "Completed", done.detail
        return {"added": done.added, "deleted": done.deleted, "skipped": done.skipped}

    def list_stored(self) -> list[str]:
        """Return the IDs of the live contacts, oldest first."""
        query = "SELECT id, external_id FROM contacts WHERE tenant_id = %(id)s AND external_id IS NOT NULL ORDER BY id"
        live: dict[int, str] = dict(execute(query, {"id": self.tenant.id}))
        self.ids |= live
        return list(live.values())

    def list_excluded(self) -> set[str]:
        """Return the contacts that the application says it leaves out because of privacy requests."""
        rows = execute("SELECT exports_suppressed_contacts(%(id)s, '{}')", {"id": self.tenant.id})
        return {self.ids.get(number, "another tenant's contact") for (number,) in rows}

    def find_mentions(self, values: Iterable[str]) -> set[str]:
        """Return the tables that contain any of the values, in any column, ignoring other tenants' rows."""
        query = " UNION ".join(_MENTIONS.format(table=table) for table in connection.introspection.table_names())
        parameters = {"patterns": [f"%{value}%" for value in values], "tenant": str(self.tenant.id)}
        return {table for (table,) in execute(query, parameters, prepare=False)}

    # Lists

    def fill_list(self, kind: str, source: list[list[str]] | UUID, *, is_full: bool) -> None:
        """Fill a list from a file's rows or an export's recipients, creating it if necessary."""
        if kind not in self._list_ids:
            self._list_ids[kind] = self.call("post", "lists/", {"name": kind, "kind": kind})["id"]
        path, mode = f"lists/{self._list_ids[kind]}", "full" if is_full else "merge"
        if isinstance(source, UUID):
            queued = self.call("post", f"{path}/recipients/", {"export": source, "mode": mode})
        else:
            queued = self.call("post", f"{path}/imports/?mode={mode}", _write_csv(source))
        run_imports()
        record = ContactImport.objects.get(id=queued["id"])
        if record.status == "Waiting":
            self.call("post", f"imports/{record.id}/confirmation/", {"preview_digest": record.preview_digest})
            run_imports()
            record.refresh_from_db()
        assert record.status == "Completed", record.detail

    def list_not_on(self, kind: str) -> set[str]:
        """Return the contacts that meet "is not on list", whether or not a privacy request leaves them out."""
        contract = contracts.make_contract(filters=_describe_groups([(Condition.of_list(kind),)]))
        judged = ContactQuery.load(self.tenant.id, contract).judge(sql.SQL("true"))
        rows = execute(f"SELECT external_id FROM ({judged.as_string()}) j WHERE step IS DISTINCT FROM 0", prepare=False)
        return {contact_id for (contact_id,) in rows}

    # Privacy requests

    def search(self, subject: Mapping[str, str]) -> set[str]:
        return self._get_ids(self.call("post", "privacy-requests/search/", subject)["matches"])

    def record_request(
        self, request_id: UUID, subject: Mapping[str, str], answers: Mapping[str, bool] | None, *, is_erasure: bool
    ) -> set[str]:
        """Record a request. `answers` says which matches are the person; without it, the API's defaults apply.

        Return the matches that need answers if nothing was recorded, and otherwise an empty set.
        """
        body: dict[str, Any] = {"id": request_id, "kind": "Erasure" if is_erasure else "Objection", **subject}
        if answers is not None:
            body["contacts"], body["rejected_contacts"] = self._split(answers)
        response = self.call("post", "privacy-requests/", body, expect=(201, 409) if answers is None else (201,))
        self.erasures += is_erasure and response["code"] == 201 and bool(response["contacts"])
        return self._get_ids(response["matches"]) if response["code"] == 409 else set()

    def read_request(self, request_id: UUID) -> tuple[str, set[str]]:
        """Return a request's status and its undecided matches."""
        request = PrivacyRequest.objects.get(id=request_id)  # REST would also list the disclosures, which is slow.
        undecided = request.links.exclude(state__in=(LinkState.CONFIRMED, LinkState.REJECTED))
        return request.status, self._get_ids(undecided.values(number=F("contact_id")))

    def list_matches(self, request_id: UUID) -> set[str]:
        """Return a request's matches that have not been rejected."""
        matches = self.call("get", f"privacy-requests/{request_id}/")["matches"]
        return self._get_ids(each for each in matches if each["state"] != LinkState.REJECTED)

    def list_linked(self, request_id: UUID) -> set[str]:
        """Return the matches that the application takes for the person, with or without a confirmation."""
        links = PrivacyRequest.objects.get(id=request_id).links.filter(
            state__in=(LinkState.LINKED, LinkState.CONFIRMED)
        )
        return self._get_ids(links.values(number=F("contact_id")))

    def escalate(self, objection_id: UUID, answers: Mapping[str, bool]) -> UUID:
        objection = PrivacyRequest.objects.get(id=objection_id)
        self.erasures += any(answers.values())
        return run_as(
            "api", requests.escalate_to_erasure, objection, USER, requests.Decisions(*self._split(answers))
        ).id

    def _split(self, answers: Mapping[str, bool]) -> tuple[list[int], list[int]]:
        """Return the numbers of the confirmed contacts, and those of the rejected ones."""
        confirmed = {key for key, is_same_person in answers.items() if is_same_person}
        return self._get_numbers(confirmed), self._get_numbers(answers.keys() - confirmed)

    def decide(self, request_id: UUID, contact_id: str, *, is_same_person: bool) -> None:
        (number,) = self._get_numbers([contact_id])
        body = {"contact": number, "is_same_person": is_same_person}
        request = self.call("post", f"privacy-requests/{request_id}/decisions/", body)
        self.erasures += is_same_person and request["kind"] == "Erasure"

    def _get_numbers(self, ids: Collection[str]) -> list[int]:
        return [number for number, each in self.ids.items() if each in ids]

    def _get_ids(self, matches: Iterable[Mapping[str, Any]]) -> set[str]:
        return {self.ids.get(each["number"], "another tenant's contact") for each in matches}

    def lift(self, request_id: UUID) -> None:
        run_as("api", requests.lift_request, PrivacyRequest.objects.get(id=request_id), USER, "Consented again")

    def dismiss_removals(self, request_id: UUID) -> None:
        for destination in self.destinations:
            request = PrivacyRequest.objects.get(id=request_id)
            run_as("api", requests.dismiss_removal, request, destination, USER, "Informed by telephone")

    def process_requests(self) -> None:
        """Run the privacy job for this tenant only, because its partners must act on notices at once."""
        others = PrivacyRequest.objects.exclude(tenant=self.tenant).exclude(process_at=None)
        others.update(process_at=timezone.now() + timedelta(days=1))
        # The oracle judges the finished work. On a busy machine, the job would stop at its time limit, or return to
        # requests that have become due again before it gets to the notices.
        with patch.multiple(processing, MAX_RUN_SECONDS=MAX_JOB_SECONDS, MIN_DELAY=processing.MAX_DELAY):
            started_at = time.monotonic()
            privacy.process_requests(tenant=self.tenant)
        assert time.monotonic() - started_at < MAX_JOB_SECONDS, "The privacy job did not finish."

    def collect_notices(self, index: int) -> list[tuple[int, bytes]]:
        """Take a partner's notices from its servers and its mailbox, and return each with the account it came to."""
        mails = [each for each in mail.outbox if each.to == [_get_mailbox(self.destinations[index])]]
        mail.outbox[:] = [each for each in mail.outbox if each not in mails]
        notices = [(0, notice) for each in mails for notice in privacy.read_mail(each)]
        for number, account in enumerate(self.servers.accounts):
            for path in sorted(account.directory.glob(f"{self.destinations[index].id}/notices/*")):
                notices.append((number, path.read_bytes()))
                path.unlink()
        return notices

    def list_tasks(self) -> set[UUID]:
        """Return the exports whose notices could not be sent, and wait for a user."""
        notices = PrivacyNotice.objects.filter(request__tenant=self.tenant, closed_at=None)
        return {export_id for export_ids in notices.values_list("export_ids", flat=True) for export_id in export_ids}

    def get_disclosures(self, ids: Collection[str]) -> list[dict[tuple[str, UUID], list[str]]]:
        """Return, for each partner, the columns that it may have received, by contact ID and export."""
        records: list[dict[tuple[str, UUID], list[str]]] = [{} for _ in self.destinations]
        numbers = self._get_numbers(ids)
        for each in run_as("api", find_disclosures, self.tenant.id, numbers):
            if each.may_have_arrived:
                headers = [column.title for column in each.columns]
                found = {(self.ids[number], each.export.id): headers for number in each.contact_ids}
                records[self.destinations.index(each.export.destination)] |= found
        return records

    # Contracts

    def add_partner(self, terms: Terms) -> None:
        self.destinations.append(
            DestinationFactory.create(tenant=self.tenant, kind="download" if terms.is_download else self.kind)
        )
        self.change_contract(len(self.destinations) - 1, terms, is_new_list=False)

    def change_contract(self, index: int, terms: Terms, *, is_new_list: bool) -> None:
        """Propose and approve a contract."""
        self.terms[index] = terms
        destination = self.destinations[index]
        contract = Contract.from_flat(self._set_up_connection(index) | {"keep_days": 30} | self._describe_file(terms))
        version = contracts.propose(destination, contract=contract, is_tested=not terms.is_download)
        choices = list_choices(self.contracts.get(index), contract)
        choice = BaselineChoice.NEW_LIST if is_new_list and choices else next(iter(choices), None)
        self.contracts[index] = contract
        assert contracts.approve(version, baseline=choice) is ApprovalResult.RECORDED
        destination.refresh_from_db()
        ConnectionTest.objects.all().delete()  # the next partner poll would spend most of its time on them

    def _set_up_connection(self, index: int) -> dict[str, Any]:
        """Create a partner's folders and credential, and return the terms that lead to them."""
        terms, destination = self.terms[index], self.destinations[index]
        if terms.is_download:
            return {"kind": "download", "notices_to": _get_mailbox(destination), "console_cancellation_seconds": 0}
        self._get_inbox(index).mkdir(parents=True, exist_ok=True)
        (self._get_inbox(index).parent / "notices").mkdir(exist_ok=True)
        account = self.servers.accounts[terms.account]
        secret = DestinationSecretFactory.create(destination=destination, secret=Secret(password=account.password))
        return {
            "host": account.host,
            "port": account.port,
            "user": account.username,
            "credential_id": secret.id,
            "host_keys": (account.host_key,),
            "folder": f"/{destination.id}/{terms.folder}",
            "notices_to": f"/{destination.id}/notices",
            "may_read": True,
            "rejection_name": "{name}.rejected" if terms.may_reject else "",
        }

    def resend_all(self, index: int) -> None:
        run_as("api", resend_all, self.destinations[index].id)

    def build_file(self, terms: Terms) -> tuple[bytes, dict[str, Any]]:
        """Build a full file without an export, and return its content and counts."""
        contract = contracts.make_contract(**self._describe_file(terms))
        file = run_as("worker", build, uuid.uuid4(), uuid.uuid4(), self.tenant.id, contract, StopSignal())
        content = file.path.read_bytes()
        file.delete()
        return content, file.counts.model_dump(mode="json")

    def _describe_file(self, terms: Terms) -> dict[str, Any]:
        columns = [
            *(self._describe_column(column, terms) for column in terms.columns),
            {"header": "brand", "format": "constant", "value": terms.brand},
        ]
        if terms.has_code:
            columns.append({"header": "code", "format": "per_export"})
        if "change" in terms.headers:
            columns.append({"header": "change", "format": "change", "value": "added/changed/removed"})
        described = {name: value for name, value in vars(terms).items() if name in SAME_TERMS} | {
            "columns": columns,
            "filters": _describe_groups(terms.groups),
            "one_row_per": _describe_rule(terms.one_row_per),
            "only_changes": terms.is_delta,
            "omit_removals": terms.is_delta and not terms.has_removals,
            "key_column": terms.key.header if terms.is_delta else "",
            "trailer_record": "END {rows}" if terms.has_trailer else "",
            "compression": "none" if terms.packaging == "pgp" else terms.packaging,
            "pgp_keys": PUBLIC_KEY if terms.packaging == "pgp" else "",
            "order": [{"field": self.keys.get("amount", "amount"), "descending": True}] * terms.sorts_by_amount,
        }
        return _apply_layout(described, terms)

    def _describe_column(self, column: Column, terms: Terms) -> dict[str, Any]:
        key, *joined = (self.keys.get(each, each) for each in column.fields)
        described = column._asdict() | {"field": key, "joined_with": joined, "header": column.header}
        described["letter_case"] = "upper" if terms.is_upper_case(column) else "unchanged"
        if "yyyy" in column.format:
            return described | {"format": "date", "value": column.format}
        return described | {"separator": SEPARATOR, "value": "Y/N" if column.format == "boolean" else ""}

    # Exports

    def create_export(self, index: int, mailing: Mailing) -> UUID:
        body: dict[str, Any] = {"column_values": {"code": mailing.code}} if mailing.code else {}
        if self.terms[index].is_download:
            return self._create_download(index, mailing, body)
        if not mailing.is_narrowed:  # REST would take as long as the export itself.
            created = run_as("api", create_export, self.destinations[index], USER, **body)
            assert isinstance(created, Created), created
            return created.job.id
        body["selection"] = describe_selection(mailing)
        body["destination_id"] = self.destinations[index].id
        return UUID(self.call("post", "exports/", body)["id"])

    def _create_download(self, index: int, mailing: Mailing, options: dict[str, Any]) -> UUID:
        if mailing.is_narrowed:
            rule = _describe_rule(mailing.one_row_per)
            conditions = TypeAdapter(Conditions).validate_python(_describe_groups(mailing.groups))
            narrowing = (conditions, mailing.ids, OneRowPer.model_validate(rule) if rule else None)
            options["selection"], _ = run_as("api", build_selection, self.tenant.id, uuid.uuid4(), *narrowing)
        recipient = actor_name(self.downloaders[0][0])
        created = run_as("api", create_export, self.destinations[index], recipient, from_console=True, **options)
        assert isinstance(created, Created), created
        return created.job.id

    @cached_property
    def downloaders(self) -> list[tuple[User, RoleClient]]:
        """The recipient of all downloads, and a colleague with the same role."""
        users = UserFactory.create_batch(2, tenants=[self.tenant], role="Downloaders")
        return [(user, signed_in(user)) for user in users]

    def download(self, job_id: UUID, *, is_recipient: bool) -> bytes | None:
        user, client = self.downloaders[not is_recipient]
        confirm_identity(client.session, user)
        response = client.post(downloads.file_url(get_export(job_id)))
        assert response.status_code in (200, 403, 409, 410), response.status_code
        return downloads.read_body(response)

    def let_files_expire(self) -> None:
        """Let an hour pass for the files that are still stored."""
        files = StoredFile.objects.with_content().filter(tenant=self.tenant, expires_at__gt=timezone.now())
        downloads.expire(*(each.job for each in files))

    def list_stored_files(self) -> set[UUID]:
        return set(StoredFileChunk.objects.filter(file__tenant=self.tenant).values_list("file_id", flat=True))

    def store_file(self, job_id: UUID, hooks: Hooks) -> Result:
        """Run a download export to its end, releasing any safety hold."""
        result = Result()
        self._run_with_hooks(job_id, hooks, result)
        return result

    def create_replacement(self, job_id: UUID) -> UUID | None:
        """Create a replacement and return its ID, or None if the application refuses."""
        created = decisions.request_replacement(get_export(job_id))
        return created.job.id if isinstance(created, Created) else None

    def run_export(self, index: int, job_id: UUID, outcome: Outcome, hooks: Hooks) -> Result:
        """Run an export to its end, releasing any safety hold, and take its file from the partner's server."""
        inbox = self._get_inbox(index)
        result = Result()

        def read_upload() -> None:
            (temporary,) = inbox.iterdir()
            result.content = temporary.read_bytes()
            if outcome is Outcome.LEFT_BEHIND:  # SFTP's REMOVE fails for a folder.
                temporary.unlink()
                temporary.mkdir()

        hooks = [*hooks, ("delivery.after_close", read_upload)]
        if outcome in INTERRUPTED_AT:
            hooks.append((INTERRUPTED_AT[outcome], interrupt))
        self._run_with_hooks(job_id, hooks, result)
        for path in list(inbox.iterdir()):
            if path.is_dir():
                path.rmdir()
                continue
            assert not result.name, f"I8: one export left a second file, {path.name}"
            assert path.read_bytes() == result.content, f"I8: {path.name} is not the file that was uploaded"
            result.name = path.name
            path.unlink()
        if outcome is Outcome.REJECTED and result.name:
            self._reject(index, result.name)
        return result

    def _run_with_hooks(self, job_id: UUID, hooks: Hooks, result: Result) -> None:
        for point in {point for point, _ in hooks}:
            failpoints.arm(point, _chain([action for each, action in hooks if each == point]))
        try:
            job = run_to_end(self.servers.worker, get_export(job_id), result)
        finally:
            failpoints.disarm()
        result.status, result.delivery_key = job.status, job.delivery_key
        result.counts = AuthorizedFile.objects.filter(job_id=job_id).values_list("counts", flat=True).first() or {}

    def _reject(self, index: int, name: str) -> None:
        rejection = self._get_inbox(index) / f"{name}.rejected"
        rejection.touch()
        Destination.objects.update(polled_at=None)
        run_as("acknowledger", poll_destination, self.destinations[index].id)
        rejection.unlink()

    def reconcile(self, job_id: UUID, *, is_delivered: bool) -> str:
        """Reconcile an unknown outcome, and return the new status."""
        status = Status.COMPLETED if is_delivered else Status.FAILED
        assert decisions.reconcile(get_export(job_id), status) is DecisionResult.RECORDED
        return status

    def correct(self, job_id: UUID, *, is_delivered: bool) -> str:
        """Try to correct an outcome, and return the resulting status.

        The application may refuse only because of a replacement, or another file with the same name and content.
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

    def _get_inbox(self, index: int) -> Path:
        terms = self.terms[index]
        return self.servers.accounts[terms.account].directory / str(self.destinations[index].id) / terms.folder


SAME_TERMS = (Terms.__annotations__.keys() & {*Contract.model_fields, *SftpTerms.model_fields}) - {"folder", "filters"}


def run_to_end(worker: LocalWorker, job: ExportJob, result: Result) -> ExportJob:
    """Run an export until it ends, and release each safety hold."""
    for _ in range(MAX_ATTEMPTS):
        worker.run(job)
        job = get_export(job.id)
        if job.status not in (Status.QUEUED, Status.RUNNING):
            return job
        requeue(job)
        for hold in Hold.objects.filter(job_id=job.id, ended_at=None):
            result.was_held = True
            run_as("api", end_hold, EndHoldRequest(hold_id=hold.id, ended_by=USER, reason="Checked"))
    raise AssertionError(f"I12: an export never ends; it is held by {list(Hold.objects.filter(ended_at=None))}")


def _apply_layout(described: dict[str, Any], terms: Terms) -> dict[str, Any]:
    """Return the terms of a CSV file, changed to the contract's layout."""
    if terms.layout == "csv":
        return described
    dropped = {"delimiter", "quote_all", "spreadsheet_safe"}
    if terms.layout == "workbook":
        dropped |= {"encoding", "line_end", "header", "trailer_record"}
        changes = {"file_name": terms.file_name.replace(".csv", ".xlsx")}
    else:
        columns = zip(described["columns"], terms.widths, strict=True)
        changes = {"header": False, "columns": [each | {"width": width, "max_length": None} for each, width in columns]}
    kept = {name: value for name, value in described.items() if name not in dropped}
    return kept | changes | {"layout": terms.layout}


def describe_selection(mailing: Mailing) -> dict[str, Any]:
    selection = {
        "conditions": _describe_groups(mailing.groups),
        "external_ids": mailing.ids and sorted(mailing.ids),
        "one_row_per": _describe_rule(mailing.one_row_per),
    }
    return {name: value for name, value in selection.items() if value}


def _describe_groups(groups: Iterable[Group]) -> list[dict[str, Any]]:
    entries = [
        [
            {"field": key, "operator": name, "values": [each.text for each in operands], "include_empty": include_empty}
            for key, name, operands, include_empty in group
        ]
        for group in groups
    ]
    return [conditions[0] if len(conditions) == 1 else {"any_of": conditions} for conditions in entries]


def _describe_rule(rule: tuple[str, str] | None) -> dict[str, str] | None:
    if rule is None:
        return None
    key, prefer = rule
    return {"field": {"postal": POSTAL_ADDRESS, "household": HOUSEHOLD}.get(key, key)} | (
        {"prefer": prefer} if prefer else {}
    )


def _get_mailbox(destination: Destination) -> str:
    return f"{destination.id}@partner.example"


def _write_csv(rows: list[list[str]]) -> bytes:
    text = io.StringIO()
    csv.writer(text).writerows(rows)
    return text.getvalue().encode()


def interrupt() -> None:
    raise DeliveryAbortedError(NotPublishedReason.NO_CONNECTION)


def _chain(actions: list[Callable[[], object]]) -> Callable[[], object]:
    return lambda: [action() for action in actions]
