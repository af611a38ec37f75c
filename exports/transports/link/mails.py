"""The emails to the people who may collect a partner's files. Each function raises OSError if its email is not sent."""

from typing import Final
from zoneinfo import ZoneInfo

from django.conf import settings
from django.core.mail import send_mail

from exports.conf import get_settings
from exports.models import CreationRequest, Destination, ExportJob, Link, LinkMail
from exports.models.links import CODE_MINUTES
from exports.support.printable import make_printable

_SUBJECTS: Final = {
    LinkMail.OFFER: "{sender} has a file for you: {name}",
    LinkMail.REMINDER: "Reminder: {sender} has a file for you: {name}",
    LinkMail.AGAIN: "You can now collect the file from {sender}: {name}",
}
_LINK: Final = """\
{sender} has a file for {partner}: {name}

Collect it here by {deadline}:

{url}

That page sends a code to {address}, so the link is of no use to anyone else.
"""
_CODE: Final = """\
Your code is {code}

Enter it within {minutes} minutes to collect the file from {sender}: {name}

Give it to nobody. If you did not ask for a code, someone else has your link. Please tell {sender}.
"""
_TEST: Final = """\
{sender} is setting up how {partner} collects its files.

When there is a file for you, you will get a link at this address. There is nothing to do now.
"""


def find_missing_setting() -> str:
    """Return why this process cannot send links, or an empty string."""
    if settings.HAS_MAIL_SERVER and get_settings().public_url:
        return ""
    return "Links need the settings MAIL_URL and PUBLIC_URL. Ask whoever runs this installation to set them."


def name_export(job: ExportJob) -> str:
    """Return what the partner knows an export by."""
    name = CreationRequest.objects.filter(job_id=job.id).values_list("name", flat=True).first()
    return name or "Contacts"


def format_deadline(link: Link, time_zone: str) -> str:
    return f"{link.expires_at.astimezone(ZoneInfo(time_zone)):%A, %-d %B %Y, %H:%M} ({time_zone})"


def send_link(link: Link, time_zone: str) -> None:
    values = _describe(link) | {
        "deadline": format_deadline(link, time_zone),
        "url": get_settings().public_url + link.path,
    }
    _send(link.address, _SUBJECTS[LinkMail(link.next_mail)], _LINK, values)


def send_code(link: Link, code: str) -> None:
    # Mail servers log subjects, and phones show them while locked.
    values = _describe(link) | {"code": code, "minutes": str(CODE_MINUTES)}
    _send(link.address, "Your code for the file from {sender}", _CODE, values)


def send_test(address: str, partner: Destination) -> None:
    _send(address, "A test message from {sender}", _TEST, {"sender": partner.tenant.name, "partner": partner.name})


def _describe(link: Link) -> dict[str, str]:
    job = link.job
    return {
        "sender": job.tenant.name,
        "partner": job.destination.name,
        "name": name_export(job),
        "address": link.address,
    }


def _send(address: str, subject: str, text: str, values: dict[str, str]) -> None:
    printable = {name: make_printable(value) for name, value in values.items()}
    send_mail(subject.format_map(printable), text.format_map(printable), None, [address])
