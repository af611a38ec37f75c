"""SQL queries for the contacts that a contract selects or excludes (invariants I11, I13).

Do not pass parameters when executing these queries. All values are already embedded as SQL literals,
because PostgreSQL's COPY command does not accept parameters.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Final, NamedTuple, Self
from uuid import UUID

from psycopg import sql

from exports.contacts.conditions import Entry
from exports.contacts.fields import get_fields, is_invalid_sql
from exports.contracts.contract import Contract
from exports.contracts.file_format import Encoding
from exports.contracts.selection import Column
from exports.files.columns import compose_cell
from exports.files.conditions import Fields, compose_entry, get_field
from exports.sql import execute
from exports.states import ColumnFormat, FieldType

SUPPRESSED: Final = sql.SQL("SELECT exports_suppressed_contacts({tenant})")
"""An SQL query that returns the primary keys of a tenant's suppressed contacts."""

# Indexes find the suppressed contacts and those with invalid values, so this does not scan the store a second time.
_STATISTICS: Final = sql.SQL("""
SELECT ({selected}) AS selected,
       ({before_narrowing}) AS before_narrowing,
       (SELECT count(*) FROM contacts contact
        WHERE contact.id = ANY (ARRAY({suppressed})) AND {in_scope} AND {matches}) AS suppressed,
       count(*) FILTER (WHERE ({matches}) IS NOT TRUE) AS unmatched_invalid,
       {invalid} AS invalid,
       {blanked} AS blanked,
       (SELECT imported_at FROM contact_stores WHERE tenant_id = {tenant}) AS imported_at,
       (SELECT revision FROM contact_stores WHERE tenant_id = {tenant}) AS revision
FROM contacts contact
WHERE contact.has_invalid AND {in_scope} AND {matches_or_invalid} AND contact.id NOT IN ({suppressed})""")


_REFERENCE: Final = sql.SQL("contact.external_id, contact.id")


class ContactReference(NamedTuple):
    """The two identifiers of a contact: its ID in the CRM and its internal number."""

    external_id: str
    number: int


