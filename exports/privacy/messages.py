"""Writes privacy notices as partners get them: one JSON body for each, or one email for many."""

import base64
import csv
import io
import json
import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from email.message import MIMEPart
from typing import Any, Final

from django.core.mail import EmailMessage

from exports.contracts.contract import Contract
from exports.contracts.file_format import Compression
from exports.files.columns import escape_formula
from exports.files.packing import pack
from exports.models import RequestKind
from exports.privacy.notices import Content, Demand

MAX_EMAIL_BYTES: Final = 5_000_000
"""The size of the notices in one email. Base64 adds a third, and many mail servers take 10 MB."""
MAX_ATTACHMENTS: Final = 200
"""Mail servers and virus scanners also limit the number of a message's parts."""

_COLUMNS: Final = ("notice_id", "notice_kind", "notice_action", "notice_purposes", "notice_files", "notice_escaped")
_PHONE_NUMBER: Final = re.compile(r"\+[0-9 ()./-]+")
_KEEP_BLOCKING: Final = "You may keep what you need so that nobody is contacted again, such as an entry on a stop list."
_ABOUT_TABLE: Final = (
    "The attached table has a row for each record, with the values that you received and what we ask of you. "
    "Match the values that are filled in. If notice_escaped names a column, ignore that value's first apostrophe."
)
_ABOUT_ENCRYPTED: Final = (
    "Each encrypted attachment identifies one person, and lists the purposes that their request covers. "
    "Unless these are all five, you may go on using the data for the others."
)


def render_file(content: Content, contract: Contract) -> tuple[str, bytes]:
    """Return the name and the body of a notice's file, which is encrypted if the contract has keys."""
    name = f"person-{content.notice_id}.json"
    body = _render_plain(content)
    if not contract.pgp_keys:
        return name, body
    encrypted = io.BytesIO()
    with pack(encrypted, contract.model_copy(update={"compression": Compression.NONE}), name) as stream:
        stream.write(body)
    return f"{name}.pgp", encrypted.getvalue()


def render_webhook(content: Content, contract: Contract) -> bytes:
    _name, body = render_file(content, contract)
    return _serialize(content, {"pgp_message": base64.b64encode(body).decode()}) if contract.pgp_keys else body


def _render_plain(content: Content) -> bytes:
    data = {"identifiers": content.identifiers, "files": content.files, "purposes": content.demand.purposes}
    return _serialize(content, data)


def _serialize(content: Content, data: dict[str, Any]) -> bytes:
    event = {"type": f"person.{content.demand.kind}", "timestamp": content.created_at.isoformat(), "data": data}
    return json.dumps(event).encode()


def divide_among_emails(contents: Sequence[Content], contract: Contract) -> Iterator[list[Content]]:
    """Yield the notices of each email, which are as many as fit."""
    email: list[Content] = []
    total = 0
    for content in contents:
        size = len(_render_plain(content)) * len(content.identifiers)  # Each row of the table repeats the files.
        if email and (total + size > MAX_EMAIL_BYTES or (contract.pgp_keys and len(email) == MAX_ATTACHMENTS)):
            yield email
            email, total = [], 0
        email.append(content)
        total += size
    yield email


def compose_email(contents: Sequence[Content], contract: Contract, sender_name: str) -> EmailMessage:
    """Return the email for some notices to one account. With PGP keys, only its attachments identify anyone."""
    demands = list({content.demand.request_id: content.demand for content in contents}.values())
    paragraphs = list(_describe_demands(demands))
    attachments: list[Any]  # Django's stubs do not know that it takes a MIMEPart.
    if contract.pgp_keys:
        paragraphs.append(_ABOUT_ENCRYPTED if len(contents) > 1 else "The encrypted attachment identifies the person.")
        attachments = [(*render_file(content, contract), "application/octet-stream") for content in contents]
    else:
        paragraphs.append(_ABOUT_TABLE if len(contents) > 1 else _describe(contents[0]))
        attachments = [_attach_table(contents)]
    text = "\n\n".join([*paragraphs, sender_name]) + "\n"
    return EmailMessage(_choose_subject(demands), text, to=[contract.notices_to], attachments=attachments)


def _choose_subject(demands: Sequence[Demand]) -> str:
    data = "a person's data" if len(demands) == 1 else f"the data of {len(demands):,} people"
    if len({demand.scope for demand in demands}) > 1:
        return f"Please act on the privacy requests of {len(demands):,} people"
    return f"Please stop using {data} for {demands[0].scope}" if demands[0].is_narrow else f"Please delete {data}"


def _describe_demands(demands: Sequence[Demand]) -> Iterator[str]:
    """Yield a paragraph for each kind and scope, so that none asks to delete someone who only limited a use."""
    alike = defaultdict(list)
    for demand in demands:
        alike[demand.kind, demand.scope].append(demand)
    for demand, *others in alike.values():
        people = f"{len(others) + 1:,} people" if others else "a person"
        objection = (
            f"{people.capitalize()} object{'' if others else 's'} to the use of the data that you received from us"
        )
        if demand.is_narrow:
            yield (
                f"{objection} for {demand.scope}. "
                "Please stop using it for that, and inform anyone you have passed it to."
            )
        else:
            is_erasure = demand.kind == RequestKind.ERASURE
            cause = f"We have erased the data of {people} that you received from us" if is_erasure else objection
            yield f"{cause}. Please delete it and inform anyone you have passed it to. {_KEEP_BLOCKING}"


def _describe(content: Content) -> str:
    lines = []
    for row in content.identifiers:
        for header, value in row.items():
            lines.append(f"{header}: {value}")
        lines.append("")
    lines.append("Latest files that contained this person:")
    return "\n".join(lines + content.files)


def _attach_table(contents: Sequence[Content]) -> MIMEPart:
    # In Base64, because mail changes the line breaks of plain text, also within a cell. Excel needs the BOM.
    table = _render_table(contents).encode("utf-8-sig")
    part = MIMEPart()
    part.set_content(table, "text", "csv", params={"charset": "utf-8"}, filename="notices.csv")
    return part


def _render_table(contents: Sequence[Content]) -> str:
    """Return a CSV file with a row for each set of identifiers, under the headers of all their contract versions."""
    headers = list(dict.fromkeys(header for content in contents for row in content.identifiers for header in row))
    text = io.StringIO()
    writer = csv.writer(text, quoting=csv.QUOTE_ALL)
    writer.writerow(map(_make_safe, [*_COLUMNS, *headers]))
    for content in contents:
        demand = content.demand
        action = "stop using" if demand.is_narrow else "delete"
        common = [str(content.notice_id), demand.kind, action, " ".join(demand.purposes), "\n".join(content.files)]
        for row in content.identifiers:
            escaped = "\n".join(header for header, value in row.items() if _make_safe(value) != value)
            writer.writerow(map(_make_safe, [*common, escaped, *(row.get(header, "") for header in headers)]))
    return text.getvalue()


def _make_safe(cell: str) -> object:
    """Keep a spreadsheet from running a cell. A phone number can call no function, and must still match."""
    return cell if _PHONE_NUMBER.fullmatch(cell) else escape_formula(cell)
