"""Tests a bucket by trying each call that a delivery makes, with a test file that has no contact data."""

import hashlib
import time
import uuid
from collections.abc import Callable
from contextlib import suppress
from http import HTTPStatus
from typing import Any, Final

from exports.contracts.connection import ConnectionTerms
from exports.contracts.connection_report import MAX_TEST_SECONDS, ConnectionReport, ConnectionTestStep
from exports.delivery.evidence import Found
from exports.errors import PartnerUnavailableError
from exports.transports.s3.bucket import Bucket
from exports.transports.s3.errors import NoResponseError, RefusedError, RequestError
from exports.transports.s3.session import S3Session

TEST_FILE_PREFIX: Final = "connection-test-"
MAX_RESPONSE_SECONDS: Final = 20
_CONTENT: Final = b"This file tests the connection. It can be deleted.\n"
_SHA256: Final = hashlib.sha256(_CONTENT).hexdigest()


class S3Report(ConnectionReport, frozen=True):
    """Each finding is None if the test did not show it."""

    may_list: bool | None = None
    honours_conditions: bool | None = None

    @property
    def refuses_taken_names(self) -> bool | None:
        return self.honours_conditions

    def suggest_changes(self, terms: ConnectionTerms) -> dict[str, Any]:
        changes: dict[str, Any] = {}
        if self.may_list is False:
            changes["is_write_only"] = True
        if self.honours_conditions is False:
            changes["conditional_writes"] = False
        return {name: value for name, value in changes.items() if getattr(terms, name) != value}


class ConnectionTest:
    def __init__(self, bucket: Bucket, save: Callable[[S3Report], None]) -> None:
        self._bucket: Final = bucket
        self._terms: Final = bucket.terms
        self._session: Final = S3Session(bucket)
        self._save: Final = save
        self._report = S3Report(honours_conditions=None if bucket.terms.conditional_writes else False)
        self._name: Final = f"{TEST_FILE_PREFIX}{uuid.uuid4()}.txt"
        self._key: Final = bucket.terms.get_key(self._name, bucket.terms.test_folder)
        self._step_started_at = time.monotonic()

    def run(self) -> S3Report:
        self._session.set_deadline(MAX_TEST_SECONDS)
        try:
            self._check_uploads()
            if not self._terms.is_write_only:
                self._check_listing()
            if self._terms.test_writes_files:
                self._check_publishing()
        except PartnerUnavailableError as error:
            self._change(problem=str(error))
        return self._report

    def _check_uploads(self) -> None:
        terms = self._terms
        upload = self._bucket.check_uploads()
        if terms.role_arn:
            self._add_step("role", "The partner's role accepts our external ID, and refuses another.")
        owner = f", which belongs to the account {terms.bucket_owner}" if terms.bucket_owner else ""
        encryption = " with KMS encryption" if terms.kms_key else ""
        self._add_step("connect", f"An upload was started{encryption} in the bucket {terms.bucket}{owner}.")
        try:
            self._bucket.upload_part(upload, 1, _CONTENT)
        except RefusedError as error:
            if error.status != HTTPStatus.NOT_FOUND:
                raise
            self._add_step("abort", "The upload was aborted, and accepts no more data.")
        except NoResponseError as error:
            self._add_step(
                "abort", f"The aborted upload took no more data, but for no clear reason. {error}", passed=False
            )
        else:
            raise PartnerUnavailableError(
                "The server accepts data for an aborted upload, so an interrupted delivery could not be stopped."
            )

    def _check_listing(self) -> None:
        try:
            self._session.find(self._name)
        except RefusedError as error:
            if error.code != "AccessDenied":
                raise
            self._change(may_list=False)
            message = "We may not list the bucket. Ask the partner to allow s3:ListBucket, or mark it as write-only."
            raise PartnerUnavailableError(message) from error
        for response in self._terms.list_responses(self._name):
            result = self._session.inspect(response.name, response.folder)
            if result.found is Found.NO_RESPONSE:
                raise PartnerUnavailableError(f"Responses in {response.folder} cannot be listed. {result.text}")
        self._add_step("list", "The bucket can be listed.")

    def _check_publishing(self) -> None:
        try:
            self._publish()
        except RefusedError as error:
            if self._terms.conditional_writes and error.status == HTTPStatus.NOT_IMPLEMENTED:
                self._change(honours_conditions=False)
                raise PartnerUnavailableError(f"The server rejects conditional writes. {error}") from error
            raise
        try:
            self._add_step("publish", "A test file was published.")
            is_visible = not self._terms.is_write_only and self._check_metadata()
            if self._terms.conditional_writes:
                self._publish_again(is_visible=is_visible)
        finally:
            self._delete()

    def _publish(self) -> None:
        upload = self._bucket.create_upload(self._key, _SHA256)
        try:
            etag = self._bucket.upload_part(upload, 1, _CONTENT)
            self._bucket.complete(upload, [etag], before_sending=lambda: None)
        except RequestError:
            with suppress(RequestError):
                self._bucket.abort(upload)
            raise

    def _check_metadata(self) -> bool:
        """Report whether the test file's checksum can be read. Return whether the file is still there."""
        try:
            found = self._session.find(self._name, self._terms.test_folder)
        except RefusedError as error:
            raise PartnerUnavailableError(f"The test file cannot be read. {error}") from error
        if found.found is Found.ABSENT:
            self._add_step("read", "The partner collected the test file before it could be read.", passed=False)
        elif found.sha256 == _SHA256:
            self._add_step("read", "Its checksum can be read, which proves a delivery after a lost response.")
        else:
            self._add_step("read", "Its checksum cannot be read, so a lost response leaves a doubt.", passed=False)
        return found.found is Found.PRESENT

    def _publish_again(self, *, is_visible: bool) -> None:
        try:
            self._publish()
        except RefusedError as error:
            if error.status != HTTPStatus.PRECONDITION_FAILED:
                raise
            self._change(honours_conditions=True)
            self._add_step("replace", "Publishing never replaces another file.")
            return
        if is_visible:
            self._change(honours_conditions=False)
            self._add_step("replace", "Publishing replaces a file of the same name.", passed=False)
            return
        text = "The test file could be published twice. The server replaced it, or the partner had collected it."
        if self._terms.is_write_only and self._terms.endpoint:
            raise PartnerUnavailableError(
                f"{text} Enter a test folder that the partner ignores, or ask for read access."
            )
        self._add_step("replace", text, passed=False)

    def _delete(self) -> None:
        try:
            self._bucket.delete(self._key)
        except RequestError:
            text = f"We may not delete {self._key}. Ask the partner to delete it, or to allow s3:DeleteObject."
            self._add_step("remove", text, passed=False)
        else:
            self._add_step("remove", "The test file was deleted.")

    def _add_step(self, name: str, text: str, *, passed: bool = True) -> None:
        now = time.monotonic()
        step = ConnectionTestStep(name=name, passed=passed, text=text, seconds=round(now - self._step_started_at, 3))
        self._step_started_at = now
        self._change(steps=(*self._report.steps, step))

    def _change(self, **changes: object) -> None:
        self._report = self._report.model_copy(update=changes)
        self._save(self._report)
