"""Measures who is sent, and who is left out, when people object with details that their contacts no longer have.

In each of three years, a tenth of the town's households move, half of them to a home that another has left. One
resident in twenty gets another number, and half of the dropped numbers go to someone else. Then one contact in twenty
gets a note with a labelled number or email address, which half of the time is someone else's. Nobody decides any match.
"""

from collections import Counter, defaultdict
from random import Random

from exports.choices import LinkState
from exports.models import ImportTarget, PrivacyLink, PrivacyRequest, RequestKind
from exports.privacy.requests import lift_request
from exports.privacy.subjects import Subject
from tests.bench.parts.doubts import GROUP_SIZE, make_numbers, make_settings, write_e164, write_national
from tests.bench.parts.matching import export_ids, import_rows, record, record_letter
from tests.bench.populations import POSTAL_CODES, simulate_town
from tests.bench.results import Figure
from tests.support.factories import TenantFactory

RESIDENTS = 20_000
YEARS = 3
ADDRESS = ("street", "house_number", "address_line_2", "postal_code")
OWN_NUMBERS = {"Mobile: {phone}": 4, "{phone} (home)": 3, "Tel. {phone}": 2, "Best after six: {phone}": 1}
OTHERS = {
    "Spouse: {phone}": 6,
    "Emergency contact {phone}": 4,
    "Referred by {email}": 6,
    "Carer {phone}": 2,
    "Mobile: {phone}": 2,
}
"""Notes about someone else, with their weights."""


