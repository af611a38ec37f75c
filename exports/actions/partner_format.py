"""The partner file: a partner's contract and schedules as TOML, without its credential.

See docs/reference/partner-files.md.
"""

import re
import tomllib
from collections.abc import Iterable
from datetime import UTC, datetime
from typing import Annotated, Any, Final, Self
from uuid import UUID, uuid4

import tomli_w
from cronsim import CronSimError
from pydantic import AfterValidator, BaseModel, Field, ValidationError, field_validator

from exports.actions.proposed_schedules import build_schedule
from exports.choices import FieldType
from exports.contacts.conditions import Conditions, OneRowPer, list_field_keys
from exports.contracts.base import ContractPart, Line
from exports.contracts.checks import check_time_zone
from exports.contracts.contract import Contract, list_problems
from exports.contracts.selection import COLUMN_VALUE
from exports.errors import ExportError, NewerDataError
from exports.files.conditions import Fields
from exports.files.selections import build_selection, get_conditions, get_rule
from exports.models import Schedule
from exports.models.schedules import due_times
from exports.stored_formats import CONTRACT, VERSION_KEY

MAX_KEY_PARTS: Final = 8
"""The memory that tomllib needs for a dotted key grows with the square of its length."""
MAX_SCHEDULES: Final = 100

# Each pattern matches even if its end is missing, so that no part of a file is searched twice.
_STRING_OR_COMMENT: Final = re.compile(
    r"""
      "{3} (?: [^"\\] | \\. | "(?!"") )*+ "{0,5}
    | '{3} (?: [^'] | '(?!'') )*+ '{0,5}
    | " (?: [^"\\\n] | \\. )*+ "?
    | ' [^'\n]* '?
    | \# [^\n]*
    """,
    re.VERBOSE | re.DOTALL,
)
_LONG_KEY: Final = re.compile(rf"(?:\.[^.,=\n]*+){{{MAX_KEY_PARTS}}}")

Name = Annotated[str, Field(max_length=200, pattern=r"^[^\x00]*$")]
"""Any name that the console accepts. One that was pasted from a spreadsheet may have a tab."""


class PartnerFileError(ExportError):
    """A partner file cannot be written or applied. Nothing was changed."""

    def __init__(self, *problems: str) -> None:
        """Each problem is a sentence, which may start with the path of a key."""
        super().__init__("\n".join(problems))
        self.problems = list(problems)


class ScheduleTerms(ContractPart):
    name: Name = ""
    cron: Line
    time_zone: Annotated[str, AfterValidator(check_time_zone)]
    enabled: bool = True
    window_hours: int = Field(12, ge=1, le=168)
    waits: bool = False
    column_values: dict[str, Annotated[str, Field(pattern=COLUMN_VALUE)]] = {}
    conditions: Conditions = ()
    is_stop_file: bool | None = None
    one_row_per: OneRowPer | None = None

    @field_validator("cron")
    @classmethod
    def check_cron(cls, line: str) -> str:
        try:
            next(due_times(line, "UTC", datetime.now(UTC)))
        except CronSimError, StopIteration:
            raise ValueError(
                "This never runs. Enter minute, hour, day of the month, month and day of the week."
            ) from None
        return " ".join(line.split())

    @classmethod
    def of(cls, schedule: Schedule) -> ScheduleTerms:
        """Describe a stored schedule. It is not validated again, because the rules may have become stricter."""
        conditions: Conditions = ()
        one_row_per = None
        if schedule.selection:
            conditions = get_conditions(schedule.selection)
            one_row_per = get_rule(schedule.selection)

        return cls.model_construct(
            name=schedule.name,
            cron=schedule.cron_line,
            time_zone=schedule.time_zone,
            enabled=schedule.next_run_at is not None,
            window_hours=schedule.window_hours,
            waits=schedule.waits,
            column_values=schedule.column_values,
            conditions=conditions,
            is_stop_file=schedule.selection.is_stop_file if schedule.selection else None,
            one_row_per=one_row_per,
        )

    def build(self, tenant_id: UUID) -> Schedule:
        """Return an unsaved schedule, with an unsaved selection."""
        values = self.model_dump(exclude={"cron", "conditions", "is_stop_file", "one_row_per"})
        if self.conditions or self.one_row_per:
            values["selection"], _ = build_selection(
                tenant_id, uuid4(), self.conditions, None, self.one_row_per, is_stop_file=self.is_stop_file
            )
        return build_schedule(cron_line=self.cron, **values)


