"""SQL queries for the contacts that a contract selects or excludes (invariants I11, I13).

Do not pass parameters when executing these queries. All values are already embedded as SQL literals,
because PostgreSQL's COPY command does not accept parameters.
"""

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cached_property
from typing import Any, Final, NamedTuple, Self
from uuid import UUID

from psycopg import sql

from exports.choices import FURTHER_LINES
from exports.contacts.conditions import (
    ADDRESS_RULES,
    LIST_FIELDS,
    Condition,
    FilterEntry,
    OneRowPer,
    find_list_conditions,
    walk,
)
from exports.contacts.fields import EXTERNAL_ID, get_fields, is_invalid_sql, is_spreadsheet_error_sql
from exports.contracts.column_formats import ColumnFormat
from exports.contracts.contract import ContentTerms
from exports.files.campaign_terms import RowLimit, compose_rank
from exports.files.columns import compose_cell, compose_counts, count_cut_cells
from exports.files.conditions import (
    Fields,
    compose_entry,
    compose_is_placeholder,
    compose_merge_country,
    compose_merge_key,
    compose_preference,
    get_field,
    label_entries,
)
from exports.files.counts import StepKind
from exports.files.list_conditions import compose_is_invalid, compose_versions
from exports.files.opt_outs import (
    Application,
    compose_is_opted_out,
    judge_marked_fields,
    list_opt_out_conditions,
    list_validity_conditions,
    makes_stop_file,
)
from exports.files.ordering import compose_sorted
from exports.files.sent_contacts import SentContacts
from exports.models import ContactField, IdentifierList
from exports.purposes import read_purposes
from exports.sql import Row, execute

SUPPRESSED: Final = sql.SQL("SELECT * FROM exports_suppressed_contacts({tenant}, {purposes}::text[])")
"""An SQL query that returns the primary keys of the contacts that privacy requests leave out for some purposes.

Without FROM, PostgreSQL before version 17 would not use a parallel worker for the query around it.
"""

FLAG_DIGEST: Final = sql.SQL("sum(hashint8(id)) FILTER (WHERE {})")
"""An aggregate for a value of `BuildCounts.flag_digests`."""

ALL_CONTACTS: Final = sql.SQL("contacts")
CONTACTS_BY_NUMBER: Final = sql.SQL("""
({}) wanted (number), LATERAL (SELECT * FROM contacts WHERE id = wanted.number OFFSET 0)""")
"""Takes the place of `ALL_CONTACTS`, given a query of distinct numbers.

With IN or ANY, a planner whose statistics do not know the tenant would search all the numbers again for each contact.
"""

MAX_INSPECTED_ROWS: Final = 1_000

LARGE_MEMORY: Final = {"work_mem": "64MB"}
"""PostgreSQL settings for a query that sorts all selected contacts for "one row per", or hashes a list."""

# OFFSET 0 keeps the planner from repeating a subquery's expressions wherever their results are used.
_JUDGED: Final = sql.SQL("""
SELECT contact.id, contact.external_id, CASE {failures} END AS step{columns}
FROM {source} contact WHERE {scope} OFFSET 0""")
_MERGED: Final = sql.SQL("""
SELECT id, external_id, winner, CASE WHEN winner <> id THEN {step} ELSE step END AS step{columns}
FROM (SELECT *, CASE WHEN step IS NULL AND merge_key IS NOT NULL THEN {winner} END AS winner
      FROM ({judged}) judged
      WINDOW household AS (PARTITION BY merge_key, step ORDER BY preference DESC NULLS LAST, id)) ranked""")
