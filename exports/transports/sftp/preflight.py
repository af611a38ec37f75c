"""Checks the partner's server before a delivery is authorized. No contact data is sent."""

import io
import logging
import time
import uuid
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from exports.delivery.evidence import Found, Reply, ServerResponse, StatResult
from exports.errors import BuildStoppedError, PartnerUnavailableError
from exports.support.network import before_remote_wait
from exports.support.stop_signal import StopSignal
from exports.transports.sftp.client.connection import ConnectError, ConnectFailure
from exports.transports.sftp.new_files import retry_refused, wait_until_visible
from exports.transports.sftp.session import SftpSession
from exports.transports.sftp.terms import Publishing, SftpTerms

logger = logging.getLogger(__name__)


@dataclass(frozen=True)
class EarlierFile:
    """A temporary file that an earlier attempt may publish until `harmless_at`, a monotonic time."""

    name: str
    folder: str
    harmless_at: float

    def remove(self, session: SftpSession) -> bool:
        return session.remove(self.name, self.folder).reply is Reply.ACCEPTED


@dataclass(frozen=True)
class UnremovableUpload:
    """An earlier attempt's direct write, or its file in another account. Only waiting until `harmless_at` helps."""

    harmless_at: float


EarlierUpload = EarlierFile | UnremovableUpload


def fence_uploads(session: SftpSession, terms: SftpTerms, uploads: Sequence[EarlierUpload], stop: StopSignal) -> None:
    """Keep earlier attempts from publishing their uploads (invariants I8 and I12).

    Remove each upload, or else wait until its attempt has passed its delivery deadline.

    Raises:
        BuildStoppedError: The `stop` signal was set while this function was waiting.
    """
    for upload in uploads:
        if terms.may_remove:
            is_removed = isinstance(upload, EarlierFile) and upload.remove(session)
            if is_removed or session.is_broken:  # After a broken session, the caller reconnects and starts again.
                continue
        before_remote_wait.get()()
        if stop.wait(max(0.0, upload.harmless_at - time.monotonic())):
            raise BuildStoppedError


def require_visibility(terms: SftpTerms, results: Collection[StatResult], *, has_reusable_name: bool) -> None:
    """Check that the files needed for a delivery are not hidden on the partner's server.

    `results` contains the results of `stat` requests. Raise PartnerUnavailableError in any of these cases:

    - A `stat` request failed.
    - The server hides its files, and the contract reuses file names.
    - The server hides its files, and the contract requires a visible file as proof of delivery.
    """
    for result in results:
        if result.found is Found.NO_RESPONSE:
            raise PartnerUnavailableError(f"The delivery folder cannot be checked: {result.text}.")
    is_hidden = any(result.found is Found.HIDDEN for result in results)
    if is_hidden and terms.needs_visible_files:
        raise PartnerUnavailableError(
            "The server hides its files, so a delivery could not be proved. "
            "Run the connection test and update the contract."
        )
    if is_hidden and has_reusable_name:
        raise PartnerUnavailableError(
            "The server hides its files, so a reusable name is unsafe. Add {nnn} to the file name."
        )


def check_uploads(session: SftpSession, terms: SftpTerms) -> None:
    """Raise PartnerUnavailableError unless the partner's server accepts files.

    To test this, upload an empty temporary file. Skip the upload if the contract specifies direct uploads,
    which use no temporary files.
    """
    name = terms.temporary_name.replace("{name}", f"reconnect-{uuid.uuid4()}")
    before = session.stat_many([name])[name]
    _require_connection(session)
    if before.found is Found.HIDDEN:  # Any other answer about this name says nothing about an export's.
        require_visibility(terms, [before], has_reusable_name=False)
    if terms.publishing is Publishing.DIRECT:
        return
    response = session.put(name, terms.temporary_folder, io.BytesIO(), 0)
    if response.reply is not Reply.ACCEPTED:
        logger.info("partner_refuses_files", extra={"detail": response.text})
        _require_connection(session)
        session.remove(name, terms.temporary_folder)
        raise explain_refused_upload(terms, response)
    stat = wait_until_visible(lambda: session.stat_many([name], terms.temporary_folder)[name])
    # A refused removal does not prevent deliveries.
    retry_refused(lambda: session.remove(name, terms.temporary_folder))
    if stat.found is Found.ABSENT:
        raise PartnerUnavailableError("We can sign in, but a test file was gone right after its upload.")


def explain_refused_upload(terms: SftpTerms, refusal: ServerResponse) -> PartnerUnavailableError:
    return PartnerUnavailableError(f"The folder {terms.upload_folder} is missing or not writable (“{refusal.text}”).")


def _require_connection(session: SftpSession) -> None:
    if session.is_broken:
        raise ConnectError(ConnectFailure.NO_RESPONSE, "The connection broke after we had signed in.")
