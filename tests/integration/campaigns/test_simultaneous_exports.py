"""Two exports with "not sent recently" never both send a person, in any order of their steps."""

import pytest

from exports.delivery.evidence import NotPublishedReason
from exports.models import ExportAttemptEvent
from tests.support.campaigns import ALL
from tests.support.faults.wire_proxy import Fault, containing
from tests.support.queries import reload
from tests.support.waiting import is_waiting_for_advisory_lock, wait_until
from tests.support.worker import armed, paused_at

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.usefixtures("check_invariants")]


@pytest.fixture
def pair(charity):
    """Two exports to two partners, which would each take the same two people."""
    other = charity.add_partner("Call centre")
    selection = charity.not_sent(charity.destination, other) | {"limit": {"rows": 2, "prefer": "total"}}
    return [
        charity.start_export(selection=selection, destination_id=str(each.id)) for each in (charity.destination, other)
    ]


def count_rebuilds(job):
    return ExportAttemptEvent.objects.filter(job=job, detail__contains=NotPublishedReason.FILE_SENT).count()


@pytest.mark.parametrize("point", ["build.before", "build.after", "authorize.before"])
def test_export_is_built_again_if_the_other_overtakes_it(charity, local_worker, pair, point):
    slow, fast = pair
    with paused_at(point) as pause:
        attempt = local_worker.start(slow)
        pause.wait()
        with armed(point, lambda: None):
            local_worker.run(fast)
    attempt.result(timeout=20)
    charity.finish_rebuilds()

    assert (charity.receive(fast), charity.receive(slow)) == (["dee", "max"], ["ann", "bob"])
    assert count_rebuilds(slow) == 1


def test_second_export_waits_until_the_first_has_committed(charity, local_worker, pair):
    first, second = pair
    with paused_at("authorize.listed") as pause:
        attempts = [local_worker.start(first)]
        pause.wait()
        with armed("authorize.listed", lambda: None):
            attempts.append(local_worker.start(second))
            wait_until(lambda: is_waiting_for_advisory_lock() or attempts[1].done())
    for attempt in attempts:
        attempt.result(timeout=20)
    charity.finish_rebuilds()

    assert (charity.receive(first), charity.receive(second)) == (["dee", "max"], ["ann", "bob"])


def is_lock(statement):
    return statement.startswith("SELECT pg_advisory_xact_lock(")


def is_commit(statement):
    return statement.strip() == "COMMIT"


@pytest.mark.parametrize(
    ("statement", "fault", "overtaken"),
    [
        (is_lock, Fault.CUT_REPLY, True),
        ("authorize_delivery", Fault.CUT_REPLY, True),
        (is_commit, Fault.DROP_REQUEST, True),
        (is_commit, Fault.CUT_REPLY, False),
    ],
    ids=["lock", "authorization", "commit is lost", "commit's response is lost"],
)
def test_lost_response_repeats_nobody(
    charity, local_worker, pair, proxy, proxied_worker, *, statement, fault, overtaken
):
    """The other export runs while the first one finds out what became of its transaction."""
    first, second = pair
    injected = proxy.inject(statement, fault)
    reread = proxy.inject(containing("pg_terminate_backend"), Fault.HOLD_REPLY)

    attempt = local_worker.start(first, proxied_worker)
    injected.wait()
    reread.wait()
    local_worker.run(second)
    reread.release()
    attempt.result(timeout=20)
    charity.finish_rebuilds()

    assert sorted(charity.receive(first) + charity.receive(second)) == ["ann", "bob", "dee", "max"]
    assert count_rebuilds(first) == int(overtaken)


def test_export_without_the_term_takes_no_lock(charity, local_worker, proxy, proxied_worker):
    job = charity.start_export(selection={"limit": {"rows": 9}})

    local_worker.run(job, proxied_worker)

    assert charity.receive(reload(job)) == ALL
    assert not [statement for statement in proxy.statements if is_lock(statement) or is_commit(statement)]
