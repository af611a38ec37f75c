"""Base classes and value types shared by a contract's connection, selection, file and delivery terms."""

import re
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Annotated, Any, Final, Self

from pydantic import AfterValidator, BaseModel, ConfigDict, Field, model_validator
from pydantic.fields import FieldInfo
from pydantic_core import PydanticCustomError

from exports.choices import TransportKind
from exports.contracts import checks
from exports.support.printable import check_line

Folder = Annotated[str, AfterValidator(checks.check_folder)]
Line = Annotated[str, Field(max_length=200), AfterValidator(check_line)]


class ContractPart(BaseModel):
    """The immutable, hashable Pydantic base model for the parts of a contract.

    The console shows each field's docstring as help text.
    """

    model_config = ConfigDict(frozen=True, extra="forbid", use_attribute_docstrings=True)


class Terms(ContractPart):
    """A group of related contract terms. Each group can be validated on its own."""

    @classmethod
    def list_terms(cls) -> dict[str, FieldInfo]:
        return dict(cls.model_fields)

    @classmethod
    def list_own_terms_first(cls) -> dict[str, FieldInfo]:
        """Return the terms of this class before the inherited ones, which is the reverse of Pydantic's order."""
        classes = [base for base in cls.__mro__ if issubclass(base, Terms)]

        def count_classes_with(name: str) -> int:
            # The further up a term is defined, the more classes have it.
            return len([base for base in classes if name in base.model_fields])

        names = sorted(cls.model_fields, key=count_classes_with)
        return {name: cls.model_fields[name] for name in names}

    def find_conflicts(self) -> Iterator[tuple[str, str]]:
        """Yield (field name, message) for each field that conflicts with another. Overrides must call super()."""
        yield from ()

    @model_validator(mode="after")
    def reject_conflicts(self) -> Self:
        """Raise a single validation error that lists all conflicts between fields, if there are any."""
        if conflicts := dict(self.find_conflicts()):
            raise PydanticCustomError("conflict", "Some fields conflict: {fields}", {"fields": conflicts})
        return self


@dataclass(frozen=True, slots=True)
class ShownAs:
    """In a term's `Annotated` type: the function that turns the value, or each of several values, into text."""

    describe: Callable[[Any], str]


@dataclass(frozen=True, slots=True)
class Applies:
    """A condition under which a term has a meaning. Put it in the term's `Annotated` type.

    For example, `Applies.when("pgp_keys")` says that a term matters only if a PGP key is entered.

    The condition holds if the text of any of the earlier `terms` contains `pattern`. `is_negated` reverses the result.
    A cleared checkbox has no text. options.js evaluates the same conditions, so the pattern must mean the same in
    JavaScript.
    """

    terms: tuple[str, ...]
    pattern: str
    is_negated: bool = False

    @classmethod
    def when(cls, *terms: str, pattern: str = r"\S") -> Self:
        return cls(terms, pattern)

    @classmethod
    def unless(cls, *terms: str, pattern: str = r"\S") -> Self:
        return cls(terms, pattern, is_negated=True)

    def holds(self, values: Mapping[str, Any]) -> bool:
        texts = [str(values.get(name) or "") for name in self.terms]
        has_match = any(re.search(self.pattern, text) for text in texts)
        if self.is_negated:
            return not has_match
        return has_match


UNLESS_DOWNLOADED: Final = Applies.unless("kind", pattern=TransportKind.DOWNLOAD)
UNLESS_STORED: Final = Applies.unless("kind", pattern=f"{TransportKind.DOWNLOAD}|{TransportKind.LINK}")
