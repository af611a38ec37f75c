"""Tests for two crashes in a row.

The first crash interrupts an export attempt. The second interrupts a recovery run or the export's
next attempt. Every pair of crash locations (failpoints) is tested.
"""

from contextlib import suppress
from itertools import product
from typing import TYPE_CHECKING

import pytest
from django.db import DatabaseError, InterfaceError

from exports.support import failpoints
from tests.support.constants import ALIASES
from tests.support.faults.convergence import advance, assert_invariants, converge
from tests.support.faults.scenarios import BY_NAME, process_wake_up

if TYPE_CHECKING:
    from config.dev.partner import PartnerAccount
    from tests.support.plugins.fixtures import IncrementCounter

pytestmark = [pytest.mark.soak, pytest.mark.django_db(transaction=True, databases=ALIASES)]

RECOVERY = tuple(
    point for name in ("requeue", "resolve") for point in BY_NAME[name].points if point.startswith("recover.")
)
PAIRS = tuple(product(BY_NAME["deliver"].points, (*BY_NAME["deliver"].points, *RECOVERY)))
RECOVERY_STEPS = 3
"""The number of recovery steps that follow the first crash.

Each step runs the recovery job or a new attempt, depending on the export's status.
The second crash can happen in any of these steps.
"""


@pytest.mark.parametrize("pair", PAIRS, ids=[f"{first}-then-{second}" for first, second in PAIRS])
def test_invariants_hold_after_two_consecutive_crashes(
    pair: tuple[str, str], partner: PartnerAccount, increment_counter: IncrementCounter
) -> None:
    increment_counter("failpoints: two consecutive crashes")
    first, second = pair
    scenario = BY_NAME["deliver"]
    recipient = scenario.create_recipient(partner)
    job_id = scenario.arrange(recipient)

    failpoints.arm_from(f"{first}=raise")
    with suppress(failpoints.FailpointError, DatabaseError, InterfaceError):
        process_wake_up(job_id, "worker")
    failpoints.disarm()
    failpoints.arm_from(f"{second}=raise")
    for _ in range(RECOVERY_STEPS):
        with suppress(failpoints.FailpointError, DatabaseError, InterfaceError):
            advance(scenario, job_id)
    failpoints.disarm()

    job = converge(scenario, job_id)
    assert job.status in scenario.final_statuses
    assert_invariants(recipient, job)
