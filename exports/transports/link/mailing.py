"""The background job that mails links and their reminders. A crash can repeat an email, but never loses one."""

from datetime import timedelta
from typing import Any, Final

from django.db.models import F
from django.db.models.functions import Coalesce

from exports.background.backlogs import Backlog, claim_next, run_until_idle
from exports.choices import HoldCause
from exports.contracts.versions import read_contract
from exports.models import Link, LinkMail
from exports.models.base import ClockTimestamp
from exports.queries.holds import list_holds
from exports.states import TERMINAL
from exports.support.mail_errors import log_mail_failure
from exports.transports.link.mails import find_missing_setting, send_link

MAX_RUN_SECONDS: Final = 20.0
RETRY_AFTER: Final = timedelta(minutes=5)
"""Also the lease of an email that is being sent."""

MAILS: Final = Backlog(Link.objects.filter(mail_at__isnull=False), F("mail_at"))
BACKLOGS: Final = (MAILS,)


def run() -> None:
    run_until_idle(_send_next, MAX_RUN_SECONDS)


def _send_next() -> bool:
    link = claim_next(MAILS.find_due(), mail_at=ClockTimestamp() + RETRY_AFTER)
    if link is None:
        return False
    if changes := _send(link):
        # The export may have begun to wait again meanwhile, and asked for a newer email.
        Link.objects.filter(id=link.id, mail_at=link.mail_at).update(**changes)
    return True


def _send(link: Link) -> dict[str, Any]:
    """Send a link's due email, and return what changes in its row. Unless `mail_at` does, it is tried again."""
    job = link.job
    contract = read_contract(job.destination.active_contract_id)
    if contract is None or job.status in TERMINAL or link.address not in contract.connection.collectors.addresses:
        return {"mail_at": None, "problem": ""}
    causes = {hold.cause for hold in list_holds([job]).get(job.id, ())} - {HoldCause.FULL}
    if causes != {HoldCause.COLLECTION} or not (job.destination.is_enabled and job.tenant.is_active):
        return {}  # The file could not be collected now, or is being collected.
    if problem := find_missing_setting():
        return {"problem": problem}
    try:
        send_link(link, contract.time_zone)
    except OSError as error:
        return {"problem": log_mail_failure("link_mail_failed", error, [str(link.key)])}

    changes = {"mailed_at": Coalesce("mailed_at", ClockTimestamp()), "problem": "", "mail_at": None}
    if link.next_mail == LinkMail.OFFER and link.mail_at:
        halfway = link.mail_at + (link.expires_at - link.mail_at) / 2
        return changes | {"next_mail": LinkMail.REMINDER, "mail_at": halfway}
    return changes
