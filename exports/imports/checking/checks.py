"""Notices a file that is probably wrong, from what it does to the stored contacts.

The limits are far above a day's changes in a CRM. They are shares, with a minimum count, so that they also suit a
tenant with ten contacts.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import chain, islice, pairwise
from typing import Final
from uuid import UUID

from django.db.models import Max
from django.utils.text import get_text_list
from psycopg import sql

from exports.choices import NAME_ROLES, FieldRole, FieldType, Operator, OptOutValue
from exports.contacts.changes import Saved
from exports.contacts.conditions import Condition
from exports.contacts.fields import get_fields, normalized_sql
from exports.contacts.parsing import Value, ValueChange
from exports.contacts.spreadsheets import IdSpellings
from exports.contacts.store import BATCH_SIZE
from exports.errors import SelectionError
from exports.files.conditions import Fields, compose_entry
from exports.imports.checking.age import UNDO_WARNING
from exports.imports.mapping.field_uses import FieldUse, describe_uses, list_field_uses
from exports.imports.reporting.report import ColumnReport, Report
from exports.models import Contact, ContactField, PrivacyRequest, RequestKind
from exports.models.import_fields import Effect, Risk, RiskKind
from exports.sql import execute

MIN_AFFECTED: Final = 5
"""Fewer contacts than this are never many, unless the change affects all that it could."""
MIN_AFFECTED_IF_ALL: Final = 3
MIN_ADDED: Final = 50
MIN_EARLIER_DATES: Final = 10
"""Corrections move dates in both directions, so hardly ever do this many all move back."""
MAX_COMPARED_IDS: Final = 2_000
"""The number of added IDs that are compared with known ones in other notations."""
MAX_PADDED_LENGTH: Final = 20
"""The most digits to which an erased ID is assumed to have been padded with zeros."""
MAX_WATCHED_TAGS: Final = 20
"""The number of a condition's excluded tags that are also watched one by one."""

MAX_DELETED_PERCENT: Final = 20
MAX_ADDED_PERCENT: Final = 50
MAX_REIDENTIFIED_PERCENT: Final = 10
MAX_EMPTIED_PERCENT: Final = 40
MAX_FLIPPED_PERCENT: Final = 20
"""Also the limit for emptying a field that a condition uses."""

_NOT_LEFT_OUT: Final = "no longer be left out because of “{}”"
_COUNT: Final = sql.SQL("""
SELECT count(*) FROM (SELECT FROM contacts contact
                      WHERE tenant_id = {tenant} AND external_id IS NOT NULL AND {predicate} LIMIT {limit}) matching""")
# Each value becomes a contact that has only this field, so that the contract's own SQL judges it.
_EVALUATE: Final = sql.SQL("""
SELECT {predicate} IS TRUE
FROM (SELECT {tenant}::uuid AS tenant_id, number, array_fill(original, ARRAY[1], ARRAY[{position}::int]) AS originals,
             array_fill(normalized, ARRAY[1], ARRAY[{position}::int]) AS normalized
      FROM unnest({originals}::text[], {normalized}::text[])
           WITH ORDINALITY value (original, normalized, number)) contact
ORDER BY number""")


@dataclass(slots=True)
class _Shift:
    """How many existing contacts began, and how many ceased, to satisfy an SQL predicate."""

    predicate: sql.Composable
    began: int = 0
    ceased: int = 0

    def count(self, *, before: bool, after: bool, contacts: int) -> None:
        if after and not before:
            self.began += contacts
        elif before and not after:
            self.ceased += contacts

    def invert(self) -> _Shift:
        return _Shift(sql.SQL("{} IS NOT TRUE").format(self.predicate), began=self.ceased, ceased=self.began)


@dataclass(slots=True)
class _Rule:
    """A condition, and the partners that it selects for. `admitted` says what has changed for those who now meet it."""

    condition: Condition
    shift: _Shift
    partners: set[str] = field(default_factory=set)
    admitted: set[str] = field(default_factory=set)


