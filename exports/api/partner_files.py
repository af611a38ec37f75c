"""The API endpoints that read and apply partner files."""

from typing import Any, ClassVar, Final
from uuid import UUID

from django.shortcuts import get_object_or_404
from drf_spectacular.utils import OpenApiParameter
from rest_framework import serializers
from rest_framework.exceptions import PermissionDenied
from rest_framework.request import Request
from rest_framework.response import Response

from exports.access import actor_name, can_propose
from exports.actions.partner_files import DEFAULT_REASON, apply_partner_file, export_partner
from exports.actions.partner_format import PartnerFile, PartnerFileError
from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.errors import error_response
from exports.api.strict import StrictSerializer, TenantQuery
from exports.models import ClientScope, Destination
from exports.queries.exports import as_uuid
from exports.support.credentials import SecretError

MAX_SECRET_LENGTH: Final = 15_000


class PartnerFileSerializer(StrictSerializer):
    file = serializers.CharField(trim_whitespace=False, help_text="The text of a partner file, in TOML.")


class ApplyPartnerBody(PartnerFileSerializer):
    name = serializers.CharField(required=False, help_text="The partner's name, instead of the one in the file.")
    reason = serializers.CharField(default=DEFAULT_REASON, max_length=2_000, help_text="Shown to the approver.")
    credential = serializers.DictField(
        child=serializers.CharField(trim_whitespace=False, max_length=MAX_SECRET_LENGTH),
        required=False,
        help_text="Such as `password`, or `access_key_id` and `secret_access_key`. Stored unless the partner has one.",
    )
    check = serializers.BooleanField(default=False, help_text="Return the difference without changing anything.")


class ProposalSerializer(serializers.Serializer[Any]):
    """What applying a file did. After a check, `destination_id` and `version` are null."""

    destination_id = serializers.UUIDField(source="version.destination_id", allow_null=True)
    version = serializers.IntegerField(source="version.version", allow_null=True)
    is_changed = serializers.BooleanField(help_text="Whether the file differs from the proposed or active contract.")
    difference = serializers.CharField(help_text="A unified diff of the partner's file.")
    notes = serializers.ListField(child=serializers.CharField())


DESTINATION_ID: Final = OpenApiParameter("destination_id", UUID, OpenApiParameter.PATH)
READ_RESPONSES: Final = {
    **schema.LOOKUP_ERRORS,
    200: PartnerFileSerializer,
    409: schema.response("`NoContract`: the partner has no contract."),
}
APPLY_RESPONSES: Final = {
    **schema.WRITE_ERRORS,
    201: schema.response("Proposed. A person must approve it in the console.", ProposalSerializer),
    200: schema.response("Nothing was changed: this was a check, or there are no differences.", ProposalSerializer),
}


class PartnerFileViewSet(ClientViewSet):
    """API endpoints for a partner's contract and schedules as a file."""

    required_scopes: ClassVar = dict.fromkeys(("retrieve", "apply"), ClientScope.PARTNERS)
    queries: ClassVar = {"apply": TenantQuery}

    @schema.operation("read_partner_file", READ_RESPONSES, DESTINATION_ID)
    def retrieve(self, _request: Request, destination_id: str) -> Response:
        """Read a partner's contract and schedules as a file without secrets."""
        destination = get_object_or_404(self.scope.narrow(Destination.objects.all()), id__in=[as_uuid(destination_id)])
        try:
            return Response({"file": export_partner(destination)})
        except PartnerFileError as error:
            return error_response(409, "NoContract", str(error))

    @schema.operation("apply_partner_file", APPLY_RESPONSES, TenantQuery, request=ApplyPartnerBody)
    def apply(self, _request: Request) -> Response:
        """Add the partner that a file names unless it exists, and propose whatever the file changes.

        The user who issued the token counts as the author, who cannot approve. A repeated request changes nothing.
        """
        body = self.read_body(ApplyPartnerBody)
        issuer = self.issuer
        if issuer is None:
            raise PermissionDenied("It is not known who issued this token. Issue a new one in the console.")
        if not can_propose(issuer, self.tenant.id):
            raise PermissionDenied("The user who issued this token may no longer propose contracts. Issue a new one.")
        try:
            proposal = apply_partner_file(
                self.tenant,
                PartnerFile.parse(body["file"], name=body.get("name", "")),
                author=actor_name(issuer),
                reason=f"{body['reason']}\nSent by the API client {self.client.name}, with a token from {issuer}.",
                credential=body.get("credential"),
                is_dry_run=body["check"],
            )
        except PartnerFileError as error:
            raise serializers.ValidationError({"file": error.problems}) from None
        except SecretError as error:
            raise serializers.ValidationError({"credential": [str(error)]}) from None
        status = 201 if proposal.is_changed and proposal.version else 200
        return Response(ProposalSerializer(proposal).data, status=status)
