"""A sender who puts a file on a real server every day, a sync that fetches it, and a partner who gets an export."""

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path
from unittest.mock import patch
from urllib.parse import quote
from uuid import uuid4
from zlib import crc32

from django.utils import timezone
from django.utils.http import http_date

from config.dev.stack import Stack
from exports.contacts.store import save_contacts
from exports.imports import background
from exports.models import ContactImport, ExportJob, FeedEvent, Hold, Sync
from exports.notifications import watch
from exports.queue import holds
from exports.states import Status
from exports.transports.remote.session import RemoteFile
from exports.worker import rechecks
from tests.support.clock import Clock
from tests.support.console.pages import sign_in_with_all_roles, submit_form, text_of
from tests.support.contacts import delete, preview_and_confirm, run_imports
from tests.support.export_series import ExportSeries
from tests.support.factories import ApiTestClientFactory, ContactFieldFactory, ExportFactory, ListFactory
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.lists import not_on
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import RoleClient, run_as
from tests.support.servers.file_server import FileServer, serve_files
from tests.support.servers.tls import make_certificate
from tests.support.worker import LocalWorker

PEOPLE = [f"p{number:02}" for number in range(30)]
"""Each of them opts out on the day of their number."""
ERROR_PAGE = "<!DOCTYPE html>\n<html><body><h1>502 Bad Gateway</h1></body></html>\n"
CONTENTS = ("objections", "list", "changes", "full")
NAMINGS = ("dated", "month name", "numbered", "short date", "random", "overwritten", "https")
FIRST_DAY = datetime(2036, 12, 28, tzinfo=UTC)
"""Day 0. The month and the year change on day 4."""
SYNC_HOUR = 5


def at(day: int, hour: float) -> datetime:
    return FIRST_DAY + timedelta(days=day, hours=hour)


@dataclass(eq=False)
class Upload:
    name: str
    text: str


class Source:
    """The sender, and its SFTP or HTTPS server. Under a fixed name, it sends changes as a running list."""

    def __init__(self, content: str, naming: str, stack: Stack, relay: Relay, site: FileServer) -> None:
        self.content = content
        self.naming = naming
        self.account = stack.partner.add_account(f"crm-{uuid4().hex[:8]}")
        self.files: dict[str, Upload] = {}
        self.growing: Upload | None = None
        self.wrong_time: datetime | None = None  # what the server gives each new file as its modification time
        self._relay = relay
        self._site = site
        self._is_up = True
        self._written_at = 0

    @property
    def keeps_files(self) -> bool:
        return self.naming not in {"overwritten", "https"}

    def describe(self) -> dict[str, object]:
        """Return the inputs of the sync's form."""
        if self.naming == "https":
            return {"url": f"{self._site.url}/crm.csv"}
        account = self.account
        server = {"host": account.host, "port": self._relay.port, "user": account.username, "folder": "/"}
        return server | {"host_keys": account.host_key, "password": account.password, "pattern": "crm*.csv"}

    def name_file(self, day: int) -> str:
        names = {
            "dated": f"crm-{at(day, 0):%Y-%m-%d}.csv",
            "month name": f"crm_{at(day, 0):%d%b%Y}.csv",
            "numbered": f"crm-{day + 7}.csv",
            "short date": f"crm_{at(day, 0):%m%d%y}.csv",
            "random": f"crm-{crc32(bytes([day])) % 1_000_000}.csv",
        }
        return names.get(self.naming, "crm.csv")

    def make(self, day: int, text: str | None = None) -> Upload:
        """Return a day's file, or else one of its name that has only `text`."""
        if text is not None:
            return Upload(self.name_file(day), text)
        first_day = day if self.keeps_files else 0
        if self.content in {"objections", "list"}:
            return self.make(day, "\n".join(["external_id", *PEOPLE[first_day : day + 1], ""]))

        # A file of changes also has the next two objectors, so it could undo their opt-outs if it came late.
        people = PEOPLE if self.content == "full" else PEOPLE[first_day : day + 3]
        rows = "".join(f"{person},{person > PEOPLE[day]}\n" for person in people)
        return self.make(day, f"external_id,consent\n{rows}")

    def put(self, day: int, text: str | None = None) -> None:
        self.upload(self.make(day, text))

    def upload(self, upload: Upload) -> None:
        self.files[upload.name] = upload
        self._write(upload)

    def remove(self, day: int) -> None:
        upload = self.files.pop(self.make(day).name)
        (self.account.directory / upload.name).unlink()

    def start_writing(self, day: int) -> None:
        self.growing = self.make(day)
        self.upload(self.growing)

    def write_more(self, file: RemoteFile, _check_stop: object) -> None:
        """Stand in for the pause in which a sync watches whether a file still changes."""
        if self.growing and self.growing.name == file.name:
            self._write(self.growing)

    def go_down(self) -> None:
        self._is_up = False
        self._relay.set_accept_mode(AcceptMode.RESET)
        self._publish()

    def recover(self) -> None:
        """End an outage, and finish a file that is being written."""
        self._is_up = True
        self._relay.set_accept_mode(AcceptMode.OPEN)
        if upload := self.growing:
            self.growing = None
            self._write(upload)
        self._publish()

    def _write(self, upload: Upload) -> None:
        path = self.account.directory / upload.name
        path.write_text(upload.text[:5] if upload is self.growing else upload.text)
        self._written_at = max(int(timezone.now().timestamp()) - 60, self._written_at + 1)  # SFTP has whole seconds.
        if self.wrong_time:
            self._written_at = int(self.wrong_time.timestamp())
        os.utime(path, (self._written_at, self._written_at))
        self._publish()

    def _publish(self) -> None:
        if not self._is_up:
            self._site.responses["/crm.csv"] = b"HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n"
        elif upload := self.files.get("crm.csv"):
            missing = 5 if upload is self.growing else 0
            self._site.publish(
                "/crm.csv", upload.text, missing_bytes=missing, last_modified=http_date(self._written_at)
            )


