"""Drafts of a contract.

Each draft belongs to one user, so a proposal never contains another user's unsubmitted edits.
"""

import hashlib
import json
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from functools import cache, partial
from typing import Any, NamedTuple, get_origin

from django.utils import timezone
from pydantic import TypeAdapter, ValidationError
from pydantic.fields import FieldInfo
from pydantic_core import to_jsonable_python

from exports.contracts.base import Applies, Terms
from exports.contracts.connection import get_terms_class
from exports.contracts.contract import ContentTerms, Contract, flatten, get_term, list_groups, list_problems
from exports.contracts.file_format import FileTerms, Layout, find_unused_terms
from exports.contracts.name_patterns import SUGGESTED_PATTERN
from exports.contracts.selection import SelectionTerms
from exports.contracts.versions import Versions, read_contract
from exports.contracts.widths import WIDTH_PATH, remove_width
from exports.errors import NewerDataError
from exports.models import ContractDraft, Destination
from exports.stored_formats import DRAFT


def get_defaults(kind: str) -> dict[str, Any]:
    defaults = {}
    for group in list_groups(kind):
        for name, info in group.list_terms().items():
            defaults[name] = _get_default(info)
    return defaults


def _get_default(info: FieldInfo) -> object:
    if info.is_required():
        return [] if get_origin(info.annotation) is tuple else ""
    return to_jsonable_python(info.default)


def list_conditions(name: str) -> list[Applies]:
    """Return the conditions that must all hold for a term to apply."""
    return [annotation for annotation in get_term(name).metadata if isinstance(annotation, Applies)]


def find_inapplicable(terms: Mapping[str, Any]) -> set[str]:
    """Return the names of the terms that have no meaning, given the others. `terms` is flat, and may be invalid."""
    defaults = get_defaults(terms["kind"])
    applicable = defaults | dict(terms)
    for name in defaults:
        if not all(condition.holds(applicable) for condition in list_conditions(name)):
            del applicable[name]
    return set(defaults) - set(applicable)


def fit_to_layout(terms: Mapping[str, Any]) -> dict[str, Any]:
    """Leave out what a draft keeps only for the case that its user returns to another layout."""
    layout = terms.get("layout", Layout.CSV)
    unused = find_unused_terms(layout)
    fitted = {name: value for name, value in terms.items() if name not in unused}
    if layout != Layout.FIXED_WIDTH:
        fitted["columns"] = [remove_width(column) for column in terms.get("columns", ())]
    return fitted


def make_contract(terms: Mapping[str, Any]) -> Contract:
    """Return the contract that a draft's terms propose, or raise ValidationError."""
    return Contract.from_flat(fit_to_layout(terms))


