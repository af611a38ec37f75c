"""Measures what it costs to notify three partners by email of a file of objections, and of one ten times as long."""

import time
from collections.abc import Iterator
from uuid import UUID, uuid4

from django.test import override_settings

from config.dev.demo.receivers import MailServer
from config.service_urls import mailer_options
from exports.models import ImportTarget, PrivacyNotice, PrivacyRequest
from exports.privacy import processing
from tests.bench.bench import Bench
from tests.bench.parts.layouts import get_cpu_seconds
from tests.bench.parts.matching import create_tenant, import_rows
from tests.bench.results import Figure, compare, get_peak_memory
from tests.support.factories import RecipientFactory
from tests.support.privacy import deliver
from tests.support.worker import LocalWorker

CONTACTS = 50_000
OBJECTIONS = (500, 5_000)
PARTNERS = 3
FILES = 4
"""How many files each partner has received."""
MAX_SECONDS = 1_800
MAX_MEMORY_GROWTH = 1.05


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

    costs = []
    peaks = []
    for offset, count in enumerate(OBJECTIONS):
        objectors = list(people)[offset :: CONTACTS // count]
        import_rows(tenant, [{"external_id": key} for key in objectors], target=ImportTarget.OBJECTIONS)
        with MailServer() as server, bench.start_child() as child:
            costs.append(child.submit(get_cpu_seconds, _notify, tenant.id, server.url, count * PARTNERS).result())
            peaks.append(child.submit(get_peak_memory).result())
        PrivacyRequest.objects.filter(tenant=tenant).update(process_at=None)  # They would be processed again.
        detail = f"{count * PARTNERS:,} notices in {len(server.mails)} emails"
        yield Figure(f"CPU time for {count:,} objections", costs[-1], "s", detail=detail)

    few, many = OBJECTIONS
    yield compare(f"{many:,} objections", f"times the CPU time of {few}", [(costs[1], costs[0])], at_most=many / few)
    detail = f"{peaks[1]:.0f} MiB; {peaks[0]:.0f} MiB after {few} objections"
    yield Figure("growth of peak memory", peaks[1] / peaks[0], "times", at_most=MAX_MEMORY_GROWTH, detail=detail)


def _notify(tenant_id: UUID, mail_url: str, count: int) -> None:
    sent = PrivacyNotice.objects.filter(request__tenant_id=tenant_id).exclude(sent_to="")
    expected = sent.count() + count
    started_at = time.monotonic()
    with override_settings(MAILERS={"default": mailer_options(mail_url)}):
        while sent.count() < expected:
            assert time.monotonic() - started_at < MAX_SECONDS, "Some notices were not sent."
            processing.run()