@dataclass(slots=True)
class _Watch:
    """The changes to one field. `conditions` are those of active contracts and of schedules, keyed by their SQL."""

    contact_field: ContactField
    has_value: _Shift
    replaced: int = 0
    slipped: int = 0
    earlier_dates: int = 0
    later_dates: int = 0
    conditions: dict[str, _Rule] = field(default_factory=dict)
    uses: list[FieldUse] = field(default_factory=list)

    def add_use(self, use: FieldUse, fields: Fields) -> None:
        for condition in (use.condition, *_split_excluded_tags(use.condition)):
            predicate = compose_entry(condition, fields, use.time_zone)
            rule = self.conditions.setdefault(predicate.as_string(), _Rule(condition, _Shift(predicate)))
            rule.partners.add(use.partner)
        self.uses.append(use)

    def describe_admitted(self, rule: _Rule) -> tuple[str, str]:
        """Say what changes for the people who begin to meet a condition, and who could then get them."""
        change, *others = rule.admitted
        if others:
            change = _NOT_LEFT_OUT.format(self.contact_field.label)
        alike = [other for other in self.conditions.values() if other.admitted & rule.admitted]
        partners = get_text_list(sorted({partner for other in alike for partner in other.partners}), "and")
        people = "1 person" if rule.shift.began == 1 else f"{rule.shift.began:,} people"
        return f"{people} would {change}.", f"They could then be sent to {partners}."


