"""Exports over REST: create, list, read, cancel, change the destination, replace, and read the history."""

import logging
import uuid
from typing import Any, ClassVar, assert_never

from rest_framework import exceptions
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.reverse import reverse

from exports.access import actor_name, can_approve
from exports.actions import create_export as creation
from exports.actions import create_replacement as replacement
from exports.actions import holds
from exports.actions.change_terms import Changed, NoSuchExport, NotChanged, TermsBusy, TermsEdit, change_terms
from exports.actions.request_cancellation import (
    Busy,
    Click,
    NotFound,
    Recorded,
    RequestIdReused,
    request_cancellation,
)
from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.errors import RETRY_AFTER_SECONDS, refuse
from exports.api.pagination import Pagination
from exports.api.serializers import (
    CancellationBody,
    CancellationRequestSerializer,
    CreationBody,
    EventSerializer,
    ListQuery,
    ReplacementBody,
    TermsBody,
    represent,
    represent_in_detail,
)
from exports.api.strict import PageQuery, StrictSerializer
from exports.errors import SelectionError
from exports.files.selections import build_selection
from exports.models import CancellationRequest, ClientVerb, Destination, ExportAttemptEvent, ExportJob
from exports.queries.exports import as_uuid, filter_by_delivery_key, find_export, visible_exports
from exports.queries.history import load_history
from exports.queries.receipts import NO_RECEIPT, build_receipt

access_log = logging.getLogger("exports.access")

PERSON_REQUIRED = (
    "A replacement is a named person's decision. Use a token that a replacement approver of this tenant issued in"
    " their own name."
)
REPLACEMENT_EXISTS = "A replacement already exists. It is in progress, was delivered, or found the original's file."
COLUMN_OF = {
    "status": "status",
    "destination": "destination_id",
    "created_by": "created_by",
    "since": "created_at__gte",
}


