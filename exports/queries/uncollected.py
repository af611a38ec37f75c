"""Finds the exports whose partner should have collected a file, and has not."""

from datetime import timedelta
from typing import Any, Final
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Coalesce, JSONArray, Least, Now

from exports.access import TenantScope
from exports.choices import TransportKind
from exports.models import CreationRequest, DeletionCause, ExportJob, ExportRejection, Link, StoredFile
from exports.queries.attention import MAX_STUCK, is_not_dismissed
from exports.queries.history import DownloadState, load_histories
from exports.states import Status

MAX_AGE: Final = timedelta(days=90)
_COLLECTED: Final = [kind for kind in TransportKind if kind.traits.is_collected]


def find_uncollected(scope: TenantScope) -> QuerySet[Any]:
    """Return those that were rejected, or whose unfetched file is gone or blocked, until dismissed or run again.

    Each has its `name`, whether its file `is_gone`, and the time at which it was `lost_at`, or if blocked, stored.
    A later export to the partner with that name and selection counts as running it again.
    """
    lost = StoredFile.objects.gone_unfetched().filter(job_id=OuterRef("id"))
    request = CreationRequest.objects.filter(job_id=OuterRef("id"))
    named = ExportJob.objects.annotate(name=Subquery(request.values("name"))).alias(
        mailing=Subquery(request.values(terms=JSONArray("name", "selection__rules", "selection__numbers")))
    )
    later = named.filter(
        destination=OuterRef("destination"), created_at__gt=OuterRef("created_at"), mailing=OuterRef("mailing")
    )
    is_lost = Exists(lost.exclude(deletion_cause=DeletionCause.RECALL))
    uncollected = named.filter(
        Q(status=Status.REJECTED) | is_lost | Q(id__in=_find_blocked(scope)),
        ~Exists(later.exclude(status__in=(Status.CANCELED, Status.STOPPED))),
        is_not_dismissed(),
        destination__kind__in=_COLLECTED,
        destination__is_enabled=True,
        created_at__gt=Now() - MAX_AGE,
    )
    rejections = ExportRejection.objects.filter(job_id=OuterRef("id"))
    uncollected = uncollected.annotate(
        is_gone=Exists(lost),
        lost_at=Coalesce(
            Subquery(lost.values(at=Least("expires_at", "deleted_at"))),
            Subquery(rejections.values("recorded_at")[:1]),
            "delivery_authorized_at",
        ),
    )
    return scope.narrow(uncollected).select_related("destination").order_by("created_at")


def _find_blocked(scope: TenantScope) -> list[UUID]:
    """Each unfetched file takes queries of its own, but few exist, because a file is kept for only an hour."""
    files = StoredFile.objects.with_content().never_downloaded()
    jobs = scope.narrow(ExportJob.objects.filter(id__in=files.values("job_id"), destination__kind__in=_COLLECTED))
    histories = load_histories(jobs.select_related("destination"))
    return [job_id for job_id, history in histories.items() if history.download_state is DownloadState.BLOCKED]


def is_uncollected(job: ExportJob) -> bool:
    scope = TenantScope(frozenset({job.tenant_id}))
    return job.destination.traits.is_collected and find_uncollected(scope).filter(id=job.id).exists()


def find_unmailed(scope: TenantScope) -> QuerySet[Link]:
    """Return the links of waiting exports whose latest email could not be sent."""
    links = Link.objects.filter(mail_at__isnull=False, job__status=Status.QUEUED).exclude(problem="")
    return scope.narrow(links, "job__tenant_id").select_related("job__destination").order_by("id")[:MAX_STUCK]
