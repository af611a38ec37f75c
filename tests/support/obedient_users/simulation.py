"""Random histories of campaigns for one audience, in which colleagues use the console while deliveries go wrong."""

import random
import uuid
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from enum import Enum
from functools import partial
from itertools import product
from typing import Final, NamedTuple

from config.dev.stack import Stack
from exports.access import APPROVERS, TenantScope
from exports.admin.exports.urls import export_url
from exports.errors import ExportBuildError
from exports.files.safety import Check, Finding
from exports.models import CreationRequest, ExportJob
from exports.queries.attention import find_undecided_exports
from exports.queries.holds import find_holds
from exports.queue.holds import hold_for_review
from exports.states import TERMINAL, FailureReason, Status
from tests.support import transitions
from tests.support.console.pages import EXPORTS, fields_of, run_bulk_actions, sign_in_as
from tests.support.factories import RecipientFactory
from tests.support.faults import wire_proxy
from tests.support.faults.child_processes import run_in_child
from tests.support.obedient_users.bulk_user import BulkUser
from tests.support.obedient_users.partner import Partner
from tests.support.obedient_users.screen import FIXED, Screen
from tests.support.obedient_users.truth import FolderFile, Truth
from tests.support.obedient_users.user import User
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.worker import LocalWorker, armed, broken_at

ATTENTION: Final = "/admin/attention/"
MAX_STEPS_PER_CAMPAIGN: Final = 300
LEFT_OPEN: Final = ("/cancel/", "/replace/", "/reconcile/", "/correct/", "/answer/")
CAMPAIGNS: Final = ("magazine", "raffle", "appeal")
ROLES: Final = {
    "olga": "Export operators",
    "omar": "Export operators",
    "ruth": APPROVERS,
    "rosa": "Reconciliation staff",
    "rudi": "Reconciliation staff",
}


class Fault(Enum):
    BUILD_FAILS = "the build fails"
    RESPONSE_LOST = "the database's response is lost"
    DIES_PREPARING = "the worker dies while preparing"
    DIES_UPLOADING = "the worker dies while uploading"
    DIES_BEFORE_PUBLISHING = "the worker dies just before publishing"
    DIES_AFTER_PUBLISHING = "the worker dies just after publishing"
    BREAKS_BEFORE_PUBLISHING = "the connection breaks just before publishing"
    BREAKS_AFTER_PUBLISHING = "the connection breaks just after publishing"
    FILE_STAYS_IN_FOLDER = "the connection breaks just after publishing, and the partner does not move the file"
    FILE_TRUNCATED = "the worker dies, and the partner gets only a part of the file"
    FILE_OVERLOOKED = "the worker dies, and the partner overlooks the file at first"
    NOBODY_ASKS = "the worker dies just after publishing, and a colleague gives the file up without asking"
    FILE_LANDS_LATE = "the worker dies, and the server publishes the file after the partner has denied it"
    STRANGER_TAKES_NAME = "the worker dies, and someone else leaves a file of the same name and size"
    CANCELLED = "an operator cancels it by mistake"
    CANCELLED_TOO_LATE = "an operator withdraws the campaign, but the file has just been delivered"
    CANCELLED_WHILE_UPLOADING = "an operator withdraws the campaign too late, and the worker dies while uploading"
    CANCELLED_WHILE_PUBLISHING = "an operator withdraws the campaign too late, and the worker dies after publishing"
    HELD = "a safety check holds it"


KILL_POINTS: Final = {
    Fault.DIES_PREPARING: "build.after",
    Fault.DIES_UPLOADING: "delivery.after_close",
    Fault.DIES_BEFORE_PUBLISHING: "delivery.before_publish",
    Fault.DIES_AFTER_PUBLISHING: "delivery.after_publish",
    Fault.FILE_OVERLOOKED: "delivery.after_publish",
    Fault.FILE_TRUNCATED: "delivery.after_publish",
    Fault.NOBODY_ASKS: "delivery.after_publish",
    Fault.FILE_LANDS_LATE: "delivery.before_publish",
    Fault.STRANGER_TAKES_NAME: "delivery.before_publish",
    Fault.CANCELLED_WHILE_UPLOADING: "delivery.after_close",
    Fault.CANCELLED_WHILE_PUBLISHING: "delivery.after_publish",
}
BREAK_POINTS: Final = {
    Fault.BREAKS_BEFORE_PUBLISHING: "delivery.before_publish",
    Fault.BREAKS_AFTER_PUBLISHING: "delivery.after_publish",
    Fault.FILE_STAYS_IN_FOLDER: "delivery.after_publish",
}
LATE_CANCELLATIONS: Final = (
    Fault.CANCELLED_TOO_LATE,
    Fault.CANCELLED_WHILE_UPLOADING,
    Fault.CANCELLED_WHILE_PUBLISHING,
)
WITH_AFTERMATH: Final = {Fault.NOBODY_ASKS, Fault.FILE_LANDS_LATE, Fault.STRANGER_TAKES_NAME}


