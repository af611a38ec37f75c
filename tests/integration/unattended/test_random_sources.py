"""Random weeks around New Year, in which the processes and a user take their steps in any order.

A sender uploads files at night, a second source merges changes by day, and single consents are withdrawn over REST.
The partner must get exactly those who have not opted out. The only excuse is a broken file that the user has skipped.
Without a broken file or a lasting outage, nobody may be asked or warned.
"""

import random
from collections.abc import Callable
from datetime import timedelta
from itertools import product

import pytest
from django.utils import timezone

from exports.choices import HoldCause
from exports.models import ContactImport, ExportJob, Hold, Sync
from tests.support.audit import find_violations
from tests.support.constants import ALIASES
from tests.support.contacts import read_values
from tests.support.scale import SCALE, SEED
from tests.support.sources import CONTENTS, ERROR_PAGE, NAMINGS, PEOPLE, SYNC_HOUR, MakeOffice, Office, Upload, at

pytestmark = pytest.mark.django_db(transaction=True, databases=ALIASES)

HARMLESS = ("usual", "quiet", "late", "repeated", "half-written", "short outage", "downtime")
FAULTS = ("broken", "broken", "lasting outage")
DAYS = 6
MAX_ROUNDS = 100


def get_file_name(run: ContactImport) -> str:
    return run.name.partition(": ")[2] or "crm.csv"