class Town:
    """A town's contacts in a tenant, and what has happened to them."""

    def __init__(self, size):
        self.rng = Random(1)  # noqa: S311 - reproducible test data
        self.population = simulate_town(size, size // 10)
        self.keys = list(self.population.contacts)
        self.unused_numbers = iter(make_numbers(self.rng, 2 * len(self.keys)))
        self.phones = {key: next(self.unused_numbers) for key in self.keys}
        self.rows = {}
        for key, row in self.population.contacts.items():
            channels = {"email": f"p{key}@example.org", "phone": write_national(self.phones[key])}
            self.rows[key] = {"external_id": key, **row, **channels, "notes": "Donor"}

        households = defaultdict(list)
        for key, resident in self.population.residents.items():
            households[resident.address].append(key)
        self.households = list(households.values())
        self.vacant_homes, self.dropped_numbers = [], []
        self.movers, self.former_phones = set(), {}
        self.noted_numbers, self.noted_emails = {}, {}
        self.tenant = TenantFactory.create()

    def save(self, keys):
        import_rows(self.tenant, [self.rows[key] for key in sorted(keys)], settings=make_settings("US"))

    def move_households(self):
        """Return the IDs of those who have moved."""
        moved = set()
        for household in self.rng.sample(self.households, len(self.households) // 10):
            home = self._find_home()
            leaving = household
            if len(household) > 1 and self.rng.random() < 0.15:  # A child leaves home.
                leaving = [household.pop()]
                self.households.append(leaving)
            else:
                self.vacant_homes.append({part: self.rows[household[0]][part] for part in ADDRESS})
            for key in leaving:
                self.rows[key] |= home
            moved.update(leaving)
        self.movers |= moved
        return moved

    def _find_home(self):
        if self.vacant_homes and self.rng.random() < 0.5:
            return self.vacant_homes.pop(self.rng.randrange(len(self.vacant_homes)))
        family = self.population.residents[self.rng.choice(self.keys)].name.family
        street = f"{self.rng.randint(1, 90)} {family} Way"
        return dict(zip(ADDRESS, (street, "", "", self.rng.choice(POSTAL_CODES)), strict=True))

    def change_numbers(self):
        """Return the IDs of those who have another number."""
        changed = self.rng.sample(self.keys, len(self.keys) // 20)
        for key in changed:
            self.former_phones[key] = self.phones[key]
            if self.dropped_numbers and self.rng.random() < 0.5:
                self.phones[key] = self.dropped_numbers.pop(self.rng.randrange(len(self.dropped_numbers)))
            else:
                self.phones[key] = next(self.unused_numbers)
            self.dropped_numbers.append(self.former_phones[key])
            self.rows[key]["phone"] = write_national(self.phones[key])
        return set(changed)

    def write_notes(self):
        """Return the IDs of those who have a note. A value of their own was never in a field of its type."""
        noted = self.rng.sample(self.keys, len(self.keys) // 20)
        for key in noted:
            if self.rng.random() < 0.5:
                other = self.rows[self.rng.choice(self.keys)]
                note = self._choose(OTHERS).format(phone=other["phone"], email=other["email"])
            elif self.rng.random() < 0.7:
                self.noted_numbers[key] = next(self.unused_numbers)
                note = self._choose(OWN_NUMBERS).format(phone=write_national(self.noted_numbers[key]))
            else:
                name = self.population.residents[key].name
                self.noted_emails[key] = f"q{key}@example.org"
                note = f"{name.given} {name.family} <{self.noted_emails[key]}>"
            self.rows[key]["notes"] = note
        return noted

    def _choose(self, weights):
        return self.rng.choices(list(weights), list(weights.values()))[0]


def run(_bench):
    town = Town(RESIDENTS)
    town.save(town.keys)
    for _year in range(YEARS):
        town.save(town.move_households() | town.change_numbers())
    town.save(town.write_notes())

    for title, candidates in _list_objectors(town).items():
        chosen = town.rng.sample(sorted(candidates), min(GROUP_SIZE, len(candidates)))
        objectors = {key: candidates[key] for key in chosen}
        if title.endswith("in a file"):
            import_rows(town.tenant, list(objectors.values()), target=ImportTarget.OBJECTIONS)
        else:
            _record_each(town.tenant, objectors.values())
        yield from _report(title, town, objectors.keys())
        for request in PrivacyRequest.objects.filter(tenant=town.tenant, lifted_at=None):
            lift_request(request, "bench", "The next group is measured alone.")


def _list_objectors(town):
    """Return what each possible objector would give, by group and ID."""
    old_letters = {key: letter for key, letter in town.population.letters.items() if key in town.movers}
    return {
        "former address, in a file": old_letters,
        "former address": old_letters,
        "former number": _give_numbers(town.former_phones),
        "labelled number": _give_numbers(town.noted_numbers),
        "labelled email": {key: {"email": email} for key, email in town.noted_emails.items()},
        "present number": _give_numbers(town.phones),
        "outsider with a dropped number": _give_numbers({f"x{n}": each for n, each in enumerate(town.dropped_numbers)}),
    }


def _give_numbers(phones):
    return {key: {"phone": write_e164(phone)} for key, phone in phones.items()}


def _record_each(tenant, objections):
    for details in objections:
        if "street" in details:
            record_letter(tenant, RequestKind.OBJECTION, details)
        else:
            record(tenant, RequestKind.OBJECTION, Subject(**details))


def _report(title, town, objectors):
    sent = export_ids(town.tenant, [])
    detail = f"of {len(objectors):,}"
    yield Figure(f"{title}: objectors sent", len(sent & objectors), "", detail=detail)

    links = PrivacyLink.objects.filter(request__tenant=town.tenant, request__lifted_at=None, excluded_at__isnull=False)
    strangers = links.exclude(contact__external_id__in=objectors)
    rules = Counter(basis for _number, basis in set(strangers.values_list("contact_id", "basis")))
    by_rule = ", ".join(f"{basis} {count}" for basis, count in sorted(rules.items()))
    yield Figure(f"{title}: strangers left out", len(town.rows.keys() - sent - objectors), "", detail=by_rule)
    yield Figure(f"{title}: strangers confirmed", strangers.filter(state=LinkState.CONFIRMED).count(), "")