# A sort is fastest if its first key decides most comparisons.
_LIMITED: Final = sql.SQL("""
SELECT id, external_id, coalesce(step, CASE WHEN row_number() OVER ranking > {rows} THEN {step} END) AS step{columns}
FROM ({judged}) judged
WINDOW ranking AS (ORDER BY CASE WHEN step IS NULL THEN rank END, step NULLS FIRST, id ROWS UNBOUNDED PRECEDING)""")
_FIRST: Final = sql.SQL("first_value(id) OVER (household ROWS UNBOUNDED PRECEDING)")
# An empty country agrees with the only other one at an address. If there are several, each has its own winner, and so
# has the empty one. A window for each country would take a second sort.
_FIRST_OF_COUNTRY: Final = sql.SQL("""
CASE WHEN min(country) OVER {whole} <> max(country) OVER {whole}
     THEN (array_agg(id) {with_key} OVER {whole})[array_position(array_agg(country) {with_key} OVER {whole}, country)]
     ELSE first_value(id) OVER {whole} END""").format(
    whole=sql.SQL("(household ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)"),
    with_key=sql.SQL("FILTER (WHERE merge_key IS NOT NULL)"),
)
# The planner cannot estimate conditions on array elements, so a join could become a quadratic nested loop. Within one
# statement a row keeps its physical address, which finds it faster than an index.
_WINNERS: Final = sql.SQL("""
SELECT {expressions}
FROM (SELECT address, external_id FROM ({judged}) judged WHERE step IS NULL ORDER BY external_id OFFSET 0) winner,
     LATERAL (SELECT * FROM contacts WHERE ctid = winner.address OFFSET 0) contact
WHERE true""")
_PAGE: Final = sql.SQL("""
SELECT {cells}
FROM unnest(ARRAY({numbers} OFFSET {offset} LIMIT {limit})) WITH ORDINALITY page (number, position),
     LATERAL (SELECT * FROM contacts WHERE id = page.number OFFSET 0) contact
ORDER BY page.position""")
_LARGEST_GROUPS: Final = sql.SQL("""
SELECT winner || (array_remove(array_agg(id), winner))[:{others}], count(*)
FROM ({judged}) judged WHERE winner IS NOT NULL
GROUP BY winner HAVING count(*) > 1 AND bool_or(step IS NULL) ORDER BY count(*) DESC, winner LIMIT {limit}""")
_STATISTICS: Final = sql.SQL("""
SELECT jsonb_strip_nulls(jsonb_build_object(
    'selected', {selected},
    'exclusions', jsonb_build_array({exclusions}),
    'before_narrowing', {before_narrowing},
    'unmatched_invalid', count(*) FILTER (WHERE is_unmatched_invalid),
    'placeholder_keys', count(*) FILTER (WHERE has_placeholder AND step IS NULL),
    'invalid', {invalid},
    'blanked', {blanked},
    'flag_digests', {flag_digests},
    'lists', {lists},
    'imported_at', (SELECT imported_at FROM contact_stores WHERE tenant_id = {tenant}),
    'revision', (SELECT revision FROM contact_stores WHERE tenant_id = {tenant}))) AS statistics
FROM ({judged}) judged""")

_EXCEPTIONS: Final = sql.SQL("SELECT id FROM contacts WHERE tenant_id = {tenant} AND has_invalid UNION {suppressed}")
_EXCLUSION: Final = sql.SQL("""
jsonb_build_object('step', {0}, 'label', {1}, 'field', {3}, 'count', count(*) FILTER (WHERE step = {2}),
                   'invalid', nullif(count(*) FILTER (WHERE step = {2} AND tests_invalid[{2} + 1]), 0))""")
_REFERENCE: Final = sql.SQL("contact.external_id, contact.id")


class ContactReference(NamedTuple):
    """The two identifiers of a contact: its ID in the CRM and its internal number."""

    external_id: str
    number: int


class QueryStep(NamedTuple):
    """One step of a selection.

    Attributes:
        predicate: SQL that is true if `contact` passes. None for "one row per" and a limit, where contacts compete.
        entry: The condition or group, if the step is one.
    """

    kind: StepKind
    label: str
    predicate: sql.Composable | None = None
    entry: FilterEntry | None = None

    @property
    def opt_out_key(self) -> str | None:
        is_opt_out = self.kind is StepKind.OPT_OUT_FIELD
        return self.entry.field if is_opt_out and isinstance(self.entry, Condition) else None