class Checks:
    """Observes what an import changes in the fields `keys`. Create it before the import writes anything."""

    def __init__(self, tenant_id: UUID, keys: Iterable[str]) -> None:
        self._tenant_id = tenant_id
        self._strangers = 0  # Known IDs that have become other people.
        self._added_ids: list[str] = []
        # Contact numbers only grow, so this one tells the earlier contacts from those that the import adds.
        self._last_number = Contact.all_objects.aggregate(last=Max("id", default=0))["last"]
        self._existed = sql.SQL("contact.id <= {}").format(self._last_number)

        fields = get_fields(tenant_id)
        self._identity_indexes = []
        for contact_field in fields.values():
            if _is_name_or_email(contact_field):
                self._identity_indexes.append(contact_field.position - 1)

        self._watches: dict[str, _Watch] = {}
        for key in keys:
            has_value = sql.SQL("{} IS NOT NULL").format(normalized_sql(fields[key]))
            self._watches[key] = _Watch(fields[key], _Shift(has_value))
        for use in list_field_uses(tenant_id):
            if watch := self._watches.get(use.condition.field):
                with suppress(SelectionError):  # No file is sent under such a condition.
                    watch.add_use(use, fields)

    def observe_people(self, changed: Sequence[Saved], added_ids: Sequence[str]) -> None:
        """Note the contacts of a batch that are new, or that may have become someone else."""
        self._added_ids += added_ids[: MAX_COMPARED_IDS - len(self._added_ids)]
        self._strangers += sum(map(self._is_someone_else, changed))

    def observe_values(self, contacts: Iterable[Mapping[int, ValueChange]]) -> None:
        """Note the changed values of each contact of a batch, by index. The contacts must be in the file's order."""
        changes_by_index = defaultdict(list)
        for changed in contacts:
            for index, change in changed.items():
                changes_by_index[index].append(change)
        for watch in self._watches.values():
            self._observe_field(watch, changes_by_index[watch.contact_field.position - 1])

    def _is_someone_else(self, saved: Saved) -> bool:
        """Return whether a contact keeps none of its names and email addresses. A marriage keeps the given name."""
        replaced = 0
        for index in self._identity_indexes:
            old, new = saved.before.normalized[index], saved.normalized[index]
            if old and old == new:
                return False
            if _is_replaced(old, new):
                replaced += 1
        return replaced > 1

    def _observe_field(self, watch: _Watch, in_order: list[ValueChange]) -> None:
        """Count a field's changes, given in the order of the file."""
        if _is_identity(watch.contact_field):
            watch.slipped += _count_slipped(in_order) + _count_slipped(in_order[::-1])
        changes = Counter(in_order)
        for (old, new), contacts in changes.items():
            watch.has_value.count(before=bool(old.normalized), after=bool(new.normalized), contacts=contacts)
            if _is_replaced(old.normalized, new.normalized):
                watch.replaced += contacts
        if watch.contact_field.type == FieldType.DATE:
            _observe_dates(watch, changes)
        if watch.conditions:
            self._observe_conditions(watch, changes)

    def _observe_conditions(self, watch: _Watch, changes: Counter[ValueChange]) -> None:
        """Count the contacts that begin, or cease, to meet each condition on a field."""
        relevant = list(changes)
        if watch.contact_field.type == FieldType.DATE:
            # A date such as "last modified" or "last order" moves forward as a matter of course.
            relevant = [change for change in changes if not _is_later_date(change.new, change.old)]
        if not relevant:
            return

        values = list(set(chain.from_iterable(relevant)))
        for rule in watch.conditions.values():
            is_met = self._evaluate(rule.shift.predicate, watch.contact_field, values)
            for change in relevant:
                rule.shift.count(before=is_met[change.old], after=is_met[change.new], contacts=changes[change])
                if is_met[change.new] and not is_met[change.old]:
                    rule.admitted.add(_name_admission(watch.contact_field, rule.condition, change))

    def _evaluate(
        self, predicate: sql.Composable, contact_field: ContactField, values: Sequence[Value]
    ) -> dict[Value, bool]:
        """Return, for each of a field's values, whether a contact with that value satisfies `predicate`."""
        query = _EVALUATE.format(
            predicate=predicate,
            tenant=self._tenant_id,
            position=contact_field.position,
            originals=[value.original for value in values],
            normalized=[value.normalized for value in values],
        )
        results = [is_met for (is_met,) in execute(query.as_string(), prepare=False)]
        return dict(zip(values, results, strict=True))

    def find_risks(self, report: Report, existing: int, in_file: Iterable[int]) -> Iterator[Risk]:
        """Yield the reasons to distrust the import, after it has written everything.

        `existing` is the number of contacts before the import, and `in_file` the numbers of those that the file has.
        """
        matched = report.counts["changed"] + report.counts["unchanged"]
        is_other_people = _is_many(self._strangers, matched, MAX_REIDENTIFIED_PERCENT)
        if is_other_people:
            share = _describe_share(self._strangers, matched).capitalize()
            summary = f"{share} known IDs in this file would become other people."
            advice = (
                "If this is a new CRM, cancel this import first. Then give the new IDs a prefix, import again, "
                "and refill your lists of IDs. Otherwise, check that it is the right file."
            )
            yield Risk(RiskKind.OTHER_PEOPLE, summary, advice)

        # One reason for each field is enough.
        for key, watch in self._watches.items():
            if key not in report.columns:
                continue
            risk = self._check_emptied(watch, report.columns[key], in_file)
            if risk is None and not is_other_people:
                risk = self._check_identity(watch)
            if risk is None:
                risk = self._check_conditions(watch)
            if risk is not None:
                yield risk

        yield from self._check_dates()
        yield from self._check_added(report.counts["added"], existing)
        yield from _check_deleted(report, existing)

    def _check_dates(self) -> Iterator[Risk]:
        """Notice old data by its content, such as a restored backup: "last modified" or "last order" goes back."""
        for key, watch in self._watches.items():
            if watch.earlier_dates >= MIN_EARLIER_DATES and not watch.later_dates:
                label = watch.contact_field.label
                summary = f"“{label}” would go back in time for {watch.earlier_dates:,} contacts, and forward for none."
                yield Risk(RiskKind.OLD_DATA, summary, f"This may be old data. {UNDO_WARNING}", key, "changed")

    def _check_added(self, added: int, existing: int) -> Iterator[Risk]:
        # A tenant's first import adds everyone.
        if existing and added >= MIN_ADDED and 100 * added > MAX_ADDED_PERCENT * existing:
            summary = f"This import would add {added:,} contacts to the present {existing:,}."
            yield Risk(RiskKind.ADDITIONS, summary, "Have the IDs changed?")
        elif self._has_respelled_ids():
            summary = "Some new IDs differ from known ones only in notation, such as leading zeros."
            yield Risk(RiskKind.ADDITIONS, summary, "Are they the same contacts?")

    def _has_respelled_ids(self) -> bool:
        """Return whether any of the first added IDs was known before in another notation, if only as deleted."""
        spellings = IdSpellings(self._tenant_id)
        widths = None
        if PrivacyRequest.objects.filter(tenant_id=self._tenant_id, kind=RequestKind.ERASURE).exists():
            widths = range(1, MAX_PADDED_LENGTH + 1)  # Perhaps no live contact shows how an erased ID was padded.
        other_notations: set[str] = set()
        for added_id in self._added_ids:
            other_notations.update(spellings.list_others(added_id, widths))
        return bool(spellings.find_held(other_notations, last_number=self._last_number))

    def _check_emptied(self, watch: _Watch, column: ColumnReport, in_file: Iterable[int]) -> Risk | None:
        lost = watch.has_value.ceased
        percent = MAX_FLIPPED_PERCENT if watch.conditions else MAX_EMPTIED_PERCENT
        if whole := self._count_if_many(watch.has_value, percent):
            contacts = f"{_describe_share(lost, whole)} contacts that have a value"
        elif watch.conditions and lost >= MIN_AFFECTED_IF_ALL and not self._has_any(watch.has_value, in_file):
            # A file of yesterday's changes is small beside the tenant, but its opt-outs count as much.
            contacts = f"all {lost:,} contacts in this file that have a value"
        else:
            return None

        emptied = column.counts["emptied"]
        if emptied >= lost:
            verb = "be emptied"
        elif emptied:
            verb = "be emptied or become invalid"
        else:
            verb = "become invalid"
        main_effect: Effect = "emptied" if emptied >= lost / 2 else "invalid"
        summary = f"“{watch.contact_field.label}” would {verb} for {contacts}."
        admitting = next((rule for rule in watch.conditions.values() if rule.admitted), None)
        note = " ".join(watch.describe_admitted(admitting)) if admitting else describe_uses(watch.uses)
        return Risk(RiskKind.CHANGED_VALUES, summary, note, watch.contact_field.key, main_effect)

    def _check_identity(self, watch: _Watch) -> Risk | None:
        if not _is_identity(watch.contact_field):
            return None
        # Contacts with a replaced value still have one, so they must not be counted twice.
        kept = watch.has_value
        shift = _Shift(kept.predicate, began=kept.began + watch.replaced, ceased=watch.replaced)
        label = watch.contact_field.label
        if whole := self._count_if_many(shift, MAX_REIDENTIFIED_PERCENT):
            summary = f"“{label}” would change for {_describe_share(watch.replaced, whole)} contacts."
        elif watch.slipped:
            summary = f"{watch.slipped:,} contacts would get the “{label}” that a nearby row had."
        else:
            return None
        return Risk(
            RiskKind.OTHER_PEOPLE,
            summary,
            "The IDs or the columns may be mixed up.",
            watch.contact_field.key,
            "changed",
        )

    def _check_conditions(self, watch: _Watch) -> Risk | None:
        for rule in watch.conditions.values():
            shift = rule.shift
            if self._count_if_many(shift.invert(), MAX_FLIPPED_PERCENT):
                summary, note = watch.describe_admitted(rule)
            # Few contacts may be in a passing state such as "new lead", so those who leave are compared with everyone.
            elif self._count_if_many(_Shift(sql.SQL("true"), shift.ceased, shift.ceased), MAX_FLIPPED_PERCENT):
                summary = f"{shift.ceased:,} people could now be left out because of “{watch.contact_field.label}”."
                note = describe_uses(watch.uses)
            else:
                continue
            return Risk(RiskKind.CHANGED_VALUES, summary, note, watch.contact_field.key, "changed")
        return None

    def _count_if_many(self, shift: _Shift, percent: int) -> int | None:
        """Return how many contacts satisfied the predicate before the import, if many of them have ceased to.

        Counting stops once the share is known to be small, so an ordinary import reads few contacts.
        """
        if shift.ceased < MIN_AFFECTED_IF_ALL:
            return None
        predicate = sql.SQL("{} AND {}").format(self._existed, shift.predicate)
        limit = shift.ceased * 100 // percent + shift.began
        count_after = self._count(predicate, limit)
        count_before = count_after - shift.began + shift.ceased
        if _is_many(shift.ceased, count_before, percent):
            return count_before
        return None

    def _has_any(self, shift: _Shift, numbers: Iterable[int]) -> bool:
        """Return whether any of the contacts with these numbers now satisfies the shift's predicate."""
        remaining = iter(numbers)
        while batch := list(islice(remaining, BATCH_SIZE)):
            predicate = sql.SQL("contact.id = ANY ({}::bigint[]) AND {}").format(batch, shift.predicate)
            if self._count(predicate, limit=1):
                return True
        return False

    def _count(self, predicate: sql.Composable, limit: int) -> int:
        query = _COUNT.format(tenant=self._tenant_id, predicate=predicate, limit=limit)
        ((count,),) = execute(query.as_string(), prepare=False)
        return int(count)


