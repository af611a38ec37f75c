"""Random histories of purposes: contracts, objections and opt-out fields change theirs, also during an export.

Everyone is identified by an ID here, so unlike `simulation.py`, the model knows exactly which rows each file must have,
and which accounts must and may be notified.
"""

import csv
import io
import json
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from random import Random
from typing import Any
from uuid import UUID, uuid4

from exports.contacts.fields import get_fields, mark_opt_out
from exports.contacts.store import save_contacts
from exports.models import PrivacyRequest
from exports.privacy.scopes import narrow_request, widen_requests
from tests.support.audit import find_violations
from tests.support.factories import ContactFieldFactory
from tests.support.oracle.driver import USER, Driver, Hooks, Outcome, Servers
from tests.support.oracle.terms import DOWNLOAD_TERMS, Mailing, Terms, draw_terms
from tests.support.roles import run_as

Purposes = frozenset[str]

ALL = frozenset({"marketing_post", "marketing_email", "marketing_phone", "marketing_other", "service"})
LIKELY = ("marketing_post", "marketing_phone", "service")
PEOPLE = ("P1", "P2", "P3", "P4")
PASSING = {"do_not_call": ("no", ""), "consent": ("yes",)}
"""The values with which each opt-out field lets a person through."""
STEPS_PER_HISTORY = 40
MOMENTS = ("authorize.before", "authorize.before", "authorize.after")


@dataclass(eq=False)
class Version:
    purposes: Purposes
    account: int


@dataclass(eq=False)
class File:
    id: UUID
    version: Version
    people: set[str]
    has_arrived: bool
    is_misrecorded: bool = False
    """Whether it has arrived, but is recorded as failed."""
    told: dict[str, set[str]] = field(default_factory=dict)
    """The purposes of the notices that its account has had since, by person."""


@dataclass
class Partner:
    terms: Terms
    versions: list[Version] = field(default_factory=list)
    files: list[File] = field(default_factory=list)
    held: set[str] = field(default_factory=set)

    def list_uses(self, file: File) -> Purposes:
        """Return what a file's rows may be used for. Without any purposes, they may be used for anything."""
        since = self.versions[self.versions.index(file.version) :]
        first = next((each.purposes for each in since if each.purposes), ALL)
        return first.union(*(each.purposes for each in since if each.account == file.version.account))


@dataclass(eq=False)
class Objection:
    person: str
    purposes: Purposes
    id: UUID = field(default_factory=uuid4, repr=False)


class PurposeDriver(Driver):
    purposes: Purposes = frozenset()
    """Those of the next contract."""

    def _describe_file(self, terms: Terms) -> dict[str, Any]:
        return {
            "purposes": sorted(self.purposes),
            "columns": ["external_id"],
            "file_name": "people-{key}.csv",
            "only_changes": terms.is_delta,
            "key_column": "external_id" if terms.is_delta else "",
        }