@dataclass(frozen=True)
class Servers:
    stack: Stack
    worker: LocalWorker
    proxy: wire_proxy.WireProxy
    proxied_alias: str


class Order(NamedTuple):
    operator: User
    campaign: str


@dataclass
class OpenPage:
    """A page that nobody submits or reloads. It is opened anew whenever that would show other fixed text."""

    reader: User
    url: str
    tabs: dict[str, Screen] = field(default_factory=dict)

    def read_again(self) -> None:
        fresh = self.reader.load(self.url)
        for tab in self.tabs.values():
            tab.update(fresh)
            self.reader.truth.check(f"{self.url} (left open)", tab.text)
        self.tabs.setdefault(fresh.regions[FIXED], fresh)


@dataclass
class Simulation:
    """One history.

    Attributes:
        faults: What goes wrong in the next attempts. Later attempts succeed.
        orders: Who was asked to send which campaign, and has not begun. No operator knows of the other's orders.
        is_unnoticed: Whether the users read no page as long as anything else can happen.
        read_pages: Who has read which page since the last change. Reading it again would show nothing new.
        misled: The exports that were recorded as failed although their file arrived.
        withdrawn: The campaigns that an operator has cancelled on purpose, but too late.
        aftermaths: The faults that have a second part, which waits for the export's outcome.
    """

    servers: Servers
    rng: random.Random
    partner: Partner
    truth: Truth
    users: list[User]
    campaigns: Sequence[str]
    orders: list[Order]
    faults: list[Fault]
    log: Callable[[str], None]
    is_unnoticed: bool
    read_pages: set[tuple[User, str]] = field(default_factory=set)
    misled: set[ExportJob] = field(default_factory=set)
    withdrawn: set[str] = field(default_factory=set)
    left_open: dict[str, OpenPage] = field(default_factory=dict)
    aftermaths: dict[ExportJob, Fault] = field(default_factory=dict)

    def run(self) -> None:
        for _ in range(MAX_STEPS_PER_CAMPAIGN * len(self.campaigns)):
            steps = self._list_steps()
            assert steps, "A failure is unresolved, and no step is suggested to anyone"
            self.rng.choice(steps)()
            self._withdraw_denial()
            self._continue_faults()
            if not self.read_pages and not self._is_trouble_piling_up():
                self._proofread()
            self._judge()
            if self._is_over():
                missing = self._list_missing_campaigns()
                assert not missing, f"Nothing needs attention, but the partner never got {missing}"
                unwanted = self._list_unwanted_files()
                assert not unwanted, f"Nothing needs attention, but nobody has asked the partner to delete {unwanted}"
                self.misled.clear()
                self._test_promises()
                self._judge()
                return
        raise AssertionError("The suggested steps did not resolve every failure")

    def _list_exports(self) -> list[ExportJob]:
        return list(ExportJob.objects.filter(tenant=self.partner.recipient.tenant).order_by("created_at"))

    def _count_files(self, campaign: str) -> int:
        return sum(file.name.startswith(f"mailing-{campaign}-") for file in self.partner.mailed)

    def _list_missing_campaigns(self) -> list[str]:
        wanted = [campaign for campaign in self.campaigns if campaign not in self.withdrawn]
        return [campaign for campaign in wanted if not self._count_files(campaign)]

    def _list_unwanted_files(self) -> list[str]:
        prefixes = tuple(f"mailing-{campaign}-" for campaign in self.withdrawn)
        files = [file for file in self.partner.mailed if file.name.startswith(prefixes)]
        return [file.name for file in files if not self.partner.was_asked_to_delete(file)]

    def _list_steps(self) -> list[Callable[[], None]]:
        steps: list[Callable[[], None]] = [partial(self._submit, user) for user in self.users if user.tabs]
        steps += [partial(self._run_bulk_actions, user) for user in self._list_bulk_users() if user.awaited]
        if self.orders:
            steps.append(self._begin_mailing)

        jobs = self._list_exports()
        held = find_holds(jobs)
        for job in jobs:
            if job.id in held:
                continue
            if job.status == Status.QUEUED:
                steps.append(partial(self._attempt, job))
            elif job.status not in TERMINAL:
                steps.append(partial(self._recover, job))

        if steps and self._is_trouble_piling_up():
            return steps

        urls = [ATTENTION, *(export_url(job.id) for job in jobs)]
        unread = [(user, url) for user, url in product(self.users, urls) if (user, url) not in self.read_pages]
        if jobs and unread:
            steps.append(partial(self._read, *self.rng.choice(unread)))
        return steps

    def _is_trouble_piling_up(self) -> bool:
        """Return whether nobody has looked yet. The forms for several need several exports to go wrong first."""
        return self.is_unnoticed and bool(self.faults)

    def _list_bulk_users(self) -> list[BulkUser]:
        return [user for user in self.users if isinstance(user, BulkUser)]

    def _run_bulk_actions(self, waiting: BulkUser) -> None:
        self.log("the confirmed bulk actions run")
        self.read_pages.clear()
        run_bulk_actions()
        waiting.read_result()

    def _read(self, user: User, url: str) -> None:
        self.is_unnoticed = False
        self.read_pages.add((user, url))
        user.look_at(url)

    def _proofread(self) -> None:
        """Check every export's page after each change, instead of leaving to chance which ones are read."""
        for job in self._list_exports():
            url = export_url(job.id)
            roles = (APPROVERS, "Reconciliation staff") if job.status in TERMINAL else ("Export operators",)
            for reader in map(self._choose_user, roles):
                offers = [offer for offer in reader.load(url).offers if offer.endswith(LEFT_OPEN)]
                for page in (url, *offers):
                    self.left_open.setdefault(page, OpenPage(reader, page))

        for open_page in self.left_open.values():
            open_page.read_again()

    def _submit(self, user: User) -> None:
        self.read_pages.clear()
        user.submit_tab()
        while user.news:
            self._choose_user("Reconciliation staff").save_late_answer(user.news.pop())

    def _begin_mailing(self) -> None:
        operator, campaign = self.orders.pop()
        url = f"{EXPORTS}start/?destination={self.partner.recipient.destination.id}"
        operator.open_form(url, name=campaign, audience="everyone")

    def _attempt(self, job: ExportJob) -> None:
        fault = self.faults.pop(0) if self.faults else None
        self.log(f"{job.id} runs, and {fault.value if fault else 'nothing goes wrong'}")
        self.read_pages.clear()
        assert job.id not in self.truth.promised, f"A page has said that {job.id} will not be sent"
        obstacle = self.truth.find_in_folder(job)
        assert obstacle not in self.truth.list_found(job), f"A suggested step must fail: {obstacle} was found before"
        assert _find_campaign(job) not in self.withdrawn, f"{job.id} sends a campaign that was withdrawn"

        if set(self.faults) & set(LATE_CANCELLATIONS):  # A second order would keep it from being withdrawn.
            self._drop_orders(_find_campaign(job))
        operator = self._choose_user("Export operators")
        is_withdrawn = fault in LATE_CANCELLATIONS and self._withdraw_campaign(job)
        cancel_tab = operator.open_cancel(export_url(job.id)) if is_withdrawn else None
        self._run_worker(job, fault)
        self._observe_attempt(job, fault, obstacle)
        if fault is Fault.FILE_STAYS_IN_FOLDER:
            self.partner.left_in_folder.add(str(reload(job).expected_file_name))
        self.partner.collect(truncates=fault is Fault.FILE_TRUNCATED)
        if cancel_tab:
            operator.cancel(cancel_tab)

        # A replacement can have the same bytes as its original, and no answer could then correct its record.
        if fault is Fault.FILE_OVERLOOKED and job.replaces_job_id is None:
            self.partner.overlooked = str(reload(job).expected_file_name)
        if fault in WITH_AFTERMATH:
            self._plan_aftermath(job, fault)

    def _run_worker(self, job: ExportJob, fault: Fault | None) -> None:
        worker = self.servers.worker
        if fault is None or fault is Fault.CANCELLED_TOO_LATE:
            worker.run(job)
        elif fault is Fault.CANCELLED:
            operator = self._choose_user("Export operators")
            screen = operator.open_cancel(export_url(job.id))
            self.truth.started.add(job.id)
            operator.cancel(screen)
        elif fault is Fault.HELD:
            run_as("worker", hold_for_review, job, [Finding(check=Check.UNFILLED_LIST, field="Robinson")], "worker-1")
        elif fault is Fault.BUILD_FAILS:
            with armed("build.before", _fail_build):
                worker.run(job)
        elif fault in BREAK_POINTS:
            with broken_at(BREAK_POINTS[fault]):
                worker.run(job)
        elif fault is Fault.RESPONSE_LOST:
            statement = self.rng.choice(["claim", "authorize_delivery", "finish_delivery"])
            self.servers.proxy.inject(statement, wire_proxy.Fault.CUT_REPLY)
            worker.run(job, self.servers.proxied_alias)
        else:
            with run_in_child("deliver", job.id, f"{KILL_POINTS[fault]}=kill") as child:
                child.wait()

    def _observe_attempt(self, job: ExportJob, fault: Fault | None, obstacle: FolderFile | None) -> None:
        if fault not in {Fault.HELD, Fault.DIES_PREPARING, Fault.RESPONSE_LOST}:
            self.truth.started.add(job.id)
        if obstacle is None:
            if published := self.truth.find_in_folder(job):
                self.truth.sent[job.id] = published.name
                self.truth.started.add(job.id)
        elif reload(job).failure_reason == FailureReason.FINAL_NAME_OCCUPIED:
            self.truth.found[job.id] = obstacle

    def _plan_aftermath(self, job: ExportJob, fault: Fault) -> None:
        """Make `job` its campaign's only export. While its record is wrong, no page can warn of a second one."""
        campaign = _find_campaign(job)
        if CreationRequest.objects.filter(tenant_id=job.tenant_id, name=campaign).count() > 1:
            return
        self.aftermaths[job] = fault
        self._drop_orders(campaign)

    def _withdraw_campaign(self, job: ExportJob) -> bool:
        """Tell the operators not to send the campaign of `job`, unless another export could still send it."""
        campaign = _find_campaign(job)
        same_campaign = [other for other in self._list_exports() if _find_campaign(other) == campaign]
        is_only_mailing = all(other.delivery_key == job.delivery_key for other in same_campaign)
        if not is_only_mailing or self.misled.intersection(same_campaign):
            return False
        self.withdrawn.add(campaign)
        self._drop_orders(campaign)
        return True

    def _drop_orders(self, campaign: str) -> None:
        self.orders = [order for order in self.orders if order.campaign != campaign]
        for user in self.users:
            user.tabs = [tab for tab in user.tabs if (fields_of(tab.response) | tab.typed).get("name") != campaign]

    def _continue_faults(self) -> None:
        for job, fault in list(self.aftermaths.items()):
            job.refresh_from_db()
            if fault is Fault.NOBODY_ASKS and job.status == Status.OUTCOME_UNKNOWN:
                self._choose_user("Reconciliation staff").give_up_without_asking(export_url(job.id))
                self.misled.add(job)
            elif fault is not Fault.NOBODY_ASKS and job.status == Status.FAILED:
                self._take_name(job, is_own_file=fault is Fault.FILE_LANDS_LATE)
            else:
                continue
            del self.aftermaths[job]

    def _take_name(self, job: ExportJob, *, is_own_file: bool) -> None:
        name = str(job.expected_file_name)
        self.log(f"{'its own' if is_own_file else 'another'} file appears as {name}")
        (upload,) = self.truth.inbox.glob(f".*{job.attempt_id}*")
        if is_own_file:
            self.truth.sent[job.id] = name
            self.partner.left_in_folder.add(name)
            self.misled.add(job)
        else:
            upload.write_bytes(bytes(upload.stat().st_size))
            self.partner.strangers.add(name)
        upload.rename(self.truth.inbox / name)
        self.partner.collect()

    def _test_promises(self) -> None:
        """Wake each export that, according to a page, will not be sent. The partner must get nothing more."""
        for job in ExportJob.objects.filter(id__in=self.truth.promised):
            self.servers.worker.run(job)
        self.partner.collect()

    def _choose_user(self, role: str) -> User:
        return self.rng.choice([user for user in self.users if ROLES[user.name] == role])

    def _withdraw_denial(self) -> None:
        """Let the partner find the file that it has denied, just after an approver has opened "Replace"."""
        job = ExportJob.objects.filter(expected_file_name=self.partner.overlooked, status=Status.FAILED).first()
        if job is None:
            return
        self.partner.overlooked = ""
        self.misled.add(job)
        self._choose_user(APPROVERS).look_at(export_url(job.id))
        self._choose_user("Reconciliation staff").save_late_answer(export_url(job.id))

    def _recover(self, job: ExportJob) -> None:
        self.log(f"recovery takes over {job.id}")
        self.read_pages.clear()
        transitions.expire_lease(job)
        recover()

    def _judge(self) -> None:
        """Compare the records with what the partner has received."""
        mailed = sorted(file.name for file in self.partner.mailed)
        for campaign in self.campaigns:
            assert self._count_files(campaign) <= 1, f"The partner got {campaign} twice: {mailed}"

        jobs = self._list_exports()
        arrived = [job for job in jobs if job.status == Status.COMPLETED or job in self.misled]
        delivered = sorted(str(job.expected_file_name) for job in arrived)
        if not all(map(_has_outcome, jobs)):
            mailed = [name for name in mailed if name in delivered]  # The others may yet be recorded.
        assert delivered == mailed, f"False outcome: the records say {delivered}, and the partner has {mailed}"

    def _is_over(self) -> bool:
        if self.orders or any(user.tabs for user in self.users):
            return False
        if any(user.awaited for user in self._list_bulk_users()):
            return False
        jobs = self._list_exports()
        if not all(map(_has_outcome, jobs)):
            return False
        # A cancelled export needs no attention, but its page still says how to send the mailing.
        cancelled = [job.id for job in jobs if job.status == Status.CANCELED]
        if CreationRequest.objects.filter(job_id__in=cancelled, name__in=self._list_missing_campaigns()).exists():
            return False
        return not find_undecided_exports(TenantScope(frozenset({self.partner.recipient.tenant.id})))


