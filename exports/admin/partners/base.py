"""Shared code for the partner pages: loading a partner, and building URLs and breadcrumbs."""

from functools import cached_property
from typing import Any, ClassVar, Final
from uuid import UUID

from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.urls import reverse

from exports.admin.base import navigation
from exports.admin.base.views import FormPage, Notice, Page, RecordType
from exports.contacts.fields import get_fields
from exports.contracts.versions import Versions, load_versions
from exports.errors import ArchivedError
from exports.files.conditions import Fields
from exports.models import Destination, DestinationContract, DestinationSecret

PARTNER: Final = RecordType(
    Destination.objects.select_related("tenant", "active_contract"),
    "tenant_id",
    navigation.PARTNERS,
    "exports_destination_change",
)


def find_public_key(credential_id: UUID | None) -> str | None:
    if credential_id is None:
        return None
    return DestinationSecret.objects.filter(id=credential_id).values_list("public_key", flat=True).first()


def destination_url(destination: Destination, page: str = "change") -> str:
    return reverse(f"admin:exports_destination_{page}", args=[destination.id])


def get_start_permission(destination: Destination) -> str:
    """Return the permission that tells whether a user can start an export to this partner."""
    return "download_exportjob" if destination.traits.needs_user else "add_exportjob"


def version_url(version: DestinationContract) -> str:
    return reverse("admin:exports_destinationcontract_change", args=[version.id])


class PartnerPage(Page[Any]):
    """A page about a partner. Unless `allows_archived` is set, it refuses an archived one."""

    parent: ClassVar[RecordType[Any]] = PARTNER
    allows_archived: ClassVar[bool] = False

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        try:
            return super().dispatch(request, *args, **kwargs)
        except ArchivedError:
            return self.respond_if_archived()

    def intercept(self) -> HttpResponse | None:
        if self.destination.archived_at and not self.allows_archived:
            return self.respond_if_archived()
        return None

    def respond_if_archived(self) -> HttpResponse:
        return self.render_notice(Notice("grey", str(ArchivedError())), status=409)

    @cached_property
    def destination(self) -> Destination:
        destination: Destination = self.record
        return destination

    @cached_property
    def versions(self) -> Versions:
        return load_versions(self.destination)

    @cached_property
    def contact_fields(self) -> Fields:
        return get_fields(self.destination.tenant_id)

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        return super().get_context_data(destination=self.destination, **kwargs)


class PartnerFormPage(PartnerPage, FormPage[Any]):
    """A form about a partner."""
