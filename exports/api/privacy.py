"""API endpoints for privacy requests.

A CRM uses these endpoints when a person objects to the export of their data or requests its erasure.
The CRM can also list the exports that contained the person's data.
"""

import uuid
from datetime import date
from typing import Any, ClassVar

from django.db.models import prefetch_related_objects
from drf_spectacular.utils import OpenApiParameter
from rest_framework import exceptions
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.reverse import reverse

from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.errors import error_response
from exports.api.pagination import Pagination
from exports.api.personal_data import PersonalDataBody, PersonalDataSerializer
from exports.api.privacy_serializers import (
    DecisionBody,
    MatchSerializer,
    PersonSerializer,
    PrivacyRequestBody,
    PrivacyRequestDetailSerializer,
    PrivacyRequestQuery,
    PrivacyRequestSerializer,
    SubjectBody,
)
from exports.api.strict import TenantQuery
from exports.contacts.fields import get_fields
from exports.models import AuditEntry, ClientScope, PrivacyRequest
from exports.models.audit import format_contact_numbers
from exports.privacy.disclosures import find_confirmed_disclosures, find_disclosures
from exports.privacy.erasure import find_pending_removals
from exports.privacy.personal_data import collect_personal_data, describe_download
from exports.privacy.requests import (
    ConfirmationRequiredError,
    DecidedError,
    Decisions,
    RequestIdReusedError,
    decide_match,
    record_request,
)
from exports.privacy.subjects import SharedValueError, Subject, SubjectError, find_matches, find_similar, search_person
from exports.queries.exports import as_uuid
from exports.queries.rewinds import find_disclosure_gaps

CREATE_RESPONSES = schema.WRITE_ERRORS | {
    201: schema.response("Recorded. If `is_unmatched`, it leaves nobody out yet.", PrivacyRequestDetailSerializer),
    200: schema.response("A replay; the request in its current state.", PrivacyRequestDetailSerializer),
    409: schema.response(
        "`IdReused`, `SharedValue`, or `ConfirmationRequired` for an erasure with several matches.",
        schema.error_schema("NotRecorded", matches=MatchSerializer(many=True, required=False)),
    ),
}
SEARCH_RESPONSES = schema.WRITE_ERRORS | {
    200: PersonSerializer,
    409: schema.response("`SharedValue`.", schema.error_schema("NotSearched")),
}
COLLECT_RESPONSES = schema.WRITE_ERRORS | {
    200: PersonalDataSerializer,
    409: schema.response(
        "`SharedValue`, or `ConfirmationRequired` without a single, certain match.",
        schema.error_schema("NotCollected", matches=MatchSerializer(many=True, required=False)),
    ),
}
DECIDE_RESPONSES = schema.WRITE_ERRORS | {
    200: schema.response("Decided; the request in its current state.", PrivacyRequestDetailSerializer),
    409: schema.response("`AlreadyDecided`.", schema.error_schema("NotDecided")),
}
CONFLICTS: dict[type[Exception], str] = {
    RequestIdReusedError: "IdReused",
    SharedValueError: "SharedValue",
    DecidedError: "AlreadyDecided",
}
REQUEST_ID = OpenApiParameter("request_id", uuid.UUID, OpenApiParameter.PATH)


