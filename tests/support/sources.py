"""A sender who puts a file on a real server every day, a sync that fetches it, and a partner who gets an export."""

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from pathlib import Path
from unittest.mock import patch
from uuid import uuid4

from django.db.models import DateTimeField, F
from django.utils import timezone

from config.dev.stack import Stack
from exports.contacts.store import save_contacts
from exports.imports import background
from exports.models import ContactImport, ExportJob, Hold, Sync
from exports.queue import holds
from exports.states import Status
from exports.transports.remote.session import RemoteFile
from exports.worker import rechecks
from tests.support.console.pages import sign_in_with_all_roles, submit_form, text_of
from tests.support.contacts import delete, preview_and_confirm, run_imports
from tests.support.export_series import ExportSeries
from tests.support.factories import ContactFieldFactory, ExportFactory, ListFactory
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.lists import not_on
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.servers.file_server import FileServer, serve_files
from tests.support.servers.tls import make_certificate
from tests.support.worker import LocalWorker

PEOPLE = [f"p{number:02}" for number in range(30)]
"""Each of them opts out on the day of their number."""
ERROR_PAGE = "<!DOCTYPE html>\n<html><body><h1>502 Bad Gateway</h1></body></html>\n"
CONTENTS = ("objections", "list", "changes", "full")
NAMINGS = ("dated", "numbered", "overwritten", "https")


@dataclass(eq=False)
class Upload:
    day: int
    name: str
    text: str
    opt_outs: set[str]


class Source:
    """The sender, and its SFTP or HTTPS server. `content` is one of CONTENTS, and `make()` has the namings."""

    def __init__(self, content: str, naming: str, stack: Stack, relay: Relay, site: FileServer) -> None:
        self.content = content
        self.naming = naming
        self.account = stack.partner.add_account(f"crm-{uuid4().hex[:8]}")
        self.files: dict[str, Upload] = {}
        self.growing: Upload | None = None
        self._relay = relay
        self._site = site
        self._is_up = True
        self._writes = 0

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

    def make(self, day: int, text: str | None = None) -> Upload:
        """Return a day's file, or else one of its name that has only `text`."""
        names = {
            "dated": f"crm-{date(2024, 12, 23) + timedelta(days=day)}.csv",
            "numbered": f"crm-{day + 7}.csv",
            "numbered within a date": f"crm-2024-12-23-no{day}.csv",
        }
        name = names.get(self.naming, "crm.csv")
        if text is not None:
            return Upload(day, name, text, set())
        if self.content in {"objections", "list"}:
            return Upload(day, name, f"external_id\n{PEOPLE[day]}\n", {PEOPLE[day]})

        # A file of changes also has the next two objectors, so importing it late undoes their opt-outs.
        people = PEOPLE if self.content == "full" else PEOPLE[day : day + 3]
        opt_outs = {person for person in people if person <= PEOPLE[day]}
        rows = "".join(f"{person},{person not in opt_outs}\n" for person in people)
        return Upload(day, name, f"external_id,consent\n{rows}", opt_outs)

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
        self._writes += 1  # SFTP has whole seconds.
        modified_at = time.time() - 3_600 + self._writes
        os.utime(path, (modified_at, modified_at))
        self._publish()

    def _publish(self) -> None:
        if not self._is_up:
            self._site.responses["/crm.csv"] = b"HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n"
        elif upload := self.files.get("crm.csv"):
            self._site.publish("/crm.csv", upload.text, missing_bytes=5 if upload is self.growing else 0)


class Office:
    """An organization whose daily sync has imported the file of day 0. Each method is one process's or user's step."""

    def __init__(self, source: Source, stack: Stack, worker: LocalWorker) -> None:
        self.source = source
        account = stack.partner.add_account(f"mailer-{uuid4().hex[:8]}")
        filters = [{"field": "consent", "values": ["yes"]}]
        self.partner = ExportSeries(account, worker, columns=["external_id"], filters=filters)
        self.tenant = self.partner.recipient.tenant
        self.user = sign_in_with_all_roles(self.tenant)
        delete(self.tenant)
        ContactFieldFactory.create(tenant=self.tenant, key="consent", type="boolean")
        save_contacts(self.tenant.id, {person: {"consent": "True"} for person in PEOPLE})
        self._set_up_sync()

    def _set_up_sync(self) -> None:
        source = self.source
        now = timezone.now()
        values = {"name": "CRM", "cron_line": f"{now.minute} {now.hour} * * *", "mode": "merge", **source.describe()}
        if source.content == "full":
            values["mode"] = "full"
        elif source.content == "objections":
            values["into"] = "objections"
        elif source.content == "list":
            values["into"] = ListFactory.create(tenant=self.tenant, name="Robinson", kind="id").id
            self.partner.change_contract(filters=[not_on("Robinson", "id")])
        source.put(0)
        engine = "https" if source.naming == "https" else "sftp"
        response = submit_form(self.user, f"/admin/imports/files/new/?engine={engine}", **values)
        assert response.status_code == 302, text_of(response)
        run_imports()
        preview_and_confirm(self.user, response.url)

    def pass_time(self, duration: timedelta) -> None:
        """Move all files, imports and holds into the past, while no process runs."""
        for path in self.source.account.directory.glob("crm*"):
            modified_at = path.stat().st_mtime - duration.total_seconds()
            os.utime(path, (modified_at, modified_at))
        for model in (ContactImport, Hold):
            times = [field.name for field in model._meta.fields if isinstance(field, DateTimeField)]
            model.objects.update(**{name: F(name) - duration for name in times})
        Sync.objects.filter(next_run_at__lte=timezone.now()).update(next_run_at=F("next_run_at") - duration)
        Sync.objects.update(listed_at=F("listed_at") - duration)
        runs = list(ContactImport.objects.filter(file_version__contains=" ").only("file_version"))
        for run in runs:
            size, _, written_at = run.file_version.partition(" ")
            run.file_version = f"{size} {datetime.fromisoformat(written_at) - duration}"
        ContactImport.objects.bulk_update(runs, ["file_version"])

    def begin_day(self) -> None:
        self.pass_time(timedelta(days=1))
        self.make_sync_due()

    def make_sync_due(self) -> None:
        Sync.objects.filter(next_run_at__gt=timezone.now()).update(next_run_at=timezone.now())

    def start_due_sync(self) -> None:
        run_as("api", background.schedule_imports)

    def import_one(self) -> None:
        run_as("api", background._run_next)

    def list_problems(self) -> list[ContactImport]:
        problems = ContactImport.objects.filter(status__in=("Failed", "Waiting"), is_dismissed=False)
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


@contextmanager
def open_office(content: str, naming: str, stack: Stack, worker: LocalWorker, directory: Path) -> Iterator[Office]:
    certificate = make_certificate(directory)
    with Relay("127.0.0.1", stack.partner.port) as relay, serve_files(certificate) as site:
        source = Source(content, naming, stack, relay, site)
        with (
            patch.dict(os.environ, SSL_CERT_FILE=str(certificate)),
            patch("exports.imports.sources.files._wait_until_quiet", source.write_more),
        ):
            yield Office(source, stack, worker)
