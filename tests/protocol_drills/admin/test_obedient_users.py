"""Tests that users who always take the suggested step cause no duplicate, no dropped campaign and no false record."""

import random
from typing import Any

import pytest

from config.dev.stack import Stack
from exports.actions.bulk_action import REPLACED
from exports.models import BulkActionItem
from exports.states import Status
from reconciliation.bulk_reconciliation import SKIPPED
from reconciliation.proposals import PartnerReply
from tests.support.faults.wire_proxy import WireProxy
from tests.support.obedient_users.screen import Screen
from tests.support.obedient_users.simulation import CAMPAIGNS, Fault, Servers, simulate
from tests.support.obedient_users.truth import ASKING, CANCELLING, OWNERSHIP, REPLACING, SENDING, STARTING
from tests.support.scale import SCALE, SEED
from tests.support.worker import LocalWorker

pytestmark = [
    pytest.mark.django_db(transaction=True, databases="__all__"),
    pytest.mark.usefixtures("check_invariants"),
]


def name_history(faults: list[Fault]) -> str:
    return faults[0].name.lower()


@pytest.fixture
def servers(stack: Stack, local_worker: LocalWorker, proxy: WireProxy, proxied_worker: str) -> Servers:
    return Servers(stack, local_worker, proxy, proxied_worker)


@pytest.mark.soak
def test_obedient_users_send_a_mailing_exactly_once_after_two_crashes(servers: Servers) -> None:
    truth = simulate(servers, SEED, [Fault.DIES_BEFORE_PUBLISHING, Fault.DIES_AFTER_PUBLISHING])

    assert truth.checked >= {STARTING, REPLACING}, "No page made such a claim. Has its wording changed?"


@pytest.mark.soak
@pytest.mark.parametrize(
    "faults",
    [
        [Fault.BUILD_FAILS, Fault.DIES_AFTER_PUBLISHING],
        [Fault.DIES_PREPARING, Fault.DIES_AFTER_PUBLISHING],
        [Fault.FILE_TRUNCATED, Fault.DIES_UPLOADING, Fault.RESPONSE_LOST],
        [Fault.CANCELLED, Fault.HELD, Fault.FILE_OVERLOOKED],
        [Fault.HELD, Fault.BUILD_FAILS, Fault.CANCELLED],
    ],
    ids=name_history,
)
def test_obedient_users_send_a_mailing_exactly_once(servers: Servers, faults: list[Fault]) -> None:
    simulate(servers, SEED, faults)


@pytest.mark.soak
@pytest.mark.parametrize(
    "faults",
    [[Fault.CANCELLED, Fault.DIES_BEFORE_PUBLISHING, Fault.HELD], [Fault.BUILD_FAILS] * 4],
    ids=name_history,
)
def test_obedient_users_send_each_campaign_for_one_audience_exactly_once(servers: Servers, faults: list[Fault]) -> None:
    simulate(servers, SEED, faults, campaigns=CAMPAIGNS)


@pytest.mark.soak_except("nobody_asks-*")
@pytest.mark.parametrize(
    ("fault", "subject"),
    [
        (Fault.NOBODY_ASKS, ASKING),
        (Fault.FILE_LANDS_LATE, OWNERSHIP),
        pytest.param(Fault.STRANGER_TAKES_NAME, OWNERSHIP, marks=pytest.mark.soak),
        (Fault.BUILD_FAILS, SENDING),
        pytest.param(Fault.HELD, STARTING, marks=pytest.mark.soak),
        pytest.param(Fault.DIES_BEFORE_PUBLISHING, REPLACING, marks=pytest.mark.soak),
    ],
    ids=lambda value: value.name.lower() if isinstance(value, Fault) else "",
)
def test_obedient_users_read_nothing_false_and_need_only_a_plain_yes(
    servers: Servers, fault: Fault, subject: str
) -> None:
    truth = simulate(servers, SEED, [fault], describes_files=False, may_read=False)

    assert subject in truth.checked, "No page made such a claim. Has its wording changed?"


