"""A simulated year in which nobody signs in. 63 days have every incident once, and `SCALE=6` makes it a year.

A CRM posts a full file at 02:00. At 06:00, one partner gets a delta, and on Mondays two others get a selection.
"""

import csv
from collections import Counter
from dataclasses import replace
from datetime import UTC, date, datetime, time, timedelta
from pathlib import Path
from time import monotonic
from typing import Any

import pytest
import redis
import requests

from config.dev.demo.receivers import MailServer
from config.dev.stack import Stack
from exports.models import ExportJob, Hold, Tenant
from exports.states import Status
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.factories import (
    ClientFactory,
    ContactFieldFactory,
    RecipientFactory,
    ScheduleFactory,
    TenantFactory,
    UserFactory,
)
from tests.support.factories.accounts import issue_token
from tests.support.faults.relay import AcceptMode, Relay
from tests.support.scale import SCALE
from tests.support.year.crm import Crm, Customers, as_csv, expect
from tests.support.year.installation import SETTLE_SECONDS, Installation, simulate_time

pytestmark = [pytest.mark.soak, pytest.mark.processes, pytest.mark.django_db(transaction=True, databases=ALIASES)]

DAYS = 63 * SCALE
CYCLE = 63
HELD, SKIPPED = "Held by a safety check", "Scheduled export skipped"
INCIDENTS: dict[str, tuple[range, set[str]]] = {
    "cut file": (range(14, 15), {"Import needs confirmation", HELD}),
    "error page": (range(20, 23), {"Import failed", HELD, SKIPPED}),
    "restarts": (range(26, 27), set()),
    "partners down": (range(28, 30), {"Partner cannot be reached", SKIPPED}),
    "downtime": (range(37, 39), {"Scheduled export missed"}),
    "stalled replica": (range(41, 50), {"Source stalled"}),
    "old file": (range(54, 58), {HELD, SKIPPED}),
}
"""The days of each incident in the cycle, which starts on a Monday, and the headlines that it must cause."""

CONSENTS = {"field": "opt_out", "values": ["no"]}
PARTNERS: dict[str, tuple[str, dict[str, Any]]] = {
    "agency": ("*", {"filters": [CONSENTS], "only_changes": True, "key_column": "external_id"}),
    "leases": ("1", {"filters": [{"field": "lease_end", "operator": "within_next_days", "values": ["120"]}, CONSENTS]}),
    "birthdays": ("1", {"filters": [{"field": "birthday", "operator": "anniversary_this_month"}, CONSENTS]}),
}
MAX_AGE_HOURS = 72


class Partner:
    """Loads each file that arrives, and deletes it."""

    def __init__(self, name: str, stack: Stack, relay: Relay, tenant: Tenant, first_day: date) -> None:
        weekday, terms = PARTNERS[name]
        account = replace(stack.partner.add_account(f"{name}-{tenant.slug}"), port=relay.port)
        terms = terms | {"columns": ["external_id", "email"], "max_import_age_hours": MAX_AGE_HOURS}
        recipient = RecipientFactory.create(tenant=tenant, account=account, terms=terms)
        times = {"cron_line": f"0 6 * * {weekday}", "next_run_at": at(first_day, 6), "window_hours": 12}
        ScheduleFactory.create(destination=recipient.destination, **times)
        self.name, self._inbox = name, recipient.inbox
        self.holds: dict[str, str] = {}
        self.is_owed = False

    def load(self) -> int:
        files = sorted(self._inbox.glob("*.csv"), key=lambda file: file.stat().st_mtime_ns)
        for file in files:
            self.holds = self.holds if self.name == "agency" else {}
            for row in csv.DictReader(file.read_text().splitlines()):
                if row["email"]:
                    self.holds[row["external_id"]] = row["email"]
                else:
                    del self.holds[row["external_id"]]
            file.unlink()
        return len(files)


def at(day: date, hour: int) -> datetime:
    return datetime.combine(day, time(hour), UTC)


