"""The steps that an export attempt takes on a bucket.

Before authorization, it fences earlier attempts, checks the names, and starts and records a multipart upload for each
file. After it, it sends the parts, checks the names again, and completes each upload once, in order.
"""

import io
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from http import HTTPStatus
from typing import BinaryIO, Final
from uuid import UUID, uuid4

from exports.choices import HoldCause
from exports.delivery.control_files import render_control_file
from exports.delivery.evidence import (
    AboutToPublish,
    CleanedUp,
    FileToPublish,
    Found,
    Interrupted,
    NotPublished,
    NotPublishedReason,
    Published,
    PublishedFile,
    Refusal,
    Reply,
    ServerResponse,
    StatResult,
    UploadStarted,
)
from exports.delivery.proof_rules import Conclusion, evaluate_file
from exports.errors import BuildInterruptedError, BuildStoppedError
from exports.files.spool import ExportFile
from exports.support.failpoints import failpoint
from exports.support.network import before_remote_wait
from exports.transports.base import AttemptContext
from exports.transports.remote.delivery_log import DeliveryLog, open_case
from exports.transports.remote.readiness import end_obstructed
from exports.transports.remote.retries import (
    GRACE_SECONDS,
    MAX_DISCONNECTED_SECONDS,
    DeliveryAbortedError,
    RetryableError,
    get_backoff,
    wait_or_abort,
)
from exports.transports.remote.reused_names import find_existing_responses
from exports.transports.s3.abandoned_uploads import OpenBucket, fence
from exports.transports.s3.errors import NoResponseError, NotSentError, RefusedError, RequestError
from exports.transports.s3.publishing import OpenUpload
from exports.transports.s3.session import S3Session

MAX_PREPARE_SECONDS: Final = 10.0
"""For how long a server's passing faults are retried before authorization. After that, the partner is held."""
MAX_SETTLE_SECONDS: Final = 5.0
"""For how long a file is looked for after its Complete got no response. The server may still be working on it."""
CHECK_INTERVAL_SECONDS: Final = 0.5
MAX_CLEAN_UP_SECONDS: Final = 5.0

_NOT_OBSERVED: Final = StatResult(found=Found.NO_RESPONSE)


