"""A claim, a cancellation and the console's pages beside many finished exports, against the same beside few."""

import time
import uuid
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from statistics import median

from django.contrib import admin
from django.db import connections
from django.test.utils import override_settings

from exports.actions.request_cancellation import CancellationInput, Recorded, request_cancellation
from exports.models import ExportJob
from exports.states import Claim, WriteResult
from tests.bench.bench import Bench
from tests.bench.datasets import CONTRACT, DESTINATION, LARGE_TENANT, copy_of, jobs
from tests.bench.places import BY
from tests.bench.results import Figure, format_rounds
from tests.support.factories import UserFactory
from tests.support.routing import RoleClient, role, run_as

FEW = 10_000
ROUNDS = 5
TIMES = 40
MOST = 1.5
PAGES = ("/admin/exports/exportjob/", "/admin/exports/exportjob/?attention=yes")


@dataclass(frozen=True, slots=True)
class Aged:
    """One data set, reached under two logins, and a person's browser there."""

    api: str
    worker: str
    browser: RoleClient

    def claim(self) -> None:
        """Claim a new export."""
        jobs = ExportJob.objects.db_manager(self.worker)
        names = {"worker_id": "bench", "contract_id": CONTRACT, "destination_id": DESTINATION}
        limits = {"checked_version": 1, "lease_seconds": 60, "max_running": 10**9}
        assert jobs.claim(job_id=self.create(), attempt_id=uuid.uuid4(), **names, **limits) is Claim.CLAIMED  # type: ignore[arg-type]

    def cancel(self) -> None:
        """Cancel a new export."""
        click = CancellationInput(
            tenant_id=LARGE_TENANT, job_id=self.create(), request_id=uuid.uuid4(), requested_by=BY, reason=None
        )
        assert isinstance(run_as(self.api, request_cancellation, click), Recorded)

    def create(self) -> uuid.UUID:
        """Create an export."""
        job_id = uuid.uuid4()
        names = {"tenant_id": LARGE_TENANT, "destination_id": DESTINATION, "delivery_key": job_id.hex}
        written = ExportJob.objects.db_manager(self.api).create_export(job_id=job_id, created_by=BY, **names)  # type: ignore[arg-type]
        assert written is WriteResult.APPLIED
        return job_id

    def open(self, page: str) -> None:
        """Open a page of the console."""
        answer = self.browser.get(page)
        assert answer.status_code == HTTPStatus.OK, f"{page}: {answer.status_code}"


def run(bench: Bench) -> Iterator[Figure]:
    """Yield each act's time in the large table as a multiple of that in the small one."""
    routed = override_settings(ALLOWED_HOSTS=["testserver"])
    admin.autodiscover()  # this process began as a worker, which has no console
    large_set, small_set = jobs(bench, bench.sizes.finished_jobs), jobs(bench, FEW)
    with copy_of(bench, small_set) as small, copy_of(bench, large_set) as large, routed:
        few, many = _reach(bench, "few", small), _reach(bench, "many", large)
        acts: dict[str, tuple[Callable[[], None], Callable[[], None]]] = {
            "create and claim": (few.claim, many.claim),
            "create and cancel": (few.cancel, many.cancel),
        }
        acts |= {f"page {page}": (partial(few.open, page), partial(many.open, page)) for page in PAGES}
        for name, pair in acts.items():
            rounds = [[_measure(act) for act in pair] for _ in range(ROUNDS)]
            ratios = [old / young for young, old in rounds]
            words = f"{median(old for _, old in rounds):.1f} ms; {format_rounds(ratios)}"
            yield Figure(name, median(ratios), "times as long", at_most=MOST, beside=words)
        for alias in (few.api, few.worker, many.api, many.worker):
            connections[alias].close()


def _reach(bench: Bench, name: str, database: str) -> Aged:
    api, worker = (bench.alias(f"{name}_{login}", login, database) for login in ("api", "worker"))
    browser = RoleClient(api)
    with role(api):
        browser.force_login(UserFactory.create(is_superuser=True))
    return Aged(api, worker, browser)


def _measure(act: Callable[[], None]) -> float:
    """Return the median of so many times, in milliseconds."""
    took = []
    for _ in range(TIMES):
        began = time.perf_counter()
        act()
        took.append((time.perf_counter() - began) * 1000)
    return median(took[1:])
