"""The terms of a selection that share contacts out among exports: "not sent recently" and "at most N rows".

A contract has neither. Retention takes a contract's full file for the partner's whole list, and deletes the records of
earlier files.
"""

import hashlib
from typing import Annotated, Final, Self
from uuid import UUID

from psycopg import sql
from pydantic import AfterValidator, BaseModel, ConfigDict, Field, model_validator

from exports.choices import FieldType
from exports.files.conditions import Fields, compose_preference, get_field

MAX_PARTNERS: Final = 100
MAX_DAYS: Final = 36_500
MAX_ROWS: Final = 1_000_000_000

Days = Annotated[int, Field(ge=1, le=MAX_DAYS)]


class NotSentRecently(BaseModel):
    """Leaves out whoever one of these partners got on the day of the file, or on one of the `days` before it."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    # Sorted, so that equal terms are stored alike.
    partners: Annotated[
        tuple[UUID, ...],
        Field(min_length=1, max_length=MAX_PARTNERS),
        AfterValidator(lambda ids: tuple(sorted(set(ids)))),
    ]
    days: Days


class RowLimit(BaseModel):
    """Sends at most `rows` of the contacts that pass every other step."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    rows: int = Field(ge=1, le=MAX_ROWS)
    prefer: str = Field("", max_length=200, pattern=r"^[^\x00]*$")
    """The number or date field whose greatest values are sent. Without one, the rows are a random sample."""
    lowest: bool = False
    """Whether the lowest numbers or the earliest dates are sent instead."""

    @model_validator(mode="after")
    def check_direction(self) -> Self:
        if self.lowest and not self.prefer:
            raise ValueError("Name the field whose lowest values are preferred, or omit `lowest` for a random sample.")
        return self


def compose_rank(limit: RowLimit, fields: Fields, delivery_key: str) -> sql.Composable:
    """Return the expression by which a limit chooses contacts: lowest first, and NULL last."""
    if not limit.prefer:
        # Every attempt and replacement has the same key, and so draws the same sample.
        seed = int.from_bytes(hashlib.sha256(delivery_key.encode()).digest()[:7])
        return sql.SQL("hashint8extended(contact.id, {})").format(seed)
    value = compose_preference(limit.prefer, fields)
    if get_field(limit.prefer, fields).type == FieldType.DATE:
        # The planner may evaluate the cast before the tenant filter; see `compose_value()`.
        number = sql.SQL("(CASE WHEN contact.tenant_id = {} THEN replace({}, '-', '') END)::int")
        value = number.format(fields[limit.prefer].tenant_id, value)
    return value if limit.lowest else sql.SQL("-{}").format(value)
