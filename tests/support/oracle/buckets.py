"""Runs the oracle's histories with buckets in place of the SFTP accounts."""

from dataclasses import dataclass
from typing import Any
from urllib.parse import parse_qs, urlsplit
from uuid import UUID

from exports.models import Destination, ExportJob
from exports.transports.s3.credentials import AccessKey
from reconciliation.polling import poll_destination
from tests.support.factories import DestinationSecretFactory
from tests.support.oracle.driver import INTERRUPTED_AT, Driver, Hooks, Outcome, Result, Servers, interrupt
from tests.support.roles import run_as
from tests.support.s3.gateway import Call, Gateway, GatewayResponse, make_error

BUCKETS = ("oracle-0", "oracle-1")


@dataclass(frozen=True)
class BucketServers(Servers):
    gateway: Gateway
    client: Any
    stuck_uploads: set[str]
    """The IDs of the uploads that the server refuses to abort."""

    def make_driver(self, *, is_customized: bool) -> Driver:
        self.gateway.default = self._answer
        return BucketDriver(self, is_customized=is_customized)

    def take(self, bucket: str, prefix: str) -> dict[str, bytes]:
        """Remove the objects under a prefix, and return their contents by name."""
        taken = {}
        for each in self.client.list_objects_v2(Bucket=bucket, Prefix=prefix).get("Contents", ()):
            content = self.client.get_object(Bucket=bucket, Key=each["Key"])["Body"].read()
            taken[each["Key"].removeprefix(prefix)] = content
            self.client.delete_object(Bucket=bucket, Key=each["Key"])
        return taken

    def _answer(self, call: Call) -> GatewayResponse:
        is_stuck = call.operation == "abort" and _get_upload_id(call) in self.stuck_uploads
        return make_error(403, "AccessDenied") if is_stuck else call.forward()


class BucketDriver(Driver):
    kind = "s3"
    servers: BucketServers

    def collect_notices(self, index: int) -> list[tuple[int, bytes]]:
        prefix = f"{self.destinations[index].id}/notices/"
        return super().collect_notices(index) + [
            (number, content)
            for number, each in enumerate(BUCKETS)
            for content in self.servers.take(each, prefix).values()
        ]

    def run_export(self, index: int, job_id: UUID, outcome: Outcome, hooks: Hooks) -> Result:
        bucket, prefix = self._get_place(index)
        result = Result()

        def read_upload() -> None:
            part = next(call for call in reversed(self.servers.gateway.calls) if call.operation == "part")
            result.content = part.body
            if outcome is Outcome.LEFT_BEHIND:
                self.servers.stuck_uploads.add(_get_upload_id(part))

        hooks = [*hooks, ("delivery.after_close", read_upload)]
        if outcome in INTERRUPTED_AT:
            hooks.append((INTERRUPTED_AT[outcome], interrupt))
        self._run_with_hooks(job_id, hooks, result)
        for name, content in self.servers.take(bucket, prefix).items():
            assert not result.name, f"I8: one export left a second file, {name}"
            assert content == result.content, f"I8: {name} is not the file that was uploaded"
            result.name = name
        if outcome is Outcome.REJECTED and result.name:
            self.servers.client.put_object(Bucket=bucket, Key=f"{prefix}{result.name}.rejected")
            self._poll(job_id)
            self.servers.take(bucket, prefix)
        return result

    def reconcile(self, job_id: UUID, *, is_delivered: bool) -> str:
        status = super().reconcile(job_id, is_delivered=is_delivered)
        self._poll(job_id)  # The upload of an unknown outcome is aborted only now.
        return status

    def _poll(self, job_id: UUID) -> None:
        Destination.objects.update(polled_at=None)
        run_as("acknowledger", poll_destination, ExportJob.objects.get(id=job_id).destination_id)

    def _set_up_connection(self, index: int) -> dict[str, Any]:
        terms, destination = self.terms[index], self.destinations[index]
        if terms.is_download:
            return super()._set_up_connection(index)
        bucket, prefix = self._get_place(index)
        return {
            "kind": self.kind,
            "endpoint": self.servers.gateway.endpoint,
            "bucket": bucket,
            "prefix": prefix,
            "credential_id": DestinationSecretFactory.create(destination=destination, secret=AccessKey("a", "b")).id,
            "notices_to": f"/{destination.id}/notices",
            "rejection_name": "{name}.rejected" if terms.may_reject else "",
        }

    def _get_place(self, index: int) -> tuple[str, str]:
        terms = self.terms[index]
        return BUCKETS[terms.account], f"{self.destinations[index].id}/{terms.folder}/"


def _get_upload_id(call: Call) -> str:
    return parse_qs(urlsplit(call.target).query)["uploadId"][0]
