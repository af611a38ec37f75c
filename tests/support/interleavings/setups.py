"""Initial database states for the interleaving tests."""

from dataclasses import dataclass

from exports.states import EventKind, FailureReason, Status
from tests.support.interleavings.exports import (
    ABOUT_TO_PUBLISH,
    BERT,
    HOLD,
    MAX_ATTEMPTS,
    ORIGINAL,
    REPLACEMENT,
    SIBLING,
    History,
    Hold,
    Job,
    Lease,
    WakeUpAge,
    message_of,
)
from tests.support.interleavings.rules import publishing_of


@dataclass(frozen=True, slots=True)
class Setup:
    """The initial database state of an interleaving test: one export, and optionally a second export and a hold."""

    name: str
    original: History
    other: History | None = None
    """An optional second export, which either replaces `original` or just has the same destination."""
    hold: Hold = Hold.NONE

    @property
    def subject(self) -> History:
        """The history of the export under test: `other` if it is set, otherwise `original`."""
        return self.other or self.original

    @property
    def jobs(self) -> dict[str, Job]:
        """The exports in this initial database state, keyed by name."""
        return {history.job.name: history.job for history in self.histories}

    @property
    def rows(self) -> dict[str, object]:
        """The simulated database rows at the start of the test, keyed by row name."""
        evidence = (
            f"evidence of {event.attempt}: {number}"
            for history in self.histories
            for number, event in enumerate(history.events)
            if event.kind is EventKind.DELIVERY_EVIDENCE
        )
        publishing = {
            publishing_of(event.attempt): True
            for history in self.histories
            for event in history.events
            if event.detail == ABOUT_TO_PUBLISH
        }
        others = {HOLD: self.hold, message_of(ORIGINAL, 0): self.original.is_published, **publishing}
        return {**self.jobs, **others, **dict.fromkeys(evidence, True)}

    @property
    def histories(self) -> tuple[History, ...]:
        """The history of each export in this test setup. The original export comes first."""
        return (self.original,) if self.other is None else (self.original, self.other)


def _after_many(history: History, attempts: int) -> History:
    """Return a copy of `history` after adding `attempts` claim-and-release cycles and a final claim."""
    for _ in range(attempts):
        history = history.claimed().requeued(released=True)
    return history.claimed()


QUEUED = History()
OVERDUE = QUEUED.changed(woken=WakeUpAge.LONG_AGO)
RUNNING = QUEUED.claimed()
SECOND_ATTEMPT = RUNNING.requeued().claimed()
RUNNING_AFTER_RELEASE = RUNNING.requeued(released=True).claimed()
DELIVERING = RUNNING.authorized()
UNKNOWN = DELIVERING.finished(Status.OUTCOME_UNKNOWN)
COMPLETED = DELIVERING.finished(Status.COMPLETED)
NOT_DELIVERED = DELIVERING.finished(Status.FAILED, FailureReason.NOT_DELIVERED)

_SINGLE = {
    "queued": QUEUED.changed(),
    "queued, not published": History(is_published=False),
    "queued, not woken for long": OVERDUE,
    "queued, edited": QUEUED.edited(),
    "queued again": RUNNING.requeued(),
    "queued again, not woken for long": RUNNING.requeued().changed(woken=WakeUpAge.LONG_AGO),
    "running": RUNNING,
    "running, not woken for long": RUNNING.changed(woken=WakeUpAge.LONG_AGO),
    "running, expired": RUNNING.expired(),
    "running, released": RUNNING.changed(lease=Lease.RELEASED),
    "running, asked to stop": RUNNING.stop_requested(),
    "running, expired, asked to stop": RUNNING.expired().stop_requested(),
    "running, released, asked to stop": RUNNING.changed(lease=Lease.RELEASED).stop_requested(),
    "running again": SECOND_ATTEMPT,
    "running again, expired": SECOND_ATTEMPT.expired(),
    "running again, released": SECOND_ATTEMPT.changed(lease=Lease.RELEASED),
    "running again, asked to stop": SECOND_ATTEMPT.stop_requested(),
    "running again, expired, asked to stop": SECOND_ATTEMPT.expired().stop_requested(),
    "running again, the first released": RUNNING_AFTER_RELEASE,
    "running again, the first released, expired": RUNNING_AFTER_RELEASE.expired(),
    "running, released too often, expired": _after_many(QUEUED, 10 * MAX_ATTEMPTS - 1).expired(),
    "delivering": DELIVERING,
    "delivering, expired": DELIVERING.expired(),
    "delivering, about to publish, expired": DELIVERING.about_to_publish().expired(),
    "delivering again": SECOND_ATTEMPT.authorized(),
    "delivering again, expired": SECOND_ATTEMPT.authorized().expired(),
    "unknown": UNKNOWN,
    "unknown, resolved": DELIVERING.expired().resolved(Status.OUTCOME_UNKNOWN),
    "unknown again": SECOND_ATTEMPT.authorized().finished(Status.OUTCOME_UNKNOWN),
    "unknown again, the first observed too": (
        RUNNING.observed(BERT).requeued().claimed().authorized().finished(Status.OUTCOME_UNKNOWN)
    ),
    "completed": COMPLETED,
    "completed, reconciled": UNKNOWN.reconciled(Status.COMPLETED),
    "completed, reconciled, observed by another": UNKNOWN.observed(BERT).reconciled(Status.COMPLETED),
    "completed again": SECOND_ATTEMPT.authorized().finished(Status.COMPLETED),
    "completed again, the first observed too": (
        RUNNING.observed(BERT).requeued().claimed().authorized().finished(Status.COMPLETED)
    ),
    "completed, corrected": NOT_DELIVERED.corrected(Status.COMPLETED),
    "not delivered": NOT_DELIVERED,
    "not delivered, reconciled": UNKNOWN.reconciled(Status.FAILED, FailureReason.NOT_DELIVERED),
    "name occupied": DELIVERING.finished(Status.FAILED, FailureReason.FINAL_NAME_OCCUPIED),
    "build failed": RUNNING.failed(FailureReason.BUILD_FAILED),
    "attempts exhausted": SECOND_ATTEMPT.expired().exhausted(),
    "stopped": RUNNING.stop_requested().stopped(),
    "canceled": QUEUED.canceled(),
    "rejected": QUEUED.rejected(),
}

