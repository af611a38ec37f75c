"""A browsable API reference, rendered on the server from the OpenAPI document.

Swagger UI and Redoc need JavaScript and a weaker Content Security Policy than this site allows.
"""

import json
import re
from functools import cache
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.html import escape, format_html, format_html_join
from django.utils.safestring import SafeString, mark_safe
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_safe
from drf_spectacular.generators import SchemaGenerator

Json = dict[str, Any]


@csrf_exempt  # The CSRF check would read the body of an anonymous POST request.
@require_safe
def docs_view(request: HttpRequest) -> HttpResponse:
    return render(request, "api_docs.html", _build_reference())


@cache
def _build_reference() -> Json:
    document = SchemaGenerator().get_schema(public=True)  # type: ignore[no-untyped-call]
    schemas = document["components"]["schemas"]
    operations = []
    for path, methods in document["paths"].items():
        for method, operation in methods.items():
            operations.append(_describe_operation(method, path, operation, schemas))
    objects = [
        {"name": name, "description": _format_description(schema), "fields": _list_fields(schema, schemas)}
        for name, schema in schemas.items()
        if "enum" not in schema
    ]
    return {"title": "API reference", "operations": operations, "objects": objects}


def _describe_operation(method: str, path: str, operation: Json, schemas: Json) -> Json:
    bodies = operation.get("requestBody", {}).get("content", {})
    json_body = bodies.get("application/json", {})
    body_schema = json_body.get("schema", {})
    return {
        "id": operation["operationId"],
        "title": operation["operationId"].replace("_", " ").capitalize(),
        "method": method.upper(),
        "path": path,
        "description": _format_description(operation),
        "parameters": [_describe_parameter(parameter, schemas) for parameter in operation.get("parameters", ())],
        "media_types": list(bodies),
        "body": _list_fields(schemas.get(_get_reference(body_schema), body_schema), schemas),
        "examples": [json.dumps(example["value"], indent=2) for example in json_body.get("examples", {}).values()],
        "responses": [
            _describe_response(status, response, schemas) for status, response in sorted(operation["responses"].items())
        ],
    }


def _describe_parameter(parameter: Json, schemas: Json) -> Json:
    parameter_type = _format_type(parameter["schema"], schemas)
    return parameter | {"type": parameter_type, "description": _format_description(parameter)}


def _describe_response(status: str, response: Json, schemas: Json) -> Json:
    body = response.get("content", {}).get("application/json")
    body_type = _format_type(body["schema"], schemas) if body else ""
    return {"name": status, "type": body_type, "description": _format_description(response)}


def _list_fields(schema: Json, schemas: Json) -> list[Json]:
    return [
        {
            "name": name,
            "type": _format_type(field, schemas),
            "nullable": field.get("nullable", False),
            "required": name in schema.get("required", ()),
            "description": _format_description(field),
        }
        for name, field in schema.get("properties", {}).items()
    ]


def _get_reference(schema: Json) -> str:
    """Return the name of the schema that `schema` refers to, or "" if it is not a reference."""
    _, _, name = schema.get("$ref", "").rpartition("/")
    return str(name)


def _format_type(schema: Json, schemas: Json) -> SafeString:
    """Format a schema's type as HTML.

    An object is shown as a link, an enumeration as its values, and a primitive as its name.
    """
    if name := _get_reference(schema):
        if "enum" not in schemas[name]:
            return format_html('<a href="#object-{0}">{0}</a>', name)
        schema = schemas[name]
    if "enum" in schema:
        return format_html_join(", ", "<code>{}</code>", ((json.dumps(value),) for value in schema["enum"]))
    if alternatives := schema.get("allOf") or schema.get("oneOf"):
        return format_html_join(" or ", "{}", ((_format_type(alternative, schemas),) for alternative in alternatives))
    if "items" in schema:
        return format_html("list of {}", _format_type(schema["items"], schemas))
    return escape(schema.get("format") or schema.get("type", "any"))


def _format_description(node: Json) -> SafeString:
    """Return a description as HTML. Code spans are the only Markdown that the descriptions use."""
    html = re.sub(r"`([^`]+)`", r"<code>\1</code>", escape(node.get("description", "")))
    return mark_safe(html)  # noqa: S308 - escaped above