class History:
    def __init__(self, office: Office, seed: str) -> None:
        self.office = office
        self.source = office.source
        self.random = random.Random(seed)  # noqa: S311 - sample data
        self.story = [f"EXPORT_TEST_SEED={SEED}"]
        self.job: ExportJob | None = None
        self.next_objectors = PEOPLE[1:]
        self.opted_out = {PEOPLE[0]}  # in truth
        self.told = {PEOPLE[0]}  # over REST, or in an intact file on the server
        self.unfetched: set[str] = set()  # told in a file since the sync last reached the server
        self.in_broken_files: dict[str, set[str]] = {}  # until the user skips the file
        self.opt_outs: dict[Upload, set[str]] = {}
        self.postponed: list[Upload] = []
        self.is_healthy = True
        self.has_dates = self.source.naming in {"dated", "month name"}

    def run(self, events: tuple[str, ...]) -> None:
        for event in self.random.sample(events, DAYS - 1):
            self.live(event, is_attended=self.random.random() < 0.5)
        self.live("usual", is_attended=True)
        assert self.job is None, self.tell("The export is still held.")
        assert find_violations() == []

    def live(self, event: str, *, is_attended: bool) -> None:
        office = self.office
        office.begin_day(hour=2)
        self.story.append(f"Day {office.day}: {event}")
        self.is_healthy &= event in HARMLESS
        self.write_files(event)
        if event == "downtime":
            return

        office.clock.set(at(office.day, 4))
        if event not in {"quiet", "half-written"}:  # Only a time in the name would protect a change during the upload.
            self.withdraw_over_rest()
        office.clock.set(at(office.day, SYNC_HOUR + 0.001))
        self.job = self.job or office.create_export()
        self.work(event, is_attended=is_attended)
        self.source.recover()
        if event != "lasting outage":
            self.unfetched.clear()

        if self.is_healthy:
            safety_holds = Hold.objects.filter(cause=HoldCause.GUARD).count()
            alarms = (office.list_problems(), safety_holds, office.list_alarms(), self.job)
            assert not any(alarms), self.tell(f"A false alarm: {alarms}")

    def opt_out(self) -> str:
        person = self.next_objectors.pop(0)
        self.opted_out.add(person)
        return person

    def withdraw_over_rest(self) -> None:
        """Withdraw a consent that tonight's file, written two hours ago, still has."""
        if self.random.random() < 0.3:
            return
        person = self.opt_out()
        self.told.add(person)
        if self.random.random() < 0.5:
            self.story.append(f"  PUT withdraws {person}")
            self.office.put_contact(person, consent="False")
        else:
            self.story.append(f"  the second source withdraws {person}")
            self.office.post_merge(f"external_id,consent\n{person},False\n")
            self.office.import_one()

    def make_files(self, *, is_quiet: bool) -> list[Upload]:
        """Return tonight's files, which tell the truth as of now."""
        source = self.source
        name = source.name_file(self.office.day)
        news = [] if is_quiet else [self.opt_out()]
        if source.content == "full":
            return [self.make_file(name, PEOPLE)]
        if not source.keeps_files:
            return [self.make_file(name, sorted(self.opted_out))]
        if is_quiet:
            return [self.make_file(name, [])]
        # The second part has people who still consent, so it could undo their opt-outs. Someone may opt out at 04:00,
        # and a name with only a date does not protect that if the file is late.
        parts = [
            self.make_file(name, news),
            self.make_file(name.replace(".csv", "_part2.csv"), self.next_objectors[1:3]),
        ]
        return self.random.sample(parts, len(parts))

    def make_file(self, name: str, people: list[str]) -> Upload:
        opt_outs = self.opted_out.intersection(people)
        lines = ["external_id", *sorted(opt_outs)]
        if self.source.content in {"full", "changes"}:
            lines = ["external_id,consent", *(f"{person},{person not in opt_outs}" for person in people)]
        upload = Upload(name, "".join(f"{line}\r\n" for line in lines))
        self.opt_outs[upload] = opt_outs
        return upload

    def write_files(self, event: str) -> None:
        source = self.source
        uploads = self.make_files(is_quiet=event == "quiet")
        overdue, self.postponed = self.postponed, []
        if event == "late" and self.has_dates and len(uploads) > 1:
            self.postponed.append(uploads.pop())
        elif event == "broken":
            self.break_file(uploads.pop())
        elif event == "half-written":
            source.growing = uploads[0]
        elif event == "repeated" and source.keeps_files:
            intact = [file for file in source.files.values() if "html" not in file.text]
            # An undated file that was never read would count from its second upload. The first one has been read.
            overdue.insert(0, self.random.choice(intact) if self.has_dates else intact[0])
        elif "outage" in event:
            source.go_down()

        for upload in uploads + overdue:
            self.story.append(f"  {upload.name} is uploaded")
            source.upload(upload)
            self.unfetched |= self.opt_outs.get(upload, set()) - self.told
            self.told |= self.unfetched

    def break_file(self, intended: Upload) -> None:
        source = self.source
        source.upload(Upload(intended.name, f"{ERROR_PAGE}<!-- {timezone.now()} -->\n"))
        self.in_broken_files.setdefault(intended.name, set()).update(self.opt_outs[intended])
        if not source.keeps_files:  # It has overwritten the only file that had these.
            self.told -= self.unfetched
            self.unfetched.clear()
        elif (self.has_dates or source.content != "full") and self.random.random() < 0.5:
            self.postponed.append(intended)

    def work(self, event: str, *, is_attended: bool) -> None:
        office = self.office
        steps: list[Callable[[], None]] = [
            office.start_due_sync,
            office.import_one,
            self.send,
            lambda: self.wait_for_retry(event),
        ]
        if is_attended:
            steps.append(self.skip_broken_file)
        for _ in range(MAX_ROUNDS):
            for step in self.random.sample(steps, len(steps)):
                step()
            is_due = Sync.objects.filter(next_run_at__lte=timezone.now()).exists()
            is_queued = ContactImport.objects.filter(status="Queued").exists()
            if not (is_due or is_queued or (is_attended and self.list_broken())):
                break
        else:
            pytest.fail(self.tell("The sync never comes to rest."))
        self.send()

    def wait_for_retry(self, event: str) -> None:
        if not ContactImport.objects.filter(status="Queued", queued_at__gt=timezone.now()).exists():
            return
        if event == "lasting outage":
            self.office.pass_time(timedelta(minutes=11))
        else:
            self.office.pass_time(timedelta(minutes=2))
            self.source.recover()

    def list_broken(self) -> list[ContactImport]:
        """Return the failed imports of the error pages that have not been repaired. The user skips nothing else."""
        failed = [problem for problem in self.office.list_problems() if "web page" in problem.detail]
        return [problem for problem in failed if "html" in self.source.files[get_file_name(problem)].text]

    def skip_broken_file(self) -> None:
        if broken := self.list_broken():
            problem = self.random.choice(broken)
            self.story.append(f"  the user skips {problem.name}")
            self.office.skip(problem)
            self.in_broken_files.pop(get_file_name(problem), None)
            # Its repair rightly needs a confirmation, unless its name orders it. A date does not order a day's parts.
            if not self.has_dates or self.source.content != "full":
                self.postponed.clear()

    def send(self) -> None:
        if self.job is None:
            return
        self.office.review_holds()
        if (sent := self.office.send(self.job)) is None:
            return
        self.job = None
        objectors = self.told.union(*self.in_broken_files.values()).intersection(sent)
        assert not objectors, self.tell(f"Objectors were sent: {objectors}")
        self.judge_missing(set(PEOPLE) - self.opted_out - set(sent))

    def judge_missing(self, missing: set[str]) -> None:
        assert not missing, self.tell("Someone without an opt-out is missing.")

    def tell(self, problem: str) -> str:
        runs = [f"{run.name}: {run.status}. {run.detail}" for run in ContactImport.objects.order_by("created_at")]
        return "\n".join([problem, *self.story, *runs])


