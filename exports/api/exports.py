"""API endpoints that create, read, change, cancel and replace exports, and list their history."""

import logging
from typing import Any, ClassVar, assert_never

from rest_framework import exceptions
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.reverse import reverse

from exports.access import actor_name, can_approve
from exports.actions import create_export as creation
from exports.actions import create_replacement as replacement
from exports.actions import holds
from exports.actions.change_terms import Changed, ExportNotFound, NotChanged, TermsBusy, TermsEdit, change_terms
from exports.actions.request_cancellation import (
    Busy,
    CancellationInput,
    NotFound,
    Recorded,
    RequestIdReused,
    request_cancellation,
)
from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.errors import error_response
from exports.api.new_exports import NewExport
from exports.api.pagination import Pagination
from exports.api.serializers import (
    CancellationBody,
    CancellationRequestSerializer,
    CreationBody,
    EventSerializer,
    ForecastSerializer,
    ListQuery,
    ReplacementBody,
    TermsBody,
    represent,
    represent_in_detail,
)
from exports.api.strict import PageQuery, StrictSerializer
from exports.models import CancellationRequest, ClientScope, Destination, ExportAttemptEvent, ExportJob
from exports.queries.exports import as_uuid, filter_by_delivery_key, find_by_name, find_export, visible_exports
from exports.queries.history import load_history
from exports.queries.receipts import NO_RECEIPT, build_receipt

access_log = logging.getLogger("exports.access")

PERSON_REQUIRED = (
    "A replacement is a named person's decision. Use a token that a replacement approver of this tenant issued in"
    " their own name."
)
REPLACEMENT_EXISTS = "A replacement already exists. It is in progress, was delivered, or found the original's file."
ID_REUSED = "This ID was used for a different request. Nothing was changed."
FILTER_LOOKUPS = {
    "status": "status",
    "destination": "destination_id",
    "created_by": "created_by",
    "since": "created_at__gte",
}


