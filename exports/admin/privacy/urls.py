"""The routes of the Privacy requests section."""

from typing import Final

from exports.admin.privacy import decisions, requests, search

_PARTNER: Final = "privacy-requests/<uuid:pk>/partners/<uuid:destination_id>"
PRIVACY_ROUTES: Final = (
    ("privacy-requests/", requests.RequestListView, "privacy_requests"),
    ("privacy-requests/search/", search.SearchView, "privacy_search"),
    ("privacy-requests/matches/", decisions.DecisionsView, "privacy_decisions"),
    ("privacy-requests/<uuid:pk>/", requests.RequestView, "privacy_request"),
    ("privacy-requests/<uuid:pk>/erase/", requests.EraseView, "privacy_erase"),
    ("privacy-requests/<uuid:pk>/lift/", requests.LiftView, "privacy_lift"),
    (f"{_PARTNER}/dismiss-notice/", requests.DismissNoticeView, "privacy_dismiss_notice"),
    (f"{_PARTNER}/dismiss-removal/", requests.DismissRemovalView, "privacy_dismiss_removal"),
)
