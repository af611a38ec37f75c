"""A randomized test that applies each operation to both the application and a reference model.

After each operation, the test checks invariants I8 and I11 to I14. If a new feature affects what
partners receive, add a method for it to `Oracle` and an entry to `Oracle._list_operations`.

Each run uses a random subset of the operations and outcomes (swarm testing). Otherwise, one operation
could hide the effects of a bug in a different operation. For example, if a bug corrupts the delta
baseline, resending all contacts overwrites that baseline and hides the bug.
"""

import sys
from collections import Counter
from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Any, TypeVar
from uuid import UUID

from hypothesis import HealthCheck, Phase, assume, seed, settings
from hypothesis import strategies as st
from hypothesis.stateful import RuleBasedStateMachine, initialize, rule, run_state_machine_as_test

from tests.support.audit import find_violations
from tests.support.oracle.driver import ApplicationDriver, Outcome, Servers
from tests.support.oracle.model import (
    COUNTRIES,
    EMAILS,
    IDENTIFIERS,
    IDS,
    NOTES,
    PHONES,
    Request,
    TenantModel,
    Terms,
    Values,
)
from tests.support.oracle.partner import ExportModel, Partner
from tests.support.privacy import expire_retention_period

Option = TypeVar("Option")
Operation = Callable[[], None]

STEPS_PER_HISTORY = 50
MAX_REQUESTS = 2
"""The maximum number of active privacy requests in a randomized test.

Without a limit, so many contacts would be suppressed that most files would be empty.
"""
TERMS: dict[str, tuple[Any, ...]] = {
    "is_delta": (True, True, False),
    "key": ("email", "hash", "id"),
    "other_columns": (("notes",), (), ("id", "phone"), ("email", "notes")),
    "account": (0, 1),
    "folder": ("in", "live"),
    "file_name": ("c_{yyyy}{mm}{dd}_{nnn}.csv", "people-{key}.csv", "list_{yyyy}{mm}{dd}_{nnn}.csv", "people.csv"),
    "country": ("", "", "DE", "not FR"),
    "has_removals": (True, True, False),
    "reports_rejections": (True, True, True, False),
    "brand": ("acme", "100% acme"),
    "delimiter": (",", ";"),
    "encoding": ("utf-8", "windows-1252"),
    "line_end": ("lf", "crlf"),
    "has_header": (True, False),
    "quotes_all": (False, True),
    "packaging": ("none",) * 7 + ("gzip", "zip", "pgp"),
}
"""The values that the randomized test can choose for each contract setting.

A value that is listed more than once is chosen more often.
"""
BASELINE_TERMS = ("key", "account", "folder")
"""The contract terms that have the greatest effect on delta files.

In the randomized test, about half of all contract changes are drawn from this list.
"""
FIELDS = {"email": list(EMAILS), "phone": list(PHONES), "country": list(COUNTRIES), "notes": list(NOTES)}
FAULTS = (Outcome.UNKNOWN_ARRIVED, Outcome.UNKNOWN_LOST, Outcome.FAILED, Outcome.LOST_BY_PARTNER)
"""The delivery faults that a randomized test run can simulate. Each run enables a random subset.

`REJECTED` is not listed, because it is enabled whenever the contract allows rejections.
"""
PARTNER_INDEXES = (0, 0, 0, 0, 1)
"""The partners that the randomized test chooses from, identified by index.

Partner 0 is chosen more often, because most bugs appear only after several operations on the same
partner. Partner 1 is included to check that partners do not affect each other.
"""

people = st.sampled_from(IDS)
values = st.fixed_dictionaries({key: st.sampled_from(choices) for key, choices in FIELDS.items()})
all_terms = st.builds(Terms, **{name: st.sampled_from(choices) for name, choices in TERMS.items()})


