"""A page that every role may open is listed here on purpose, so that a weakened `permission` fails a test."""

from django.contrib import admin

from exports.access import VIEW_PERMISSIONS
from exports.admin.base.checks import flatten_urls
from exports.admin.base.views import Page

OPEN_PAGES = {
    "": "index switch_tenant attention attention_count health fields imports import lists list",
    "exports_": "cancellationrequest_changelist delivery_changelist destinationcontract_change schedule_change",
    "exports_hold_": "end",
    "exports_destination_": "change count file",
    "exports_exportjob_": "changelist download change receipt contacts"
    " many bulk bulk_table cancel cancel_recall sent_twice replace",
    "exports_subscription_": "add change secret again",
}
"""The names of their URLs, by prefix. Such a page must check any further permission itself."""


def test_only_the_listed_pages_are_open_to_every_role() -> None:
    open_pages = set()
    for url in flatten_urls(admin.site.get_urls()):
        view: type = getattr(url.callback, "view_class", object)
        if issubclass(view, Page) and set(view.list_permissions()) <= VIEW_PERMISSIONS:
            open_pages.add(url.name)

    assert open_pages == {prefix + name for prefix, names in OPEN_PAGES.items() for name in names.split()}
