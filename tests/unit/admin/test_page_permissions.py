"""Who may open each page is listed here on purpose, so that a changed `permission` fails a test."""

from typing import Any

from django.contrib import admin

from exports.access import GROUPS
from exports.admin.base.checks import flatten_urls
from exports.admin.base.views import Page

ADMINISTRATORS = "Export administrators"
OPERATORS = "Export operators"
OFFICERS = "Privacy officers"
MANAGERS = "Contact managers"
DOWNLOADERS = "Downloaders"
ONLY_OWNERS = ()

PAGES: dict[tuple[str, ...], dict[str, str]] = {
    tuple(GROUPS): {
        "": "index switch_tenant attention attention_count health fields imports import feed lists list",
        "exports_": "cancellationrequest_changelist delivery_changelist destinationcontract_change schedule_change",
        "exports_hold_": "end",
        "exports_destination_": "change count file",
        "exports_exportjob_": "changelist download change receipt contacts"
        " many bulk bulk_table cancel cancel_recall sent_twice replace",
        "exports_subscription_": "add change delete secret again",
    },
    (OPERATORS,): {"exports_exportjob_": "terms dismiss"},
    (OPERATORS, DOWNLOADERS): {"exports_exportjob_": "start again send_now", "exports_destination_": "resend"},
    (DOWNLOADERS,): {"exports_exportjob_": "file"},
    ("Export replacement approvers",): {"exports_exportjob_": "replace_agreement"},
    ("Reconciliation staff",): {"exports_exportjob_": "reconcile correct answer"},
    (DOWNLOADERS, OFFICERS, MANAGERS): {
        "exports_contact_": "changelist change",
        "exports_exportjob_": "recipients",
        "import_": "mapping problem_rows feed",
        "feed_": "edit",
        "list_": "near_matches released",
    },
    (OFFICERS,): {
        "privacy_": "requests request search decisions erase lift widen narrow dismiss_notice dismiss_removal",
        "": "feed_forget opt_out_end",
        "field_": "narrow",
        "import_": "objections",
    },
    (MANAGERS,): {
        "import_": "new",
        "feed_": "answer",
        "field_": "new edit delete answer",
        "list_": "new upload recipients settings delete",
        "sync_": "new edit run delete",
        "file_sync_": "choice new edit",
    },
    (ADMINISTRATORS, "Export auditors"): {
        "": "audit_log audit_log_download reports partner_report privacy_report team team_member exports_client_change"
    },
    (ADMINISTRATORS,): {
        "": "rewind exports_schedule_add exports_hold_pause exports_hold_freeze",
        "exports_destination_": "new apply copy settings archive deletion_request host_key"
        " contract contract_selection contract_file contract_review contract_discard",
        "exports_client_": "add issue revoke",
        "team_": "invite invitation remove",
    },
    ONLY_OWNERS: {"team_": "email recover", "tenant_": "new edit"},
}
"""The names of URLs by prefix, for the roles that may open them. A page must check any further permission itself."""
REAUTHENTICATED_PAGES = {
    "": "sync_new sync_edit file_sync_new file_sync_edit tenant_new tenant_edit exports_subscription_secret",
    "team_": "member remove email recover invite",
    "exports_client_": "add change issue",
}


def expand(names_by_prefix: dict[str, str]) -> set[str]:
    return {prefix + name for prefix, names in names_by_prefix.items() for name in names.split()}


def find_pages() -> dict[str, type[Page[Any]]]:
    pages = {}
    for url in flatten_urls(admin.site.get_urls()):
        view: type = getattr(url.callback, "view_class", object)
        if issubclass(view, Page):
            pages[str(url.name)] = view
    return pages


def test_each_page_is_open_to_exactly_the_listed_roles() -> None:
    admitted = {}
    for name, page in find_pages().items():
        admitted[name] = {role for role, granted in GROUPS.items() if granted.issuperset(page.list_permissions())}

    assert admitted == {name: set(roles) for roles, names in PAGES.items() for name in expand(names)}


def test_pages_that_change_access_or_credentials_ask_for_the_password() -> None:
    asking = {name for name, page in find_pages().items() if page.requires_reauthentication}

    assert asking == expand(REAUTHENTICATED_PAGES)
