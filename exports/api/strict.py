"""Strict request validation, which rejects unexpected input instead of ignoring it (invariant I13)."""

import json
from collections.abc import Iterable, Mapping
from typing import Any, Final, NoReturn, cast
from uuid import UUID

from drf_spectacular.utils import extend_schema_serializer
from rest_framework import serializers
from rest_framework.exceptions import ParseError
from rest_framework.negotiation import DefaultContentNegotiation
from rest_framework.renderers import BaseRenderer
from rest_framework.request import Request

from exports.support.ids import validate_request_id

MAX_ITEM_ERRORS: Final = 10
MAX_BODY_BYTES: Final = 1024 * 1024
"""The maximum size of a JSON request body. It is large enough for the longest list of contact IDs."""
MAX_OBJECT_KEYS: Final = 1_000
"""No valid object has this many keys, and each would get an error of its own."""
_STRICT_MARKER = "x-strict"


def parse_json(content: str | bytes) -> Any:
    """Raise ValueError if it is not JSON, and ParseError for a duplicate key or too many keys."""
    try:
        value = json.loads(content, parse_constant=_reject_constant, object_pairs_hook=_unique_keys)
        json.dumps(value, ensure_ascii=False).encode("utf-8")  # Raises ValueError for a lone surrogate.
    except RecursionError as error:
        raise ValueError("It is nested too deeply.") from error
    return value


def _unique_keys(pairs: list[tuple[str, object]]) -> dict[str, object]:
    if len(pairs) > MAX_OBJECT_KEYS:
        raise ParseError(f"A JSON object has more than {MAX_OBJECT_KEYS:,} keys.")
    values = dict(pairs)
    if len(values) < len(pairs):
        raise ParseError("A JSON object has a duplicate key.")
    return values


def _reject_constant(name: str) -> NoReturn:
    raise ValueError(f"{name} is not valid JSON.")  # Python accepts NaN and Infinity.


@extend_schema_serializer(extensions={_STRICT_MARKER: True})
class StrictSerializer(serializers.Serializer[Any]):
    """Base serializer for query strings, request bodies and nested objects. It rejects undeclared keys."""

    def to_internal_value(self, data: Any) -> Any:
        """Validate `data`, reporting unknown keys together with the errors of declared fields."""
        if isinstance(data, Mapping):
            self._check_list_lengths(data)
        known = [name for name, field in self.fields.items() if not field.read_only]
        message = "Unknown field."
        if known:
            message += f" Expected one of: {', '.join(known)}."
        unknown = {}
        if isinstance(data, Mapping):  # The base class rejects anything else.
            unknown = {name: [message] for name in data if name not in known}

        try:
            values = super().to_internal_value(data)
        except serializers.ValidationError as error:
            field_errors = cast("dict[str, Any]", error.detail)
            raise serializers.ValidationError(field_errors | unknown) from error
        if unknown:
            raise serializers.ValidationError(unknown)
        return values

    def _check_list_lengths(self, data: Mapping[str, Any]) -> None:
        """Refuse a list that is too long. REST framework would first build an error for each of its items."""
        for name, field in self.fields.items():
            items = data.get(name)
            if not (isinstance(field, serializers.ListField) and isinstance(items, list)):
                continue
            if field.max_length is not None and len(items) > field.max_length:
                message = field.error_messages["max_length"].format(max_length=field.max_length)
                raise serializers.ValidationError({name: [message]}, "max_length")


class LongListField(serializers.ListField):
    """A list that reports only its first invalid items, because each error takes kilobytes of memory."""

    def run_child_validation(self, data: list[Any]) -> list[Any]:
        values = []
        errors: dict[Any, Any] = {}
        for index, item in enumerate(data):
            try:
                values.append(self.child.run_validation(item))
            except serializers.ValidationError as error:
                errors[index] = error.detail
                if len(errors) == MAX_ITEM_ERRORS:
                    break
        if errors:
            raise serializers.ValidationError(errors)
        return values


class IdField(serializers.UUIDField):
    """A serializer field that accepts a UUID only as a string. The base class would also accept an integer."""

    def to_internal_value(self, data: object) -> UUID:
        if not isinstance(data, str):
            self.fail("invalid", value=data)
        return super().to_internal_value(data)


class RequestIdField(IdField):
    """A serializer field for a client's idempotency key. It rejects IDs that are reserved for internal use."""

    def __init__(self, **options: Any) -> None:
        super().__init__(validators=[validate_request_id], **options)


class PageQuery(StrictSerializer):
    """The query string of a cursor-paginated list."""

    cursor = serializers.CharField(required=False, allow_blank=True, help_text="From the `next` or `previous` link.")


class TenantQuery(StrictSerializer):
    """The query parameters of an endpoint that operates on a single tenant.

    `ClientViewSet.tenant` uses them to select the tenant.
    """

    tenant = serializers.SlugField(required=False, help_text="The tenant's slug. Required if the client has several.")


def validate_query(request: Request, serializer: type[StrictSerializer]) -> dict[str, Any]:
    """Return the validated query parameters.

    Raises:
        ValidationError: A parameter is unknown, invalid or repeated.
    """
    repeated = [name for name, values in request.query_params.lists() if len(values) > 1]
    if repeated:
        raise serializers.ValidationError({name: ["Pass this parameter only once."] for name in repeated})
    query = serializer(data=request.query_params.dict())
    query.is_valid(raise_exception=True)
    return dict(query.validated_data)


class HeaderNegotiation(DefaultContentNegotiation):
    """Content negotiation that uses only the Accept header.

    As a result, `?format=` is validated like any other query parameter.
    """

    def select_renderer(
        self, request: Request, renderers: Iterable[BaseRenderer], format_suffix: str | None = None
    ) -> tuple[BaseRenderer, str]:
        """Select the renderer that matches the URL's format suffix, or JSON if there is no suffix.

        The `?format=` query parameter is ignored.
        """
        renderer, media_type = super().select_renderer(request, renderers, format_suffix or "json")
        return renderer, media_type


def close_strict_schemas(result: dict[str, Any], **_: object) -> dict[str, Any]:
    """Add `additionalProperties: false` to the OpenAPI schema of each strict serializer.

    This function is a postprocessing hook for drf-spectacular.
    """
    for schema in result["components"]["schemas"].values():
        if schema.pop(_STRICT_MARKER, False):
            schema["additionalProperties"] = False
    return result
