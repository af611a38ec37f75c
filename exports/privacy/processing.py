"""The background job for privacy. It notifies partners, completes erasures and deletes expired downloads."""

import logging
from collections import defaultdict
from collections.abc import Sequence
from datetime import timedelta
from typing import Final, NamedTuple
from uuid import UUID

from django.db import transaction
from django.db.models import F, Min, prefetch_related_objects
from django.db.models.functions import Now
from django.utils import timezone

from exports.background.backlogs import Backlog, get_retry_delay, isolate_failures, select_unlocked
from exports.background.tenant_threads import TenantThreads, list_tenants
from exports.errors import describe_internal_error, redact
from exports.models import (
    DeletionCause,
    ExportAttemptEvent,
    PrivacyNotice,
    PrivacyRequest,
    RequestKind,
    StoredFile,
)
from exports.models.base import ClockTimestamp
from exports.privacy.disclosures import Disclosure, find_uncovered_disclosures
from exports.privacy.erasure import continue_erasure
from exports.privacy.notices import BATCH_SIZE, NOTICES
from exports.privacy.sending import find_due_notices, queue_notices, send_next_notices
from exports.queries.rewinds import find_disclosure_gaps, find_open_rewind
from exports.sql import execute
from exports.states import EventKind, Status

logger = logging.getLogger(__name__)

MAX_RUN_SECONDS = 20.0
MIN_DELAY = timedelta(seconds=5)
MAX_DELAY = timedelta(hours=1)
"""The maximum delay before an unfinished privacy request is processed again.

The delay grows with the request's age: a request that is ten minutes old waits another ten minutes. The
delay always stays between MIN_DELAY and MAX_DELAY.
"""
COMMIT_MARGIN: Final = timedelta(minutes=1)
"""The maximum expected duration of the transaction that creates a privacy request.

An export or correction that starts before the transaction commits may miss the request.
"""

REQUESTS: Final = Backlog(PrivacyRequest.objects.filter(process_at__isnull=False), F("process_at"))
# A new file needs no wake-up: the job's slow poll finds it long before it expires.
STORED_FILES: Final = Backlog(StoredFile.objects.with_content(), F("expires_at"))
BACKLOGS: Final = (REQUESTS, NOTICES, STORED_FILES)

_HAS_OUTLIVING_FILE: Final = """
SELECT EXISTS (
    SELECT FROM (SELECT id FROM export_jobs WHERE tenant_id = %(tenant_id)s::uuid AND status = 'Running'
                 UNION ALL
                 SELECT job_id FROM stored_files WHERE deleted_at IS NULL) leaving,
    LATERAL (SELECT FROM export_jobs j
             WHERE j.id = leaving.id AND j.tenant_id = %(tenant_id)s::uuid
               AND exports_outlives_objection(j, %(objected)s::text[]) OFFSET 0) outliving)
"""
# With EXISTS, statistics from before a file of objections would have all open notices read for each request.
_RECORD_FINISHED: Final = """
UPDATE privacy_requests SET finished_at = statement_timestamp() WHERE id = ANY (ARRAY(
    SELECT id FROM privacy_requests r
    WHERE finished_at IS NULL AND lifted_at IS NULL
      AND (kind = 'Objection' AND planned_at IS NOT NULL OR erased_at IS NOT NULL)
      AND (SELECT bool_and(closed_at IS NOT NULL) FROM privacy_notices WHERE request_id = r.id) IS NOT FALSE
      AND (SELECT bool_or(state = 'Confirmed') OR bool_and(state = 'Rejected')
           FROM privacy_links WHERE request_id = r.id) IS NOT FALSE
    FOR NO KEY UPDATE SKIP LOCKED))
"""

_threads = TenantThreads()


class _Account(NamedTuple):
    """Where a partner received files. Its accounts may belong to different people, so each gets its own notice."""

    destination_id: UUID
    name: str


def run() -> None:
    """Process all privacy requests that are due, send pending notices to partners, and delete expired files.

    Several workers can safely run this function at the same time.
    """
    _threads.run(_find_due_tenants, _take_next_step, MAX_RUN_SECONDS)
    StoredFile.objects.filter(pk__in=STORED_FILES.find_due()).delete_content(DeletionCause.EXPIRY)
    _record_finished()


def _record_finished() -> None:
    """Give `finished_at` to the requests that can no longer be overdue. Their last step may have been a user's."""
    execute(_RECORD_FINISHED)


def _find_due_tenants() -> list[UUID]:
    requests = list_tenants(REQUESTS.find_due(), "tenant_id", "process_at")
    return requests + list_tenants(find_due_notices(), "destination__tenant_id", "due_at")


def _take_next_step(tenant_id: UUID) -> bool:
    """Process a batch of requests, and send one account's notices. Return False if nothing is due."""
    count = _process_next_requests(tenant_id)
    # After a full batch, the next may have more notices for the same emails.
    return count == BATCH_SIZE or send_next_notices(tenant_id) or count > 0


def _process_next_requests(tenant_id: UUID) -> int:
    with transaction.atomic():
        requests = list(select_unlocked(REQUESTS.find_due().filter(tenant_id=tenant_id))[:BATCH_SIZE])
        if requests:
            prefetch_related_objects(requests, "links")
            isolate_failures(requests, _process_and_record, _record_failure)
    return len(requests)


