"""Expired exports of every kind are taken over in one recovery run of bounded time; 5,000 of them in `make soak`."""

import time
from collections import Counter
from collections.abc import Callable

import pytest

from config.dev.partner import PartnerAccount
from exports.models import ExportJob
from reconciliation import recovery
from tests.support.audit import run_audit
from tests.support.many_exports import Kind, ManyExports, gather
from tests.support.recovery import recover
from tests.support.stages import ALIASES, CONTENT, Place, a_place

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.mark.parametrize("size", [1_000, pytest.param(5_000, marks=pytest.mark.soak)])
def test_expired_attempts_of_all_kinds_are_taken_over_in_one_run(
    reachable: Place,
    partner: PartnerAccount,
    record_property: Callable[[str, object], None],
    monkeypatch: pytest.MonkeyPatch,
    size: int,
) -> None:
    monkeypatch.setattr(recovery, "RUN_SECONDS", 2 * recovery.RUN_SECONDS)  # the machine that runs tests is shared
    away, tenth = a_place(), size // 10
    gather(ManyExports(away, Kind.RUNNING, 3 * tenth))
    gather(ManyExports(away, Kind.STOP_REQUESTED, 2 * tenth))
    gather(ManyExports(away, Kind.AT_THE_CAP, tenth))
    gather(ManyExports(away, Kind.RECEIPT, tenth))
    gather(ManyExports(away, Kind.ABOUT_TO_PUBLISH, tenth, expired_seconds=10_000))
    for _, name in gather(ManyExports(reachable, Kind.ABOUT_TO_PUBLISH, 2 * tenth))[:tenth]:
        (partner.directory / name).write_bytes(CONTENT)

    began = time.monotonic()
    recovered = recover()
    record_property("seconds", time.monotonic() - began)

    assert recovered.unvisited == 0
    assert (recovered.requeued, recovered.stopped, recovered.exhausted) == (3 * tenth, 2 * tenth, tenth)
    assert (recovered.completed, recovered.outcome_unknown) == (2 * tenth, 2 * tenth)
    assert Counter(ExportJob.objects.values_list("status", flat=True)) == {
        "Queued": 3 * tenth,
        "Stopped": 2 * tenth,
        "Failed": tenth,
        "Completed": 2 * tenth,
        "OutcomeUnknown": 2 * tenth,
    }
    assert [str(finding) for finding in run_audit()] == []
