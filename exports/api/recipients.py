"""The API endpoint that lists an export's recipients."""

from typing import Any, ClassVar, Final

from rest_framework import exceptions, serializers
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.utils.urls import replace_query_param

from exports.api import schema
from exports.api.clients import ClientViewSet
from exports.api.errors import error_response
from exports.api.strict import StrictSerializer
from exports.models import AuditEntry, ClientScope
from exports.queries.exports import as_uuid, find_export
from exports.queries.history import load_history
from exports.queries.recipients import NoRecipientsError, Recipients, RecipientsUnknownError, Tally

PAGE_SIZE: Final = 1_000


class RecipientQuery(StrictSerializer):
    """The query string of an export's recipients."""

    cursor = serializers.RegexField(
        r"^[0-9]{1,14}\Z", default="0", error_messages={"invalid": "Invalid cursor."}, help_text="From the `next` link."
    )


class SentFileSerializer(serializers.Serializer[Any]):
    """What is the same for all recipients of an export."""

    export_id = serializers.UUIDField(source="job.id")
    export_name = serializers.CharField(source="name")
    column_values = serializers.DictField(child=serializers.CharField())
    destination_name = serializers.CharField(source="job.destination.name", help_text="The partner's name.")
    status = serializers.CharField(help_text="`Completed`, `OutcomeUnknown`, `Disputed` or `Recalled`.")
    authorized_at = serializers.DateTimeField(help_text="When sending began.")


class RecipientSerializer(SentFileSerializer):
    """A contact that was in an export's file."""

    external_id = serializers.CharField()


class RecipientPageSerializer(serializers.Serializer[Any]):
    """The recipients among up to 1,000 of a file's contacts. Even an empty page can have a next one."""

    next = serializers.URLField(allow_null=True)
    omitted_deleted = serializers.IntegerField(help_text="This page's contacts that were deleted or erased since.")
    omitted_reassigned = serializers.IntegerField(help_text="Those whose ID has passed to someone else.")
    results = RecipientSerializer(many=True)


REFUSED: Final = schema.response(
    "`NoRecipients`: nobody has got the file. `RecipientsUnknown`: it had only changes, or its records have expired."
)


class RecipientViewSet(ClientViewSet):
    required_scopes: ClassVar = {"read": ClientScope.VIEW}
    queries: ClassVar = {"read": RecipientQuery}

    @schema.operation(
        "list_recipients",
        {200: RecipientPageSerializer, **schema.LOOKUP_ERRORS, 409: REFUSED},
        schema.JOB_ID,
        RecipientQuery,
    )
    def read(self, request: Request, job_id: str) -> Response:
        """List the contacts that an export's file contained. This also needs the scope `read_contacts`."""
        if ClientScope.READ_CONTACTS not in self.client.scopes:
            raise exceptions.PermissionDenied("This also needs the scope read_contacts.")
        job = find_export(self.scope, as_uuid(job_id), actor=self.actor)
        if job is None:
            raise exceptions.NotFound
        tally = Tally()
        try:
            recipients = Recipients.of(load_history(job))
            ids, next_start = recipients.read_page(int(self.query["cursor"]), PAGE_SIZE, tally)
        except NoRecipientsError as error:
            return error_response(409, "NoRecipients", str(error))
        except RecipientsUnknownError as error:
            return error_response(409, "RecipientsUnknown", str(error))

        AuditEntry.objects.record(self.actor, "Listed the recipients of an export", job, f"IDs: {tally.listed:,}")
        shared = SentFileSerializer(recipients).data
        url = request.build_absolute_uri()
        return Response(
            {
                "next": replace_query_param(url, "cursor", next_start) if next_start else None,
                "omitted_deleted": tally.deleted,
                "omitted_reassigned": tally.reassigned,
                "results": [{"external_id": external_id, **shared} for external_id in ids],
            }
        )