class ExportViewSet(ClientViewSet):
    """API endpoints for exports. Another tenant's export gets the same response as a nonexistent export."""

    required_scopes: ClassVar = {
        "list": ClientScope.VIEW,
        "retrieve": ClientScope.VIEW,
        "read_receipt": ClientScope.VIEW,
        "list_events": ClientScope.VIEW,
        "list_cancellation_requests": ClientScope.VIEW,
        "create": ClientScope.CREATE,
        "send_now": ClientScope.CREATE,
        "cancel": ClientScope.CANCEL,
        "change_terms": ClientScope.TERMS,
        # "replace" checks its own scope, because PersonRequired takes precedence.
    }
    throttle_scopes: ClassVar = {"cancel": "cancel"}
    queries: ClassVar = {"list": ListQuery, "list_events": PageQuery, "list_cancellation_requests": PageQuery}
    pagination_class = Pagination

    def find(self, job_id: str) -> ExportJob:
        """Return an export. Raise NotFound if the ID is malformed, is unknown or belongs to another tenant."""
        job = find_export(self.scope, as_uuid(job_id), actor=self.actor)
        if job is None:
            raise exceptions.NotFound
        return job

    def respond_with(self, job: ExportJob, *, is_new: bool, **extra: Any) -> Response:
        [body] = represent([job])
        if not is_new:
            return Response(body | extra)
        location = reverse("api:export", args=[job.id], request=self.request)
        return Response(body | extra, status=201, headers={"Location": location})

    @schema.LIST
    def list(self, _request: Request) -> Response:
        """List exports, newest first."""
        filters = {name: value for name, value in self.query.items() if name != "cursor"}
        key = filters.pop("delivery_key", None)
        text = filters.pop("name", None)
        lookups = {FILTER_LOOKUPS[name]: value for name, value in filters.items()}
        rows = visible_exports(self.scope).filter(**lookups)
        if key is not None:
            rows = filter_by_delivery_key(rows, key, self.scope)
        if text is not None:
            rows = rows.filter(id__in=find_by_name(text, self.scope))
        page = self.paginate(rows, "-created_at", "-id")
        return self.get_paginated_response(represent(page))

    @schema.READ
    def retrieve(self, _request: Request, job_id: str) -> Response:
        """Return an export. The `cancellable` field shows what would happen if the export were cancelled now."""
        return Response(represent_in_detail(self.find(job_id)))

    @schema.READ_RECEIPT
    def read_receipt(self, _request: Request, job_id: str) -> Response:
        """Read an export's delivery receipt.

        The receipt lists the file, hash, server, host key, timestamps, evidence and approvals.
        """
        receipt = build_receipt(load_history(self.find(job_id)))
        if not receipt:
            return error_response(409, "NoReceipt", NO_RECEIPT)
        return Response(receipt)

    @schema.LIST_EVENTS
    def list_events(self, _request: Request, job_id: str) -> Response:
        """List an export's events, oldest first."""
        rows = ExportAttemptEvent.objects.filter(job_id=self.find(job_id).id)
        page = self.paginate(rows, "id")
        return self.get_paginated_response(EventSerializer(page, many=True).data)

    @schema.LIST_CANCELLATION_REQUESTS
    def list_cancellation_requests(self, _request: Request, job_id: str) -> Response:
        """List an export's cancellation requests, oldest first."""
        job = self.find(job_id)
        rows = CancellationRequest.objects.filter(tenant_id=job.tenant_id, job_id=job.id)
        page = self.paginate(rows, "recorded_at", "id")
        return self.get_paginated_response(CancellationRequestSerializer(page, many=True).data)

    @schema.CREATE
    def create(self, _request: Request) -> Response:
        """Create an export. A retry with the same `id` and parameters returns the same export."""
        body = self.read_body(CreationBody)
        # The destination determines the tenant. Another tenant's destination is not found.
        destinations = self.scope.narrow(Destination.objects.select_related("tenant", "active_contract"))
        destination = destinations.filter(id=body["destination_id"]).first()
        if destination is None:
            raise exceptions.NotFound
        new = NewExport(destination, self.actor, body)
        may_view_contacts = ClientScope.READ_CONTACTS in self.client.scopes
        report = {"unknown_ids": new.unknown_ids} if new.selection and may_view_contacts else {}
        if body["check"]:
            return Response(ForecastSerializer(new.check(may_view_contacts=may_view_contacts)).data | report)
        return self._respond_to_creation(new.create(), destination, report)

    def _respond_to_creation(
        self, result: creation.CreationResult, destination: Destination, report: dict[str, Any]
    ) -> Response:
        match result:
            case creation.Created(job):
                if job.destination_id == destination.id:  # a concurrent edit may have changed the destination
                    job.tenant = destination.tenant
                    job.destination = destination
                return self.respond_with(job, is_new=True, **report)
            case creation.Repeated(job):
                return self.respond_with(job, is_new=False, **report)
            case creation.IdReused():
                return error_response(409, "IdReused", ID_REUSED)
            case creation.ResultUnknown(job_id):
                return respond_busy(id=str(job_id))
            case result:
                assert_never(result)

    @schema.SEND_NOW
    def send_now(self, _request: Request, job_id: str) -> Response:
        """Let a delayed export start now.

        The export no longer waits for its start time or for the end of its cancellation window. Pauses and
        other holds still apply.
        """
        job = self.find(job_id)
        self.read_body(StrictSerializer)
        if holds.send_now(job, self.actor) or holds.has_skipped_delay(job, self.actor):
            return self.respond_with(job, is_new=False)
        return error_response(409, "NotDelayed", "The export is not waiting for its start time. Nothing was changed.")

    @schema.CANCEL
    def cancel(self, _request: Request, job_id: str) -> Response:
        """Cancel a queued export or stop a running one.

        The response contains the stored cancellation request and its outcome.

        A request covers only this export. After `AlreadyEnded` or `TooLate`, read the original, and cancel its
        `replacement_id` too, if it has one. Otherwise that replacement is still sent. The original is this export's
        `replaces_job_id`, or else this export: a failed replacement does not name a later one.
        """
        job = self.find(job_id)
        body = self.read_body(CancellationBody)
        cancellation = CancellationInput(
            tenant_id=job.tenant_id,
            job_id=job.id,
            request_id=body["request_id"],
            requested_by=self.actor,
            reason=body.get("reason") or None,
        )
        match request_cancellation(cancellation):
            case Recorded(recorded, repeated):
                return Response(CancellationRequestSerializer(recorded).data, status=200 if repeated else 201)
            case RequestIdReused():
                return error_response(409, "RequestIdReused", ID_REUSED)
            case Busy():
                return respond_busy()
            case NotFound():
                raise exceptions.NotFound
            case result:
                assert_never(result)

    @schema.CHANGE_TERMS
    def change_terms(self, _request: Request, job_id: str) -> Response:
        """Change the destination of a queued export. The destination of a replacement cannot be changed."""
        job = self.find(job_id)
        body = self.read_body(TermsBody)
        edit = TermsEdit(
            tenant_id=job.tenant_id,
            job_id=job.id,
            destination_id=body["destination_id"],
            expected_version=body["expected_version"],
            changed_by=self.actor,
            reason=body.get("reason") or None,
        )
        match change_terms(edit):
            case Changed(version):
                # Report the result of this edit, even if another edit has followed.
                name = Destination.objects.get(id=edit.destination_id).name
                edited = {"version": version, "destination_id": str(edit.destination_id), "destination_name": name}
                return Response(represent([self.find(job_id)])[0] | edited)
            case NotChanged(_, reason):
                detail = "The export is not Queued in that version, is a replacement, or cannot use that destination."
                return error_response(409, "NotChanged", reason or detail, export=represent([self.find(job_id)])[0])
            case ExportNotFound():
                raise exceptions.NotFound
            case TermsBusy():
                return respond_busy()
            case result:
                assert_never(result)

    @schema.REPLACE
    def replace(self, _request: Request, job_id: str) -> Response:
        """Replace an export that failed or whose outcome is unknown.

        The replacement is attributed to the approver who issued the API token.
        """
        job = self.find(job_id)
        approver = self.approver
        if approver is None or not approver.is_active or not can_approve(approver, [job.tenant_id]):
            return error_response(403, "PersonRequired", PERSON_REQUIRED)
        if ClientScope.REPLACE not in self.client.scopes:
            raise exceptions.PermissionDenied
        body = self.read_body(ReplacementBody)
        decided_by = actor_name(approver)
        ids = {"job_id": str(job.id), "tenant_id": str(job.tenant_id)}
        access_log.info("replacement_requested", extra=ids | {"actor": self.actor, "decided_by": decided_by})
        body["reason"] += f"\n(Requested through API client {self.client.name}.)"
        replacement_request = build_replacement_request(job, decided_by, body)
        match replacement.create_replacement(replacement_request):
            case creation.Created(created):
                return self.respond_with(created, is_new=True)
            case creation.Repeated(created):
                return self.respond_with(created, is_new=False)
            case replacement.JustificationRequired(objections) if "answers" not in body:
                raise exceptions.ValidationError({"answers": ["This field is required.", *objections]})
            case result:
                return respond_not_replaced(result)


