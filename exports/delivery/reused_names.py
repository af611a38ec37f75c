"""Handles a delivery that has the same file name as an earlier delivery.

Files from the earlier delivery may still be on the partner's server, including the partner's
acknowledgment or rejection files.
"""

from uuid import UUID

from exports.contracts.contract import Contract
from exports.delivery.delivery_connection import DeliveryAbortedError, DeliveryRecorder, RetryableError
from exports.delivery.session import SftpSession
from exports.delivery.temporary_files import explain_refusal
from exports.delivery.verdicts.evidence import Found, NotPublishedReason, Reply, StatResult
from exports.sftp.packets import NO_SUCH_FILE


def stat_final_names(session: SftpSession, contract: Contract, name: str) -> set[Found]:
    """Check whether the data file `name` and its control files exist on the partner's server.

    Return the set of results. For example, `{Found.ABSENT}` means that none of the files exists.
    """
    names = [name, *(control.get_name(name) for control in contract.control_files)]
    return {result.found for result in session.stat_many(names).values()}


def find_existing_responses(session: SftpSession, contract: Contract, name: str) -> dict[str, StatResult]:
    """Return any existing acknowledgment and rejection files for the data file `name`, keyed by path.

    Call this function before publishing the data file.

    Some servers do not reveal whether an acknowledgment or rejection file exists. In that case, if the
    contract reuses file names, assume that it does exist, left over from an earlier delivery.

    Raises:
        RetryableError: The connection was lost.
    """
    existing = {}
    for response in contract.list_responses(name):
        if not response.disappears:
            result = session.inspect(response.name, response.folder)
            if session.is_broken:
                raise RetryableError("stat", result.text)
            if result.found is Found.PRESENT or (contract.has_reusable_name and result.found is not Found.ABSENT):
                existing[response.path] = result
    return existing


def make_trash_name(contract: Contract, attempt_id: UUID) -> str:
    """Return the name of the folder that an export attempt uses to discard old control files."""
    return contract.temporary_name.replace("{name}", f"trash.{attempt_id}")


def remove_control_file(
    session: SftpSession, contract: Contract, name: str, attempt_id: UUID, recorder: DeliveryRecorder
) -> None:
    """Remove an earlier delivery's control file from the partner's server (invariant I12).

    Removing the file directly is unsafe. The worker could freeze, resume much later, and remove a file
    that belongs to a newer export. SFTP has no conditional removal, so this function uses a trash folder:

    1. Create the trash folder.
    2. Confirm that this attempt still owns the export.
    3. Move the control file into the trash folder.

    Suppose that the worker freezes after step 2, and a newer export starts. The newer export deletes the
    trash folder before publishing any files. If the worker then resumes, step 3 fails.

    Raises:
        RetryableError: An SFTP request failed.
        DeliveryAbortedError: The attempt no longer owns the export.
    """
    trash = make_trash_name(contract, attempt_id)
    folder = contract.temporary_folder
    session.remove_trash(trash, folder)  # A broken connection may have left this folder behind.
    response = session.create_trash(trash, folder)
    if response.reply is not Reply.ACCEPTED:
        message = (
            f"Overwriting {name} safely needs a temporary subfolder. Ask the partner to allow creating folders, or "
            "change the contract to wait for collection. The server refused to create the folder"
        )
        raise explain_refusal("remove", message, response)
    try:
        if not recorder.confirm_ownership():
            raise DeliveryAbortedError(NotPublishedReason.NOT_OWNER, "The attempt has lost its lease.")
        response = session.move_to_trash(name, trash, folder)
    finally:
        session.remove_trash(trash, folder)
    if response.code == NO_SUCH_FILE:  # The partner collected the file, or this attempt was fenced.
        raise RetryableError("remove", response.text)
    if response.reply is not Reply.ACCEPTED:
        raise explain_refusal("remove", f"The server refuses to move the previous {name}", response)