class S3Transfer:
    def __init__(self, attempt: AttemptContext, file: ExportFile, open_bucket: OpenBucket) -> None:
        self._attempt: Final = attempt
        self._log: Final = DeliveryLog(open_case(attempt, file), attempt)
        self._file: Final = file
        self._open_bucket: Final = open_bucket
        self._bucket: Final = open_bucket(attempt.contract)
        self._uploads: Final[list[OpenUpload]] = []
        self._shutdown: Final = threading.Event()
        self._is_publishing = False
        self._is_held = False
        self._deadline = 0.0
        self._last_evidence: Published | None = None

    def prepare(self) -> bool:
        attempt = self._attempt
        unregister = attempt.stop.on_set(self._bucket.channel.interrupt)
        try:
            harmless_at = self._try_briefly(partial(fence, attempt, self._open_bucket))
            self._wait_unless_stopped(harmless_at - time.monotonic())
            observed = self._try_briefly(self._check_names)
            reason = self._log.find_obstacle(observed)
            if reason is not None:
                self._log.record(NotPublished(reason=reason))
                end_obstructed(attempt, self._log.verdict)
                return False
            self._try_briefly(self._create_uploads)
        finally:
            unregister()
        started = UploadStarted(uploads=tuple(open_upload.upload for open_upload in self._uploads))
        if not attempt.append(started):
            raise BuildInterruptedError("The uploads could not be recorded.")
        self._log.add_without_storing(started)
        return True

    def run(self) -> None:
        seconds = self._bucket.terms.deadline_seconds
        self._deadline = time.monotonic() + seconds
        self._bucket.channel.set_deadline(seconds + GRACE_SECONDS)
        try:
            self._deliver()
        except DeliveryAbortedError as error:
            self._log.record_abort(error.reason, error.text)
        verdict = self._log.verdict
        self._attempt.finish(self._file, verdict, self._last_evidence)
        if self._is_held and verdict.conclusion is Conclusion.COMPLETED:
            self._attempt.end_hold()

    def request_shutdown(self) -> None:
        """End the delivery early. A Complete in progress may finish, because its response is the proof."""
        self._shutdown.set()
        if not self._is_publishing:
            self._bucket.channel.interrupt()

    def close(self) -> None:
        """Abort the uploads if no Complete was sent. Otherwise they are left to the poll."""
        if any(upload.was_sent for upload in self._uploads):
            return
        self._bucket.channel.set_deadline(MAX_CLEAN_UP_SECONDS)
        with suppress(RequestError):
            for open_upload in self._uploads:
                failpoint("delivery.before_remove")
                self._bucket.abort(open_upload.upload)
            is_recorded = any(isinstance(record, UploadStarted) for record in self._log.case.evidence)
            if is_recorded and not any(upload.has_unanswered_part for upload in self._uploads):
                self._attempt.append(CleanedUp())

    # Before authorization

    def _try_briefly[T](self, step: Callable[[], T]) -> T:
        """Run a step, and repeat it for up to MAX_PREPARE_SECONDS while it gets no response."""
        ends_at = time.monotonic() + MAX_PREPARE_SECONDS
        tries = 0
        while True:
            self._bucket.channel.set_deadline(self._bucket.terms.deadline_seconds)
            self._wait_unless_stopped(0)
            try:
                return step()
            except RequestError as error:
                pause = get_backoff(tries)
                may_retry = isinstance(error, NoResponseError) and time.monotonic() + pause < ends_at
                # A stop interrupts the request, so its error is not the server's. The wait below reports the stop.
                if not may_retry and not self._attempt.stop.is_set:
                    raise
            self._wait_unless_stopped(pause)
            tries += 1

    def _wait_unless_stopped(self, seconds: float) -> None:
        before_remote_wait.get()()
        if self._attempt.stop.wait(max(0.0, seconds)):
            raise BuildStoppedError

    def _check_names(self) -> dict[str, StatResult]:
        """Return what is under each final name, after looking for an acknowledgment of the original."""
        session = S3Session(self._bucket)
        observed = {file.name: session.find(file.name) for file in self._log.case.files}
        self._log.check_earlier_acknowledgment(session, self._bucket.terms)
        if session.is_broken:
            raise NoResponseError("The server did not say whether the original was acknowledged.")
        return observed

    def _create_uploads(self) -> None:
        terms = self._bucket.terms
        files = self._log.case.files
        sources: list[Callable[[], BinaryIO]] = [self._file.open]
        for control in terms.control_files:
            content = render_control_file(control.content, files[0])
            sources.append(partial(io.BytesIO, content))

        created = len(self._uploads)  # A retry continues after the uploads that exist.
        for file, source in zip(files[created:], sources[created:], strict=True):
            upload = self._bucket.create_upload(terms.get_key(file.name), file.sha256)
            self._uploads.append(OpenUpload(self._bucket, upload, file, source))

    # After authorization

    def _deliver(self) -> None:
        failpoint("delivery.before_write")
        self._retry("write", self._send_parts)
        failpoint("delivery.after_close")
        for upload in self._uploads:
            try_id = uuid4()  # `_publish` is repeated only until it has stored an intent.
            response = self._retry("publish", partial(self._publish, upload, try_id))
            failpoint("delivery.after_publish")
            after = self._observe(upload, response)
            result = PublishedFile(final=upload.expected.name, response=response, after=after)
            self._is_publishing = False
            record = Published(try_id=try_id, files=(result,))
            self._log.add_without_storing(record)
            is_proved = evaluate_file(self._log.case, upload.expected).conclusion is Conclusion.COMPLETED
            if not is_proved and response.code in (HTTPStatus.FORBIDDEN, HTTPStatus.NOT_IMPLEMENTED):
                # Every further export would end with an unknown outcome.
                message = f"The server refuses to complete uploads. {response.text} Run the connection test."
                self._attempt.hold(HoldCause.PAUSED, message)
            if not is_proved or upload is self._uploads[-1]:
                self._last_evidence = record  # `run()` stores it together with the outcome.
                return
            self._attempt.append(record)

    def _send_parts(self) -> None:
        data, *controls = self._uploads
        try:
            data.send_parts(self._attempt.report_uploaded)
            for control in controls:
                control.send_parts()
        except OSError as error:
            raise DeliveryAbortedError(
                NotPublishedReason.FILE_LOST, f"The built file cannot be read: {error}"
            ) from None
        except RefusedError as error:
            if error.code != "NoSuchUpload":
                raise
            raise DeliveryAbortedError(NotPublishedReason.UPLOAD_ABORTED, "Someone else aborted the upload.") from None

    def _publish(self, upload: OpenUpload, try_id: UUID) -> ServerResponse:
        name = upload.expected.name
        session = S3Session(self._bucket)
        is_data = upload is self._uploads[0]
        if is_data:
            observed = self._check_names()
            reason = self._log.find_obstacle(observed)
            if reason is not None:
                raise DeliveryAbortedError(reason)
            is_reusable = self._log.case.terms.has_reusable_name
            responses = find_existing_responses(session, self._bucket.terms, name, has_reusable_name=is_reusable)
        else:
            observed = {name: session.find(name)}
            responses = {}

        planned = FileToPublish(temporary="", final=name, before=observed[name])
        intent = AboutToPublish(try_id=try_id, files=(planned,), existing_responses=responses)
        overwrites = self._log.case.may_overwrite and observed[name].found is Found.PRESENT
        return upload.complete(partial(self._record_intent, intent, sends_contacts=is_data), overwrites=overwrites)

    def _record_intent(self, intent: AboutToPublish, *, sends_contacts: bool) -> None:
        self._is_publishing = True
        self._log.record_intent(intent, sends_contacts=sends_contacts)
        failpoint("delivery.after_intent")

    def _observe(self, upload: OpenUpload, response: ServerResponse) -> StatResult:
        """Return what is under a file's name after its Complete.

        One look is enough if the server confirmed a new file. Otherwise the result may be the only proof, so a failed
        check is retried, and a Complete without any response gets MAX_SETTLE_SECONDS to take effect.
        """
        session = S3Session(self._bucket)
        name = upload.expected.name
        if response.reply is Reply.NOT_SENT:
            return _NOT_OBSERVED
        if response.reply is Reply.ACCEPTED and not self._log.case.may_overwrite:
            return session.inspect(name)
        self._is_publishing = False
        is_settled = response.reply is Reply.ACCEPTED or response.code is not None or self._bucket.terms.is_write_only
        ends_at = time.monotonic()
        if not is_settled:
            ends_at += MAX_SETTLE_SECONDS
        try:
            while True:
                found = self._retry("stat", partial(session.find, name))
                if found.sha256 == upload.expected.sha256 or time.monotonic() >= ends_at:
                    return found
                self._wait(CHECK_INTERVAL_SECONDS, response.text)
        except DeliveryAbortedError:
            return _NOT_OBSERVED

    def _retry[T](self, name: str, step: Callable[[], T]) -> T:
        """Repeat a step until it succeeds. Raise DeliveryAbortedError at the deadline, or on shutdown."""
        connected_at = time.monotonic()
        tries = 0
        while True:
            try:
                return step()
            except (RequestError, RetryableError) as error:
                text = str(error)
                if self._shutdown.is_set():
                    raise DeliveryAbortedError(NotPublishedReason.SHUTDOWN, "Our system was shut down.") from None
                refusal = _describe_refusal(error) if isinstance(error, RefusedError) else None
                self._attempt.append(Interrupted(step=name, text=text, refusal=refusal))
                if not isinstance(error, NotSentError):
                    connected_at = time.monotonic()
                elif time.monotonic() - connected_at >= MAX_DISCONNECTED_SECONDS:
                    raise DeliveryAbortedError(NotPublishedReason.NO_CONNECTION, text) from None
                else:
                    self._attempt.hold_unreachable(error)
                if refusal:
                    self._attempt.hold(HoldCause.REFUSED, text)
                    self._is_held = True
            self._wait(get_backoff(tries), text)
            tries += 1

    def _wait(self, seconds: float, text: str) -> None:
        wait_or_abort(seconds, text, deadline=self._deadline, shutdown=self._shutdown)


def _describe_refusal(error: RefusedError) -> Refusal:
    """Quote only the code of a denial, whose remedy is for the partner's IT. Another error may be ours to mend."""
    return Refusal(reply=error.code if error.code == "AccessDenied" else "")