class Office:
    """An organization whose daily sync has imported the file of day 0. Each method is one process's or user's step."""

    def __init__(self, source: Source, stack: Stack, clock: Clock, worker: LocalWorker) -> None:
        self.source = source
        self.clock = clock
        self.day = 0
        account = stack.partner.add_account(f"mailer-{uuid4().hex[:8]}")
        filters = [{"field": "consent", "values": ["yes"]}]
        self.partner = ExportSeries(account, worker, columns=["external_id"], filters=filters)
        self.tenant = self.partner.recipient.tenant
        delete(self.tenant)
        ContactFieldFactory.create(tenant=self.tenant, key="consent", type="boolean")
        save_contacts(self.tenant.id, {person: {"consent": "True"} for person in PEOPLE})
        self._set_up_sync()

    @property
    def user(self) -> RoleClient:
        """A new session each time, because none lasts for days."""
        return sign_in_with_all_roles(self.tenant)

    @property
    def _headers(self) -> dict[str, str]:
        return ApiTestClientFactory.create(tenants=[self.tenant], scopes=["import", "write_contacts"]).headers

    def _set_up_sync(self) -> None:
        source = self.source
        mode = "merge" if source.keeps_files else "running"
        values = {"name": "CRM", "cron_line": f"0 {SYNC_HOUR} * * *", "mode": mode, **source.describe()}
        if source.content == "full":
            values["mode"] = "full"
        elif source.content == "objections":
            values["into"] = "objections"
        elif source.content == "list":
            values["into"] = ListFactory.create(tenant=self.tenant, name="Robinson", kind="id").id
            self.partner.change_contract(filters=[*self.partner.terms["filters"], not_on("Robinson", "id")])
        source.put(0)
        engine = "https" if source.naming == "https" else "sftp"
        response = submit_form(self.user, f"/admin/imports/files/new/?engine={engine}", **values)
        assert response.status_code == 302, text_of(response)
        run_imports()
        preview_and_confirm(self.user, response.url)

    def pass_time(self, duration: timedelta) -> None:
        self.clock.set(self.clock.now() + duration)

    def begin_day(self, hour: float = SYNC_HOUR + 0.001) -> None:
        """Go to the next day, while no process runs. By default, its sync has just become due."""
        self.day += 1
        self.clock.set(at(self.day, hour))

    def mark_consent(self) -> None:
        url = f"/admin/fields/{self.tenant.contact_fields.get(key='consent').id}/"
        assert submit_form(self.user, url, opt_out_value="false").status_code == 302

    def put_contact(self, person: str, **values: str) -> None:
        url = f"/api/v1/contacts/{person}/"
        assert RoleClient().put(url, {"values": values}, "application/json", headers=self._headers).status_code == 200

    def post_merge(self, text: str) -> None:
        url = "/api/v1/imports/?feed=Merges&columns=" + quote('{"consent": "consent"}')
        assert RoleClient().post(url, text, "text/csv", headers=self._headers).status_code == 201

    def list_alarms(self) -> list[str]:
        """Return the kinds of all events so far that would have called a person."""
        run_as("worker", watch.run)
        events = FeedEvent.objects.exclude(kind__in=("export.Completed", "contract.Proposed"))
        return list(events.values_list("kind", flat=True))

    def make_sync_due(self) -> None:
        Sync.objects.filter(next_run_at__gt=timezone.now()).update(next_run_at=timezone.now())

    def start_due_sync(self) -> None:
        run_as("api", background.schedule_imports)

    def import_one(self) -> None:
        run_as("api", background._run_next)

    def list_problems(self) -> list[ContactImport]:
        problems = ContactImport.objects.filter(status__in=("Failed", "Waiting"), resolution="none")
        return list(problems.order_by("created_at"))

    def skip(self, problem: ContactImport) -> None:
        action = "dismiss" if problem.status == "Failed" else "cancel"
        assert self.user.post(f"/admin/imports/{problem.id}/", {"action": action}).status_code == 302

    def create_export(self) -> ExportJob:
        return ExportFactory.create(destination=self.partner.recipient.destination, created_by="client:crm")

    def review_holds(self) -> None:
        Hold.objects.update(retry_at=None)
        run_as("worker", rechecks.run)
        run_as("worker", holds.run)

    def send(self, job: ExportJob) -> list[str] | None:
        """Give a worker the export. Return who is in the partner's file, or None if there is none."""
        if self.partner.run(job).status == Status.RUNNING:
            recover()
        if reload(job).status == Status.QUEUED:
            return None
        return self.partner.path(job).read_text(encoding="utf-8-sig").split()[1:]

    def catch_up_and_send(self, job: ExportJob | None = None) -> list[str] | None:
        run_imports()
        self.review_holds()
        return self.send(job or self.create_export())


MakeOffice = Callable[[str, str], Office]


@contextmanager
def open_office(
    content: str, naming: str, *, stack: Stack, clock: Clock, worker: LocalWorker, directory: Path
) -> Iterator[Office]:
    clock.set(at(0, SYNC_HOUR + 1))
    certificate = make_certificate(directory)
    with Relay("127.0.0.1", stack.partner.port) as relay, serve_files(certificate) as site:
        source = Source(content, naming, stack, relay, site)
        with (
            patch("django.utils.timezone.now", clock.now),
            patch.dict(os.environ, SSL_CERT_FILE=str(certificate)),
            patch("exports.imports.sources.files._wait_until_quiet", source.write_more),
        ):
            yield Office(source, stack, clock, worker)