class Year:
    def __init__(self, installation: Installation, stack: Stack, relay: Relay, broker: redis.Redis) -> None:
        self.installation, self.relay, self.broker = installation, relay, broker
        today = datetime.now(UTC).date()
        self.first_day = today + timedelta(days=7 - today.weekday())
        tenant = TenantFactory.create()
        UserFactory.create(is_superuser=True, email="owner@example.org")
        ContactFieldFactory.create(tenant=tenant, key="opt_out", type="boolean")
        ContactFieldFactory.create(tenant=tenant, key="lease_end", type="date")
        self.token = issue_token(ClientFactory.create(tenants=[tenant], scopes=["import"]), timedelta(days=DAYS + 60))
        self.partners = [Partner(name, stack, relay, tenant, self.first_day) for name in PARTNERS]
        self.crm = Crm(self.first_day)
        self.imported: Customers = {}
        self.as_of = installation.now
        self.is_running = False
        self.files: Counter[str] = Counter()

    def live(self, day: date, incident: str) -> None:
        self.crm.work(day - timedelta(days=1))
        for partner in self.partners:
            partner.is_owed |= partner.name == "agency" or day.weekday() == 0
        if incident in {"restarts", "downtime"}:
            self.installation.kill()
            self.is_running = False
        if incident == "downtime":
            return
        self.installation.set_clock(at(day, 2))
        if incident == "restarts":
            self.installation.restart_database()
            self.broker.flushdb()
        if not self.is_running:
            self.installation.start()
            self.installation.manage("retention", "remove_expired", "--once")
            self.is_running = True

        self.post_file(incident)
        self.installation.settle("exports.run_imports")
        # After the import, or an export that waited for the partner could rightly leave with yesterday's contacts.
        self.relay.set_accept_mode(AcceptMode.RESET if incident == "partners down" else AcceptMode.OPEN)
        if incident == "partners down":
            self.relay.cut()
        holds = Hold.objects.filter(ended_at=None).exclude(cause="Full")
        deadline = monotonic() + SETTLE_SECONDS
        while holds.exists() and not incident:
            assert monotonic() < deadline, (day, list(holds))
            self.installation.settle()
        self.installation.set_clock(at(day, 6))
        # On an ordinary day, the other jobs have nothing to do, or are woken on demand.
        self.installation.settle(*() if incident else ("exports.start_scheduled", "exports.report_late"))

    def post_file(self, incident: str) -> None:
        if incident == "error page":
            content = "<!DOCTYPE html>\n<html><body><h1>502 Bad Gateway</h1></body></html>\n"
        elif incident == "cut file":
            content = as_csv(dict(list(self.crm.customers.items())[: len(self.crm.customers) * 86 // 100]))
        else:
            if incident not in {"stalled replica", "old file"}:
                self.imported = dict(self.crm.customers)
            if incident != "old file":  # The job that reads a stalled replica does not know it.
                self.as_of = self.installation.now
            content = as_csv(self.imported)
        response = requests.post(
            f"http://{self.installation.address}/api/v1/imports/",
            params={"mode": "full", "as_of": self.as_of.isoformat()},
            data=content,
            headers={"Authorization": f"Token {self.token}", "Content-Type": "text/csv"},
            timeout=60,
        )
        assert response.status_code == 201, response.text

    def check_partners(self, day: date, incident: str) -> None:
        for partner in self.partners:
            if files := partner.load():
                assert partner.holds == expect(partner.name, self.imported, day), (day, incident, partner.name)
                partner.is_owed = False
                self.files[partner.name] += files
            assert incident or not partner.is_owed, f"{partner.name} got nothing on {day}."


def read_headlines(server: MailServer) -> set[str]:
    """Return what the new mails report, and forget them."""
    headlines = set()
    while server.mails:
        summaries = server.mails.pop().get_content().replace("\r\n", "\n").partition("\n\n-- ")[0].split("\n\n")
        headlines |= {summary.partition(":")[0] for summary in summaries}
    return headlines


@pytest.mark.timeout(600 + 10 * DAYS)
def test_deliveries_resume_by_themselves_and_only_incidents_send_mail(
    stack: Stack, spool: Path, empty_broker: redis.Redis
) -> None:
    with (
        MailServer() as mail,
        Relay("127.0.0.1", stack.partner.port) as relay,
        simulate_time(stack, spool, mail.url) as installation,
    ):
        year = Year(installation, stack, relay, empty_broker)
        previous, headlines = "", set()
        for number in range(DAYS):
            day = year.first_day + timedelta(days=number)
            incident = next((name for name, (days, _) in INCIDENTS.items() if number % CYCLE in days), "")
            year.live(day, incident)
            year.check_partners(day, incident)
            headlines |= read_headlines(mail)
            if not incident:  # The last digest of an incident can arrive on the next day.
                assert headlines == (INCIDENTS[previous][1] if previous else set()), (number, previous)
                headlines = set()
            previous = incident

        assert not ExportJob.objects.exclude(status__in=(Status.COMPLETED, Status.QUEUED)).exists()
        assert year.files.total() == ExportJob.objects.filter(status=Status.COMPLETED).count()
        assert find_violations() == []
        print(f"{DAYS} days, files: {dict(year.files)}")  # noqa: T201 - the soak test's result
