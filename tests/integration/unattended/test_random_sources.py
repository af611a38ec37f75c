"""Random histories of a careless sender, in which the processes and a user take their steps in any order.

Nobody may be sent whose opt-out was at the source when its sync was due, unless the user skipped that very file.
"""

import random
from dataclasses import replace
from datetime import timedelta
from itertools import product, takewhile
from pathlib import Path
from typing import NamedTuple
from uuid import UUID

import pytest
from django.utils import timezone

from config.dev.stack import Stack
from exports.models import ContactImport, ExportJob, Sync
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.scale import SCALE, SEED
from tests.support.sources import CONTENTS, ERROR_PAGE, NAMINGS, PEOPLE, Office, Upload, open_office
from tests.support.worker import LocalWorker

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

EVENTS = ("usual", "late", "repeated", "bad", "corrected", "empty", "half-written", "outage", "downtime")
MAX_ROUNDS = 200


class Sighting(NamedTuple):
    """The server's files when a run failed or began to wait, and all files that were due for that run."""

    files: dict[str, Upload]
    due: set[Upload]


class History:
    def __init__(self, office: Office, seed: str) -> None:
        self.office = office
        self.source = office.source
        self.random = random.Random(seed)  # noqa: S311 - sample data
        self.story = [f"EXPORT_TEST_SEED={SEED}"]
        self.day = 0
        self.job: ExportJob | None = None
        self.postponed: list[Upload] = []
        self.due_now: set[Upload] = set()
        self.owed = set(self.source.files.values())
        self.skipped: set[Upload] = set()
        self.skipped_texts: set[str] = set()
        self.unread: set[Upload] = set()
        self.sightings: dict[UUID, Sighting] = {}

    def run(self, days: int) -> None:
        events = self.random.sample(EVENTS, len(EVENTS)) + self.random.choices(EVENTS, k=days)
        for event in events[:days]:
            self.live(event, is_attended=self.random.random() < 0.5)
        self.live("usual", is_attended=True)
        assert self.job is None, self.tell("The export is still held.")

    def live(self, event: str, *, is_attended: bool) -> None:
        self.day += 1
        self.story.append(f"Day {self.day}: {event}")
        self.office.begin_day()
        self.write_files(event)
        self.due_now |= set(self.source.files.values())
        self.unread |= self.due_now - self.owed
        self.owed |= self.due_now
        if event == "downtime":
            return

        self.job = self.job or self.office.create_export()
        self.work(is_attended=is_attended)
        self.source.recover()
        self.due_now = set()

    def write_files(self, event: str) -> None:
        source = self.source
        earlier = self.random.choice(list(source.files.values()))
        match event:
            case "bad":
                source.put(self.day, ERROR_PAGE)
            case "empty":
                source.put(self.day, "")
            case "half-written":
                source.start_writing(self.day)
            case "usual" | "outage" | "downtime":
                source.put(self.day)
            case "repeated":
                source.upload(earlier)
            case "corrected":
                source.upload(replace(earlier, text=f"{earlier.text}\n"))
        if event == "outage":
            source.go_down()
        if self.postponed and self.random.random() < 0.5:
            upload = self.postponed.pop(0)
            self.story.append(f"  {upload.name} comes late, or is repaired")
            source.upload(upload)
        if event in {"late", "bad"} and source.keeps_files:
            self.postponed.append(source.make(self.day))

    def work(self, *, is_attended: bool) -> None:
        office = self.office
        steps = [office.start_due_sync, self.import_one, office.review_holds, self.send, self.wait_for_retry]
        if is_attended:
            steps.append(self.skip_problem)
        for _ in range(MAX_ROUNDS):
            for step in self.random.sample(steps, len(steps)):
                step()
            is_due = Sync.objects.filter(next_run_at__lte=timezone.now()).exists()
            is_queued = ContactImport.objects.filter(status="Queued").exists()
            if not (is_due or is_queued or (is_attended and office.list_problems())):
                break
        else:
            pytest.fail(self.tell("The sync never comes to rest."))
        office.review_holds()
        self.send()

    def import_one(self) -> None:
        completed = ContactImport.objects.filter(status="Completed")
        count = completed.count()
        self.office.import_one()
        if completed.count() > count:
            self.unread = set()
        for problem in self.office.list_problems():
            self.sightings.setdefault(problem.id, Sighting(dict(self.source.files), self.due_now))

    def wait_for_retry(self) -> None:
        if ContactImport.objects.filter(status="Queued", queued_at__gt=timezone.now()).exists():
            self.office.pass_time(timedelta(minutes=11))
            if self.random.random() < 0.5:
                self.story.append("  the source recovers")
                self.source.recover()

    def skip_problem(self) -> None:
        if not (problems := self.office.list_problems()):
            return
        problem = self.random.choice(problems)
        self.story.append(f"  the user skips {problem.name}: {problem.detail}")
        self.office.skip(problem)

        self.note_skipped(problem)
        if self.source.content == "full" and problem.file_version:
            self.note_superseded(self.find_upload(problem))

    def find_upload(self, problem: ContactImport) -> Upload:
        name = problem.file_name if self.source.keeps_files else "crm.csv"
        return self.sightings[problem.id].files[name]

    def note_superseded(self, skipped: Upload) -> None:
        """Count the older full files that waited and gave way to a skipped one: the user's decision covers them."""
        self.skipped_texts.add(skipped.text)
        runs = ContactImport.objects.order_by("-finished_at")
        for run in takewhile(lambda run: run.status != "Completed", runs):
            if run.detail.startswith("Superseded") and self.find_upload(run).day <= skipped.day:
                self.note_skipped(run)

    def note_skipped(self, problem: ContactImport) -> None:
        sighting = self.sightings[problem.id]
        present = set(self.source.files.values())
        if not problem.file_version:
            self.skipped |= sighting.due - present  # The page says that these files may have been missed.
        elif self.source.keeps_files:
            file = self.find_upload(problem)
            self.skipped.add(file)
            # The file may have been corrected while it waited, without a change to its opt-outs.
            self.skipped |= {owed for owed in self.owed if (owed.name, owed.opt_outs) == (file.name, file.opt_outs)}
        elif self.source.content == "full":
            self.skipped |= sighting.due  # The skipped file had taken the place of the others.
        else:
            self.skipped |= set(sighting.files.values())

    def send(self) -> None:
        if self.job is None or (sent := self.office.send(self.job)) is None:
            return
        self.job = None
        only_file = self.source.files.get("crm.csv")
        if only_file and only_file.text in self.skipped_texts:
            self.skipped |= self.unread  # They were overwritten by the very content that the user has skipped.
        for upload in self.owed - self.skipped:
            assert upload.opt_outs.isdisjoint(sent), self.tell(f"An opt-out of day {upload.day} was sent.")
        assert set(PEOPLE[self.day + 1 :]) <= set(sent), self.tell("Someone without an opt-out is missing.")

    def tell(self, problem: str) -> str:
        runs = [f"{run.name}: {run.status}. {run.detail}" for run in ContactImport.objects.order_by("created_at")]
        return "\n".join([problem, *self.story, *runs])


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("content", "naming"),
    [("changes", "dated"), ("objections", "overwritten"), ("full", "numbered"), ("list", "https")],
)
def test_opt_out_is_never_sent_in_a_short_history(
    content: str, naming: str, stack: Stack, local_worker: LocalWorker, tmp_path: Path
) -> None:
    with open_office(content, naming, stack, local_worker, tmp_path) as office:
        History(office, f"{SEED} {content} {naming}").run(days=len(EVENTS))


@pytest.mark.soak
@pytest.mark.parametrize(("content", "naming", "number"), list(product(CONTENTS, NAMINGS, range(SCALE))))
def test_opt_out_is_never_sent_in_a_long_history(
    *, content: str, naming: str, number: int, stack: Stack, local_worker: LocalWorker, tmp_path: Path
) -> None:
    with open_office(content, naming, stack, local_worker, tmp_path) as office:
        History(office, f"{SEED} {content} {naming} {number}").run(days=18)
    assert find_violations() == []
