"""Shared code for the partner pages: loading a partner, and building URLs and breadcrumbs."""

from functools import cached_property
from typing import Any, ClassVar
from uuid import UUID

from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404
from django.urls import reverse

from exports.admin.access import tenant_scope
from exports.admin.views import Breadcrumbs, ConsoleMixin, Notice, render_notice
from exports.contacts.fields import get_fields
from exports.contracts.versions import Versions, load_versions
from exports.errors import ArchivedError
from exports.files.conditions import Fields
from exports.models import Destination, DestinationContract, DestinationSecret


def find_destination(request: HttpRequest, destination_id: UUID) -> Destination:
    """Return a destination. Raise Http404 if it is missing or belongs to a tenant that the user may not access."""
    destinations = Destination.objects.select_related("tenant", "active_contract")
    return get_object_or_404(tenant_scope(request).narrow(destinations), id=destination_id)


def find_public_key(credential_id: UUID | None) -> str | None:
    if credential_id is None:
        return None
    return DestinationSecret.objects.filter(id=credential_id).values_list("public_key", flat=True).first()


def destination_url(destination: Destination, page: str = "change") -> str:
    return reverse(f"admin:exports_destination_{page}", args=[destination.id])


def version_url(version: DestinationContract) -> str:
    return reverse("admin:exports_destinationcontract_change", args=[version.id])


def get_breadcrumbs(destination: Destination | None = None) -> Breadcrumbs:
    own = [(destination.name, destination_url(destination))] if destination else []
    return [("Partners", reverse("admin:exports_destination_changelist")), *own]


class PartnerMixin(ConsoleMixin):
    kwargs: dict[str, Any]
    allows_archived: ClassVar[bool] = False

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        if self.has_permission() and self.destination.archived_at and not self.allows_archived:
            return self.respond_if_archived()
        try:
            return super().dispatch(request, *args, **kwargs)
        except ArchivedError:
            return self.respond_if_archived()

    def respond_if_archived(self) -> HttpResponse:
        notice = Notice("grey", str(ArchivedError()))
        return render_notice(self.request, self.get_title(), self.get_breadcrumbs(), notice, status=409)

    @cached_property
    def destination(self) -> Destination:
        """The partner identified by the URL. It must belong to one of the user's tenants."""
        return find_destination(self.request, self.kwargs["destination_id"])

    @cached_property
    def versions(self) -> Versions:
        return load_versions(self.destination)

    @cached_property
    def contact_fields(self) -> Fields:
        return get_fields(self.destination.tenant_id)

    def get_breadcrumbs(self) -> Breadcrumbs:
        return get_breadcrumbs(self.destination)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(destination=self.destination, **kwargs)
