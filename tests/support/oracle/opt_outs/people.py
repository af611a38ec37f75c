"""People who opt out and in again, and the systems through which we hear of it.

A history is drawn without the application, so its seed gives every release the same people and the same files.
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from itertools import product
from random import Random

from tests.support.oracle.opt_outs.steps import (
    CALL,
    CALL_HINTS,
    CALL_LABELS,
    CONSENT,
    MAIL,
    OPT_IN,
    OPT_OUT,
    Delete,
    DeleteSync,
    EndOptOut,
    Entrance,
    Erase,
    Export,
    File,
    ForgetReports,
    LiftErasure,
    Row,
    Source,
    Step,
    Write,
)

PEOPLE = 24
DAYS = 8
EVENTS_PER_DAY = 10

_GIVEN_NAMES = ("Agnes", "Boris", "Chloe", "Dmitri", "Esther", "Farid", "Greta", "Hugo", "Ingrid", "Jonas")
_FAMILY_NAMES = ("Okafor", "Petrov", "Quist", "Rossi", "Sandoval", "Tanaka", "Ulrich", "Varga", "Whitlock", "Yilmaz")
_HARMLESS_COLUMNS = {"score": ("Score", ("1", "2", "3")), "adopted": ("Adopted", ("yes", "no"))}


@dataclass(eq=False)
class Person:
    """Someone's wishes, and what each system believes them to be. Each set has the keys of fields.

    Attributes:
        refuses: What they have opted out of, and not into again.
        has_opted_in: Whether they have ever taken an opt-out back.
        was_asked: Whether they have ever been asked for their consent. Until then, the CRM says "no".
        in_crm: The opt-outs that the CRM has.
        is_stored: Whether the application has them, so that others than the CRM can know their ID.
    """

    id: str
    name: str
    refuses: set[str] = field(default_factory=set)
    has_opted_in: bool = False
    was_asked: bool = True
    in_crm: set[str] = field(default_factory=set)
    is_member: bool = True
    is_stored: bool = False
    is_erased: bool = False


class World:
    """Draws the systems of one organization, and then its days."""

    def __init__(self, rng: Random) -> None:
        self._rng = rng
        self._names = [" ".join(parts) for parts in product(_GIVEN_NAMES, _FAMILY_NAMES)]
        rng.shuffle(self._names)
        self.people = [self._draw_person(f"p{number:02}") for number in range(PEOPLE)]
        self.steps: list[Step] = []

        # Without her, a file that trims its empty cells could lose a whole column, which fails a full import.
        self._objector = Person("p99", self._names.pop(), refuses={MAIL, CALL}, in_crm={MAIL, CALL})
        self._recent: list[Person] = []

        self._crm_entrance = rng.choice((Entrance.COMMAND, Entrance.REST))
        self._is_full = rng.random() < 0.7
        self._is_json_lines = rng.random() < 0.35
        # In a merge, a key that is left out says nothing, so such a sender could never opt anyone in.
        self._trims = rng.random() < 0.3 and (self._is_full or not self._is_json_lines)
        self._labels = {CONSENT: "Consent", MAIL: "Do not mail"}

        self._bureau_entrance = rng.choice((Entrance.COMMAND, Entrance.NAMED_FEED, Entrance.REST))
        self._bureau_news: dict[Person, str] = {}
        self._bureau_errors: list[Person] = []
        self._at_bureau: list[Person] = []

        self._has_register = rng.random() < 0.6
        self._on_register: list[Person] = []
        self._last_register: list[Person] = []

    def _draw_person(self, contact_id: str) -> Person:
        person = Person(contact_id, self._names.pop(), was_asked=self._rng.random() < 0.9)
        if not person.was_asked:
            person.in_crm.add(CONSENT)
        return person

    def pass_days(self) -> None:
        self._pass_night()
        for _ in range(DAYS):
            for _ in range(EVENTS_PER_DAY):
                events = self._list_events()
                (event,) = self._rng.choices(list(events), list(events.values()))
                event()
            self._pass_night()

    def _list_events(self) -> dict[Callable[[], None], float]:
        return {
            self._opt_out: 16,
            self._repeat_opt_out: 6,
            self._opt_in: 12,
            self._give_first_consent: 2,
            self._update_crm: 3,
            self._save_profile: 2,
            self._add_column: 2,
            self._make_false_report: 2,
            self._undo_false_reports: 4 * bool(self._bureau_errors),
            self._leave: 3,
            self._return: 5,
            self._erase: 1.5,
            self._pass_id_on: 1.5,
            self._cancel_register: 0.5 * bool(self._last_register),
        }

    def _pick(self, condition: Callable[[Person], object]) -> Person | None:
        """Prefer someone who has just done something, because rules only meet in the same person's history."""
        fitting = [person for person in self.people if condition(person)]
        recent = [person for person in self._recent[-6:] if person in fitting]
        if not fitting:
            return None
        person = self._rng.choice(recent if recent and self._rng.random() < 0.6 else fitting)
        self._recent.append(person)
        return person

    def _pick_active(self, condition: Callable[[Person], object] = bool) -> Person | None:
        return self._pick(lambda person: person.is_member and person.is_stored and condition(person))

    # What people do

    def _opt_out(self) -> None:
        if person := self._pick_active(lambda person: person.was_asked and not person.refuses):
            key = self._rng.choice([MAIL, MAIL, CONSENT, *[CALL] * (CALL in self._labels)])
            person.refuses.add(key)
            self._tell_opt_out(person, key)

    def _repeat_opt_out(self) -> None:
        if person := self._pick_active(lambda person: person.refuses):
            self._tell_opt_out(person, self._rng.choice(sorted(person.refuses)))

    def _tell_opt_out(self, person: Person, key: str) -> None:
        sources = [Source.CRM]
        if key != CALL:
            sources.append(Source.WEB_FORM)
        if key == MAIL:
            sources += [Source.BUREAU, *[Source.REGISTER] * 2 * self._has_register]
        match self._rng.choice(sources):
            case Source.CRM:
                person.in_crm.add(key)
            case Source.WEB_FORM:
                is_free_text = key == MAIL and self._rng.random() < 0.25
                self._submit_form(person, {key: "please stop" if is_free_text else OPT_OUT[key]})
            case Source.BUREAU:
                self._bureau_news[person] = "yes"
                self._at_bureau.append(person)
            case Source.REGISTER if person not in self._on_register:
                self._on_register.append(person)

    def _opt_in(self) -> None:
        """Let someone tell one system. That is often one that has the opt-out, but people forget whom they told."""
        person = self._pick_active(lambda person: person.refuses)
        if person is None:
            return
        key = self._rng.choice(sorted(person.refuses))
        person.refuses.remove(key)
        person.has_opted_in = True

        tell_crm = partial(person.in_crm.discard, key)
        ways = [tell_crm, lambda: self._write_to_officer(person, key)]
        if key in person.in_crm:
            ways += [tell_crm] * 2
        if key != CALL:
            ways.append(lambda: self._submit_form(person, {key: OPT_IN[key]}))
        if key == MAIL and person in self._at_bureau:
            ways += [lambda: self._bureau_news.update({person: "no"})] * 2
        if key == MAIL and person in self._on_register:
            ways += [lambda: self._on_register.remove(person)] * 3
        self._rng.choice(ways)()

    def _write_to_officer(self, person: Person, key: str) -> None:
        self.steps.append(EndOptOut(person.id, key))
        if self._rng.random() < 0.8:  # The page asks the officer to correct the source too.
            person.in_crm.discard(key)

    def _give_first_consent(self) -> None:
        if person := self._pick_active(lambda person: not person.was_asked):
            person.was_asked = True
            person.in_crm.discard(CONSENT)

    def _save_profile(self) -> None:
        """Send a form that has no opt-out fields, and may be that of a former member."""
        if person := self._pick(lambda person: not person.is_erased and (person.is_stored or not person.is_member)):
            self.steps.append(Write(Row(person.id, person.name, {})))
            person.is_stored = True

    def _submit_form(self, person: Person, cells: dict[str, str]) -> None:
        is_put = self._rng.random() < 0.25
        self.steps.append(Write(Row(person.id, person.name if is_put else "", cells)))

    def _leave(self) -> None:
        if person := self._pick_active():
            person.is_member = False
            if not self._is_full:
                self.steps.append(Delete(person.id))
                person.is_stored = False

    def _return(self) -> None:
        if person := self._pick(lambda person: not person.is_member and not person.is_stored):
            person.is_member = True
            if person.is_erased:
                self.steps.append(LiftErasure(person.id))
                self.people[self.people.index(person)] = Person(person.id, person.name)

    def _erase(self) -> None:
        if person := self._pick_active():
            self.steps.append(Erase(person.id))
            person.is_erased, person.is_member, person.is_stored = True, False, False

    # What colleagues and systems do

    def _update_crm(self) -> None:
        """Let a colleague copy someone's wishes into the CRM."""
        if person := self._pick_active(lambda person: person.was_asked and person.in_crm != person.refuses):
            person.in_crm = person.refuses.copy()

    def _add_column(self) -> None:
        labels = {key: label for key, (label, _) in _HARMLESS_COLUMNS.items()}
        labels[CALL] = self._rng.choice(CALL_LABELS + CALL_HINTS)
        key = self._rng.choice([CALL, *labels])
        self._labels.setdefault(key, labels[key])

    def _make_false_report(self) -> None:
        if person := self._pick_active(lambda person: MAIL not in person.refuses):
            self._bureau_news[person] = "yes"
            self._bureau_errors.append(person)

    def _undo_false_reports(self) -> None:
        if self._rng.random() < 0.5:
            self._bureau_news |= {person: "no" for person in self._bureau_errors if MAIL not in person.refuses}
        else:
            self.steps.append(ForgetReports(Source.BUREAU))
        self._bureau_errors = []

    def _pass_id_on(self) -> None:
        if person := self._pick(lambda person: not person.is_erased):
            person.is_stored = False
            self.people[self.people.index(person)] = self._draw_person(person.id)

    def _cancel_register(self) -> None:
        self.steps.append(DeleteSync())
        self._has_register = False
        self._on_register = []
        self._last_register = []

    # The files

    @property
    def _is_first_night(self) -> bool:
        """The first file is a sound one from the CRM, from which the application learns the mapping."""
        return not self.steps

    def _pass_night(self) -> None:
        senders = [self._send_crm_file, self._send_bureau_file, self._publish_register]
        if not self._is_first_night:
            self._rng.shuffle(senders)
        for send in senders:
            send()
        self.steps.append(Export())

    def _send_crm_file(self) -> None:
        rng = self._rng
        members = [self._objector, *(person for person in self.people if person.is_member)]
        rows = {person: self._make_crm_row(person) for person in members}
        if not self._is_first_night and rng.random() < 0.4:
            # Damage matters most to those who have refused, whether or not the CRM knows it.
            refusers = [person for person in members[1:] if person.refuses - {CONSENT}]
            for person in [rng.choice(members[1:]), *rng.sample(refusers, min(2, len(refusers)))]:
                rows[person] = self._damage(rows[person])

        file = File(
            Source.CRM,
            self._crm_entrance,
            self._labels.copy(),
            list(rows.values()),
            is_full=self._is_full,
            is_json_lines=self._is_json_lines,
            letter_case=rng.choice(("upper", "lower")) if not self._is_first_night and rng.random() < 0.15 else "",
        )
        self.steps.append(file)
        for person in self.people:
            person.is_stored = person.is_member or (person.is_stored and not self._is_full)

    def _make_crm_row(self, person: Person) -> Row:
        cells = {}
        for key in self._labels:
            if key in _HARMLESS_COLUMNS:
                cells[key] = self._rng.choice(_HARMLESS_COLUMNS[key][1])
            else:
                cells[key] = OPT_OUT[key] if key in person.in_crm else OPT_IN[key]
        if self._trims:
            cells = {key: text for key, text in cells.items() if text != "no"}
            if not self._is_json_lines:  # Only the last cells of a table's row can be left out.
                cells = self._fill_gaps(cells)
        return Row(person.id, person.name, cells)

    def _fill_gaps(self, cells: dict[str, str]) -> dict[str, str]:
        keys = list(self._labels)
        while keys and keys[-1] not in cells:
            keys.pop()
        return {key: cells.get(key, "") for key in keys}

    def _damage(self, row: Row) -> Row:
        """Return the row with rubbish in a cell, or without its last cells."""
        if MAIL in row.cells and self._rng.random() < 0.5:
            return row._replace(cells=row.cells | {MAIL: "n/a"})
        kept = self._rng.choice((0, 1, 1))
        return row._replace(cells=dict(list(row.cells.items())[:kept]))

    def _send_bureau_file(self) -> None:
        news = {person: text for person, text in self._bureau_news.items() if person.is_stored}
        if not news:
            return
        rows = [Row(person.id, "", {MAIL: text}) for person, text in news.items()]
        self.steps.append(File(Source.BUREAU, self._bureau_entrance, {MAIL: "Do not mail"}, rows))
        for person in news:
            del self._bureau_news[person]

    def _publish_register(self) -> None:
        """Publish the list if it has changed. The register only checks the IDs that the application has."""
        listed = [self._objector, *(person for person in self._on_register if person.is_stored)]
        if self._has_register and listed != self._last_register:
            rows = [Row(person.id, "", {MAIL: "yes"}) for person in listed]
            self.steps.append(File(Source.REGISTER, Entrance.SYNC, {MAIL: "Do not mail"}, rows))
            self._last_register = listed


def draw_history(seed: int) -> tuple[list[Step], list[Person]]:
    """Return the steps, which end with an export, and the people as they are by then."""
    world = World(Random(seed))  # noqa: S311 - reproducible test data
    world.pass_days()
    return world.steps, world.people
