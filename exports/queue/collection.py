"""Keeps an export queued until its partner comes for the file (invariant I5).

So a cancellation works until then, the file obeys every objection up to then, and no file lies around.
"""

from datetime import datetime, timedelta
from typing import Final, NamedTuple
from uuid import UUID

from django.db import transaction
from django.db.models import QuerySet

from exports.choices import HoldCause
from exports.contracts.connection import Collectors
from exports.models import ExportJob, Hold, Link, LinkMail
from exports.models.base import ClockTimestamp
from exports.models.links import CODE_LIFETIME
from exports.sql import execute, lock_by_name

NOT_COLLECTED: Final = "Its link expired before a file was collected."
_REASON: Final = "The file is built when the partner comes for it."

_COLLECTION: Final = """
SELECT expires_at, coalesce(expires_at <= clock_timestamp(), false),
       coalesce(asked_at > clock_timestamp() - %(lifetime)s::interval, false),
       coalesce(asked_at > (SELECT max(created_at) FROM holds WHERE job_id = %(job_id)s AND cause = 'Collection'),
                false)
FROM (SELECT min(l.expires_at) AS expires_at,
             max(c.used_at) FILTER (WHERE l.address = ANY (%(addresses)s::text[])) AS asked_at
      FROM links l LEFT JOIN link_codes c ON c.link_id = l.id WHERE l.job_id = %(job_id)s) facts
"""


class Collection(NamedTuple):
    """How far the collection of an export's file has got, by the database's clock.

    Attributes:
        expires_at: None until the export has links.
        is_wanted: Whether someone who may collect the file has entered a code so recently that they are still there.
        was_asked_for: Whether such a code was entered since the export last began to wait.
    """

    expires_at: datetime | None
    is_past_deadline: bool
    is_wanted: bool
    was_asked_for: bool

    @property
    def has_expired(self) -> bool:
        return self.is_past_deadline and not self.is_wanted


def load_collection(job_id: UUID, collectors: Collectors) -> Collection:
    parameters = {"job_id": job_id, "addresses": list(collectors.addresses), "lifetime": CODE_LIFETIME}
    return Collection(*execute(_COLLECTION, parameters)[0])


def lock_collection(job_id: UUID) -> None:
    """Serialize an export's codes and the start of its wait. Otherwise a wait could begin just after its code."""
    lock_by_name(f"exports.collection:{job_id}")


@transaction.atomic
def hold_unless_wanted(job: ExportJob, collectors: Collectors, created_by: str) -> bool:
    """Make an export wait, and have its links mailed, unless someone has come for it. Return whether it waits."""
    lock_collection(job.id)
    collection = load_collection(job.id, collectors)
    if collection.is_wanted:
        return False
    if _find_wait(job.id).exists():
        return True

    expires_at = collection.expires_at or execute("SELECT clock_timestamp()")[0][0] + timedelta(days=collectors.days)
    links = Link.objects.filter(job_id=job.id)
    links.filter(mailed_at=None).update(mail_at=ClockTimestamp())
    if collection.was_asked_for:  # They were told that we would write.
        links.update(next_mail=LinkMail.AGAIN, mail_at=ClockTimestamp())
    new = [Link(job_id=job.id, address=address, expires_at=expires_at) for address in collectors.addresses]
    Link.objects.bulk_create(new, ignore_conflicts=True)
    Hold.objects.create(
        job_id=job.id,
        version=job.version,
        tenant_id=job.tenant_id,
        cause=HoldCause.COLLECTION,
        reason=_REASON,
        created_by=created_by,
        until=expires_at,
    )
    return True


def end_wait(job_id: UUID, ended_by: str) -> None:
    _find_wait(job_id).update(ended_at=ClockTimestamp(), ended_by=ended_by, ended_reason="They entered their code.")


def _find_wait(job_id: UUID) -> QuerySet[Hold]:
    return Hold.objects.filter(job_id=job_id, cause=HoldCause.COLLECTION, ended_at=None)
