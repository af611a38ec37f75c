"""The calls to one bucket. Each raises RequestError unless the response has what a real success has."""

import base64
import hashlib
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, Final
from uuid import UUID

from exports.delivery.evidence import Upload
from exports.support.network import AllowedNetworks
from exports.transports.s3.channel import Channel
from exports.transports.s3.credentials import AccessKey, assume_role
from exports.transports.s3.errors import NoResponseError, NotSentError, RefusedError
from exports.transports.s3.terms import S3Terms
lazy from exports.transports.s3.sdk import Service  # botocore costs each process 20 MB.

ROLE_RENEWAL_SECONDS: Final = 1_800
"""How long a role's keys are used. They last for an hour, and a delivery may take longer."""
MAX_UPLOAD_ID_LENGTH: Final = 2_048
MAX_KEY_BYTES: Final = 1_024
MAX_PAGES: Final = 200
"""The most pages of one listing. A page may be empty, so counting the objects would not end it."""
_HASH_METADATA: Final = "sha256"


@dataclass(frozen=True, slots=True)
class Head:
    """An object's size in bytes, its version, and the SHA-256 in its metadata, if any."""

    size: int
    etag: str
    sha256: str | None


class Bucket:
    """A partner's bucket, with the credential that signs our requests. Thread-safe."""

    def __init__(self, terms: S3Terms, key: AccessKey | None, tenant_id: UUID, networks: AllowedNetworks) -> None:
        self.terms: Final = terms
        self.channel: Final = Channel(terms.timeout_seconds, terms.deadline_seconds, networks)
        self._key: Final = key
        self._tenant_id: Final = tenant_id
        self._lock: Final = threading.Lock()
        self._service: Service | None = None
        self._renew_at = 0.0

    def list_objects(self, prefix: str, page_size: int = 1_000, max_pages: int = MAX_PAGES) -> Iterator[dict[str, Any]]:
        """Yield the objects whose key is `prefix` and then no slash, in the order of their keys."""
        params: dict[str, Any] = {"Prefix": prefix, "Delimiter": "/", "MaxKeys": page_size}
        for _ in range(max_pages):
            page = self._call("list_objects_v2", **params)
            is_truncated = _require(page, "IsTruncated")
            objects = page.get("Contents", ())
            if any(len(_require(entry, "Key").encode()) > MAX_KEY_BYTES for entry in objects):
                raise NoResponseError(f"The server listed a key of more than {MAX_KEY_BYTES:,} bytes.")
            yield from (entry for entry in objects if entry["Key"].startswith(prefix))
            if not is_truncated:
                return
            params["ContinuationToken"] = _require(page, "NextContinuationToken")
        raise NoResponseError(f"The server's listing of /{prefix} did not end within {max_pages} pages.")

    def head(self, key: str) -> Head:
        result = self._call("head_object", Key=key)
        metadata = {name.lower(): value for name, value in result.get("Metadata", {}).items()}
        sha256 = metadata.get(_HASH_METADATA, "")[: 2 * hashlib.sha256().digest_size]
        return Head(_require(result, "ContentLength"), _require(result, "ETag"), sha256 or None)

    def read(self, key: str, head: Head, start: int, length: int) -> bytes:
        """Return part of an object. The request is refused if the object has changed since `head`."""
        length = min(length, head.size - start)
        if length == 0:
            return b""
        result = self._call("get_object", Key=key, IfMatch=head.etag, Range=f"bytes={start}-{start + length - 1}")
        content: bytes = result["Body"].read()
        if len(content) != length:
            raise NoResponseError(f"The server sent {len(content):,} bytes instead of {length:,}.")
        return content

    def create_upload(self, key: str, sha256: str) -> Upload:
        result = self._call("create_multipart_upload", Key=key, Metadata={_HASH_METADATA: sha256}, **self._encryption)
        upload = Upload(key=key, upload_id=_require(result, "UploadId"))
        if len(upload.upload_id) > MAX_UPLOAD_ID_LENGTH:
            raise NoResponseError("The server's upload ID is too long to be recorded.")
        if self.terms.kms_key and result.get("ServerSideEncryption") != "aws:kms":
            self.abort(upload)
            message = "The server did not confirm KMS encryption. Remove the KMS key to use the bucket's default."
            raise RefusedError(message, HTTPStatus.NOT_IMPLEMENTED)
        return upload

    def upload_part(self, upload: Upload, number: int, content: bytes) -> str:
        """Send a part, numbered from 1, and return its ETag. This can safely be repeated."""
        params = {"Key": upload.key, "UploadId": upload.upload_id, "PartNumber": number}
        result = self._call("upload_part", **params, **_describe_body(content))
        return str(_require(result, "ETag"))

    def complete(
        self, upload: Upload, etags: Sequence[str], before_sending: Callable[[], None], *, overwrites: bool = False
    ) -> None:
        """Publish an upload. `before_sending` is called once there is a connection, and may raise to prevent it."""
        parts = [{"PartNumber": number, "ETag": etag} for number, etag in enumerate(etags, 1)]
        params = {"Key": upload.key, "UploadId": upload.upload_id, "MultipartUpload": {"Parts": parts}}
        condition = {} if overwrites else self._condition
        result = self._call("complete_multipart_upload", before_sending, **params, **condition)
        _require(result, "ETag")

    def abort(self, upload: Upload) -> None:
        """Discard an upload. One that is already gone counts as discarded, although it may have been completed."""
        try:
            result = self._call("abort_multipart_upload", Key=upload.key, UploadId=upload.upload_id)
        except RefusedError as error:
            if error.code != "NoSuchUpload":
                raise
        else:
            if result["ResponseMetadata"]["HTTPStatusCode"] != HTTPStatus.NO_CONTENT:
                raise NoResponseError("The server did not confirm that it has aborted the upload.")

    def check_uploads(self, folder: str = "") -> Upload:
        """Create an empty upload, abort it and return it. Nothing becomes visible."""
        upload = self.create_upload(self.terms.get_key("access-check", folder), hashlib.sha256().hexdigest())
        self.abort(upload)
        return upload

    def put(self, key: str, content: bytes) -> None:
        result = self._call("put_object", Key=key, **_describe_body(content), **self._condition, **self._encryption)
        _require(result, "ETag")

    def delete(self, key: str) -> None:
        self._call("delete_object", Key=key)

    @property
    def _condition(self) -> dict[str, Any]:
        return {"IfNoneMatch": "*"} if self.terms.conditional_writes else {}

    @property
    def _encryption(self) -> dict[str, Any]:
        if not self.terms.kms_key:
            return {}
        return {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": self.terms.kms_key}

    def _call(
        self, operation: str, before_sending: Callable[[], None] = lambda: None, /, **params: Any
    ) -> dict[str, Any]:
        owner = {"ExpectedBucketOwner": self.terms.bucket_owner} if self.terms.bucket_owner else {}
        return self._get_service().call(operation, {"Bucket": self.terms.bucket, **owner, **params}, before_sending)

    def _get_service(self) -> Service:
        terms = self.terms
        with self._lock:
            if self._service is None or time.monotonic() >= self._renew_at:
                if terms.role_arn and not terms.endpoint:
                    sts = Service("sts", self.channel, terms.region, endpoint="", keys=())
                    keys = assume_role(sts, terms.role_arn, self._tenant_id)
                elif self._key and self._key.access_key_id and self._key.secret_access_key:
                    keys = (self._key.access_key_id, self._key.secret_access_key)
                else:  # botocore would fall back to the installation's own credentials.
                    raise NotSentError("No access key is stored for this bucket.")
                self._service = Service("s3", self.channel, terms.region, terms.endpoint, keys)
                self._renew_at = time.monotonic() + ROLE_RENEWAL_SECONDS
            return self._service


def _describe_body(content: bytes) -> dict[str, Any]:
    digest = hashlib.md5(content, usedforsecurity=False).digest()
    return {"Body": content, "ContentMD5": base64.b64encode(digest).decode()}


def _require(result: dict[str, Any], name: str) -> Any:
    if result.get(name) in (None, ""):
        raise NoResponseError(f"The server's response has no {name}.")
    return result[name]
