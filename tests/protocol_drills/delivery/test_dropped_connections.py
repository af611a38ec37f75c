"""Tests for deliveries to an SFTP server that disconnects at random, before or after it processes a request."""

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

import pytest

from exports.delivery.proof_rules import Conclusion
from exports.errors import ExportError
from exports.transports.remote import retries
from exports.transports.remote.retries import BACKOFF_SECONDS
from exports.transports.sftp import final_names, publishing
from tests.support.scale import SCALE
from tests.support.sftp.flaky_server import Behaviour, collect_files_immediately, run_flaky_server
from tests.support.sftp.partner import DeliveryAttempt, TestPartner


@pytest.fixture(autouse=True)
def _shorten_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    """Shorten the delivery's retry delays and rename timeout.

    This is safe because the test server never completes a rename after dropping the connection.
    """
    for module in (retries, publishing):
        monkeypatch.setattr(module, "BACKOFF_SECONDS", tuple(each / 100 for each in BACKOFF_SECONDS))
    monkeypatch.setattr(final_names, "MIN_RENAME_WAIT_SECONDS", 0.02)


def deliver_many(partner: TestPartner, count: int) -> dict[str, Conclusion]:
    """Deliver `count` files, four at a time. Return a mapping from remote file names to delivery results."""

    def deliver(_: int) -> tuple[str, Conclusion]:
        for _try in range(20):  # Retry released attempts, as the queue does.
            with suppress(ExportError):
                export = DeliveryAttempt(partner, content=b"contact" * 3_000)
                return export.file.name, export.deliver().conclusion
        pytest.fail("The server never let a delivery begin.")

    with ThreadPoolExecutor(4) as pool:
        return dict(pool.map(deliver, range(count)))


def assert_outcomes_match_server(outcomes: dict[str, Conclusion], arrived: Counter[str], unanswered: int = 0) -> None:
    """Assert that the delivery outcomes match the files on the SFTP server.

    No file may arrive twice, every outcome must be either correct or reported as unknown, and at least 99% of the
    deliveries must complete, apart from those with an `unanswered` rename that is unsafe to repeat.
    """
    certain = {name: each for name, each in outcomes.items() if each is not Conclusion.OUTCOME_UNKNOWN}
    assert certain == {name: Conclusion.COMPLETED if arrived[name] else Conclusion.NOT_DELIVERED for name in certain}
    assert set(arrived.values()) == {1}
    assert list(outcomes.values()).count(Conclusion.COMPLETED) >= 0.99 * (len(outcomes) - unanswered)


failure_rates = pytest.mark.parametrize(
    ("count", "chance"),
    [(60, 0.05), (40, 0.15), *(pytest.param(200 * SCALE, chance, marks=pytest.mark.soak) for chance in (0.05, 0.15))],
)


@pytest.mark.soak_except("60-0.05")
@failure_rates
def test_files_arrive_once_despite_dropped_connections(tmp_path: Path, count: int, chance: float) -> None:
    behaviour = Behaviour(chance=chance)
    with run_flaky_server(tmp_path, behaviour) as partner:
        outcomes = deliver_many(partner, count)
    assert behaviour.breaks
    assert_outcomes_match_server(outcomes, behaviour.published)


@pytest.mark.soak
@failure_rates
def test_dropped_connections_cause_no_duplicates_if_the_partner_collects_files_immediately(
    tmp_path: Path, count: int, chance: float
) -> None:
    behaviour = Behaviour(chance=chance)
    with run_flaky_server(tmp_path, behaviour) as partner, collect_files_immediately(tmp_path) as taken:
        outcomes = deliver_many(partner.with_terms(immediate_pickup=True), count)
    assert_outcomes_match_server(outcomes, taken, unanswered=behaviour.requests.count("rename") - taken.total())
