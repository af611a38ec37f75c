"""A privacy notice covers only the files that the partner may have received (invariant I11)."""

import pytest

from config.dev.partner import PartnerAccount
from exports.contacts.store import save_contacts
from exports.contracts.versions import load_versions, read_contract
from exports.models import Destination, PrivacyNotice, PrivacyRequest
from exports.models.base import ClockTimestamp
from exports.privacy.notices import NoticeError, find_contract
from exports.privacy.requests import dismiss_notice
from exports.states import Status
from tests.support import decisions
from tests.support.contracts import approve, make_contract, propose
from tests.support.factories import PrivacyNoticeFactory, RecipientFactory
from tests.support.privacy import (
    ALIASES,
    OFFICER,
    collect_notices,
    deliver,
    deliver_unknown,
    erase,
    process_requests,
    suppress,
)
from tests.support.queries import reload
from tests.support.roles import run_as
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

ID = "000003"
ADDRESS = "person3@example.org"


def test_privacy_notice_omits_a_failed_export_until_it_is_corrected_to_delivered(
    partner: PartnerAccount, local_worker: LocalWorker
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"columns": ["email"], "notices_to": "/privacy"})
    job = deliver_unknown(recipient, local_worker)
    decisions.reconcile(job, Status.FAILED)
    suppress(recipient.tenant, external_id=ID)
    erasure = erase(recipient.tenant, external_id="000004")
    assert collect_notices(recipient) == []
    PrivacyRequest.objects.update(process_at=None)  # as after COMMIT_MARGIN
    decisions.correct_to_delivered(reload(job))
    assert [each["identifiers"] for each in collect_notices(recipient)] == [[{"email": ADDRESS}]]
    assert erasure.status == "NeedsAttention"


@pytest.mark.parametrize("is_dismissed", [False, True])
def test_privacy_notice_is_sent_again_after_an_outcome_is_corrected(
    partner: PartnerAccount, local_worker: LocalWorker, *, is_dismissed: bool
) -> None:
    recipient = RecipientFactory.create(account=partner, terms={"columns": ["email"], "notices_to": "/privacy"})
    deliver(recipient, local_worker)
    save_contacts(recipient.tenant.id, {ID: {"email": "new@example.org"}})
    job = deliver_unknown(recipient, local_worker)
    request = suppress(recipient.tenant, external_id=ID)
    process_requests()  # fails, because the partner has no folder for notices yet
    decisions.reconcile(job, Status.FAILED)
    if is_dismissed:
        run_as("api", dismiss_notice, request.notices.get(), OFFICER, "Informed by telephone")
    PrivacyNotice.objects.update(due_at=ClockTimestamp())
    assert "new@example.org" not in str(collect_notices(recipient))

    decisions.correct_to_delivered(reload(job))

    assert [each["identifiers"] for each in collect_notices(recipient)] == [[{"email": "new@example.org"}]]


def test_notice_goes_to_the_last_approved_address_of_the_account_that_has_the_files(destination: Destination) -> None:
    def add_version(user: str, address: str) -> None:
        approve(propose(destination, contract=make_contract(user=user, notices_to=address)))
        destination.refresh_from_db()

    add_version("first", "old@example.org")
    contract = read_contract(destination.active_contract_id)
    assert contract
    notice = PrivacyNoticeFactory.build(destination=destination, account=contract.connection.account)
    add_version("first", "new@example.org")
    add_version("second", "stranger@example.org")
    propose(destination, contract=make_contract(user="first", notices_to="unapproved@example.org"))
    assert find_contract(notice, load_versions(destination)).notices_to == "new@example.org"

    add_version("first", "")
    add_version("second", "stranger@example.org")

    with pytest.raises(NoticeError, match="had no address"):
        find_contract(notice, load_versions(destination))