def _find_campaign(job: ExportJob) -> str:
    return CreationRequest.objects.get(job_id=job.original_id).name


def _fail_build() -> None:
    raise ExportBuildError("The disk is full.")


def _has_outcome(job: ExportJob) -> bool:
    return job.status in TERMINAL and job.status != Status.OUTCOME_UNKNOWN


def simulate(
    servers: Servers,
    seed: int,
    faults: list[Fault],
    *,
    campaigns: Sequence[str] = CAMPAIGNS[:1],
    moves_files: bool = True,
    describes_files: bool = True,
    may_read: bool = True,
    looks_only_in_folder: bool = False,
    answers_late: bool = False,
    works_in_bulk: bool = False,
) -> Truth:
    """Run one history for a new organization. A failure tells the history, and gives its seed."""
    rng = random.Random(seed)  # noqa: S311 - reproducible test data
    story: list[str] = []
    account = servers.stack.partner.add_account(f"obedient-{uuid.uuid4().hex}")
    # The check of default file names would report the right replacement of a truncated file as a second write.
    terms = {"console_cancellation_seconds": 0, "file_name": "mailing-{export}-{key}.csv", "may_read": may_read}
    recipient = RecipientFactory.create(account=account, contacts=3, terms=terms)
    partner = Partner(recipient, moves_files, describes_files, looks_only_in_folder, answers_late)
    truth = Truth(recipient.inbox)

    users = []
    user_class = BulkUser if works_in_bulk else User
    for name, role in ROLES.items():
        users.append(user_class(name, sign_in_as(role, recipient.tenant), partner, truth, rng, story.append))
    operators = [user for user in users if ROLES[user.name] == "Export operators"]
    orders = [Order(operator, campaign) for operator, campaign in product(operators, campaigns)]

    try:
        Simulation(
            servers,
            rng,
            partner,
            truth,
            users,
            campaigns,
            orders,
            list(faults),
            story.append,
            is_unnoticed=works_in_bulk,
        ).run()
    except AssertionError as error:
        error.add_note("\n".join([*story, f"EXPORT_TEST_SEED={seed}"]))
        raise
    return truth
