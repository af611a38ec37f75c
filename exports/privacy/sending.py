"""Sends the privacy notices that are due, for one partner's account at a time. Each is sent at least once.

The contract says how. An email carries many notices. Files and webhooks carry one each, over one connection.
"""

import logging
import smtplib
import time
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing, contextmanager
from datetime import timedelta
from functools import partial
from typing import Final
from uuid import UUID

from django.db import transaction
from django.db.models import QuerySet
from django.db.models.functions import Now

from exports.background.backlogs import halve, isolate_failures, lock_next, select_unlocked
from exports.contracts.contract import Contract
from exports.contracts.versions import load_versions
from exports.errors import ExportError, PartnerUnavailableError, describe_internal_error, redact
from exports.models import Channel, Destination, PrivacyNotice, PrivacyRequest, Subscription
from exports.models.base import ClockTimestamp
from exports.notifications.connections import NotificationError, Receiver
from exports.notifications.sending import sign
from exports.privacy.messages import compose_email, divide_among_emails, render_file, render_webhook
from exports.privacy.notices import (
    BATCH_SIZE,
    NOTICES,
    Content,
    NoticeError,
    check_content,
    close_notices,
    find_contract,
    list_contents,
)
from exports.queries.rewinds import find_open_rewind
from exports.support.mail_errors import explain_mail_failure
from exports.support.printable import get_reason, make_printable, mask
from exports.support.smtp import before_further_block
from exports.transports.base import get_transport

logger = logging.getLogger(__name__)

GATHERING = timedelta(seconds=30)
"""How long a notice waits for others that could share its email. Once one is due, those that wait go with it."""
MIN_UNDELAYED: Final = 50
"""So many notices that are planned at once come from a file of objections, and need not wait for more."""
LEASE: Final = timedelta(minutes=5)
"""How long claimed notices are hidden from other workers. Even less `GATHERING`, this is longer than a turn.

Only a large email can take longer, and renews it.
"""
RENEWAL_SECONDS: Final = 30.0
MAX_TURN_SECONDS = 15.0
"""After this time, an account's remaining notices give way to other accounts and to new requests."""
MAX_TURN_NOTICES: Final = 5_000
RETRY_AFTER: Final = timedelta(hours=1)

_Message = Sequence[Content]
"""The notices that arrive, or fail, together."""
_Send = Callable[[_Message], None]
_SENDING_ERRORS: Final = (ExportError, OSError)  # smtplib's errors are OSErrors
_CONTENT_REFUSALS: Final = (smtplib.SMTPDataError, smtplib.SMTPSenderRefused)  # The size is stated with the sender.
_MIN_PERMANENT_CODE: Final = 500


def queue_notices(notices: Sequence[PrivacyNotice]) -> None:
    """Save new notices. Those that will go by email wait for others."""
    if len(notices) < MIN_UNDELAYED:
        accounts = {(notice.destination_id, notice.account): notice for notice in notices}
        emailed = {account for account, notice in accounts.items() if _will_be_emailed(notice)}
        for notice in notices:
            if (notice.destination_id, notice.account) in emailed:
                notice.due_at = ClockTimestamp() + GATHERING
    PrivacyNotice.objects.bulk_create(notices)


def _will_be_emailed(notice: PrivacyNotice) -> bool:
    try:
        return find_contract(notice, load_versions(notice.destination)).emails_notices
    except NoticeError:
        return False


def find_due_notices(within: timedelta = timedelta(0)) -> QuerySet[PrivacyNotice]:
    """Return the notices that may be sent now, or will be due `within` some time, the most overdue first."""
    due = NOTICES.rows.filter(due_at__lte=ClockTimestamp() + within).order_by("due_at")
    if rewind := find_open_rewind():
        # The rewind may have lost the lifting of an earlier request, or a change of the address for notices.
        due = due.filter(request__created_at__gt=rewind.detected_at)
    return due


def send_next_notices(tenant_id: UUID) -> bool:
    """Send the notices of a tenant's most overdue account, and record the results. Return False if none is due."""
    with transaction.atomic():
        first = lock_next(find_due_notices().filter(destination__tenant_id=tenant_id))
        if first is None:
            return False
        ids = list(select_unlocked(_find_waiting(first)).values_list("id", flat=True)[:MAX_TURN_NOTICES])
        _update(ids, due_at=ClockTimestamp() + LEASE)

    contents: list[Content] = []
    for start in range(0, len(ids), BATCH_SIZE):
        isolate_failures(ids[start : start + BATCH_SIZE], lambda some: contents.extend(_prepare(some)), _record_fault)
    if contents:
        _Turn(first, contents).run()
    return True


