"""A safety hold ends when its cause does, and the partner then gets the right file without anyone's help."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any
from urllib.parse import urlencode

import pytest
from django.utils import timezone

from config.dev.partner import PartnerAccount
from exports.background import jobs
from exports.contacts.store import save_contacts
from exports.files.safety import Check
from exports.models import ExportJob, Hold, OutboxMessage
from exports.states import Status
from tests.support import transitions
from tests.support.console.pages import sign_in_with_all_roles, text_of
from tests.support.constants import ALIASES
from tests.support.contacts import delete
from tests.support.factories import ExportFactory
from tests.support.lists import CallCentre, not_on
from tests.support.queries import reload
from tests.support.recovery import recover
from tests.support.roles import run_as
from tests.support.safety_checks import release
from tests.support.worker import LocalWorker

pytestmark = [pytest.mark.django_db(transaction=True, databases=ALIASES), pytest.mark.usefixtures("check_invariants")]

IDS = [f"c{number:02}" for number in range(40)]
Repair = Callable[[], object]


class Dealer(CallCentre):
    """Forty contacts, of which a quarter is in Bonn, and a partner that receives all of them."""

    def __init__(self, account: PartnerAccount, local_worker: LocalWorker) -> None:
        super().__init__(account, local_worker)
        delete(self.tenant)
        self.change_contract(filters=[])
        self.restore()

    def post_file(self, ids: list[str], **query: str) -> str:
        rows = "".join(f"{each},{'Bonn' if each < 'c10' else 'Ulm'},{each}@example.org\n" for each in ids)
        path = f"imports/?{urlencode({'mode': 'full', **query})}"
        return str(self.run_import(path, f"external_id,city,email\n{rows}")["status"])

    def restore(self) -> None:
        save_contacts(
            self.tenant.id,
            {each: {"city": "Bonn" if each < "c10" else "Ulm", "email": f"{each}@example.org"} for each in IDS},
        )

    def edit(self, ids: list[str], **values: str) -> Repair:
        save_contacts(self.tenant.id, dict.fromkeys(ids, values))
        return self.restore

    def lose(self, ids: list[str]) -> Repair:
        delete(self.tenant, *ids)
        return self.restore

    def hold(self) -> ExportJob:
        job = self.run(self.create())
        recover()
        return job


def run_jobs() -> None:
    Hold.objects.update(retry_at=None)
    for name in ("exports.recheck_holds", "exports.wake_held"):
        run_as("worker", jobs.find_task(name).load())


def list_checks(job: ExportJob) -> list[str]:
    return [each["check"] for hold in Hold.objects.filter(job_id=job.id, ended_at=None) for each in hold.findings]


def ago(days: int) -> str:
    return (timezone.now() - timedelta(days=days)).isoformat()


def cause(check: Check, dealer: Dealer) -> Repair:  # noqa: C901, PLR0912 - one case for each check
    """Make `check` fail for the dealer's next export, and return what ends the cause."""
    match check:
        case Check.NO_CONTACTS:
            return dealer.lose(IDS)
        case Check.TOO_MANY_CONTACTS:
            dealer.change_contract(max_contacts=39)
            return lambda: dealer.change_contract(max_contacts=40)
        case Check.SIZE_CHANGED:
            dealer.deliver()
            return dealer.lose(IDS[:30])
        case Check.MANY_REMOVALS:
            dealer.change_contract(only_changes=True, key_column="external_id")
            dealer.deliver()
            return dealer.lose(IDS[:15])
        case Check.INVALID_VALUES:
            dealer.change_contract(columns=["external_id", "email"])
            return dealer.edit(IDS[:20], email="n/a")
        case Check.TOO_LONG:
            dealer.change_contract(columns=["external_id", {"field": "city", "max_length": 5}])
            return dealer.edit(IDS[:1], city="Mönchengladbach")
        case Check.NO_IMPORT | Check.STALE_IMPORT:
            dealer.change_contract(max_import_age_hours=24)
            if check is Check.STALE_IMPORT:
                dealer.post_file(IDS, as_of=ago(2))
            return lambda: dealer.post_file(IDS, as_of=ago(0))
        case Check.UNFILLED_LIST | Check.STALE_LIST:
            path = dealer.add_list("Robinson", "email", max_age_days=30) + "imports/"
            dealer.change_contract(filters=[not_on("Robinson", "email")])
            if check is Check.STALE_LIST:
                dealer.run_import(f"{path}?{urlencode({'as_of': ago(31)})}", "email\nzoe@example.org\n")
            return lambda: dealer.run_import(path, "email\nzoe@example.org\n")
        case Check.IMPORT_WAITING:
            assert dealer.post_file(IDS[:5]) == "Waiting"
            return lambda: dealer.post_file(IDS)
        case Check.IMPORT_FAILED:
            assert dealer.post_file(IDS, id_column="missing") == "Failed"
            return lambda: dealer.post_file(IDS)
        case Check.FEW_EXCLUDED:
            dealer.change_contract(filters=[{"field": "city", "operator": "is_not", "values": ["Bonn"]}])
            dealer.deliver()
            return dealer.edit(IDS[4:10], city="Bonn (Rhein)")


@pytest.fixture
def dealer(partner: PartnerAccount, local_worker: LocalWorker) -> Dealer:
    return Dealer(partner, local_worker)


