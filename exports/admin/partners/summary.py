"""Says who a partner gets, what, and when, for the partner's page and the list of partners."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Final

from exports.admin.base.formats import counted
from exports.admin.contract_text import describe_content, describe_rule, describe_term, describe_who, get_label
from exports.contacts.conditions import find_list_conditions
from exports.contracts.contract import Contract
from exports.contracts.drafts import find_inapplicable
from exports.contracts.file_format import Compression, Layout
from exports.files.conditions import Fields
from exports.files.names import EXAMPLE_EXPORT_NAME, EXAMPLE_KEY
from exports.files.opt_outs import list_opt_out_conditions, makes_stop_file
from exports.models import Destination, IdentifierList, Schedule

_SUMMARIZED: Final = {
    "purposes",
    "filters",
    "is_stop_file",
    "one_row_per",
    "columns",
    "order",
    "only_changes",
    "notices_to",
}
_FILE_NOUNS: Final = {
    Layout.CSV: ("a", "CSV file"),
    Layout.WORKBOOK: ("an", "Excel workbook"),
    Layout.FIXED_WIDTH: ("a", "fixed-width file"),
}


@dataclass(frozen=True)
class Summary:
    destination: Destination
    contract: Contract
    fields: Fields

    @cached_property
    def schedules(self) -> list[Schedule]:
        """The schedules that will run."""
        if not self.destination.is_enabled:
            return []
        return [schedule for schedule in self.destination.schedules.all() if schedule.next_run_at]

    @property
    def is_upper_limit(self) -> bool:
        """Whether the usual export may have fewer contacts than the contract selects."""
        if self.contract.is_sequential:
            return False
        return not self.schedules or any(schedule.selection_id for schedule in self.schedules)

    @property
    def purposes(self) -> list[str]:
        return describe_term("purposes", self.contract.purposes, self.fields)

    @property
    def who(self) -> list[str]:
        return describe_who(self.contract, self.fields)

    @property
    def conditions(self) -> Iterator[tuple[str, IdentifierList | None]]:
        """The text of each condition or group, with the list that it tests, if any.

        The list's name is cut from the end of the text, so that the page can put a link there.
        """
        lists = IdentifierList.objects.filter(tenant_id=self.destination.tenant_id)
        entries = [*self.contract.filters, *list_opt_out_conditions(self.contract, self.fields)]
        for entry, text in zip(entries, self.who, strict=False):  # A stop file's last line is no condition.
            names: list[str] = []
            for condition in find_list_conditions([entry]):
                names.extend(condition.values)
            if tested := lists.filter(name__in=names).first():
                yield text.removesuffix(tested.name), tested
            else:
                yield text, None

    @property
    def receiver(self) -> str:
        connection = self.contract.connection
        return ", ".join(connection.collectors.addresses) or connection.account

    @property
    def is_stop_file(self) -> bool:
        return makes_stop_file(self.contract.filters, self.fields, is_stop_file=self.contract.is_stop_file)

    @property
    def one_row_per(self) -> str:
        if not self.contract.one_row_per:
            return ""
        return describe_rule(self.contract.one_row_per, self.fields)

    @property
    def what(self) -> str:
        return counted(len(self.contract.columns), "column")

    @property
    def columns(self) -> list[tuple[str, str]]:
        """Each column's header and content."""
        return [(column.title, describe_content(column, self.fields)) for column in self.contract.columns]

    @property
    def order(self) -> list[str]:
        return describe_term("order", self.contract.order, self.fields) if self.contract.order else []

    @property
    def when(self) -> str:
        """A phrase such as "at 06:00 on Monday (Europe/Berlin)"."""
        match self.schedules:
            case []:
                return "on request"
            case [schedule]:
                text = str(schedule)
                return text[0].lower() + text[1:]
        return f"on {len(self.schedules)} schedules"

    @property
    def file(self) -> str:
        """A phrase such as "an encrypted CSV file"."""
        article, noun = _FILE_NOUNS[self.contract.layout]
        if self.contract.pgp_keys:
            return f"an encrypted {noun}"
        if self.contract.compression is Compression.NONE:
            return f"{article} {noun}"
        return f"a compressed {noun}"

    @property
    def example_name(self) -> str:
        return self.contract.final_name(EXAMPLE_KEY, export_name=EXAMPLE_EXPORT_NAME)

    @property
    def settings(self) -> Iterator[tuple[str, list[str]]]:
        """The label and lines of each term that applies, and that the other properties do not cover."""
        omitted = _SUMMARIZED | find_inapplicable(self.contract.flat_terms)
        for name, value in self.contract.shown_terms.items():
            if name not in omitted:
                yield get_label(name), describe_term(name, value, self.fields)
