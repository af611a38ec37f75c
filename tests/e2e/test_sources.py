"""An export outlasts an outage of every kind of source, with only the real processes at work."""

import os
import sys
import time
from contextlib import ExitStack
from pathlib import Path

import pytest
from django.utils import timezone

from config.dev.partner import PartnerAccount
from config.dev.stack import Stack
from exports.choices import HoldCause
from exports.contacts.store import save_contacts
from exports.models import ContactImport, Hold, Sync
from exports.states import Status
from tests.support.audit import find_violations
from tests.support.console.pages import sign_in_with_all_roles, submit_form, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete, preview_and_confirm, run_imports
from tests.support.export_series import ExportSeries
from tests.support.factories import ContactFieldFactory, ExportFactory
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.installation import run_service, wait_for
from tests.support.processes import TIMINGS, worker_environment
from tests.support.queries import reload
from tests.support.roles import RoleClient
from tests.support.s3.partner import Server
from tests.support.servers.crm_databases import run_postgresql
from tests.support.servers.file_server import serve_files
from tests.support.servers.tls import make_certificate
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ENGINES = ("postgresql", "sftp", "s3", "https")
BUCKET = "consents"


class Sources:
    """A server of each kind behind a relay. Each has the consent of one contact, whose ID is its engine."""

    def __init__(self, servers: ExitStack, stack: Stack, moto: Server, certificate: Path) -> None:
        self.database = servers.enter_context(run_postgresql())
        self.folder = stack.partner.add_account("consents")
        self.moto = moto
        moto.client.create_bucket(Bucket=BUCKET)
        self.site = servers.enter_context(serve_files(certificate))
        ports = {
            "postgresql": self.database.port,
            "sftp": self.folder.port,
            "s3": int(moto.account.endpoint.rpartition(":")[2]),
            "https": int(self.site.url.rpartition(":")[2]),
        }
        self.relays = {engine: servers.enter_context(Relay("127.0.0.1", port)) for engine, port in ports.items()}

    def publish(self, consent: str) -> None:
        self.database.execute(f"CREATE OR REPLACE VIEW people AS SELECT 'postgresql' AS id, '{consent}' AS consent")
        path = self.folder.directory / "crm.csv"
        path.write_text(f"id,consent\nsftp,{consent}\n")
        os.utime(path, (0, time.time() - 60))
        self.moto.client.put_object(Bucket=BUCKET, Key="crm.csv", Body=f"id,consent\ns3,{consent}\n".encode())
        self.site.publish("/crm.csv", f"id,consent\nhttps,{consent}\n")

    def set_accept_mode(self, mode: AcceptMode) -> None:
        for relay in self.relays.values():
            relay.set_accept_mode(mode)

    def add_sync(self, user: RoleClient, engine: str) -> None:
        port = self.relays[engine].port
        url = f"/admin/imports/files/new/?engine={engine}"
        values: dict[str, object] = {"name": engine, "mode": "merge", "cron_line": "0 5 1 1 *"}
        if engine == "postgresql":
            url = "/admin/imports/syncs/new/"
            values.update(host="127.0.0.1", port=port, database="crm", tls_mode="encrypt", query="TABLE people")
            values.update(engine=engine, username="crm", password=self.database.password)
        elif engine == "sftp":
            values.update(host=self.folder.host, port=port, host_keys=self.folder.host_key, folder="/", pattern="*.csv")
            values.update(user=self.folder.username, password=self.folder.password)
        elif engine == "s3":
            account = self.moto.account
            values.update(endpoint=f"http://127.0.0.1:{port}", bucket=BUCKET, pattern="*.csv")
            values.update(access_key_id=account.access_key_id, secret_access_key=account.secret_access_key)
        else:
            values.update(url=f"https://127.0.0.1:{port}/crm.csv", mode="running")

        response = submit_form(user, url, **values)
        assert response.status_code == 302, text_of(response)
        run_imports()
        preview_and_confirm(user, response.url)


@pytest.mark.soak
def test_export_waits_while_every_kind_of_sync_tries_again(
    *,
    stack: Stack,
    spool: Path,
    moto: Server,
    partner: PartnerAccount,
    local_worker: LocalWorker,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    certificate = make_certificate(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
    monkeypatch.setattr("exports.imports.sources.files.MIN_QUIET_SECONDS", 0)  # Only for the set-up.
    filters = [{"field": "consent", "values": ["yes"]}]
    mailer = ExportSeries(partner, local_worker, columns=["external_id"], filters=filters)
    tenant = mailer.recipient.tenant
    delete(tenant)
    ContactFieldFactory.create(tenant=tenant, key="consent", type="boolean")
    save_contacts(tenant.id, {person: {"consent": "yes"} for person in (*ENGINES, "loyal")})
    user = sign_in_with_all_roles(tenant)

    with ExitStack() as running:
        sources = Sources(running, stack, moto, certificate)
        sources.publish(consent="yes")
        for engine in ENGINES:
            sources.add_sync(user, engine)

        # The machine is off over the times of the syncs and the export, and starts before its network does.
        sources.publish(consent="no")
        sources.set_accept_mode(AcceptMode.RESET)
        Sync.objects.update(next_run_at=timezone.now())
        job = ExportFactory.create(destination=mailer.recipient.destination)
        environment = worker_environment(stack.broker.url(), spool)
        defaults = {name: value for name, value in environment.items() if name not in TIMINGS}
        command = [
            sys.executable,
            "manage.py",
            "serve",
            "worker",
            "dispatcher",
            "maintenance",
            "bulk",
            "imports",
            "beat",
        ]
        service = running.enter_context(run_service(command, defaults, tmp_path / "serve.log"))

        wait_for(service, lambda: ContactImport.objects.exclude(failing_since=None).count() == len(ENGINES))
        wait_for(service, Hold.objects.filter(cause=HoldCause.SOURCES, ended_at=None).exists)
        sources.set_accept_mode(AcceptMode.OPEN)
        wait_for(service, lambda: reload(job).status == Status.COMPLETED)

    assert mailer.path(job).read_text(encoding="utf-8-sig").split() == ["external_id", "loyal"]
    assert reload(job).attempt_count == 1
    assert not ContactImport.objects.exclude(status="Completed").exists()
    assert find_violations() == []