def _check_deleted(report: Report, existing: int) -> Iterator[Risk]:
    deleted = report.counts["deleted"]
    if not deleted or report.settings.allows_deletions:
        return
    summary = f"This import would delete {deleted:,} of {existing:,} contacts"
    if report.counts["unreadable"]:
        yield Risk(RiskKind.DELETIONS, f"{summary}, which may be in its unreadable rows.")
    elif 100 * deleted > MAX_DELETED_PERCENT * existing:
        yield Risk(RiskKind.DELETIONS, f"{summary}, more than {MAX_DELETED_PERCENT}%.")


def _observe_dates(watch: _Watch, changes: Counter[ValueChange]) -> None:
    for (old, new), contacts in changes.items():
        if _is_later_date(new, old):
            watch.later_dates += contacts
        elif _is_later_date(old, new):
            watch.earlier_dates += contacts


def _is_later_date(value: Value, other: Value) -> bool:
    if not value.normalized or not other.normalized:
        return False
    return value.normalized > other.normalized  # ISO dates sort as text.


def _is_identity(contact_field: ContactField) -> bool:
    is_name_or_address = contact_field.role not in {"", FieldRole.COMPANY, FieldRole.REGION}
    return is_name_or_address or contact_field.type in {FieldType.EMAIL, FieldType.PHONE}