class ExportViewSet(ClientViewSet):
    """Exports of the client's tenants; another tenant's export is indistinguishable from a missing one."""

    verbs: ClassVar = {
        "list": ClientVerb.VIEW,
        "retrieve": ClientVerb.VIEW,
        "read_receipt": ClientVerb.VIEW,
        "list_events": ClientVerb.VIEW,
        "list_cancellation_requests": ClientVerb.VIEW,
        "create": ClientVerb.CREATE,
        "send_now": ClientVerb.CREATE,
        "cancel": ClientVerb.CANCEL,
        "change_terms": ClientVerb.TERMS,
        # "replace" checks its own scope, because PersonRequired takes precedence.
    }
    scopes: ClassVar = {"cancel": "cancel"}
    queries: ClassVar = {"list": ListQuery, "list_events": PageQuery, "list_cancellation_requests": PageQuery}
    pagination_class = Pagination

    def find(self, job_id: str) -> ExportJob:
        """Return an export. Raise NotFound for a malformed, unknown or another tenant's ID."""
        job = find_export(self.scope, as_uuid(job_id), actor=self.actor)
        if job is None:
            raise exceptions.NotFound
        return job

    def respond_with(self, job: ExportJob, *, is_new: bool, **extra: Any) -> Response:
        """Return 201 for a new export, or 200 for an idempotent replay."""
        headers = {"Location": reverse("api:export", args=[job.id], request=self.request)} if is_new else {}
        return Response(represent([job])[0] | extra, status=201 if is_new else 200, headers=headers)

    @schema.LIST
    def list(self, request: Request) -> Response:  # noqa: ARG002 - the framework's signature
        """List exports, newest first."""
        wanted = {name: value for name, value in self.query.items() if name != "cursor"}
        key = wanted.pop("delivery_key", None)
        rows = visible_exports(self.scope).filter(**{COLUMN_OF[name]: value for name, value in wanted.items()})
        if key is not None:
            rows = filter_by_delivery_key(rows, key, self.scope)
        page = self.paginate(rows, "-created_at", "-id")
        return self.get_paginated_response(represent(page))

    @schema.READ
    def retrieve(self, request: Request, job_id: str) -> Response:  # noqa: ARG002 - the framework's signature
        """Read an export. `cancellable` predicts the outcome of cancelling it now."""
        return Response(represent_in_detail(self.find(job_id)))

    @schema.READ_RECEIPT
    def read_receipt(self, request: Request, job_id: str) -> Response:  # noqa: ARG002 - the framework's signature
        """Read the delivery receipt: file, hash, server, host key, times, evidence and approvals."""
        receipt = build_receipt(load_history(self.find(job_id)))
        return Response(receipt) if receipt else refuse(409, "NoReceipt", NO_RECEIPT)

    @schema.LIST_EVENTS
    def list_events(self, request: Request, job_id: str) -> Response:  # noqa: ARG002 - the framework's signature
        """List an export's events, oldest first."""
        rows = ExportAttemptEvent.objects.filter(job_id=self.find(job_id).id)
        page = self.paginate(rows, "id")
        return self.get_paginated_response(EventSerializer(page, many=True).data)

    @schema.LIST_CANCELLATION_REQUESTS
    def list_cancellation_requests(self, request: Request, job_id: str) -> Response:  # noqa: ARG002 - the framework's signature
        """List an export's cancellation requests, oldest first."""
        job = self.find(job_id)
        rows = CancellationRequest.objects.filter(tenant_id=job.tenant_id, job_id=job.id)
        page = self.paginate(rows, "recorded_at", "id")
        return self.get_paginated_response(CancellationRequestSerializer(page, many=True).data)

    @schema.CREATE
    def create(self, request: Request) -> Response:  # noqa: ARG002 - the framework's signature
        """Create an export. A retry with the same `id` and terms returns the same export."""
        body = self.read_body(CreationBody)
        # The destination determines the tenant. Another tenant's destination is not found.
        places = self.scope.narrow(Destination.objects.select_related("tenant", "active_contract"))
        destination = places.filter(id=body["destination_id"]).first()
        if destination is None:
            raise exceptions.NotFound
        job_id = body.get("id") or uuid.uuid4()
        selection, report = None, {}
        if requested := body.get("selection"):
            selection, report["unknown_ids"] = build_selection(
                destination.tenant_id, job_id, requested.get("conditions", ()), requested.get("external_ids")
            )
        try:
            result = creation.create_export(
                destination, self.actor, job_id, selection=selection, not_before=body.get("not_before")
            )
        except SelectionError as error:
            raise exceptions.ValidationError({"selection": [str(error)]}) from error
        return self._respond_to_creation(result, destination, report)

    def _respond_to_creation(
        self, result: creation.Creation, destination: Destination, report: dict[str, Any]
    ) -> Response:
        match result:
            case creation.Created(job):
                if job.destination_id == destination.id:  # an edit may have moved it meanwhile
                    job.tenant, job.destination = destination.tenant, destination
                return self.respond_with(job, is_new=True, **report)
            case creation.Repeated(job):
                return self.respond_with(job, is_new=False, **report)
            case creation.IdReused():
                return refuse(409, "IdReused", "This ID was used for a different request. Nothing was changed.")
            case creation.Unsettled(job_id):
                return respond_busy(id=str(job_id))
            case answer:
                assert_never(answer)

    @schema.SEND_NOW
    def send_now(self, _request: Request, job_id: str) -> Response:
        """End an export's wait for its start time or cancellation window. Pauses and other holds still apply."""
        job = self.find(job_id)
        self.read_body(StrictSerializer)
        if holds.send_now(job, self.actor) or holds.has_skipped_delay(job, self.actor):
            return self.respond_with(job, is_new=False)
        return refuse(409, "NotDelayed", "The export is not waiting for its start time. Nothing was changed.")

    @schema.CANCEL
    def cancel(self, request: Request, job_id: str) -> Response:  # noqa: ARG002 - the framework's signature
        """Cancel a queued export or stop a running one. The response is the recorded outcome."""
        job, body = self.find(job_id), self.read_body(CancellationBody)
        click = Click(
            tenant_id=job.tenant_id,
            job_id=job.id,
            request_id=body["request_id"],
            requested_by=self.actor,
            reason=body.get("reason") or None,
        )
        match request_cancellation(click):
            case Recorded(recorded, repeated):
                return Response(CancellationRequestSerializer(recorded).data, status=200 if repeated else 201)
            case RequestIdReused():
                return refuse(409, "RequestIdReused", "This ID was used for a different request. Nothing was changed.")
            case Busy(_, _, retry_after_seconds):
                return respond_busy(retry_after_seconds)
            case NotFound():
                raise exceptions.NotFound
            case answer:
                assert_never(answer)

    @schema.CHANGE_TERMS
    def change_terms(self, request: Request, job_id: str) -> Response:  # noqa: ARG002 - the framework's signature
        """Change the destination of a queued export that is not a replacement."""
        job, body = self.find(job_id), self.read_body(TermsBody)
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
                its = {"version": version, "destination_id": str(edit.destination_id), "destination_name": name}
                return Response(represent([self.find(job_id)])[0] | its)
            case NotChanged(_):
                detail = "The export is not Queued in that version, is a replacement, or cannot use that destination."
                return refuse(409, "NotChanged", detail, export=represent([self.find(job_id)])[0])
            case NoSuchExport():
                raise exceptions.NotFound
            case TermsBusy(retry_after_seconds):
                return respond_busy(retry_after_seconds)
            case answer:
                assert_never(answer)

    @schema.REPLACE
    def replace(self, request: Request, job_id: str) -> Response:  # noqa: ARG002 - the framework's signature
        """Replace a failed or unknown export, in the name of the approver who issued the token."""
        job, person = self.find(job_id), self.approver
        if person is None or not person.is_active or not can_approve(person, [job.tenant_id]):
            return refuse(403, "PersonRequired", PERSON_REQUIRED)
        if ClientVerb.REPLACE not in self.client.verbs:
            raise exceptions.PermissionDenied
        body, decided_by = self.read_body(ReplacementBody), actor_name(person)
        ids = {"job_id": str(job.id), "tenant_id": str(job.tenant_id)}
        access_log.info("replacement_requested", extra=ids | {"actor": self.actor, "decided_by": decided_by})
        body["reason"] += f"\n(Requested through API client {self.client.name}.)"
        wish = build_replacement_request(job, decided_by, body)
        match replacement.create_replacement(wish):
            case creation.Created(made):
                return self.respond_with(made, is_new=True)
            case creation.Repeated(made):
                return self.respond_with(made, is_new=False)
            case replacement.SayWhy(objections) if "answers" not in body:
                raise exceptions.ValidationError({"answers": ["This field is required.", *objections]})
            case answer:
                return refuse_replacement(answer)


