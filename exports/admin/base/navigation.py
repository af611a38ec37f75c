"""The sidebar and its tenant switcher."""

from dataclasses import dataclass
from functools import cached_property
from typing import Any, Final

from django.http import HttpRequest
from django.urls import reverse

from exports.admin.base.access import available_tenants, get_tenant_choice, has_many_tenants, may, selected_tenant


@dataclass(frozen=True)
class MenuEntry:
    """A sidebar link, shown only to users with `permission`. `url_name` is in the admin namespace."""

    label: str
    url_name: str
    permission: str
    single_tenant_label: str = ""
    shows_attention_count: bool = False

    @cached_property
    def url(self) -> str:
        return reverse(f"admin:{self.url_name}")

    def get_label(self, request: HttpRequest) -> str:
        if self.single_tenant_label and not has_many_tenants(request):
            return self.single_tenant_label
        return self.label


OVERVIEW: Final = MenuEntry("Overview", "index", "view_exportjob")
EXPORTS: Final = MenuEntry("Exports", "exports_exportjob_changelist", "view_exportjob")
ATTENTION: Final = MenuEntry("Needs attention", "attention", "view_exportjob", shows_attention_count=True)
SCHEDULES: Final = MenuEntry("Schedules", "exports_schedule_changelist", "view_schedule")
CONTACTS: Final = MenuEntry("Contacts", "exports_contact_changelist", "view_contact")
IMPORTS: Final = MenuEntry("Imports", "imports", "view_contactimport")
FIELDS: Final = MenuEntry("Fields", "fields", "view_contactfield")
LISTS: Final = MenuEntry("Lists", "lists", "view_identifierlist")
PRIVACY: Final = MenuEntry("Privacy requests", "privacy_requests", "view_privacyrequest")
PARTNERS: Final = MenuEntry("Partners", "exports_destination_changelist", "view_destination")
NOTIFICATIONS: Final = MenuEntry("Notifications", "exports_subscription_changelist", "view_exportjob")
TEAM: Final = MenuEntry("Team", "team", "view_membership")
CLIENTS: Final = MenuEntry("API clients", "exports_client_changelist", "view_client")
TENANTS: Final = MenuEntry("Organizations", "exports_tenant_changelist", "view_tenant", "Organization")
HEALTH: Final = MenuEntry("Health", "health", "view_exportjob")
HOLDS: Final = MenuEntry("Holds", "exports_hold_changelist", "view_hold")
AUDIT_LOG: Final = MenuEntry("Audit log", "audit_log", "view_auditentry")
REPORTS: Final = MenuEntry("Reports", "reports", "view_auditentry")

SECTIONS: Final = {
    "": (OVERVIEW, ATTENTION, EXPORTS, SCHEDULES, PARTNERS, CONTACTS, IMPORTS, LISTS, PRIVACY),
    "Administration": (FIELDS, NOTIFICATIONS, TEAM, CLIENTS, TENANTS, AUDIT_LOG, REPORTS, HEALTH),
}
"""A section with a heading is collapsed, unless it contains the current page."""


def build_sidebar(request: HttpRequest) -> dict[str, Any]:
    sections = []
    visible = []
    for heading, entries in SECTIONS.items():
        allowed = [entry for entry in entries if may(request, entry.permission)]
        if allowed:
            sections.append((heading, allowed))
            visible += allowed

    current = _find_current_entry(request.path, visible)
    return {
        "sections": sections,
        "current": current,
        # A record belongs to one tenant, so switching returns to the list that it is in.
        "section_url": current.url if current else reverse("admin:index"),
        "tenants": available_tenants(request),
        "tenant": selected_tenant(request),
        "tenant_choice": get_tenant_choice(request),
        "has_many_tenants": has_many_tenants(request),
        "shows_many_tenants": selected_tenant(request) is None and has_many_tenants(request),
    }


def _find_current_entry(path: str, entries: list[MenuEntry]) -> MenuEntry | None:
    """Return the entry to highlight: the one whose URL is the longest prefix of `path`."""
    if path.startswith(HOLDS.url):
        path = ATTENTION.url  # Holds are listed there.

    matching = [entry for entry in entries if path.startswith(entry.url)]
    current = max(matching, key=lambda entry: len(entry.url), default=None)
    # Every page's URL starts with that of the overview.
    if current is OVERVIEW and path != OVERVIEW.url:
        return None
    return current
