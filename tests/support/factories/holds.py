"""The factory for holds."""

import factory
from factory.django import DjangoModelFactory

from exports.models import Hold
from exports.models.base import ClockTimestamp
from exports.states import HoldCause


class HoldFactory(DjangoModelFactory[Hold]):
    """Creates a pause. Pass the `destination` or `tenant` that it applies to; by default, it applies to all exports.

    The `frozen` trait creates a freeze instead, and the `ended` trait ends the hold without waking its exports.
    """

    class Meta:
        model = Hold

    class Params:
        frozen = factory.Trait(cause=HoldCause.FROZEN)
        ended = factory.Trait(ended_at=ClockTimestamp(), ended_by="user:ann", ended_reason="It is over.")

    cause = HoldCause.PAUSED
    reason = "A pause."
    created_by = "user:ann"