def _process_and_record(requests: Sequence[PrivacyRequest]) -> None:
    with transaction.atomic():
        is_under_review = find_open_rewind() is not None  # The review may find more delivered files.
        settled = {request.id for request in requests if _get_age(request) > COMMIT_MARGIN and not is_under_review}
        finished = _process(requests) & settled
        PrivacyRequest.objects.filter(id__in=finished).update(process_at=None, problem="")
        if unfinished := [request for request in requests if request.id not in finished]:
            _postpone(unfinished, problem="")


def _record_failure(request: PrivacyRequest, error: Exception) -> None:
    logger.error("privacy_request_failed", exc_info=redact(error), extra={"privacy_request_id": str(request.id)})
    _postpone([request], describe_internal_error(error))


def _postpone(requests: Sequence[PrivacyRequest], problem: str) -> None:
    """Keep the requests together, so that notices that wait for the same delivery still share an email."""
    delay = get_retry_delay(min(map(_get_age, requests)), MIN_DELAY, MAX_DELAY)
    rows = PrivacyRequest.objects.filter(id__in=[request.id for request in requests])
    rows.update(process_at=Now() + delay, problem=problem)


def _get_age(request: PrivacyRequest) -> timedelta:
    return timezone.now() - request.extended_at


def _process(requests: Sequence[PrivacyRequest]) -> set[UUID]:
    """Plan the notices of a tenant's requests, and continue erasures. Return the IDs of those with nothing left."""
    tenant_id = requests[0].tenant_id
    # Checked before planning: an export that is authorized in between is then seen by one of the two queries.
    running_since = ExportAttemptEvent.objects.filter(
        job__tenant_id=tenant_id, job__status=Status.RUNNING, attempt_id=F("job__attempt_id"), kind=EventKind.CLAIMED
    ).aggregate(since=Min("recorded_at"))["since"]
    scopes = {tuple(request.purposes) for request in requests if request.is_narrow}
    awaiting_file = {scope for scope in scopes if _has_outliving_file(tenant_id, scope)}
    postponed = _plan_notices(tenant_id, requests)

    planned = []
    for request in requests:
        may_be_in_flight = running_since is not None and running_since < request.extended_at + COMMIT_MARGIN
        if request.id not in postponed and not may_be_in_flight:
            planned.append(request)
    rows = PrivacyRequest.objects.filter(id__in=[request.id for request in planned])
    rows.filter(planned_at=None).update(planned_at=ClockTimestamp())

    finished = set()
    for request in planned:
        is_erasure = request.kind == RequestKind.ERASURE
        if continue_erasure(request) if is_erasure else tuple(request.purposes) not in awaiting_file:
            finished.add(request.id)
    return finished


def _has_outliving_file(tenant_id: UUID, objected: Sequence[str]) -> bool:
    """Return whether a file that an objection does not stop can still leave, and would then need a notice."""
    ((found,),) = execute(_HAS_OUTLIVING_FILE, {"tenant_id": tenant_id, "objected": list(objected)})
    return bool(found)


def _plan_notices(tenant_id: UUID, requests: Sequence[PrivacyRequest]) -> set[UUID]:
    """Create a notice for each account that may have received a person's data, in exports that no notice covers yet.

    An account's notice is postponed while a file with the person is on its way there. Otherwise the partner could
    delete the person, and then load them again. Return the IDs of the requests with a postponed notice.
    """
    uncovered = find_uncovered_disclosures(tenant_id, requests)
    possible_recipients = _find_possible_recipients(tenant_id)
    notices, postponed = [], set()
    for request in requests:
        by_account = _group_by_account(uncovered[request.id])
        known_recipients = {account.destination_id for account in by_account}
        known_recipients.update(notice.destination_id for notice in request.notices.all())
        for destination_id in possible_recipients - known_recipients:
            by_account[_Account(destination_id, name="")] = []

        for account, disclosures in by_account.items():
            if any(disclosure.export.status == Status.DELIVERING for disclosure in disclosures):
                postponed.add(request.id)
                continue
            notice = PrivacyNotice(
                request=request,
                destination_id=account.destination_id,
                account=account.name,
                export_ids=[disclosure.export.id for disclosure in disclosures],
                contact_ids=sorted({number for disclosure in disclosures for number in disclosure.contact_ids}),
            )
            notices.append(notice)
    queue_notices(notices)
    return postponed


def _group_by_account(disclosures: list[Disclosure]) -> dict[_Account, list[Disclosure]]:
    """Return the files that may have arrived, by the account that they went to."""
    by_account = defaultdict(list)
    for disclosure in disclosures:
        if disclosure.may_have_arrived:
            by_account[_Account(disclosure.export.destination_id, disclosure.contract.account)].append(disclosure)
    return by_account


def _find_possible_recipients(tenant_id: UUID) -> set[UUID]:
    """Return the partners that might have received anyone's data in an unrecorded delivery.

    After a database restore or failover, there may be no record of which contacts a delivered file
    contained. An operator must decide whether to notify its recipient. An automatic notice could reveal
    the person's identity to a partner that never received that person's data (invariant I11).

    This also concerns requests that match no contact, because the contact may have been lost too.
    """
    return {scan.destination_id for gap in find_disclosure_gaps(tenant_id) for scan in gap.scans}
