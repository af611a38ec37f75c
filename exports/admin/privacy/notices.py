"""Says why a privacy notice is not sent, and what each reader can do about it."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from django.http import HttpRequest
from django.urls import reverse

from exports.access import TenantScope
from exports.admin.base.access import may
from exports.admin.base.colleagues import advise
from exports.admin.base.views import AttentionItem
from exports.admin.privacy.badges import get_notice_badge
from exports.admin.status_text import Badge
from exports.contracts.versions import Versions, load_versions, load_versions_without_terms, prefetch_contracts
from exports.models import NoticeStatus, PrivacyNotice
from exports.operations.health import Work
from exports.privacy.notices import (
    NOTICES,
    Content,
    NoAddressError,
    NoticeError,
    find_contract,
    find_obstacle,
    find_proposed_address,
    get_content,
)

ADD_ADDRESS: Final = "add_destinationcontract"
MAX_PARTNERS: Final = 25


class NoticeRow(NamedTuple):
    """A notice on its request's page.

    Attributes:
        explanation: Why it is still open. Empty if it is closed.
        content: What the user needs to inform the partner in another way. None unless that may be necessary.
        address_url: The page on which this user can add the missing address, if any.
    """

    notice: PrivacyNotice
    status: NoticeStatus
    explanation: str = ""
    content: Content | None = None
    can_retry: bool = False
    address_url: str = ""

    @property
    def badge(self) -> Badge:
        return get_notice_badge(self.status)


def describe_notice(request: HttpRequest, notice: PrivacyNotice) -> NoticeRow:
    if notice.closed_at:
        return NoticeRow(notice, notice.status)

    content = get_content(notice)
    obstacle = find_obstacle(notice, content)
    if isinstance(obstacle, NoAddressError):
        return _describe_missing_address(request, notice, content)
    if obstacle:
        return NoticeRow(notice, NoticeStatus.NEEDS_ATTENTION, str(obstacle), content)
    if notice.problem:
        return NoticeRow(notice, notice.status, notice.problem, content, can_retry=True)
    return NoticeRow(notice, notice.status, "It has not been sent yet.")


def _describe_missing_address(request: HttpRequest, notice: PrivacyNotice, content: Content) -> NoticeRow:
    url = ""
    if proposed := find_proposed_address(notice, load_versions(notice.destination)):
        advice = f"Contract version {proposed.version} adds one, and is not approved yet."
    else:
        advice = advise(request, notice.destination.tenant_id, ADD_ADDRESS, "add one to its contract")
        if may(request, ADD_ADDRESS):
            url = _get_address_url(notice)
    explanation = f"{NoAddressError()} {advice} You can also tell the partner yourself, and dismiss the notice."
    return NoticeRow(notice, NoticeStatus.NEEDS_ATTENTION, explanation, content, address_url=url)


def _get_address_url(notice: PrivacyNotice) -> str:
    return reverse("admin:exports_destination_contract_file", args=[notice.destination_id], fragment="id_notices_to")


def list_missing_addresses(request: HttpRequest, scope: TenantScope) -> Iterator[AttentionItem]:
    """Yield an item for each partner whose notices wait for an address. It says nothing about the people.

    A user who may see privacy requests gets an item for each notice instead.
    """
    if not may(request, ADD_ADDRESS) or may(request, "view_privacyrequest"):
        return
    failed = scope.narrow(NOTICES.rows.exclude(problem="").select_related("destination"), "destination__tenant_id")
    oldest = failed.order_by("destination_id", "account", "created_at").distinct("destination_id", "account")
    notices = oldest[:MAX_PARTNERS]
    by_partner = load_versions_without_terms([notice.destination for notice in notices])
    prefetch_contracts(version.id for versions in by_partner.values() for version in versions.all)

    for notice in notices:
        versions = by_partner[notice.destination_id]
        # A proposed address has its own item, which asks for the approval.
        if _lacks_address(notice, versions) and not find_proposed_address(notice, versions):
            yield AttentionItem(
                tone="amber",
                label=Work.NOTICES.label,
                subject=notice.destination.name,
                summary=f"{NoAddressError()} It needs one to be told of objections and erasures.",
                since=notice.created_at,
                action="Add an address",
                url=_get_address_url(notice),
            )


def _lacks_address(notice: PrivacyNotice, versions: Versions) -> bool:
    try:
        find_contract(notice, versions)
    except NoticeError as error:
        return isinstance(error, NoAddressError)
    return False
