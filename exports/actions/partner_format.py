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
from exports.files.campaign_terms import MAX_PARTNERS, Days, NotSentRecently, RowLimit
from exports.files.conditions import Fields
from exports.files.selections import build_selection, get_conditions, get_limit, get_not_sent_recently, get_rule
from exports.models import Destination, Schedule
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


class NamedRecently(ContractPart):
    """`NotSentRecently` with the partners' names, because another installation has other IDs."""

    partners: tuple[Name, ...] = Field(min_length=1, max_length=MAX_PARTNERS)
    days: Days

    @classmethod
    def of(cls, term: NotSentRecently) -> NamedRecently:
        names = Destination.objects.filter(id__in=term.partners).values_list("name", flat=True)
        return cls.model_construct(partners=tuple(sorted(names)), days=term.days)

    def resolve(self, tenant_id: UUID) -> NotSentRecently:
        ids = dict(Destination.objects.filter(tenant_id=tenant_id, name__in=self.partners).values_list("name", "id"))
        if unknown := [name for name in self.partners if name not in ids]:
            raise PartnerFileError(*(f"not_sent_recently: There is no partner named “{name}”." for name in unknown))
        return NotSentRecently(partners=tuple(ids.values()), days=self.days)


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
    not_sent_recently: NamedRecently | None = None
    one_row_per: OneRowPer | None = None
    limit: RowLimit | None = None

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
        rules: dict[str, Any] = {}
        if selection := schedule.selection:
            recently = get_not_sent_recently(selection)
            rules = {
                "conditions": get_conditions(selection),
                "is_stop_file": selection.is_stop_file,
                "not_sent_recently": NamedRecently.of(recently) if recently else None,
                "one_row_per": get_rule(selection),
                "limit": get_limit(selection),
            }
        return cls.model_construct(
            name=schedule.name,
            cron=schedule.cron_line,
            time_zone=schedule.time_zone,
            enabled=schedule.next_run_at is not None,
            window_hours=schedule.window_hours,
            waits=schedule.waits,
            column_values=schedule.column_values,
            **rules,
        )

    def renamed(self, old: str, new: str) -> Self:
        """Return these terms for a copy of their partner. If they name the original, they then name the copy."""
        term = self.not_sent_recently
        if term is None:
            return self
        partners = tuple(new if name == old else name for name in term.partners)
        return self.model_copy(update={"not_sent_recently": term.model_copy(update={"partners": partners})})

    def build(self, tenant_id: UUID) -> Schedule:
        """Return an unsaved schedule, with an unsaved selection. Raise PartnerFileError for an unknown partner."""
        values = self.model_dump(include={"name", "time_zone", "enabled", "window_hours", "waits", "column_values"})
        if self.conditions or self.not_sent_recently or self.one_row_per or self.limit:
            values["selection"], _ = build_selection(
                tenant_id,
                uuid4(),
                self.conditions,
                None,
                self.one_row_per,
                is_stop_file=self.is_stop_file,
                not_sent_recently=self.not_sent_recently.resolve(tenant_id) if self.not_sent_recently else None,
                limit=self.limit,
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
        own_name = document.get("name")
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
        if file.schedules and isinstance(own_name, str):
            return file.model_copy(
                update={"schedules": tuple(each.renamed(own_name, file.name) for each in file.schedules)}
            )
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
        if schedule.limit:
            keys.add(schedule.limit.prefer)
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
