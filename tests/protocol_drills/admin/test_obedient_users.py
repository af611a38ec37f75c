"""Tests that users who always take the suggested step cause no duplicate, no dropped campaign and no false record."""

import random

import pytest

from config.dev.stack import Stack
from tests.support.faults.wire_proxy import WireProxy
from tests.support.obedient_users.simulation import CAMPAIGNS, Fault, Servers, simulate
from tests.support.scale import SCALE, SEED
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.django_db(transaction=True, databases="__all__"),
    pytest.mark.usefixtures("check_invariants"),
]


@pytest.fixture
def servers(stack: Stack, local_worker: LocalWorker, proxy: WireProxy, proxied_worker: str) -> Servers:
    return Servers(stack, local_worker, proxy, proxied_worker)


@pytest.mark.parametrize(
    "faults",
    [
        [Fault.BUILD_FAILS, Fault.DIES_AFTER_PUBLISHING],
        [Fault.DIES_BEFORE_PUBLISHING, Fault.DIES_AFTER_PUBLISHING],
        [Fault.DIES_PREPARING, Fault.DIES_AFTER_PUBLISHING],
        [Fault.FILE_TRUNCATED, Fault.DIES_UPLOADING, Fault.RESPONSE_LOST],
        [Fault.CANCELLED, Fault.HELD, Fault.FILE_OVERLOOKED],
        [Fault.HELD, Fault.BUILD_FAILS, Fault.CANCELLED],
    ],
    ids=lambda faults: faults[0].name.lower(),
)
def test_obedient_users_send_a_mailing_exactly_once(servers: Servers, faults: list[Fault]) -> None:
    simulate(servers, SEED, faults)


@pytest.mark.parametrize(
    "faults",
    [[Fault.BUILD_FAILS] * 4, [Fault.CANCELLED, Fault.DIES_BEFORE_PUBLISHING, Fault.HELD]],
    ids=lambda faults: faults[0].name.lower(),
)
def test_obedient_users_send_each_campaign_for_one_audience_exactly_once(servers: Servers, faults: list[Fault]) -> None:
    simulate(servers, SEED, faults, campaigns=CAMPAIGNS)


@pytest.mark.soak
def test_obedient_users_send_every_mailing_exactly_once_in_a_long_run(servers: Servers) -> None:
    for seed in range(SEED, SEED + 25 * SCALE):
        rng = random.Random(seed)  # noqa: S311 - reproducible test data
        faults = rng.choices(list(Fault), k=rng.randint(1, 4))
        campaigns = CAMPAIGNS[: rng.randint(1, len(CAMPAIGNS))]
        simulate(servers, seed, faults, campaigns=campaigns, moves_files=rng.random() < 0.7)
