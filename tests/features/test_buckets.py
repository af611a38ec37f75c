"""A partner takes its files in an S3 bucket instead of on an SFTP server."""

import pytest

from tests.support.constants import ALIASES
from tests.support.factories import ApiTestClientFactory
from tests.support.letter_shop import run_queued_exports
from tests.support.s3.partner import BucketPartner, Server
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)


def test_file_arrives_in_the_partners_bucket(moto: Server, local_worker: LocalWorker) -> None:
    partner = BucketPartner(moto, local_worker, gateway=None, terms={"file_name": "contacts-{n}.csv"})
    crm = ApiTestClientFactory.create(tenants=[partner.destination.tenant])

    crm.post({"destination_id": str(partner.destination.id)})
    run_queued_exports(local_worker)

    assert partner.read_files() == {"contacts-1.csv": b"external_id\nann\nbob\n"}
