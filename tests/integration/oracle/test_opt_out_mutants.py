"""Tests of the oracle for opt-outs: each breaks one rule of the application, which the oracle must report.

Each fault has the seed of a history that shows it early. If a change alters the histories, the test tries the following
seeds, and prints the one that it needed. Copy that here, or `make mutants` gets slow.
"""

from contextlib import ExitStack
from typing import NamedTuple

import pytest

from exports.admin.contacts.contacts import list_opt_outs
from exports.admin.contacts.syncs import DeleteSyncView
from exports.api.contacts import ContactViewSet
from exports.contacts.opt_outs import OptOutGuard, _FieldReports, end_opt_out, save_client_write
from exports.contacts.reports import forget_reports
from exports.imports.applying.missing_cells import MissingCells
from exports.imports.feeds.headers import fold_name
from exports.imports.mapping.refusals import settle_refusals
from exports.privacy.erasure import erase_person
from tests.support.mutants.mutated_functions import Mutation
from tests.support.oracle.driver import Servers
from tests.support.oracle.opt_outs.simulation import run_opt_out_oracle

MAX_HISTORIES = 60

_IS_NO_REPORTER = "contact.number not in reports.own"
_IS_WITHDRAWAL = "before == OptOutValue.YES or self.has(number)"
_HAS_REFUSAL = "contact.normalized[reports.field.position - 1] == reports.field.opt_out_value == OptOutValue.YES"
_NOTES_INVALID = "self.own_invalid.add(number)"
_WRITES_NO = "OptOutValue.NO in map(normalize_boolean, texts)"


class Fault(NamedTuple):
    """A broken rule. `report` starts the oracle's message."""

    mutations: list[Mutation]
    seed: int
    report: str


