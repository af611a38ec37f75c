"""Says why a contact would be in a file or not, with the SQL of a real build."""

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from typing import Any, Final

from psycopg import sql

from exports.contacts.conditions import find_list_conditions, walk
from exports.errors import SelectionError
from exports.files import deltas
from exports.files.conditions import compose_merge_key
from exports.files.counts import StepKind
from exports.files.list_conditions import compose_is_invalid
from exports.files.source import ContactQuery, QueryStep
from exports.models import Contact, ContactField
from exports.sql import execute

_RESULTS: Final = sql.SQL("SELECT ARRAY[{tests}]::boolean[] FROM contacts contact WHERE id = {number}")
_HAS_RIVAL: Final = sql.SQL("""
SELECT EXISTS (SELECT FROM contacts contact
               WHERE tenant_id = {tenant} AND external_id IS NOT NULL AND id <> {number} AND {shares})""")


@dataclass(frozen=True, slots=True)
class Explanation:
    """Why a contact is left out of a file.

    Attributes:
        step: The first step that leaves the contact out.
        sent_instead: The contact that is sent in its place, if they share an address or a key.
        tested: The fields of the step's conditions.
        is_unverifiable: Whether an invalid value keeps the contact from being compared with one of the step's lists.
    """

    step: QueryStep
    sent_instead: Contact | None = None
    tested: tuple[ContactField, ...] = ()
    is_unverifiable: bool = False


class Explainer:
    """Judges one contact by the queries of many partners. Most of their conditions are alike, so each is tested once.

    A query needs a statement of its own only if the contact passes it, and shares its address or key with another.
    """

    def __init__(self, contact: Contact) -> None:
        self._contact: Final = contact
        self._results: dict[str, bool] = {}
        self._read: Final = cache(_read)
        self._find_contact: Final = cache(_find_contact)

    def prefetch(self, queries: Iterable[ContactQuery]) -> None:
        """Test the conditions of all `queries` in one statement."""
        tests: list[sql.Composable] = []
        for query in queries:
            with suppress(SelectionError):  # `explain()` raises it.
                tests += _list_tests(query)
        self._run_tests(test.as_string() for test in tests)

    def explain(self, query: ContactQuery) -> Explanation | None:
        """Return why the contact would be left out now, or None if it would be selected."""
        for step in query.steps:
            if step.predicate and not self._is_true(step.predicate):
                is_unverifiable = any(map(self._is_true, _list_unverifiable_tests(query, step)))
                return Explanation(step, None, _list_tested_fields(query, step), is_unverifiable)
        return self._explain_rule(query) or self._explain_limit(query) or self._explain_key(query)

    def _explain_rule(self, query: ContactQuery) -> Explanation | None:
        """Compare the contact with those that compete for its row, because they share its merge key."""
        if not query.rule:
            return None
        merge_key = compose_merge_key(query.rule, query.fields)
        if not self._has_rival(merge_key):
            return None
        number = self._contact.id
        judged = query.judge(sql.SQL("contact.id = {} OR {}").format(number, self._shares(merge_key)))
        select = sql.SQL("SELECT winner FROM ({}) judged WHERE id = {} AND winner <> id").format(judged, number)
        for (winner,) in self._read(select.as_string()):
            return Explanation(query.steps[query.find_step(StepKind.ONE_ROW_PER)], self._find_contact(winner))
        return None

    def _explain_limit(self, query: ContactQuery) -> Explanation | None:
        if not query.limit:
            return None
        select = sql.SQL("{} AND contact.id = {}").format(query.select(sql.SQL("")), self._contact.id)
        return None if self._read(select.as_string()) else Explanation(query.steps[query.find_step(StepKind.LIMIT)])

    def _explain_key(self, query: ContactQuery) -> Explanation | None:
        """Return why a delta would leave out the selected contact because of its row key, or None if it would not."""
        if not query.contract.only_changes:
            return None
        if not self._is_true(_compose_has_key(query)):
            return Explanation(QueryStep(StepKind.EMPTY_KEY, "Empty key"))
        key = deltas.compose_key(query)
        if not self._has_rival(key):
            return None
        select = sql.SQL("{} AND {}").format(query.select(sql.SQL("min(contact.id)")), self._shares(key))
        ((winner,),) = self._read(select.as_string())
        if winner in {self._contact.id, None}:
            return None
        return Explanation(QueryStep(StepKind.DUPLICATE_KEY, "Same key"), self._find_contact(winner))

    def _has_rival(self, key: sql.Composable) -> bool:
        select = _HAS_RIVAL.format(tenant=self._contact.tenant_id, number=self._contact.id, shares=self._shares(key))
        ((found,),) = self._read(select.as_string())
        return bool(found)

    def _shares(self, key: sql.Composable) -> sql.Composed:
        """Return a predicate for the contacts for which `key` has the same value as for this one."""
        return sql.SQL("{0} = (SELECT {0} FROM contacts contact WHERE contact.id = {1})").format(key, self._contact.id)

    def _is_true(self, test: sql.Composable) -> bool:
        text = test.as_string()
        self._run_tests([text])
        return self._results[text]

    def _run_tests(self, tests: Iterable[str]) -> None:
        if new := [test for test in dict.fromkeys(tests) if test not in self._results]:
            select = _RESULTS.format(tests=sql.SQL(", ").join(map(sql.SQL, new)), number=self._contact.id)
            ((results,),) = _read(select.as_string())  # A deleted contact keeps its row.
            self._results.update(zip(new, map(bool, results), strict=True))


def _list_tests(query: ContactQuery) -> list[sql.Composable]:
    tests = [step.predicate for step in query.steps if step.predicate]
    for step in query.steps:
        tests += _list_unverifiable_tests(query, step)
    return [*tests, _compose_has_key(query)] if query.contract.only_changes else tests


def _list_unverifiable_tests(query: ContactQuery, step: QueryStep) -> list[sql.Composable]:
    conditions = find_list_conditions([step.entry]) if step.entry else []
    return [compose_is_invalid(condition, query.fields) for condition in conditions]


def _compose_has_key(query: ContactQuery) -> sql.Composed:
    return sql.SQL("{} <> ''").format(deltas.compose_key(query))


def _list_tested_fields(query: ContactQuery, step: QueryStep) -> tuple[ContactField, ...]:
    if step.entry is None:
        return ()
    keys = dict.fromkeys(condition.field for condition in walk([step.entry]))
    # A condition on a list names no field.
    return tuple(query.fields[key] for key in keys if key in query.fields)


def _read(statement: str) -> list[tuple[Any, ...]]:
    return execute(statement, prepare=False)


def _find_contact(number: int) -> Contact | None:
    return Contact.objects.filter(id=number).first()