@pytest.mark.soak_except("no_contacts", "many_removals", "too_long", "no_import", "few_excluded")
@pytest.mark.parametrize("check", Check)
def test_hold_lasts_as_long_as_its_cause(check: Check, dealer: Dealer) -> None:
    repair = cause(check, dealer)
    job = dealer.hold()
    run_jobs()
    assert (list_checks(job), Hold.objects.filter(job_id=job.id).count()) == ([check], 1)
    wake_ups = OutboxMessage.objects.filter(job_id=job.id)
    before = wake_ups.count()

    repair()
    run_jobs()

    assert wake_ups.count() == before + 1
    expected = {Check.FEW_EXCLUDED: IDS[10:], Check.MANY_REMOVALS: []}.get(check, IDS)
    assert dealer.receive(job) == expected


def test_hold_that_ended_by_itself_accepts_nothing(dealer: Dealer) -> None:
    repair = cause(Check.SIZE_CHANGED, dealer)
    job = dealer.hold()
    repair()
    run_jobs()

    dealer.lose(IDS[:30])
    dealer.run(job)

    assert list_checks(job) == [Check.SIZE_CHANGED]


@pytest.mark.parametrize("released", [0, 1])
def test_hold_waits_for_a_person_once_another_export_was_sent_instead(released: int, dealer: Dealer) -> None:
    cause(Check.SIZE_CHANGED, dealer)
    held = [dealer.hold(), dealer.hold()]
    release(sent := held.pop(released))
    assert dealer.receive(sent) == IDS[30:]

    for _ in range(2):
        run_jobs()

    (job,) = held
    assert list_checks(job) == [Check.SIZE_CHANGED]
    page = sign_in_with_all_roles(dealer.tenant).get(f"/admin/exports/exportjob/{job.id}/change/")
    assert "so this one could repeat it" in text_of(page)
    release(job)
    assert dealer.receive(job) == IDS[30:]


@pytest.mark.parametrize(("created_by", "expected"), [("user:olga", [Check.NO_CONTACTS]), ("client:crm", [])])
def test_hold_waits_for_a_person_who_started_another_export(
    created_by: str, expected: list[Check], dealer: Dealer
) -> None:
    repair = cause(Check.NO_CONTACTS, dealer)
    job = dealer.hold()
    ExportFactory.create(destination=job.destination, created_by=created_by)

    repair()
    run_jobs()

    assert list_checks(job) == expected


def test_hold_ends_by_itself_again_once_the_other_export_is_cancelled(dealer: Dealer) -> None:
    repair = cause(Check.NO_CONTACTS, dealer)
    job = dealer.hold()
    other = ExportFactory.create(destination=job.destination, created_by="user:olga")
    run_jobs()

    transitions.cancel(other)
    repair()
    dealer.deliver(dealer.create(selection=without("Bonn")))  # another mailing
    run_jobs()

    assert dealer.receive(job) == IDS


def test_hold_states_the_cause_that_remains(dealer: Dealer) -> None:
    cause(Check.IMPORT_WAITING, dealer)
    job = dealer.hold()

    dealer.change_contract(max_contacts=39)
    dealer.post_file(IDS)
    run_jobs()

    assert Hold.objects.get(job_id=job.id, ended_at=None).reason == "The file has 40 contacts; the contract allows 39."
    assert reload(job).attempt_count == 1
    release(job)
    assert dealer.receive(job) == IDS
    receipt = dealer.call("get", f"exports/{job.id}/receipt/").content.decode()
    assert receipt.count('"Released"') == 1


def test_hold_of_a_cancelled_export_ends(dealer: Dealer) -> None:
    cause(Check.NO_CONTACTS, dealer)
    job = dealer.hold()
    transitions.cancel(job)

    run_jobs()

    assert (list_checks(job), reload(job).status) == ([], Status.CANCELED)


def without(city: str) -> dict[str, Any]:
    return {"conditions": [{"field": "city", "operator": "is_not", "values": [city]}]}


def test_step_is_compared_with_the_previous_file_that_has_it(dealer: Dealer) -> None:
    dealer.deliver(dealer.create(selection=without("Bonn")))
    assert dealer.receive(dealer.create(selection=without("Jena"))) == IDS, "Another value makes it another step."
    dealer.deliver()
    dealer.edit(IDS[:10], city="Bonn (Rhein)")

    assert dealer.run_until_held(dealer.create(selection=without("Bonn"))) == [
        "The step “City” leaves out 0 contacts. At its earlier share, it would leave out 10."
    ]


@pytest.mark.parametrize(("excluded", "left"), [(10, 5), (9, 0)])
def test_half_the_share_or_a_few_contacts_are_no_cause(excluded: int, left: int, dealer: Dealer) -> None:
    dealer.edit(IDS[excluded:], city="Ulm")
    dealer.deliver(dealer.create(selection=without("Bonn")))
    dealer.edit(IDS[left:], city="Ulm")

    assert dealer.receive(dealer.create(selection=without("Bonn"))) == IDS[left:]


def test_date_window_may_shrink(dealer: Dealer) -> None:
    dealer.change_contract(filters=[{"field": "birthday", "operator": "older_than_days", "values": ["30"]}])
    dealer.edit(IDS[10:], birthday="1990-01-01")
    dealer.deliver()
    dealer.edit(IDS, birthday="1990-01-01")

    assert dealer.receive(dealer.create()) == IDS