class MarkedHistory(History):
    """The consent field is marked. Between a file and its fetch, a job writes back stale values, and people opt in."""

    def __init__(self, office: Office, seed: str) -> None:
        super().__init__(office, seed)
        office.mark_consent()
        self.opt_in_days: dict[str, int] = {}
        self.rows_due = 0
        self.rows_missing = 0

    def withdraw_over_rest(self) -> None:
        stored = read_values(self.office.tenant, "consent")
        for person in sorted(self.unfetched):
            self.story.append(f"  PUT repeats the stored consent of {person}")
            self.office.put_contact(person, consent=str(stored[person]))

        known_objectors = sorted(self.told - self.unfetched)
        if known_objectors and self.office.day % 2 == 0:
            person = self.random.choice(known_objectors)
            self.story.append(f"  PUT opts {person} in again")
            self.office.put_contact(person, consent="True")
            self.opt_in_days[person] = self.office.day
            for objectors in (self.opted_out, self.told, *self.opt_outs.values()):
                objectors.discard(person)
        super().withdraw_over_rest()

    def judge_missing(self, missing: set[str]) -> None:
        """Allow only the mark's price: a file that repeats an opt-out undoes an opt-in, until the next write."""
        self.rows_due += len(PEOPLE) - len(self.opted_out)
        self.rows_missing += len(missing)
        excused = set()
        if self.source.content == "full":
            excused = {person for person, day in self.opt_in_days.items() if day == self.office.day}
        elif not self.source.keeps_files:  # The running list never names them again.
            excused = set(self.opt_in_days)
        super().judge_missing(missing - excused)


@pytest.mark.soak
@pytest.mark.parametrize(
    ("content", "naming"),
    list(product(("full", "changes"), NAMINGS)),
)
def test_healthy_week_with_a_marked_field_sends_no_objector_and_raises_no_alarm(
    content: str, naming: str, make_office: MakeOffice
) -> None:
    history = MarkedHistory(make_office(content, naming), f"{SEED} {content} {naming}")
    history.run(HARMLESS)
    price = f"{history.rows_missing} of {history.rows_due} rows were wrongly left out"
    print(f"{content}, {naming}: {price}, after {len(history.opt_in_days)} opt-ins.")  # noqa: T201


@pytest.mark.soak_except("list-https-faulty")
@pytest.mark.parametrize(
    "events", [pytest.param(HARMLESS, marks=pytest.mark.soak), HARMLESS + FAULTS], ids=["healthy", "faulty"]
)
@pytest.mark.parametrize(
    ("content", "naming"),
    [("changes", "month name"), ("objections", "overwritten"), ("full", "short date"), ("list", "https")],
)
def test_week_sends_no_objector_and_raises_no_false_alarm(
    content: str, naming: str, events: tuple[str, ...], make_office: MakeOffice
) -> None:
    History(make_office(content, naming), f"{SEED} {content} {naming}").run(events)


@pytest.mark.soak
@pytest.mark.parametrize("events", [HARMLESS, HARMLESS + FAULTS], ids=["healthy", "faulty"])
@pytest.mark.parametrize(("content", "naming", "number"), list(product(CONTENTS, NAMINGS, range(SCALE))))
def test_week_of_each_kind_of_feed_sends_no_objector_and_raises_no_false_alarm(
    content: str, naming: str, number: int, events: tuple[str, ...], make_office: MakeOffice
) -> None:
    History(make_office(content, naming), f"{SEED} {content} {naming} {number}").run(events)
