"""API endpoints for privacy requests.

A CRM uses these endpoints when a person objects to the export of their data or requests its erasure.
The CRM can also list the exports that contained the person's data.
"""

import uuid
from typing import Any, ClassVar

from drf_spectacular.utils import OpenApiParameter
from rest_framework import exceptions
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.reverse import reverse

from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.errors import error_response
from exports.api.pagination import Pagination
from exports.api.privacy_serializers import (
    MatchSerializer,
    PersonSerializer,
    PrivacyRequestBody,
    PrivacyRequestDetailSerializer,
    PrivacyRequestSerializer,
    SubjectBody,
)
from exports.api.strict import PageQuery, TenantQuery
from exports.models import AuditEntry, ClientScope, PrivacyRequest, RequestKind
from exports.privacy.disclosures import find_disclosures
from exports.privacy.erasure import find_pending_removals
from exports.privacy.requests import RequestIdReusedError, record_request
from exports.privacy.suppressions import Match, Subject, SubjectError, find_matches
from exports.queries.exports import as_uuid
from exports.queries.rewinds import find_disclosure_gaps

CONFIRMATION_REQUIRED = "Nothing was recorded. Repeat the request with `contacts`: the matches that are this person."
CREATE_RESPONSES = schema.WRITE_ERRORS | {
    201: schema.response("Recorded. The suppression is in force.", PrivacyRequestDetailSerializer),
    200: schema.response("A replay; the request in its current state.", PrivacyRequestDetailSerializer),
    409: schema.response(
        "`IdReused`, or `ConfirmationRequired` for an erasure by an ambiguous address.",
        schema.error_schema("NotRecorded", matches=MatchSerializer(many=True, required=False)),
    ),
}
REQUEST_ID = OpenApiParameter("request_id", uuid.UUID, OpenApiParameter.PATH)


class PrivacyRequestViewSet(ClientViewSet):
    """API endpoints for the privacy requests of the client's tenants."""

    required_scopes: ClassVar = dict.fromkeys(("list", "retrieve", "create", "search"), ClientScope.PRIVACY)
    queries: ClassVar = {"list": PageQuery, "create": TenantQuery, "search": TenantQuery}
    pagination_class = Pagination

    def handle_exception(self, exc: Exception) -> Response:
        """Convert exceptions from privacy operations to API errors."""
        if isinstance(exc, RequestIdReusedError):
            return error_response(409, "IdReused", str(exc))
        return super().handle_exception(exceptions.ValidationError(str(exc)) if isinstance(exc, SubjectError) else exc)

    @schema.operation("list_privacy_requests", {200: PrivacyRequestSerializer(many=True), **schema.COMMON_ERRORS})
    def list(self, _request: Request) -> Response:
        """List privacy requests, newest first."""
        rows = self.scope.narrow(PrivacyRequest.objects.prefetch_related("notices"))
        page = self.paginate(rows, "-created_at", "-id")
        return self.get_paginated_response(PrivacyRequestSerializer(page, many=True).data)

    @schema.operation("read_privacy_request", {200: PrivacyRequestDetailSerializer, **schema.LOOKUP_ERRORS}, REQUEST_ID)
    def retrieve(self, _request: Request, request_id: str) -> Response:
        """Read a privacy request.

        The response includes the notices to partners. It also lists the exports that contained the person's
        data.
        """
        return Response(self._represent(as_uuid(request_id)))

    @schema.operation("find_person", {200: PersonSerializer, **schema.WRITE_ERRORS}, TenantQuery, request=SubjectBody)
    def search(self, _request: Request) -> Response:
        """Find a person's contact records, and the partners that received them.

        The endpoint uses POST to keep personal data out of URLs.
        """
        tenant = self.tenant
        matches = find_matches(tenant.id, Subject(**self.read_body(SubjectBody)))
        numbers = [each.contact.id for each in matches]
        detail = f"Contact numbers: {numbers}"
        AuditEntry.objects.record(self.actor, "Viewed disclosure records", tenant, detail=detail, tenant_id=tenant.id)
        person = {
            "matches": matches,
            "disclosures": find_disclosures(tenant.id, numbers),
            "disclosure_gaps": find_disclosure_gaps(tenant.id),
        }
        return Response(PersonSerializer(person).data)

    @schema.operation(
        "create_privacy_request", CREATE_RESPONSES, TenantQuery, schema.LOCATION, request=PrivacyRequestBody
    )
    def create(self, request: Request) -> Response:
        """Record a privacy request, which is either an objection or an erasure request.

        The request is recorded even if the person is not among the contacts. A retry with the same `id`
        returns the privacy request that was already recorded.
        """
        body = self.read_body(PrivacyRequestBody)
        subject = Subject(body.pop("external_id", ""), body.pop("email", ""))
        confirmed = body.pop("contacts", None)
        new = PrivacyRequest(tenant=self.tenant, created_by=self.actor, **body)
        if confirmed is None and not PrivacyRequest.objects.filter(id=new.id).exists():
            matches = find_matches(new.tenant_id, subject)
            confirmed = _choose_contacts(new.kind, matches)
            if confirmed is None:
                listed = MatchSerializer(matches, many=True).data
                return error_response(409, "ConfirmationRequired", CONFIRMATION_REQUIRED, matches=listed)
        if not record_request(new, subject, confirmed or ()):
            return Response(self._represent(new.id))
        location = reverse("api:privacy-request", args=[new.id], request=request)
        return Response(self._represent(new.id), status=201, headers={"Location": location})

    def _represent(self, request_id: uuid.UUID | None) -> dict[str, Any]:
        found: Any = self.scope.narrow(PrivacyRequest.objects.filter(id__in=[request_id])).first()
        if found is None:
            raise exceptions.NotFound
        found.disclosures = find_disclosures(found.tenant_id, found.contact_ids)
        found.disclosure_gaps = find_disclosure_gaps(found.tenant_id)
        found.pending_removals = [each.id for each in find_pending_removals(found)]
        return PrivacyRequestDetailSerializer(found).data


def _choose_contacts(kind: str, matches: list[Match]) -> list[int] | None:
    """Choose the contacts for a privacy request when the API client did not list any.

    An objection request applies to all matching contacts. An erasure request needs an unambiguous match,
    because it cannot be undone. If the match is ambiguous, return None. The client must then list the
    contacts explicitly.
    """
    if kind == RequestKind.OBJECTION:
        return [each.contact.id for each in matches]
    if not matches or any(each.has_id for each in matches):
        return []  # record_request() adds the contact with the given ID.
    first, *others = matches
    return [first.contact.id] if not others and (first.has_address or first.contact.deleted_at) else None
