"""The Audit log page."""

from typing import Any

from django import forms
from django.db.models import Q

from exports.access import TenantScope
from exports.admin import navigation
from exports.admin.access import available_tenants, selected_scope, selected_tenant
from exports.admin.forms import DateRangeForm
from exports.admin.lists import PAGE_SIZE
from exports.admin.views import Page
from exports.models import Tenant
from exports.queries import keyset
from exports.queries.audit_log import Category, read_audit_log


class AuditFilterForm(DateRangeForm):
    """The form that filters the audit log.

    The `at` field serves as the pagination cursor: its value is the timestamp of the first entry on the page.
    """

    actor = forms.CharField(
        label="User or API client",
        required=False,
        widget=forms.SearchInput({"placeholder": "User or API client"}),
    )
    category = forms.ChoiceField(label="Category", required=False, choices=[("", "All actions"), *Category.choices])
    at = forms.DateTimeField(required=False, widget=forms.HiddenInput)

    def get_condition(self) -> Q:
        """Return a filter for audit log entries in the chosen date range.

        If a pagination cursor is given, the filter also excludes entries that are newer than the cursor.
        """
        condition = self.get_range("at")
        if cursor := self.cleaned_data["at"]:
            condition &= Q(at__lte=cursor)
        return condition


class AuditLogView(Page[Any]):
    parent = navigation.AUDIT_LOG
    permission = "view_auditentry"
    template_name = "admin/exports/audit_log.html"

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        form = AuditFilterForm(self.request.GET)
        lines = []
        if form.is_valid():
            lines = read_audit_log(
                self._get_scope(),
                form.get_condition(),
                actor=form.cleaned_data["actor"],
                category=form.cleaned_data["category"],
                limit=PAGE_SIZE + 1,
            )
        next_cursor = lines.pop().at.isoformat() if len(lines) > PAGE_SIZE else None
        return super().get_context_data(form=form, page=keyset.Page(lines, next_cursor, None), **kwargs)

    def _get_scope(self) -> TenantScope:
        """Return the tenants whose audit log entries are shown.

        If the user may access every tenant and has selected none, the scope also covers entries without a tenant.
        """
        if selected_tenant(self.request) is None and len(available_tenants(self.request)) == Tenant.objects.count():
            return TenantScope(None)
        return selected_scope(self.request)
