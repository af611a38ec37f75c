"""Rebuilds a stored contract, checking its structure but not its rules.

The validators apply to new proposals. A stored version passed those of its own time, and must stay readable when one of
them is tightened: its deliveries can be recovered, reconciled and explained only under its terms.
"""

from collections.abc import Mapping
from contextlib import suppress
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, Union, cast, get_args, get_origin

from pydantic import BaseModel, TypeAdapter, ValidationError

from exports.choices import TransportKind
from exports.contracts.connection import ConnectionTerms, get_terms_class
from exports.contracts.contract import Contract
from exports.errors import NewerDataError
from exports.stored_formats import CONTRACT, has_unknown_option


def restore_contract(terms: Mapping[str, Any]) -> Contract:
    """Return the contract whose JSON, in the current version, is `terms`.

    Raises:
        NewerDataError: A term or a choice is unknown.
        ValueError: The JSON is damaged.
    """
    try:
        return cast("Contract", _restore(Contract, terms))
    except ValidationError as error:
        if has_unknown_option(error):
            raise NewerDataError(CONTRACT.name) from None
        raise


def _restore(annotation: Any, value: Any) -> Any:
    """Convert a JSON value to the type `annotation`, without running that type's validators."""
    origin = get_origin(annotation)
    arguments = get_args(annotation)
    if origin is Annotated:  # The metadata holds the validators and limits.
        return _restore(arguments[0], value)
    if origin is tuple:
        return tuple(_restore(arguments[0], item) for item in _parse(list, value))
    if origin in {Union, UnionType}:
        return _restore_member(arguments, value)
    if annotation is ConnectionTerms:
        kind = _parse(TransportKind, _parse(dict, value).get("kind"))
        return _restore(get_terms_class(kind), value)
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return _restore_model(annotation, _parse(dict, value))
    return _parse(annotation, value)


def _restore_member(members: tuple[Any, ...], value: Any) -> Any:
    """Convert a JSON value to the first member of a union that it fits."""
    if value is None and NoneType in members:
        return None
    *others, last = (member for member in members if member is not NoneType)
    for member in others:
        with suppress(NewerDataError):  # The value has the keys of another member.
            return _restore(member, value)
    return _restore(last, value)


def _restore_model(model: type[BaseModel], values: dict[str, Any]) -> BaseModel:
    fields = model.model_fields
    if values.keys() - fields.keys():
        raise NewerDataError(CONTRACT.name)
    if missing := [name for name, field in fields.items() if field.is_required() and name not in values]:
        raise ValueError(f"The stored contract lacks {', '.join(missing)}.")
    return model.model_construct(**{name: _restore(fields[name].annotation, value) for name, value in values.items()})


def _parse(annotation: Any, value: Any) -> Any:
    return _get_adapter(annotation).validate_python(value)


@cache
def _get_adapter(annotation: Any) -> TypeAdapter[Any]:
    return TypeAdapter(annotation)
