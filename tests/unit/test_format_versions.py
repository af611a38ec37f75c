"""A stored format's keys, types, choices and defaults change only together with its version."""

import hashlib
import json
from typing import Any, Final, Literal

import pytest
from pydantic import BaseModel, Field, TypeAdapter, create_model

from exports import stored_formats
from exports.choices import TransportKind
from exports.contacts.conditions import Conditions, OneRowPer
from exports.contracts.connection import get_terms_class
from exports.contracts.contract import Contract
from exports.delivery.evidence import Evidence
from exports.files.campaign_terms import NotSentRecently, RowLimit
from exports.import_settings import ImportSettings
from exports.stored_formats import Format

# Add a line for each new version. Never change one: databases hold documents of that version.
PINNED_DIGESTS: Final = {
    ("contract", 3): "b62bf80a72f173d6",
    ("draft", 3): "b62bf80a72f173d6",
    ("contract", 4): "76859204478a47fd",
    ("draft", 4): "76859204478a47fd",
    ("contract", 5): "1e7f726d57603dd5",
    ("draft", 5): "1e7f726d57603dd5",
    ("selection", 3): "0cfcb0707875d2db",
    ("selection", 4): "11d0263029685182",
    ("delivery evidence", 4): "99043fdab62baaac",
    ("delivery evidence", 5): "070a9e7c9c9f01ef",
    ("delivery evidence", 6): "505420ae5e85699f",
    ("delivery evidence", 7): "5ae579daaf94837b",
    ("import", 3): "5d8b980ef24d99ef",
    ("import", 4): "a1a8ec6e6de92c1c",
    ("import", 5): "75d4ebae3e0b8de4",
    ("import", 6): "ef931567df3f0564",
    ("import", 7): "e45354e8594b0634",
}

CONTRACT_TYPES: Final = [Contract, *(get_terms_class(kind) for kind in TransportKind)]
STORED_TYPES: Final[dict[str, list[Any]]] = {
    "contract": CONTRACT_TYPES,
    "draft": CONTRACT_TYPES,
    "selection": [Conditions, OneRowPer, bool, NotSentRecently, RowLimit],
    "delivery evidence": [Evidence],
    "import": [ImportSettings],
}
FORMATS: Final = [value for value in vars(stored_formats).values() if isinstance(value, Format)]


def describe_shape(schema: dict[str, Any], definitions: dict[str, Any]) -> dict[str, Any]:
    """Reduce a JSON schema to what needs a new version: not its texts, limits, class names or order."""
    if "$ref" in schema:
        schema = definitions[schema["$ref"].removeprefix("#/$defs/")] | schema

    shape: dict[str, Any] = {}
    for key, value in schema.items():
        match key:
            case "type" | "format" | "const" | "default":
                shape[key] = value
            case "enum" | "required":
                shape[key] = sorted(value)
            case "items" | "propertyNames" | "additionalProperties" if isinstance(value, dict):
                shape[key] = describe_shape(value, definitions)
            case "anyOf" | "oneOf":
                shape[key] = sorted((describe_shape(member, definitions) for member in value), key=serialize)
            case "prefixItems":
                shape[key] = [describe_shape(item, definitions) for item in value]
            case "properties" | "patternProperties":
                shape[key] = {name: describe_shape(field, definitions) for name, field in value.items()}
    return shape


def serialize(shape: object) -> str:
    return json.dumps(shape, sort_keys=True)


def compute_digest(*types: Any) -> str:
    schemas = [TypeAdapter(stored_type).json_schema() for stored_type in types]
    shapes = [describe_shape(schema, schema.get("$defs", {})) for schema in schemas]
    return hashlib.sha256(serialize(shapes).encode()).hexdigest()[:16]


@pytest.mark.parametrize("stored_format", FORMATS, ids=lambda stored_format: stored_format.name)
def test_schema_is_the_one_pinned_for_its_version(stored_format: Format) -> None:
    digest = compute_digest(*STORED_TYPES[stored_format.name])

    assert digest == PINNED_DIGESTS.get((stored_format.name, stored_format.version)), (
        f"The {stored_format.name} format has changed. Give it a new version, as “Stored JSON” in CONTRIBUTING.md"
        f" describes, and add that version to PINNED_DIGESTS with the digest {digest}."
    )


def nest(**fields: Any) -> type[BaseModel]:
    return create_model("Outer", part=(create_model("Inner", **fields), ...))


@pytest.mark.parametrize(
    ("fields", "needs_version"),
    [
        pytest.param({"mode": (Literal["a", "b"], "a"), "size": (int, 0)}, True, id="new option"),
        pytest.param({"mode": (Literal["a", "b", "c"], "a")}, True, id="new choice"),
        pytest.param({"mode": (Literal["a", "b"], "b")}, True, id="other default"),
        pytest.param({"kind": (Literal["a", "b"], "a")}, True, id="other key"),
        pytest.param({"mode": (Literal["b", "a"], Field("a", description="Help."))}, False, id="other text and order"),
    ],
)
def test_digest_changes_only_if_a_version_is_needed(fields: dict[str, Any], *, needs_version: bool) -> None:
    before = compute_digest(nest(mode=(Literal["a", "b"], "a")))

    assert (compute_digest(nest(**fields)) != before) == needs_version
