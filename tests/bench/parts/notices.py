"""Measures how long the notices for a file of objections take to reach three partners by email."""

import time
from collections.abc import Iterator
from uuid import uuid4

from django.test import override_settings

from config.dev.demo.receivers import MailServer
from config.service_urls import mailer_options
from exports.models import ImportTarget, PrivacyNotice, PrivacyRequest, Tenant
from exports.privacy import processing
from tests.bench.bench import Bench
from tests.bench.parts.matching import create_tenant, import_rows
from tests.bench.results import Figure
from tests.support.factories import RecipientFactory
from tests.support.privacy import deliver
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

CONTACTS = 50_000
OBJECTIONS = 1_000
PARTNERS = 3
FILES = 4
"""How many files each partner has received."""
MAX_SECONDS = 1_800


def run(bench: Bench) -> Iterator[Figure]:
    people = {
        f"M{n:06}": {"email": f"member{n}@example.org", "phone": f"+4930{9_000_000 + n}"} for n in range(CONTACTS)
    }
    tenant = create_tenant(people)
    worker = LocalWorker()
    for _ in range(PARTNERS):
        account = bench.stack.partner.add_account(f"notices-{uuid4().hex[:8]}")
        terms = {"columns": ["external_id", "email", "phone"], "notices_to": f"{uuid4()}@partner.example"}
        recipient = RecipientFactory.create(account=account, tenant=tenant, terms=terms)
        for _ in range(FILES):
            deliver(recipient, worker)
    worker.join_threads()
    objectors = list(people)[:: CONTACTS // OBJECTIONS]
    import_rows(tenant, [{"external_id": key} for key in objectors], target=ImportTarget.OBJECTIONS)

    with MailServer() as server, override_settings(MAILERS={"default": mailer_options(server.url)}):
        seconds = _time_job(tenant)
    PrivacyRequest.objects.filter(tenant=tenant).update(process_at=None)  # Later parts would process them again.
    measure = f"notifying {PARTNERS} partners of {OBJECTIONS:,} objections"
    yield Figure(measure, seconds, "s", detail=f"{OBJECTIONS * PARTNERS:,} notices, from planning to the last email")
    yield Figure(f"{measure}, emails", len(server.mails), "", at_most=PARTNERS)


def _time_job(tenant: Tenant) -> float:
    sent = PrivacyNotice.objects.filter(request__tenant=tenant).exclude(sent_to="")
    started_at = time.monotonic()
    while sent.count() < OBJECTIONS * PARTNERS:
        assert time.monotonic() - started_at < MAX_SECONDS, "Some notices were not sent."
        run_as("worker", processing.run)
    return time.monotonic() - started_at
