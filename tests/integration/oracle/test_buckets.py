"""Tests that random histories keep the invariants if the partners have buckets."""

import pytest

from exports.transports.remote import clean_up
from tests.support.oracle.buckets import BUCKETS, BucketServers
from tests.support.oracle.driver import Servers
from tests.support.oracle.simulation import run_oracle
from tests.support.s3.gateway import Gateway
from tests.support.s3.partner import Server
from tests.support.scale import SCALE, SEED

pytestmark = [pytest.mark.django_db(transaction=True, databases="__all__"), pytest.mark.soak]


@pytest.mark.usefixtures("instead_of_waiting")
def test_invariants_hold_with_buckets(servers: Servers, moto: Server, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clean_up, "GRACE_SECONDS", -3_600)
    for bucket in BUCKETS:
        moto.client.create_bucket(Bucket=bucket)
    steps = 200 * SCALE

    with Gateway(moto.account.endpoint) as gateway:
        counts = run_oracle(
            BucketServers(servers.worker, (), gateway, moto.client, set()), steps=steps, first_seed=SEED
        )

    print(dict(sorted(counts.items())))  # noqa: T201 - shown with -s
    assert counts["rows"]
    assert counts["notices"]
