"""Tests of the oracle itself: each plants a fault, which one particular check of the oracle must report.

A fault has several consequences, and the seed decides which one the oracle meets first. Each fault therefore has a
fixed seed, whose first history gives the fault's report. If a change alters the histories and another report comes
first, do not accept that report. Set the fault's seed to one more than the seed in the failure, until the test passes.
"""

from contextlib import AbstractContextManager
from typing import Any, NamedTuple
from unittest.mock import patch

import pytest
from psycopg import sql

from exports.choices import IdentifierKind
from exports.contacts import normalization
from exports.contacts.fields import original_sql
from exports.contacts.matching import doubts, rules
from exports.contacts.matching.effects import Effects
from exports.contacts.matching.person import Person
from exports.contacts.matching.records import Identifier, Lookup, Record, get_kinds, is_linked
from exports.files.baseline import apply_contract_change
from exports.files.source import ContactQuery
from exports.privacy.disclosures import Disclosure
from tests.support.database.patches import patch_function
from tests.support.oracle.driver import Servers
from tests.support.oracle.simulation import run_oracle

pytestmark = [pytest.mark.mutants, pytest.mark.django_db(transaction=True, databases="__all__")]

MAX_STEPS = 3_000
"""A run ends at the first violation. The limit leaves room for further histories if the first no longer has one."""


class Fault(NamedTuple):
    """A planted fault, and how the oracle finds it.

    Attributes:
        plant: The patch that causes the fault.
        seed: The seed of the first history.
        report: A pattern for the start of the message of one assertion in the oracle.
    """

    plant: AbstractContextManager[Any]
    seed: int
    report: str


def _learn_only_once(person: Person, source: int, identifiers: set[Identifier]) -> bool:
    is_new = source not in person.sources
    person.sources.setdefault(source, set(identifiers))
    return is_new


def _look_up_only_exact_values(person: Person, list_all: Any = Person.list_lookups) -> list[Lookup]:
    return [each for each in list_all(person) if each.hash not in person.get_hashes(IdentifierKind.NEAR)]


def _link_any_match(_person: Person, record: Record, known: set[Identifier], **_: bool) -> bool:
    has_near = IdentifierKind.NEAR in get_kinds(known & record.identifiers)
    return has_near or is_linked(known, record.identifiers, is_new=True)


def _ignore_temporary_file(disclosure: Disclosure) -> bool:
    return not disclosure.is_not_downloaded and (disclosure.export.status != "Failed" or disclosure.failed_but_arrived)