FAULTS = {
    "any file ends an opt-out": Fault([Mutation(OptOutGuard._overrules, _IS_NO_REPORTER, "False")], 1, "Sent"),
    "only a sole reporter ends an opt-out": Fault(
        [Mutation(OptOutGuard._overrules, _IS_NO_REPORTER, "True")], 12, "Left out"
    ),
    "an opt-out without reports stays": Fault(
        [
            Mutation(OptOutGuard.protect, " or contact.number not in self._reported", ""),
            Mutation(
                OptOutGuard._overrules,
                "return False",
                f"return self._is_file and text is not None and {_HAS_REFUSAL} and not is_opt_out(reports.field, text)",
            ),
        ],
        80,
        "Left out",
    ),
    "a single write is no report": Fault(
        [Mutation(save_client_write, "guard.record(changes, results)", "pass")], 5, "Sent"
    ),
    "a single write cannot end another's opt-out": Fault(
        [Mutation(OptOutGuard._overrules, "self._is_file and ", "")], 110, "Left out"
    ),
    "a PUT that omits the field ends an opt-out": Fault(
        [Mutation(ContactViewSet._list_opt_ins, "not in {None, field.opt_out_value}", "is not None")], 2, "Sent"
    ),
    "an officer cannot end an opt-out": Fault(
        [Mutation(end_opt_out, "contact.refresh_from_db()", "return")], 3, "Left out"
    ),
    "an officer's decision leaves the reports": Fault([Mutation(end_opt_out, "[contact.id])\n", "[])\n")], 159, "Sent"),
    "a reporter clears only its own report": Fault(
        [Mutation(_FieldReports.clear, "self.others.discard(number)", "pass")], 36, "Sent"
    ),
    "every no to a consent is a report": Fault(
        [Mutation(_FieldReports.record, _IS_WITHDRAWAL, "True")], 10, "Left out"
    ),
    "a withdrawn consent is no report": Fault(
        [Mutation(_FieldReports.record, _IS_WITHDRAWAL, "self.has(number)")], 1, "Sent"
    ),
    "a repeated withdrawal is no report": Fault(
        [Mutation(_FieldReports.record, _IS_WITHDRAWAL, "before == OptOutValue.YES")], 192, "Left out"
    ),
    "an invalid value is no report": Fault([Mutation(_FieldReports.record, _NOTES_INVALID, "pass")], 9, "Sent"),
    "an invalid value lets its feed end another's opt-out": Fault(
        [Mutation(_FieldReports.record, _NOTES_INVALID, "self.own.add(number)")], 15, "Sent"
    ),
    "an overruled invalid value is no report": Fault(
        [Mutation(_FieldReports.record_overruled, _NOTES_INVALID, "pass")], 21, "Page"
    ),
    "an overruled feed cannot take its invalid value back": Fault(
        [Mutation(_FieldReports.record_overruled, "self.own_invalid.discard(number)", "pass")], 33, "Page"
    ),
    "a feed cannot end its own invalid value": Fault(
        [Mutation(OptOutGuard._overrules, "contact.number in reports.others", "True")], 1, "Left out"
    ),
    "a feed's reports are not forgotten": Fault(
        [Mutation(forget_reports, "reports.delete()", "pass")], 153, "Left out"
    ),
    "forgetting leaves the row hashes": Fault(
        [Mutation(forget_reports, "clear_row_hashes(numbers)", "pass")], 54, "Left out"
    ),
    "leaving a running list forgets nothing": Fault(
        [Mutation(OptOutGuard.forget_all_but, "reports.own &= numbers", "pass")], 15, "Left out"
    ),
    "a deleted contact returns without its opt-outs": Fault(
        [Mutation(OptOutGuard.protect, "contact is None", "contact is None or not contact.is_live")], 105, "Sent"
    ),
    "a deleted sync loses its reports": Fault(
        [Mutation(DeleteSyncView.act, "sync.delete()", "sync.feed.reports.all().delete(); sync.delete()")], 178, "Sent"
    ),
    "reports outlive an erasure": Fault(
        [Mutation(erase_person, "clear_reports(find_reports(request.tenant_id), person.numbers)", "pass")],
        26,
        "Left out",
    ),
    "an ID passes on with its reports": Fault(
        [Mutation(OptOutGuard.record, "saved.number in passed", "False")], 8, "Left out"
    ),
    "an import does not list an unchanged row's opt-out": Fault(
        [Mutation(OptOutGuard.note_unchanged, "(numbers & reports.others)", "BitMap64()")], 9, "List"
    ),
    "a contact's page names no reporter": Fault(
        [Mutation(list_opt_outs, "OptOut(field, reports)", "OptOut(field, [])")], 3, "Page"
    ),
    "a missing cell ends an opt-out": Fault([Mutation(MissingCells.observe, _WRITES_NO, "False")], 104, "Sent"),
    "a sender that trims its cells opts nobody in": Fault(
        [Mutation(MissingCells.observe, _WRITES_NO, "True")], 153, "Left out"
    ),
    "a new column of refusals is ignored": Fault(
        [Mutation(settle_refusals, "kind is None or ", "kind is _Kind.REFUSAL or kind is None or ")], 90, "Sent"
    ),
    "a hint at a refusal is ignored": Fault(
        [Mutation(settle_refusals, "questions.append(_ask(name, kind))", "pass")], 34, "Sent"
    ),
    "a header in other case is unknown": Fault([Mutation(fold_name, ".casefold()", "")], 1, "Left out"),
}


@pytest.mark.mutants
@pytest.mark.django_db(transaction=True, databases="__all__")
@pytest.mark.parametrize("fault", FAULTS.values(), ids=FAULTS)
def test_oracle_finds_a_broken_rule(servers: Servers, fault: Fault) -> None:
    with ExitStack() as stack:
        for mutation in fault.mutations:
            stack.enter_context(mutation.applied())
        with pytest.raises(AssertionError, match=f"^{fault.report}:") as raised:
            run_opt_out_oracle(servers, range(fault.seed, fault.seed + MAX_HISTORIES))
    print(raised.value.__notes__[-1])  # noqa: T201 - with -s, shows the seed of the history that gave the report


def test_every_mutated_text_occurs_once_in_its_function() -> None:
    """The mutants rarely run, so this test notices a rule that was reworded."""
    mutations = [mutation for fault in FAULTS.values() for mutation in fault.mutations]
    assert not [mutation for mutation in mutations if not mutation.fits], "Update these quotations in FAULTS."
