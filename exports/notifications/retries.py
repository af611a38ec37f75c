"""Decides when a subscription sends next. After a failure it tries again for two days, with pauses that double.

A message to people sums up all that waits: after a failure the next one has it. A webhook carries one event; one that
is refused is kept apart and tried again by itself, so that later ones need not wait for it.
"""

from collections.abc import Sequence
from datetime import timedelta
from typing import Any, Final

from django.db.models.functions import Greatest

from exports.leases import get_retry_delay
from exports.models import Channel, FeedEvent, RefusedEvent
from exports.models.base import ClockTimestamp
from exports.states import FeedKind

SHORTEST_PAUSE, LONGEST_PAUSE = timedelta(seconds=1), timedelta(hours=6)
"""After a failure. Each pause is as long as it has failed already, so that the gaps double."""
GIVE_UP_AFTER: Final = timedelta(days=2)
"""A webhook or an event that failed for so long is given up. Mail is tried for ever: its server is ours."""
MOST_REFUSED: Final = 100
"""Events kept apart. Whoever refuses more gets no later ones either, until a person has looked."""
SLOW: Final = timedelta(seconds=1)
"""A receiver that takes longer rests for as long, so that it has half of a sender's time at most."""


def find_refused(subscription: Any) -> RefusedEvent | None:
    """Return the refused event that is due first, if one is."""
    due = subscription.refused.filter(due_at__lte=subscription.now).select_related("event")
    found: RefusedEvent | None = due.order_by("due_at").first()
    return found


def go_on(subscription: Any, events: Sequence[FeedEvent], took: timedelta) -> dict[str, Any]:
    """Return the columns to change after a message that was accepted."""
    pause = timedelta(seconds=subscription.interval_seconds)
    if subscription.channel == Channel.WEBHOOK:
        pause = took if took > SLOW else timedelta(0)
        subscription.refused.filter(event__in=events).delete()
    if subscription.failing_since is not None:  # the others that failed since then: perhaps by no fault of their own
        subscription.refused.filter(since__gte=subscription.failing_since).update(due_at=ClockTimestamp())
    last = events[-1].number if events else subscription.newest
    return {"cursor": Greatest("cursor", last), "failing_since": None, "due_at": ClockTimestamp() + pause}


def try_later(subscription: Any, events: Sequence[FeedEvent], problem: str) -> dict[str, Any]:
    """Return the columns to change after a message that was not accepted."""
    since = subscription.failing_since or subscription.now
    failed_for = subscription.now - since
    changes = {
        "failing_since": since,
        "due_at": ClockTimestamp() + get_retry_delay(failed_for, SHORTEST_PAUSE, LONGEST_PAUSE),
    }
    if subscription.channel != Channel.MAIL and failed_for >= GIVE_UP_AFTER:
        _tell(subscription, FeedKind.SWITCHED_OFF, problem)
        return changes | {"is_active": False}
    if subscription.channel == Channel.WEBHOOK and _keep_apart(subscription, events[0], problem):
        changes["cursor"] = Greatest("cursor", events[0].number)
    return changes


def _keep_apart(subscription: Any, event: FeedEvent, problem: str) -> bool:
    """Plan when an event is tried again by itself; False when too many wait for that already."""
    refused = subscription.refused.filter(event=event).first()
    if refused is None:
        if subscription.refused.exclude(due_at=None).count() >= MOST_REFUSED:
            return False
        refused = RefusedEvent(subscription=subscription, event=event, since=subscription.now)
    failed_for = subscription.now - refused.since
    # Later than the receiver's own next turn, which another event then has.
    refused.problem, refused.due_at = problem, subscription.now + min(5 * failed_for, LONGEST_PAUSE)
    if failed_for >= GIVE_UP_AFTER:
        refused.due_at = None
        _tell(subscription, FeedKind.GIVEN_UP, problem)
    refused.save()
    return True


def _tell(subscription: Any, kind: FeedKind, problem: str) -> None:
    detail = f"{subscription.host}: {problem}"
    FeedEvent.objects.create(tenant_id=subscription.tenant_id, kind=kind, detail=detail)