class Association:
    """A tenant with a partner for deltas, one for full files and one for downloads."""

    def __init__(self, servers: Servers, rng: Random, log: Callable[[str], None], counts: Counter[str]) -> None:
        self.product = PurposeDriver(servers, is_customized=False)
        self.rng, self.log, self.counts = rng, log, counts
        self.objections: list[Objection] = []
        self.marks: dict[str, Purposes] = dict.fromkeys(PASSING, frozenset())
        self.values = {person: {"do_not_call": "no", "consent": "yes"} for person in PEOPLE}
        ContactFieldFactory.create(tenant=self.product.tenant, key="do_not_call", type="boolean")
        run_as("api", save_contacts, self.product.tenant.id, self.values)
        self.product.list_stored()

        self.partners = []
        plain = {"reports_rejections": False, "account": 0, "folder": "in"}
        for index, kind in enumerate(({"is_delta": True}, {"is_delta": False}, DOWNLOAD_TERMS)):
            self.partners.append(Partner(draw_terms(rng, **plain | kind)))
            self.product.purposes = self._draw() if rng.random() < 0.7 else frozenset()
            self.product.add_partner(self.partners[index].terms)
            self.partners[index].versions.append(Version(self.product.purposes, account=0))
            log(f"partner {index}: {set(self.product.purposes)}")

    def list_steps(self) -> dict[Callable[[], object], int]:
        objections = len(self.objections)
        failed = [file for file in self.partners[1].files if file.is_misrecorded]
        stored = [file for file in self.partners[2].files if not file.has_arrived]
        return {
            self.export: 12,
            self.download: 5 * bool(stored),
            self.correct: 3 * bool(failed),
            self.record_objection: 6 * (objections < 3),
            self.widen: objections,
            self.narrow: objections,
            self.lift: objections // 2,
            self.change_contract: 5,
            self.change_mark: 2,
            self.change_value: 2,
            self.send_notices: 6,
        }

    def _draw(self) -> Purposes:
        return frozenset(self.rng.sample(LIKELY, self.rng.choice((1, 1, 2))))

    # What people and colleagues do

    def record_objection(self) -> None:
        objection = Objection(self.rng.choice(PEOPLE), self.rng.choice((ALL, ALL - {"service"}, *[self._draw()] * 3)))
        self.log(f"{objection}")
        body = {"id": objection.id, "kind": "Objection", "external_id": objection.person}
        self.product.call("post", "privacy-requests/", body | {"purposes": sorted(objection.purposes)})
        self.objections.append(objection)

    def widen(self) -> None:
        objection = self.rng.choice(self.objections)
        objection.purposes |= self.rng.choice((ALL, self._draw(), self._draw()))
        self.log(f"widened {objection}")
        run_as("api", widen_requests, self.product.tenant.id, [objection.id], objection.purposes, USER)

    def narrow(self) -> None:
        objection, removed = self.rng.choice(self.objections), self._draw()
        if objection.purposes - removed:
            objection.purposes -= removed
            self.log(f"narrowed {objection}")
            run_as("api", narrow_request, PrivacyRequest.objects.get(id=objection.id), removed, USER, "She wrote again")

    def lift(self) -> None:
        self.product.lift(self.objections.pop(0).id)

    def change_contract(self, index: int | None = None) -> None:
        may_move = index is None
        index = self.rng.randrange(3) if index is None else index
        partner = self.partners[index]
        if may_move and index == 1 and self.rng.random() < 0.3:
            partner.terms = replace(partner.terms, account=1 - partner.terms.account)
        self.product.purposes = self._draw()
        self.product.change_contract(index, partner.terms, is_new_list=False)
        partner.versions.append(Version(self.product.purposes, partner.terms.account))
        self.log(f"partner {index}: {partner.versions[-1]}")

    def change_mark(self) -> None:
        key = self.rng.choice(list(PASSING))
        self.marks[key] = self.rng.choice((frozenset(), self._draw(), self._draw()))
        value = {"do_not_call": "true", "consent": "false"}[key] if self.marks[key] else ""
        self.log(f"{key} covers {set(self.marks[key])}")
        run_as("api", mark_opt_out, get_fields(self.product.tenant.id)[key], value, self.marks[key])

    def change_value(self) -> None:
        person, key = self.rng.choice(PEOPLE), self.rng.choice(list(PASSING))
        self.values[person][key] = self.rng.choice(("yes", "no", "", "perhaps"))
        self.log(f"{person}: {self.values[person]}")
        run_as("api", save_contacts, self.product.tenant.id, {person: self.values[person]})

    # Files

    def _list_objectors(self, version: Version) -> set[str]:
        return {each.person for each in self.objections if each.purposes & (version.purposes or ALL)}

    def _select(self, version: Version) -> set[str]:
        applied = [key for key, covered in self.marks.items() if covered & version.purposes]
        allowed = {person for person in PEOPLE if all(self.values[person][key] in PASSING[key] for key in applied)}
        return allowed - self._list_objectors(version)

    def export(self) -> None:
        index = self.rng.randrange(3)
        partner = self.partners[index]
        builds: list[tuple[Version, set[str]]] = []
        hooks: Hooks = [
            ("build.before", lambda: builds.append((partner.versions[-1], self._select(partner.versions[-1]))))
        ]
        hooks += self._draw_interference(index)
        outcome = Outcome.UNKNOWN_ARRIVED if index == 1 and self.rng.random() < 0.3 else Outcome.DELIVERED

        job_id = self.product.create_export(index, Mailing())
        if partner.terms.is_download:
            result = self.product.store_file(job_id, hooks)
        else:
            result = self.product.run_export(index, job_id, outcome, hooks)
        version, selected = builds[-1]
        self.log(f"partner {index}: {result.status} after {len(builds)} builds, {result.content!r}")
        objectors = selected & self._list_objectors(version)
        if result.status == "Failed":
            assert objectors, "I12: an export failed without a cause"
            self.counts["stopped publications"] += 1
            return

        people = selected if partner.terms.is_download else self._load(partner, result.content or b"", selected)
        assert not people & objectors, f"I11: the objectors {objectors} were sent"
        file = File(job_id, version, people, has_arrived=not partner.terms.is_download)
        partner.files.append(file)
        if result.status == "OutcomeUnknown":
            self.product.reconcile(job_id, is_delivered=False)
            file.is_misrecorded = True
        self.counts.update({"rows": len(people), "rebuilds": len(builds) - 1 - result.was_held})

    def _draw_interference(self, index: int) -> Hooks:
        if self.rng.random() < 0.5:
            return []
        steps = [self.record_objection, lambda: self.change_contract(index), *[self.widen] * bool(self.objections)]
        pending = [self.rng.choice(steps)]

        def interfere() -> None:
            while pending:
                self.log("meanwhile:")
                pending.pop()()
                self._take_notices()

        return [(self.rng.choice(MOMENTS), interfere)]

    def _load(self, partner: Partner, content: bytes, selected: set[str]) -> set[str]:
        """Apply a file to the partner's list, and return the people whose data it has."""
        rows = list(csv.DictReader(io.StringIO(content.decode())))
        people = {row["external_id"] for row in rows if row.get("change") != "removed"}
        if partner.terms.is_delta:
            partner.held = partner.held - {row["external_id"] for row in rows} | people
        else:
            partner.held = set(people)
        # A notice that came during the export may have deleted an unchanged row.
        is_right = selected - self._list_objectors(partner.versions[-1]) <= partner.held <= selected
        assert is_right, f"I11: the partner holds {partner.held}, not {selected}"
        return people

    def download(self) -> None:
        file = self.rng.choice([file for file in self.partners[2].files if not file.has_arrived])
        content = self.product.download(file.id, is_recipient=True)
        objectors = file.people - self._select(file.version)  # Including those who have opted out.
        self.log(f"download of {file.people}: {content!r}")
        if content is None:
            assert objectors, "I13: a download was refused without a cause"
            self.counts["stopped downloads"] += 1
            return
        assert not objectors, f"I11: the objectors {objectors} were downloaded"
        self._load(self.partners[2], content, file.people)
        file.has_arrived = True

    def correct(self) -> None:
        file = self.rng.choice([file for file in self.partners[1].files if file.is_misrecorded])
        file.is_misrecorded = self.product.correct(file.id, is_delivered=True) != "Completed"

    # Notices

    def _take_notices(self) -> None:
        self.product.process_requests()
        for index, partner in enumerate(self.partners):
            for account, content in self.product.collect_notices(index):
                data = json.loads(content)["data"]
                ((person,),) = (row.values() for row in data["identifiers"])
                purposes = frozenset(data["purposes"])
                self.log(f"partner {index}, account {account}: notice of {person} for {set(purposes)}")
                self._check_notice(partner, account, person, purposes)

    def _check_notice(self, partner: Partner, account: int, person: str, purposes: Purposes) -> None:
        scopes = [each.purposes for each in self.objections if each.person == person]
        assert purposes in scopes, f"I11: {person} has no objection to {set(purposes)}"
        files = [file for file in partner.files if file.version.account == account and person in file.people]
        is_concerned = any(file.has_arrived and purposes & partner.list_uses(file) for file in files)
        assert is_concerned, f"I11: a partner heard of an objection of {person} that does not concern it"
        for file in files:
            if file.has_arrived:
                file.told.setdefault(person, set()).update(purposes)
        if purposes == ALL:
            partner.held.discard(person)
        self.counts["notices" if purposes == ALL else "narrow notices"] += 1

    def send_notices(self) -> None:
        self._take_notices()
        for partner in self.partners:
            received = [file for file in partner.files if file.has_arrived and not file.is_misrecorded]
            for file, objection in ((file, each) for file in received for each in self.objections):
                needed = ALL if objection.purposes == ALL else objection.purposes & partner.list_uses(file)
                is_told = needed <= file.told.get(objection.person, set())
                assert is_told or objection.person not in file.people, f"I14: no notice of {objection} for {file}"


def run_purpose_oracle(servers: Servers, *, histories: int, first_seed: int) -> Counter[str]:
    """Run independent histories, and return counts of their results. Failures are reported as by `run_oracle()`."""
    counts: Counter[str] = Counter()
    for seed in range(first_seed, first_seed + histories):
        log: list[str] = []
        rng = Random(seed)  # noqa: S311 - reproducible test data
        try:
            association = Association(servers, rng, lambda line, log=log: log.append(f"    {line}"), counts)
            for _ in range(STEPS_PER_HISTORY):
                steps = association.list_steps()
                (step,) = rng.choices(list(steps), list(steps.values()))
                log.append(step.__name__)
                step()
            association.send_notices()
            violations = find_violations()
            assert not violations, violations
        except Exception as error:
            error.add_note("\n".join(log))
            error.add_note(f"Repeat this history with SEED={seed}")
            raise
        finally:
            servers.reset()
    return counts
