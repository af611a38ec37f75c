"""The filters of the lists; each keeps its choice in the address and offers only what the person may see."""

from typing import Any
from urllib.parse import urlencode

from django.contrib.admin import SimpleListFilter
from django.db.models import QuerySet
from django.http import HttpRequest
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from exports.admin.access import tenant_scope
from exports.models import Tenant
from exports.states import EventKind

MAX_CHOICES = 50
"""Choices that a person can still read; what is beyond it is chosen from its own page."""

Choices = list[tuple[str, Any]]


def export_list_links(request: HttpRequest, **chosen: object) -> list[tuple[str, str]]:
    """Return the way to the exports that a filter keeps, for whoever may see exports."""
    address = f"{reverse('admin:exports_exportjob_changelist')}?{urlencode(chosen)}"
    return [(_("Its exports"), address)] if request.user.has_perm("exports.view_exportjob") else []


class ChoiceFilter(SimpleListFilter):
    """A single-choice filter. A value in the URL that is not offered is still applied and shown as selected."""

    def __init__(self, request: HttpRequest, params: dict[str, list[str]], model: Any, model_admin: Any) -> None:
        super().__init__(request, params, model, model_admin)
        value = self.value()
        if value and value not in dict(self.lookup_choices):
            self.lookup_choices.append((value, value))

    def lookups(self, request: HttpRequest, model_admin: Any) -> Choices:  # noqa: ARG002 - the framework's signature
        """Return what is offered."""
        return self.choices_for(request)

    def choices_for(self, request: HttpRequest) -> Choices:
        """Return what this person may choose."""
        raise NotImplementedError

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        """Keep what is chosen, if anything is."""
        value = (self.value() or "").strip()
        return self.keep(request, queryset, value) if value else queryset

    def keep(self, request: HttpRequest, rows: QuerySet[Any], value: str) -> QuerySet[Any]:  # noqa: ARG002 - for those that need it
        """Keep the rows of one choice; none for a text that is no choice."""
        return rows.filter(**{str(self.parameter_name): value})


class TenantFilter(ChoiceFilter):
    """By tenant; shown only to people who see more than one."""

    title = gettext_lazy("tenant")
    parameter_name = "tenant"

    def choices_for(self, request: HttpRequest) -> Choices:
        """Offer the tenants in scope."""
        tenants = tenant_scope(request).narrow(Tenant.objects.all(), "id").order_by("slug")[:MAX_CHOICES]
        return [(tenant.slug, tenant.name) for tenant in tenants]

    def has_output(self) -> bool:
        """One tenant is no choice."""
        return len(self.lookup_choices) > 1

    def keep(self, request: HttpRequest, rows: QuerySet[Any], value: str) -> QuerySet[Any]:  # noqa: ARG002 - the same
        """Keep one tenant's rows; with its id in hand, the server reads the tenant's own list from its index."""
        tenant_id = Tenant.objects.filter(slug=value).values_list("id", flat=True).first()
        return rows.filter(tenant_id=tenant_id) if tenant_id else rows.none()


class KindFilter(ChoiceFilter):
    """By what kind of event it is."""

    title = gettext_lazy("kind")
    parameter_name = "kind"

    def choices_for(self, request: HttpRequest) -> Choices:  # noqa: ARG002 - the same
        """Offer every kind there is."""
        return [(kind.value, kind.value) for kind in EventKind]


class OpenHoldFilter(ChoiceFilter):
    """By whether a hold still holds."""

    title = gettext_lazy("state")
    parameter_name = "state"

    def choices_for(self, request: HttpRequest) -> Choices:  # noqa: ARG002 - the same
        """Offer both."""
        return [("open", gettext_lazy("Active")), ("ended", gettext_lazy("Ended"))]

    def keep(self, request: HttpRequest, rows: QuerySet[Any], value: str) -> QuerySet[Any]:  # noqa: ARG002 - the same
        """Keep one of the two."""
        if value not in {"open", "ended"}:
            return rows.none()
        return rows.filter(ended_at__isnull=value == "open")