@dataclass(frozen=True)
class ContactQuery:
    """Builds the SQL queries that fetch the contacts selected by a contract.

    Its methods raise SelectionError if a column or condition is not valid for the tenant's fields.

    Attributes:
        conditions: Conditions that a contact must meet in addition to those in the contract.
        numbers: If given, only contacts with these contact numbers (primary keys) can be selected. None
            means no restriction. An empty list selects no contacts.
    """

    tenant_id: UUID
    contract: Contract
    fields: Fields
    conditions: Sequence[Entry] = ()
    numbers: Sequence[int] | None = None

    @classmethod
    def load(
        cls,
        tenant_id: UUID,
        contract: Contract,
        conditions: Sequence[Entry] = (),
        numbers: Sequence[int] | None = None,
    ) -> Self:
        """Load the tenant's contact field definitions from the database, and return a new `ContactQuery`."""
        return cls(tenant_id, contract, get_fields(tenant_id), conditions, numbers)

    def cells(self) -> sql.Composed:
        """Return the SQL select list `cell_0, cell_1, ...`, with one expression for each column of the file."""
        return sql.SQL(", ").join(
            sql.SQL("{} AS {}").format(
                compose_cell(column, self.fields, self.contract), sql.Identifier(f"cell_{index}")
            )
            for index, column in enumerate(self.contract.columns)
        )

    def select(self, expressions: sql.Composable) -> sql.Composed:
        """Return a SELECT statement that evaluates `expressions` for each selected contact.

        The contacts table has the alias `contact`. The statement has no ORDER BY clause.
        """
        query = sql.SQL("SELECT {} FROM contacts contact WHERE {} AND {} AND contact.id NOT IN ({})")
        return query.format(expressions, self._in_scope(), self._matches(), SUPPRESSED.format(tenant=self.tenant_id))

    def select_ordered(self, expressions: sql.Composable) -> sql.Composed:
        """Return a query that is sorted by external ID, so that the same contacts produce the same file."""
        return sql.SQL("{} ORDER BY contact.external_id").format(self.select(expressions))

    def validate(self) -> None:
        """Raise SelectionError if a column or filter condition is invalid for the tenant's contact fields."""
        self.select(self.cells())

    def count(self) -> int:
        """Return the number of contacts that are currently selected."""
        ((count,),) = execute(self.select(sql.SQL("count(*)")).as_string(), prepare=False)
        return int(count)

    def count_unmatched_invalid(self) -> int:
        """Count the contacts that fail the contract's filters only because a field has an invalid value."""
        # PostgreSQL does not compute the subquery's unused columns.
        query = sql.SQL("SELECT unmatched_invalid FROM ({}) counts").format(self.statistics(count_selected=False))
        ((count,),) = execute(query.as_string(), prepare=False)
        return int(count)

    def find_unmatched_invalid(self, limit: int) -> list[ContactReference]:
        """Return up to `limit` contacts that the filters exclude only because of an invalid field value."""
        query = sql.SQL("""
            SELECT {} FROM contacts contact
            WHERE contact.has_invalid AND {} AND {} AND ({}) IS NOT TRUE AND contact.id NOT IN ({})""")
        suppressed = SUPPRESSED.format(tenant=self.tenant_id)
        select = query.format(_REFERENCE, self._in_scope(), self._matches(or_invalid=True), self._matches(), suppressed)
        return _find_contacts(select, limit)

    def find_unencodable(self, limit: int) -> list[ContactReference]:
        """Return up to `limit` selected contacts whose data cannot be written in the contract's character encoding."""
        if self.contract.encoding in {Encoding.UTF_8, Encoding.UTF_8_SIG}:
            return []
        # The other encodings have one byte per character, and include ASCII.
        non_ascii = bytes(range(128, 256)).decode(self.contract.encoding, errors="ignore")
        cells = sql.SQL(", ").join(compose_cell(column, self.fields, self.contract) for column in self.contract.columns)
        query = sql.SQL("{} AND array_to_string(ARRAY[{}], '') ~ {}")
        return _find_contacts(query.format(self.select(_REFERENCE), cells, f"[^\x01-\x7f{non_ascii}]"), limit)

    def statistics(self, *, count_selected: bool) -> sql.Composed:
        """Return a SELECT statement that computes one row of statistics for an export file.

        The `revision` column is the revision of the tenant's contact data. The other columns are named after
        fields of `BuildCounts`. The `selected` column requires a full scan, so it is NULL unless
        `count_selected` is true.
        """
        count = sql.SQL("count(*)")
        whole = replace(self, conditions=(), numbers=None)
        is_narrowed = bool(self.conditions) or self.numbers is not None
        columns = [column for column in self.contract.columns if column.has_contact_data]
        return _STATISTICS.format(
            tenant=self.tenant_id,
            selected=self.select(count) if count_selected else sql.NULL,
            before_narrowing=whole.select(count) if is_narrowed else sql.NULL,
            suppressed=SUPPRESSED.format(tenant=self.tenant_id),
            in_scope=self._in_scope(),
            matches=self._matches(),
            matches_or_invalid=self._matches(or_invalid=True),
            invalid=self._count_invalid(columns),
            blanked=self._count_invalid(column for column in columns if column.format is not ColumnFormat.AS_STORED),
        )

    def _in_scope(self) -> sql.Composed:
        scope = sql.SQL("contact.tenant_id = {} AND contact.external_id IS NOT NULL").format(self.tenant_id)
        if self.numbers is not None:
            scope += sql.SQL(" AND contact.id = ANY ({}::bigint[])").format(list(self.numbers))
        return scope

    def _matches(self, *, or_invalid: bool = False) -> sql.Composable:
        entries = (*self.contract.filters, *self.conditions)
        predicates = [
            compose_entry(each, self.fields, self.contract.time_zone, or_invalid=or_invalid) for each in entries
        ]
        return sql.SQL(" AND ").join(predicates) if predicates else sql.SQL("true")

    def _count_invalid(self, columns: Iterable[Column]) -> sql.Composed:
        """Return an SQL aggregate that counts invalid values by field, as a JSON object.

        Fields without invalid values are omitted.
        """
        fields = {column.field: get_field(column.field, self.fields) for column in columns}
        matches = self._matches()
        entry = sql.SQL(" || jsonb_build_object({}, nullif(count(*) FILTER (WHERE {} AND {}), 0))")
        entries = [
            entry.format(key, is_invalid_sql(field), matches)
            for key, field in fields.items()
            if field.type != FieldType.TEXT
        ]
        return sql.SQL("jsonb_strip_nulls(jsonb_build_object(){})").format(sql.Composed(entries))


def _find_contacts(select: sql.Composable, limit: int) -> list[ContactReference]:
    # The query is unordered, so that PostgreSQL can stop at the limit.
    rows = execute(sql.SQL("{} LIMIT {}").format(select, limit).as_string(), prepare=False)
    return sorted(ContactReference(*row) for row in rows)
