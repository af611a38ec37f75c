"""Checks for files that an earlier delivery, or the partner's response to it, left under the same name."""

from collections.abc import Iterable

from exports.contracts.contract import Contract
from exports.delivery.delivery_connection import RetryableError
from exports.delivery.session import SftpSession
from exports.delivery.temporary_files import explain_refusal
from exports.delivery.verdicts.evidence import Found, Reply, StatResult


def stat_final_names(session: SftpSession, contract: Contract, name: str) -> set[Found]:
    """Return the distinct results of a stat of the data file `name` and its control files."""
    names = [name, *(control.get_name(name) for control in contract.control_files)]
    return {result.found for result in session.stat_many(names).values()}


def find_existing_responses(session: SftpSession, contract: Contract, name: str) -> dict[str, StatResult]:
    """Return the acknowledgment and rejection files that exist for `name` before it is published, by path.

    Under a reusable name an old response is likely, so a path that cannot be checked counts as existing.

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


def remove_control_files(session: SftpSession, names: Iterable[str]) -> None:
    """Remove the control files of an earlier delivery, or raise RetryableError."""
    for name in names:
        response = session.remove(name)
        if response.reply is not Reply.ACCEPTED:
            raise explain_refusal("remove", f"The server refuses to remove the previous {name}", response)
