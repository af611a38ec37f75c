"""The codes by which someone who opens a link proves that they can read its address's email."""

import secrets
from datetime import timedelta
from typing import Final

from django.db import transaction
from django.db.models import F, QuerySet
from django.utils.crypto import constant_time_compare, salted_hmac

from exports.actor_names import ActorKind
from exports.models import Link, LinkCode
from exports.models.base import ClockTimestamp
from exports.models.links import CODE_LIFETIME
from exports.queue.collection import end_wait, lock_collection

DIGITS: Final = 8
MAX_GUESSES: Final = 5
MAX_CODES_PER_HOUR: Final = 5


def issue_code(link: Link) -> str | None:
    """Return a new code, which replaces the link's earlier ones, or None if it has had too many in the last hour."""
    code = f"{secrets.randbelow(10**DIGITS):0{DIGITS}}"
    with transaction.atomic():
        lock_collection(link.job_id)
        if link.codes.filter(created_at__gt=ClockTimestamp() - timedelta(hours=1)).count() >= MAX_CODES_PER_HOUR:
            return None
        LinkCode.objects.create(link=link, digest=_hash(link, code))
    return code


def find_open_code(link: Link) -> QuerySet[LinkCode]:
    """Return the link's latest code, if it can still be entered."""
    latest = link.codes.filter(id__in=link.codes.order_by("-id").values("id")[:1])
    return latest.filter(used_at=None, guesses__lt=MAX_GUESSES, created_at__gt=ClockTimestamp() - CODE_LIFETIME)


def redeem_code(link: Link, entered: str) -> LinkCode | None:
    """Count a guess. If it is right, use the code up, let the export start, and return the code."""
    with transaction.atomic():
        lock_collection(link.job_id)
        code = find_open_code(link).first()
        if code is None:
            return None
        stored = LinkCode.objects.filter(id=code.id)
        if not constant_time_compare(code.digest, _hash(link, entered)):
            stored.update(guesses=F("guesses") + 1)
            return None
        stored.update(used_at=ClockTimestamp())
        end_wait(link.job_id, ActorKind.COLLECTOR.add_prefix(link.address))
    return code


def _hash(link: Link, code: str) -> str:
    # Eight digits are quickly tried, so the hash needs a key that the database does not have.
    return salted_hmac(f"exports.link-code:{link.key}", code, algorithm="sha256").hexdigest()