class Oracle(RuleBasedStateMachine):
    """A Hypothesis state machine that applies random operations to a tenant with two partners.

    It has a single `@rule` method, which chooses the operation. Separate rules would not work, because Hypothesis
    cannot give them different probabilities.
    """

    data: st.DataObject

    def __init__(self, servers: Servers, counts: Counter[str]) -> None:
        super().__init__()
        self.counts = counts
        self.product = ApplicationDriver(servers)
        self.company = TenantModel()
        self.partners: list[Partner] = []
        self.request_ids: dict[Request, UUID] = {}
        self.confirmed: dict[Request, set[str]] = {}
        self.outcomes: list[Outcome] = []
        self.disabled: list[Operation] = []

    @initialize(data=st.data())
    def start(self, data: st.DataObject) -> None:
        """Set up a randomized test run.

        First, choose which delivery faults and optional operations can occur in this run. Then import
        contacts and create two partners, each with an approved contract.
        """
        self.data = data
        faults = [each for each in FAULTS if self._flip(f"allow {each.name}")]
        assume(faults)  # This also skips the minimal example, which Hypothesis tries first with every seed.
        self.outcomes = [Outcome.DELIVERED, Outcome.DELIVERED, Outcome.REJECTED] * len(faults) + faults * 2
        optional = (self.swap_addresses, self.delete, self.lift, self.resend_all, self.run_retention)
        self.disabled = [each for each in optional if self._flip(f"disable {each.__name__}")]
        self._import({person: data.draw(values, person) for person in IDS[:5]}, is_full=True)
        for _ in set(PARTNER_INDEXES):
            terms = data.draw(all_terms, "contract")
            self.product.add_partner(terms)
            self.partners.append(Partner(terms))

    @rule()
    def step(self) -> None:
        """Apply a random operation, then check the application's privacy notices and disclosure records."""
        name = self._choose("operation", [each.__name__ for each in self._list_operations()])
        getattr(self, name)()
        self._check_records()
        self.counts.update(["steps", name])

    def _list_operations(self) -> list[Operation]:
        """Return the operations that the randomized test can choose next.

        An operation with a higher weight appears more often in the list.
        """
        contacts = self.company.contacts
        terms = self.partners[0].terms
        misrecorded = self._find_exports(lambda export: export.is_misrecorded)
        table: list[tuple[Operation, int, object]] = [
            # operation, weight, precondition
            (self.export, 10, True),
            (self.change_contract, 4, True),
            (self.import_contacts, 4, True),
            (self.swap_addresses, 1, len(contacts) > 1),
            (self.delete, 2, contacts),
            (self.suppress, 2, len(self.company.requests) < MAX_REQUESTS),
            (self.lift, 2, self.company.requests),
            (self.resend_all, 1, terms.is_delta),
            (self.run_retention, 2, not misrecorded),
            (self.export_narrowed, 2, contacts and terms.has_unique_names and not terms.is_delta),
            (self.replace_export, 3, self._find_exports(lambda export: export.is_replaceable)),
            (self.reconcile, 3, self._find_exports(lambda export: export.is_unknown)),
            (self.correct, 5, self._find_exports(lambda export: export.is_correctable)),
        ]
        return [
            operation
            for operation, weight, is_possible in table
            if is_possible and operation not in self.disabled
            for _ in range(weight)
        ]

    def _choose(self, label: str, options: Iterable[Option]) -> Option:
        return self.data.draw(st.sampled_from(list(options)), label)

    def _flip(self, label: str) -> bool:
        return self.data.draw(st.booleans(), label)

    # Contacts

    def import_contacts(self) -> None:
        """Import a random contact file, which may contain duplicate email addresses and placeholders such as "n/a"."""
        rows = self.data.draw(st.dictionaries(people, values, min_size=2), "rows")
        self._import(rows, is_full=self._flip("full import"))

    def swap_addresses(self) -> None:
        """Swap the email addresses of two contacts."""
        contacts = self.company.contacts
        first, second, *_ = self.data.draw(st.permutations(sorted(contacts)), "contacts")
        pairs = (first, second), (second, first)
        rows = {one: contacts[one] | {"email": contacts[other]["email"]} for one, other in pairs}
        self._import(rows, is_full=False)

    def _import(self, rows: dict[str, Values], *, is_full: bool) -> None:
        before = set(self.company.contacts)
        self.company.import_contacts(rows, is_full=is_full)
        after = set(self.company.contacts)
        expected = {"added": len(after - before), "deleted": len(before - after), "skipped": len(rows.keys() - after)}
        counted = self.product.import_contacts(rows, is_full=is_full)
        assert counted == expected, f"I13: the import counted {counted}, not {expected}"

    def delete(self) -> None:
        """Delete a contact."""
        person = self._choose("contact", sorted(self.company.contacts))
        self.company.delete([person])
        self.product.delete(person)

    # Privacy requests

    def suppress(self) -> None:
        """Search for a person, and record an objection or an erasure request for the matching contacts.

        One of the matching contacts may be left out at random.
        """
        text = self._choose("search", [*IDS, *list(EMAILS)[:4]])
        found = self.product.search(text)
        expected = self.company.search(text)
        assert found == expected, f"I14: searching for {text} found {found}, not {expected}"
        if text not in IDS and not EMAILS[text]:
            return
        is_erasure = self._flip("erasure")
        confirmed = found - ({self._choose("unconfirmed", IDS)} - {text})
        request = self.company.suppress(text, confirmed, is_erasure=is_erasure)
        self.request_ids[request] = self.product.suppress(text, confirmed, is_erasure=is_erasure)
        self.confirmed[request] = confirmed
        if is_erasure:
            self.counts["erasures"] += 1
            for export in self.partners[0].exports:
                if export.only:
                    export.only = export.only - confirmed

    def lift(self) -> None:
        """Lift the oldest privacy suppression, so that the person can be exported again."""
        self.product.lift(self.request_ids[self.company.requests.pop(0)])

    def run_retention(self) -> None:
        """Simulate the end of the retention period for all exports, and run the retention job."""
        expire_retention_period()
        for partner in self.partners:
            for export in partner.exports:
                export.is_expired = export.status != "OutcomeUnknown"

    # Contracts and exports

    def change_contract(self) -> None:
        """Make up to three random changes to a partner's contract, and approve the new version."""
        index = self._choose("partner", PARTNER_INDEXES)
        old = self.partners[index].terms
        changes = {}
        for _ in range(self._choose("number of changes", (1, 1, 2, 3))):
            name = self.data.draw(st.sampled_from(BASELINE_TERMS) | st.sampled_from(list(TERMS)), "term")
            changes[name] = self._choose(name, [each for each in TERMS[name] if each != getattr(old, name)])
        new = replace(old, **changes)
        is_new_list = (new.account, new.folder) != (old.account, old.folder) and self._flip("new list")
        self.product.change_contract(index, new, is_new_list=is_new_list)
        self.partners[index].change_terms(new, is_new_list=is_new_list)

    def resend_all(self) -> None:
        """Make the first partner's next delta file include all contacts, not only the changed ones."""
        self.product.resend_all(0)

    def export(self) -> None:
        """Run an export of all the contacts that a partner's contract selects."""
        index = self._choose("partner", PARTNER_INDEXES)
        self._run(index, self.product.create_export(index))

    def export_narrowed(self) -> None:
        """Run an export that is limited to a list of contact IDs."""
        only = self.data.draw(st.sets(st.sampled_from(sorted(self.company.contacts)), min_size=1), "IDs")
        self._run(0, self.product.create_export(0, only), only)

    def replace_export(self) -> None:
        """Request a replacement export, and run it if the application accepts the request."""
        index, export = self._choose("export", self._find_exports(lambda export: export.is_replaceable))
        if job_id := self.product.create_replacement(export.id):
            self._run(index, job_id, export.only)
            self.counts["replacements"] += 1

    def reconcile(self) -> None:
        """Reconcile an export whose outcome is unknown. The simulated user sometimes chooses the wrong outcome."""
        _, export = self._choose("export", self._find_exports(lambda export: export.is_unknown))
        export.status = self.product.reconcile(export.id, is_delivered=self._flip("delivered"))

    def correct(self) -> None:
        """Correct the status of an export that was recorded with the wrong outcome."""
        _, export = self._choose("export", self._find_exports(lambda export: export.is_correctable))
        export.status = self.product.correct(export.id, is_delivered=export.has_arrived)
        export.is_corrected = True

    def _find_exports(self, condition: Callable[[ExportModel], bool]) -> list[tuple[int, ExportModel]]:
        """Return a (partner index, export) pair for each export that meets `condition`.

        Exports whose retention period has ended are omitted.
        """
        return [
            (index, export)
            for index, partner in enumerate(self.partners)
            for export in reversed(partner.exports)
            if condition(export) and not export.is_expired
        ]

    def _run(self, index: int, job_id: UUID, only: set[str] | None = None) -> None:
        """Run an export with a random outcome, and check its file and its status."""
        outcome = self._choose("outcome", self.outcomes)
        partner = self.partners[index]
        if outcome is Outcome.REJECTED and not partner.terms.may_reject:
            outcome = Outcome.DELIVERED
        selection = self.company.select(partner.terms)
        matching = self.company.count_matching(partner.terms)
        if only is not None:
            selection = {person: row for person, row in selection.items() if person in only}
            matching = len(selection)
        result = self.product.run_export(index, job_id, outcome)
        export = ExportModel(job_id, result.delivery_key, partner.terms, result.status, only=only)
        is_replacement = any(each.delivery_key == export.delivery_key for each in partner.exports)
        if result.content is None:
            assert result.status == "Failed", f"I14: nothing was sent, but the export is {result.status}"
            assert outcome is Outcome.FAILED or is_replacement, "I12: an export failed without a cause"
        else:
            assert result.status == outcome.status, f"I14: {outcome} was recorded as {result.status}"
            assert matching or result.was_held, "I13: an empty selection was sent without a release"
            assert result.left_out == matching - len(selection), f"I13: {result.left_out} rows counted as left out"
            export.rows, export.removed = partner.check_content(result.content, selection)
            export.has_arrived = outcome.arrives
            if outcome.arrives and not partner.check_name(export, result.name) and outcome is not Outcome.REJECTED:
                partner.apply(export)
                partner.check_convergence(selection)
            self.counts.update({"rows": len(export.rows), "removal rows": len(export.removed)})
        self.counts[outcome.name.lower()] += 1
        partner.exports.append(export)

    # After every step

    def _check_records(self) -> None:
        """Process any pending privacy requests, then check the privacy records.

        Each partner's privacy notices and disclosure records must agree with the files that were sent.
        """
        if self.request_ids:
            self.product.process_requests()
        disclosures = self.product.get_disclosures()
        for index, partner in enumerate(self.partners):
            self._check_notices(index, partner)
            partner.check_disclosures(disclosures[index])
            if not partner.terms.has_removals or any(each.is_misrecorded for each in partner.exports):
                partner.excused |= self.company.ever_erased

    def _check_notices(self, index: int, partner: Partner) -> None:
        requesters = {person for each in self.company.requests for person in self.confirmed[each]}
        for content in self.product.collect_notices(index):
            partner.read_notice(content, requesters)
            self.counts["notices"] += 1
        for export in partner.exports:
            if export.counts_as_received and not export.is_expired:
                for person in requesters & export.rows.keys():
                    cells = export.rows[person].items()
                    names = {cell for cell in cells if cell[0] in IDENTIFIERS and cell[1] not in ("", "n/a", "-")}
                    if export.is_corrected and person in self.company.ever_erased:
                        # The identifiers may have been erased while the export was recorded as failed.
                        assert self.product.has_notice(export.id, person), "I14: a correction caused no notice or task"
                    else:
                        assert names <= partner.notified, f"I14: no notice named {names}"

    def teardown(self) -> None:
        """Audit the database, then delete the rows and files that this run created."""
        violations = find_violations()
        self.product.close()
        # During a failure, the audit's findings would replace the original error.
        assert sys.exception() or not violations, violations


def run_oracle(servers: Servers, *, steps: int, first_seed: int, shrinks: bool = False) -> Counter[str]:
    """Run at least `steps` random operations, and return counts of the operations and their results.

    The operations are split into independent sequences. Each sequence has its own seed, so that a failing
    sequence can be repeated alone. The seeds count up from `first_seed`. Separate seeds also keep
    Hypothesis from generating many nearly identical sequences.

    Raises:
        AssertionError: An invariant was violated. The message begins with the invariant's number, and the
            exception's notes list the steps.
    """
    counts: Counter[str] = Counter()
    options = settings(
        max_examples=1,
        stateful_step_count=STEPS_PER_HISTORY + 1,  # Hypothesis counts the initialization as a step.
        phases=(Phase.generate, Phase.shrink) if shrinks else (Phase.generate,),
        database=None,
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    history_seed = first_seed
    while counts["steps"] < steps:
        factory: Any = seed(history_seed)(lambda: Oracle(servers, counts))
        try:
            run_state_machine_as_test(factory, settings=options)
        except Exception as error:
            error.add_note(f"Repeat this history with EXPORT_TEST_SEED={history_seed}")
            raise
        history_seed += 1
    return counts
