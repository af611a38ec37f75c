"""Tests of the oracle itself: each plants a fault, which the oracle must find within `MAX_STEPS` steps.

The seed decides which consequence of a fault the oracle meets first. So each fault lists the reports that it can
rightly cause.
"""

from contextlib import AbstractContextManager
from typing import Any
from unittest.mock import patch

import pytest
from psycopg import sql

from exports.choices import IdentifierKind
from exports.contacts import normalization
from exports.contacts.fields import original_sql
from exports.contacts.matching import rules
from exports.files.baseline import apply_contract_change
from exports.files.source import ContactQuery
from exports.privacy.disclosures import Disclosure
from tests.support.database.patches import patch_function
from tests.support.oracle.driver import Servers
from tests.support.oracle.simulation import run_oracle
from tests.support.scale import SEED

pytestmark = [pytest.mark.mutants, pytest.mark.django_db(transaction=True, databases="__all__")]

MAX_STEPS = 3_000
"""A run ends at the first violation. The limit leaves room for an unlucky seed."""
_WRONG_KEYS = "I11: the removal row|I12: the partner lacks|.*baseline_of_another_key"
_WRONG_SELECTION = "I1[13]|I12: the selected key|I12: the partner lacks a resend"
_NO_NOTICE = "I14: no notice made"


def _learn_only_once(person: rules.Person, source: int, identifiers: set[rules.Identifier]) -> bool:
    is_new = source not in person.sources
    person.sources.setdefault(source, set(identifiers))
    return is_new


def _look_up_only_exact_values(person: rules.Person, list_all: Any = rules.Person.list_lookups) -> list[rules.Lookup]:
    return [each for each in list_all(person) if each.hash not in person.get_hashes(IdentifierKind.NEAR)]


def _link_any_match(_person: rules.Person, record: rules.Record, known: set[rules.Identifier], **_: bool) -> bool:
    has_near = IdentifierKind.NEAR in rules.get_kinds(known & record.identifiers)
    return has_near or rules.is_linked(known, record.identifiers, is_new=True)


def _ignore_temporary_file(disclosure: Disclosure) -> bool:
    return not disclosure.is_not_downloaded and (disclosure.export.status != "Failed" or disclosure.failed_but_arrived)


FAULTS: dict[str, tuple[AbstractContextManager[Any], str]] = {
    "old keys are removed through a new key column": (
        patch("exports.files.baseline._has_same_key", lambda old, new: old.only_changes and new.only_changes),
        _WRONG_KEYS,
    ),
    "a new key format keeps the baseline": (
        patch(
            "exports.files.baseline._has_same_key",
            lambda old, new: (
                old.only_changes
                and new.only_changes
                and old.columns[old.key_index].field == new.columns[new.key_index].field
            ),
        ),
        _WRONG_KEYS,
    ),
    "a new server gets only the changes": (
        patch(
            "exports.actions.change_contract.apply_contract_change",
            lambda destination_id, old, new, _choice: apply_contract_change(destination_id, old, new, None),
        ),
        "I12: the partner lacks",
    ),
    "a delta builds on a rejected one": (
        patch_function("exports_delta_files", "f.is_rejected", "false"),
        "I12: the partner",
    ),
    "a notice reveals a value that was sent hashed or formatted": (
        patch("exports.privacy.identifiers.compose_cell", lambda column, fields, _: original_sql(fields[column.field])),
        f"I11: a notice reveals|{_NO_NOTICE}",
    ),
    "retention forgets contacts that a partner holds": (
        patch_function("exports_remove_expired", "x.ended_at < replaced.at", "true"),
        f"I14: (no record shows|.* had .*, not None)|{_NO_NOTICE}",
    ),
    "files contain every tenant's contacts": (
        patch.object(ContactQuery, "_is_live", lambda _: sql.SQL("contact.external_id IS NOT NULL")),
        _WRONG_SELECTION,
    ),
    "yes is read as no": (patch.dict(normalization._BOOLEANS, {"yes": "false"}), _WRONG_SELECTION),
    "a request forgets the addresses that a contact gains": (
        patch.object(rules.Person, "learn", _learn_only_once),
        "I1[45]",
    ),
    "a near match is sent": (
        patch.object(rules.Person, "list_lookups", _look_up_only_exact_values),
        f"I15|{_NO_NOTICE}",
    ),
    "a near match is linked": (patch.object(rules.Person, "_is_linked", _link_any_match), "I1[346]|I15: the stranger"),
    "a placeholder links strangers": (patch("exports.contacts.matching.links.MIN_SHARING_NAMES", 100), "I1[356]"),
    "authorization ignores changed values": (
        patch_function("exports_contains_changed", "c.is_deletion = deleted", "c.is_deletion AND deleted"),
        "I11: .* had changed before authorization",
    ),
    "publication ignores privacy requests": (
        patch_function("exports_is_objected_to", "f.attempt_id = attempt", "false"),
        "I15: the objectors",
    ),
    "a temporary file that stays is not a disclosure": (
        patch.object(Disclosure, "may_have_arrived", property(_ignore_temporary_file)),
        "I14",
    ),
    "a download ignores privacy requests": (
        patch_function(
            "exports_check_download",
            "WHEN public.exports_is_objected_to",
            "WHEN false AND public.exports_is_objected_to",
        ),
        "I15: the objectors|.*suppressed_contact_downloaded",
    ),
    "a file that was only stored counts as received": (
        patch_function("exports_never_left", "d.kind = 'download'", "false"),
        "I1[14]",
    ),
    "an erasure keeps former identifiers": (
        patch_function("exports_erase", "f.contact_id = l.contact_id", "false"),
        "I15: after the erasure|.*erased_values_kept",
    ),
}


@pytest.mark.parametrize(("fault", "violation"), FAULTS.values(), ids=FAULTS)
def test_oracle_finds_a_planted_fault(servers: Servers, fault: AbstractContextManager[Any], violation: str) -> None:
    with fault, pytest.raises(AssertionError, match=f"^({violation})") as raised:
        run_oracle(servers, steps=MAX_STEPS, first_seed=SEED)
    print(raised.value.__notes__[-1])  # noqa: T201 - with -s, shows how many steps were needed