@pytest.mark.soak_except("cancelled_while_publishing")
@pytest.mark.parametrize(
    "faults",
    [
        [Fault.CANCELLED_WHILE_PUBLISHING],
        [Fault.CANCELLED_TOO_LATE],
        [Fault.CANCELLED_WHILE_UPLOADING],
        [Fault.BUILD_FAILS, Fault.CANCELLED_WHILE_UPLOADING],
    ],
    ids=name_history,
)
def test_obedient_users_have_a_file_deleted_that_was_cancelled_too_late_and_send_no_other(
    servers: Servers, faults: list[Fault]
) -> None:
    truth = simulate(servers, SEED, faults)

    assert CANCELLING in truth.checked, "No page made such a claim. Has its wording changed?"
    assert truth.sent.keys() <= truth.recalled


def simulate_outage(servers: Servers, faults: list[Fault]) -> None:
    campaigns = CAMPAIGNS[: len(faults)]
    simulate(
        servers, SEED, faults, campaigns=campaigns, describes_files=False, looks_only_in_folder=True, works_in_bulk=True
    )


@pytest.mark.soak
def test_forms_for_several_send_nothing_twice_if_the_partner_looks_only_in_the_folder(servers: Servers) -> None:
    simulate_outage(
        servers, [Fault.BREAKS_AFTER_PUBLISHING, Fault.FILE_STAYS_IN_FOLDER, Fault.BREAKS_BEFORE_PUBLISHING]
    )

    outcomes = set(BulkActionItem.objects.values_list("outcome", flat=True))
    assert outcomes >= {SKIPPED, Status.COMPLETED, Status.FAILED, REPLACED}, "The forms for several were not used"


@pytest.mark.soak
def test_forms_for_several_lead_to_the_end_after_crashes(servers: Servers) -> None:
    simulate_outage(servers, [Fault.DIES_BEFORE_PUBLISHING, Fault.DIES_UPLOADING])


def simulate_late_answer(servers: Servers) -> None:
    faults = [Fault.BREAKS_AFTER_PUBLISHING, Fault.BREAKS_AFTER_PUBLISHING]
    simulate(servers, SEED, faults, campaigns=CAMPAIGNS[:2], answers_late=True, works_in_bulk=True)


def test_forms_for_several_send_nothing_twice_if_the_partner_answers_late(servers: Servers) -> None:
    simulate_late_answer(servers)


@pytest.mark.mutants
def test_simulation_finds_silence_that_is_taken_for_a_denial(servers: Servers, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(PartnerReply, "says_never_received", lambda reply, case: not reply.says_received(case))

    with pytest.raises(AssertionError, match="False outcome"):
        simulate_late_answer(servers)


@pytest.mark.mutants
def test_simulation_finds_an_open_page_that_still_says_that_the_replacement_waits(
    servers: Servers, monkeypatch: pytest.MonkeyPatch
) -> None:
    load = Screen.__init__

    def load_with_a_fixed_banner(screen: Screen, url: str, response: Any) -> None:
        if url.endswith(("/correct/", "/answer/")):
            response.content = response.content.replace(b'id="state" data-live', b'id="state" data-fixed')
        load(screen, url, response)

    monkeypatch.setattr(Screen, "__init__", load_with_a_fixed_banner)

    with pytest.raises(AssertionError, match=rf"False claim about {REPLACING}: .* \(left open\)"):
        simulate(servers, SEED, [Fault.DIES_BEFORE_PUBLISHING])


@pytest.mark.soak
def test_obedient_users_send_every_mailing_exactly_once_in_a_long_run(servers: Servers) -> None:
    for seed in range(SEED, SEED + 25 * SCALE):
        rng = random.Random(seed)  # noqa: S311 - reproducible test data
        faults = rng.choices(list(Fault), k=rng.randint(1, 4))
        campaigns = CAMPAIGNS[: rng.randint(1, len(CAMPAIGNS))]
        habits = {
            "moves_files": rng.random() < 0.7,
            "describes_files": rng.random() < 0.5,
            "may_read": rng.random() < 0.5,
            "looks_only_in_folder": rng.random() < 0.5,
            "works_in_bulk": rng.random() < 0.5,
            "answers_late": rng.random() < 0.5,
        }
        simulate(servers, seed, faults, campaigns=campaigns, **habits)
