"""Groups the events of an email or chat message, and checks which of them still need a person.

A digest can be an hour or a day old, and nobody should be asked for a step that a colleague has taken.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import NamedTuple
from uuid import UUID

from exports.access import IMPORT_PERMISSIONS, TenantScope, find_possible_aliases
from exports.contracts.versions import load_versions_without_terms
from exports.feed_kinds import FeedKind
from exports.models import ContactImport, Destination, FeedEvent
from exports.models.imports import IS_OPEN_FAILURE, PAUSED_STATUSES
from exports.notifications.readers import Reader
from exports.queries.attention import MAX_EXPORTS, STALLED_SOURCES, find_disputes, find_guarded, find_open_failures
from exports.queries.duplicates import find_open_duplicates
from exports.queries.exports import any_of
from exports.queries.tokens import find_expiring_tokens
from exports.states import FailureReason, Status


@dataclass(frozen=True, slots=True)
class Topic:
    """Events of one kind and one partner, about which a message says the same.

    Attributes:
        permissions: Whoever has one of them can act on these events.
        is_settled: Whether they needed a person, and no longer do.
        proposal_id: The contract version that waits for approval.
        authors: The actors who count as that version's authors.
    """

    kind: FeedKind
    partner: Destination | None
    events: Sequence[FeedEvent]
    permissions: tuple[str, ...]
    is_settled: bool = False
    is_second_copy: bool = False
    proposal_id: UUID | None = None
    authors: frozenset[str] = frozenset()

    @property
    def record_id(self) -> UUID | None:
        """The export, contract version, import, schedule or token that all its events are about, if there is one."""
        ids = {_get_record_id(event) for event in self.events}
        only_id = ids.pop() if len(ids) == 1 else None
        return self.proposal_id or only_id

    def is_task_of(self, reader: Reader) -> bool:
        return reader.has_any(self.permissions) and not self.is_settled and reader.actor not in self.authors

    def is_sent_by_default(self, reader: Reader) -> bool:
        return self.is_task_of(reader) or (self.kind.is_problem and reader.is_administrator)

    def is_beyond_role_of(self, reader: Reader) -> bool:
        return not reader.hears_of(self.kind, self.permissions)


class _TopicKey(NamedTuple):
    destination_id: UUID | None
    permissions: tuple[str, ...]
    is_settled: bool
    is_second_copy: bool
    subject_id: UUID | None
    """Each stalled source, schedule and API token is a topic of its own, because it needs its own link or headline."""


def _get_record_id(event: FeedEvent) -> UUID | None:
    return event.job_id or event.subject_id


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
                topics.append(Topic(kind, partner, grouped, key.permissions, key.is_settled, key.is_second_copy))
    return sorted(topics, key=lambda topic: topic.is_settled)


def _group(kind: FeedKind, events: Sequence[FeedEvent]) -> dict[_TopicKey, list[FeedEvent]]:
    record_ids = {record_id for event in events if (record_id := _get_record_id(event))}
    settled = _find_settled(kind, events[0].tenant_id, record_ids) if record_ids else set()
    is_import = kind.subject == "import"
    import_duties = _find_import_duties(record_ids) if is_import else {}
    has_own_topic = kind is FeedKind.SOURCE_STALLED or kind.subject in {"schedule", "token"}

    groups = defaultdict(list)
    for event in events:
        key = _TopicKey(
            destination_id=event.destination_id,
            permissions=import_duties.get(event.subject_id, ()) if is_import else kind.duty.permissions,
            is_settled=_get_record_id(event) in settled,
            is_second_copy=kind is FeedKind.FAILED and event.detail == FailureReason.ORIGINAL_DELIVERED,
            subject_id=event.subject_id if has_own_topic else None,
        )
        groups[key].append(event)
    return groups


def _find_import_duties(import_ids: set[UUID]) -> dict[UUID | None, tuple[str, ...]]:
    """Return the permission to act on each import, which depends on what it imports."""
    targets = ContactImport.objects.filter(any_of("id", import_ids)).values_list("id", "target")
    return {import_id: (IMPORT_PERMISSIONS[target],) for import_id, target in targets}


def _find_settled(kind: FeedKind, tenant_id: UUID, record_ids: set[UUID]) -> set[UUID]:
    """Return the IDs of those exports, imports or tokens that "Needs attention" no longer lists for this reason."""
    scope = TenantScope(frozenset({tenant_id}))
    failures = find_open_failures(scope).filter(any_of("id", record_ids))
    imports = ContactImport.objects.filter(any_of("id", record_ids))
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
        case FeedKind.IMPORT_FAILED:
            listed = imports.filter(IS_OPEN_FAILURE).values_list("id", flat=True)
        case FeedKind.IMPORT_WAITING:
            listed = imports.filter(status__in=PAUSED_STATUSES).values_list("id", flat=True)
        case FeedKind.SOURCE_STALLED:
            listed = scope.narrow(STALLED_SOURCES.find_due()).values_list("id", flat=True)
        case FeedKind.TOKEN_EXPIRING:
            listed = [token.request_id for token in find_expiring_tokens(scope)]
        case _:
            return set()
    return record_ids.difference(listed)


def _describe_proposal(partner: Destination, events: Sequence[FeedEvent]) -> Topic:
    versions = load_versions_without_terms([partner])[partner.id]
    kind = FeedKind.PROPOSED
    if versions.proposed is None:
        return Topic(kind, partner, events, kind.duty.permissions, is_settled=True)
    authors = frozenset(find_possible_aliases(*versions.authors))
    return Topic(kind, partner, events, kind.duty.permissions, proposal_id=versions.proposed.id, authors=authors)
