"""The oracle: applies each operation to the product and to a model, then checks I8 and I11-I14.

A feature that affects what partners receive adds its operation here.
"""

from collections import Counter
from dataclasses import replace
from typing import Any
from uuid import UUID

from hypothesis import HealthCheck, Phase, seed, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from tests.support.oracle.driver import Outcome, Product, Servers
from tests.support.oracle.model import (
    COUNTRIES,
    EMAILS,
    IDENTIFIERS,
    IDS,
    NOTES,
    PHONES,
    Company,
    Request,
    Terms,
    Values,
)
from tests.support.oracle.partner import Export, Partner
from tests.support.privacy import pass_retention_period, process_requests

STEPS_PER_HISTORY = 40
MAX_HISTORIES_PER_SEED = 50
TERMS: dict[str, tuple[Any, ...]] = {
    "is_delta": (True, True, False),
    "key": ("email", "hash", "id"),
    "other_columns": (("notes",), (), ("id", "phone"), ("email", "notes")),
    "account": (0, 1),
    "folder": ("in", "live"),
    "file_name": ("c_{yyyy}{mm}{dd}_{nnn}.csv", "people-{key}.csv", "list_{yyyy}{mm}{dd}_{nnn}.csv", "people.csv"),
    "country": ("", "DE", "not FR"),
    "has_removals": (True, True, False),
    "reports_rejections": (True, True, False),
    "brand": ("acme", "100% acme"),
    "delimiter": (",", ";"),
    "encoding": ("utf-8", "windows-1252"),
    "line_end": ("lf", "crlf"),
    "has_header": (True, False),
    "quotes_all": (False, True),
    "packaging": ("none", "none", "none", "gzip", "zip", "pgp"),
}
FIELDS = {"email": list(EMAILS), "phone": list(PHONES), "country": list(COUNTRIES), "notes": list(NOTES)}

people = st.sampled_from(IDS)
values = st.fixed_dictionaries({key: st.sampled_from(choices) for key, choices in FIELDS.items()})
all_terms = st.builds(Terms, **{name: st.sampled_from(choices) for name, choices in TERMS.items()})
# Faults need several operations on one partner. The second partner shows that nothing crosses over.
partners = st.sampled_from((0, 0, 0, 1))
outcomes = st.sampled_from(Outcome)