def respond_busy(**fields: str) -> Response:
    """Return a 503 response for a write that may or may not have been committed.

    Extra keyword arguments are added to the response body. For example, pass `id` so that the client can
    retry with the same idempotency key.
    """
    detail = "The result is not known. Retry the request with the same IDs and version."
    return error_response(503, "Busy", detail, retry_after=1, **fields)


def build_replacement_request(job: ExportJob, decided_by: str, body: dict[str, Any]) -> replacement.ReplacementRequest:
    return replacement.ReplacementRequest(
        tenant_id=job.tenant_id,
        replaced_job_id=job.id,
        decided_by=decided_by,
        reason=body["reason"],
        answers=body.get("answers"),
        overwrite_agreement_ref=body.get("overwrite_agreement_ref") or None,
        job_id=body.get("id"),
        is_approver=True,  # The view accepts only a token that an approver has issued.
    )


ReplacementFailure = (
    creation.IdReused
    | replacement.OriginalNotFound
    | replacement.NotReplaceable
    | replacement.ReplacementRefused
    | replacement.ReplacementExists
    | replacement.JustificationRequired
    | replacement.AgreementNotFound
    | creation.ResultUnknown
)


def respond_not_replaced(result: ReplacementFailure) -> Response:
    match result:
        case creation.IdReused():
            return error_response(409, "IdReused", ID_REUSED)
        case replacement.OriginalNotFound():
            raise exceptions.NotFound
        case replacement.NotReplaceable(status, reason):
            detail = "The original cannot be replaced in its current status."
            return error_response(409, "NotReplaceable", detail, status=status, failure_reason=reason)
        case replacement.ReplacementRefused(detail):
            return error_response(409, "NotReplaceable", detail)
        case replacement.ReplacementExists(other_id):
            replacement_id = str(other_id) if other_id else None
            return error_response(409, "ReplacementExists", REPLACEMENT_EXISTS, replacement_id=replacement_id)
        case replacement.JustificationRequired(objections):
            messages = [*objections, "Explain why the export should be replaced anyway."]
            raise exceptions.ValidationError({"answers": {"why_nevertheless": messages}})
        case replacement.AgreementNotFound():
            messages = ["This destination has no overwrite agreement with that reference."]
            raise exceptions.ValidationError({"overwrite_agreement_ref": messages})
        case creation.ResultUnknown(job_id):
            return respond_busy(id=str(job_id))
        case _:
            assert_never(result)
