"""The message with which a user asks the partner whether a file arrived."""

from exports.contracts.contract import Contract
from exports.queries.history import History
from exports.states import Status
from exports.support.dates import format_utc


def write_partner_message(history: History, contract: Contract | None) -> str:
    """Return plain text with one line for each paragraph. Empty if the delivery was never authorized."""
    job = history.job
    if job.delivery_authorized_at is None:
        return ""

    target = contract.connection.upload_target if contract else ""
    upload = f"At {format_utc(job.delivery_authorized_at)} we started uploading {history.name_at_partner} to {target}"
    if job.status == Status.OUTCOME_UNKNOWN:
        upload += ", but could not confirm that it arrived"
    return (
        "Hello,\n\n"
        f"{upload}.\n\n"
        "Did you receive it? If so, please send us the name, the size in bytes and the SHA-256 checksum of your copy.\n"
    )