_REPLACEMENT = History(job=Job(name=REPLACEMENT, original=ORIGINAL))
_REPLACEMENT_RUNNING = _REPLACEMENT.claimed()
_REPLACEMENT_DELIVERING = _REPLACEMENT_RUNNING.authorized()
_REPLACEMENT_DONE = {
    "queued": _REPLACEMENT.changed(),
    "queued, not woken for long": _REPLACEMENT.changed(woken=WakeUpAge.LONG_AGO),
    "running": _REPLACEMENT_RUNNING,
    "running, expired": _REPLACEMENT_RUNNING.expired(),
    "running, asked to stop": _REPLACEMENT_RUNNING.stop_requested(),
    "running again": _REPLACEMENT_RUNNING.requeued().claimed(),
    "delivering": _REPLACEMENT_DELIVERING,
    "delivering, expired": _REPLACEMENT_DELIVERING.expired(),
    "unknown": _REPLACEMENT_DELIVERING.finished(Status.OUTCOME_UNKNOWN),
    "completed": _REPLACEMENT_DELIVERING.finished(Status.COMPLETED),
    "not delivered": _REPLACEMENT_DELIVERING.finished(Status.FAILED, FailureReason.NOT_DELIVERED),
    "original delivered": _REPLACEMENT_RUNNING.failed(FailureReason.ORIGINAL_DELIVERED),
    "build failed": _REPLACEMENT_RUNNING.failed(FailureReason.BUILD_FAILED),
    "canceled": _REPLACEMENT.canceled(),
}
_ORIGINALS = {
    "an original not delivered": NOT_DELIVERED,
    "a corrected original": NOT_DELIVERED.corrected(Status.COMPLETED),
}
_REPLACEMENTS = [
    *(
        Setup(f"replacement of an unknown original: {name}", UNKNOWN, history)
        for name, history in _REPLACEMENT_DONE.items()
    ),
    *(
        Setup(f"replacement of {label}: {name}", original, _REPLACEMENT_DONE[name])
        for label, original in _ORIGINALS.items()
        for name in ("queued", "running")
    ),
]

_HELD = {
    "queued, its destination paused": (OVERDUE, Hold.PAUSED),
    "queued, its destination full": (OVERDUE, Hold.FULL),
    "queued, its tenant paused": (OVERDUE, Hold.TENANT),
    "queued, another destination paused": (OVERDUE, Hold.OTHER_DESTINATION),
    "queued, another tenant paused": (OVERDUE, Hold.OTHER_TENANT),
    "queued, another export guarded": (OVERDUE, Hold.OTHER_GUARDED),
    "queued, guarded": (OVERDUE, Hold.GUARDED),
    "queued, guarded in another version": (OVERDUE, Hold.GUARDED_BEFORE),
    "queued, paused for an hour": (OVERDUE, Hold.FOR_AN_HOUR),
    "queued, a pause over": (OVERDUE, Hold.OVER),
    "queued, a pause ended": (OVERDUE, Hold.ENDED),
    "queued, everything frozen": (OVERDUE, Hold.FROZEN),
    "running, everything frozen": (RUNNING, Hold.FROZEN),
    "running, expired, everything frozen": (RUNNING.expired(), Hold.FROZEN),
}
_SIBLING = History(job=Job(name=SIBLING, woken=WakeUpAge.LONG_AGO))
SETUPS = {
    setup.name: setup
    for setup in (
        *(Setup(name, history) for name, history in _SINGLE.items()),
        *(Setup(name, history, hold=hold) for name, (history, hold) in _HELD.items()),
        Setup("two queued at one destination", QUEUED, _SIBLING),
        *_REPLACEMENTS,
    )
}
"""All initial database states for the interleaving tests, keyed by name."""

EXPIRING = {
    "running": Setup("running, about to expire", RUNNING.changed(lease=Lease.EXPIRING)),
    "replacement": Setup(
        "replacement running, about to expire", UNKNOWN, _REPLACEMENT_RUNNING.changed(lease=Lease.EXPIRING)
    ),
}
"""The initial database states in which an export's lease expires while the test is running."""
