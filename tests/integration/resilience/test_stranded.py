"""An export whose wake-up had no effect starts within two minutes of being able to (invariant I5)."""

import pytest
import redis

from config.dev.partner import PartnerAccount
from exports.models import ExportJob
from exports.queue import dispatcher
from exports.states import Status
from tests.support import transitions
from tests.support.constants import ALIASES
from tests.support.factories import ExportFactory, Recipient, RecipientFactory
from tests.support.gnupg import run_gnupg
from tests.support.roles import run_as
from tests.support.services import Services
from tests.support.waiting import wait_until

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


@pytest.mark.soak
@pytest.mark.processes
@pytest.mark.usefixtures("check_invariants")
def test_all_exports_start_once_a_worker_has_the_signing_key(partner: PartnerAccount, services: Services) -> None:
    with run_gnupg() as keys:
        terms = {"pgp_keys": keys.make_key("exports@acme.example"), "signed": True, "file_name": "{key}.csv.pgp"}
        private_key = keys.run("--armor", "--export-secret-keys").decode()
    recipient = RecipientFactory.create(account=partner, terms=terms)
    jobs = ExportFactory.create_batch(13, destination=recipient.destination)  # More than the partner's limit.
    keyless = services.start("export worker", "dispatcher")
    keyless.until(lambda: keyless.read_output().count("export_held") == 13)
    keyless.kill()
    for job in jobs:
        transitions.backdate_creation(job, seconds=61)
        transitions.backdate_wake_up(job, seconds=61)

    services.start("export worker", PGP_SIGNING_KEY=private_key)

    wait_until(lambda: ExportJob.objects.filter(status=Status.COMPLETED).count() == 13)
    assert len(recipient.list_files()) == 13


@pytest.mark.processes
@pytest.mark.soak
def test_export_starts_within_two_minutes_after_its_message_died_with_a_worker(
    recipient: Recipient, services: Services, empty_broker: redis.Redis
) -> None:
    job = ExportFactory.create(destination=recipient.destination)
    run_as("dispatcher", dispatcher.run_once, 1)
    assert empty_broker.rpop("exports")  # A worker's first step. It died before it could note the message as received.

    services.start("export worker", "dispatcher")

    wait_until(recipient.file_path(job).exists, 110)
