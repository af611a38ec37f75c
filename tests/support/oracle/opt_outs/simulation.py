"""Runs histories through the application and the model, and compares who is in each of the partner's files.

The model says what the rules demand. What the people wanted is only counted, because the rules cannot always know it.
"""

from collections import Counter
from collections.abc import Iterable

from tests.support.oracle.driver import Servers
from tests.support.oracle.opt_outs.driver import Office
from tests.support.oracle.opt_outs.people import Person, draw_history
from tests.support.oracle.opt_outs.rules import Rules
from tests.support.oracle.opt_outs.steps import (
    CALL,
    CALL_HINTS,
    Delete,
    DeleteSync,
    EndOptOut,
    Entrance,
    Erase,
    Export,
    File,
    ForgetReports,
    LiftErasure,
    Source,
    Step,
    Write,
)

QUESTION = "question"
ABOUT_NUMBERS = {"changed_values", "deletions", "other_people"}
"""The warnings that depend on how many contacts change. The model leaves them to the application."""


class Judge:
    """Fails at the first wrong file. Other faults wait in `complaints`, so that they hide no harm to a person."""

    def __init__(self, office: Office, counts: Counter[str]) -> None:
        self._office = office
        self._counts = counts
        self._rules = Rules()
        self._known_sources: set[Source] = set()
        self._known_labels: set[str] = set()
        self.last_sent: set[str] = set()
        self.complaints: list[str] = []

    def take(self, step: Step) -> None:
        office, rules = self._office, self._rules
        self._counts[type(step).__name__] += 1
        match step:
            case File():
                self._import(step)
            case Write(row):
                office.write(row)
                rules.write(row)
            case Delete(contact_id):
                office.delete(contact_id)
                rules.delete(contact_id)
            case EndOptOut(contact_id, key):
                self._read_page(contact_id)
                office.end_opt_out(contact_id, key)
                rules.end_opt_out(contact_id, key)
            case ForgetReports(source):
                office.forget_reports(source)
                rules.forget_reports(source)
            case Erase(contact_id):
                office.erase(contact_id)
                rules.erase(contact_id)
            case LiftErasure(contact_id):
                office.lift_erasure(contact_id)
            case DeleteSync():
                office.delete_sync()
            case Export():
                self._export()

    def _import(self, file: File) -> None:
        imported = self._office.import_file(file)
        kept = self._rules.import_file(file)
        self._counts.update(count_waits(imported.waits))
        self._counts["kept opt-outs"] += len(kept)

        reasons = set().union(*imported.waits) - ABOUT_NUMBERS
        expected = self._list_reasons_to_wait(file)
        if reasons != expected:
            self.complaints.append(f"Wait: a file of the {file.source} waited for {reasons}, not for {expected}")
        self._known_sources.add(file.source)
        self._known_labels.update(file.labels.values())

        # The import may also list those who keep an opt-out because its cell is missing.
        if wrong := (kept - imported.kept) | (imported.kept & self._rules.list_sent()):
            self.complaints.append(
                f"List: a file of the {file.source} lists {imported.kept}, which is wrong for {wrong}"
            )

    def _read_page(self, contact_id: str) -> None:
        shown, expected = self._office.read_reporters(contact_id), self._rules.list_reporters(contact_id)
        if shown != expected:
            self.complaints.append(f"Page: the reporters of {contact_id} are {shown}, not {expected}")

    def _list_reasons_to_wait(self, file: File) -> set[str]:
        reasons = set()
        is_new_rival = self._known_sources and file.source not in self._known_sources
        # A call that names its feed has decided, and a sync's first file is reviewed anyway.
        if is_new_rival and file.entrance in {Entrance.COMMAND, Entrance.REST}:
            reasons.add("shared_field")
        if file.labels.get(CALL) in set(CALL_HINTS) - self._known_labels:
            reasons.add(QUESTION)
        return reasons

    def _export(self) -> None:
        self.last_sent = sent = self._office.export()
        expected = self._rules.list_sent()
        assert not sent - expected, f"Sent: {self._describe(sent - expected)}"
        assert not expected - sent, f"Left out: {self._describe(expected - sent)}"

    def _describe(self, contact_ids: set[str]) -> str:
        return ", ".join(f"{contact_id} is {self._rules.contacts[contact_id]}" for contact_id in sorted(contact_ids))


def count_waits(waits: list[set[str]]) -> Counter[str]:
    """Count a file's waits. One that only doubts the feed or the mapping is needless, because both are always right."""
    needless = [reasons for reasons in waits if reasons.isdisjoint({QUESTION, *ABOUT_NUMBERS})]
    return Counter({"waits": len(waits), "needless waits": len(needless)})


def count_wishes(people: Iterable[Person], sent: set[str]) -> Counter[str]:
    """Compare a file with what the members want. Whoever was never asked for a consent has said nothing."""
    counts: Counter[str] = Counter()
    for person in people:
        if not (person.is_member and person.was_asked):
            continue
        if person.refuses:
            counts.update({"opted out": 1, "opt-outs lost": int(person.id in sent)})
        elif person.has_opted_in:
            counts.update({"opted in again": 1, "wrongly left out": int(person.id not in sent)})
        else:
            counts.update({"never opted out": 1, "left out without an opt-out": int(person.id not in sent)})
    return counts


def run_opt_out_oracle(servers: Servers, seeds: Iterable[int]) -> Counter[str]:
    """Run a history for each seed, and return counts of their steps and results.

    Raises:
        AssertionError: The application and the model differ. The notes tell the history, and end with its seed.
    """
    counts: Counter[str] = Counter()
    for seed in seeds:
        steps, people = draw_history(seed)
        taken = []
        try:
            judge = Judge(Office(servers), counts)
            for step in steps:
                taken.append(step)
                judge.take(step)
            assert not judge.complaints, "\n".join(judge.complaints)
        except Exception as error:
            error.add_note("\n".join(map(str, taken)))
            error.add_note(f"Repeat this history with SEED={seed}")
            raise
        finally:
            servers.reset()
        counts.update(count_wishes(people, judge.last_sent))
    return counts
