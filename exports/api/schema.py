"""The OpenAPI document: the requests and responses of each operation."""

from collections.abc import Callable
from typing import Any
from uuid import UUID

from django.utils.decorators import method_decorator
from django.views.decorators.cache import cache_page
from drf_spectacular.utils import (
    OpenApiParameter,
    OpenApiResponse,
    PolymorphicProxySerializer,
    extend_schema,
    inline_serializer,
)
from drf_spectacular.views import SpectacularAPIView
from rest_framework import serializers
from rest_framework.permissions import AllowAny
from rest_framework.request import Request

from exports.api.serializers import (
    CancellationBody,
    CancellationRequestSerializer,
    CreatedExportSerializer,
    CreationBody,
    DestinationQuery,
    DestinationSerializer,
    ErrorSerializer,
    EventSerializer,
    ExportDetailSerializer,
    ExportSerializer,
    FeedQuery,
    FeedSerializer,
    ForecastSerializer,
    ListQuery,
    ReplacementBody,
    TermsBody,
)
from exports.api.strict import StrictSerializer, validate_query
from exports.queries.receipts import ReceiptSerializer

Responses = dict[int, Any]


def response(description: str, body: Any = ErrorSerializer) -> OpenApiResponse:
    """Describe a response for the OpenAPI document. The body uses the error schema by default."""
    return OpenApiResponse(body, description)


def error_schema(name: str, **fields: serializers.Field[Any, Any, Any, Any]) -> Any:
    """Return the OpenAPI schema of an error response with `code`, `detail` and the given extra fields."""
    return inline_serializer(name, {"code": serializers.CharField(), "detail": serializers.CharField(), **fields})


INVALID = error_schema(
    "Invalid",
    fields=serializers.DictField(required=False, help_text="Error messages by field name, nested like the request."),
)
BUSY = error_schema("Busy", id=serializers.UUIDField(required=False, help_text="Pass this ID when you retry."))
NOT_REPLACED = error_schema(
    "NotReplaced",
    status=serializers.CharField(required=False),
    failure_reason=serializers.CharField(required=False, allow_null=True),
    replacement_id=serializers.UUIDField(required=False, allow_null=True),
)

COMMON_ERRORS: Responses = {
    400: response("`Invalid`: `fields` lists the invalid or unknown query parameters.", INVALID),
    401: response("`NotAuthenticated`: the token is missing, invalid or expired."),
    403: response("`Forbidden`: the client lacks the required scope."),
    406: response("`NotAcceptable`: responses are JSON."),
    429: response("`Throttled`: the rate limit was exceeded. Nothing was changed."),
    503: response("`Unavailable`: the database is unavailable. Retry the request."),
}
LOOKUP_ERRORS: Responses = COMMON_ERRORS | {
    404: response("`NotFound`: the resource does not exist, or belongs to another tenant.")
}
WRITE_ERRORS: Responses = LOOKUP_ERRORS | {
    400: response("`Invalid`: see `fields` for details. `Malformed`: the body could not be parsed.", INVALID),
    413: response("`TooLarge`: the body exceeds the size limit."),
    415: response("`UnsupportedMediaType`: the body must be JSON."),
    503: response("`Busy` (the result is not known) or `Unavailable`. Retry with the same IDs.", BUSY),
}

RETRY_AFTER = OpenApiParameter("Retry-After", int, OpenApiParameter.HEADER, response=[429, 503])
LOCATION = OpenApiParameter("Location", str, OpenApiParameter.HEADER, response=[201])
JOB_ID = OpenApiParameter("job_id", UUID, OpenApiParameter.PATH, description="The export's ID.")


def operation[View: Callable[..., Any]](
    operation_id: str, responses: Responses, *parameters: Any, request: Any = None
) -> Callable[[View], View]:
    """Return a decorator that adds a view method to the OpenAPI document."""
    return extend_schema(
        operation_id=operation_id, parameters=[*parameters, RETRY_AFTER], request=request, responses=responses
    )


REPLAYED = "An idempotent replay: the export that this request created earlier, in its current state."

LIST = operation("list_exports", {200: ExportSerializer(many=True), **COMMON_ERRORS}, ListQuery)
READ = operation("read_export", {200: ExportDetailSerializer, **LOOKUP_ERRORS}, JOB_ID)
READ_RECEIPT = operation(
    "read_receipt",
    {200: ReceiptSerializer, **LOOKUP_ERRORS, 409: response("`NoReceipt`: no delivery was authorized.")},
    JOB_ID,
)
LIST_EVENTS = operation("list_events", {200: EventSerializer(many=True), **LOOKUP_ERRORS}, JOB_ID)
LIST_CANCELLATION_REQUESTS = operation(
    "list_cancellation_requests", {200: CancellationRequestSerializer(many=True), **LOOKUP_ERRORS}, JOB_ID
)
LIST_DESTINATIONS = operation(
    "list_destinations", {200: DestinationSerializer(many=True), **COMMON_ERRORS}, DestinationQuery
)
READ_FEED = operation("read_feed", {200: FeedSerializer, **COMMON_ERRORS}, FeedQuery)
CREATE = operation(
    "create_export",
    {
        201: response("Created.", CreatedExportSerializer),
        200: response(
            f"{REPLAYED} With `check`, the forecast.",
            PolymorphicProxySerializer("ReplayOrForecast", [CreatedExportSerializer, ForecastSerializer], None),
        ),
        **WRITE_ERRORS,
        409: response("`IdReused`: the ID was used for a different request."),
    },
    LOCATION,
    request=CreationBody,
)
SEND_NOW = operation(
    "send_now",
    {
        200: response("The wait has ended, by this request or an earlier one from this client.", ExportSerializer),
        **WRITE_ERRORS,
        409: response("`NotDelayed`: the export is not waiting for its start time."),
    },
    JOB_ID,
)
CANCEL = operation(
    "request_cancellation",
    {
        201: response(
            "Recorded, with the export's status at that time and the outcome.", CancellationRequestSerializer
        ),
        200: response("An idempotent replay: the outcome recorded earlier.", CancellationRequestSerializer),
        **WRITE_ERRORS,
        409: response("`RequestIdReused`: the ID was used for a different request."),
    },
    JOB_ID,
    request=CancellationBody,
)
CHANGE_TERMS = operation(
    "change_terms",
    {
        200: response("The changed export, with its new version.", ExportSerializer),
        **WRITE_ERRORS,
        409: response(
            "`NotChanged`: `export` is the current state.", error_schema("NotChanged", export=ExportSerializer())
        ),
    },
    JOB_ID,
    request=TermsBody,
)
REPLACE = operation(
    "create_replacement",
    {
        201: response("The replacement.", ExportSerializer),
        200: response(REPLAYED, ExportSerializer),
        **WRITE_ERRORS,
        403: response("`PersonRequired`, or `Forbidden`: the client lacks the required scope."),
        409: response("`NotReplaceable`, `ReplacementExists` or `IdReused`.", NOT_REPLACED),
    },
    JOB_ID,
    LOCATION,
    request=ReplacementBody,
)


class SchemaQuery(StrictSerializer):
    """The query parameters of a request for the OpenAPI document."""

    format = serializers.ChoiceField(["json", "yaml"], required=False)


@method_decorator(cache_page(300, cache="local"), name="dispatch")  # Expensive, and changes only with a release.
@extend_schema(exclude=True)
class SchemaView(SpectacularAPIView):
    """Serves the OpenAPI document without authentication."""

    authentication_classes = ()
    permission_classes = (AllowAny,)

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        super().initial(request, *args, **kwargs)
        validate_query(request, SchemaQuery)