def _find_waiting(notice: PrivacyNotice) -> QuerySet[PrivacyNotice]:
    """Return the notices that can go to the same account now."""
    return find_due_notices(GATHERING).filter(destination=notice.destination_id, account=notice.account)


def _update(ids: Iterable[UUID], **values: object) -> None:
    NOTICES.rows.filter(id__in=list(ids)).update(**values)


def _record_fault(notice_id: UUID, error: Exception) -> None:
    logger.error("privacy_notice_failed", exc_info=redact(error), extra={"notice_id": str(notice_id)})
    _update([notice_id], problem=describe_internal_error(error))  # Retried after its lease.


def _prepare(ids: Sequence[UUID]) -> list[Content]:
    """Return the contents of those notices that can be sent, and record why the others cannot."""
    found = NOTICES.rows.select_related("request").in_bulk(ids)
    notices = [found[notice_id] for notice_id in ids if notice_id in found]
    sendable = []
    for notice, content in zip(notices, list_contents(notices) if notices else [], strict=True):
        if content.identifiers and content.unnamed_ids:
            _separate_unnamed(notice, content.unnamed_ids)
            sendable += _prepare([notice.id])
            continue
        try:
            check_content(notice, content)
        except NoticeError as error:
            _update([notice.id], problem=str(error), due_at=ClockTimestamp() + RETRY_AFTER)
            logger.warning("privacy_notice_failed", extra={"notice_id": str(notice.id)})
        else:
            sendable.append(content)
    return sendable


def _separate_unnamed(notice: PrivacyNotice, unnamed: set[int]) -> None:
    """Move the contacts that no value identifies to this partner into a notice of their own.

    That notice cannot be sent, and so asks a user to contact the partner. The other contacts do not wait for it.
    """
    named = [number for number in notice.contact_ids if number not in unnamed]
    with transaction.atomic():
        if NOTICES.rows.filter(id=notice.id, contact_ids=notice.contact_ids).update(contact_ids=named):
            PrivacyNotice.objects.create(
                request=notice.request,
                destination_id=notice.destination_id,
                account=notice.account,
                export_ids=notice.export_ids,
                contact_ids=sorted(unnamed),
            )


class _Turn:
    """Sends one account's claimed notices in order, until all are sent, the partner fails or the time is up."""

    def __init__(self, first: PrivacyNotice, contents: list[Content]) -> None:
        self._first: Final = first
        self._unsent: deque[_Message] = deque([contents])
        self._renewed_at = time.monotonic()

    def run(self) -> None:
        is_email = False
        try:
            destination = self._first.destination
            contract = find_contract(self._first, load_versions(destination))
            is_email = contract.emails_notices
            self._unsent = deque(_divide(self._unsent[0], contract))
            with _connect(contract, destination) as send:
                self._send_all(send, contract.notices_to)
        except _SENDING_ERRORS as error:
            self._postpone(error, is_email=is_email)
        except Exception as error:  # noqa: BLE001 - one account must not block the others
            for notice_id in self._list_unsent():
                _record_fault(notice_id, error)
        else:
            _update(self._list_unsent(), due_at=ClockTimestamp())

    def _send_all(self, send: _Send, address: str) -> None:
        deadline = time.monotonic() + MAX_TURN_SECONDS
        while self._unsent:
            message = _drop_outdated(self._unsent.popleft())
            if not message:
                continue
            try:
                with before_further_block.set(partial(self._renew_lease, message)):
                    send(message)
            except Exception as error:
                if len(message) > 1 and _may_depend_on_content(error):
                    self._unsent.extendleft(reversed(halve(message)))
                elif isinstance(error, _SENDING_ERRORS):
                    self._unsent.appendleft(message)
                    raise
                else:
                    _record_fault(message[0].notice_id, error)
            else:
                _record_sent(self._first.destination_id, message, address)
                if time.monotonic() >= deadline:
                    return

    def _renew_lease(self, message: _Message) -> None:
        if time.monotonic() - self._renewed_at >= RENEWAL_SECONDS:
            self._renewed_at = time.monotonic()
            _update([*self._list_unsent(), *(content.notice_id for content in message)], due_at=Now() + LEASE)

    def _postpone(self, error: Exception, *, is_email: bool) -> None:
        """Record the failure of the first unsent message, for all of the account's notices.

        Otherwise its timeouts would delay every other partner. The others are due first next time, in case the fault
        is in this message.
        """
        failed = self._unsent.popleft() if self._unsent else []
        # The problem is kept even after an erasure. The longest values go first, because one can contain another.
        values = sorted({value for content in failed for value in content.list_values()}, key=len, reverse=True)
        problem = _explain(error, values, is_email=is_email)
        others = [*self._list_unsent(), *_find_waiting(self._first).values_list("id", flat=True)]
        for ids in (others, [content.notice_id for content in failed]):
            _update(ids, problem=problem, due_at=Now() + RETRY_AFTER)
        for content in failed:
            logger.warning("privacy_notice_failed", extra={"notice_id": str(content.notice_id)})

    def _list_unsent(self) -> list[UUID]:
        return [content.notice_id for message in self._unsent for content in message]