class PrivacyRequestViewSet(ClientViewSet):
    """API endpoints for the privacy requests of the client's tenants."""

    required_scopes: ClassVar = dict.fromkeys(
        ("list", "retrieve", "create", "search", "collect", "decide"), ClientScope.PRIVACY
    )
    queries: ClassVar = {
        "list": PrivacyRequestQuery,
        "create": TenantQuery,
        "search": TenantQuery,
        "collect": TenantQuery,
    }
    pagination_class = Pagination

    def handle_exception(self, exc: Exception) -> Response:
        if isinstance(exc, ConfirmationRequiredError):
            matches = MatchSerializer(exc.matches, many=True).data
            return error_response(409, "ConfirmationRequired", str(exc), matches=matches)
        if code := CONFLICTS.get(type(exc)):
            return error_response(409, code, str(exc))
        if isinstance(exc, SubjectError):
            exc = exceptions.ValidationError(str(exc))
        return super().handle_exception(exc)

    @schema.operation(
        "list_privacy_requests", {200: PrivacyRequestSerializer(many=True), **schema.COMMON_ERRORS}, PrivacyRequestQuery
    )
    def list(self, _request: Request) -> Response:
        """List privacy requests, newest first."""
        period = (self.query.get("received_from", date.min), self.query.get("received_to", date.max))
        rows = self.scope.narrow(PrivacyRequest.objects.filter(received_on__range=period))
        page = self.paginate(rows.prefetch_related("notices", "links"), "-created_at", "-id")
        return self.get_paginated_response(PrivacyRequestSerializer(page, many=True).data)

    @schema.operation("read_privacy_request", {200: PrivacyRequestDetailSerializer, **schema.LOOKUP_ERRORS}, REQUEST_ID)
    def retrieve(self, _request: Request, request_id: str) -> Response:
        """Read a privacy request.

        The response includes the notices to partners. It also lists the exports that contained the person's
        data.
        """
        return Response(self._represent(as_uuid(request_id)))

    @schema.operation("find_person", SEARCH_RESPONSES, TenantQuery, request=SubjectBody)
    def search(self, _request: Request) -> Response:
        """Find a person's contact records, and the partners that received them.

        The endpoint uses POST to keep personal data out of URLs.
        """
        tenant = self.tenant
        matches, _ = search_person(tenant.id, Subject(**self.read_body(SubjectBody)))
        numbers = [match.contact.id for match in matches]
        detail = format_contact_numbers(numbers)
        AuditEntry.objects.record(self.actor, "Viewed disclosure records", tenant, detail=detail, tenant_id=tenant.id)
        person = {
            "matches": matches,
            "disclosures": find_disclosures(tenant.id, numbers),
            "disclosure_gaps": find_disclosure_gaps(tenant.id),
        }
        return Response(PersonSerializer(person).data)

    @schema.operation("read_personal_data", COLLECT_RESPONSES, TenantQuery, request=PersonalDataBody)
    def collect(self, _request: Request) -> Response:
        """Read all that is held about a person, to answer their access request.

        This also needs the scope `read_contacts`. The response says nothing about a contact that may be someone else.
        """
        if ClientScope.READ_CONTACTS not in self.client.scopes:
            raise exceptions.PermissionDenied("This also needs the scope read_contacts.")
        tenant = self.tenant
        body = self.read_body(PersonalDataBody)
        numbers = body.pop("contacts", None)
        omitted_keys = body.pop("omitted_fields", [])
        is_same_person = body.pop("always_same_person", False)
        if unknown := sorted(set(omitted_keys) - get_fields(tenant.id).keys()):
            raise exceptions.ValidationError({"omitted_fields": [f"Unknown fields: {', '.join(unknown)}."]})
        data = collect_personal_data(
            tenant.id, Subject(**body), numbers, omitted_keys=omitted_keys, is_same_person=is_same_person
        )
        detail = describe_download(data, is_same_person=is_same_person)
        AuditEntry.objects.record(self.actor, "Downloaded personal data", tenant, detail=detail, tenant_id=tenant.id)
        return Response(PersonalDataSerializer(data).data)

    @schema.operation(
        "create_privacy_request", CREATE_RESPONSES, TenantQuery, schema.LOCATION, request=PrivacyRequestBody
    )
    def create(self, request: Request) -> Response:
        """Record a privacy request, which is either an objection or an erasure request.

        The request is recorded even if the person is not among the contacts. A retry with the same `id`
        returns the privacy request that was already recorded.

        Without `contacts`, an erasure erases only a contact with the ID, or with the email address as its own. Any
        other match is left out, and the status is `NeedsAttention` until someone decides. Several matches give 409, and
        are left out until the request is repeated with `contacts`.
        """
        body = self.read_body(PrivacyRequestBody)
        subject = Subject(**{part: body.pop(part) for part in Subject._fields if part in body})
        decisions = None
        if "contacts" in body or "rejected_contacts" in body:
            decisions = Decisions(body.pop("contacts", ()), body.pop("rejected_contacts", ()), confirms_id=True)
        new = PrivacyRequest(tenant=self.tenant, created_by=self.actor, **body)
        if not record_request(new, subject, decisions):
            return Response(self._represent(new.id))
        location = reverse("api:privacy-request", args=[new.id], request=request)
        return Response(self._represent(new.id), status=201, headers={"Location": location})

    @schema.operation("decide_match", DECIDE_RESPONSES, REQUEST_ID, request=DecisionBody)
    def decide(self, _request: Request, request_id: str) -> Response:
        """Decide whether an undecided match is the person.

        Confirming a match sends its notices and, for an erasure, erases the contact. Repeating a decision is safe.
        """
        found = self._get_request(as_uuid(request_id))
        body = self.read_body(DecisionBody)
        decide_match(found, body["contact"], self.actor, is_same_person=body["is_same_person"])
        return Response(self._represent(found.id))

    def _get_request(self, request_id: uuid.UUID | None) -> PrivacyRequest:
        found = self.scope.narrow(PrivacyRequest.objects.filter(id=request_id)).first() if request_id else None
        if found is None:
            raise exceptions.NotFound
        return found

    def _represent(self, request_id: uuid.UUID | None) -> dict[str, Any]:
        found: Any = self._get_request(request_id)
        prefetch_related_objects([found], "links", "notices")
        found.matches = find_matches(found)
        found.similar = find_similar(found)
        found.disclosures = find_confirmed_disclosures(found)
        found.disclosure_gaps = find_disclosure_gaps(found.tenant_id)
        found.pending_removals = [destination.id for destination in find_pending_removals(found)]
        return PrivacyRequestDetailSerializer(found).data
