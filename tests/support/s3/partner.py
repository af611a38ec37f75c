"""A partner with a bucket, and its view of what arrives."""

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from config.dev.bucket_server import BucketAccount
from exports.choices import TransportKind
from exports.contacts.store import save_contacts
from exports.contracts.contract import Contract
from exports.models import Destination, ExportJob
from exports.transports.base import Transport, get_transport
from exports.transports.s3.credentials import AccessKey
from exports.transports.s3.policies import make_bucket_policy
from reconciliation.polling import poll_destination
from tests.support.factories import ContractFactory, DestinationFactory, ExportFactory
from tests.support.queries import get_terms, reload
from tests.support.roles import run_as
from tests.support.s3.gateway import Gateway
from tests.support.s3.servers import OWN_BUCKET, OWN_BUCKET_OWNER, add_minio_user
from tests.support.worker import LocalWorker

FILE = b"external_id\nann\nbob\n"
"""What a `BucketPartner` gets, unless a test changes its contacts or columns."""


@dataclass(frozen=True)
class Server:
    name: str
    account: BucketAccount

    @cached_property
    def client(self) -> Any:
        return self.account.connect()


class BucketPartner:
    """On MinIO, the contract's access key may do only what the bucket policy on the partner's page allows."""

    def __init__(self, server: Server, worker: LocalWorker, gateway: Gateway | None, terms: dict[str, Any]) -> None:
        self.server = server
        self.client = server.client
        self.worker = worker
        self._gateway = gateway
        self.collected: list[tuple[str, bytes]] = []
        self.bucket = OWN_BUCKET if server.name == "own" else f"inbox-{secrets.token_hex(6)}"
        self.prefix = f"from crm/{secrets.token_hex(4)}"
        if server.name != "own":
            self.client.create_bucket(Bucket=self.bucket)
        self.destination: Destination = DestinationFactory.create(kind=TransportKind.S3)
        save_contacts(self.destination.tenant_id, {"ann": {}, "bob": {}})
        self.terms: dict[str, Any] = {
            "kind": TransportKind.S3,
            "columns": ["external_id"],
            "line_end": "lf",
            "endpoint": gateway.endpoint if gateway else server.account.endpoint,
            "region": server.account.region,
            "bucket": self.bucket,
            "bucket_owner": OWN_BUCKET_OWNER,
            "prefix": self.prefix,
        }
        self.change_contract(**terms)

    @property
    def gateway(self) -> Gateway:
        assert self._gateway is not None
        return self._gateway

    @property
    def transport(self) -> Transport:
        return get_transport(get_terms(self.destination), self.destination)

    def change_contract(self, **changes: Any) -> None:
        self.terms |= changes
        account = self.server.account
        if self.server.name == "minio":
            account = add_minio_user(account, make_bucket_policy(Contract.from_flat(self.terms)))
        self.key = AccessKey(account.access_key_id, account.secret_access_key)
        secret = None if self.terms.get("role_arn") else self.key
        ContractFactory.create(destination=self.destination, terms=self.terms, secret=secret, active=True)

    def create_export(self) -> ExportJob:
        return ExportFactory.create(destination=self.destination)

    def run(self, job: ExportJob | None = None) -> ExportJob:
        job = job or self.create_export()
        self.worker.run(job)
        return reload(job)

    def poll(self) -> None:
        """Run the poll that comes first in an hour."""
        Destination.objects.filter(id=self.destination.id).update(polled_at=None)
        run_as("acknowledger", poll_destination, self.destination.id)

    def put(self, name: str, content: bytes) -> None:
        self.client.put_object(Bucket=self.bucket, Key=f"{self.prefix}/{name}", Body=content)

    def read_files(self) -> dict[str, bytes]:
        listed = self.client.list_objects_v2(Bucket=self.bucket, Prefix=f"{self.prefix}/").get("Contents", ())
        contents = {each["Key"]: self.client.get_object(Bucket=self.bucket, Key=each["Key"])["Body"] for each in listed}
        return {key.removeprefix(f"{self.prefix}/"): body.read() for key, body in contents.items()}

    def collect(self) -> None:
        """Move every object to `collected`."""
        for name, content in self.read_files().items():
            self.collected.append((name, content))
            self.client.delete_object(Bucket=self.bucket, Key=f"{self.prefix}/{name}")

    def list_upload_sizes(self) -> list[int]:
        """Return the number of bytes in each incomplete upload."""
        uploads = self.client.list_multipart_uploads(Bucket=self.bucket).get("Uploads", ())
        parts = (
            self.client.list_parts(Bucket=self.bucket, Key=each["Key"], UploadId=each["UploadId"]).get("Parts", ())
            for each in uploads
            if each["Key"].startswith(self.prefix)
        )
        return [sum(part["Size"] for part in each) for each in parts]


MakePartner = Callable[..., BucketPartner]