FAULTS = {
    "old keys are removed through a new key column": Fault(
        patch("exports.files.baseline._has_same_key", lambda old, new: old.only_changes and new.only_changes),
        seed=5,
        report="I11: the removal row .* reveals a new value",
    ),
    "a new key format keeps the baseline": Fault(
        patch(
            "exports.files.baseline._has_same_key",
            lambda old, new: (
                old.only_changes
                and new.only_changes
                and old.columns[old.key_index].field == new.columns[new.key_index].field
            ),
        ),
        seed=5,
        report="I11: the removal row .* reveals a new value",
    ),
    "a new server gets only the changes": Fault(
        patch(
            "exports.actions.change_contract.apply_contract_change",
            lambda destination_id, old, new, _choice: apply_contract_change(destination_id, old, new, None),
        ),
        seed=1,
        report="I12: the partner lacks a resend",
    ),
    "a delta builds on a rejected one": Fault(
        patch_function("exports_delta_files", "f.is_rejected", "false"),
        seed=2,
        report="I12: the partner lacks .* and holds",
    ),
    "a notice reveals a value that was sent hashed or formatted": Fault(
        patch("exports.privacy.identifiers.compose_cell", lambda column, fields, _: original_sql(fields[column.field])),
        seed=1,
        report="I11: a notice reveals",
    ),
    "retention forgets contacts that a partner holds": Fault(
        patch_function("exports_remove_expired", "x.ended_at < replaced.at", "true"),
        seed=1,
        report="I14: no record shows that the partner holds",
    ),
    "files contain every tenant's contacts": Fault(
        patch.object(ContactQuery, "_is_live", lambda _: sql.SQL("contact.external_id IS NOT NULL")),
        seed=2,
        report="I11: the file has the unapproved rows",
    ),
    "yes is read as no": Fault(
        patch.dict(normalization._BOOLEANS, {"yes": "false"}),
        seed=1,
        report="I11: the file has the unapproved rows",
    ),
    "a request forgets the addresses that a contact gains": Fault(
        patch.object(Person, "learn", _learn_only_once),
        seed=2,
        report="I15: .* brought an erased person back",
    ),
    "a near match is sent": Fault(
        patch.object(Person, "list_lookups", _look_up_only_exact_values),
        seed=18,
        report="I15: the objectors .* are not left out",
    ),
    "a near match is linked": Fault(
        patch.object(rules, "_is_person", _link_any_match),
        seed=2,
        report="I16: the stranger .* is linked to",
    ),
    "a namesake is sent": Fault(
        patch("exports.contacts.matching.questions.MAX_DOUBTS", 0),
        seed=1,
        report="I15: the doubtful .* is sent despite {'name'",
    ),
    "a former email address is sent": Fault(
        patch.object(doubts, "MAX_DOUBTS", 0),
        seed=1,
        report="I15: the doubtful .* is sent despite {'email'",
    ),
    "a loose key finds nobody": Fault(
        patch.object(rules, "find_loose_matches", lambda *_: {}),
        seed=1,
        report="I15: the doubtful .* is sent despite {'phone'",
    ),
    "an only match is erased": Fault(
        patch("exports.privacy.requests.get_effects", lambda _: Effects(leaves_out=True, names=True, erases=True)),
        seed=1,
        report="I16: .* was erased on a guess",
    ),
    "a placeholder links strangers": Fault(
        patch("exports.contacts.matching.directory.MIN_SHARING_NAMES", 100),
        seed=4,
        report="I15: the stranger .* is left out",
    ),
    "authorization ignores changed values": Fault(
        patch_function("exports_contains_changed", "c.is_deletion = deleted", "c.is_deletion AND deleted"),
        seed=1,
        report="I11: Record.* had changed before authorization",
    ),
    "publication ignores privacy requests": Fault(
        patch_function("exports_is_objected_to", "f.attempt_id = attempt", "false"),
        seed=1,
        report="I15: the objectors .* were sent",
    ),
    "a temporary file that stays is not a disclosure": Fault(
        patch.object(Disclosure, "may_have_arrived", property(_ignore_temporary_file)),
        seed=2,
        report="I14: .* had .*, not None",
    ),
    "a download ignores privacy requests": Fault(
        patch_function(
            "exports_check_file",
            "WHEN public.exports_is_objected_to",
            "WHEN false AND public.exports_is_objected_to",
        ),
        seed=1,
        report="I15: the objectors .* were sent",
    ),
    "a file that was only stored counts as received": Fault(
        patch_function("exports_never_left", "public.exports_has_trait(d.kind, 'stores_files')", "false"),
        seed=1,
        report="I11: a notice reveals",
    ),
    "an erasure keeps former identifiers": Fault(
        patch_function("exports_erase", "f.contact_id = l.contact_id", "false"),
        seed=1,
        report="I15: after the erasure",
    ),
}


@pytest.mark.parametrize("fault", FAULTS.values(), ids=FAULTS)
def test_oracle_finds_a_planted_fault(servers: Servers, fault: Fault) -> None:
    with fault.plant, pytest.raises(AssertionError, match=f"^{fault.report}") as raised:
        run_oracle(servers, steps=MAX_STEPS, first_seed=fault.seed)
    print(raised.value.__notes__[-1])  # noqa: T201 - with -s, shows the seed of the history that gave the report
