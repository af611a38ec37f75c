"""The full product: an attempt crashes at one point, and whoever goes on crashes at another; then all goes well."""

from __future__ import annotations

from contextlib import suppress
from itertools import product
from typing import TYPE_CHECKING, Any

import pytest
from django.db import DatabaseError, InterfaceError

from exports import failpoints
from tests.support.constants import ALIASES
from tests.support.faults.convergence import assert_promises_hold, come_to_rest, go_on
from tests.support.faults.scenarios import BY_NAME, wake

if TYPE_CHECKING:
    from collections.abc import Iterator

    from config.dev.partner import PartnerAccount
    from tests.support.plugins.fixtures import Count

pytestmark = [pytest.mark.soak, pytest.mark.django_db(transaction=True, databases=ALIASES)]

RECOVERY = tuple(
    point for name in ("requeue", "resolve") for point in BY_NAME[name].points if point.startswith("recover.")
)
PAIRS = tuple(product(BY_NAME["deliver"].points, (*BY_NAME["deliver"].points, *RECOVERY)))
GOES_ON = 3
"""Recovery, a second attempt, and its recovery: what may meet the second crash."""


@pytest.fixture(autouse=True)
def _as_before(settings: Any) -> Iterator[None]:
    settings.EXPORTS = settings.EXPORTS
    yield
    failpoints.disarm()


@pytest.mark.parametrize("pair", PAIRS, ids=[f"{first}-then-{second}" for first, second in PAIRS])
def test_two_crashes_in_a_row_break_no_promise(pair: tuple[str, str], partner: PartnerAccount, count: Count) -> None:
    count("failpoints: pairs in a row")
    first, second = pair
    scenario = BY_NAME["deliver"]
    recipient = scenario.recipient(partner)
    job_id = scenario.arrange(recipient)

    failpoints.arm_from(f"{first}=raise")
    with suppress(failpoints.Crashed, DatabaseError, InterfaceError):
        wake(job_id, "worker")
    failpoints.disarm()
    failpoints.arm_from(f"{second}=raise")
    for _ in range(GOES_ON):
        with suppress(failpoints.Crashed, DatabaseError, InterfaceError):
            go_on(scenario, job_id)
    failpoints.disarm()

    job = come_to_rest(scenario, job_id)
    assert job.status in scenario.ends
    assert_promises_hold(recipient, job)
