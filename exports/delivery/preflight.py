"""Checks at the partner's server that precede delivery authorization. They send no contact data."""

import time
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from exports.contracts.contract import Contract
from exports.delivery.session import SftpSession
from exports.delivery.verdicts.evidence import (
    Found,
    Reply,
    StatResult,
)
from exports.errors import BuildStoppedError, ExportError
from exports.stop_signal import StopSignal


class PartnerRefusedError(ExportError):
    """The partner's server refuses an operation that every export needs. The message is shown to users."""


@dataclass(frozen=True)
class EarlierFile:
    """A temporary file or trash folder that an earlier attempt can still use, until `harmless_at` (monotonic).

    `folder` is None if this delivery cannot remove the file.
    """

    name: str
    folder: str | None
    harmless_at: float
    is_trash: bool = False

    def remove(self, session: SftpSession) -> bool:
        """Try to remove the file or folder, and return whether it is gone."""
        remove = session.remove_trash if self.is_trash else session.remove
        return self.folder is not None and remove(self.name, self.folder).reply is Reply.ACCEPTED


def remove_earlier_files(
    session: SftpSession, contract: Contract, files: Sequence[EarlierFile], stop: StopSignal
) -> None:
    """Fence earlier attempts by removing their temporary files, or else wait out their deadlines (I8, I12).

    Raises:
        BuildStoppedError: `stop` was set during a wait.
    """
    for file in files:
        if contract.may_remove and (file.remove(session) or session.is_broken):
            continue
        if stop.wait(max(0.0, file.harmless_at - time.monotonic())):
            raise BuildStoppedError


def require_visibility(contract: Contract, results: Collection[StatResult]) -> None:
    """Raise PartnerRefusedError if a stat of a final name failed, or the server hides files that must be visible."""
    for result in results:
        if result.found is Found.NO_RESPONSE:
            raise PartnerRefusedError(f"The delivery folder cannot be checked: {result.text}.")
    is_hidden = any(result.found is Found.HIDDEN for result in results)
    if is_hidden and contract.needs_visible_files:
        raise PartnerRefusedError(
            "The server hides its files, so a delivery could not be proved. "
            "Run the connection test and update the contract."
        )
    if is_hidden and contract.has_reusable_name:
        raise PartnerRefusedError(
            "The server hides its files, so a reusable name is unsafe. Add {nnn} to the file name."
        )
