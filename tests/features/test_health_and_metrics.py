"""A load balancer asks whether the installation is ready, and Prometheus how much work is waiting."""

from dataclasses import replace
from typing import Any

import pytest

from config.dev.partner import PartnerAccount
from tests.support.constants import ALIASES
from tests.support.letter_shop import ANN_AND_BOB, LetterShop
from tests.support.monitoring import ALL_COMPONENTS, set_heartbeats
from tests.support.roles import RoleClient
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_installation_is_ready_only_while_every_process_reports(web_client: RoleClient) -> None:
    set_heartbeats(*(name for name in ALL_COMPONENTS if name != "beat"))

    response = web_client.get("/healthz/ready")
    assert response.status_code == 503
    assert [name for name, state in response.json()["checks"].items() if state != "ok"] == ["beat"]

    set_heartbeats("beat")
    assert web_client.get("/healthz/ready").status_code == 200


def test_metrics_count_an_export_until_it_is_delivered(
    partner: PartnerAccount, local_worker: LocalWorker, settings: Any
) -> None:
    settings.EXPORTS = replace(settings.EXPORTS, metrics_token="prometheus")
    shop = LetterShop(partner, local_worker, ANN_AND_BOB)

    def scrape() -> list[bytes]:
        return bytes(RoleClient().get("/metrics", headers={"Authorization": "Bearer prometheus"}).content).splitlines()

    job = shop.start_export()
    assert b'exports_jobs{status="Queued"} 1.0' in scrape()

    local_worker.run(job)
    assert b'exports_jobs{status="Queued"} 0.0' in scrape()
