"""The factory for holds."""

import factory
from factory.django import DjangoModelFactory

from exports.choices import HoldCause
from exports.models import Hold
from exports.models.base import ClockTimestamp


class HoldFactory(DjangoModelFactory[Hold]):
    """Creates a hold (a recorded reason why exports wait). By default, the hold pauses all exports.

    Pass `destination` or `tenant` to pause only the exports of that partner or tenant.

    Pass `frozen=True` to set `cause` to `Frozen` instead of `Paused`.

    Pass `ended=True` to create a hold that has already ended. No wake-up messages are created.
    """

    class Meta:
        model = Hold

    class Params:
        frozen = factory.Trait(cause=HoldCause.FROZEN)
        ended = factory.Trait(ended_at=ClockTimestamp(), ended_by="user:ann", ended_reason="It is over.")

    cause = HoldCause.PAUSED
    reason = "A pause."
    created_by = "user:ann"