def respond_busy(retry_after: int = RETRY_AFTER_SECONDS, **more: str) -> Response:
    """Return 503 for a write whose result is unknown. `id` is the idempotency key for the retry."""
    detail = "The result is not known. Retry the request with the same IDs and version."
    return refuse(503, "Busy", detail, retry_after=retry_after, **more)


def build_replacement_request(job: ExportJob, decided_by: str, body: dict[str, Any]) -> replacement.ReplacementRequest:
    """Convert a validated request body to the action's input."""
    return replacement.ReplacementRequest(
        tenant_id=job.tenant_id,
        replaced_job_id=job.id,
        decided_by=decided_by,
        reason=body["reason"],
        answers=body.get("answers"),
        overwrite_agreement_ref=body.get("overwrite_agreement_ref") or None,
        job_id=body.get("id"),
    )


Refusal = (
    creation.IdReused
    | replacement.OriginalNotFound
    | replacement.NotReplaceable
    | replacement.ReplacementRefused
    | replacement.ReplacementExists
    | replacement.SayWhy
    | replacement.NoSuchAgreement
    | creation.Unsettled
)


def refuse_replacement(answer: Refusal) -> Response:
    """Return the error response for a replacement that was not created."""
    match answer:
        case creation.IdReused():
            return refuse(409, "IdReused", "This ID was used for a different request. Nothing was changed.")
        case replacement.OriginalNotFound():
            raise exceptions.NotFound
        case replacement.NotReplaceable(status, reason):
            detail = "The original cannot be replaced in its current status."
            return refuse(409, "NotReplaceable", detail, status=status, failure_reason=reason)
        case replacement.ReplacementRefused(detail):
            return refuse(409, "NotReplaceable", detail)
        case replacement.ReplacementExists(other_id):
            return refuse(409, "ReplacementExists", REPLACEMENT_EXISTS, replacement_id=other_id and str(other_id))
        case replacement.SayWhy(objections):
            words = [*objections, "Explain why the export should be replaced anyway."]
            raise exceptions.ValidationError({"answers": {"why_nevertheless": words}})
        case replacement.NoSuchAgreement():
            words = ["No such agreement is on record for this destination."]
            raise exceptions.ValidationError({"overwrite_agreement_ref": words})
        case creation.Unsettled(job_id):
            return respond_busy(id=str(job_id))
        case _:
            assert_never(answer)