def _count_slipped(changes: Sequence[ValueChange]) -> int:
    """Count the values that have moved on by one row, in long runs. Reverse `changes` for the other direction.

    That happens below a cell that was inserted or deleted in a spreadsheet, however small a part of the file it is.
    """
    runs: list[list[str]] = [[]]
    for previous, change in pairwise(changes):
        value = change.new.normalized
        if value and value == previous.old.normalized:
            runs[-1].append(value)
        elif runs[-1]:
            runs.append([])
    # Neighbours often share a value by chance, so only different values are evidence.
    return sum(len(run) for run in runs if len(set(run)) >= MIN_AFFECTED)


def _name_admission(contact_field: ContactField, condition: Condition, change: ValueChange) -> str:
    """Complete "They would…" for the people whom a change lets meet a condition."""
    if contact_field.type == FieldType.BOOLEAN and change.old.normalized == OptOutValue.YES:
        return f"no longer be marked “{contact_field.label}”"
    if contact_field.type == FieldType.BOOLEAN and change.new.normalized == OptOutValue.YES:
        return f"now be marked “{contact_field.label}”"
    if condition.operator is Operator.HAS_NONE and len(condition.values) == 1 and change.old.normalized:
        return f"no longer have “{condition.values[0]}” in “{contact_field.label}”"
    return _NOT_LEFT_OUT.format(contact_field.label)


def _split_excluded_tags(condition: Condition) -> list[Condition]:
    """Return a condition for each tag, so that a rare one that is renamed is not lost among the others."""
    if condition.operator is not Operator.HAS_NONE:
        return []
    tags = condition.values[:MAX_WATCHED_TAGS]
    return [condition.model_copy(update={"values": (tag,)}) for tag in tags]


def _is_name_or_email(contact_field: ContactField) -> bool:
    return contact_field.type == FieldType.EMAIL or contact_field.role in NAME_ROLES


def _is_replaced(old: str | None, new: str | None) -> bool:
    return bool(old and new and old != new)


def _is_many(part: int, whole: int, percent: int) -> bool:
    if part == whole:
        return part >= MIN_AFFECTED_IF_ALL
    return part >= MIN_AFFECTED and 100 * part > percent * whole


def _describe_share(part: int, whole: int) -> str:
    return f"all {whole:,}" if part == whole else f"{part:,} of the {whole:,}"
