"""Groups the events of an email or chat message, and checks which of them still need a person.

A digest can be an hour or a day old, and nobody should be asked for a step that a colleague has taken.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import NamedTuple
from uuid import UUID

from exports.access import TenantScope, find_possible_aliases
from exports.contracts.versions import load_versions_without_terms
from exports.feed_kinds import FeedKind
from exports.models import Destination, FeedEvent
from exports.notifications.readers import Reader
from exports.queries.attention import MAX_EXPORTS, find_disputes, find_guarded, find_open_failures
from exports.queries.duplicates import find_open_duplicates
from exports.queries.exports import any_of
from exports.states import FailureReason, Status


@dataclass(frozen=True, slots=True)
class Topic:
    """Events of one kind and one partner, about which a message says the same.

    Attributes:
        is_settled: Whether they needed a person, and no longer do.
        proposal_id: The contract version that waits for approval.
        authors: The actors who count as that version's authors.
    """

    kind: FeedKind
    partner: Destination | None
    events: Sequence[FeedEvent]
    is_settled: bool = False
    is_second_copy: bool = False
    proposal_id: UUID | None = None
    authors: frozenset[str] = frozenset()

    def is_task_of(self, reader: Reader) -> bool:
        return reader.may_act_on(self.kind) and not self.is_settled and reader.actor not in self.authors

    def is_sent_by_default(self, reader: Reader) -> bool:
        return self.is_task_of(reader) or (self.kind.is_problem and reader.is_administrator)


class _TopicKey(NamedTuple):
    destination_id: UUID | None
    is_settled: bool
    is_second_copy: bool


def list_topics(events: Sequence[FeedEvent]) -> list[Topic]:
    """Return the topics of one tenant's events, most urgent first."""
    partners = Destination.objects.in_bulk({event.destination_id for event in events if event.destination_id})
    topics = []
    for kind in FeedKind:
        for key, grouped in _group(kind, [event for event in events if event.kind == kind]).items():
            partner = partners.get(key.destination_id)
            if kind is FeedKind.PROPOSED and partner:
                topics.append(_describe_proposal(partner, grouped))
            else:
                topics.append(Topic(kind, partner, grouped, key.is_settled, key.is_second_copy))
    return sorted(topics, key=lambda topic: topic.is_settled)


def _group(kind: FeedKind, events: Sequence[FeedEvent]) -> dict[_TopicKey, list[FeedEvent]]:
    settled = _find_settled(kind, events)
    groups = defaultdict(list)
    for event in events:
        is_second_copy = kind is FeedKind.FAILED and event.detail == FailureReason.ORIGINAL_DELIVERED
        groups[_TopicKey(event.destination_id, event.job_id in settled, is_second_copy)].append(event)
    return groups


def _find_settled(kind: FeedKind, events: Sequence[FeedEvent]) -> set[UUID]:
    """Return the IDs of the events' exports that "Needs attention" no longer lists for this reason."""
    job_ids = {event.job_id for event in events if event.job_id}
    if not job_ids:
        return set()

    scope = TenantScope(frozenset({events[0].tenant_id}))
    failures = find_open_failures(scope).filter(any_of("id", job_ids))
    listed: Iterable[UUID]
    match kind:
        case FeedKind.OUTCOME_UNKNOWN:
            listed = failures.filter(status=Status.OUTCOME_UNKNOWN).values_list("id", flat=True)
        case FeedKind.FAILED:
            listed = failures.filter(status=Status.FAILED).values_list("id", flat=True)
        case FeedKind.GUARDED:
            listed = find_guarded(scope).values_list("id", flat=True)
        case FeedKind.DISPUTED:
            listed = find_disputes(scope)
        case FeedKind.SENT_TWICE:
            listed = find_open_duplicates(scope, MAX_EXPORTS)
        case _:
            return set()
    return job_ids.difference(listed)


def _describe_proposal(partner: Destination, events: Sequence[FeedEvent]) -> Topic:
    versions = load_versions_without_terms([partner])[partner.id]
    if versions.proposed is None:
        return Topic(FeedKind.PROPOSED, partner, events, is_settled=True)
    authors = frozenset(find_possible_aliases(*versions.authors))
    return Topic(FeedKind.PROPOSED, partner, events, proposal_id=versions.proposed.id, authors=authors)
