"""The badges of privacy requests and of their notices."""

from typing import Final, assert_never

from exports.admin.status_text import Badge
from exports.models import NoticeStatus, PrivacyRequest, RequestStatus

IN_PROGRESS: Final = Badge("blue", "In progress")
NEEDS_ATTENTION: Final = Badge("amber", "Needs attention")
UNMATCHED: Final = Badge("amber", "No contact found")


def get_request_badge(status: RequestStatus) -> Badge:
    match status:
        case RequestStatus.IN_PROGRESS:
            return IN_PROGRESS
        case RequestStatus.NEEDS_ATTENTION:
            return NEEDS_ATTENTION
        case RequestStatus.COMPLETED:
            return Badge("green", "Completed")
        case RequestStatus.LIFTED:
            return Badge("grey", "Lifted")
        case _:
            assert_never(status)


def list_request_badges(request: PrivacyRequest) -> list[Badge]:
    """Return a request's badges. One that found nobody must not look as if it had left someone out."""
    match request.status:
        case RequestStatus.IN_PROGRESS | RequestStatus.COMPLETED if request.is_unmatched:
            return [UNMATCHED]
        case RequestStatus.NEEDS_ATTENTION if request.is_unmatched:
            return [UNMATCHED, NEEDS_ATTENTION]
        case status:
            return [get_request_badge(status)]


def get_notice_badge(status: NoticeStatus) -> Badge:
    match status:
        case NoticeStatus.PENDING:
            return IN_PROGRESS
        case NoticeStatus.NEEDS_ATTENTION:
            return NEEDS_ATTENTION
        case NoticeStatus.SENT:
            return Badge("green", "Sent")
        case NoticeStatus.DISMISSED:
            return Badge("grey", "Dismissed")
        case _:
            assert_never(status)
