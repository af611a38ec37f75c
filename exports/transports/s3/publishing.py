"""Sends the parts of an upload, and its one Complete."""

import math
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass, field
from typing import BinaryIO, Final

from exports.delivery.evidence import Reply, ServerResponse, Upload
from exports.delivery.facts import ExpectedFile
from exports.support.failpoints import failpoint
from exports.support.network import before_remote_wait
from exports.transports.s3.bucket import Bucket
from exports.transports.s3.errors import NoResponseError, NotSentError, RefusedError, RequestError

MIN_PART_BYTES: Final = 8 * 1024 * 1024
MAX_PARTS: Final = 10_000  # Set by S3.
MAX_CONCURRENT_PARTS: Final = 4


@dataclass
class OpenUpload:
    """The upload of one file. It is never restarted, because only its recorded ID can be fenced.

    Attributes:
        has_unanswered_part: A part may still arrive, even after the upload has been aborted.
        was_sent: Complete may have reached the server.
    """

    bucket: Bucket
    upload: Upload
    expected: ExpectedFile
    open: Callable[[], BinaryIO]
    has_unanswered_part: bool = False
    was_sent: bool = False
    _etags: dict[int, str] = field(default_factory=dict)

    @property
    def _part_bytes(self) -> int:
        return max(MIN_PART_BYTES, math.ceil(self.expected.size / MAX_PARTS))

    def send_parts(self, progress: Callable[[int], None] = lambda _: None) -> None:
        """Send the parts that the server has not confirmed. Raise RequestError, or OSError if the file is lost."""
        count = max(1, math.ceil(self.expected.size / self._part_bytes))
        before_remote_wait.get()()
        with ThreadPoolExecutor(MAX_CONCURRENT_PARTS, thread_name_prefix="s3-part") as threads:
            missing = [number for number in range(1, count + 1) if number not in self._etags]
            try:
                futures = [threads.submit(self._send_part, number) for number in missing]
                for future in as_completed(futures):
                    future.result()  # Raises the part's error, if any.
                    progress(min(len(self._etags) * self._part_bytes, self.expected.size))
            finally:
                threads.shutdown(cancel_futures=True)

    def _send_part(self, number: int) -> None:
        start = (number - 1) * self._part_bytes
        with self.open() as source:
            source.seek(start)
            content = source.read(self._part_bytes)
        if len(content) != min(self._part_bytes, self.expected.size - start):
            raise OSError("its size has changed")
        try:
            self._etags[number] = self.bucket.upload_part(self.upload, number, content)
        except NoResponseError:
            self.has_unanswered_part = True
            raise

    def complete(self, record_intent: Callable[[], None], *, overwrites: bool = False) -> ServerResponse:
        """Record the intent to publish, which may raise, and then send Complete.

        The intent is recorded only once there is a connection. A RequestError means that it was not, and that the call
        may be repeated. After any result it must not: a partner that has collected the file could get it again.
        """
        is_announced = False

        def announce() -> None:
            nonlocal is_announced
            record_intent()
            is_announced = True
            self.was_sent = True
            failpoint("delivery.before_publish")

        etags = [self._etags[number] for number in sorted(self._etags)]
        try:
            self.bucket.complete(self.upload, etags, announce, overwrites=overwrites)
        except RequestError as error:
            if not is_announced:
                raise
            if isinstance(error, NotSentError):
                self.was_sent = False
                return ServerResponse(reply=Reply.NOT_SENT, text=str(error))
            # Even a refusal confirms nothing, because a gateway may have repeated the request.
            status = error.status if isinstance(error, RefusedError) else None
            return ServerResponse(reply=Reply.NO_RESPONSE, code=status, text=str(error))
        return ServerResponse(reply=Reply.ACCEPTED)