@dataclass(frozen=True)
class ContactQuery:
    """Builds the SQL queries that fetch the contacts selected by a contract.

    Its methods raise SelectionError if a column or condition is not valid for the tenant's fields.

    Attributes:
        numbers: If given, only contacts with these contact numbers (primary keys) can be selected. None
            means no restriction. An empty list selects no contacts.
        one_row_per: The export's rule, which applies only if the contract has none.
        lists: The tenant's lists, if they are already loaded.
        day: The day of the file, from which anniversaries count; see `find_file_time()`. None means today.
        is_stop_file: The answer that was given with `conditions`.
        sent: The contacts that "not sent recently" leaves out.
        delivery_key: The seed of a `limit` that takes a random sample.
    """

    tenant_id: UUID
    contract: ContentTerms
    fields: Fields
    conditions: Sequence[FilterEntry] = ()
    numbers: Sequence[int] | None = None
    one_row_per: OneRowPer | None = None
    lists: Sequence[IdentifierList] | None = None
    day: date | None = None
    is_stop_file: bool | None = None
    sent: SentContacts | None = None
    limit: RowLimit | None = None
    delivery_key: str = ""

    @classmethod
    def load(cls, tenant_id: UUID, contract: ContentTerms, *, day: date | None = None) -> Self:
        return cls(tenant_id, contract, get_fields(tenant_id), day=day)

    @property
    def rule(self) -> OneRowPer | None:
        return self.contract.one_row_per or self.one_row_per

    @property
    def is_narrowed(self) -> bool:
        has_own_rule = self.rule != self.contract.one_row_per
        return bool(self.conditions or self.sent or self.limit) or self.numbers is not None or has_own_rule

    @property
    def compares_contacts(self) -> bool:
        """Whether contacts compete for rows, so that some steps have no predicate."""
        return bool(self.rule or self.limit)

    @property
    def list_conditions(self) -> list[Condition]:
        return find_list_conditions([*self.contract.filters, *self.conditions])

    @property
    def obeyed_fields(self) -> list[ContactField]:
        """The marked fields that are sent as columns, and that the partner must obey."""
        judged = judge_marked_fields(self.contract, self.fields, self.conditions, is_stop_file=self.is_stop_file)
        return [field for field, application in judged if application is Application.SENT]

    @property
    def passes(self) -> sql.Composed:
        """A predicate for the contacts that pass every step before "one row per"."""
        return sql.SQL(" AND ").join(step.predicate for step in self.steps if step.predicate)

    @cached_property
    def steps(self) -> list[QueryStep]:
        """The steps in order. The rows, the waterfall and the explanation for one contact all derive from them."""
        entries = [*self.contract.filters, *self.conditions]
        labels = label_entries(entries, self.fields)
        contract_stops = makes_stop_file(self.contract.filters, self.fields, is_stop_file=self.contract.is_stop_file)
        steps = []
        for index, entry in enumerate(entries):
            is_from_contract = index < len(self.contract.filters)
            kind = StepKind.CONTRACT_CONDITION if is_from_contract else StepKind.EXPORT_CONDITION
            # An invalid value such as "DNC" counts as an opt-out everywhere, so a stop file must list it.
            is_stop_file = contract_stops or (not is_from_contract and self.is_stop_file)
            or_invalid = makes_stop_file([entry], self.fields, is_stop_file=is_stop_file)
            steps.append(QueryStep(kind, labels[index], self._compose_entry(entry, or_invalid=or_invalid), entry))

        # These come before the export's conditions, so that the share that they leave out is steady.
        position = len(self.contract.filters)
        steps[position:position] = self._list_opt_out_steps(self.conditions)
        steps += self._list_validity_steps(self.conditions)
        if self.numbers is not None:
            is_listed = sql.SQL("contact.id = ANY ({}::bigint[])").format(list(self.numbers))
            steps.append(QueryStep(StepKind.LISTED_IDS, "Not listed by ID", is_listed))
        steps.append(QueryStep(StepKind.PRIVACY_REQUESTS, "Privacy requests", self._is_not_suppressed()))
        if self.sent:
            is_unsent = self.sent.compose_passes(self.rule, self.fields)
            steps.append(QueryStep(StepKind.SENT_RECENTLY, "Sent recently", is_unsent))
        if self.rule:
            if self.rule.field in ADDRESS_RULES:
                key = ADDRESS_RULES[self.rule.field].lower()
            else:
                key = get_field(self.rule.field, self.fields).label
            steps.append(QueryStep(StepKind.ONE_ROW_PER, f"Same {key}"))
        if self.limit:
            steps.append(QueryStep(StepKind.LIMIT, f"Beyond the first {self.limit.rows:,}"))
        return steps

    def find_step(self, kind: StepKind) -> int:
        """Return the index in `steps` of the first step of this kind."""
        return [step.kind for step in self.steps].index(kind)

    def cells(self) -> sql.Composed:
        """Return the SQL select list `cell_0, cell_1, ...`, with one expression for each column of the file."""
        cells = []
        for index, column in enumerate(self.contract.columns):
            cell = compose_cell(column, self.fields, self.contract)
            cells.append(sql.SQL("{} AS {}").format(cell, sql.Identifier(f"cell_{index}")))
        return sql.SQL(", ").join(cells)

    def select(self, expressions: sql.Composable) -> sql.Composed:
        """Return a SELECT statement that evaluates `expressions` for each selected contact.

        The contacts table has the alias `contact`. The statement has no ORDER BY clause.
        """
        passes = self.passes
        if self.compares_contacts:
            judged = self.judge(passes, is_eligible=True, address=sql.SQL("contact.ctid"))
            return _WINNERS.format(expressions=expressions, judged=judged)
        return sql.SQL("SELECT {} FROM contacts contact WHERE {} AND {}").format(expressions, self._is_live(), passes)

    def select_rows(self, *, with_numbers: bool = False) -> sql.Composed:
        """Return a query of the file's cells, in an order in which the same contacts produce the same file.

        Args:
            with_numbers: Whether each row starts with its contact's number, as eight bytes.
        """
        names = [f"cell_{index}" for index in range(len(self.contract.columns))]
        expressions = self.cells()
        if with_numbers:
            names.insert(0, "number")
            expressions = sql.SQL("int8send(contact.id) AS number, {}").format(expressions)
        return self._select_in_order(expressions, names)

    def select_page(self, limit: int, offset: int = 0) -> sql.Composed:
        """Return a query of some rows of `select_rows()`. It does not compute the cells of all those that it sorts."""
        numbers = self._select_in_order(sql.SQL("contact.id AS number"), ["number"])
        return _PAGE.format(cells=self.cells(), numbers=numbers, offset=offset, limit=limit)

    def _select_in_order(self, expressions: sql.Composable, names: Sequence[str]) -> sql.Composed:
        if self.contract.order:
            return compose_sorted(self.select, expressions, names, self.contract, self.fields)
        order = sql.Identifier("winner" if self.compares_contacts else "contact", "external_id")
        return sql.SQL("{} ORDER BY {}").format(self.select(expressions), order)

    def judge(
        self,
        scope: sql.Composable,
        *,
        is_eligible: bool = False,
        source: sql.Composable = ALL_CONTACTS,
        **columns: sql.Composable,
    ) -> sql.Composed:
        """Return a query of each contact's `id`, `external_id` and `step`.

        `step` is the index in `steps` of the first one that leaves the contact out, or NULL. With "one row per",
        `winner` is the contact that is sent in its place.

        Args:
            scope: A predicate for the contacts to judge. It must include those with which they compete.
            is_eligible: Whether `scope` already ensures that they pass all steps before "one row per".
            source: The contacts that are read.
            columns: Further expressions on `contact` to select.
        """
        if not self.limit:
            return self._judge_before_limit(source, scope, columns, is_eligible=is_eligible)
        rank = compose_rank(self.limit, self.fields, self.delivery_key)
        return _LIMITED.format(
            rows=self.limit.rows,
            step=self.find_step(StepKind.LIMIT),
            columns=_list_names([*columns, "winner"] if self.rule else columns),
            judged=self._judge_before_limit(source, scope, columns | {"rank": rank}, is_eligible=is_eligible),
        )

    def _judge_before_limit(
        self, source: sql.Composable, scope: sql.Composable, columns: dict[str, sql.Composable], *, is_eligible: bool
    ) -> sql.Composed:
        failure = sql.SQL("WHEN ({}) IS NOT TRUE THEN {}")
        failures = [failure.format(step.predicate, index) for index, step in enumerate(self.steps) if step.predicate]

        names = _list_names(columns)
        winner: sql.Composable = _FIRST
        if self.rule:
            columns["merge_key"] = compose_merge_key(self.rule, self.fields)
            columns["preference"] = compose_preference(self.rule.prefer, self.fields)
            if country := compose_merge_country(self.rule, self.fields):
                columns["country"] = country
                winner = _FIRST_OF_COUNTRY
        aliased = [sql.SQL(", {} AS {}").format(value, sql.Identifier(name)) for name, value in columns.items()]

        judged = _JUDGED.format(
            failures=sql.SQL("WHEN false THEN 0") if is_eligible else sql.SQL(" ").join(failures),
            columns=sql.Composed(aliased),
            source=source,
            scope=sql.SQL("{} AND ({})").format(self._is_live(), scope),
        )
        if not self.rule:
            return judged
        return _MERGED.format(step=self.find_step(StepKind.ONE_ROW_PER), columns=names, judged=judged, winner=winner)

    def validate(self) -> None:
        """Raise SelectionError if a column or filter condition is invalid for the tenant's contact fields."""
        self.select(self.cells())

    def count(self) -> int:
        ((count,),) = execute(self.select(sql.SQL("count(*)")).as_string(), prepare=False)
        return int(count)

    def exists(self) -> bool:
        """Return whether anyone is selected. Competing for rows cannot change that, so the search ends at the first."""
        select = sql.SQL("SELECT EXISTS (SELECT FROM contacts contact WHERE {} AND {})")
        ((found,),) = execute(select.format(self._is_live(), self.passes).as_string(), prepare=False)
        return bool(found)

    @cached_property
    def first_rows(self) -> list[Row]:
        """Up to `MAX_INSPECTED_ROWS` of a full file. Finding even a few can mean ranking all contacts."""
        return execute(self.select_page(MAX_INSPECTED_ROWS).as_string(), prepare=False)

    def read_page(self, limit: int, offset: int) -> list[Row]:
        if offset + limit <= MAX_INSPECTED_ROWS:
            return self.first_rows[offset : offset + limit]
        return execute(self.select_page(limit, offset).as_string(), prepare=False)

    def describe_empty_columns(self) -> str:
        """Return a warning if more than half of a column is empty in the first rows of a full file, or else ""."""
        rows = self.first_rows
        empty = []
        for index, column in enumerate(self.contract.columns):
            if not column.has_contact_data:
                continue
            if get_field(column.field, self.fields).role in FURTHER_LINES:
                continue  # Most addresses have no further lines.
            count = len([row for row in rows if not row[index]])
            if 2 * count > len(rows):
                empty.append(f"{column.title} ({count:,})")
        if not empty:
            return ""

        scope = f"the first {len(rows):,}" if len(rows) == MAX_INSPECTED_ROWS else f"the {len(rows):,}"
        return f"These columns are empty for most of {scope} selected contacts: {', '.join(empty)}."

    def count_empty_rows(self) -> int:
        """Return the number of selected contacts for which every column with contact data is empty."""
        columns = [column for column in self.contract.columns if column.has_contact_data]
        # Every contact has an ID, so most contracts need no query.
        if not columns or any(column.field == EXTERNAL_ID for column in columns):
            return 0
        query = self.select(sql.SQL("count(*)"))
        for column in columns:
            query += sql.SQL(" AND coalesce({}, '') = ''").format(compose_cell(column, self.fields, self.contract))
        ((count,),) = execute(query.as_string(), prepare=False)
        return int(count)

    def find_unmatched_invalid(self, limit: int) -> list[ContactReference]:
        """Return up to `limit` contacts that the filters exclude only because of an invalid field value."""
        query = sql.SQL("SELECT {} FROM contacts contact WHERE {} AND {}")
        return _find_contacts(query.format(_REFERENCE, self._is_live(), self._is_unmatched_invalid()), limit)

    def find_matching(self, predicate: sql.Composable, limit: int) -> list[ContactReference]:
        """Return up to `limit` selected contacts for which `predicate` is true."""
        return _find_contacts(sql.SQL("{} AND ({})").format(self.select(_REFERENCE), predicate), limit)

    def find_largest_groups(self, limit: int, members: int) -> list[tuple[list[int], int]]:
        """Return the groups that "one row per" merges most, as (the numbers of some members, the group's size).

        The first member is the one that is sent.
        """
        if not self.rule:
            return []
        query = _LARGEST_GROUPS.format(judged=self.judge(sql.SQL("true")), limit=limit, others=members - 1)
        return [(numbers, size) for numbers, size in execute(query.as_string(), prepare=False)]

    def find_unencodable(self, limit: int) -> list[ContactReference]:
        """Return up to `limit` selected contacts whose data cannot be written in the contract's character encoding."""
        if self.contract.encoding.is_utf_8:
            return []
        # The other encodings have one byte per character, and include ASCII.
        non_ascii = bytes(range(128, 256)).decode(self.contract.encoding, errors="ignore")
        cells = sql.SQL(", ").join(compose_cell(column, self.fields, self.contract) for column in self.contract.columns)
        test = sql.SQL("array_to_string(ARRAY[{}], '') ~ {}")
        return self.find_matching(test.format(cells, f"[^\x01-\x7f{non_ascii}]"), limit)

    def statistics(self, *, count_selected: bool) -> sql.Composed:
        """Return a SELECT statement whose one column, `statistics`, is a JSON object.

        Its `revision` is that of the tenant's contact data. The other keys are fields of `BuildCounts`.

        If only privacy requests can leave a contact out, the query reads just the contacts that are suppressed or
        have invalid values, through indexes. `selected` is then missing, unless `count_selected` is true.
        """
        source: sql.Composable
        selected: sql.Composable
        if count_selected or len(self.steps) > 1:
            source = ALL_CONTACTS
            selected = sql.SQL("count(*) FILTER (WHERE step IS NULL)")
        else:
            source = CONTACTS_BY_NUMBER.format(_EXCEPTIONS.format(tenant=self.tenant_id, suppressed=self._suppressed()))
            selected = sql.NULL

        columns = self.contract.columns
        formatted = {column.field for column in columns if column.format is not ColumnFormat.AS_STORED}
        # For each field that is sent, the tests for an invalid value and for one that becomes an empty cell.
        invalid = {}
        blanked = {}
        for column in columns:
            for key in column.field_keys:
                field = get_field(key, self.fields)
                invalid[key] = is_invalid_sql(field)
                blanked[key] = invalid[key] if key in formatted else is_spreadsheet_error_sql(field)

        flags = {}
        flag_digests = {}
        for field in self.obeyed_fields:
            flag = f"flag_{field.position}"
            flags[flag] = compose_is_opted_out(field)
            flag_digests[field.key] = FLAG_DIGEST.format(sql.SQL("step IS NULL AND ") + sql.Identifier(flag))

        before_narrowing: sql.Composable = sql.NULL
        if self.is_narrowed:
            # The contract's conditions are the first steps.
            in_contract = sql.SQL("count(*) FILTER (WHERE is_allowed AND (step IS NULL OR step >= {}))")
            before_narrowing = in_contract.format(len(self.contract.filters))

        return _STATISTICS.format(
            tenant=self.tenant_id,
            selected=selected,
            exclusions=sql.SQL(", ").join(
                _EXCLUSION.format(step.kind.value, step.label, index, step.opt_out_key)
                for index, step in enumerate(self.steps)
            ),
            before_narrowing=before_narrowing,
            lists=compose_versions(self.list_conditions, self.fields),
            invalid=_count_keys(invalid, "invalid"),
            blanked=_count_keys(blanked, "blanked"),
            flag_digests=compose_counts(flag_digests),
            judged=self.judge(
                sql.SQL("true"),
                is_eligible=False,
                source=source,
                is_allowed=self._is_allowed() if self.is_narrowed else sql.NULL,
                is_unmatched_invalid=self._is_unmatched_invalid(),
                tests_invalid=self._list_invalid_steps(),
                has_placeholder=compose_is_placeholder(self.rule, self.fields),
                invalid=_list_keys(invalid),
                blanked=_list_keys(blanked),
                **flags,
            ),
        )

    def cut_statistics(self, *, with_widths: bool = False) -> list[sql.Composed]:
        """Return the statement, if any is needed, that adds `cut` to the `statistics` of a full file."""
        counts = count_cut_cells(self.fields, self.contract, with_widths=with_widths)
        if counts is None:
            return []
        return [self.select(sql.SQL("jsonb_build_object('cut', {}) AS statistics").format(counts))]

    def _compose_entry(self, entry: FilterEntry, *, or_invalid: bool = False) -> sql.Composed:
        # A file of changes brings the partner's list up to date, whenever it was due.
        day = None if self.contract.only_changes else self.day
        zone = self.contract.time_zone
        return compose_entry(entry, self.fields, zone, anniversary_day=day, or_invalid=or_invalid, lists=self.lists)

    def _list_opt_out_steps(self, conditions: Sequence[FilterEntry]) -> list[QueryStep]:
        steps = []
        for condition in list_opt_out_conditions(
            self.contract, self.fields, conditions, is_stop_file=self.is_stop_file
        ):
            label = f"Opt-outs in {self.fields[condition.field].label}"
            steps.append(QueryStep(StepKind.OPT_OUT_FIELD, label, self._compose_entry(condition), condition))
        return steps

    def _list_validity_steps(self, conditions: Sequence[FilterEntry]) -> list[QueryStep]:
        steps = []
        groups = list_validity_conditions(self.contract, self.fields, conditions, is_stop_file=self.is_stop_file)
        for key, group in groups.items():
            label = f"Invalid values in {self.fields[key].label}"
            steps.append(QueryStep(StepKind.INVALID_VALUES, label, self._compose_entry(group), group))
        return steps

    def _is_allowed(self) -> sql.Composed:
        """Return a predicate for the contacts that the contract's purposes allow, whatever the export selects."""
        steps = [*self._list_opt_out_steps(()), *self._list_validity_steps(())]
        opt_outs = [step.predicate for step in steps if step.predicate]
        return sql.SQL(" AND ").join([self._is_not_suppressed(), *opt_outs])

    def _is_live(self) -> sql.Composed:
        return sql.SQL("contact.tenant_id = {} AND contact.external_id IS NOT NULL").format(self.tenant_id)

    def _suppressed(self) -> sql.Composed:
        return SUPPRESSED.format(tenant=self.tenant_id, purposes=read_purposes(self.contract.purposes))

    def _is_not_suppressed(self) -> sql.Composed:
        return sql.SQL("contact.id NOT IN ({})").format(self._suppressed())

    def _has_invalid(self) -> sql.Composed:
        unlistable = [compose_is_invalid(condition, self.fields) for condition in self.list_conditions]
        return sql.SQL(" OR ").join([sql.SQL("contact.has_invalid"), *unlistable])

    def _list_invalid_steps(self) -> sql.Composed:
        """Return an array that says, for each step with conditions, whether they test an invalid value of `contact`."""
        tests = [self._tests_invalid_value(step) for step in self.steps]
        return sql.SQL("CASE WHEN {} THEN ARRAY[{}] END").format(self._has_invalid(), sql.SQL(", ").join(tests))

    def _tests_invalid_value(self, step: QueryStep) -> sql.Composable:
        if step.entry is None:
            return sql.SQL("false")
        tests = []
        for condition in walk([step.entry]):
            if condition.field in LIST_FIELDS:
                tests.append(compose_is_invalid(condition, self.fields))
            else:
                tests.append(is_invalid_sql(self.fields[condition.field]))
        return sql.SQL(" OR ").join(tests)

    def _is_unmatched_invalid(self) -> sql.Composable:
        """Return a predicate for the contacts that fail a condition, but would pass if invalid values matched."""
        strict = [step.predicate for step in self.steps if step.entry and step.predicate]
        if not strict:
            return sql.SQL("false")
        lenient: list[sql.Composable] = []
        for step in self.steps:
            if step.entry:
                lenient.append(self._compose_entry(step.entry, or_invalid=True))
            elif step.predicate:
                lenient.append(step.predicate)
        return sql.SQL("(({}) AND {} AND ({}) IS NOT TRUE)").format(
            self._has_invalid(), sql.SQL(" AND ").join(lenient), sql.SQL(" AND ").join(strict)
        )