def _explain(error: Exception, values: Sequence[str], *, is_email: bool) -> str:
    """Say why a notice was not sent, and what to do, without the `values` that a server may have quoted."""
    if is_email and isinstance(error, OSError):
        return explain_mail_failure(error, values)
    reason = make_printable(mask(get_reason(error), values))
    if isinstance(error, PartnerUnavailableError | NotificationError | OSError):
        return f"{reason.rstrip('.')}. If this lasts, ask the partner to check its address for notices."
    return reason


def _divide(contents: Sequence[Content], contract: Contract) -> Iterable[_Message]:
    return divide_among_emails(contents, contract) if contract.emails_notices else ([each] for each in contents)


def _may_depend_on_content(error: Exception) -> bool:
    """Return whether an email with fewer notices might succeed: this one may be too large, or have a bad notice."""
    if isinstance(error, _CONTENT_REFUSALS):
        return error.smtp_code >= _MIN_PERMANENT_CODE
    return not isinstance(error, _SENDING_ERRORS)


def _drop_outdated(message: _Message) -> _Message:
    """Leave out the notices that were dismissed since they were claimed, or whose request has other purposes now."""
    open_notices = NOTICES.rows.filter(id__in=[content.notice_id for content in message])
    purposes = dict(open_notices.values_list("id", "request__purposes"))
    current = [content for content in message if purposes.get(content.notice_id) == content.demand.purposes]
    _update(purposes.keys() - {content.notice_id for content in current}, due_at=ClockTimestamp())
    return current


def _record_sent(destination_id: UUID, message: _Message, address: str) -> None:
    close_notices(destination_id, message, problem="", sent_to=address)
    for content in message:
        logger.info("privacy_notice_sent", extra={"notice_id": str(content.notice_id)})

    # An erasure can now go on. Waiting for one request while holding others could deadlock with an import.
    in_force = PrivacyRequest.objects.filter(lifted_at=None)
    ids = {content.demand.request_id for content in message}
    with transaction.atomic():
        unlocked = set(select_unlocked(in_force.filter(id__in=ids)).values_list("id", flat=True))
        in_force.filter(id__in=unlocked).update(process_at=ClockTimestamp())
    for request_id in ids - unlocked:
        in_force.filter(id=request_id).update(process_at=ClockTimestamp())


@contextmanager
def _connect(contract: Contract, destination: Destination) -> Iterator[_Send]:
    if contract.emails_notices:
        yield partial(_email, contract, destination.tenant.name)
    elif contract.uploads_notices:
        with get_transport(contract, destination).open_notice_folder() as put:
            yield lambda message: put(*render_file(message[0], contract))
    else:
        webhooks = Subscription.objects.filter(tenant=destination.tenant_id, channel=Channel.WEBHOOK)
        with closing(Receiver(contract.notices_to)) as receiver:
            yield partial(_post, receiver, contract, webhooks.filter(url=contract.notices_to).first())


def _email(contract: Contract, sender_name: str, message: _Message) -> None:
    compose_email(message, contract, sender_name).send()


def _post(receiver: Receiver, contract: Contract, webhook: Subscription | None, message: _Message) -> None:
    """Post a notice. If the tenant has a `webhook` with the same URL, it is signed with that webhook's secret."""
    (content,) = message
    body = render_webhook(content, contract)
    receiver.post(body, sign(webhook, f"person-{content.notice_id}", body) if webhook else {})
