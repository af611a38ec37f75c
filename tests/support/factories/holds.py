"""The factory for holds."""

import factory
from factory.django import DjangoModelFactory

from exports.models import Hold
from exports.models.base import ClockTimestamp
from exports.states import HoldCause


class HoldFactory(DjangoModelFactory[Hold]):
    """Creates a hold, by default a pause of all exports.

    Pass `destination` or `tenant` to limit the hold's scope. The `frozen` trait creates a freeze instead of a pause.
    The `ended` trait creates a hold that has already ended, and creates no wake-up messages.
    """

    class Meta:
        model = Hold

    class Params:
        frozen = factory.Trait(cause=HoldCause.FROZEN)
        ended = factory.Trait(ended_at=ClockTimestamp(), ended_by="user:ann", ended_reason="It is over.")

    cause = HoldCause.PAUSED
    reason = "A pause."
    created_by = "user:ann"
