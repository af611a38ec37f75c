"""Create exports through several web processes, and verify the results."""

import json
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import TYPE_CHECKING
from urllib.error import URLError
from urllib.request import Request, urlopen

from exports.models import ExportJob, OutboxMessage
from exports.states import FailureReason, Status
from tests.support.audit import find_violations
from tests.support.factories import ApiTestClient, Recipient
from tests.support.queries import get_evidence

if TYPE_CHECKING:
    from collections.abc import Sequence


CONCURRENCY = 6
TIMEOUT_SECONDS = 60.0
MAX_ATTEMPTS = 20


def create_exports(
    count: int, recipient: Recipient, api_client: ApiTestClient, web_urls: Sequence[str]
) -> set[uuid.UUID]:
    """Create `count` exports through the REST API, retrying failed requests, and return their IDs."""
    ids = [uuid.uuid4() for _ in range(count)]
    with ThreadPoolExecutor(CONCURRENCY) as pool:
        list(pool.map(lambda index: _create(ids[index], recipient, api_client, web_urls, index), range(count)))
    return set(ids)


def _create(
    job_id: uuid.UUID, recipient: Recipient, api_client: ApiTestClient, web_urls: Sequence[str], index: int
) -> None:
    body = json.dumps({"id": str(job_id), "destination_id": str(recipient.destination.id)}).encode()
    headers = {"Content-Type": "application/json", "Authorization": api_client.headers["authorization"]}
    for attempt in range(MAX_ATTEMPTS):
        web = web_urls[(index + attempt) % len(web_urls)]
        with suppress(URLError, TimeoutError, ConnectionError):
            request = Request(f"{web}/api/v1/exports/", body, headers)  # noqa: S310 - our own web process
            with urlopen(request, timeout=TIMEOUT_SECONDS) as response:  # noqa: S310 - our own web process
                assert response.status in (200, 201)
                return
        time.sleep(0.5)
    raise AssertionError(f"No web process accepted export {job_id}")


def is_idle() -> bool:
    """Return whether all exports have finished and all outbox messages have been published."""
    is_active = ExportJob.objects.filter(status__in=[Status.QUEUED, Status.RUNNING, Status.DELIVERING]).exists()
    return not is_active and not OutboxMessage.objects.filter(published_at=None).exists()


def claimed_by(pid: int) -> set[uuid.UUID]:
    """Return the IDs of the exports whose latest attempt was claimed by the process `pid`."""
    rows = ExportJob.objects.filter(claimed_by__contains=f":{pid}:")
    return set(rows.values_list("id", flat=True))


def verify_deliveries(requested: set[uuid.UUID], recipient: Recipient, *, max_interrupted: int) -> int:
    """Assert that the delivered files match the requested exports. Return the number of unknown outcomes.

    Up to `max_interrupted` exports may have been interrupted. All others must be completed. An interrupted
    export either has an unknown outcome or has failed with the reason `NOT_DELIVERED`.
    """
    jobs = {job.id: job for job in ExportJob.objects.all()}
    assert jobs.keys() == requested
    completed = [job for job in jobs.values() if job.status == Status.COMPLETED]
    unknown = [job for job in jobs.values() if job.status == Status.OUTCOME_UNKNOWN]
    not_delivered = [job for job in jobs.values() if job.failure_reason == FailureReason.NOT_DELIVERED]
    assert len(completed) + len(unknown) + len(not_delivered) == len(requested), {job.status for job in jobs.values()}
    interrupted = [*unknown, *not_delivered]
    assert len(interrupted) <= max_interrupted, [get_evidence(job) for job in interrupted]

    delivered = {path.name for path in recipient.inbox.glob("contacts-*.csv")}
    required = {recipient.file_path(job).name for job in completed}
    optional = {recipient.file_path(job).name for job in unknown}
    assert required <= delivered <= required | optional
    assert all(recipient.has_authorized_file(job) for job in completed)
    assert not OutboxMessage.objects.filter(published_at=None).exists()
    assert find_violations() == []
    return len(unknown)