def _list_names(columns: Iterable[str]) -> sql.Composed:
    return sql.Composed([sql.SQL(", {}").format(sql.Identifier(name)) for name in columns])


def _list_keys(tests: Mapping[str, sql.Composable]) -> sql.Composed:
    """Return an array of the keys whose tests are true of `contact`, if it has an invalid value."""
    keys = sql.SQL(", ").join(sql.SQL("CASE WHEN {} THEN {} END").format(test, key) for key, test in tests.items())
    return sql.SQL("CASE WHEN contact.has_invalid THEN ARRAY[{}]::text[] END").format(keys)


def _count_keys(keys: Iterable[str], column: str) -> sql.Composed:
    """Return an aggregate that counts, for each key, the selected contacts that have it in the array `column`."""
    count = sql.SQL("count(*) FILTER (WHERE {} = ANY ({}) AND step IS NULL)")
    return compose_counts({key: count.format(key, sql.Identifier(column)) for key in keys})


def read_statistics(statements: Iterable[sql.Composable]) -> dict[str, Any]:
    """Run statements that each return a `statistics` object, and merge their results."""
    statistics: dict[str, Any] = {}
    for statement in statements:
        ((text,),) = execute(statement.as_string(), prepare=False)
        statistics |= json.loads(text)
    statistics.pop("revision", None)
    return statistics


def _find_contacts(select: sql.Composable, limit: int) -> list[ContactReference]:
    # The query is unordered, so that PostgreSQL can stop at the limit.
    rows = execute(sql.SQL("{} LIMIT {}").format(select, limit).as_string(), prepare=False)
    return sorted(ContactReference(*row) for row in rows)