class PartnerFile(ContractPart):
    name: Name = Field(min_length=1)
    fields: dict[str, FieldType] = {}
    """The type of each contact field that is used. With another type, the same terms would give another file."""
    contract: Contract
    schedules: tuple[ScheduleTerms, ...] | None = Field(None, max_length=MAX_SCHEDULES)
    """None leaves the partner's schedules as they are."""

    @classmethod
    def parse(cls, text: str, *, name: str = "") -> Self:
        """Validate a file by the rules for new contracts, or raise PartnerFileError. `name` replaces the file's own."""
        document = _read_toml(text)
        if name:
            document["name"] = name

        contract = document.get("contract")
        try:
            if isinstance(contract, dict) and VERSION_KEY in contract:
                document["contract"] = CONTRACT.upgrade(contract)
            file = cls.model_validate(document)
        except NewerDataError:
            raise PartnerFileError(
                f"A newer release wrote this file, or its {VERSION_KEY} was edited. "
                "Upgrade this installation, or undo the edit."
            ) from None
        except ValidationError as error:
            problems = []
            for path, messages in list_problems(error).items():
                for message in messages:
                    problems.append(f"{path}: {message}")
            raise PartnerFileError(*problems) from None

        if file.contract.connection.credential:
            raise PartnerFileError("credential_id: Remove this key. A file cannot choose a stored credential.")
        return file


def _read_toml(text: str) -> dict[str, Any]:
    structure = _STRING_OR_COMMENT.sub(lambda match: "\n" * match[0].count("\n"), text)
    if long_key := _LONG_KEY.search(structure):
        line = structure.count("\n", 0, long_key.start()) + 1
        raise PartnerFileError(f"The key in line {line} is too long. A key has at most {MAX_KEY_PARTS} parts.")
    try:
        return tomllib.loads(text.removeprefix("\ufeff"))
    except (ValueError, RecursionError) as error:
        raise PartnerFileError(f"This is not a valid TOML file: {error}.") from None


def format_file(name: str, contract: Contract, schedules: Iterable[Schedule], fields: Fields) -> str:
    """Return a partner's file. The same partner always gives the same text."""
    schedule_terms = [ScheduleTerms.of(schedule) for schedule in schedules]
    schedule_terms.sort(key=lambda terms: (terms.name, terms.cron, terms.model_dump_json()))
    used_keys = _list_used_fields(contract, schedule_terms) & fields.keys()
    document = {
        "name": name,
        "fields": {key: str(fields[key].type) for key in sorted(used_keys)},
        "contract": _dump_contract(contract),
        "schedules": [_dump_schedule(terms) for terms in schedule_terms],
    }
    return tomli_w.dumps(document, multiline_strings=True)


def _list_used_fields(contract: Contract, schedules: list[ScheduleTerms]) -> set[str]:
    keys = set(list_field_keys(contract.filters))
    for column in contract.columns:
        keys.update(column.field_keys)

    rules = [contract.one_row_per]
    for schedule in schedules:
        keys.update(list_field_keys(schedule.conditions))
        rules.append(schedule.one_row_per)
    for rule in rules:
        if rule:
            keys.update((rule.field, rule.prefer))
    return keys


def _dump_contract(contract: Contract) -> dict[str, Any]:
    """Return the terms that the editor shows, in its order, without the credential."""
    own_terms = _dump(contract)
    connection_terms = _dump(contract.connection)
    connection_terms.pop("credential_id", None)

    dumped = CONTRACT.stamp({})
    connection = {}
    for name in ("kind", *contract.shown_terms):
        if name in own_terms:
            dumped[name] = own_terms[name]
        if name in connection_terms:
            connection[name] = connection_terms[name]
    return dumped | {"connection": connection}


def _dump_schedule(terms: ScheduleTerms) -> dict[str, Any]:
    return {name: value for name, value in _dump(terms).items() if value not in ([], {})}


def _dump(part: BaseModel) -> dict[str, Any]:
    """Spell out every term, so that a later change of a default cannot change the file's meaning.

    Columns and conditions would be unreadable that way, and are brief.
    """
    brief = part.model_dump(mode="json", exclude_defaults=True, exclude_none=True)
    nested = {name: value for name, value in brief.items() if isinstance(value, list | dict)}
    return part.model_dump(mode="json", exclude_none=True) | nested