class Draft:
    """The edits that one user has made to a destination's contract. Values may be incomplete or invalid.

    A draft stores only the edited terms, which are applied on top of the proposed or active contract
    version. Submitting an old draft therefore does not revert changes that other users made in the
    meantime.

    Raises NewerDataError if the draft or the version on which it is based comes from a newer release.
    """

    def __init__(self, destination: Destination, author: str, versions: Versions) -> None:
        self._key: dict[str, Any] = {"destination": destination, "author": author}
        self.destination = destination
        self.versions = versions
        self._defaults = get_defaults(destination.kind) | {"time_zone": timezone.get_current_timezone_name()}
        if versions.base:
            base_terms = flatten(versions.base.terms)
            # Raises NewerDataError, because an edit would drop the options of a newer release.
            read_contract(versions.base.id)
        else:
            base_terms = {"file_name": SUGGESTED_PATTERN, **get_terms_class(destination.kind).suggested_terms}
        self._base: dict[str, Any] = self._defaults | base_terms

        stored = ContractDraft.objects.filter(**self._key).first()
        if stored and stored.changes.keys() - {*self._defaults, "kind"}:
            raise NewerDataError(DRAFT.name)
        self.record = stored or ContractDraft(**self._key, base_version=versions.latest_number)
        if not (stored or versions.base) and versions.latest and versions.latest.created_by == author:
            # The author of a declined first version corrects it instead of starting over.
            self.record.changes = flatten(versions.latest.terms)

    @property
    def terms(self) -> dict[str, Any]:
        """All terms of the contract as flat JSON, including the changes made in this draft."""
        return {**self._base, **self.record.changes, "kind": self.destination.kind}

    @property
    def changes_contract(self) -> bool:
        return bool(self.record.changes) and self._complete(fit_to_layout(self.terms)) != self._complete(self._base)

    @property
    def is_outdated(self) -> bool:
        return bool(self.record.base_version != self.versions.latest_number)

    @property
    def fingerprint(self) -> str:
        """A digest that changes whenever the draft or its base version changes."""
        content = json.dumps([self.versions.latest_number, self.terms], sort_keys=True)
        return hashlib.sha256(content.encode()).hexdigest()

    def save(self, terms: Mapping[str, Any]) -> None:
        """Save the terms that differ from the draft's base version.

        Any term missing from `terms` is reset to its default. If the credential has changed, the terms that
        identify the server are also saved, even if they are unchanged.
        """
        values, base = self._complete(terms), self._complete(self._base)
        changes = {name: value for name, value in values.items() if value != base[name]}
        if "credential_id" in changes:
            # Pin the server's terms, so that another user's proposal cannot send the new credential elsewhere.
            changes |= {name: values[name] for name in get_terms_class(self.destination.kind).server_terms}
        row = {"changes": changes, "credential_id": changes.get("credential_id")}
        self.record, _ = ContractDraft.objects.update_or_create(
            **self._key, defaults=row | {"base_version": self.record.base_version}
        )

    def _complete(self, terms: Mapping[str, Any]) -> dict[str, Any]:
        """Return all terms in a form that can be compared. A version from an earlier release lacks the newer keys."""
        return {name: _normalize(name, terms.get(name, default)) for name, default in self._defaults.items()}

    def discard(self) -> None:
        ContractDraft.objects.filter(**self._key).delete()


class Problem(NamedTuple):
    path: str
    message: str

    @property
    def term(self) -> str:
        """The term at which the editor lets the user correct it. Widths are entered with the layout."""
        return "layout" if WIDTH_PATH.fullmatch(self.path) else self.path.partition(".")[0]


def find_problems(terms: Mapping[str, Any]) -> list[Problem]:
    """Return the validation errors in a draft contract.

    The contract's terms are divided into groups, and each group is first validated on its own. Rules that span
    several groups are checked only if all groups are valid.
    """
    terms = fit_to_layout(terms)
    group_parsers = [partial(_parse, group) for group in list_groups(terms["kind"])]
    return _collect_problems(group_parsers, terms) or _collect_problems([Contract.from_flat], terms)


def make_preview_contract(terms: Mapping[str, Any]) -> ContentTerms:
    """Return the terms for previewing a draft's file, even if they conflict. Raise ValidationError for a bad value."""
    terms = fit_to_layout(terms)
    selection_terms = dict(_parse(SelectionTerms, terms))
    file_terms = dict(_parse(FileTerms, terms))
    if file_terms["layout"] is Layout.FIXED_WIDTH:  # Without fitting widths, there is nothing to show.
        return ContentTerms.model_validate(selection_terms | file_terms)
    return ContentTerms.model_construct(**selection_terms, **file_terms)


def _parse(group: type[Terms], terms: Mapping[str, Any]) -> Terms:
    return group.model_validate({name: value for name, value in terms.items() if name in group.model_fields})


def _collect_problems(
    parsers: Iterable[Callable[[Mapping[str, Any]], Terms]], terms: Mapping[str, Any]
) -> list[Problem]:
    problems: dict[str, list[str]] = {}
    for parse in parsers:
        try:
            parse(terms)
        except ValidationError as error:
            problems |= list_problems(error)
    return [Problem(path, message) for path, messages in problems.items() for message in messages]


def _normalize(name: str, value: object) -> object:
    """Convert a draft value to its stored type, so that "22" and 22 compare equal.

    Return an invalid value unchanged.
    """
    with suppress(ValidationError):
        return to_jsonable_python(_get_adapter(name).validate_python(value))
    return value


@cache
def _get_adapter(name: str) -> TypeAdapter[Any]:
    return TypeAdapter(get_term(name).rebuild_annotation())
