"""The sidebar and its tenant switcher."""

from dataclasses import dataclass
from functools import cached_property
from typing import Any, Final

from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse
from django.views.decorators.http import require_POST

from exports.admin.access import TENANT_FIELD, available_tenants, has_many_tenants, selected_tenant
from exports.compat.redirects import is_local_url


@dataclass(frozen=True)
class Entry:
    """A sidebar link, shown only to users with `permission`. `url_name` is in the admin namespace."""

    label: str
    url_name: str
    permission: str
    single_tenant_label: str = ""

    @cached_property
    def url(self) -> str:
        return reverse(f"admin:{self.url_name}")


SECTIONS: Final[dict[str, list[Entry]]] = {
    "": [
        Entry("Overview", "index", "exports.view_exportjob"),
        Entry("Exports", "exports_exportjob_changelist", "exports.view_exportjob"),
        Entry("Needs attention", "attention", "exports.view_exportjob"),
        Entry("Schedules", "exports_schedule_changelist", "exports.view_schedule"),
    ],
    "Data": [
        Entry("Contacts", "exports_contact_changelist", "exports.view_contact"),
        Entry("Imports", "imports", "exports.view_contactimport"),
        Entry("Fields", "fields", "exports.view_contactfield"),
        Entry("Lists", "lists", "exports.view_identifierlist"),
        Entry("Privacy requests", "privacy_requests", "exports.view_privacyrequest"),
    ],
    "Setup": [
        Entry("Partners", "exports_destination_changelist", "exports.view_destination"),
        Entry("Notifications", "exports_subscription_changelist", "exports.view_exportjob"),
        Entry("Team", "team", "exports.view_membership"),
        Entry("API clients", "exports_client_changelist", "exports.view_client"),
        Entry("Tenants", "exports_tenant_changelist", "exports.view_tenant", "Organization"),
    ],
    "System": [
        Entry("Health", "health", "exports.view_exportjob"),
        Entry("Holds", "exports_hold_changelist", "exports.view_hold"),
        Entry("Audit log", "audit_log", "exports.view_auditentry"),
    ],
}


def build_sidebar(request: HttpRequest) -> dict[str, Any]:
    sections = [
        (heading, allowed)
        for heading, entries in SECTIONS.items()
        if (allowed := [entry for entry in entries if request.user.has_perm(entry.permission)])
    ]
    matching = [
        entry
        for _heading, entries in sections
        for entry in entries
        if request.path == entry.url or (entry.url_name != "index" and request.path.startswith(entry.url))
    ]
    current = max(matching, key=lambda entry: len(entry.url), default=None)
    return {
        "sections": sections,
        "current": current,
        # A record belongs to one tenant, so switching returns to the list that it is in.
        "section_url": current.url if current else reverse("admin:index"),
        "tenants": available_tenants(request),
        "tenant": selected_tenant(request),
        "has_many_tenants": has_many_tenants(request),
        "shows_many_tenants": selected_tenant(request) is None and has_many_tenants(request),
    }


@require_POST
def switch_tenant(request: HttpRequest) -> HttpResponse:
    """Switch the console to the tenant that the user chose, and redirect to the `next` URL.

    The choice is stored in the session. An empty value selects all tenants.
    """
    tenant = selected_tenant(request)
    request.session[TENANT_FIELD] = str(tenant.id) if tenant else ""
    url = request.GET.get("next", "")
    return HttpResponseRedirect(url if is_local_url(url) else reverse("admin:index"))
