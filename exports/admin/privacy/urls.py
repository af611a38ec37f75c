"""The routes of the Privacy requests section."""

from django.contrib.admin import AdminSite
from django.urls import URLPattern, path

from exports.admin.privacy import requests, search


def get_privacy_urls(site: AdminSite) -> list[URLPattern]:
    partner = "<uuid:request_id>/partners/<uuid:destination_id>"
    pages = (
        ("", requests.RequestListView.as_view(), "privacy_requests"),
        ("search/", search.SearchView.as_view(), "privacy_search"),
        ("<uuid:request_id>/", requests.RequestView.as_view(), "privacy_request"),
        ("<uuid:request_id>/erase/", requests.EraseView.as_view(), "privacy_erase"),
        ("<uuid:request_id>/lift/", requests.LiftView.as_view(), "privacy_lift"),
        (f"{partner}/dismiss-notice/", requests.DismissNoticeView.as_view(), "privacy_dismiss_notice"),
        (f"{partner}/dismiss-removal/", requests.DismissRemovalView.as_view(), "privacy_dismiss_removal"),
    )
    return [path(f"privacy-requests/{route}", site.admin_view(view), name=name) for route, view, name in pages]