class Oracle(RuleBasedStateMachine):
    """One tenant with two partners."""

    def __init__(self, servers: Servers, counts: Counter[str]) -> None:
        super().__init__()
        self.counts = counts
        self.product = Product(servers)
        self.company = Company()
        self.partners: list[Partner] = []
        self.request_ids: dict[Request, UUID] = {}
        self.confirmed: dict[Request, set[str]] = {}

    @initialize(contracts=st.tuples(all_terms, all_terms), rows=st.fixed_dictionaries(dict.fromkeys(IDS[:5], values)))
    def start(self, contracts: tuple[Terms, Terms], rows: dict[str, Values]) -> None:
        """Import contacts, approve two contracts and deliver a first file."""
        self.import_contacts(rows, is_full=True)
        for terms in contracts:
            self.product.add_partner(terms)
            self.partners.append(Partner(terms))
        self.deliver(0)

    # Contacts

    @rule(rows=st.dictionaries(people, values, min_size=2), is_full=st.booleans())
    def import_contacts(self, rows: dict[str, Values], *, is_full: bool) -> None:
        """Import a file, which may have duplicate and placeholder addresses."""
        before = set(self.company.contacts)
        self.company.import_contacts(rows, is_full=is_full)
        after = set(self.company.contacts)
        expected = {"added": len(after - before), "deleted": len(before - after), "skipped": len(rows.keys() - after)}
        counted = self.product.import_contacts(rows, is_full=is_full)
        assert counted == expected, f"I13: the import counted {counted}, not {expected}"

    @precondition(lambda self: len(self.company.contacts) > 1)
    @rule(data=st.data())
    def swap_addresses(self, data: st.DataObject) -> None:
        """Give two contacts each other's address."""
        contacts = self.company.contacts
        first, second, *_ = data.draw(st.permutations(sorted(contacts)))
        pairs = (first, second), (second, first)
        rows = {one: contacts[one] | {"email": contacts[other]["email"]} for one, other in pairs}
        self.import_contacts(rows, is_full=False)

    @rule(person=people)
    def delete(self, person: str) -> None:
        """Delete a contact."""
        self.company.delete([person])
        self.product.delete(person)

    # Privacy requests

    @precondition(lambda self: len(self.company.requests) < 2)
    @rule(text=st.sampled_from([*IDS, *list(EMAILS)[:4]]), unconfirmed=people, is_erasure=st.booleans())
    def suppress(self, text: str, unconfirmed: str, *, is_erasure: bool) -> None:
        """Search for a person, and record an objection or erasure for all matches, or all but one."""
        found, expected = self.product.search(text), self.company.search(text)
        assert found == expected, f"I14: searching for {text} found {found}, not {expected}"
        if text in IDS or EMAILS[text]:
            confirmed = found - ({unconfirmed} - {text})
            request = self.company.suppress(text, confirmed, is_erasure=is_erasure)
            self.request_ids[request] = self.product.suppress(text, confirmed, is_erasure=is_erasure)
            self.confirmed[request] = confirmed
            for _, export in self._find_exports("only") if is_erasure else ():
                export.only = set(export.only or ()) - confirmed
            self.counts["erasures" if is_erasure else "objections"] += 1

    @precondition(lambda self: self.company.requests)
    @rule()
    def lift(self) -> None:
        """Lift the oldest suppression."""
        self.product.lift(self.request_ids[self.company.requests.pop(0)])

    @precondition(lambda self: not self._find_exports("is_misrecorded"))
    @rule()
    def run_retention(self) -> None:
        """Let the retention period of every export so far pass."""
        pass_retention_period()
        for partner in self.partners:
            for export in partner.exports:
                export.is_expired = export.status != "OutcomeUnknown"

    # Contracts and exports

    @rule(
        index=partners,
        names=st.sets(st.sampled_from(list(TERMS)), min_size=1, max_size=4),
        other=all_terms,
        is_new_list=st.booleans(),
    )
    def change_contract(self, index: int, names: set[str], other: Terms, *, is_new_list: bool) -> None:
        """Approve a contract that takes some fields from `other`."""
        old = self.partners[index].terms
        new = replace(old, **{name: getattr(other, name) for name in names})
        if new != old:
            is_new_list &= (new.account, new.folder) != (old.account, old.folder)
            self.product.change_contract(index, new, is_new_list=is_new_list)
            self.partners[index].change_terms(new, is_new_list=is_new_list)
            self.counts["contract changes"] += 1

    @rule(index=partners, key=st.sampled_from(TERMS["key"]), account=st.sampled_from(TERMS["account"]))
    def change_key_or_account(self, index: int, key: str, account: int) -> None:
        """Make the contract changes that affect a baseline most, and deliver a file under the new contract."""
        self.change_contract(index, {"key", "account"}, Terms(key=key, account=account), is_new_list=True)
        self.deliver(index)

    @rule(index=partners)
    def deliver(self, index: int) -> None:
        """Run an export that succeeds, which is when convergence can be checked."""
        self.export(index, Outcome.DELIVERED)

    @rule(rows=st.dictionaries(people, values, min_size=3), tries=st.lists(outcomes, min_size=1, max_size=2))
    def import_and_export(self, rows: dict[str, Values], tries: list[Outcome]) -> None:
        """Send fresh changes with any outcomes, then deliver a file, which must make up for them."""
        self.import_contacts(rows, is_full=True)
        for outcome in (*tries, Outcome.DELIVERED):
            self.export(0, outcome)

    @rule(index=partners, outcome=outcomes)
    def export(self, index: int, outcome: Outcome) -> None:
        """Run an export with any outcome."""
        self._run(index, self.product.create_export(index), outcome)

    @precondition(lambda self: self.partners[0].terms.has_unique_names and not self.partners[0].terms.is_delta)
    @rule(only=st.sets(people, min_size=1), outcome=outcomes)
    def export_narrowed(self, only: set[str], outcome: Outcome) -> None:
        """Run an export for a list of IDs."""
        if known := only & self.company.contacts.keys():
            self._run(0, self.product.create_export(0, known), outcome, known)
            self.counts["narrowed exports"] += 1

    @precondition(lambda self: self._find_exports("is_replaceable"))
    @rule(data=st.data(), outcome=outcomes)
    def replace_export(self, data: st.DataObject, outcome: Outcome) -> None:
        """Request a replacement, and run it unless the product refuses."""
        index, export = data.draw(st.sampled_from(self._find_exports("is_replaceable")))
        if job_id := self.product.create_replacement(export.id):
            self._run(index, job_id, outcome, export.only)
            self.counts["replacements"] += 1

    @precondition(lambda self: self._find_exports("is_unknown"))
    @rule(data=st.data(), is_mistaken=st.booleans())
    def reconcile(self, data: st.DataObject, *, is_mistaken: bool) -> None:
        """Reconcile an unknown outcome, rightly or wrongly."""
        _, export = data.draw(st.sampled_from(self._find_exports("is_unknown")))
        export.status = self.product.reconcile(export.id, is_delivered=export.has_arrived != is_mistaken)
        self.counts["reconciliations"] += 1

    @precondition(lambda self: self._find_exports("is_misrecorded"))
    @rule(data=st.data())
    def correct(self, data: st.DataObject) -> None:
        """Correct a wrong record."""
        _, export = data.draw(st.sampled_from(self._find_exports("is_misrecorded")))
        export.status = self.product.correct(export.id, is_delivered=export.has_arrived)
        export.is_corrected = True
        self.counts["corrections"] += 1

    def _find_exports(self, condition: str) -> list[tuple[int, Export]]:
        return [
            (index, export)
            for index, partner in enumerate(self.partners)
            for export in reversed(partner.exports)
            if getattr(export, condition) and not export.is_expired
        ]

    def _run(self, index: int, job_id: UUID, outcome: Outcome, only: set[str] | None = None) -> None:
        partner = self.partners[index]
        if outcome is Outcome.REJECTED and not partner.terms.may_reject:
            outcome = Outcome.DELIVERED
        selection = self.company.select(partner.terms)
        matching = self.company.count_matching(partner.terms)
        if only is not None:
            selection = {person: row for person, row in selection.items() if person in only}
            matching = len(selection)
        result = self.product.run_export(index, job_id, outcome)
        export = Export(job_id, result.delivery_key, partner.terms, result.status, only=only)
        is_replacement = any(each.delivery_key == export.delivery_key for each in partner.exports)
        if result.content is None:
            assert result.status == "Failed", f"I14: nothing was sent, but the export is {result.status}"
            assert outcome is Outcome.FAILED or is_replacement, "I12: an export failed without a cause"
        else:
            assert result.status == outcome.status, f"I14: {outcome} was recorded as {result.status}"
            assert matching or result.was_held, "I13: an empty selection was sent without a release"
            assert result.left_out == matching - len(selection), f"I13: {result.left_out} rows counted as left out"
            export.rows, removed = partner.check_content(result.content, selection)
            export.has_arrived = outcome.arrives
            if outcome.arrives and not partner.check_name(export, result.name) and outcome is not Outcome.REJECTED:
                partner.apply(export, removed)
                partner.check_convergence(selection)
            self.counts.update({"rows": len(export.rows), "removal rows": len(removed)})
        self.counts[outcome.name.lower()] += 1
        partner.exports.append(export)

    # After every step

    @invariant()
    def check_records(self) -> None:
        """Process privacy requests, then compare notices and disclosure records with what was sent."""
        self.counts["steps"] += 1
        process_requests()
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
        """Remove this history's rows and files."""
        self.product.close()


def run_oracle(servers: Servers, *, steps: int, first_seed: int, shrinks: bool = False) -> Counter[str]:
    """Run at least `steps` steps and return how often each operation took effect.

    Raises:
        AssertionError: An invariant was violated. The message begins with its number; the notes list the steps.
    """
    counts: Counter[str] = Counter()
    options = settings(
        max_examples=min(MAX_HISTORIES_PER_SEED, 2 + steps // STEPS_PER_HISTORY),
        stateful_step_count=STEPS_PER_HISTORY,
        phases=(Phase.generate, Phase.shrink) if shrinks else (Phase.generate,),
        database=None,
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    batch = first_seed
    while counts["steps"] < steps:
        run_state_machine_as_test(seed(batch)(lambda: Oracle(servers, counts)), settings=options)  # type: ignore[arg-type]
        batch += 1
    return counts
